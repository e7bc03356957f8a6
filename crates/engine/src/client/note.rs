//! The events that a client adds to the trace, besides what it sends and receives.

use std::sync::Arc;

use crate::kernel::{CloseReason, Digest, Fold, ProcId, Span};
use crate::nats::Subject;

use super::app_config::{KvAppEvent, Task};
use super::{Answer, Behaviour, CallOutcome};
use super::{Call, OpId};

/// An event inside a client.
#[derive(Debug, Clone, PartialEq)]
pub enum Note {
    /// The client is connected.
    Connected {
        /// The server's process.
        server: ProcId,
    },
    /// The client lost its connection, or failed to connect.
    Disconnected {
        /// The server's process.
        server: ProcId,
        /// The reason.
        why: Disconnect,
    },
    /// An operation starts.
    OpStarted {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
        /// What the client was asked to do.
        call: Arc<Call>,
    },
    /// A message arrived for a continuous operation, such as a subscription.
    Received {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
        /// The message's subject.
        subject: Subject,
    },
    /// A publish is retried.
    Retried {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
        /// The attempt number, from 2.
        attempt: u32,
    },
    /// An ordered consumer has failed; it is replaced.
    OrderLost {
        /// The operation that reads in order.
        op: OpId,
        /// The last message it received, by its stream sequence.
        after: u64,
        /// The reason, in words.
        why: &'static str,
    },
    /// A reader has received all messages that existed when it started; later ones are new.
    CaughtUp {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
    },
    /// An important change for an application with a key-value bucket.
    KvAppEvent(KvAppEvent),
    /// The application's behaviour changed.
    BehaviourChanged {
        /// The new behaviour.
        behaviour: Arc<Behaviour>,
        /// The labels of the changed settings, with their new values; empty if the kind of behaviour changed.
        changes: Vec<(&'static str, String)>,
    },
    /// A worker starts to process a message.
    WorkStarted {
        /// The message.
        task: Arc<Task>,
        /// The processing time.
        takes: Span,
    },
    /// A worker has processed a message and answers.
    WorkEnded {
        /// The message.
        task: Arc<Task>,
        /// The kind of acknowledgement.
        answer: Answer,
    },
    /// A worker reports that a message is still in progress.
    StillWorking {
        /// The message.
        task: Arc<Task>,
    },
    /// A worker crashes while it holds unacknowledged messages.
    WorkerCrashes {
        /// The messages; the first is the one it was processing.
        tasks: Vec<Arc<Task>>,
    },
    /// An operation has ended.
    OpEnded {
        /// The number under which [`super::Client::op`] finds the operation.
        op: OpId,
        /// The result, or the reason for the failure.
        outcome: Arc<CallOutcome>,
    },
    /// An event inside a user's program.
    Program(ProgramNote),
}

/// The reason why a client has no connection to a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Disconnect {
    /// The connection was closed or refused.
    Closed(CloseReason),
    /// The server did not answer a new connection in time.
    TimedOut,
    /// The client has left, to connect to another server.
    Moves,
    /// A program does not read its messages.
    SlowConsumer,
}

/// An event inside a user's program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProgramNote {
    /// A line of its code sends something. The note is the cause of those frames.
    Sends {
        /// The number of the fragment.
        fragment: u32,
        /// The number of the line in it.
        line: u32,
    },
    /// It prints a text.
    Prints(Arc<str>),
    /// A fragment has ended.
    Done {
        /// The number of the fragment.
        fragment: u32,
        /// True if it ended with an error.
        failed: bool,
    },
}

impl Fold for Note {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Connected { server } | Self::Disconnected { server, .. } => {
                digest.word(u64::from(server.0));
            }
            Self::OpStarted { op, .. } | Self::Received { op, .. } | Self::CaughtUp { op } => {
                digest.word(op.0);
            }
            Self::Retried { op, attempt } => {
                digest.word(op.0);
                digest.word(u64::from(*attempt));
            }
            Self::OrderLost { op, after, .. } => {
                digest.word(op.0);
                digest.word(*after);
            }
            // The frames that it has received contain the details.
            Self::KvAppEvent(event) => digest.variant(event),
            // The input contains the details.
            Self::BehaviourChanged { behaviour, .. } => {
                digest.word(u64::from(behaviour.is_running()))
            }
            Self::WorkStarted { task, takes } => {
                digest.word(task.seq);
                digest.word(takes.0);
            }
            Self::WorkEnded { task, answer } => {
                digest.word(task.seq);
                digest.bytes(answer.payload().as_bytes());
            }
            // The reply of the program's worker contains the details.
            Self::Program(note) => digest.variant(note),
            Self::StillWorking { task } => digest.word(task.seq),
            Self::WorkerCrashes { tasks } => digest.word(tasks.len() as u64),
            Self::OpEnded { op, outcome } => {
                digest.word(op.0);
                digest.variant(&**outcome);
                let size = match &**outcome {
                    CallOutcome::Sent { messages } | CallOutcome::Ended { messages } => *messages,
                    CallOutcome::Acked { acks, .. } => acks.len() as u64,
                    CallOutcome::Replies(replies) => replies.len() as u64,
                    CallOutcome::TimedOut { after, .. } => after.0,
                    CallOutcome::Fetched { messages, status } => {
                        let status = status.as_ref().map_or(0, |(code, _)| u64::from(*code));
                        messages.len() as u64 ^ status << 32
                    }
                    CallOutcome::Kv(result) => return result.fold(digest),
                    CallOutcome::Object(result) => return result.fold(digest),
                    CallOutcome::NoResponders
                    | CallOutcome::Invalid(_)
                    | CallOutcome::ConnectionLost
                    | CallOutcome::Refused(_) => 0,
                };
                digest.word(size);
            }
        }
    }
}
