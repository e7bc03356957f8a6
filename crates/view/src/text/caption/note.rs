//! Sentences for the notes of servers.

use windtunnel_diagnosis::Tense;
use windtunnel_diagnosis::cause::removal;
use windtunnel_engine::kernel::{EventKind, ProcId};
use windtunnel_engine::server::{self, Frame, GatewayOp, LeafOp, Removal, RemovedMessage, RouteOp};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, Past, RemovalCause};

use super::{HopEvents, bucket};
use crate::base::format::count;
use crate::base::names::SentFrame;
use crate::base::traffic_class::Class;
use crate::events::message_trace::TraceHop;
use crate::model::Caption;
use crate::model::caption_builder::CaptionBuilder;

/// Returns the caption for a note of a server, taking into account the other events of its step.
pub(super) fn server(step: HopEvents<'_>, event: &Event, note: &server::Note) -> Caption {
    use server::Note;
    let past = step.past;
    let me = event.place;
    let out = CaptionBuilder::about(event.id);
    match note {
        Note::Proposed { group, index, .. } => {
            let out = out.class(Class::Replicate).process(past, me);
            let out = out.text(", the leader of ").group(past, group, me).text(", adds ");
            let out = match arrived(step) {
                Some(MessageText::Subject(subject)) => out.message(&subject),
                Some(MessageText::Words(words)) => out.text(&words),
                None => out.text("the change"),
            };
            let out = out.text(&format!(" to its log as entry {index}"));
            match receivers(step, group).as_slice() {
                [] => out,
                others => out.text(" and sends it to ").processes(past, others),
            }
        }
        Note::Appended { group, index, .. } => {
            let out = out.class(Class::ReplicateAck).process(past, me);
            out.text(&format!(" adds entry {index} to its log for "))
                .group(past, group, me)
                .text(" and tells the leader")
        }
        Note::Committed { group, index, .. } => committed(step, out, me, group, *index),
        Note::Campaigned { group, term } => {
            let out = out.class(Class::Vote).process(past, me);
            let (before, after) = if has_resigned(past, event) {
                (" wants to replace the former leader of ", "")
            } else {
                (" has not heard from the leader of ", " for too long")
            };
            out.text(before)
                .group(past, group, me)
                .text(&format!("{after}, so it asks for votes in term {term}"))
        }
        Note::Voted { group, term, candidate } => out
            .class(Class::Vote)
            .process(past, me)
            .text(" votes for ")
            .process(past, *candidate)
            .text(" as the leader of ")
            .group(past, group, me)
            .text(&format!(
                " in term {term}: this is its only vote in that term, and its own log is no newer"
            )),
        Note::Elected { group, term } => out
            .class(Class::Vote)
            .process(past, me)
            .text(" has a majority of the votes and leads ")
            .group(past, group, me)
            .text(&format!(" in term {term}")),
        Note::LostLeadership { group, why, .. } => out
            .class(Class::Vote)
            .fault()
            .process(past, me)
            .text(" no longer leads ")
            .group(past, group, me)
            .text(": ")
            .text(why),
        Note::QuorumLost { group } => out
            .fault()
            .process(past, me)
            .text(" has not heard from a majority of ")
            .group(past, group, me)
            .text(" for too long, so it cannot commit anything"),
        Note::SnapshotInstalled { group, index } => out
            .class(Class::Replicate)
            .process(past, me)
            .text(" was too far behind, so it installs a snapshot of ")
            .group(past, group, me)
            .text(&format!(", up to entry {index} of the log")),
        Note::MembersChanged { group, members } => {
            let out = out.class(Class::Replicate).process(past, me).text(" now has ");
            let out = out.processes(past, members).text(match members.len() {
                1 => " as the only member of ",
                _ => " as the members of ",
            });
            let majority = members.len() / 2 + 1;
            out.group(past, group, me)
                .text(&format!(": a majority is {majority} of {}", members.len()))
        }
        Note::StreamCreated { stream } => {
            stream_name(out.process(past, me).text(" now has a replica of "), past, me, stream)
        }
        Note::StreamRestored { stream, messages } => {
            let out = out.process(past, me).text(" restores its replica of ");
            let what = count(*messages, "message");
            stream_name(out, past, me, stream).text(&format!(" from the backup: {what}"))
        }
        Note::StreamUpdated { stream } => stream_name(
            out.process(past, me).text(" applies the new configuration of "),
            past,
            me,
            stream,
        ),
        Note::StreamDeleted { stream, .. } => {
            out.process(past, me).text(" deletes its replica of ").code(stream)
        }
        Note::Orphaned { stream } => {
            let out = out.fault().process(past, me).text(" deletes ").code(stream);
            out.text(" and all its messages: its new cluster's meta group has no record of it")
        }
        Note::CopyRemoved { stream } => {
            let out = out.process(past, me).text(" removes its replica of ");
            stream_name(out, past, me, stream).text(", which has moved to other servers")
        }
        Note::Stored { stream, seq, subject, publication } => {
            let out = out.class(Class::Publish).process(past, me).text(" stores ").code(subject);
            let out = stream_name(out.text(&format!(" at sequence {seq} of ")), past, me, stream);
            bucket::stored(out, *seq, &publication.message)
        }
        Note::Duplicate { stream, seq } => {
            let out = out.class(Class::Ack).process(past, me).text(" recognises the message ID: ");
            stream_name(out, past, me, stream).text(&format!(
                " already has the message at sequence {seq}, so it is not stored again"
            ))
        }
        Note::MessagesDropped { stream, seq, count: n, replicated } => {
            let out = out.fault().process(past, me).text(&format!(
                " cannot read sequence {seq} on its disk. It drops that message and all later ones of "
            ));
            let dropped = count(*n, "message");
            stream_name(out, past, me, stream).text(&match (replicated, n) {
                (true, _) => format!(": {dropped}, which the other servers still have"),
                (false, 1) => format!(": {dropped} is lost"),
                (false, _) => format!(": {dropped} are lost"),
            })
        }
        Note::EntriesDropped { stream, index, count: n } => {
            let out = out.fault().process(past, me).text(&format!(
                " cannot read entry {index} of its log. It drops {} of ",
                count(*n, "entry")
            ));
            stream_name(out, past, me, stream).text(", which the leader sends again")
        }
        Note::Staged { stream, batch, number } => {
            let out = out.class(Class::Publish).process(past, me).text(" holds message ");
            let out = out.text(&format!("{number} of batch ")).code(batch).text(" for ");
            stream_name(out, past, me, stream).text(" until the batch is complete")
        }
        Note::BatchAbandoned { stream, batch, reason } => {
            let out = out.fault().process(past, me).text(" abandons batch ").code(batch).text(" of ");
            stream_name(out, past, me, stream).text(match *reason {
                "timeout" => ": its next message did not arrive within 10 seconds. None are stored",
                "large" => ": it has too many messages. None are stored",
                "unsupported" => ": a message has a condition that batches do not support. None are stored",
                _ => ": a message is missing. None are stored",
            })
        }
        Note::Unwanted { stream, seq, .. } => {
            let out = stream_name(out.class(Class::Ack), past, me, stream);
            let why = removal::reason(RemovalCause::Unwanted, 1, Tense::Present);
            out.text(&format!(" drops the message {why}. Sequence {seq} stays empty"))
        }
        Note::Consumer { stream, consumer, what } => {
            let about = super::consumer::ConsumerContext { past, event: event.id, me, stream, consumer };
            super::consumer::note(about, out, what)
        }
        Note::Sourcing { stream, origin, kind, what, .. } => {
            let about = super::sourcing::SourcingContext { past, me, stream, origin, kind: *kind };
            super::sourcing::note(about, out, what)
        }
        Note::Rejected { stream, error } => {
            let out = match bucket::lost(past, out, event) {
                Ok(out) => out.text(". "),
                Err(out) => out,
            };
            let out = stream_name(out.fault(), past, me, stream).text(" rejects the message: ");
            out.code(&error.description).text(&format!(" (error {})", error.err_code))
        }
        Note::Removed { stream, count: n, reason, messages, .. } => {
            let out = out.process(past, me).text(&format!(" removes {} from ", count(*n, "message")));
            let out = stream_name(out, past, me, stream);
            match shared_cause(*reason, messages) {
                Some(cause) => out.text(" ").text_with_code(&removal::reason(cause, *n, Tense::Present)),
                None => out,
            }
        }
        Note::NoResponders { subject } => out
            .class(Class::ControlReply)
            .process(past, me)
            .text(" has no subscriber for ")
            .subject(subject)
            .text(" and reports “no responders”"),
        Note::Traced { subject, .. } => {
            let out = out.class(Class::Publish).text("From ").process(past, me);
            let out = out.text(", the trace of ").message(&super::api_name(subject));
            match TraceHop::from_event(past, event).filter(|hop| !hop.is_nowhere()) {
                Some(hop) => hop.describe_receivers(past, out.text(" leads to ")),
                None => out.text(" leads nowhere: no subscriber or stream wants it"),
            }
        }
        Note::Withheld { subject, peer, pattern } => out
            .class(Class::Deliver)
            .process(past, me)
            .text(" does not send ")
            .code(subject)
            .text(" to ")
            .process(past, *peer)
            .text(": their leaf link is configured not to carry ")
            .code(pattern),
        Note::Gateway { cluster, peer, is_up } => out
            .class(Class::Protocol)
            .process(past, me)
            .text(if *is_up { " opens its gateway to " } else { " loses its gateway to " })
            .process(past, *peer)
            .text(&format!(" in {cluster}")),
        Note::JetStreamStopped { clients } => out
            .fault()
            .process(past, me)
            .text(&format!(" stops JetStream and sends INFO with ldm to {}", count(*clients, "client"))),
        Note::LoopFound { peer } => out
            .class(Class::Protocol)
            .fault()
            .process(past, me)
            .text(" gets its own loop detection subject back from ")
            .process(past, *peer)
            .text(": the leaf links form a loop, so it closes this one"),
        Note::ApiHandled { subject, error } => {
            let name = super::api_name(subject);
            let out = out.class(Class::Control).process(past, me);
            match error.as_ref().map(|error| error.err_code) {
                None => out.text(" handles ").code(&name),
                Some(code) => out.text(" rejects ").code(&name).text(&format!(" (error {code})")),
            }
        }
    }
    .build()
}

