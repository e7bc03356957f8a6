//! Describes the final status of a message for a reader, from the record alone.

use windtunnel_engine::jetstream::store::StoredId;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{ConsumerConfig, DeliverPolicy};
use windtunnel_engine::world::results::{
    Acknowledgement, ConsumerLog, Deliveries, Miss, Past, RedeliveryReason,
};
use windtunnel_engine::world::{MessageRef, MessageStatus};

use super::removal::removal_clause;
use crate::explanation::{Tense, api_name, code_list};

/// Describes a message with the status [`MessageStatus::NotLast`].
pub(crate) const NOT_LAST_SENTENCE: &str = "Not the last on its subject when the consumer was created, so \
    `deliver_policy: last_per_subject` left it out.";

/// Describes what a consumer has done with a message for good; `None` if that is not recorded.
pub(crate) fn describe_final(
    past: Past<'_>,
    log: &ConsumerLog,
    message: MessageRef<'_>,
    status: MessageStatus,
) -> Option<String> {
    let Some(deliveries) = log.deliveries(message.id) else {
        let config = log.config_for(message.id, message.removal)?;
        return match status {
            MessageStatus::FilteredOut => {
                Some(describe_filtered_out(message.subject, config.filters(), Tense::Past))
            }
            MessageStatus::BeforeStart
                if message.removal.is_some_and(|it| it.moment.at <= log.key.created) =>
            {
                describe_already_gone(past, message, "consumer was created")
            }
            MessageStatus::BeforeStart => Some(describe_start(config, message.id)),
            MessageStatus::NotLast => Some(NOT_LAST_SENTENCE.to_owned()),
            MessageStatus::Missed(why) => Some(missed(past, message, why, "consumer", "delivered")),
            _ => None,
        };
    };
    if let Some(max) = deliveries.given_up_at {
        let mut text = describe_max_deliver(max);
        if deliveries.nak().is_some() {
            text.push_str(" Its last delivery was answered with a nak.");
        }
        if let Some(ack) = deliveries.end {
            text.push_str(&format!(" {}", describe_ack(past, ack, deliveries)));
        }
        return Some(text);
    }
    match status {
        MessageStatus::Acknowledged(ack) => Some(describe_ack(past, ack, deliveries)),
        MessageStatus::Missed(_) => Some(format!(
            "Delivered, but not acknowledged before it {}. The app may still have processed it.",
            removal_clause(past, message.removal?)
        )),
        MessageStatus::Delivered => {
            let receiver =
                deliveries.receiver.map(|app| format!(" It went to {}.", past.name(app)));
            Some(format!(
                "Delivered, with no ack needed (`ack_policy: none`).{}",
                receiver.unwrap_or_default()
            ))
        }
        _ => None,
    }
}

/// Describes a message that has used up its `max` deliveries.
pub fn describe_max_deliver(max: u64) -> String {
    format!("Not acknowledged within the `max_deliver` limit of {max}.")
}

/// Describes a message before the start of a consumer. No update can change where a consumer starts.
pub(crate) fn describe_start(config: &ConsumerConfig, id: StoredId) -> String {
    let why = match config.deliver_policy {
        DeliverPolicy::ByStartSequence if id.seq < config.opt_start_seq => {
            format!("the consumer was set to start at sequence {}", config.opt_start_seq)
        }
        DeliverPolicy::ByStartTime
            if config.opt_start_time.as_ref().is_some_and(|it| id.at < it.at()) =>
        {
            "it was stored before the consumer's `opt_start_time`".to_owned()
        }
        policy @ (DeliverPolicy::New | DeliverPolicy::Last | DeliverPolicy::LastPerSubject) => {
            format!("the consumer was created with `deliver_policy: {}`", api_name(policy))
        }
        _ => return "Before the start.".to_owned(),
    };
    format!("Before the start: {why}.")
}

