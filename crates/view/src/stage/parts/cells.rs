//! The cells of a stream: the newest messages that fit, each with its notes. A mirror and its origin share
//! their columns, so that equal sequences are aligned.

use std::ops::RangeInclusive;

use windtunnel_engine::nats::subject;
use windtunnel_engine::world::StreamView;

use super::cell_ranges::{HARM_RANGE_WIDTH, RANGE_WIDTH, numbers};
use super::cell_row::{CELL_GAP, Piece, Room, Widths, fill, pieces, range_text};
use super::cell_text::CellWords;
use super::context::{StageContext, message_entity, stream_key};
use super::sequences::{Content, Sequences};
use super::{cell_ranges, divergence, flow_status};
use crate::base::format::count;
use crate::base::palette::Token;
use crate::base::tints::MessageToTint;
use crate::model::{Anchor, Cell, CellKind, Label, Point, Rect, TextStyle};
use crate::query::stream_content::{self, is_tombstone, last_seq};
use crate::stage::layout::cells_height;

/// The room that is kept after the last cell for a [`remark`], on a stream row at least three times as wide.
const REMARK_WIDTH: f64 = 190.0;
/// The fraction of a stream row that bare numbers may take, so that no message has to be folded into a range.
/// It is halved for cells with several lines.
const NUMBERS_SHARE: f64 = 0.3;
/// The minimum width of a cell with several lines, if there is room.
const ROOMY_CELL_WIDTH: f64 = 124.0;
/// The fraction of a stream row that harmed messages can take after their removal, if others need the rest.
const REMOVED_HARM_SHARE: f64 = 0.5;

/// The cells of a stream.
#[derive(Default)]
pub(super) struct CellRow {
    pub(super) cells: Vec<Cell>,
    /// The words for the sequences without a cell.
    pub(super) range_labels: Vec<Label>,
    /// The places of the ranges that have harm.
    pub(super) harm_ranges: Vec<Rect>,
    /// The place of the range of older messages.
    pub(super) range: Option<Rect>,
    /// The x of the middle of the cell that is being written, or else of the newest.
    pub(super) inlet_x: f64,
}

