//! A run as it is compared: continued until it has settled, so that nothing postponed counts as prevented.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{LoggedInput, Meter, ProcId};
use windtunnel_engine::world::results::{Count, Results, StreamAddress, TrackedMessage};
use windtunnel_engine::world::{Input, World};
use windtunnel_what_if::RecordedRun;

use crate::source::RunSource;

/// A run that has settled.
#[derive(Debug)]
pub(crate) struct SettledRun {
    /// The run up to that moment.
    pub(crate) source: RunSource,
    /// Its last inputs, which have stopped its publishers.
    pub(crate) stops: Vec<LoggedInput<Input>>,
    /// The world at that moment.
    pub(crate) world: World,
    /// The results of that world.
    pub(crate) results: Results,
    /// The streams that had no running majority at some time.
    pub(crate) lost_majorities: BTreeSet<StreamAddress>,
    /// True if there were still effects when the time for settling was over.
    pub(crate) has_reached_limit: bool,
    /// A user's program that was still running.
    pub(crate) running_program: Option<ProcId>,
}

impl SettledRun {
    /// Settles the world at the end of a run.
    pub(crate) async fn new(
        source: &RunSource,
        world: &World,
        lost_majorities: &BTreeSet<StreamAddress>,
        meter: &Meter,
    ) -> Self {
        let settled = world.settled(meter).await;
        Self {
            source: RunSource::new(RecordedRun {
                topology: source.run.topology.clone(),
                inputs: [source.with_replies.inputs.as_slice(), &settled.inputs].concat(),
                end: settled.world.position(),
            }),
            stops: settled.inputs,
            results: settled.world.results(),
            world: settled.world,
            lost_majorities: lost_majorities.clone(),
            has_reached_limit: settled.has_reached_limit,
            running_program: settled.running_program,
        }
    }

    /// Takes a world as it is, to measure what happens after it.
    pub(crate) fn unsettled(source: &RunSource, world: &World) -> Self {
        Self {
            source: source.clone(),
            stops: Vec::new(),
            results: world.results(),
            world: world.clone(),
            lost_majorities: BTreeSet::new(),
            has_reached_limit: false,
            running_program: None,
        }
    }

    /// Returns the messages that clients have published, newest first. A long run forgets old ones that no
    /// stream has.
    pub(crate) fn messages(&self) -> impl Iterator<Item = &TrackedMessage> {
        self.results.entries(Count::Published).map(|entry| entry.message)
    }

    /// Returns whether [`Self::messages`] lacks some.
    pub(crate) fn has_forgotten_messages(&self) -> bool {
        (self.messages().count() as u64) < self.results.count(Count::Published)
    }
}
