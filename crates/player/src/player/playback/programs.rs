//! The user's programs at the cursor, and the permission for their code to run.

use std::sync::Arc;

use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::user_program::{Language, ProgramInput, UserProgram};
use windtunnel_engine::world::Input;
use windtunnel_model::ProgramState;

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
