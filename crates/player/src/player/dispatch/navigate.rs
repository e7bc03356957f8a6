//! Moving on: playing, steps from moment to moment, and the parts of a presentation. Where the events are not
//! known yet, the player looks ahead and shows their highlights.

use windtunnel_console::Drive;
use windtunnel_lesson::WaitReason;
use windtunnel_model::Pace;
use windtunnel_query::apps::busy::is_busy;

use crate::player::Player;
use crate::player::command::LessonCommand;
use crate::player::narration::recorder::Purpose;
use crate::player::policy::timing::{Timing, reading_ms};
use crate::player::policy::{Effects, Telling};
use crate::player::runner::modes::{
    ActiveRun, Clock, Lookahead, LookaheadEnd, Mode, Showing, Until,
};
use crate::player::timeline::Destination;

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
                return self
                    .runner
                    .set_mode(Mode::Clock(Clock::until_paused()), &mut self.playback);
            }
            return self.runner.play_by_clock(&mut self.playback);
        }
        // With reduced motion, only applications that run by themselves are worth watching.
        self.runner.plays_on =
            policy.may_play_on() && (policy.is_animated || is_busy(self.world()));
        if self.runner.play_known(policy.timing, &mut self.playback) {
            return;
        }
        if !self.playback.is_at_rest() {
            return self.look_ahead(Until::Next, Showing::default(), |_| {});
        }
        self.runner.pause(&mut self.playback);
        if let Some(last) = self.playback.timeline.moments().parts().last() {
            self.runner.show_part(*last, &mut self.playback);
        }
    }

    /// Skips a wait or a program and plays on, or else jumps to the end of the highlights.
    pub(super) fn skip(&mut self) {
        let Some(goal) = self.runner.skip_goal(&self.playback) else {
            return self.runner.skip_highlights(&mut self.playback);
        };
        self.runner.pause(&mut self.playback);
        let run = ActiveRun::new(goal, &self.playback.timeline);
        self.runner.set_mode(Mode::Run(Box::new(run)), &mut self.playback);
        self.runner.then("play on", |player| match player.playback.policy().pace {
            Pace::Clock { .. } => player.runner.play_by_clock(&mut player.playback),
            // At rest, `play` would show the last part again.
            Pace::Highlights { .. } if player.playback.is_at_rest() => {}
            Pace::Highlights { .. } => player.play(),
        });
    }

    /// Plays for this many milliseconds of screen time.
    pub(super) fn play_for(&mut self, ms: f64) {
        if self.runner.is_auto_skip_due(ms, &self.playback) {
            return self.skip();
        }
        let now = self.world().now();
        match (&mut self.runner.mode, self.playback.policy().pace) {
            (Mode::Paused, _) if self.runner.plays_on => return self.play_more(),
            (Mode::Clock(clock), Pace::Clock { factor }) => clock.pass(ms, factor, now),
            (Mode::Clock(_), _) => self.runner.pause(&mut self.playback),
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
            return self.runner.play_by_clock(&mut self.playback);
        }
        let story = self.playback.current_moment().and_then(|moment| moment.story.as_ref());
        let first_ms =
            (story.map_or(0.0, reading_ms) - self.playback.feedback.caption_ms()).max(0.0);
        if self.runner.play_known(policy.timing.after(first_ms), &mut self.playback) {
            return;
        }
        if is_busy(self.world()) || self.playback.timeline.filter().shows_inner() {
            self.look_ahead(Until::Next, Showing::Highlights { first_ms }, |_| {});
        } else {
            self.runner.pause(&mut self.playback);
        }
    }
}

/// Steps and parts.
impl Player {
    /// Goes to the next moment.
    pub(super) fn step_forward(&mut self) {
        let is_known = self.runner.step_to_known(&mut self.playback);
        self.runner.then("look ahead", move |player| {
            if !is_known && !player.playback.is_at_rest() {
                player.playback.recorder.hides_routine = false;
                player.look_ahead(Until::Next, Showing::FirstMoment, |_| {});
            }
        });
    }

