//! Consumers on their streams' tapes: each has a row, with a caret at its next message and its progress.

use std::sync::Arc;

use windtunnel_engine::nats::api::{AckPolicy, ConsumerInfo};
use windtunnel_engine::world::{ConsumerView, StreamView};

use super::StageContext;
use crate::base::entity::Entity;
use crate::base::format::{count, grouped};
use crate::base::palette::Token;
use crate::model::{Anchor, Cell, ConsumerMark, Label, Point, Rect, TextStyle};
use crate::query::bucket::Watcher;
use crate::stage::layout::labels::{LabelPlacer, fit};
use crate::stage::layout::{CONSUMER_ROW, TapePlace};
use crate::text::caption::a11y;

/// The least distance between two carets.
const APART: f64 = 13.0;

/// Draws the consumers of a stream whose cells are drawn.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    tape: TapePlace,
    cells: &[Cell],
) -> Vec<ConsumerMark> {
    let rect = tape.rect;
    let world = view.names.world();
    let consumers = in_use(view.consumers, stream);
    let entity = |consumer: &ConsumerView<'_>| Entity::Consumer {
        cluster: stream.cluster,
        stream: Arc::clone(stream.name),
        name: Arc::clone(consumer.name),
    };
    let selected = consumers.iter().position(|c| view.selected.is_focus(&entity(c)));
    let counts = selected.unwrap_or(0);
    let mut marks: Vec<ConsumerMark> = Vec::new();
    for (n, consumer) in consumers.iter().enumerate() {
        let Some(best) = consumer.best() else { continue };
        let info = world.consumer_info(stream.cluster, stream.name, consumer.name);
        let y = rect.bottom()
            + 2.0
            + n.min(tape.rows.consumers.saturating_sub(1)) as f64 * CONSUMER_ROW;
        let mut x = place(rect, cells, best.consumer.next_sequence());
        while marks.iter().any(|mark| mark.at.y == y && (mark.at.x - x).abs() < APART) {
            x += APART;
        }
        let at = Point::new(x, y);
        let entity = entity(consumer);
        let floor = best.consumer.ack_floor().sseq;
        let mut mark = ConsumerMark {
            at,
            label: None,
            floor: (n == counts).then(|| underline(rect, cells, floor)).flatten(),
            pending: info.as_ref().is_some_and(|info| info.num_ack_pending > 0),
            paused: info.as_ref().is_some_and(|info| info.paused),
            led: consumer.leader().is_some(),
            selected: selected == Some(n),
            highlighted: view.pointed.is_focus(&entity),
            a11y: a11y::consumer(view.names, consumer, info.as_ref()),
            entity,
        };
        // The names of the consumers of watches, mirrors and sources are random.
        let watcher = Watcher::of(view.names, consumer).filter(|watcher| watcher.app.is_some());
        let watcher = watcher.map(|watcher| watcher.text(view.names));
        let name = watcher
            .or_else(|| sourcing_name(view, consumer))
            .unwrap_or_else(|| consumer.name.to_string());
        let progress = info.as_ref().filter(|_| consumer.serves().is_none());
        placer.take(Rect::new(x - 5.0, at.y, 10.0, 10.0));
        mark.label = placer.label(label(rect, &mark, &texts(&name, &mark, progress)));
        marks.push(mark);
    }
    marks
}

/// Returns the consumers of a stream, without those that a mirror or source has replaced. After an outage it
/// asks for a new one, and the old one stays until it expires: it would look like a second mirror.
pub(super) fn in_use<'a>(
    consumers: &'a [ConsumerView<'a>],
    stream: &StreamView<'_>,
) -> Vec<&'a ConsumerView<'a>> {
    // The consumers of one mirror or source have the same name up to a random end.
    let origin = |consumer: &&ConsumerView<'a>| {
        let name: &'a str = consumer.name;
        let (owner, _) = name.split_once('-').filter(|_| consumer.serves().is_some())?;
        Some((owner, consumer.best()?.consumer.created()))
    };
    let mut all: Vec<_> = consumers
        .iter()
        .filter(|it| (it.jetstream, it.stream) == (stream.jetstream, stream.name))
        .collect();
    let origins: Vec<_> = all.iter().filter_map(origin).collect();
    all.retain(|consumer| {
        origin(consumer).is_none_or(|(owner, created)| {
            !origins.iter().any(|(other, later)| *other == owner && *later > created)
        })
    });
    all
}

