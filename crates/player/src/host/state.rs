//! The state of an embed: a saved run with the learner's score, as a short text that its host can store.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::place::{Place, SavedTries};
use windtunnel_lesson::saved_run::{self, FormatError, SavedRun};
use windtunnel_lesson::{Lesson, Playthrough, page};

use super::progress;
use super::revision::{self, Revision};
use crate::player::{LessonStart, Player, SessionSource};
use crate::program_drafts::ProgramDrafts;

/// The reason why a state cannot be restored.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// Its text cannot be read.
    #[error("The state cannot be restored: {0}.")]
    Format(#[from] FormatError),
    /// It belongs to the content with this description.
    #[error("The state belongs to {0}. Open that first.")]
    OtherContent(String),
    /// It belongs to another third-party lesson, or to a step that is gone. The learner should hear of that.
    #[error(
        "Your saved work cannot be restored: this lesson has changed, or the work belongs to another one."
    )]
    LessonChanged,
}

/// The decoded state of an embed.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct HostState {
    run: SavedRun,
    /// For each question that has an answer, true if the first one was right.
    answers: Vec<Option<bool>>,
    /// For each task that is decided, true if it was solved without help.
    tasks: Vec<Option<bool>>,
    /// The [keys](revision::keys) of the lesson; empty in a state from version 2.2 or earlier.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    keys: String,
    /// The code in the tab *Program*, if the host keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    programs: Option<ProgramDrafts>,
}

/// The room that a host has for a state, and the code that is to go into it.
#[derive(Debug, Clone, Default)]
pub struct StateRoom {
    /// The most characters that the host keeps, if it has said so.
    pub max_chars: Option<usize>,
    /// The code in the tab *Program*. It is saved only for a host that has said how much it keeps.
    pub programs: Option<ProgramDrafts>,
}

impl StateRoom {
    fn limits(&self) -> Limits {
        let chars = self.max_chars.unwrap_or(0);
        let chars = chars.clamp(Limits::HOST_STATE.chars, Limits::LONG_HOST_STATE.chars);
        Limits { chars, ..Limits::HOST_STATE }
    }

    fn programs(&self) -> Option<ProgramDrafts> {
        self.max_chars.and_then(|_| self.programs.clone())
    }
}

impl HostState {
    fn decode(text: &str) -> Result<Self, FormatError> {
        let state: Self = saved_run::from_text(text, Limits::LONG_HOST_STATE)?;
        state.run.check(Limits::SAVED)?;
        if state.programs.as_ref().is_some_and(|programs| programs.check_size().is_err()) {
            return Err(FormatError::Damaged);
        }
        Ok(state)
    }

    fn encode(&self, room: &StateRoom) -> Result<String, FormatError> {
        self.run.check(Limits::SAVED)?;
        saved_run::to_text(self, room.limits())
    }
}

/// The text of a state.
pub(super) struct Encoded {
    pub(super) text: String,
    /// The state without the run: see [`progress`].
    pub(super) progress: String,
    /// True if there was no room for the user's actions.
    pub(super) lacks_actions: bool,
    /// True if it has the code in the tab *Program*.
    pub(super) has_code: bool,
}

/// Encodes the state of a lesson or playground. If that is too long, it leaves out the starting world, then
/// the code, and then the run.
pub(super) fn encode_lesson(player: &Player, lesson: &Lesson, room: &StateRoom) -> Encoded {
    let mut run = player.save(Limits::SAVED);
    let place = run.place.get_or_insert_with(|| lesson.first_place());
    // The host has heard of a step as soon as it is chosen, so its state must lead into it.
    place.step = player.playback().playthrough().map_or(0, Playthrough::chosen_step);
    // The learner's own tries have fields beside the run.
    place.record.first_tries.take_if(|tries| !tries.is_from_link);
    let tries = player.playback().own_first_tries().save(lesson);
    let progress = progress::encode(lesson, place, &tries);
    let keys = if lesson.is_playground { String::new() } else { revision::keys(lesson) };
    let SavedTries { answers, tasks, .. } = tries;
    let mut state = HostState { run, answers, tasks, keys, programs: room.programs() };
    // A lesson always builds its own world.
    let mut text = if lesson.is_playground { state.encode(room).ok() } else { None };
    if text.is_none() {
        state.run.start = None;
        text = state.encode(room).ok();
    }
    if text.is_none() && state.programs.take().is_some() {
        text = state.encode(room).ok();
    }
    let (lacks_actions, has_code) = (text.is_none(), state.programs.is_some());
    Encoded { text: text.unwrap_or_else(|| progress.clone()), progress, lacks_actions, has_code }
}

