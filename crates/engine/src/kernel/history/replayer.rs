//! Replays recorded inputs: decides whether a step or the next input comes first.

use std::collections::VecDeque;

use super::{LoggedInput, Machine};
use crate::kernel::Time;

/// The inputs of a run that are still to come, and the position at which the run ends.
#[derive(Debug, Clone)]
pub struct InputReplayer<I> {
    inputs: VecDeque<LoggedInput<I>>,
    end: u64,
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
    /// Creates the replay of these inputs, and of the steps after the last one up to the position `end`.
    pub fn new(inputs: impl IntoIterator<Item = LoggedInput<I>>, end: u64) -> Self {
        Self { inputs: inputs.into_iter().collect(), end }
    }

    /// Returns the next input.
    pub fn peek(&self) -> Option<&LoggedInput<I>> {
        self.inputs.front()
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
        let is_step_due = match self.peek() {
            Some(next) => position < next.position && next_at.is_some_and(|at| at <= next.at),
            None => position < self.end,
        };
        if is_step_due && step() {
            return Replayed::Step;
        }
        self.inputs.pop_front().map_or(Replayed::End, Replayed::Input)
    }
}
