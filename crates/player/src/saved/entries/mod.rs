//! The entries of saved work in the browser: how one is listed even if it cannot be opened, which entry takes
//! a run, and what a write may replace.
//!
//! A tab chooses the entry at once, and the browser writes it later, when another tab may have changed it.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::BranchId;
use windtunnel_lesson::saved_run::{FormatError, SavedRun};

use super::{Capture, SavedWork, Stamp};

/// An entry as the browser has it. It may be damaged, or come from a later version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredEntry {
    /// Its key.
    pub id: String,
    /// The stored text, unchanged.
    pub text: String,
    /// The work in that text, or the reason why its JSON cannot be read.
    pub work: Result<SavedWork, FormatError>,
}

impl StoredEntry {
    /// Parses the text of an entry, without unpacking its run.
    pub fn new(id: String, text: String) -> Self {
        let mut work = serde_json::from_str::<SavedWork>(&text)
            .map_err(|why| if why.is_data() { FormatError::Unknown } else { FormatError::Damaged });
        // The text is stored under another key if the intended one was taken.
        if let Ok(SavedWork { stamp: Some(stamp), .. }) = &mut work {
            stamp.id.clone_from(&id);
        }
        Self { id, text, work }
    }

    /// Returns its name in a list.
    pub fn title(&self) -> String {
        self.work.as_ref().map_or_else(|_| "Unreadable work".to_owned(), |work| work.label.title())
    }

    /// Returns its stamp, if that can be read.
    pub fn stamp(&self) -> Option<&Stamp> {
        self.work.as_ref().ok()?.stamp.as_ref()
    }

    /// Returns its size in bytes, with the files that it uses.
    pub fn size(&self) -> u64 {
        self.text.len() as u64 + self.work.as_ref().map_or(0, SavedWork::file_bytes)
    }

    /// Returns the reason why it cannot be opened, as a clause. This unpacks its run.
    pub fn problem(&self) -> Option<String> {
        match self.work.clone().and_then(|work| work.decode_run()) {
            Ok(_) => None,
            // The usual words are about a link that was copied in part.
            Err(FormatError::Damaged) => Some("it is damaged".to_owned()),
            Err(why) => Some(why.to_string()),
        }
    }
}

/// Work on its way to an entry. The same write can be repeated without harm.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryWrite {
    /// The entry's new stamp, which the work has too.
    pub stamp: Stamp,
    /// The stamp that the entry is known to have had; none for a new entry.
    base: Option<Stamp>,
    /// The [writer](OwnEntries::writer) that has prepared it. Without an action, the stamp may be another's.
    pub origin: String,
    /// The work.
    pub work: SavedWork,
}

/// The decision on an [`EntryWrite`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// Store it under this key.
    Here,
    /// Leave everything as it is: the write has no action that the browser lacks.
    Nowhere,
    /// Another tab has changed the entry, so try [`EntryWrite::id_after`].
    Elsewhere,
}

impl EntryWrite {
    /// Returns whether it has an action of the user that the entry may lack.
    pub fn has_action(&self) -> bool {
        self.base.as_ref() != Some(&self.stamp)
    }

    /// Decides whether it may replace what the browser has under a key.
    pub fn placement(&self, found: Option<&StoredEntry>) -> Placement {
        let Some(found) = found else {
            // Only an action brings back an entry that the user has deleted.
            return if self.has_action() { Placement::Here } else { Placement::Nowhere };
        };
        let is_known = |found: &Stamp| {
            found.is_same_change(&self.stamp)
                || self.base.as_ref().is_some_and(|base| found.is_same_change(base))
        };
        match found.stamp() {
            Some(found) if is_known(found) => Placement::Here,
            _ if !self.has_action() => Placement::Nowhere,
            Some(found) if found.writer != self.stamp.writer => Placement::Elsewhere,
            Some(found) if found.changed_at < self.stamp.changed_at => Placement::Here,
            Some(_) => Placement::Nowhere,
            None => Placement::Elsewhere,
        }
    }

    /// Returns the key to try if `taken` belongs to another tab. A repeated write gets the same one.
    pub fn id_after(&self, taken: &str) -> String {
        format!("{taken}-{}", self.stamp.writer)
    }
}

