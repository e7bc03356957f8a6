//! Sentences for inputs, faults and their ends.

use std::sync::Arc;

use crate::client::{Activity, Answer, Call, Client, Draft, Task};
use crate::console::capitalized;
use crate::jetstream::raft::ElectionBias;
use crate::kernel::{CloseReason, EventKind, Loss, ProcId, Trap};
use crate::server::{Condition, Record};
use crate::view::base::format::{count, link_properties};
use crate::view::base::names::Cast;
use crate::view::model::Caption;
use crate::view::model::caption_builder::{Say, inbox};
use crate::world::bucket::Place;
use crate::world::{Event, Fault, NodeInput};

use super::api_name::api_name;
use super::bucket::{self, Written};

/// Returns the caption for an event that is neither traffic nor a note.
pub(super) fn from_outside(cast: Cast<'_>, event: &Event) -> Caption {
    let say = Say::about(event.id);
    let me = event.place;
    match &event.kind {
        EventKind::Started => say.who(cast, me).text(" starts"),
        EventKind::Crashed { loss } => {
            let say = say.fault().who(cast, me).text(" crashes");
            match (held_at_death(cast, me).as_slice(), loss) {
                ([], Loss::Memory) => say.text(". Everything in its memory is lost"),
                ([], Loss::Disk) => say.text(". Its memory and its disk are lost"),
                ([], Loss::Unsynced) => {
                    say.text(": the power fails. Everything not yet written to its disk is lost")
                }
                ([one], _) => say.text(&format!(
                    " while it works on sequence {} of {}. It has not acknowledged it",
                    one.seq, one.stream
                )),
                ([one, others @ ..], _) => say.text(&format!(
                    " while it works on sequence {} of {} and holds {} more. It has acknowledged none",
                    one.seq,
                    one.stream,
                    others.len()
                )),
            }
        }
        EventKind::Removed => {
            say.who(cast, me).text(" leaves. It closes its connection and does not come back")
        }
        EventKind::Paused => {
            say.fault().who(cast, me).text(" freezes. Its connections stay open, but it does nothing")
        }
        EventKind::Resumed => {
            say.who(cast, me).text(" runs again and handles everything that arrived meanwhile")
        }
        EventKind::LinkCut { peer } => say
            .fault()
            .text("The link between ")
            .who(cast, me)
            .text(" and ")
            .who(cast, *peer)
            .text(" is cut. Both ends notice, and everything on its way is lost"),
        EventKind::LinkBlocked { peer } => say
            .fault()
            .text("Nothing gets from ")
            .who(cast, me)
            .text(" to ")
            .who(cast, *peer)
            .text(" now, and neither side notices"),
        EventKind::LinkHealed { peer } => say
            .text("The link between ")
            .who(cast, me)
            .text(" and ")
            .who(cast, *peer)
            .text(" works again"),
        EventKind::LinkChanged { peer, spec } => {
            let say = say.text("The link between ").who(cast, me).text(" and ").who(cast, *peer);
            say.text(&format!(" now takes {}", link_properties(spec)))
        }
        EventKind::TrapSet { trap: Trap::Lose } => say
            .fault()
            .text("The next ack to or from ")
            .who(cast, me)
            .text(" will get lost"),
        EventKind::TrapSet { trap: Trap::Twice } => {
            say.fault().who(cast, me).text(" will publish its next message twice")
        }
        EventKind::TrapSet { trap: Trap::Crash } => say
            .fault()
            .who(cast, me)
            .text(" will be killed after it appends the next message, before it replies"),
        EventKind::TrapsCleared => {
            say.who(cast, me).text(" will lose no ack and publish nothing twice")
        }
        EventKind::Endless => say
            .fault()
            .text("Messages go round in an endless loop at ")
            .who(cast, me)
            .text(", so time passes: look for streams or apps that send to each other"),
        EventKind::Input(NodeInput::Condition(what)) => return condition(cast, say, me, what).done(),
        EventKind::Input(_) => say.who(cast, me).text(" gets a command"),
        EventKind::Dialled { to, .. } => say.who(cast, me).text(" connects to ").who(cast, *to),
        EventKind::Opened { peer, .. } => {
            say.who(cast, me).text(" is connected to ").who(cast, *peer)
        }
        EventKind::Closed { peer, reason, .. } => {
            let (say, what) = match reason {
                CloseReason::Refused => (say, " cannot connect to "),
                _ => (say.fault(), " loses its connection to "),
            };
            say.who(cast, me).text(what).who(cast, *peer).text(": ").text(reason.describe())
        }
        EventKind::Timer(_) => say.text("A timer of ").who(cast, me).text(" fires"),
        _ => say.text("Something happens at ").who(cast, me),
    }
    .done()
}

