//! The user's programs: the inputs that run and stop them, and the wait for their workers.
//!
//! [`Programs`] owns their files and the length of that wait. It only makes inputs: it never applies one, and
//! never moves the cursor.

use std::sync::Arc;

use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::object::{Content, File};
use windtunnel_engine::client::user_program::{Language, LibraryChange, ProgramInput};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{AwaitedWork, ClientSpec, Input, Role};
use windtunnel_model::{Busy, ProgramState, ViewModel};

use crate::player::playback::Playback;
use crate::player::runner::Runner;

/// The screen time after which a worker that has not replied is called busy, in milliseconds.
const UNRESPONSIVE_AFTER_MS: f64 = 1_000.0;

/// The state of the user's programs that no branch has.
#[derive(Debug, Default)]
pub(super) struct Programs {
    /// The files that programs can open.
    files: Vec<Content>,
    /// The screen time for which the player has waited for a worker's reply, in milliseconds.
    worker_wait_ms: f64,
}

impl Programs {
    /// Adds a file, which replaces any of the same name.
    pub(super) fn add_file(&mut self, file: Arc<File>) {
        self.files.retain(|old| !matches!(old, Content::File(old) if old.name == file.name));
        self.files.push(Content::File(file));
    }

    /// Swaps the files with those of another player.
    pub(super) const fn swap_files(&mut self, other: &mut Self) {
        std::mem::swap(&mut self.files, &mut other.files);
    }

    /// Notes that a worker has been heard from.
    pub(super) const fn end_wait(&mut self) {
        self.worker_wait_ms = 0.0;
    }

