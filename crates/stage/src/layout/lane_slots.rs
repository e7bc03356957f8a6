//! The consumers of a stream that can have a lane. They keep their order from picture to picture, and the
//! most urgent ones stay where not all fit.

use std::sync::Arc;

use super::form::MAX_LANES;
use super::labels::pick_most_urgent;

/// The claim of a consumer to a lane, the weakest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    Idle,
    /// An app reads from it.
    HasApp,
    /// It has harm, or no leader.
    Troubled,
    /// It is selected, or the last action or the lesson's step is about it.
    InUse,
}

/// A consumer that can have a lane.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LaneSlot {
    pub(crate) name: Arc<str>,
    pub(crate) urgency: Urgency,
}

/// The consumers of a stream.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct LaneSlots {
    /// The consumers that apps use by name; at most one more than a stream can have lanes.
    pub(super) named: Vec<LaneSlot>,
    /// The consumers of watches, mirrors and sources. Only an unfolded region lists them.
    pub(super) internal: Vec<Arc<str>>,
    /// The most internal consumers so far, so that the layout does not shrink and grow repeatedly.
    pub(super) internal_room: usize,
}

impl LaneSlots {
    /// Sets the named consumers. Known ones keep their order, and new ones follow them. The last lane stays
    /// reserved when its consumer has gone, so that the stream does not move.
    pub(crate) fn set_named(&mut self, mut consumers: Vec<LaneSlot>) {
        if consumers.is_empty() {
            self.named.truncate(1);
            return;
        }
        let place = |slot: &LaneSlot| self.named.iter().position(|known| known.name == slot.name);
        consumers.sort_by_cached_key(|slot| place(slot).unwrap_or(usize::MAX));
        let kept = pick_most_urgent(&consumers, MAX_LANES + 1, |slot| slot.urgency);
        self.named = kept.into_iter().cloned().collect();
    }

    /// Sets the consumers of watches, mirrors and sources.
    pub(crate) fn set_internal(&mut self, names: Vec<Arc<str>>) {
        self.internal_room = self.internal_room.max(names.len());
        self.internal = names;
    }

    /// Returns the named consumers that get one of this many lanes.
    pub(super) fn most_urgent(&self, lanes: usize) -> Vec<&LaneSlot> {
        pick_most_urgent(&self.named, lanes, |slot| slot.urgency)
    }
}
