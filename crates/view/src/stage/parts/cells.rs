//! The cells of a tape: the newest messages that fit, each with what is special about it.

use std::sync::Arc;

use windtunnel_engine::world::StreamView;

use super::cell_row::{APART, Piece, Widths, pieces, range_text};
use super::cell_text::CellText;
use super::stream_health::rivals;
use super::{StageContext, cell_notes, divergence, flow_status};
use crate::base::entity::Entity;
use crate::base::format::count;
use crate::base::palette::Token;
use crate::model::{Anchor, Cell, CellKind, Label, Point, Rect, TextStyle};
use crate::query::stream_content::{self, StoredMessage, is_tombstone, last_seq};
use crate::stage::layout::TAPE;

/// The room that is kept after the last cell for a [`remark`], on a tape at least three times as wide.
const REMARK: f64 = 190.0;
/// The part of a tape that bare numbers may take, so that no message has to be folded away.
const NUMBERS: f64 = 0.45;

/// Returns the newest cells that fit, and the ranges of the others. Those after the last one are
/// not in the stream: they are only in a log so far, or lost.
pub(super) fn draw(
    view: StageContext<'_>,
    owner: &StreamView<'_>,
    lost: &[u64],
    rect: Rect,
) -> (Vec<Cell>, Vec<Label>) {
    let Some(stream) = owner.best().map(|best| best.stream) else { return Default::default() };
    let state = stream_content::state(stream);
    let rivals = rivals(owner);
    let mut in_log = 0;
    let mut unstored = 0_u64;
    for replica in &owner.replicas {
        let held = stream_content::held_until(replica);
        let leads = rivals.iter().any(|rival| rival.server == replica.server);
        if leads && !std::ptr::eq(replica.stream, stream) {
            // Of two leaders, one has messages that the stream will never get.
            unstored = unstored.saturating_add(held.saturating_sub(last_seq(replica.stream)));
        } else {
            in_log = in_log.max(held);
        }
    }
    let last = lost.iter().copied().fold(state.last_seq.max(in_log), u64::max);
    let end = last.saturating_add(unstored);
    if end == 0 {
        return Default::default();
    }
    // An emptied stream still shows its last sequence.
    let first = state.first_seq.min(state.last_seq).max(1);
    let total = (end - first).saturating_add(1);
    let number = (TextStyle::Mono.width(&end.to_string()) + 8.0).max(22.0);
    // As many cells as a stream may have fill its tape, so that a full stream looks full.
    let limit = u64::try_from(stream.config().max_msgs).ok().filter(|limit| *limit > 0);
    let share =
        limit.map_or(0.0, |limit| (rect.w - APART) / limit.max(total) as f64 - APART - 0.01);
    let deliveries = cell_notes::deliveries(view, owner);
    let height = rect.h - 2.0 * APART;
    let text = |seq: u64, is_detailed: bool| {
        let message = stream_content::get(stream, seq)?;
        let trouble = cell_notes::trouble(view, owner, seq, &deliveries);
        Some(match is_detailed {
            true => CellText::new(
                seq,
                Some(message),
                trouble.or_else(|| {
                    cell_notes::relation(view, owner, message).filter(|_| rect.h >= TAPE)
                }),
                height,
            ),
            false => CellText::new(seq, None, Some(trouble?), height),
        })
    };
    let widths = |seq: u64| {
        let bare = text(seq, false)
            .map_or(number, |text| text.width().min(rect.w - 2.0 * APART))
            .max(number);
        let detailed = text(seq, true).map(|text| text.width());
        match share >= bare {
            true => Widths {
                bare: share,
                detailed: detailed.filter(|width| *width <= share).map(|_| share),
            },
            false => Widths { bare, detailed },
        }
    };
    let origins = flow_status::origins(view, owner);
    let flushed = flushed(view, owner);
    let has_remark = !lost.is_empty()
        || flushed.is_some_and(|seq| seq < state.last_seq)
        || !divergence::words(view, owner).is_empty();
    let room = if has_remark && share < number && rect.w >= 3.0 * REMARK {
        rect.w - REMARK
    } else {
        rect.w
    };
    // The signs on older cells then matter more than the words on newer ones.
    let numbers = if has_remark { room } else { room * NUMBERS };
    let mut x = rect.x + APART;
    let mut cells = Vec::new();
    let mut older = Vec::new();
    for piece in pieces(first..=end, view.pinned_in(owner), room, numbers, &widths) {
        let place = Rect::new(x, rect.y + APART, piece.span() - APART, height);
        x += piece.span();
        let (seq, is_detailed) = match piece {
            Piece::Cell { seq, is_detailed, .. } => (seq, is_detailed),
            Piece::Range(range) => {
                older.push(centred(range_text(&range), place, TextStyle::SmallMono, Token::Muted));
                continue;
            }
        };
        let message = stream_content::get(stream, seq);
        let mut cell = cell(view, owner, seq, message, place);
        if seq > last {
            cell.kind = CellKind::Appended;
            (cell.tone, cell.label.text) = (Token::Text, String::new());
            cell.a11y = "a message in the log of a leader without a majority".to_owned();
        } else if seq > in_log {
            (cell.kind, cell.label.tone) = (CellKind::Lost, Token::Fault);
            cell.a11y = format!("sequence {seq}, acknowledged and lost");
        } else if seq > state.last_seq {
            cell.kind = CellKind::Appended;
            (cell.tone, cell.label.tone) = (Token::Text, Token::Text);
            cell.a11y = format!("sequence {seq}, in a log, not stored yet");
        }
        if cell.kind == CellKind::Live
            && message.is_some_and(|message| flow_status::is_retained(&origins, message))
        {
            cell.kind = CellKind::Retained;
            cell.a11y.push_str(", which its origin has no more");
        }
        if cell.kind == CellKind::Live && flushed.is_some_and(|flushed| seq > flushed) {
            (cell.kind, cell.label.tone) = (CellKind::Unflushed, Token::Text);
            cell.a11y.push_str(", only in memory");
        }
        let mut damaged =
            owner.replicas.iter().filter(|r| stream_content::is_damaged(r.stream, seq));
        if let Some(replica) = damaged.next() {
            if cell.kind == CellKind::Unflushed {
                cell.label.tone = Token::OnMark;
            }
            cell.kind = CellKind::Damaged;
            let server = view.names.name(replica.server);
            cell.a11y.push_str(&format!(", which {server} cannot read on its disk"));
        }
        if let Some(text) = text(seq, is_detailed) {
            text.write(&mut cell);
        }
        cell.a11y.extend(cell.note.iter().map(|note| format!(" {}", note.text)));
        cells.push(cell);
    }
    (cells, older)
}

