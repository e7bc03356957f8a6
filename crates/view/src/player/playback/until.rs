//! Running until a condition holds, such as `stream us-east/ORDERS leader != none`.

use crate::player::highlights::Cursor;
use windtunnel_engine::kernel::{EventId, EventKind, Span};
use windtunnel_engine::world::World;
use windtunnel_lesson::condition::{Condition, Context, Query};

use super::run::Goal;
use super::{Mode, Playback};

/// The longest virtual time of such a run.
pub(crate) const CONDITION_LIMIT: Span = Span::secs(300);
/// The number of steps between two checks while nothing is noted.
const CHECK_EVERY: u32 = 64;

/// A condition that a run waits for.
#[derive(Debug)]
pub(super) struct AwaitedCondition {
    condition: Condition,
    context: Context,
    /// The moment at which the run began.
    from: Cursor,
    /// True if nothing was known after that moment.
    was_at_head: bool,
    /// The number of events that were checked.
    seen: u64,
    steps: u32,
}

impl AwaitedCondition {
    /// Returns whether it holds now.
    fn holds(&mut self, world: &World) -> bool {
        let trace = world.sim().trace();
        let first = EventId(self.seen);
        let mut new = trace.since(first);
        let count = trace.len();
        self.steps += 1;
        // The search for an event need not begin anew each time.
        if let [test] = self.condition.tests.as_slice()
            && let (Query::Event { .. }, None, false) =
                (&test.left, &test.right, self.condition.negated)
        {
            self.seen = count;
            return new.any(|event| test.left.matches(world, event));
        }
        let is_traffic = |kind: &_| {
            matches!(kind, EventKind::Sent { .. } | EventKind::Arrived { .. } | EventKind::Timer(_))
        };
        if self.steps % CHECK_EVERY != 1 && new.all(|event| is_traffic(&event.kind)) {
            return false;
        }
        self.seen = count;
        self.condition.holds(world, &self.context)
    }
}

impl Playback {
    /// Runs until a condition holds. If it is invalid, the console says why.
    pub(crate) fn run_until(&mut self, condition: &str) {
        let condition = match Condition::parse(condition, 0) {
            Ok(condition) => condition,
            Err(why) => return self.timeline.console_mut().0.fail(&why),
        };
        if let Err(why) = condition.check_names(self.timeline.world()) {
            return self.timeline.console_mut().0.fail(&why.to_string());
        }
        self.leave_waiting_lesson();
        let context = Context::now(self.timeline.world());
        if let Some(at) = condition.changes_at(&context) {
            return self.seek_time(at);
        }
        self.awaited = Some(AwaitedCondition {
            condition,
            seen: context.event.0,
            context,
            from: self.timeline.cursor(),
            was_at_head: self.timeline.at_head(),
            steps: 0,
        });
        self.run(Goal::Condition, CONDITION_LIMIT);
    }

    /// Stops waiting for a condition.
    pub(crate) fn forget_condition(&mut self) {
        self.awaited = None;
    }

    /// Returns whether the condition of the current run holds now.
    pub(super) fn is_condition_met(&mut self) -> bool {
        self.awaited.take_if(|awaited| awaited.holds(self.timeline.world()));
        self.awaited.is_none()
    }

    /// Goes back to the beginning of a run whose condition did not come true. Returns the condition, and what
    /// was true at the end instead.
    pub(crate) fn take_unmet_condition(&mut self) -> Option<(String, String)> {
        let awaited = self.awaited.take_if(|_| !matches!(self.mode, Mode::Run(_)))?;
        let seen = awaited.condition.describe_values(self.timeline.world(), &awaited.context);
        self.timeline.go_to(awaited.from);
        self.flights = None;
        if awaited.was_at_head {
            self.cut();
        }
        Some((awaited.condition.text, seen))
    }
}
