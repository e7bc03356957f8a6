//! Stories about the notes of applications: their calls, their work, and the meaning for them.

use crate::events::routine::is_retry;
use windtunnel_console::TRACES;
use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::client::{
    Answer, Behaviour, Call, Delivery, KvAppEvent, Note, Outcome, Task, kv, object,
};
use windtunnel_engine::kernel::{CloseReason, EventKind, ProcId, Span};
use windtunnel_engine::nats::Message;
use windtunnel_engine::world::{self, Role};

use super::call::{AppCall, is_routine};
use super::key_change::KeyChange;
use super::words::Word;
use super::{Context, Template, call_result, template, warning};

pub(super) fn of_note<'a>(cx: &Context<'a>, note: &'a Note) -> Option<Template<'a>> {
    let me = Word::Me;
    let by = cx.event.place;
    match note {
        Note::OpStarted { op, call } => {
            let app_call = AppCall::by(cx, by, *op)?;
            // A call that is refused at once has begun nothing.
            if let Some(Outcome::Invalid(_)) = app_call.op.outcome.as_deref() {
                return None;
            }
            // The whole call has a story; its steps have none.
            if app_call.op.part_of.is_some() || app_call.is_routine(cx, None) {
                return None;
            }
            let client = cx.names().world().client(by)?;
            if let (None, Call::JsPublish { message, .. }) =
                (client.connection().connected_to(), &**call)
                // A publisher that has just started is about to connect.
                && (!app_call.op.own
                    || has_happened_before(cx, |note| matches!(note, Note::Disconnected { .. })))
            {
                let text =
                    "no connection|{} is not connected to any server, so it cannot publish {} yet";
                return warning(86, text, &[me, Word::The(&message.subject)]);
            }
            if is_retry(cx.names().world(), by, *op) {
                return retries(call);
            }
            // Whatever the user does has a caption, if only its exact sentence.
            call_started(call).or_else(|| template(8, "request", &[]).filter(|_| !app_call.op.own))
        }
        Note::OpEnded { op, outcome } => {
            let app_call = AppCall::by(cx, by, *op)?;
            call_result::ended(cx, app_call, outcome)
                .or_else(|| call_result::other(app_call, outcome))
        }
        Note::Retried { op, .. } => retries(&AppCall::by(cx, by, *op)?.op.call),
        Note::Received { op, subject } => receives(cx, AppCall::by(cx, by, *op)?, subject),
        // A refused connection is no story: the client tries one server after the other.
        Note::Disconnected { why, .. } if *why == CloseReason::Refused.describe() => None,
        Note::Disconnected { server, .. } if is_app(cx) => {
            warning(43, "disconnected|{} loses its connection to {}", &[me, Word::Who(*server)])
        }
        Note::Connected { server } if is_app(cx) => reconnects(cx, *server),
        Note::KvAppEvent { event, text } => kv_app_event(cx, *event, text),
        Note::WorkStarted { task, .. } => {
            let words = [me, Word::Task(task), Word::Number(task.deliveries)];
            match task.deliveries {
                0 | 1 => template(62, "{} gets it|{} gets {}", &words),
                2 => {
                    template(90, "{} gets it again|{} gets {}. This is its second delivery", &words)
                }
                3 => {
                    template(90, "{} gets it again|{} gets {}. This is its third delivery", &words)
                }
                _ => {
                    template(90, "{} gets it again|{} gets {}. This is delivery number {}", &words)
                }
            }
        }
        Note::WorkEnded { task, answer } => task_ended(cx, task, answer),
        Note::StillWorking { task } => {
            let text = "still working|{} reports that it is still working on {}. The ack wait starts \
                        again";
            let again = has_happened_before(cx, |note| match note {
                Note::StillWorking { task: other } => other == task,
                _ => false,
            });
            template(if again { 60 } else { 78 }, text, &[me, Word::Task(task)])
        }
        Note::WorkerCrashes { tasks } => {
            let text = "{} crashes|{} crashes while it works on {}";
            warning(93, text, &[me, Word::Task(tasks.first()?)])
        }
        Note::BehaviourChanged { .. } => {
            match cx.names().world().client(by)?.app().map(|program| &**program.behaviour()) {
                Some(Behaviour::Kv(app)) if app.job == Job::Counter && app.running && !app.safe => {
                    let text = "{} changes|{} writes without a check. It loses an update if another \
                                app writes while it thinks";
                    template(56, text, &[me])
                }
                _ => template(56, "{} changes", &[]),
            }
        }
        _ => None,
    }
}

