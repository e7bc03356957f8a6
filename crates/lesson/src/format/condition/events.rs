//! The names of the events in the trace that a lesson can wait for.

use windtunnel_engine::client::app_config::Task;
use windtunnel_engine::client::{self, Answer, CallOutcome};
use windtunnel_engine::kernel::{DropReason, EventId, ProcId};
use windtunnel_engine::nats::subject;
use windtunnel_engine::server::{self, ConsumerNote, Redelivery, Removal, SourcingNote};
use windtunnel_engine::world::{Event, EventKind, Note, World};

/// An event a lesson can name.
#[derive(Debug, Clone, Copy)]
pub struct EventName {
    /// The word after `event` in a condition, such as `stored`.
    pub name: &'static str,
    /// Its explanation for authors.
    pub help: &'static str,
}

const fn event(name: &'static str, help: &'static str) -> EventName {
    EventName { name, help }
}

/// All events with a name. `docs/lessons.md` explains each; a test checks this.
pub const EVENTS: &[EventName] = &[
    event("stored", "a server stored a message"),
    event("removed", "a server removed messages"),
    event("duplicate", "a stream recognised a message ID and ignored the duplicate"),
    event("rejected", "a stream rejected a message"),
    event("committed", "a leader knows that a majority has appended a log entry"),
    event("elected", "a server became the leader of a group"),
    event("deposed", "a server stopped being the leader of a group"),
    event("quorum-lost", "a leader lost its majority"),
    event("created", "a server created its replica of a stream"),
    event("deleted", "a server deleted its replica of a stream"),
    event("no-responders", "a request found no subscriber for its subject"),
    event(
        "withheld",
        "a leaf link held back a message because its configuration denies the subject",
    ),
    event("follows", "a mirror or source was connected to its origin"),
    event("copied", "a mirror or source copied a message"),
    event("not-copied", "a mirror or source could not store a message"),
    event("silent", "a mirror or source has heard nothing from its origin for too long"),
    event("consumer-created", "a server created its replica of a consumer"),
    event("consumer-deleted", "a server deleted its replica of a consumer"),
    event("delivered", "a consumer delivered a message for the first time"),
    event("redelivered", "a consumer delivered a message again"),
    event("acked", "a consumer received an ack"),
    event("naked", "a consumer received a nak"),
    event("terminated", "a consumer received a term: it will not deliver that message again"),
    event("in-progress", "a consumer was told that a message is still being processed"),
    event("ack-wait-over", "a consumer's ack wait expired"),
    event("gave-up", "a consumer reached max_deliver for a message and will not deliver it again"),
    event(
        "stalled",
        "a consumer reached max_ack_pending and delivers nothing until an ack arrives",
    ),
    event("took", "a worker started work on a message; filter by `again` for redeliveries"),
    event("finished", "a worker finished a message; filter by ack, nak or term"),
    event("published", "an app got the ack for a message it published"),
    event("answered", "an app got a reply to a request"),
    event("timed-out", "an app got no reply in time"),
    event("ack-lost", "the fault lose-ack dropped an ack"),
    event("retried", "an app published a message again after a missing ack"),
    event("leads", "an app became the leader by creating a key"),
    event("steps-down", "an app stopped being the leader"),
    event("reloads", "an app reloaded its configuration"),
    event("too-late", "an app failed to update a key because another had changed it"),
    event("switched-off", "an app was switched off"),
    event("still-working", "a worker reported that it is still working on a message"),
    event("received", "an app's subscription received a message"),
    event("connected", "an app connected to a server"),
    event("disconnected", "an app lost its connection"),
    event("crashed", "a server or app crashed"),
    event("lame-duck", "a server in lame duck mode stopped JetStream"),
    event("left", "an app was removed"),
    event("started", "a server or app started or restarted"),
    event("paused", "a server or app was paused"),
    event("resumed", "a paused server or app resumed"),
    event("cut", "a link was cut"),
    event("blocked", "a link began to drop everything silently"),
    event("healed", "a link was healed"),
];

/// Returns the number of events of this kind, with all these words, from `from` on.
pub(super) fn count(world: &World, kind: &str, words: &[String], from: EventId) -> u64 {
    let is_wanted = matcher(world, kind, words);
    world.sim().trace().since(from).filter(|event| is_wanted(event)).count() as u64
}

