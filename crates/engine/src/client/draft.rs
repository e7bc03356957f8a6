//! Messages for a client to send, and the numbers of its operations.

use serde::{Deserialize, Serialize};

use super::cli_template::{self, COUNT_PLACEHOLDER, FunctionValues, MAX_TEXT_LEN};
use crate::kernel::{Rng, Span, Time};
use crate::nats::go_json::is_default;
use crate::nats::{Headers, Message};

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
    /// With a seed, the subject, the text and the values of headers are [CLI templates](cli_template), whose
    /// random text follows from the seed. Without one, only `{{Count}}` is a placeholder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
}

/// The id of a client's operation, numbered from 1 in the order of the calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub struct OpId(pub u64);

impl Draft {
    /// Returns the size in bytes of a message made from it, with subjects and headers. For a template with a
    /// seed, that is an upper bound.
    pub fn size(&self) -> u64 {
        let names: usize = self.headers.iter().map(|(name, _)| name.len()).sum();
        let fixed = names + self.reply.as_ref().map_or(0, String::len);
        let texts: u64 = self.texts().map(|text| self.max_len(text)).sum();
        fixed as u64 + texts + u64::from(self.padding)
    }

    /// Returns the most bytes that one of [`Self::texts`] can have in a message.
    pub(super) fn max_len(&self, text: &str) -> u64 {
        if self.seed.is_some() { cli_template::max_len(text) } else { text.len() as u64 }
    }

    /// Returns the parts that may have placeholders: the subject, the text and the values of the headers.
    pub fn texts(&self) -> impl Iterator<Item = &String> {
        [&self.subject, &self.text].into_iter().chain(self.headers.iter().map(|(_, value)| value))
    }

    /// Returns a draft without a seed, in which `change` has replaced each of [`Self::texts`].
    #[must_use]
    pub fn map_texts(&self, mut change: impl FnMut(&str) -> String) -> Self {
        Self {
            subject: change(&self.subject),
            reply: self.reply.clone(),
            text: change(&self.text),
            headers: self
                .headers
                .iter()
                .map(|(name, value)| (name.clone(), change(value)))
                .collect(),
            padding: self.padding,
            seed: None,
        }
    }

    /// Returns the message with the number `n`, counted from 1, with its placeholders filled in.
    #[must_use]
    pub fn nth(&self, n: u32, now: Time) -> Self {
        let count = n.to_string();
        let Some(seed) = self.seed else {
            return self.map_texts(|text| text.replace(COUNT_PLACEHOLDER, &count));
        };
        // A burst takes no simulated time, but real messages differ in `{{UnixNano}}`.
        let now = now + Span(u64::from(n.saturating_sub(1)));
        let values = FunctionValues { count: &count, now, ..FunctionValues::default() };
        let mut rng = Rng::new(seed).fork(&count);
        let mut filled_bytes = 0;
        self.map_texts(|text| {
            // Each text can grow to megabytes, and no server accepts such a message.
            if filled_bytes > MAX_TEXT_LEN {
                return String::new();
            }
            let filled = cli_template::fill(text, &values, &mut rng);
            filled_bytes += filled.len();
            filled
        })
    }

    /// Returns the message as it is written, even if it has text that looks like a placeholder.
    pub(super) fn into_message(self) -> Message {
        let headers = self.headers.iter().cloned();
        let mut payload = self.text.into_bytes();
        payload.resize(payload.len() + self.padding as usize, b'x');
        Message {
            subject: self.subject.into(),
            reply: self.reply.as_deref().map(Into::into),
            headers: (!self.headers.is_empty()).then(|| Headers::new(headers)),
            payload: payload.into(),
            answered_by: None,
            program_get: None,
        }
    }
}
