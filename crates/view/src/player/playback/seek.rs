//! Jumps of the cursor: to hops, positions and times, to other branches, and back by undo.

use crate::caption::describe_input;
use crate::player::highlights::Cursor;
use crate::player::lesson_runner::ActiveLesson;
use crate::player::timeline::Destination;
use crate::player::timeline_scale::Scale;
use windtunnel_engine::kernel::{BranchId, EventId, LoggedInput, Span, Time};
use windtunnel_engine::world::Input;

use super::Playback;
use super::run::Goal;

/// The longest virtual time a hop looks ahead.
const HOP_LIMIT: Span = Span::secs(90);
/// The number of moments that undo remembers.
const UNDO_DEPTH: usize = 64;

/// A moment that undo can restore.
#[derive(Debug)]
pub(super) struct UndoEntry {
    branch: BranchId,
    cursor: Cursor,
    /// The former state of the lesson, if it has taken another branch since.
    lesson: Option<ActiveLesson>,
}

impl Playback {
    /// Returns whether the user goes from hop to hop: then their clicks are not played.
    pub(crate) const fn is_stepping(&self) -> bool {
        self.is_stepping
    }

    pub(crate) const fn set_stepping(&mut self, steps: bool) {
        self.is_stepping = steps;
    }

    /// Goes to the next hop: at once if `hurry`, else showing the way there.
    pub(crate) fn hop_forward(&mut self, hurry: bool) {
        // A second press does not wait for the first one's frame to arrive.
        if self.is_stepping && self.shows_highlights() {
            self.continue_highlights(f64::INFINITY);
        }
        self.pause();
        self.is_stepping = true;
        match self.timeline.later_hops().first().copied() {
            Some(hop) if hurry => self.seek(hop.position),
            Some(hop) => self.show_way_to(hop),
            None if self.has_no_more_hops() => {}
            None => {
                self.leave_waiting_lesson();
                self.run(Goal::Hop, HOP_LIMIT);
            }
        }
    }

    /// Returns whether no hop follows this moment, unless the user acts.
    pub(super) fn has_no_more_hops(&mut self) -> bool {
        self.timeline.later_hops().is_empty() && !self.has_flights() && !self.goes_on()
    }

    pub(crate) fn hop_back(&mut self) {
        self.is_stepping = true;
        let number = self.timeline.hop_number();
        let here = self.timeline.cursor();
        let hop = self.timeline.hop();
        let exactly = hop.is_some_and(|hop| (hop.position, hop.at) == (here.position, here.at));
        self.seek_hop(if exactly { number.saturating_sub(1) } else { number });
    }

    /// Goes to the hop with this number; 0 is the beginning.
    fn seek_hop(&mut self, number: usize) {
        let hop = number.checked_sub(1).and_then(|n| self.timeline.hops().get(n));
        self.seek(hop.map_or(0, |hop| hop.position));
    }

    /// Goes to a position of this branch, exactly as it was when it was first reached.
    pub(crate) fn seek(&mut self, position: u64) {
        self.flush_moments();
        let history = self.timeline.history();
        let start = history.start_position();
        let end = history.end_position();
        let position = position.clamp(start, end);
        if self.jumps_later(self.timeline.branch(), Destination::Position(position), None) {
            return;
        }
        if self.timeline.world().position() == position {
            // Time may have passed since then; going elsewhere and back undoes that.
            if position > start {
                self.timeline.seek(position - 1);
            } else if end > start {
                self.timeline.seek(start + 1);
            }
        }
        self.timeline.seek(position);
        self.after_seek();
    }

    /// Goes to a position of this branch without any feedback.
    pub(crate) fn seek_silently(&mut self, position: u64) {
        self.flush_moments();
        self.timeline.seek(position);
        self.flights = None;
    }

    /// Goes to a time of this branch; runs there if it has not been reached yet.
    pub(crate) fn seek_time(&mut self, at: Time) {
        if self.jumps_later(self.timeline.branch(), Destination::Time(at), None) {
            return;
        }
        let end = self.timeline.history().head().now();
        if at > end {
            self.pause();
            self.seek_silently(u64::MAX);
            return self.run(Goal::Time(at), at.since(end) + Span(1));
        }
        self.timeline.seek_time(at);
        self.after_seek();
    }

