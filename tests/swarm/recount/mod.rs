//! Counts the messages of a storm again, without `world::results`: from the outcomes that the clients report
//! for their calls, and from the contents of the streams. Every message of a storm has a payload of its own.

mod outages;
mod tests;
mod work;

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::kv::KvResult;
use windtunnel_engine::client::{self, Call, CallOutcome};
use windtunnel_engine::nats::api::{Retention, StreamConfig};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::results::{Count, Downtime, Results};
use windtunnel_engine::world::{EventKind, Note, StreamView, World};
use windtunnel_testing::seeds::are_default;

use outages::{Outage, outages};
use work::Work;

/// Whether the streams of a world may have lost what they once stored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PossibleLoss {
    /// No fault can have destroyed promised data.
    Forbidden,
    /// The faults were unrestrained.
    Allowed,
}

/// The counts of a world.
pub(crate) struct Recount {
    /// For each count: the payloads that it includes, and all payloads for which the recount can decide.
    messages: BTreeMap<Count, (BTreeSet<String>, BTreeSet<String>)>,
    /// The streams that existed all the time.
    streams: BTreeSet<String>,
    /// The outages of those streams.
    outages: Vec<Outage>,
}

/// What the clients did and were told.
#[derive(Default)]
struct ClientReports {
    /// The subject of each payload that was sent.
    sent: BTreeMap<String, String>,
    /// The answer for each payload, unless its client crashed or still waits.
    answers: BTreeMap<String, Count>,
    deleted_streams: BTreeSet<String>,
}

fn text(payload: &[u8]) -> String {
    String::from_utf8_lossy(payload).into_owned()
}

fn reports(world: &World) -> ClientReports {
    let mut reports = ClientReports::default();
    let mut calls = BTreeMap::new();
    let mut last_sent = BTreeMap::new();
    let mut last_retry = BTreeMap::new();
    for event in world.sim().trace().iter() {
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. }
                if !message.subject.starts_with("$JS.") =>
            {
                reports.sent.insert(text(&message.payload), message.subject.to_string());
                last_sent.insert(text(&message.payload), event.id);
            }
            EventKind::Note(Note::Client(client::Note::Retried { op, .. })) => {
                last_retry.insert((event.place, *op), event.id);
            }
            EventKind::Note(Note::Client(client::Note::OpStarted { op, call })) => {
                calls.insert((event.place, *op), call);
            }
            EventKind::Note(Note::Client(client::Note::OpEnded { op, outcome })) => {
                let key = (event.place, *op);
                for (payload, answer) in answers(calls[&key], outcome) {
                    // If a retry never leaves the client, the rejection before it is the last word.
                    let is_unsent = last_retry.get(&key) > last_sent.get(&payload);
                    let is_rejected = answer == Count::Unanswered && is_unsent;
                    reports
                        .answers
                        .insert(payload, if is_rejected { Count::Rejected } else { answer });
                }
            }
            EventKind::Note(Note::Server(server::Note::StreamDeleted { stream, .. })) => {
                reports.deleted_streams.insert(stream.to_string());
            }
            _ => {}
        }
    }
    reports
}

/// Returns the payloads of a call, each with the answer that it got.
fn answers(call: &Call, outcome: &CallOutcome) -> Vec<(String, Count)> {
    match (call, outcome) {
        (Call::Kv(op), CallOutcome::Kv(Ok(KvResult::Revision(_)))) => {
            vec![(op.value.clone(), Count::Acknowledged)]
        }
        (Call::Kv(op), CallOutcome::TimedOut { .. }) => {
            vec![(op.value.clone(), Count::Unanswered)]
        }
        (Call::JsPublish { message, count, .. }, _) => {
            let (acks, last) = match outcome {
                CallOutcome::Acked { acks, .. } => (&acks[..], None),
                CallOutcome::TimedOut { replies, .. } => (&replies[..], Some(Count::Unanswered)),
                // The outcome does not say how many acks came before.
                CallOutcome::NoResponders if *count == 1 => (&[][..], Some(Count::Rejected)),
                _ => return Vec::new(),
            };
            let answer = |payload: &[u8]| {
                if payload.starts_with(br#"{"error""#) {
                    Count::Rejected
                } else {
                    Count::Acknowledged
                }
            };
            let all = acks.iter().map(|ack| answer(&ack.payload)).chain(last);
            (1..).map(|n: u32| message.text.replace("{{Count}}", &n.to_string())).zip(all).collect()
        }
        _ => Vec::new(),
    }
}

