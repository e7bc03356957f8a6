//! Finds the outages again, afterwards, from the list of each client's publishes and what came of them.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{self, Call};
use windtunnel_engine::kernel::{EventId, ProcId, Span, Time};
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::results::{Downtime, Results};
use windtunnel_engine::world::{EventKind, Note, World};

/// The time after which a client gives up a publish.
const TIMEOUT: Span = Span::secs(5);
/// A client that does not publish for longer than this has stopped trying.
const MAX_PAUSE: Span = Span::secs(10);

/// A client, a stream, and the beginning and the end of an outage.
type Outage = (String, String, Time, Time);

/// A publish, until its client stopped waiting for an answer, or for a connection to send it.
struct Attempt {
    stream: String,
    sent: Time,
    ended: Time,
    /// The event that ended it, which orders those of one instant; none if it timed out.
    end: Option<EventId>,
    /// True if the stream answered, with an ack or an error.
    is_answered: bool,
}

impl Attempt {
    fn new(stream: String, sent: Time, ended: Time) -> Self {
        Self { stream, sent, ended, end: None, is_answered: false }
    }
}

/// Returns the differences from the results, in words. The results list only the longest outages.
pub(super) fn differences(world: &World, results: &Results) -> Vec<String> {
    let (streams, outages) = of_lasting_streams(world);
    let periods = results.periods(Downtime::FailedPublishes);
    let mut listed: Vec<Outage> = Vec::new();
    for period in periods {
        if let Some(stream) = period.stream.as_ref().and_then(|it| streams.get(&*it.name)) {
            listed.push((period.name().to_owned(), stream.clone(), period.from.at, period.to));
        }
    }
    let shortest = periods.last().map_or(Span::ZERO, |it| it.length());
    let long = outages.iter().filter(|(.., from, to)| to.since(*from) > shortest);
    let missed = long.filter(|it| !listed.contains(it)).map(|it| (it, "the recount"));
    let extra = listed.iter().filter(|it| !outages.contains(it)).map(|it| (it, "the results"));
    missed.chain(extra).map(|(it, only)| format!("{it:?} is an outage only in {only}")).collect()
}

pub(super) fn has_outage(world: &World) -> bool {
    !of_lasting_streams(world).1.is_empty()
}

/// Returns the streams of a world's setup that were never deleted, and their outages.
fn of_lasting_streams(world: &World) -> (BTreeSet<String>, Vec<Outage>) {
    let initial_world = World::new(world.topology().clone()).unwrap();
    let views = initial_world.streams();
    let mut lasting: BTreeSet<String> = views.iter().map(|view| view.name.to_string()).collect();
    for event in world.sim().trace().iter() {
        if let EventKind::Note(Note::Server(server::Note::StreamDeleted { stream, .. })) =
            &event.kind
        {
            lasting.remove(&**stream);
        }
    }
    // Several clusters can have a stream for a subject; a client publishes to that of its own.
    let stream_of = |client, subject: &str, deleted: &BTreeSet<String>| {
        let takers = views.iter().filter(|view| {
            !deleted.contains(&**view.name) && view.subjects().iter().any(|it| matches(it, subject))
        });
        let nearest = takers.min_by_key(|view| Some(view.cluster) != world.cluster_of(client))?;
        lasting.get(&**nearest.name).cloned()
    };
    let outages = outages(world, stream_of);
    (lasting, outages)
}

/// Returns the outages of a world, for the subjects of which `stream_of` knows the stream. It gets the
/// streams that were deleted before the publish.
fn outages(
    world: &World,
    stream_of: impl Fn(ProcId, &str, &BTreeSet<String>) -> Option<String>,
) -> Vec<Outage> {
    let mut tries = BTreeMap::new();
    let mut in_flight = BTreeMap::new();
    let mut deleted = BTreeSet::new();
    for event in world.sim().trace().iter() {
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                if let Some((reply, stream)) =
                    message.reply.clone().zip(stream_of(event.place, &message.subject, &deleted))
                {
                    let attempt = Attempt::new(stream, event.at, event.at + TIMEOUT);
                    // A fault can send a frame twice, and each gets an answer.
                    tries.insert((event.place, reply, event.id), attempt);
                }
            }
            EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. } => {
                in_flight.insert(event.id, message);
            }
            EventKind::Arrived { sent, .. } => {
                let Some(answer) = in_flight.remove(sent) else { continue };
                let key = |sent| (event.place, answer.subject.clone(), sent);
                let mut asked =
                    tries.range_mut(key(EventId(0))..key(event.id)).map(|(_, attempt)| attempt);
                if let Some(attempt) = asked.find(|attempt| event.at < attempt.ended) {
                    attempt.ended = event.at;
                    attempt.end = Some(event.id);
                    attempt.is_answered = answer.status().is_none();
                }
            }
            EventKind::Note(Note::Server(server::Note::StreamDeleted { stream, .. })) => {
                deleted.insert(stream.to_string());
            }
            EventKind::Crashed { .. } => {
                for ((client, ..), attempt) in &mut tries {
                    if *client == event.place && event.at < attempt.ended {
                        attempt.ended = event.at;
                        attempt.end = Some(event.id);
                    }
                }
            }
            _ => {}
        }
    }
    let waits = waits(world, &stream_of);
    let sent = tries.iter().map(|((client, ..), attempt)| (*client, attempt));
    let waited = waits.iter().map(|(client, attempt)| (*client, attempt));
    let mut publishers: BTreeMap<(&str, &str), Vec<&Attempt>> = BTreeMap::new();
    for (client, attempt) in sent.chain(waited).filter(|(_, attempt)| attempt.ended <= world.now())
    {
        publishers.entry((world.name(client), &attempt.stream)).or_default().push(attempt);
    }
    let mut found = Vec::new();
    for ((client, stream), mut tries) in publishers {
        tries.sort_by_key(|attempt| (attempt.ended, attempt.end));
        let times = outage_periods(&tries).into_iter();
        found.extend(times.map(|(from, to)| (client.to_owned(), stream.to_owned(), from, to)));
    }
    found
}

