//! Everyday names for messages: an order, a task, a change of a key, a chunk of an object.

use crate::client::Draft;
use crate::client::kv::{Op, OpKind, Operation};
use crate::nats::LAST_SUBJECT_SEQUENCE;
use crate::world::bucket::Place;

use super::words::Word;
use super::{Tale, tell};

/// The names of messages, by a token of their subject.
const NOUNS: [(&str, &str); 4] =
    [("orders", "order"), ("order", "order"), ("tasks", "task"), ("task", "task")];

/// Returns the everyday name of a message with this subject: "order", "change", "chunk".
pub(super) fn noun(subject: &str) -> &'static str {
    match Place::of(subject) {
        Some(Place::Key { .. }) => "change",
        Some(Place::Meta { .. }) => "description",
        Some(Place::Chunk { .. }) => "chunk",
        None => {
            let known = |token| NOUNS.iter().find(|(word, _)| *word == token);
            subject.split('.').find_map(known).map_or("message", |(_, noun)| noun)
        }
    }
}

/// Returns the name of a message with its number: "task 3", "revision 3", "message 3".
pub(super) fn numbered(subject: &str, seq: u64) -> String {
    let noun = match noun(subject) {
        "task" => "task",
        "change" => "revision",
        _ => "message",
    };
    format!("{noun} {seq}")
}

/// A read or write of a key by an application.
#[derive(Clone, Copy)]
pub(super) struct Change<'a> {
    pub act: OpKind,
    key: Word<'a>,
    value: Word<'a>,
    /// The expected revision.
    last: u64,
}

impl<'a> Change<'a> {
    /// Returns the change that a call makes.
    pub(super) fn of(op: &'a Op) -> Self {
        let (key, value) = (Word::Code(&op.key), Word::Value(op.value.as_bytes()));
        Self { act: op.act, key, value, last: op.revision.unwrap_or(0) }
    }

    /// Returns the change that a message published by hand makes; none if it is not for a key.
    pub(super) fn of_draft(draft: &'a Draft) -> Option<Self> {
        let Place::Key { key, .. } = Place::of(&draft.subject)? else { return None };
        let header = |name: &str| {
            let found = draft.headers.iter().find(|(other, _)| other == name);
            found.map(|(_, value)| value.as_str())
        };
        let last = header(LAST_SUBJECT_SEQUENCE).and_then(|last| last.parse().ok());
        let act = match (Operation::read(header("KV-Operation"), None), last) {
            (Operation::Delete, _) => OpKind::Delete,
            (Operation::Purge, _) => OpKind::Purge,
            (_, None) => OpKind::Put,
            (_, Some(0)) => OpKind::Create,
            _ => OpKind::Update,
        };
        let value = Word::Value(draft.text.as_bytes());
        Some(Self { act, key: Word::Code(key), value, last: last.unwrap_or(0) })
    }

    /// Returns the story of its beginning.
    pub(super) fn begins(self) -> Option<Box<Tale<'a>>> {
        let Self { key, value, last, .. } = self;
        let me = Word::Me;
        match self.act {
            OpKind::Put => tell(46, "{} puts|{} puts {} into {}", &[me, value, key]),
            OpKind::Create => tell(46, "{} creates|{} tries to create {}", &[me, key]),
            OpKind::Update => {
                let words = [me, key, value, Word::Number(last)];
                tell(46, "{} updates|{} updates {} to {}, if it is still at revision {}", &words)
            }
            OpKind::Delete => tell(46, "{} deletes|{} deletes {}", &[me, key]),
            OpKind::Purge => tell(46, "{} purges|{} purges {}", &[me, key]),
            OpKind::Get => tell(30, "{} reads|{} reads {}", &[me, key]),
            OpKind::History => tell(30, "{} reads|{} reads the history of {}", &[me, key]),
            _ => None,
        }
    }

    /// Returns the story of a repeated change, with a low weight: it is told only if nothing else
    /// happens.
    pub(super) fn is_repeated(self) -> Option<Box<Tale<'a>>> {
        let (me, key) = (Word::Me, self.key);
        match self.act {
            OpKind::Put => {
                tell(30, "{} puts again|{} puts {} into {} again", &[me, self.value, key])
            }
            OpKind::Update => tell(30, "{} renews|{} renews {}", &[me, key]),
            _ => None,
        }
    }

    /// Returns the story of its success.
    pub(super) fn is_done(self) -> Option<Box<Tale<'a>>> {
        let (me, key) = (Word::Me, self.key);
        match self.act {
            OpKind::Delete => tell(82, "ack|{} gets the ack: {} is deleted", &[me, key]),
            OpKind::Purge => tell(82, "ack|{} gets the ack: {} is purged", &[me, key]),
            _ => tell(82, "ack|{} gets the ack: {} is {} now", &[me, key, self.value]),
        }
    }
}
