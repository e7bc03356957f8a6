//! The moments to which *Undo* and *Redo* lead.
//!
//! Undoing an input forks its branch just before it. So neither playing on nor saving finds the input, while
//! the old branch keeps it for *Redo*.

use windtunnel_captions::describe_input;
use windtunnel_engine::kernel::BranchId;
use windtunnel_query::apps::calls::is_lookup;

use super::Playback;
use crate::player::lessons::ActiveLesson;
use crate::player::timeline::{Cursor, Timeline};

/// The number of moments that are remembered.
const MAX_ENTRIES: usize = 64;

/// A moment that was left by an input, a fork or a switch.
#[derive(Debug)]
pub(crate) struct UndoEntry {
    pub(crate) branch: BranchId,
    pub(crate) cursor: Cursor,
    /// The former state of the lesson, if it has taken another branch since.
    pub(crate) lesson: Option<ActiveLesson>,
    /// True if the action that is to be undone follows `cursor` on `branch` itself.
    pub(crate) precedes_action: bool,
}

impl UndoEntry {
    /// Creates an entry for the current moment, before an input on the current branch.
    pub(crate) fn here(timeline: &Timeline) -> Self {
        Self { precedes_action: true, ..Self::leaving(timeline) }
    }

    /// Creates an entry for the current moment, before a change to another branch.
    pub(crate) fn leaving(timeline: &Timeline) -> Self {
        let (branch, cursor) = (timeline.branch(), timeline.cursor());
        Self { branch, cursor, lesson: None, precedes_action: false }
    }
}

/// An undo that can be reversed.
#[derive(Debug)]
struct RedoEntry {
    /// The entry that the undo has used.
    undone: UndoEntry,
    /// The moment and the lesson that the undo has left.
    left: UndoEntry,
    /// The branch that the undo has started, if any.
    fork: Option<BranchId>,
}

/// The moments that were left, the latest last.
#[derive(Debug, Default)]
pub(crate) struct UndoStack {
    entries: Vec<UndoEntry>,
    /// The position to which the last undo has led, and a sentence about the input that it took back.
    undone: Option<(u64, String)>,
    /// The undos since the last action, the latest last.
    redo: Vec<RedoEntry>,
    /// All branches that an undo has started.
    forks: Vec<BranchId>,
}

impl UndoStack {
    pub(crate) const fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(crate) const fn can_redo(&self) -> bool {
        !self.redo.is_empty()
    }

    /// Returns whether an undo has started this branch.
    pub(crate) fn has_forked(&self, branch: BranchId) -> bool {
        self.forks.contains(&branch)
    }

    /// Makes the earlier undos final.
    pub(crate) fn forget_redo(&mut self) {
        self.redo.clear();
    }

    pub(crate) fn push(&mut self, entry: UndoEntry) {
        self.undone = None;
        self.forget_redo();
        self.entries.push(entry);
        if self.entries.len() > MAX_ENTRIES {
            self.entries.remove(0);
        }
    }

    /// Forgets the moments at or after a position.
    pub(crate) fn forget_from(&mut self, position: u64) {
        self.entries.retain(|entry| entry.cursor.position < position);
    }

    /// Removes the latest entry, and notes which input it takes back. It must be called before the cursor
    /// moves.
    pub(crate) fn pop(&mut self, timeline: &Timeline) -> Option<UndoEntry> {
        let entry = self.entries.pop()?;
        let position = entry.cursor.position;
        let parent = timeline.history().branches().get(timeline.branch().0)?.parent;
        let is_on_current_path =
            entry.branch == timeline.branch() || parent == Some((entry.branch, position));
        let first = timeline
            .inputs()
            .iter()
            .find(|logged| is_on_current_path && logged.position == position);
        // A command may look something up before it does what the user has asked for.
        let undone = position..timeline.world().position();
        let mut inputs = timeline.inputs().iter().filter(|it| undone.contains(&it.position));
        let described = match first {
            Some(lookup) if is_lookup(&lookup.input) => {
                inputs.find(|it| !is_lookup(&it.input)).or(first)
            }
            _ => first,
        };
        self.undone = described
            .map(|described| (position, format!("Undone: {}.", describe_input(&described.input))));
        Some(entry)
    }

