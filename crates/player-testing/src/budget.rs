//! The most work that one call of the page may cause.

use windtunnel_engine::kernel::Work;
use windtunnel_engine::world::KEYFRAME_INTERVAL;
use windtunnel_player::{OpenError, Opened, Opening, SessionSource};

/// The most work of one step or input in these worlds: less than [`Work::STEP`].
const STEP: Work = Work { events: 1_000, bytes: 4 << 20 };
/// The most work of one call: a slice, the two seeks from a keyframe with which a lookahead may end, and the
/// step by which each of these may overshoot.
pub const BUDGET: Work = Work {
    events: Work::SLICE.events + 2 * KEYFRAME_INTERVAL + 3 * STEP.events,
    bytes: Work::SLICE.bytes + 2 * KEYFRAME_INTERVAL * 1_024 + 3 * STEP.bytes,
};

/// Checks that the work of the call `what` is within [`BUDGET`].
pub fn assert_within_budget(work: Work, what: &str) {
    assert!(!work.exceeds(BUDGET), "{what} took {work:?}, and the budget is {BUDGET:?}");
}

/// Opens something, and stops that after this many slices.
pub fn open_within_budget(
    source: SessionSource,
    stop_after_slices: usize,
) -> Result<Opened, OpenError> {
    let mut opening = Opening::new(source);
    for slice in 1.. {
        let before = opening.work();
        let result = opening.run_slice();
        assert_within_budget(opening.work() - before, &opening.progress().what);
        if let Some(result) = result {
            return result;
        }
        if slice == stop_after_slices {
            opening.stop();
        }
    }
    unreachable!("it has ended long before")
}
