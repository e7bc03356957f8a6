//! Mirrors and sources that are only waiting to retry: the caption says so once, and the wait can be skipped.

use std::ops::Range;

use windtunnel_captions::{Story, Topic};
use windtunnel_engine::kernel::{EventId, Span, Time};
use windtunnel_engine::world::Input;
use windtunnel_events::step_index::Hop;
use windtunnel_lesson::ShownNames;
use windtunnel_query::names::Names;

use super::moments::{Moment, Reason};
use super::shown;
use super::timeline::Timeline;

/// The virtual time between two searches for a wait that has not been told.
const SEARCH_INTERVAL: Span = Span::millis(500);
/// The screen time before a wait is skipped automatically, in milliseconds. It is enough to read that the
/// fault is over, and then that the mirror is waiting.
const AUTO_SKIP_DELAY_MS: f64 = 5_500.0;
/// The virtual time for which a skip is reported.
const REPORT_TIME: Span = Span::secs(8);

/// Returns the moment that tells of a wait after the latest step, unless one has been told since the last
/// fault or repair. `recorded` are the moments that are not on the timeline yet.
pub(super) fn untold_wait(
    timeline: &Timeline,
    recorded: &[Moment],
    names: Option<&ShownNames>,
    step: Hop,
) -> Option<Moment> {
    let world = timeline.world();
    let previous = world.sim().trace().get(EventId(step.first.0.checked_sub(1)?))?;
    if previous.at.0 / SEARCH_INTERVAL.0 == world.now().0 / SEARCH_INTERVAL.0 {
        return None;
    }
    let story = Story::for_long_waits(Names::new(world), &step, |copy| {
        shown::hides_copy(names, world, copy)
    })?;
    let last_change = timeline.inputs().iter().rfind(|it| is_fault_or_repair(&it.input));
    let earlier = timeline.moments().after(last_change.map_or(0, |it| it.position));
    let is_since_change =
        |it: &&Moment| last_change.is_none_or(|change| it.cursor.position > change.position);
    let mut told = earlier.iter().chain(recorded.iter().filter(is_since_change));
    if told.any(|it| it.topic() == Some(Topic::WaitsToRetry)) {
        return None;
    }
    let here = Moment::without_story(timeline.cursor(), world.now());
    Some(Moment { story: Some(story), reason: Reason::News, root: step.first, ..here })
}

const fn is_fault_or_repair(input: &Input) -> bool {
    matches!(
        input,
        Input::Fault(_)
            | Input::Heal { .. }
            | Input::HealAll
            | Input::Restart { .. }
            | Input::Resume { .. }
    )
}

/// The state of a player that skips long waits by itself.
#[derive(Debug, Default)]
pub(super) struct AutoSkip {
    /// The screen time for which the current wait has been shown, in milliseconds.
    shown_ms: f64,
    /// The stretch that was skipped last.
    skipped: Option<Range<Time>>,
}

impl AutoSkip {
    /// Lets screen time pass while a skip would lead to `target`. Returns whether to skip now.
    pub(super) fn pass(&mut self, ms: f64, now: Time, target: Option<Time>) -> bool {
        let Some(target) = target else {
            self.shown_ms = 0.0;
            return false;
        };
        self.shown_ms += ms;
        if self.shown_ms < AUTO_SKIP_DELAY_MS {
            return false;
        }
        *self = Self { shown_ms: 0.0, skipped: Some(now..target) };
        true
    }

    /// Returns the sentence about a recent skip.
    pub(super) fn report(&self, now: Time) -> Option<String> {
        let Range { start, end } = self.skipped.clone()?;
        if now < end || now > end + REPORT_TIME {
            return None;
        }
        Some(format!("Skipped {} s of waiting", end.since(start).as_millis() / 1_000))
    }
}
