//! Counts the messages of a run again, without `world::results`: afterwards, from what clients sent and were
//! answered, and from what they can read once a clone of the world has settled. The servers' notes only say
//! where a message was stored, and which removals were on purpose.
//!
//! Each publish needs a payload of its own, or the header [`SERIAL`]. Consumers must deliver all messages of
//! their stream, to clients of their own JetStream.

mod assets;
mod cases;
mod journal;
mod outages;
mod publishes;
mod reading;
mod verdicts;
mod work;

use std::collections::BTreeMap;

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::results::{Count, Results};
use windtunnel_engine::world::{JetStreamId, World};

use assets::{Assets, StreamIndex};
use journal::{Entry, Journal};
use publishes::Publishes;
use reading::Reading;
use verdicts::{Fate, IN_A_STREAM, Verdict};
use work::Step;

pub(crate) use cases::{Case, Coverage};
pub(crate) use publishes::SERIAL;

/// The history of a run, and the streams of its settled clone.
pub(crate) struct Recount {
    pub(crate) settled: World,
    assets: Assets,
    publishes: Publishes,
    steps: Vec<Step>,
    journal: Journal,
    readings: BTreeMap<StreamIndex, Reading>,
}

/// The least and the most that a count can be.
#[derive(Debug, Clone, Copy, Default)]
struct Bounds {
    min: u64,
    max: u64,
}

impl Bounds {
    fn add(&mut self, verdict: Verdict) {
        self.min += u64::from(verdict == Verdict::Yes);
        self.max += u64::from(verdict != Verdict::No);
    }

    fn contains(self, number: u64) -> bool {
        (self.min..=self.max).contains(&number)
    }
}

/// Checks that the results of a world and of its settled clone agree with a recount, and returns the recount.
pub(crate) fn check(world: &World) -> Recount {
    let recount = Recount::new(world);
    let mut differences = recount.differences(&recount.settled.results());
    differences.extend(recount.differences_by_stream());
    differences.extend(recount.early_misses(&world.results()));
    differences.extend(differences_by_app(&recount.settled));
    assert!(differences.is_empty(), "the results are wrong: {differences:#?}");
    recount
}

/// Like [`check`], for a run whose faults cannot have destroyed promised data.
pub(crate) fn check_harmless(world: &World) -> Recount {
    let recount = check(world);
    let results = recount.settled.results();
    for count in [Count::Lost, Count::LostButCopied, Count::Undone, Count::Missed] {
        assert_eq!(results.count(count), 0, "{count:?}");
    }
    recount
}

/// Compares each application's part of the counts, which the inspector shows, with the results.
fn differences_by_app(world: &World) -> Vec<String> {
    let results = world.results();
    let mut differences = Vec::new();
    for count in [Count::Published, Count::Acknowledged, Count::Rejected, Count::Unanswered] {
        for app in world.apps() {
            let name = world.name(app);
            let own =
                results.entries(count).filter(|it| it.message.client.as_deref() == Some(name));
            if world.count_of(app, count) != own.count() as u64 {
                differences.push(format!("{count:?} of {name} is {}", world.count_of(app, count)));
            }
        }
    }
    differences
}

impl Recount {
    pub(crate) fn new(world: &World) -> Self {
        let settled = reading::settled(world);
        assert_eq!(settled.sim().trace().first(), EventId(0), "the trace has forgotten events");
        let assets = Assets::new(&settled);
        let publishes = Publishes::new(&settled, &assets);
        Self {
            steps: work::steps(&settled, &assets, &publishes),
            journal: Journal::new(&settled, &assets, &publishes),
            readings: reading::read_streams(&settled, &assets, &publishes),
            publishes,
            assets,
            settled,
        }
    }

    /// Returns the payloads of the messages that a count must include.
    pub(crate) fn payloads(&self, count: Count) -> Vec<&str> {
        let counted = self.fates().filter(|it| it.verdict(count) == Verdict::Yes);
        counted.map(|it| it.payload()).collect()
    }