/// Returns the last sequence that some server has flushed to its disk. Before the first flush there is none:
/// all messages are alike then, and a mark on each would only distract.
fn flushed(view: StageContext<'_>, owner: &StreamView<'_>) -> Option<u64> {
    let world = view.names.world();
    let on_disks = owner.replicas.iter().filter_map(|replica| {
        let server = world.server(replica.server)?;
        Some((last_seq(replica.stream), server.unsynced(world.now(), server.stream(owner.name)?)))
    });
    on_disks.map(|(last, unsynced)| last.saturating_sub(unsynced)).max().filter(|seq| *seq > 0)
}

/// Returns a text for the room after the last cell: how many are lost, or else the words for those that
/// differ from another stream, or else how many are only in memory, or else which are gone before the first.
pub(super) fn remark(
    owner: &StreamView<'_>,
    cells: &[Cell],
    rect: Rect,
    lost: u64,
    differing: &[String],
) -> Option<Label> {
    let last = cells.last()?;
    let of_kind = |kind: CellKind| cells.iter().filter(|cell| cell.kind == kind).count() as u64;
    let (texts, tone) = match of_kind(CellKind::Unflushed) {
        _ if of_kind(CellKind::Lost) > 0 => {
            (vec![format!("{} lost", count(lost, "message"))], Token::Fault)
        }
        _ if !differing.is_empty() => (differing.to_vec(), Token::Fault),
        0 => (vec![gone(owner)?], Token::Muted),
        unflushed => {
            (vec![format!("{} only in memory", count(unflushed, "message"))], Token::Muted)
        }
    };
    let at = Point::new(last.rect.right() + 8.0, rect.centre().y + 4.0);
    let label = |text| Label { text, at, anchor: Anchor::Start, style: TextStyle::SmallMono, tone };
    texts.into_iter().map(label).find(|label| label.rect().right() <= rect.right() - APART)
}

/// Names the sequences before a stream's first message, unless it may never have had them.
fn gone(owner: &StreamView<'_>) -> Option<String> {
    let stream = owner.best()?.stream;
    let before = stream_content::state(stream).first_seq.checked_sub(1).filter(|seq| *seq > 0)?;
    let began_at_one = stream.config().mirror.is_none() && stream.config().first_seq <= 1;
    began_at_one.then(|| format!("#{} removed", range_text(&(1..=before))))
}

fn cell(
    view: StageContext<'_>,
    stream: &StreamView<'_>,
    seq: u64,
    message: Option<&Arc<StoredMessage>>,
    rect: Rect,
) -> Cell {
    let kind = match message {
        None => CellKind::Gap,
        Some(message) if is_tombstone(message) => CellKind::Tombstone,
        Some(_) => CellKind::Live,
    };
    let entity = Entity::Message { cluster: stream.cluster, stream: Arc::clone(stream.name), seq };
    let subject = message.map_or_else(String::new, |message| message.subject.to_string());
    let tone = match kind {
        CellKind::Gap => Token::Line,
        _ => Token::of_subject(&subject),
    };
    Cell {
        selected: view.selected.is_focus(&entity),
        is_lit: view.attention.lit.contains(&entity),
        entity,
        seq,
        rect,
        kind,
        label: centred(
            seq.to_string(),
            rect,
            TextStyle::Mono,
            match kind {
                CellKind::Live | CellKind::Retained => Token::OnMark,
                CellKind::Gap => Token::Faint,
                _ => Token::Text,
            },
        ),
        a11y: match message {
            None => format!("sequence {seq}, removed"),
            Some(message) => {
                let bytes = count(message.payload.len() as u64, "byte");
                format!("sequence {seq}, {subject}, {bytes}")
            }
        },
        note: None,
        differs: false,
        content: Vec::new(),
        subject,
        tone,
    }
}

fn centred(text: String, rect: Rect, style: TextStyle, tone: Token) -> Label {
    let at = Point::new(rect.centre().x, rect.centre().y + 4.0);
    Label { text, at, anchor: Anchor::Middle, style, tone }
}
