//! Causes in the history of a message or a key: why it is not here, or here twice.

use windtunnel_console::capitalized;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::{EventId, Span};
use windtunnel_engine::nats::api::{Retention, StreamConfig};
use windtunnel_engine::server::{self, ConsumerNote, Removal};
use windtunnel_engine::world::bucket::{Revision, SubjectKind};
use windtunnel_engine::world::{StreamView, World};

use super::explanation::{Explanation, Found, notes_of};
use super::stream_ref::StreamRef;

/// The message that a request asks for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Wanted {
    /// The one with this sequence.
    Seq(u64),
    /// The last one with this subject, which may be that of a key.
    Subject(String),
}

/// The reason why a stream lacks a message, or has it more than once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// The stream.
    pub stream: StreamRef,
    /// The message.
    pub wanted: Wanted,
    /// The reason.
    pub fate: Fate,
}

/// What has become of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fate {
    /// The stream has not come to its sequence yet.
    NotYet { last: u64 },
    /// The stream does not have it, and the trace does not show that it had.
    NotSeen,
    /// The stream has the key under the subject that it has in another bucket.
    OtherSubject { subject: String },
    /// The stream has removed it; `setting` is the limit or the retention that decided so.
    Removed { reason: Removal, setting: Option<String> },
    /// The newest revision of the key is a marker.
    Marked { revision: u64, marker: Marker, by: Option<String> },
    /// The revision exists, and belongs to this key.
    OfKey { key: String },
    /// Two consumers have got an ack for it. They have the same `group`, or else the first is gone.
    TwoConsumers { first: String, second: String, group: Option<String> },
    /// Its publisher has sent it again; `window` is the duplicate window if the message has an ID.
    SentAgain { seqs: Vec<u64>, by: String, window: Option<Span> },
    /// The stream has copied it more than once.
    CopiedAgain { seqs: Vec<u64> },
}

/// The reason for a marker in place of a key's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Marker {
    /// The value became too old.
    Expiry,
    /// The key was deleted, which keeps its history.
    Delete,
    /// The key was purged, with its history.
    Purge,
}

impl Message {
    pub(super) fn explain(&self) -> Explanation {
        let Self { stream, wanted, fate } = self;
        let says = |text: String| Explanation::new(text);
        let (what, subject) = match wanted {
            Wanted::Seq(seq) => (format!("message {seq}"), None),
            Wanted::Subject(subject) => match SubjectKind::of(subject) {
                Some(SubjectKind::Key { key, .. }) => (format!("the key `{key}`"), Some(subject)),
                _ => (format!("the last message on `{subject}`"), Some(subject)),
            },
        };
        let it = capitalized(&what);
        let put = || stream.publish(subject.filter(|it| !it.contains(['*', '>']))?);
        let numbers =
            |seqs: &[u64]| seqs.iter().map(u64::to_string).collect::<Vec<_>>().join(" and ");
        match fate {
            Fate::NotYet { last } => {
                says(format!("The last sequence of {stream} is {last}, so there is no {what} yet."))
                    .clue(stream.info(), "Last Sequence")
            }
            Fate::NotSeen => {
                says(format!("{it} is not in {stream}, and nothing has removed it lately."))
                    .or_try(put())
            }
            Fate::OtherSubject { subject } => says(format!(
                "{} has {what} under its origin's subject `{subject}`. Read it by the name of \
                 that bucket.",
                capitalized(&stream.to_string())
            )),
            Fate::Removed { reason, setting } => {
                let setting = setting.as_ref().map(|it| format!(" ({it})")).unwrap_or_default();
                let why = match reason {
                    Removal::Limit => "was removed to keep a limit",
                    Removal::Age => "has expired",
                    Removal::Deleted => "was deleted by a request",
                    Removal::Purged => "was removed by a purge",
                    Removal::Rollup => "was replaced by a roll-up",
                    Removal::Consumed => "was removed when no consumer needed it any more",
                };
                says(format!("{it} was in {stream}, and {why}{setting}.")).or_try(put())
            }
            Fate::Marked { revision, marker, by } => {
                let by = by.as_deref().unwrap_or("A request");
                let event = match marker {
                    Marker::Expiry => format!("{it} has expired"),
                    Marker::Delete => format!("{by} has deleted {what}"),
                    Marker::Purge => format!("{by} has purged {what}, with its history"),
                };
                says(format!("{event}. Its revision {revision} is the marker of that."))
                    .or_try(put())
            }
            Fate::OfKey { key } => says(format!(
                "That revision belongs to the key `{key}`. Revisions count across all of {stream}."
            )),
            Fate::TwoConsumers { first, second, group: Some(group) } => says(format!(
                "Both {first} and {second} have delivered this message. The deliver group \
                 `{group}` shares the work only within one consumer."
            )),
            Fate::TwoConsumers { first, second, group: None } => says(format!(
                "{first} got an ack for this message, but that consumer is gone. {second} knew \
                 nothing of that ack, and has delivered the message too."
            )),
            Fate::SentAgain { seqs, by, window: None } => says(format!(
                "This message is stored as {}: {by} sent it more than once. Without a \
                 `{MSG_ID}`, the stream cannot tell.",
                numbers(seqs)
            )),
            Fate::SentAgain { seqs, by, window: Some(window) } => says(format!(
                "This message is stored as {}: when {by} sent it again, the stream no longer \
                 knew its ID. Its `duplicate_window` is {window}.",
                numbers(seqs)
            ))
            .clue(stream.info(), "Duplicate Window"),
            Fate::CopiedAgain { seqs } => says(format!(
                "This message is stored as {}: it came in more than one way, at least once \
                 from a source.",
                numbers(seqs)
            ))
            .clue(stream.info(), "Sources"),
        }
    }
}

