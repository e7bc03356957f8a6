//! A stream on one server: its configuration, its messages, and the rules for publishing.
//!
//! Every replica applies the same commands in the same order, with the same result. Decisions of the leader
//! are made before it proposes a command (`Stream::check_publish`).

mod atomic_batch;
mod check;
mod counter;
mod damage;
mod dedupe;
mod direct;
mod expire;
mod fast_batch;
mod headers;
mod leader;
mod msg_get;
mod promotion;
mod publish;
mod republish;
mod restore;
mod rules;
mod schedule;
mod sourced;
mod store;
mod ttl;
mod update;
mod validate;
mod validate_sources;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::sourcing::SourcePosition;
use crate::jetstream::store::{MessageStore, StoredMessage};
use crate::kernel::Time;
use crate::nats::api::{ApiError, Limit, PurgeRequest, Storage, StreamConfig, StreamState};
use crate::nats::transform::Transform;
use crate::nats::{Message, Subject};

use dedupe::Dedupe;
use schedule::Schedules;

pub use atomic_batch::Abandoned;
pub use dedupe::{MSG_ID, RememberedId};
pub(crate) use direct::DirectReply;
pub use expire::Expired;
pub(crate) use expire::{is_expiry_marker, is_marker};
pub use fast_batch::FastReplies;
pub(crate) use fast_batch::is_fast;
pub(crate) use fast_batch::parse_fast_batch_reply;
pub use leader::Leader;
pub use promotion::Promotion;
pub use publish::{Arrival, PublishDecision};
pub(crate) use store::ROLLUP;
pub use store::Replacement;
pub(crate) use update::check_consumer_limits;
pub use update::check_update;
pub(crate) use validate::normalise;
pub use validate::normalise_update;
pub(crate) use validate_sources::check_filters;

/// The estimated size of a publication in a log entry, without its message, in bytes.
const PUBLICATION_OVERHEAD: usize = 32;

/// A command that changes a stream after its creation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StreamCommand {
    /// Store a message.
    Publish(Publication),
    /// Store an atomic batch.
    Batch(Batch),
    /// Store a message of the mirrored stream under its sequence there; sequences between it and the previous
    /// message are missing. Without effect if that sequence was already used.
    Copy {
        /// The message.
        publication: Publication,
        /// The position in the stream, from 1.
        seq: u64,
    },
    /// Use up all sequences up to this one: the origin has no messages there.
    Skip {
        /// The last sequence to use up.
        to: u64,
    },
    /// Remove one message.
    Delete {
        /// The position in the stream, from 1.
        seq: u64,
    },
    /// Remove many messages.
    Purge(PurgeRequest),
    /// Remove messages that no consumer needs any more.
    Unneeded {
        /// The sequences.
        seqs: Vec<u64>,
    },
    /// Remove messages that the leader found to be too old. Only used for streams with delete markers; in
    /// others every replica does this by itself.
    Expire {
        /// The sequences.
        seqs: Vec<u64>,
    },
}

impl StreamCommand {
    /// Returns the messages that it stores, in order.
    pub(crate) fn publications(&self) -> &[Publication] {
        match self {
            Self::Publish(publication) | Self::Copy { publication, .. } => {
                std::slice::from_ref(publication)
            }
            Self::Batch(batch) => &batch.messages,
            _ => &[],
        }
    }
}

/// A message that passed the leader's checks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Publication {
    /// The message, with subject, headers and payload as they are stored.
    pub message: Arc<Message>,
    /// The time at which the leader accepted it.
    pub at: Time,
    /// True if a consumer needs it, under interest retention. A message without interest uses up a sequence
    /// and is not stored.
    pub wanted: bool,
    /// The sequence that the leader of a replicated stream has given it; in a mirror, that of the origin.
    pub seq: Option<u64>,
}

impl Publication {
    /// Returns its rough size in a log entry on the wire, in bytes.
    pub fn wire_len(&self) -> usize {
        self.message.subject.len() + self.message.size() + PUBLICATION_OVERHEAD
    }
}

/// An atomic batch: its messages are stored together or not at all.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// The ID that the publisher gave the batch.
    pub id: Arc<str>,
    /// The reply subject for the acknowledgement.
    pub reply: Option<Subject>,
    /// The messages, in the order in which they are stored.
    pub messages: Vec<Publication>,
}

/// Removed messages, in the order of their removal.
pub type Removed = Vec<Arc<StoredMessage>>;

/// A message that was removed to keep a limit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Evicted {
    /// The message.
    pub message: Arc<StoredMessage>,
    /// The limit that was exceeded.
    pub limit: Limit,
}

/// A stored message, and its effects.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored {
    /// The message, with the sequence and time that it got.
    pub message: Arc<StoredMessage>,
    /// The messages removed because of limits.
    pub removed: Vec<Evicted>,
    /// The messages replaced by its roll-up.
    pub replaced: Removed,
    /// The message to republish, if the stream is configured so. Only the leader sends it.
    pub republished: Option<Message>,
}

/// The result of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Applied {
    /// A message was stored.
    Stored(Stored),
    /// A message was accepted and not stored, because there is no interest in it.
    Skipped {
        /// The sequence that it used up.
        seq: u64,
        /// The messages that its roll-up replaced nevertheless.
        replaced: Removed,
    },
    /// An atomic batch was stored: the result of each message.
    Batch(Vec<Self>),
    /// Nothing was stored: the command skipped sequences, or a mirror already had the message's sequence.
    Passed,
    /// A message was refused.
    Refused(ApiError),
    /// A message was deleted, or could not be.
    Deleted(Result<Arc<StoredMessage>, ApiError>),
    /// Messages were purged.
    Purged(Removed),
    /// Messages were removed because no consumer needs them any more.
    Unneeded(Removed),
    /// Messages were removed because they were too old.
    Expired(Removed),
}

