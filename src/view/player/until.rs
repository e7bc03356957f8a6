//! Running until a condition holds, such as `stream us-east/ORDERS leader != none`.

use crate::kernel::{EventId, EventKind, Span};
use crate::lesson::condition::{Condition, Context, Query};
use crate::view::actions::run_until::suggestions;
use crate::world::World;

use super::Player;
use super::film::Cursor;
use super::playback::{Goal, Mode, Playback};

/// The longest virtual time of such a run.
const LIMIT: Span = Span::secs(300);
/// The number of steps between two checks while nothing is noted.
const LOOK: u32 = 64;

/// A condition that a run waits for.
#[derive(Debug)]
pub(super) struct Wanted {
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

impl Wanted {
    /// Returns whether it holds now.
    fn holds(&mut self, world: &World) -> bool {
        let (trace, first) = (world.sim().trace(), EventId(self.seen));
        let (mut new, count) = (trace.since(first), trace.len());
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
        if self.steps % LOOK != 1 && new.all(|event| is_traffic(&event.kind)) {
            return false;
        }
        self.seen = count;
        self.condition.holds(world, &self.context)
    }
}

impl Player {
    /// Runs until a condition holds. If it is invalid, the console says why.
    pub(super) fn run_until(&mut self, condition: &str) {
        let playback = &mut self.playback;
        match Condition::parse(condition, 0) {
            Ok(condition) => playback.run_until(condition),
            Err(why) => {
                if let Some(strand) = playback.timeline.strand_mut() {
                    strand.console.fail(&why);
                }
            }
        }
    }
}

impl Player {
    /// Shows a notice if the condition of the last run did not come true.
    pub(super) fn tell_unmet(&mut self) {
        let Some((condition, seen)) = self.playback.unmet() else { return };
        let known = suggestions(self.world(), self.view.selection.as_ref());
        let known = known.into_iter().find(|known| known.condition == condition);
        let what =
            known.map_or_else(|| format!("{condition}. At the end, {seen}"), |one| one.label);
        self.tell(format!("This does not happen within {LIMIT}: {what}."));
    }
}

impl Playback {
    fn run_until(&mut self, condition: Condition) {
        self.before_time_passes();
        let context = Context::now(self.timeline.world());
        if let Some(at) = condition.turns_at(&context) {
            return self.seek_time(at);
        }
        self.wanted = Some(Wanted {
            condition,
            seen: context.event.0,
            context,
            from: self.timeline.spot(),
            was_at_head: self.timeline.history.at_head(),
            steps: 0,
        });
        self.run(Goal::Condition, LIMIT);
    }

    /// Returns whether the condition of the current run holds now.
    pub(super) fn is_met(&mut self) -> bool {
        let world = self.timeline.world();
        let is_met = self.wanted.as_mut().is_none_or(|wanted| wanted.holds(world));
        if is_met {
            self.wanted = None;
        }
        is_met
    }

    /// Goes back to the beginning of a run whose condition did not come true. Returns the condition, and what
    /// was true at the end instead.
    fn unmet(&mut self) -> Option<(String, String)> {
        let runs = matches!(self.mode, Mode::Run(_));
        let wanted = self.wanted.take_if(|_| !runs)?;
        let seen = wanted.condition.seen(self.timeline.world(), &wanted.context);
        self.timeline.go_to(wanted.from);
        self.moved();
        if wanted.was_at_head {
            self.cut();
        }
        Some((wanted.condition.text, seen))
    }
}
