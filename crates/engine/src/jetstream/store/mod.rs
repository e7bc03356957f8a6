//! The messages of a stream: stored in order, found by sequence, subject and time.
//!
//! One structure serves both kinds of storage; they differ in how they count bytes and in what is left after
//! a crash. A store is cheap to clone, see `super::cow`.

mod damage;
mod lookup;
mod message;
mod purge;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::kernel::Time;
use crate::nats::Subject;
use crate::nats::api::{LostData, ServerTime, Storage, StreamState};

pub(crate) use message::message_size;
pub use message::{StoredId, StoredMessage, Ttl};

/// The messages of a stream.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct MessageStore {
    storage: Storage,
    messages: CowMap<u64, Arc<StoredMessage>>,
    /// Every subject that has messages.
    subjects: CowMap<Subject, SubjectEntry>,
    /// The index of messages by subject; a key is the number of a subject, and a sequence.
    by_subject: CowMap<(u64, u64), ()>,
    /// The messages with a time to live of their own, by the time at which it ends.
    ttls: CowMap<(Time, u64), ()>,
    /// The number the next new subject gets.
    next_subject: u64,
    bytes: u64,
    last_seq: u64,
    last_at: Option<Time>,
    /// The value of `first_seq` while there are no messages.
    first_when_empty: u64,
    /// The messages that cannot be read from disk.
    damaged: BTreeSet<u64>,
    /// The data lost with a damaged message when the server started.
    lost: Option<LostData>,
}

/// A subject that has messages.
#[derive(Debug, Clone, Copy, PartialEq)]
struct SubjectEntry {
    /// The number that stands for the subject in `by_subject`.
    number: u64,
    /// The number of its messages.
    count: u64,
}

impl MessageStore {
    /// Returns an empty store whose first sequence is `first_seq`; 0 and 1 mean the same but look different
    /// in the state of a new stream.
    pub fn new(storage: Storage, first_seq: u64) -> Self {
        Self {
            storage,
            last_seq: first_seq.saturating_sub(1),
            first_when_empty: first_seq,
            ..Self::default()
        }
    }

    /// Returns its storage type.
    pub fn storage(&self) -> Storage {
        self.storage
    }

    /// Returns the number of messages.
    pub fn len(&self) -> u64 {
        self.messages.len() as u64
    }

    /// Returns whether it has no messages.
    pub fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    /// Returns the bytes of all messages.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the sequence of the first message; one above the last sequence if it was emptied.
    pub fn first_seq(&self) -> u64 {
        self.messages.first().map_or(self.first_when_empty, |(seq, _)| *seq)
    }

    /// Returns the highest sequence that was ever used.
    pub fn last_seq(&self) -> u64 {
        self.last_seq
    }

    /// Returns the sequence that the next message gets.
    pub(crate) fn next_seq(&self) -> u64 {
        self.last_seq.wrapping_add(1)
    }

    /// Returns the time at which the last message was stored.
    pub(crate) fn last_at(&self) -> Option<Time> {
        self.last_at
    }

    /// Returns the number of subjects that have messages.
    pub fn num_subjects(&self) -> u64 {
        self.subjects.len() as u64
    }

    /// Returns the number of sequences missing between the first message and the last sequence.
    pub fn num_deleted(&self) -> u64 {
        if self.is_empty() || self.last_seq <= self.first_seq() {
            return 0;
        }
        (self.last_seq - self.first_seq()).saturating_sub(self.len() - 1)
    }

    /// Returns its state, without the details that clients must ask for.
    pub fn state(&self) -> StreamState {
        StreamState {
            messages: self.len(),
            bytes: self.bytes,
            first_seq: self.first_seq(),
            first_ts: ServerTime(self.first().map(|message| message.at)),
            last_seq: self.last_seq,
            last_ts: ServerTime(self.last_at),
            num_subjects: self.num_subjects(),
            num_deleted: self.num_deleted(),
            lost: self.lost.clone(),
            ..StreamState::default()
        }
    }

