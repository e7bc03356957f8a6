//! Moving on: playing, steps from moment to moment, and the parts of a talk. Where the events are not known
//! yet, the player looks ahead and shows their highlights.

use crate::Pace;
use crate::events::routine::is_busy;
use crate::model::ViewModel;
use windtunnel_lesson::WaitReason;

use super::Player;
use super::command::LessonCommand;
use super::highlights::Timing;
use super::lookahead::{Lookahead, Outcome, Until};
use super::moments::Part;

impl Player {
    /// Plays on from here: what is known again, then what happens next. If nothing does, shows the last part
    /// again.
    pub(super) fn play(&mut self) {
        self.playback.set_captions_routine(true);
        if matches!(self.playback.pace(), Pace::Clock { .. }) {
            self.playback.leave_waiting_lesson();
            return self.playback.play_by_clock();
        }
        // With reduced motion, only applications that run by themselves are worth watching.
        let is_watched = !self.view.reduced_motion() || is_busy(self.world());
        self.playback.keep_playing(is_watched && !self.playback.is_in_lesson());
        if self.play_known(self.playback.timing()) {
            return;
        }
        if self.playback.is_at_rest() {
            return self.replay_highlights();
        }
        self.look_ahead(Until::Next, |_| {});
    }

    /// Goes to the next moment.
    pub(super) fn step_forward(&mut self) {
        if !self.playback.step_forward() && !self.playback.is_at_rest() {
            self.playback.set_captions_routine(true);
            self.stops_at_first = true;
            self.look_ahead(Until::Next, |_| {});
        }
    }

