//! A difference between two settled runs, with its weight and its direction.

use windtunnel_engine::world::results::Count;

use super::open_work::Open;

/// The weight of a difference, the gravest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gravity {
    Stopped,
    OpenWork,
    Harm,
    Rejections,
    Wait,
    Minor,
}

/// The way in which the changed run differs from the original.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Better,
    Worse,
    /// Better or worse, depending on what one wants.
    Neither,
}

/// The thing that differs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Aspect {
    Open(Open),
    Count(Count),
    /// The number of messages that workers have done.
    Done,
    /// The longest time until a message was done.
    Wait,
    /// The number of messages that the changed stream has.
    Kept,
    /// The app that has the key for which electors compete.
    Election,
    /// The result of a fetch or another read by hand.
    Read,
    /// The loss of a running majority of a stream's replicas.
    Majority,
    Other,
}

/// A difference between the two runs.
#[derive(Debug)]
pub(super) struct Difference {
    pub(super) gravity: Gravity,
    pub(super) direction: Direction,
    pub(super) aspect: Aspect,
    /// The clause about the changed run: "2 messages are rejected, not 1".
    pub(super) clause: String,
}

impl Direction {
    /// Compares two amounts of something bad.
    pub(super) fn between<T: Ord + Copy>(before: T, after: T) -> Self {
        if after > before { Self::Worse } else { Self::Better }
    }
}

impl Gravity {
    pub(super) const fn for_count(count: Count) -> Self {
        match count {
            Count::Rejected | Count::Unanswered => Self::Rejections,
            Count::DeliveredAgain | Count::StoredAnyway => Self::Minor,
            _ => Self::Harm,
        }
    }
}
