//! Explains from its history why a message or a key is missing, or is stored twice.

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::MessageStatus;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::{Past, Removed};
use windtunnel_text::capitalized;

use super::removal::removal_clause;
use super::tally::ReaderStatus;
use crate::explanation::{Explanation, uncapitalized};
use crate::stream_ref::StreamRef;

/// The message that a request asks for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Wanted {
    /// The message with this sequence.
    Seq(u64),
    /// The last message on this subject, which may be the subject of a key.
    Subject(String),
}

/// The reason why a stream lacks a message, or has it more than once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageCause {
    /// The stream.
    pub stream: StreamRef,
    /// The message.
    pub wanted: Wanted,
    /// The reason.
    pub fate: Fate,
}

/// The fate of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Fate {
    /// The stream has not reached the sequence yet.
    NotYet { last: u64 },
    /// The stream does not have the message, and no recent removal of it is recorded.
    NotSeen,
    /// An origin of the stream has or had the message.
    NotCopied(Box<NotCopied>),
    /// nats.go cannot read the meta message `seq`. `has_empty_mtime` is the flaw of a delete by nats-py.
    Unreadable { seq: u64, by: Option<String>, has_empty_mtime: bool },
    /// The stream has the key or object under the subject of another bucket or store.
    OtherSubject { subject: String },
    /// The stream has removed the message.
    Removed(Removed),
    /// A work queue has removed the message, because the mirror or a source of `copy` has consumed it.
    TakenByCopy { copy: StreamRef },
    /// The stream has rejected a chunk of the upload by `by`, but has stored its metadata.
    ChunkRejected { by: String, error: String },
    /// The newest meta message of the object says that it is deleted.
    ObjectDeleted { by: Option<String> },
    /// The newest revision of the key is a marker.
    Marked { revision: u64, marker: Marker, by: Option<String> },
    /// The revision exists, but belongs to `key` instead of the requested key.
    OfKey { key: String },
    /// The publisher has sent the message again; `window` is the duplicate window if the message has an ID.
    SentAgain { seqs: Vec<u64>, by: String, window: Option<Span> },
    /// The message is stored more than once, at least once as a copy from a source.
    CopiedAgain { seqs: Vec<u64> },
}

/// A message of an origin that a mirror or source has not copied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotCopied {
    /// The origin.
    pub origin: StreamRef,
    /// The status of the message for the mirror or source.
    pub status: ReaderStatus,
}

/// The reason for a marker in place of a key's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Marker {
    /// The value became too old.
    Expiry,
    /// The key was deleted, which keeps its history.
    Delete,
    /// The key was purged, with its history.
    Purge,
}

impl NotCopied {
    /// Returns the sentences that follow one about the stream that lacks the message.
    pub(super) fn describe(&self) -> String {
        let Self { origin, status } = self;
        let lack = format!("It had not copied message {} from {origin}", status.seq);
        if matches!(status.status, MessageStatus::Waiting(_)) {
            return format!("{lack} yet.");
        }
        format!("{lack}. That message was {}", uncapitalized(&status.text))
    }
}

impl Marker {
    /// Returns the reason for a marker; `None` for any other message.
    pub fn from_message(message: &StoredMessage) -> Option<Self> {
        let reason = message.header("Nats-Marker-Reason");
        match Operation::read(message.header("KV-Operation"), reason) {
            Operation::Put => None,
            _ if reason == Some("MaxAge") => Some(Self::Expiry),
            Operation::Purge => Some(Self::Purge),
            Operation::Delete => Some(Self::Delete),
        }
    }

    /// Returns the state in which the marker leaves its key: "deleted".
    pub const fn state(self) -> &'static str {
        match self {
            Self::Expiry => "expired",
            Self::Delete => "deleted",
            Self::Purge => "purged",
        }
    }
}

impl Wanted {
    /// Returns the message as part of a sentence: "the key `motd`".
    pub(super) fn describe(&self) -> String {
        let subject = match self {
            Self::Seq(seq) => return format!("message {seq}"),
            Self::Subject(subject) => subject,
        };
        match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { key, .. }) if key.contains(['*', '>']) => "a key".to_owned(),
            Some(SubjectKind::Key { key, .. }) => format!("the key `{key}`"),
            Some(SubjectKind::Meta { .. }) if subject.ends_with('>') => "an object".to_owned(),
            Some(SubjectKind::Meta { object, .. }) => format!("the object `{object}`"),
            Some(SubjectKind::Chunk { .. }) => "a chunk of the object".to_owned(),
            None => format!("the last message on `{subject}`"),
        }
    }

    /// Returns the message as words that follow "no": "key named `motd`".
    fn describe_missing(&self) -> String {
        let Self::Subject(subject) = self else { return self.describe() };
        match SubjectKind::parse(subject) {
            _ if subject.contains(['*', '>']) => format!("message matching `{subject}`"),
            Some(SubjectKind::Key { key, .. }) => format!("key named `{key}`"),
            Some(SubjectKind::Meta { object, .. }) => format!("object named `{object}`"),
            _ => format!("message on `{subject}`"),
        }
    }
}

