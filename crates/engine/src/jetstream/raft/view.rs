//! Read-only views of a member: for its server, for stream info, for the inspector.

use std::ops::Range;
use std::sync::Arc;

use crate::kernel::Time;

use super::member::{Raft, RaftRole, RoleState, Volatile};
use super::progress::{Progress, quorum};
use super::{ElectionBias, LogEntry, PeerId, Timing};

impl<E, S> Raft<E, S> {
    /// Returns the ID of this member.
    pub const fn id(&self) -> PeerId {
        self.id
    }

    /// Returns all members, in order, according to its log. This one need not be among them.
    pub fn peers(&self) -> &[PeerId] {
        &self.disk.peers
    }

    /// Returns whether `peer` is a member according to its log, so that its vote and copy count.
    pub fn is_member(&self, peer: PeerId) -> bool {
        self.disk.peers.contains(&peer)
    }

    /// Returns whether it is the only member.
    pub fn is_alone(&self) -> bool {
        *self.disk.peers == [self.id]
    }

    /// Returns the times and limits of the group.
    pub const fn timing(&self) -> &Timing {
        &self.timing
    }

    /// Returns whether it follows, campaigns or leads.
    pub const fn role(&self) -> RaftRole {
        match self.volatile.state {
            RoleState::Follower => RaftRole::Follower,
            RoleState::Candidate { .. } => RaftRole::Candidate,
            RoleState::Leader(_) => RaftRole::Leader,
        }
    }

    /// Returns whether it is the leader, even if it has not reported that yet.
    pub const fn is_leader(&self) -> bool {
        matches!(self.volatile.state, RoleState::Leader(_))
    }

    /// Returns whether it leads and has applied everything that was committed before its term.
    pub const fn is_established(&self) -> bool {
        matches!(&self.volatile.state, RoleState::Leader(leader) if leader.is_established)
    }

    /// Returns the time at which it became leader, if it leads.
    pub const fn leader_since(&self) -> Option<Time> {
        match &self.volatile.state {
            RoleState::Leader(leader) => Some(leader.since),
            RoleState::Follower | RoleState::Candidate { .. } => None,
        }
    }

    /// Returns its election timer, from the last reset to the timeout. Returns none if it leads or is no
    /// member, and so will not campaign.
    pub fn election_timer(&self) -> Option<Range<Time>> {
        if self.is_leader() || !self.is_member(self.id) {
            return None;
        }
        Some(self.volatile.election_timer.clone())
    }

    /// Returns the latest term that it has seen.
    pub const fn term(&self) -> u64 {
        self.disk.term
    }

    /// Returns the member it voted for in its term.
    pub const fn voted_for(&self) -> Option<PeerId> {
        self.disk.voted_for
    }

    /// Returns the leader as far as it knows.
    pub const fn leader(&self) -> Option<PeerId> {
        self.volatile.leader
    }

    /// Returns how its next election is biased, if it is.
    pub const fn bias(&self) -> Option<ElectionBias> {
        self.volatile.bias
    }

    /// Returns its commit index.
    pub const fn commit(&self) -> u64 {
        self.volatile.commit
    }

    /// Returns the last index that was output to be applied.
    pub const fn applied(&self) -> u64 {
        self.volatile.applied
    }

    /// Returns the index of the last entry of its log, compacted or not; 0 if there never was one.
    pub fn last_index(&self) -> u64 {
        self.disk.log.last().index
    }

    /// Returns the term of the last entry of its log.
    pub fn last_term(&self) -> u64 {
        self.disk.log.last().term
    }

    /// Returns the index of the first entry that is not compacted; one more than the last if all are.
    pub const fn first_index(&self) -> u64 {
        self.disk.log.first_index()
    }

    /// Returns the entry at `index`, unless it is compacted or not there yet.
    pub fn entry(&self, index: u64) -> Option<&Arc<LogEntry<E>>> {
        self.disk.log.get(index)
    }

    /// Returns the snapshot in place of the compacted entries.
    pub const fn snapshot(&self) -> Option<&S> {
        self.disk.snapshot.as_ref()
    }

    /// Returns what it knows of another member. Its indexes are only meaningful while this one leads.
    pub fn progress(&self, peer: PeerId) -> Option<&Progress> {
        self.volatile.progress.iter().find(|progress| progress.peer == peer)
    }

    /// Returns whether `peer` has everything this member has applied, and was heard from recently: the
    /// `current` of stream info. Stays true for up to 10 s after a crash.
    pub fn is_current(&self, peer: PeerId, now: Time) -> bool {
        if peer == self.id {
            return self.is_leader()
                || self.is_alone()
                || (self.volatile.commit > 0
                    && self.volatile.leader.is_some()
                    && !self.volatile.catching_up);
        }
        self.progress(peer).is_some_and(|progress| {
            let has_applied_entries =
                self.volatile.leader == Some(peer) || progress.match_index >= self.volatile.applied;
            has_applied_entries && progress.was_heard_within(now, self.timing.lost_quorum)
        })
    }

    /// Returns whether it has applied everything that a leader reported as committed since its last start.
    pub(crate) const fn is_up_to_date(&self) -> bool {
        let commit = self.volatile.leader_commit;
        self.is_established() || (commit > 0 && self.volatile.applied >= commit)
    }

    /// Returns whether it leads, or has applied nine tenths of what a leader reported as committed since its
    /// last start. With constant writes, a member may never have everything.
    pub(crate) const fn is_nearly_up_to_date(&self) -> bool {
        let Volatile { leader_commit: commit, applied, .. } = self.volatile;
        self.is_established()
            || (commit > 0 && applied.saturating_mul(10) >= commit.saturating_mul(9))
    }

    /// Returns the number of committed entries that `peer` is not known to have: the `lag` of stream info.
    /// Counts log entries, not messages. Only meaningful while this member leads.
    pub fn lag(&self, peer: PeerId) -> u64 {
        self.progress(peer)
            .map_or(0, |progress| self.volatile.commit.saturating_sub(progress.match_index))
    }

    /// Returns whether this member has recently heard from enough others to be part of a majority.
    pub fn has_quorum(&self, now: Time) -> bool {
        let window = self.timing.lost_quorum;
        let members = self.volatile.progress.iter().filter(|other| self.is_member(other.peer));
        let heard = members.filter(|peer| peer.was_heard_within(now, window));
        heard.count() + 1 >= quorum(self.disk.peers.len())
    }
}
