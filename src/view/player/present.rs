//! Presenting: one key leads through a lesson or a demonstration, and any step of it can be shown at once.

use crate::kernel::LoggedInput;
use crate::lesson::{LessonEvent, WaitReason};
use crate::view::LessonCommand;
use crate::world::Input;

use super::Player;
use super::playback::{Mode, Playback};

/// The notice while the speaker tries something out beside a talk.
const OFF_SCRIPT: &str = "You are trying something out. Page down leads back to the talk.";

impl Player {
    /// Goes on by one part: ends what is being shown, goes to the next known moment, or lets the lesson go
    /// on, after an experiment from where that began. The lesson answers its questions and does its tasks
    /// itself. Outside of lessons, goes to the next milestone.
    pub(super) fn next_part(&mut self) {
        let Playback { timeline, lesson, mode, .. } = &self.playback;
        if *mode == Mode::Highlights && lesson.course.is_some() {
            return self.end_film();
        }
        if !lesson.tells_story() {
            if timeline.is_off_script() {
                self.view.selection = None;
                return self.playback.return_to_script();
            }
            return self.step_forward();
        }
        if !lesson.is_on_course(timeline) {
            // The audience has seen what happens if …
            return self.playback.return_to_lesson();
        }
        let command = match lesson.waits_for(timeline) {
            // The presenter has gone back.
            None if self.part_again() => return,
            Some(WaitReason::Choice(item)) => LessonCommand::Choose(item, None),
            Some(WaitReason::Goal(_)) => LessonCommand::DoIt,
            Some(WaitReason::Stuck | WaitReason::End) => return,
            _ => LessonCommand::Next,
        };
        self.lesson_command(command);
    }

    /// Goes back by one part: to the end of the previous step, or from an experiment to the lesson. Outside
    /// of lessons, goes to the milestone before.
    pub(super) fn previous_part(&mut self) {
        let Playback { timeline, lesson, .. } = &self.playback;
        if !lesson.tells_story() {
            self.step_back();
        } else if lesson.is_on_course(timeline) {
            self.lesson_command(LessonCommand::Back);
        } else {
            self.playback.return_to_lesson();
        }
    }

    /// Shows the next part again after going back: the rest of this step or, from its end, the next one.
    /// Returns false if it was not shown yet.
    fn part_again(&mut self) -> bool {
        let Some(play) = self.playback.lesson.play() else { return false };
        if !play.has_read_step() {
            return self.play_known();
        }
        if play.step() >= play.furthest() {
            return false;
        }
        self.lesson_command(LessonCommand::Next);
        let (timeline, lesson) = (&self.playback.timeline, &self.playback.lesson);
        let here = timeline.world().position();
        let first = timeline.films_since(lesson.began()).next();
        if let Some((first, _)) = first.filter(|(_, film)| film.to.position <= here) {
            self.playback.timeline.shown = first;
            self.show_film();
        }
        true
    }

    /// Shows a notice while the speaker tries something out beside a talk. `before`: that was so already.
    pub(super) fn tell_of_script(&mut self, before: bool) {
        let now = self.playback.timeline.is_off_script();
        if now != before {
            self.notice = now.then(|| OFF_SCRIPT.to_owned());
        }
    }

    /// Goes to a step of the lesson that was not reached yet. It begins as if the lesson had done everything
    /// before by itself.
    pub(super) fn jump_to(&mut self, step: usize) {
        self.playback.remember();
        let Playback { timeline, lesson, undo, .. } = &mut self.playback;
        if let Some(moment) = undo.last_mut() {
            moment.course = lesson.course.clone().map(Box::new);
        }
        lesson.meet_author();
        let author = lesson.author.as_mut();
        let entered = LessonEvent::Entered(step);
        let place = author.and_then(|author| author.marks_to(step, &entered, &timeline.filter));
        let Some(place) = place else { return };
        self.playback.take_authors_world(place);
        self.continue_lesson();
    }
}

impl Playback {
    /// Returns the inputs of a talk and the position at which the speaker left it, while something is tried
    /// out beside it.
    pub fn left_script(&self) -> Option<(&[LoggedInput<Input>], u64)> {
        let script = self.timeline.script.filter(|_| self.timeline.is_off_script())?;
        let left = self.undo.iter().rfind(|moment| moment.branch == script)?;
        let branch = self.timeline.history.branches().get(script.0)?;
        Some((&branch.inputs, left.spot.position))
    }

    /// Undoes what was tried out beside a talk.
    fn return_to_script(&mut self) {
        while self.timeline.is_off_script() && !self.undo.is_empty() {
            self.undo();
        }
    }
}
