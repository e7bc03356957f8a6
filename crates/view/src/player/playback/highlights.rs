//! Moves the cursor through highlights, and from moment to moment.

use crate::Pace;
use crate::base::names::Names;
use crate::base::traffic_class::Class;
use crate::events::step_index::Hop;
use crate::player::highlights::{Cursor, Highlights, Timing, reading_ms};
use crate::player::moments::Moment;
use windtunnel_engine::kernel::Span;

use super::recording::leaves;
use super::{Mode, Playback};

/// The most engine steps per tick. Longer stretches are jumped over.
const SLICE: u64 = 2_000;
/// The most messages of Raft that are shown in one part.
const MOST_INNER: usize = 40;
/// The time that passes when an action has come to rest. It tells the user's next action from the next
/// request of the same command, which follows its answer at once.
const REST: Span = Span::micros(1);

impl Playback {
    /// Goes back to a moment, and discards the events that were run ahead of it.
    pub(crate) fn discard_after(&mut self, cursor: Cursor) {
        self.timeline.go_to(cursor);
        self.cut();
    }

    /// Ends a lookahead at the moment at which the effects of its action are complete.
    pub(crate) fn rest_at(&mut self, cursor: Cursor) {
        if cursor != self.timeline.cursor() {
            self.discard_after(cursor);
        }
        self.timeline.idle_until(cursor.at + REST);
    }

    /// Adds the moments of a lookahead to the current branch. They were not shown yet.
    pub(crate) fn add_part(&mut self, from: Cursor, to: Cursor, moments: &[Moment]) {
        self.add_known_part(from, to, moments);
        self.unseen = Some((self.timeline.branch(), from.position));
    }

    /// Does the same for moments that the user knows.
    pub(crate) fn add_known_part(&mut self, from: Cursor, to: Cursor, moments: &[Moment]) {
        self.timeline.moments_mut().add(from, to, moments);
    }

    /// Returns whether the events after the cursor were run ahead, and never shown.
    pub(super) fn is_rest_unseen(&self) -> bool {
        let timeline = &self.timeline;
        let here = self.timeline.world().position();
        self.unseen.is_some_and(|(branch, seen)| branch == timeline.branch() && here >= seen)
    }

    /// Records that the user sees the current moment.
    pub(crate) fn mark_seen(&mut self) {
        if self.is_rest_unseen() {
            self.unseen = Some((self.timeline.branch(), self.timeline.world().position()));
        }
    }

    pub(crate) const fn shows_highlights(&self) -> bool {
        matches!(self.mode, Mode::Highlights)
    }

    /// Returns whether the highlights have no screen time left.
    pub(crate) fn are_highlights_over(&self) -> bool {
        self.shown.as_ref().is_none_or(Highlights::is_over)
    }

    /// Returns the timing of highlights on the current branch.
    pub(crate) fn timing(&self) -> Timing {
        if self.is_in_lesson() { Timing::LESSON } else { Timing::FREE }
    }

    /// Returns the moment that the caption tells of. A step of a lesson begins without one.
    pub(crate) fn current_moment(&self) -> Option<&Moment> {
        let last = self.timeline.moments().until(self.timeline.world().position()).last();
        last.filter(|moment| moment.cursor.position > self.lesson.step_start())
    }

    /// Returns the screen time that the caption still needs to be read, in milliseconds.
    pub(crate) fn reading_ms(&self) -> f64 {
        let story = self.current_moment().and_then(|moment| moment.story.as_ref());
        story.map_or(0.0, |story| (reading_ms(story) - self.caption_ms).max(0.0))
    }

    /// Goes to `from`, and begins to show these moments, and Raft's messages if they were asked for.
    pub(crate) fn start_highlights(
        &mut self,
        from: Cursor,
        to: Cursor,
        mut moments: Vec<Moment>,
        timing: Timing,
    ) {
        if from != self.timeline.cursor() {
            self.timeline.go_to(from);
            self.flights = None;
            self.poll_lesson();
        }
        if self.timeline.filter().shows_inner() {
            let hops = self.timeline.later_hops().iter();
            let hops = hops.take_while(|hop| hop.position <= to.position);
            let inner = hops.filter(|hop| hop.class.is_some_and(|of| Class::INNER.contains(&of)));
            moments.extend(inner.take(MOST_INNER).map(|hop| self.silent_moment(*hop)));
            moments.sort_by_key(|moment| moment.cursor.position);
        }
        self.shown = Some(Highlights::new(from, to, &moments, timing));
        self.mode = Mode::Highlights;
    }

