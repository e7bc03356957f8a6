//! The answers of a client to a message from a consumer.

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::kernel::Span;

/// A client's answer to a message from a consumer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(tag = "answer", rename_all = "snake_case")]
pub enum Answer {
    /// `+ACK`: the message is processed.
    #[default]
    Ack,
    /// `-NAK`: negatively acknowledged; deliver it again.
    Nak {
        /// The least time until the redelivery.
        #[serde(skip_serializing_if = "Option::is_none")]
        delay: Option<Span>,
    },
    /// `+TERM`: never deliver it again, although it is not processed.
    Term {
        /// The reason, for the advisory.
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    /// `+WPI`: work is in progress; the ack wait starts again.
    InProgress,
}

impl Answer {
    /// Returns the payload as client libraries write it.
    pub fn payload(&self) -> String {
        match self {
            Self::Ack => "+ACK".to_owned(),
            Self::Nak { delay: None } => "-NAK".to_owned(),
            Self::Nak { delay: Some(delay) } => {
                // The libraries write a space after the colon.
                format!("-NAK {}", json!({ "delay": delay })).replace(':', ": ")
            }
            Self::Term { reason: None } => "+TERM".to_owned(),
            Self::Term { reason: Some(reason) } => format!("+TERM {reason}"),
            Self::InProgress => "+WPI".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_are_written_as_libraries_write_them() {
        for (answer, text) in [
            (Answer::Ack, "+ACK"),
            (Answer::Nak { delay: None }, "-NAK"),
            (Answer::Nak { delay: Some(Span::secs(2)) }, "-NAK {\"delay\": 2000000000}"),
            (Answer::Term { reason: None }, "+TERM"),
            (
                Answer::Term { reason: Some("no such customer".to_owned()) },
                "+TERM no such customer",
            ),
            (Answer::InProgress, "+WPI"),
        ] {
            assert_eq!(answer.payload(), text);
        }
    }
}
