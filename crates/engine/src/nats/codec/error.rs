//! The errors on a client connection, in the server's words.

use thiserror::Error;

/// A reason why the bytes on a connection cannot be parsed. The server closes it after any of them.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ProtocolError {
    /// Not a verb of the protocol, or a payload that is not followed by CRLF where it should be.
    #[error("Unknown Protocol Operation")]
    UnknownOperation,
    /// Wrong arguments for the verb. The server closes the connection without an `-ERR`; the text here is
    /// for people.
    #[error("{0}")]
    BadArguments(&'static str),
    /// The message is larger than `max_payload`, according to its control line.
    #[error("Maximum Payload Violation")]
    MaxPayload,
    /// The control line is longer than nats-server's `max_control_line`.
    #[error("maximum control line exceeded")]
    MaxControlLine,
}

impl ProtocolError {
    /// Returns the text between the quotes of the server's `-ERR`; `None` if it closes without one.
    pub fn wire_text(&self) -> Option<String> {
        match self {
            Self::BadArguments(_) => None,
            other => Some(other.to_string()),
        }
    }
}