/// Returns the cause that a note gives for all its removals; none if they differ. A note does not name the
/// retention policy, so every consumed message counts as unneeded.
pub(super) fn shared_cause(reason: Removal, messages: &[RemovedMessage]) -> Option<RemovalCause> {
    let mut causes = messages.iter().map(|message| match reason {
        Removal::Limit | Removal::Age => message.limit.map(RemovalCause::Limit),
        Removal::Rollup => message.replacement.map(RemovalCause::Replaced),
        Removal::Deleted => Some(RemovalCause::Deleted),
        Removal::Purged => Some(RemovalCause::Purged),
        Removal::Consumed => Some(RemovalCause::Unneeded),
    });
    let first = causes.next()?;
    if causes.all(|cause| cause == first) { first } else { None }
}

/// Returns whether the last leader of a group gave up its leadership before an event, and did not just fall
/// silent.
fn has_resigned(past: Past<'_>, event: &Event) -> bool {
    past.circumstance(event.id) == Some(&Circumstance::AfterStepDown)
}

/// Adds "n1 has a quorum. Entry 7 of the log for ORDERS is committed, and orders.new is stored at sequence
/// 6".
fn committed(
    step: HopEvents<'_>,
    out: CaptionBuilder,
    me: ProcId,
    group: &str,
    index: u64,
) -> CaptionBuilder {
    let past = step.past;
    let out = out.class(Class::ReplicateAck).process(past, me);
    let out = out.text(&format!(" has a quorum. Entry {index} of the log for "));
    let out = out.group(past, group, me);
    let stored = step.server_note(|note| match note {
        server::Note::Stored { seq, publication, .. } => Some((*seq, &publication.message)),
        _ => None,
    });
    match (stored, past.group_owner(group)) {
        (Some((seq, message)), Some(owner)) if owner.consumer.is_none() => {
            let out = out.text(" is committed, and ").code(&message.subject);
            let out = out.text(&format!(" is stored at sequence {seq}"));
            bucket::stored(out, seq, message)
        }
        _ => out.text(" is committed"),
    }
}

