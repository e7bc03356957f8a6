//! A stream drawn as a bucket or an object store: rows of keys or objects, expiry bars, and the switch to
//! the plain stream.

use crate::base::entity::Entity;
use windtunnel_engine::kernel::{Span, Time};

use super::{Label, Point, Rect};

/// A stream shown as a bucket or an object store.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Card {
    /// Keys or objects, each in its place.
    pub rows: Vec<CardRow>,
    /// The keys or objects without a row, in words: "+12 more keys".
    pub more: Option<Label>,
}

/// A key with its revisions, or an object with its chunks.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CardRow {
    /// Its labels: name, number of cells left out, value or state.
    pub words: Vec<Label>,
    /// For an object: its meta message, which a click on the labels selects.
    pub meta: Option<Entity>,
    /// The place of a rejected update: a red cross beside the newest cell.
    pub lost: Option<Point>,
    /// The expiry of its newest revision, if it has one.
    pub expiry: Option<Expiry>,
}

/// The expiry of a message: a bar that runs out, with the time left.
#[derive(Debug, Clone, PartialEq)]
pub struct Expiry {
    /// The message that expires.
    pub message: Entity,
    /// The whole bar.
    pub bar: Rect,
    /// The time at which it expires.
    pub at: Time,
    /// Its whole lifetime.
    pub span: Span,
}

/// The switch between a bucket or store and the plain stream it is: two words on a plate.
#[derive(Debug, Clone, PartialEq)]
pub struct ViewSwitch {
    /// The clickable area, in stage coordinates.
    pub rect: Rect,
    /// The words and their positions: "Bucket", "Stream".
    pub words: Vec<Label>,
    /// The highlighted part of the plate.
    pub on: Rect,
    /// The effect of pressing it: "KV_config: show the plain stream".
    pub a11y: String,
}

/// A bar that runs out.
#[derive(Debug, Clone, PartialEq)]
pub struct Countdown {
    /// The message that expires when the bar is empty.
    pub message: Entity,
    /// The whole bar.
    pub bar: Rect,
    /// The part of the bar that is left, 1 to 0.
    pub left: f64,
    /// The time that is left: "12 s".
    pub label: Label,
}
