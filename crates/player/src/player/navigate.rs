//! Moving on: playing, steps from moment to moment, and the parts of a presentation. Where the events are not
//! known yet, the player looks ahead and shows their highlights.

use windtunnel_lesson::WaitReason;
use windtunnel_model::Pace;
use windtunnel_query::busy::is_busy;

use super::Player;
use super::command::LessonCommand;
use super::modes::{Clock, Highlights, Lookahead, LookaheadEnd, Mode, Showing, Until};
use super::moments::{Moment, Part};
use super::policy::{Effects, Telling};
use super::recorder::Purpose;
use super::timeline::{Cursor, Destination, END_OF_BRANCH};
use super::timing::{Timing, reading_ms};

/// Playing.
impl Player {
    /// Plays the known events from the cursor, and then new ones. If nothing more happens, shows the last
    /// part again.
    pub(super) fn play(&mut self) {
        self.playback.recorder.hides_routine = false;
        let policy = self.playback.policy();
        if matches!(policy.pace, Pace::Clock { .. }) {
            self.playback.leave_waiting_lesson();
            if self.playback.is_at_rest() {
                return self.set_mode(Mode::Clock(Clock::until_paused()));
            }
            return self.play_by_clock();
        }
        // With reduced motion, only applications that run by themselves are worth watching.
        self.runner.plays_on =
            policy.may_play_on() && (policy.is_animated || is_busy(self.world()));
        if self.play_known(policy.timing) {
            return;
        }
        if !self.playback.is_at_rest() {
            return self.look_ahead(Until::Next, Showing::default(), |_| {});
        }
        self.pause();
        if let Some(last) = self.playback.timeline.moments().parts().last() {
            self.show_part(*last);
        }
    }

    pub(super) fn play_by_clock(&mut self) {
        self.set_mode(Mode::Clock(Clock::default()));
    }

    /// Sets the pace. Running playback continues at the new pace.
    pub(super) fn set_pace(&mut self, pace: Pace) {
        self.playback.preferences.pace = pace;
        match (self.playback.policy().effects, pace, &self.runner.mode) {
            (Effects::Clock | Effects::AnswerThenClock, _, Mode::Highlights(_)) => {
                self.play_by_clock()
            }
            (_, Pace::Highlights { .. }, Mode::Clock(_)) => {
                self.pause();
                self.runner.plays_on = true;
            }
            _ => {}
        }
    }

    /// Plays for this many milliseconds of screen time.
    pub(super) fn play_for(&mut self, ms: f64) {
        if self.is_auto_skip_due(ms) {
            return self.skip();
        }
        let now = self.world().now();
        match (&mut self.runner.mode, self.playback.policy().pace) {
            (Mode::Paused, _) if self.runner.plays_on => return self.play_more(),
            (Mode::Clock(clock), Pace::Clock { factor }) => clock.pass(ms, factor, now),
            (Mode::Clock(_), _) => self.pause(),
            (Mode::Highlights(highlights), Pace::Highlights { speed }) => {
                highlights.pass(ms * speed.clamp(0.05, 20.0));
            }
            (Mode::Highlights(highlights), _) => highlights.pass(ms),
            _ => {}
        }
        self.continue_mode();
    }

    /// Goes on after highlights, as long as there is something to see.
    fn play_more(&mut self) {
        let policy = self.playback.policy();
        if matches!(policy.pace, Pace::Clock { .. }) {
            return self.play_by_clock();
        }
        let story = self.playback.current_moment().and_then(|moment| moment.story.as_ref());
        let first_ms =
            (story.map_or(0.0, reading_ms) - self.playback.feedback.caption_ms()).max(0.0);
        if self.play_known(policy.timing.after(first_ms)) {
            return;
        }
        if is_busy(self.world()) || self.playback.timeline.filter().shows_inner() {
            self.look_ahead(Until::Next, Showing::Highlights { first_ms }, |_| {});
        } else {
            self.pause();
        }
    }
}

/// Steps and parts.
impl Player {
    /// Goes to the next moment.
    pub(super) fn step_forward(&mut self) {
        let is_known = self.step_to_known();
        self.runner.then("look ahead", move |player| {
            if !is_known && !player.playback.is_at_rest() {
                player.playback.recorder.hides_routine = false;
                player.look_ahead(Until::Next, Showing::FirstMoment, |_| {});
            }
        });
    }

    /// Goes to the next known moment, or else to the end of the branch. Returns false if there is no such
    /// moment.
    fn step_to_known(&mut self) -> bool {
        let timeline = &self.playback.timeline;
        let known = timeline.moments();
        let next = known.after(self.world().position()).first().map(|next| next.cursor.position);
        match next.zip(next.and_then(|next| known.part_at(next))) {
            // A lesson goes on only at the end of a part.
            Some((next, part)) if self.playback.is_in_lesson() && known.ends_part(next) => {
                self.seek(part.to.position);
            }
            Some((next, _)) => self.seek(next),
            None if timeline.at_head() => self.pause(),
            None => self.seek(END_OF_BRANCH),
        }
        next.is_some()
    }

