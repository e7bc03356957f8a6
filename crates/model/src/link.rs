//! Links as they are drawn.

use std::sync::Arc;

use windtunnel_engine::kernel::ProcId;
use windtunnel_query::Entity;
use windtunnel_query::outages::retry::Retry;

use super::geometry::Pill;
use super::path::Path;
use crate::Tone;

/// The kind of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkLineKind {
    /// Between servers of a cluster: a solid line.
    Route,
    /// Between an application and its server: a dashed line.
    Access,
    /// Between a leaf and its hub: a heavier line.
    Leaf,
    /// Between two clusters of a super-cluster: a double line, which stands for all their servers.
    Gateway,
}

/// The state of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkState {
    /// Frames pass in both directions.
    Ok,
    /// Losing packets: dotted.
    Lossy,
    /// Cut, and both ends have noticed: a gap with two ticks.
    Cut,
    /// Nothing passes from the line's start to its end, and neither side notices: a bar with an arrow.
    BlockedForward,
    /// Nothing passes from the line's end to its start.
    BlockedBack,
    /// Nothing passes either way, and neither side notices.
    BlockedBoth,
}

impl LinkState {
    /// Returns the label of a link that does not let all frames pass.
    pub const fn fault_word(self) -> Option<&'static str> {
        match self {
            Self::Ok | Self::Lossy => None,
            Self::Cut => Some("cut"),
            Self::BlockedBoth => Some("blocked"),
            Self::BlockedForward | Self::BlockedBack => Some("one way"),
        }
    }
}

/// The distance from the middle of a band to its label, which leaves room for the sequence of a message.
pub const BAND_CLEARANCE: f64 = 24.0;

/// A link: a curve between two processes, or straight legs between two regions.
#[derive(Debug, Clone, PartialEq)]
pub struct LinkLine {
    /// What a click on it selects.
    pub entity: Entity,
    /// Its kind.
    pub kind: LinkLineKind,
    /// The processes at its ends.
    pub ends: [ProcId; 2],
    /// The other pairs of processes that it stands for, in the same direction as `ends`. All links between
    /// two clusters are drawn as one line.
    pub bundled: Vec<[ProcId; 2]>,
    /// The names of the two ends, as inputs refer to them.
    pub names: [Arc<str>; 2],
    /// Its path, from the first end to the second.
    pub path: Path,
    /// True if it is drawn as a wide, pale band, because the arrow of a mirror or source runs along it.
    pub is_band: bool,
    /// Whether frames pass.
    pub state: LinkState,
    /// True if all servers of a region at one of its ends are down.
    pub has_dark_end: bool,
    /// True if a connection is open on it; a link without one is drawn fainter.
    pub connected: bool,
    /// The next attempt of a link between regions that works, but has no connection yet.
    pub retry: Option<Retry>,
    /// The latency, on a plate at its middle, if there is room or a problem to show.
    pub pill: Option<Pill>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its description in words.
    pub a11y: String,
}

impl LinkLine {
    /// Returns the colour of its label.
    pub const fn tone(&self) -> Tone {
        match (self.state, self.retry) {
            _ if self.has_dark_end => Tone::Fault,
            (LinkState::Ok, None) => Tone::Text,
            (LinkState::Ok, Some(_)) => Tone::Deliver,
            _ => Tone::Fault,
        }
    }

    /// Returns whether frames between two processes go along it from start to end (true) or back (false);
    /// none if they don't use it.
    pub fn carries(&self, from: ProcId, to: ProcId) -> Option<bool> {
        let mut pairs = std::iter::once(&self.ends).chain(&self.bundled);
        let pair = pairs.find(|pair| **pair == [from, to] || **pair == [to, from])?;
        Some(pair[0] == from)
    }
}
