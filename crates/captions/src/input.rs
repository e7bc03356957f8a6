//! Sentences for inputs, faults and their ends.

use std::sync::Arc;

use windtunnel_console::{describe_growth, growth_begins_with_name};
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::client::{Answer, Call, Draft, Task};
use windtunnel_engine::jetstream::api::{ConsumerCall, Endpoint};
use windtunnel_engine::jetstream::raft::ElectionBias;
use windtunnel_engine::kernel::{CloseReason, EventKind, Loss, OneShotFault, ProcId};
use windtunnel_engine::server::{Condition, Record};
use windtunnel_engine::world::results::{Circumstance, Past};
use windtunnel_engine::world::{Event, Fault, NodeInput};
use windtunnel_events::api_name::api_name;
use windtunnel_model::caption_builder::{CaptionBuilder, inbox_owner};
use windtunnel_query::format::link_properties;
use windtunnel_text::{capitalized, count};

use super::bucket;

/// Returns the caption for an event that is neither traffic nor a note.
pub(crate) fn fault_or_input(past: Past<'_>, event: &Event) -> CaptionBuilder {
    let out = CaptionBuilder::about(event.id);
    let me = event.place;
    let process = |does: &str| CaptionBuilder::about(event.id).process(past, me).text(does);
    match &event.kind {
        EventKind::Started => process(" starts"),
        EventKind::Crashed { loss } => {
            let out = process(" crashes").fault();
            match (held_at_crash(past, event), loss) {
                ([], Loss::Memory) => out.text(". Everything in its memory is lost"),
                ([], Loss::Disk) => out.text(". Its memory and its disk are lost"),
                ([], Loss::Unsynced) => {
                    out.text(": the power fails. Everything not yet written to its disk is lost")
                }
                ([first, others @ ..], _) => {
                    let task = format!("sequence {} of {}", first.seq, first.stream);
                    out.text(" while working on ").text(&task).text(&match others.len() {
                        0 => ". It has not acknowledged it".to_owned(),
                        n => format!(" and holding {n} more, none of them acknowledged"),
                    })
                }
            }
        }
        EventKind::Removed if past.is_server(me) => process(" is retired"),
        EventKind::Removed => process(" closes its connection and leaves"),
        EventKind::Paused => {
            process(" is paused. Its connections stay open, but it does nothing").fault()
        }
        EventKind::Resumed => {
            process(" resumes and handles everything that arrived in the meantime")
        }
        EventKind::LinkCut { peer } => out
            .fault()
            .naming(past, "The link between {} and {}", &[me, *peer])
            .text(" is cut. Both ends notice, and everything in transit is lost"),
        EventKind::LinkBlocked { peer } => {
            out.fault().naming(past, "Traffic from {} to {} is silently dropped", &[me, *peer])
        }
        EventKind::LinkHealed { peer } => {
            out.naming(past, "The link between {} and {} is restored", &[me, *peer])
        }
        EventKind::LinkChanged { peer, spec } => {
            let out = out.naming(past, "The link between {} and {}", &[me, *peer]);
            out.text(&format!(" now has a latency of {}", link_properties(spec)))
        }
        EventKind::OneShotSet { one_shot: OneShotFault::Lose } => {
            out.fault().naming(past, "The next ack to or from {} will be dropped", &[me])
        }
        EventKind::OneShotSet { one_shot: OneShotFault::Twice } => {
            process(" will publish its next message twice").fault()
        }
        EventKind::OneShotSet { one_shot: OneShotFault::Crash } => {
            process(" will be killed between appending the next message and replying").fault()
        }
        EventKind::OneShotsCleared => process(" has its pending faults cleared"),
        EventKind::Endless => out
            .fault()
            .text("Messages are caught in an endless loop at ")
            .process(past, me)
            .text(". Look for streams or apps that send to each other"),
        EventKind::Input(NodeInput::Condition(what)) => condition(past, out, me, what),
        EventKind::Input(NodeInput::Servers(_)) => process(" gets a new list of servers"),
        EventKind::Input(NodeInput::LameDuck) => process(" gets SIGUSR2: lame duck mode"),
        EventKind::Input(NodeInput::Configure(new)) => {
            let sentence = describe_growth(&new.growth);
            let begins_with_name = growth_begins_with_name(&new.growth);
            out.text(&if begins_with_name { sentence } else { capitalized(&sentence) })
        }
        EventKind::Input(NodeInput::Program(input)) => process(describe_program_input(input)),
        EventKind::Input(_) => process(" gets a command"),
        EventKind::Dialled { to, .. } => out.naming(past, "{} connects to {}", &[me, *to]),
        EventKind::Opened { peer, .. } => out.naming(past, "{} is connected to {}", &[me, *peer]),
        EventKind::Closed { peer, reason, .. } => {
            let (out, what) = match reason {
                CloseReason::Refused => (out, " cannot connect to "),
                _ => (out.fault(), " loses its connection to "),
            };
            out.process(past, me).text(what).process(past, *peer).text(": ").text(reason.describe())
        }
        EventKind::Timer(_) => out.naming(past, "A timer at {} fires", &[me]),
        _ => out.text(super::UNDESCRIBED_EVENT).process(past, me),
    }
}

