//! Stories about consumers, mirrors and streams with sources.

use std::sync::Arc;

use windtunnel_diagnosis::cause::state::NO_CONTACT;
use windtunnel_engine::client::{Call, CallOutcome, Delivery};
use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::jetstream::sourcing::SourcingKind;
use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::nats::api::{AckPolicy, ApiError, StreamSource};
use windtunnel_engine::server::{ConsumerNote, Note, SourcingNote};
use windtunnel_engine::world;
use windtunnel_engine::world::ConsumerView;
use windtunnel_query::events::notes::server_note;

use super::call::{AppCall, Prospect, is_routine};
use super::nouns::is_chunk;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic, by_hand, remote_copy, removed};

/// The most earlier copies of a message that a caption has room for.
const MAX_EARLIER_COPIES: usize = 3;

pub(super) fn consumer<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    consumer: &'a str,
    what: &'a ConsumerNote,
) -> Option<Template<'a>> {
    let names = cx.names;
    let view = names.world().consumer(cx.cluster(), stream, consumer);
    let config = view.as_ref().and_then(ConsumerView::config);
    let is_leader = view.as_ref().and_then(|view| view.leader()) == Some(cx.event.place);
    let name = Word::Code(consumer);
    let of = cx.stream(stream);
    let task = |seq: u64| Word::Item(cx.subject(stream, seq), seq);
    match what {
        // An object is read in chunks: only the end is told.
        ConsumerNote::Delivered(delivery)
            if is_chunk(&delivery.subject) || is_routine(cx, Prospect::Succeeds) =>
        {
            None
        }
        ConsumerNote::Delivered(delivery) => {
            let what = Word::Item(&delivery.subject, delivery.seq);
            let to = Word::Who(names.listener(&delivery.to)?);
            tell!(Topic::Delivered, "{} sends {} to {}", of, what, to)
        }
        ConsumerNote::Redelivered { delivery, .. } => {
            let what = Word::Item(&delivery.subject, delivery.seq);
            let to = Word::Who(names.listener(&delivery.to)?);
            tell!(Topic::Redelivered, "{} is redelivered to {}", what, to)
        }
        ConsumerNote::AckWaitOver { seq } => {
            tell!(Topic::AckWaitOver, "The ack wait for {} expires without an ack", task(*seq))
        }
        ConsumerNote::Acked { seq, .. } if is_leader && is_overdue(cx, consumer, *seq) => tell!(
            Topic::LateAckCounts,
            "The ack for {} arrives after the ack wait but still counts",
            task(*seq)
        ),
        ConsumerNote::Stalled { .. } => {
            let hold = Hold::MaxAckPending(config?.max_ack_pending.unsigned_abs());
            tell!(Topic::MaxAckPending, "The consumer {} {}", name, Word::WhyHeld(hold))
        }
        ConsumerNote::Created => created(cx, stream, &view?),
        ConsumerNote::Updated if is_leader => {
            let ack_wait = config?.ack_wait;
            if previous_ack_wait(cx).is_some_and(|previous| previous != ack_wait) {
                let wait = Word::Duration(Span(ack_wait.unsigned_abs()));
                return tell!(
                    Topic::Reconfigured,
                    "Ack wait is set to {} for the consumer {}",
                    wait,
                    name
                );
            }
            tell!(Topic::Reconfigured, "The consumer {} is updated", name)
        }
        // A reader without acks, such as a watch, leaves its consumer to the server on purpose.
        ConsumerNote::Inactive { threshold }
            if config.is_none_or(|it| it.ack_policy != AckPolicy::None) =>
        {
            tell!(
                Topic::ConsumerInactive,
                "The consumer {} has been inactive for {}, so the server deletes it",
                name,
                Word::Wait(*threshold)
            )
        }
        // Other consumers are deleted with their stream or reader.
        ConsumerNote::Deleted if view.is_none() && is_deleted_on_request(cx) => {
            tell!(Topic::Deleted, "The consumer {} is deleted from {}", name, of)
        }
        ConsumerNote::Acked { seq, .. } if is_leader => {
            removed::kept_for_other(cx, stream, consumer, *seq)
                .or_else(|| by_hand::answered(cx, stream, consumer, what))
        }
        _ if is_leader => by_hand::answered(cx, stream, consumer, what),
        _ => None,
    }
}

