//! The moments to which *Undo* leads back.

use windtunnel_captions::describe_input;
use windtunnel_engine::kernel::BranchId;
use windtunnel_query::apps::calls::is_lookup;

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
}

impl UndoEntry {
    /// Creates an entry for the current moment.
    pub(crate) fn here(timeline: &Timeline) -> Self {
        Self { branch: timeline.branch(), cursor: timeline.cursor(), lesson: None }
    }
}

/// The moments that were left, the latest last.
#[derive(Debug, Default)]
pub(crate) struct UndoStack {
    entries: Vec<UndoEntry>,
    /// The position to which the last undo has led, and a sentence about the input that it took back.
    undone: Option<(u64, String)>,
}

impl UndoStack {
    pub(crate) const fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(crate) fn push(&mut self, entry: UndoEntry) {
        self.undone = None;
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
