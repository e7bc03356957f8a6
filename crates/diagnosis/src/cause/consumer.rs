//! Explains why a consumer is missing, has refused a request, or has nothing to deliver.

use windtunnel_console::LineBuilder;
use windtunnel_engine::jetstream::consumer::{Hold, PullRefusal};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::MessageStatus;

use super::message::NotCopied;
use super::stream::{Difference, describe_differences};
use super::tally::Tally;
use super::{hold, refusal};
use crate::explanation::{Explanation, Tense, code_list, rounded_span};
use crate::stream_ref::StreamRef;

/// The reason why a consumer delivers nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsumerCause {
    /// The consumer's stream.
    pub stream: StreamRef,
    /// The consumer's name.
    pub name: String,
    /// The specific reason, which selects the text.
    pub reason: ConsumerReason,
}

/// The specific reason why a consumer delivers nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum ConsumerReason {
    /// The consumer does not exist.
    Missing { similar: Option<String>, was_deleted: bool },
    /// The consumer belonged to an earlier stream of that name, and was deleted with it.
    DeletedWithStream,
    /// The server has deleted the consumer after its `inactive_threshold`.
    Expired { threshold: Span },
    /// This consumer of a work queue already has the subjects that a new consumer asks for.
    WorkQueueOverlap { filters: Vec<String>, is_push: bool },
    /// The consumer exists with a different configuration than the requested one.
    Differs { differences: Vec<Difference> },
    /// The consumer exists, and a request would change a setting that is fixed.
    FixedSetting,
    /// A consumer of a work queue was to skip messages, or to need no ack for each.
    WorkQueueRule,
    /// The consumer has refused a pull request.
    RefusedPull { refusal: PullRefusal },
    /// The consumer has ended a pull request with this status.
    EndedPull { text: String },
    /// The consumer has refused a pull request that names none of its priority groups.
    NeedsGroup { groups: Vec<String> },
    /// The stream has no messages.
    Empty,
    /// The stream has no messages, although one of its origins has.
    NothingCopied(Box<NotCopied>),
    /// The consumer held its messages back while a call waited.
    Held { hold: Hold },
    /// The consumer had no new message for a call, and the redelivery of `seq` was due only after `left`.
    /// `crashed` is the application that had the message, if it had crashed.
    NotDueYet { seq: u64, left: Span, has_nak: bool, crashed: Option<String> },
    /// The consumer had no message left to deliver when a call stopped waiting.
    NothingLeft { tally: Box<Tally> },
    /// The consumer works at present, and `tally` counts its stream's messages by status.
    Counted { tally: Box<Tally>, is_trouble: bool },
}

impl ConsumerCause {
    /// Returns whether the consumer works, and just has nothing to deliver.
    pub(super) const fn is_idle(&self) -> bool {
        matches!(
            self.reason,
            ConsumerReason::Counted { is_trouble: false, .. } | ConsumerReason::Empty
        )
    }

