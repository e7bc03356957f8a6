//! Sentences for the notes of servers.

use windtunnel_diagnosis::Tense;
use windtunnel_diagnosis::cause::removal;
use windtunnel_engine::jetstream::sourcing::SourcingKind;
use windtunnel_engine::kernel::{EventKind, ProcId};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::server::{self, Frame, GatewayOp, LeafOp, Removal, RemovedMessage, RouteOp};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, RemovalCause};
use windtunnel_events::api_name::api_name;
use windtunnel_events::message_trace::TraceHop;
use windtunnel_events::pulls_and_acks::{AckMessage, Pull};
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::SentFrame;
use windtunnel_text::count;

use super::{HopEvents, bucket};

/// Returns the caption for a note of a server, taking into account the other events of its step.
pub(crate) fn server(step: HopEvents<'_>, event: &Event, note: &server::Note) -> CaptionBuilder {
    use server::Note;
    let past = step.past;
    let me = event.place;
    let out = CaptionBuilder::about(event.id);
    let cluster = past.cluster_of(me);
    let server = || CaptionBuilder::about(event.id).process(past, me);
    let in_group = |does: &str, group: &str| server().text(does).group(past, group, me);
    let in_stream = |does: &str, stream| server().text(does).stream(cluster, stream);
    match note {
        Note::Proposed { group, index, .. } => {
            let out = in_group(", the leader of ", group).class(Class::Replicate).text(", adds ");
            let out = describe_proposal(step, out);
            let out = out.text(&format!(" to its log as entry {index}"));
            match receivers(step, group).as_slice() {
                [] => out,
                others => out.text(" and sends it to ").processes(past, others),
            }
        }
        Note::Appended { group, index, .. } => {
            in_group(&format!(" adds entry {index} to its log for "), group)
                .class(Class::ReplicateAck)
                .text(" and tells the leader")
        }
        Note::Committed { group, index, .. } => committed(step, out, me, group, *index),
        Note::Campaigned { group, term } => {
            let has_resigned = past.circumstance(event.id) == Some(&Circumstance::AfterStepDown);
            let (before, after) = if has_resigned {
                (" wants to replace the former leader of ", "")
            } else {
                (" has not heard from the leader of ", " for too long")
            };
            in_group(before, group)
                .class(Class::Vote)
                .text(&format!("{after}, so it asks for votes in term {term}"))
        }
        Note::Voted { group, term, candidate } => server()
            .class(Class::Vote)
            .naming(past, " votes for {} as the leader of ", &[*candidate])
            .group(past, group, me)
            .text(&format!(
                " in term {term}: this is its only vote in that term, and its own log is no newer"
            )),
        Note::Elected { group, term } => in_group(" has a majority of the votes and leads ", group)
            .class(Class::Vote)
            .text(&format!(" in term {term}")),
        Note::LostLeadership { group, why, .. } => {
            in_group(" no longer leads ", group).class(Class::Vote).fault().text(": ").text(why)
        }
        Note::QuorumLost { group } => in_group(" has not heard from a majority of ", group)
            .fault()
            .text(" for too long, so it cannot commit anything"),
        Note::SnapshotInstalled { group, index } => {
            in_group(" was too far behind, so it installs a snapshot of ", group)
                .class(Class::Replicate)
                .text(&format!(", up to entry {index} of the log"))
        }
        Note::MembersChanged { group, members } => {
            let out = server().class(Class::Replicate).text(" now has ");
            let out = out.processes(past, members).text(match members.len() {
                1 => " as the only member of ",
                _ => " as the members of ",
            });
            let majority = members.len() / 2 + 1;
            out.group(past, group, me)
                .text(&format!(": a majority is {majority} of {}", members.len()))
        }
        Note::StreamCreated { stream } => in_stream(" now has a replica of ", stream),
        Note::StreamRestored { stream, messages } => in_stream(" restores its replica of ", stream)
            .text(&format!(" from the backup: {}", count(*messages, "message"))),
        Note::StreamUpdated { stream } => in_stream(" applies the new configuration of ", stream),
        Note::StreamDeleted { stream, .. } => {
            server().text(" deletes its replica of ").code(stream)
        }
        Note::Orphaned { stream } => {
            let out = server().fault().text(" deletes ").code(stream);
            out.text(" and all its messages: its new cluster's meta group has no record of it")
        }
        Note::CopyRemoved { stream } => {
            in_stream(" removes its replica of ", stream).text(", which has moved to other servers")
        }
        Note::Stored { stream, seq, subject, publication } => {
            let out = server().class(Class::Publish).text(" stores ").code(subject);
            let out = out.text(&format!(" at sequence {seq} of ")).stream(cluster, stream);
            bucket::stored(out, *seq, &publication.message)
        }
        Note::Duplicate { stream, seq } => in_stream(" recognises the message ID: ", stream)
            .class(Class::Ack)
            .text(&format!(" has already seen it at sequence {seq}, so nothing new is stored")),
        Note::MessagesDropped { stream, seq, count: n, replicated } => {
            let out = server().fault().text(&format!(
                " cannot read sequence {seq} on its disk. It drops that message and all later ones of "
            ));
            let dropped = count(*n, "message");
            out.stream(cluster, stream).text(&match (replicated, n) {
                (true, _) => format!(": {dropped}, which the other servers still have"),
                (false, 1) => format!(": {dropped} is lost"),
                (false, _) => format!(": {dropped} are lost"),
            })
        }
        Note::EntriesDropped { stream, index, count: n } => {
            let out = server().fault().text(&format!(
                " cannot read entry {index} of its log. It drops {} of ",
                count(*n, "entry")
            ));
            out.stream(cluster, stream).text(", which the leader sends again")
        }
        Note::Staged { stream, batch, number } => {
            let out = server().class(Class::Publish).text(" holds message ");
            let out = out.text(&format!("{number} of batch ")).code(batch).text(" for ");
            out.stream(cluster, stream).text(" until the batch is complete")
        }
        Note::BatchAbandoned { stream, batch, reason } => {
            let out = server().fault().text(" abandons batch ").code(batch).text(" of ");
            out.stream(cluster, stream).text(match *reason {
                "timeout" => ": its next message did not arrive within 10 seconds. None are stored",
                "large" => ": it has too many messages. None are stored",
                "unsupported" => {
                    ": a message has a condition that batches do not support. None are stored"
                }
                _ => ": a message is missing. None are stored",
            })
        }
        Note::Unwanted { stream, seq, .. } => {
            let out = out.class(Class::Ack).stream(cluster, stream);
            let why = removal::reason(RemovalCause::Unwanted, 1, Tense::Present);
            out.text(&format!(" drops the message {why}. Sequence {seq} stays empty"))
        }
        Note::Consumer { stream, consumer, what } => {
            super::consumer::note(past, event, stream, consumer, what)
        }
        Note::Sourcing { stream, origin, kind, what, .. } => {
            let behalf = if *kind == SourcingKind::Mirror {
                ", on behalf of mirror "
            } else {
                ", on behalf of "
            };
            let out = in_stream(behalf, stream).text(", ");
            super::sourcing::note(out, origin, *kind, what)
        }
        Note::Rejected { stream, error } => {
            let out = match bucket::lost(past, out, event) {
                Ok(out) => out.text(". "),
                Err(out) => out,
            };
            let out = out.fault().stream(cluster, stream).text(" rejects the message: ");
            out.code(&error.description).text(&format!(" (error {})", error.err_code))
        }
        Note::Removed { stream, count: n, reason, messages, .. } => {
            let out = in_stream(&format!(" removes {} from ", count(*n, "message")), stream);
            match shared_cause(*reason, messages) {
                Some(cause) => {
                    out.text(" ").text_with_code(&removal::reason(cause, *n, Tense::Present))
                }
                None => out,
            }
        }
        Note::NoResponders { subject } => server()
            .class(Class::ControlReply)
            .text(" has no subscriber for ")
            .subject(subject)
            .text(" and reports “no responders”"),
        Note::Traced { subject, .. } => {
            let out = out.class(Class::Publish).text("From ").process(past, me);
            let out = out.text(", the trace of ").message(&api_name(subject));
            match TraceHop::from_event(past, event).filter(|hop| !hop.is_nowhere()) {
                Some(hop) => hop.describe_receivers(past, out.text(" leads to ")),
                None => out.text(" leads nowhere: no subscriber or stream wants it"),
            }
        }
        Note::Withheld { subject, peer, pattern } => server()
            .class(Class::Deliver)
            .text(" does not send ")
            .code(subject)
            .naming(past, " to {}: their leaf link is configured not to carry ", &[*peer])
            .code(pattern),
        Note::Gateway { cluster, peer, is_up } => server()
            .class(Class::Protocol)
            .text(if *is_up { " opens its gateway to " } else { " loses its gateway to " })
            .process(past, *peer)
            .text(&format!(" in {cluster}")),
        Note::JetStreamStopped { clients } => server().fault().text(&format!(
            " stops JetStream and sends INFO with ldm to {}",
            count(*clients, "client")
        )),
        Note::LoopFound { peer } => server()
            .class(Class::Protocol)
            .fault()
            .text(" gets its own loop detection subject back from ")
            .process(past, *peer)
            .text(": the leaf links form a loop, so it closes this one"),
        Note::ApiHandled { subject, error } => {
            let name = api_name(subject);
            let out = server().class(Class::Control);
            match error.as_ref().map(|error| error.err_code) {
                None => out.text(" handles ").code(&name),
                Some(code) => out.text(" rejects ").code(&name).text(&format!(" (error {code})")),
            }
        }
    }
}

/// Returns the cause that a note gives for all its removals; none if they differ. A note does not name the
/// retention policy, so every consumed message counts as unneeded.
pub(crate) fn shared_cause(reason: Removal, messages: &[RemovedMessage]) -> Option<RemovalCause> {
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

/// Adds the message that has arrived in this step, which is what the leader proposes.
fn describe_proposal(step: HopEvents<'_>, out: CaptionBuilder) -> CaptionBuilder {
    let arrived = step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        match SentFrame::from_event(step.past, *sent)?.frame {
            Frame::Client(ClientOp::Pub(message))
            | Frame::Route(RouteOp::Message { message, .. })
            | Frame::Gateway(GatewayOp::Message { message, .. })
            | Frame::Leaf(LeafOp::Message { message, .. }) => Some(message),
            _ => None,
        }
    });
    let Some(message) = arrived else { return out.text("the change") };
    match (Pull::from_message(message), AckMessage::from_message(message)) {
        (Some(pull), _) => out.text("the request for ").text(&count(pull.batch, "message")),
        (_, Some(answered)) => out.text(&answered.full_name()),
        _ => out.message(&api_name(&message.subject)),
    }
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
