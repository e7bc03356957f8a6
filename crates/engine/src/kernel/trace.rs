//! The trace: everything that happens, in order, each event with its time, place and cause.
//!
//! It is append-only, but can forget its oldest events. Cloning it is cheap whatever its length: full chunks
//! are shared, only the last, unfinished one is copied.

use std::sync::Arc;

use super::{
    CloseReason, ConnId, Digest, EventId, Fold, LinkSpec, Loss, OneShotFault, Port, ProcId,
    ProcessTypes, Time,
};

/// The number of events in a chunk. Small, because the unfinished chunk is what a clone copies.
const CHUNK_LEN: usize = 128;
/// The maximum length of a chain of causes at one virtual time. A longer chain counts as an endless loop.
const MAX_CAUSE_CHAIN: u32 = 10_000;

/// An event of the trace.
#[derive(Debug, Clone)]
pub struct Event<P: ProcessTypes> {
    /// Its number.
    pub id: EventId,
    /// The time.
    pub at: Time,
    /// The process it happened to. For events of a link, the process at its first end.
    pub place: ProcId,
    /// The event that caused this one; none for what comes from outside.
    pub cause: Option<EventId>,
    /// The kind, with its details.
    pub kind: EventKind<P>,
    /// The length of the chain of causes that led to it at the same virtual time. Counted only once that
    /// time has so many events that the chain can be too long.
    chain_len: u32,
}

/// What happened in an event, with its details.
#[derive(Debug, Clone)]
pub enum EventKind<P: ProcessTypes> {
    /// The process started, or started again.
    Started,
    /// The process began to open a connection.
    Dialled {
        /// The connection that is being opened.
        conn: ConnId,
        /// The process it dials.
        to: ProcId,
        /// Its purpose.
        port: Port,
    },
    /// A connection is open, as seen by this process.
    Opened {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The other end.
        peer: ProcId,
    },
    /// A connection closed, as seen by this process.
    Closed {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The other end.
        peer: ProcId,
        /// Who or what closed it.
        reason: CloseReason,
    },
    /// A frame was sent.
    Sent {
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The receiver.
        to: ProcId,
        /// One whole protocol operation; frames are never split.
        frame: P::Frame,
        /// The time when it will arrive unless something happens first. [`Time::MAX`] while the link is
        /// blocked.
        arrives: Time,
    },
    /// A frame arrived.
    Arrived {
        /// The event of its sending, which has the frame.
        sent: EventId,
        /// Identifies the connection at both of its ends.
        conn: ConnId,
        /// The sender.
        from: ProcId,
    },
    /// A frame will never arrive.
    Dropped {
        /// The event of its sending.
        sent: EventId,
        /// Why it never arrived.
        reason: DropReason,
    },
    /// A packet of a frame was lost and is sent again: the frame, and all behind it, arrive later.
    Retransmitted {
        /// The event of its sending.
        sent: EventId,
        /// The number of times it was lost.
        times: u32,
    },
    /// A timer fired.
    Timer(P::Timer),
    /// The process got an input from outside the simulation.
    Input(P::Input),
    /// The process crashed or exited.
    Crashed {
        /// The data it lost.
        loss: Loss,
    },
    /// The process was removed for good.
    Removed,
    /// The process was frozen: it keeps its connections but does nothing.
    Paused,
    /// The process was resumed.
    Resumed,
    /// A link was cut, so that both ends noticed.
    LinkCut {
        /// The process at the other end.
        peer: ProcId,
    },
    /// A link was blocked in the direction from `place` to `peer`: nothing passes, and no process is told.
    LinkBlocked {
        /// The process at the other end.
        peer: ProcId,
    },
    /// A link works again in both directions.
    LinkHealed {
        /// The process at the other end.
        peer: ProcId,
    },
    /// The properties of a link changed.
    LinkChanged {
        /// The process at the other end.
        peer: ProcId,
        /// The new properties.
        spec: LinkSpec,
    },
    /// A one-shot fault was set for the next matching frame that the process sends or receives.
    OneShotSet {
        /// The one-shot fault.
        one_shot: OneShotFault,
    },
    /// The process's one-shot faults were removed.
    OneShotsCleared,
    /// An endless loop of events at one virtual time was detected at this process, so the clock is advanced.
    Endless,
    /// An event that the process itself recorded.
    Note(P::Note),
}