fn created<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    view: &ConsumerView<'a>,
) -> Option<Template<'a>> {
    let (of, name) = (cx.stream(stream), Word::Code(view.name));
    // A consumer without a durable name belongs to a reader, and is no story.
    if view.replicas.len() > 1 || view.config()?.durable_name.is_empty() {
        return None;
    }
    let store = cx.view(stream)?.best()?.stream.store();
    let state = view.best()?.consumer;
    // A push consumer may have delivered its first messages in this step.
    let is_at_start = view.leader() == Some(cx.event.place) && state.delivered().dseq == 0;
    if is_at_start && state.start() > store.last_seq().saturating_add(1) {
        return tell!(
            Topic::NewConsumer,
            "{} has a new consumer: {}. It skips every message before sequence {}, including new ones",
            of,
            name,
            Word::Number(state.start())
        );
    }
    if store.is_empty() || !is_at_start {
        return tell!(Topic::NewConsumer, "{} has a new consumer: {}", of, name);
    }
    let is_all_filtered_out = || {
        let mut filters = state.config().filters().peekable();
        filters.peek().is_some() && filters.all(|filter| store.pending(filter, 0) == 0)
    };
    match state.next_delivery(store) {
        Some(seq) => tell!(
            Topic::NewConsumer,
            "{} has a new consumer: {}. It starts at {}",
            of,
            name,
            Word::Item(cx.subject(stream, seq), seq)
        ),
        None if is_all_filtered_out() => tell!(
            Topic::NewConsumer,
            "{} has a new consumer: {}. No stored message matches its filter",
            of,
            name
        ),
        None => tell!(
            Topic::NewConsumer,
            "{} has a new consumer: {}. It skips all stored messages and waits for new ones",
            of,
            name
        ),
    }
}

/// Returns whether the ack wait of a message has passed since its last delivery.
fn is_overdue(cx: &Context<'_>, consumer: &str, seq: u64) -> bool {
    let own_notes =
        cx.before().filter(|event| event.place == cx.event.place).filter_map(server_note);
    for note in own_notes {
        if let Note::Consumer { consumer: of, what, .. } = note
            && **of == *consumer
            && what.seq() == Some(seq)
        {
            return matches!(what, ConsumerNote::AckWaitOver { .. });
        }
    }
    false
}

/// Returns the ack wait that the editor of a consumer has just looked up, in nanoseconds. The server does not
/// keep the old configuration.
fn previous_ack_wait(cx: &Context<'_>) -> Option<i64> {
    let client = cx.world().client(AppCall::from_cause(cx)?.by)?;
    let mut calls = client.ops().rev().filter(|(_, op)| !op.own);
    let CallOutcome::Replies(replies) = calls.find_map(|(_, op)| op.outcome.as_deref())? else {
        return None;
    };
    let info: serde_json::Value = serde_json::from_slice(&replies.last()?.payload).ok()?;
    info["config"]["ack_wait"].as_i64()
}

fn is_deleted_on_request(cx: &Context<'_>) -> bool {
    AppCall::from_cause(cx).is_some_and(|app_call| match &*app_call.op.call {
        Call::Api { subject, .. } => subject.contains(".CONSUMER.DELETE."),
        _ => false,
    })
}

