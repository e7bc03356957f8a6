//! Puts a lesson into the player, at the place where the learner left it or where a link leads.

use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_lesson::link::Link;
use windtunnel_player::saved::LessonProgress;
use windtunnel_player::{LessonStart, OpenError, SavedLesson, Source};

use super::PlayerHandle;

impl PlayerHandle {
    /// Opens a lesson in place of the current world: as it was saved, else at the place of a shared
    /// session, else at the step that the learner has reached.
    pub(crate) async fn open_lesson(
        self,
        lesson: Lesson,
        saved: Option<SavedLesson>,
        link: Option<Link>,
        progress: Option<LessonProgress>,
    ) -> Result<(), OpenError> {
        let step = match progress {
            Some(LessonProgress::Reached { step, of }) if of == lesson.steps.len() => {
                step.saturating_sub(1)
            }
            _ => 0,
        };
        let start = match (saved, link) {
            (Some(saved), _) => LessonStart::Saved(saved, step),
            (None, Some(link)) => LessonStart::Link(link),
            (None, None) => LessonStart::Step(step),
        };
        self.replace_player(self.opener.open(Source::Lesson(Arc::new(lesson), start)).await?);
        Ok(())
    }

    /// Returns the state of the lesson for a reload; none outside lessons.
    pub(crate) fn save_lesson(self) -> Option<SavedLesson> {
        self.with_own(|_, player| player.save_lesson())
    }
}
