//! Streams as they are drawn: rows of cells.

use crate::base::entity::Entity;
use crate::base::palette::Token;
use windtunnel_engine::kernel::ProcId;

use super::card::{Card, ViewSwitch};
use super::consumer::ConsumerMark;

use super::geometry::{Label, Pill, Rect};

/// The contents of a cell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CellKind {
    /// A stored message.
    Live,
    /// A message that was stored since the last flush, and is on no disk yet: pale, with a solid outline.
    Unflushed,
    /// A message that is no longer in the stream it was copied from: with a corner cut off.
    Retained,
    /// A removed message: a gap.
    Gap,
    /// A message that is only in the log of a server so far: hollow, with a dashed outline.
    Appended,
    /// A lost message that an app got an ack for: a dashed outline, struck out.
    Lost,
    /// A delete marker: hollow.
    Tombstone,
    /// An earlier value of a key: paler.
    Old,
    /// A chunk that no object owns: hollow, hatched.
    Orphan,
    /// A message that some server cannot read on its disk: with a crack.
    Damaged,
}

/// A cell of a tape.
#[derive(Debug, Clone, PartialEq)]
pub struct Cell {
    /// What a click on it selects.
    pub entity: Entity,
    /// The stream sequence.
    pub seq: u64,
    /// The cell, corner radius 3.
    pub rect: Rect,
    /// Its contents.
    pub kind: CellKind,
    /// The number on it, on a live cell in [`Token::OnMark`].
    pub label: Label,
    /// Its subject and its payload, if there is room for them.
    pub content: Vec<Label>,
    /// A note on the message: "same as #3", "delivered 4×".
    pub note: Option<Label>,
    /// True if a promoted mirror and its former origin have different messages under its sequence: it has
    /// the sign ≠ on a corner.
    pub differs: bool,
    /// True if it is a copy of the message that the user looks at: it has a ring.
    pub is_lit: bool,
    /// The message's subject; empty for a gap.
    pub subject: String,
    /// Its tint, by subject.
    pub tone: Token,
    /// True if it is selected.
    pub selected: bool,
    /// Its description in words: "6, orders.new, 12 bytes".
    pub a11y: String,
}

/// A stream: a row of numbered cells, oldest left.
#[derive(Debug, Clone, PartialEq)]
pub struct Tape {
    /// What a click on it selects.
    pub entity: Entity,
    /// The row, corner radius 5.
    pub rect: Rect,
    /// Its name, above.
    pub name: Label,
    /// Its properties, above at the right: "limits · R3 · orders.>".
    pub kind: Option<Label>,
    /// The colour of its outline.
    pub tone: Token,
    /// True if only servers that are down have it: its cells are hollow.
    pub dark: bool,
    /// The newest cells that fit.
    pub cells: Vec<Cell>,
    /// The part of its row that is filled, if it has a limit of messages or bytes.
    pub level: Option<Rect>,
    /// The state of its mirror or sources, if it has any.
    pub badge: Option<Pill>,
    /// The ranges of sequences that have no cells: "1–12".
    pub older: Vec<Label>,
    /// A text after the cells, if the last ones are lost or only in memory and there is room.
    pub remark: Option<Label>,
    /// The rows of a stream that is shown as a bucket or an object store. The cells are in them.
    pub card: Option<Card>,
    /// The switch between that view and the plain stream, if it is a bucket or an object store.
    pub switch: Option<ViewSwitch>,
    /// If it has shrunk to a line: the words in that, on its state and on its keys or objects.
    pub line: Option<Vec<Label>>,
    /// The subjects that it stores.
    pub subjects: Vec<String>,
    /// The first sequence in the stream.
    pub first_seq: u64,
    /// The last sequence.
    pub last_seq: u64,
    /// The number of messages in it.
    pub messages: u64,
    /// The server that leads the stream, if any does.
    pub leader: Option<ProcId>,
    /// Its consumers, at their positions on the tape.
    pub consumers: Vec<ConsumerMark>,
    /// For an object store that takes files: its text while files are dragged over the page.
    pub takes: Option<Pill>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its name and state in words.
    pub a11y: String,
}

impl Tape {
    /// Returns the box around it and its name.
    pub fn with_name(&self) -> Rect {
        self.rect.union(&self.name.rect())
    }

    /// Returns whether only servers that are down have a cell's message. None has a removed or lost one.
    pub const fn is_unreachable(&self, cell: &Cell) -> bool {
        self.dark && !matches!(cell.kind, CellKind::Gap | CellKind::Lost)
    }
}