pub(super) fn sourcing<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    origin: &'a str,
    source: &StreamSource,
    kind: SourcingKind,
    what: &'a SourcingNote,
) -> Option<Template<'a>> {
    let name = cx.stream(stream);
    let from = Word::Code(origin);
    let missed = || cx.view(stream).map_or(0, |it| cx.world().missed_from(&it.key(), source));
    match what {
        SourcingNote::Following { .. } if missed() > 0 => {
            let messages = Word::Some("", missed());
            tell!(
                Topic::CopyingContinues,
                "{} connects to {} but has missed {}",
                name,
                from,
                messages
            )
        }
        SourcingNote::Following { after: 0, .. } => {
            tell!(Topic::CopyingBegins, "{} connects to {}", name, from)
        }
        SourcingNote::Following { after, .. } => tell!(
            Topic::CopyingContinues,
            "{} connects to {} and continues after message {}",
            name,
            from,
            Word::Number(*after)
        ),
        SourcingNote::Accepted { seq, shift: shift @ 1.. } => tell!(
            Topic::Copied,
            "{} stores message {} from {} as message {}, because it reuses the numbers that it has dropped",
            name,
            Word::Number(*seq),
            from,
            Word::Number(seq - shift)
        ),
        SourcingNote::Accepted { seq, .. } => {
            let (before, now) = subjects(cx)?;
            let what = Word::Item(now, *seq);
            let remote = remote_copy::arriving(cx, stream);
            if remote
                .as_ref()
                .is_some_and(|it| (1..=MAX_EARLIER_COPIES).contains(&it.earlier.len()))
            {
                let earlier = Word::CopiesBefore(stream);
                return tell!(
                    Topic::Copied,
                    "{} and {} have copied {}",
                    earlier,
                    name,
                    Word::The(now)
                );
            }
            let delay = Word::AfterStored(remote.map(|it| it.delay));
            if kind == SourcingKind::Source && before != now {
                return tell!(
                    Topic::Copied,
                    "{} copies {} from {} as {}{}",
                    name,
                    what,
                    from,
                    Word::Code(now),
                    delay
                );
            }
            tell!(Topic::Copied, "{} copies {} from {}{}", name, what, from, delay)
        }
        SourcingNote::Duplicate { seq } => tell!(
            Topic::CopiedBefore,
            "{} skips message {} from {} because it has already seen that message ID",
            name,
            Word::Number(*seq),
            from
        ),
        SourcingNote::Refused { err_code, description } => {
            // The origin is still starting: the server asks again a moment later.
            let topic = if *err_code == ApiError::CLUSTER_NOT_AVAILABLE.err_code {
                Topic::OriginStarting
            } else {
                Topic::OriginRefuses
            };
            tell!(topic, "{} cannot copy from {}: {}", name, from, Word::Code(description))
        }
        SourcingNote::NotAccepted { seq, error } => tell!(
            Topic::NotCopied,
            "{} rejects message {} from {}: {}",
            name,
            Word::Number(*seq),
            from,
            Word::WhyRejected(error)
        ),
        SourcingNote::NoAnswer | SourcingNote::Stalled => {
            let before = cx.earlier(|event| match server_note(event) {
                Some(Note::Sourcing { stream: of, what, .. }) => {
                    of == stream && matches!(what, SourcingNote::NoAnswer | SourcingNote::Stalled)
                }
                _ => false,
            });
            if before.is_some() {
                return None;
            }
            tell!(Topic::NoContact, "{} has {} with {}", name, Word::Said(NO_CONTACT), from)
        }
        // Without this, messages would arrive and vanish for no visible reason.
        SourcingNote::Lost if let Some(later) = cx.arrived().and_then(Delivery::from_message) => {
            tell!(
                Topic::DeliveryGap,
                "{} gets message {} but discards it, because an earlier one was lost on the way. It asks for a \
                 new consumer that starts at the gap",
                name,
                Word::Number(later.stream_seq)
            )
        }
        SourcingNote::Asked | SourcingNote::Lost | SourcingNote::Ended => None,
    }
}

/// Returns the subject of the message that arrived in this step, and the one it is stored under.
fn subjects<'a>(cx: &Context<'a>) -> Option<(&'a str, &'a str)> {
    let stored = cx.step.events().find_map(|event| match &event.kind {
        EventKind::Note(world::Note::Server(Note::Stored { subject, .. })) => Some(&**subject),
        EventKind::Sent { frame, .. } => frame.copied_subject(),
        _ => None,
    });
    let arrived = &cx.arrived()?.subject;
    Some((arrived, stored.unwrap_or(arrived)))
}
