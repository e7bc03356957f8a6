//! A publisher: it publishes messages at a steady rate.

use serde::{Deserialize, Serialize};

use crate::client::template;
use crate::kernel::{Rng, Span};
use crate::nats::go_json::is_default;
use crate::nats::subject::is_valid_subject;

/// The settings of a publisher.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Publisher {
    /// True if it is switched on.
    pub running: bool,
    /// The subject it publishes to. See `client::template` for `{{Count}}` and other placeholders.
    pub subject: String,
    /// The payload, with the same placeholders.
    pub text: String,
    /// The minimum size of a payload in bytes; a shorter text is padded with dots.
    pub size: u32,
    /// The interval between messages. With acknowledgements it is longer if the acknowledgement takes longer.
    pub every: Span,
    /// The number of messages after which it stops; `None`: it goes on.
    pub limit: Option<u64>,
    /// True if every message has an id, so that the stream detects duplicates.
    pub message_ids: bool,
    /// True if it waits for the stream's acknowledgement.
    pub acknowledged: bool,
    /// The number of times it publishes a message again if no acknowledgement arrives. With message ids, it
    /// does so until one arrives.
    #[serde(skip_serializing_if = "is_default")]
    pub retries: u32,
    /// True if it retries until an acknowledgement arrives; `None`: it does so with message ids. A what-if
    /// sets this to change only one of the two.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retries_until_ack: Option<bool>,
    /// The time for which it waits for an acknowledgement, if a what-if has changed that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<Span>,
}

impl Default for Publisher {
    fn default() -> Self {
        Self {
            running: true,
            subject: "orders.new".to_owned(),
            text: "{\"id\":{{Count}}}".to_owned(),
            size: 0,
            every: Span::secs(1),
            limit: None,
            message_ids: false,
            acknowledged: true,
            retries: 0,
            retries_until_ack: None,
            timeout: None,
        }
    }
}

impl Publisher {
    /// Returns whether it repeats an unanswered publish regardless of its number of retries.
    pub fn retries_without_limit(&self) -> bool {
        self.retries_until_ack.unwrap_or(self.message_ids)
    }

    /// The shortest interval between messages.
    pub const MIN_INTERVAL: Span = Span::millis(1);
    /// The largest payload in bytes: the server accepts no more than 1 MiB.
    pub(crate) const MAX_SIZE: u32 = 1024 * 1024;
    /// The most bytes per second: every message is kept in memory.
    pub(crate) const MAX_RATE: u32 = 16 * 1024 * 1024;

    /// Returns the subjects of an application's first messages, with the placeholders filled in.
    pub fn first_subjects(&self, name: &str, messages: u64) -> impl Iterator<Item = String> {
        (1..=messages).filter_map(move |count| {
            template::fill(
                &self.subject,
                &template::PlaceholderValues { count, name },
                &mut Rng::new(count),
            )
            .ok()
        })
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let example = template::example(&self.subject)?;
        template::example(&self.text)?;
        if !is_valid_subject(&example) {
            return Err(format!(
                "{:?} is not a subject to publish to: use words separated by single dots, without \
                 spaces, * or >",
                self.subject
            ));
        }
        if self.every < Self::MIN_INTERVAL {
            return Err(format!("use at least {} between messages", Self::MIN_INTERVAL));
        }
        if self.size > Self::MAX_SIZE {
            return Err(format!(
                "a payload can be at most {} bytes, not {}",
                Self::MAX_SIZE,
                self.size
            ));
        }
        let bytes_per_second = u128::from(self.size) * 1_000_000_000 / u128::from(self.every.0);
        if bytes_per_second > u128::from(Self::MAX_RATE) {
            return Err(format!(
                "that would be {} MiB per second; the limit here is {} MiB",
                bytes_per_second >> 20,
                Self::MAX_RATE >> 20
            ));
        }
        Ok(())
    }
}
