//! `nats context …`: the lines that change which client a session uses.

use crate::contexts::ignored_flag_notes;
use crate::entry::{CommandState, EntryKind, Output};
use crate::handlers::{ContextAction, Invocation};
use crate::question::Question;
use windtunnel_engine::world::World;

use super::Session;

impl Session {
    /// Runs a `nats context …` line.
    pub(super) fn run_context(
        &mut self,
        action: ContextAction,
        invocation: &Invocation,
        world: &World,
    ) -> EntryKind {
        if action == ContextAction::Select && invocation.arg(0).is_none() && self.earlier.is_some()
        {
            let questions =
                vec![Question::argument("Select a Context").among(self.contexts.names(world))];
            return EntryKind::Fixed(Output {
                questions,
                ..Output::new(Vec::new(), CommandState::Failed)
            });
        }
        let kind = match self.contexts.run(action, invocation, &mut self.client, world) {
            Ok(lines) => EntryKind::printed(lines),
            Err(why) => EntryKind::failed(why),
        };
        kind.with_notes(ignored_flag_notes(invocation))
    }
}
