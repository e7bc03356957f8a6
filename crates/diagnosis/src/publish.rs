//! Causes of a publish or a plain request: nothing takes its subject, or the stream answers in a way that
//! the publisher may not expect.

use windtunnel_console::{capitalized, ibytes, nats_line, nearest};
use windtunnel_engine::client::Call;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::{ProcId, ProcState, Span};
use windtunnel_engine::nats::api::{ApiError, Discard, PubAck, Retention, limit};
use windtunnel_engine::nats::subject::{matches, overlaps};
use windtunnel_engine::nats::{LAST_SUBJECT_SEQUENCE, Message};
use windtunnel_engine::world::bucket::Revision;
use windtunnel_engine::world::results::Request;
use windtunnel_engine::world::{StreamView, World};

use super::explanation::{Explanation, Remedy, codes};
use super::stream_ref::StreamRef;

/// What a caller expects, as far as that is known: the frames of a program do not say.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    /// The ack of a stream.
    Ack,
    /// The reply of a service.
    Reply,
    /// One of the two.
    Either,
}

/// A limit at which a stream with `discard: new` refuses messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limit {
    /// Its name in the configuration …
    pub setting: &'static str,
    /// … and in the console.
    flag: &'static str,
    /// Its value: messages or bytes.
    pub value: u64,
}

/// The reason for the answer to a publish, or for the lack of one.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Publish {
    /// No stream has the subject, and no subscriber replies. `new` is a stream that could take it.
    NoTaker {
        subject: String,
        expected: Expected,
        subscriber: Option<String>,
        similar: Option<(StreamRef, Vec<String>)>,
        new: Option<StreamRef>,
    },
    /// The stream is configured to send no acks.
    NoAck { stream: StreamRef },
    /// The stream has reached a limit, and discards new messages.
    Full { stream: StreamRef, limit: Limit },
    /// The message is larger than the stream allows. Sizes are in bytes.
    TooLarge { stream: StreamRef, size: u64, most: u64 },
    /// The subject has another last sequence than the message expects.
    Outdated {
        subject: String,
        expected: u64,
        actual: u64,
        writer: Option<String>,
        is_marker: bool,
    },
    /// The stream has seen the message's ID.
    Duplicate { stream: StreamRef, id: String, seq: u64, window: Span },
    /// A stream with interest retention has no consumer for the subject.
    NoInterest { stream: StreamRef, subject: String },
    /// A stream has answered a request before the service did.
    StreamAnsweredFirst { stream: StreamRef, subject: String },
}

impl Publish {
    pub(super) fn explain(&self) -> Explanation {
        let says = |text: String| Explanation::new(text);
        let about = |stream: &StreamRef| capitalized(&stream.to_string());
        match self {
            Self::NoTaker { subject, expected, subscriber, similar, new } => {
                let first = match (expected, subscriber) {
                    (Expected::Ack, _) => format!("No stream has the subject `{subject}`."),
                    (Expected::Reply, None) => format!("No app subscribes to `{subject}`."),
                    (Expected::Reply, Some(app)) => {
                        format!("{app} subscribes to `{subject}`, but has not replied.")
                    }
                    (Expected::Either, None) => format!(
                        "No stream has the subject `{subject}`, and no app subscribes to it."
                    ),
                    (Expected::Either, Some(app)) => format!(
                        "No stream has the subject `{subject}`. {app} subscribes to it, but has not \
                         replied."
                    ),
                };
                let similar = similar.as_ref().filter(|_| *expected != Expected::Reply);
                let second = similar.map(|(stream, subjects)| {
                    let differs_in_case = subjects
                        .iter()
                        .any(|own| matches(&own.to_lowercase(), &subject.to_lowercase()));
                    let rule = if differs_in_case { " Upper and lower case matter." } else { "" };
                    format!(" {} has {}.{rule}", about(stream), codes(subjects))
                });
                let stream = new.as_ref().filter(|_| *expected != Expected::Reply);
                let service = Remedy {
                    label: "Start a service".to_owned(),
                    line: nats_line(&["reply", subject, "ok"]),
                };
                says(first + &second.unwrap_or_default())
                    .or_try(stream.map(|new| new.create(&[family(subject)])))
                    .or_try((*expected != Expected::Ack && similar.is_none()).then_some(service))
            }
            Self::NoAck { stream } => says(format!(
                "{} stores the message, but has `no_ack`, so it never answers.",
                about(stream)
            ))
            .remedy("Let it send acks", stream.edit("--ack"))
            .clue(stream.info(), "Acknowledgments"),
            Self::Full { stream, limit: Limit { setting, flag, value } } => says(format!(
                "{} has reached its `{setting}` of {value}. With `discard: new`, it refuses \
                 new messages instead of removing old ones.",
                about(stream)
            ))
            .remedy(
                "Double the limit",
                stream.edit(&format!("--{flag}={}", value.saturating_mul(2))),
            )
            .clue(stream.info(), "Discard Policy"),
            Self::TooLarge { stream, size, most } => says(format!(
                "The message has {} with its headers, and the `max_msg_size` of {stream} is {}.",
                ibytes(*size),
                ibytes(*most)
            ))
            .remedy("Raise the limit", stream.edit(&format!("--max-msg-size={size}")))
            .clue(stream.info(), "Maximum Message Size"),
            Self::Outdated { subject, expected, actual, writer, is_marker } => {
                let by = writer
                    .as_ref()
                    .map(|writer| format!(", which {writer} wrote"))
                    .unwrap_or_default();
                says(match expected {
                    0 if *is_marker => format!(
                        "The write expects that `{subject}` has no revision, but its delete marker is \
                         revision {actual}. A create takes care of that."
                    ),
                    0 => format!(
                        "The write expects that `{subject}` does not exist, but it has revision \
                         {actual}{by}."
                    ),
                    _ => format!(
                        "The write expects revision {expected} of `{subject}`, but that has revision \
                         {actual}{by}. Read it again first."
                    ),
                })
            }
            Self::Duplicate { stream, id, seq, window } => says(format!(
                "Nothing new is stored: message {seq} of {stream} had the ID `{id}` too, \
                 within its `duplicate_window` of {window}."
            ))
            .clue(stream.info(), "Duplicate Window"),
            Self::NoInterest { stream, subject } => says(format!(
                "The message is acknowledged, but not kept: {stream} has interest retention, \
                 and no consumer for `{subject}`."
            ))
            .remedy(
                "Add a consumer",
                stream.line(&["consumer", "add", &stream.name, "all", "--pull", "--defaults"]),
            )
            .clue(stream.info(), "Retention"),
            Self::StreamAnsweredFirst { stream, subject } => says(format!(
                "This answer is the ack of {stream}, which has `{subject}` too. The reply of \
                 the service came later. Give the service a subject that no stream has."
            ))
            .clue(stream.info(), "Subjects"),
        }
    }
}