/// Returns the description of an input for a program, to follow its name.
pub(crate) const fn describe_program_input(input: &ProgramInput) -> &'static str {
    match input {
        ProgramInput::Run { .. } => " runs code",
        ProgramInput::Interrupt => " is interrupted",
        ProgramInput::End { .. } => " ends",
        ProgramInput::Reply(_) => " continues",
    }
}

/// Describes a change of a server's machine, or of its chances in the next election.
fn condition(past: Past<'_>, out: CaptionBuilder, me: ProcId, what: &Condition) -> CaptionBuilder {
    if let Some(fault) = Fault::from_condition("{}", what) {
        let out = if fault.value == 0 { out } else { out.fault() };
        let sentence = capitalized(&fault.sentence());
        let (before, after) = sentence.split_once("{}").unwrap_or((&sentence, ""));
        return out.text(before).process(past, me).text(after);
    }
    match what {
        Condition::Damage(Some(damage)) => {
            let out = out.fault().naming(past, "A bit flips on the disk of {}: ", &[me]);
            match damage.record {
                Record::Message(seq) => out.text(&format!("sequence {seq} of ")),
                Record::Entry(index) => out.text(&format!("entry {index} in the log for ")),
            }
            .code(&damage.stream)
            .text(" can no longer be read there")
        }
        Condition::Damage(None) => out.naming(past, "The disk of {} is repaired", &[me]),
        Condition::HandOver { stream, to } => {
            let out = out.process(past, *to).text(" is asked to take over as the ");
            match stream {
                Some(stream) => out.text("leader of ").code(stream),
                None => out.text("meta leader"),
            }
        }
        Condition::ElectionBias { bias, .. } => out.process(past, me).text(match bias {
            None => " leaves its next election to chance",
            Some(ElectionBias::First) => " will be the first to campaign at the next election",
            Some(ElectionBias::Last) => " will not be the first to campaign at the next election",
            Some(ElectionBias::Together) => {
                " will campaign with all the others at the next election"
            }
        }),
        _ => out,
    }
}

/// Returns the messages an application was working on when it crashed.
fn held_at_crash<'a>(past: Past<'a>, crash: &Event) -> &'a [Arc<Task>] {
    match past.circumstance(crash.id) {
        Some(Circumstance::HeldTasks(tasks)) => tasks,
        _ => &[],
    }
}

/// Adds " publishes orders.new", or the effect on a bucket or an object store.
fn publishes(out: CaptionBuilder, message: &Draft) -> CaptionBuilder {
    let header = |name: &str| {
        let found = message.headers.iter().find(|(other, _)| other == name);
        found.map(|(_, value)| value.as_str())
    };
    let subject = message.subject.as_str();
    bucket::publishes(out, subject, header, message.text.as_bytes())
        .unwrap_or_else(|out| out.text(" publishes ").code(subject))
}

