//! Elections, and the end of a leadership.
//!
//! Two members cannot lead in the same term: each votes once in a term, and two majorities have a member in
//! common. A leader has every committed entry: a majority has the entry, and a member votes only for a
//! candidate whose log is at least as up to date as its own.

use crate::kernel::Time;

use super::log::LogPosition;
use super::member::{Envelope, Leader, Raft, RoleState, Vote};
use super::progress::quorum;
use super::replication::NotLeader;
use super::{ElectionBias, EntryData, Message, Output, PeerId, Progress, Timing};

impl<E: Clone, S: Clone> Raft<E, S> {
    /// Handles the election timer of a follower or candidate.
    pub(super) fn tick_election(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        if now < self.volatile.election_timer.end {
            return;
        }
        if !self.is_member(self.id) {
            self.reset_election(now);
        } else if self.volatile.catching_up && !self.volatile.transfer_asked {
            // This follower knows that it lacks entries, so it leaves the election to the others. It does so
            // for one timeout only, because otherwise all members could wait for each other.
            self.volatile.catching_up = false;
            self.reset_election(now);
        } else {
            self.campaign(now, out);
        }
    }

    /// Becomes a candidate in the next term, and asks the others for their votes.
    pub(super) fn campaign(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        if let Some(peers) = self.peers_after_eviction() {
            // If this member wins, its first entry puts the change into the log.
            self.adopt_peers(&peers, out);
        }
        if matches!(self.volatile.state, RoleState::Candidate { .. }) {
            self.report_quorum_lost(now, out);
        }
        self.set_leader(None, out);
        self.disk.term += 1;
        self.disk.voted_for = Some(self.id);
        self.volatile.transfer_asked = false;
        self.volatile.bias = self.volatile.bias.filter(|bias| *bias != ElectionBias::Together);
        self.reset_election(now);
        let own_vote = Vote { from: self.id, empty: false };
        self.volatile.state = RoleState::Candidate { votes: vec![own_vote] };

        let term = self.disk.term;
        let last = self.disk.log.last();
        // The only member has nobody to ask.
        if !self.is_alone() {
            out.push(Output::Campaigned { term });
        }
        for progress in &self.volatile.progress {
            let request =
                Message::VoteRequest { term, last_term: last.term, last_index: last.index };
            self.send(progress.peer, request, out);
        }
        self.lead_if_elected(now, out);
    }

    pub(super) fn on_vote_request(
        &mut self,
        received: Envelope,
        candidate_last: LogPosition,
        out: &mut Vec<Output<E, S>>,
    ) {
        let Envelope { now, from, term } = received;
        if term > self.disk.term {
            self.adopt_term(received, None, out);
        }
        let granted = term == self.disk.term
            && self.disk.voted_for.is_none_or(|vote| vote == from)
            && candidate_last >= self.disk.log.last();
        if granted {
            self.disk.voted_for = Some(from);
            self.reset_election(now);
            out.push(Output::VotedFor { term, candidate: from });
        } else if term == self.disk.term && self.disk.voted_for.is_none() {
            // It refused only because its own log is newer, so it is a better candidate itself.
            let Timing { campaign_min, campaign_max, .. } = self.timing;
            self.volatile.election_timer = now..now + self.rng.span(campaign_min, campaign_max);
        }
        let empty = self.disk.lost_log && self.disk.log.is_empty();
        self.send(from, Message::VoteResponse { term: self.disk.term, granted, empty }, out);
    }

    pub(super) fn on_vote_response(
        &mut self,
        received: Envelope,
        granted: bool,
        empty: bool,
        out: &mut Vec<Output<E, S>>,
    ) {
        let Envelope { now, from, term } = received;
        if term > self.disk.term {
            self.adopt_term(received, None, out);
        } else if term == self.disk.term
            && granted
            && let RoleState::Candidate { votes } = &mut self.volatile.state
        {
            if votes.iter().all(|vote| vote.from != from) {
                votes.push(Vote { from, empty });
            }
            self.lead_if_elected(now, out);
        }
    }

    /// Becomes the leader if this candidate has enough votes, and appends the first entry of its term.
    fn lead_if_elected(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        let RoleState::Candidate { votes } = &self.volatile.state else { return };
        let member_count = self.disk.peers.len();
        let member_votes = || votes.iter().filter(|vote| self.is_member(vote.from));
        let trusted_votes = member_votes().filter(|vote| !vote.empty).count();
        // A member that lost its log may have had entries that this candidate lacks. Only when all members
        // have responded is it certain that none has them.
        if trusted_votes < quorum(member_count) && member_votes().count() < member_count {
            return;
        }
        let next_index = self.disk.log.last().index + 1;
        for progress in &mut self.volatile.progress {
            progress.match_index = 0;
            progress.next_index = next_index;
            progress.catch_up = None;
        }
        self.volatile.catching_up = false;
        self.volatile.state = RoleState::Leader(Leader {
            since: now,
            peer_state_index: next_index,
            is_established: false,
            written: 0,
            last_append: now,
            heartbeat_at: now + self.timing.heartbeat,
            quorum_check_at: now + self.timing.lost_quorum,
        });
        self.set_leader(Some(self.id), out);
        self.append(now, EntryData::PeerState(self.disk.peers.to_vec()), out);
    }

