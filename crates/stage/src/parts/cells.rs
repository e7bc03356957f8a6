//! The messages of a stream or a replica, at the scale that its family has. A mirror and its origin share
//! their columns, and so do replicas, so that equal sequences are aligned.

use std::ops::RangeInclusive;

use windtunnel_diagnosis::cause::state::UNFLUSHED;
use windtunnel_engine::nats::subject;
use windtunnel_model::{
    Bar, Cell, CellKind, Column, Label, Point, Rect, Scale, StreamRow, TextStyle, Tone,
};
use windtunnel_query::streams::stream_content::last_seq;
use windtunnel_text::count;

use super::cell_columns::{ROOMY_CELL_WIDTH, removed_before};
use super::cell_ranges::numbers;
use super::cell_text::CellWords;
use super::context::StageContext;
use super::family::Family;
use super::pieces::{CELL_GAP, Piece, PieceKind, span};
use super::runs::Run;
use super::sequences::Sequences;
use super::single_cell::{add_signs, cell, last_flushed_seq};
use super::token_row::{self, TokenSize};
use super::zoom::{Division, Zoom};
use super::{cell_ranges, feed_status, pictures};
use crate::layout::cells_height;

/// The cells of a stream.
#[derive(Default)]
pub(super) struct CellRow {
    pub(super) scale: Scale,
    pub(super) cells: Vec<Cell>,
    pub(super) bars: Vec<Bar>,
    /// The places of its cells and ranges.
    pub(super) columns: Vec<Column>,
    /// The words for the sequences without a numbered cell.
    pub(super) range_labels: Vec<Label>,
    /// The place of the lost messages whose sequences are in use again.
    pub(super) lost_plate: Option<Rect>,
    /// The place of the older messages.
    pub(super) range: Option<Rect>,
    /// True if its messages stand at the right end of their room.
    lands_at_right: bool,
    /// The number of its messages that are on no disk yet, if that is a topic.
    unflushed: u64,
    /// The x at which the room for its cells begins.
    start_x: f64,
    /// The x of the middle of the cell that is being written, or else of the newest.
    pub(super) inlet_x: f64,
}

impl CellRow {
    /// Creates a row without cells, for a bucket that shows only its keys.
    pub(super) fn empty(inlet_x: f64) -> Self {
        Self { inlet_x, ..Self::default() }
    }

    pub(super) fn move_into(self, stream_row: &mut StreamRow) {
        stream_row.scale = self.scale;
        stream_row.inlet_x = self.inlet_x;
        stream_row.cells = self.cells;
        stream_row.bars = self.bars;
        stream_row.range_labels = self.range_labels;
        stream_row.lost_plate = self.lost_plate;
    }
}

/// Returns the cells that fit into a box. `relatives` are the streams that share its columns, or all
/// replicas. `indent` is the minimum room before the first cell.
pub(super) fn draw<'a>(
    cx: StageContext<'a>,
    sequences: &'a Sequences<'a>,
    relatives: &'a [Sequences<'a>],
    rect: Rect,
    indent: f64,
) -> CellRow {
    let own = sequences.replica.is_none().then_some(sequences);
    let family = &Family::new(cx, own.into_iter().chain(relatives).collect());
    let inset = CELL_GAP.min((rect.h - 16.0) / 2.0);
    let mut line = Rect::new(rect.x + indent + CELL_GAP, rect.y + inset, 0.0, rect.h - 2.0 * inset);
    let mut row = CellRow::default();
    if rect.h >= cells_height(1) && family.members.iter().any(|it| cell_ranges::needs_plate(it)) {
        let plate = Rect { w: cell_ranges::PLATE_WIDTH.min(rect.w / 3.0), ..line };
        if let Some(labels) = cell_ranges::plate_labels(sequences, plate) {
            row.range_labels = labels;
            row.lost_plate = Some(plate);
        }
        line.x += plate.w + CELL_GAP;
    }
    row.start_x = line.x - CELL_GAP;
    let mut room = Rect { x: row.start_x, w: rect.right() - row.start_x, ..rect };
    let asked_for = cx.tokens_in(sequences.owner);
    let tokens = asked_for.unwrap_or_else(|| TokenSize::fitting(room));
    let landing_x = tokens.last_column_x(room);
    if asked_for.is_some() {
        room.w = landing_x - room.x;
    }
    let largest = if asked_for.is_some() { Scale::Tokens } else { Scale::Cards };
    let Division { scale, pieces } =
        Zoom { family, room, card_height: line.h, tokens, largest }.divide();
    row.scale = scale;
    row.lands_at_right = !tokens.begins_at_left;
    if row.lands_at_right {
        line.x = landing_x - span(&pieces) + CELL_GAP / 2.0;
    }
    if scale != Scale::Cards {
        let h = tokens.height(line.h);
        line = Rect { y: line.centre().y - h / 2.0, h, ..line };
    }
    // Disks are no topic of a figure of tokens without servers.
    let has_disks = asked_for.is_none() || !cx.is_figure || sequences.replica.is_some();
    let flushed = if has_disks { last_flushed_seq(cx, sequences) } else { None };
    let store = sequences.stream.store();
    row.unflushed = flushed.map_or(0, |seq| store.pending(">", seq.saturating_add(1)));
    let origins = feed_status::origins(cx, sequences.owner);
    let has_notes = rect.h >= cells_height(1);
    let painter = Painter { cx, sequences, origins, flushed, tokens, has_notes };
    for piece in pieces {
        painter.add(&piece, Rect { w: piece.width, ..line }, &mut row);
        line.x += piece.span();
    }
    row.inlet_x = if asked_for.is_some() {
        // A mirror's next message has its column as soon as the origin has stored it.
        let column = if sequences.owner.mirror().is_some() { -0.5 } else { 0.5 };
        let end = if row.lands_at_right { landing_x } else { line.x - CELL_GAP / 2.0 };
        (end + column * tokens.pitch).max(row.start_x + tokens.pitch / 2.0)
    } else {
        let next = Rect { w: ROOMY_CELL_WIDTH, ..line };
        let free = Some(next).filter(|it| it.right() <= rect.right());
        let found = if scale.is_coarse() { None } else { inlet_x(cx, sequences, &row.cells, free) };
        let end = if scale.is_coarse() { line.x } else { next.centre().x };
        found.unwrap_or_else(|| end.min(rect.right() - CELL_GAP))
    };
    row
}