    /// If the last undo led to `position`, returns its sentence: "Undone: …".
    pub(crate) fn undone_at(&self, position: u64) -> Option<&str> {
        self.undone.as_ref().filter(|(at, _)| *at == position).map(|(_, sentence)| &**sentence)
    }

    /// Returns the moment at which a branch was left last.
    pub(crate) fn left_at(&self, branch: BranchId) -> Option<Cursor> {
        self.entries.iter().rfind(|entry| entry.branch == branch).map(|entry| entry.cursor)
    }

    /// Lets the entries on the branch `from` lead to the same moments on the branch `to`.
    fn move_entries(&mut self, from: BranchId, to: BranchId) {
        for entry in &mut self.entries {
            if entry.branch == from {
                entry.branch = to;
            }
        }
    }
}

impl Playback {
    /// Returns the current branch.
    pub fn branch(&self) -> BranchId {
        self.timeline.branch()
    }

    /// Returns the branches that undos have left, as long as *Redo* leads back to them.
    pub(crate) fn undone_branches(&self) -> Vec<BranchId> {
        self.undo.redo.iter().filter(|it| it.fork.is_some()).map(|it| it.left.branch).collect()
    }

    /// Ends an undo that has led from `left` to the moment of `undone`, where the cursor must be.
    pub(crate) fn complete_undo(&mut self, undone: UndoEntry, left: UndoEntry) {
        let has_later_inputs =
            self.inputs().last().is_some_and(|last| last.position >= undone.cursor.position);
        let mut fork = None;
        if undone.precedes_action && has_later_inputs {
            self.timeline.fork();
            self.lesson.take_back(&self.timeline, undone.branch);
            let branch = *fork.insert(self.timeline.branch());
            self.undo.forks.push(branch);
            // An earlier entry must not lead back to the branch that still has the undone input.
            self.undo.move_entries(undone.branch, branch);
        }
        self.undo.redo.push(RedoEntry { undone, left, fork });
    }

    /// Reverses the last undo, except that the cursor stays. Returns the branch and the moment to go to.
    pub(crate) fn begin_redo(&mut self) -> Option<(BranchId, Cursor)> {
        let RedoEntry { undone, left, fork } = self.undo.redo.pop()?;
        if let Some(fork) = fork {
            self.undo.move_entries(fork, undone.branch);
            self.timeline.copy_console_settings(fork, left.branch);
        }
        self.undo.undone = None;
        self.undo.entries.push(undone);
        self.presses.clear();
        if let Some(lesson) = left.lesson {
            self.lesson.restore(lesson);
        }
        Some((left.branch, left.cursor))
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::World;
    use windtunnel_engine::world::faults::CRASH;
    use windtunnel_testing::worlds;

    use super::*;

    #[test]
    fn undo_names_the_input_that_is_taken_back_and_forgets_the_oldest_moments() {
        let mut timeline = Timeline::new(World::new(worlds::one_order()).unwrap());
        let start = timeline.cursor();
        let mut stack = UndoStack::default();
        for _ in 0..=MAX_ENTRIES {
            stack.push(UndoEntry::here(&timeline));
        }
        timeline.apply_input(CRASH.at("us-east/n3"));
        assert_eq!(stack.pop(&timeline).unwrap().cursor, start);
        assert!(stack.undone_at(start.position).unwrap().contains("n3"));
        assert_eq!(stack.undone_at(start.position + 1), None);
        assert_eq!(std::iter::from_fn(|| stack.pop(&timeline)).count(), MAX_ENTRIES - 1);
    }
}
