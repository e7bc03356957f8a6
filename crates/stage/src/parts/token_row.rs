//! Messages as tokens: each has its icon above its number. If a file asks for tokens, the next one always
//! lands in the last column of its row, and the others move left for it, so that the arrows into a stream
//! keep their places.
//!
//! A lesson or talk has few messages and speaks about each. There, tokens fill their row from the left.

use windtunnel_lesson::Motif;
use windtunnel_model::{Anchor, Chip, ChipLook, Face, Label, Point, Rect, TextStyle, Tone};

use super::context::{Paint, StreamPlace};
use super::pieces::{CELL_GAP, older_width};
use crate::layout::labels::centred;
use crate::layout::{Layout, MAX_TOKEN_PITCH, Slots};

/// The least distance between two tokens: as a rule, and if a whole stream then fits.
const MIN_PITCH: f64 = 34.0;
const MIN_PITCH_WHEN_FULL: f64 = 22.0;
/// The distance between two tokens that have an ID below them.
const PITCH_WITH_IDS: f64 = 80.0;
/// The columns that a full stream needs beyond its messages: for a removed one, and the next.
const EXTRA_COLUMNS: f64 = 2.0;
/// The number of columns that a row should have.
const USUAL_COLUMNS: f64 = 10.0;
/// The height of a token, relative to its width.
const ASPECT: f64 = 1.25;
/// The least size of a token with both an icon and a number, and the height that the number takes there.
const MIN_FACE_WIDTH: f64 = 24.0;
const MIN_FACE_HEIGHT: f64 = 31.0;
const NUMBER_HEIGHT: f64 = 16.0;
/// The least width of a token whose number is in larger type.
const LARGE_WIDTH: f64 = 30.0;

/// The size of tokens at their largest. It depends on widths and limits, never on the messages.
#[derive(Debug, Clone, Copy)]
pub(super) struct TokenSize {
    /// The distance between two tokens.
    pub(super) pitch: f64,
    /// True if tokens begin at the left of their row, and move only once that is full.
    pub(super) begins_at_left: bool,
}

impl TokenSize {
    /// Returns the largest size that suits all streams for which the file asks for tokens; none if there is
    /// no such stream.
    pub(super) fn asked_for(
        layout: &Layout,
        placed: &[StreamPlace<'_>],
        slots: &Slots,
    ) -> Option<Self> {
        let pitch = |&StreamPlace { stream, slot }: &StreamPlace<'_>| {
            let place = layout.cluster(stream.cluster)?.stream_rows.get(slot)?;
            if !place.has_tokens {
                return None;
            }
            let width = place.rect.w - place.indent - 2.0 * CELL_GAP;
            let height = place.replicas.first().map_or(place.cells_height, |row| row.h);
            let usual = Self::fitting(Rect::new(0.0, 0.0, width, height)).pitch;
            let limit = stream.config().map_or(0, |config| config.max_msgs);
            let when_full =
                (width - older_width(width) - CELL_GAP) / (limit as f64 + EXTRA_COLUMNS);
            let shows_all = limit > 0 && when_full >= MIN_PITCH_WHEN_FULL;
            Some(if shows_all { usual.min(when_full) } else { usual })
        };
        let pitch = placed.iter().filter_map(pitch).reduce(f64::min)?;
        let pitch = if slots.draw.ids { PITCH_WITH_IDS } else { pitch };
        Some(Self { pitch, begins_at_left: slots.is_guided })
    }

    /// Returns the size for a row in a box.
    pub(super) fn fitting(row: Rect) -> Self {
        let pitch = (row.w / USUAL_COLUMNS).clamp(MIN_PITCH, MAX_TOKEN_PITCH);
        Self { pitch: pitch.min(row.h), begins_at_left: true }
    }

    /// Returns the width of a token.
    pub(super) fn side(self) -> f64 {
        self.pitch.min(MAX_TOKEN_PITCH) - CELL_GAP
    }

    /// Returns the height of a token that has this much room.
    pub(super) fn height(self, room: f64) -> f64 {
        (ASPECT * self.side()).min(room)
    }

    /// Returns the x at which the last column of a row or a lane begins.
    pub(super) fn last_column_x(self, row: Rect) -> f64 {
        row.right() - CELL_GAP - self.pitch
    }
}

/// Returns the text and the icon of a token, as far as they fit. The text is usually its sequence, which a
/// publish does not have yet.
pub(super) fn contents(
    rect: Rect,
    text: Option<String>,
    motif: Option<Motif>,
    tone: Tone,
) -> (Option<Label>, Option<Face>) {
    let is_large = rect.w >= LARGE_WIDTH && text.as_ref().is_some_and(|text| text.len() <= 2);
    let style = if is_large { TextStyle::Title } else { TextStyle::Mono };
    let text = text.filter(|text| style.width(text) + 0.5 <= rect.w);
    let has_room = text.is_none() || rect.w >= MIN_FACE_WIDTH && rect.h >= MIN_FACE_HEIGHT;
    let motif = if has_room { motif } else { None };
    let Some(motif) = motif else {
        return (text.map(|text| centred(text, rect, style, tone)), None);
    };
    let above =
        if text.is_some() { Rect { h: rect.h - NUMBER_HEIGHT + 3.0, ..rect } } else { rect };
    let size = (0.66 * rect.w).min(above.h - 4.0);
    let at = Point::new(rect.centre().x, rect.bottom() - 4.5);
    let label = text.map(|text| Label::new(text, at, style, tone).anchored(Anchor::Middle));
    (label, Some(Face { motif, centre: above.centre(), size, strip: None }))
}

/// Returns the token of a message outside its stream, which is this wide.
pub(super) fn chip(at: Point, side: f64, seq: Option<u64>, paint: &Paint, look: ChipLook) -> Chip {
    let is_tall = paint.motif.is_some() && seq.is_some() && side >= MIN_FACE_WIDTH;
    let h = if is_tall { (ASPECT * side).max(MIN_FACE_HEIGHT) } else { side };
    let rect = Rect::new(at.x - side / 2.0, at.y - h / 2.0, side, h);
    let (label, face) = contents(rect, seq.map(|seq| seq.to_string()), paint.motif, Tone::Text);
    Chip { rect, label, face, tone: paint.tone, look }
}
