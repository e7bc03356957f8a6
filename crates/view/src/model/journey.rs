//! The journey of the selected message, as the inspector lists it.

use windtunnel_diagnosis::Diagnosis;

use super::Caption;

/// The steps of a message, and the places that it has not reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JourneyView {
    /// Its steps on this branch, in order.
    pub rows: Vec<JourneyRow>,
    /// True if deliveries or removals may be missing: they are forgotten, or too many.
    pub is_partial: bool,
    /// The mirrors, sources and consumers that do not get it.
    pub misses: Vec<Miss>,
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

/// A place where a message has not arrived.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Miss {
    /// The place: "Not in HIGH-VALUE-ORDERS".
    pub title: String,
    /// The reason.
    pub diagnosis: Diagnosis,
}

/// The state of the button *Follow*.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Following {
    /// There is no message that could be followed.
    Unavailable,
    /// It would follow the selected message.
    Selected,
    /// It would follow the message that the user has just published.
    Published,
    /// A message is being followed, and it would end that.
    Active,
}
