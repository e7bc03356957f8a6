//! Saves a session for a link or a reload of the page. An `Opening` opens it again.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::{BranchId, LoggedInput};
use windtunnel_engine::world::Input;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{LessonPosition, Link, LinkError, SceneRef};
use windtunnel_lesson::{ItemId, Lesson};
use windtunnel_view::model::Following;

use super::Player;
use super::playback::Playback;

/// The state of a lesson or a playground, for a reload of the page.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedLesson {
    /// The step that is shown.
    pub(super) step: usize,
    /// The furthest step that was entered.
    pub(super) furthest: usize,
    /// The number of finished items in the furthest step.
    pub(super) finished: usize,
    /// The text of the learner's choice for each question. An index would mean another choice once the author
    /// has changed their order.
    #[serde(default)]
    pub(super) choices: Vec<String>,
    /// True if the learner's program has passed the test of the step's exercise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) has_passed: bool,
    /// The position that a playground shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) shown: Option<u64>,
    /// The text of a link with the inputs.
    link: String,
}

/// A fingerprint of a session, which changes when there is something new to save.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revision {
    branch: BranchId,
    inputs: usize,
    /// The position of the last input that is not a program's reply.
    action: Option<u64>,
    /// The length of the lesson's log, which has the answers too.
    lesson_log: usize,
    has_passed_test: bool,
}

impl Revision {
    /// Returns whether the user has acted since an earlier revision. Replies of programs do not count.
    pub fn has_action_since(self, earlier: Self) -> bool {
        (self.branch, self.action) != (earlier.branch, earlier.action)
    }
}

impl SavedLesson {
    /// Decodes the link that holds the saved inputs and the place in the lesson.
    ///
    /// # Errors
    /// The link is damaged or too large.
    pub fn link(&self) -> Result<Link, LinkError> {
        Link::decode_within(&self.link, Limits::SAVED)
    }

    /// Returns the saved link; none if it is damaged, or belongs to another lesson.
    pub(super) fn link_in(&self, lesson: &Lesson) -> Option<Link> {
        let link = self.link().ok()?;
        link.lesson.as_ref().is_some_and(|place| place.file == *lesson.file).then_some(link)
    }
}

impl Playback {
    /// Returns a value that changes with every input, and with all progress in a lesson.
    pub fn revision(&self) -> Revision {
        Revision {
            branch: self.timeline.branch(),
            inputs: self.inputs().len(),
            action: self.inputs().iter().rfind(|it| !it.input.is_reply()).map(|it| it.position),
            lesson_log: self.lesson.log_len(),
            has_passed_test: self.lesson.has_passed_test(),
        }
    }

    /// Returns each task that the learner has done or has had help with, and whether they did it alone.
    pub(crate) fn task_outcomes(&self) -> impl Iterator<Item = (ItemId, bool)> {
        self.lesson.task_outcomes()
    }

    /// Returns a link to the current moment. `scene` is the one in which the session began.
    pub fn link(&self, scene: SceneRef) -> Link {
        let timeline = &self.timeline;
        // Another browser could not load a third party's file by its name.
        let playground =
            self.playground().filter(|it| !it.is_third_party).map(|it| playground_position(it));
        if let Some((key, Following::Active)) = timeline.highlighted_message(None) {
            let head = timeline.history().head();
            let mut link = Link::new(scene, self.inputs(), head).in_lesson(playground);
            link.followed = Some(key.for_link(self.world().position()));
            return link.without_program_run_if_over(Limits::LINK);
        }
        let is_built_in = self.playthrough().is_some_and(|play| !play.lesson().is_third_party);
        let place = if is_built_in { self.lesson.place(timeline) } else { playground };
        Link::new(scene, self.inputs(), self.world())
            .in_lesson(place)
            .without_program_run_if_over(Limits::LINK)
    }