/// Returns a filter for events of this kind, with all these words.
pub(super) fn matcher(world: &World, kind: &str, words: &[String]) -> impl Fn(&Event) -> bool {
    let is_app = |word: &String| world.apps().any(|app| world.name(app) == word);
    let names_an_app = words.iter().any(is_app);
    move |event| {
        let is_kind = match (names_an_app, kind) {
            // The receiver of a message is known only when it arrives.
            (true, "delivered") => starts_work_on_redelivery(event) == Some(false),
            (true, "redelivered") => starts_work_on_redelivery(event) == Some(true),
            _ => name(event) == Some(kind),
        };
        is_kind && has_words(world, event, words)
    }
}

/// Returns whether the message that a worker starts to work on was delivered before; nothing for other
/// events.
fn starts_work_on_redelivery(event: &Event) -> Option<bool> {
    match &event.kind {
        EventKind::Note(Note::Client(client::Note::WorkStarted { task, .. })) => {
            Some(task.deliveries > 1)
        }
        _ => None,
    }
}

/// Returns the name of an event in lessons.
fn name(event: &Event) -> Option<&'static str> {
    Some(match &event.kind {
        EventKind::Note(Note::Server(note)) => match note {
            server::Note::Stored { .. } => "stored",
            server::Note::Removed { .. } => "removed",
            server::Note::Duplicate { .. } => "duplicate",
            server::Note::Rejected { .. } => "rejected",
            server::Note::Committed { .. } => "committed",
            server::Note::Elected { .. } => "elected",
            server::Note::LostLeadership { .. } => "deposed",
            server::Note::QuorumLost { .. } => "quorum-lost",
            server::Note::JetStreamStopped { .. } => "lame-duck",
            server::Note::StreamCreated { .. } => "created",
            server::Note::StreamDeleted { .. } => "deleted",
            server::Note::NoResponders { .. } => "no-responders",
            server::Note::Withheld { .. } => "withheld",
            server::Note::Consumer { what, .. } => return consumer_event_name(what),
            server::Note::Sourcing { what, .. } => match what {
                SourcingNote::Following { .. } => "follows",
                SourcingNote::Accepted { .. } => "copied",
                SourcingNote::NotAccepted { .. } => "not-copied",
                SourcingNote::Stalled | SourcingNote::NoAnswer => "silent",
                _ => return None,
            },
            _ => return None,
        },
        EventKind::Note(Note::Client(note)) => match note {
            client::Note::Connected { .. } => "connected",
            client::Note::Disconnected { .. } => "disconnected",
            client::Note::Received { .. } => "received",
            client::Note::Retried { .. } => "retried",
            client::Note::KvAppEvent(event) => match event {
                client::KvAppEvent::Leads { .. } => "leads",
                client::KvAppEvent::StepsDown(_) => "steps-down",
                client::KvAppEvent::Loaded { .. } | client::KvAppEvent::Changed { .. } => "reloads",
                client::KvAppEvent::Loses(_) => "too-late",
            },
            client::Note::WorkStarted { .. } => "took",
            client::Note::WorkEnded { .. } => "finished",
            client::Note::StillWorking { .. } => "still-working",
            client::Note::BehaviourChanged { behaviour, .. } if !behaviour.is_running() => {
                "switched-off"
            }
            client::Note::OpEnded { outcome, .. } => match &**outcome {
                CallOutcome::Acked { .. } => "published",
                CallOutcome::Replies(_) => "answered",
                CallOutcome::TimedOut { .. } => "timed-out",
                _ => return None,
            },
            _ => return None,
        },
        EventKind::Dropped { reason: DropReason::OneShotFault, .. } => "ack-lost",
        EventKind::Crashed { .. } => "crashed",
        EventKind::Removed => "left",
        EventKind::Started => "started",
        EventKind::Paused => "paused",
        EventKind::Resumed => "resumed",
        EventKind::LinkCut { .. } => "cut",
        EventKind::LinkBlocked { .. } => "blocked",
        EventKind::LinkHealed { .. } => "healed",
        _ => return None,
    })
}

fn consumer_event_name(note: &ConsumerNote) -> Option<&'static str> {
    Some(match note {
        ConsumerNote::Created => "consumer-created",
        ConsumerNote::Deleted => "consumer-deleted",
        ConsumerNote::Delivered(_) => "delivered",
        ConsumerNote::Redelivered { .. } => "redelivered",
        ConsumerNote::Acked { .. } => "acked",
        ConsumerNote::Nak { .. } => "naked",
        ConsumerNote::Terminated { .. } => "terminated",
        ConsumerNote::InProgress { .. } => "in-progress",
        ConsumerNote::AckWaitOver { .. } => "ack-wait-over",
        ConsumerNote::GaveUp { .. } => "gave-up",
        ConsumerNote::Stalled { .. } => "stalled",
        _ => return None,
    })
}

