//! Mirrors and sources that are only waiting to retry: the caption says so once.

use windtunnel_captions::{Story, Topic};
use windtunnel_engine::kernel::{EventId, Span};
use windtunnel_engine::world::Input;
use windtunnel_events::step_index::Hop;
use windtunnel_lesson::ShownNames;
use windtunnel_query::names::Names;

use super::shown;
use crate::player::timeline::Timeline;
use crate::player::timeline::moments::{Moment, MomentReason};

/// The virtual time between two searches for a wait that has not been told.
const SEARCH_INTERVAL: Span = Span::millis(500);

/// Returns a moment that says that a mirror or source is only waiting to retry. Returns `None` if such a wait
/// has already been told since the last fault or repair. `recorded` are the moments that are not on the
/// timeline yet.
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
    Some(Moment { story: Some(story), reason: MomentReason::News, root: step.first, ..here })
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
