//! The rows of the scoreboard, in their order. Each has a label, a function of one run, and the words for a
//! difference.

use windtunnel_engine::world::results::{Count, HistoryPoint};

use super::reading::{Readings, RowSubject, RowValue};
use super::wording::{Rank, TimeWording, Wording};
use super::{causes, consumers, locks, messages, prevention, reads, times, unfinished};
use crate::settled::SettledRun;

/// The kinds of rows that are shown by different rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    /// Stopped or unfinished work at the end. Shown even if it is equal, unless it is zero.
    Unfinished,
    /// A stream, consumer or app that cannot go on at the end. Shown like [`Self::Unfinished`], and in red.
    Outage,
    /// Lost, missed or repeated work. Shown like [`Self::Unfinished`], and in red.
    Damage,
    /// Shown only if the runs differ.
    Other,
    /// Never shown in the table, whose other rows say the same. A sentence needs the summary.
    Total,
}

/// A row of the scoreboard.
pub(super) struct Row {
    pub(super) group: Group,
    pub(super) label: &'static str,
    pub(super) read: Read,
    /// The value for a subject that only the other run has a reading for.
    pub(super) absent: RowValue,
    /// The importance of a difference. Among rows of one rank, the first counts most.
    pub(super) rank: Rank,
    pub(super) wording: Wording,
    /// For harm, the words that follow "Both can": "store {a message} twice".
    pub(super) risk: &'static str,
    /// Returns the sentence that says why a run has its value, if the record knows.
    pub(super) cause: Cause,
    /// Returns the clause that says what has kept a run from such harm, if the record knows.
    pub(super) prevention: fn(&SettledRun) -> Option<&'static str>,
    /// The event after which the value can be seen, if the end of a run no longer shows it.
    pub(super) event: Option<Event>,
}

/// An event in a run.
#[derive(Clone, Copy)]
pub(super) struct Event {
    /// The words that follow "just after".
    pub(super) words: &'static str,
    /// Returns the moment at which it last happened.
    pub(super) find: fn(&SettledRun) -> Option<HistoryPoint>,
}

type Read = fn(&SettledRun) -> Readings;
type Cause = fn(&SettledRun, &RowSubject) -> Option<String>;

impl Row {
    const fn told(mut self, rank: Rank, wording: Wording) -> Self {
        self.rank = rank;
        self.wording = wording;
        self
    }

    /// Tells the row as a number of messages.
    const fn counting(self, rank: Rank, predicate: &'static str) -> Self {
        self.told(rank, Wording::Count { noun: None, predicate })
    }

    /// Tells the row as a number of other things.
    const fn counting_as(self, rank: Rank, noun: &'static str, predicate: &'static str) -> Self {
        self.told(rank, Wording::Count { noun: Some(noun), predicate })
    }

    const fn risking(mut self, risk: &'static str) -> Self {
        self.risk = risk;
        self
    }

    const fn because(mut self, cause: Cause) -> Self {
        self.cause = cause;
        self
    }

    const fn prevented_by(mut self, prevention: fn(&SettledRun) -> Option<&'static str>) -> Self {
        self.prevention = prevention;
        self
    }

    const fn seen_after(mut self, event: Event) -> Self {
        self.event = Some(event);
        self
    }
}

const fn row(group: Group, label: &'static str, read: Read, absent: RowValue) -> Row {
    let (rank, wording) = (Rank::Detail, Wording::Untold);
    Row {
        group,
        label,
        read,
        absent,
        rank,
        wording,
        risk: "",
        cause: |_, _| None,
        prevention: |_| None,
        event: None,
    }
}

const fn stopped(label: &'static str, read: Read) -> Row {
    row(Group::Unfinished, label, read, RowValue::Flag(false))
}

const fn outage(label: &'static str, read: Read, wording: Wording) -> Row {
    row(Group::Outage, label, read, RowValue::Flag(false)).told(Rank::Stop, wording)
}

const fn open(label: &'static str, read: Read) -> Row {
    row(Group::Unfinished, label, read, RowValue::Count(0))
}

const fn damage(label: &'static str, read: Read) -> Row {
    row(Group::Damage, label, read, RowValue::Count(0))
}

const fn count(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Count(0))
}

const fn flag(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Flag(false))
}

const fn measure(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Missing)
}

const fn time(label: &'static str, read: Read, rank: Rank, words: TimeWording) -> Row {
    measure(label, read).told(rank, Wording::Time(words))
}

/// Returns a row that has the label and the numbers of a count of *Results*.
macro_rules! results {
    (damage, $count:ident) => {
        damage(Count::$count.label(), |run| messages::by_stream(run, Count::$count))
            .because(|run, subject| causes::harm(run, Count::$count, subject))
    };
    ($row:ident, $count:ident) => {
        $row(Count::$count.label(), |run| messages::by_stream(run, Count::$count))
    };
}

