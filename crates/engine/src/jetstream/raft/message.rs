//! The messages between the members of a group, and the entries of their logs.
//!
//! nats-server (see `createInternalSubs`) sends these as small binary payloads on `$NRG.…` subjects of the
//! system account (`$NRG.V.<group>`, `$NRG.AE.<group>`, `$NRG.R.<inbox>`). There the payload contains the
//! sender's ID; here the caller that delivers a message passes it.

use std::sync::Arc;

/// A member of a group: the number of its server. Small and dense.
pub type PeerId = u32;

/// Entries sent to other members; all receivers share them.
pub type Entries<E> = Arc<[Arc<LogEntry<E>>]>;

/// An entry of a log with its index and term.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry<E> {
    /// Its index, counted from 1.
    pub index: u64,
    /// The term of the leader that appended it.
    pub term: u64,
    /// Its content.
    pub data: EntryData<E>,
}

impl<E> LogEntry<E> {
    /// Returns whether it asks `peer` to take over the leadership.
    pub(super) fn is_transfer_to(&self, peer: PeerId) -> bool {
        matches!(self.data, EntryData::LeaderTransfer(target) if target == peer)
    }
}

/// The content of a log entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EntryData<E> {
    /// An entry that the owner of the group proposed.
    Normal(E),
    /// The members from here on. Every leader starts its term with such an entry; once that is committed, so
    /// is everything before it, and the leader reports its leadership. Another one adds or removes a member.
    PeerState(Vec<PeerId>),
    /// The leader asks this member to take over.
    LeaderTransfer(PeerId),
}

/// A message between members. `E` is the owner's entry, `S` the owner's snapshot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Message<E, S> {
    /// A request for a vote.
    VoteRequest {
        /// The term the sender wants to lead.
        term: u64,
        /// The term of the last entry in its log.
        last_term: u64,
        /// The index of the last entry in its log.
        last_index: u64,
    },
    /// The response to a vote request.
    VoteResponse {
        /// The term of the answering member.
        term: u64,
        /// True if it gave its vote.
        granted: bool,
        /// True if it has lost its log; such votes count only if every member has responded.
        empty: bool,
    },
    /// The leader's entries. Without entries it is a heartbeat.
    Append {
        /// The leader's term.
        term: u64,
        /// The leader's commit index.
        commit: u64,
        /// The term of the entry before the first of `entries`.
        prev_term: u64,
        /// The index of the entry before the first of `entries`.
        prev_index: u64,
        /// The entries, in order and without gaps.
        entries: Entries<E>,
    },
    /// The response to `Append` and to `InstallSnapshot`.
    AppendResponse {
        /// The term of the answering member.
        term: u64,
        /// On success, the last index up to which the member's log is known to match the leader's. On
        /// failure, the index after which the member needs all entries.
        index: u64,
        /// True if the entries or the snapshot matched the member's log.
        success: bool,
    },
    /// The leader's state up to an index, for a member that needs entries the leader no longer has.
    InstallSnapshot {
        /// The leader's term.
        term: u64,
        /// The index of the last entry included in the snapshot.
        last_index: u64,
        /// The term of the last entry included in the snapshot.
        last_term: u64,
        /// The members at that index.
        peers: Arc<[PeerId]>,
        /// The state.
        snapshot: S,
    },
}

impl<E, S> Message<E, S> {
    /// Returns the term of its sender.
    pub const fn term(&self) -> u64 {
        match self {
            Self::VoteRequest { term, .. }
            | Self::VoteResponse { term, .. }
            | Self::Append { term, .. }
            | Self::AppendResponse { term, .. }
            | Self::InstallSnapshot { term, .. } => *term,
        }
    }

    /// Returns whether it is an `Append` without entries.
    pub fn is_heartbeat(&self) -> bool {
        matches!(self, Self::Append { entries, .. } if entries.is_empty())
    }
}
