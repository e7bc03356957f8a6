//! The console's lines that were saved with some work. They are plain text, but belong to their run like any
//! other line: a branch without a command's inputs does not have that command.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::{LoggedInput, Time};
use windtunnel_engine::world::Input;

use super::Timeline;

/// A command with its output, as plain text.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TranscriptEntry {
    /// The prompt and the command; empty if the output is a remark of the console.
    pub typed: String,
    /// The lines that were printed.
    pub output: String,
    /// The number of the run's actions up to its own last one. Unlike a position, that is the same in another
    /// engine. Version 2.2 saved none.
    pub(crate) actions: Option<usize>,
    /// A time by which the command had printed `output`. Version 2.2 saved none.
    pub(crate) printed_by: Option<Time>,
}

/// Returns the number of inputs that are not replies of programs.
pub(crate) fn count_actions(inputs: &[LoggedInput<Input>]) -> usize {
    inputs.iter().filter(|logged| !logged.input.is_reply()).count()
}

/// Removes the entries that need more than these inputs.
pub(super) fn truncate(transcript: &mut Vec<TranscriptEntry>, inputs: &[LoggedInput<Input>]) {
    if !transcript.is_empty() {
        let actions = count_actions(inputs);
        transcript.retain(|entry| entry.actions <= Some(actions));
    }
}

impl Timeline {
    /// Returns the saved lines that stand above those of the current branch's console.
    pub(crate) fn restored_transcript(&self) -> &[TranscriptEntry] {
        &self.branches[self.branch().0].restored_transcript
    }

    /// Returns those of the saved lines whose output is complete at the moment that is shown.
    pub(crate) fn reached_transcript(&self) -> Vec<&TranscriptEntry> {
        let (transcript, world) = (self.restored_transcript(), self.world());
        // At the end of the branch, lines may have been typed in the idle time after the last event.
        if transcript.is_empty() || self.at_head() {
            return transcript.iter().collect();
        }
        let actions = count_actions(self.inputs_before(world.position()));
        let is_reached = |entry: &&TranscriptEntry| {
            entry.actions <= Some(actions) && entry.printed_by <= Some(world.now())
        };
        transcript.iter().filter(is_reached).collect()
    }

    /// Gives each branch those of the saved lines whose inputs it has.
    pub(crate) fn restore_transcript(&mut self, mut transcript: Vec<TranscriptEntry>) {
        let all = count_actions(self.inputs());
        for entry in &mut transcript {
            // A line that does not say which actions it needs may need all.
            entry.actions.get_or_insert(all);
        }
        for (state, branch) in self.branches.iter_mut().zip(self.history.branches()) {
            state.restored_transcript.clone_from(&transcript);
            truncate(&mut state.restored_transcript, &branch.inputs);
        }
    }
}
