//! Messages for a client to send, and the numbers of its operations.

use serde::{Deserialize, Serialize};

use crate::nats::{Headers, Message, Subject};

/// The most messages that one call may publish or ask for, so that a typo does not freeze the simulation.
pub(super) const MAX_COUNT: u32 = 10_000;

/// A message to send.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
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
}

/// The id of a client's operation, numbered from 1 in the order of the calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub struct OpId(pub u64);

impl Draft {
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
        Message {
            subject: fill(&self.subject).into(),
            reply: reply.or_else(|| self.reply.as_deref().map(Into::into)),
            headers,
            payload: fill(&self.text).into(),
        }
    }
}
