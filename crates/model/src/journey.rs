//! The journey of the selected message and the status of the selected thing, as the inspector lists them,
//! and the explanation that a figure gives in their place.

use windtunnel_query::Entity;

use super::{Caption, Rect};

/// The steps of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JourneyView {
    /// Its steps on this branch, in order.
    pub rows: Vec<JourneyRow>,
    /// True if deliveries or removals may be missing, because the trace has forgotten them or there are too
    /// many.
    pub is_partial: bool,
}

/// One thing that happens to a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JourneyRow {
    /// A sentence about it.
    pub caption: Caption,
    /// The time since the publish: "41.2 ms".
    pub after: String,
    /// True if it comes after the moment that is shown.
    pub is_ahead: bool,
}

/// One line of a status: about the storage of messages, or about one of their readers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusLine {
    /// What it is about: "Consumer workers".
    pub title: String,
    /// The entity that the line is about, if it can be selected.
    pub entity: Option<Entity>,
    /// A few sentences. Subjects and settings stand between backticks.
    pub text: String,
    /// True if something is stuck or lost.
    pub is_trouble: bool,
}

/// The state of the button *Follow*.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Following {
    /// There is no message that could be followed.
    Unavailable,
    /// A click follows the selected message.
    Selected,
    /// A click follows the message that the user has just published.
    Published,
    /// A message is being followed; a click stops following it.
    Active,
}

/// The words that say what a part of the picture is, and why it is in its state.
#[derive(Debug, Clone, PartialEq)]
pub struct Explanation {
    /// The place of that part on the stage.
    pub rect: Rect,
    /// Its name: "Message 7 in TASKS".
    pub title: String,
    /// A few sentences, with settings between backticks. Empty if there is nothing certain to add.
    pub text: String,
}

impl Explanation {
    /// Returns the same words for a screen reader.
    pub fn spoken(&self) -> String {
        format!("{}. {}", self.title, self.text.replace('`', ""))
    }
}
