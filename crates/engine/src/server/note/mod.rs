//! Events inside a server in the trace, besides the frames it sends and receives.
//!
//! These events explain what happens between the frames: proposed, appended, committed, stored, elected.
//! The trace is their only record; the page reads them from there.

mod sourcing;

use std::sync::Arc;

use crate::kernel::{Digest, Fold, ProcId};
use crate::nats::Subject;
use crate::nats::api::{ApiError, Limit, StreamSource};

use crate::jetstream::sourcing::SourcingKind;
use crate::jetstream::store::StoredId;
use crate::jetstream::stream::{Publication, Replacement};

pub use crate::jetstream::consumer::{ConsumerNote, Delivery, Redelivery};
pub use sourcing::SourcingNote;

/// Something that happened inside a server.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants explain their fields")]
pub enum Note {
    /// The leader of a group appended an entry to its own log and sends it to the others.
    Proposed {
        /// The Raft group.
        group: Arc<str>,
        /// The leader's term.
        term: u64,
        /// The entry's index in the log.
        index: u64,
    },
    /// A follower appended entries of its leader to its log.
    Appended {
        /// The Raft group.
        group: Arc<str>,
        /// The leader's term.
        term: u64,
        /// The last index in its log now.
        index: u64,
    },
    /// The leader knows that a quorum has every entry up to this index.
    Committed {
        /// The Raft group.
        group: Arc<str>,
        /// The leader's term.
        term: u64,
        /// The last committed index.
        index: u64,
    },
    /// A member starts an election.
    Campaigned {
        /// The Raft group.
        group: Arc<str>,
        /// The term of the election.
        term: u64,
    },
    /// A member gave its vote.
    Voted {
        /// The Raft group.
        group: Arc<str>,
        /// The term of the election.
        term: u64,
        /// The process of the server that got the vote.
        candidate: ProcId,
    },
    /// A member became the leader of its group.
    Elected {
        /// The Raft group.
        group: Arc<str>,
        /// The term it leads.
        term: u64,
    },
    /// A member lost the leadership.
    LostLeadership {
        /// The Raft group.
        group: Arc<str>,
        /// The term it led.
        term: u64,
        /// The reason, in words.
        why: &'static str,
    },
    /// The leader has not heard from a majority for too long.
    QuorumLost {
        /// The Raft group.
        group: Arc<str>,
    },
    /// A follower that was too far behind installed a snapshot of the leader's state.
    SnapshotInstalled {
        /// The Raft group.
        group: Arc<str>,
        /// The last index in the snapshot.
        index: u64,
    },
    /// The members of a group changed, as one of them sees it.
    MembersChanged {
        /// The Raft group.
        group: Arc<str>,
        /// The processes of all its members.
        members: Arc<[ProcId]>,
    },
    /// A stream was created on this server.
    StreamCreated { stream: Arc<str> },
    /// A stream was restored on this server from a backup.
    StreamRestored {
        stream: Arc<str>,
        /// The number of its messages.
        messages: u64,
    },
    /// The configuration of a stream changed on this server.
    StreamUpdated { stream: Arc<str> },
    /// A stream was deleted from this server.
    StreamDeleted {
        stream: Arc<str>,
        /// The messages that it had here.
        messages: Arc<[StoredId]>,
    },
    /// The replica of a stream was removed from this server; the stream continues on others.
    CopyRemoved { stream: Arc<str> },
    /// A message was stored on this server.
    Stored {
        stream: Arc<str>,
        seq: u64,
        subject: Subject,
        /// The message as the leader accepted it, with its reply subject.
        publication: Publication,
    },
    /// A message was accepted but not stored, because the stream has no consumer for it.
    Unwanted {
        stream: Arc<str>,
        /// The sequence that it used.
        seq: u64,
        /// The message as the leader accepted it, with its reply subject.
        publication: Publication,
    },
    /// A message waits for the last one of its batch.
    Staged {
        stream: Arc<str>,
        batch: Arc<str>,
        /// Its place in the batch, from 1.
        number: u64,
    },
    /// A batch was abandoned, and will never be stored.
    BatchAbandoned {
        stream: Arc<str>,
        batch: Arc<str>,
        /// The reason, in the server's words.
        reason: &'static str,
    },
    /// A published message has the message id of one that is stored already.
    Duplicate {
        stream: Arc<str>,
        /// The sequence of the stored message.
        seq: u64,
    },
    /// A published message was rejected.
    Rejected {
        stream: Arc<str>,
        /// The error in the answer, with its reason.
        error: ApiError,
    },
    /// Messages were removed from a stream on this server.
    Removed {
        stream: Arc<str>,
        /// The lowest sequence that was removed.
        first_seq: u64,
        /// The number of removed messages.
        count: u64,
        reason: Removal,
        /// The removed messages.
        messages: Arc<[RemovedMessage]>,
    },
    /// A message had no subscribers, and its sender waits for a reply.
    NoResponders { subject: Subject },
    /// A traced message was sent to these recipients; if it is only traced, it would have been.
    Traced {
        subject: Subject,
        /// The servers and clients.
        to: Arc<[ProcId]>,
        stream: Option<Arc<str>>,
    },
    /// A message was not sent over a leaf link although there is interest at the other end, because the
    /// link is configured so.
    Withheld {
        subject: Subject,
        /// The server at the other end.
        peer: ProcId,
        /// The denied subjects.
        pattern: Subject,
    },
    /// Interest that this server sent over one leaf link has come back over another: the links form a loop.
    LoopFound {
        /// The server from which it came back.
        peer: ProcId,
    },
    /// A JetStream API request was executed here.
    ApiHandled {
        /// The kind of the endpoint, and its stream if it has one.
        subject: Subject,
        /// The error in the answer, with its reason.
        error: Option<ApiError>,
    },
    /// Something happened to a consumer.
    Consumer {
        stream: Arc<str>,
        /// Its name.
        consumer: Arc<str>,
        /// The event.
        what: ConsumerNote,
    },
    /// Something happened to a mirror or source of a stream.
    Sourcing {
        stream: Arc<str>,
        /// The origin, in words.
        origin: Arc<str>,
        /// Its configuration.
        source: Arc<StreamSource>,
        /// Its kind: mirror or source.
        kind: SourcingKind,
        /// The event.
        what: SourcingNote,
    },
    /// A server found a damaged message when it started, and dropped it with all later ones.
    MessagesDropped {
        stream: Arc<str>,
        /// The sequence of the damaged message.
        seq: u64,
        /// The number of dropped messages.
        count: u64,
        /// True if other servers have them too.
        replicated: bool,
    },
    /// A server found a damaged entry in a stream's Raft log when it started, and dropped it with all later
    /// ones.
    EntriesDropped {
        stream: Arc<str>,
        /// The index of the damaged entry.
        index: u64,
        /// The number of dropped entries.
        count: u64,
    },
    /// The gateway connection over which this server sends to another cluster was opened or lost.
    Gateway {
        /// The other cluster.
        cluster: Arc<str>,
        /// The server at the other end.
        peer: ProcId,
        /// True if it was opened.
        is_up: bool,
    },
    /// A server in lame duck mode stopped its JetStream, and warns its clients.
    JetStreamStopped {
        /// The number of its clients. Without any, it exits at once.
        clients: u64,
    },
    /// A server that was alone has started in a cluster, whose meta group does not know its stream, and
    /// deleted it.
    Orphaned { stream: Arc<str> },
}

