//! A run as it is compared: continued until it has settled, so that nothing postponed counts as prevented.

use windtunnel_engine::kernel::{EventId, LoggedInput, Meter, ProcId, Span};
use windtunnel_engine::server::{self, ConsumerNote};
use windtunnel_engine::world::results::{Count, HistoryPoint, Results, TrackedMessage};
use windtunnel_engine::world::{EventKind, Input, Note, World};
use windtunnel_what_if::{RecordedRun, Repeated, Script, Setbacks};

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
    pub(crate) setbacks: Setbacks,
    /// True if there were still effects when the time for settling was over.
    pub(crate) has_reached_limit: bool,
    /// A user's program that was still running.
    pub(crate) running_program: Option<ProcId>,
    /// The moment just before each action of the original run, by which the runs of a what-if are aligned.
    pub(crate) actions: Vec<HistoryPoint>,
    /// The first event after the building of its world.
    first_event: EventId,
}

impl SettledRun {
    /// Settles the original run of a what-if.
    pub(crate) async fn from_script(source: &RunSource, script: &Script, meter: &Meter) -> Self {
        let actions = script.run.inputs.iter();
        let actions = actions.map(|it| HistoryPoint { at: it.at, position: it.position }).collect();
        let run = Self::new(source, &script.world, script.setbacks.clone(), meter).await;
        run.in_what_if(&script.start, actions)
    }

    /// Settles a run that was repeated.
    pub(crate) async fn from_repeated(repeated: &Repeated, meter: &Meter) -> Self {
        let source = RunSource::new(repeated.run.clone());
        let run = Self::new(&source, &repeated.world, repeated.setbacks.clone(), meter).await;
        run.in_what_if(&repeated.start, repeated.beginnings.clone())
    }

    fn in_what_if(self, start: &World, actions: Vec<HistoryPoint>) -> Self {
        Self { actions, first_event: EventId(start.sim().trace().len()), ..self }
    }

    /// Returns the number of its events.
    pub(crate) fn events(&self) -> u64 {
        self.world.sim().trace().len() - self.first_event.0
    }

    /// Returns whether the servers and apps of another run take all their decisions at the same times.
    pub(crate) fn has_same_course(&self, other: &Self) -> bool {
        let is_complete = |run: &Self| run.world.sim().trace().first() <= run.first_event;
        is_complete(self) && is_complete(other) && self.decisions().eq(other.decisions())
    }

    fn decisions(&self) -> impl Iterator<Item = (Span, ProcId)> {
        let events = self.world.sim().trace().since(self.first_event);
        let notes = events.filter(|event| match &event.kind {
            // A full consumer notes that even if no message waits. One that does wait is delivered later.
            EventKind::Note(Note::Server(server::Note::Consumer { what, .. })) => {
                !matches!(what, ConsumerNote::Stalled { .. })
            }
            kind => matches!(kind, EventKind::Note(_)),
        });
        notes.map(|event| (event.at.since(self.results.start), event.place))
    }

    /// Settles the world at the end of a run.
    pub(crate) async fn new(
        source: &RunSource,
        world: &World,
        setbacks: Setbacks,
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
            setbacks: setbacks.until(&settled.world),
            world: settled.world,
            has_reached_limit: settled.has_reached_limit,
            running_program: settled.running_program,
            actions: Vec::new(),
            first_event: EventId(0),
        }
    }

    /// Takes a world as it is, to measure what happens after it.
    pub(crate) fn unsettled(source: &RunSource, world: &World) -> Self {
        Self {
            source: source.clone(),
            stops: Vec::new(),
            results: world.results(),
            world: world.clone(),
            setbacks: Setbacks::default(),
            has_reached_limit: false,
            running_program: None,
            actions: Vec::new(),
            first_event: EventId(0),
        }
    }

    /// Returns the messages that clients have published, newest first. A long run forgets old ones that no
    /// stream has.
    pub(crate) fn messages(&self) -> impl Iterator<Item = &TrackedMessage> {
        self.results.entries(Count::Published).map(|entry| entry.message)
    }

    /// Returns whether the run has a fault that is not that of a process.
    pub(crate) fn has_link_fault(&self) -> bool {
        self.world.last_fault(|a, b| a != b).is_some()
    }

    /// Returns whether [`Self::messages`] lacks some.
    pub(crate) fn has_forgotten_messages(&self) -> bool {
        (self.messages().count() as u64) < self.results.count(Count::Published)
    }
}
