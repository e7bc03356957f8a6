//! Returns to the same state of a lesson after a reload of the page: the learner's world, the finished tasks,
//! the answers, and the step that was shown.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::lesson::link::{Link, SceneRef};
use crate::lesson::{Lesson, LessonEvent};
use crate::view::{LessonCommand, PlayerCommand};

use super::Player;
use super::playback::{Mode, Playback};

/// The state of a lesson, for the browser's storage.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedLesson {
    /// The step that is shown.
    step: usize,
    /// The last step that was entered.
    last: usize,
    /// The number of finished parts of that step.
    parts: usize,
    /// The choice for each question so far; none if the learner declined to choose.
    answers: Vec<Option<usize>>,
    /// The text of a link with the learner's inputs.
    link: String,
}

impl Player {
    /// Returns the state of the lesson for [`Self::reopen`]; none outside lessons.
    pub fn save_lesson(&self) -> Option<SavedLesson> {
        let Playback { timeline, lesson, .. } = &self.playback;
        let course = lesson.course.as_ref()?;
        let mut place = lesson.place(timeline)?;
        let (mut branch, mut position) = (timeline.history.current(), timeline.world().position());
        // A step that is still being shown begins again.
        let is_shown = self.playback.mode != Mode::Highlights || place.left.is_some();
        let before = if is_shown { None } else { course.play.before_step() };
        let play = before.as_ref().unwrap_or(&course.play);
        if place.left.is_none() {
            // All of the lesson, even if the reader has gone back in it.
            place.marks = play.log().len();
            let end = before.as_ref().and_then(|play| Some(play.log().last()?.position));
            (branch, position) = (course.branch, end.unwrap_or(course.stop.position));
        }
        let inputs = &timeline.history.branches().get(branch.0)?.inputs;
        // The lesson knows its scene.
        let link =
            Link::up_to(SceneRef::default(), inputs, position).in_lesson(Some(place)).encode();
        let (last, parts) = play.place();
        Some(SavedLesson {
            step: play.step(),
            last,
            parts,
            answers: play.answers().collect(),
            link,
        })
    }

    /// Creates a player for a lesson in a state that [`Self::save_lesson`] returned; none if it belongs to
    /// another lesson. A learner's world that cannot be reproduced is replaced by the lesson's own.
    pub fn reopen(lesson: &Arc<Lesson>, saved: &SavedLesson) -> Option<Self> {
        let &SavedLesson { step, last, parts, ref answers, ref link } = saved;
        let link = Link::decode(link).ok()?;
        let place = link.lesson.as_ref().filter(|place| place.file == *lesson.file)?;
        let mut player = Self::at_beginning(Arc::clone(lesson)).ok()?;
        if player.playback.does_again(place, answers, &link.inputs(), link.position) {
            player.show_resumed(link.position);
        } else {
            let event =
                parts.checked_sub(1).map_or(LessonEvent::Entered(last), LessonEvent::Passed);
            player = Self::for_lesson_after(Arc::clone(lesson), last, &event).ok()?;
        }
        if player.playback.lesson.is_on_course(&player.playback.timeline) && step < last {
            player.command(PlayerCommand::Lesson(LessonCommand::GoTo(step)));
        }
        Some(player)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::sample::{LESSON, small_lesson};
    use crate::view::Entity;
    use crate::view::model::lesson::{LessonView, NextStep};

    fn ask(player: &mut Player, command: LessonCommand) {
        player.command(PlayerCommand::Lesson(command));
        while player.tick(16.0) {}
    }

    fn panel(player: &mut Player) -> LessonView {
        (*player.view_model().lesson.unwrap()).clone()
    }

    fn reloaded(player: &Player, lesson: &Arc<Lesson>) -> Player {
        let stored = serde_json::to_string(&player.save_lesson().unwrap()).unwrap();
        Player::reopen(lesson, &serde_json::from_str(&stored).unwrap()).unwrap()
    }

    #[test]
    fn a_reload_changes_nothing_anywhere_in_a_lesson() {
        let lesson = small_lesson();
        let mut player = Player::for_lesson(Arc::clone(&lesson)).unwrap();
        let commands = [
            LessonCommand::Choose(1, Some(1)),
            LessonCommand::Next,
            LessonCommand::DoIt,
            LessonCommand::Back,
            LessonCommand::Next,
        ];
        for command in commands {
            ask(&mut player, command);
            let mut again = reloaded(&player, &lesson);
            assert_eq!(panel(&mut again), panel(&mut player), "after {command:?}");
            assert_eq!(again.world().digest(), player.world().digest(), "after {command:?}");
        }
        assert_eq!(panel(&mut player).next, NextStep::End);
    }

    #[test]
    fn the_learners_own_deeds_are_kept() {
        let lesson = small_lesson();
        let mut player = Player::for_lesson(Arc::clone(&lesson)).unwrap();
        ask(&mut player, LessonCommand::Choose(1, None));
        ask(&mut player, LessonCommand::Next);
        for text in ["one", "two"] {
            player.enter(&format!("nats pub -J orders.new {text}"));
            while player.tick(16.0) {}
        }
        let mut again = reloaded(&player, &lesson);
        assert_eq!(again.world().digest(), player.world().digest());
        let (is, was) = (panel(&mut again), panel(&mut player));
        assert_eq!((is.step, is.next, is.is_free), (was.step, was.next, was.is_free));
    }

    /// Looking at things is no input, so the same world cannot be made again.
    #[test]
    fn a_task_that_was_done_by_looking_stays_done() {
        let looks = "when: looked stream us-east/ORDERS\nhint: Press the button.\ndo: run nats stream info ORDERS\n";
        let goal = LESSON.split_once("when: stream").unwrap();
        let text = format!("{}{looks}```\n\nDone.\n", goal.0);
        let lesson = Arc::new(Lesson::parse("test.md", &text).unwrap());
        let mut player = Player::for_lesson(Arc::clone(&lesson)).unwrap();
        ask(&mut player, LessonCommand::Choose(1, Some(0)));
        ask(&mut player, LessonCommand::Next);
        let stream = Entity::Stream { cluster: 0, name: "ORDERS".into() };
        player.command(PlayerCommand::Select(Some(stream)));
        while player.tick(16.0) {}
        assert_eq!(panel(&mut player).next, NextStep::End);
        let again = panel(&mut reloaded(&player, &lesson));
        assert_eq!((again.step, again.next), (1, NextStep::End));
    }
}