/// A message that was removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RemovedMessage {
    /// Its sequence and time.
    pub id: StoredId,
    /// True if it was itself the marker of a deletion.
    pub is_marker: bool,
    /// The limit that has removed it, if one has.
    pub limit: Option<Limit>,
    /// The kind of the later message that has taken its place, if one has.
    pub replacement: Option<Replacement>,
}

/// The reason why messages were removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Removal {
    /// A limit of the stream.
    Limit,
    /// They were older than `max_age`.
    Age,
    /// A request to delete one message.
    Deleted,
    /// A purge of the stream.
    Purged,
    /// A message with a rollup header replaced them.
    Rollup,
    /// No consumer needs them any more.
    Consumed,
}

impl Note {
    /// Returns the Raft group it is about, if it is about one.
    pub fn group(&self) -> Option<&Arc<str>> {
        match self {
            Self::Proposed { group, .. }
            | Self::Appended { group, .. }
            | Self::Committed { group, .. }
            | Self::Campaigned { group, .. }
            | Self::Voted { group, .. }
            | Self::Elected { group, .. }
            | Self::LostLeadership { group, .. }
            | Self::QuorumLost { group }
            | Self::SnapshotInstalled { group, .. }
            | Self::MembersChanged { group, .. } => Some(group),
            _ => None,
        }
    }