fn keeps_everything(config: &StreamConfig) -> bool {
    let limits = [config.max_msgs, config.max_bytes, config.max_msgs_per_subject];
    config.retention == Retention::Limits
        && config.max_age().is_none()
        && limits.iter().all(|limit| *limit <= 0)
}

/// The payloads in the streams of a world.
#[derive(Default)]
struct Stored {
    /// Those that any stream has more than once.
    repeated: BTreeSet<String>,
    /// For each one, whether it is in a stream that it was published to.
    has_original: BTreeMap<String, bool>,
}

fn stored(world: &World) -> Stored {
    let mut stored = Stored::default();
    for view in world.streams() {
        let leader = view.best().unwrap().stream;
        // What only a follower holds, no client can read.
        let mut seen = BTreeSet::new();
        for message in leader.store().iter_from(0) {
            if !seen.insert(&message.payload) {
                stored.repeated.insert(text(&message.payload));
            }
            let is_original =
                leader.config().mirror.is_none() && message.header("Nats-Stream-Source").is_none();
            *stored.has_original.entry(text(&message.payload)).or_default() |= is_original;
        }
    }
    stored
}

fn listens(config: &StreamConfig, subject: &str) -> bool {
    config.subjects.iter().any(|own| matches(own, subject))
}

impl Recount {
    /// Counts a world that has recovered.
    pub(crate) fn new(world: &World, loss: PossibleLoss) -> Self {
        let may_have_lost = loss == PossibleLoss::Allowed;
        let reports = reports(world);
        let Stored { repeated, has_original } = stored(world);
        let initial_world = World::new(world.topology().clone()).unwrap();
        let views = initial_world.streams();
        let configs: Vec<_> = views.iter().filter_map(|view| view.config()).collect();
        let lasting =
            || configs.iter().filter(|config| !reports.deleted_streams.contains(&config.name));
        // Several clusters can have a stream for a subject; a client publishes to that of its own.
        let stream_of = |client, subject: &str, deleted_so_far: &BTreeSet<String>| {
            let all = views.iter().filter_map(|view| Some((view.cluster, view.config()?)));
            let all = all.filter(|(_, config)| !deleted_so_far.contains(&config.name));
            let own = all.filter(|(_, config)| listens(config, subject));
            let (_, config) =
                own.min_by_key(|(cluster, _)| Some(*cluster) != world.cluster_of(client))?;
            Some(config.name.clone()).filter(|name| !reports.deleted_streams.contains(name))
        };
        let mut recount = Self {
            messages: BTreeMap::new(),
            streams: lasting().map(|config| config.name.clone()).collect(),
            outages: outages(world, stream_of),
        };
        let is_mirror =
            |view: &StreamView<'_>| view.config().is_some_and(|own| own.mirror.is_some());
        let has_promotion = views
            .iter()
            .filter(|view| is_mirror(view))
            .any(|view| world.stream(view.cluster, view.name).is_none_or(|now| !is_mirror(&now)));
        let work = Work::new(world);
        for (payload, subject) in &reports.sent {
            let own = || configs.iter().filter(|config| listens(config, subject));
            if own().any(|config| reports.deleted_streams.contains(&config.name)) {
                continue;
            }
            let mut record_verdict = |count, is_counted: bool| {
                let (counted, known) = recount.messages.entry(count).or_default();
                counted.extend(is_counted.then(|| payload.clone()));
                known.insert(payload.clone());
            };
            record_verdict(Count::Published, true);
            record_verdict(Count::Unreachable, false);
            if !may_have_lost && reports.deleted_streams.is_empty() {
                // The other properties have shown that every task is done, and that every copy is complete.
                record_verdict(Count::Undone, false);
                record_verdict(Count::Missed, false);
            }
            if !has_promotion {
                for count in Count::FAILOVER {
                    record_verdict(count, false);
                }
            }
            if let Some(is_again) = work.is_delivered_again(payload) {
                record_verdict(Count::DeliveredAgain, is_again);
            }
            record_verdict(Count::DoneTwice, work.is_done_twice(payload));
            let Some(&answer) = reports.answers.get(payload) else { continue };
            for count in [Count::Acknowledged, Count::Rejected, Count::Unanswered] {
                record_verdict(count, count == answer);
            }
            if !own().all(|config| keeps_everything(config)) {
                if !may_have_lost {
                    record_verdict(Count::Lost, false);
                }
                continue;
            }
            let stored = has_original.get(payload).copied();
            record_verdict(Count::Lost, answer == Count::Acknowledged && stored.is_none());
            let anyway = answer == Count::Unanswered && stored == Some(true);
            for (count, is_counted) in
                [(Count::StoredAnyway, anyway), (Count::StoredTwice, repeated.contains(payload))]
            {
                if is_counted || !may_have_lost {
                    record_verdict(count, is_counted);
                }
            }
        }
        recount
    }

