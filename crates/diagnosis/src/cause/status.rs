//! Describes the final status of a message for a reader, from the record alone.

use windtunnel_engine::jetstream::consumer::PullRefusal;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{ConsumerConfig, DeliverPolicy};
use windtunnel_engine::world::results::{
    Acknowledgement, ConsumerLog, Deliveries, Miss, Past, RedeliveryReason,
};
use windtunnel_engine::world::{MessageRef, MessageStatus};

use super::removal::removal_clause;
use crate::explanation::{Tense, api_name, code_list};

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
                if message.removal.is_some_and(|it| it.moment.at <= log.created) =>
            {
                describe_already_gone(past, message, "consumer was created")
            }
            MessageStatus::BeforeStart => Some(describe_start(config, message.id.seq)),
            MessageStatus::Missed(why) => Some(missed(past, message, why, "consumer", "delivered")),
            _ => None,
        };
    };
    if let Some(max) = deliveries.given_up_at {
        let mut text =
            format!("Given up: it had reached the `max_deliver` of {max} without an ack.");
        if deliveries.nak().is_some() {
            text.push_str(" Its last delivery was answered with a NAK.");
        }
        if let Some(ack) = deliveries.end {
            text.push_str(&format!(" Afterwards: {}", describe_ack(past, ack, deliveries)));
        }
        return Some(text);
    }
    match status {
        MessageStatus::Acknowledged(ack) => Some(describe_ack(past, ack, deliveries)),
        MessageStatus::Missed(_) => Some(format!(
            "Delivered, but removed before an ack arrived. Its app may still have done the work. It {}.",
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

/// Describes a message before the start of a consumer. No update can change where a consumer starts.
pub(crate) fn describe_start(config: &ConsumerConfig, seq: u64) -> String {
    let why = match config.deliver_policy {
        DeliverPolicy::ByStartSequence if seq < config.opt_start_seq => {
            format!("the consumer was to begin at sequence {}", config.opt_start_seq)
        }
        DeliverPolicy::LastPerSubject => {
            "with `deliver_policy: last_per_subject`, the consumer began with the last message of each \
             subject"
                .to_owned()
        }
        policy @ (DeliverPolicy::New | DeliverPolicy::Last) => {
            format!("with `deliver_policy: {}`, the consumer began after it", api_name(policy))
        }
        _ => "the consumer began after it, or was reset to a later sequence".to_owned(),
    };
    format!("Before the start position: {why}.")
}

fn describe_ack(past: Past<'_>, ack: Acknowledgement, deliveries: &Deliveries) -> String {
    let by = ack.by.map(|app| format!(" by {}", past.name(app))).unwrap_or_default();
    let verb = if ack.is_term { "Terminated" } else { "Acknowledged" };
    if let Some((app, cluster)) = ack.by.zip(ack.meant_for) {
        return format!(
            "{verb} by mistake: {} meant a message in {}, where a stream and a consumer had the same \
             names. The subject of an ack names no domain, and the leaf links carried `$JS.ACK` subjects.",
            past.name(app),
            past.cluster_name(cluster),
        );
    }
    if let Some(later) = ack.for_later {
        return format!(
            "{verb}{by} together with message {later}{}: with `ack_policy: all`, {} also counts for all \
             earlier messages.",
            if deliveries.nak().is_some() { ", in spite of its NAK" } else { "" },
            if ack.is_term { "a term" } else { "an ack" }
        );
    }
    match deliveries.count {
        1 => format!("{verb}{by}."),
        count => format!("{verb}{by}, after {count} deliveries."),
    }
}

/// Returns why a message was last redelivered, if it was. The text begins with "because".
pub(crate) fn describe_redelivery(deliveries: &Deliveries) -> Option<String> {
    let reason = deliveries.again?;
    let why = match reason {
        RedeliveryReason::Restart => "the consumer was reset, or had lost its state".to_owned(),
        RedeliveryReason::Nak { delay: Span::ZERO, has_backoff: false } => "of a NAK".to_owned(),
        RedeliveryReason::Nak { delay: Span::ZERO, .. } => {
            "of a NAK without a delay. The `backoff` applies only when no answer comes".to_owned()
        }
        RedeliveryReason::Nak { delay, .. } => format!("of a NAK with a delay of {delay}"),
        RedeliveryReason::Backoff(wait) => format!(
            "no ack came within {wait}. This time was set by the `backoff`, which replaces the `ack_wait`"
        ),
        RedeliveryReason::AckWait(wait) => {
            format!("no ack came within the `ack_wait`, which was {wait}")
        }
        RedeliveryReason::Unknown => "the consumer had no record of an ack for it".to_owned(),
    };
    let mut text = format!("because {why}.");
    if deliveries.was_prefetched && reason.is_timeout() {
        text.push_str(
            " It was first sent to an app that had not answered an earlier message. The ack wait also \
             runs while a message of a batch waits inside the app.",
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
    Some(format!(
        "Before the start position: it was already gone when the {beginning}. It {removal}."
    ))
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
            let removal = message.removal.map(|it| format!(" It {}.", removal_clause(past, it)));
            format!("it was removed before it was {verb}.{}", removal.unwrap_or_default())
        }
        Miss::Lost => format!("its stream lost it in a fault before it was {verb}."),
        Miss::SequenceReused => format!(
            "its stream was created again or has lost messages, and has used this sequence number a second \
             time. The {reader} had already passed that number, and does not go back."
        ),
        Miss::KnownId => "a message with the same `Nats-Msg-Id` was stored here before.".to_owned(),
        Miss::Passed => format!("the {reader} has moved past it without a delivery."),
    };
    format!("Missed permanently: {why}")
}

/// Returns the reason for the refusal of a pull request, as part of a sentence.
pub(crate) fn describe_refusal(refusal: &PullRefusal) -> String {
    match refusal {
        PullRefusal::PushBased => {
            "it was a push consumer, to which an app must subscribe".to_owned()
        }
        PullRefusal::BadRequest(why) => format!("the request was not valid ({why})"),
        PullRefusal::MaxBatch(max) => format!("the batch was larger than its `max_batch` of {max}"),
        PullRefusal::MaxExpires(max) => {
            format!("the request would have waited longer than its `max_expires` of {max}")
        }
        PullRefusal::MaxBytes(max) => {
            format!("the request was for more than its `max_bytes` of {max}")
        }
        PullRefusal::MaxWaiting(max) => {
            format!("the open requests had reached its `max_waiting` of {max}")
        }
        PullRefusal::MessageTooLarge { size, room, .. } => format!(
            "the next message had {size} bytes, and the request's `max_bytes` had room for only {room}. A \
             consumer does not skip a message"
        ),
        PullRefusal::WrongPin => "another client was pinned".to_owned(),
        PullRefusal::NoMessages => {
            "it had no message, and the request did not want to wait".to_owned()
        }
        PullRefusal::RequestsPending => {
            "earlier requests were waiting for all its messages".to_owned()
        }
    }
}
