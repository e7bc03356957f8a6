//! The state of an embed as a short text that its host can store: packed JSON, as in a link.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::limits::{Limits, PackError};
use windtunnel_lesson::link::{Link, LinkError, SceneRef};
use windtunnel_lesson::{ItemId, Lesson, Playthrough, page};

use crate::player::{LessonStart, Player, SavedRun, Source};

/// The reason why a state cannot be restored.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// It is truncated or altered.
    #[error("The state is damaged. Pass the whole text of a state message, unchanged.")]
    Damaged,
    /// It exceeds a limit.
    #[error("The state cannot be restored: {0}.")]
    TooLarge(PackError),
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

/// The decoded state of an embed. Hosts keep states for a long time, so later versions must still read this
/// form.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum EmbedState {
    Lesson {
        file: String,
        /// See [`Lesson::outline`]; none up to version 1.2.
        outline: Option<u64>,
        /// The index of the step that is shown.
        step: usize,
        /// The first answer to each question, if it has one.
        answers: Vec<Option<bool>>,
        /// For each task that is decided, true if it was solved without help.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        tasks: Vec<Option<bool>>,
        /// The learner's actions in the lesson's world, if there is room for them.
        saved: Option<Box<SavedRun>>,
    },
    /// The text of a link.
    Scene(String),
}

impl EmbedState {
    fn decode(text: &str) -> Result<Self, StateError> {
        let json = Limits::HOST_STATE.unpack(text).map_err(|why| match why {
            PackError::Damaged => StateError::Damaged,
            why => StateError::TooLarge(why),
        })?;
        serde_json::from_slice(&json).map_err(|_| StateError::Damaged)
    }

    /// Returns the packed text, or the limit that it exceeds.
    fn encode(&self) -> Result<String, PackError> {
        Limits::HOST_STATE.pack(&serde_json::to_vec(self).map_err(|_| PackError::Damaged)?)
    }
}

/// The text of a state.
pub(super) struct Encoded {
    pub(super) text: String,
    /// True if there was no room for the user's actions.
    pub(super) lacks_actions: bool,
}

/// Encodes the state of a lesson or playground that began in `scene`. If that is too long, it leaves out the
/// starting world, and then the user's actions.
pub(super) fn encode_lesson(
    scene: &SceneRef,
    player: &Player,
    lesson: &Lesson,
    answers: &Answers,
) -> Encoded {
    let encode_with = |saved| {
        let state = EmbedState::Lesson {
            file: lesson.file.to_string(),
            outline: Some(lesson.outline),
            step: player.playback().playthrough().map_or(0, Playthrough::chosen_step),
            answers: lesson.predictions().map(|(id, _)| answers.get(&id).copied()).collect(),
            tasks: lesson.goals().map(|(id, _)| answers.get(&id).copied()).collect(),
            saved,
        };
        state.encode()
    };
    for scene in [scene, &SceneRef::default()] {
        let Ok(saved) = player.save(scene, Limits::SAVED) else { break };
        if let Ok(text) = encode_with(Some(Box::new(saved))) {
            return Encoded { text, lacks_actions: false };
        }
    }
    Encoded { text: encode_with(None).unwrap_or_default(), lacks_actions: true }
}

/// Returns the state of a scene at this moment, or the limit that it exceeds.
pub(super) fn encode_scene(scene: &SceneRef, player: &Player) -> Result<String, LinkError> {
    let link = player.playback().link(scene.clone()).encode_within(Limits::LINK)?;
    Ok(EmbedState::Scene(link).encode()?)
}

/// Returns the source of a state of the lesson or scene that `shown` plays, and the first answers.
pub(super) fn restore(
    scene: &SceneRef,
    shown: &Player,
    text: &str,
) -> Result<(Source, Answers), StateError> {
    let state = (!text.is_empty()).then(|| EmbedState::decode(text)).transpose()?;
    let belongs_to = |what: &str| StateError::OtherContent(what.to_owned());
    match (state, shown.playback().lesson_or_playground()) {
        (None, Some(lesson)) => Ok((at_step(lesson, 0, None), Answers::new())),
        (None, None) => Ok((Source::Scene(scene.clone()), Answers::new())),
        (Some(EmbedState::Lesson { file, outline, step, answers, tasks, saved }), Some(lesson))
            if lesson.is_saved_as(&file, outline) =>
        {
            let questions: Vec<_> = lesson.predictions().map(|(question, _)| question).collect();
            if step >= lesson.steps.len() || answers.len() != questions.len() {
                return Err(StateError::LessonChanged);
            }
            if saved.as_ref().is_some_and(|saved| saved.link(Limits::SAVED).is_err()) {
                return Err(StateError::Damaged);
            }
            let tasks = lesson.goals().map(|(task, _)| task).zip(tasks);
            let answers = questions.into_iter().zip(answers).chain(tasks);
            let answers =
                answers.filter_map(|(question, answer)| Some((question, answer?))).collect();
            Ok((at_step(lesson, step, saved.map(|saved| *saved)), answers))
        }
        (Some(EmbedState::Lesson { .. }), Some(lesson)) if lesson.is_third_party => {
            Err(StateError::LessonChanged)
        }
        (Some(EmbedState::Lesson { file, .. }), _) => {
            Err(belongs_to(&format!("the lesson {:?}", page::name(&file))))
        }
        (Some(EmbedState::Scene(link)), lesson) => {
            let link = Link::decode(&link).map_err(|_| StateError::Damaged)?;
            match &link.scene {
                own if own == scene && lesson.is_none() => Ok((Source::Link(link), Answers::new())),
                SceneRef::Named(name) => Err(belongs_to(&format!("the scene {name:?}"))),
                SceneRef::Own(_) => Err(belongs_to("a link with custom clusters")),
            }
        }
    }
}

/// Returns the source that opens a step: in the learner's world if that was saved, else in the lesson's own.
fn at_step(lesson: &Arc<Lesson>, step: usize, saved: Option<SavedRun>) -> Source {
    let start = saved.map_or(LessonStart::Step(step), |saved| LessonStart::SavedStep(saved, step));
    Source::Lesson(Arc::clone(lesson), start)
}