/// Returns the pattern for a subject and its like: `orders.>` for `orders.new`.
fn family(subject: &str) -> String {
    subject.split_once('.').map_or_else(|| subject.to_owned(), |(first, _)| format!("{first}.>"))
}

/// Returns the stream that takes a subject; one of this JetStream if there are several.
pub(super) fn taker<'a>(
    world: &'a World,
    jetstream: usize,
    subject: &str,
) -> Option<StreamView<'a>> {
    let takes = |view: &StreamView<'_>| {
        view.config().is_some_and(|config| config.subjects.iter().any(|own| matches(own, subject)))
    };
    world.streams().into_iter().filter(takes).min_by_key(|view| view.jetstream != jetstream)
}

/// Returns what an application expects of its latest message with a subject.
fn expected_by(world: &World, app: ProcId, subject: &str) -> Expected {
    let mut calls = world.client(app).into_iter().flat_map(|client| client.ops().rev());
    let expected = calls.find_map(|(_, op)| match &*op.call {
        Call::Request { message, .. } if message.subject == subject => Some(Expected::Reply),
        Call::JsPublish { .. } | Call::JsPublishAll { .. } => Some(Expected::Ack),
        _ => None,
    });
    expected.unwrap_or(Expected::Either)
}

/// Returns another running application that subscribes to a subject.
pub(super) fn subscriber(world: &World, app: ProcId, subject: &str) -> Option<ProcId> {
    let mut others =
        world.apps().filter(|other| world.sim().state(*other) != Some(ProcState::Down));
    let subscribes = |other: &ProcId| {
        world
            .traffic_of(*other)
            .is_some_and(|it| it.subscriptions.iter().any(|it| matches(&it.subject, subject)))
    };
    others.find(|other| *other != app && subscribes(other)).or(Some(app).filter(subscribes))
}

/// Explains a message whose subject no stream has, and that has got no answer from anyone else.
pub(super) fn untaken(
    world: &World,
    app: ProcId,
    cluster: usize,
    request: &Request,
) -> Option<Publish> {
    let subject = &*request.message.subject;
    let expected = expected_by(world, app, subject);
    let subscriber = subscriber(world, app, subject);
    let since = |other: ProcId| {
        world.traffic_of(other)?.subscriptions.iter().find(|it| matches(&it.subject, subject))
    };
    // A service has started meanwhile.
    if expected != Expected::Ack
        && subscriber.and_then(since).is_some_and(|it| it.since > request.sent)
    {
        return None;
    }
    Some(no_taker(world, cluster, subject, expected, subscriber))
}

