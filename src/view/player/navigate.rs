//! Navigation: hops forward and back, steps, seeks, branches, undo.

use crate::kernel::{BranchId, Span, Time};
use crate::view::base::names::Names;
use crate::view::base::traffic_class::Class;
use crate::view::caption;
use crate::view::events::step_index::Hop;

use super::Player;
use super::playback::{Goal, Mode, Moment, Playback};

/// The longest virtual time a hop looks ahead.
const FAR: Span = Span::secs(90);
/// The longest virtual time a step over an operation runs.
const STEP_LIMIT: Span = Span::secs(30);
/// The number of moments that undo remembers.
const UNDO: usize = 64;

impl Player {
    pub(super) fn show_classes(&mut self, classes: &[Class], shown: bool) {
        let mut changed = false;
        for class in classes {
            changed |= self.playback.timeline.filter.set(*class, shown);
        }
        if !changed {
            return;
        }
        self.view.version += 1;
        self.playback.clock.flights = None;
        self.playback.at_rest = false;
        self.playback.timeline.refilter();
    }
}

impl Playback {
    /// Goes to the next hop: at once if `hurry`, else playing.
    pub(super) fn hop_forward(&mut self, hurry: bool) {
        if self.lesson.tells_story() && self.step_moment(true) {
            return;
        }
        self.before_time_passes();
        // A second press does not wait for the first one's frame to arrive.
        let hurry = hurry || matches!(self.mode, Mode::Hop | Mode::Run(_));
        if self.nothing_to_come() {
            return self.play();
        }
        if hurry {
            return self.run(Goal::Hop, FAR);
        }
        self.play();
        if self.mode == Mode::Play {
            self.mode = Mode::Hop;
        }
    }

    pub(super) fn hop_back(&mut self) {
        if self.lesson.tells_story() && self.step_moment(false) {
            return;
        }
        self.rest();
        let number = self.timeline.hop_number();
        let here = self.timeline.spot();
        let exactly = self
            .timeline
            .hop()
            .is_some_and(|hop| (hop.position, hop.at) == (here.position, here.at));
        let target = if exactly { number.saturating_sub(1) } else { number };
        self.go_to_hop(target);
    }

    /// Goes to the hop with this number; 0 is the beginning.
    fn go_to_hop(&mut self, number: usize) {
        let hop = number.checked_sub(1).and_then(|n| self.timeline.hops().get(n)).copied();
        self.seek(hop.map_or(self.timeline.history.start_position(), |hop| hop.position));
    }

    /// Goes to the end of the current operation, or of the next known one.
    pub(super) fn step_over(&mut self) {
        if self.nothing_to_come() {
            return self.play();
        }
        let known = self.timeline.hops().get(self.timeline.hop_number()..).unwrap_or_default();
        let comes = known.iter().any(|hop| self.timeline.ends_an_operation(*hop));
        if self.timeline.world().open_ops() > 0 || comes {
            self.run(Goal::OpEnd, STEP_LIMIT);
        } else {
            self.run(Goal::Hop, STEP_LIMIT);
        }
    }

    /// Goes to a position of this branch, exactly as it was when it was first reached.
    pub(super) fn seek(&mut self, position: u64) {
        self.rest();
        let history = &mut self.timeline.history;
        let (start, end) = (history.start_position(), history.end_position());
        let position = position.clamp(start, end);
        if history.cursor().position() == position {
            // Time may have passed since then; going elsewhere and back undoes that.
            if position > start {
                history.seek(position - 1);
            } else if end > start {
                history.seek(start + 1);
            }
        }
        history.seek(position);
        self.arrived();
    }

    pub(super) fn seek_time(&mut self, at: Time) {
        self.rest();
        let end = self.timeline.history.head().now();
        if at > end {
            self.timeline.history.seek(self.timeline.history.end_position());
            self.moved();
            return self.run(Goal::Time(at), at.since(end) + Span(1));
        }
        self.timeline.history.seek_time(at);
        self.arrived();
    }

    pub(super) fn seek_fraction(&mut self, fraction: f64) {
        let hops = self.timeline.hops().len();
        let fraction = if fraction.is_finite() { fraction.clamp(0.0, 1.0) } else { 0.0 };
        if fraction >= 1.0 {
            return self.seek(self.timeline.history.end_position());
        }
        self.go_to_hop((fraction * hops as f64).round() as usize);
    }

    /// Updates everything after the cursor has jumped.
    pub(super) fn arrived(&mut self) {
        self.moved();
        self.signals.pulses.clear();
        self.signals.skipped = None;
        if let Some(hop) = self.timeline.hop() {
            if hop.position == self.timeline.world().position() {
                self.signals.pulse(&self.timeline, hop);
            }
            self.say_hop(hop);
        } else {
            self.signals.announce("The beginning.".to_owned());
        }
    }

    pub(super) fn switch_branch(&mut self, branch: BranchId) {
        let history = &self.timeline.history;
        if branch == history.current() || branch.0 >= history.branches().len() {
            return;
        }
        self.remember();
        self.rest();
        self.timeline.switch(branch);
        self.arrived();
    }

    /// Remembers this moment for undo.
    pub(super) fn remember(&mut self) {
        let (branch, spot) = (self.timeline.history.current(), self.timeline.spot());
        self.undo.push(Moment { branch, spot, course: None });
        if self.undo.len() > UNDO {
            self.undo.remove(0);
        }
    }

    pub(super) fn undo(&mut self) {
        let Some(moment) = self.undo.pop() else { return };
        self.rest();
        if let Some(mut course) = moment.course {
            // The lesson panel must be drawn again.
            course.version = self.lesson.course.as_ref().map_or(0, |course| course.version) + 1;
            self.lesson.course = Some(*course);
            self.lesson.trial = None;
        }
        self.timeline.switch(moment.branch);
        self.seek(moment.spot.position);
        self.timeline.history.idle_until(moment.spot.at);
    }

    /// Shows and announces a hop.
    pub(super) fn show_hop(&mut self, hop: Hop) {
        self.signals.pulse(&self.timeline, hop);
        self.say_hop(hop);
    }

    /// Announces the sentence of a hop; in a lesson, only the story of its moment, if it has one.
    pub(super) fn say_hop(&mut self, hop: Hop) {
        let names = Names::new(self.timeline.world());
        let text = if self.lesson.tells_story() {
            let story = self
                .lesson
                .film(&self.timeline, self.mode)
                .filter(|film| film.positions().any(|p| p == hop.position));
            story.and_then(|film| film.story_at(hop.position)).map(|story| story.caption.text())
        } else {
            Some(caption::hop(names, &hop).text())
        };
        self.signals.announce(text.unwrap_or_default());
    }
}