    /// Goes on by one part: ends what is being shown, shows the next known part, or lets the lesson go on,
    /// after an experiment from where that began. The lesson answers its questions and does its tasks
    /// itself.
    pub(super) fn next_part(&mut self) {
        let timeline = self.playback.timeline();
        let lesson = self.playback.lesson();
        if self.playback.shows_highlights() {
            return self.skip();
        }
        if timeline.is_off_talk() {
            self.view.select(None);
            return self.playback.return_to_talk();
        }
        if !lesson.is_active() {
            let is_talk = timeline.is_on_talk();
            if !self.play_known(self.playback.timing()) && !is_talk {
                self.step_forward();
            }
            return;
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

    /// Goes back by one part: to the end of the previous one, or from an experiment to the lesson.
    pub(super) fn previous_part(&mut self) {
        if !self.playback.lesson().is_active() {
            self.playback.previous_part();
        } else if self.playback.is_in_lesson() {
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
            return self.play_known(Timing::LESSON);
        }
        if play.step() >= play.furthest_step() {
            return false;
        }
        self.dispatch_lesson(LessonCommand::Next);
        let first =
            self.playback.timeline().moments().part_after(self.playback.lesson().step_start());
        if let Some(first) = first.filter(|first| first.to.position <= self.world().position()) {
            self.show_part(first);
        }
        true
    }

    /// Performs an action, runs its effects, and shows their highlights.
    pub(super) fn look_ahead(&mut self, until: Until, action: impl FnOnce(&mut Self)) {
        if self.lookahead.is_some() {
            return action(self);
        }
        self.playback.start_recording();
        // A lesson shows nothing of its next part before the highlights.
        let before = self.playback.is_in_lesson().then(|| self.view_model());
        let log_len = self.playback.lesson().log_len();
        action(self);
        let frozen = Box::new(before.unwrap_or_else(|| self.picture_of_action()));
        // It begins after the action: that stays, even if another one interrupts the highlights.
        self.lookahead = Some((Lookahead::new(until, &self.playback, log_len), frozen));
        self.continue_lookahead();
    }

    /// Returns the picture of the action that was just recorded: the user sees it while its effects are run.
    fn picture_of_action(&mut self) -> ViewModel {
        let mut model = self.view_model();
        let moments = self.playback.recorded().iter();
        let told = moments.rev().max_by_key(|moment| moment.weight());
        if let Some(story) = told.and_then(|moment| moment.story.as_ref()) {
            model.caption = story.caption.clone();
        }
        model
    }

    /// Looks ahead for one slice; at the end, shows the highlights from their beginning.
    pub(super) fn continue_lookahead(&mut self) {
        let playback = &mut self.playback;
        let ended = self.lookahead.take_if(|(lookahead, _)| lookahead.run_slice(playback));
        let Some((lookahead, _)) = ended else { return };
        let from = lookahead.start();
        let first_ms = std::mem::take(&mut self.reading_ms);
        let stops_at_first = std::mem::take(&mut self.stops_at_first);
        match lookahead.finish(playback) {
            Outcome::Nothing => playback.pause(),
            Outcome::SwitchedWorld { in_task: true } => self.do_task(),
            Outcome::SwitchedWorld { in_task: false } => self.continue_lesson(),
            Outcome::Moments { moments, to, then } => {
                let world = playback.timeline().world();
                if world.programs().next().is_some()
                    && !is_busy(world)
                    && !playback.timeline().filter().shows_inner()
                {
                    // The code has run to its end, so these highlights are the last, and can be skipped.
                    playback.keep_playing(false);
                }
                playback.add_part(from, to, &moments);
                let timing = playback.timing().after(first_ms).lingering(then.is_some());
                playback.start_highlights(from, to, moments, timing);
                self.divergence = then;
                if stops_at_first {
                    playback.step_forward();
                } else if playback.is_stepping() {
                    playback.pause();
                } else {
                    self.begin_highlights();
                }
            }
        }
    }

    /// Gives a lookahead up, as if it had never begun.
    pub(super) fn abandon_lookahead(&mut self) {
        let Some((lookahead, _)) = self.lookahead.take() else { return };
        let from = lookahead.start();
        let mut moments = self.playback.stop_recording();
        self.playback.discard_after(from);
        moments.retain(|moment| moment.cursor.position <= from.position);
        self.playback.add_part(from, from, &moments);
        (self.stops_at_first, self.reading_ms) = (false, 0.0);
    }

    /// Shows the last part of this branch again.
    fn replay_highlights(&mut self) {
        self.skip();
        if let Some(last) = self.playback.timeline().moments().parts().last() {
            self.show_part(*last);
        }
    }

    /// Shows a known part from its beginning.
    fn show_part(&mut self, part: Part) {
        let moments = self.playback.timeline().moments().of(part).to_vec();
        self.playback.start_highlights(part.from, part.to, moments, self.playback.timing());
        self.begin_highlights();
    }

    /// Shows known events again, from here to the end of the next part. Returns false if there are none.
    fn play_known(&mut self, timing: Timing) -> bool {
        let shows = self.playback.resume_highlights(timing);
        if shows {
            self.begin_highlights();
        }
        shows
    }

    /// Ends highlights that take no time. With reduced motion, goes to their end, or to a worker at work.
    fn begin_highlights(&mut self) {
        let is_still = self.view.reduced_motion() && !self.playback.keeps_playing();
        if self.playback.are_highlights_over() || is_still && !self.playback.pause_at_work() {
            self.end_highlights();
        }
    }

    /// Jumps to the end of the highlights, if any are shown, and stays there.
    pub(super) fn skip(&mut self) {
        self.playback.keep_playing(false);
        self.end_highlights();
    }

    fn end_highlights(&mut self) {
        if self.playback.shows_highlights() {
            self.continue_highlights(f64::INFINITY);
        }
    }

    /// Shows the highlights for this many milliseconds.
    pub(super) fn continue_highlights(&mut self, ms: f64) {
        if self.playback.continue_highlights(ms) {
            self.playback.poll_lesson();
        }
    }

    /// Goes on after highlights, as long as there is something to see.
    pub(super) fn keep_playing(&mut self) {
        if matches!(self.playback.pace(), Pace::Clock { .. }) {
            return self.playback.play_by_clock();
        }
        let reading_ms = self.playback.reading_ms();
        if self.play_known(self.playback.timing().after(reading_ms)) {
            return;
        }
        if is_busy(self.world()) || self.playback.timeline().filter().shows_inner() {
            self.reading_ms = reading_ms;
            self.look_ahead(Until::Next, |_| {});
        } else {
            self.playback.pause();
        }
    }

    /// Lets a lesson that has failed in the learner's world go on in that of the reference run.
    pub(super) fn leave_failed_world(&mut self) {
        let Some(divergence) = self.divergence.take() else { return };
        if self.playback.switch_world(divergence.log_len, self.playback.timeline().cursor()) {
            self.continue_lesson();
        }
    }
}
