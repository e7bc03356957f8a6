//! The user's programs: running and stopping them, and the exchange with their workers.
//!
//! While a program's turn is due, the end of the branch does not move (see [`Workers`]). Whatever wanted to
//! move it waits, and goes on when the reply comes.

use std::sync::Arc;

use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::user_program::{Language, LibraryChange, ProgramInput, UserProgram};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{
    Awaited, ClientSpec, Input, Role, WorkerCommand, WorkerId, Workers,
};
use windtunnel_lesson::Press;
use windtunnel_model::{Busy, ProgramState, ViewModel};

use super::Player;
use super::command::ProgramCommand;
use super::input::Action;
use super::modes::Mode;
use super::playback::Playback;
use super::timeline::Destination;

/// The screen time after which a worker that has not replied is called busy, in milliseconds.
const UNRESPONSIVE_AFTER_MS: f64 = 1_000.0;

impl Playback {
    /// Returns the name that the next new program in a language gets.
    pub fn new_program_name(&self, language: Language) -> String {
        let stem = if language == Language::JavaScript { "js" } else { language.name() };
        let mut names = (1..=u32::MAX).map(|number| format!("{stem}-{number}"));
        let head = self.timeline.history().head();
        names
            .find(|name| self.world().process(name).or(head.process(name)).is_none())
            .unwrap_or_default()
    }

    /// Returns a program of the current moment, with its state.
    fn program(&self, name: &str) -> Option<(&UserProgram, ProgramState)> {
        let world = self.world();
        let process = self.world().process(name)?;
        let program = world.program(process)?;
        Some((program, ProgramState::new(program, world.sim().state(process)?)))
    }

    /// Allows the code that a program has at this moment to run.
    fn approve(&mut self, name: &str) {
        let fragments = self.program(name).map(|(program, _)| program.fragments().to_vec());
        for fragment in fragments.into_iter().flatten() {
            self.timeline.workers_mut().approve(&fragment.code);
        }
    }

    /// Allows code to run, and returns the input that runs it.
    fn approve_fragment(
        &mut self,
        name: &str,
        language: Language,
        code: String,
        files: Vec<Content>,
    ) -> Input {
        let code: Arc<str> = code.into();
        self.timeline.workers_mut().approve(&code);
        let does = ProgramInput::Run { language, code, files, queued: false };
        Input::Program { client: name.to_owned(), does }
    }
}

/// The exchange with the page.
impl Player {
    /// Takes the queued commands for the workers. Any call that changes the player may queue new ones.
    pub fn take_worker_commands(&mut self) -> Vec<WorkerCommand> {
        self.playback.timeline.take_worker_commands()
    }

    /// Notes that a worker has loaded its language, and begins its first turn.
    pub fn worker_ready(&mut self, worker: WorkerId) {
        self.workers_mut().ready(worker);
        self.worker_wait_ms = 0.0;
    }

    /// Takes the reply of a worker, and at once goes on with what has waited for it.
    pub fn worker_replied(&mut self, worker: WorkerId, json: &str) {
        if let Some(change) = self.workers_mut().replied(worker, json) {
            self.notice = Some(describe_library_change(&change));
        }
        self.continue_after_reply();
    }

    /// Gives up a worker that cannot start or has broken down. Its program ends, and shows `why` as the
    /// reason.
    pub fn worker_failed(&mut self, worker: WorkerId, why: &str) {
        self.workers_mut().failed(worker, why);
        self.continue_after_reply();
    }

    /// Returns the player's workers, which a what-if uses too.
    pub(crate) const fn workers_mut(&mut self) -> &mut Workers {
        self.playback.timeline.workers_mut()
    }

    /// Swaps workers and files with the player that this one replaces, because the page has only one set of
    /// them.
    pub(crate) fn take_workers_of(&mut self, other: &mut Self) {
        std::mem::swap(self.workers_mut(), other.workers_mut());
        std::mem::swap(&mut self.files, &mut other.files);
    }

    /// Returns the name of the program whose worker has long kept the player waiting, or has yet to start.
    pub(super) fn unresponsive_program(&self) -> Option<&str> {
        let (process, what) = self.playback.timeline.awaited()?;
        let is_silent = matches!(what, Awaited::Start | Awaited::Restart)
            || self.worker_wait_ms >= UNRESPONSIVE_AFTER_MS;
        is_silent.then(|| self.world().name(process))
    }

    fn continue_after_reply(&mut self) {
        self.worker_wait_ms = 0.0;
        self.playback.begin_slice();
        let is_running = matches!(self.runner.mode, Mode::Clock(_) | Mode::Run(_));
        if is_running && self.continue_mode() {
            self.runner.then("react", Self::react);
        }
        self.run_slice();
    }

