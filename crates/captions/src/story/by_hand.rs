//! Stories about a person who fetches a message and answers it by hand. They say what the consumer and the
//! stream make of it, which a worker's stories leave to the picture.

use std::sync::Arc;

use windtunnel_engine::client::Call;
use windtunnel_engine::nats::api::{AckPolicy, Retention};
use windtunnel_engine::nats::{Delivery, Message};
use windtunnel_engine::server::ConsumerNote;

use super::call::AppCall;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a message that was fetched without an answer, if its consumer waits for one.
pub(super) fn fetched<'a>(
    cx: &Context<'a>,
    call: &'a Call,
    message: &'a Message,
) -> Option<Template<'a>> {
    let Call::Next { stream, consumer, answer: None, domain: None, .. } = call else { return None };
    let delivery = Delivery::from_message(message)?;
    let view = cx.world().consumer(cx.cluster(), stream, consumer)?;
    view.best()?.consumer.pending_ack(delivery.stream_seq)?;
    tell!(
        Topic::AnswerReceived,
        "{me} gets {}{}. The consumer {} is waiting for the ack",
        Word::Item(&message.subject, delivery.stream_seq),
        Word::Said(if delivery.deliveries > 1 { " again" } else { "" }),
        Word::Code(consumer)
    )
}

/// Returns the story of an answer that reaches its consumer, if a person has sent it.
pub(super) fn answered<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    consumer: &'a str,
    note: &ConsumerNote,
) -> Option<Template<'a>> {
    let (ConsumerNote::Acked { seq, .. }
    | ConsumerNote::Nak { seq, .. }
    | ConsumerNote::Terminated { seq }
    | ConsumerNote::InProgress { seq }) = *note
    else {
        return None;
    };
    let op = AppCall::from_cause(cx)?.op;
    if op.own || !matches!(*op.call, Call::Answer { .. }) {
        return None;
    }
    let view = cx.world().consumer(cx.cluster(), stream, consumer)?;
    let state = view.best()?.consumer;
    // With the ack policy `all`, a server notes a term as an ack, and one answer covers several messages.
    if state.config().ack_policy != AckPolicy::Explicit {
        return None;
    }
    let name = Word::Code(consumer);
    let what = Word::Item(cx.subject(stream, seq), seq);
    let is_kept = cx.view(stream)?.config()?.retention == Retention::Limits
        && cx.message(stream, seq).is_some();
    let kept = Word::Said(if is_kept { ". The stream keeps the message" } else { "" });
    let topic = Topic::AnsweredByHand;
    match *note {
        ConsumerNote::Acked { .. } => match state.pending().next().filter(|it| it.sseq < seq) {
            Some(open) => {
                let open = Word::Item(cx.subject(stream, open.sseq), open.sseq);
                tell!(
                    topic,
                    "{} gets the ack for {}, but {} is still unacknowledged",
                    name,
                    what,
                    open
                )
            }
            None => tell!(topic, "{} gets the ack for {}{}", name, what, kept),
        },
        ConsumerNote::Terminated { .. } => {
            tell!(topic, "{} gets a term for {} and stops delivering it{}", name, what, kept)
        }
        ConsumerNote::Nak { .. } => {
            tell!(topic, "{} gets a nak for {}: a request to redeliver it", name, what)
        }
        _ if state.pending_ack(seq)?.queued => {
            tell!(topic, "Too late: {} has already queued {} for redelivery", name, what)
        }
        _ => tell!(
            topic,
            "{} learns that {} is still in progress and restarts its ack wait",
            name,
            what
        ),
    }
}