/// Explains why a stream lacks a message; none if it has it.
pub(super) fn missing(
    world: &World,
    view: &StreamView<'_>,
    wanted: Wanted,
) -> Option<Found<Message>> {
    let replica = view.best()?.stream;
    let store = replica.store();
    let gone = |seq| {
        let Some((event, reason)) = removal(world, view, seq) else {
            return Found::now(Fate::NotSeen);
        };
        Found {
            cause: Fate::Removed { reason, setting: setting(replica.config(), reason) },
            moment: Some(event),
        }
    };
    let fate = match &wanted {
        Wanted::Seq(seq) if store.get(*seq).is_some() => return None,
        Wanted::Seq(seq) if *seq > store.last_seq() => {
            Found::now(Fate::NotYet { last: store.last_seq() })
        }
        Wanted::Seq(seq) => gone(*seq),
        Wanted::Subject(subject)
            if store.last_of(subject).is_none() && store.pending(subject, 0) > 0 =>
        {
            return None;
        }
        Wanted::Subject(subject) => match store.last_of(subject) {
            Some(last) => {
                let marker = match Revision::of(last).operation {
                    Operation::Put => return None,
                    _ if last.header("Nats-Marker-Reason") == Some("MaxAge") => Marker::Expiry,
                    Operation::Purge => Marker::Purge,
                    _ => Marker::Delete,
                };
                let by =
                    world.tracked(view, last).and_then(|it| Some(it.client.as_ref()?.to_string()));
                Found::now(Fate::Marked { revision: last.seq, marker, by })
            }
            None if let Some(SubjectKind::Key { key, .. }) = SubjectKind::of(subject)
                && let Some((other, _)) = store.subjects(&format!("$KV.*.{key}")).next() =>
            {
                Found::now(Fate::OtherSubject { subject: other.to_string() })
            }
            None => last_stored(world, view, subject).map_or(Found::now(Fate::NotSeen), gone),
        },
    };
    Some(fate.map(|fate| Message { stream: StreamRef::of(world, view), wanted, fate }))
}

fn last_stored(world: &World, view: &StreamView<'_>, wanted: &str) -> Option<u64> {
    notes_of(world, view).find_map(|(_, note)| match note {
        server::Note::Stored { seq, subject, .. } if **subject == *wanted => Some(*seq),
        _ => None,
    })
}