    /// Counts screen time in which a worker has not replied.
    pub(super) fn count_worker_wait(&mut self, ms: f64) {
        let is_waiting = self.playback.timeline.awaited().is_some();
        self.worker_wait_ms = if is_waiting { self.worker_wait_ms + ms } else { 0.0 };
    }

    /// Adds the progress of the awaited worker to a view model, if the wait is long enough to notice.
    pub(super) fn show_worker(&self, model: &mut ViewModel) {
        let awaited =
            if self.runner.is_showing() { self.playback.timeline.awaited() } else { None };
        let rerun =
            awaited.filter(|(_, what)| matches!(what, Awaited::Restart | Awaited::Rerun(..)));
        let rerun = rerun.map(|(process, _)| {
            let name = self.world().name(process);
            format!("To continue from this moment, {name} must first be replayed.")
        });
        if model.programs.rerun != rerun {
            Arc::make_mut(&mut model.programs).rerun = rerun;
        }
        if let Some(busy) = awaited.and_then(|(process, what)| self.worker_progress(process, what))
        {
            model.playback.busy = Some(busy);
        }
    }

    fn worker_progress(&self, process: ProcId, awaited: Awaited) -> Option<Busy> {
        let name = self.world().name(process);
        let program = self.world().program(process)?;
        let (what, done) = match awaited {
            Awaited::Start => (format!("Starting {}", program.language().label()), None),
            Awaited::Restart => (format!("Restarting {name} to replay it"), None),
            Awaited::Rerun(done, total) => {
                (format!("Replaying {name}"), Some(done as f64 / total as f64))
            }
            Awaited::Turn if self.worker_wait_ms >= UNRESPONSIVE_AFTER_MS => {
                (format!("{name} is computing"), None)
            }
            Awaited::Turn => return None,
        };
        Some(Busy { what, done })
    }
}

/// The user's commands.
impl Player {
    /// Goes to the end of what was run ahead, if programs have taken turns there. An input before those turns
    /// would need new workers, which take seconds to start. It also goes there if the remaining steps of an
    /// offer lie ahead, because an input would drop them.
    pub(super) fn catch_up_with_programs(&mut self) {
        let timeline = &self.playback.timeline;
        let here = self.world().position();
        let has_steps_left = !self.playback.is_in_lesson()
            && timeline.inputs().last().is_some_and(|last| last.position >= here);
        if self.playback.recorder.is_rest_unseen(timeline)
            && (timeline.has_turns_since(here) || has_steps_left)
        {
            self.go_to(timeline.branch(), Destination::Cursor(timeline.end()));
            self.runner.then("poll the lesson", |player| player.playback.poll_lesson());
        }
    }

    /// Goes to the end of what was run ahead, but only if the user misses nothing: no moment follows, and the
    /// programs only wait.
    pub(super) fn catch_up_with_waiting_programs(&mut self) {
        let timeline = &self.playback.timeline;
        let here = self.world().position();
        let mut later = timeline.inputs().iter().rev().take_while(|logged| logged.position >= here);
        let only_waits = later.all(|logged| match &logged.input {
            Input::Program { does: ProgramInput::Reply(reply), .. } => {
                reply.effects.iter().all(|effect| effect.kind.is_waiting())
            }
            _ => false,
        });
        let is_guided = self.playback.policy().is_guided;
        if only_waits && !is_guided && timeline.moments().after(here).is_empty() {
            self.catch_up_with_programs();
        }
    }

    pub(super) fn execute_program_command(&mut self, command: ProgramCommand) {
        let inputs = match command {
            ProgramCommand::New { language, region, code } => {
                let name = self.playback.new_program_name(language);
                self.start_inputs(&name, &region, language, code)
            }
            ProgramCommand::Run { program, code } => self.run_inputs(&program, code),
            ProgramCommand::Accept { program, offer } => return self.accept_offer(&program, offer),
            ProgramCommand::Test { language, code } => return self.run_test(language, code),
            ProgramCommand::Stop { program } => self.stop_inputs(&program),
            ProgramCommand::Continue { program } => {
                self.notice = None;
                self.playback.approve(&program);
                return self.play();
            }
        };
        // Only the first input is checked, because the others may depend on it.
        self.notice = None;
        if inputs.first().is_some_and(|input| self.accepts(input)) {
            self.act(Action::Program(inputs));
        }
    }