    /// Returns the stream it is about, if it is about one.
    pub fn stream(&self) -> Option<&Arc<str>> {
        match self {
            Self::StreamCreated { stream }
            | Self::StreamRestored { stream, .. }
            | Self::StreamUpdated { stream }
            | Self::StreamDeleted { stream, .. }
            | Self::CopyRemoved { stream }
            | Self::Stored { stream, .. }
            | Self::Unwanted { stream, .. }
            | Self::Staged { stream, .. }
            | Self::BatchAbandoned { stream, .. }
            | Self::Duplicate { stream, .. }
            | Self::Rejected { stream, .. }
            | Self::Removed { stream, .. }
            | Self::Sourcing { stream, .. }
            | Self::MessagesDropped { stream, .. }
            | Self::EntriesDropped { stream, .. }
            | Self::Orphaned { stream }
            | Self::Consumer { stream, .. } => Some(stream),
            Self::Traced { stream, .. } => stream.as_ref(),
            _ => None,
        }
    }
}

impl Fold for Note {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        let (name, a, b) = match self {
            Self::Proposed { group, term, index }
            | Self::Appended { group, term, index }
            | Self::Committed { group, term, index } => (group, *term, *index),
            Self::Campaigned { group, term }
            | Self::Elected { group, term }
            | Self::LostLeadership { group, term, .. } => (group, *term, 0),
            Self::Voted { group, term, candidate } => (group, *term, u64::from(candidate.0)),
            Self::QuorumLost { group } => (group, 0, 0),
            Self::SnapshotInstalled { group, index } => (group, *index, 0),
            Self::MembersChanged { group, members } => {
                for member in members.iter() {
                    digest.word(u64::from(member.0));
                }
                (group, 0, 0)
            }
            Self::StreamCreated { stream }
            | Self::StreamUpdated { stream }
            | Self::StreamDeleted { stream, .. }
            | Self::CopyRemoved { stream }
            | Self::Orphaned { stream }
            | Self::BatchAbandoned { stream, .. } => (stream, 0, 0),
            Self::StreamRestored { stream, messages } => (stream, *messages, 0),
            Self::Stored { stream, seq, .. }
            | Self::Unwanted { stream, seq, .. }
            | Self::Duplicate { stream, seq } => (stream, *seq, 0),
            Self::Staged { stream, number, .. } => (stream, *number, 0),
            Self::Rejected { stream, error } => (stream, u64::from(error.err_code), 0),
            Self::Removed { stream, first_seq: first, count, .. }
            | Self::MessagesDropped { stream, seq: first, count, .. }
            | Self::EntriesDropped { stream, index: first, count } => (stream, *first, *count),
            Self::NoResponders { subject } => (subject, 0, 0),
            Self::Traced { subject, to, stream } => {
                for recipient in to.iter() {
                    digest.word(u64::from(recipient.0));
                }
                digest.bytes(stream.as_deref().unwrap_or_default().as_bytes());
                (subject, 0, 0)
            }
            Self::Withheld { subject, peer, .. } => (subject, u64::from(peer.0), 0),
            Self::Gateway { cluster, peer, is_up } => {
                (cluster, u64::from(peer.0), u64::from(*is_up))
            }
            Self::JetStreamStopped { clients } => return digest.word(*clients),
            Self::LoopFound { peer } => return digest.word(u64::from(peer.0)),
            Self::ApiHandled { subject, error } => {
                (subject, error.as_ref().map_or(0, |error| error.err_code.into()), 0)
            }
            Self::Consumer { stream, consumer, what } => {
                digest.bytes(consumer.as_bytes());
                what.fold(digest);
                (stream, 0, 0)
            }
            Self::Sourcing { stream, origin, what, .. } => {
                digest.bytes(origin.as_bytes());
                what.fold(digest);
                (stream, 0, 0)
            }
        };
        digest.bytes(name.as_bytes());
        digest.word(a);
        digest.word(b);
    }
}
