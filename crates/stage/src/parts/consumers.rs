//! The consumers of a stream: a lane for each with its name and its marks, and a count of those without one.

use windtunnel_engine::world::{ConsumerView, StreamView};
use windtunnel_model::{
    Column, ConsumerLane, ConsumerMark, Label, Point, Rect, StreamRow, TextStyle, Tone,
};
use windtunnel_query::Entity;
use windtunnel_text::count;

use super::a11y;
use super::consumer_words::{self, Note, consumers_in_use, has_lane};
use super::context::StageContext;
use super::lane_marks::{self, MarkPainter};
use super::lane_state::LaneState;
use super::pieces::CELL_GAP;
use super::places::AppPlace;
use crate::layout::labels::{fit, fit_name, in_row};
use crate::layout::{LanePlace, StreamRowPlace};

/// The space before a name.
pub(super) const PAD: f64 = 10.0;
/// The space between a name and its note.
const NOTE_GAP: f64 = 6.0;
/// The distance between the two lines of a heading.
const LINE_HEIGHT: f64 = 14.0;

/// Adds the lanes of a stream whose cells are drawn.
pub(super) fn add_lanes<'a>(
    cx: StageContext<'a>,
    stream: &'a StreamView<'a>,
    place: &StreamRowPlace,
    apps: &[AppPlace],
    stream_row: &mut StreamRow,
) {
    let mut consumers = consumers_in_use(cx.consumers, stream);
    for lane in &place.lanes.all {
        stream_row.lane_places.push(lane.rect);
        let app_count =
            apps.iter().filter(|app| app.consumer_in(stream) == Some(&lane.name)).count();
        match consumers.iter().position(|it| *it.name == lane.name) {
            Some(index) => {
                add_lane(cx, stream, consumers.remove(index), lane, app_count, stream_row)
            }
            None => stream_row.lane_notes.extend(vacant_lane(cx, stream, lane, app_count)),
        }
    }
    let small =
        |text: String, row: Rect| in_row(text, row, row.x + PAD, TextStyle::Small, Tone::Muted);
    if place.indent > 0.0 && !place.has_title_inside() && !place.has_tokens {
        stream_row
            .lane_notes
            .push(small("Messages".to_owned(), Rect { h: place.cells_height, ..place.rect }));
    }
    consumers.retain(|it| has_lane(it) || !place.replicas.is_empty());
    if let Some(row) = place.lanes.more
        && !consumers.is_empty()
    {
        let hidden = count(consumers.len() as u64, "consumer");
        stream_row.a11y.push_str(&format!("; {hidden} without a lane"));
        stream_row.lane_places.push(row);
        stream_row.lane_notes.push(small(format!("+{hidden}"), row));
    }
}

/// Returns the mark of a consumer without its labels.
pub(super) fn mark(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    at: Point,
    lane: Option<ConsumerLane>,
) -> ConsumerMark {
    let world = cx.world();
    let server = consumer.best().and_then(|best| world.server(best.server));
    let info = server.and_then(|it| it.consumer_info(world.now(), stream.name, consumer.name));
    let entity = Entity::consumer(stream.cluster, stream.name, consumer.name);
    ConsumerMark {
        at,
        lane,
        labels: Vec::new(),
        is_named: has_lane(consumer),
        hold: consumer_words::shown_hold(cx, consumer),
        paused: info.as_ref().is_some_and(|info| info.paused),
        has_leader: consumer.leader().is_some(),
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.is_focus(&entity),
        a11y: a11y::consumer(cx.names, consumer, info.as_ref()),
        entity,
    }
}

