//! A message as all layers above use it.

use std::borrow::Cow;

use bytes::Bytes;

use super::{Headers, Subject};

/// A message: subject, reply subject, headers and payload. Cheap to clone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// The subject it was published on.
    pub subject: Subject,
    /// The reply subject, if an answer is wanted.
    pub reply: Option<Subject>,
    /// The header block, if there is one.
    pub headers: Option<Headers>,
    /// The body, without headers; may be empty.
    pub payload: Bytes,
    /// The sender, if the message is an answer of a server. It is not on the wire: only the simulation knows
    /// it, since an application can send the same bytes.
    pub answered_by: Option<Answerer>,
    /// Set for the direct get of a program, which can overtake a follower's write. It is not on the wire
    /// either. A console command takes no virtual time to start, but a real one takes longer than that write.
    pub program_get: Option<ProgramGet>,
}

/// The timing of a program's direct get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProgramGet {
    /// It was sent right after an ack of the same stream had arrived.
    AfterAck,
    /// It was sent at any other time.
    Other,
}

/// The part of a server that has sent an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Answerer {
    /// A stream, which acknowledges or rejects a publish.
    Stream,
    /// The JetStream API.
    Api,
    /// The tracing of messages, which reports a hop.
    Trace,
}

impl Message {
    /// Creates a message without reply subject and headers.
    pub fn new(subject: impl Into<Subject>, payload: impl Into<Bytes>) -> Self {
        Self {
            subject: subject.into(),
            reply: None,
            headers: None,
            payload: payload.into(),
            answered_by: None,
            program_get: None,
        }
    }

    /// Creates an answer of a server, without headers.
    pub fn answer(by: Answerer, subject: impl Into<Subject>, payload: impl Into<Bytes>) -> Self {
        Self { answered_by: Some(by), ..Self::new(subject, payload) }
    }

    /// Returns the message with this reply subject.
    #[must_use]
    pub fn with_reply(mut self, reply: impl Into<Subject>) -> Self {
        self.reply = Some(reply.into());
        self
    }

    /// Returns the message with these headers instead of its own.
    #[must_use]
    pub fn with_headers(mut self, headers: Headers) -> Self {
        self.headers = Some(headers);
        self
    }

    /// Returns the message with one more header at the end of its block.
    #[must_use]
    pub(crate) fn with_header(mut self, name: &str, value: &str) -> Self {
        self.headers = Some(match &self.headers {
            Some(headers) => headers.with(name, value),
            None => Headers::new([(name, value)]),
        });
        self
    }

    /// Returns the value of the header `name`, by the rules of [`Headers::get`].
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.as_ref()?.get(name)
    }

    /// Returns the status on the first line of its headers, such as 503 for "no responders".
    pub fn status(&self) -> Option<(u16, &str)> {
        self.headers.as_ref()?.status()
    }

    /// Returns the payload as text; bytes that are not UTF-8 are replaced.
    pub fn text(&self) -> Cow<'_, str> {
        // For valid text, `from_utf8` is many times faster than `from_utf8_lossy`.
        str::from_utf8(&self.payload)
            .map_or_else(|_| String::from_utf8_lossy(&self.payload), Cow::Borrowed)
    }

    /// Returns the size of headers and payload in bytes, which `max_payload` limits.
    pub fn size(&self) -> usize {
        self.headers.as_ref().map_or(0, Headers::len) + self.payload.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_counts_headers_and_body() {
        let message = Message::new("a", "four");
        assert_eq!(message.size(), 4);
        let message = message.with_header("K", "v");
        assert_eq!(message.size(), 4 + "NATS/1.0\r\nK: v\r\n\r\n".len());
        assert_eq!(message.header("K"), Some("v"));
    }
}
