//! Replays a run, and keeps the world in which each input was given. Commands are tried in those worlds.

use windtunnel_engine::client::Note as ClientNote;
use windtunnel_engine::kernel::{EventKind, Machine, Meter, Span, Time};
use windtunnel_engine::world::{Input, Note, Topology, TopologyError, World};
use windtunnel_lesson::Budget;
use windtunnel_what_if::RecordedRun;

/// The most inputs of a recording. Each holds a world.
const MAX_INPUTS: usize = 400;
/// The most events of a recording. The talk needs some room, because its waits are rounded.
const MAX_EVENTS: u64 = Budget::MAX_LESSON_EVENTS / 10 * 9;
/// The longest wait for a call of the setup.
const MAX_CALL_TIME: Span = Span::secs(20);

/// An input with the world just before it.
pub(super) struct GivenInput {
    pub(super) input: Input,
    pub(super) world: World,
    /// True if it came in the same instant as the input before it, or as the end of a call. Only then can it
    /// continue a command that makes several calls.
    pub(super) is_immediate: bool,
}

/// The inputs of a run that had an effect, and its last world.
pub(super) struct Recording {
    pub(super) inputs: Vec<GivenInput>,
    pub(super) end: World,
    /// True if the run goes on after `end`.
    pub(super) is_cut: bool,
}

impl Recording {
    const fn new(start: World) -> Self {
        Self { inputs: Vec::new(), end: start, is_cut: false }
    }

    /// Replays as much of a run as fits into a talk. The run begins in `start`, and lasts until `end`.
    pub(super) async fn from_run(start: World, run: &RecordedRun, end: Time) -> Self {
        let mut recording = Self::new(start);
        let mut inputs = run.inputs.iter().peekable();
        let mut events = 0;
        while recording.end.position() < run.end {
            recording.end.meter().pause().await;
            if events > MAX_EVENTS || recording.inputs.len() == MAX_INPUTS {
                return Self { is_cut: true, ..recording };
            }
            let before = recording.end.sim().trace().len();
            if let Some(logged) = inputs.next_if(|it| it.position <= recording.end.position()) {
                recording.end.idle_until(logged.at);
                recording.apply(&logged.input);
            } else if !recording.end.step() {
                break;
            }
            events += (recording.end.sim().trace().len() - before).max(1);
        }
        recording.end.idle_until(end);
        recording
    }

    /// Makes the calls of a topology's setup, one after the other.
    pub(super) async fn from_setup(
        topology: &Topology,
        meter: &Meter,
    ) -> Result<Self, TopologyError> {
        let mut bare = Topology { setup: Vec::new(), ..topology.clone() };
        // Apps start only after the setup.
        for client in &mut bare.clients {
            client.behaviour = None;
        }
        let mut recording = Self::new(World::build(bare, meter, World::MAX_SETUP).await?);
        for setup in topology.setup.iter().take(MAX_INPUTS) {
            recording
                .apply(&Input::Call { client: setup.client.clone(), call: setup.call.clone() });
            let world = &mut recording.end;
            let deadline = world.now() + MAX_CALL_TIME;
            while world.open_ops() > 0 && world.now() < deadline && world.step() {
                meter.pause().await;
            }
        }
        Ok(recording)
    }

    /// Makes the recording end just before the input with this index.
    pub(super) fn cut_before(&mut self, index: usize) {
        if let Some(first_dropped) = self.inputs.drain(index..).next() {
            self.end = first_dropped.world;
            self.is_cut = true;
        }
    }

    fn apply(&mut self, input: &Input) {
        let world = self.end.clone();
        self.end.apply_input(input);
        if input.is_reply() || self.end.has_rejected(world.position()) {
            return;
        }
        let is_immediate = has_just_ended_call(&world)
            || self.inputs.last().is_some_and(|last| last.world.now() == world.now());
        self.inputs.push(GivenInput { input: input.clone(), world, is_immediate });
    }
}

fn has_just_ended_call(world: &World) -> bool {
    let mut latest = world.sim().trace().iter().rev().take_while(|event| event.at == world.now());
    latest.any(|event| {
        matches!(event.kind, EventKind::Note(Note::Client(ClientNote::OpEnded { .. })))
    })
}