    /// Returns the differences from the results, in words.
    pub(crate) fn differences(&self, results: &Results) -> Vec<String> {
        let mut differences = self.outage_differences(results);
        for (count, (counted, known)) in &self.messages {
            let listed: Vec<String> =
                results.entries(*count).map(|entry| text(&entry.message.excerpt)).collect();
            let distinct: BTreeSet<String> = listed.iter().cloned().collect();
            if results.count(*count) != listed.len() as u64 || distinct.len() != listed.len() {
                differences.push(format!("{count:?} is {}, for {listed:?}", results.count(*count)));
            }
            for payload in known.iter().filter(|it| counted.contains(*it) != distinct.contains(*it))
            {
                let only = if counted.contains(payload) { "the recount" } else { "the results" };
                differences.push(format!("{payload} is {count:?} only in {only}"));
            }
        }
        differences
    }

    /// Compares the outages. The results list only the longest ones.
    fn outage_differences(&self, results: &Results) -> Vec<String> {
        let periods = results.periods(Downtime::FailedPublishes);
        let listed = periods.iter().filter(|it| self.streams.contains(&*it.stream));
        let listed: Vec<Outage> = listed
            .map(|it| (it.name().to_owned(), it.stream.to_string(), it.from.at, it.to))
            .collect();
        let shortest = periods.last().map_or(0, |it| it.length().as_nanos());
        let long =
            self.outages.iter().filter(|(.., from, to)| to.since(*from).as_nanos() > shortest);
        let missed = long.filter(|it| !listed.contains(it)).map(|it| (it, "the recount"));
        let extra = listed.iter().filter(|it| !self.outages.contains(it));
        let all = missed.chain(extra.map(|it| (it, "the results")));
        all.map(|(it, only)| format!("{it:?} is an outage only in {only}")).collect()
    }

    /// Returns the number of messages of a count.
    pub(crate) fn count(&self, count: Count) -> usize {
        self.messages.get(&count).map_or(0, |(counted, _)| counted.len())
    }
}

/// Checks that the results of a world agree with a recount, and returns the recount.
pub(crate) fn check(world: &World, loss: PossibleLoss) -> Recount {
    let recount = Recount::new(world, loss);
    let differences = recount.differences(&world.results());
    assert!(differences.is_empty(), "the results are wrong: {differences:?}");
    // The inspector shows each application's part.
    let results = world.results();
    for count in [Count::Published, Count::Acknowledged, Count::Rejected, Count::Unanswered] {
        for app in world.apps() {
            let name = world.name(app);
            let own =
                results.entries(count).filter(|it| it.message.client.as_deref() == Some(name));
            assert_eq!(world.count_of(app, count), own.count() as u64, "{count:?} of {name}");
        }
    }
    recount
}

/// Checks that each of these counts occurred in the recounts of many worlds: agreeing on zero proves little.
pub(crate) fn assert_occurred(recounts: &[Recount], counts: &[Count]) {
    let sum = |count| recounts.iter().map(|recount| recount.count(count)).sum::<usize>();
    eprintln!(
        "{} worlds recounted: {:?}",
        recounts.len(),
        Count::ALL.map(|count| (count, sum(count)))
    );
    let never: Vec<_> = counts.iter().filter(|count| sum(**count) == 0).collect();
    let has_outage = recounts.iter().any(|recount| !recount.outages.is_empty());
    if are_default() {
        assert!(has_outage, "no publish failed");
        assert!(never.is_empty(), "no message was {never:?}");
    }
}
