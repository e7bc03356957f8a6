//! The activity of an application with a behaviour, for the page and the console: its timers, its counts, and
//! what it does.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::kernel::{Span, Time};

use super::Task;

/// The purpose of an app's timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppTimer {
    /// Retry after a failure.
    Again = 1,
    /// Publish the next message.
    Publish = 2,
    /// The work on a message is done.
    WorkDone = 3,
    /// Send "in progress" (`+WPI`) for the current message.
    StillWorking = 4,
}

/// The counts of an application's actions since the start; crashes do not reset them. What became of its
/// publishes is in the world's results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Counters {
    /// Messages published, each counted once, without retries.
    pub published: u64,
    /// Messages that an endless publisher left out, because it was still busy with an earlier one when they
    /// were due.
    pub skipped: u64,
    /// Publishes that the stream acknowledged.
    pub acked: u64,
    /// Messages received.
    pub received: u64,
    /// Messages processed and acknowledged.
    pub finished: u64,
    /// Messages negatively acknowledged (`-NAK`).
    pub naks: u64,
    /// Messages terminated (`+TERM`).
    pub terminated: u64,
    /// Crashes caused by the worker's settings `crash` and `crash-on`.
    pub crashes: u64,
}

/// An application's current activity.
#[derive(Debug, Clone, PartialEq)]
pub enum Activity {
    /// It is switched off.
    Off,
    /// It has no connection, is creating its consumer, or waits for a retry.
    Preparing {
        /// The reason, in words.
        why: Arc<str>,
    },
    /// It waits for messages, or for the time to publish.
    Idle,
    /// It waits for the acknowledgement of what it published.
    Publishing {
        /// The number of the message.
        count: u64,
        /// True if it sends the message again after a timeout.
        will_retry: bool,
    },
    /// It works on a message.
    Working {
        /// The message.
        task: Arc<Task>,
        /// The start of the work.
        since: Time,
        /// The end of the work.
        until: Time,
        /// The number of messages it holds, including this one.
        in_hand: usize,
    },
    /// It does its job with a key-value bucket.
    Kv(KvStatus),
    /// It has reached its limit.
    Done,
    /// It has crashed while it held these messages.
    Crashed {
        /// The messages; the first is the one it was processing.
        tasks: Vec<Arc<Task>>,
    },
}

/// The progress of an application with a key-value bucket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KvStatus {
    /// It watches keys, and none has a value.
    Unconfigured,
    /// It watches keys, and has their values.
    Configured {
        /// The first key in alphabetical order.
        key: String,
        /// The value of that key.
        value: String,
        /// The number of other keys.
        others: usize,
    },
    /// It renews its key.
    Renews {
        /// Its setting `every`.
        every: Span,
    },
    /// It is the leader.
    Leads {
        /// The revision of its key.
        revision: u64,
    },
    /// It competes for a key, and is not the leader.
    Follows,
    /// It has read this number, and not yet written the next.
    Read(u64),
    /// It has written this number last.
    Wrote(u64),
}

/// An important change for an application with a key-value bucket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KvAppEvent {
    /// It has become the leader.
    Leads {
        /// The revision of its key.
        revision: u64,
    },
    /// It is no longer the leader.
    StepsDown(StepDown),
    /// Its watch has delivered all that the bucket had.
    Loaded {
        /// The number of keys with a value.
        values: u64,
    },
    /// Its watch has delivered a change.
    Changed {
        /// The key, without the prefix of its bucket.
        key: Arc<str>,
        /// The new value; none if the key is gone.
        value: Option<Arc<str>>,
    },
    /// Another client wrote the key between its read and its write, which failed with this error.
    Loses(Arc<str>),
}

/// The reason why an application is no longer the leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StepDown {
    /// It is switched off, or has another job.
    SwitchedOff,
    /// It could not renew its key for this long, which is more than the key lives.
    NotRenewed(Span),
    /// The renewal of its key failed with this error.
    Rejected(Arc<str>),
}

/// The data that an application with a key-value bucket has read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KvAppData<'a> {
    /// The configuration it has read.
    pub values: &'a BTreeMap<String, String>,
    /// If it leads: the revision of its key, and the time at which that was confirmed.
    pub leads: Option<(u64, Time)>,
    /// For a counter: the number it has read and not yet incremented, and its revision, which is `None` if
    /// the key did not exist.
    pub seen: Option<(u64, Option<u64>)>,
}
