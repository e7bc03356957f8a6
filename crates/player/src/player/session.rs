//! Makes links of a session, for sharing and for saving. An `Opening` opens them again.

use windtunnel_engine::kernel::{BranchId, LoggedInput};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{LessonPosition, Link, SceneRef};
use windtunnel_lesson::{ItemId, Lesson};
use windtunnel_view::model::Following;

use super::playback::Playback;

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

    /// Returns the names of the streams at the end of this branch, sorted and each once.
    pub fn stream_names(&self) -> Vec<String> {
        let streams = self.timeline.history().head().streams();
        let mut names: Vec<String> = streams.iter().map(|stream| stream.name.to_string()).collect();
        names.sort();
        names.dedup();
        names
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
            let mut link = self.link_to(scene, head).in_lesson(playground);
            link.followed = Some(key.for_link(self.world().position()));
            return link.without_program_run_if_over(Limits::LINK);
        }
        let is_built_in = self.playthrough().is_some_and(|play| !play.lesson().is_third_party);
        let place = if is_built_in { self.lesson.place(timeline) } else { playground };
        self.link_to(scene, self.world()).in_lesson(place).without_program_run_if_over(Limits::LINK)
    }

    /// Returns a link to the beginning of this branch, with everything that follows; none in a lesson, which
    /// has an address of its own.
    pub fn link_from_start(&self, scene: SceneRef) -> Option<Link> {
        if self.playthrough().is_some() {
            return None;
        }
        let history = self.timeline.history();
        let link = self.link_to(scene, history.head()).without_program_run_if_over(Limits::LINK);
        let place =
            self.playground().filter(|it| !it.is_third_party).map(|it| playground_position(it));
        Some(link.in_lesson(place).from_start(history.start_position()))
    }

    /// Returns a link to the end of this branch of a sandbox, and the position that is shown.
    pub(super) fn link_to_end(&self, scene: SceneRef) -> (Link, u64) {
        let place = self.playground().map(|it| playground_position(it));
        // After a reload, a presentation goes on.
        if let Some((inputs, left)) = self.interrupted_presentation() {
            let end = inputs.last().map_or(left, |last| left.max(last.position + 1));
            return (Link::up_to(scene, inputs, end).in_lesson(place), left);
        }
        let link = self.link_to(scene, self.timeline.history().head());
        (link.in_lesson(place), self.world().position())
    }

    /// Returns a link to a world of this branch, with the user's choices.
    fn link_to(&self, scene: SceneRef, world: &World) -> Link {
        let mut link = Link::new(scene, self.inputs(), world);
        link.choices.clone_from(&self.choices);
        link
    }

    /// Returns the inputs of a presentation and the position at which the speaker left it, while something is
    /// tried out beside it.
    pub(super) fn interrupted_presentation(&self) -> Option<(&[LoggedInput<Input>], u64)> {
        let timeline = &self.timeline;
        if !timeline.is_off_presentation() {
            return None;
        }
        let presentation = timeline.presentation()?;
        let branch = timeline.history().branches().get(presentation.0)?;
        Some((&branch.inputs, self.undo.left_at(presentation)?.position))
    }
}

/// Returns the place by which a link names a playground.
fn playground_position(playground: &Lesson) -> LessonPosition {
    LessonPosition { file: playground.file.to_string(), ..LessonPosition::default() }
}
