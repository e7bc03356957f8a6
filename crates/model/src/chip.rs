//! A message outside its stream: on its way, or with an app.

use super::geometry::{Label, Point, Rect};
use crate::{Face, Tone};

/// The fill style of a chip.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChipLook {
    /// Pale, like most cells.
    Pale,
    /// Solid: it is the selected message, or the one in the caption.
    Solid,
    /// Hollow with a dashed outline: a chunk that has not arrived.
    Dashed,
}

/// A small plate in the colour of a message.
#[derive(Debug, Clone, PartialEq)]
pub struct Chip {
    /// The plate.
    pub rect: Rect,
    /// The message's number and its subject or key.
    pub label: Option<Label>,
    /// The message's icon.
    pub face: Option<Face>,
    /// The message's colour.
    pub tone: Tone,
    /// Its fill style.
    pub look: ChipLook,
}

impl Chip {
    /// Returns it moved by this much.
    pub fn moved(&self, by: Point) -> Self {
        let label = self.label.as_ref().map(|label| label.moved(by));
        Self { rect: self.rect.moved(by), label, face: self.face.map(|it| it.moved(by)), ..*self }
    }
}