    /// Runs the commands of an offer, and then the program's last fragment if the offer says so. In another
    /// region, that starts a new program.
    fn accept_offer(&mut self, name: &str, offer: Offer) {
        // A second click must not run the commands again.
        if self.playback.presses.is_running(&self.playback.timeline) {
            return self.play();
        }
        let current = self.playback.timeline.programs(None);
        if !current.all.iter().any(|it| it.name == name && it.offers.contains(&offer)) {
            return;
        }
        let Some((program, _)) = self.playback.program(name) else { return };
        let language = program.language();
        let code = program.fragments().last().map(|last| last.code.to_string()).unwrap_or_default();
        let current_region = self.world().process(name).map(|id| self.world().cluster_name(id));
        let rerun = match offer.rerun_in {
            None => Vec::new(),
            region if region == current_region => self.run_inputs(name, code),
            Some(region) => {
                let name = self.playback.new_program_name(language);
                self.start_inputs(&name, &region, language, code)
            }
        };
        let lines: Vec<String> = offer.steps.into_iter().map(|step| step.line).collect();
        for line in &lines {
            self.lines.push(line);
        }
        let press = Press::from_lines(lines, rerun, self.world());
        self.notice = None;
        self.act(Action::Offer(press));
    }

    /// Runs code in the test of the lesson's exercise, on a new branch from the end of its step.
    fn run_test(&mut self, language: Language, code: String) {
        let Some(play) = self.playback.lesson.playthrough() else { return };
        let Some(exercise) = play.exercise() else { return };
        let step = play.step();
        let app = exercise.client(self.world());
        self.return_to_lesson();
        self.runner.then("go to the step", move |player| player.go_to_step(step));
        self.runner.then("begin the test", move |player| {
            player.pause();
            player.playback.leave_lesson();
            let inputs = player.start_inputs(&app.name, &app.cluster, language, code);
            if player.accepts(&Input::AddClient(app)) {
                player.playback.lesson.begin_test(&player.playback.timeline);
                player.continue_lesson_after(|playback| playback.apply_inputs(inputs));
            }
        });
    }

    /// Returns the inputs that add a program and run its first fragment.
    fn start_inputs(
        &mut self,
        name: &str,
        region: &str,
        language: Language,
        code: String,
    ) -> Vec<Input> {
        let add = Input::AddClient(ClientSpec::new(name, region, Role::Program));
        vec![add, self.playback.approve_fragment(name, language, code, self.files.clone())]
    }

    /// Returns the inputs that run code in a program; in a new one of the same name, if it is not alive.
    fn run_inputs(&mut self, name: &str, code: String) -> Vec<Input> {
        let Some((program, state)) = self.playback.program(name) else { return Vec::new() };
        let language = program.language();
        if !state.is_alive() {
            let region = self.world().process(name).map(|id| self.world().cluster_name(id));
            let mut inputs = vec![Input::RemoveClient { client: name.to_owned() }];
            inputs.extend(self.start_inputs(name, &region.unwrap_or_default(), language, code));
            return inputs;
        }
        let is_new = |file: &&Content| {
            let mut known = program.fragments().iter().flat_map(|fragment| &*fragment.files);
            !known.any(|known| known == *file && known.missing().is_none())
        };
        let files = self.files.iter().filter(is_new).cloned().collect();
        self.playback.approve(name);
        vec![self.playback.approve_fragment(name, language, code, files)]
    }

    /// Returns the input that interrupts a program, or ends it if an interrupt would not.
    fn stop_inputs(&self, name: &str) -> Vec<Input> {
        let Some((program, state)) = self.playback.program(name) else { return Vec::new() };
        let timeline = &self.playback.timeline;
        let process = self.world().process(name);
        // A program that is held back for flooding would get its interrupt only after all its output.
        let cannot_be_interrupted = program.is_held_back()
            || !timeline.workers().may_run(program)
            || self.unresponsive_program() == Some(name);
        if !state.is_alive() {
            return Vec::new();
        }
        // A frozen process gets no input.
        if process.and_then(|id| self.world().sim().state(id)) == Some(ProcState::Paused) {
            return vec![CRASH.at(name)];
        }
        let does = match state {
            ProgramState::Running if !cannot_be_interrupted => ProgramInput::Interrupt,
            _ => ProgramInput::End { why: "The program was stopped.".into() },
        };
        vec![Input::Program { client: name.to_owned(), does }]
    }
}

/// Returns the warning that a recorded program runs again with another library.
pub(crate) fn describe_library_change(change: &LibraryChange) -> String {
    let LibraryChange { recorded, current } = change;
    format!(
        "The program was recorded with {recorded}. It runs again with {current}, which may behave \
         differently."
    )
}
