//! The types that the kernel moves between processes, and the events that a process handles.

use std::fmt::Debug;

use super::{ConnId, Fold, Port, ProcId};

/// The types that a kind of process uses for frames, timers, notes and inputs.
pub trait ProcessTypes: Clone + Debug {
    /// A message on a connection.
    type Frame: Clone + Debug + Fold;
    /// The value a timer carries until it fires.
    type Timer: Clone + Debug + Fold;
    /// An event other than sending and receiving that a process records in the trace, such as a commit or an
    /// election.
    type Note: Clone + Debug + Fold;
    /// A request from outside the simulation.
    type Input: Clone + Debug + Fold;

    /// Returns whether a one-shot fault set for the next matching frame applies to this one.
    fn is_hit_by(frame: &Self::Frame, one_shot: OneShotFault) -> bool {
        let _ = (frame, one_shot);
        false
    }

    /// Returns the size of a frame on the wire, in bytes.
    fn wire_len(frame: &Self::Frame) -> u64;
}

/// The data a process loses when it crashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Loss {
    /// Its memory: the process was killed, its machine keeps running.
    #[default]
    Memory,
    /// Its memory and its whole disk.
    Disk,
    /// Its memory and all that its machine had not flushed to disk yet: the power failed.
    Unsynced,
}

/// A fault that hits only the next matching frame that a process sends or receives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OneShotFault {
    /// The frame is lost. A real network would break the connection with it; this one does not.
    Lose,
    /// The frame is sent twice, as by an application that retries. No network does that by itself.
    Twice,
    /// The sender crashes as soon as it has handled the event that made it send the frame.
    Crash,
}

/// An event that a process handles.
#[derive(Debug, Clone)]
pub enum Stimulus<Frame, Timer, Input> {
    /// A connection is open.
    Opened {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The process at its other end.
        peer: ProcId,
        /// Its purpose.
        port: Port,
        /// True if this process dialled it.
        dialled: bool,
    },
    /// A connection closed, or could not be opened.
    Closed {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The process at its other end.
        peer: ProcId,
        /// Who or what closed it.
        reason: CloseReason,
    },
    /// A frame arrived on a connection.
    Frame {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// One whole protocol operation; frames are never split.
        frame: Frame,
    },
    /// A timer fired.
    Timer(Timer),
    /// A request from outside the simulation.
    Input(Input),
}

/// The [`Stimulus`] of a type of process.
pub type StimulusOf<P> =
    Stimulus<<P as ProcessTypes>::Frame, <P as ProcessTypes>::Timer, <P as ProcessTypes>::Input>;

impl<Frame, Timer, Input> Stimulus<Frame, Timer, Input> {
    /// Converts the timer or the input. Returns `None` if the conversion does.
    pub(crate) fn filter_map<T, I>(
        self,
        timer: fn(Timer) -> Option<T>,
        input: fn(Input) -> Option<I>,
    ) -> Option<Stimulus<Frame, T, I>> {
        Some(match self {
            Self::Opened { conn, peer, port, dialled } => {
                Stimulus::Opened { conn, peer, port, dialled }
            }
            Self::Closed { conn, peer, reason } => Stimulus::Closed { conn, peer, reason },
            Self::Frame { conn, frame } => Stimulus::Frame { conn, frame },
            Self::Timer(it) => Stimulus::Timer(timer(it)?),
            Self::Input(it) => Stimulus::Input(input(it)?),
        })
    }
}

/// The reason why a connection closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CloseReason {
    /// The other process closed it, or died: then its operating system closes it.
    Peer,
    /// The link was cut so that both ends noticed.
    Cut,
    /// No process listens there.
    Refused,
}

impl CloseReason {
    /// Returns the reason in words, for people.
    pub const fn describe(self) -> &'static str {
        match self {
            Self::Peer => "closed by the other side",
            Self::Cut => "the link was cut",
            Self::Refused => "connection refused",
        }
    }
}

/// Whether a process runs, is paused or is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcState {
    /// Running.
    Up,
    /// Frozen: its connections stay open, but it does nothing.
    Paused,
    /// Not running.
    Down,
}

impl ProcState {
    /// Returns its name, in lower case.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Paused => "paused",
            Self::Down => "down",
        }
    }
}
