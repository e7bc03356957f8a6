//! Explains a request that has succeeded, but with another value than it named, or from stale state.

use windtunnel_engine::kernel::{ProcId, Span};
use windtunnel_engine::world::results::{Past, Removed};

use super::message::Wanted;
use super::removal::removal_clause;
use crate::explanation::{Explanation, exact_span};
use crate::stream_ref::StreamRef;

/// A setting that a server has applied with another value. The values are JSON, except for durations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Adjustment {
    /// The field's name in the API.
    pub field: String,
    /// The value in the request.
    pub requested: String,
    /// The value in the answer.
    pub applied: String,
    /// The server's rule, as a clause, if it is known.
    pub rule: Option<&'static str>,
}

/// Something that the answer to a request does not point out.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Surprise {
    /// The server has changed settings of a stream or consumer.
    Adjusted(Vec<Adjustment>),
    /// A consumer was to start at a sequence that its stream no longer had.
    StartMoved { stream: StreamRef, requested: u64, first: u64 },
    /// A consumer that was to be created existed, and had delivered up to the sequence `position`.
    ConsumerExisted { name: String, position: u64 },
    /// The TTL of a message was shorter than that of the stream's markers.
    TtlRaised { stream: StreamRef, requested: Span, applied: Span },
    /// The TTL of a message had a fraction of a second.
    TtlRounded { requested: Span, applied: Span },
    /// The TTL of a message is longer than the stream's `max_age`.
    TtlAboveMaxAge { stream: StreamRef, requested: Span, max_age: Span },
    /// A limit has removed a message before its ack was sent.
    RemovedAtOnce { seq: u64, removal: Removed },
    /// A replica that lacked the message `newer` has answered a read. `wanted` is what it asked for.
    StaleReplica {
        stream: StreamRef,
        server: ProcId,
        wanted: Option<Wanted>,
        newer: u64,
        is_direct: bool,
    },
    /// A mirror that lacked the message `newer` has answered a read.
    StaleMirror { stream: StreamRef, origin: StreamRef, wanted: Option<Wanted>, newer: u64 },
    /// The revision before that of a key belongs to `other_key`.
    SharedRevisions { key: String, revision: u64, other_key: String },
}

impl Surprise {
    pub(super) fn explain(&self, past: Past<'_>) -> Explanation {
        let says = Explanation::new;
        match self {
            Self::Adjusted(all) => says(all.iter().map(Adjustment::describe).collect::<Vec<_>>().join(" ")),
            Self::StartMoved { stream, requested, first } => says(format!(
                "The consumer started at sequence {first}, not {requested}: {stream} had no earlier message."
            ))
            .clue(stream.info(), "First Sequence"),
            Self::ConsumerExisted { name, position } => says(format!(
                "The consumer {name} already existed and kept its position after sequence {position}. \
                 Adding a consumer again does not reset it."
            )),
            Self::TtlRaised { stream, requested, applied } => says(format!(
                "The server raised the TTL from {} to {}, the `subject_delete_marker_ttl` \
                 of {stream}. Unless a stream keeps only one message per subject, no TTL can be shorter \
                 than its marker TTL.", exact_span(*requested), exact_span(*applied)
            )),
            Self::TtlRounded { requested, applied } => says(format!(
                "The server applied a TTL of {applied}, not {requested}: TTLs are rounded down to whole \
                 seconds."
            )),
            Self::TtlAboveMaxAge { stream, requested, max_age } => says(format!(
                "The TTL of {} was longer than the `max_age` of {stream}, which was {}. The \
                 shorter of the two applies.", exact_span(*requested), exact_span(*max_age)
            ))
            .clue(stream.info(), "Maximum Age"),
            Self::RemovedAtOnce { seq, removal } => says(format!(
                "Message {seq} was acknowledged but not kept: it {}.",
                removal_clause(past, removal)
            )),
            Self::StaleReplica { stream, server, wanted, newer, is_direct } => {
                let mut text = format!(
                    "{} answered the read, but its replica of {stream} was behind: it did not have {} yet.",
                    past.name(*server),
                    describe_newer(wanted.as_ref(), *newer)
                );
                if *is_direct {
                    text.push_str(" Any replica can answer a direct get, so an app can miss its own write.");
                }
                says(text)
            }
            Self::StaleMirror { stream, origin, wanted, newer } => says(format!(
                "{} answered the read, but it was lagging behind {origin}: it did not have {} yet.",
                stream.capitalized(),
                describe_newer(wanted.as_ref(), *newer)
            )),
            Self::SharedRevisions { key, revision, other_key } => says(format!(
                "`{key}` got revision {revision} because all keys in a bucket share one sequence. The \
                 previous revision went to `{other_key}`."
            )),
        }
    }
}

impl Adjustment {
    fn describe(&self) -> String {
        let Self { field, requested, applied, rule } = self;
        let rule = rule.map(|rule| format!(": {rule}")).unwrap_or_default();
        format!("The server changed `{field}` from `{requested}` to `{applied}`{rule}.")
    }
}

/// Returns the message that a stale answer has missed: "revision 4 of the key `motd`".
fn describe_newer(wanted: Option<&Wanted>, seq: u64) -> String {
    match wanted {
        Some(key @ Wanted::Subject(subject)) if subject.starts_with("$KV.") => {
            format!("revision {seq} of {}", key.describe())
        }
        _ => format!("message {seq}"),
    }
}
