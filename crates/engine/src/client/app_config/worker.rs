//! A worker: it receives messages from a consumer, processes them one at a time, and acknowledges them or
//! not.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::kernel::{Ratio, Span};
use crate::nats::subject::is_valid_pattern;

use crate::client::ConsumerDraft;
use crate::client::check::check_name;

/// The way a worker gets its messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WorkerMode {
    /// It pulls them.
    #[default]
    Pull,
    /// They are pushed to its queue group; group and durable have the same name.
    Queue,
}

impl fmt::Display for WorkerMode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// The settings of a worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Worker {
    /// True if it is switched on. When switched off, it finishes the messages it holds and takes no more.
    pub running: bool,
    /// The name of the stream that the consumer reads.
    pub stream: String,
    /// The consumer, which it shares with the other workers.
    pub consumer: String,
    /// The way it gets its messages.
    pub mode: WorkerMode,
    /// The consumer to create if it does not exist; `None`: the worker waits until it exists.
    pub create: Option<Box<ConsumerDraft>>,
    /// The processing time of a message.
    pub processing: Span,
    /// The probability of a crash after the processing, before the acknowledgement.
    pub crash: Ratio,
    /// A text that makes a message poisonous: the worker always crashes after it has processed a message with
    /// this text in its subject or payload. Empty for none.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub crash_on: String,
    /// The probability of a negative acknowledgement (`-NAK`) instead.
    pub nak: Ratio,
    /// The redelivery delay in its negative acknowledgements.
    pub nak_delay: Option<Span>,
    /// The probability of terminating the message (`+TERM`) instead.
    pub term: Ratio,
    /// The interval at which it reports that the work is in progress (`+WPI`).
    pub in_progress: Option<Span>,
    /// The number of messages it asks for at a time.
    pub batch: u32,
    /// The most messages it holds, including the one it processes. For a pull worker only; a push consumer is
    /// limited by its `max_ack_pending`.
    pub max_in_hand: u32,
    /// The time after which it restarts when this behaviour crashed it; `None`: it stays down.
    pub restart: Option<Span>,
}

impl Default for Worker {
    fn default() -> Self {
        Self {
            running: true,
            stream: "TASKS".to_owned(),
            consumer: "workers".to_owned(),
            mode: WorkerMode::Pull,
            create: Some(Box::default()),
            processing: Span::secs(1),
            crash: Ratio::ZERO,
            crash_on: String::new(),
            nak: Ratio::ZERO,
            nak_delay: None,
            term: Ratio::ZERO,
            in_progress: None,
            batch: 1,
            max_in_hand: 1,
            restart: Some(Span::secs(2)),
        }
    }
}

impl Worker {
    /// The most messages it can hold or ask for.
    pub(crate) const MAX_IN_HAND: u32 = 1000;
    /// The shortest interval between two `+WPI`.
    pub(crate) const MIN_IN_PROGRESS_INTERVAL: Span = Span::millis(1);

    /// Returns whether a message makes it crash.
    pub(crate) fn is_poison(&self, subject: &str, payload: &[u8]) -> bool {
        let text = self.crash_on.as_bytes();
        let has_text = |bytes: &[u8]| bytes.windows(text.len()).any(|part| part == text);
        !text.is_empty() && (has_text(subject.as_bytes()) || has_text(payload))
    }

    pub(super) fn check(&self) -> Result<(), String> {
        check_name("stream", &self.stream)?;
        check_name("consumer", &self.consumer)?;
        for filter in self.create.iter().flat_map(|create| &create.filters) {
            if !is_valid_pattern(filter) {
                return Err(format!("{filter:?} is not a subject or pattern"));
            }
        }
        for (what, number) in [("batch", self.batch), ("max-in-flight", self.max_in_hand)] {
            if !(1..=Self::MAX_IN_HAND).contains(&number) {
                return Err(format!("{what} must be 1 to {}, not {number}", Self::MAX_IN_HAND));
            }
        }
        for (what, ratio) in [("crash", self.crash), ("nak", self.nak), ("term", self.term)] {
            if ratio.numerator > ratio.denominator {
                return Err(format!(
                    "{what} is a probability: {} of {} is more than 100%",
                    ratio.numerator, ratio.denominator
                ));
            }
        }
        if self.in_progress.is_some_and(|every| every < Self::MIN_IN_PROGRESS_INTERVAL) {
            return Err(format!("use at least {}, or none", Self::MIN_IN_PROGRESS_INTERVAL));
        }
        Ok(())
    }
}
