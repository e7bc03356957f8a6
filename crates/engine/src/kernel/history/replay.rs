//! Computes a forgotten stretch of a branch again, step by step and without changing the history, so that
//! the work can be done in slices and given up at any time.

use std::sync::Arc;

use super::{Branch, BranchId, History, Machine, PERIOD};

/// The number of intervals that are computed beyond the moment that is sought, to show what follows it.
const MARGIN: u64 = PERIOD / 4;

/// A stretch of a branch that is being computed again.
#[derive(Debug, Clone)]
pub struct Replay<M: Machine> {
    /// A history with only that branch, whose cursor began at a checkpoint.
    scratch: History<M>,
    branch: BranchId,
    /// The effort at the checkpoint where the replay began.
    from: u64,
    /// The effort at which it ends at the latest.
    until: u64,
}

impl<M: Machine> Replay<M> {
    /// Returns the state that it has reached.
    pub fn cursor(&self) -> &M {
        self.scratch.cursor()
    }

    /// Advances by one position. Returns false if the replay is finished. `is_before` must be the predicate
    /// that was passed to [`History::replay`].
    pub fn forward(&mut self, is_before: impl Fn(&M) -> bool) -> bool {
        let effort = self.cursor().effort();
        if !is_before(self.cursor()) {
            self.until = self.until.min(effort + MARGIN * self.scratch.interval);
        }
        effort < self.until && self.scratch.forward()
    }

    /// Returns the first position whose events are still recorded.
    pub fn known_from(&self) -> u64 {
        self.scratch.known_from(BranchId(0)).unwrap_or(0)
    }

    /// Returns the effort so far, and an upper bound of the total effort.
    pub fn progress(&self) -> (u64, u64) {
        (self.cursor().effort() - self.from, self.until.saturating_sub(self.from))
    }
}

impl<M: Machine> History<M> {
    /// Returns whether a moment of a branch can be reached from a keyframe. `is_before` tells whether a
    /// state is before that moment.
    pub fn remembers(&self, branch: BranchId, is_before: impl Fn(&M) -> bool) -> bool {
        let Some(target) = self.branches.get(branch.0) else { return false };
        let (Some(first), Some(last)) = (target.keyframes.first(), target.keyframes.last()) else {
            return false;
        };
        let is_current = branch == self.current;
        let begins_before = first.position() == target.start_position() || is_before(first);
        let ends_after = target.reaches_head
            || !is_before(last)
            || (is_current && (self.at_head() || !is_before(&self.cursor)));
        begins_before && ends_after
    }

    /// Returns the saved state of this branch from which a moment is computed soonest, outside the history.
    /// `is_before` tells whether a state is at or before that moment.
    pub fn state_before(&self, is_before: impl Fn(&M) -> bool) -> &M {
        if self.at_head() && is_before(&self.cursor) {
            return &self.cursor;
        }
        let branch = self.branch();
        let keyframe = branch.keyframes.iter().rfind(|frame| is_before(frame));
        keyframe.or_else(|| branch.checkpoint_before(&is_before)).map_or(self.start(), Arc::as_ref)
    }

    /// Begins to compute the stretch around a moment of a branch again; `None` if there is no such branch.
    /// `is_before` tells whether a state is before that moment.
    pub fn replay(&self, branch: BranchId, is_before: impl Fn(&M) -> bool) -> Option<Replay<M>> {
        let target = self.branches.get(branch.0)?;
        let end = if branch == self.current { self.head().effort() } else { target.head.effort() };
        let next = target.checkpoints.partition_point(|checkpoint| is_before(checkpoint));
        let from = target.checkpoint_before(&is_before)?;
        let latest = target.checkpoints.get(next).map_or(end, |checkpoint| checkpoint.effort());
        let copy = Branch { keyframes: vec![Arc::clone(from)], ..target.clone() };
        Some(Replay {
            scratch: Self {
                branches: vec![copy],
                current: BranchId(0),
                cursor: M::clone(from),
                interval: self.interval,
                skips_keyframes: false,
            },
            branch,
            from: from.effort(),
            until: end.min(latest + MARGIN * self.interval),
        })
    }

    /// Makes the stretch of a finished replay the one that its branch remembers, and goes to its end.
    pub fn restore(&mut self, replay: Replay<M>) {
        let Replay { scratch: Self { mut branches, cursor, .. }, branch, from, .. } = replay;
        let Some(Branch { mut keyframes, .. }) = branches.pop() else { return };
        if from > self.start().effort() {
            let period = self.period();
            keyframes.retain(|frame| frame.effort() / period > from / period);
        }
        self.save_head();
        self.enter(branch);
        self.cursor = cursor;
        let target = &mut self.branches[branch.0];
        target.keyframes = keyframes;
        target.reaches_head = false;
        if self.cursor.position() >= target.head.position() {
            // Time may have passed after the last step.
            self.cursor.idle_until(target.head.now());
            self.save_head();
        }
    }

    /// Computes the stretch around a moment of a branch again at once, if it is forgotten.
    pub(super) fn recompute(&mut self, branch: BranchId, is_before: impl Fn(&M) -> bool) {
        if !self.remembers(branch, &is_before)
            && let Some(mut replay) = self.replay(branch, &is_before)
        {
            while replay.forward(&is_before) {}
            self.restore(replay);
        }
    }
}
