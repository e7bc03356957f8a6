//! The state of a member, and the dispatch of messages and timers.

use std::ops::Range;
use std::sync::Arc;

use crate::kernel::{Rng, Time};

use super::log::{Log, LogPosition};
use super::progress::Progress;
use super::{ElectionBias, Message, Output, PeerId, Timing};

/// One member of a Raft group. `E` is the owner's entry, `S` the owner's snapshot of the applied state.
///
/// Time must not go backwards. Cloning costs a few reference counts, whatever the log's length.
#[derive(Debug, Clone)]
pub struct Raft<E, S> {
    pub(super) id: PeerId,
    pub(super) timing: Timing,
    pub(super) rng: Rng,
    pub(super) disk: Persistent<E, S>,
    pub(super) volatile: Volatile,
}

/// The state on disk: it survives a crash of the process.
#[derive(Debug, Clone)]
pub(super) struct Persistent<E, S> {
    /// All members, in order, according to the last peer-state entry of the log. This member is among them
    /// unless it is not a member yet or was removed.
    pub peers: Arc<[PeerId]>,
    /// The index of the peer-state entry that names `peers`; 0 if it is before the log's starting point.
    pub peers_index: u64,
    /// The members at the starting point of the log.
    pub peers_before: Arc<[PeerId]>,
    /// The index up to which peer-state entries are ignored, because newer members are known.
    pub peers_floor: u64,
    /// All servers that the owner assigned to the group, members or not.
    pub contacts: Arc<[PeerId]>,
    /// The servers that an operator has removed from the group, whether or not they are still members.
    pub removed: Arc<[PeerId]>,
    pub term: u64,
    pub voted_for: Option<PeerId>,
    pub log: Log<E>,
    /// The applied state at the starting point of the log, if that is not the beginning.
    pub snapshot: Option<S>,
    /// True if this member once had a log and lost it with its disk.
    pub lost_log: bool,
}

/// The state in memory: a crash loses it.
#[derive(Debug, Clone)]
pub(super) struct Volatile {
    pub state: RoleState,
    pub leader: Option<PeerId>,
    pub commit: u64,
    /// The highest commit index that a leader has reported since the start of the process.
    pub leader_commit: u64,
    pub applied: u64,
    /// From the last reset of the election timer to the time at which a follower or candidate campaigns.
    pub election_timer: Range<Time>,
    /// True if the leader asked this member to take over, so that nothing may delay its campaign.
    pub transfer_asked: bool,
    /// True if this follower waits for entries it missed. Such a member does not campaign.
    pub catching_up: bool,
    /// The time at which it last reported that it has no quorum.
    pub quorum_loss_reported_at: Option<Time>,
    /// The bias of its next election, if there is one.
    pub bias: Option<ElectionBias>,
    /// The other members and contacts, in the order of their ids.
    pub progress: Vec<Progress>,
}

/// The role of a member, with the state of that role.
#[derive(Debug, Clone)]
pub(super) enum RoleState {
    Follower,
    Candidate { votes: Vec<Vote> },
    Leader(Leader),
}

/// A vote that a candidate got.
#[derive(Debug, Clone, Copy)]
pub(super) struct Vote {
    pub from: PeerId,
    /// True if the voter has lost its log; such votes count only if every member has voted.
    pub empty: bool,
}

/// The state of a leader.
#[derive(Debug, Clone, Copy)]
pub(super) struct Leader {
    pub since: Time,
    /// The index of the peer-state entry of its term.
    pub peer_state_index: u64,
    /// True if the peer-state entry of its term is applied.
    pub is_established: bool,
    /// The last index known to be on its own disk. Only used if it is the only member; otherwise entries are
    /// written before they are sent, so a confirmation implies it.
    pub written: u64,
    pub last_append: Time,
    pub heartbeat_at: Time,
    pub quorum_check_at: Time,
}

