//! Records the moments of a lookahead, and moves the cursor through their highlights.

use crate::kernel::EventKind;
use crate::view::base::names::Names;
use crate::view::caption;
use crate::view::events::step_index::Hop;
use crate::view::player::highlights::{Cursor, Highlights, Moment};

use super::{Mode, Playback};

impl Playback {
    /// Begins a lookahead: from now on, hops are recorded as moments instead of being shown.
    pub(crate) fn start_recording(&mut self) {
        self.recording = Some(Vec::new());
        self.at_rest = false;
        self.mode = Mode::Lookahead;
    }

    /// Ends the lookahead, and returns its moments.
    pub(crate) fn stop_recording(&mut self) -> Vec<Moment> {
        self.mode = Mode::Paused;
        self.recording.take().unwrap_or_default()
    }

    pub(super) fn record_moment(&mut self, hop: Hop) {
        let Some(moments) = &mut self.recording else { return };
        let names = Names::new(self.timeline.world());
        let arrives = names.trace().since(hop.first).take_while(|event| event.id < hop.end);
        let sent = arrives.filter_map(|event| match event.kind {
            EventKind::Arrived { sent, .. } => names.event(sent),
            _ => None,
        });
        let leaves = sent.map(|event| event.at).min().unwrap_or(hop.at);
        // Only lessons tell stories.
        let story = self.lesson.is_active().then(|| caption::story(names, &hop)).flatten();
        let wanted = self.lesson.is_about(&self.timeline, hop);
        moments.push(Moment { hop, leaves, story, wanted });
    }

    /// Goes back to a moment, and discards the events that were run ahead of it.
    pub(crate) fn discard_after(&mut self, cursor: Cursor) {
        self.timeline.go_to(cursor);
        self.cut();
    }

    /// Adds highlights to the current branch, and returns their index.
    pub(crate) fn add_highlights(&mut self, highlights: Highlights) -> usize {
        self.timeline.add_highlights(highlights)
    }

    /// Adds highlights that take no time, and treats them as shown.
    pub(crate) fn add_instant_highlights(&mut self, highlights: Highlights) {
        // In a lesson, even an immediate effect is told.
        if self.lesson.is_active() && highlights.has_moments() {
            self.timeline.add_highlights(highlights);
        }
        self.reset_clock();
        self.reveal_lesson();
    }

    pub(crate) const fn shows_highlights(&self) -> bool {
        matches!(self.mode, Mode::Highlights(_))
    }

    /// Returns the highlights that belong to this moment of a lesson; while some are being shown, those.
    pub(crate) fn lesson_highlights(&self) -> Option<&Highlights> {
        let shown = match self.mode {
            Mode::Highlights(index) => self.timeline.highlights().get(index),
            _ => None,
        };
        shown.filter(|shown| shown.has_moments()).or_else(|| self.lesson.highlights(&self.timeline))
    }

    /// Begins to show highlights, without moving the cursor.
    pub(crate) fn start_highlights(&mut self, index: usize) {
        self.mode = Mode::Highlights(index);
        if let Some(highlights) = self.shown_mut() {
            highlights.rewind();
        }
    }

    /// Goes to the beginning of the highlights that are shown.
    pub(crate) fn seek_start_of_highlights(&mut self) {
        let Some(start) = self.shown_mut().map(|highlights| highlights.start()) else { return };
        self.timeline.go_to(start);
        self.reset_clock();
        self.feedback.clear_pulses();
        self.poll_lesson();
    }

    /// Shows highlights from the cursor on.
    pub(crate) fn resume_highlights(&mut self, index: usize) {
        self.mode = Mode::Highlights(index);
        let position = self.timeline.world().position();
        if let Some(highlights) = self.shown_mut() {
            highlights.go_to(position);
        }
    }

    /// Shows the highlights for this many milliseconds. Returns whether they have ended.
    pub(crate) fn continue_highlights(&mut self, ms: f64) -> bool {
        let Some(highlights) = self.shown_mut() else {
            self.pause();
            return false;
        };
        highlights.pass(ms);
        let (target, over, end) = (highlights.target(), highlights.is_over(), highlights.end());
        let mut landed = None;
        while self.timeline.world().position() < target.floor
            || (self.timeline.world().position() < target.ceiling
                && self.timeline.next_at().is_some_and(|next| next <= target.at))
        {
            match self.advance() {
                Some(hop) => landed = hop.or(landed),
                None => break,
            }
        }
        self.timeline.idle_until(target.at);
        if let Some(hop) = landed.filter(|_| target.passing.is_none()) {
            self.show_hop(hop);
        }
        if over {
            self.mode = Mode::Paused;
            self.timeline.idle_until(end.at);
        }
        over
    }

    /// Goes to the moment of highlights before or after this one. Returns false if there is none.
    pub(super) fn step_moment(&mut self, forward: bool) -> bool {
        self.pause();
        let here = self.timeline.world().position();
        let all = self.timeline.highlights();
        let ends = all.iter().flat_map(|one| [one.start().position, one.end().position]);
        let moments = all.iter().flat_map(Highlights::positions).chain(ends);
        let next = match forward {
            true => moments.filter(|position| *position > here).min(),
            false => moments.filter(|position| *position < here).max(),
        };
        // A step begins with the last moment of the one before.
        let step = self.lesson.step();
        if !forward && step > 0 && next.is_none_or(|next| next <= self.lesson.step_start()) {
            self.go_to_step(step - 1);
            return true;
        }
        next.inspect(|position| self.seek(*position)).is_some()
    }

    fn shown_mut(&mut self) -> Option<&mut Highlights> {
        let Mode::Highlights(index) = self.mode else { return None };
        self.timeline.highlights_mut(index)
    }
}
