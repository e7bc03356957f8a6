//! The status of messages for the streams that copy only some of them: a row below the cells for each.

use windtunnel_diagnosis::cause::state;
use windtunnel_engine::world::{MessageStatus, StreamReader, StreamView};
use windtunnel_model::{Rect, StreamRow, TextStyle, Tone};
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::streams::stream_content::get;

use super::context::StageContext;
use crate::layout::labels::{centred, fit, fit_name, in_row};
use crate::layout::{STATUS_ROW_HEIGHT, StreamRowPlace};

/// The minimum width of a cell that has its status in words.
const MIN_WIDTH_FOR_WORDS: f64 = 56.0;
/// The minimum width of a stream at which the names of its copies stand at the left of their rows.
const MIN_WIDTH_FOR_NAMES: f64 = 420.0;
/// The maximum width of such a name.
const MAX_NAME_WIDTH: f64 = 150.0;
/// The space before a name or a status.
const PAD: f64 = 7.0;

/// Returns the width that the names of a stream's lanes and copies need before its first cell.
pub(super) fn names_width(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    place: &StreamRowPlace,
) -> f64 {
    let has_names = place.status_rows > 1 || place.indent > 0.0;
    if !has_names || place.rect.w < MIN_WIDTH_FOR_NAMES {
        return place.indent;
    }
    let copies = filtered_copies(cx.feeds, cx.streams, owner);
    let widths = copies.map(|it| TextStyle::Strong.width(it.name).min(MAX_NAME_WIDTH) + 2.0 * PAD);
    widths.fold(place.indent, f64::max)
}

/// Adds the statuses of a stream's cells.
pub(super) fn add(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    place: &StreamRowPlace,
    stream_row: &mut StreamRow,
) {
    if stream_row.is_offline {
        return;
    }
    let Some(best) = owner.best() else { return };
    let copies: Vec<_> = filtered_copies(cx.feeds, cx.streams, owner).collect();
    let names_width = names_width(cx, owner, place);
    let best_row = stream_row.replicas.iter().find(|row| row.server == best.server);
    let cells = best_row.map_or(&stream_row.cells, |row| &row.cells);
    for (index, copy) in copies.iter().take(place.status_rows).enumerate() {
        let y = place.rect.y + place.cells_height - 2.0 + index as f64 * STATUS_ROW_HEIGHT;
        let row = Rect { y, h: STATUS_ROW_HEIGHT, ..place.rect };
        if names_width > 0.0 {
            let name = fit_name(copy.name, TextStyle::Strong, names_width - PAD);
            let name = in_row(name, row, row.x + PAD, TextStyle::Strong, Tone::Muted);
            stream_row.statuses.push(name);
        }
        let feeds = cx.feeds.iter().filter(|it| it.has_origin(owner) && it.has_destination(copy));
        let sources = feeds.map(|feed| StreamReader::Copy { stream: copy, source: feed.source });
        for cell in cells {
            let Some(message) = get(best.stream, cell.seq) else { continue };
            let mut statuses = sources.clone().map(|it| cx.statuses.status(message.into(), it));
            let (words, sign, tone) = match statuses.find(|it| *it != MessageStatus::FilteredOut) {
                None => (state::FILTERED_OUT, "–", Tone::Faint),
                Some(MessageStatus::BeforeStart) => (state::BEFORE_START, "·", Tone::Faint),
                Some(MessageStatus::Copied(_)) => (state::COPIED, "✓", Tone::Ack),
                Some(MessageStatus::Duplicate) => ("duplicate", "=", Tone::Muted),
                Some(MessageStatus::Missed(_)) => (state::MISSED, "!", Tone::Fault),
                Some(_) => (state::WAITING, "", Tone::Muted),
            };
            if cell.rect.w < MIN_WIDTH_FOR_WORDS {
                // A sign cannot say which of several copies it is about.
                if place.has_tokens && !sign.is_empty() && (copies.len() == 1 || names_width > 0.0)
                {
                    let room = Rect { x: cell.rect.x, w: cell.rect.w, ..row };
                    stream_row.statuses.push(centred(
                        sign.to_owned(),
                        room,
                        TextStyle::Strong,
                        tone,
                    ));
                }
                continue;
            }
            let style = TextStyle::Small;
            let text = if copies.len() > 1 && names_width == 0.0 {
                format!("{}: {words}", fit_name(copy.name, style, cell.rect.w / 2.0))
            } else {
                words.to_owned()
            };
            let text = fit(&text, style, cell.rect.w - PAD);
            stream_row.statuses.push(in_row(text, row, cell.rect.x + PAD, style, tone));
        }
    }
}

/// Returns the streams that copy only some subjects of `origin`.
pub(super) fn filtered_copies<'a>(
    feeds: &'a [Feed<'a>],
    streams: &'a [StreamView<'a>],
    origin: &StreamView<'_>,
) -> impl Iterator<Item = &'a StreamView<'a>> + use<'a> {
    let filtered: Vec<&Feed<'_>> =
        feeds.iter().filter(|feed| feed.has_filter() && feed.has_origin(origin)).collect();
    streams.iter().filter(move |copy| filtered.iter().any(|feed| feed.has_destination(copy)))
}