    /// Returns the name of the program whose worker has long kept the player waiting, or has yet to start.
    pub(super) fn unresponsive_program<'a>(&self, playback: &'a Playback) -> Option<&'a str> {
        let (process, what) = playback.timeline.awaited()?;
        let is_silent = matches!(what, AwaitedWork::Start | AwaitedWork::Restart)
            || self.worker_wait_ms >= UNRESPONSIVE_AFTER_MS;
        is_silent.then(|| playback.world().name(process))
    }

    /// Counts screen time in which a worker has not replied.
    pub(super) fn count_worker_wait(&mut self, ms: f64, playback: &Playback) {
        let is_waiting = playback.timeline.awaited().is_some();
        self.worker_wait_ms = if is_waiting { self.worker_wait_ms + ms } else { 0.0 };
    }

    /// Adds the progress of the awaited worker to a view model, if the wait is long enough to notice.
    pub(super) fn show_worker(&self, model: &mut ViewModel, playback: &Playback, runner: &Runner) {
        let awaited = if runner.is_showing() { playback.timeline.awaited() } else { None };
        let rerun = awaited
            .filter(|(_, what)| matches!(what, AwaitedWork::Restart | AwaitedWork::Rerun(..)));
        let rerun = rerun.map(|(process, _)| {
            let name = playback.world().name(process);
            format!("To continue from this moment, {name} must first be replayed.")
        });
        if model.programs.rerun != rerun {
            Arc::make_mut(&mut model.programs).rerun = rerun;
        }
        if let Some(busy) =
            awaited.and_then(|(process, what)| self.worker_progress(process, what, playback))
        {
            model.playback.busy = Some(busy);
        }
    }

    fn worker_progress(
        &self,
        process: ProcId,
        awaited: AwaitedWork,
        playback: &Playback,
    ) -> Option<Busy> {
        let name = playback.world().name(process);
        let program = playback.world().program(process)?;
        let (what, done) = match awaited {
            AwaitedWork::Start => (format!("Starting {}", program.language().label()), None),
            AwaitedWork::Restart => (format!("Restarting {name} to replay it"), None),
            AwaitedWork::Rerun(done, total) => {
                (format!("Replaying {name}"), Some(done as f64 / total as f64))
            }
            AwaitedWork::Turn if self.worker_wait_ms >= UNRESPONSIVE_AFTER_MS => {
                (format!("{name} is computing"), None)
            }
            AwaitedWork::Turn => return None,
        };
        Some(Busy { what, done })
    }

    /// Returns the inputs that add a program and run its first fragment.
    pub(super) fn start_inputs(
        &self,
        name: &str,
        region: &str,
        language: Language,
        code: String,
        playback: &mut Playback,
    ) -> Vec<Input> {
        let add = Input::AddClient(ClientSpec::new(name, region, Role::Program));
        vec![add, playback.approve_fragment(name, language, code, self.files.clone())]
    }

    /// Returns the inputs that run code in a program; in a new one of the same name, if it is not alive.
    pub(super) fn run_inputs(
        &self,
        name: &str,
        code: String,
        playback: &mut Playback,
    ) -> Vec<Input> {
        let Some((program, state)) = playback.program(name) else { return Vec::new() };
        let language = program.language();
        if !state.is_alive() {
            let region = playback.world().process(name).map(|id| playback.world().cluster_name(id));
            let mut inputs = vec![Input::RemoveClient { client: name.to_owned() }];
            inputs.extend(self.start_inputs(
                name,
                &region.unwrap_or_default(),
                language,
                code,
                playback,
            ));
            return inputs;
        }
        let is_new = |file: &&Content| {
            let mut known = program.fragments().iter().flat_map(|fragment| &*fragment.files);
            !known.any(|known| known == *file && known.missing().is_none())
        };
        let files = self.files.iter().filter(is_new).cloned().collect();
        playback.approve(name);
        vec![playback.approve_fragment(name, language, code, files)]
    }

    /// Returns the input that interrupts a program, or ends it if an interrupt would not.
    pub(super) fn stop_inputs(&self, name: &str, playback: &Playback) -> Vec<Input> {
        let Some((program, state)) = playback.program(name) else { return Vec::new() };
        let timeline = &playback.timeline;
        let process = playback.world().process(name);
        // A program that is held back for flooding would get its interrupt only after all its output.
        let cannot_be_interrupted = program.is_held_back()
            || !timeline.workers().may_run(program)
            || self.unresponsive_program(playback) == Some(name);
        if !state.is_alive() {
            return Vec::new();
        }
        // A frozen process gets no input.
        if process.and_then(|id| playback.world().sim().state(id)) == Some(ProcState::Paused) {
            return vec![CRASH.at(name)];
        }
        let does = match state {
            ProgramState::Running if !cannot_be_interrupted => ProgramInput::Interrupt,
            _ => ProgramInput::End { why: "The program was stopped.".into() },
        };
        vec![Input::Program { client: name.to_owned(), does }]
    }

    /// Returns the inputs that follow the commands of an offer; none if the program no longer has that offer.
    pub(super) fn rerun_inputs(
        &self,
        name: &str,
        offer: &Offer,
        playback: &mut Playback,
    ) -> Option<Vec<Input>> {
        let current = playback.timeline.programs(None);
        if !current.all.iter().any(|it| it.name == name && it.offers.contains(offer)) {
            return None;
        }
        let (program, _) = playback.program(name)?;
        let language = program.language();
        let code = program.fragments().last().map(|last| last.code.to_string()).unwrap_or_default();
        let current_region =
            playback.world().process(name).map(|id| playback.world().cluster_name(id));
        let rerun = match &offer.rerun_in {
            None => Vec::new(),
            region if *region == current_region => self.run_inputs(name, code, playback),
            Some(region) => {
                let name = playback.new_program_name(language);
                self.start_inputs(&name, region, language, code, playback)
            }
        };
        Some(rerun)
    }
}

/// Returns the warning that a recorded program runs again with another library.
pub fn describe_library_change(change: &LibraryChange) -> String {
    let LibraryChange { recorded, current } = change;
    format!(
        "The program was recorded with {recorded}. It runs again with {current}, which may behave \
         differently."
    )
}