    /// Returns the differences from the results of the settled clone, in words.
    pub(crate) fn differences(&self, results: &Results) -> Vec<String> {
        let mut differences = outages::differences(&self.settled, results);
        let outcomes: u64 = Count::OUTCOMES.into_iter().map(|it| results.count(it)).sum();
        if outcomes != results.count(Count::Published) {
            differences.push(format!("only {outcomes} messages have an outcome"));
        }
        for count in Count::ALL {
            if results.count(count) != results.entries(count).count() as u64 {
                differences.push(format!("{count:?} is not the number of its messages"));
            }
            for (payload, (listed, bounds)) in self.by_payload(results, count) {
                if !bounds.contains(listed) {
                    differences.push(format!("{count:?} has {payload} {listed} times: {bounds:?}"));
                }
            }
        }
        differences
    }

    /// Returns, for each payload, the number of its messages in a count of the results and in the recount.
    fn by_payload(&self, results: &Results, count: Count) -> BTreeMap<String, (u64, Bounds)> {
        let mut numbers: BTreeMap<String, (u64, Bounds)> = BTreeMap::new();
        for entry in results.entries(count) {
            numbers.entry(String::from_utf8_lossy(&entry.message.excerpt).into()).or_default().0 +=
                1;
        }
        for fate in self.fates() {
            numbers.entry(fate.payload().to_owned()).or_default().1.add(fate.verdict(count));
        }
        numbers
    }

    /// Checks that each stream has the harm that it has suffered itself.
    fn differences_by_stream(&self) -> Vec<String> {
        let fates: Vec<Fate<'_>> = self.fates().collect();
        let mut differences = Vec::new();
        for view in self.settled.streams() {
            let stream = self.latest_stream(view.jetstream, view.name).unwrap();
            for (seq, message) in &self.readings[&stream].messages {
                let is_marked = self.settled.harm_in(&view.key()).has(Count::StoredTwice, *seq);
                if fates[*message].verdict_in(Count::StoredTwice, stream) != is_marked.into() {
                    differences.push(format!("#{seq} of {:?} has the wrong mark", view.key()));
                }
            }
            for count in IN_A_STREAM {
                let mut bounds = Bounds::default();
                for fate in &fates {
                    bounds.add(fate.verdict_in(count, stream));
                }
                let harmed = self.settled.harm_in(&view.key()).affected(count);
                if !bounds.contains(harmed) {
                    differences
                        .push(format!("{count:?} is {harmed} in {:?}: {bounds:?}", view.key()));
                }
            }
        }
        differences
    }

    /// Returns the misses from before the world settled that have turned out not to be final.
    fn early_misses(&self, unsettled: &Results) -> Vec<String> {
        let numbers = self.by_payload(unsettled, Count::Missed).into_iter();
        let lost = self.payloads(Count::Lost);
        let wrong = numbers.filter(|(payload, (listed, bounds))| {
            *listed > bounds.max && !lost.contains(&payload.as_str())
        });
        wrong.map(|(payload, _)| format!("{payload} was counted as missed, but is not")).collect()
    }

    fn fates(&self) -> impl Iterator<Item = Fate<'_>> {
        (0..self.publishes.messages.len()).map(|message| Fate::new(self, message))
    }

    fn latest_stream(&self, jetstream: JetStreamId, name: &str) -> Option<StreamIndex> {
        self.assets.stream_at(jetstream, name, EventId(u64::MAX))
    }

    /// Returns whether a stream was created with a mirror or source that covers an entry of another stream.
    fn wants(&self, copy: StreamIndex, entry: &Entry) -> bool {
        let [copy, origin] = [copy, entry.stream].map(|it| &self.assets.streams[it]);
        copy.config.mirror.iter().chain(&copy.config.sources).any(|source| {
            source.name == origin.config.name
                && self.settled.origin_jetstream(copy.jetstream.first_cluster(), source)
                    == Some(origin.jetstream)
                && source.matches(&entry.subject)
        })
    }

    /// Returns the streams that were created as mirrors and are none any more, each after its origin.
    fn promotions(&self) -> impl Iterator<Item = (StreamIndex, StreamIndex)> {
        self.readings.iter().filter(|(_, it)| !it.is_mirror).filter_map(|(promoted, _)| {
            let stream = &self.assets.streams[*promoted];
            let mirror = stream.config.mirror.as_ref()?;
            let jetstream =
                self.settled.origin_jetstream(stream.jetstream.first_cluster(), mirror)?;
            Some((self.latest_stream(jetstream, &mirror.name)?, *promoted))
        })
    }
}
