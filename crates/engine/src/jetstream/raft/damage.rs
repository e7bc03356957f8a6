//! A log with an entry that cannot be read, because a bit of it has flipped on disk.
//!
//! A member that starts reads its log up to that entry and drops the rest, which the leader sends again. The
//! effects of dropped entries that were already applied are still in the owner's state, so these entries are
//! not output a second time.

use super::Raft;
use super::log::{Log, LogPosition};
use super::message::LogEntry;

impl<E> Log<E> {
    /// Returns whether an entry was applied before the log was cut short. In later terms, there can be other
    /// entries under the same indexes.
    pub(super) const fn was_applied(&self, entry: &LogEntry<E>) -> bool {
        entry.index <= self.applied_before_cut.index && entry.term <= self.applied_before_cut.term
    }
}

impl<E: Clone, S: Clone> Raft<E, S> {
    /// Damages the entry at `index`, or makes the log readable again.
    pub fn damage(&mut self, index: Option<u64>) {
        self.disk.log.damaged = index;
    }

    /// Returns the index of the damaged entry, if it is still in the log.
    pub fn damaged(&self) -> Option<u64> {
        self.disk.log.damaged.filter(|index| self.disk.log.get(*index).is_some())
    }

    /// Drops the damaged entry and all after it. Returns the first index and the number of dropped entries.
    /// Call [`Raft::restart`] afterwards.
    pub(crate) fn cut_damaged(&mut self) -> Option<(u64, u64)> {
        let index = self.damaged()?;
        self.disk.log.damaged = None;
        let dropped = (self.disk.log.last().index + 1).saturating_sub(index);
        let applied = self.volatile.applied;
        let term = self.disk.log.term_at(applied).unwrap_or(0);
        self.disk.log.applied_before_cut =
            self.disk.log.applied_before_cut.max(LogPosition { term, index: applied });
        self.drop_from(index, &mut Vec::new());
        Some((index, dropped))
    }

    /// Returns whether entries were applied that the log lacks since it was cut short.
    pub(crate) fn lacks_applied(&self) -> bool {
        self.disk.log.applied_before_cut.index > self.volatile.applied
    }

    /// Goes back to an earlier state of the owner, in which only the entries up to `index` are applied. Call
    /// [`Raft::restart`] afterwards.
    pub(crate) fn roll_back_to(&mut self, index: u64) {
        self.disk.log.applied_before_cut = LogPosition::default();
        self.volatile.applied = self.volatile.applied.min(index);
        self.volatile.commit = self.volatile.applied;
    }
}