    /// Stores a message under its sequence, which must be above all used so far; the sequences in between are
    /// missing from then on. Returns `None`, and does nothing, if the sequence is too low. After the largest
    /// sequence comes 0, as in Go.
    pub fn store(&mut self, message: StoredMessage) -> Option<Arc<StoredMessage>> {
        let seq = message.seq;
        if seq <= self.last_seq && seq != self.next_seq() {
            return None;
        }
        // After the sequences have wrapped around, an old message can still have this one.
        self.remove(seq);
        let message = Arc::new(message);
        let number = match self.subjects.get_mut(&*message.subject) {
            Some(entry) => {
                entry.count += 1;
                entry.number
            }
            None => {
                let number = self.next_subject;
                self.next_subject += 1;
                let entry = SubjectEntry { number, count: 1 };
                self.subjects.insert(Arc::clone(&message.subject), entry);
                number
            }
        };
        self.by_subject.insert((number, seq), ());
        if let Some(end) = message.expires() {
            self.ttls.insert((end, seq), ());
        }
        self.bytes += message.size(self.storage);
        self.last_seq = seq;
        self.last_at = Some(message.at);
        self.messages.insert(seq, Arc::clone(&message));
        self.assert_invariants();
        Some(message)
    }

    /// Uses up a sequence without storing anything, for a message without interest.
    pub fn skip(&mut self, at: Time) -> u64 {
        self.skip_to(self.last_seq.saturating_add(1));
        self.last_at = Some(at);
        self.last_seq
    }

    /// Uses up all sequences up to this one.
    pub fn skip_to(&mut self, seq: u64) {
        self.last_seq = self.last_seq.max(seq);
        if self.is_empty() {
            self.first_when_empty = self.next_seq();
        }
    }

    /// Sets the time of the last stored message of a store that was complete up to `seq` and got the rest
    /// from another server: messages deleted by now were not transferred, nor was their time.
    pub fn finish_catch_up(&mut self, seq: u64, at: Option<Time>) {
        self.last_at = self.last().filter(|last| last.seq > seq).map(|last| last.at).or(at);
        self.repair();
    }

    /// Gives every message without a time to live the one that `ttl_of` returns.
    pub(crate) fn set_ttls(&mut self, ttl_of: impl Fn(&StoredMessage) -> Ttl) {
        // The clone shares its chunks, and lets the loop change the map.
        let before = self.messages.clone();
        for (_, message) in before.iter().filter(|(_, it)| it.ttl == Ttl::Unset) {
            let ttl = ttl_of(message);
            if ttl == Ttl::Unset {
                continue;
            }
            let message = StoredMessage { ttl, ..StoredMessage::clone(message) };
            if let Some(end) = message.expires() {
                self.ttls.insert((end, message.seq), ());
            }
            self.messages.insert(message.seq, Arc::new(message));
        }
    }

    /// Removes a message.
    pub fn remove(&mut self, seq: u64) -> Option<Arc<StoredMessage>> {
        let message = self.messages.remove(&seq)?;
        self.damaged.remove(&seq);
        self.bytes -= message.size(self.storage);
        if let Some(end) = message.expires() {
            self.ttls.remove(&(end, seq));
        }
        if let Some(entry) = self.subjects.get(&*message.subject).copied() {
            self.by_subject.remove(&(entry.number, seq));
            if entry.count == 1 {
                self.subjects.remove(&*message.subject);
            } else if let Some(entry) = self.subjects.get_mut(&*message.subject) {
                entry.count -= 1;
            }
        }
        if self.is_empty() {
            self.first_when_empty = self.next_seq();
        }
        self.assert_invariants();
        Some(message)
    }

    /// Removes all messages and returns their number; the sequence goes on.
    pub fn clear(&mut self) -> u64 {
        let removed = self.len();
        *self = Self {
            next_subject: self.next_subject,
            last_seq: self.last_seq,
            last_at: self.last_at,
            first_when_empty: self.next_seq(),
            lost: self.lost.take(),
            ..Self::new(self.storage, 0)
        };
        removed
    }

    /// Asserts, in debug builds, that the indexes and totals agree with the messages.
    fn assert_invariants(&self) {
        let count = self.messages.len();
        debug_assert_eq!(
            self.by_subject.len(),
            count,
            "each message is in the subject index once, or filters would miss or repeat it"
        );
        debug_assert!(
            self.subjects.len() <= count && self.subjects.is_empty() == self.is_empty(),
            "a subject is listed exactly while it has messages, because `num_subjects` counts the list"
        );
        debug_assert!(
            self.ttls.len() <= count,
            "a TTL is removed with its message, or it would stay due forever"
        );
        debug_assert!(
            self.damaged.len() <= count,
            "damage is removed with its message, or a restart would drop intact ones"
        );
        debug_assert_eq!(
            self.bytes == 0,
            self.is_empty(),
            "a message frees the bytes that it took, or `max_bytes` would drift"
        );
        debug_assert!(
            !self.is_empty() || self.first_seq() == self.next_seq(),
            "an emptied stream begins at its next sequence, because consumers continue there"
        );
    }
}
