//! History: an input log with keyframes, so that any moment can be visited again and continued differently.
//!
//! A *position* counts steps and inputs from the beginning. A [`Branch`] is one course of events:
//! its inputs, keyframes along the way, and the furthest state reached. Going somewhere clones the
//! nearest keyframe at or before it and steps forward from there. An input before the end of a branch
//! makes a new one; the old stays.

use std::fmt::Debug;
use std::sync::Arc;

use super::Time;

/// A state machine whose whole course follows from its inputs.
pub trait Machine: Clone + Debug {
    /// An input from outside.
    type Input: Clone + Debug;
    /// Returns the number of steps and inputs so far.
    fn position(&self) -> u64;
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

/// A branch's index in [`History::branches()`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct BranchId(pub usize);

/// One course of events.
#[derive(Debug, Clone)]
pub struct Branch<M: Machine> {
    /// The branch it left, and the position where it left it.
    pub parent: Option<(BranchId, u64)>,
    /// Its inputs from the very beginning, in order.
    pub inputs: Vec<LoggedInput<M::Input>>,
    keyframes: Vec<Arc<M>>,
    head: Arc<M>,
}

impl<M: Machine> Branch<M> {
    /// Returns the furthest state reached.
    pub fn head(&self) -> &M {
        &self.head
    }
}

/// A machine with all branches of its past.
#[derive(Debug, Clone)]
pub struct History<M: Machine> {
    branches: Vec<Branch<M>>,
    current: BranchId,
    cursor: M,
    /// Positions between keyframes: few enough that stepping from one to the next is not felt.
    interval: u64,
}

impl<M: Machine> History<M> {
    /// Creates a history that begins with this machine and keeps a keyframe every `interval` positions.
    pub fn new(machine: M, interval: u64) -> Self {
        let start = Arc::new(machine.clone());
        Self {
            branches: vec![Branch {
                parent: None,
                inputs: Vec::new(),
                keyframes: vec![Arc::clone(&start)],
                head: start,
            }],
            current: BranchId(0),
            cursor: machine,
            interval: interval.max(1),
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

    /// Returns the furthest state reached on this branch.
    pub fn head(&self) -> &M {
        if self.at_head() { &self.cursor } else { &self.branch().head }
    }

    /// Returns whether the cursor is at the end of its branch.
    pub fn at_head(&self) -> bool {
        self.cursor.position() >= self.branch().head.position()
    }

    /// Returns the first position that can be visited.
    pub fn start_position(&self) -> u64 {
        self.branch().keyframes.first().map_or(0, |frame| frame.position())
    }

    /// Returns the last position reached on this branch.
    pub fn end_position(&self) -> u64 {
        self.head().position()
    }

    /// Returns the time of the next input of this branch or the next step.
    pub fn next_at(&mut self) -> Option<Time> {
        let position = self.cursor.position();
        match self.input_at(position) {
            Some(logged) => Some(logged.at),
            None => self.cursor.next_at(),
        }
    }

    /// Advances by one position: replays the branch, or continues it at its end. Returns false if there is
    /// nothing to do.
    pub fn forward(&mut self) -> bool {
        let position = self.cursor.position();
        if let Some(logged) = self.input_at(position).cloned() {
            self.cursor.idle_until(logged.at);
            self.cursor.apply_input(&logged.input);
        } else if !self.cursor.step() {
            return false;
        }
        self.save_keyframe();
        true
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

    /// Goes to a position, at most to the end of the branch.
    pub fn seek(&mut self, position: u64) {
        let position = position.clamp(self.start_position(), self.end_position());
        self.save_head();
        if position < self.cursor.position()
            || self.keyframe(position).position() > self.cursor.position()
        {
            self.cursor = (*self.keyframe(position)).clone();
        }
        while self.cursor.position() < position && self.forward() {}
    }

    /// Goes to the last moment at or before `at`, at most to the end of the branch.
    pub fn seek_time(&mut self, at: Time) {
        self.save_head();
        if at < self.cursor.now() {
            let frames = &self.branch().keyframes;
            // Strictly before, since events of the same time may lie on both sides of a keyframe.
            let index = frames.partition_point(|frame| frame.now() < at).saturating_sub(1);
            self.cursor = (*frames[index]).clone();
        }
        let end = self.end_position();
        while self.cursor.position() < end {
            match self.next_at() {
                Some(next) if next <= at => {
                    if !self.forward() {
                        break;
                    }
                }
                _ => break,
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
        let logged = LoggedInput { position: self.cursor.position(), at: self.cursor.now(), input };
        self.cursor.apply_input(&logged.input);
        let branch = &mut self.branches[self.current.0];
        branch.inputs.push(logged);
        self.save_keyframe();
        self.save_head();
        self.current
    }

    /// Switches to another branch, at the position of the cursor or at the branch's end if that comes
    /// first. Returns false if there is no such branch.
    pub fn switch(&mut self, branch: BranchId) -> bool {
        if branch.0 >= self.branches.len() {
            return false;
        }
        self.save_head();
        let position = self.cursor.position();
        self.current = branch;
        self.cursor = (*self.keyframe(position)).clone();
        self.seek(position);
        true
    }

    /// Begins a new branch at the cursor, also at the end of the current one; it becomes the current
    /// one, the old one is kept.
    pub fn fork(&mut self) {
        self.save_head();
        let position = self.cursor.position();
        let old = self.branch();
        let branch = Branch {
            parent: Some((self.current, position)),
            inputs: old.inputs.iter().filter(|i| i.position < position).cloned().collect(),
            keyframes: old.keyframes.iter().filter(|k| k.position() <= position).cloned().collect(),
            head: Arc::new(self.cursor.clone()),
        };
        self.branches.push(branch);
        self.current = BranchId(self.branches.len() - 1);
    }

    /// Removes everything after the cursor from its branch. Used to discard what was computed ahead and not
    /// shown yet.
    pub fn cut(&mut self) {
        let position = self.cursor.position();
        let branch = &mut self.branches[self.current.0];
        branch.inputs.retain(|logged| logged.position < position);
        branch.keyframes.retain(|frame| frame.position() <= position);
        branch.head = Arc::new(self.cursor.clone());
    }

    /// Copies the current branch of another history with the same beginning, up to a position, as a new
    /// branch. It becomes the current one, and the cursor stands at its end.
    pub fn adopt(&mut self, other: &Self, position: u64) {
        self.save_head();
        let course = other.branch();
        let frames = course.keyframes.iter().filter(|frame| frame.position() <= position);
        let start = self.start_position();
        self.branches.push(Branch {
            parent: Some((self.current, start)),
            inputs: course.inputs.iter().filter(|i| i.position < position).cloned().collect(),
            keyframes: frames.cloned().collect(),
            head: Arc::new(other.cursor.clone()),
        });
        self.current = BranchId(self.branches.len() - 1);
        self.cursor = (*self.keyframe(position)).clone();
        while self.cursor.position() < position && self.forward() {}
        self.cut();
    }

    fn branch(&self) -> &Branch<M> {
        &self.branches[self.current.0]
    }

    fn input_at(&self, position: u64) -> Option<&LoggedInput<M::Input>> {
        let inputs = &self.branch().inputs;
        let index = inputs.partition_point(|logged| logged.position < position);
        inputs.get(index).filter(|logged| logged.position == position)
    }

    /// Returns the last keyframe at or before a position.
    fn keyframe(&self, position: u64) -> Arc<M> {
        let frames = &self.branch().keyframes;
        let index = frames.partition_point(|frame| frame.position() <= position);
        Arc::clone(&frames[index.saturating_sub(1)])
    }

    /// Keeps a keyframe if the last one is at least `interval` positions behind.
    fn save_keyframe(&mut self) {
        let (position, interval) = (self.cursor.position(), self.interval);
        let branch = &mut self.branches[self.current.0];
        if branch.keyframes.last().is_none_or(|last| position >= last.position() + interval) {
            branch.keyframes.push(Arc::new(self.cursor.clone()));
        }
    }

    /// Saves the furthest state before the cursor leaves it.
    fn save_head(&mut self) {
        let branch = &mut self.branches[self.current.0];
        if self.cursor.position() >= branch.head.position() {
            branch.head = Arc::new(self.cursor.clone());
        }
    }
}