/// Returns the cells that fit into a box. `relatives` are the streams that share its columns, and `indent` is
/// the minimum room before the first cell.
pub(super) fn draw(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    relatives: &[Sequences<'_>],
    rect: Rect,
    indent: f64,
) -> CellRow {
    let family: Vec<&Sequences<'_>> = std::iter::once(sequences).chain(relatives).collect();
    let first = family.iter().map(|it| it.first).min().unwrap_or(1);
    let end = family.iter().map(|it| it.end()).max().unwrap_or(0);
    let inset = CELL_GAP.min((rect.h - 16.0) / 2.0);
    let is_tall = rect.h >= cells_height(2);
    let mut place = Rect::new(rect.x + CELL_GAP, rect.y + inset, 0.0, rect.h - 2.0 * inset);
    let mut row = CellRow::default();
    let removed_harm = removed_harm(&family, first..=end, rect, indent);
    if removed_harm.is_empty()
        && let Some(removed) = family.iter().find_map(|it| removed_before(it, first))
    {
        let w = RANGE_WIDTH.max(TextStyle::Name.width(&numbers(&removed)) + 12.0);
        // With a message limit, the cells get the whole row, so that a full stream looks full.
        let has_limit = family.iter().any(|it| it.stream.config().max_msgs > 0);
        if is_tall && (rect.w >= 6.0 * w || first > end) && !has_limit {
            if sequences.began_at_one() {
                row.range_labels =
                    cell_ranges::with_caption(&removed, "removed", Rect { w, ..place });
            }
            place.x += w + CELL_GAP;
        }
    }
    place.x = place.x.max(rect.x + CELL_GAP + indent);
    let left = place.x - CELL_GAP + removed_harm.iter().map(Piece::span).sum::<f64>();
    let room = Rect { x: left, w: rect.right() - left, ..rect };
    let origins = flow_status::origins(cx, sequences.owner);
    let flushed = last_flushed_seq(cx, sequences.owner);
    let mut next = Rect { w: ROOMY_CELL_WIDTH, ..place };
    for piece in removed_harm.into_iter().chain(columns(cx, &family, first..=end, room, place.h)) {
        place.w = piece.span() - CELL_GAP;
        match piece {
            Piece::Range { range, .. }
                if let Some(labels) = cell_ranges::harm_labels(sequences, &range, place) =>
            {
                row.range_labels.extend(labels);
                row.harm_ranges.push(place);
            }
            Piece::Range { range, .. } if is_tall => {
                let follows_cell = row.cells.last().is_some_and(|cell| cell.seq >= first);
                row.range_labels.extend(cell_ranges::labels(
                    sequences,
                    &range,
                    place,
                    end,
                    follows_cell,
                ));
                row.range.get_or_insert(place);
            }
            Piece::Range { range, .. } => {
                row.range_labels.push(centred(
                    range_text(&range),
                    place,
                    TextStyle::SmallMono,
                    Token::Muted,
                ));
            }
            Piece::Cell { seq, is_detailed, .. } => {
                if let Some(mut cell) = cell(cx, sequences, seq, place) {
                    add_signs(cx, sequences, &origins, flushed, &mut cell);
                    let words = if is_detailed {
                        sequences.words(seq, rect.h >= cells_height(1))
                    } else {
                        sequences.trouble_words(seq)
                    };
                    // A gap is wide if a relative still has the message, and then has room for a word.
                    let removed = || CellWords {
                        title: sequences.gap_word().to_owned(),
                        ..CellWords::numbered(seq)
                    };
                    let is_wide_gap =
                        cell.kind == CellKind::Gap && removed().width(place.h) <= place.w;
                    if let Some(words) = words.or_else(|| is_wide_gap.then(removed)) {
                        words.write(&mut cell);
                    }
                    cell.a11y.extend(cell.note.iter().map(|note| format!(", {}", note.text)));
                    row.cells.push(cell);
                }
            }
        }
        place.x += place.w + CELL_GAP;
        next.x = place.x;
    }
    row.inlet_x =
        inlet_x(cx, sequences, &row.cells, Some(next).filter(|it| it.right() <= rect.right()))
            .unwrap_or_else(|| next.centre().x.min(rect.right() - CELL_GAP));
    row
}

/// Returns the pieces for harmed messages before the sequences of a row. A collapsed stream has none.
fn removed_harm(
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    indent: f64,
) -> Vec<Piece> {
    if rect.h < cells_height(1) {
        return Vec::new();
    }
    let share = if seqs.is_empty() { 1.0 } else { REMOVED_HARM_SHARE };
    let height = rect.h - 2.0 * CELL_GAP;
    let cell_width = |seq| {
        let has_room_for_relation = false;
        let words = family.iter().filter_map(|it| it.words(seq, has_room_for_relation));
        words.map(|words| words.width(height)).fold(ROOMY_CELL_WIDTH, f64::max)
    };
    cell_ranges::removed_harm(
        family,
        *seqs.start(),
        (rect.w - indent - CELL_GAP) * share,
        cell_width,
    )
}

/// Divides a width among the sequences of streams that share their columns.
fn columns(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    height: f64,
) -> Vec<Piece> {
    if seqs.is_empty() {
        return Vec::new();
    }
    let is_tall = rect.h >= cells_height(2);
    let number_width = (TextStyle::Mono.width(&seqs.end().to_string()) + 8.0).max(22.0);
    // With a message limit, exactly that many cells fill the row, so that a full stream looks full.
    let total = (seqs.end() - seqs.start()).saturating_add(1);
    let limit = family.iter().filter_map(|it| u64::try_from(it.stream.config().max_msgs).ok());
    let cell_width_for = |cells: f64, room: f64| (room - CELL_GAP) / cells - CELL_GAP - 0.01;
    let width_at_limit = limit.filter(|limit| *limit > 0).max();
    let width_at_limit =
        width_at_limit.map_or(0.0, |limit| cell_width_for(limit.max(total) as f64, rect.w));
    let has_remark = family.iter().any(|it| {
        it.reused().next().is_some()
            || last_flushed_seq(cx, it.owner).is_some_and(|seq| seq < last_seq(it.stream))
            || !divergence::words(cx, it.owner).is_empty()
    });
    let keeps_room = has_remark && width_at_limit < number_width && rect.w >= 3.0 * REMARK_WIDTH;
    let room = if keeps_room { rect.w - REMARK_WIDTH } else { rect.w };
    let roomy =
        if is_tall { ROOMY_CELL_WIDTH.min(cell_width_for(total as f64, room)) } else { 0.0 };
    let widest = |words: &dyn Fn(&Sequences<'_>) -> Option<CellWords>| {
        let widths = family.iter().filter_map(|it| words(it)).map(|words| words.width(height));
        widths.reduce(f64::max).map(|width| width.min(room - 2.0 * CELL_GAP))
    };
    let widths = |seq: u64| {
        let bare = widest(&|it| it.trouble_words(seq))
            .map_or(number_width, |width| width.max(number_width));
        let detailed = widest(&|it| it.words(seq, rect.h >= cells_height(1)));
        match detailed {
            Some(width) if width_at_limit >= width => {
                Widths { bare: width_at_limit, detailed: Some(width_at_limit) }
            }
            None if width_at_limit >= bare => Widths { bare: width_at_limit, detailed },
            _ => Widths { bare, detailed: detailed.map(|width| width.max(roomy)) },
        }
    };
    // With a remark, the signs on older cells matter more than the words on newer ones.
    let for_numbers = match (has_remark, is_tall) {
        (true, _) => room,
        (false, true) => room * NUMBERS_SHARE / 2.0,
        (false, false) => room * NUMBERS_SHARE,
    };
    let mut kept: Vec<u64> = Vec::new();
    if is_tall {
        kept.extend(family.iter().flat_map(|it| it.few_harmed(*seqs.start())));
        kept.extend(family.iter().flat_map(|it| it.copied_last()));
        kept.extend(family.iter().flat_map(|it| divergence::first_differing(cx, it.owner)));
        // Relatives show their newest messages side by side instead.
        if let [only] = family {
            kept.extend(only.in_progress());
        }
    }
    kept.sort_unstable();
    kept.dedup();
    let pinned = family.iter().find_map(|it| cx.pinned_in(it.owner));
    let divide = |range: f64| {
        let mut row =
            pieces(seqs.clone(), pinned, &kept, Room { width: room, for_numbers, range }, &widths);
        fill(&mut row, room);
        row
    };
    let row = divide(if is_tall { RANGE_WIDTH } else { 0.0 }.min(room / 5.0));
    let folds_harm = |piece: &Piece| match piece {
        Piece::Range { range, .. } => family.iter().any(|it| !it.harm_within(range).is_empty()),
        Piece::Cell { .. } => false,
    };
    if row.iter().any(folds_harm) { divide(HARM_RANGE_WIDTH.min(room / 3.0)) } else { row }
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
    let is_behind =
        cx.flows.iter().any(|flow| flow.has_destination(sequences.owner) && flow.behind() > 0);
    let last = cells.last().filter(|cell| cell.kind != CellKind::Lost);
    let awaits_message = (is_behind || cx.publishes.iter().any(is_for_stream))
        && last.is_none_or(|cell| cell.kind != CellKind::Appended);
    let expected = cells.iter().find(|cell| cell.kind == CellKind::Expected).map(|cell| cell.rect);
    let awaited = if awaits_message { next } else { None };
    let place = expected.or(awaited).or(cells.last().map(|cell| cell.rect))?;
    Some(place.centre().x)
}

/// Returns the cell of a sequence with only its number; none if nothing is there.
fn cell(cx: StageContext<'_>, sequences: &Sequences<'_>, seq: u64, rect: Rect) -> Option<Cell> {
    let content = sequences.at(seq);
    let (kind, description) = match content {
        Content::Stored(message) => {
            let kind = if is_tombstone(message) { CellKind::Tombstone } else { CellKind::Live };
            (kind, format!("{}, {}", message.subject, count(message.payload.len() as u64, "byte")))
        }
        Content::Removed => (CellKind::Gap, "removed".to_owned()),
        Content::InLog(_) => (CellKind::Appended, "not stored yet".to_owned()),
        Content::WithRival => (CellKind::Appended, String::new()),
        Content::Lost => (CellKind::Lost, "acknowledged".to_owned()),
        Content::Expected { .. } => (CellKind::Expected, "not copied yet".to_owned()),
        Content::Nothing => return None,
    };
    let mut cell = plain_cell(cx, sequences.owner, seq, kind, rect);
    cell.a11y = format!("sequence {seq}, {description}");
    cell.harm = sequences.harm_at(seq);
    let stream = &stream_key(sequences.owner);
    let tinted = match content {
        Content::Stored(it) => Some(MessageToTint {
            stream,
            seq: Some(seq),
            subject: &it.subject,
            payload: &it.payload,
        }),
        Content::InLog(Some(it)) => {
            // A mirror's message has the colour that it has in the origin.
            let origin = cx
                .flows
                .iter()
                .find(|flow| flow.is_mirror() && flow.has_destination(sequences.owner));
            let origin = origin.and_then(|flow| cx.streams.iter().find(|it| flow.has_origin(it)));
            let (key, seq) =
                origin.map_or((stream.clone(), None), |it| (stream_key(it), Some(seq)));
            cell.tone = cx
                .tint(MessageToTint {
                    stream: &key,
                    seq,
                    subject: &it.subject,
                    payload: &it.payload,
                })
                .0;
            None
        }
        _ => None,
    };
    if let Some(message) = tinted {
        let (tone, topic) = cx.tint(message);
        cell.tone = tone;
        cell.topic = Some(topic);
    }
    cell.label.tone = match kind {
        _ if cell.harm.is_some() => Token::Fault,
        CellKind::Gap | CellKind::Expected => Token::Faint,
        _ if cell.tone == Token::Edge => Token::Text,
        _ => cell.tone,
    };
    if matches!(content, Content::WithRival) {
        cell.label.text.clear();
        cell.a11y = "a message in the log of a leader without a majority".to_owned();
    }
    Some(cell)
}

/// Returns a grey cell with its number.
pub(super) fn plain_cell(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    seq: u64,
    kind: CellKind,
    rect: Rect,
) -> Cell {
    let entity = message_entity(stream, seq);
    Cell {
        selected: cx.selected.is_focus(&entity),
        is_lit: cx.attention.solid().contains(&entity),
        entity,
        seq,
        rect,
        kind,
        harm: None,
        label: centred(seq.to_string(), rect, TextStyle::Mono, Token::Text),
        content: Vec::new(),
        note: None,
        differs: false,
        topic: None,
        tone: Token::Edge,
        a11y: format!("sequence {seq}"),
    }
}

/// Marks a stored message that its origin has removed, that is on no disk, or that a server cannot read.
fn add_signs(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    origins: &flow_status::Origins<'_>,
    flushed: Option<u64>,
    cell: &mut Cell,
) {
    let Content::Stored(message) = sequences.at(cell.seq) else { return };
    let mut damaged = sequences
        .owner
        .replicas
        .iter()
        .filter(|it| stream_content::is_damaged(it.stream, cell.seq));
    if let Some(replica) = damaged.next() {
        cell.kind = CellKind::Damaged;
        let server = cx.names.name(replica.server);
        cell.a11y.push_str(&format!(", which {server} cannot read on its disk"));
    } else if cell.kind == CellKind::Live && flow_status::is_retained(origins, message) {
        cell.kind = CellKind::Retained;
        cell.a11y.push_str(", which its origin no longer has");
    } else if cell.kind == CellKind::Live && flushed.is_some_and(|flushed| cell.seq > flushed) {
        cell.kind = CellKind::Unflushed;
        cell.a11y.push_str(", only in memory");
    }
}

/// Returns the last sequence that some server has flushed to its disk. Before the first flush there is none:
/// all messages are alike then, and a mark on each would only distract.
fn last_flushed_seq(cx: StageContext<'_>, owner: &StreamView<'_>) -> Option<u64> {
    let world = cx.names.world();
    let on_disks = owner.replicas.iter().filter_map(|replica| {
        let server = world.server(replica.server)?;
        Some((last_seq(replica.stream), server.unsynced(world.now(), server.stream(owner.name)?)))
    });
    on_disks.map(|(last, unsynced)| last.saturating_sub(unsynced)).max().filter(|seq| *seq > 0)
}

/// Returns the remark after the last cell. In order of priority, it names the messages that are lost and
/// have no cell, differ from another stream, are only in memory, or were removed before the first cell.
pub(super) fn remark(
    sequences: &Sequences<'_>,
    row: &CellRow,
    rect: Rect,
    differing: &[String],
) -> Option<Label> {
    let of_kind = |kind: CellKind| row.cells.iter().filter(|cell| cell.kind == kind).count() as u64;
    let unflushed = of_kind(CellKind::Unflushed);
    let reused = sequences.reused();
    let (texts, tone) =
        if let Some((first, last)) = reused.clone().next().zip(reused.clone().next_back()) {
            let lost = reused.count() as u64;
            let mut texts = vec![format!("{} lost", count(lost, "earlier message"))];
            if last - first + 1 == lost {
                texts.insert(0, format!("lost: the earlier {}", numbers(&(first..=last))));
            }
            (texts, Token::Fault)
        } else if !differing.is_empty() {
            (differing.to_vec(), Token::Fault)
        } else if unflushed > 0 {
            (vec![format!("{} only in memory", count(unflushed, "message"))], Token::Muted)
        } else if sequences.end() == 0 {
            (vec!["no messages yet".to_owned()], Token::Faint)
        } else if row.range_labels.is_empty() {
            let first = row.cells.first().map_or(sequences.first, |cell| cell.seq);
            (vec![format!("{} removed", numbers(&removed_before(sequences, first)?))], Token::Muted)
        } else {
            return None;
        };
    let taken = row
        .cells
        .iter()
        .map(|cell| cell.rect)
        .chain(row.harm_ranges.iter().copied())
        .chain(row.range_labels.iter().map(Label::rect));
    let x = taken.map(|it| it.right()).fold(rect.x, f64::max) + 8.0;
    let at = Point::new(x, rect.centre().y + 4.0);
    let label = |text| Label { text, at, anchor: Anchor::Start, style: TextStyle::Small, tone };
    texts.into_iter().map(label).find(|label| label.rect().right() <= rect.right() - CELL_GAP)
}

/// Returns the sequences before `first`, unless the stream may never have had them.
fn removed_before(sequences: &Sequences<'_>, first: u64) -> Option<RangeInclusive<u64>> {
    (first > 1 && sequences.began_at_one()).then(|| 1..=first - 1)
}

fn centred(text: String, rect: Rect, style: TextStyle, tone: Token) -> Label {
    let at = Point::new(rect.centre().x, rect.centre().y + 4.0);
    Label { text, at, anchor: Anchor::Middle, style, tone }
}