    pub(super) fn explain(&self, tense: Tense) -> Explanation {
        let Self { stream, name, reason } = self;
        let says = Explanation::new;
        let has = tense.pick("has", "had");
        let info = LineBuilder::new("nats consumer info").arg(&stream.name).arg(name).build();
        match reason {
            ConsumerReason::Missing { was_deleted: true, .. } => {
                says(format!("The consumer {name} was deleted from {stream}."))
            }
            ConsumerReason::Missing { similar, .. } => {
                let hint = similar.as_ref().map(|it| format!(" Hint: {it} {has} a similar name."));
                let hint = hint.unwrap_or_default();
                says(format!("{} {has} no consumer named {name}.{hint}", stream.capitalized()))
            }
            ConsumerReason::DeletedWithStream => says(format!(
                "{} was deleted and created again. Deleting a stream also deletes its consumers, and \
                 {name} was one of them.",
                stream.capitalized()
            )),
            ConsumerReason::Expired { threshold } => says(format!(
                "The server deleted the consumer {name} after it went unused for its `inactive_threshold` \
                 of {threshold}."
            )),
            ConsumerReason::WorkQueueOverlap { filters, is_push } => says(format!(
                "A work queue allows only one consumer per subject, and the consumer {name} already \
                 covered {}.{}",
                if filters.is_empty() { "all subjects".to_owned() } else { code_list(filters) },
                if *is_push { String::new() } else { format!(" Have all workers pull from {name}.") }
            ))
            .clue(LineBuilder::new("nats consumer report").arg(&stream.name).build(), "Filter"),
            ConsumerReason::Differs { differences } => says(format!(
                "The consumer {name} already existed with different settings: {}.",
                describe_differences(differences)
            ))
            .clue(format!("{info} --json"), "config"),
            ConsumerReason::FixedSetting => says(format!(
                "The consumer {name} already existed, and this setting cannot be changed. Use another \
                 name, or delete {name} first."
            )),
            ConsumerReason::WorkQueueRule => says(
                "In a work queue, a consumer must start at the first message and acknowledge each one. \
                 To view a message without consuming it, use `nats stream get`."
                    .to_owned(),
            ),
            ConsumerReason::RefusedPull { refusal } => {
                says(format!("The consumer {name} rejected the pull request: {}.", refusal::describe_pull(refusal)))
            }
            ConsumerReason::EndedPull { text } => {
                says(format!("The consumer {name} ended the pull request with the status `{text}`."))
            }
            ConsumerReason::NeedsGroup { groups } => says(format!(
                "The consumer {name} rejected the pull request: its `group` field must name the priority \
                 group {}.",
                code_list(groups)
            )),
            ConsumerReason::Empty => says(format!(
                "{} {} empty, so the consumer {has} nothing to deliver.",
                stream.capitalized(),
                tense.pick("is", "was")
            )),
            ConsumerReason::NothingCopied(message) => {
                says(format!("{} was empty. {}", stream.capitalized(), message.describe()))
            }
            ConsumerReason::Held { hold } => {
                says(format!("The consumer {name} {}.", hold::reason(*hold, tense)))
                    .clue(info, info_field_for(MessageStatus::Waiting(Some(*hold))))
            }
            ConsumerReason::NotDueYet { seq, left, has_nak, crashed } => {
                let wait = if *has_nak { "its nak delay" } else { "its ack wait" };
                let mut text = format!(
                    "The consumer {name} had no new messages. Message {seq} was unacknowledged, but {wait} \
                     still had {} to run.",
                    rounded_span(*left)
                );
                if let Some(app) = crashed {
                    text.push_str(&format!(" {app} had crashed, but a crash does not shorten the wait."));
                }
                says(text).clue(info, "Outstanding Acks")
            }
            ConsumerReason::NothingLeft { tally } => {
                let mut text = format!("The consumer {name} had nothing left to deliver.");
                if let Some(sentence) = tally.notable.as_ref().and_then(|it| it.as_reason_for_nothing()) {
                    text.push_str(&format!(" {sentence}"));
                }
                says(text).clue(info, info_field(tally))
            }
            ConsumerReason::Counted { tally, .. } => {
                says(tally.explain(stream)).clue(info, info_field(tally))
            }
        }
    }
}

/// Returns the field of `nats consumer info` that shows the notable status of a tally.
fn info_field(tally: &Tally) -> &'static str {
    let notable = if tally.total > 0 { tally.notable.as_ref() } else { None };
    info_field_for(notable.map_or(MessageStatus::Done, |it| it.status))
}

/// Returns the field of `nats consumer info` that shows a status.
const fn info_field_for(status: MessageStatus) -> &'static str {
    match status {
        MessageStatus::FilteredOut => "Filter Subject",
        MessageStatus::BeforeStart | MessageStatus::NotLast => "Deliver Policy",
        MessageStatus::Waiting(Some(Hold::Paused(_))) => "Paused Until",
        MessageStatus::Waiting(Some(Hold::NoSubscriber)) => "Active Interest",
        MessageStatus::Waiting(Some(Hold::MaxAckPending(_))) | MessageStatus::AckPending { .. } => {
            "Outstanding Acks"
        }
        MessageStatus::GivenUp => "Maximum Deliveries",
        MessageStatus::Missed(_) => "Last Delivered Message",
        _ => "Unprocessed Messages",
    }
}
