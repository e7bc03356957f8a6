//! The outcomes of a client's operations, as plain data, so that they can be kept in the trace.

use std::sync::Arc;

use crate::kernel::Span;
use crate::nats::Message;
use crate::nats::api::ApiError;

use super::invalid_call::InvalidCall;
use super::kv::{self, KvError};
use super::object::{self, ObjectError};

/// The outcome of an operation.
#[derive(Debug, Clone, PartialEq)]
pub enum CallOutcome {
    /// Everything was sent; the client knows no more.
    Sent {
        /// The number of messages.
        messages: u64,
    },
    /// The stream's acknowledgements, in order. Each may be an error.
    Acked {
        /// The acknowledgements.
        acks: Vec<Message>,
        /// The number of retries.
        retries: u32,
    },
    /// The replies; an answer of the JetStream API is one.
    Replies(Vec<Message>),
    /// The result of a fetch.
    Fetched {
        /// The messages, in order.
        messages: Vec<Message>,
        /// The status that ended it, such as 404 "No Messages" or 408 "Request Timeout"; `None` if all
        /// messages arrived, or if the client gave up waiting.
        status: Option<(u16, Arc<str>)>,
    },
    /// The JetStream API rejected a request that the operation needs; this is its answer.
    Refused(Message),
    /// The result of an operation on a key-value bucket.
    Kv(Result<kv::KvResult, KvError>),
    /// The result of an operation on an object store.
    Object(Result<object::ObjectResult, ObjectError>),
    /// The subject has no subscribers.
    NoResponders,
    /// No answer arrived in time. The request may or may not have been executed.
    TimedOut {
        /// The time that the client waited.
        after: Span,
        /// The replies that did arrive.
        replies: Vec<Message>,
    },
    /// The subscription has ended, or the call was cancelled.
    Ended {
        /// The number of messages that it has received, or published.
        messages: u64,
    },
    /// The call is invalid; nothing was sent.
    Invalid(InvalidCall),
    /// The client lost its connection, and with it the state of the operation.
    ConnectionLost,
}

impl CallOutcome {
    /// Returns the JetStream API's error, if the operation ended with one.
    pub fn error(&self) -> Option<ApiError> {
        match self {
            Self::Refused(answer) => ApiError::in_response(&answer.payload),
            Self::Replies(answers) | Self::Acked { acks: answers, .. } => {
                answers.iter().find_map(ApiError::in_answer)
            }
            Self::Kv(Err(
                KvError::WrongLast(error) | KvError::Exists(error) | KvError::Api(error),
            ))
            | Self::Object(Err(ObjectError::Refused(error) | ObjectError::Api(error))) => {
                Some(error.clone())
            }
            Self::Object(Err(ObjectError::BucketExists)) => Some(ApiError::STREAM_NAME_EXISTS),
            _ => None,
        }
    }
}
