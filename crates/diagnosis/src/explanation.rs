//! The parts that all diagnoses are made of: a cause with its moment, its words, and its remedies.

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::server;
use windtunnel_engine::world::{Event, EventKind, Note, StreamView, World};

/// The number of the latest events in which the moment of a cause is looked for.
const SEARCHED: usize = 50_000;

/// A cause, and the event that shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Found<T> {
    /// The cause.
    pub cause: T,
    /// The event; none if there is no single one, or the trace has forgotten it.
    pub moment: Option<EventId>,
}

impl<T> Found<T> {
    /// Returns a cause that lies in the world's state, and in no event.
    pub(super) const fn now(cause: T) -> Self {
        Self { cause, moment: None }
    }

    /// Returns a cause that the latest of some events shows.
    pub(super) fn shown_by(cause: T, world: &World, is_it: impl Fn(&Event) -> bool) -> Self {
        Self {
            cause,
            moment: latest_events(world).find(|event| is_it(event)).map(|event| event.id),
        }
    }

    pub(super) fn map<U>(self, change: impl FnOnce(T) -> U) -> Found<U> {
        Found { cause: change(self.cause), moment: self.moment }
    }
}

/// Returns the latest events, newest first.
pub(super) fn latest_events(world: &World) -> impl Iterator<Item = &Event> {
    world.sim().trace().iter().rev().take(SEARCHED)
}

/// Returns the latest notes of servers about a stream, newest first.
pub(super) fn notes_of<'a>(
    world: &'a World,
    view: &StreamView<'_>,
) -> impl Iterator<Item = (EventId, &'a server::Note)> {
    latest_events(world).filter_map(move |event| match &event.kind {
        EventKind::Note(Note::Server(note))
            if note.stream() == Some(view.name)
                && world.jetstream_of(event.place) == view.jetstream =>
        {
            Some((event.id, note))
        }
        _ => None,
    })
}

/// A cause in words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// A sentence or two. Subjects and settings stand between backticks.
    pub text: String,
    /// The actions that would remove the cause, or lead a step towards that; the likeliest first.
    pub remedies: Vec<Remedy>,
    /// The place where a real cluster shows the cause, if it does.
    pub clue: Option<Clue>,
}

/// An action that the user may take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// What it does, in a few words: "Start n2 again".
    pub label: String,
    /// The console's line for it.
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

impl Explanation {
    /// Returns its text without the backticks.
    pub fn plain_text(&self) -> String {
        self.text.replace('`', "")
    }

    pub(super) const fn new(text: String) -> Self {
        Self { text, remedies: Vec::new(), clue: None }
    }

    pub(super) fn remedy(mut self, label: impl Into<String>, line: String) -> Self {
        self.remedies.push(Remedy { label: label.into(), line });
        self
    }

    pub(super) fn or_try(mut self, remedy: Option<Remedy>) -> Self {
        self.remedies.extend(remedy);
        self
    }

    pub(super) fn clue(self, command: String, field: &'static str) -> Self {
        Self { clue: Some(Clue { command, field }), ..self }
    }
}

/// Returns a number with its noun: "1 message", "1,200 messages".
pub(super) fn count(number: u64, noun: &str) -> String {
    format!(
        "{} {noun}{}",
        windtunnel_console::comma(number.into()),
        if number == 1 { "" } else { "s" }
    )
}

/// Returns subjects or settings as part of a sentence: "`a`, `b`".
pub(super) fn codes(words: &[String]) -> String {
    words.iter().map(|word| format!("`{word}`")).collect::<Vec<_>>().join(", ")
}

/// Returns the words for a filter that matches no message: "matches none of the 3 messages".
pub(super) fn matches_none(messages: u64) -> String {
    match messages {
        1 => "does not match the only message".to_owned(),
        _ => format!("matches none of the {}", count(messages, "message")),
    }
}