/// Returns whether the event is about an application, not the person at a console.
pub(super) fn is_app(cx: &Context<'_>) -> bool {
    cx.names().spec(cx.event.place).is_some_and(|spec| spec.role != Role::Console)
}

/// Returns whether any application of the same cluster has had such a note before.
fn has_happened_before(cx: &Context<'_>, is: impl Fn(&Note) -> bool) -> bool {
    let is = |event: &world::Event| match &event.kind {
        EventKind::Note(world::Note::Client(note)) => {
            is(note) && cx.names().world().cluster_of(event.place) == Some(cx.cluster())
        }
        _ => false,
    };
    cx.earlier(is).is_some()
}

/// Returns the story of a worker that finishes or gives up a task.
fn task_ended<'a>(cx: &Context<'a>, task: &'a Task, answer: &Answer) -> Option<Template<'a>> {
    let words = [Word::Me, Word::Task(task)];
    match answer {
        Answer::Nak { delay: None | Some(Span::ZERO) } => warning(
            80,
            "NAK|{} cannot do {} now, and sends a NAK: deliver it again at once",
            &words,
        ),
        Answer::Nak { delay: Some(delay) } => {
            let text = "NAK|{} cannot do {} now, and sends a NAK: deliver it again in {}";
            let [me, task] = words;
            warning(80, text, &[me, task, Word::Wait(*delay)])
        }
        Answer::Term { .. } => {
            warning(82, "term|{} answers {} with term: do not deliver this again", &words)
        }
        _ if cx.names().world().is_repeated_at(cx.event.at, &task.stream, task.seq) => {
            let text =
                "repeated|{} finishes {}. That was done before the failover, so it is repeated";
            warning(92, text, &words)
        }
        _ if is_done(cx, task) => {
            warning(92, "done twice|{} finishes {} as well, so it is done twice", &words)
        }
        _ => template(76, "done|{} finishes {} and sends the ack", &words),
    }
}

/// Returns whether a worker has finished this task before. Another JetStream may have the same names and
/// numbers for other messages.
fn is_done(cx: &Context<'_>, task: &Task) -> bool {
    // The worker may have moved since, so the receiver of its ack tells where it was.
    let jetstream = |ended: &world::Event| {
        let next = cx.names().trace().since(ended.id).nth(1);
        cx.names().world().jetstream_of(match next.map(|next| &next.kind) {
            Some(EventKind::Sent { to, .. }) => *to,
            _ => ended.place,
        })
    };
    let found = cx.earlier(|event| match &event.kind {
        EventKind::Note(world::Note::Client(Note::WorkEnded {
            task: other,
            answer: Answer::Ack,
        })) => {
            (other.seq, &other.stream, &other.consumer) == (task.seq, &task.stream, &task.consumer)
                && jetstream(event) == cx.jetstream()
        }
        _ => false,
    });
    found.is_some()
}

/// Returns the story of an application that has a connection again.
fn reconnects<'a>(cx: &Context<'a>, server: ProcId) -> Option<Template<'a>> {
    let by = cx.event.place;
    let last = |is: fn(&Note) -> bool| {
        let found = cx.earlier(|event| match &event.kind {
            EventKind::Note(world::Note::Client(note)) => event.place == by && is(note),
            _ => false,
        });
        found.map(|event| event.id)
    };
    let lost = last(|note| matches!(note, Note::Disconnected { .. }))?;
    let published = last(
        |note| matches!(note, Note::OpStarted { call, .. } if matches!(**call, Call::JsPublish { .. })),
    );
    let has_waited = published > Some(lost);
    if !has_waited && last(|_| true) != Some(lost) {
        return None;
    }
    let world = cx.names().world();
    let words = [Word::Me, Word::Who(server)];
    match (world.home_of(server) == world.home_of(by), has_waited) {
        (false, _) => {
            template(80, "falls back|{} is connected to {} now, in another region", &words)
        }
        // It weighs as much as the warning that it ends.
        (true, true) => {
            template(86, "connected|{} is connected to {} now, and can publish", &words)
        }
        (true, false) => template(44, "connected|{} is connected to {} now", &words),
    }
}