    /// Ends this member's leadership, if possible with a transfer: to `preferred` if that member is healthy,
    /// else to the one with the highest match index. Returns the member that was asked to take over, if any.
    ///
    /// # Errors
    /// [`NotLeader`] if this member does not lead.
    pub fn step_down(
        &mut self,
        now: Time,
        preferred: Option<PeerId>,
        out: &mut Vec<Output<E, S>>,
    ) -> Result<Option<PeerId>, NotLeader> {
        if !self.is_leader() {
            return Err(NotLeader { leader: self.volatile.leader });
        }
        let last_index = self.disk.log.last().index;
        let can_take_over = |progress: &&Progress| {
            self.is_member(progress.peer)
                && !progress.has_left
                && progress.was_heard_within(now, self.timing.transfer_health)
                && progress.was_sent_all(last_index)
        };
        let candidates = || self.volatile.progress.iter().filter(can_take_over);
        let target = candidates()
            .find(|progress| Some(progress.peer) == preferred)
            .or_else(|| candidates().rev().max_by_key(|progress| progress.match_index))
            .map(|progress| progress.peer);
        if let Some(peer) = target {
            self.append(now, EntryData::LeaderTransfer(peer), out);
        }
        self.become_follower(now, None, "stepped down", out);
        Ok(target)
    }

    /// Handles the leader's request that this member take over.
    pub(super) fn on_transfer(&mut self, now: Time) {
        self.volatile.transfer_asked = true;
        self.volatile.election_timer = now..now + self.timing.transfer_campaign;
    }

    /// Becomes a follower in a higher term.
    pub(super) fn adopt_term(
        &mut self,
        received: Envelope,
        leader: Option<PeerId>,
        out: &mut Vec<Output<E, S>>,
    ) {
        let Envelope { now, term, .. } = received;
        // Resigns before the term changes, because the output contains the old term.
        self.resign("saw a higher term", out);
        self.disk.term = term;
        self.disk.voted_for = None;
        if matches!(self.volatile.state, RoleState::Follower) {
            // The election timer keeps running: a candidate that may not get the vote must not delay a
            // campaign of this member.
            self.set_leader(leader, out);
        } else {
            self.become_follower(now, leader, "saw a higher term", out);
        }
    }

    /// Becomes a follower of `leader`, or waits for one, in the current term.
    pub(super) fn become_follower(
        &mut self,
        now: Time,
        leader: Option<PeerId>,
        why: &'static str,
        out: &mut Vec<Output<E, S>>,
    ) {
        self.resign(why, out);
        self.volatile.state = RoleState::Follower;
        self.volatile.transfer_asked = false;
        self.reset_election(now);
        self.set_leader(leader, out);
    }

    /// Tells the owner that the leadership ended, if it had been reported.
    fn resign(&mut self, why: &'static str, out: &mut Vec<Output<E, S>>) {
        if let RoleState::Leader(leader) = &mut self.volatile.state
            && std::mem::take(&mut leader.is_established)
        {
            out.push(Output::LostLeadership { term: self.disk.term, why });
        }
    }

    pub(super) fn set_leader(&mut self, leader: Option<PeerId>, out: &mut Vec<Output<E, S>>) {
        if self.volatile.leader != leader {
            self.volatile.leader = leader;
            if leader.is_some() {
                self.volatile.bias = None;
            }
            out.push(Output::LeaderChanged { leader, term: self.disk.term });
        }
    }

    /// Checks whether a leader still has a quorum, and steps down if not. Returns whether it stepped down.
    pub(super) fn check_quorum(&mut self, now: Time, out: &mut Vec<Output<E, S>>) -> bool {
        if self.has_quorum(now) {
            return false;
        }
        self.become_follower(now, None, "lost its quorum", out);
        out.push(Output::QuorumLost);
        true
    }

    /// Reports that a candidate has no quorum, at most once per `Timing::lost_quorum_again`.
    fn report_quorum_lost(&mut self, now: Time, out: &mut Vec<Output<E, S>>) {
        let interval = self.timing.lost_quorum_again;
        if !self.has_quorum(now)
            && self
                .volatile
                .quorum_loss_reported_at
                .is_none_or(|reported_at| now.since(reported_at) > interval)
        {
            self.volatile.quorum_loss_reported_at = Some(now);
            out.push(Output::QuorumLost);
        }
    }
}
