//! The scales at which a row shows its messages, and the bars that stand for many of them.

use std::ops::RangeInclusive;

use windtunnel_engine::world::results::Count;

use super::cell::{Cell, CellKind};
use super::geometry::{Label, Rect};
use crate::Tone;

/// The size of the messages in a row, the largest first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scale {
    /// Each has its subject or payload, as far as there is room.
    #[default]
    Cards,
    /// Each has its icon and its number.
    Tokens,
    /// Each has only its number.
    SlimTokens,
    /// Each is a stroke.
    Ticks,
    /// Neighbours in the same state are one bar. A higher level has more messages to a pixel.
    Bars(u8),
}

impl Scale {
    /// Returns whether every message is a token.
    pub const fn has_tokens(self) -> bool {
        matches!(self, Self::Tokens | Self::SlimTokens)
    }

    /// Returns whether only a few messages have a number.
    pub const fn is_coarse(self) -> bool {
        matches!(self, Self::Ticks | Self::Bars(_))
    }
}

/// Neighbouring sequences in the same state. Its length counts them, unless it is a gap.
#[derive(Debug, Clone, PartialEq)]
pub struct Bar {
    /// Its stream sequences. At its end, it may cover a few in another state: less than a stroke's width.
    pub seqs: RangeInclusive<u64>,
    /// Its box.
    pub rect: Rect,
    /// The state of its messages.
    pub kind: CellKind,
    /// True if `kind` and `harm` are true of all its messages.
    pub is_uniform: bool,
    /// Their worst harm.
    pub harm: Option<Count>,
    /// Their colour.
    pub tone: Tone,
    /// The number of its last message, or its state in words.
    pub label: Option<Label>,
}

impl Bar {
    /// Returns whether it stands for messages whose harm is that they are gone.
    pub const fn is_gone_by_harm(&self) -> bool {
        !self.kind.is_held() && matches!(self.harm, Some(harm) if Cell::means_gone(harm))
    }
}
