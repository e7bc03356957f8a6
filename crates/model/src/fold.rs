//! The parts of a region's panel: the button that folds it, its health, and its counts of apps and harm.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::results::Count;
use windtunnel_query::Entity;

use super::geometry::{Pill, Rect};

/// The button that folds or unfolds a cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct FoldButton {
    /// The clickable area, in stage coordinates.
    pub rect: Rect,
    /// True if its servers are a compact row.
    pub folded: bool,
    /// The cluster and the effect of pressing, in words.
    pub a11y: String,
}

/// The health of a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Health {
    /// All servers run, all streams have a leader, and every mirror and source has contact with its origin: a
    /// disc.
    Well,
    /// A server is not running, a stream has no leader, or an origin is out of reach: a triangle.
    Ailing,
    /// No server runs: a cross.
    Dark,
}

/// The count of a region's apps for which there is no room for a card.
#[derive(Debug, Clone, PartialEq)]
pub struct AppCount {
    /// Their number: "+3 apps".
    pub pill: Pill,
    /// The apps that it stands for.
    pub apps: Vec<ProcId>,
}

/// The number of messages with one kind of harm in a stream, or in several. A click lists them.
#[derive(Debug, Clone, PartialEq)]
pub struct HarmBadge {
    /// The kind of harm.
    pub count: Count,
    /// The number of messages.
    pub messages: u64,
    /// The first of its streams, if they are not shown. A click then selects it instead, which shows it.
    pub hidden_stream: Option<Entity>,
    /// The red plate: "2 removed unread".
    pub pill: Pill,
    /// Its full text. If the region has several streams, that names the harmed one: "ORDERS: 2 lost".
    pub text: String,
    /// The region, the text and the effect of pressing, in words.
    pub a11y: String,
}
