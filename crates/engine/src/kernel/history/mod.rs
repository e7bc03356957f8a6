//! History: an input log with keyframes, so that any moment can be visited again and continued differently.
//!
//! A *position* counts steps and inputs from the beginning. A [`Branch`] is one course of events:
//! its inputs, keyframes along the way, and the furthest state reached. Going somewhere clones the
//! nearest keyframe at or before it and steps forward from there. An input before the end of a branch
//! makes a new one; the old stays.
//!
//! Keyframes are spaced by [`Machine::effort`], not by positions. So a seek costs the same among large
//! messages as among small ones.
//!
//! A run can last for hours, so memory must not grow with it. After each *period* the machine forgets the
//! period before. A branch has keyframes only for a stretch of a few periods around the cursor; of the rest
//! it keeps the inputs and a few *checkpoints*, from which a [`Replay`] computes any other stretch again.

mod branch;
mod replay;
mod replayer;

use std::fmt::Debug;
use std::sync::Arc;

use super::Time;
use branch::{MAX_CHECKPOINTS, MAX_PASSED_CHECKPOINTS};

pub use branch::Branch;
pub use replay::Replay;
pub use replayer::{InputReplayer, RecordedInput, RecordedMoment, Replayed};

/// The length of a period, in intervals between keyframes.
pub(crate) const PERIOD: u64 = 32;

/// A deterministic state machine: its inputs determine all of its states.
pub trait Machine: Clone + Debug {
    /// An input from outside.
    type Input: Clone + Debug;
    /// Returns the number of steps and inputs so far.
    fn position(&self) -> u64;
    /// Returns a measure of the work done so far. It grows with every step and every input.
    fn effort(&self) -> u64;
    /// Returns the first position whose events are still recorded.
    fn known_from(&self) -> u64;
    /// Returns its virtual time.
    fn now(&self) -> Time;
    /// Returns the time of its next step, if there is one.
    fn next_at(&mut self) -> Option<Time>;
    /// Takes one step. Returns false if there is nothing to do.
    fn step(&mut self) -> bool;
    /// Lets time pass up to `at`, but not beyond the next step.
    fn idle_until(&mut self, at: Time);
    /// Applies an input. It must advance the position by at least one.
    fn apply_input(&mut self, input: &Self::Input);
    /// Drops the record of the events before the previous call. That must not change the machine's behaviour.
    fn forget(&mut self);
}

/// An input, with its position in the history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoggedInput<I> {
    /// The position before it.
    pub position: u64,
    /// The virtual time.
    pub at: Time,
    /// The input.
    pub input: I,
}

impl<I> LoggedInput<I> {
    /// Creates the record of an input that a machine is about to get.
    pub fn now(machine: &impl Machine, input: I) -> Self {
        Self { position: machine.position(), at: machine.now(), input }
    }
}

/// A branch's index in [`History::branches()`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct BranchId(pub usize);

/// A machine with all branches of its past.
#[derive(Debug, Clone)]
pub struct History<M: Machine> {
    branches: Vec<Branch<M>>,
    current: BranchId,
    cursor: M,
    /// The effort between keyframes. Small enough that stepping from one to the next causes no visible delay.
    interval: u64,
    /// True while the cursor only passes through: see [`Self::set_skips_keyframes`].
    skips_keyframes: bool,
}

impl<M: Machine> History<M> {
    /// Creates a history that begins with this machine and keeps a keyframe after each `interval` of effort.
    pub fn new(machine: M, interval: u64) -> Self {
        Self {
            branches: vec![Branch::new(Arc::new(machine.clone()))],
            current: BranchId(0),
            cursor: machine,
            interval: interval.max(1),
            skips_keyframes: false,
        }
    }

    /// Returns the machine at the moment that is being viewed.
    pub fn cursor(&self) -> &M {
        &self.cursor
    }

    /// Returns the branch that is being viewed.
    pub fn current(&self) -> BranchId {
        self.current
    }

    /// Returns all branches, oldest first.
    pub fn branches(&self) -> &[Branch<M>] {
        &self.branches
    }

    /// Returns the state with which all branches begin.
    pub fn start(&self) -> &M {
        self.branch().checkpoints.first().map_or(&self.cursor, |start| start)
    }

    /// Returns the furthest state reached on this branch.
    pub fn head(&self) -> &M {
        if self.at_head() { &self.cursor } else { &self.branch().head }
    }