/// Draws the pieces of a row for one stream or replica.
struct Painter<'a> {
    cx: StageContext<'a>,
    sequences: &'a Sequences<'a>,
    origins: feed_status::Origins<'a>,
    /// The last sequence that is on disk, if that is shown.
    flushed: Option<u64>,
    tokens: TokenSize,
    /// True if a card is high enough for a note.
    has_notes: bool,
}

impl Painter<'_> {
    fn add(&self, piece: &Piece, rect: Rect, row: &mut CellRow) {
        let sequences = self.sequences;
        let seqs = piece.seqs.clone();
        let seq = *seqs.start();
        match piece.kind {
            PieceKind::Older => {
                let has_numbers = row.scale == Scale::Cards;
                row.range_labels.extend(cell_ranges::older_labels(
                    sequences,
                    &seqs,
                    rect,
                    has_numbers,
                ));
                if sequences.has_any(&seqs) {
                    row.range.get_or_insert(rect);
                }
            }
            PieceKind::Gap => row.bars.extend(self.gap(&seqs, rect)),
            PieceKind::Run => return self.add_run(&Run { seqs, rect }, row),
            _ if row.scale == Scale::Cards => row.cells.extend(self.card(seq, rect, piece.kind)),
            _ => row.cells.extend(self.token(seq, rect)),
        }
        row.columns.push(Column { seqs, rect });
    }

    fn add_run(&self, run: &Run, row: &mut CellRow) {
        let Self { cx, sequences, .. } = *self;
        if row.scale == Scale::Ticks {
            for seq in run.seqs.clone() {
                let Some(mut tick) = self.cell(seq, run.tick(seq)) else { continue };
                tick.label.text.clear();
                row.cells.push(tick);
            }
            row.range_labels.extend(run.tick_labels(cx, sequences));
        } else {
            row.bars.extend(run.bars(cx, sequences));
        }
        // Each lane is a bar up to its pointer.
        let mut start = *run.seqs.start();
        let cuts = sequences.lane_edges().into_iter().filter(|it| run.seqs.contains(it));
        for last in cuts.map(|cut| cut - 1).chain([*run.seqs.end()]) {
            if start <= last {
                row.columns.push(Column { seqs: start..=last, rect: run.part(&(start..=last)) });
                start = last.saturating_add(1);
            }
        }
    }

    /// Returns the outline of removed messages, unless the stream may never have had them.
    fn gap(&self, seqs: &RangeInclusive<u64>, rect: Rect) -> Option<Bar> {
        let kind = self.sequences.kind_at(*seqs.start())?;
        let seqs = *seqs.start()..=last_seq(self.sequences.stream).min(*seqs.end());
        Some(Bar { seqs, rect, kind, is_uniform: true, harm: None, tone: Tone::Edge, label: None })
    }

    fn cell(&self, seq: u64, rect: Rect) -> Option<Cell> {
        let mut cell = cell(self.cx, self.sequences, seq, rect)?;
        add_signs(self.cx, self.sequences, &self.origins, self.flushed, &mut cell);
        Some(cell)
    }

    fn card(&self, seq: u64, rect: Rect, kind: PieceKind) -> Option<Cell> {
        let sequences = self.sequences;
        let mut cell = self.cell(seq, rect)?;
        if pictures::draw_strip(sequences, &mut cell) {
            return Some(cell);
        }
        let words = match kind {
            PieceKind::Card => sequences.words(seq, self.has_notes),
            _ => sequences.trouble_words(seq),
        };
        match words.or_else(|| gap_words(sequences, &cell)) {
            Some(words) if words.has_room_for_number(rect.w) => words.write(&mut cell),
            _ => self.number(&mut cell),
        }
        Some(cell)
    }

    fn token(&self, seq: u64, column: Rect) -> Option<Cell> {
        // A token is narrower than its column if that has room for an ID.
        let w = column
            .w
            .min(self.tokens.side().max(TextStyle::Mono.width(&seq.to_string()) + CELL_GAP));
        let mut token = self.cell(seq, Rect { x: column.centre().x - w / 2.0, w, ..column })?;
        self.number(&mut token);
        Some(token)
    }

    /// Gives a cell without words its icon, above its label.
    fn number(&self, cell: &mut Cell) {
        let motif = self.sequences.motif_at(cell.seq);
        let text = Some(cell.label.text.clone());
        let (label, face) = token_row::contents(cell.rect, text, motif, cell.label.tone);
        cell.face = face;
        match label {
            Some(label) => cell.label = label,
            None if face.is_none() && cell.label.rect().w <= cell.rect.w => {}
            None => cell.label.text.clear(),
        }
    }
}

