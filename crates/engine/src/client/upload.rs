//! Content that is published to a stream in chunks.

use serde::{Deserialize, Serialize};

use crate::nats::Message;
use crate::nats::go_json::is_default;

use super::draft::{Draft, MAX_COUNT};
use super::object::{Content, Hasher, MAX_SIZE};

/// The placeholder for the digest of all chunks in [`Upload::then`].
pub(super) const DIGEST: &str = "{{Digest}}";

/// Content to publish in chunks.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Upload {
    /// The subject of every chunk.
    pub subject: String,
    /// The bytes to split into chunks.
    pub content: Content,
    /// The size of a chunk in bytes; the last one may be smaller.
    pub piece: u32,
    /// The message to publish after the last chunk. `{{Digest}}` in its text stands for the chunks' digest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub then: Option<Draft>,
    /// True to publish everything without waiting for acknowledgements in between.
    #[serde(default, skip_serializing_if = "is_default")]
    pub at_once: bool,
}

impl Upload {
    /// Checks that it fits into memory, and does not have too many chunks.
    ///
    /// # Errors
    /// The text says which limit it exceeds.
    pub(super) fn check(&self) -> Result<(), String> {
        if self.content.size() > MAX_SIZE {
            return Err(format!("an upload can be at most {} MiB", MAX_SIZE >> 20));
        }
        let pieces = self.pieces();
        if pieces > u64::from(MAX_COUNT) {
            return Err(format!("use larger chunks: at most {MAX_COUNT} of them, not {pieces}"));
        }
        Ok(())
    }

    /// Returns the number of messages.
    pub(super) fn messages(&self) -> u64 {
        self.pieces() + u64::from(self.then.is_some())
    }

    fn pieces(&self) -> u64 {
        self.content.size().div_ceil(u64::from(self.piece.max(1)))
    }

    /// Returns the n-th message, counted from 0. `hasher` has the chunks before it, and gets this one:
    /// hashing all of them at once would take too long for one step.
    pub(super) fn message(&self, n: u64, hasher: &mut Hasher) -> Message {
        if let Some(last) = &self.then
            && n >= self.pieces()
        {
            let text = last.text.replace(DIGEST, &hasher.clone().finish());
            return Draft { text, ..last.clone() }.into_message();
        }
        let size = u64::from(self.piece.max(1));
        let chunk = self.content.piece(n * size, size);
        hasher.update(&chunk);
        Message::new(self.subject.as_str(), chunk)
    }
}
