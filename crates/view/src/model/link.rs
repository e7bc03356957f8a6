//! Links as they are drawn: lines with one bend.

use std::sync::Arc;

use crate::base::entity::Entity;
use crate::base::format::px;
use windtunnel_engine::kernel::ProcId;

use super::geometry::{Pill, Point};

/// The kind of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkKind {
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

/// A link: a line with one bend, a quadratic curve.
#[derive(Debug, Clone, PartialEq)]
pub struct LinkLine {
    /// What a click on it selects.
    pub entity: Entity,
    /// Its kind.
    pub kind: LinkKind,
    /// The processes at its ends.
    pub ends: [ProcId; 2],
    /// Further pairs it stands for, each in the same direction: all links between a folded cluster and
    /// another are drawn as one line.
    pub bundled: Vec<[ProcId; 2]>,
    /// Their names in inputs.
    pub names: [Arc<str>; 2],
    /// Its start, in stage coordinates.
    pub from: Point,
    /// The curve's control point.
    pub control: Point,
    /// Its end, in stage coordinates.
    pub to: Point,
    /// Whether frames pass.
    pub state: LinkState,
    /// True if a connection is open on it; a link without one is drawn fainter.
    pub connected: bool,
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
    /// Returns the path for an SVG `d` attribute.
    pub fn path(&self) -> String {
        let a = self.from;
        let c = self.control;
        let b = self.to;
        format!("M{} {}Q{} {} {} {}", px(a.x), px(a.y), px(c.x), px(c.y), px(b.x), px(b.y))
    }

    /// Returns whether frames between two processes go along it from start to end (true) or back (false);
    /// none if they don't use it.
    pub(crate) fn carries(&self, from: ProcId, to: ProcId) -> Option<bool> {
        let mut pairs = std::iter::once(&self.ends).chain(&self.bundled);
        let pair = pairs.find(|pair| **pair == [from, to] || **pair == [to, from])?;
        Some(pair[0] == from)
    }

    /// Returns a point on it, 0 at its start, 1 at its end.
    pub fn point(&self, t: f64) -> Point {
        let u = 1.0 - t;
        let part = |a: f64, c: f64, b: f64| u * u * a + 2.0 * u * t * c + t * t * b;
        let a = self.from;
        let c = self.control;
        let b = self.to;
        Point::new(part(a.x, c.x, b.x), part(a.y, c.y, b.y))
    }

    /// Returns a point at a distance to the side of it.
    pub(crate) fn beside(&self, t: f64, by: f64) -> Point {
        let at = self.point(t);
        let way = self.direction(t);
        // A plate is wider than high: beside a steep line it must keep further away.
        Point::new(at.x + 1.7 * by * way.y, at.y - by * way.x)
    }

    /// Returns its direction at a point, of length 1.
    pub(crate) fn direction(&self, t: f64) -> Point {
        let u = 1.0 - t;
        let part = |a: f64, c: f64, b: f64| u * (c - a) + t * (b - c);
        let a = self.from;
        let c = self.control;
        let b = self.to;
        Point::new(part(a.x, c.x, b.x), part(a.y, c.y, b.y)).unit()
    }
}
