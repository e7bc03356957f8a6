//! Runs towards a goal as fast as possible, in slices.

use crate::events::step_index::Hop;
use crate::model::Busy;
use crate::player::under_way::{are_programs_at_work, are_sourcings_settled};
use crate::query::files;
use windtunnel_engine::client::{Note as ClientNote, OpId};
use windtunnel_engine::kernel::{EventKind, ProcId, Span, Time};
use windtunnel_engine::world::{Note, World};

use super::{Mode, Playback};

/// The most engine steps per tick.
const SLICE: u32 = 2_000;
/// The longest virtual time of a run until idle, or to the end of a given operation.
const IDLE_LIMIT: Span = Span::secs(300);
/// The longest virtual time a step over an operation runs.
const STEP_OVER_LIMIT: Span = Span::secs(30);

/// A run as fast as possible.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Run {
    goal: Goal,
    /// The time at which it began.
    from: Time,
    /// The time at which it gives up.
    limit: Time,
}

/// Where a run stops.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Goal {
    /// The next hop.
    Hop,
    /// The end of an operation.
    OpEnd,
    /// The end of this operation of a client.
    Op(ProcId, OpId),
    /// No open operation, nothing in flight.
    Idle,
    Time(Time),
    /// The awaited condition.
    Condition,
}

impl Run {
    /// Returns how far it has come with this world.
    pub(super) fn progress(self, world: &World) -> Busy {
        if let Goal::Op(client, op) = self.goal
            && let Some(transfer) = files::transfer(world, client, op)
        {
            let done = transfer.done as f64 / transfer.all.max(1) as f64;
            return Busy { what: transfer.what, done: Some(done.clamp(0.0, 1.0)) };
        }
        let what = match self.goal {
            Goal::Hop => "Looking for the next step",
            Goal::OpEnd | Goal::Op(..) => "Running to the end of the operation",
            Goal::Idle => "Running until idle",
            Goal::Time(_) => "Running",
            Goal::Condition => "Running until the condition holds",
        };
        let whole = self.limit.since(self.from).0.max(1) as f64;
        let part = world.now().since(self.from).0 as f64 / whole;
        let done = matches!(self.goal, Goal::Time(_)).then_some(part.clamp(0.0, 1.0));
        Busy { what: what.to_owned(), done }
    }
}

impl Playback {
    /// Runs until no client operation is open.
    pub(crate) fn run_to_idle(&mut self) {
        self.leave_waiting_lesson();
        self.run(Goal::Idle, IDLE_LIMIT);
    }

    /// Runs to the end of this operation of a client.
    pub(crate) fn run_operation(&mut self, client: ProcId, op: OpId) {
        self.run(Goal::Op(client, op), IDLE_LIMIT);
    }

    /// Runs to the end of the current operation, or of the next known one.
    pub(crate) fn step_over(&mut self) {
        self.leave_waiting_lesson();
        if self.has_no_more_hops() {
            return self.pause();
        }
        let comes = self.timeline.later_hops().iter().any(|hop| self.ends_an_operation(*hop));
        let is_open = self.timeline.world().open_ops() > 0;
        self.run(if is_open || comes { Goal::OpEnd } else { Goal::Hop }, STEP_OVER_LIMIT);
    }

    /// Starts a run towards a goal, with a first slice at once.
    pub(super) fn run(&mut self, goal: Goal, limit: Span) {
        let from = self.timeline.world().now();
        self.pause();
        let run = Run { goal, from, limit: from + limit };
        self.mode = Mode::Run(run);
        self.continue_run(run);
    }

    /// Continues a run for one slice.
    pub(crate) fn continue_run(&mut self, run: Run) {
        // A transfer has large messages, which take longer than others, especially if each of them is
        // hashed.
        let slice = match run.goal {
            Goal::Op(client, op) if files::is_get(self.timeline.world(), client, op) => SLICE / 50,
            Goal::Op(..) => SLICE / 20,
            _ => SLICE,
        };
        for _ in 0..slice {
            if self.is_reached(run.goal)
                || self.timeline.next_at().is_none_or(|next| next > run.limit)
            {
                return self.end_run(run);
            }
            if self.waits_for_worker() {
                return;
            }
            match (self.advance(), run.goal) {
                (None, _) | (Some(Some(_)), Goal::Hop) => return self.end_run(run),
                (Some(Some(hop)), Goal::OpEnd) if self.ends_an_operation(hop) => {
                    return self.end_run(run);
                }
                _ => {}
            }
        }
    }

    fn is_reached(&mut self, goal: Goal) -> bool {
        match goal {
            Goal::Time(at) => self.timeline.next_at().is_none_or(|next| next > at),
            Goal::Idle => {
                let flies = self.has_flights();
                let world = self.timeline.world();
                // Before the end of the branch, recorded inputs are still to come.
                self.timeline.at_head()
                    && world.open_ops() == 0
                    && !flies
                    && !are_programs_at_work(world)
                    && !self.timeline.console().is_running(world)
                    && are_sourcings_settled(world)
            }
            Goal::Op(client, op) => {
                let record = self.timeline.world().client(client).and_then(|client| client.op(op));
                record.is_none_or(|record| record.outcome.is_some())
            }
            Goal::Condition => self.is_condition_met(),
            Goal::Hop | Goal::OpEnd => false,
        }
    }

    /// Returns whether an operation ends with this hop.
    fn ends_an_operation(&self, hop: Hop) -> bool {
        let trace = self.timeline.history().ahead_of(hop.position).sim().trace();
        let mut events = trace.since(hop.first).take_while(|event| event.id < hop.end);
        events.any(|event| {
            matches!(&event.kind, EventKind::Note(Note::Client(ClientNote::OpEnded { .. })))
        })
    }

    fn end_run(&mut self, run: Run) {
        if let Goal::Time(at) = run.goal {
            self.timeline.idle_until(at);
        }
        self.after_seek();
    }
}
