//! Membership: whose votes and copies count, and how that changes.
//!
//! The members are in the log. The last peer-state entry in it names them, committed or not; so every member
//! uses those in its own log, and forgets them if the entry is replaced. One member is added or removed at a
//! time, and not before the previous change is committed: a majority of the old members and one of the new
//! ones then always have a member in common, so that there are never two leaders in a term (Ongaro 2014,
//! chapter 4).
//!
//! Besides the members there are *contacts*: other servers that the owner assigned to the group. A leader
//! sends them everything, but they do not count and do not campaign. So a new server first catches up and
//! then becomes a member.
//!
//! There is one change that no majority agrees to. A member that campaigns *evicts* those that an operator
//! has removed, if the others that stay are no majority without it, as in nats-server's `EvictPeers`. If half
//! of the group or more was removed, the operator accepts that committed entries may be lost. That can
//! also happen if the candidate has an uncommitted addition: the eviction is then a second change at once, so
//! a term can have two leaders (seed 950829 of `tests/swarm/growth.rs`). `EvictPeers` allows that too.

use std::sync::Arc;

use crate::kernel::Time;

use super::lifecycle::{other_peers, sorted_peers};
use super::member::{Raft, RoleState};
use super::message::LogEntry;
use super::progress::quorum;
use super::{EntryData, Output, PeerId, Progress};

impl<E: Clone, S: Clone> Raft<E, S> {
    /// Sets the servers that belong to the group, whether or not they are members yet.
    pub(crate) fn set_contacts(
        &mut self,
        now: Time,
        contacts: Vec<PeerId>,
        out: &mut Vec<Output<E, S>>,
    ) {
        let contacts = sorted_peers(contacts);
        if self.disk.contacts == contacts {
            return;
        }
        self.disk.contacts = contacts;
        self.sync_progress();
        if let RoleState::Leader(leader) = &mut self.volatile.state {
            // A new server gets time to start, and learns at once what it lacks.
            leader.heartbeat_at = now + self.timing.heartbeat;
            leader.quorum_check_at = now + self.timing.lost_quorum;
            self.send_heartbeat(out);
        }
    }

    /// Sets the servers that an operator has removed from the group. A candidate that can evict them
    /// campaigns again at once.
    pub(crate) fn set_removed(
        &mut self,
        now: Time,
        removed: Vec<PeerId>,
        out: &mut Vec<Output<E, S>>,
    ) {
        self.disk.removed = sorted_peers(removed);
        if matches!(self.volatile.state, RoleState::Candidate { .. })
            && self.peers_after_eviction().is_some()
        {
            self.campaign(now, out);
        }
    }

    /// Returns the members that remain after evicting the removed ones; `None` if this member may not evict
    /// them.
    pub(super) fn peers_after_eviction(&self) -> Option<Vec<PeerId>> {
        let members = &self.disk.peers;
        let remaining: Vec<PeerId> =
            members.iter().filter(|peer| !self.disk.removed.contains(peer)).copied().collect();
        let is_needed = remaining.contains(&self.id) && remaining.len() <= quorum(members.len());
        (is_needed && remaining.len() < members.len()).then_some(remaining)
    }

    /// Tells contacts that were never heard from where the log ends: they may have started by now.
    pub(crate) fn probe_contacts(&self, out: &mut Vec<Output<E, S>>) {
        if self.is_leader() {
            for unheard in self.volatile.progress.iter().filter(|other| other.last_heard.is_none())
            {
                self.send_heartbeat_to(unheard.peer, out);
            }
        }
    }

    /// Proposes to add or remove one member. Returns false, and does nothing, unless this is an established
    /// leader that stays a member and the previous change is committed.
    pub(crate) fn change_peers(
        &mut self,
        now: Time,
        peers: Vec<PeerId>,
        out: &mut Vec<Output<E, S>>,
    ) -> bool {
        let peers = sorted_peers(peers);
        let removed_count = self.disk.peers.iter().filter(|peer| !peers.contains(peer)).count();
        let added_count = peers.iter().filter(|peer| !self.is_member(**peer)).count();
        let is_allowed = self.is_established()
            && self.disk.peers_index <= self.volatile.commit
            && removed_count + added_count == 1
            && peers.contains(&self.id);
        if is_allowed {
            self.append(now, EntryData::PeerState(peers.to_vec()), out);
        }
        is_allowed
    }

    /// Returns whether a change of the members is not committed yet.
    pub(crate) fn is_changing_peers(&self) -> bool {
        self.disk.peers_index > self.volatile.commit
    }

    /// Reads the members from a new log entry, if it names them.
    pub(super) fn read_peers(&mut self, entry: &LogEntry<E>, out: &mut Vec<Output<E, S>>) {
        if let EntryData::PeerState(peers) = &entry.data
            && entry.index > self.disk.peers_floor
        {
            self.disk.peers_index = entry.index;
            self.adopt_peers(peers, out);
        }
    }

    /// Replaces the members.
    pub(super) fn adopt_peers(&mut self, peers: &[PeerId], out: &mut Vec<Output<E, S>>) {
        if *self.disk.peers != *peers {
            self.disk.peers = peers.into();
            self.sync_progress();
            out.push(Output::MembersChanged { peers: Arc::clone(&self.disk.peers) });
        }
    }

    /// Restores the members of the remaining log after the entries from `index` on were removed.
    pub(super) fn restore_peers(&mut self, index: u64, out: &mut Vec<Output<E, S>>) {
        if index <= self.disk.peers_index {
            let (peers_index, peers) = self.peers_up_to(u64::MAX);
            self.disk.peers_index = peers_index;
            self.adopt_peers(&peers, out);
        }
    }

    /// Returns the index of the last peer-state entry up to `index`, and the members there.
    pub(super) fn peers_up_to(&self, index: u64) -> (u64, Arc<[PeerId]>) {
        let log = &self.disk.log;
        let first = log.first_index().max(self.disk.peers_floor + 1);
        for entry_index in (first..=index.min(log.last().index)).rev() {
            if let Some(EntryData::PeerState(peers)) = log.get(entry_index).map(|entry| &entry.data)
            {
                return (entry_index, peers.as_slice().into());
            }
        }
        (0, Arc::clone(&self.disk.peers_before))
    }

    /// Keeps progress for exactly the other members and contacts.
    fn sync_progress(&mut self) {
        let next_index = self.disk.log.last().index + 1;
        let known = std::mem::take(&mut self.volatile.progress);
        self.volatile.progress = other_peers(self.id, &self.disk.peers, &self.disk.contacts)
            .map(|peer| {
                let new_progress = || Progress { next_index, ..Progress::unknown(peer) };
                known.iter().find(|known| known.peer == peer).cloned().unwrap_or_else(new_progress)
            })
            .collect();
    }
}