/// Returns the x of the middle of the cell that a message in flight will get, or else of the newest cell.
fn inlet_x(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    cells: &[Cell],
    next: Option<Rect>,
) -> Option<f64> {
    let is_for_stream = |wanted: &&str| {
        sequences.stream.config().subjects.iter().any(|it| subject::matches(it, wanted))
    };
    let is_behind = cx.feeds_into(sequences.owner).any(|feed| feed.behind() > 0);
    let last = cells.last().filter(|cell| cell.kind != CellKind::Lost);
    let awaits_message = (is_behind || cx.publishes.iter().any(is_for_stream))
        && last.is_none_or(|cell| cell.kind != CellKind::Appended);
    let expected = cells.iter().find(|cell| cell.kind == CellKind::Expected).map(|cell| cell.rect);
    let awaited = if awaits_message { next } else { None };
    let place = expected.or(awaited).or(cells.last().map(|cell| cell.rect))?;
    Some(place.centre().x)
}

/// Returns the most telling words that fit into a gap. It is wide if a relative still has the message.
fn gap_words(sequences: &Sequences<'_>, cell: &Cell) -> Option<CellWords> {
    if cell.kind != CellKind::Gap {
        return None;
    }
    let width = |words: &CellWords| words.width(cell.rect.h);
    let bare = CellWords {
        title: sequences.gap_word().to_owned(),
        is_outline: true,
        ..CellWords::numbered(cell.seq)
    };
    let with_reason =
        sequences.outline_words(cell.seq).filter(|it| width(it) <= cell.rect.w + CELL_GAP);
    with_reason.or_else(|| (width(&bare) <= cell.rect.w).then_some(bare))
}

/// Returns the remark beside the cells. In order of priority, it names the messages that differ from
/// another stream, are not yet on disk, or were removed before the first cell.
pub(super) fn remark(
    sequences: &Sequences<'_>,
    row: &CellRow,
    rect: Rect,
    differing: &[String],
) -> Option<Label> {
    // The words beside a server count what its replica has not flushed.
    let unflushed = if sequences.replica.is_none() { row.unflushed } else { 0 };
    let (texts, tone) = if !differing.is_empty() {
        (differing.to_vec(), Tone::Fault)
    } else if unflushed > 0 {
        (vec![format!("{} {UNFLUSHED}", count(unflushed, "message"))], Tone::Muted)
    } else if sequences.end() == 0 && row.lost_plate.is_none() {
        (vec!["no messages yet".to_owned()], Tone::Faint)
    } else if sequences.is_compared && !row.cells.is_empty() {
        // The room after the last cell is the column of another stream's next message.
        return None;
    } else if row.range_labels.is_empty() {
        let shown = row.columns.first().map(|column| *column.seqs.start());
        let first = shown.map_or(sequences.first, |seq| seq.min(sequences.first));
        (vec![format!("{} removed", numbers(&removed_before(sequences, first)?))], Tone::Muted)
    } else {
        return None;
    };
    let taken = row
        .cells
        .iter()
        .map(|cell| cell.rect)
        .chain(row.bars.iter().map(|bar| bar.rect))
        .chain(row.lost_plate)
        .chain(row.range_labels.iter().map(Label::rect));
    let (x, end) = if row.lands_at_right {
        let end = row.columns.first().map_or(rect.right(), |column| column.rect.x);
        (taken.filter(|it| it.x < end).map(|it| it.right()).fold(row.start_x, f64::max), end)
    } else {
        (taken.map(|it| it.right()).fold(row.start_x, f64::max), rect.right())
    };
    let at = Point::new(x + 8.0, rect.centre().y + 4.0);
    let label = |text| Label::new(text, at, TextStyle::Small, tone);
    texts.into_iter().map(label).find(|label| label.rect().right() <= end - CELL_GAP)
}