    /// Advances by one part: ends the current highlights, shows the next known part, or continues the lesson,
    /// which then skips its questions and does its tasks itself. From an experiment, returns to the lesson or
    /// presentation.
    pub(super) fn next_part(&mut self) {
        let timeline = &self.playback.timeline;
        let lesson = &self.playback.lesson;
        if lesson.is_designing(timeline) && lesson.has_passed_design(timeline) {
            return self.dispatch_lesson(LessonCommand::Next);
        }
        if self.runner.shows_highlights() && !self.is_beside_presentation() {
            return self.runner.skip_highlights(&mut self.playback);
        }
        if timeline.is_off_presentation() {
            self.view.select(None);
            return self.go_back_with_notice(|player| {
                player.runner.return_to_presentation(&mut player.playback)
            });
        }
        if !lesson.is_active() {
            let is_presented = timeline.is_on_presentation();
            if !self.runner.play_known(self.playback.policy().timing, &mut self.playback)
                && !is_presented
            {
                self.step_forward();
            }
            return;
        }
        if !lesson.is_on_branch(timeline) {
            // The presenter has finished an experiment beside the lesson.
            return self.return_to_lesson();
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
        if self.playback.is_in_lesson() {
            return self.dispatch_lesson(LessonCommand::Back);
        }
        if self.playback.lesson.is_active() {
            return self.return_to_lesson();
        }
        let known = self.playback.timeline.moments();
        let end = known.part_at(self.world().position()).map_or(0, |part| part.to.position);
        let before = known.parts().iter().rfind(|part| part.to.position < end);
        self.runner.seek(before.map_or(0, |part| part.to.position), &mut self.playback);
    }

    /// Shows the next part again after going back: the rest of this step or, from its end, the next one.
    /// Returns false if it was not shown yet.
    fn repeat_part(&mut self) -> bool {
        let Some(play) = self.playback.lesson.playthrough() else { return false };
        if !play.has_read_step() {
            return self.runner.play_known(Timing::LESSON, &mut self.playback);
        }
        if play.step() >= play.furthest_step() {
            return false;
        }
        self.dispatch_lesson(LessonCommand::Next);
        self.runner.then("show the first part", |player| {
            let start = player.playback.lesson.step_start();
            let first = player.playback.timeline.moments().part_after(start);
            if let Some(first) = first.filter(|it| it.to.position <= player.world().position()) {
                player.runner.show_part(first, &mut player.playback);
            }
        });
        true
    }
}

/// Looking ahead.
impl Player {
    /// Performs an action, runs its effects, and shows them.
    pub(in crate::player) fn look_ahead(
        &mut self,
        until: Until,
        showing: Showing,
        action: impl FnOnce(&mut Self),
    ) {
        self.runner.set_mode(Mode::Paused, &mut self.playback);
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
        self.runner.set_mode(Mode::Lookahead(Box::new(lookahead)), &mut self.playback);
    }

    /// Shows what a lookahead has found.
    pub(super) fn end_lookahead(&mut self, lookahead: Lookahead) {
        let from = lookahead.start();
        let showing = lookahead.showing;
        let was_live = lookahead.is_live();
        let (moments, to) = match lookahead.finish(&mut self.playback) {
            LookaheadEnd::Nothing => return self.runner.pause(&mut self.playback),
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
            Showing::FirstMoment => _ = self.runner.step_to_known(&mut self.playback),
            Showing::Highlights { .. } if policy.effects == Effects::Hops => {}
            Showing::Highlights { first_ms } => {
                let lingers = self.playback.lesson.has_diverged();
                self.runner.show(
                    to,
                    moments,
                    policy.timing.after(first_ms).lingering(lingers),
                    &mut self.playback,
                );
            }
        }
    }
}