/// The labels of the rows for the time without a leader, and for the messages that limits have removed.
pub(super) const WITHOUT_LEADER: &str = "Longest time without a leader";
pub(super) const REMOVED_BY_LIMIT: &str = "Removed by a limit";
/// The label of the row for the time in which publishing is interrupted.
pub(super) const FAILED_PUBLISHES: &str = "Longest time in which publishes failed";
/// The labels of the rows for the messages that each consumer has finished, and for the slowest of them.
pub(super) const FINISHED: &str = "Processed";
pub(super) const UNTIL_DONE: &str = "Longest time until a message was processed";
/// The label of the row for the deliveries that have no ack at the end.
pub(super) const AWAITING_ACK: &str = "Still waiting for an ack at the end";
/// The label of the row for the crashes of workers whose tasks fail.
pub(super) const WORKER_CRASHES: &str = "Worker crashes during a task";
/// The label of the row for the user's requests that have failed.
pub(super) const FAILED_REQUESTS: &str = "Failed requests, apart from publishes";

const GONE: Wording = Wording::Flag {
    clauses: ["{name} still exists at the end", "{name} is gone at the end"],
    instead: ["still existing", "being gone"],
    plates: ["still exists", "gone"],
};
const OUT_OF_SERVICE: Wording = Wording::Flag {
    clauses: ["{name} is working at the end", "{name} is out of service at the end"],
    instead: ["working", "out of service"],
    plates: ["working", "out of service"],
};
const BLOCKED: Wording = Wording::Flag {
    clauses: ["{name} can deliver at the end", "{name} is blocked by missing acks at the end"],
    instead: ["being able to deliver", "being blocked by missing acks"],
    plates: ["not blocked", "blocked"],
};
const STUCK: Wording = Wording::Flag {
    clauses: ["{name} is able to work at the end", "{name} is stuck at the end"],
    instead: ["able to work", "stuck"],
    plates: ["able to work", "stuck"],
};
const MINORITY: Wording = Wording::Flag {
    clauses: ["{name} keeps its majority", "{name} loses its majority for a time"],
    instead: ["keeping it", "losing it for a time"],
    plates: ["keeps its majority", "loses its majority for a time"],
};
const CONFIRMED: Wording = Wording::Achieved {
    predicate: "{is} confirmed to the sender",
    shortfall: messages::unconfirmed,
};
const PROCESSED: Wording =
    Wording::Achieved { predicate: "{is} processed", shortfall: consumers::unprocessed };
const LOCK_LOSS: Wording = Wording::Times {
    clause: "a lock is lost unnoticed",
    never: "no lock is lost unnoticed",
    plate: "lock lost unnoticed",
};
pub(super) const LOCK_EXPIRY: Wording = Wording::Times {
    clause: "a running holder loses its lock",
    never: "no running holder loses its lock",
    plate: "lock lost",
};
const CRASHES: Wording = Wording::Times {
    clause: "a worker crashes during a task",
    never: "no worker crashes during a task",
    plate: "a worker crashes",
};
const NO_LEADER: TimeWording = TimeWording {
    clause: "{name} has no working leader",
    preposition: "for",
    never: "no stream is ever without a leader",
    plate: "without a leader",
    beginning: "their longest outage began",
};
const INTERRUPTION: TimeWording = TimeWording {
    clause: "publishing is interrupted",
    preposition: "for",
    never: "publishing is never interrupted",
    plate: "interrupted",
    beginning: "their longest interruption began",
};
const WAIT: TimeWording = TimeWording {
    clause: "the slowest {message} is processed",
    preposition: "after",
    never: "",
    plate: "processed",
    beginning: "the slowest message was published",
};
const GIVING_UP: TimeWording = TimeWording {
    clause: "the consumer gives up",
    preposition: "after",
    never: "",
    plate: "given up",
    beginning: "the message was published",
};
const LATENCY: TimeWording = TimeWording {
    clause: "a typical publish is confirmed",
    preposition: "after",
    never: "",
    plate: "confirmed",
    beginning: "",
};
const TAKEOVER: TimeWording = TimeWording {
    clause: "another app takes over the lock",
    preposition: "after",
    never: "no other app has taken over the lock by the end",
    plate: "taken over",
    beginning: "the first owner's last renewal",
};
const ANSWER: Wording = Wording::Value("{name} returns {}");

