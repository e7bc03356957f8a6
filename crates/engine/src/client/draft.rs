//! Messages for a client to send, and the numbers of its operations.

use serde::{Deserialize, Serialize};

use crate::nats::go_json::is_default;
use crate::nats::{Headers, Message, Subject};

/// The most messages that one call may publish or ask for, so that a typo does not freeze the simulation.
pub(super) const MAX_COUNT: u32 = 10_000;

/// A message to send.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub struct Draft {
    /// Where it is published.
    pub subject: String,
    /// Its reply subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply: Option<String>,
    /// Its headers, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<(String, String)>,
    /// Its payload, as text.
    #[serde(default)]
    pub text: String,
    /// The number of bytes of filler after the text. This way a large payload takes no room in links and
    /// saves.
    #[serde(default, skip_serializing_if = "is_default")]
    pub padding: u32,
}

/// The id of a client's operation, numbered from 1 in the order of the calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub struct OpId(pub u64);

impl Draft {
    /// Returns the size in bytes of a message made from it, with subjects and headers.
    pub fn size(&self) -> u64 {
        let Self { subject, reply, headers, text, padding } = self;
        let headers: usize = headers.iter().map(|(name, value)| name.len() + value.len()).sum();
        let written = subject.len() + reply.as_ref().map_or(0, String::len) + headers + text.len();
        written as u64 + u64::from(*padding)
    }

    /// Returns the message, with `{{Count}}` replaced by `n`.
    pub(super) fn fill(&self, n: u32, reply: Option<Subject>) -> Message {
        let fill = |text: &str| {
            if text.contains("{{Count}}") {
                text.replace("{{Count}}", &n.to_string())
            } else {
                text.to_owned()
            }
        };
        let headers = (!self.headers.is_empty())
            .then(|| Headers::new(self.headers.iter().map(|(n, v)| (n, fill(v)))));
        let mut payload = fill(&self.text).into_bytes();
        payload.resize(payload.len() + self.padding as usize, b'x');
        Message {
            subject: fill(&self.subject).into(),
            reply: reply.or_else(|| self.reply.as_deref().map(Into::into)),
            headers,
            payload: payload.into(),
            answered_by: None,
            program_get: None,
        }
    }
}
