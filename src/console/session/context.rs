//! `nats context …`: the lines that change which client a session uses.

use crate::console::contexts::ignored_flags;
use crate::console::entry::{EntryKind, Output, State};
use crate::console::line::Line;
use crate::console::question::Question;
use crate::console::scripts::{ContextAction, Invocation};
use crate::world::World;

use super::{Session, fixed};

impl Session {
    /// Runs such a line.
    pub(super) fn run_context(
        &mut self,
        action: ContextAction,
        line: &Invocation,
        world: &World,
    ) -> EntryKind {
        if action == ContextAction::Select && line.arg(0).is_none() && self.earlier.is_some() {
            let questions =
                vec![Question::argument("Select a Context").among(self.contexts.names(world))];
            return EntryKind::Fixed(Output {
                questions,
                ..Output::new(Vec::new(), State::Failed)
            });
        }
        let what = match self.contexts.run(action, line, &mut self.client, world) {
            Ok(lines) => fixed(lines, true),
            Err(why) => fixed(vec![Line::error(why)], false),
        };
        what.with_notes(ignored_flags(line))
    }
}