/// One replica's state machine: the same commands give every replica the same messages.
#[derive(Debug, Clone)]
pub struct Stream {
    config: Arc<StreamConfig>,
    created: Time,
    store: MessageStore,
    dedupe: Dedupe,
    last_msg_id: Option<Arc<str>>,
    schedules: Schedules,
    /// Its positions in its sources, including former ones.
    positions: Arc<BTreeMap<Arc<str>, SourcePosition>>,
    /// The transform for the subjects of incoming messages.
    transform: Option<Arc<Transform>>,
    /// The transform for the subjects of republished messages.
    republish: Option<Arc<Transform>>,
    promotion: Option<Arc<Promotion>>,
    /// The last sequence of the backup that it was restored from; 0 if there was none.
    last_restored_seq: u64,
}

impl Stream {
    /// Returns a new stream with a normalised configuration (see `normalise`).
    pub fn new(config: Arc<StreamConfig>, created: Time) -> Self {
        let store = MessageStore::new(config.storage, config.first_seq);
        let mut stream = Self {
            config,
            created,
            store,
            dedupe: Dedupe::default(),
            last_msg_id: None,
            schedules: Schedules::default(),
            positions: Arc::default(),
            transform: None,
            republish: None,
            promotion: None,
            last_restored_seq: 0,
        };
        stream.compile_transforms();
        stream
    }

    /// Returns its configuration, with the server's defaults filled in.
    pub fn config(&self) -> &Arc<StreamConfig> {
        &self.config
    }
    /// Returns the time at which it was created.
    pub fn created(&self) -> Time {
        self.created
    }
    /// Returns its messages.
    pub fn store(&self) -> &MessageStore {
        &self.store
    }
    /// Returns its state as in API responses.
    pub fn state(&self) -> StreamState {
        self.store.state()
    }

    /// Applies a command. Every replica does this in the same order with the same result.
    pub fn apply(&mut self, command: &StreamCommand) -> Applied {
        match command {
            StreamCommand::Publish(publication) => self.store_message(publication),
            StreamCommand::Batch(batch) => {
                Applied::Batch(batch.messages.iter().map(|m| self.store_message(m)).collect())
            }
            StreamCommand::Copy { publication, seq } => self.store_copy(publication, *seq),
            StreamCommand::Skip { to } => {
                self.store.skip_to(*to);
                Applied::Passed
            }
            StreamCommand::Delete { seq } => Applied::Deleted(self.delete(*seq)),
            StreamCommand::Purge(purge) => Applied::Purged(self.store.purge(purge)),
            StreamCommand::Unneeded { seqs } => Applied::Unneeded(self.remove(seqs)),
            StreamCommand::Expire { seqs } => Applied::Expired(self.remove(seqs)),
        }
    }

    /// Applies a new configuration, already checked with [`check_update`], and its limits. Returns the
    /// removed messages.
    pub(crate) fn reconfigure(&mut self, config: Arc<StreamConfig>) -> Vec<Evicted> {
        self.note_promotion(&config);
        let old = std::mem::replace(&mut self.config, config);
        self.compile_transforms();
        // A mirror or a stream with sources may have copied messages whose TTL it has ignored so far.
        if self.config.allow_msg_ttl && !old.allow_msg_ttl {
            self.store
                .set_ttls(|message| ttl::from_headers(message.headers.as_ref(), &self.config));
        }
        self.enforce_limits()
    }

    /// Loses what is only in memory, because the process died.
    pub fn crash(&mut self) {
        if self.config.storage == Storage::Memory {
            let promotion = self.promotion.take();
            *self = Self { promotion, ..Self::new(Arc::clone(&self.config), self.created) };
        }
    }

    /// Compiles the transforms of the configuration, which would be too slow for every message. Invalid ones,
    /// which validation refuses, are ignored.
    fn compile_transforms(&mut self) {
        let transform = self.config.subject_transform.as_ref();
        self.transform = transform.and_then(|t| Transform::new(&t.src, &t.dest).ok().map(Arc::new));
        let republish = self.config.republish.as_ref();
        // Without a destination nothing is republished.
        let republish = republish.filter(|republish| !republish.dest.is_empty());
        self.republish = republish.and_then(|r| Transform::new(&r.src, &r.dest).ok().map(Arc::new));
    }

    fn remove(&mut self, seqs: &[u64]) -> Removed {
        seqs.iter().filter_map(|seq| self.store.remove(*seq)).collect()
    }

    fn delete(&mut self, seq: u64) -> Result<Arc<StoredMessage>, ApiError> {
        self.check_damage(seq)?;
        if let Some(removed) = self.store.remove(seq) {
            return Ok(removed);
        }
        let last_seq = self.store.last_seq();
        let is_before_first =
            seq <= last_seq && (self.store.is_empty() || seq < self.store.first_seq());
        Err(match self.config.storage {
            Storage::File if seq == 0 || is_before_first => {
                ApiError::message_delete_failed("no message found")
            }
            Storage::File if seq > last_seq => ApiError::message_delete_failed("stream store EOF"),
            _ => ApiError::sequence_not_found(seq),
        })
    }
}
