//! Measures how long a lesson takes: plays it on the page's clock, without real time, as a reader who
//! predicts correctly and lets the page do every task.

use std::sync::Arc;

use windtunnel_lesson::model::Part;
use windtunnel_lesson::prose::plain;
use windtunnel_lesson::{Lesson, WaitReason};
use windtunnel_player::{LessonCommand, OpenError, Player, PlayerCommand};

/// The longest time a lesson may keep its reader waiting after an action, in milliseconds.
pub const MAX_READER_WAIT_MS: f64 = 6_000.0;
/// The time between two pictures, in milliseconds.
const TICK_MS: f64 = 16.0;
/// The reading speed in words per minute.
const WORDS_A_MINUTE: f64 = 200.0;
/// The time to repair a program, in milliseconds.
const REPAIR_MS: f64 = 120_000.0;
/// The time to understand a test of a design, and to pass it, in milliseconds.
const TEST_MS: f64 = 60_000.0;
/// The time to think about a question or to work on a task, in milliseconds.
const THINKING_MS: f64 = 10_000.0;
/// The limit of commands; a lesson that needs more is in an endless loop.
const MAX_COMMANDS: usize = 500;

/// A period in which the reader waits for the animation.
#[derive(Debug, Clone, PartialEq)]
pub struct Wait {
    /// The title of the step.
    pub step: String,
    /// The reader's action that began the wait.
    pub after: &'static str,
    /// Its length in milliseconds.
    pub ms: f64,
    /// The stories told meanwhile.
    pub told: Vec<String>,
}

/// The duration of a lesson.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Pacing {
    /// Every wait, in order.
    pub waits: Vec<Wait>,
    /// True if the lesson was played to its end.
    pub ended: bool,
    /// The minutes a reader needs for reading, watching, questions and tasks.
    pub minutes: f64,
}

impl Pacing {
    /// Returns the longest wait.
    pub fn longest(&self) -> Option<&Wait> {
        self.waits.iter().max_by(|a, b| a.ms.total_cmp(&b.ms))
    }
}

/// Plays a lesson to its end and measures how long its reader waits.
///
/// # Errors
/// If the lesson's world is invalid.
pub fn pacing(lesson: &Arc<Lesson>) -> Result<Pacing, OpenError> {
    let mut player = Player::for_lesson(Arc::clone(lesson))?;
    let mut pacing = Pacing::default();
    let mut after = "opening";
    for _ in 0..MAX_COMMANDS {
        let mut ms = 0.0;
        let mut told = Vec::new();
        while player.runner().is_showing() {
            player.tick(TICK_MS);
            ms += TICK_MS;
            let caption = player.story().map(|story| story.caption.text());
            told.extend(caption.filter(|caption| told.last() != Some(caption)));
        }
        let Some(play) = player.playback().playthrough() else { break };
        let step = lesson.steps.get(play.step());
        let title = step.map_or_else(String::new, |step| step.title.clone());
        pacing.waits.push(Wait { step: title, after, ms, told });
        let command = match play.waiting() {
            Some(WaitReason::Next) => LessonCommand::Next,
            Some(WaitReason::Choice(item)) => {
                let part = step.and_then(|step| step.items.get(item)).map(|item| &item.part);
                let expected = match part {
                    Some(Part::Ask(ask)) => Some(ask.expected),
                    _ => None,
                };
                LessonCommand::Choose(item, expected)
            }
            Some(WaitReason::Goal(_)) => LessonCommand::DoIt,
            Some(WaitReason::End) => {
                pacing.ended = true;
                break;
            }
            Some(WaitReason::Engine | WaitReason::Stuck) | None => break,
        };
        after = match command {
            LessonCommand::Next => "Next",
            LessonCommand::DoIt => "a task",
            _ => "an answer",
        };
        player.dispatch(PlayerCommand::Lesson(command));
    }
    let watching_ms: f64 = pacing.waits.iter().map(|wait| wait.ms).sum();
    pacing.minutes = (reading_ms(lesson) + watching_ms) / 60_000.0;
    Ok(pacing)
}

/// Returns the time to read a lesson's text, with its questions and tasks, in milliseconds.
fn reading_ms(lesson: &Lesson) -> f64 {
    let words = |text: &str| text.split_whitespace().count() as f64;
    let mut word_count = 0.0;
    let mut thinking_ms = 0.0;
    for item in lesson.steps.iter().flat_map(|step| &step.items) {
        match &item.part {
            Part::Prose(block) => {
                word_count += block.texts().iter().map(|text| words(&plain(text))).sum::<f64>();
            }
            Part::Ask(ask) => {
                word_count += words(&plain(&ask.question));
                word_count +=
                    ask.choices.iter().map(|choice| words(&plain(&choice.label))).sum::<f64>();
                thinking_ms += THINKING_MS;
            }
            Part::Goal(goal) => {
                word_count += words(&plain(&goal.task));
                thinking_ms += if goal.exercise.is_some() { REPAIR_MS } else { THINKING_MS };
                thinking_ms += goal.tests.len() as f64 * TEST_MS;
            }
            Part::Do(_)
            | Part::Until(_)
            | Part::Check(_)
            | Part::Code(_)
            | Part::Controls(_)
            | Part::Captions(_)
            | Part::Chart(_)
            | Part::Status(_) => {}
        }
    }
    word_count / WORDS_A_MINUTE * 60_000.0 + thinking_ms
}