    /// Returns a link to the beginning of this branch, with everything that follows; none in a lesson, which
    /// has an address of its own.
    pub fn talk_link(&self, scene: SceneRef) -> Option<Link> {
        if self.playthrough().is_some() {
            return None;
        }
        let history = self.timeline.history();
        let link = Link::new(scene, self.inputs(), history.head())
            .without_program_run_if_over(Limits::LINK);
        let place =
            self.playground().filter(|it| !it.is_third_party).map(|it| playground_position(it));
        Some(link.in_lesson(place).from_start(history.start_position()))
    }

    /// Returns a link to the end of this branch, and the position that is shown. Returns none in a lesson or
    /// a playground: see [`Player::save_lesson`].
    pub fn save(&self, scene: SceneRef) -> Option<(Link, u64)> {
        if self.playthrough().is_some() || self.playground().is_some() {
            return None;
        }
        // After a reload, a talk goes on.
        if let Some((inputs, left)) = self.interrupted_talk() {
            let end = inputs.last().map_or(left, |last| left.max(last.position + 1));
            return Some((
                Link::up_to(scene, inputs, end).without_program_run_if_over(Limits::SAVED),
                left,
            ));
        }
        let head = self.timeline.history().head();
        let link = Link::new(scene, self.inputs(), head).without_program_run_if_over(Limits::SAVED);
        Some((link, self.world().position()))
    }

    /// Returns the inputs of a talk and the position at which the speaker left it, while something is tried
    /// out beside it.
    pub(super) fn interrupted_talk(&self) -> Option<(&[LoggedInput<Input>], u64)> {
        let timeline = &self.timeline;
        if !timeline.is_off_talk() {
            return None;
        }
        let talk = timeline.talk()?;
        let branch = timeline.history().branches().get(talk.0)?;
        Some((&branch.inputs, self.undo.left_at(talk)?.position))
    }
}

impl Player {
    /// Returns the state of the lesson, for [`super::LessonStart::Saved`].
    pub fn save_lesson(&self) -> Option<SavedLesson> {
        let timeline = &self.playback.timeline;
        if let Some(playground) = self.playback.playground() {
            let link =
                Link::new(SceneRef::default(), self.playback.inputs(), timeline.history().head());
            let link = link
                .in_lesson(Some(playground_position(playground)))
                .without_program_run_if_over(Limits::SAVED);
            let shown = Some(self.world().position());
            return Some(SavedLesson { shown, link: link.encode(), ..SavedLesson::default() });
        }
        let lesson = &self.playback.lesson;
        let current = lesson.playthrough()?;
        let mut place = lesson.place(timeline)?;
        // The run of a test can be made again, so the design is saved in its place.
        place.left.take_if(|_| lesson.watched_test(timeline).is_some());
        let mut branch = timeline.branch();
        let mut position = timeline.world().position();
        // A step that is still being shown is saved as the end of the previous one, so that it plays again.
        let is_step_complete = !self.runner.shows_highlights() || place.left.is_some();
        let before_step = if is_step_complete { None } else { current.before_step() };
        let play = before_step.as_ref().unwrap_or(current);
        if place.left.is_none() {
            // All of the lesson, even if the reader has gone back in it.
            place.marks = play.log().len();
            let end = before_step.as_ref().and_then(|play| Some(play.log().last()?.position));
            (branch, position) = (lesson.branch()?, end.unwrap_or(lesson.head()?.position));
        }
        let inputs = &timeline.history().branches().get(branch.0)?.inputs;
        // The scene is a placeholder, because the lesson builds its own world.
        let link = Link::up_to(SceneRef::default(), inputs, position).in_lesson(Some(place));
        let link = link.without_program_run_if_over(Limits::SAVED).encode();
        let ItemId { step: furthest, item: finished } = play.place();
        let choices = play.chosen_texts();
        let has_passed = lesson.has_passed_test();
        Some(SavedLesson {
            step: play.step(),
            furthest,
            finished,
            choices,
            has_passed,
            shown: None,
            link,
        })
    }
}

/// Returns the place by which a link names a playground.
fn playground_position(playground: &Lesson) -> LessonPosition {
    LessonPosition { file: playground.file.to_string(), marks: 0, left: None, designs: Vec::new() }
}
