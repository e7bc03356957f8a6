//! Events for a server: the kernel's stimuli in its own terms.

use crate::kernel::{ConnId, Port, ProcId, Process, Span, Stimulus};

use super::{Condition, Frame, Timer};

/// An event for a server.
#[derive(Debug, Clone)]
pub enum ServerStimulus {
    /// A connection was opened.
    Opened {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The other end.
        peer: ProcId,
        /// The port that was dialled: for clients, for servers of the cluster or for leaves.
        port: Port,
        /// True if this server dialled it.
        dialled: bool,
    },
    /// A connection was closed.
    Closed {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The other end.
        peer: ProcId,
    },
    /// A frame was received.
    Frame {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// One whole protocol operation; frames are never split.
        frame: Frame,
    },
    /// A timer fired.
    Timer(Timer),
    /// The server is to read its configuration file.
    Reload {
        /// The time after which it restarts, if it must for a part of the file.
        restart_in: Option<Span>,
    },
    /// The server is to shut down in an orderly way.
    Stop,
    /// The server is to enter lame duck mode.
    LameDuck,
    /// A condition of its machine, or the bias of its elections, changes.
    Condition(Condition),
}

impl ServerStimulus {
    /// Converts a kernel stimulus; `None` for inputs, which the owner converts.
    pub(crate) fn from_kernel<P: Process<Frame = Frame>>(
        stimulus: Stimulus<P>,
        timer: impl FnOnce(P::Timer) -> Option<Timer>,
    ) -> Option<Self> {
        Some(match stimulus {
            Stimulus::Opened { conn, peer, port, dialled } => {
                Self::Opened { conn, peer, port, dialled }
            }
            Stimulus::Closed { conn, peer, .. } => Self::Closed { conn, peer },
            Stimulus::Frame { conn, frame } => Self::Frame { conn, frame },
            Stimulus::Timer(at) => Self::Timer(timer(at)?),
            Stimulus::Input(_) => return None,
        })
    }
}
