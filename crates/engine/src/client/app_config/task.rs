//! A message that a worker holds, for the trace and the page.

use std::sync::Arc;

use crate::client::Delivery;
use crate::kernel::Time;
use crate::nats::{Message, Subject};

/// A message that a worker processes, as described by its reply subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Task {
    /// The stream's name, from the delivery's reply subject.
    pub stream: Arc<str>,
    /// The consumer's name, from the delivery's reply subject.
    pub consumer: Arc<str>,
    /// Its sequence in the stream.
    pub seq: u64,
    /// The time at which the stream stored it.
    pub stored: Time,
    /// The number of deliveries of this message, including this one.
    pub deliveries: u64,
    /// The subject to which it was published.
    pub subject: Subject,
}

impl Task {
    /// Returns the task of a message from a consumer; `None` if no consumer sent it.
    pub(crate) fn from_message(message: &Message) -> Option<Self> {
        let delivery = Delivery::from_message(message)?;
        Some(Self {
            stream: delivery.stream,
            consumer: delivery.consumer,
            seq: delivery.stream_seq,
            stored: delivery.stored,
            deliveries: delivery.deliveries,
            subject: Arc::clone(&message.subject),
        })
    }
}
