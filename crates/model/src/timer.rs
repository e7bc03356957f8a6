//! Bars that run with the clock: ack waits, expiries, and the work on a task.

use std::ops::Range;

use windtunnel_engine::kernel::Time;
use windtunnel_query::Entity;

use super::geometry::{Label, Rect};

/// The kind of time that a bar measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimerKind {
    /// The time until a message expires.
    Expiry,
    /// The time that is left for an ack.
    AckWait,
    /// An ack wait that an in-progress signal has restarted.
    Refilled,
    /// The time for which a stream remembers a message ID.
    Window,
    /// The time until a publisher gives up waiting for its ack.
    Timeout,
    /// The same time, once the ack is later than usual.
    LateAck,
    /// An ack wait that will expire: the app has crashed, or the message is queued for redelivery.
    Overdue,
    /// The time until a server asks for votes.
    Election,
    /// The work on a task. Unlike the others, this bar grows.
    Work,
}

/// The way in which a timer is drawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimerLook {
    /// A bar.
    Bar,
    /// A bar on a card that slides.
    SlidingBar,
    /// A ring: around a server, or below a token, with which it slides.
    Ring,
}

/// A progress bar: its place, and the span of virtual time that it shows.
#[derive(Debug, Clone, PartialEq)]
pub struct Timer {
    /// The message or app that it belongs to.
    pub owner: Entity,
    /// The kind of time that it measures.
    pub kind: TimerKind,
    /// The way in which it is drawn.
    pub look: TimerLook,
    /// The whole bar, or the box of the ring.
    pub bar: Rect,
    /// Its start and its end.
    pub during: Range<Time>,
    /// The words before the time that is left, such as "again in", if there is room for them.
    pub text: Option<Label>,
}

/// A timer at one moment.
#[derive(Debug, Clone, PartialEq)]
pub struct Countdown {
    /// The message or app that it belongs to.
    pub owner: Entity,
    /// The kind of time that it measures.
    pub kind: TimerKind,
    /// The way in which it is drawn.
    pub look: TimerLook,
    /// The whole bar, or the box of the ring.
    pub bar: Rect,
    /// The part of the bar that is filled, 0 to 1.
    pub filled: f64,
    /// The time that is left, with the words around it.
    pub label: Option<Label>,
}