    /// Returns the furthest saved state of this branch whose record still covers a position and half a period
    /// before it. Unless the branch is long, that is its head.
    pub fn furthest_state_covering(&self, position: u64) -> &M {
        let branch = self.branch();
        let period = self.period();
        let nearest = branch.keyframe(|frame| frame.position() <= position);
        // The effort at the start of the first period in which the needed events are forgotten.
        let limit = if nearest.position() <= position {
            (nearest.effort().saturating_sub(period / 2) / period + 2) * period
        } else {
            (nearest.effort() / period + 1) * period
        };
        let still_covers = |state: &M| state.effort() < limit;
        if (branch.reaches_head || self.at_head()) && still_covers(self.head()) {
            return self.head();
        }
        let frame = branch.keyframe(still_covers);
        let is_further = still_covers(&self.cursor) && self.cursor.position() > frame.position();
        if is_further { &self.cursor } else { frame }
    }

    /// Returns the first position of a branch whose events are recorded in a keyframe; `None` if the branch
    /// has no keyframes.
    pub fn known_from(&self, branch: BranchId) -> Option<u64> {
        Some(self.branches.get(branch.0)?.keyframes.first()?.known_from())
    }

    /// Returns whether the cursor is at the end of its branch.
    pub fn at_head(&self) -> bool {
        self.cursor.position() >= self.branch().head.position()
    }

    /// Returns the first position that can be visited.
    pub fn start_position(&self) -> u64 {
        self.branch().start_position()
    }

    /// Returns the last position reached on this branch.
    pub fn end_position(&self) -> u64 {
        self.head().position()
    }

    /// Returns the time of the next input of this branch or the next step.
    pub fn next_at(&mut self) -> Option<Time> {
        let position = self.cursor.position();
        match self.branch().input_at(position) {
            Some(logged) => Some(logged.at),
            None => self.cursor.next_at(),
        }
    }

    /// Advances by one position: replays the branch, or continues it at its end. Returns false if there is
    /// nothing to do.
    pub fn forward(&mut self) -> bool {
        let effort = self.cursor.effort();
        if let Some(logged) = self.branch().input_at(self.cursor.position()).cloned() {
            self.cursor.idle_until(logged.at);
            self.cursor.apply_input(&logged.input);
        } else if !self.cursor.step() {
            return false;
        }
        self.update_saved_states(effort);
        true
    }

    /// Saves no keyframes and fewer checkpoints while the cursor is on its way to a distant moment. Once that
    /// ends, the remembered stretch begins at the cursor. In between, do not seek.
    pub fn set_skips_keyframes(&mut self, skips: bool) {
        if std::mem::replace(&mut self.skips_keyframes, skips) && !skips {
            self.branches[self.current.0].begin_stretch(&self.cursor);
        }
    }

    /// Replays or continues the branch up to a time.
    pub fn run_until(&mut self, at: Time) {
        while self.next_at().is_some_and(|next| next <= at) && self.forward() {}
        self.idle_until(at);
    }

    /// Lets time pass up to `at`, but not beyond the next input or step.
    pub fn idle_until(&mut self, at: Time) {
        let limit = self.next_at().unwrap_or(Time::MAX);
        self.cursor.idle_until(at.min(limit));
    }

    /// Moves the cursor to a position, at most to the end of the branch. Outside the remembered stretch that
    /// recomputes several periods at once; [`Self::replay`] can do so in slices.
    pub fn seek(&mut self, position: u64) {
        let position = position.clamp(self.start_position(), self.end_position());
        self.recompute(self.current, |state| state.position() < position);
        self.save_head();
        let frame = self.branch().keyframe(|frame| frame.position() <= position);
        if position < self.cursor.position() || frame.position() > self.cursor.position() {
            self.cursor = M::clone(frame);
        }
        while self.cursor.position() < position && self.forward() {}
    }

    /// Goes to the last moment at or before `at`, at most to the end of the branch.
    pub fn seek_time(&mut self, at: Time) {
        self.recompute(self.current, |state| state.now() <= at);
        self.save_head();
        // Strictly before, since events of the same time may lie on both sides of a keyframe.
        let frame = self.branch().keyframe(|frame| frame.now() < at);
        if at < self.cursor.now() || frame.position() > self.cursor.position() {
            self.cursor = M::clone(frame);
        }
        let end = self.end_position();
        while self.cursor.position() < end && self.next_at().is_some_and(|next| next <= at) {
            if !self.forward() {
                break;
            }
        }
        self.idle_until(at);
    }

