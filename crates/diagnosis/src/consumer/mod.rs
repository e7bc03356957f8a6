//! Causes in a consumer: why it is not there, or delivers nothing. `find` looks for them.

mod find;

use windtunnel_console::{capitalized, nats_line};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::DeliverPolicy;

use super::explanation::{Explanation, Remedy, codes, count, matches_none};
use super::stream_ref::StreamRef;

pub(super) use find::{missing, rival, silent};

/// The reason why a consumer delivers nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consumer {
    /// Its stream.
    pub stream: StreamRef,
    /// Its name.
    pub name: String,
    /// The reason.
    pub state: State,
}

/// The state of such a consumer. A `sample` is a step towards a message that it would deliver.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum State {
    /// It does not exist.
    Missing { similar: Option<String>, was_deleted: bool },
    /// The server has deleted it, because nothing asked it for messages.
    Expired { threshold: Span },
    /// It is another consumer of a work queue, which has the messages that a new one asks for.
    HasTheWork { filters: Vec<String> },
    /// It has no leader.
    Leaderless,
    /// It is a push consumer, and was asked like a pull consumer.
    NotPull,
    /// It is paused.
    Paused { left: Span },
    /// It has `max_ack_pending` messages without an ack.
    MaxAckPending { pending: u64, waiting: u64 },
    /// It is a push consumer with messages, and without a subscriber.
    NoSubscriber { waiting: u64 },
    /// It delivers messages again, and has never got an ack.
    NeverAcked { seq: u64, deliveries: u64, worker: Option<Remedy> },
    /// It has delivered all messages, and waits for acks.
    AwaitsAcks { pending: u64, ack_wait: Span, worker: Option<Remedy> },
    /// It has delivered a message again, because no ack came within `wait`, which a `backoff` may have set.
    AckTooLate { seq: u64, wait: Span, has_backoff: bool },
    /// A message that got a NAK was acknowledged together with the later message `by`.
    AckedWithLater { seq: u64, by: u64 },
    /// Its subscriber is in another queue group than its `deliver_group`; either may be none.
    OtherGroup { own: Option<String>, subscriber: Option<String> },
    /// It had passed a message before its filter was changed to match that.
    PassedOver { seq: u64 },
    /// It has given up messages after `max_deliver` deliveries.
    GaveUp { messages: u64, max_deliver: i64 },
    /// Its filters match none of the stream's messages.
    FilterMatchesNone {
        filters: Vec<String>,
        messages: u64,
        example: String,
        sample: Option<Remedy>,
    },
    /// It began after all messages that it would deliver.
    StartsAfter { policy: DeliverPolicy, skipped: u64, sample: Option<Remedy> },
    /// It has delivered all there is.
    NothingNew { is_empty: bool, sample: Option<Remedy> },
}

impl Consumer {
    /// Returns whether it is as it should be, and only has nothing to do.
    pub(super) const fn is_idle(&self) -> bool {
        matches!(
            self.state,
            State::NothingNew { .. } | State::AwaitsAcks { .. } | State::StartsAfter { .. }
        )
    }