/// Returns the state of a run that has no lesson or playground, or the limit that it exceeds.
pub(super) fn encode_run(player: &Player, room: &StateRoom) -> Result<String, FormatError> {
    let run = player.save(Limits::LINK);
    let state = HostState {
        run,
        answers: Vec::new(),
        tasks: Vec::new(),
        keys: String::new(),
        programs: room.programs(),
    };
    state.encode(room).or_else(|_| HostState { programs: None, ..state }.encode(room))
}

/// Returns the code in a state, if it has any.
pub fn programs_in(text: &str) -> Option<ProgramDrafts> {
    HostState::decode(text).ok()?.programs
}

/// Returns the source of a state of what `shown` plays. An empty text stands for the beginning.
///
/// # Errors
/// The state is damaged, or belongs to something else.
pub fn restore(shown: &Player, text: &str) -> Result<SessionSource, StateError> {
    if text.is_empty() {
        return Ok(shown.playback().beginning());
    }
    let lesson = shown.playback().lesson_or_playground();
    if text.starts_with(progress::PREFIX) {
        let lesson = lesson.ok_or_else(|| StateError::OtherContent("a lesson".to_owned()))?;
        let (place, is_revised) = progress::decode(lesson, text).ok_or(FormatError::Damaged)?;
        return if is_revised { Ok(revised(lesson, place)) } else { without_run(lesson, place) };
    }
    let HostState { mut run, answers, tasks, keys, .. } = HostState::decode(text)?;
    let Some(place) = &mut run.place else {
        if lesson.is_some() || run.start.as_deref() != Some(shown.playback().start_topology()) {
            return Err(StateError::OtherContent("a link with custom clusters".to_owned()));
        }
        return Ok(SessionSource::Saved(run));
    };
    let Some(lesson) = lesson.filter(|lesson| lesson.has_place(place)) else {
        if lesson.is_some_and(|lesson| lesson.is_third_party) {
            return Err(StateError::LessonChanged);
        }
        return Err(StateError::OtherContent(format!("the lesson {:?}", page::name(&place.file))));
    };
    let has_other_questions = answers.len() != lesson.predictions().count();
    let own_tries = SavedTries { answers, tasks, is_from_link: false };
    let tries = place.record.first_tries.get_or_insert(own_tries).clone();
    if let Some(revision) = Revision::since(&keys, lesson) {
        return Ok(revised(lesson, revision.place(lesson, place, &tries)));
    }
    if place.step >= lesson.steps.len() || has_other_questions {
        return Err(StateError::LessonChanged);
    }
    // Up to version 2.2, a run that had no room ended before its world began.
    if run.end.position == 0 {
        return without_run(lesson, Place { furthest: place.step, ..place.clone() });
    }
    Ok(SessionSource::Lesson(Arc::clone(lesson), LessonStart::Saved(run)))
}

fn revised(lesson: &Arc<Lesson>, place: Place) -> SessionSource {
    SessionSource::Lesson(Arc::clone(lesson), LessonStart::Revised(place.into()))
}

fn without_run(lesson: &Arc<Lesson>, place: Place) -> Result<SessionSource, StateError> {
    if place.step > place.furthest || place.furthest >= lesson.steps.len() {
        return Err(StateError::LessonChanged);
    }
    Ok(SessionSource::Lesson(Arc::clone(lesson), LessonStart::Place(place.into())))
}
