//! The counts of the results, as a table: each row has the count's name, its meaning, and the messages that
//! it counts.

use super::{HistoryPoint, PublishOutcome, TrackedMessage};

/// A number in the results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Count {
    /// Messages that clients sent to a stream.
    Published,
    /// Messages for which their publisher got an ack.
    Acknowledged,
    /// Messages that were certainly not stored.
    Rejected,
    /// Messages whose publisher cannot know whether they were stored.
    Unanswered,
    /// Messages whose publisher still waits for a connection or an answer.
    StillOpen,
    /// Messages whose publisher has not asked for an ack.
    NoAckRequested,
    /// Unanswered messages that were stored.
    StoredAnyway,
    /// Acknowledged messages that no leader of a stream has or will get.
    Lost,
    /// Acknowledged messages that their stream has lost, and that another stream still has.
    LostButCopied,
    /// Acknowledged messages that were never stored, because their stream knew their IDs from other messages.
    DroppedAsDuplicate,
    /// Acknowledged messages that only unreachable servers have.
    Unreachable,
    /// Messages that were removed before a durable consumer got them, in a burst before a waiting reader did,
    /// or for lack of interest before anyone did.
    RemovedUnread,
    /// Tasks that a work queue has removed although no worker has done them.
    Undone,
    /// Messages that a mirror or source wants, and will never get.
    Missed,
    /// Messages that a stream stored more than once.
    StoredTwice,
    /// Messages that a consumer redelivered.
    DeliveredAgain,
    /// Messages that the clients of a consumer finished more than once.
    DoneTwice,
    /// Messages that a consumer no longer delivers, and that none of its clients has finished.
    GivenUp,
    /// Puts that a client has overwritten without having read them.
    LostUpdates,
    /// Acknowledged messages that a promoted mirror lacks.
    LeftBehind,
    /// Sequences under which a promoted mirror and its former origin have different messages.
    Diverged,
    /// Messages that workers finished again after they changed to the consumer of a mirror.
    Repeated,
    /// Messages that workers passed over when they changed to the consumer of a mirror.
    Skipped,
}

/// A row of the table: the name, label and meaning of a count, and the rule for its messages.
struct Row {
    name: &'static str,
    label: &'static str,
    state: &'static str,
    meaning: &'static str,
    /// Returns the moment at which a message became part of the count, if it is. Always `None` for counts
    /// that do not follow from the message alone.
    moment: fn(&TrackedMessage) -> Option<HistoryPoint>,
}

impl Count {
    /// All counts, in the order in which they are shown.
    pub const ALL: [Self; 23] = [
        Self::Published,
        Self::Acknowledged,
        Self::Rejected,
        Self::Unanswered,
        Self::StillOpen,
        Self::NoAckRequested,
        Self::StoredAnyway,
        Self::Lost,
        Self::LostButCopied,
        Self::DroppedAsDuplicate,
        Self::Unreachable,
        Self::RemovedUnread,
        Self::Undone,
        Self::Missed,
        Self::StoredTwice,
        Self::DeliveredAgain,
        Self::DoneTwice,
        Self::GivenUp,
        Self::LostUpdates,
        Self::LeftBehind,
        Self::Diverged,
        Self::Repeated,
        Self::Skipped,
    ];
    /// The outcomes of a publish. Each message has exactly one, so they add up to [`Self::Published`].
    pub const OUTCOMES: [Self; 5] = [
        Self::Acknowledged,
        Self::Rejected,
        Self::Unanswered,
        Self::StillOpen,
        Self::NoAckRequested,
    ];
    /// The counts that are marked at their messages, the worst first.
    pub const HARM: [Self; 12] = [
        Self::Lost,
        Self::LostButCopied,
        Self::DroppedAsDuplicate,
        Self::RemovedUnread,
        Self::Undone,
        Self::Missed,
        Self::LeftBehind,
        Self::Skipped,
        Self::DoneTwice,
        Self::Repeated,
        Self::StoredTwice,
        Self::GivenUp,
    ];
    /// The counts of a failover, which are the last of all.
    pub const FAILOVER: [Self; 4] =
        [Self::LeftBehind, Self::Diverged, Self::Repeated, Self::Skipped];

