//! Consumers below their streams. In a folded region each is a bar with its progress. In an unfolded one it
//! has a row, with a caret at its next message.

use windtunnel_engine::nats::api::ConsumerInfo;
use windtunnel_engine::world::{ConsumerView, StreamView};

use super::consumer_words::{consumers_in_use, entity, name, progress, short_name, shortened};
use super::context::StageContext;
use crate::base::palette::Token;
use crate::model::{
    Anchor, Cell, ConsumerForm, ConsumerMark, Label, Point, Rect, StreamRow, TextStyle,
};
use crate::query::bucket::Watcher;
use crate::stage::layout::labels::{LabelPlacer, fit, fit_name, in_row};
use crate::stage::layout::{CONSUMER_ROW_HEIGHT, StreamRowPlace};
use crate::text::caption::a11y;

/// The minimum distance between two carets.
const MIN_CARET_DISTANCE: f64 = 13.0;
/// The space at the ends of a bar, and between its words.
const PAD: f64 = 11.0;

/// Draws the consumers of a stream whose cells are drawn.
pub(super) fn draw(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    place: &StreamRowPlace,
    stream_row: &StreamRow,
) -> Vec<ConsumerMark> {
    let mut consumers = consumers_in_use(cx.consumers, stream);
    // Only an unfolded region has rows for consumers.
    if place.consumer_rows == 0 {
        let bar = |consumer: &ConsumerView<'_>| {
            let rect = place.bars.iter().find(|bar| bar.name == *consumer.name)?.rect;
            placer.take(rect);
            Some(bar(cx, stream, consumer, rect))
        };
        return consumers.into_iter().filter_map(bar).collect();
    }
    if stream_row.card.is_none() {
        return carets(cx, placer, stream, &consumers, place, &stream_row.cells);
    }
    // The consumer of a watch that has ended stays for a while.
    consumers.retain(|it| {
        Watcher::from_consumer(cx.names, it).is_none_or(|watcher| watcher.app.is_some())
    });
    watchers(cx, placer, stream, &consumers, place.rect)
}

/// Returns the mark of a consumer without its labels, and the consumer's info.
pub(super) fn mark(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    at: Point,
    form: ConsumerForm,
) -> (ConsumerMark, Option<ConsumerInfo>) {
    let world = cx.names.world();
    let server = consumer.best().and_then(|best| world.server(best.server));
    let info = server.and_then(|it| it.consumer_info(world.now(), stream.name, consumer.name));
    let entity = entity(stream, consumer);
    let mark = ConsumerMark {
        at,
        form,
        labels: Vec::new(),
        floor: None,
        paused: info.as_ref().is_some_and(|info| info.paused),
        has_leader: consumer.leader().is_some(),
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.is_focus(&entity),
        a11y: a11y::consumer(cx.names, consumer, info.as_ref()),
        entity,
    };
    (mark, info)
}

/// Draws a consumer as a bar, with its name and as much of its progress as fits.
fn bar(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    rect: Rect,
) -> ConsumerMark {
    let (mut mark, info) = mark(cx, stream, consumer, rect.centre(), ConsumerForm::Bar(rect));
    let name = fit_name(consumer.name, TextStyle::Name, rect.w - 2.0 * PAD);
    let name = in_row(name, rect, rect.x + PAD, TextStyle::Name, Token::Text);
    let style = TextStyle::Small;
    let kind = in_row("consumer".to_owned(), rect, name.rect().right() + PAD, style, Token::Muted);
    let mut end = rect.right() - PAD;
    let words = progress(cx, consumer, info.as_ref());
    let fits_after =
        |label: &Label, text: &String| label.rect().right() + PAD + style.width(text) <= end;
    let text = shortened(&words).find(|text| fits_after(&kind, text));
    if let Some(text) = text.or_else(|| shortened(&words).find(|text| fits_after(&name, text))) {
        let tone = if mark.has_leader { Token::Muted } else { Token::Fault };
        let label = Label { anchor: Anchor::End, ..in_row(text, rect, end, style, tone) };
        end = label.rect().x - PAD;
        mark.labels.push(label);
    }
    mark.labels.insert(0, name);
    mark.labels.extend(Some(kind).filter(|kind| kind.rect().right() <= end));
    mark
}