/// Returns whether all words match the event. A word may have alternatives, separated by `|`.
fn has_words(world: &World, event: &Event, words: &[String]) -> bool {
    let fits = |word: &str| is_named(world, event.place, word) || is_about(world, event, word);
    words.iter().all(|word| word.split('|').any(fits))
}

fn is_named(world: &World, process: ProcId, name: &str) -> bool {
    world.name(process) == name || world.short_name(process) == name
}

/// Returns whether a word names something in an event, such as its stream, subject, sequence or reason.
fn is_about(world: &World, event: &Event, word: &str) -> bool {
    let subject_is = |text: &str| text == word || subject::matches(word, text);
    match &event.kind {
        EventKind::Note(Note::Server(note)) => {
            let cluster = world.cluster_of(event.place).and_then(|n| world.topology().cluster(n));
            let stream_is = |stream: &str| {
                let qualified = word.split_once('/').is_some_and(|(place, name)| {
                    name == stream && cluster.is_some_and(|cluster| cluster.name == place)
                });
                stream == word || qualified
            };
            if note.stream().is_some_and(|stream| stream_is(stream)) {
                return true;
            }
            match note {
                server::Note::Stored { seq, subject, .. } => {
                    subject_is(subject) || seq.to_string() == word
                }
                server::Note::Duplicate { seq, .. } => seq.to_string() == word,
                server::Note::Rejected { error, .. } => error.err_code.to_string() == word,
                server::Note::Removed { reason, first_seq, .. } => {
                    removal_name(*reason) == word || first_seq.to_string() == word
                }
                server::Note::NoResponders { subject } | server::Note::Withheld { subject, .. } => {
                    subject_is(subject)
                }
                server::Note::Sourcing { origin, what, .. } => {
                    &**origin == word || what.seq().is_some_and(|seq| seq.to_string() == word)
                }
                server::Note::Consumer { stream, consumer, what } => {
                    stream_is(stream) || &**consumer == word || is_about_delivery(what, word)
                }
                _ => note.group().is_some_and(|group| {
                    let here = (world.jetstream_of(event.place), Some(group));
                    if let Some(stream) =
                        world.streams().iter().find(|it| (it.jetstream, it.group) == here)
                    {
                        return stream_is(stream.name);
                    }
                    match world.consumers().iter().find(|it| (it.jetstream, it.group) == here) {
                        Some(consumer) => **consumer.name == *word,
                        None => **group == *word,
                    }
                }),
            }
        }
        EventKind::Note(Note::Client(note)) => match note {
            client::Note::Received { subject, .. } => subject_is(subject),
            client::Note::StillWorking { task } => is_about_task(task, word),
            client::Note::WorkStarted { task, .. } => {
                is_about_task(task, word) || (word == "again" && task.deliveries > 1)
            }
            client::Note::WorkEnded { task, answer } => {
                is_about_task(task, word) || answer_name(answer) == word
            }
            client::Note::Connected { server } | client::Note::Disconnected { server, .. } => {
                is_named(world, *server, word)
            }
            _ => false,
        },
        EventKind::LinkCut { peer }
        | EventKind::LinkBlocked { peer }
        | EventKind::LinkHealed { peer } => is_named(world, *peer, word),
        _ => false,
    }
}

fn is_about_task(task: &Task, word: &str) -> bool {
    &*task.stream == word
        || &*task.consumer == word
        || task.seq.to_string() == word
        || subject::matches(word, &task.subject)
}

fn answer_name(answer: &Answer) -> &'static str {
    match answer {
        Answer::Ack => "ack",
        Answer::Nak { .. } => "nak",
        Answer::Term { .. } => "term",
        _ => "",
    }
}

fn is_about_delivery(note: &ConsumerNote, word: &str) -> bool {
    let is_reason = |why: Redelivery| match why {
        Redelivery::AckWait => word == "ack-wait",
        Redelivery::Nak => word == "nak",
        Redelivery::Unknown => false,
    };
    if note.seq().is_some_and(|seq| seq.to_string() == word) {
        return true;
    }
    match note {
        ConsumerNote::Delivered(delivery) => subject::matches(word, &delivery.subject),
        ConsumerNote::Redelivered { delivery, why } => {
            is_reason(*why) || subject::matches(word, &delivery.subject)
        }
        _ => false,
    }
}

fn removal_name(reason: Removal) -> &'static str {
    match reason {
        Removal::Limit => "limit",
        Removal::Age => "age",
        Removal::Deleted => "deleted",
        Removal::Purged => "purged",
        Removal::Rollup => "rollup",
        Removal::Consumed => "consumed",
    }
}
