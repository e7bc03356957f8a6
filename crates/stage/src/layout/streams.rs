//! The place of a stream: its name, and below that a frame with its cells, its keys and its lanes.

use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_model::{Point, Rect, TextStyle};

use super::form::{BucketView, CardSize, Form};
use super::lanes::LanePlaces;
use super::slots::{ClusterSlots, StreamSlot};

/// The height of the line above a frame, with the stream's name.
pub(crate) const TITLE_HEIGHT: f64 = 19.0;
/// The height of a row below the cells, with their status for one copy.
pub(crate) const STATUS_ROW_HEIGHT: f64 = 19.0;
/// The height of the heading between the cells and the keys.
pub(crate) const KEYS_HEADING_HEIGHT: f64 = 19.0;
/// The space above the first row of keys and below the last.
pub(crate) const KEYS_PAD: f64 = 3.0;
/// The least height of a row of tokens, with their margins.
const MIN_TOKENS_HEIGHT: f64 = 36.0;
/// The height of a row with the strips of pictures, if there is room.
const PICTURES_HEIGHT: f64 = 88.0;
/// The height of the line with the message IDs.
const IDS_HEIGHT: f64 = 28.0;
/// The distance between two tokens, if there is room.
pub(crate) const MAX_TOKEN_PITCH: f64 = 44.0;
/// The number of keys that a bucket is expected to have.
pub(super) const USUAL_KEYS: usize = 3;
/// The height of a stream that is collapsed to a line.
const LINE_HEIGHT: f64 = 22.0;
/// The vertical space between two collapsed streams.
pub(super) const LINE_GAP: f64 = 3.0;
/// The minimum width of a collapsed stream beside its name.
const MIN_LINE_WIDTH: f64 = 80.0;
/// The space between the last replica and the statuses or keys.
const BELOW_REPLICAS: f64 = 6.0;

/// The place of a stream.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct StreamRowPlace {
    /// Its frame.
    pub rect: Rect,
    /// True if it is collapsed to a line, without consumers and settings.
    pub is_line: bool,
    /// The width of the room for its name at its left; 0 if the name stands above it.
    pub beside: f64,
    /// The height of its row of cells, with their margins; 0 if a bucket has room only for its keys.
    pub cells_height: f64,
    /// True if its cells are tokens.
    pub has_tokens: bool,
    /// True if a bucket has a switch between its keys and its cells.
    pub has_switch: bool,
    /// The number of rows below the cells that show their status.
    pub status_rows: usize,
    /// True if a line with the message IDs follows those rows.
    pub has_ids: bool,
    /// The number of rows for keys or objects.
    pub key_rows: usize,
    /// The height of a row for a key or object.
    pub key_row: f64,
    /// The free height above its name, in which arrows turn.
    pub above: f64,
    /// The line below its frame for its state, if there is no room after its name.
    pub state_line: Option<Rect>,
    /// The row of each server, if its replicas are shown. `cells_height` then covers all of them.
    pub replicas: Vec<Rect>,
    /// Its consumers.
    pub lanes: LanePlaces,
    /// The width that the names of its lanes take before its first cell.
    pub indent: f64,
    /// True if it stands above or below other streams with lanes, to be compared with them.
    pub is_compared: bool,
}

impl StreamRowPlace {
    /// Places a stream of this width. `corner` is the upper left corner of its title line.
    pub(super) fn new(stream: &StreamSlot, corner: Point, width: f64, form: &Form) -> Self {
        let mut place = Self {
            cells_height: row_height(stream, form),
            has_tokens: stream.has_tokens,
            ..Self::default()
        };
        let height = if stream.bucket().is_some() {
            place.key_rows = key_rows(stream, form);
            place.key_row = form.key_row;
            let keys = place.key_rows as f64 * form.key_row + 2.0 * KEYS_PAD;
            place.has_switch = form.bucket == BucketView::WithSwitch;
            if form.bucket == BucketView::WithStream {
                place.cells_height + KEYS_HEADING_HEIGHT + keys
            } else {
                place.cells_height = 0.0;
                keys
            }
        } else {
            place.status_rows = stream.needs.statuses.min(form.status_rows);
            place.has_ids = stream.has_ids;
            let ids = if stream.has_ids { IDS_HEIGHT } else { 0.0 };
            place.cells_height + place.status_rows as f64 * STATUS_ROW_HEIGHT + ids
        };
        Self { rect: Rect::new(corner.x, corner.y + TITLE_HEIGHT, width, height), ..place }
    }