/// Draws the consumers of a bucket or store below its card, with the keys or objects that they watch.
/// Consumers whose application has stopped are left out.
pub(super) fn watchers(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    rect: Rect,
) -> Vec<ConsumerMark> {
    let world = view.names.world();
    let consumers = in_use(view.consumers, stream);
    let mut x = rect.x + 14.0;
    let mut marks = Vec::new();
    for consumer in &consumers {
        let watcher = Watcher::of(view.names, consumer);
        if watcher.as_ref().is_some_and(|watcher| watcher.app.is_none()) {
            continue;
        }
        let entity = Entity::Consumer {
            cluster: stream.cluster,
            stream: Arc::clone(stream.name),
            name: Arc::clone(consumer.name),
        };
        let info = world.consumer_info(stream.cluster, stream.name, consumer.name);
        let at = Point::new(x, rect.bottom() + 2.0);
        let led = consumer.leader().is_some();
        let label = placer.label(Label {
            text: match watcher {
                Some(watcher) => watcher.text(view.names),
                None => sourcing_name(view, consumer).unwrap_or_else(|| consumer.name.to_string()),
            },
            at: Point::new(at.x + 8.0, at.y + 10.0),
            anchor: Anchor::Start,
            style: TextStyle::SmallMono,
            tone: if led { Token::Deliver } else { Token::Fault },
        });
        let label = label.filter(|label| label.rect().right() <= rect.right() + 2.0);
        placer.take(Rect::new(at.x - 5.0, at.y, 10.0, 10.0));
        x += 24.0 + label.as_ref().map_or(0.0, |label| label.rect().w);
        marks.push(ConsumerMark {
            at,
            label,
            floor: None,
            pending: info.as_ref().is_some_and(|info| info.num_ack_pending > 0),
            paused: info.as_ref().is_some_and(|info| info.paused),
            led,
            selected: view.selected.is_focus(&entity),
            highlighted: view.pointed.is_focus(&entity),
            a11y: a11y::consumer(view.names, consumer, info.as_ref()),
            entity,
        });
        if x > rect.right() {
            break;
        }
    }
    marks
}

/// Describes the consumer of a mirror or source: "feeds GLOBAL in analytics". It outlives a mirror that is
/// promoted or a source that is removed, until it expires.
fn sourcing_name(view: StageContext<'_>, consumer: &ConsumerView<'_>) -> Option<String> {
    let served = consumer.serves()?;
    let topology = view.names.world().topology();
    let is_used = view.flows.iter().any(|flow| {
        flow.origin_cluster.map(|at| topology.jetstream_of(at))
            == Some(topology.jetstream_of(consumer.cluster))
            && *flow.source.name == **consumer.stream
            && served.split(' ').any(|word| *word == **flow.stream)
    });
    Some(format!("{} {served}", if is_used { "feeds" } else { "once fed" }))
}

/// Returns the place on the tape of a consumer whose next sequence is this one.
fn place(rect: Rect, cells: &[Cell], next: u64) -> f64 {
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

/// Returns the texts beside a consumer, the longest first: its name, what is wrong, and its progress.
fn texts(name: &str, mark: &ConsumerMark, info: Option<&ConsumerInfo>) -> Vec<String> {
    let mut words = vec![name.to_owned()];
    words.extend((!mark.led).then(|| "no leader".to_owned()));
    words.extend(mark.paused.then(|| "paused".to_owned()));
    words.extend(info.into_iter().flat_map(progress));
    let mut texts: Vec<String> =
        (1..=words.len()).rev().map(|kept| words[..kept].join(" · ")).collect();
    texts.extend(name.split_once(" in ").map(|(short, _)| short.to_owned()));
    texts
}

/// Returns what a consumer has done and has yet to do, the most important first.
fn progress(info: &ConsumerInfo) -> Vec<String> {
    let mut words = Vec::new();
    let pending = grouped(info.num_ack_pending);
    match u64::try_from(info.config.max_ack_pending) {
        _ if info.num_ack_pending == 0 => {}
        Ok(limit @ 1..) => {
            words.push(format!("{pending}/{} ack pending", grouped(limit)));
            words.extend((info.num_ack_pending >= limit).then(|| "at its limit".to_owned()));
        }
        _ => words.push(format!("{pending} ack pending")),
    }
    let has_acks = info.config.ack_policy != AckPolicy::None;
    // The floor also passes messages that were terminated, or delivered too often.
    if has_acks && info.ack_floor.consumer_seq > 0 {
        words.push(format!("done up to #{}", info.ack_floor.stream_seq));
    }
    if info.num_pending > 0 {
        words.push(format!("{} to deliver", grouped(info.num_pending)));
    }
    if has_acks {
        words.extend(info.config.filters().map(|filter| format!("takes {filter}")));
    }
    if info.num_waiting > 0 {
        words.push(format!("{} waiting", count(info.num_waiting, "pull")));
    }
    words
}

/// Returns a label with the first text that fits beside a caret, at its right if that has room.
fn label(tape: Rect, mark: &ConsumerMark, texts: &[String]) -> Label {
    let style = TextStyle::SmallMono;
    let right = tape.right() - mark.at.x - 8.0;
    let room = right.max(mark.at.x - 8.0 - tape.x);
    let text = texts.iter().find(|text| style.width(text) <= room).or(texts.last());
    let text = fit(text.map_or("", String::as_str), style, room);
    let (by, anchor) =
        if style.width(&text) <= right { (8.0, Anchor::Start) } else { (-8.0, Anchor::End) };
    let tone = if mark.led { Token::Deliver } else { Token::Fault };
    Label { text, at: Point::new(mark.at.x + by, mark.at.y + 10.0), anchor, style, tone }
}
