//! The operations of a client, as plain data, so that a call can be kept in the input log.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::kernel::{Digest, Fold, Span};
use crate::nats::Message;
use crate::nats::go_json::is_default;

use super::{
    API_TIMEOUT, Answer, ConsumerDraft, Deliver, Draft, OpId, ReadOptions, Upload, kv, object,
};

/// A call: one operation of a client, from the first byte it sends to its last answer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
pub enum Call {
    /// Publish without waiting for anything.
    Publish {
        /// The template of each message.
        message: Draft,
        /// The number of messages. Each is made by [`Draft::nth`].
        #[serde(default = "one")]
        count: u32,
    },
    /// Publish to a stream: wait for its acknowledgement, and retry where that is safe.
    JsPublish {
        /// The template of each message.
        message: Draft,
        /// The number of messages, each sent after the previous one is acknowledged.
        #[serde(default = "one")]
        count: u32,
        /// The number of retries after "no responders" before giving up (Go's client: 2, 250 ms apart).
        #[serde(default = "default_retries")]
        retries: u32,
        /// The time to wait for each acknowledgement; `None`: [`API_TIMEOUT`].
        #[serde(skip_serializing_if = "Option::is_none")]
        timeout: Option<Span>,
    },
    /// Publish and wait for replies.
    Request {
        /// The message. Its own reply subject is ignored.
        message: Draft,
        /// The time to wait.
        timeout: Span,
        /// The number of replies to wait for.
        #[serde(default = "one")]
        replies: u32,
    },
    /// A call to the JetStream API: a request whose answer is JSON.
    Api {
        /// The subject, `$JS.API.…`.
        subject: String,
        /// The body; may be empty.
        #[serde(default)]
        body: String,
    },
    /// Subscribe and receive until the subscription ends.
    Subscribe {
        /// The subject or pattern.
        subject: String,
        /// The queue group.
        queue: Option<String>,
        /// The number of messages after which it ends by itself.
        max: Option<u64>,
    },
    /// Subscribe and reply to every request.
    Reply {
        /// The subject or pattern.
        subject: String,
        /// The queue group.
        queue: Option<String>,
        /// The text of the reply, with [templates](super::cli_template); `None`: the request's payload.
        body: Option<String>,
        /// The number of requests after which it ends by itself.
        max: Option<u64>,
    },
    /// Fetch messages from a pull consumer: one request, which ends when all messages have arrived or the
    /// server says that there will be no more.
    Next {
        /// The name of the stream that the consumer reads.
        stream: String,
        /// The name of an existing pull consumer.
        consumer: String,
        /// The number of messages to ask for.
        #[serde(default = "one")]
        batch: u32,
        /// The time to wait for them; `None`: until they arrive (but see `no_wait`).
        #[serde(skip_serializing_if = "Option::is_none")]
        expires: Option<Span>,
        /// True to take only the messages available now.
        #[serde(default)]
        no_wait: bool,
        /// The interval of the server's heartbeats; at most half of `expires`.
        #[serde(skip_serializing_if = "Option::is_none")]
        heartbeat: Option<Span>,
        /// The most bytes to ask for.
        #[serde(skip_serializing_if = "Option::is_none")]
        max_bytes: Option<u64>,
        /// The stream's JetStream domain, if it must be named to reach the stream.
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
        /// More fields of the request, unchanged: `group`, `min_pending`, `id`, `priority` …
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        more: Map<String, Value>,
        /// The answer to each message as soon as it arrives; `None`: no answer yet (see [`Call::Answer`]).
        #[serde(skip_serializing_if = "Option::is_none")]
        answer: Option<Answer>,
    },
    /// Receive from a consumer until the subscription ends: subscribe to a push consumer's deliver subject
    /// (with a deliver group, as a member of it), or pull from a pull consumer again and again.
    Consume {
        /// The name of the stream to read.
        stream: String,
        /// The consumer; `None`: create an ephemeral one, which ends with the subscription.
        #[serde(skip_serializing_if = "Option::is_none")]
        consumer: Option<String>,
        /// The push consumer to create if it does not exist.
        #[serde(skip_serializing_if = "Option::is_none")]
        create: Option<Box<ConsumerDraft>>,
        /// The queue group to create the consumer for.
        #[serde(skip_serializing_if = "Option::is_none")]
        queue: Option<String>,
        /// The answer to each message as soon as it arrives; `None`: no answer yet.
        #[serde(skip_serializing_if = "Option::is_none")]
        answer: Option<Answer>,
        /// The stream's JetStream domain, if it must be named to reach the stream.
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
        /// For a pull consumer: the most messages to have requested at once. More are requested when half of
        /// them have arrived.
        #[serde(default = "default_batch")]
        batch: u32,
        /// The number of messages after which it ends by itself.
        #[serde(skip_serializing_if = "Option::is_none")]
        max: Option<u64>,
    },
    /// Read a stream in order, without acknowledgements: the library creates an ordered consumer (push or
    /// pull), and replaces it whenever a message is missing.
    Ordered {
        /// The name of the stream to read.
        stream: String,
        /// Only messages on these subjects; all if there are none.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        filters: Vec<String>,
        /// The position to start at.
        #[serde(default)]
        deliver: Deliver,
        /// True to use a pull consumer, as newer libraries do, instead of a push consumer.
        #[serde(default, skip_serializing_if = "is_default")]
        pull: bool,
        /// The details, if it must read exactly as one of the libraries reads a bucket.
        #[serde(skip_serializing_if = "Option::is_none")]
        how: Option<Box<ReadOptions>>,
        /// The stream's JetStream domain, if it must be named to reach the stream.
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
        /// The number of messages after which it ends by itself.
        #[serde(skip_serializing_if = "Option::is_none")]
        max: Option<u64>,
    },
    /// Back up a stream: the client keeps the backup, so that it can restore it later.
    Backup {
        /// The name of the stream to back up.
        stream: String,
        /// The name to keep the backup under: a directory, for the real CLI.
        directory: String,
        /// True to include the stream's consumers.
        #[serde(default = "yes")]
        consumers: bool,
        /// The size of a chunk in bytes; `None`: 128 KiB.
        #[serde(skip_serializing_if = "Option::is_none")]
        chunk: Option<u64>,
        /// The most bytes that the server may send before they are acknowledged; `None`: the server decides.
        #[serde(skip_serializing_if = "Option::is_none")]
        window: Option<u64>,
        /// The stream's JetStream domain, if it must be named to reach the stream.
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
    },
    /// Restore a stream that this client has backed up.
    Restore {
        /// The name the backup is kept under.
        directory: String,
        /// The fields of the stream's configuration to change.
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        change: Map<String, Value>,
        /// The JetStream domain to restore it in, if it must be named.
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
    },
    /// An operation on a key-value bucket: several steps, each a call of its own.
    Kv(Box<kv::Op>),
    /// An operation on an object store: several steps, each a call of its own.
    Object(Box<object::Op>),
    /// Publish content to a stream in chunks, and wait until all chunks are acknowledged.
    Upload(Box<Upload>),
    /// Answer a message that another operation of this client received from a consumer.
    Answer {
        /// The operation that received the message.
        op: OpId,
        /// The message's number in that operation, counted from 1; `None`: the last one.
        #[serde(skip_serializing_if = "Option::is_none")]
        message: Option<u64>,
        /// The kind of acknowledgement.
        #[serde(default)]
        answer: Answer,
        /// True to wait until the server confirms the answer ("double ack").
        #[serde(default)]
        wait: bool,
    },
    /// Wait until the server has processed everything sent before: a `PING` and its `PONG`.
    #[default]
    Flush,
    /// End another operation of this client, such as a subscription.
    Cancel {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
    },
}