    /// Places a stream that has a row on each server. Its statuses or keys follow once, below these rows.
    pub(super) fn with_replicas(stream: &StreamSlot, replicas: Vec<Rect>, form: &Form) -> Self {
        let rows = replicas.iter().copied().reduce(|all, row| all.union(&row)).unwrap_or_default();
        let form = Form { bucket: BucketView::WithStream, ..*form };
        let single = Self::new(stream, Point::default(), rows.w, &form);
        let below = single.rect.h - single.cells_height;
        let has_lanes = stream.has_lanes() || stream.lanes.internal_room > 0;
        let cells_height = if below > 0.0 || has_lanes { rows.h + BELOW_REPLICAS } else { rows.h };
        Self { rect: Rect { h: cells_height + below, ..rows }, cells_height, replicas, ..single }
    }

    /// Places a collapsed stream. If `longest`, the region's [`name_room`], leaves too little room beside it,
    /// all names stand above their lines.
    pub(super) fn line(longest: f64, corner: Point, width: f64) -> Self {
        let (beside, above) =
            if longest > width - MIN_LINE_WIDTH { (0.0, TITLE_HEIGHT) } else { (longest, 0.0) };
        Self {
            rect: Rect::new(corner.x + beside, corner.y + above, width - beside, LINE_HEIGHT),
            is_line: true,
            beside,
            cells_height: LINE_HEIGHT,
            ..Self::default()
        }
    }

    /// Returns the line for the message IDs, if it has one.
    pub(crate) fn ids_line(&self) -> Option<Rect> {
        let y = self.rect.y + self.cells_height + self.status_rows as f64 * STATUS_ROW_HEIGHT;
        self.has_ids.then_some(Rect { y, h: IDS_HEIGHT - 2.0, ..self.rect })
    }

    /// Returns whether its name stands inside its frame, above the names of its lanes.
    pub(crate) fn has_title_inside(&self) -> bool {
        self.is_compared && self.indent > 0.0
    }

    /// Returns the box around its frame and its name.
    pub(crate) fn with_title(&self) -> Rect {
        let above =
            if self.beside > 0.0 || self.has_title_inside() { 0.0 } else { TITLE_HEIGHT - 2.0 };
        let Rect { x, y, w, h } = self.rect;
        Rect::new(x - self.beside, y - above, w + self.beside, h + above)
    }
}

/// Returns the width that the longest name of a region's streams needs.
pub(super) fn name_room(cluster: &ClusterSlots) -> f64 {
    cluster.streams.iter().map(|it| TextStyle::Name.width(&it.name) + 8.0).fold(0.0, f64::max)
}

/// Returns the height of a row of cells with this many lines of text, with their margins.
pub(crate) const fn cells_height(lines: usize) -> f64 {
    match lines {
        ..=1 => 26.0,
        2 => 42.0,
        _ => 60.0,
    }
}

/// Returns the form of a bucket or store that shows its keys or objects alone. The fewer keys a bucket has,
/// the taller are their rows.
pub(super) fn with_keys_alone(stream: &StreamSlot, form: &Form) -> Form {
    let factor = match (stream.bucket(), stream.needs.keys) {
        (Some(BucketKind::Bucket(_)), ..=2) => 2.5,
        (Some(BucketKind::Bucket(_)), 3..=4) => 1.5,
        _ => 1.0,
    };
    // A form with low cards is short of height.
    let key_row = if form.cards == CardSize::Low { form.key_row } else { factor * form.key_row };
    Form { bucket: BucketView::KeysOnly, key_row, ..*form }
}

/// Returns the height of a stream's row of cells or tokens.
pub(super) const fn row_height(stream: &StreamSlot, form: &Form) -> f64 {
    let usual = cells_height(form.cell_lines);
    if stream.has_pictures && form.cell_lines > 2 {
        PICTURES_HEIGHT
    } else if stream.has_tokens {
        usual.max(MIN_TOKENS_HEIGHT)
    } else {
        usual
    }
}

/// Returns the number of rows that a bucket or store has for its keys or objects.
pub(super) fn key_rows(stream: &StreamSlot, form: &Form) -> usize {
    // The frame must be tall enough for the plain stream, if the user can switch to that.
    let min_rows = if form.bucket == BucketView::WithSwitch { USUAL_KEYS } else { 1 };
    stream.needs.keys.clamp(min_rows, form.max_key_rows)
}
