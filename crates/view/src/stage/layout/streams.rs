//! The places of a region's streams. From the top, each has its name, a row for every labelled arrow that
//! enters it, its tape or card, and a row for every consumer.

use super::slots::{ClusterSlots, StreamNeeds};
use super::{Point, Rect};
use crate::model::TextStyle;

/// The height of a tape whose cells have one line of text.
pub(crate) const TAPE: f64 = 26.0;
/// The room above a tape for its name, and the least below it.
const TAPE_HEAD: f64 = 19.0;
const TAPE_FOOT: f64 = 23.0;
/// The least distance from one tape to the next.
pub(super) const PITCH: f64 = TAPE_HEAD + TAPE + TAPE_FOOT;
/// The height of the row of an arrow, and the room for its tip.
const INLET_ROW: f64 = 20.0;
const INLET_TIP: f64 = 5.0;
/// The height of the row of a consumer.
pub(crate) const CONSUMER_ROW: f64 = 14.0;
/// The height of a row of a card, and the space above the first and below the last.
pub(crate) const CARD_ROW: f64 = 17.0;
pub(crate) const CARD_PAD: f64 = 4.0;
/// The least and the highest number of rows below each other on a card.
const CARD_ROWS: (usize, usize) = (3, 15);
/// The least width of a card with two columns.
pub(crate) const TWO_COLUMNS: f64 = 540.0;
/// The least width of a column of streams, and the space between two.
const COLUMN: f64 = 340.0;
const GUTTER: f64 = 28.0;
/// The space at the left and right of the streams.
pub(super) const INNER: f64 = 18.0;
/// The height of a stream that is a line, the space below it, and its least width beside its name.
const LINE: f64 = 22.0;
const LINES_APART: f64 = 3.0;
const SHORTEST_LINE: f64 = 80.0;

/// The place of a stream.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct TapePlace {
    /// Its tape, card or line.
    pub rect: Rect,
    /// True if it is a line, without consumers and settings.
    pub is_line: bool,
    /// The width at its left for its name; 0 if that stands above.
    pub beside: f64,
    /// The rows that it has room for.
    pub rows: StreamNeeds,
}

impl TapePlace {
    /// Returns the box around the tape and the rows of its arrows. The name stands above that.
    pub(crate) fn with_inlets(&self) -> Rect {
        let more = inlets_height(self.rows);
        Rect { y: self.rect.y - more, h: self.rect.h + more, ..self.rect }
    }

    /// Returns the height at which the arrow of a row runs.
    pub(crate) fn inlet(&self, row: usize) -> f64 {
        self.with_inlets().y + (row as f64 + 0.5) * INLET_ROW
    }
}

fn inlets_height(rows: StreamNeeds) -> f64 {
    if rows.inlets > 0 { rows.inlets as f64 * INLET_ROW + INLET_TIP } else { 0.0 }
}

/// The streams of a panel, measured from the upper left corner of their room.
pub(super) struct StreamArea {
    tapes: Vec<TapePlace>,
    /// The place of one more tape.
    next: Option<Rect>,
    pub(super) height: f64,
    /// The height if all cards were empty; none if there is no card.
    pub(super) with_empty_cards: Option<f64>,
}

#[derive(Clone, Copy, Default)]
struct Column {
    /// Its height if all streams were empty. That decides, so that none changes its column when one grows.
    least: f64,
    height: f64,
}

impl StreamArea {
    /// Places each stream in the column that is shortest so far. `tape` is the height of a tape.
    pub(super) fn new(cluster: &ClusterSlots, width: f64, columns: usize, tape: f64) -> Self {
        let count = columns.min(((width + GUTTER) / (COLUMN + GUTTER)) as usize).max(1);
        let w = (width + GUTTER) / count as f64 - GUTTER;
        let mut columns = vec![Column::default(); count];
        let place = |columns: &mut [Column], card: Option<usize>, rows: StreamNeeds| {
            let shortest =
                columns.iter_mut().enumerate().min_by(|(_, a), (_, b)| a.least.total_cmp(&b.least));
            let Some((n, column)) = shortest else { return TapePlace::default() };
            let y = column.height + TAPE_HEAD + inlets_height(rows);
            let rect = Rect::new(
                n as f64 * (w + GUTTER),
                y,
                w,
                card.map_or(tape, |rows| card_height(rows, w)),
            );
            column.least += PITCH - TAPE + card.map_or(tape, |_| card_height(0, w));
            column.height =
                rect.bottom() + TAPE_FOOT.max(rows.consumers as f64 * CONSUMER_ROW + 6.0);
            TapePlace { rect, rows, ..TapePlace::default() }
        };
        let tapes = cluster
            .streams
            .iter()
            .map(|it| place(&mut columns, it.card_rows(), it.needs))
            .collect();
        let highest = |of: fn(&Column) -> f64| columns.iter().map(of).fold(0.0, f64::max);
        let has_card = cluster.streams.iter().any(|stream| stream.card_rows().is_some());
        Self {
            tapes,
            height: highest(|column| column.height),
            with_empty_cards: has_card.then(|| highest(|column| column.least)),
            next: Some(Rect { h: TAPE, ..place(&mut columns, None, StreamNeeds::default()).rect }),
        }
    }

    /// Places each stream as a line. If a name leaves too little room beside it, all stand above their lines.
    pub(super) fn lines(cluster: &ClusterSlots, width: f64) -> Self {
        let names = cluster.streams.iter().map(|stream| TextStyle::Mono.width(&stream.name) + 8.0);
        let longest = names.fold(0.0, f64::max);
        let (beside, above) =
            if longest > width - SHORTEST_LINE { (0.0, 16.0) } else { (longest, 0.0) };
        let pitch = above + LINE + LINES_APART;
        let line = |n: usize| TapePlace {
            rect: Rect::new(beside, above + n as f64 * pitch, width - beside, LINE),
            is_line: true,
            beside,
            ..TapePlace::default()
        };
        let count = cluster.streams.len();
        let height = count as f64 * pitch + 2.0 * LINES_APART;
        Self { tapes: (0..count).map(line).collect(), next: None, height, with_empty_cards: None }
    }

    /// Returns the places of the streams, with their room at this corner.
    pub(super) fn at(&self, corner: Point) -> Vec<TapePlace> {
        self.tapes.iter().map(|tape| TapePlace { rect: tape.rect.moved(corner), ..*tape }).collect()
    }

    /// Returns the place of one more stream, if it fits above `bottom`.
    pub(super) fn vacant(&self, corner: Point, bottom: f64) -> Option<Rect> {
        Some(self.next?.moved(corner)).filter(|next| next.bottom() + TAPE_FOOT <= bottom + 0.5)
    }
}

/// Returns the height of a card with this many keys or objects. It grows by two rows at a time, so that a new
/// key seldom moves its surroundings.
fn card_height(rows: usize, width: f64) -> f64 {
    let down = if width >= TWO_COLUMNS { rows.div_ceil(2) } else { rows };
    (down | 1).clamp(CARD_ROWS.0, CARD_ROWS.1) as f64 * CARD_ROW + 2.0 * CARD_PAD
}