/// Returns the times for which publishes waited for a connection, in the order of their calls.
fn waits(
    world: &World,
    stream_of: &impl Fn(ProcId, &str, &BTreeSet<String>) -> Option<String>,
) -> Vec<(ProcId, Attempt)> {
    let mut connected = BTreeSet::new();
    let mut failed = BTreeSet::new();
    let mut deleted = BTreeSet::new();
    let mut subjects = BTreeMap::new();
    let mut found = Vec::new();
    let mut open: Vec<(ProcId, client::OpId, Attempt)> = Vec::new();
    for event in world.sim().trace().iter() {
        let client = event.place;
        let note =
            if let EventKind::Note(Note::Client(note)) = &event.kind { Some(note) } else { None };
        if let Some(client::Note::OpStarted { op, call }) = note
            && let Call::JsPublish { message, .. } = &**call
        {
            subjects.insert((client, *op), &message.subject);
        }
        let is_gone = matches!(event.kind, EventKind::Crashed { .. } | EventKind::Removed);
        let ends = |own| match note {
            Some(client::Note::Connected { .. }) => true,
            Some(client::Note::OpEnded { op, .. }) => *op == own,
            _ => is_gone,
        };
        for (_, _, attempt) in open.extract_if(.., |(by, op, _)| *by == client && ends(*op)) {
            // A client that has never failed to connect has only just started.
            if failed.contains(&client) {
                found.push((client, Attempt { ended: event.at, end: Some(event.id), ..attempt }));
            }
        }
        match (note, &event.kind) {
            (Some(client::Note::Connected { .. }), _) => {
                connected.insert(client);
            }
            (Some(client::Note::Disconnected { .. }), _) => {
                connected.remove(&client);
                failed.insert(client);
            }
            (Some(client::Note::OpStarted { op, .. } | client::Note::Retried { op, .. }), _)
                if !connected.contains(&client) =>
            {
                let subject = subjects.get(&(client, *op));
                if let Some(stream) =
                    subject.and_then(|subject| stream_of(client, subject, &deleted))
                {
                    open.push((client, *op, Attempt::new(stream, event.at, world.now())));
                }
            }
            (_, EventKind::Note(Note::Server(server::Note::StreamDeleted { stream, .. }))) => {
                deleted.insert(stream.to_string());
            }
            _ if is_gone => {
                connected.remove(&client);
                failed.remove(&client);
            }
            _ => {}
        }
    }
    let lasting = open.into_iter().filter(|(client, ..)| failed.contains(client));
    found.extend(lasting.map(|(client, _, attempt)| (client, attempt)));
    found.retain(|(_, attempt)| attempt.sent < attempt.ended);
    found
}

/// Returns the periods in which one client's attempts got no answer. `tries` are in the order of their ends.
fn outage_periods(tries: &[&Attempt]) -> Vec<(Time, Time)> {
    // The stream was there if it answered another publish meanwhile.
    let shows_outage = |attempt: &Attempt| {
        let meanwhile = |other: &&Attempt| {
            attempt.sent < other.ended && (other.ended, other.end) < (attempt.ended, attempt.end)
        };
        !tries.iter().any(|other| other.is_answered && meanwhile(other))
    };
    let mut relevant = tries.to_vec();
    relevant.retain(|attempt| attempt.is_answered || shows_outage(attempt));
    relevant
        .chunk_by(|attempt, next| !attempt.is_answered && next.sent <= attempt.ended + MAX_PAUSE)
        .filter(|run| !run[0].is_answered)
        .map(|run| {
            let failed = run.iter().filter(|attempt| !attempt.is_answered);
            (failed.map(|attempt| attempt.sent).min().unwrap(), run[run.len() - 1].ended)
        })
        .collect()
}