    /// Applies an input at this moment. Before the end of the branch this makes a new branch, which becomes
    /// the current one; the old one is kept.
    pub fn apply_input(&mut self, input: M::Input) -> BranchId {
        if !self.at_head() {
            self.fork();
        }
        let effort = self.cursor.effort();
        let logged = LoggedInput::now(&self.cursor, input);
        self.cursor.apply_input(&logged.input);
        let branch = &mut self.branches[self.current.0];
        branch.inputs.push(logged);
        self.update_saved_states(effort);
        self.current
    }

    /// Switches to a position of another branch, at most to its end. Returns false if there is no such
    /// branch.
    pub fn switch_at(&mut self, branch: BranchId, position: u64) -> bool {
        if branch.0 >= self.branches.len() {
            return false;
        }
        self.recompute(branch, |state| state.position() < position);
        self.save_head();
        self.enter(branch);
        self.cursor = M::clone(self.branch().keyframe(|frame| frame.position() <= position));
        self.seek(position);
        true
    }

    /// Begins a new branch at the cursor, also at the end of the current one; it becomes the current
    /// one, the old one is kept.
    pub fn fork(&mut self) {
        self.save_head();
        let parent = Some((self.current, self.cursor.position()));
        self.branches.push(Branch { parent, ..self.branch().clone() });
        self.enter(BranchId(self.branches.len() - 1));
        self.cut();
    }

    /// Removes everything after the cursor from its branch. Used to discard what was computed ahead and not
    /// shown yet.
    pub fn cut(&mut self) {
        self.branches[self.current.0].end_at(&self.cursor);
    }

    /// Copies the current branch of another history with the same beginning and interval, as a new branch.
    /// The cursor stays where it is.
    pub fn adopt(&mut self, other: &Self) -> BranchId {
        let mut branch = other.branch().clone();
        branch.parent = Some((self.current, self.start_position()));
        branch.head = Arc::new(other.head().clone());
        branch.reaches_head |= other.at_head();
        self.branches.push(branch);
        BranchId(self.branches.len() - 1)
    }

    /// Returns a history with only the current branch, which shares all states with this one.
    #[must_use]
    pub fn with_only_current_branch(&self) -> Self {
        Self {
            branches: vec![Branch { parent: None, ..self.branch().clone() }],
            current: BranchId(0),
            cursor: self.cursor.clone(),
            ..*self
        }
    }

    fn branch(&self) -> &Branch<M> {
        &self.branches[self.current.0]
    }

    /// Returns the length of a period, in effort.
    const fn period(&self) -> u64 {
        PERIOD * self.interval
    }

    /// Makes a branch the current one. Long branches lose their keyframes, except for this one and the
    /// previous one.
    fn enter(&mut self, branch: BranchId) {
        let previous = std::mem::replace(&mut self.current, branch);
        for (index, other) in self.branches.iter_mut().enumerate() {
            if previous != branch && index != previous.0 && index != branch.0 {
                other.forget_if_long(self.interval);
            }
        }
    }

    /// Saves keyframes and checkpoints and drops old events as they fall due, after a step or an input that
    /// began at `effort_before`. That depends only on the effort, so a state is the same however it is
    /// reached.
    fn update_saved_states(&mut self, effort_before: u64) {
        let effort = self.cursor.effort();
        let has_crossed_multiple_of = |length: u64| effort / length > effort_before / length;
        if !has_crossed_multiple_of(self.interval) {
            return;
        }
        let ends_period = has_crossed_multiple_of(self.period());
        let branch = &mut self.branches[self.current.0];
        if ends_period {
            self.cursor.forget();
            let max = if self.skips_keyframes { MAX_PASSED_CHECKPOINTS } else { MAX_CHECKPOINTS };
            branch.add_checkpoint(&self.cursor, max);
        }
        if !self.skips_keyframes {
            branch.add_keyframe(&self.cursor);
        } else if ends_period {
            // An older keyframe would keep the forgotten events alive.
            branch.begin_stretch(&self.cursor);
        }
    }

    /// Saves the furthest state before the cursor leaves it.
    fn save_head(&mut self) {
        let branch = &mut self.branches[self.current.0];
        if self.cursor.position() >= branch.head.position() {
            branch.head = Arc::new(self.cursor.clone());
            branch.reaches_head = true;
        }
    }
}

#[cfg(test)]
mod tests;
