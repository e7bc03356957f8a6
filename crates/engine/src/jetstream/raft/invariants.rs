//! What holds for a member between any two calls, asserted in debug builds. Sections and figures are those of
//! the Raft paper (Ongaro and Ousterhout 2014).
//!
//! These hold even after disks were wiped, damaged or rolled back. The properties that compare members, such
//! as one leader in each term, do not: `tests/checks.rs` checks them for groups that keep their disks.

use super::PeerId;
use super::member::{Raft, RoleState};

/// The term of a member, and its vote in that term.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ballot {
    term: u64,
    voted_for: Option<PeerId>,
}

impl<E: Clone, S: Clone> Raft<E, S> {
    pub(super) const fn ballot(&self) -> Ballot {
        Ballot { term: self.disk.term, voted_for: self.disk.voted_for }
    }

    /// Asserts that the member has kept the promises of an earlier ballot.
    pub(super) fn assert_follows(&self, earlier: Ballot) {
        let Ballot { term, voted_for } = self.ballot();
        debug_assert!(
            term >= earlier.term,
            "terms only increase, so that stale leaders are recognised (section 5.1)"
        );
        debug_assert!(
            term > earlier.term || earlier.voted_for.is_none() || voted_for == earlier.voted_for,
            "a member votes once in a term, or the term could have two leaders (section 5.2)"
        );
    }

    /// Asserts the invariants of the log and the role.
    pub(super) fn assert_invariants(&self) {
        let log = &self.disk.log;
        debug_assert!(
            log.start().index <= self.volatile.applied,
            "only applied entries are compacted, because the snapshot replaces them (section 7)"
        );
        debug_assert!(
            self.volatile.applied <= self.volatile.commit,
            "only committed entries are applied, because others can be replaced (section 5.3)"
        );
        debug_assert!(
            self.volatile.commit <= log.last().index,
            "a member commits only entries that it has, even if its leader has more (figure 2)"
        );
        debug_assert_eq!(
            self.disk.snapshot.is_some(),
            log.start().index > 0,
            "a compacted log has a snapshot, or a follower could not catch up (section 7)"
        );
        debug_assert!(
            log.last().term <= self.disk.term,
            "a member adopts a term before it stores an entry of that term (section 5.1)"
        );
        debug_assert!(
            matches!(self.volatile.state, RoleState::Follower)
                || self.disk.voted_for == Some(self.id),
            "a candidate or leader has used its vote for itself (section 5.2)"
        );
        debug_assert_eq!(
            self.volatile.leader == Some(self.id),
            self.is_leader(),
            "a member names itself as the leader exactly while it leads, because requests go there"
        );
        if self.is_leader() {
            self.assert_leader_invariants();
        }
    }

    fn assert_leader_invariants(&self) {
        let last = self.disk.log.last();
        debug_assert_eq!(
            last.term, self.disk.term,
            "a leader has an entry of its own term, or it could not commit older ones (section 5.4.2)"
        );
        for progress in &self.volatile.progress {
            debug_assert!(
                progress.match_index < progress.next_index,
                "a follower confirms only entries that it was sent (figure 2)"
            );
            debug_assert!(
                progress.next_index <= last.index + 1,
                "a leader never removes entries that it has sent (figure 3, Leader Append-Only)"
            );
        }
    }
}
