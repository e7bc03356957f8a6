//! Explains a publish or a plain request whose subject has no receiver, or whose stream answers in an
//! unexpected way.

use windtunnel_console::ibytes;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::bucket::SubjectKind;

use super::removal::limit_name;
use crate::explanation::{Explanation, code_list};
use crate::stream_ref::StreamRef;

/// The kind of answer that a caller expects. It is unknown for a program, whose frames do not show it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    /// The ack of a stream.
    Ack,
    /// The reply of a service.
    Reply,
    /// Either an ack or a reply.
    Either,
}

/// The reason why a stream has not kept a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotKept {
    /// It rejected the message with this error text.
    Rejected(String),
    /// The message with this sequence had the same ID.
    Duplicate(u64),
    /// It has interest retention, and no consumer wanted the message.
    Unwanted,
}

/// The reason for the answer to a publish, or for the lack of one.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum PublishCause {
    /// No stream has the subject, and no subscriber replies. `similar` is a stream with similar subjects, and
    /// those subjects.
    NoTaker {
        subject: String,
        expected: Expected,
        subscriber: Option<String>,
        similar: Option<(StreamRef, Vec<String>)>,
        cluster: ClusterId,
    },
    /// The stream is configured to send no acks.
    NoAck { stream: StreamRef, is_stored: bool },
    /// The stream has not kept a message whose publisher asked for no ack.
    Unnoticed { stream: StreamRef, why: NotKept },
    /// The stream has reached a limit, and discards new messages.
    Full { stream: StreamRef, limit: Limit },
    /// The message is larger than the stream allows. Sizes are in bytes.
    TooLarge { stream: StreamRef, size: u64, max: u64 },
    /// The last sequence of the subject differs from the one that the message expects.
    WrongLastSubjectSequence {
        subject: String,
        expected: u64,
        actual: u64,
        writer: Option<String>,
        is_marker: bool,
    },
    /// The last sequence of the stream differs from the one that the message expects.
    WrongLastSequence { stream: StreamRef, expected: u64, actual: u64 },
    /// The stream has seen the message's ID.
    Duplicate { stream: StreamRef, id: String, seq: u64, window: Span },
    /// A stream with interest retention has no consumer for the subject.
    NoInterest { stream: StreamRef, subject: String },
    /// A stream has answered a request before the service did.
    StreamAnsweredFirst { stream: StreamRef, subject: String },
}

impl NotKept {
    fn describe(&self, stream: &StreamRef) -> String {
        let stream = stream.capitalized();
        match self {
            Self::Rejected(error) => format!(
                "{stream} rejected a message: `{error}`. A plain publish gets no answer, \
                 so only `-J` shows this error."
            ),
            Self::Duplicate(seq) => {
                format!("{stream} ignored a message with the ID of message {seq}.")
            }
            Self::Unwanted => format!("{stream} dropped a message that no consumer wanted."),
        }
    }
}

impl PublishCause {
    pub(super) fn explain(&self) -> Explanation {
        let says = |text: String| Explanation::new(text);
        match self {
            Self::NoTaker { subject, expected, subscriber, similar, .. } => {
                let problem = match (expected, subscriber) {
                    (Expected::Ack, _) => format!("No stream listened to the subject `{subject}`."),
                    (Expected::Reply, None) => format!("No app subscribed to `{subject}`."),
                    (Expected::Reply, Some(app)) => {
                        format!("{app} subscribed to `{subject}`, but did not reply.")
                    }
                    (Expected::Either, None) => format!(
                        "No stream listened to the subject `{subject}`, and no app subscribed to it."
                    ),
                    (Expected::Either, Some(app)) => format!(
                        "No stream listened to the subject `{subject}`. {app} subscribed to it, but did not \
                         reply."
                    ),
                };
                let similar = if *expected == Expected::Reply { None } else { similar.as_ref() };
                let hint = similar.map(|(stream, subjects)| {
                    let differs_in_case = subjects
                        .iter()
                        .any(|own| matches(&own.to_lowercase(), &subject.to_lowercase()));
                    let rule = if differs_in_case { " Subjects are case-sensitive." } else { "" };
                    format!(" Hint: {stream} listened to {}.{rule}", code_list(subjects))
                });
                says(problem + &hint.unwrap_or_default())
            }
            Self::Unnoticed { stream, why } => says(why.describe(stream)),
            Self::NoAck { stream, is_stored } => says(format!(
                "{} {} `no_ack` was set, so it sent no ack.",
                stream.capitalized(),
                if *is_stored { "stored the message, but" } else { "listened to the subject, but" }
            ))
            .clue(stream.info(), "Acknowledgments"),
            Self::Full { stream, limit } => says(format!(
                "{} {} its {}. With `{}`, a stream refuses new messages instead of removing old ones.",
                stream.capitalized(),
                match limit {
                    Limit::Bytes(_) => "had no room for the message within",
                    _ => "had reached",
                },
                limit_name(*limit),
                match limit {
                    Limit::MessagesPerSubject(_) => "discard_new_per_subject",
                    _ => "discard: new",
                }
            ))
            .clue(stream.info(), "Discard Policy"),
            Self::TooLarge { stream, size, max } => says(format!(
                "The size of the message was {} with its headers, but the `max_msg_size` of {stream} was {}.",
                ibytes(*size),
                ibytes(*max)
            ))
            .clue(stream.info(), "Maximum Message Size"),
            Self::WrongLastSubjectSequence { subject, expected, actual: actual @ 1.., .. }
                if SubjectKind::parse(subject).is_none() =>
            {
                says(format!(
                    "The message expected {expected} as the last sequence on `{subject}`, but that was \
                     {actual}. This is the sequence number that the last message on that subject has in \
                     the stream, not a count per subject."
                ))
            }
            Self::WrongLastSubjectSequence { subject, expected, actual, writer, is_marker } => {
                let by = writer
                    .as_ref()
                    .map(|writer| format!(", which {writer} wrote"))
                    .unwrap_or_default();
                says(match expected {
                    _ if *actual == 0 => format!(
                        "The write expected revision {expected} of `{subject}`, but the stream had no \
                         message with that subject then."
                    ),
                    0 if *is_marker => format!(
                        "The write expected that `{subject}` had no revision, but its delete marker was \
                         revision {actual}. Use a create, which allows for the marker."
                    ),
                    0 => format!(
                        "The write expected that `{subject}` did not exist, but it had revision \
                         {actual}{by}."
                    ),
                    _ => format!(
                        "The write expected revision {expected} of `{subject}`, but its last revision was \
                         {actual}{by}. Read the current value, then try again."
                    ),
                })
            }
            Self::WrongLastSequence { stream, expected, actual } => says(format!(
                "The message expected {expected} as the last sequence of {stream}, but that was {actual}. \
                 This number counts the messages on all subjects."
            ))
            .clue(stream.info(), "Last Sequence"),
            Self::Duplicate { stream, id, seq, window } => says(format!(
                "Nothing new was stored: message {seq} of {stream} had the ID `{id}` too, within the \
                 `duplicate_window` of {window}."
            ))
            .clue(stream.info(), "Duplicate Window"),
            Self::NoInterest { stream, subject } => says(format!(
                "The message was acknowledged, but not kept: {stream} used interest retention, and had no \
                 consumer for `{subject}`."
            ))
            .clue(stream.info(), "Retention"),
            Self::StreamAnsweredFirst { stream, subject } => says(format!(
                "This answer is the ack of {stream}, which also listened to `{subject}`. The reply of the \
                 service came later. Give the service a subject that no stream listens to."
            ))
            .clue(stream.info(), "Subjects"),
        }
    }
}
