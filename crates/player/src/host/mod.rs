//! The protocol between an embed and the page around it, as far as it needs the engine: the messages, and
//! what they mean for a player. `src/js/host.js` has the envelope, and the messages that a still can answer.

mod progress;
mod reporter;
mod revision;
mod state;

use serde::{Deserialize, Serialize};
use windtunnel_engine::world::Topology;
use windtunnel_lesson::index::{CHALLENGE_FOLDER, TALK_FOLDER};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::playground;
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::{page, saved_run};

use super::player::Player;
use super::player::command::{Direction, LessonCommand, PlayerCommand};
use super::shared_link;

pub use reporter::Reporter;
pub use state::{StateError, StateRoom, programs_in, restore};
pub use windtunnel_lesson::place::Solved;

/// A message from the host.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum Request {
    /// Starts or resumes playback.
    Play,
    /// Stops virtual time.
    Pause,
    /// Goes to a step of the lesson, or on by one moment.
    Step {
        /// The step, from 1.
        step: Option<usize>,
    },
    /// Does what Page down does in a presentation, or else reports [`HostReport::End`].
    Next,
    /// Does what Page up does in a presentation, or else reports [`HostReport::End`].
    Previous,
    /// Replaces the content of the embed.
    Open {
        /// The content to show.
        #[serde(flatten)]
        content: HostContent,
        /// The address of a third-party lesson's file, for its relative links.
        base: Option<String>,
    },
    /// Asks for [`HostReport::State`].
    GetState,
    /// Restores a saved state of the lesson or playground that is shown.
    SetState {
        /// The text of a [`HostReport::State`]; an empty one stands for the beginning.
        state: String,
    },
}

/// Something that a host can open.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
// The error that a host gets for a request without content has this name.
#[serde(rename = "Content", rename_all = "camelCase")]
pub enum HostContent {
    /// A lesson, by its name.
    Lesson(String),
    /// A talk, by its name.
    Talk(String),
    /// A challenge, by its name.
    Challenge(String),
    /// A playground, by its name.
    Playground(String),
    /// A shared moment or third-party lesson: its whole address, or the text after `s=`.
    Link(String),
    /// The text of a third-party lesson.
    Markdown(String),
}

/// A message to the host. Steps count from 1, and a lesson's name is its file without `.md`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum HostReport {
    /// A step is shown.
    Step {
        /// The lesson's name.
        lesson: String,
        /// The step, from 1.
        step: usize,
        /// The number of steps.
        of: usize,
        /// The step's heading.
        title: String,
    },
    /// A question was answered for the first time.
    Answered {
        /// The lesson's name.
        lesson: String,
        /// The question's step.
        step: usize,
        /// True if the answer was right.
        correct: bool,
    },
    /// The learner is at the end.
    Completed {
        /// The lesson's name.
        lesson: String,
        /// The learner's score.
        score: Score,
        /// All tasks of the lesson.
        tasks: Solved,
        /// Those of them that have tests.
        tested: Solved,
        /// The steps with a question or task that the learner has never tried.
        skipped: Vec<usize>,
    },
    /// A key of the remote control found no further step, so the host may go to another slide.
    End {
        /// The key.
        direction: Direction,
    },
    /// The state, for [`Request::SetState`].
    State {
        /// Characters that are safe in a URL: up to 4,096, or [as many as the host keeps](StateRoom).
        state: String,
        /// A state of a few characters with only the step and the first tries; empty without a lesson or
        /// playground.
        progress: String,
    },
    /// A request was refused, and nothing has changed.
    Error {
        /// The reason.
        message: String,
    },
}

/// A learner's score in a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Score {
    /// The number of questions whose first answer was right.
    pub correct: usize,
    /// The number of the lesson's questions, answered or not.
    pub of: usize,
}

/// A [`HostContent`], as far as it can be prepared without the browser.
#[derive(Debug, Clone)]
pub enum PreparedContent {
    /// The lesson in this file, which has yet to be fetched.
    File(String),
    /// A third-party lesson, which has yet to be checked, and the index of the step at which it opens.
    Markdown(String, usize),
    /// A world that has no lesson or playground.
    World(Box<Topology>),
    /// A shared moment, which may also lead into a lesson or to a what-if, and the text of its link.
    Link(Box<SavedRun>, String),
    /// A shared moment in a third-party lesson, which has yet to be checked.
    LessonLink {
        /// The text of the lesson.
        markdown: String,
        /// The run up to the moment.
        run: Box<SavedRun>,
        /// The text of that run in the link.
        text: String,
    },
}

impl PreparedContent {
    /// Returns the text of its third-party lesson, if it has one.
    pub fn markdown(&self) -> Option<&str> {
        match self {
            Self::Markdown(markdown, _) | Self::LessonLink { markdown, .. } => Some(markdown),
            Self::File(_) | Self::World(_) | Self::Link(..) => None,
        }
    }
}

impl Request {
    /// Parses a message without its envelope.
    ///
    /// # Errors
    /// The message is malformed or too long.
    pub fn parse(json: &str) -> Result<Self, String> {
        let length = Limits::HOST_MESSAGE.check_length(json);
        length.map_err(|why| format!("The message cannot be read: {why}."))?;
        serde_json::from_str(json).map_err(|why| format!("The message cannot be read: {why}."))
    }
}

impl HostContent {
    /// Resolves the content as far as that is possible without the browser.
    ///
    /// # Errors
    /// The link cannot be opened.
    pub fn prepare(self) -> Result<PreparedContent, String> {
        let file = |folder: &str, name: &str| {
            Ok(PreparedContent::File(format!("{folder}{}.md", page::name(name))))
        };
        match self {
            Self::Lesson(name) => file("", &name),
            Self::Talk(name) => file(TALK_FOLDER, &name),
            Self::Challenge(name) => file(CHALLENGE_FOLDER, &name),
            Self::Playground(name) => file(playground::FOLDER, &name),
            Self::Markdown(text) => Ok(PreparedContent::Markdown(text, 0)),
            Self::Link(address) => {
                let decode = |text: &str| {
                    let run = SavedRun::decode(text).map(Box::new);
                    run.map_err(|why| format!("The link cannot be opened: {why}."))
                };
                let run_text = shared_link::run_in(&address);
                let Some(fragment) = shared_link::lesson_in(&address) else {
                    let text = run_text.unwrap_or_else(|| shared_link::run_text(&address));
                    return Ok(PreparedContent::Link(decode(&text)?, text));
                };
                let (markdown, step) = saved_run::link::decode(&fragment)?;
                Ok(match run_text {
                    Some(text) => {
                        PreparedContent::LessonLink { markdown, run: decode(&text)?, text }
                    }
                    None => PreparedContent::Markdown(markdown, step),
                })
            }
        }
    }
}

/// Returns the command that goes to a step of the lesson, counted from 1.
///
/// # Errors
/// There is no such step.
pub fn step_command(player: &Player, step: usize) -> Result<PlayerCommand, String> {
    let play = player
        .playback()
        .playthrough()
        .ok_or("Only a lesson has steps. Omit the field \"step\" to advance by one moment.")?;
    let steps = play.lesson().steps.len();
    if !(1..=steps).contains(&step) {
        return Err(format!("There is no step {step}. This lesson has steps 1 to {steps}."));
    }
    Ok(PlayerCommand::Lesson(LessonCommand::GoTo(step - 1)))
}

#[cfg(test)]
mod tests;