    /// Goes to the position just after an event of this branch.
    pub(crate) fn seek_event(&mut self, event: EventId) {
        if !self.jumps_later(self.timeline.branch(), Destination::Event(event), None) {
            self.seek(self.timeline.index().position_of(event));
        }
    }

    /// Goes to a place on the timeline, 0 to 1.
    pub(crate) fn seek_fraction(&mut self, fraction: f64) {
        let fraction = if fraction.is_finite() { fraction.clamp(0.0, 1.0) } else { 0.0 };
        self.seek(Scale::of(&self.timeline).position(fraction));
    }

    /// Pauses, and shows the moment to which the cursor has jumped.
    pub(crate) fn after_seek(&mut self) {
        self.pause();
        self.flights = None;
        self.feedback.clear_pulses();
        let here = self.timeline.world().position();
        if let Some(hop) = self.timeline.hop().filter(|hop| hop.position == here) {
            self.feedback.pulse(&self.timeline, hop);
        }
    }

    pub(crate) fn switch_branch(&mut self, branch: BranchId) {
        if branch != self.timeline.branch() && branch.0 < self.timeline.history().branches().len() {
            self.push_undo();
            let here = Destination::Position(self.timeline.world().position());
            if !self.jumps_later(branch, here, None) {
                self.timeline.switch(branch);
                self.after_seek();
            }
        }
    }

    /// Returns to the branch and moment before the last input, fork or switch.
    pub(crate) fn undo(&mut self) {
        let Some(entry) = self.undo.pop() else { return };
        if let Some(lesson) = entry.lesson {
            self.lesson.restore(lesson);
        }
        let UndoEntry { branch, cursor, .. } = entry;
        self.undone = self
            .input_after(branch, cursor)
            .map(|input| (cursor.position, format!("Undone: {}.", describe_input(input))));
        if !self.jumps_later(branch, Destination::Position(cursor.position), Some(cursor.at)) {
            self.timeline.switch_at(branch, cursor.position);
            self.seek(cursor.position);
            self.timeline.idle_until(cursor.at);
        }
    }

    /// Returns the input with which the current branch goes on from a moment; none if it does not pass there.
    fn input_after(&self, branch: BranchId, cursor: Cursor) -> Option<&Input> {
        let current = self.timeline.history().branches().get(self.timeline.branch().0)?;
        let passes =
            branch == self.timeline.branch() || current.parent == Some((branch, cursor.position));
        let next = self.timeline.inputs().iter().find(|logged| logged.position == cursor.position);
        next.filter(|_| passes).map(|logged| &logged.input)
    }

    pub(crate) fn clear_undo(&mut self) {
        self.undone = None;
        self.undo.clear();
    }

    /// Remembers this moment for undo.
    pub(super) fn push_undo(&mut self) {
        self.push_undo_to(self.timeline.branch(), self.timeline.cursor(), None);
    }

    /// Does the same before the lesson takes another branch.
    pub(crate) fn push_undo_with_lesson(&mut self) {
        self.push_undo_to(self.timeline.branch(), self.timeline.cursor(), self.lesson.snapshot());
    }

    pub(super) fn push_undo_to(
        &mut self,
        branch: BranchId,
        cursor: Cursor,
        lesson: Option<ActiveLesson>,
    ) {
        self.undone = None;
        self.undo.push(UndoEntry { branch, cursor, lesson });
        if self.undo.len() > UNDO_DEPTH {
            self.undo.remove(0);
        }
    }

    /// Returns the moment at which a branch was left last.
    pub(super) fn left_at(&self, branch: BranchId) -> Option<Cursor> {
        self.undo.iter().rfind(|entry| entry.branch == branch).map(|entry| entry.cursor)
    }

    /// Returns the inputs of a talk and the position at which the speaker left it, while something is tried
    /// out beside it.
    pub(crate) fn interrupted_talk(&self) -> Option<(&[LoggedInput<Input>], u64)> {
        let talk = self.timeline.talk().filter(|_| self.timeline.is_off_talk())?;
        let branch = self.timeline.history().branches().get(talk.0)?;
        Some((&branch.inputs, self.left_at(talk)?.position))
    }

    /// Undoes what was tried out beside a talk.
    pub(crate) fn return_to_talk(&mut self) {
        while self.timeline.is_off_talk() && !self.undo.is_empty() {
            self.undo();
        }
    }
}