impl MessageCause {
    pub(super) fn explain(&self, past: Past<'_>) -> Explanation {
        let Self { stream, wanted, fate } = self;
        let says = |text: String| Explanation::new(text);
        let what = wanted.describe();
        let capitalized_what = capitalized(&what);
        let had_none = || format!("{} had no {}.", stream.capitalized(), wanted.describe_missing());
        let numbers =
            |seqs: &[u64]| seqs.iter().map(u64::to_string).collect::<Vec<_>>().join(" and ");
        match fate {
            Fate::NotYet { last } => {
                says(format!("The last sequence of {stream} was {last}, so there was no {what} yet."))
                    .clue(stream.info(), "Last Sequence")
            }
            Fate::NotSeen => says(had_none()),
            Fate::NotCopied(message) => says(format!("{} {}", had_none(), message.describe())),
            Fate::Unreadable { seq, by, has_empty_mtime } => {
                let by = by.as_ref().map(|app| format!(" from {app}")).unwrap_or_default();
                let flaw = if *has_empty_mtime {
                    " Its `mtime` was empty, as it is after a delete by nats-py."
                } else {
                    ""
                };
                says(format!(
                    "The client could not read the newest object metadata in {stream}, message {seq}{by}.{flaw} \
                     nats.go, which the CLI uses, skips such a message and keeps waiting for the end of the list."
                ))
            }
            Fate::OtherSubject { subject } => says(format!(
                "{} stored {what} under its origin's subject `{subject}`, where clients do not look for \
                 it. A mirror or source needs a subject transform if its name differs from its origin's.",
                capitalized(&stream.to_string())
            )),
            Fate::Removed(removal) => says(format!("{capitalized_what} {}.", removal_clause(past, removal))),
            Fate::TakenByCopy { copy } => says(format!(
                "{capitalized_what} was removed because {copy} had copied it. A mirror or source reads through \
                 a consumer, and a work queue keeps nothing that a consumer is done with."
            )),
            Fate::ChunkRejected { by, error } => says(format!(
                "The upload by {by} had failed: {stream} rejected a chunk (\"{error}\"). The metadata was \
                 stored all the same, so the object is listed but cannot be read."
            )),
            Fate::ObjectDeleted { by } => says(format!(
                "{} had deleted {what} from {stream}. Deleting an object also breaks any links to it.",
                by.as_deref().unwrap_or("A request")
            )),
            Fate::Marked { revision, marker, by } => {
                let by = by.as_deref().unwrap_or("A request");
                let event = match marker {
                    Marker::Expiry => format!("{capitalized_what} had expired"),
                    Marker::Delete => format!("{by} had deleted {what}"),
                    Marker::Purge => format!("{by} had purged {what} and its history"),
                };
                let mut text = format!("{event}, leaving a marker at revision {revision}.");
                if *marker == Marker::Expiry {
                    text.push_str(" A TTL runs from the write; reads do not extend it.");
                }
                says(text)
            }
            Fate::OfKey { key } => says(format!(
                "That revision belonged to the key `{key}`. All keys in {stream} share one series of \
                 revision numbers."
            )),
            Fate::SentAgain { seqs, by, window: None } => says(format!(
                "This message was stored at sequences {} because {by} sent it more than once. Without a \
                 `{MSG_ID}`, the stream cannot recognise a duplicate.",
                numbers(seqs)
            )),
            Fate::SentAgain { seqs, by, window: Some(window) } => says(format!(
                "This message was stored at sequences {}. By the time {by} resent it, the stream had \
                 forgotten its ID. The `duplicate_window` was {window}.",
                numbers(seqs)
            ))
            .clue(stream.info(), "Duplicate Window"),
            Fate::CopiedAgain { seqs } => says(format!(
                "This message was stored at sequences {}, at least once as a copy from a source.",
                numbers(seqs)
            ))
            .clue(stream.info(), "Sources"),
        }
    }
}
