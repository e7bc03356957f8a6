//! A branch of history: its inputs, and the states that it keeps so that it need not be computed from its
//! beginning.
//!
//! The [parent module](super) explains keyframes, checkpoints and periods. An *interval* is the
//! [effort](Machine::effort) between two keyframes, and a period has [`PERIOD`] intervals.

use std::sync::Arc;

use super::{BranchId, LoggedInput, Machine, PERIOD};

/// The maximum number of keyframes of a branch. A run of up to two periods never needs to be recomputed.
pub(super) const MAX_KEYFRAMES: usize = 2 * PERIOD as usize;
/// The maximum number of checkpoints of a branch. Beyond that they are thinned out, and seeking back takes
/// longer.
pub(super) const MAX_CHECKPOINTS: usize = 32;
/// The same for a stretch that the cursor only passes through, and that may never be visited.
pub(super) const MAX_PASSED_CHECKPOINTS: usize = 8;

/// One timeline of a history: its inputs, and the states saved along it.
#[derive(Debug, Clone)]
pub struct Branch<M: Machine> {
    /// The branch from which it was forked, and the position of the fork.
    pub parent: Option<(BranchId, u64)>,
    /// Its inputs from the very beginning, in order.
    pub inputs: Vec<LoggedInput<M::Input>>,
    /// The first state, and states at the beginnings of periods, saved without their record of past events.
    pub(super) checkpoints: Vec<Arc<M>>,
    /// One state per interval, without gaps. The range that they cover is the branch's *remembered stretch*.
    pub(super) keyframes: Vec<Arc<M>>,
    /// The furthest state reached.
    pub(super) head: Arc<M>,
    /// True if the remembered stretch goes on up to the head.
    pub(super) reaches_head: bool,
}

impl<M: Machine> Branch<M> {
    /// Creates a branch that begins with this state.
    pub(super) fn new(start: Arc<M>) -> Self {
        Self {
            parent: None,
            inputs: Vec::new(),
            checkpoints: vec![Arc::clone(&start)],
            keyframes: vec![Arc::clone(&start)],
            head: start,
            reaches_head: true,
        }
    }

    /// Returns the furthest state reached when the cursor last left it. Its record of past events may have
    /// been dropped.
    pub fn head(&self) -> &M {
        &self.head
    }

    /// Returns the first position that can be visited.
    pub(super) fn start_position(&self) -> u64 {
        self.checkpoints.first().map_or(0, |start| start.position())
    }

    /// Returns the input that is applied at a position.
    pub(super) fn input_at(&self, position: u64) -> Option<&LoggedInput<M::Input>> {
        let index = self.inputs.partition_point(|logged| logged.position < position);
        self.inputs.get(index).filter(|logged| logged.position == position)
    }

    /// Returns the last keyframe for which `is_before` holds, or else the first one.
    pub(super) fn keyframe(&self, is_before: impl Fn(&M) -> bool) -> &Arc<M> {
        let index = self.keyframes.partition_point(|frame| is_before(frame)).saturating_sub(1);
        self.keyframes.get(index).unwrap_or(&self.head)
    }

    /// Returns the checkpoint from which to compute a moment with its recent events. That is the one before
    /// the nearest: a checkpoint has no record of past events, and needs a whole period to build one.
    pub(super) fn checkpoint_before(&self, is_before: impl Fn(&M) -> bool) -> Option<&Arc<M>> {
        self.checkpoints.get(self.checkpoints.partition_point(|it| is_before(it)).saturating_sub(2))
    }

    /// Saves a state as a keyframe if it extends the remembered stretch. Drops the oldest keyframe if there
    /// are too many.
    pub(super) fn add_keyframe(&mut self, state: &M) {
        if self.keyframes.last().is_none_or(|last| last.position() < state.position()) {
            self.keyframes.push(Arc::new(state.clone()));
            if self.keyframes.len() > MAX_KEYFRAMES {
                self.keyframes.remove(0);
            }
        }
    }

    /// Makes a state the only keyframe.
    pub(super) fn begin_stretch(&mut self, state: &M) {
        self.keyframes = vec![Arc::new(state.clone())];
    }

    /// Saves a state as a checkpoint if it is the furthest one. If there are more than `max`, drops the one that
    /// leaves the smallest gap, so that they stay spread over the whole branch.
    pub(super) fn add_checkpoint(&mut self, state: &M, max: usize) {
        if self.checkpoints.last().is_some_and(|last| last.position() >= state.position()) {
            return;
        }
        self.checkpoints.push(Arc::new(without_past(state)));
        if self.checkpoints.len() > max {
            let gaps =
                self.checkpoints.windows(3).map(|three| three[2].effort() - three[0].effort());
            // The window at an index has the checkpoint after that index in its middle.
            if let Some((window, _)) = gaps.enumerate().min_by_key(|(_, gap)| *gap) {
                self.checkpoints.remove(window + 1);
            }
        }
    }

    /// Ends the branch at this state, which lies in its remembered stretch.
    pub(super) fn end_at(&mut self, state: &M) {
        let position = state.position();
        self.inputs.retain(|logged| logged.position < position);
        self.checkpoints.retain(|checkpoint| checkpoint.position() <= position);
        self.keyframes.retain(|frame| frame.position() <= position);
        self.head = Arc::new(state.clone());
        self.reaches_head = true;
    }

    /// Drops the keyframes, if the branch is too long for them to cover all of it.
    pub(super) fn forget_if_long(&mut self, interval: u64) {
        let length = self.head.effort() - self.checkpoints.first().map_or(0, |it| it.effort());
        if length > MAX_KEYFRAMES as u64 * interval && !self.keyframes.is_empty() {
            self.keyframes = Vec::new();
            self.head = Arc::new(without_past(&*self.head));
            self.reaches_head = false;
        }
    }
}

/// Returns a copy of a machine without its record of past events.
fn without_past<M: Machine>(state: &M) -> M {
    let mut copy = state.clone();
    // Each call drops only the events before the previous call, so it takes two.
    copy.forget();
    copy.forget();
    copy
}
