//! The turns of programs. While one is due, the end of the branch waits for the reply of a worker.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{AwaitedWork, Gate, WorkerCommand, Workers};
use windtunnel_model::Programs;
use windtunnel_panels::inspect::program::programs;
use windtunnel_query::Entity;

use super::Timeline;

impl Timeline {
    pub(crate) const fn workers(&self) -> &Workers {
        &self.workers
    }

    pub(crate) const fn workers_mut(&mut self) -> &mut Workers {
        &mut self.workers
    }

    /// Returns the programs at the cursor, as the page shows them.
    pub(crate) fn programs(&self, selection: Option<&Entity>) -> Programs {
        programs(self.world(), self.facts(), &self.workers, selection)
    }

    /// Ends the workers that this branch does not need, and takes the commands for all of them.
    pub(crate) fn take_worker_commands(&mut self) -> Vec<WorkerCommand> {
        self.workers.retire(self.history.head());
        self.workers.take_commands()
    }

    /// Returns the program whose worker has to reply before the branch goes on, and what the worker is doing.
    pub(crate) fn awaited(&self) -> Option<(ProcId, AwaitedWork)> {
        self.workers.awaited(self.history.head())
    }

    /// Returns whether the cursor cannot advance before a worker has replied. If so, the worker is asked for
    /// that reply.
    pub(crate) fn waits_for_worker(&mut self) -> bool {
        self.gate() == Gate::Closed
    }

    /// Returns whether a program has taken a turn at or after a position of this branch, or is taking one.
    pub(crate) fn has_turns_since(&self, position: u64) -> bool {
        let mut later = self.inputs().iter().rev().take_while(|logged| logged.position >= position);
        later.any(|logged| logged.input.is_reply()) || self.awaited().is_some()
    }

    /// Returns whether the cursor can advance. Only the end of a branch waits for workers.
    pub(super) fn gate(&mut self) -> Gate {
        if self.at_head() { self.workers.gate(self.history.cursor()) } else { Gate::Open }
    }

    pub(super) fn is_turn_due(&self) -> bool {
        self.at_head() && self.workers.due(self.world()).is_some()
    }
}