fn describe_ack(past: Past<'_>, ack: Acknowledgement, deliveries: &Deliveries) -> String {
    let by = ack.by.map(|app| format!(" by {}", past.name(app))).unwrap_or_default();
    let verb = if ack.is_term { "Terminated" } else { "Acknowledged" };
    if let Some((app, cluster)) = ack.by.zip(ack.meant_for) {
        return format!(
            "{verb} by mistake: {}'s ack was meant for a stream and consumer with the same names \
             in {}. Ack subjects do not include the domain, and the leaf links carried `$JS.ACK` subjects.",
            past.name(app),
            past.cluster_name(cluster),
        );
    }
    if let Some(later) = ack.for_later {
        return format!(
            "{verb}{by} together with message {later}{}: with `ack_policy: all`, {} also covers all \
             earlier messages.",
            if deliveries.nak().is_some() { ", despite its nak" } else { "" },
            if ack.is_term { "a term" } else { "an ack" }
        );
    }
    match deliveries.count {
        1 => format!("{verb}{by}."),
        count => format!("{verb}{by} after {count} deliveries."),
    }
}

/// Returns why a message was last redelivered, if it was. The text begins with "because".
pub(crate) fn describe_redelivery(deliveries: &Deliveries) -> Option<String> {
    let reason = deliveries.again?;
    let why = match reason {
        RedeliveryReason::Restart => "the consumer had gone back to an earlier position".to_owned(),
        RedeliveryReason::Nak { delay: Span::ZERO, has_backoff: false } => "of a nak".to_owned(),
        RedeliveryReason::Nak { delay: Span::ZERO, .. } => {
            "of a nak without a delay. The `backoff` applies only when the ack wait expires"
                .to_owned()
        }
        RedeliveryReason::Nak { delay, .. } => format!("of a nak with a delay of {delay}"),
        RedeliveryReason::Backoff(wait) => {
            format!("no ack arrived within the `backoff` of {wait}, which overrides `ack_wait`")
        }
        RedeliveryReason::AckWait(wait) => {
            format!("no ack arrived within the `ack_wait` of {wait}")
        }
        RedeliveryReason::Unknown => return None,
    };
    let mut text = format!("because {why}.");
    if deliveries.was_prefetched && reason.is_timeout() {
        text.push_str(
            " It first went to an app that had not yet acknowledged an earlier message. The ack wait keeps \
             running while a message sits in the app's buffer.",
        );
    }
    Some(text)
}

/// Describes a message whose subject matches none of the filters.
pub(crate) fn describe_filtered_out<'a>(
    subject: &str,
    filters: impl Iterator<Item = &'a str>,
    tense: Tense,
) -> String {
    let filters: Vec<String> = filters.map(str::to_owned).collect();
    format!(
        "Filtered out: its subject `{subject}` {} not match {}.",
        tense.pick("does", "did"),
        code_list(&filters)
    )
}

/// Describes a message that was already removed at the `beginning` of its reader.
pub(crate) fn describe_already_gone(
    past: Past<'_>,
    message: MessageRef<'_>,
    beginning: &str,
) -> Option<String> {
    let removal = removal_clause(past, message.removal?);
    Some(format!("Before the start: it was already gone when the {beginning}. It {removal}."))
}

/// Describes a message that a reader has missed permanently. `verb` is what did not happen: "delivered".
pub(crate) fn missed(
    past: Past<'_>,
    message: MessageRef<'_>,
    why: Miss,
    reader: &str,
    verb: &str,
) -> String {
    let why = match why {
        Miss::Removed => {
            let removal = message.removal.map(|it| removal_clause(past, it));
            format!("it was never {verb}. It {}.", removal.as_deref().unwrap_or("was removed"))
        }
        Miss::Lost => format!("its stream lost it in a fault before it was {verb}."),
        Miss::SequenceReused => format!(
            "its stream had used this sequence number before, and the {reader} had already passed it."
        ),
        Miss::KnownId => {
            format!(
                "the {reader} dropped it, because its own stream had already seen that `Nats-Msg-Id`."
            )
        }
        Miss::Rejected => format!("the {reader} rejected it and went on."),
        Miss::Passed => format!("the {reader} skipped it."),
    };
    format!("Missed permanently: {why}")
}