    /// Goes to the moment before the current one, or to the beginning.
    pub(super) fn step_back(&mut self) {
        let known = self.playback.timeline.moments().until(self.world().position());
        let before = known.iter().rev().nth(1).map_or(0, |moment| moment.cursor.position);
        // Going back past the start of a lesson's step leads to the end of the previous step.
        let lesson = &self.playback.lesson;
        match lesson.step().checked_sub(1) {
            Some(step) if self.playback.is_in_lesson() && before <= lesson.step_start() => {
                self.go_to_step(step);
            }
            _ => self.seek(before),
        }
    }

    /// Advances by one part: ends the current highlights, shows the next known part, or continues the lesson,
    /// which then skips its questions and does its tasks itself. From an experiment, returns to the lesson or
    /// presentation.
    pub(super) fn next_part(&mut self) {
        let timeline = &self.playback.timeline;
        let lesson = &self.playback.lesson;
        if self.runner.shows_highlights() && !self.is_beside_presentation() {
            return self.skip_highlights();
        }
        if timeline.is_off_presentation() {
            self.view.select(None);
            return self.go_back_with_notice(Self::return_to_presentation);
        }
        if !lesson.is_active() {
            let is_presented = timeline.is_on_presentation();
            if !self.play_known(self.playback.policy().timing) && !is_presented {
                self.step_forward();
            }
            return;
        }
        if !lesson.is_on_branch(timeline) {
            // The presenter has finished an experiment beside the lesson.
            return self.return_to_lesson();
        }
        let is_solved = lesson.is_designing(timeline) && lesson.has_passed_design(timeline);
        let command = match lesson.wait_reason(timeline) {
            // The presenter has gone back.
            None if self.repeat_part() => return,
            Some(WaitReason::Choice(item)) => LessonCommand::Choose(item, None),
            Some(WaitReason::Goal(_)) if !is_solved => LessonCommand::DoIt,
            Some(WaitReason::Stuck | WaitReason::End) => return,
            _ => LessonCommand::Next,
        };
        self.dispatch_lesson(command);
    }

    /// Goes back by one part: to the end of the previous one, or from an experiment to the lesson.
    pub(super) fn previous_part(&mut self) {
        if self.playback.is_in_lesson() {
            return self.dispatch_lesson(LessonCommand::Back);
        }
        if self.playback.lesson.is_active() {
            return self.return_to_lesson();
        }
        let known = self.playback.timeline.moments();
        let end = known.part_at(self.world().position()).map_or(0, |part| part.to.position);
        let before = known.parts().iter().rfind(|part| part.to.position < end);
        self.seek(before.map_or(0, |part| part.to.position));
    }

    /// Shows the next part again after going back: the rest of this step or, from its end, the next one.
    /// Returns false if it was not shown yet.
    fn repeat_part(&mut self) -> bool {
        let Some(play) = self.playback.lesson.playthrough() else { return false };
        if !play.has_read_step() {
            return self.play_known(Timing::LESSON);
        }
        if play.step() >= play.furthest_step() {
            return false;
        }
        self.dispatch_lesson(LessonCommand::Next);
        self.runner.then("show the first part", |player| {
            let start = player.playback.lesson.step_start();
            let first = player.playback.timeline.moments().part_after(start);
            if let Some(first) = first.filter(|it| it.to.position <= player.world().position()) {
                player.show_part(first);
            }
        });
        true
    }
}

/// Looking ahead.
impl Player {
    /// Performs an action, runs its effects, and shows them.
    pub(super) fn look_ahead(
        &mut self,
        until: Until,
        showing: Showing,
        action: impl FnOnce(&mut Self),
    ) {
        self.set_mode(Mode::Paused);
        self.playback.recorder.purpose = Purpose::Lookahead;
        // A lesson shows nothing of its next part before the highlights.
        let hides_outcome = self.playback.policy().telling == Telling::LessonStep;
        let picture_before = hides_outcome.then(|| self.picture(true));
        let log_len = self.playback.lesson.log_len();
        let input_count = self.playback.timeline.inputs().len();
        action(self);
        let picture = picture_before.unwrap_or_else(|| {
            // The user sees the action while its effects are run.
            let mut picture = self.picture(true);
            let moments = self.playback.recorder.recorded().iter();
            let most_important = moments.rev().max_by_key(|moment| moment.weight());
            if let Some(story) = most_important.and_then(|moment| moment.story.as_ref()) {
                picture.caption = story.caption.clone();
            }
            picture
        });
        // The lookahead begins after the action, so the action is kept even if another one interrupts the
        // highlights.
        let mut lookahead = Lookahead::new(until, &self.playback, log_len);
        lookahead.showing = showing;
        if until == Until::Effects
            && self.view.hints().is_presented
            && !self.playback.is_in_lesson()
        {
            lookahead.speakers_first_input = Some(input_count);
        }
        lookahead.picture = Some(picture);
        self.set_mode(Mode::Lookahead(Box::new(lookahead)));
    }