/// Returns the story of a message that reaches a subscriber or a reader of its stream.
fn receives<'a>(cx: &Context<'a>, app_call: AppCall<'a>, subject: &'a str) -> Option<Template<'a>> {
    let me = Word::Me;
    let arrived = cx.step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        cx.names().sent(*sent)?.frame.message()
    });
    let whole = app_call.outermost().op;
    match &*whole.call {
        Call::Kv(op) if op.act == kv::OpKind::Watch && !whole.own => return watched(arrived?),
        Call::Kv(_) | Call::Object(_) => return None,
        _ if subject.starts_with(TRACES) => return None,
        _ => {}
    }
    if subject.starts_with("$JS.EVENT.") {
        return match subject.contains("MAX_DELIVERIES") {
            true => {
                let text = "{} gets it|{} gets a message from the server: the consumer has given up on a \
                            task";
                template(84, text, &[me])
            }
            false => template(30, "{} gets it|{} gets a message from the server about it", &[me]),
        };
    }
    match arrived.and_then(Delivery::of) {
        Some(from) => {
            template(60, "{} gets it|{} gets {}", &[me, Word::Item(subject, from.stream_seq)])
        }
        None => template(60, "{} gets it|{} gets {}", &[me, Word::The(subject)]),
    }
}

/// Returns the story of a publish that is tried again.
fn retries(call: &Call) -> Option<Template<'_>> {
    let Call::JsPublish { message, .. } = call else { return None };
    let text = "{} retries|{} got no ack, so it publishes {} again";
    warning(87, text, &[Word::Me, Word::The(&message.subject)])
}

/// Returns the story of a change of a key that reaches a person who watches it.
fn watched(message: &Message) -> Option<Template<'_>> {
    let words = [Word::Me, Word::Name(&message.subject), Word::Value(&message.payload)];
    match kv::Operation::of(message) {
        kv::Operation::Put => template(83, "{} sees it|The watch of {} reports: {} is {}", &words),
        _ => template(83, "{} sees it|The watch of {} reports: {} is gone", &words),
    }
}

/// Returns the story of a call that begins something.
fn call_started(call: &Call) -> Option<Template<'_>> {
    let me = Word::Me;
    match call {
        Call::Publish { message, count }
        | Call::JsPublish { message, count, .. }
        | Call::JsPublishAll { message, count, .. } => match KeyChange::of_draft(message) {
            Some(change) => change.begins(),
            None => {
                let what = Word::Some(&message.subject, u64::from(*count));
                template(46, "published|{} publishes {}", &[me, what])
            }
        },
        Call::Object(op) => {
            let words = [me, Word::Code(&op.name)];
            match op.act {
                object::OpKind::Put => template(46, "upload|{} uploads {}", &words),
                object::OpKind::Get => template(46, "download|{} downloads {}", &words),
                object::OpKind::Delete => template(46, "delete|{} deletes {}", &words),
                _ => None,
            }
        }
        Call::Kv(op) if op.act == kv::OpKind::Watch => {
            let bucket = Word::Code(&op.bucket);
            match op.keys.first().filter(|keys| *keys != ">") {
                Some(keys) => {
                    template(44, "{} watches|{} watches {} in {}", &[me, Word::Code(keys), bucket])
                }
                None => template(44, "{} watches|{} watches every key of {}", &[me, bucket]),
            }
        }
        Call::Kv(op) => KeyChange::of(op).begins(),
        _ => None,
    }
}

/// Returns the story of an event that matters to an application with a bucket.
fn kv_app_event<'a>(cx: &Context<'a>, turn: KvAppEvent, text: &'a str) -> Option<Template<'a>> {
    let me = Word::Me;
    match turn {
        KvAppEvent::Leads => template(92, "{} leads|{} is the leader now", &[me]),
        // The words are the server's, unless they are about the application.
        KvAppEvent::StepsDown if text.starts_with("it ") => {
            warning(91, "{} steps down|{} is no longer the leader: {}", &[me, Word::Said(text)])
        }
        KvAppEvent::StepsDown => {
            warning(91, "{} steps down|{} was too late, and is no longer the leader", &[me])
        }
        KvAppEvent::Loses => {
            warning(84, "too late|{} was too late, and reads the key again", &[me])
        }
        KvAppEvent::Reloads if is_routine(cx, Some(true)) => None,
        KvAppEvent::Reloads => match (text.split_once(" = "), text.strip_prefix("it has ")) {
            (Some((key, value)), _) => {
                let words = [me, Word::Code(key), Word::Code(value)];
                template(85, "{} gets the change|{} gets the change: {} is {}", &words)
            }
            (_, Some(values)) if values.starts_with("0 ") => {
                template(80, "{} finds nothing|{} finds no key that matches", &[me])
            }
            (_, Some(_)) => template(80, "{} reads|{} has the current values", &[me]),
            _ => template(85, "{} gets the change|{} gets the change: {}", &[me, Word::Said(text)]),
        },
    }
}
