//! The state of an embed: a saved run with the learner's score, as a short text that its host can store.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::place::Place;
use windtunnel_lesson::saved_run::{self, FormatError, SavedRun};
use windtunnel_lesson::{ItemId, Lesson, Playthrough, page};

use crate::player::{LessonStart, Player, SessionSource};

/// The reason why a state cannot be restored.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// Its text cannot be read.
    #[error("The state cannot be restored: {0}.")]
    Format(#[from] FormatError),
    /// It belongs to the content with this description.
    #[error("The state belongs to {0}. Open that first.")]
    OtherContent(String),
    /// More than the prose of the lesson differs from when it was saved. The learner should hear of that.
    #[error(
        "Your saved work cannot be restored: this lesson has changed, or the work belongs to another one."
    )]
    LessonChanged,
}

/// True if the first answer to a question was right, or a task was solved without help; by their places.
pub(super) type Answers = BTreeMap<ItemId, bool>;

/// The decoded state of an embed.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct HostState {
    run: SavedRun,
    /// For each question that has an answer, true if the first one was right.
    answers: Vec<Option<bool>>,
    /// For each task that is decided, true if it was solved without help.
    tasks: Vec<Option<bool>>,
}

impl HostState {
    fn decode(text: &str) -> Result<Self, FormatError> {
        let state: Self = saved_run::from_text(text, Limits::HOST_STATE)?;
        state.run.check(Limits::SAVED)?;
        Ok(state)
    }

    fn encode(&self) -> Result<String, FormatError> {
        self.run.check(Limits::SAVED)?;
        saved_run::to_text(self, Limits::HOST_STATE)
    }
}

/// The text of a state.
pub(super) struct Encoded {
    pub(super) text: String,
    /// True if there was no room for the user's actions.
    pub(super) lacks_actions: bool,
}

/// Encodes the state of a lesson or playground. If that is too long, it leaves out the starting world, and
/// then all of the run but its step.
pub(super) fn encode_lesson(player: &Player, lesson: &Lesson, answers: &Answers) -> Encoded {
    let mut run = player.save(Limits::SAVED);
    // The host has heard of a step as soon as it is chosen, so its state must lead into it.
    let step = player.playback().playthrough().map_or(0, Playthrough::chosen_step);
    if let Some(place) = &mut run.place {
        place.step = step;
    }
    let mut state = HostState {
        run,
        answers: lesson.predictions().map(|(id, _)| answers.get(&id).copied()).collect(),
        tasks: lesson.goals().map(|(id, _)| answers.get(&id).copied()).collect(),
    };
    // A lesson always builds its own world.
    if lesson.is_playground
        && let Ok(text) = state.encode()
    {
        return Encoded { text, lacks_actions: false };
    }
    state.run.start = None;
    if let Ok(text) = state.encode() {
        return Encoded { text, lacks_actions: false };
    }
    state.run = SavedRun::default().at_place(Some(Place { step, ..lesson.first_place() }));
    Encoded { text: state.encode().unwrap_or_default(), lacks_actions: true }
}

/// Returns the state of a run that has no lesson or playground, or the limit that it exceeds.
pub(super) fn encode_run(player: &Player) -> Result<String, FormatError> {
    HostState { run: player.save(Limits::LINK), answers: Vec::new(), tasks: Vec::new() }.encode()
}

/// Returns the source of a state of what `shown` plays, and the first answers. An empty text stands for the
/// beginning.
pub(super) fn restore(shown: &Player, text: &str) -> Result<(SessionSource, Answers), StateError> {
    if text.is_empty() {
        return Ok((shown.playback().beginning(), Answers::new()));
    }
    let HostState { run, answers, tasks } = HostState::decode(text)?;
    let lesson = shown.playback().lesson_or_playground();
    let Some(place) = &run.place else {
        if lesson.is_some() || run.start.as_deref() != Some(shown.playback().start_topology()) {
            return Err(StateError::OtherContent("a link with custom clusters".to_owned()));
        }
        return Ok((SessionSource::Saved(run), Answers::new()));
    };
    let Some(lesson) = lesson.filter(|lesson| lesson.has_place(place)) else {
        if lesson.is_some_and(|lesson| lesson.is_third_party) {
            return Err(StateError::LessonChanged);
        }
        return Err(StateError::OtherContent(format!("the lesson {:?}", page::name(&place.file))));
    };
    let questions: Vec<_> = lesson.predictions().map(|(question, _)| question).collect();
    if place.step >= lesson.steps.len() || answers.len() != questions.len() {
        return Err(StateError::LessonChanged);
    }
    let tasks = lesson.goals().map(|(task, _)| task).zip(tasks);
    let answers = questions.into_iter().zip(answers).chain(tasks);
    let answers = answers.filter_map(|(item, answer)| Some((item, answer?))).collect();
    // A run that had no room ends before its world begins.
    let start =
        if run.end.position == 0 { LessonStart::Step(place.step) } else { LessonStart::Saved(run) };
    Ok((SessionSource::Lesson(Arc::clone(lesson), start), answers))
}
