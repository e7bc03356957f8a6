//! Reads from a frame what it says, where its class of traffic leaves that open.

use windtunnel_engine::jetstream::raft;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::server::Frame;
use windtunnel_events::pulls_and_acks::{AckKind, AckMessage};
use windtunnel_model::PacketMeaning;
use windtunnel_model::traffic_class::{Class, is_error};

/// Returns what a frame of a class says; `None` if the class says it all.
pub(super) fn packet_meaning(frame: &Frame, class: Class) -> Option<PacketMeaning> {
    if let Some(raft) = frame.raft() {
        return match raft.message {
            raft::Message::VoteRequest { .. } => Some(PacketMeaning::VoteRequest),
            raft::Message::VoteResponse { granted: true, .. } => Some(PacketMeaning::VoteGranted),
            raft::Message::VoteResponse { .. } => Some(PacketMeaning::VoteDenied),
            raft::Message::AppendResponse { success: false, .. } => {
                Some(PacketMeaning::AppendRefused)
            }
            _ => None,
        };
    }
    if !matches!(class, Class::Ack | Class::Rejection) {
        return None;
    }
    let message = frame.message()?;
    if let Some(ack) = AckMessage::from_message(message) {
        return Some(match ack.kind {
            AckKind::Ack => PacketMeaning::Ack,
            AckKind::Nak => PacketMeaning::Nak,
            AckKind::Term => PacketMeaning::Term,
            AckKind::InProgress => PacketMeaning::InProgress,
        });
    }
    if is_error(message) {
        return Some(PacketMeaning::Rejected);
    }
    let ack = PubAck::in_answer(message)?;
    Some(if ack.duplicate { PacketMeaning::Duplicate } else { PacketMeaning::Accepted })
}
