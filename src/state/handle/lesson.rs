//! Puts a lesson into the player, at the place where the learner left it or where a link leads.

use std::sync::Arc;

use windtunnel_engine::world::TopologyError;
use windtunnel_lesson::Lesson;
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_view::saved::LessonProgress;
use windtunnel_view::{Player, PlayerCommand, SavedLesson};

use super::PlayerHandle;

impl PlayerHandle {
    /// Opens a lesson in place of the current world: as it was saved, else at the place of a shared
    /// session, else at the step that the learner has reached.
    pub(crate) fn open_lesson(
        self,
        lesson: Lesson,
        saved: Option<SavedLesson>,
        link: Option<Link>,
        progress: Option<LessonProgress>,
    ) -> Result<(), TopologyError> {
        let scene = SceneRef::Own(Box::new(lesson.initial_world()?.topology().clone()));
        let lesson = Arc::new(lesson);
        if let Some(player) = saved.and_then(|saved| Player::reopen(&lesson, &saved)) {
            self.replace_player(scene, player);
        } else if let Some(link) = link {
            self.resume_lesson(lesson, scene, &link)?;
        } else {
            let step = match progress {
                Some(LessonProgress::Reached { step, of }) if of == lesson.steps.len() => {
                    step.saturating_sub(1)
                }
                _ => 0,
            };
            self.replace_player(scene, Player::for_lesson_at(lesson, step)?);
        }
        Ok(())
    }

    /// Returns the state of the lesson for a reload; none outside lessons.
    pub(crate) fn save_lesson(self) -> Option<SavedLesson> {
        self.with_own(|_, player| player.save_lesson())
    }

    /// Resumes the lesson of a shared session, at its place or beside it.
    fn resume_lesson(
        self,
        lesson: Arc<Lesson>,
        scene: SceneRef,
        link: &Link,
    ) -> Result<(), TopologyError> {
        let Some(place) = &link.lesson else { return Ok(()) };
        if scene != link.scene {
            let notice = "The lesson has changed since this link was made. You see what was shared, \
                          without the lesson.";
            self.dispatch(PlayerCommand::ShowNotice(notice.to_owned()));
            return Ok(());
        }
        let mut player = Player::resume(lesson, place, &link.inputs(), link.position)?;
        player.report_differences(link);
        self.replace_player(scene, player);
        Ok(())
    }
}
