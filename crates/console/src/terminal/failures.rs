//! Names the failed commands of a block at its end, when their errors have scrolled out of view.

use std::collections::VecDeque;

use super::block::Command;
use crate::line::Line;

/// The number of later commands from which an error is taken to be out of view.
const MIN_LATER_COMMANDS: usize = 5;
/// The most commands that are named.
const MAX_NAMED: usize = 3;

/// The texts of a block's first failed commands.
#[derive(Debug, Clone, Default)]
pub(super) struct Failures(Vec<String>);

impl Failures {
    /// Notes that `command` has failed, unless the block expects that with `||`.
    pub(super) fn note(&mut self, command: &Command, later: &VecDeque<Command>) {
        let is_expected = later.front().is_some_and(|next| next.needs_success == Some(false));
        if !is_expected && later.len() >= MIN_LATER_COMMANDS && self.0.len() < MAX_NAMED {
            self.0.push(command.text.clone());
        }
    }

    /// Returns the lines for the end of the block, or `None` if no failure was noted.
    pub(super) fn into_lines(self) -> Option<Vec<Line>> {
        let heading = match self.0.len() {
            0 => return None,
            1 => "This earlier command failed:",
            _ => "Several earlier commands failed, including:",
        };
        Some([Line::hint(heading)].into_iter().chain(self.0.into_iter().map(Line::plain)).collect())
    }
}
