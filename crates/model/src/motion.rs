//! The moving parts of the picture.

use windtunnel_engine::kernel::{EventId, ProcId};

use super::chip::Chip;
use super::geometry::{Pill, Point, Rect};
use super::path::Path;
use super::timer::Countdown;
use crate::Tone;
use crate::traffic_class::Class;

/// The moving parts over the topology.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Motion {
    /// Frames in flight, the most interesting last, so that they are drawn on top.
    pub packets: Vec<Packet>,
    /// Marks of recent arrivals and other events.
    pub pulses: Vec<Pulse>,
    /// Ack waits, expiries and work, with the time left.
    pub countdowns: Vec<Countdown>,
}

/// A frame in flight.
#[derive(Debug, Clone, PartialEq)]
pub struct Packet {
    /// The event of its sending.
    pub sent: EventId,
    /// Its class of traffic.
    pub class: Class,
    /// True if it is delivered like a message, but answers a request: a direct get, or a pull that has ended.
    pub is_reply: bool,
    /// What it says, if the frames of its class can say different things.
    pub meaning: Option<PacketMeaning>,
    /// The colour of its message, or else of its class.
    pub tone: Tone,
    /// Its centre, in stage coordinates.
    pub at: Point,
    /// Its direction, of length 1.
    pub heading: Point,
    /// Its former positions, newest first: a tail of dots that shrink and fade.
    pub trail: Vec<Point>,
    /// The fraction of its path that it has covered, 0 to 1.
    pub progress: f64,
    /// The chip of its message, if the packet is drawn as a chip and not as a symbol.
    pub chip: Option<Chip>,
    /// The arrows along which its chip travels. They take its colour while it is in flight.
    pub arrows: Vec<Path>,
    /// Subject and sequence, if there is room.
    pub tag: Option<Pill>,
    /// True if it is held back by a blocked link.
    pub held: bool,
    /// The sender.
    pub from: ProcId,
    /// The receiver.
    pub to: ProcId,
    /// True if it is selected or under the pointer.
    pub highlighted: bool,
}

/// What an ack, a rejection or a Raft message says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PacketMeaning {
    /// A stream has accepted a publish.
    Accepted,
    /// A stream has recognised a publish by its ID.
    Duplicate,
    /// A stream has rejected a publish.
    Rejected,
    /// An app acknowledges a delivery.
    Ack,
    /// An app asks for a redelivery.
    Nak,
    /// An app wants no further delivery of a message.
    Term,
    /// An app is still working on a message.
    InProgress,
    /// A candidate asks for a vote.
    VoteRequest,
    /// A server votes for a candidate.
    VoteGranted,
    /// A server does not vote for a candidate.
    VoteDenied,
    /// A server has refused a leader's entries or heartbeat.
    AppendRefused,
}

impl Packet {
    /// Returns the class whose words describe it.
    pub const fn described_as(&self) -> Class {
        if self.is_reply { Class::ControlReply } else { self.class }
    }
}

/// The mark of a recent event: a ring that widens and fades.
#[derive(Debug, Clone, PartialEq)]
pub struct Pulse {
    /// The event: an arrival, a loss, or an event at a process.
    pub event: EventId,
    /// The centre, in stage coordinates.
    pub at: Point,
    /// The radius it starts with.
    pub radius: f64,
    /// The card that it surrounds, if the event happened at an application.
    pub pill: Option<Rect>,
    /// Its colour.
    pub tone: Tone,
    /// Its age, 0 (new) to 1 (gone).
    pub age: f64,
}
