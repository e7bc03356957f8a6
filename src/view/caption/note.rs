//! Sentences for the notes of servers.

use crate::kernel::{EventKind, ProcId};
use crate::server::{self, Frame, LeafOp, Removal, RouteOp};
use crate::view::base::format::count;
use crate::view::base::names::{Cast, GroupOf};
use crate::view::base::traffic_class::Class;
use crate::view::events::traced::Part;
use crate::view::model::Caption;
use crate::view::model::caption_builder::Say;
use crate::world::{Event, Note};

use super::bucket;
use super::{Step, before};

/// Returns the caption for a note of a server, taking into account the other events of its step.
pub(super) fn server(step: Step<'_>, event: &Event, note: &server::Note) -> Caption {
    use server::Note;
    let (cast, me) = (step.cast, event.place);
    let say = Say::about(event.id);
    match note {
        Note::Proposed { group, index, .. } => {
            let say = say.class(Class::Replicate).who(cast, me);
            let say = say.text(", the leader of ").group(cast, group, me).text(", adds ");
            let say = match arrived(step) {
                Some(Told::Subject(subject)) => say.message(&subject),
                Some(Told::Words(words)) => say.text(&words),
                None => say.text("the change"),
            };
            let say = say.text(&format!(" to its log as entry {index}"));
            match receivers(step, group).as_slice() {
                [] => say,
                others => say.text(" and sends it to ").all(cast, others),
            }
        }
        Note::Appended { group, index, .. } => {
            let say = say.class(Class::ReplicateAck).who(cast, me);
            say.text(&format!(" adds entry {index} to its log of "))
                .group(cast, group, me)
                .text(" and tells the leader")
        }
        Note::Committed { group, index, .. } => committed(step, say, me, group, *index),
        Note::Campaigned { group, term } => {
            let say = say.class(Class::Vote).who(cast, me);
            let (before, after) = match has_resigned(cast, event, group) {
                true => (" wants to replace the former leader of ", ""),
                false => (" has not heard from the leader of ", " for too long"),
            };
            say.text(before)
                .group(cast, group, me)
                .text(&format!("{after}, so it asks for votes in term {term}"))
        }
        Note::Voted { group, term, candidate } => say
            .class(Class::Vote)
            .who(cast, me)
            .text(" votes for ")
            .who(cast, *candidate)
            .text(" as the leader of ")
            .group(cast, group, me)
            .text(&format!(
                " in term {term}: this is its only vote in that term, and its own log is no newer"
            )),
        Note::Elected { group, term } => say
            .class(Class::Vote)
            .who(cast, me)
            .text(" has a majority of the votes and leads ")
            .group(cast, group, me)
            .text(&format!(" in term {term}")),
        Note::LostLeadership { group, why, .. } => say
            .class(Class::Vote)
            .fault()
            .who(cast, me)
            .text(" no longer leads ")
            .group(cast, group, me)
            .text(": ")
            .text(why),
        Note::QuorumLost { group } => say
            .fault()
            .who(cast, me)
            .text(" has not heard from a majority of ")
            .group(cast, group, me)
            .text(" for too long, so it cannot commit anything"),
        Note::SnapshotInstalled { group, index } => say
            .class(Class::Replicate)
            .who(cast, me)
            .text(" was too far behind, so it takes a snapshot of ")
            .group(cast, group, me)
            .text(&format!(", up to entry {index} of the log")),
        Note::MembersChanged { group, members } => {
            let say = say.class(Class::Replicate).who(cast, me).text(" now has ");
            let say = say.all(cast, members).text(match members.len() {
                1 => " as the only member of ",
                _ => " as the members of ",
            });
            let majority = members.len() / 2 + 1;
            say.group(cast, group, me)
                .text(&format!(": a majority is {majority} of {}", members.len()))
        }
        Note::StreamCreated { stream } => {
            stream_name(say.who(cast, me).text(" now has a copy of "), cast, me, stream)
        }
        Note::StreamRestored { stream, messages } => {
            let say = say.who(cast, me).text(" restores its copy of ");
            let what = count(*messages, "message");
            stream_name(say, cast, me, stream).text(&format!(" from the backup: {what}"))
        }
        Note::StreamUpdated { stream } => stream_name(
            say.who(cast, me).text(" applies the new configuration of "),
            cast,
            me,
            stream,
        ),
        Note::StreamDeleted { stream } => {
            say.who(cast, me).text(" deletes its copy of ").code(stream)
        }
        Note::CopyRemoved { stream } => {
            let say = say.who(cast, me).text(" removes its copy of ");
            stream_name(say, cast, me, stream).text(", which is on other servers now")
        }
        Note::Stored { stream, seq, subject } => {
            let say = say.class(Class::Publish).who(cast, me).text(" stores ").code(subject);
            let say = stream_name(say.text(&format!(" as sequence {seq} of ")), cast, me, stream);
            bucket::stored(say, cast, me, stream, *seq, subject)
        }
        Note::Duplicate { stream, seq } => {
            let say = say.class(Class::Ack).who(cast, me).text(" recognises the message ID: ");
            stream_name(say, cast, me, stream).text(&format!(
                " already has the message as sequence {seq}, so it is not stored again"
            ))
        }
        Note::MessagesDropped { stream, seq, count: n, replicated } => {
            let say = say.fault().who(cast, me).text(&format!(
                " cannot read sequence {seq} on its disk. It drops that message and all later ones of "
            ));
            let dropped = count(*n, "message");
            stream_name(say, cast, me, stream).text(&match (replicated, n) {
                (true, _) => format!(": {dropped}, which the other servers still have"),
                (false, 1) => format!(": {dropped} is lost"),
                (false, _) => format!(": {dropped} are lost"),
            })
        }
        Note::EntriesDropped { stream, index, count: n } => {
            let say = say.fault().who(cast, me).text(&format!(
                " cannot read entry {index} of its log. It drops {} of ",
                count(*n, "entry")
            ));
            stream_name(say, cast, me, stream).text(", which the leader sends again")
        }
        Note::Staged { stream, batch, number } => {
            let say = say.class(Class::Publish).who(cast, me).text(" holds message ");
            let say = say.text(&format!("{number} of batch ")).code(batch).text(" for ");
            stream_name(say, cast, me, stream).text(" until the batch is complete")
        }
        Note::BatchAbandoned { stream, batch, reason } => {
            let say = say.fault().who(cast, me).text(" gives up batch ").code(batch).text(" of ");
            stream_name(say, cast, me, stream).text(match *reason {
                "timeout" => ": its next message did not come within 10 seconds. None are stored",
                "large" => ": it has too many messages. None are stored",
                "unsupported" => ": a message has a condition that batches lack. None are stored",
                _ => ": a message is missing. None are stored",
            })
        }
        Note::Unwanted { stream, seq } => {
            let say = stream_name(say.class(Class::Ack), cast, me, stream);
            say.text(&format!(
                " has no consumer for the message, so it does not store it. Sequence {seq} stays empty"
            ))
        }
        Note::Consumer { stream, consumer, what } => {
            super::consumer::note(super::consumer::About { cast, me, stream, consumer }, say, what)
        }
        Note::Sourcing { stream, origin, kind, what } => {
            let kind = *kind;
            super::sourcing::note(super::sourcing::About { cast, me, stream, origin, kind }, say, what)
        }
        Note::Rejected { stream, err_code, description } => {
            let say = match bucket::lost(cast, say, event) {
                Ok(say) => say.text(". "),
                Err(say) => say,
            };
            let say = stream_name(say.fault(), cast, me, stream).text(" rejects the message: ");
            say.code(description).text(&format!(" (error {err_code})"))
        }
        Note::Removed { stream, count: n, reason, .. } => {
            let say = say.who(cast, me).text(&format!(" removes {} from ", count(*n, "message")));
            let (are, them) = if *n == 1 { ("it is", "it") } else { ("they are", "them") };
            stream_name(say, cast, me, stream).text(&match reason {
                Removal::Limit => ": a limit is reached".to_owned(),
                Removal::Age => format!(": {are} too old"),
                Removal::Deleted => format!(": a client deleted {them}"),
                Removal::Purged => ": a client purged the stream".to_owned(),
                Removal::Rollup => format!(": a rollup replaces {them}"),
                Removal::Consumed => format!(": {are} no longer needed by any consumer"),
            })
        }
        Note::NoResponders { subject } => say
            .class(Class::ControlReply)
            .who(cast, me)
            .text(" has no subscriber for ")
            .subject(subject)
            .text(" and reports “no responders” at once"),
        Note::Traced { subject, .. } => {
            let say = say.class(Class::Publish).text("From ").who(cast, me);
            let say = say.text(", the trace of ").message(&super::api_name(subject));
            match Part::of(cast, event).filter(|part| !part.is_nowhere()) {
                Some(part) => part.goes_to(cast, say.text(" leads to ")),
                None => say.text(" leads nowhere: no subscriber or stream wants it"),
            }
        }
        Note::Withheld { subject, peer, pattern } => say
            .class(Class::Deliver)
            .who(cast, me)
            .text(" does not send ")
            .code(subject)
            .text(" to ")
            .who(cast, *peer)
            .text(": their leaf link is configured not to carry ")
            .code(pattern),
        Note::LoopFound { peer } => say
            .class(Class::Protocol)
            .fault()
            .who(cast, me)
            .text(" gets its own loop mark back from ")
            .who(cast, *peer)
            .text(": the leaf links form a loop, so it closes this one"),
        Note::ApiHandled { subject, err_code } => {
            let name = super::api_name(subject);
            let say = say.class(Class::Control).who(cast, me);
            match err_code {
                None => say.text(" carries out ").code(&name),
                Some(code) => say.text(" rejects ").code(&name).text(&format!(" (error {code})")),
            }
        }
    }
    .done()
}