/// The metadata of a message: the time of its arrival, its sender, and the sender's term.
#[derive(Debug, Clone, Copy)]
pub(super) struct Envelope {
    pub now: Time,
    pub from: PeerId,
    pub term: u64,
}

/// The role of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftRole {
    /// It follows a leader, or waits for one.
    Follower,
    /// It asks for votes.
    Candidate,
    /// It leads. [`Raft::is_established`] tells whether it has reported that.
    Leader,
}

impl<E: Clone, S: Clone> Raft<E, S> {
    /// Handles a message. Messages from unknown servers are ignored, except those of a leader: its server may
    /// be a member that this one has not heard of yet.
    pub fn handle(
        &mut self,
        now: Time,
        from: PeerId,
        message: Message<E, S>,
        out: &mut Vec<Output<E, S>>,
    ) {
        let is_from_leader =
            matches!(message, Message::Append { .. } | Message::InstallSnapshot { .. });
        match self.progress_mut(from) {
            Some(progress) => {
                progress.last_heard = Some(now);
                progress.has_left = false;
            }
            None if is_from_leader => {}
            None => return,
        }
        let ballot = self.ballot();
        let received = Envelope { now, from, term: message.term() };
        match message {
            Message::VoteRequest { last_term, last_index, .. } => {
                let last = LogPosition { term: last_term, index: last_index };
                self.on_vote_request(received, last, out);
            }
            Message::VoteResponse { granted, empty, .. } => {
                self.on_vote_response(received, granted, empty, out);
            }
            Message::Append { commit, prev_term, prev_index, entries, .. } => {
                let prev = LogPosition { term: prev_term, index: prev_index };
                self.on_append(received, commit, prev, &entries, out);
            }
            Message::AppendResponse { index, success, .. } => {
                self.on_append_response(received, index, success, out);
            }
            Message::InstallSnapshot { last_index, last_term, peers, snapshot, .. } => {
                let last = LogPosition { term: last_term, index: last_index };
                self.on_install_snapshot(received, last, &peers, snapshot, out);
            }
        }
        self.assert_follows(ballot);
        self.assert_invariants();
    }

    /// Does everything that is due at `now`. Must be called at `Raft::next_deadline` or later; an earlier
    /// call does nothing.
    pub fn tick(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        match &self.volatile.state {
            RoleState::Leader(_) => self.tick_leader(now, out),
            RoleState::Follower | RoleState::Candidate { .. } => self.tick_election(now, out),
        }
        self.assert_invariants();
    }

    /// Like [`Raft::tick`], but a follower whose election timer has run out stays a follower.
    pub(crate) fn tick_without_campaign(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        if matches!(self.volatile.state, RoleState::Follower) && now >= self.next_deadline() {
            self.reset_election(now);
        }
        self.tick(now, out);
    }

    /// Returns the time at which [`Raft::tick`] has something to do next. It may change with every call of a
    /// method that takes `&mut self`.
    pub(crate) fn next_deadline(&self) -> Time {
        match &self.volatile.state {
            // It has nobody to send heartbeats to, and cannot lose its quorum.
            RoleState::Leader(_) if self.volatile.progress.is_empty() => Time::MAX,
            RoleState::Leader(leader) => leader.heartbeat_at.min(leader.quorum_check_at),
            RoleState::Follower | RoleState::Candidate { .. } => self.volatile.election_timer.end,
        }
    }

    pub(super) fn send(&self, to: PeerId, message: Message<E, S>, out: &mut Vec<Output<E, S>>) {
        out.push(Output::Send { to, message });
    }
}

impl<E, S> Raft<E, S> {
    /// Notes that another member announced its stop: leadership is not transferred to it.
    pub(crate) fn mark_stopped(&mut self, peer: PeerId) {
        if let Some(progress) = self.progress_mut(peer) {
            progress.has_left = true;
        }
    }

    pub(super) fn progress_mut(&mut self, peer: PeerId) -> Option<&mut Progress> {
        self.volatile.progress.iter_mut().find(|progress| progress.peer == peer)
    }
}