/// An entry that the work on the stage has continued or created.
#[derive(Debug)]
struct OwnEntry {
    /// The stamp of the latest write, which may be pending.
    stamp: Stamp,
    /// The stamp of the latest write that the browser has confirmed.
    base: Option<Stamp>,
    run: SavedRun,
    /// The branch from which `run` was taken.
    branch: BranchId,
}

/// The entries of the work on the stage: one for each run that has actions which the others lack.
#[derive(Debug)]
pub struct OwnEntries {
    /// See [`Stamp::writer`].
    writer: String,
    /// The entry that was written last comes last.
    entries: Vec<OwnEntry>,
}

impl OwnEntries {
    /// Creates them for work that has no entry. `writer` must be unique.
    pub const fn new(writer: String) -> Self {
        Self { writer, entries: Vec::new() }
    }

    /// Adds the entry from which the run on this branch was restored.
    pub fn add_restored(&mut self, stamp: Stamp, run: SavedRun, branch: BranchId) {
        self.entries.push(OwnEntry { base: Some(stamp.clone()), stamp, run, branch });
    }

    /// Returns the name under which it writes.
    pub fn writer(&self) -> &str {
        &self.writer
    }

    /// Returns the stamp of the entry that was written last.
    pub fn stamp(&self) -> Option<&Stamp> {
        self.entries.last().map(|entry| &entry.stamp)
    }

    /// Returns whether a run has all actions of the entry that was written last.
    pub fn is_continued_by(&self, run: &SavedRun) -> bool {
        self.entries.last().is_some_and(|last| !run.drops_part_of(&last.run))
    }

    /// Chooses the entry for a capture; none if the user has not acted, and no entry has room for it without
    /// a loss. `now` is in milliseconds since 1970.
    pub fn prepare_write(&mut self, capture: &Capture, now: u64) -> Option<EntryWrite> {
        let Capture { work, run, branch, .. } = capture;
        let (stamp, base) = if work.has_changes {
            let earlier = self.index_for(capture).map(|index| self.entries.remove(index));
            let (id, changed_at) = match &earlier {
                // Two changes must differ even within a millisecond, or if the clock was set back.
                Some(it) => (it.stamp.id.clone(), now.max(it.stamp.changed_at.saturating_add(1))),
                None => (format!("-{}-{}", self.writer, self.entries.len()), now),
            };
            (Stamp { id, changed_at, writer: self.writer.clone() }, earlier.and_then(|it| it.base))
        } else {
            let last = self.entries.pop_if(|last| !run.drops_part_of(&last.run))?;
            (last.stamp, last.base)
        };
        // A comparison would double the size, and is quickly made again.
        let work = SavedWork {
            stamp: Some(stamp.clone()),
            has_changes: false,
            comparison: None,
            ..work.clone()
        };
        let origin = self.writer.clone();
        let write = EntryWrite { stamp: stamp.clone(), base: base.clone(), origin, work };
        self.entries.push(OwnEntry { stamp, base, run: run.clone(), branch: *branch });
        Some(write)
    }

    /// Notes that the browser has stored a write under the key `id`.
    pub fn confirm(&mut self, write: &EntryWrite, id: &str) {
        let is_written = |it: &&mut OwnEntry| it.stamp.id == write.stamp.id || it.stamp.id == id;
        if let Some(entry) = self.entries.iter_mut().find(is_written) {
            id.clone_into(&mut entry.stamp.id);
            entry.base = Some(Stamp { id: id.to_owned(), ..write.stamp.clone() });
        }
    }

    /// Returns the index of the entry that a run may replace: one with the same actions, or else the latest
    /// one that loses no action but those that the user has undone.
    fn index_for(&self, Capture { run, undone, .. }: &Capture) -> Option<usize> {
        let is_continued = |it: &OwnEntry| !run.drops_part_of(&it.run);
        let is_shortened = |it: &OwnEntry| !it.run.drops_part_of(run);
        let is_undone =
            |it: &OwnEntry| undone.contains(&it.branch) && !run.has_only_code && is_shortened(it);
        let same = self.entries.iter().rposition(|it| is_continued(it) && is_shortened(it));
        same.or_else(|| self.entries.iter().rposition(|it| is_continued(it) || is_undone(it)))
    }
}

#[cfg(test)]
mod tests;
