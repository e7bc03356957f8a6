//! The user's programs at the cursor, and the permission for their code to run.

use std::sync::Arc;

use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::user_program::{Language, ProgramInput, UserProgram};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::Input;
use windtunnel_model::ProgramState;
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::Names;

use super::Playback;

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
    pub(crate) fn program(&self, name: &str) -> Option<(&UserProgram, ProgramState)> {
        let world = self.world();
        let process = self.world().process(name)?;
        let program = world.program(process)?;
        Some((program, ProgramState::new(program, world.sim().state(process)?)))
    }

    /// Returns the programs that have code left to run, and continue by themselves soon.
    pub(crate) fn working_programs(&self) -> impl Iterator<Item = (ProcId, &UserProgram)> {
        let now = self.world().now();
        self.world().programs().filter_map(move |(process, state, program)| {
            let works = state == ProcState::Up && program.is_running() && program.is_busy(now);
            works.then_some((process, program))
        })
    }

    /// Returns whether a program has a turn now, or a frame that follows from its calls is on its way.
    pub(crate) fn is_program_calling(&self) -> bool {
        let world = self.world();
        self.working_programs().any(|(process, program)| {
            let follows_call =
                |sent| causes(Names::new(world), sent).any(|event| event.place == process);
            program.is_awake(world.now()) || world.sim().arriving().any(follows_call)
        })
    }

    /// Allows the code that a program has at this moment to run.
    pub(crate) fn approve(&mut self, name: &str) {
        let fragments = self.program(name).map(|(program, _)| program.fragments().to_vec());
        for fragment in fragments.into_iter().flatten() {
            self.timeline.workers_mut().approve(&fragment.code);
        }
    }

    /// Allows code to run, and returns the input that runs it.
    pub(crate) fn approve_fragment(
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
