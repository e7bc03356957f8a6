//! Sentences for frames that are sent, arrive or get lost.

use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::{DropReason, EventId, EventKind};
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::{Account, Frame, GatewayOp, LeafOp, RouteOp};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, Past};
use windtunnel_events::api_name::api_name;
use windtunnel_events::pulls_and_acks::AckMessage;
use windtunnel_model::Caption;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::SentFrame;

use super::HopEvents;
use super::frames::Receiver;
use super::reply::{Reply, kind_of_reply, reply};

/// Returns the caption for a sent frame: "checkout sends …".
pub(crate) fn sent(past: Past<'_>, event: &Event) -> Caption {
    let EventKind::Sent { to, frame, .. } = &event.kind else { return Caption::default() };
    let class = Class::from_event(past.trace(), event).unwrap_or(Class::Protocol);
    let from = event.place;
    let to = *to;
    let receiver = Receiver { past, to, role: past.circumstance(event.id) };
    let out = CaptionBuilder::about(event.id).class(class).process(past, from);
    match frame {
        Frame::Client(op) => receiver.client_op(out, op),
        Frame::Server(op) => receiver.server_op(out, op),
        Frame::Route(RouteOp::Relayed(relayed)) => {
            out.text(&format!(" passes {} from ", frame_name(frame))).naming(
                past,
                "{} on to {}: a gateway ends at only one server in each cluster",
                &[relayed.from, to],
            )
        }
        Frame::Route(op) => receiver.route_op(out, op),
        Frame::Leaf(op) => receiver.leaf_op(out, op),
        Frame::Gateway(op) => receiver.gateway_op(out, op),
    }
    .build()
}

/// Returns the caption for an arrival by itself: "n2 gets orders.new from n1".
pub(crate) fn arrives(past: Past<'_>, event: &Event, sent: EventId) -> Caption {
    let out = CaptionBuilder::about(event.id);
    let Some(SentFrame { event: sending, frame, .. }) = SentFrame::from_event(past, sent) else {
        return out.process(past, event.place).text(" gets a message").build();
    };
    let class = Class::from_event(past.trace(), sending).unwrap_or(Class::Protocol);
    let from = sending.place;
    let out = out.class(class);
    if let Frame::Server(ServerOp::Msg { message, .. }) = frame {
        return reply(out.process(past, event.place), message).build();
    }
    let out = out.process(past, event.place).text(" gets ");
    let out = match subject(frame) {
        Some(subject) => out.message(&subject),
        None => out.text(&frame_name(frame)),
    };
    out.text(" from ").process(past, from).text(contents(frame)).build()
}

/// Returns the caption for an arrival and the receiver's next action: "n2 routes it to n1, the leader of
/// ORDERS".
pub(crate) fn arrived(step: HopEvents<'_>, event: &Event, sent: EventId) -> Caption {
    let past = step.past;
    let next = step.events().find(|next| {
        matches!(&next.kind, EventKind::Sent { frame, .. }
            if !matches!(frame, Frame::Client(ClientOp::Pong) | Frame::Server(ServerOp::Pong))
                && Class::from_event(past.trace(), next).is_some_and(|c| c != Class::Heartbeat))
    });
    match next {
        // The caption is about the frame that is sent next: the arrival itself is visible.
        Some(next) => Caption { event: Some(event.id), ..self::sent(past, next) },
        None => arrives(past, event, sent),
    }
}

/// Returns the caption for a lost frame: "n2 never gets orders.new from n1: …".
pub(crate) fn lost(past: Past<'_>, event: &Event, sent: EventId, reason: DropReason) -> Caption {
    let out = CaptionBuilder::about(event.id).fault();
    let Some(SentFrame { event: sending, frame, .. }) = SentFrame::from_event(past, sent) else {
        return out.text("A message is lost").build();
    };
    let out = out.process(past, event.place).text(" never gets ");
    let out = match subject(frame) {
        Some(subject) => out.message(&subject),
        None => out.text(&frame_name(frame)),
    };
    out.text(" from ")
        .process(past, sending.place)
        .text(match reason {
            DropReason::LinkCut => ": the link is cut",
            DropReason::OneShotFault => ": an injected fault drops it",
            DropReason::PeerGone
                if past.circumstance(event.id) == Some(&Circumstance::ReceiverDown) =>
            {
                ": it is down"
            }
            DropReason::PeerGone => ": it has closed the connection",
        })
        .build()
}

/// Returns the caption for a retransmission: "A packet is lost and sent again …".
pub(crate) fn retransmission(past: Past<'_>, event: &Event, times: u32) -> Caption {
    let times = if times == 1 { String::new() } else { format!(" {times} times") };
    CaptionBuilder::about(event.id)
        .text("A packet from ")
        .process(past, event.place)
        .text(&format!(" is lost{times}. TCP retransmits it after a delay"))
        .build()
}

/// Returns the subject of a frame that carries a user's message.
fn subject(frame: &Frame) -> Option<String> {
    let (Frame::Client(ClientOp::Pub(message))
    | Frame::Server(ServerOp::Msg { message, .. })
    | Frame::Route(RouteOp::Message { account: Account::Global, message, .. })
    | Frame::Gateway(GatewayOp::Message { message, .. })
    | Frame::Leaf(LeafOp::Message { message, .. })) = frame
    else {
        return None;
    };
    match kind_of_reply(message) {
        Reply::Ordinary if AckMessage::from_message(message).is_none() => {
            Some(api_name(&message.subject))
        }
        _ => None,
    }
}

/// Returns what an answer says, if its name leaves that open.
pub(crate) fn contents(frame: &Frame) -> &'static str {
    let Some(raft) = frame.raft() else { return "" };
    match &raft.message {
        raft::Message::VoteResponse { granted: false, .. } => ": no vote",
        raft::Message::AppendResponse { success: false, .. } => ": the append is rejected",
        _ => "",
    }
}

/// Returns the name of any other frame.
pub(crate) fn frame_name(frame: &Frame) -> String {
    let message = frame.message();
    if let Some(answered) = message.and_then(AckMessage::from_message) {
        return answered.full_name();
    }
    let name = match (frame.raft(), frame) {
        (Some(raft), _) => match &raft.message {
            raft::Message::Append { entries, .. } if entries.is_empty() => "a heartbeat",
            raft::Message::Append { .. } => "a log entry",
            raft::Message::AppendResponse { success: true, .. } => "the confirmation",
            raft::Message::VoteRequest { .. } => "the vote request",
            raft::Message::VoteResponse { granted: true, .. } => "the vote",
            raft::Message::AppendResponse { .. } | raft::Message::VoteResponse { .. } => {
                "the reply"
            }
            raft::Message::InstallSnapshot { .. } => "the snapshot",
        },
        (_, Frame::Client(op)) if message.is_none() => op.verb(),
        (_, Frame::Server(op)) if message.is_none() => op.verb(),
        _ => match message.map(|message| (kind_of_reply(message), &message.subject)) {
            Some((Reply::Stored(_), _)) => "the ack",
            Some((Reply::Refused | Reply::ApiError, _)) => "the error",
            Some((Reply::Ordinary, subject)) if subject.contains(".API.") => "the request",
            Some(_) => "the reply",
            None => "a message",
        },
    };
    name.to_owned()
}
