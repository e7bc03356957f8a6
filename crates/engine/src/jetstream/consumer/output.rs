//! The actions that a consumer asks for, and the events that it reports.
//!
//! The host executes the outputs in order.

use std::sync::Arc;

use crate::kernel::{Span, Time};
use crate::nats::api::{ConsumerAdvisory, ConsumerInfo};
use crate::nats::{Headers, Message, Subject};

use super::command::ConsumerCommand;
use super::note::ConsumerNote;

/// An action that a consumer asks its host for, or an event that it reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Send a message. Subscribers of `to` get it, and see `message.subject`, which is that of the stored
    /// message. `message.reply` is the ack subject, which is set even without acknowledgements.
    Deliver {
        /// The subject to send it to: the reply subject of a pull request or the deliver subject.
        to: Subject,
        /// Subject, reply subject, headers and payload.
        message: Message,
        /// Its sequence in the stream.
        sseq: u64,
        /// The time at which the stream stored it.
        stored: Time,
        /// The number of this delivery.
        dseq: u64,
        /// The number of its deliveries, this one included.
        deliveries: u64,
    },
    /// Send a message that is only a status: a heartbeat, flow control, the end of a pull request.
    Status {
        /// The subject to send it to, which the receiver also sees.
        to: Subject,
        /// The status.
        headers: Headers,
        /// The subject for the flow control response.
        reply: Option<Subject>,
        /// The reason, if the status refuses a pull request.
        refusal: Option<PullRefusal>,
    },
    /// Append this to the log of the consumer's group, and call [`super::Consumer::apply`] with it when it is
    /// committed. Only emitted by a replicated consumer.
    Propose(ConsumerCommand),
    /// Send an empty message, to confirm an acknowledgement.
    Answer {
        /// The subject to send it to.
        to: Subject,
    },
    /// The consumer was reset; the requester is to get its info and this sequence.
    WasReset {
        /// The sequence with which it starts again.
        sseq: u64,
        /// The reply subject of the request.
        reply: Option<Subject>,
        /// Its info, which the host completes.
        info: Box<ConsumerInfo>,
    },
    /// On every replica: this consumer no longer needs these messages. Under interest or work queue retention
    /// they are removed if no other consumer [needs](super::Consumer::needs) them; under limits retention
    /// nothing happens.
    Released {
        /// The first sequence.
        first: u64,
        /// The last sequence.
        last: u64,
    },
    /// Publish an advisory or a metric, if anybody subscribes to its subject.
    Advise(ConsumerAdvisory),
    /// The inactive threshold has passed: delete the consumer. Repeated until it is deleted.
    Inactive,
    /// Record an event in the trace.
    Event(ConsumerEvent),
}

/// The reason why a consumer refuses a pull request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PullRefusal {
    /// It is a push consumer.
    PushBased,
    /// The request is not valid, for this reason.
    BadRequest(String),
    /// The request asks for more messages than this `max_batch`.
    MaxBatch(i64),
    /// The request would wait longer than this `max_expires`.
    MaxExpires(Span),
    /// The request asks for more bytes than this `max_bytes`.
    MaxBytes(i64),
    /// This many requests wait already, which is its `max_waiting`.
    MaxWaiting(i64),
    /// The next message is larger than the room that the request has left.
    MessageTooLarge {
        /// The bytes of the message, with its subjects and headers.
        size: i64,
        /// The number of messages that the request has not got.
        batch: i64,
        /// The bytes that are left of the request's `max_bytes`.
        room: i64,
    },
    /// The request is from a client that is no longer pinned.
    WrongPin,
    /// The request does not want to wait, and there are no messages.
    NoMessages,
    /// The request does not want to wait, and earlier ones wait for all messages.
    RequestsPending,
}

/// An event inside a consumer that no other output reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsumerEvent {
    /// Something that goes into the trace as it is.
    Note(ConsumerNote),
    /// Deliveries for a new request or subscription wait until all other events of this time are handled.
    /// Their cause is the current event.
    Postponed {
        /// The reply subject of a pull request or the deliver subject.
        to: Subject,
    },
    /// The postponed deliveries start.
    Resumed {
        /// The subject they go to.
        to: Subject,
    },
    /// The delivery of a message waits for the end of a burst. Its cause is the current event.
    StoredInBurst {
        /// Its sequence.
        sseq: u64,
    },
    /// The ack wait of messages ended, and they are to be redelivered.
    AckWaitOver {
        /// Their sequences.
        sseqs: Arc<[u64]>,
    },
}