/// Explains a subject that no stream has.
pub(super) fn no_taker(
    world: &World,
    cluster: usize,
    subject: &str,
    expected: Expected,
    subscriber: Option<ProcId>,
) -> Publish {
    let streams = world.streams();
    let subjects =
        |view: &StreamView<'_>| view.config().map(|it| it.subjects.clone()).unwrap_or_default();
    let first = |subject: &str| subject.split('.').next().unwrap_or_default().to_owned();
    let is_similar = |view: &&StreamView<'_>| {
        subjects(view).iter().any(|own| nearest(&first(subject), [&*first(own)]).is_some())
    };
    let similar =
        streams.iter().find(is_similar).map(|view| (StreamRef::of(world, view), subjects(view)));
    let name = first(subject).to_uppercase();
    let is_free = |view: &StreamView<'_>| {
        **view.name != *name && subjects(view).iter().all(|own| !overlaps(own, &family(subject)))
    };
    let is_possible = streams.iter().all(is_free)
        && name.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it));
    Publish::NoTaker {
        subject: subject.to_owned(),
        expected,
        subscriber: subscriber.map(|it| world.name(it).to_owned()),
        similar,
        new: is_possible.then(|| StreamRef::new(world, cluster, &name)),
    }
}

/// Explains the answer of a stream, unless it is a plain ack or says what to change.
pub(super) fn answered(
    world: &World,
    view: &StreamView<'_>,
    request: &Request,
    ack: &PubAck,
) -> Option<Publish> {
    let stream = StreamRef::of(world, view);
    let config = view.config()?;
    let message = &request.message;
    let subject = message.subject.to_string();
    if let Some(error) = &ack.error {
        return refused(world, view, message, error);
    }
    if request.answers.get(1).is_some_and(|(_, second)| !is_ack(second)) {
        return Some(Publish::StreamAnsweredFirst { stream, subject });
    }
    if ack.duplicate {
        let id = message.header(MSG_ID)?.to_owned();
        return Some(Publish::Duplicate {
            stream,
            id,
            seq: ack.seq,
            window: config.duplicate_window()?,
        });
    }
    let consumers = world.consumers_of(view.cluster, view.name);
    let mut replicas = consumers.iter().filter_map(|consumer| consumer.best());
    let is_unwanted = config.retention == Retention::Interest
        && !replicas.any(|it| it.consumer.matches(&subject));
    is_unwanted.then_some(Publish::NoInterest { stream, subject })
}

/// Returns the ack or the error in the answer of a stream; none for any other message.
pub(super) fn ack_in(answer: &Message) -> Option<PubAck> {
    let ack = serde_json::from_slice::<PubAck>(&answer.payload).ok()?;
    (!ack.stream.is_empty() || ack.error.is_some()).then_some(ack)
}

fn is_ack(answer: &Message) -> bool {
    ack_in(answer).is_some()
}

fn refused(
    world: &World,
    view: &StreamView<'_>,
    message: &Message,
    error: &ApiError,
) -> Option<Publish> {
    let stream = StreamRef::of(world, view);
    let replica = view.best()?.stream;
    let config = replica.config();
    let store = replica.store();
    let size = message.size() as u64;
    if error.err_code == ApiError::MESSAGE_TOO_LARGE.err_code {
        let most = limit(config.max_msg_size.into()).filter(|most| size > *most)?;
        return Some(Publish::TooLarge { stream, size, most });
    }
    if error.err_code == ApiError::wrong_last_sequence("").err_code {
        let expected = message.header(LAST_SUBJECT_SEQUENCE)?.trim().parse().ok()?;
        let last = store.last_of(&message.subject).filter(|last| last.seq != expected)?;
        let writer = world.tracked(view, last).and_then(|it| Some(it.client.as_ref()?.to_string()));
        return Some(Publish::Outdated {
            subject: message.subject.to_string(),
            expected,
            actual: last.seq,
            writer,
            is_marker: Revision::of(last).operation != Operation::Put,
        });
    }
    if error.err_code != ApiError::store_failed("").err_code || config.discard != Discard::New {
        return None;
    }
    let per_subject = if config.discard_new_per_subject { config.max_msgs_per_subject } else { 0 };
    let limits = [
        (
            "max_msgs_per_subject",
            "max-msgs-per-subject",
            per_subject,
            store.count_of(&message.subject),
        ),
        ("max_msgs", "max-msgs", config.max_msgs, store.len()),
        ("max_bytes", "max-bytes", config.max_bytes, store.bytes() + replica.size_of(message) - 1),
    ];
    limits.into_iter().find_map(|(setting, flag, most, used)| {
        let value = limit(most).filter(|most| used >= *most)?;
        Some(Publish::Full { stream: stream.clone(), limit: Limit { setting, flag, value } })
    })
}
