//! The saved form of a run in a scene, a playground or a lesson. Browsers, files and the hosts of embeds keep
//! it for a long time, so later versions must still read it.

use serde::{Deserialize, Serialize};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{Link, LinkError, SceneRef};
use windtunnel_lesson::{ItemId, Lesson};

use super::Player;
use super::bookmark::Bookmark;
use super::lesson_runner::SavedHelp;

/// A run, and the user's place in it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedRun {
    /// The step that is shown.
    #[serde(default)]
    pub(super) step: usize,
    /// The furthest step that was entered.
    #[serde(default)]
    pub(super) furthest: usize,
    /// The number of finished items in the furthest step.
    #[serde(default)]
    pub(super) finished: usize,
    /// The text of the learner's choice for each question. An index would mean another choice once the author
    /// has changed their order.
    #[serde(default)]
    pub(super) choices: Vec<String>,
    /// True if the learner's program has passed the test of the step's exercise.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) has_passed: bool,
    /// The help that the learner has had with tested tasks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) help: Vec<SavedHelp>,
    /// The position that a sandbox shows. Up to version 1.2, scenes called it `position`.
    #[serde(alias = "position", skip_serializing_if = "Option::is_none")]
    pub(super) shown: Option<u64>,
    /// True if the sandbox plays a prepared presentation.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) is_presented: bool,
    /// The place without the prose; none in a scene, and up to version 1.2.
    #[serde(skip_serializing_if = "Option::is_none")]
    bookmark: Option<Bookmark>,
    /// The text of a link with the inputs. That of a sandbox also has its starting world.
    link: String,
}

impl SavedRun {
    /// Decodes the link that holds the inputs.
    ///
    /// # Errors
    /// The link is damaged, or exceeds the limits.
    pub fn link(&self, limits: Limits) -> Result<Link, LinkError> {
        Link::decode_within(&self.link, limits)
    }

    /// Returns whether the learner has not gone beyond the first step.
    pub const fn is_in_first_step(&self) -> bool {
        self.furthest == 0
    }

    /// Returns whether saving this in place of an earlier run would lose some of that one, as
    /// after an action in the past. What was tried beside a lesson, such as a test, does not count.
    pub(crate) fn drops_part_of(&self, earlier: &Self) -> bool {
        if self.link == earlier.link {
            return false;
        }
        let (Ok(now), Ok(then)) = (self.link(Limits::SAVED), earlier.link(Limits::SAVED)) else {
            return true;
        };
        let [actions_now, actions_then] = [&now, &then].map(|link| {
            let mut inputs = link.inputs();
            let left = link.lesson.as_ref().and_then(|place| place.left);
            inputs.retain(|it| !it.input.is_reply() && left.is_none_or(|left| it.position < left));
            inputs
        });
        now.scene != then.scene
            || (now.has_only_code && !then.has_only_code)
            || !actions_now.starts_with(&actions_then)
    }

    /// Returns the saved link; none if it is damaged, or belongs to another lesson.
    pub(super) fn link_in(&self, lesson: &Lesson) -> Option<Link> {
        let link = self.link(Limits::FILE).ok()?;
        let outline = self.bookmark.as_ref().map(|bookmark| bookmark.outline);
        if !lesson.is_saved_as(&link.lesson.as_ref()?.file, outline) {
            return None;
        }
        Some(link)
    }

    /// Returns the bookmark, if it applies to a lesson.
    pub(super) fn bookmark_in(&self, lesson: &Lesson) -> Option<&Bookmark> {
        self.bookmark.as_ref().filter(|bookmark| bookmark.outline == lesson.outline)
    }
}

impl Player {
    /// Returns the saved form of the run, which began in `scene`. If the run of its programs exceeds the
    /// limits, only their code is kept.
    ///
    /// # Errors
    /// It could not be read back within the limits.
    pub fn save(&self, scene: &SceneRef, limits: Limits) -> Result<SavedRun, LinkError> {
        let (link, place) = self.place_in_lesson().unwrap_or_else(|| self.place_in_sandbox(scene));
        let link = link.without_program_run_if_over(limits).encode_within(limits)?;
        Ok(SavedRun { link, ..place })
    }

    /// Returns whether a lesson is showing the moments of its step.
    pub fn is_showing_step(&self) -> bool {
        self.playback.is_in_lesson() && self.runner.shows_highlights()
    }

    /// Returns the link of a scene or playground, and the rest of its saved form.
    fn place_in_sandbox(&self, scene: &SceneRef) -> (Link, SavedRun) {
        let (link, shown) = self.playback.link_to_end(scene.clone());
        let place = SavedRun {
            shown: Some(shown),
            is_presented: self.playback.timeline.presentation().is_some(),
            bookmark: self.playback.playground().map(|it| Bookmark::at_start(it)),
            ..SavedRun::default()
        };
        (link, place)
    }

    /// Returns the link of a lesson, and the rest of its saved form; none in a sandbox.
    fn place_in_lesson(&self) -> Option<(Link, SavedRun)> {
        let timeline = &self.playback.timeline;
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
            let end = before_step.is_some().then(|| lesson.step_start());
            (branch, position) = (lesson.branch()?, end.unwrap_or(lesson.head()?.position));
        }
        let ItemId { step: furthest, item: finished } = play.place();
        let saved = SavedRun {
            step: play.step(),
            furthest,
            finished,
            choices: play.chosen_texts(),
            help: lesson.saved_help(),
            has_passed: lesson.has_passed_test(),
            bookmark: Some(Bookmark::new(play, place.marks)),
            ..SavedRun::default()
        };
        let inputs = &timeline.history().branches().get(branch.0)?.inputs;
        // The scene is a placeholder, because the lesson builds its own world.
        Some((Link::up_to(SceneRef::default(), inputs, position).in_lesson(Some(place)), saved))
    }
}
