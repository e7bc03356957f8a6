//! A stream drawn as a bucket or an object store: rows of keys or objects, and the switch to the plain
//! stream.

use windtunnel_query::Entity;

use super::{Cell, Label, Point, Rect};

/// A stream shown as a bucket or an object store.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Card {
    /// A row for each key or object that is shown.
    pub rows: Vec<CardRow>,
    /// The number of keys or objects that have no row: "+12 more keys".
    pub more: Option<Label>,
    /// The words that say how the stream's messages and the rows are related.
    pub headings: Vec<Label>,
    /// The lines between the rows, and above the first.
    pub rules: Vec<[Point; 2]>,
    /// The line from the highlighted message in the stream down to the same message in its key's row.
    pub tie: Option<[Point; 2]>,
}

/// A key with its revisions, or an object with its chunks.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CardRow {
    /// Its whole area.
    pub rect: Rect,
    /// Its labels: name, and value or state.
    pub words: Vec<Label>,
    /// Its revisions or chunks.
    pub cells: Vec<Cell>,
    /// The places of missing chunks.
    pub gaps: Vec<Rect>,
    /// The message that a click beside its cells selects: the newest revision, or the meta message.
    pub meta: Option<Entity>,
    /// The place of a rejected update: a red cross beside the newest cell.
    pub lost: Option<Point>,
    /// Its name and state in words.
    pub a11y: String,
}

/// The switch between a bucket or store and the plain stream it is: two words on a plate.
#[derive(Debug, Clone, PartialEq)]
pub struct ViewSwitch {
    /// The clickable area, in stage coordinates.
    pub rect: Rect,
    /// The words and their positions: "Bucket", "Stream".
    pub words: Vec<Label>,
    /// The half of the plate that belongs to the current view.
    pub on: Rect,
    /// The effect of pressing it: "KV_config: show the plain stream".
    pub a11y: String,
}