fn add_lane<'a>(
    cx: StageContext<'a>,
    stream: &'a StreamView<'a>,
    consumer: &'a ConsumerView<'a>,
    place: &LanePlace,
    app_count: usize,
    stream_row: &mut StreamRow,
) {
    let tokens = cx.tokens_in(stream);
    let mut lane = ConsumerLane { rect: place.rect, marks: Vec::new(), next: None, pointer: None };
    if let Some(strip) = place.marks
        && let Some(state) = LaneState::new(cx.world(), cx.statuses, stream, consumer)
    {
        // A bucket may show only its keys. One mark then stands for all its messages.
        let seqs = stream_row.first_seq.max(1)..=stream_row.last_seq;
        let whole = [Column { seqs, rect: strip.grow(-CELL_GAP) }];
        let has_only_keys = stream_row.card.is_some() && stream_row.columns.is_empty();
        let columns = if has_only_keys { &whole } else { &stream_row.columns[..] };
        let has_leader = consumer.leader().is_some();
        let painter = MarkPainter {
            cx,
            stream,
            state,
            strip,
            names_apps: app_count > 1,
            has_leader,
            scale: stream_row.scale,
            tokens,
        };
        stream_row.timers.extend(painter.fill(columns, &mut lane));
    }
    let marks_in_words = lane_marks::describe(&lane);
    let mut mark = mark(cx, stream, consumer, place.rect.centre(), Some(lane));
    let name = if has_lane(consumer) {
        consumer.name.to_string()
    } else {
        fit(&consumer_words::name(cx, consumer), TextStyle::Name, place.heading.w - PAD)
    };
    let backlog = || if app_count > 1 { consumer_words::backlog(cx, consumer) } else { None };
    let mut note = consumer_words::hold(cx, consumer)
        .or_else(backlog)
        .unwrap_or_else(|| consumer_words::settings(stream, consumer));
    if let Some(text) = note.texts.first()
        && !mark.a11y.contains(text.as_str())
    {
        mark.a11y.push_str(&format!(", {text}"));
    }
    mark.a11y.push_str(&marks_in_words);
    // Beside tokens, a lane has a second line only for news.
    if tokens.is_some() {
        let fits = |text: &str| PAD + TextStyle::Small.width(text) <= place.heading.w;
        note.texts.retain(|text| text != consumer_words::PLAIN_NOTE && fits(text));
    }
    mark.labels = heading(&name, Tone::Text, note, place.heading);
    stream_row.consumers.push(mark);
}

/// Returns the words in a lane whose consumer is deleted, or is awaited by an app.
fn vacant_lane(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    place: &LanePlace,
    app_count: usize,
) -> Vec<Label> {
    let world = cx.world();
    let log =
        world.latest_consumer(&stream.key(), &place.name).and_then(|it| world.consumer_log(it));
    let texts = if log.is_some_and(|log| log.deletion.is_some()) {
        vec!["deleted".to_owned()]
    } else if app_count > 0 {
        vec!["does not exist".to_owned(), "missing".to_owned()]
    } else {
        return Vec::new();
    };
    heading(&place.name, Tone::Faint, Note { texts, tone: Tone::Deliver }, place.heading)
}

/// Returns a name, and its note below or after it if that fits. A warning shortens the name if it must.
fn heading(name: &str, tone: Tone, note: Note, room: Rect) -> Vec<Label> {
    let style = TextStyle::Small;
    let has_two_lines = room.h > 2.0 * LINE_HEIGHT && !note.texts.is_empty();
    let shift = if has_two_lines { LINE_HEIGHT / 2.0 } else { 0.0 };
    let line = |by: f64| room.moved(Point::new(0.0, by));
    let for_warning = match note.texts.last() {
        Some(text) if !has_two_lines && note.tone != Tone::Muted => style.width(text) + NOTE_GAP,
        _ => 0.0,
    };
    let name = fit_name(name, TextStyle::Name, room.w - PAD - for_warning);
    let name = in_row(name, line(-shift), room.x + PAD, TextStyle::Name, tone);
    let x = if has_two_lines { name.at.x } else { name.rect().right() + NOTE_GAP };
    let text = note.texts.into_iter().find(|text| x + style.width(text) <= room.right());
    std::iter::once(name)
        .chain(text.map(|text| in_row(text, line(shift), x, style, note.tone)))
        .collect()
}
