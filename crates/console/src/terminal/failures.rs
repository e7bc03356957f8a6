//! Names the failed commands of a block at its end, when an error has scrolled out of view.

use std::collections::VecDeque;

use super::block::Command;
use crate::line::Line;

/// The number of later commands from which an error is taken to be out of view.
const MIN_LATER_COMMANDS: usize = 5;
/// The most commands that are named.
const MAX_NAMED: usize = 5;

/// The texts of a block's failed commands. A block whose errors all stay in view has none.
#[derive(Debug, Clone, Default)]
pub(super) struct Failures(Vec<String>);

impl Failures {
    /// Notes that `command` has failed, unless the block expects that with `||`.
    pub(super) fn note(&mut self, command: &Command, later: &VecDeque<Command>) {
        let is_expected = later.front().is_some_and(|next| next.needs_success == Some(false));
        let has_error_out_of_view = !self.0.is_empty() || later.len() >= MIN_LATER_COMMANDS;
        if has_error_out_of_view && !is_expected {
            self.0.push(command.text.clone());
        }
    }

    /// Returns the lines for the end of the block, or `None` if no failure was noted.
    pub(super) fn into_lines(self) -> Option<Vec<Line>> {
        let heading = match self.0.len() {
            0 => return None,
            1 => "This earlier command failed:".to_owned(),
            2..=MAX_NAMED => "These earlier commands failed:".to_owned(),
            // No one waits for a command in the background, so its failure is not counted.
            count => format!("At least {count} earlier commands failed, including:"),
        };
        let named = self.0.into_iter().take(MAX_NAMED).map(Line::failed_command);
        Some([Line::hint(heading)].into_iter().chain(named).collect())
    }
}