/// All rows.
pub(super) static ROWS: &[Row] = &[
    // What is stopped or unfinished at the end.
    stopped("Program still running, so counts can change", unfinished::programs),
    outage("Stream gone with its servers at the end", unfinished::gone_streams, GONE)
        .risking("lose all of {name}")
        .because(causes::gone),
    outage("Stream stopped at the end", unfinished::streams, OUT_OF_SERVICE)
        .risking("end with {name} out of service")
        .because(|run, subject| causes::stopped_stream(&run.world, subject)),
    outage("Consumer stopped at the end", unfinished::consumers, OUT_OF_SERVICE)
        .risking("end with {name} out of service"),
    stopped("Blocked by max ack pending at the end", unfinished::blocked_consumers)
        .told(Rank::Work, BLOCKED),
    outage("App stuck at the end", unfinished::apps, STUCK).risking("end with {name} stuck"),
    stopped("Still trying to publish at the end", unfinished::publishers),
    stopped("Still busy when the run was cut off", unfinished::run),
    results!(open, Unreachable).counting(Rank::Delay, "{is} out of reach at the end"),
    results!(open, StillOpen).counting(Rank::Delay, "{is} still being published at the end"),
    open("Still being redelivered at the end", unfinished::redeliveries)
        .counting(Rank::Work, "keep{s} coming back")
        .because(causes::attempts),
    open(AWAITING_ACK, unfinished::acks)
        .counting(Rank::Delay, "{is} still unfinished at the end")
        .because(causes::long_ack_wait),
    open("Not yet delivered at the end", unfinished::backlog)
        .counting(Rank::Delay, "{is} still undelivered at the end"),
    open("Not yet copied at the end", unfinished::copies)
        .counting(Rank::Delay, "{is} still to be copied at the end")
        .because(causes::unreachable_origin),
    // Damage.
    results!(damage, Lost)
        .counting(Rank::Loss, "{is} lost")
        .risking("lose {a message}")
        .because(causes::loss)
        .prevented_by(prevention::kept_by_majority),
    results!(damage, LostButCopied)
        .counting(Rank::Loss, "survive{s} only in a copy")
        .risking("keep {a message} only in a copy"),
    results!(damage, DroppedAsDuplicate)
        .counting(Rank::Loss, "{is} confirmed but not stored")
        .risking("confirm {a message} without storing it"),
    results!(damage, RemovedUnread)
        .counting(Rank::Loss, "{is} removed before being read{by}")
        .risking("remove {a message} before it is read")
        .because(causes::removed_unread)
        .seen_after(Event { words: "a removal", find: messages::last_unread_of_deleted_consumer }),
    results!(damage, Undone)
        .counting(Rank::Loss, "{is} removed before being processed")
        .risking("remove {a message} before it is processed")
        .because(causes::removed_undone),
    // The results count such a message only if its stream removes it.
    row(Group::Total, "Acknowledged by mistake", consumers::acked_by_mistake, RowValue::Count(0))
        .counting(Rank::Loss, "{is} acknowledged by mistake and never processed")
        .risking("leave {a message} unprocessed after an ack that was meant for another"),
    results!(damage, Missed)
        .counting(Rank::Loss, "{is} missing from a copy")
        .risking("leave {a message} out of a copy"),
    results!(damage, DoneTwice)
        .counting(Rank::Duplicate, "{is} processed {twice}")
        .risking("process {a message} twice")
        .because(causes::done_twice)
        .prevented_by(prevention::delivered_once),
    results!(damage, StoredTwice)
        .counting(Rank::Duplicate, "{is} stored {twice}")
        .risking("store {a message} twice")
        .because(causes::retry)
        .prevented_by(prevention::stored_once),
    results!(damage, GivenUp).counting(Rank::Loss, "{is} given up").risking("give {a message} up"),
    results!(damage, LostUpdates)
        .counting_as(Rank::Loss, "update", "{is} overwritten unseen")
        .risking("overwrite an update unseen"),
    results!(damage, LeftBehind)
        .counting(Rank::Loss, "{is} left behind by the failover")
        .risking("leave {a message} behind in the failover"),
    results!(damage, Repeated)
        .counting(Rank::Duplicate, "{is} processed again")
        .risking("process {a message} again"),
    results!(damage, Diverged)
        .counting_as(Rank::Duplicate, "sequence number", "{is} given to two messages")
        .risking("give one sequence number to two messages"),
    results!(damage, Skipped)
        .counting(Rank::Loss, "{is} skipped by the workers")
        .risking("skip {a message}"),
    damage("Orphaned chunks", messages::orphaned_chunks)
        .counting_as(Rank::Duplicate, "chunk", "{is} left over from a broken upload")
        .risking("leave chunks of a broken upload behind")
        .because(|_, _| Some("No object's metadata refers to these chunks.".to_owned()))
        .prevented_by(prevention::complete_uploads),
    damage("Undetected lock loss", |run| locks::losses_by_app(run, false))
        .told(Rank::Duplicate, LOCK_LOSS)
        .risking("lose a lock unnoticed")
        .because(causes::unnoticed_lock_loss)
        .seen_after(Event { words: "the lock was lost", find: |run| locks::last_loss(run, false) }),
    damage("Lock expired while its holder ran", |run| locks::losses_by_app(run, true))
        .told(Rank::Duplicate, LOCK_EXPIRY)
        .risking("take the lock from a running holder")
        .because(|_, _| Some("Its renewals fail for so long that the key expires.".to_owned()))
        .seen_after(Event { words: "the lock expired", find: |run| locks::last_loss(run, true) }),
    // What became of the messages.
    results!(count, Acknowledged).told(Rank::Work, CONFIRMED).because(causes::unconfirmed),
    results!(count, Rejected)
        // A sender may try one message several times.
        .counting_as(Rank::Rejection, "write", "{is} rejected")
        .because(causes::rejection)
        .seen_after(Event { words: "a rejection", find: messages::last_rejection }),
    count(Count::Unanswered.label(), messages::unanswered)
        .counting(Rank::Outage, "{is} left unanswered")
        .because(causes::no_answer),
    results!(count, NoAckRequested).counting(Rank::Detail, "{is} sent without asking for an ack"),
    count("Never sent (publisher blocked or gave up)", messages::never_sent)
        .counting(Rank::Detail, "{is} held back by the sender"),
    // It comes first, because the next row alone would read like a loss.
    row(
        Group::Total,
        "Removed by a limit when done",
        messages::removed_when_done,
        RowValue::Count(0),
    )
    .counting_as(Rank::Detail, "message", "{is} processed and later removed by a limit"),
    count(REMOVED_BY_LIMIT, messages::removed_by_limit)
        // Both copies of an order that is stored twice count.
        .counting_as(Rank::Detail, "message", "{is} removed by a limit"),
    measure("Stored at the end", messages::held)
        .told(Rank::Detail, Wording::Value("{name} holds {} at the end"))
        .because(causes::retention),
    // What the consumers did.
    measure(FINISHED, consumers::done).told(Rank::Answer, Wording::Value("{name} finishes {}")),
    row(Group::Total, "Processed by any consumer", consumers::done_by_any, RowValue::Count(0))
        .told(Rank::Work, PROCESSED),
    measure(Count::DeliveredAgain.label(), consumers::redelivered)
        .counting(Rank::Detail, "{is} delivered again")
        .because(causes::attempts),
    measure("Terminated", consumers::terminated)
        .counting(Rank::Work, "{is} dropped by a worker")
        .because(|_, _| {
            Some("After a term, the consumer never delivers a message again.".to_owned())
        }),
    count(WORKER_CRASHES, consumers::crashes).told(Rank::Outage, CRASHES).because(causes::attempts),
    // Times.
    time(WITHOUT_LEADER, times::without_leader, Rank::Delay, NO_LEADER)
        .because(causes::later_outage),
    time(FAILED_PUBLISHES, times::failed_publishes, Rank::Outage, INTERRUPTION)
        .because(causes::timeout),
    row(Group::Total, "Interrupted publishers", times::interrupted_apps, RowValue::Missing)
        .told(Rank::Outage, Wording::Value("publishing fails for {}"))
        .seen_after(Event { words: "a publish that fails", find: times::first_failed_publish }),
    flag("Too few running replicas at some point", times::without_majority)
        .told(Rank::Outage, MINORITY)
        .seen_after(Event { words: "the outage began", find: times::longest_leader_loss }),
    time(UNTIL_DONE, times::until_done, Rank::Delay, WAIT).because(causes::repetition),
    time("Longest time to reach max deliver", times::until_given_up, Rank::Delay, GIVING_UP)
        .because(causes::attempts),
    time("Typical publish latency", times::usual_publish, Rank::Delay, LATENCY),
    // Answers to reads, and who won a race.
    count(FAILED_REQUESTS, reads::failures)
        .counting_as(Rank::Work, "request", "fail{s}")
        .because(causes::failed_request)
        .seen_after(Event { words: "a request has failed", find: reads::last_failure }),
    measure("Fetched", reads::fetches).told(Rank::Answer, ANSWER),
    measure("Read", reads::gets).told(Rank::Answer, ANSWER),
    measure("History", reads::histories).told(Rank::Answer, ANSWER),
    measure("First to get the lock", locks::first_owners)
        .told(Rank::Outage, Wording::Value("{} gets the lock first")),
    measure("Last to hold the lock", locks::last_owners)
        .told(Rank::Answer, Wording::Value("{} is the last to hold the lock")),
    time("Time from the last renewal to a takeover", locks::takeovers, Rank::Delay, TAKEOVER)
        .because(causes::takeover),
];
