//! The parts of every diagnosis: a cause with its event, its text and its remedies.

use serde::Serialize;
use windtunnel_engine::kernel::{EventId, Span};

/// A cause, and the event that shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Found<T> {
    /// The cause.
    pub cause: T,
    /// The event that shows the cause; `None` if there is no single one, or the trace has forgotten it.
    pub moment: Option<EventId>,
}

impl<T> Found<T> {
    /// Returns a cause that follows from a state, and not from a single event.
    pub(super) const fn in_state(cause: T) -> Self {
        Self { cause, moment: None }
    }

    pub(super) fn map<U>(self, change: impl FnOnce(T) -> U) -> Found<U> {
        Found { cause: change(self.cause), moment: self.moment }
    }
}

/// The time of which a text speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tense {
    /// For the current state or step.
    Present,
    /// For a recorded event.
    Past,
}

impl Tense {
    /// Returns the words for this tense.
    pub(crate) const fn pick(self, present: &'static str, past: &'static str) -> &'static str {
        match self {
            Self::Present => present,
            Self::Past => past,
        }
    }
}

/// The text of a cause.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Explanation {
    /// A sentence or two. Subjects and settings stand between backticks.
    pub text: String,
    /// The place where a real cluster shows the cause, if it does.
    pub clue: Option<Clue>,
}

/// An action that the user may take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// A short description: "Start n2 again".
    pub label: String,
    /// The console command that performs the action.
    pub line: String,
}

/// A field in the output of a real command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Clue {
    /// The command: "nats consumer info ORDERS work".
    pub command: String,
    /// The field: "Outstanding Acks".
    pub field: &'static str,
}

impl Remedy {
    pub(crate) fn new(label: impl Into<String>, line: String) -> Self {
        Self { label: label.into(), line }
    }
}

impl Explanation {
    pub(super) const fn new(text: String) -> Self {
        Self { text, clue: None }
    }

    /// Sets the real command, and the field of its output, that show the cause.
    pub(super) fn clue(self, command: String, field: &'static str) -> Self {
        Self { clue: Some(Clue { command, field }), ..self }
    }
}

/// Returns subjects or settings as part of a sentence: "`a`, `b`".
pub(super) fn code_list(words: &[String]) -> String {
    words.iter().map(|word| format!("`{word}`")).collect::<Vec<_>>().join(", ")
}

/// Returns a text with its first letter in lower case, to continue a sentence.
pub(super) fn uncapitalized(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

/// Returns a remaining time in one rounded unit: "250 ms", "30 s", "59 min", "23 h".
pub(super) fn rounded_span(span: Span) -> String {
    match span.as_millis().div_ceil(1_000) {
        0 | 1 => Span::millis(span.as_millis()).to_string(),
        seconds @ ..=120 => format!("{seconds} s"),
        seconds @ ..=7_200 => format!("{} min", seconds / 60),
        seconds => format!("{} h", seconds / 3_600),
    }
}

/// Returns a setting's duration in the largest unit that is exact: "90 s", "10 min", "1 h".
pub(super) fn exact_span(span: Span) -> String {
    const MINUTE: u64 = Span::secs(60).0;
    match span.0 / MINUTE {
        minutes if minutes == 0 || !span.0.is_multiple_of(MINUTE) => span.to_string(),
        minutes if minutes.is_multiple_of(60) => format!("{} h", minutes / 60),
        minutes => format!("{minutes} min"),
    }
}

/// Returns the name of a policy in the API.
pub(super) fn api_name(policy: impl Serialize) -> String {
    serde_json::to_value(policy).unwrap_or_default().as_str().unwrap_or_default().to_owned()
}
