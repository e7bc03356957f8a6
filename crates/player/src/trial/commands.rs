//! Follows the commands of the controls through all visits of a trial run, to find misspelt names in them.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_console::CommandState;
use windtunnel_diagnosis::unknown_name;
use windtunnel_lesson::Diagnostic;

use super::visit::Visit;

/// The outcomes of the commands that the controls have run.
#[derive(Debug, Default)]
pub(super) struct Commands {
    /// The warnings for the commands that have failed for an unknown name, by command.
    failed: BTreeMap<String, Diagnostic>,
    /// The commands that have ended otherwise at least once.
    cleared: BTreeSet<String>,
}

impl Commands {
    /// Notes the commands of a visit from the index `first` on, which the control in `line` has run.
    pub(super) fn collect(&mut self, visit: &Visit, first: usize, line: u32) {
        for entry in visit.console().entries().iter().skip(first) {
            let has_failed =
                visit.console().render(entry, visit.world()).state == CommandState::Failed;
            match unknown_name(entry, visit.world(), visit.facts()) {
                Some(cause) if has_failed => {
                    let what = format!("`{}` always fails. {}", entry.line, cause.statement);
                    self.failed.entry(entry.line.clone()).or_insert(Diagnostic { line, what });
                }
                _ => _ = self.cleared.insert(entry.line.clone()),
            }
        }
    }

    /// Returns a warning for each command that has failed for an unknown name every time.
    pub(super) fn warnings(&self) -> impl Iterator<Item = Diagnostic> {
        let remaining = self.failed.iter().filter(|(command, _)| !self.cleared.contains(*command));
        remaining.map(|(_, warning)| warning.clone())
    }
}
