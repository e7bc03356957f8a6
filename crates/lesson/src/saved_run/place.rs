//! A learner's place in a lesson, as a saved run holds it. Nothing in it counts prose, so it stays right when
//! the author rewords, adds or removes paragraphs.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::{RecordedMoment, Time};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_engine::world::World;

use crate::format::identity;
use crate::format::model::Lesson;

/// A place in a lesson. A playground has only one place, so only `file` and `outline` are set there.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Place {
    /// The lesson's file.
    pub file: String,
    /// See [`Lesson::outline`](crate::format::model::Lesson::outline).
    pub outline: u64,
    /// The index of the step to show. It is the one after `furthest` if that has yet to be played.
    #[serde(default, skip_serializing_if = "is_default")]
    pub step: usize,
    /// The index of the furthest step that was entered.
    #[serde(default, skip_serializing_if = "is_default")]
    pub furthest: usize,
    /// The number of finished items in the furthest step.
    #[serde(default, skip_serializing_if = "is_default")]
    pub items: usize,
    /// The number of passed entries of the lesson's [log](crate::play::playthrough::Playthrough::log).
    #[serde(default, skip_serializing_if = "is_default")]
    pub entries: usize,
    /// The moment at which the run left the lesson, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub left: Option<RecordedMoment>,
    /// The moments at which the tasks with a design were done. Their tests leave no inputs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub designs: Vec<RecordedMoment>,
    /// The learner's decisions, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub decisions: Vec<Decision>,
    /// The learner's own record. A share link has one only at the end of its lesson.
    #[serde(default, skip_serializing_if = "is_default")]
    pub record: LearnerRecord,
}

impl Lesson {
    /// Returns the place before its first step.
    pub fn first_place(&self) -> Place {
        Place { file: self.file.to_string(), outline: self.outline, ..Place::default() }
    }

    /// Returns whether a saved place belongs to this lesson. The outline stands in for the identity of a
    /// third-party text that may have got another title, and of a place from version 2.2 or earlier.
    pub fn has_place(&self, place: &Place) -> bool {
        let lacks_id = !self.has_id || !place.file.starts_with(identity::FOLDER);
        *self.file == *place.file || (self.is_third_party && lacks_id && self.has_outline_of(place))
    }

    /// Returns whether a place was saved in a text with the same outline.
    pub const fn has_outline_of(&self, place: &Place) -> bool {
        place.outline == self.outline || place.outline == self.format_6_outline
    }
}

/// The answers that a learner has given, and the help that they have had.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LearnerRecord {
    /// The learner's choice for each question, if they have made one.
    pub choices: Vec<Option<SavedChoice>>,
    /// True if the learner's program has passed the test of the step's exercise.
    pub has_passed: bool,
    /// True if the learner has run the tests of the open task on the design as it is now. Their results are
    /// not saved, because the tests give the same ones again.
    #[serde(default, skip_serializing_if = "is_default")]
    pub has_tested_design: bool,
    /// The help with the tested tasks.
    pub help: Vec<SavedHelp>,
    /// The outcomes that count for the score; none in a record from version 2.2 or earlier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_tries: Option<SavedTries>,
}

/// The outcome of the first try at each question and task of a lesson, in their order; none without a try.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedTries {
    /// True if the first answer was right.
    pub answers: Vec<Option<bool>>,
    /// True if the task was solved without help.
    pub tasks: Vec<Option<bool>>,
    /// True if they came with a link, so they are shown but earn nothing.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_from_link: bool,
}

/// The share of some questions or tasks that a learner has solved.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Solved {
    /// The number that they solved at the first try, before any look at the solution.
    pub solved: usize,
    /// The number of all, tried or not.
    pub of: usize,
}

/// A learner's choice for a question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedChoice {
    /// Its text, which finds it after the author has reordered the choices.
    pub text: String,
    /// Its index, which finds it after the author has reworded it.
    pub index: usize,
}

/// The kind of help with a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Help {
    /// The learner has asked for its solution.
    Solution,
    /// They have skipped it, so the lesson goes on with its solution.
    Skipped,
    /// They have skipped it, and have passed it with a design of their own afterwards.
    SkippedAtFirst,
}

/// The help with a tested task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedHelp {
    /// The index of the step that the task ends.
    pub step: usize,
    /// The kind of help.
    pub help: Help,
}

/// The moment at which a learner let a waiting lesson go on without an input of their own: they pressed
/// Next, answered a question, had a task done, or did it by looking at something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    /// The position of history.
    #[serde(rename = "p")]
    pub position: u64,
    /// The virtual time.
    #[serde(rename = "t")]
    pub at: Time,
    /// True if they did a task by looking at something.
    #[serde(rename = "l", default, skip_serializing_if = "is_default")]
    pub has_looked: bool,
}

impl Decision {
    /// Returns the decision to go on at this moment of a world.
    pub fn now(world: &World) -> Self {
        Self { position: world.position(), at: world.now(), has_looked: false }
    }

    /// Returns the moment of the decision.
    pub const fn moment(self) -> RecordedMoment {
        RecordedMoment::timed(self.position, self.at)
    }
}