/// Adds the description of a call, to follow the client's name: " publishes orders.new".
pub fn describe_call(out: CaptionBuilder, call: &Call) -> CaptionBuilder {
    let times = |out: CaptionBuilder, n: u32| {
        if n == 1 { out } else { out.text(&format!(" {}", count(u64::from(n), "time"))) }
    };
    match call {
        Call::Publish { message, count } => times(publishes(out, message), *count),
        Call::JsPublish { message, count, .. } => {
            times(publishes(out, message), *count).text(" and waits for the ack")
        }
        Call::Request { message, .. } => out.text(" sends a request to ").code(&message.subject),
        Call::Api { subject, .. } => describe_api_call(out, subject),
        Call::Subscribe { subject, queue, .. } => {
            let out = match inbox_owner(subject) {
                Some(_) => out.text(" subscribes to its inbox"),
                None => out.text(" subscribes to ").code(subject),
            };
            match queue {
                Some(queue) => out.text(" in queue group ").code(queue),
                None => out,
            }
        }
        Call::Reply { subject, .. } => out.text(" replies to requests on ").code(subject),
        Call::Next { stream, consumer, batch, .. } => out
            .text(&format!(" asks for {} from consumer ", count(u64::from(*batch), "message")))
            .code(consumer)
            .text(" of ")
            .code(stream),
        Call::Consume { stream, consumer, .. } => match consumer {
            Some(consumer) => {
                out.text(" reads from consumer ").code(consumer).text(" of ").code(stream)
            }
            None => out.text(" reads ").code(stream).text(" through a consumer of its own"),
        },
        Call::Ordered { stream, .. } => {
            out.text(" reads ").code(stream).text(" through an ordered consumer")
        }
        Call::Backup { stream, directory, .. } => {
            let out = out.text(" backs up ").code(stream).text(" to its directory ");
            out.code(directory)
        }
        Call::Restore { directory, .. } => {
            out.text(" restores the backup from its directory ").code(directory)
        }
        Call::Kv(op) => super::kv::describe(out, op),
        Call::Object(op) => super::object::describe(out, op),
        Call::Upload(upload) => super::object::describe_upload(out, upload),
        Call::Answer { answer, .. } => out.text(match answer {
            Answer::Ack => " acknowledges a message",
            Answer::Nak { .. } => " sends a nak for a message",
            Answer::Term { .. } => " sends a term for a message",
            Answer::InProgress => " reports that it is still working on a message",
        }),
        Call::Flush => out.text(" waits until its server has handled everything it sent"),
        Call::Cancel { op } => out.text(&format!(" ends operation {}", op.0)),
    }
}

/// Adds a request to the JetStream API: a common one in words, any other by its name.
fn describe_api_call(out: CaptionBuilder, subject: &str) -> CaptionBuilder {
    let (request, name) = match Endpoint::parse(subject) {
        Some(Endpoint::StreamInfo(stream)) => (" looks up ", stream),
        Some(Endpoint::StreamCreate(stream)) => (" asks to create ", stream),
        Some(Endpoint::StreamUpdate(stream)) => (" asks to update ", stream),
        Some(Endpoint::StreamDelete(stream)) => (" asks to delete ", stream),
        Some(Endpoint::MsgGet(stream)) => (" asks for a message from ", stream),
        Some(Endpoint::MsgDelete(stream)) => (" asks to delete a message from ", stream),
        Some(Endpoint::Consumer { call: ConsumerCall::Info(name), .. }) => {
            (" looks up the consumer ", name)
        }
        // The same request creates a consumer or updates it.
        Some(Endpoint::Consumer {
            call: ConsumerCall::Create { name: Some(name), .. }, ..
        }) => (" sends the settings for the consumer ", name),
        Some(Endpoint::Consumer { call: ConsumerCall::Delete(name), .. }) => {
            (" asks to delete the consumer ", name)
        }
        _ => return out.text(" calls the JetStream API: ").code(&api_name(subject)),
    };
    out.text(request).code(name)
}