fn removal(world: &World, view: &StreamView<'_>, seq: u64) -> Option<(EventId, Removal)> {
    notes_of(world, view).find_map(|(event, note)| match note {
        server::Note::Removed { reason, messages, .. } => {
            messages.iter().any(|it| it.seq == seq).then_some((event, *reason))
        }
        server::Note::Unwanted { seq: its, .. } if *its == seq => Some((event, Removal::Consumed)),
        _ => None,
    })
}

/// Returns the settings of a stream by which it removes messages for a reason.
fn setting(config: &StreamConfig, reason: Removal) -> Option<String> {
    match reason {
        Removal::Age => config.max_age().map(|age| format!("`max_age` is {age}")),
        Removal::Consumed if config.retention == Retention::Interest => {
            Some("`retention` is `interest`".to_owned())
        }
        Removal::Consumed => Some("`retention` is `workqueue`".to_owned()),
        Removal::Limit => {
            let limits = [
                ("max_msgs", config.max_msgs),
                ("max_msgs_per_subject", config.max_msgs_per_subject),
                ("max_bytes", config.max_bytes),
            ];
            let set = limits.iter().filter(|(_, value)| *value > 0);
            let set: Vec<String> =
                set.map(|(name, value)| format!("`{name}` is {value}")).collect();
            (!set.is_empty()).then(|| set.join(", "))
        }
        Removal::Deleted | Removal::Purged | Removal::Rollup => None,
    }
}

/// Explains why a stream has stored a message under further sequences; none if it has not.
pub(super) fn twice(world: &World, view: &StreamView<'_>, seq: u64) -> Option<Message> {
    let replica = view.best()?.stream;
    let stored = replica.store().get(seq)?;
    let tracked = world.tracked(view, stored)?;
    let own: Vec<_> = tracked.placements_in(view).collect();
    let seqs: Vec<u64> = own.iter().map(|place| place.id.seq).collect();
    let fate = match own.iter().any(|place| place.is_copy) {
        _ if seqs.len() < 2 => return None,
        true => Fate::CopiedAgain { seqs },
        false => Fate::SentAgain {
            seqs,
            by: tracked.client.as_ref()?.to_string(),
            window: stored.header(MSG_ID).and(replica.config().duplicate_window()),
        },
    };
    Some(Message { stream: StreamRef::of(world, view), wanted: Wanted::Seq(seq), fate })
}

/// Explains why a client has not accepted a value that it has asked for by its revision.
pub(super) fn of_other_key(world: &World, view: &StreamView<'_>, seq: u64) -> Option<Message> {
    let stored = view.best()?.stream.store().get(seq)?;
    let SubjectKind::Key { key, .. } = SubjectKind::of(&stored.subject)? else { return None };
    let fate = Fate::OfKey { key: key.to_owned() };
    (Revision::of(stored).operation == Operation::Put).then(|| Message {
        stream: StreamRef::of(world, view),
        wanted: Wanted::Seq(seq),
        fate,
    })
}

/// Explains why a message was processed by two consumers that look like one.
pub(super) fn processed_twice(world: &World, view: &StreamView<'_>, seq: u64) -> Option<Message> {
    let mut acked = notes_of(world, view).filter_map(|(_, note)| match note {
        server::Note::Consumer { consumer, what: ConsumerNote::Acked { seq: its, .. }, .. } => {
            (*its == seq).then_some(consumer)
        }
        _ => None,
    });
    let second = acked.next()?;
    let first = acked.find(|name| *name != second)?;
    let group_of =
        |name| Some(world.consumer(view.cluster, view.name, name)?.config()?.deliver_group.clone());
    let group = group_of(first);
    if group.is_some() && group != group_of(second).filter(|it| !it.is_empty()) {
        return None;
    }
    let fate = Fate::TwoConsumers { first: first.to_string(), second: second.to_string(), group };
    Some(Message { stream: StreamRef::of(world, view), wanted: Wanted::Seq(seq), fate })
}
