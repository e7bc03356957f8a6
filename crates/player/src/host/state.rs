//! The state of an embed as a short text that its host can store: packed JSON, as in a link.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::limits::{Limits, PackError};
use windtunnel_lesson::link::{Link, LinkError, SceneRef};
use windtunnel_lesson::{ItemId, Lesson, Playthrough, page};

use crate::player::{LessonStart, Player, SavedLesson, Source};

const DAMAGED: &str = "The state is damaged. Pass the whole text of a state message, unchanged.";

/// True if the first answer to a question was right, or a task was solved without help; by their places.
pub(super) type Answers = BTreeMap<ItemId, bool>;

/// The decoded state of an embed. Hosts keep states for a long time, so later versions must still read this
/// form.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum EmbedState {
    Lesson {
        file: String,
        /// The index of the step that is shown.
        step: usize,
        /// The first answer to each question, if it has one.
        answers: Vec<Option<bool>>,
        /// For each task that is decided, true if it was solved without help.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        tasks: Vec<Option<bool>>,
        /// The learner's actions in the lesson's world, if there is room for them.
        saved: Option<SavedLesson>,
    },
    /// The text of a link.
    Scene(String),
}

impl EmbedState {
    fn decode(text: &str) -> Result<Self, String> {
        let json = Limits::HOST_STATE.unpack(text).map_err(|why| match why {
            PackError::Damaged => DAMAGED.to_owned(),
            why => format!("The state cannot be restored: {why}."),
        })?;
        serde_json::from_slice(&json).map_err(|_| DAMAGED.to_owned())
    }

    /// Returns the packed text, or the limit that it exceeds.
    fn encode(&self) -> Result<String, PackError> {
        Limits::HOST_STATE.pack(&serde_json::to_vec(self).map_err(|_| PackError::Damaged)?)
    }
}

/// Encodes the state of a lesson. If that is too long, it keeps only the step and the answers.
pub(super) fn encode_lesson(player: &Player, play: &Playthrough, answers: &Answers) -> String {
    let lesson = play.lesson();
    let encode_with = |saved| {
        let tasks = lesson.goals().map(|(task, _)| answers.get(&task).copied()).collect();
        let answers =
            lesson.predictions().map(|(question, _)| answers.get(&question).copied()).collect();
        EmbedState::Lesson {
            file: lesson.file.to_string(),
            step: play.chosen_step(),
            answers,
            tasks,
            saved,
        }
        .encode()
    };
    encode_with(player.save_lesson()).or_else(|_| encode_with(None)).unwrap_or_default()
}

/// Returns the state of a playground: with the user's actions, if there is room for them.
pub(super) fn encode_playground(player: &Player, playground: &Lesson) -> String {
    let file = playground.file.to_string();
    let encode_with = |saved| {
        EmbedState::Lesson {
            file: file.clone(),
            step: 0,
            answers: Vec::new(),
            tasks: Vec::new(),
            saved,
        }
        .encode()
    };
    encode_with(player.save_lesson()).or_else(|_| encode_with(None)).unwrap_or_default()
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
) -> Result<(Source, Answers), String> {
    let state = (!text.is_empty()).then(|| EmbedState::decode(text)).transpose()?;
    let belongs_to = |what: &str| format!("The state belongs to {what}. Open that first.");
    match (
        state,
        shown.playback().playthrough().map(Playthrough::lesson).or(shown.playback().playground()),
    ) {
        (None, Some(lesson)) => Ok((at_step(lesson, 0, None), Answers::new())),
        (None, None) => Ok((Source::Scene(scene.clone()), Answers::new())),
        (Some(EmbedState::Lesson { file, step, answers, tasks, saved }), Some(lesson))
            if file == *lesson.file =>
        {
            let questions: Vec<_> = lesson.predictions().map(|(question, _)| question).collect();
            if step >= lesson.steps.len() || answers.len() != questions.len() {
                return Err("The lesson has changed since this state was saved.".to_owned());
            }
            let tasks = lesson.goals().map(|(task, _)| task).zip(tasks);
            let answers = questions.into_iter().zip(answers).chain(tasks);
            let answers =
                answers.filter_map(|(question, answer)| Some((question, answer?))).collect();
            Ok((at_step(lesson, step, saved), answers))
        }
        (Some(EmbedState::Lesson { file, .. }), _) => {
            Err(belongs_to(&format!("the lesson {:?}", page::name(&file))))
        }
        (Some(EmbedState::Scene(link)), lesson) => {
            let link = Link::decode(&link).map_err(|_| DAMAGED)?;
            match &link.scene {
                own if own == scene && lesson.is_none() => Ok((Source::Link(link), Answers::new())),
                SceneRef::Named(name) => Err(belongs_to(&format!("the scene {name:?}"))),
                SceneRef::Own(_) => Err(belongs_to("a link with custom clusters")),
            }
        }
    }
}

/// Returns the source that opens a step: in the learner's world if that was saved, else in the lesson's own.
fn at_step(lesson: &Arc<Lesson>, step: usize, saved: Option<SavedLesson>) -> Source {
    let start = saved.map_or(LessonStart::Step(step), |saved| LessonStart::SavedStep(saved, step));
    Source::Lesson(Arc::clone(lesson), start)
}
