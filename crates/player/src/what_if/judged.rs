//! A run as it is judged: continued until it has settled, with the work that is still open then.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use windtunnel_engine::kernel::{Meter, Span};
use windtunnel_engine::world::bucket::ObjectStore;
use windtunnel_engine::world::results::{Count, Results, StreamKey, TrackedMessage};
use windtunnel_engine::world::what_if::{Repeated, Run, Script};
use windtunnel_engine::world::{Input, World};
use windtunnel_view::base::format::list;

use super::elections::Elections;
use super::open_work::{self, Open};

/// The number of open things that a verdict names for one run.
const MAX_NAMED: usize = 2;

/// The original and the changed run.
pub(super) type Sides<'a> = [&'a Judged; 2];

/// A run that has settled.
#[derive(Debug)]
pub(super) struct Judged {
    /// The run up to the moment that is judged, with the inputs that have stopped its publishers.
    pub(super) run: Run,
    /// The results at that moment.
    pub(super) results: Results,
    /// The world at that moment.
    pub(super) world: World,
    /// The number of messages that workers have done; none if the run is so long that some are forgotten.
    pub(super) done: Option<u64>,
    /// The longest time from a publish until a consumer's worker had done the message.
    pub(super) longest_wait: Option<Span>,
    /// The streams that had no running majority at some time.
    pub(super) lost_majorities: BTreeSet<StreamKey>,
    pub(super) elections: Elections,
    /// The apps that would have written without end.
    pub(super) stopped_apps: Vec<String>,
    /// The work that is still open, the most important first.
    pub(super) open: Vec<Open>,
}

/// A repeat that has been judged.
#[derive(Debug)]
pub(super) struct Trial {
    pub(super) script: Arc<Script>,
    pub(super) repeated: Repeated,
    pub(super) changed: Judged,
    /// The original run; none if only seeds are tried.
    pub(super) original: Option<Judged>,
}

impl Judged {
    /// Settles the world at the end of a run.
    pub(super) async fn new(
        run: &Run,
        world: &World,
        lost_majorities: &BTreeSet<StreamKey>,
        meter: &Meter,
    ) -> Self {
        let settled = world.settled(meter).await;
        let results = settled.world.results();
        let stopped_apps = settled.inputs.iter().filter_map(|logged| match &logged.input {
            Input::SetBehaviour { client, .. } => Some(client.clone()),
            _ => None,
        });
        let waits: Vec<Vec<Span>> =
            results.entries(Count::Published).map(|it| it.message.waits()).collect();
        let knows_all = waits.len() as u64 == results.count(Count::Published);
        Self {
            run: Run {
                topology: run.topology.clone(),
                inputs: [run.inputs.as_slice(), &settled.inputs].concat(),
                end: settled.world.position(),
            },
            done: knows_all.then(|| waits.iter().filter(|waits| !waits.is_empty()).count() as u64),
            longest_wait: if knows_all { waits.into_iter().flatten().max() } else { None },
            lost_majorities: lost_majorities.clone(),
            elections: Elections::new(&settled.world, &results),
            stopped_apps: stopped_apps.collect(),
            open: open_work::find(&settled),
            world: settled.world,
            results,
        }
    }

    /// Returns a count of the results, without the rejections that electors expect.
    pub(super) fn count(&self, count: Count) -> u64 {
        let expected = if count == Count::Rejected { self.elections.rejected } else { 0 };
        self.results.count(count).saturating_sub(expected)
    }

    /// Returns the messages that clients have published, newest first.
    pub(super) fn messages(&self) -> impl Iterator<Item = &TrackedMessage> {
        self.results.entries(Count::Published).map(|entry| entry.message)
    }

    /// Returns the number of messages that a stream has at the end.
    pub(super) fn messages_in(&self, stream: &StreamKey) -> Option<u64> {
        Some(self.world.stream_by_key(stream)?.best()?.stream.store().len())
    }

    /// Returns the stream that has some kind of harm, if exactly one has.
    pub(super) fn only_stream_with(&self, harm: Count) -> Option<&StreamKey> {
        let mut harmed = self.world.harmed_streams().filter(|(_, it)| it.count(harm) > 0);
        let (stream, _) = harmed.next()?;
        harmed.next().is_none().then_some(stream)
    }

    /// Returns the median time from a publish to its ack, without the setup and without retries. A mean would
    /// mostly tell how many publishes a fault has hit.
    pub(super) fn usual_latency(&self) -> Option<Span> {
        let acked = self.messages().filter(|it| {
            it.is_acknowledged() && it.tries == 1 && it.published.at >= self.results.start
        });
        let mut times: Vec<Span> = acked.map(|it| it.answered.at.since(it.published.at)).collect();
        times.sort_unstable();
        times.get(times.len().checked_sub(1)? / 2).copied()
    }

    /// Returns the largest number of messages that a stream has for one subject at the end.
    pub(super) fn most_per_subject(&self, stream: &StreamKey) -> u64 {
        let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
        for place in self.world.placements(stream).filter(|place| place.removal.is_none()) {
            *counts.entry(&place.subject).or_default() += 1;
        }
        counts.into_values().max().unwrap_or(0)
    }

    /// Returns the number of chunks in all object stores that belong to no object.
    pub(super) fn orphaned_chunks(&self) -> u64 {
        let streams = self.world.streams();
        let stores = streams.iter().filter(|stream| stream.name.starts_with("OBJ_"));
        let uploads = stores
            .filter_map(|it| it.best())
            .flat_map(|it| ObjectStore::from_stream(it.stream).orphans);
        uploads.map(|upload| upload.chunks.len() as u64).sum()
    }

    /// Returns a few words on what has stopped, or goes on without end.
    pub(super) fn alert(&self) -> Option<String> {
        self.open.iter().find_map(|open| match open {
            Open::Redeliveries(_) => Some("still redelivering".to_owned()),
            Open::Acks(_) => Some("still waiting for an ack".to_owned()),
            _ => open.is_stop().then(|| open.describe()),
        })
    }

    /// Returns its most important open work as part of a sentence; none if nothing is open.
    pub(super) fn describe_open_work(&self) -> Option<String> {
        let clauses: Vec<String> = self.open.iter().take(MAX_NAMED).map(Open::describe).collect();
        (!clauses.is_empty()).then(|| list(&clauses))
    }
}