pub(super) fn stream_name(
    out: CaptionBuilder,
    past: Past<'_>,
    member: ProcId,
    stream: &std::sync::Arc<str>,
) -> CaptionBuilder {
    out.stream(past.cluster_of(member), stream)
}

/// The description of a message.
enum MessageText {
    Subject(String),
    Words(String),
}

/// Returns the message whose arrival began the step.
fn arrived(step: HopEvents<'_>) -> Option<MessageText> {
    step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        let frame = SentFrame::from_event(step.past, *sent)?.frame;
        match frame {
            Frame::Client(windtunnel_engine::nats::protocol::ClientOp::Pub(message))
            | Frame::Route(RouteOp::Message { message, .. })
            | Frame::Gateway(GatewayOp::Message { message, .. })
            | Frame::Leaf(LeafOp::Message { message, .. }) => Some(
                match (super::Pull::from_message(message), super::AckMessage::from_message(message))
                {
                    (Some(pull), _) => MessageText::Words(format!(
                        "the request for {}",
                        count(pull.batch, "message")
                    )),
                    (_, Some(answered)) => MessageText::Words(answered.words()),
                    _ => MessageText::Subject(super::api_name(&message.subject)),
                },
            ),
            _ => None,
        }
    })
}

/// Returns the servers to which a leader sends its new entries in this step.
fn receivers(step: HopEvents<'_>, group: &str) -> Vec<ProcId> {
    let mut receivers: Vec<ProcId> = Vec::new();
    for event in step.events() {
        let EventKind::Sent { to, frame, .. } = &event.kind else { continue };
        let Some(raft) = frame.raft() else { continue };
        let to = match frame {
            Frame::Gateway(GatewayOp::Relayed(relayed)) => relayed.to.unwrap_or(*to),
            _ => *to,
        };
        let has_new_entries = *raft.group == *group && !raft.message.is_heartbeat();
        // A server may get several frames, but is listed once.
        if has_new_entries && !receivers.contains(&to) {
            receivers.push(to);
        }
    }
    receivers
}
