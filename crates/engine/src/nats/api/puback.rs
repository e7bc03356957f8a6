//! The acknowledgement of a publish.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::nats::{Answerer, Message};

use super::{ApiError, to_json, to_json_text};
use crate::nats::go_json::is_default;

/// A stream's response to a publish.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct PubAck {
    /// The reason why it was refused; then `seq` is 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<ApiError>,
    /// The name of the stream that answers.
    pub stream: String,
    /// Its domain; never with an error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    /// The sequence of the message, or of the one it duplicates.
    pub seq: u64,
    /// True if it is a duplicate.
    #[serde(skip_serializing_if = "is_default")]
    pub duplicate: bool,
    /// The new total of a counter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub val: Option<String>,
    /// The id of the batch that was committed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub batch: Option<String>,
    /// The number of messages in the batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u64>,
}

impl PubAck {
    /// Returns the acknowledgement in a message, if a stream has sent it.
    pub fn in_answer(message: &Message) -> Option<Self> {
        if message.answered_by != Some(Answerer::Stream) {
            return None;
        }
        Self::parse(&message.payload)
    }

    /// Creates the acknowledgement of a stored message.
    pub fn stored(stream: &str, domain: Option<&str>, seq: u64) -> Self {
        Self { stream: stream.into(), domain: domain.map(Into::into), seq, ..Self::default() }
    }

    /// Creates the response to a refused message.
    pub fn refused(stream: &str, error: ApiError) -> Self {
        Self { error: Some(error), stream: stream.into(), ..Self::default() }
    }

    /// Returns the bytes that the server sends. The server writes them by hand, with a space where its JSON
    /// library would write none.
    pub fn to_json(&self) -> Bytes {
        let text = to_json_text(self);
        if self.duplicate {
            text.replacen(r#""duplicate":"#, r#""duplicate": "#, 1).into()
        } else {
            text.into()
        }
    }

    /// Reads an acknowledgement.
    pub fn parse(body: &[u8]) -> Option<Self> {
        serde_json::from_slice(body).ok().filter(|ack: &Self| !ack.stream.is_empty())
    }
}

/// A stream's response to messages of a fast batch before its end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub(crate) enum FlowReply {
    /// All messages up to this one are stored.
    Ack {
        /// The number of the message in its batch.
        seq: u64,
        /// The number of messages until the next acknowledgement.
        msgs: u64,
    },
    /// Messages are missing.
    Gap {
        /// The number of the message that was expected.
        last_seq: u64,
        /// The number of the message that arrived.
        seq: u64,
    },
    /// A message was refused.
    Err {
        /// Its number in its batch.
        seq: u64,
        /// The reason.
        error: ApiError,
    },
}

impl FlowReply {
    pub(crate) fn to_json(&self) -> Bytes {
        to_json(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn acks_are_written_byte_for_byte_as_by_the_real_server() {
        let ack = PubAck::stored("S", None, 1);
        let refused = PubAck::refused("S", ApiError::wrong_last_sequence(3));
        for (ack, bytes) in [
            (ack.clone(), r#"{"stream":"S","seq":1}"#),
            (PubAck::stored("S", Some("hub"), 1), r#"{"stream":"S","domain":"hub","seq":1}"#),
            (
                PubAck { duplicate: true, ..ack.clone() },
                r#"{"stream":"S","seq":1,"duplicate": true}"#,
            ),
            (
                PubAck { val: Some("8".into()), ..ack.clone() },
                r#"{"stream":"S","seq":1,"val":"8"}"#,
            ),
            (
                PubAck { batch: Some("b1".into()), count: Some(3), ..ack },
                r#"{"stream":"S","seq":1,"batch":"b1","count":3}"#,
            ),
            (
                refused,
                r#"{"error":{"code":400,"err_code":10071,"description":"wrong last sequence: 3"},"stream":"S","seq":0}"#,
            ),
        ] {
            assert_eq!(ack.to_json(), bytes);
            assert_eq!(PubAck::parse(bytes.as_bytes()), Some(ack));
        }
        assert_eq!(PubAck::parse(b"{}"), None);
    }
}
