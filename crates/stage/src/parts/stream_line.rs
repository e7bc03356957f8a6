//! A stream that is collapsed to a line: its newest cells, or its keys or objects, and its state.

use windtunnel_model::{Anchor, Label, Rect, StreamRow, TextStyle, Tone};
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::outages::partition::is_region_down;
use windtunnel_text::escaped;

use super::bucket_rows::{Contents, Entry};
use super::fullness::Usage;
use super::harm::Tally;
use super::sequences::Sequences;
use super::{StageContext, cell_notes, cells, feed_status};
use crate::layout::labels::{fit, in_row};

/// The maximum number of keys or objects that a line lists.
const MAX_LISTED_ENTRIES: usize = 8;
/// The minimum width of a status, so that the cells do not move when a mirror is behind for a moment.
const MIN_STATUS_WIDTH: f64 = 62.0;
/// The width that the cells keep beside a status, unless that is a fault or a wait.
const MIN_CELLS_WIDTH: f64 = 90.0;

/// Fills the line of a stream. Returns its state for screen readers, each part after a comma.
pub(super) fn fill<'a>(
    cx: StageContext<'a>,
    sequences: &'a Sequences<'a>,
    contents: Option<&Contents>,
    stream_row: &mut StreamRow,
) -> String {
    let stream = sequences.owner;
    let rect = stream_row.rect;
    let style = TextStyle::SmallMono;
    let label = |text: &str, room: Rect, x: f64, tone| {
        in_row(fit(text, style, room.w - 10.0), rect, x, style, tone)
    };
    let harm =
        Tally::in_stream(cx, stream).first().map(|worst| (vec![worst.own_text()], Tone::Fault));
    // A region that is down says so once, for all its streams.
    let is_dark = is_region_down(cx.world(), stream.cluster);
    let status = if is_dark { None } else { feed_status::status_texts(cx, stream) };
    let is_failing = status.as_ref().is_some_and(|(_, tone)| *tone == Tone::Fault);
    let lacks_contact = feed_status::lacks_contact(cx, stream);
    let (states, tone) = if is_failing || lacks_contact { status } else { harm.or(status) }
        .unwrap_or((Vec::new(), Tone::Ack));
    let notes = cell_notes::summary(cx, stream);
    let is_narrow = rect.w < MIN_CELLS_WIDTH + MIN_STATUS_WIDTH;
    let mut sources = cx.feeds_into(stream);
    let first = sources.next();
    let only_source = if sources.next().is_none() { first } else { None };
    let filter = only_source.and_then(Feed::label).filter(|text| style.width(text) < rect.w / 2.0);
    let (text, tone) = match (tone, &notes) {
        _ if tone == Tone::Fault || lacks_contact => (
            states.iter().find(|text| style.width(text) < rect.w * 0.8).or(states.last()).cloned(),
            tone,
        ),
        (_, Some(notes)) => (Some(notes.clone()), Tone::Text),
        _ if filter.is_some() => (filter, Tone::Text),
        _ if is_narrow => (None, tone),
        (Tone::Ack, None) if stream.mirror().is_some() => (Some("mirror".to_owned()), Tone::Muted),
        (Tone::Ack, None) => (Usage::from_stream(stream).map(|usage| usage.short), Tone::Muted),
        (_, None) => (states.last().cloned(), tone),
    };
    let status =
        text.map(|text| label(&text, rect, rect.right() - 5.0, tone).anchored(Anchor::End));
    let min_status_width = if states.is_empty() || is_narrow { 0.0 } else { MIN_STATUS_WIDTH };
    let status_width = status.as_ref().map_or(0.0, |it| it.rect().w + 8.0).max(min_status_width);
    let rest = Rect { w: rect.w - status_width, ..rect };
    let mut words: Vec<Label> = status.into_iter().collect();
    let has_lit_message = cx.lit_in(stream.cluster, stream.name).next().is_some();
    let listing = if has_lit_message { None } else { contents.map(names) };
    match listing {
        Some(text) => words.push(label(&text, rest, rect.x + 6.0, Tone::Text)),
        None if sequences.end() == 0 && !stream_row.subjects.is_empty() => {
            let text = format!("stores {}", stream_row.subjects.join(", "));
            words.push(label(&text, rest, rect.x + 6.0, Tone::Faint));
        }
        None => cells::draw(cx, sequences, &[], rest, 0.0).move_into(stream_row),
    }
    stream_row.line = Some(words);
    stream_row.state = states.first().cloned();
    let state = if stream_row.leader.is_some() { states.first() } else { None };
    state.into_iter().chain(&notes).map(|text| format!(", {text}")).collect()
}

/// Returns the first keys of a bucket with their values, or the first objects of a store.
fn names(contents: &Contents) -> String {
    let name = |entry: &Entry| match entry {
        Entry::Key { key, .. } if key.is_live() => {
            Some(format!("{}={}", key.name, escaped(&key.last()?.message.payload, 16)))
        }
        Entry::Object { object, .. } if !object.info.deleted => Some(object.name.clone()),
        _ => None,
    };
    let mut all = contents.entries.iter().filter_map(name);
    let mut names: Vec<String> = all.by_ref().take(MAX_LISTED_ENTRIES).collect();
    names.extend(all.next().map(|_| "…".to_owned()));
    if names.is_empty() { "empty".to_owned() } else { names.join(", ") }
}
