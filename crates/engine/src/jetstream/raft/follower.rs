//! The follower's side of replication: accepting a leader, and making the log match the leader's.
//!
//! A follower accepts entries only if the previous one matches. So two logs that have an entry with the same
//! index and term are equal up to there.

use std::sync::Arc;

use super::log::{Log, LogPosition};
use super::member::{Envelope, Raft, RoleState};
use super::message::LogEntry;
use super::{Message, Output, PeerId};

impl<E: Clone, S: Clone> Raft<E, S> {
    /// Accepts the sender as leader. Refuses the message and returns false if the sender's term is over.
    fn follow(&mut self, received: Envelope, out: &mut Vec<Output<E, S>>) -> bool {
        let Envelope { now, from, term } = received;
        if !self.volatile.transfer_asked {
            self.reset_election(now);
        }
        if term < self.disk.term {
            let index = self.disk.log.last().index;
            self.refuse_append(from, index, out);
            return false;
        }
        if term > self.disk.term {
            self.adopt_term(received, Some(from), out);
        } else if !matches!(self.volatile.state, RoleState::Follower) {
            self.become_follower(now, Some(from), "saw another leader", out);
        } else {
            self.set_leader(Some(from), out);
        }
        true
    }

    pub(super) fn on_append(
        &mut self,
        received: Envelope,
        commit: u64,
        prev: LogPosition,
        entries: &[Arc<LogEntry<E>>],
        out: &mut Vec<Output<E, S>>,
    ) {
        if !self.follow(received, out) {
            return;
        }
        self.volatile.leader_commit = self.volatile.leader_commit.max(commit);
        let last = self.disk.log.last();
        if prev.index > last.index {
            self.volatile.catching_up = true;
            return self.refuse_append(received.from, last.index, out);
        }
        // Compacted entries are committed, so the leader has them too.
        let prev_matches = prev.index < self.disk.log.start().index
            || self.disk.log.term_at(prev.index) == Some(prev.term);
        if !prev_matches {
            self.drop_from(prev.index, out);
            self.volatile.catching_up = true;
            return self.refuse_append(received.from, self.volatile.commit, out);
        }
        self.volatile.catching_up = false;
        self.store_entries(received, entries, out);
        let match_index = prev.index + entries.len() as u64;
        self.commit_up_to(commit.min(match_index), out);
        self.confirm_append(received.from, match_index, out);
    }

    /// Appends the entries that the log does not have yet, and drops those that conflict with them.
    fn store_entries(
        &mut self,
        received: Envelope,
        entries: &[Arc<LogEntry<E>>],
        out: &mut Vec<Output<E, S>>,
    ) {
        let mut is_changed = false;
        for entry in entries {
            if entry.index <= self.disk.log.start().index
                || self.disk.log.term_at(entry.index) == Some(entry.term)
            {
                continue;
            }
            self.drop_from(entry.index, out);
            self.disk.log.push(Arc::clone(entry));
            self.read_peers(entry, out);
            is_changed = true;
            // A transfer counts only in its own term, not when a later leader sends the same entry.
            if entry.is_transfer_to(self.id) && entry.term == received.term {
                self.on_transfer(received.now);
            }
        }
        if is_changed {
            out.push(Output::Appended { term: received.term, index: self.disk.log.last().index });
        }
    }

    pub(super) fn on_install_snapshot(
        &mut self,
        received: Envelope,
        last: LogPosition,
        peers: &Arc<[PeerId]>,
        snapshot: S,
        out: &mut Vec<Output<E, S>>,
    ) {
        if !self.follow(received, out) {
            return;
        }
        self.volatile.catching_up = false;
        if last.index <= self.volatile.commit {
            return self.confirm_append(received.from, self.volatile.commit, out);
        }
        if self.disk.log.term_at(last.index) == Some(last.term) {
            // Later entries may have been committed with this member's help: they stay.
            self.disk.peers_before = Arc::clone(peers);
            self.disk.log.compact(last.index);
        } else {
            self.disk.log = Log::starting_at(last);
            if last.index > self.disk.peers_floor {
                self.disk.peers_before = Arc::clone(peers);
                self.disk.peers_index = 0;
                self.adopt_peers(peers, out);
            }
        }
        self.disk.log.applied_before_cut = LogPosition::default();
        self.disk.snapshot = Some(snapshot.clone());
        self.volatile.commit = last.index;
        self.volatile.applied = last.index;
        out.push(Output::InstallSnapshot { snapshot, index: last.index });
        self.confirm_append(received.from, last.index, out);
    }

    /// Tells the leader that this log matches its own up to `index`.
    fn confirm_append(&self, to: PeerId, index: u64, out: &mut Vec<Output<E, S>>) {
        self.send(to, Message::AppendResponse { term: self.disk.term, index, success: true }, out);
    }

    /// Refuses what the leader sent, and asks for all entries after `index`.
    fn refuse_append(&self, to: PeerId, index: u64, out: &mut Vec<Output<E, S>>) {
        self.send(to, Message::AppendResponse { term: self.disk.term, index, success: false }, out);
    }

    /// Removes the entries from `index` on: they are from an earlier leader. Committed ones are never among
    /// them, unless disks were lost. Entries that were already applied then stay applied, and this member's
    /// state differs from the others' for good, as in nats-server's `truncateWAL`.
    pub(super) fn drop_from(&mut self, index: u64, out: &mut Vec<Output<E, S>>) {
        if index > self.disk.log.start().index {
            self.disk.log.truncate_after(index - 1);
        } else {
            // Even the snapshot is from another history.
            self.disk.log = Log::starting_at(LogPosition::default());
            self.disk.snapshot = None;
        }
        self.restore_peers(index, out);
        let last_index = self.disk.log.last().index;
        self.volatile.commit = self.volatile.commit.min(last_index);
        self.volatile.applied = self.volatile.applied.min(last_index);
    }
}