/// Draws the consumers of a stream in an unfolded region, each as a caret at its next message.
fn carets(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    consumers: &[&ConsumerView<'_>],
    place: &StreamRowPlace,
    cells: &[Cell],
) -> Vec<ConsumerMark> {
    let rect = place.rect;
    let selected = consumers.iter().position(|it| cx.selected.is_focus(&entity(stream, it)));
    let mut marks: Vec<ConsumerMark> = Vec::new();
    for (n, consumer) in consumers.iter().enumerate() {
        let Some(best) = consumer.best() else { continue };
        let y = rect.bottom() + 2.0 + n.min(place.consumer_rows - 1) as f64 * CONSUMER_ROW_HEIGHT;
        let mut x = caret_x(rect, cells, best.consumer.next_sequence());
        while marks.iter().any(|mark| mark.at.y == y && (mark.at.x - x).abs() < MIN_CARET_DISTANCE)
        {
            x += MIN_CARET_DISTANCE;
        }
        let (mut mark, info) = mark(cx, stream, consumer, Point::new(x, y), ConsumerForm::Caret);
        if n == selected.unwrap_or(0) {
            mark.floor = underline(rect, cells, best.consumer.ack_floor().sseq);
        }
        let words = [vec![name(cx, consumer)], progress(cx, consumer, info.as_ref())].concat();
        let texts: Vec<String> = shortened(&words).chain(short_name(cx, consumer)).collect();
        placer.take(Rect::new(x - 5.0, y, 10.0, 10.0));
        mark.labels.extend(placer.label(label(rect, &mark, &texts)));
        marks.push(mark);
    }
    marks
}

/// Draws the consumers of a bucket or store in one row, with the keys or objects that they watch.
fn watchers(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    consumers: &[&ConsumerView<'_>],
    rect: Rect,
) -> Vec<ConsumerMark> {
    let mut x = rect.x + 14.0;
    let mut marks = Vec::new();
    for consumer in consumers {
        let at = Point::new(x, rect.bottom() + 2.0);
        let (mut mark, _) = mark(cx, stream, consumer, at, ConsumerForm::Caret);
        let label = label(Rect { x, w: rect.right() - x, ..rect }, &mark, &[name(cx, consumer)]);
        placer.take(Rect::new(x - 5.0, at.y, 10.0, 10.0));
        x += 24.0 + label.rect().w;
        mark.labels.extend(placer.label(label));
        marks.push(mark);
        if x > rect.right() {
            break;
        }
    }
    marks
}

/// Returns the x of the caret of a consumer whose next sequence is `next`.
fn caret_x(rect: Rect, cells: &[Cell], next: u64) -> f64 {
    let Some(last) = cells.last() else { return rect.x + 4.0 };
    match cells.iter().find(|cell| cell.seq >= next) {
        Some(cell) => cell.rect.x - 1.5,
        None => (last.rect.right() + 1.5).min(rect.right() - 2.0),
    }
}

/// Returns the line below the cells up to a sequence.
fn underline(rect: Rect, cells: &[Cell], floor: u64) -> Option<Rect> {
    let first = cells.first().filter(|first| first.seq <= floor)?;
    let last = cells.iter().rfind(|cell| cell.seq <= floor)?;
    let x = first.rect.x;
    let y = rect.bottom() - 1.5;
    Some(Rect::new(x, y, last.rect.right() - x, 3.0))
}

/// Returns a label with the first text that fits beside a caret, at its right if that has room.
fn label(frame: Rect, mark: &ConsumerMark, texts: &[String]) -> Label {
    let style = TextStyle::Small;
    let right = frame.right() - mark.at.x - 8.0;
    let room = right.max(mark.at.x - 8.0 - frame.x);
    let text = texts.iter().find(|text| style.width(text) <= room).or(texts.last());
    let text = fit(text.map_or("", String::as_str), style, room);
    let (by, anchor) =
        if style.width(&text) <= right { (8.0, Anchor::Start) } else { (-8.0, Anchor::End) };
    let tone = if mark.has_leader { Token::Muted } else { Token::Fault };
    Label { text, at: Point::new(mark.at.x + by, mark.at.y + 10.0), anchor, style, tone }
}
