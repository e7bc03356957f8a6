//! Opens a session that was shared within a lesson: repeats the inputs, and the lesson follows. Inputs
//! given beside the lesson are given beside it again.

use std::sync::Arc;

use crate::kernel::LoggedInput;
use crate::lesson::link::LessonPlace;
use crate::lesson::{Lesson, PollResult, WaitReason};
use crate::world::{Input, TopologyError};

use super::Player;
use super::lookahead::Until;
use super::playback::Playback;

/// The limit of steps and stops; far more than any lesson has.
const STEPS: usize = 2_000_000;

impl Player {
    /// Creates a player for a session that was recorded at a place of a lesson. If the lesson has changed
    /// since, the session is put on a branch beside it, and the lesson is at its beginning.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn resume(
        lesson: Arc<Lesson>,
        place: &LessonPlace,
        inputs: &[LoggedInput<Input>],
        position: u64,
    ) -> Result<Self, TopologyError> {
        let mut player = Self::at_beginning(Arc::clone(&lesson))?;
        if !player.playback.does_again(place, &[], inputs, position) {
            player = Self::at_beginning(lesson)?;
            player.playback.leave_lesson();
            player.playback.give_again(inputs, Some(position));
        }
        player.show_resumed(position);
        Ok(player)
    }

    /// Shows the recorded position, after everything was repeated.
    pub(super) fn show_resumed(&mut self, position: u64) {
        self.playback.undo.clear();
        self.playback.arrived();
        if self.world().position() > position {
            // The lesson has done more at that moment: show that from there.
            self.playback.timeline.history.seek(position);
            self.unfold(Until::Stop, |_| {});
        }
        self.after_command();
    }
}

impl Playback {
    /// Repeats the recorded inputs and lets the lesson follow. `answers` has the choices; other
    /// questions are not answered. Returns false if the lesson behaves differently than it did then.
    pub(super) fn does_again(
        &mut self,
        place: &LessonPlace,
        answers: &[Option<usize>],
        inputs: &[LoggedInput<Input>],
        position: u64,
    ) -> bool {
        let mut checked = 0;
        for _ in 0..STEPS {
            self.follow_lesson();
            let given = self.timeline.inputs();
            // Inputs after the shared moment were not shared.
            let new = given.iter().zip(inputs).skip(checked);
            if new.into_iter().any(|(now, then)| now != then) {
                return false;
            }
            checked = given.len();
            let here = self.timeline.world().position();
            let next = inputs.get(checked).filter(|logged| logged.position <= here).cloned();
            let Some(play) = self.lesson.play() else { return false };
            let (waiting, known) = (play.waiting(), play.log().len());
            let is_stop = !matches!(waiting, Some(WaitReason::Goal(_) | WaitReason::Engine));
            let has_read = known >= place.marks;
            if has_read && place.left.is_some_and(|left| left <= here) {
                // The remaining inputs were given beside the lesson.
                self.leave_lesson();
                self.give_again(inputs.get(checked..).unwrap_or_default(), Some(position));
                return true;
            }
            if let Some(logged) = next.filter(|_| !is_stop) {
                self.timeline.history.idle_until(logged.at);
                self.acts_again(logged.input);
                continue;
            }
            if has_read && here >= position && checked >= inputs.len() {
                return true;
            }
            // A task that was done by looking at something cannot be done again in this way.
            if !has_read && here > position {
                return false;
            }
            let Some(course) = self.lesson.course.as_mut() else { return false };
            let goes_on = match waiting {
                Some(WaitReason::Choice(item)) => {
                    let answer = answers.get(course.play.answers().count());
                    course.play.choose(item, answer.copied().flatten())
                }
                Some(WaitReason::Next) => course.play.next(self.timeline.world()).is_some(),
                Some(WaitReason::Engine | WaitReason::Goal(_) | WaitReason::End) => self.step_on(),
                _ => false,
            };
            if !goes_on {
                return false;
            }
        }
        false
    }

    /// Repeats an input given while a task was open. If the lesson would do the same for the learner, the
    /// lesson gives it.
    fn acts_again(&mut self, input: Input) {
        let Some(course) = &mut self.lesson.course else { return };
        let mut helped = course.play.clone();
        if helped.do_it()
            && let PollResult::Apply(inputs) = helped.poll(self.timeline.world())
            && inputs.first() == Some(&input)
        {
            course.play = helped;
            inputs.into_iter().for_each(|input| self.give(input));
        } else {
            course.is_learners = true;
            self.give(input);
        }
    }
}
