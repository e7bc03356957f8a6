//! A run as data, and the limits of a run that can be repeated.

use std::collections::BTreeMap;

use serde::Serialize;
use windtunnel_engine::client::user_program::{Library, ProgramInput};
use windtunnel_engine::kernel::{InputReplayer, LoggedInput, Machine, Meter, Replayed, Time};
use windtunnel_engine::world::{ClientSpec, Input, Topology, World};

/// The most inputs of a run that can be repeated, without the replies of programs.
const MAX_ACTIONS: usize = 50_000;
/// The most bytes of those inputs and the topology as JSON: as many as a share link holds.
const MAX_BYTES: usize = 4_000_000;

/// Everything that defines a run, bit for bit.
#[derive(Debug, Clone, PartialEq)]
pub struct RecordedRun {
    /// The world it begins in, with the seed.
    pub topology: Topology,
    /// Its inputs, in order.
    pub inputs: Vec<LoggedInput<Input>>,
    /// The position at which it ends.
    pub end: u64,
}

impl RecordedRun {
    /// Returns a copy without the replies of programs, which reply again when the run is repeated.
    #[must_use]
    pub fn without_replies(&self) -> Self {
        let inputs =
            self.inputs.iter().filter(|logged| !logged.input.is_reply()).cloned().collect();
        Self { topology: self.topology.clone(), inputs, end: self.end }
    }

    /// Returns its inputs from a position on.
    pub fn inputs_from(&self, position: u64) -> &[LoggedInput<Input>] {
        &self.inputs[self.inputs.partition_point(|logged| logged.position < position)..]
    }

    /// Plays it from one of its worlds, `start`, and returns the world at the time `at`, or at the position
    /// `end` if that comes first. After the run's own end, time passes without inputs.
    pub async fn replay(&self, start: &World, at: Time, end: u64, meter: &Meter) -> World {
        let mut world = start.clone();
        let inputs = self.inputs_from(start.position()).iter();
        let inputs = inputs.take_while(|it| it.position < end && it.at <= at);
        let mut replayer = InputReplayer::new(inputs.cloned(), end);
        while replayer.peek().is_some() || world.next_at().is_some_and(|next| next <= at) {
            match replayer.advance(&mut world) {
                Replayed::Step => {}
                Replayed::Input(logged) => world.apply_input(&logged.input),
                Replayed::End => break,
            }
            world.forget_if_due();
            meter.pause().await;
        }
        world.idle_until(at);
        world
    }

    /// Returns the client library with which each program first connects, by the program's name.
    pub(crate) fn libraries(&self) -> BTreeMap<String, Library> {
        let mut libraries = BTreeMap::new();
        for logged in &self.inputs {
            if let Input::Program { client, does: ProgramInput::Reply(reply) } = &logged.input
                && let Some(library) = reply.library()
            {
                libraries.entry(client.clone()).or_insert(library);
            }
        }
        libraries
    }

    /// Checks that it is small enough to be repeated. The menu and the beginning of a repeat read all of its
    /// actions at once, and cannot pause.
    ///
    /// # Errors
    /// The limit that it exceeds.
    pub fn check_size(&self) -> Result<(), TooLarge> {
        let actions = self.inputs.iter().map(|logged| &logged.input).filter(|it| !it.is_reply());
        if actions.clone().count() > MAX_ACTIONS {
            return Err(TooLarge::Actions);
        }
        let apps = self.topology.clients.iter();
        let mut app_bytes: BTreeMap<_, _> =
            apps.map(|app| (app.name.as_str(), json_len(app))).collect();
        let mut total = json_len(&self.topology);
        for input in actions {
            let mut bytes = json_len(input);
            if let Input::AddClient(ClientSpec { name: client, .. })
            | Input::SetBehaviour { client, .. }
            | Input::ChangeSetting { client, .. } = input
            {
                let largest = app_bytes.entry(client).or_default();
                *largest = bytes.max(*largest);
                // A change can replace a single setting by the app's complete behaviour.
                if matches!(input, Input::ChangeSetting { .. }) {
                    bytes = *largest;
                }
            }
            total += bytes;
            if total > MAX_BYTES {
                return Err(TooLarge::Bytes);
            }
        }
        Ok(())
    }
}

/// The limit that keeps a run from being repeated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TooLarge {
    /// It has too many inputs.
    #[error("A what-if can repeat at most {MAX_ACTIONS} actions, and this run has more.")]
    Actions,
    /// Its inputs are too large.
    #[error("A what-if can repeat at most {} MB of actions, and this run has more.", MAX_BYTES / 1_000_000)]
    Bytes,
}

/// Returns the length of a value's JSON.
fn json_len(value: &impl Serialize) -> usize {
    serde_json::to_vec(value).map_or(0, |json| json.len())
}
