//! The message IDs that a stream remembers: each below its message, with the rest of its duplicate window.

use windtunnel_engine::jetstream::stream::{MSG_ID, RememberedId};
use windtunnel_engine::world::StreamView;
use windtunnel_model::{
    Column, IdMark, IdState, Point, Rect, StreamRow, TextStyle, Timer, TimerKind, TimerLook, Tone,
};

use super::context::{StageContext, message_entity};
use crate::layout::StreamRowPlace;
use crate::layout::labels::{centred, fit_name, in_row};

/// The most IDs that are read. No row has more columns that are wide enough for one.
const MAX_IDS: usize = 32;
/// The least width of a column with an ID.
const MIN_COLUMN_WIDTH: f64 = 60.0;
/// The radius of a ring, and the width that it takes before its ID.
const RING_RADIUS: f64 = 5.5;
const RING_WIDTH: f64 = 18.0;
/// The height of the plate of an ID, and the space at its ends.
const PLATE_HEIGHT: f64 = 20.0;
const PAD: f64 = 4.0;

/// Adds the IDs of a stream whose cells are drawn, if its place has a line for them.
pub(super) fn add(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    place: &StreamRowPlace,
    stream_row: &mut StreamRow,
) {
    let (Some(line), Some(best)) = (place.ids_line(), owner.best()) else { return };
    let remembered: Vec<RememberedId> =
        best.stream.remembered_ids(cx.world().now()).take(MAX_IDS).collect();
    let line = Rect { y: line.centre().y - PLATE_HEIGHT / 2.0, h: PLATE_HEIGHT, ..line };
    let mut marks = Vec::new();
    for Column { seqs, rect } in &stream_row.columns {
        let seq = *seqs.start();
        if seq < *seqs.end() || rect.w < MIN_COLUMN_WIDTH {
            continue;
        }
        let known = remembered.iter().find(|it| it.seq == seq);
        let stored = best.stream.store().get(seq);
        let is_beyond_read = remembered.len() == MAX_IDS && remembered[MAX_IDS - 1].seq > seq;
        let (state, text, tone) = match (known, stored.map(|it| it.header(MSG_ID))) {
            (Some(it), _) if has_recognised_retry(cx, owner, it) => {
                (IdState::Recognised, &*it.id, Tone::Ack)
            }
            (Some(it), _) => (IdState::Remembered, &*it.id, Tone::Text),
            (None, Some(Some(id))) if !is_beyond_read => (IdState::Forgotten, id, Tone::Faint),
            (None, Some(None)) => (IdState::Absent, "no ID", Tone::Faint),
            _ => continue,
        };
        let id = if state == IdState::Absent { "" } else { text }.into();
        let style = TextStyle::SmallMono;
        let for_ring = if known.is_some() { RING_WIDTH } else { 0.0 };
        let text = fit_name(text, style, rect.w - for_ring - PAD);
        let w = (style.width(&text) + for_ring + 2.0 * PAD).min(rect.w + PAD);
        let plate = Rect { x: rect.centre().x - w / 2.0, w, ..line };
        let words = Rect { x: plate.x + for_ring, w: w - for_ring, ..plate };
        stream_row.timers.extend(known.map(|it| Timer {
            owner: message_entity(owner, seq),
            kind: TimerKind::Window,
            look: TimerLook::Ring,
            bar: Rect::around(
                Point::new(plate.x + PLATE_HEIGHT / 2.0, plate.centre().y),
                RING_RADIUS,
            ),
            during: it.during.clone(),
            text: None,
        }));
        let label = centred(text, words, style, tone);
        let until = known.map(|it| it.during.end);
        marks.push(IdMark { seq, rect: plate, label, id, until, state });
    }
    let free_to = marks.first().map_or(line.right(), |mark| mark.rect.x);
    let headings = ["IDs remembered", "IDs"].into_iter();
    let heading =
        |text: &str| in_row(text.to_owned(), line, line.x + 10.0, TextStyle::Small, Tone::Muted);
    stream_row.statuses.extend(headings.map(heading).find(|it| it.rect().right() + PAD <= free_to));
    let known =
        marks.iter().filter(|it| matches!(it.state, IdState::Remembered | IdState::Recognised));
    stream_row.a11y.extend(known.map(|mark| format!("; remembers the ID {}", mark.id)));
    stream_row.ids = marks;
}

fn has_recognised_retry(cx: StageContext<'_>, owner: &StreamView<'_>, id: &RememberedId) -> bool {
    let tracked = cx.world().tracked_at(&owner.key(), id.seq, id.during.start);
    tracked.is_some_and(|(_, message)| message.is_deduplicated)
}
