//! Stories about messages in flight: forwarded between servers, late, or lost.

use windtunnel_engine::client::{self, CallOutcome};
use windtunnel_engine::kernel::{EventId, EventKind, ProcState};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{Frame, GatewayOp, LeafOp};
use windtunnel_engine::world::{Event, Note, StreamView};
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::SentFrame;

use super::call::{Prospect, is_routine};
use super::nouns::is_chunk;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic, unanswered};
use crate::reply::{Reply, kind_of_reply};

/// Returns the story of an arrival if the message is forwarded to its stream, or if it has no subscriber.
pub(super) fn arrives<'a>(cx: &Context<'a>, sent: EventId) -> Option<Template<'a>> {
    let frame = cx.names.sent(sent)?.frame;
    let message = frame.message()?;
    if let Frame::Server(_) = frame {
        return comes_late(cx, message);
    }
    // Only the progress of an upload is told.
    if is_chunk(&message.subject) || is_routine(cx, Prospect::Unknown) {
        return None;
    }
    // Nothing follows from it: it has no subscriber, and its publisher expects no reply.
    let is_only_event = cx.step.events().count() == 1;
    if is_only_event && message.reply.is_none() && Class::from_frame(frame) == Class::Publish {
        let has_subject = |it: &StreamView<'_>| {
            it.config()
                .is_some_and(|it| it.subjects.iter().any(|own| matches(own, &message.subject)))
        };
        // Such a stream has no leader, or no link carries the subject to it.
        if cx.names.world().streams().iter().any(has_subject) {
            return tell!(
                Topic::NoSubscriber,
                "No app or stream can be reached on {}, so {} is dropped",
                Word::Code(&message.subject),
                Word::The(&message.subject)
            );
        }
        return tell!(
            Topic::NoSubscriber,
            "No app subscribes to {}, so {} is dropped",
            Word::Code(&message.subject),
            Word::The(&message.subject)
        );
    }
    cx.step.events().find_map(|event| {
        let EventKind::Sent { to, frame, .. } = &event.kind else { return None };
        let (Frame::Gateway(GatewayOp::Message { message, .. })
        | Frame::Leaf(LeafOp::Message { message, .. })) = frame
        else {
            return None;
        };
        if Class::from_frame(frame) != Class::Publish {
            return None;
        }
        let jetstream = cx.world().jetstream_of(*to);
        let mut streams = cx.world().streams().into_iter().filter(|it| it.jetstream == jetstream);
        let view =
            streams.find(|it| it.subjects().iter().any(|own| matches(own, &message.subject)))?;
        let cluster = view.cluster;
        let stream = Word::Plain(cluster, view.name);
        let what = Word::The(&message.subject);
        if cluster == cx.cluster() || view.leader().is_none() {
            return None;
        }
        tell!(
            Topic::PassedToRegion,
            "{} goes to {}, where {} listens on its subject",
            what,
            Word::Cluster(cluster),
            stream
        )
    })
}

/// Returns the story of an ack that arrives after its publisher has given up.
fn comes_late<'a>(cx: &Context<'a>, message: &Message) -> Option<Template<'a>> {
    let client = cx.world().client(cx.event.place)?;
    let Reply::Stored(ack) = kind_of_reply(message) else { return None };
    // An ack that ends a call is not late: it answers the same message, published again.
    let ends_call = |event: &Event| {
        matches!(event.kind, EventKind::Note(Note::Client(client::Note::OpEnded { .. })))
    };
    if cx.step.events().any(ends_call) {
        return None;
    }
    let is_late = client.ops().rev().any(|(_, op)| {
        matches!(op.outcome.as_deref(), Some(CallOutcome::TimedOut { .. }))
            && unanswered::stored(cx, cx.event.place, op)
                .is_some_and(|stored| stored.seq == ack.seq)
    });
    if !is_late {
        return None;
    }
    tell!(Topic::LateAck, "The ack arrives too late: {me} has already given up")
}

/// Returns the story of a lost message, if a client waits for it.
pub(super) fn lost<'a>(cx: &Context<'a>, sent: EventId) -> Option<Template<'a>> {
    let SentFrame { event, to, frame } = cx.names.sent(sent)?;
    let from = event.place;
    let message = frame.message()?;
    let is_from_app = cx.world().client(from).is_some();
    match Class::from_frame(frame) {
        Class::Ack if is_from_app && message.subject.starts_with("$JS.ACK.") => {
            tell!(Topic::AckLost, "The ack from {} is lost in transit", Word::Who(from))
        }
        Class::Publish => {
            tell!(Topic::PublishLost, "{} is lost in transit", Word::The(&message.subject))
        }
        Class::Ack if matches!(kind_of_reply(message), Reply::Stored(_)) => {
            let mut clients = cx.world().clients();
            let waits = clients.any(|(id, state, client)| {
                id == to && state != ProcState::Down && client.open_ops() > 0
            });
            if !waits {
                return None;
            }
            tell!(Topic::AckLost, "The ack to {} is lost in transit", Word::Who(to))
        }
        _ => None,
    }
}

/// Returns the story of a lost packet that TCP sends again.
pub(super) fn late<'a>(cx: &Context<'a>, sent: EventId) -> Option<Template<'a>> {
    let frame = cx.names.sent(sent)?.frame;
    let what = match Class::from_frame(frame) {
        Class::Publish | Class::Deliver => Word::The(&frame.message()?.subject),
        Class::Ack => Word::Said("the ack"),
        _ => return None,
    };
    tell!(Topic::Retransmitted, "A packet is lost. TCP retransmits it, which delays {}", what)
}