    /// Begins to show the way to the next known hop.
    pub(super) fn show_way_to(&mut self, hop: Hop) {
        let moment = self.silent_moment(hop);
        let from = self.timeline.cursor();
        let to = moment.cursor;
        self.shown = Some(Highlights::new(from, to, &[moment], Timing::FREE));
        self.mode = Mode::Highlights;
    }

    fn silent_moment(&self, hop: Hop) -> Moment {
        let names = Names::new(self.timeline.history().ahead_of(hop.position));
        Moment::silent(Cursor { position: hop.position, at: hop.at }, leaves(names, hop))
    }

    /// Begins to show the known events from the cursor to the end of the next part, or of the branch. Returns
    /// false if there are none.
    pub(crate) fn resume_highlights(&mut self, timing: Timing) -> bool {
        let from = self.timeline.cursor();
        let known = self.timeline.moments();
        let head = self.timeline.history().head();
        let to = match known.part_after(from.position) {
            Some(part) => part.to,
            None if self.timeline.at_head() => return false,
            None => Cursor { position: head.position(), at: head.now() },
        };
        let later = known.after(from.position).iter();
        let moments: Vec<Moment> =
            later.take_while(|moment| moment.cursor.position <= to.position).cloned().collect();
        self.start_highlights(from, to, moments, timing);
        true
    }

    /// Shows the highlights for this many milliseconds. Returns whether they have ended.
    pub(crate) fn continue_highlights(&mut self, ms: f64) -> bool {
        let speed = match self.pace {
            Pace::Highlights { speed } => speed.clamp(0.05, 20.0),
            _ => 1.0,
        };
        self.pass_highlights(ms * speed)
    }

    /// Goes to the moment of the highlights at which a worker begins to work, and pauses. Returns false if
    /// there is none.
    pub(crate) fn pause_at_work(&mut self) -> bool {
        let Some(ms) = self.shown.as_ref().and_then(Highlights::work_ms) else { return false };
        self.pass_highlights(ms);
        self.pause();
        true
    }

    fn pass_highlights(&mut self, ms: f64) -> bool {
        let Some(highlights) = &mut self.shown else {
            self.pause();
            return false;
        };
        highlights.pass(ms);
        let target = highlights.target();
        let over = highlights.is_over();
        let end = highlights.end();
        let before = self.timeline.world().position();
        if target.floor > before + SLICE {
            self.timeline.seek(target.floor - 1);
        }
        let mut landed = None;
        for _ in 0..=SLICE {
            let here = self.timeline.world().position();
            let is_due = self.timeline.next_at().is_some_and(|next| next <= target.at);
            if here >= target.floor && (here >= target.ceiling || !is_due) {
                break;
            }
            let Some(hop) = self.advance() else { break };
            landed = hop.or(landed);
        }
        self.timeline.idle_until(target.at);
        if let Some(hop) = landed.filter(|_| target.passing.is_none()) {
            self.feedback.pulse(&self.timeline, hop);
        }
        if over {
            self.mode = Mode::Paused;
            self.timeline.idle_until(end.at);
        }
        over
    }

    /// Goes to the next known moment, or else to the end of the branch. Returns false if there is no such
    /// moment.
    pub(crate) fn step_forward(&mut self) -> bool {
        let here = self.timeline.world().position();
        let known = self.timeline.moments();
        let next = known.after(here).first().map(|moment| moment.cursor.position);
        let part = next.and_then(|next| known.part_at(next));
        match next.zip(part) {
            // A lesson goes on only at the end of a part.
            Some((next, part)) if self.is_in_lesson() && known.ends_part(next) => {
                self.seek(part.to.position);
            }
            Some((next, _)) => self.seek(next),
            None if self.timeline.at_head() => self.pause(),
            None => self.seek(u64::MAX),
        }
        next.is_some()
    }

    /// Goes to the moment before the current one, or to the beginning.
    pub(crate) fn step_back(&mut self) {
        let known = self.timeline.moments().until(self.timeline.world().position());
        let before = known.iter().rev().nth(1).map_or(0, |moment| moment.cursor.position);
        // A step begins with the last moment of the one before.
        let step = self.lesson.step();
        if self.is_in_lesson() && step > 0 && before <= self.lesson.step_start() {
            self.pause();
            return self.go_to_step(step - 1);
        }
        self.seek(before);
    }

    /// Goes to the end of the part before the current one, or to the beginning.
    pub(crate) fn previous_part(&mut self) {
        let known = self.timeline.moments();
        let current = known.part_at(self.timeline.world().position());
        let end = current.map_or(0, |part| part.to.position);
        let before = known.parts().iter().rfind(|part| part.to.position < end);
        self.seek(before.map_or(0, |part| part.to.position));
    }
}
