//! Explains why a stream has no new message after a publish or a change. These causes lie in the stream's
//! past, and cannot be seen in its current state.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::Subject;
use windtunnel_engine::nats::api::Storage;
use windtunnel_engine::world::results::{Past, Removed};

use super::removal::removal_clause;
use crate::explanation::{Explanation, Tense};
use crate::stream_ref::StreamRef;

/// The reason why a stream has nothing new.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum AbsenceCause {
    /// The latest publish was a duplicate: it had the same `Nats-Msg-Id` as the message `seq`.
    KnownId { stream: StreamRef, seq: u64, window: Span },
    /// A value of a watched bucket has expired without a marker.
    NoMarker { stream: StreamRef },
    /// The stream has removed its message `seq` on `subject`, which was a schedule for `target`.
    ScheduleRemoved { seq: u64, subject: Subject, target: Subject, removal: Removed },
    /// The stream has lost messages: it had reached the sequence `was`, and has come only to `is` since.
    Lost { stream: StreamRef, storage: Storage, was: u64, is: u64 },
}

impl AbsenceCause {
    pub(super) fn explain(&self, past: Past<'_>, tense: Tense) -> Explanation {
        match self {
            Self::KnownId { stream, seq, window } => Explanation::new(format!(
                "A message was dropped as a duplicate: it reused the ID of message {seq} within the \
                 `duplicate_window` of {window}. A stream remembers an ID even after its message is gone."
            ))
            .clue(stream.info(), "Duplicate Window"),
            Self::NoMarker { stream } => Explanation::new(format!(
                "A value in {stream} expired, but watchers were not notified. Without a \
                 `subject_delete_marker_ttl`, a stream stores no marker for an expired value."
            )),
            Self::ScheduleRemoved { seq, subject, target, removal } => Explanation::new(format!(
                "Message {seq} on `{subject}` was a schedule for `{target}`, but it {}. A schedule fires only \
                 while it is stored.",
                removal_clause(past, removal)
            )),
            Self::Lost { stream, storage, was, is } => {
                let why = match storage {
                    Storage::Memory => " Memory storage does not survive a restart.",
                    Storage::File => "",
                };
                Explanation::new(format!(
                    "{} {} lost messages: it had reached sequence {was}, but its last sequence {} {is}.{why}",
                    stream.capitalized(),
                    tense.pick("has", "had"),
                    tense.pick("is now", "was then")
                ))
                .clue(stream.info(), "Last Sequence")
            }
        }
    }
}