    const fn row(self) -> Row {
        match self {
            Self::Published => Row {
                name: "published",
                label: "Published",
                state: "published",
                meaning: "Messages sent to a stream, bucket or object store, not counting retries. A \
                    publish is a retry if it repeats a message's ID, subject and payload, or if the same \
                    app resends an identical message after getting no answer or no responders.",
                moment: |message| message.client.is_some().then_some(message.published),
            },
            Self::Acknowledged => Row {
                name: "acknowledged",
                label: "Acknowledged publishes",
                state: "acknowledged",
                meaning: "The publisher got an ack, either on the first attempt or after a retry.",
                moment: |message| message.is_acknowledged().then_some(message.answered),
            },
            Self::Rejected => Row {
                name: "rejected",
                label: "Rejected",
                state: "rejected",
                meaning: "The publisher got an error, and no retry got an ack. The message is not stored.",
                moment: |message| {
                    matches!(message.outcome, PublishOutcome::Rejected(_))
                        .then_some(message.answered)
                },
            },
            Self::Unanswered => Row {
                name: "unanswered",
                label: "Unanswered",
                state: "unanswered",
                meaning: "No answer came in time. The publisher cannot tell whether the message was stored.",
                moment: |message| {
                    (message.outcome == PublishOutcome::Unanswered).then_some(message.answered)
                },
            },
            Self::StillOpen => Row {
                name: "still-open",
                label: "Still open",
                state: "still open",
                meaning: "The publisher is waiting for a connection or for a reply to its first attempt.",
                moment: |message| {
                    (message.has_no_outcome() && message.asks_for_ack).then_some(message.published)
                },
            },
            Self::NoAckRequested => Row {
                name: "no-ack-requested",
                label: "No ack requested",
                state: "sent without asking for an ack",
                meaning: "The publisher did not ask for an ack, so it cannot tell whether the message was \
                    stored.",
                moment: |message| {
                    (message.has_no_outcome() && !message.asks_for_ack).then_some(message.published)
                },
            },
            Self::StoredAnyway => Row {
                name: "unanswered-but-stored",
                label: "Unanswered but stored",
                state: "stored without an ack",
                meaning: "The publisher got no answer, but the stream stored the message anyway.",
                moment: |message| {
                    let stored = message.originals().next()?;
                    (message.outcome == PublishOutcome::Unanswered).then_some(stored.moment)
                },
            },
            Self::Lost => Row {
                name: "acknowledged-but-lost",
                label: "Acknowledged but lost",
                state: "lost",
                meaning: "The stream no longer has the message and will not get it back, even if a \
                    follower still holds it. No mirror has it either. Messages that retention removed do not \
                    count as lost.",
                moment: |_| None,
            },
            Self::LostButCopied => Row {
                name: "lost-but-copied",
                label: "Lost but copied",
                state: "lost but copied",
                meaning: "The stream that acknowledged the message has lost it, but another stream, such as \
                    a mirror, still has a copy.",
                moment: |_| None,
            },
            Self::DroppedAsDuplicate => Row {
                name: "dropped-as-duplicate",
                label: "Dropped for a reused ID",
                state: "dropped for a reused ID",
                meaning: "The publisher got an ack, but the message is not stored. The stream knew its \
                    message ID from a message with another subject or payload.",
                moment: |message| Some(message.dropped()?.moment),
            },
            Self::Unreachable => Row {
                name: "only-on-unreachable-servers",
                label: "Only on unreachable servers",
                state: "unreachable",
                meaning: "Every server that has the message is down, paused or cut off from its cluster.",
                moment: |_| None,
            },
            Self::RemovedUnread => Row {
                name: "removed-unread",
                label: "Removed unread",
                state: "removed unread",
                meaning: "A limit, a purge or a delete removed the message before a durable consumer \
                    could deliver it, or interest retention dropped it before anyone had read it. Buckets \
                    and object stores count only if a burst outran a waiting reader, as do ephemeral \
                    consumers.",
                moment: |message| {
                    Some(message.unread_placements().next()?.removal.as_ref()?.moment)
                },
            },
            Self::Undone => Row {
                name: "removed-but-not-done",
                label: "Removed unprocessed",
                state: "removed unprocessed",
                meaning: "A work queue removed the task, but no worker that received it has acknowledged \
                    or terminated it.",
                moment: |message| Some(message.undone_placement()?.removal.as_ref()?.moment),
            },
            Self::Missed => Row {
                name: "missed-by-a-copy",
                label: "Missed by a copy",
                state: "missed by a copy",
                meaning: "A mirror or source should have copied the message, but never will: no replica, \
                    link or log can supply it any more, or the copy has continued without it. In Results, \
                    a message counts once, however many copies miss it, and not if it counts as lost or \
                    removed.",
                moment: |message| Some(message.counted_misses().next()?.moment),
            },
            Self::StoredTwice => Row {
                name: "stored-twice",
                label: "Stored twice",
                state: "stored twice",
                meaning: "A stream stored the same message under two or more sequence numbers.",
                moment: |message| Some(message.second_placement()?.moment),
            },
            Self::DeliveredAgain => Row {
                name: "delivered-again",
                label: "Redelivered",
                state: "redelivered",
                meaning: "A consumer received no ack for the message and delivered it again.",
                moment: |message| message.redelivered,
            },
            Self::DoneTwice => Row {
                name: "processed-twice",
                label: "Processed twice",
                state: "processed twice",
                meaning: "The workers of one consumer, or of its successor with the same name, processed \
                    the message at least twice. They sent two acks, or a built-in worker crashed after \
                    processing it but before sending the ack. Replaying an acknowledged message after you \
                    delete the consumer does not count.",
                moment: |message| Some(message.second_finish()?.1.moment),
            },
            Self::GivenUp => Row {
                name: "given-up",
                label: "Reached max deliver",
                state: "reached max deliver",
                meaning: "The message has reached a consumer's max_deliver, and none of that consumer's \
                    workers has finished it.",
                moment: |message| Some(message.unfinished_give_ups().next()?.moment),
            },
            Self::LostUpdates => Row {
                name: "updates-lost",
                label: "Updates lost",
                state: "overwritten",
                meaning: "Another app read the key before this put and then overwrote the new value.",
                moment: |message| message.overwritten,
            },
            Self::LeftBehind => Row {
                name: "left-behind",
                label: "Left behind",
                state: "left behind",
                meaning: "The origin acknowledged the message, but the promoted mirror does not have it. If \
                    the origin no longer has it either, it counts as lost instead.",
                moment: |message| {
                    let since = message.left_behind.as_ref()?.since;
                    message.is_acknowledged().then_some(message.answered.max(since))
                },
            },
            Self::Diverged => Row {
                name: "sequences-that-differ",
                label: "Sequences that differ",
                state: "different",
                meaning: "The origin and the promoted mirror have different messages with this sequence \
                    number.",
                moment: |_| None,
            },
            Self::Repeated => Row {
                name: "repeated-by-workers",
                label: "Repeated by workers",
                state: "repeated",
                meaning: "Workers processed the message in one stream and again with their new consumer.",
                moment: |message| Some(message.repeated_finish()?.moment),
            },
            Self::Skipped => Row {
                name: "skipped-by-workers",
                label: "Skipped by workers",
                state: "skipped",
                meaning: "No worker has finished the message, and the workers' new consumer starts after it.",
                moment: |message| Some(message.skipped.as_ref()?.moment),
            },
        }
    }

    /// Returns the count with a name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|count| count.name() == name)
    }

    /// Returns its name in the conditions of lessons, which stays when its label changes.
    pub const fn name(self) -> &'static str {
        self.row().name
    }

    /// Returns its name: "Stored twice".
    pub const fn label(self) -> &'static str {
        self.row().label
    }

    /// Returns what is true of its messages, to follow their number: "stored twice".
    pub const fn state(self) -> &'static str {
        self.row().state
    }

    /// Returns what it counts, in a sentence or two.
    pub const fn meaning(self) -> &'static str {
        self.row().meaning
    }

    /// Returns whether it is zero in a run in which nothing goes wrong.
    pub const fn is_trouble(self) -> bool {
        !matches!(
            self,
            Self::Published | Self::Acknowledged | Self::StillOpen | Self::NoAckRequested
        )
    }

    pub(super) fn moment(self, message: &TrackedMessage) -> Option<HistoryPoint> {
        (self.row().moment)(message)
    }
}
