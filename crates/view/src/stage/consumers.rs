//! Consumers on their streams' tapes: a caret at the next message, and a line under the acknowledged ones.

use std::sync::Arc;

use crate::base::entity::Entity;
use crate::base::format::count;
use crate::base::palette::Token;
use crate::caption::a11y;
use crate::layout::labels::LabelPlacer;
use crate::model::{Anchor, Cell, ConsumerMark, Label, Point, Rect, TextStyle};
use crate::query::bucket::Watcher;
use windtunnel_engine::nats::api::ConsumerInfo;
use windtunnel_engine::world::{ConsumerView, StreamView};

use super::StageContext;

/// The least distance between two carets.
const APART: f64 = 13.0;
/// The distance up to which there is no room for a label between two carets.
const CLOSE: f64 = 40.0;
/// The distance from the tip of a caret to the baseline of the text below it.
const BELOW: f64 = 21.0;

/// A consumer's mark that has yet to get its label.
struct Caret {
    mark: ConsumerMark,
    /// The label in full and in short.
    texts: [String; 2],
}

/// Draws the consumers of a stream whose cells are drawn.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    rect: Rect,
    cells: &[Cell],
) -> Vec<ConsumerMark> {
    let world = view.names.world();
    let consumers = in_use(view, stream);
    let entity = |consumer: &ConsumerView<'_>| Entity::Consumer {
        cluster: stream.cluster,
        stream: Arc::clone(stream.name),
        name: Arc::clone(consumer.name),
    };
    let selected = consumers.iter().position(|c| view.selected.is_focus(&entity(c)));
    let counts = selected.unwrap_or(0);
    let mut marks: Vec<Caret> = Vec::new();
    for (n, consumer) in consumers.iter().enumerate() {
        let Some(best) = consumer.best() else { continue };
        let info = world.consumer_info(stream.cluster, stream.name, consumer.name);
        let mut x = place(rect, cells, best.consumer.next_sequence());
        while marks.iter().any(|caret| (caret.mark.at.x - x).abs() < APART) {
            x += APART;
        }
        let at = Point::new(x, rect.bottom() + 2.0);
        let entity = entity(consumer);
        let floor = best.consumer.ack_floor().sseq;
        let mark = ConsumerMark {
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
        let short = name.split_once(" in ").map_or(name.as_str(), |(short, _)| short);
        let texts = match sourcing_filter(view, consumer) {
            Some(takes) => [format!("{short}: {takes}"), takes],
            None => [words(&name, &mark, info.as_ref()), short.to_owned()],
        };
        marks.push(Caret { mark, texts });
        placer.take(Rect::new(x - 5.0, at.y, 10.0, 10.0));
    }
    // All carets take their places before the first label looks for one.
    let mut order: Vec<&mut Caret> = marks.iter_mut().collect();
    order.sort_by_key(|caret| caret.mark.at.x as i64);
    for group in order.chunk_by_mut(|a, b| b.mark.at.x - a.mark.at.x <= CLOSE) {
        labels(placer, rect, group);
    }
    marks.into_iter().map(|caret| caret.mark).collect()
}

/// Returns the consumers of a stream, without those that a mirror or source has replaced. After an outage it
/// asks for a new one, and the old one stays until it expires: it would look like a second mirror.
fn in_use<'a>(view: StageContext<'a>, stream: &StreamView<'_>) -> Vec<ConsumerView<'a>> {
    // The consumers of one mirror or source have the same name up to a random end.
    let origin = |consumer: &ConsumerView<'a>| {
        let name: &'a str = consumer.name;
        let (owner, _) = name.split_once('-').filter(|_| consumer.serves().is_some())?;
        Some((owner, consumer.best()?.consumer.created()))
    };
    let mut all = view.names.world().consumers_of(stream.cluster, stream.name);
    let origins: Vec<_> = all.iter().filter_map(origin).collect();
    all.retain(|consumer| {
        origin(consumer).is_none_or(|(owner, created)| {
            !origins.iter().any(|(other, later)| *other == owner && *later > created)
        })
    });
    all
}

/// Labels consumers that are at the same message: each has its own label or, if these do not all fit, one
/// label names them all from left to right.
fn labels(placer: &mut LabelPlacer, tape: Rect, group: &mut [&mut Caret]) {
    let mut trial = placer.clone();
    for Caret { mark, texts } in group.iter_mut().map(|caret| &mut **caret) {
        mark.label = label(&mut trial, tape, mark.at, mark.at, mark.led, texts);
    }
    if group.iter().all(|caret| caret.mark.label.is_some()) {
        *placer = trial;
        return;
    }
    let names: Vec<&str> =
        group.iter().map(|Caret { texts: [_, name], .. }| name.as_str()).collect();
    let all = names.join(", ");
    let led = group.iter().all(|caret| caret.mark.led);
    let first = group.first().map(|caret| caret.mark.at);
    for caret in group.iter_mut() {
        caret.mark.label = None;
    }
    if let Some(first) = first
        && let Some(last) = group.last_mut()
    {
        last.mark.label = label(placer, tape, first, last.mark.at, led, &[all]);
    }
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
    let consumers = in_use(view, stream);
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

/// Returns the filter and the transforms of the mirror or source that a consumer serves, if it has any. The
/// line between the streams seldom has room for them.
fn sourcing_filter(view: StageContext<'_>, consumer: &ConsumerView<'_>) -> Option<String> {
    let served = consumer.serves()?;
    let mut flows = view.flows.iter().filter(|flow| {
        flow.origin_cluster == Some(consumer.cluster)
            && *flow.source.name == **consumer.stream
            && served.split(' ').any(|word| *word == **flow.stream)
    });
    // Of several flows between streams of the same names, it cannot tell which one is its own.
    flows.next().filter(|_| flows.next().is_none())?.takes()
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

/// Returns the long text beside a consumer: its name and its state.
fn words(name: &str, mark: &ConsumerMark, info: Option<&ConsumerInfo>) -> String {
    let mut words = vec![name.to_owned()];
    if let Some(info) = info {
        if info.num_ack_pending > 0 {
            words.push(format!("{} ack pending", info.num_ack_pending));
        }
        if info.num_waiting > 0 {
            words.push(format!("{} waiting", count(info.num_waiting, "pull")));
        }
        if info.paused {
            words.push("paused".to_owned());
        }
    }
    if !mark.led {
        words.push("no leader".to_owned());
    }
    words.join(" · ")
}

/// Returns a label with the first text that fits: at the right of the last caret or the left of the first, or
/// else below them.
fn label(
    placer: &mut LabelPlacer,
    tape: Rect,
    first: Point,
    last: Point,
    led: bool,
    texts: &[String],
) -> Option<Label> {
    let beside = [(last.x + 8.0, 10.0, Anchor::Start), (first.x - 8.0, 10.0, Anchor::End)];
    let below = [(first.x - 5.0, BELOW, Anchor::Start), (last.x + 5.0, BELOW, Anchor::End)];
    [beside, below]
        .iter()
        .flat_map(|places| texts.iter().map(move |text| (text, places)))
        .flat_map(|(text, places)| places.map(|place| (text.clone(), place)))
        .find_map(|(text, (x, dy, anchor))| {
            let label = Label {
                text,
                at: Point::new(x, first.y + dy),
                anchor,
                style: TextStyle::SmallMono,
                tone: if led { Token::Deliver } else { Token::Fault },
            };
            let place = label.rect();
            let below = place.x >= tape.x - 2.0 && place.right() <= tape.right() + 2.0;
            if below { placer.label(label) } else { None }
        })
}