fn one<T: From<u8>>() -> T {
    T::from(1)
}

const fn yes() -> bool {
    true
}

const fn default_retries() -> u32 {
    2
}

const fn default_batch() -> u32 {
    100
}

impl Fold for Call {
    fn fold(&self, digest: &mut Digest) {
        // Every call is a small structure; its JSON distinguishes any two. Links hold digests, so the order
        // of the fields and which of them are left out must not change.
        digest.bytes(serde_json::to_string(self).unwrap_or_default().as_bytes());
    }
}

impl Call {
    /// Returns the call with this JetStream domain, if it is one that uses a domain.
    #[must_use]
    pub fn in_domain(mut self, wanted: Option<&str>) -> Self {
        match &mut self {
            Self::Next { domain, .. }
            | Self::Consume { domain, .. }
            | Self::Ordered { domain, .. }
            | Self::Backup { domain, .. }
            | Self::Restore { domain, .. } => {
                *domain = wanted.map(str::to_owned);
            }
            Self::Kv(op) => op.domain = wanted.map(str::to_owned),
            Self::Object(op) => op.domain = wanted.map(str::to_owned),
            _ => {}
        }
        self
    }

    /// Returns the JetStream domain it names.
    pub fn domain(&self) -> Option<&str> {
        match self {
            Self::Next { domain, .. }
            | Self::Consume { domain, .. }
            | Self::Ordered { domain, .. }
            | Self::Backup { domain, .. }
            | Self::Restore { domain, .. } => domain.as_deref(),
            Self::Kv(op) => op.domain.as_deref(),
            Self::Object(op) => op.domain.as_deref(),
            _ => None,
        }
    }

    /// Readdresses a request to `$JS.API` to `$JS.<domain>.API`, if this call names a domain.
    pub(super) fn api(&self, request: Message) -> Message {
        match (self.domain(), request.subject.strip_prefix("$JS.API.")) {
            (Some(domain), Some(rest)) => {
                Message { subject: format!("$JS.{domain}.API.{rest}").into(), ..request }
            }
            _ => request,
        }
    }

    /// Returns whether it waits for replies in the client's inbox.
    pub(super) fn waits_for_replies(&self) -> bool {
        matches!(
            self,
            Self::JsPublish { .. }
                | Self::Upload(_)
                | Self::Request { .. }
                | Self::Api { .. }
                | Self::Answer { .. }
                | Self::Consume { .. }
                | Self::Ordered { .. }
                | Self::Backup { .. }
                | Self::Restore { .. }
        )
    }

    /// Returns the time for which it waits for an answer.
    pub(super) const fn timeout(&self) -> Span {
        match self {
            Self::Request { timeout, .. } | Self::JsPublish { timeout: Some(timeout), .. } => {
                *timeout
            }
            _ => API_TIMEOUT,
        }
    }

    /// Returns its [`ReadOptions`], if it is an ordered read that has them.
    pub(super) fn read_options(&self) -> Option<&ReadOptions> {
        match self {
            Self::Ordered { how, .. } => how.as_deref(),
            _ => None,
        }
    }

    /// Returns the number of messages after which it ends by itself.
    pub(super) fn max(&self) -> Option<u64> {
        match self {
            Self::Subscribe { max, .. }
            | Self::Reply { max, .. }
            | Self::Consume { max, .. }
            | Self::Ordered { max, .. } => *max,
            _ => None,
        }
    }
}