/// Describes a change of a server's machine, or of its chances in the next election.
fn condition(cast: Cast<'_>, say: Say, me: ProcId, what: &Condition) -> Say {
    if let Some(fault) = Fault::of_machine("{}", what) {
        let say = if fault.value == 0 { say } else { say.fault() };
        let sentence = capitalized(&fault.sentence());
        let (before, after) = sentence.split_once("{}").unwrap_or((&sentence, ""));
        return say.text(before).who(cast, me).text(after);
    }
    match what {
        Condition::Damage(Some(damage)) => {
            let say = say.fault().text("A bit flips on the disk of ").who(cast, me).text(": ");
            match damage.record {
                Record::Message(seq) => say.text(&format!("sequence {seq} of ")),
                Record::Entry(index) => say.text(&format!("entry {index} in the log of ")),
            }
            .code(&damage.stream)
            .text(" cannot be read there any more")
        }
        Condition::Damage(None) => say.text("The disk of ").who(cast, me).text(" is repaired"),
        Condition::ElectionBias { bias, .. } => say.who(cast, me).text(match bias {
            None => " leaves its next election to chance",
            Some(ElectionBias::First) => " will be the first to campaign at the next election",
            Some(ElectionBias::Last) => " will not be the first to campaign at the next election",
            Some(ElectionBias::Together) => {
                " will campaign with all the others at the next election"
            }
        }),
        _ => say,
    }
}

/// Returns the messages an application was working on when it crashed.
fn held_at_death(cast: Cast<'_>, process: ProcId) -> Vec<Arc<Task>> {
    match cast.world().client(process).and_then(Client::activity) {
        Some(Activity::Crashed { tasks }) => tasks,
        _ => Vec::new(),
    }
}

/// Adds " publishes orders.new", or the effect on a bucket or an object store.
fn publishes(say: Say, message: &Draft) -> Say {
    let header = |name: &str| {
        let found = message.headers.iter().find(|(other, _)| other == name);
        found.map(|(_, value)| value.clone())
    };
    let (subject, payload) = (message.subject.as_str(), message.text.as_bytes());
    match bucket::publishes(say, &Written { subject, header: &header, payload }) {
        Ok(say) => say,
        Err(say) => say.text(" publishes ").code(subject),
    }
}

/// Adds the description of a call, to follow the client's name: " publishes orders.new".
pub fn describe_call(say: Say, call: &Call) -> Say {
    let times = |say: Say, n: u32| {
        if n == 1 { say } else { say.text(&format!(" {}", count(u64::from(n), "time"))) }
    };
    match call {
        Call::Publish { message, count } => times(publishes(say, message), *count),
        Call::JsPublish { message, count, .. } => {
            times(publishes(say, message), *count).text(match Place::of(&message.subject) {
                Some(_) => ", and waits for the ack",
                None => " and waits for the ack",
            })
        }
        Call::JsPublishAll { message, count: n, atomic, .. } => {
            let say = say.text(&format!(" publishes {} on ", count(u64::from(*n), "message")));
            say.code(&message.subject).text(if *atomic {
                " as one batch: the stream stores all of them or none"
            } else {
                " at once and waits for all acks"
            })
        }
        Call::Request { message, .. } => say.text(" sends a request to ").code(&message.subject),
        Call::Api { subject, .. } => say.text(" asks the JetStream API: ").code(&api_name(subject)),
        Call::Subscribe { subject, queue, .. } => {
            let say = match inbox(subject) {
                Some(_) => say.text(" subscribes to its inbox"),
                None => say.text(" subscribes to ").code(subject),
            };
            match queue {
                Some(queue) => say.text(" in queue group ").code(queue),
                None => say,
            }
        }
        Call::Reply { subject, .. } => say.text(" answers requests to ").code(subject),
        Call::Next { stream, consumer, batch, .. } => say
            .text(&format!(" asks for {} from consumer ", count(u64::from(*batch), "message")))
            .code(consumer)
            .text(" of ")
            .code(stream),
        Call::Consume { stream, consumer, .. } => match consumer {
            Some(consumer) => say.text(" reads consumer ").code(consumer).text(" of ").code(stream),
            None => say.text(" reads ").code(stream).text(" through a consumer of its own"),
        },
        Call::Ordered { stream, .. } => {
            say.text(" reads ").code(stream).text(" through an ordered consumer")
        }
        Call::Backup { stream, directory, .. } => {
            let say = say.text(" backs up ").code(stream).text(" to its directory ");
            say.code(directory)
        }
        Call::Restore { directory, .. } => {
            say.text(" restores the backup in its directory ").code(directory)
        }
        Call::Kv(op) => super::kv::describe(say, op),
        Call::Object(op) => super::object::describe(say, op),
        Call::Upload(upload) => super::object::describe_upload(say, upload),
        Call::Answer { answer, .. } => say.text(match answer {
            Answer::Ack => " acknowledges a message",
            Answer::Nak { .. } => " sends a NAK for a message",
            Answer::Term { .. } => " sends a term for a message",
            Answer::InProgress => " reports that it is still working on a message",
        }),
        Call::Flush => say.text(" waits until its server has handled everything it sent"),
        Call::Cancel { op } => say.text(&format!(" ends operation {}", op.0)),
    }
}
