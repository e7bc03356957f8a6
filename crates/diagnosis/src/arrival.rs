//! Causes for one stored message: why a certain mirror, source or consumer has not got it.

use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::ConsumerView;

use super::explanation::{Explanation, codes};
use super::sourcing;
use super::stream_ref::passes;

/// The reason why a reader of a stream has not got one of its messages.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Arrival {
    /// None of its filters matches the subject that the message has in that stream.
    Filtered { filters: Vec<String>, subject: String },
    /// It begins at a later sequence.
    BeforeStart { start: u64 },
    /// It is a pull consumer that has not come to the message, and has no waiting request.
    NotPulled { next: u64 },
}

impl Arrival {
    pub(super) fn explain(&self) -> Explanation {
        Explanation::new(match self {
            Self::Filtered { filters, subject } => {
                format!("It takes only {}, and the subject is `{subject}`.", codes(filters))
            }
            Self::BeforeStart { start } => format!("It begins later, at sequence {start}."),
            Self::NotPulled { next } => {
                format!("No app is pulling from it now. It goes on at sequence {next}.")
            }
        })
    }
}

fn excluded(filters: Vec<String>, start: u64, message: &StoredMessage) -> Option<Arrival> {
    if !passes(&filters, &message.subject) {
        return Some(Arrival::Filtered { filters, subject: message.subject.to_string() });
    }
    (message.seq < start).then_some(Arrival::BeforeStart { start })
}

/// Explains why a mirror or source does not want a message of its origin.
pub(super) fn unwanted_by_source(
    source: &StreamSource,
    message: &StoredMessage,
) -> Option<Arrival> {
    excluded(sourcing::filters(source), source.opt_start_seq, message)
}

/// Does the same for a consumer.
pub(super) fn unwanted_by_consumer(
    consumer: &ConsumerView<'_>,
    message: &StoredMessage,
) -> Option<Arrival> {
    let replica = consumer.best()?.consumer;
    let config = replica.config();
    // Until its first delivery, it stands where its `deliver_policy` has put it.
    let start =
        if replica.delivered().dseq == 0 { replica.next_sequence() } else { config.opt_start_seq };
    excluded(config.filters().map(str::to_owned).collect(), start, message)
}

/// Explains a pull consumer that would deliver if it were asked.
pub(super) fn not_pulled(consumer: &ConsumerView<'_>) -> Option<Arrival> {
    let replica = consumer.best()?.consumer;
    let is_unasked = !replica.config().is_push() && replica.waiting().next().is_none();
    is_unasked.then(|| Arrival::NotPulled { next: replica.next_sequence() })
}