    pub(super) fn explain(&self) -> Explanation {
        let Self { stream, name, state } = self;
        let says = |text: String| Explanation::new(text);
        let line = |verb: &str, more: &[&str]| {
            stream.line(&[&["consumer", verb, &stream.name, name], more].concat())
        };
        let info = || nats_line(&["consumer", "info", &stream.name, name]);
        match state {
            State::Missing { similar, was_deleted } => {
                let text = match was_deleted {
                    true => format!("The consumer {name} of {stream} was deleted."),
                    false => {
                        format!("{} has no consumer {name}.", capitalized(&stream.to_string()))
                    }
                };
                says(
                    text + &similar.as_ref().map(|it| format!(" It has {it}.")).unwrap_or_default(),
                )
                .remedy(format!("Create {name}"), line("add", &["--pull", "--defaults"]))
            }
            State::Expired { threshold } => says(format!(
                "The server has deleted the consumer {name}, because nothing asked it for \
                 messages within its `inactive_threshold` of {threshold}. A durable consumer \
                 without that setting stays."
            )),
            State::HasTheWork { filters } => says(format!(
                "In a work queue, each message has only one consumer, and {name} has {} \
                 already. Let all workers pull from {name}.",
                if filters.is_empty() { "all subjects".to_owned() } else { codes(filters) }
            ))
            .clue(nats_line(&["consumer", "report", &stream.name]), "Filter"),
            State::Leaderless => {
                says(format!("The consumer {name} has no leader now.")).clue(info(), "Leader")
            }
            State::NotPull => says(format!(
                "{name} is a push consumer. It takes no pull requests, so subscribe to it \
                 instead."
            ))
            .clue(info(), "Delivery Subject"),
            State::Paused { left } => {
                says(format!("The consumer {name} is paused for another {left}."))
                    .remedy("Resume it", line("resume", &["--force"]))
                    .clue(info(), "Paused Until")
            }
            State::MaxAckPending { pending, waiting } => says(format!(
                "{name} has {} without an ack, which is its `max_ack_pending`. {waiting} more \
                 {} waiting.",
                count(*pending, "message"),
                if *waiting == 1 { "is" } else { "are" }
            ))
            .remedy(
                "Raise the limit",
                line("edit", &[&format!("--max-pending={}", pending + waiting), "--force"]),
            )
            .clue(info(), "Outstanding Acks"),
            State::NoSubscriber { waiting } => says(format!(
                "{name} has {} to push, but nothing subscribes to its delivery subject.",
                count(*waiting, "message")
            ))
            .remedy("Subscribe", line("sub", &[]))
            .clue(info(), "Active Interest"),
            State::NeverAcked { seq, deliveries, worker } => says(format!(
                "{name} has made {deliveries} deliveries of message {seq}, and has never got an \
                 ack. It goes on until its receiver reads and acknowledges the message."
            ))
            .or_try(worker.clone())
            .clue(info(), "Redelivered Messages"),
            State::AwaitsAcks { pending, ack_wait, worker } => says(format!(
                "{name} has delivered everything, and waits for the acks of {}. They come \
                 again after its `ack_wait` of {ack_wait}.",
                count(*pending, "message")
            ))
            .or_try(worker.clone())
            .clue(info(), "Outstanding Acks"),
            State::OtherGroup { own, subscriber } => {
                let [own, its] = [own, subscriber].map(|group| {
                    group.as_ref().map_or_else(|| "none".to_owned(), |it| format!("`{it}`"))
                });
                says(format!(
                    "{name} pushes only to subscribers of its `deliver_group`, which is {own}. \
                     The queue group of its subscriber is {its}."
                ))
                .clue(info(), "Active Interest")
            }
            State::AckedWithLater { seq, by } => says(format!(
                "The `ack_policy` of {name} is `all`. So the ack of message {by} also counts for \
                 message {seq}, in spite of its NAK."
            ))
            .clue(info(), "Ack Policy"),
            State::AckTooLate { seq, wait, has_backoff: false } => says(format!(
                "{name} has delivered message {seq} again, because no ack came within its \
                 `ack_wait` of {wait}."
            ))
            .clue(info(), "Redelivered Messages"),
            State::AckTooLate { seq, wait, has_backoff: true } => says(format!(
                "{name} has delivered message {seq} again. Its `backoff` replaces its \
                 `ack_wait`, so it waits {wait} for the first ack."
            ))
            .clue(info(), "Backoff"),
            State::PassedOver { seq } => says(format!(
                "{name} had passed message {seq} before its filter was changed. It does not go \
                 back by itself."
            ))
            .clue(info(), "Last Delivered Message"),
            State::GaveUp { messages, max_deliver } => says(format!(
                "{name} has given up {} without an ack, at its `max_deliver` of {max_deliver}.",
                count(*messages, "message")
            ))
            .clue(info(), "Maximum Deliveries"),
            State::FilterMatchesNone { filters, messages, example, sample } => says(format!(
                "The filter {} of {name} {} in {stream}. The newest has \
                 the subject `{example}`.",
                codes(filters),
                matches_none(*messages)
            ))
            .or_try(sample.clone())
            .clue(info(), "Filter Subject"),
            State::StartsAfter { policy, skipped, sample } => says(format!(
                "{name} began after the {} that it could deliver, because its \
                 `deliver_policy` is `{}`. It gets only later ones.",
                count(*skipped, "message"),
                serde_json::to_value(policy).unwrap_or_default().as_str().unwrap_or_default()
            ))
            .or_try(sample.clone())
            .clue(info(), "Deliver Policy"),
            State::NothingNew { is_empty, sample } => says(match is_empty {
                true => format!(
                    "{} is empty. Nothing comes until something is stored.",
                    capitalized(&stream.to_string())
                ),
                false => format!(
                    "Nothing in {stream} is left to deliver. Nothing comes until something new \
                     is stored."
                ),
            })
            .or_try(sample.clone())
            .clue(info(), "Unprocessed Messages"),
        }
    }
}