    /// Shows what a lookahead has found.
    pub(super) fn end_lookahead(&mut self, lookahead: Lookahead) {
        let from = lookahead.start();
        let showing = lookahead.showing;
        let was_live = lookahead.is_live();
        let (moments, to) = match lookahead.finish(&mut self.playback) {
            LookaheadEnd::Nothing => return self.pause(),
            LookaheadEnd::Failed(divergence) => {
                return self.continue_in_reference_run(divergence, from);
            }
            LookaheadEnd::Moments { moments, to } => (moments, to),
        };
        let timeline = &mut self.playback.timeline;
        let world = timeline.world();
        if world.programs().next().is_some() && !is_busy(world) && !timeline.filter().shows_inner()
        {
            // The code has run to its end, so these highlights are the last, and can be skipped.
            self.runner.plays_on = false;
        }
        timeline.moments_mut().add(from, to, &moments);
        if was_live {
            return self.playback.show_arrival();
        }
        self.playback.recorder.hide_after(timeline.branch(), from.position);
        timeline.go_to(timeline.branch(), Destination::Cursor(from));
        self.playback.poll_lesson();
        let policy = self.playback.policy();
        match showing {
            Showing::FirstMoment => _ = self.step_to_known(),
            Showing::Highlights { .. } if policy.effects == Effects::Hops => {}
            Showing::Highlights { first_ms } => {
                let lingers = self.playback.lesson.has_diverged();
                self.show(to, moments, policy.timing.after(first_ms).lingering(lingers));
            }
        }
    }

    /// Discards a lookahead, as if it had never begun. A lookahead that the user has seen, or in which a
    /// program has taken turns, ends where it is instead, because a worker cannot undo its turns.
    pub(super) fn give_up_lookahead(&mut self) {
        let Mode::Lookahead(lookahead) = &mut self.runner.mode else { return };
        let from = lookahead.start();
        if lookahead.is_live() || self.playback.timeline.has_turns_since(from.position) {
            return lookahead.cut_short();
        }
        self.runner.mode = Mode::Paused;
        let mut moments = self.playback.recorder.take();
        self.playback.discard_after(from);
        moments.retain(|moment| moment.cursor.position <= from.position);
        self.playback.timeline.moments_mut().add(from, from, &moments);
    }
}

/// Highlights.
impl Player {
    /// Shows a known part from its beginning.
    fn show_part(&mut self, part: Part) {
        self.go_to(self.playback.timeline.branch(), Destination::Cursor(part.from));
        self.runner.then("show the part", move |player| {
            player.playback.poll_lesson();
            let moments = player.playback.timeline.moments().in_part(part).to_vec();
            player.show(part.to, moments, player.playback.policy().timing);
        });
    }

    /// Shows the known events from the cursor to the end of the next part, or of the branch. Returns false
    /// if there are none.
    pub(super) fn play_known(&mut self, timing: Timing) -> bool {
        let timeline = &self.playback.timeline;
        let here = self.world().position();
        let to = match timeline.moments().part_after(here) {
            Some(part) => part.to,
            None if timeline.at_head() => return false,
            None => timeline.end(),
        };
        let later = timeline.moments().after(here).iter();
        let moments = later.take_while(|moment| moment.cursor.position <= to.position);
        self.show(to, moments.cloned().collect(), timing);
        true
    }

    /// Shows these moments, on the way from the cursor to `to`. With reduced motion, goes to their end, or
    /// to a worker at work.
    pub(super) fn show(&mut self, to: Cursor, moments: Vec<Moment>, timing: Timing) {
        let highlights = Highlights::ahead(&self.playback.timeline, to, moments, timing);
        let is_still = !self.playback.policy().is_animated && !self.runner.plays_on;
        if highlights.is_over() {
            self.end_highlights_at(to);
        } else if is_still {
            self.end_highlights_at(highlights.first_work().unwrap_or(to));
        } else {
            self.set_mode(Mode::Highlights(highlights));
        }
    }

    /// Jumps to the end of the highlights, if any are shown, and stays there.
    pub(super) fn skip_highlights(&mut self) {
        self.runner.plays_on = false;
        self.end_highlights();
    }

    pub(super) fn end_highlights(&mut self) {
        if let Mode::Highlights(highlights) = &self.runner.mode {
            self.end_highlights_at(highlights.end());
        }
    }

    pub(super) fn end_highlights_at(&mut self, end: Cursor) {
        if self.world().position() < end.position {
            self.go_to(self.playback.timeline.branch(), Destination::Cursor(end));
        } else {
            self.set_mode(Mode::Paused);
            self.playback.timeline.idle_until(end.at);
        }
        self.runner.then("poll the lesson", |player| player.playback.poll_lesson());
    }
}
