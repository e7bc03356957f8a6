//! Replays recorded inputs: decides whether a step or the next input comes first.
//!
//! Times and the order of the inputs decide. A recorded position only breaks a tie between an input and the
//! steps of the same instant, so a run still replays in a machine that needs more or fewer steps.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{LoggedInput, Machine};
use crate::kernel::Time;

/// A machine may take this many times the recorded steps, and [`SPARE_STEPS`] more. Beyond that the recorded
/// times are not credible, and the replay stops waiting for them.
const MAX_STEP_FACTOR: u64 = 4;
const SPARE_STEPS: u64 = 10_000;

/// A moment of a recorded run, which a replay finds again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedMoment {
    /// The position in the machine that recorded the run.
    #[serde(rename = "p")]
    pub position: u64,
    /// The virtual time. Without one, the moment is so many steps after the last input before it.
    #[serde(rename = "t", skip_serializing_if = "Option::is_none")]
    pub at: Option<Time>,
    /// True if more steps of the same instant may follow, so that `position` has to break the tie.
    #[serde(rename = "x", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_tied: bool,
}

impl RecordedMoment {
    /// Creates the moment that a machine is at.
    pub fn now(machine: &impl Machine) -> Self {
        let is_tied = machine.clone().next_at() == Some(machine.now());
        Self { is_tied, ..Self::timed(machine.position(), machine.now()) }
    }

    /// Creates a moment after which more steps of the same instant may follow.
    pub const fn timed(position: u64, at: Time) -> Self {
        Self { position, at: Some(at), is_tied: true }
    }

    /// Creates a moment whose time is unknown.
    pub const fn untimed(position: u64) -> Self {
        Self { position, at: None, is_tied: false }
    }
}

/// A recorded input, for a replay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedInput<I> {
    /// The input, with its position in the machine that recorded it.
    pub logged: LoggedInput<I>,
    /// See [`RecordedMoment::is_tied`].
    pub is_tied: bool,
}

impl<I> RecordedInput<I> {
    /// Returns the moment just before the input.
    pub const fn moment(&self) -> RecordedMoment {
        RecordedMoment {
            position: self.logged.position,
            at: Some(self.logged.at),
            is_tied: self.is_tied,
        }
    }
}

/// The inputs of a run that are still to come, and the moment at which the run ends.
#[derive(Debug, Clone)]
pub struct InputReplayer<I> {
    inputs: VecDeque<RecordedInput<I>>,
    end: RecordedMoment,
    /// The recorded position of the last input that was taken.
    recorded_base: u64,
    /// The position of that input in this replay.
    base: u64,
}

/// The result of advancing a replay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Replayed<I> {
    /// The machine has taken a step.
    Step,
    /// This input is due, and the caller must apply it.
    Input(LoggedInput<I>),
    /// All inputs are applied, and the machine is at the end or has nothing left to do.
    End,
}

impl<I> InputReplayer<I> {
    /// Creates the replay of inputs that this machine has logged, up to the position `end`.
    pub fn new(inputs: impl IntoIterator<Item = LoggedInput<I>>, end: u64) -> Self {
        let inputs = inputs.into_iter().map(|logged| RecordedInput { logged, is_tied: true });
        Self::for_recording(inputs, RecordedMoment::untimed(end))
    }

    /// Creates the replay of a run that another version of the machine may have recorded.
    pub fn for_recording(
        inputs: impl IntoIterator<Item = RecordedInput<I>>,
        end: RecordedMoment,
    ) -> Self {
        Self { inputs: inputs.into_iter().collect(), end, recorded_base: 0, base: 0 }
    }

    /// Returns the next input.
    pub fn peek(&self) -> Option<&RecordedInput<I>> {
        self.inputs.front()
    }

    /// Takes the next input, which is applied at `position` in this replay.
    pub fn take(&mut self, position: u64) -> Option<LoggedInput<I>> {
        let logged = self.inputs.pop_front()?.logged;
        self.recorded_base = logged.position;
        self.base = position;
        Some(logged)
    }

    /// Returns whether the replay has come to a moment: no input and no step is left before it. `position`
    /// and `next_at` are those of the machine.
    pub fn has_reached(
        &self,
        moment: RecordedMoment,
        position: u64,
        next_at: Option<Time>,
    ) -> bool {
        self.peek().is_none_or(|next| next.logged.position >= moment.position)
            && !self.has_step_before(moment, position, next_at)
    }

    fn has_step_before(
        &self,
        moment: RecordedMoment,
        position: u64,
        next_at: Option<Time>,
    ) -> bool {
        let Some(steps) = moment.position.checked_sub(self.recorded_base) else { return false };
        let counted = self.base.saturating_add(steps);
        let Some(at) = moment.at else { return position < counted };
        let Some(next_at) = next_at else { return false };
        if position >= moment.position.saturating_mul(MAX_STEP_FACTOR).saturating_add(SPARE_STEPS) {
            return false;
        }
        // A count that does not end within the instant is another machine's, and breaks no tie.
        next_at < at || (next_at == at && !(moment.is_tied && position == counted))
    }

    /// Takes a step of a machine, or lets time pass up to the input that is due.
    pub fn advance(&mut self, machine: &mut impl Machine) -> Replayed<I> {
        let replayed = self.advance_with(machine.position(), machine.next_at(), || machine.step());
        if let Replayed::Input(logged) = &replayed {
            machine.idle_until(logged.at);
        }
        replayed
    }

    /// Does what [`Self::advance`] does, for a machine that is inside something else. `step` returns whether
    /// it has taken a step. The caller lets time pass up to an input.
    pub fn advance_with(
        &mut self,
        position: u64,
        next_at: Option<Time>,
        step: impl FnOnce() -> bool,
    ) -> Replayed<I> {
        let moment = self.peek().map_or(self.end, RecordedInput::moment);
        if self.has_step_before(moment, position, next_at) && step() {
            return Replayed::Step;
        }
        self.take(position).map_or(Replayed::End, Replayed::Input)
    }
}