/// The reason why a frame never arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DropReason {
    /// Its link was cut while it was in flight.
    LinkCut,
    /// The receiver is down, or has closed the connection.
    PeerGone,
    /// A one-shot fault was set for it.
    OneShotFault,
}

/// The events so far.
#[derive(Debug, Clone)]
pub struct Trace<P: ProcessTypes> {
    full_chunks: Arc<Vec<Arc<Vec<Event<P>>>>>,
    tail: Vec<Event<P>>,
    /// The number of events dropped at the front; always a multiple of [`CHUNK_LEN`].
    forgotten: u64,
    /// The approximate number of latest events to keep; `None` for no limit.
    keep: Option<usize>,
    /// The number of events at the last call of [`Self::forget`].
    mark: u64,
    digest: Digest,
    /// The time of the last event.
    moment: Time,
    /// The number of the first event at that time.
    first_of_moment: u64,
    /// The event at which a chain within this moment became too long, if one did.
    endless: Option<(ProcId, EventId)>,
}

impl<P: ProcessTypes> Trace<P> {
    /// Creates an empty trace. With `keep`, only about that many of the last events are kept.
    pub(super) fn new(seed: u64, keep: Option<usize>) -> Self {
        Self {
            full_chunks: Arc::default(),
            tail: Vec::with_capacity(CHUNK_LEN),
            forgotten: 0,
            keep,
            mark: 0,
            digest: Digest::new(seed),
            moment: Time::ZERO,
            first_of_moment: 0,
            endless: None,
        }
    }

    /// Returns the number of events that happened, including those no longer kept.
    pub fn len(&self) -> u64 {
        self.forgotten + (self.full_chunks.len() * CHUNK_LEN + self.tail.len()) as u64
    }

    /// Returns whether nothing happened yet.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the number of the first event that is still kept.
    pub fn first(&self) -> EventId {
        EventId(self.forgotten)
    }

    /// Returns the event of this number, if it happened and is still kept.
    pub fn get(&self, id: EventId) -> Option<&Event<P>> {
        let index = usize::try_from(id.0.checked_sub(self.forgotten)?).ok()?;
        match self.full_chunks.get(index / CHUNK_LEN) {
            Some(chunk) => chunk.get(index % CHUNK_LEN),
            None => self.tail.get(index.checked_sub(self.full_chunks.len() * CHUNK_LEN)?),
        }
    }