/// Returns whether the last leader of a group gave up its leadership before an event, and did not just fall
/// silent.
pub(super) fn has_resigned(cast: Cast<'_>, event: &Event, group: &str) -> bool {
    use server::Note::{Elected, LostLeadership};
    let mut last = before(cast, event.id).filter_map(|event| match &event.kind {
        EventKind::Note(Note::Server(LostLeadership { group: of, .. })) if **of == *group => {
            Some(true)
        }
        EventKind::Note(Note::Server(Elected { group: of, .. })) if **of == *group => Some(false),
        _ => None,
    });
    last.next().unwrap_or(false)
}

/// Adds "n1 has a quorum: entry 7 of the log of ORDERS is committed, and orders.new is stored as sequence
/// 6".
fn committed(step: Step<'_>, say: Say, me: ProcId, group: &str, index: u64) -> Say {
    let cast = step.cast;
    let say = say.class(Class::ReplicateAck).who(cast, me);
    let say = say.text(&format!(" has a quorum: entry {index} of the log of "));
    let say = say.group(cast, group, me);
    let stored = step.server_note(|note| match note {
        server::Note::Stored { stream, seq, subject } => Some((stream, *seq, subject)),
        _ => None,
    });
    match (stored, cast.group(group, me)) {
        (Some((stream, seq, subject)), GroupOf::Stream { .. }) => {
            let say = say.text(" is committed, and ").code(subject);
            let say = say.text(&format!(" is stored as sequence {seq}"));
            bucket::stored(say, cast, me, stream, seq, subject)
        }
        _ => say.text(" is committed"),
    }
}

