//! The state that a member keeps about each of the others, and the calculation of quorums.

use crate::kernel::{Span, Time};

use super::PeerId;

/// The state that a member keeps about another one. Indexes are only meaningful while it leads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Progress {
    /// The other member.
    pub peer: PeerId,
    /// The last index up to which its log is known to match the leader's.
    pub match_index: u64,
    /// The next index to send; entries between `match_index` and this one are in flight.
    pub next_index: u64,
    /// The time at which it was last heard from, if ever since this member's start.
    pub last_heard: Option<Time>,
    /// The catch-up under way, if it is behind.
    pub catch_up: Option<CatchUp>,
    /// True if it announced that it stops, and has been silent since.
    pub has_left: bool,
}

/// A catch-up: a follower reported from where it needs entries, and they are being sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CatchUp {
    /// The first index which it has not confirmed yet.
    pub from: u64,
    /// The index that ends the catch-up: the last of the leader's log when it began.
    pub until: u64,
    /// The time at which it began or last made progress.
    pub asked: Time,
}

impl Progress {
    /// Returns the state for a member of which nothing is known yet.
    pub(super) const fn unknown(peer: PeerId) -> Self {
        let match_index = 0;
        let next_index = 1;
        Self { peer, match_index, next_index, last_heard: None, catch_up: None, has_left: false }
    }

    /// Returns whether it was heard from less than `window` ago.
    pub(crate) fn was_heard_within(&self, now: Time, window: Span) -> bool {
        self.last_heard.is_some_and(|heard| now.since(heard) < window)
    }

    /// Returns whether everything up to `last_index` was sent to it, and nothing is known to be lost.
    pub(super) const fn was_sent_all(&self, last_index: u64) -> bool {
        self.catch_up.is_none() && self.next_index == last_index + 1
    }
}

/// Returns the size of a quorum of `members`. Members that are down count too.
pub const fn quorum(members: usize) -> usize {
    members / 2 + 1
}

/// Returns the highest index that a quorum has, given the last index of every member.
pub(super) fn quorum_index(mut last_indexes: Vec<u64>) -> u64 {
    last_indexes.sort();
    let members_behind = last_indexes.len().saturating_sub(quorum(last_indexes.len()));
    last_indexes.get(members_behind).copied().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quorum_is_more_than_half_of_the_members() {
        let table: Vec<_> = (1..=6).map(|members| (members, quorum(members))).collect();
        assert_eq!(table, [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4)]);
    }

    #[test]
    fn an_index_is_committed_when_a_quorum_has_it() {
        for (indexes, committed) in [
            (vec![], 0),
            (vec![7], 7),
            (vec![7, 3], 3),
            (vec![7, 0, 0], 0),
            (vec![7, 5, 0], 5),
            (vec![5, 0, 7], 5),
            (vec![7, 7, 7], 7),
            (vec![9, 8, 7, 6], 7),
            (vec![9, 8, 7, 6, 5], 7),
            (vec![9, 9, 1, 1, 1], 1),
        ] {
            assert_eq!(quorum_index(indexes.clone()), committed, "{indexes:?}");
        }
    }

    #[test]
    fn every_two_quorums_share_a_member() {
        for members in 1..=9 {
            assert!(2 * quorum(members) > members, "{members}");
        }
    }
}