    /// Returns the events from this number on, in order.
    pub fn since(&self, id: EventId) -> impl DoubleEndedIterator<Item = &Event<P>> + use<'_, P> {
        (id.0.max(self.forgotten)..self.len()).filter_map(|n| self.get(EventId(n)))
    }

    /// Returns all events that are still kept, in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Event<P>> + use<'_, P> {
        self.since(EventId(0))
    }

    /// Returns the chain of causes from this event back to an input, a start or a fault, this one first.
    pub fn causes(&self, id: EventId) -> impl Iterator<Item = &Event<P>> {
        std::iter::successors(self.get(id), |event| self.get(event.cause?))
    }

    /// Returns the digest of all events so far.
    pub fn digest(&self) -> u64 {
        self.digest.value()
    }

    /// Takes the event at which an endless loop was found at this moment, if there is one.
    pub(super) fn take_endless(&mut self) -> Option<(ProcId, EventId)> {
        self.endless.take()
    }

    /// Drops the events before the previous call, but keeps `needed` and all later ones.
    pub(super) fn forget(&mut self, needed: Option<EventId>) {
        let len = self.len();
        // The search for endless loops reads the events of this moment.
        let end = std::mem::replace(&mut self.mark, len).min(self.first_of_moment);
        let end = needed.map_or(end, |needed| end.min(needed.0));
        let chunks = (end.saturating_sub(self.forgotten) / CHUNK_LEN as u64) as usize;
        self.full_chunks = Arc::new(self.full_chunks[chunks..].to_vec());
        self.forgotten += (chunks * CHUNK_LEN) as u64;
    }

    pub(super) fn push(
        &mut self,
        at: Time,
        place: ProcId,
        cause: Option<EventId>,
        kind: EventKind<P>,
    ) -> EventId {
        let id = EventId(self.len());
        self.digest.word(at.0);
        self.digest.word(u64::from(place.0) << 32 ^ cause.map_or(u64::MAX, |cause| cause.0));
        kind.fold(&mut self.digest);
        if at != self.moment {
            self.moment = at;
            self.first_of_moment = id.0;
            self.endless = None;
        }
        let mut chain_len = 0;
        if id.0 - self.first_of_moment > u64::from(MAX_CAUSE_CHAIN) {
            let parent = cause.and_then(|cause| self.get(cause)).filter(|parent| parent.at == at);
            chain_len = parent.map_or(0, |parent| parent.chain_len.saturating_add(1));
            if chain_len > MAX_CAUSE_CHAIN && self.endless.is_none() {
                self.endless = Some((place, id));
            }
        }
        self.tail.push(Event { id, at, place, cause, kind, chain_len });
        if self.tail.len() == CHUNK_LEN {
            let chunk = std::mem::replace(&mut self.tail, Vec::with_capacity(CHUNK_LEN));
            let full_chunks = Arc::make_mut(&mut self.full_chunks);
            full_chunks.push(Arc::new(chunk));
            if self.keep.is_some_and(|keep| full_chunks.len() * CHUNK_LEN > keep.saturating_mul(2))
            {
                let dropped_chunks = full_chunks.len() / 2;
                full_chunks.drain(..dropped_chunks);
                self.forgotten += (dropped_chunks * CHUNK_LEN) as u64;
            }
        }
        id
    }
}

impl<P: ProcessTypes> Fold for EventKind<P> {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Dialled { conn, to, port } => {
                digest.word(conn.0);
                digest.word(u64::from(to.0) << 16 ^ u64::from(port.0));
            }
            Self::Opened { conn, .. } => digest.word(conn.0),
            Self::Closed { conn, reason, .. } => {
                digest.variant(reason);
                digest.word(conn.0);
            }
            Self::Sent { conn, frame, arrives, .. } => {
                digest.word(conn.0);
                digest.word(arrives.0);
                frame.fold(digest);
            }
            Self::Arrived { sent, .. } => digest.word(sent.0),
            Self::Dropped { sent, reason } => {
                digest.word(sent.0);
                digest.variant(reason);
            }
            Self::Retransmitted { sent, times } => {
                digest.word(sent.0);
                digest.word(u64::from(*times));
            }
            Self::Timer(timer) => timer.fold(digest),
            Self::Input(input) => input.fold(digest),
            Self::Crashed { loss } => digest.variant(loss),
            Self::LinkCut { peer } | Self::LinkBlocked { peer } | Self::LinkHealed { peer } => {
                digest.word(u64::from(peer.0));
            }
            Self::LinkChanged { peer, spec } => {
                digest.word(u64::from(peer.0));
                spec.fold(digest);
            }
            Self::OneShotSet { one_shot } => digest.variant(one_shot),
            Self::Note(note) => note.fold(digest),
            Self::Started
            | Self::Removed
            | Self::Paused
            | Self::Resumed
            | Self::OneShotsCleared
            | Self::Endless => {}
        }
    }
}