pub(super) fn stream_name(
    say: Say,
    cast: Cast<'_>,
    member: ProcId,
    stream: &std::sync::Arc<str>,
) -> Say {
    match cast.world().cluster_of(member) {
        Some(cluster) => say.stream(cluster, stream),
        None => say.code(stream),
    }
}

/// The description of a message.
enum Told {
    Subject(String),
    Words(String),
}

/// Returns the message whose arrival began the step.
fn arrived(step: Step<'_>) -> Option<Told> {
    step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        let (_, _, frame) = step.cast.sent(*sent)?;
        match frame {
            Frame::Client(crate::nats::protocol::ClientOp::Pub(message))
            | Frame::Route(RouteOp::Message { message, .. })
            | Frame::Leaf(LeafOp::Message { message, .. }) => {
                Some(match (super::Pull::of(message), super::Answered::of(message)) {
                    (Some(pull), _) => {
                        Told::Words(format!("the request for {}", count(pull.batch, "message")))
                    }
                    (_, Some(answered)) => Told::Words(answered.words()),
                    _ => Told::Subject(super::api_name(&message.subject)),
                })
            }
            _ => None,
        }
    })
}

/// Returns the servers to which a leader sends its new entries in this step.
fn receivers(step: Step<'_>, group: &str) -> Vec<ProcId> {
    let mut receivers: Vec<ProcId> = Vec::new();
    for event in step.events() {
        let EventKind::Sent { to, frame: Frame::Route(RouteOp::Raft(raft)), .. } = &event.kind
        else {
            continue;
        };
        let new = *raft.group == *group && !raft.message.is_heartbeat();
        // Each of them may get several entries.
        if new && !receivers.contains(to) {
            receivers.push(*to);
        }
    }
    receivers
}
