//! Moving on: playing, steps from milestone to milestone, and the parts of a talk. Where the events are not
//! known yet, the player looks ahead and shows their highlights.

use crate::lesson::WaitReason;

use super::Player;
use super::command::LessonCommand;
use super::highlights::Highlights;
use super::lookahead::{Lookahead, Outcome, Until};

impl Player {
    /// Plays on from here. In a lesson, it shows known events again, and skips idle time.
    pub(super) fn play(&mut self) {
        self.playback.stop_stepping();
        if !self.playback.lesson().tells_story() {
            self.playback.leave_waiting_lesson();
            return self.playback.play();
        }
        if self.play_known_highlights() {
            return;
        }
        if self.playback.lesson().is_idle(self.playback.timeline()) {
            return self.replay_highlights();
        }
        self.look_ahead(Until::Idle, |_| {});
    }

    /// Goes to the next milestone, and shows the highlights of what leads to it. In a lesson, goes to the
    /// next hop.
    pub(super) fn step_forward(&mut self) {
        if self.playback.lesson().is_active() {
            return self.playback.hop_forward(self.view.reduced_motion());
        }
        self.playback.start_stepping();
        self.end_highlights();
        if self.playback.seek_next_milestone() {
            return;
        }
        if self.playback.nothing_to_come() {
            return self.playback.come_to_rest();
        }
        self.look_ahead(Until::Milestone, |_| {});
    }

    /// Goes on by one part: ends what is being shown, goes to the next known moment, or lets the lesson go
    /// on, after an experiment from where that began. The lesson answers its questions and does its tasks
    /// itself. Outside of lessons, goes to the next milestone.
    pub(super) fn next_part(&mut self) {
        let (timeline, lesson) = (self.playback.timeline(), self.playback.lesson());
        if self.playback.shows_highlights() && lesson.is_active() {
            return self.end_highlights();
        }
        if !lesson.tells_story() {
            if timeline.is_off_talk() {
                self.view.select(None);
                return self.playback.return_to_talk();
            }
            return self.step_forward();
        }
        if !lesson.is_on_branch(timeline) {
            // The audience has seen what happens if …
            return self.playback.return_to_lesson();
        }
        let command = match lesson.wait_reason(timeline) {
            // The presenter has gone back.
            None if self.repeat_part() => return,
            Some(WaitReason::Choice(item)) => LessonCommand::Choose(item, None),
            Some(WaitReason::Goal(_)) => LessonCommand::DoIt,
            Some(WaitReason::Stuck | WaitReason::End) => return,
            _ => LessonCommand::Next,
        };
        self.dispatch_lesson(command);
    }

    /// Goes back by one part: to the end of the previous step, or from an experiment to the lesson. Outside
    /// of lessons, goes to the milestone before.
    pub(super) fn previous_part(&mut self) {
        let lesson = self.playback.lesson();
        if !lesson.tells_story() {
            self.playback.step_back();
        } else if lesson.is_on_branch(self.playback.timeline()) {
            self.dispatch_lesson(LessonCommand::Back);
        } else {
            self.playback.return_to_lesson();
        }
    }

    /// Shows the next part again after going back: the rest of this step or, from its end, the next one.
    /// Returns false if it was not shown yet.
    fn repeat_part(&mut self) -> bool {
        let Some(play) = self.playback.lesson().playthrough() else { return false };
        if !play.has_read_step() {
            return self.play_known_highlights();
        }
        if play.step() >= play.furthest_step() {
            return false;
        }
        self.dispatch_lesson(LessonCommand::Next);
        let (timeline, lesson) = (self.playback.timeline(), self.playback.lesson());
        let here = timeline.world().position();
        let first = timeline.highlights_since(lesson.step_start()).next();
        if let Some((first, _)) = first.filter(|(_, first)| first.end().position <= here) {
            self.show_highlights(first);
        }
        true
    }

    /// Performs an action, runs its effects, and shows their highlights.
    pub(super) fn look_ahead(&mut self, until: Until, action: impl FnOnce(&mut Self)) {
        if self.lookahead.is_some() {
            return action(self);
        }
        let frozen = Box::new(self.view_model());
        let log_len = self.playback.lesson().log_len();
        self.playback.start_recording();
        action(self);
        // It begins after the action: that stays, even if another one interrupts the highlights.
        let from = self.playback.timeline().cursor();
        self.lookahead = Some((Lookahead::new(until, from, log_len), frozen));
        self.continue_lookahead();
    }

    /// Looks ahead for one slice; at the end, shows the highlights from their beginning.
    pub(super) fn continue_lookahead(&mut self) {
        let playback = &mut self.playback;
        let ended = self.lookahead.take_if(|(lookahead, _)| lookahead.run_slice(playback));
        let Some((lookahead, _)) = ended else { return };
        let is_answer = lookahead.until() == Until::Answer;
        match lookahead.finish(playback) {
            Outcome::Nothing => playback.come_to_rest(),
            Outcome::SwitchedWorld { in_task: true } => self.do_task(),
            Outcome::SwitchedWorld { in_task: false } => self.continue_lesson(),
            Outcome::Highlights(highlights) if highlights.is_instant() => {
                // A fault is answered at once, but its effects are still to come.
                self.effects_follow = is_answer && playback.lesson().is_active();
                playback.add_instant_highlights(highlights);
                self.highlights_ended();
            }
            Outcome::Highlights(highlights) => {
                self.effects_follow = is_answer;
                let index = playback.add_highlights(highlights);
                self.show_highlights(index);
            }
        }
    }

    /// Shows the last highlights of this branch that have moments again.
    pub(super) fn replay_highlights(&mut self) {
        self.end_highlights();
        let all = self.playback.timeline().highlights();
        if let Some(last) = all.iter().rposition(Highlights::has_moments) {
            self.show_highlights(last);
        }
    }

    /// Shows highlights from their beginning, or only their end with reduced motion.
    fn show_highlights(&mut self, index: usize) {
        self.playback.start_highlights(index);
        if self.view.reduced_motion() {
            self.end_highlights();
        } else {
            self.playback.seek_start_of_highlights();
        }
    }

    /// Shows known events again: the highlights of this moment from here on. Returns false if there are none.
    fn play_known_highlights(&mut self) -> bool {
        let here = self.world().position();
        let mut all = self.playback.timeline().highlights().iter().enumerate();
        match all.find(|(_, next)| here < next.end().position) {
            Some((index, next)) if next.start().position < here => {
                self.playback.resume_highlights(index);
            }
            Some((index, _)) => self.show_highlights(index),
            None => return false,
        }
        true
    }

    /// Jumps to the end of the highlights, if any are shown.
    pub(super) fn end_highlights(&mut self) {
        if self.playback.shows_highlights() {
            self.continue_highlights(f64::INFINITY);
        }
    }

    /// Shows the highlights for this many milliseconds.
    pub(super) fn continue_highlights(&mut self, ms: f64) {
        if self.playback.continue_highlights(ms) {
            self.highlights_ended();
        }
    }

    fn highlights_ended(&mut self) {
        self.playback.poll_lesson();
        if !std::mem::take(&mut self.effects_follow) {
            return;
        }
        // The typed line has its answer; its effects go on.
        if self.playback.lesson().is_active() {
            self.look_ahead(Until::Effects, |_| {});
        } else if !self.view.reduced_motion() && !self.playback.is_stepping() {
            self.playback.play_effects();
        }
    }
}
