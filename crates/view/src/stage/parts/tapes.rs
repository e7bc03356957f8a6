//! Streams: tapes of numbered cells.

use std::sync::Arc;

use windtunnel_engine::nats::api::{Retention, Storage, StreamConfig};
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{ConsumerView, StreamView};

use super::fullness::Usage;
use super::stream_health::{StreamHealth, stream_health};
use super::{
    StageContext, StreamPlace, cards, cells, consumers, divergence, flow_status, flows, stream_line,
};
use crate::base::entity::Entity;
use crate::base::format::{brief, count};
use crate::base::palette::Token;
use crate::model::{Anchor, Label, Pill, Point, Rect, Tape, TextStyle, ViewSwitch};
use crate::query::flow::Flow;
use crate::query::{files, stream_content};
use crate::stage::layout::labels::{LabelPlacer, fit, fit_name};
use crate::stage::layout::{Slots, StreamNeeds, TapePlace};
use crate::text::caption::a11y;

/// The room above a tape that is always kept for the sign of a badge.
const SIGN: f64 = 30.0;
/// The space between two things above a tape.
const APART: f64 = 8.0;
/// The most rows for arrows above a tape, and for consumers below it.
const MOST_ROWS: usize = 6;
/// The height of a card that is shown as a plain stream.
const PLAIN: f64 = 54.0;

/// Assigns places to streams, and returns them.
pub(super) fn places(
    streams: &[StreamView<'_>],
    flows: &[Flow<'_>],
    consumers: &[ConsumerView<'_>],
    places: &mut Slots,
) -> Vec<StreamPlace> {
    // Among new ones, buckets and stores come after the plain streams.
    let more = |stream: &&StreamView<'_>| BucketKind::of_name(stream.name).is_some();
    let plain = streams.iter().filter(|stream| !more(stream));
    let mut placed: Vec<StreamPlace> = plain
        .chain(streams.iter().filter(more))
        .filter_map(|stream| {
            let slot = places.stream(stream.cluster, stream.name)?;
            let own =
                flows.iter().filter(|it| (it.cluster, it.stream) == (stream.cluster, stream.name));
            let inlets = own.filter_map(flows::label).count().min(MOST_ROWS);
            // The watchers of a bucket share one row.
            let readers =
                if more(&stream) { 0 } else { consumers::in_use(consumers, stream).len() };
            places.reserve(
                stream.cluster,
                slot,
                StreamNeeds { inlets, consumers: readers.min(MOST_ROWS) },
            );
            Some(StreamPlace { cluster: stream.cluster, name: Arc::clone(stream.name), slot })
        })
        .collect();
    placed.sort_by_key(|place| (place.cluster, place.slot));
    placed
}

/// Draws all streams.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    placed: &[StreamPlace],
    contents: &[cards::Contents],
) -> Vec<Tape> {
    let found: Vec<PlacedStream<'_>> = placed
        .iter()
        .filter_map(|StreamPlace { cluster, name, slot }| {
            let place = *view.layout.clusters.get(*cluster)?.tapes.get(*slot)?;
            let stream = view.streams.iter().find(|s| s.cluster == *cluster && s.name == name)?;
            let contents =
                contents.iter().find(|card| card.cluster == *cluster && card.slot == *slot);
            Some(place_stream(view, stream, place, contents))
        })
        .collect();
    // All names take their places before the first consumer's label looks for one.
    for found in &found {
        placer.take(found.place.with_inlets());
        placer.take(found.name().rect());
        if let Some(switch) = &found.switch {
            placer.take(switch.rect);
        }
    }
    found.into_iter().map(|found| tape(view, placer, found)).collect()
}

/// A stream with its place, and its card if it has one.
struct PlacedStream<'a> {
    stream: &'a StreamView<'a>,
    place: TapePlace,
    card: Option<cards::CardDrawing>,
    switch: Option<ViewSwitch>,
}

fn place_stream<'a>(
    view: StageContext<'_>,
    stream: &'a StreamView<'a>,
    place: TapePlace,
    contents: Option<&cards::Contents>,
) -> PlacedStream<'a> {
    let rect = place.rect;
    let flat = TapePlace { rect: Rect { h: rect.h.min(PLAIN), ..rect }, ..place };
    let tape = PlacedStream { stream, place: flat, card: None, switch: None };
    let Some(kind) = stream.config().and_then(|config| BucketKind::of(config)) else { return tape };
    let Some(contents) = contents else { return tape };
    let plain = view
        .attention
        .plain
        .contains(&Entity::Stream { cluster: stream.cluster, name: Arc::clone(stream.name) });
    // It follows the name, because the inspector may cover the other end.
    let switch = |x: f64| {
        cards::switch(stream.name, kind, plain, Point::new(x, place.with_inlets().y - 19.0))
    };
    let last = rect.right() - SIGN - switch(0.0).rect.w;
    let switch = Some(switch(last.min(rect.x + TextStyle::Mono.width(stream.name) + APART + 1.0)));
    if plain {
        return PlacedStream { switch, ..tape };
    }
    PlacedStream {
        stream,
        place,
        card: Some(cards::draw(view, stream, kind, contents, rect)),
        switch,
    }
}

impl PlacedStream<'_> {
    /// Returns the stream's name, above its tape or beside its line.
    fn name(&self) -> Label {
        let TapePlace { beside, is_line, .. } = self.place;
        let rect = self.place.with_inlets();
        let (at, width) = if beside > 0.0 {
            (Point::new(rect.x - beside, rect.centre().y + 4.0), beside - 6.0)
        } else {
            let end = rect.right() - if is_line { 0.0 } else { SIGN };
            let end = self.switch.as_ref().map_or(end, |switch| switch.rect.x - APART);
            (Point::new(rect.x, rect.y - 6.0), end - rect.x)
        };
        let text = fit_name(self.stream.name, TextStyle::Mono, width);
        Label { text, at, anchor: Anchor::Start, style: TextStyle::Mono, tone: Token::Text }
    }
}

fn tape(view: StageContext<'_>, placer: &mut LabelPlacer, found: PlacedStream<'_>) -> Tape {
    let name = found.name();
    let PlacedStream { stream, place, card, switch } = found;
    let rect = place.rect;
    let entity = Entity::Stream { cluster: stream.cluster, name: Arc::clone(stream.name) };
    let usage = Usage::of(stream);
    let StreamHealth { dark, lost, .. } = stream_health(view.names, stream);
    let state = stream.best().map(|replica| stream_content::state(replica.stream));
    let mut tape = Tape {
        selected: view.selected.is_focus(&entity),
        highlighted: view.pointed.stream(stream.cluster, stream.name),
        entity,
        rect,
        name,
        kind: None,
        tone: stream.config().map_or(Token::Publish, |config| tone(config)),
        dark,
        remark: None,
        cells: Vec::new(),
        older: Vec::new(),
        level: usage.as_ref().map(|usage| usage.level(rect)),
        badge: None,
        card: None,
        switch,
        line: None,
        subjects: stream.config().map(|config| config.subjects.clone()).unwrap_or_default(),
        first_seq: state.as_ref().map_or(0, |state| state.first_seq),
        last_seq: state.as_ref().map_or(0, |state| state.last_seq),
        messages: state.as_ref().map_or(0, |state| state.messages),
        leader: stream.leader(),
        consumers: Vec::new(),
        takes: drop_hint(view, stream, rect),
        a11y: String::new(),
    };
    let differing = divergence::words(view, stream);
    let mut said = String::new();
    if place.is_line {
        said = stream_line::fill(view, stream, &lost, &mut tape);
    } else if let Some(drawn) = card {
        (tape.card, tape.cells, said) = (Some(drawn.card), drawn.cells, drawn.said);
        add_head(view, placer, stream, place.with_inlets(), &mut tape);
        tape.consumers = consumers::watchers(view, placer, stream, rect);
    } else {
        (tape.cells, tape.older) = cells::draw(view, stream, &lost, rect);
        add_head(view, placer, stream, place.with_inlets(), &mut tape);
        tape.consumers = consumers::draw(view, placer, stream, place, &tape.cells);
        let is_free =
            |remark: &Label| !tape.older.iter().any(|range| range.rect().overlaps(&remark.rect()));
        tape.remark =
            cells::remark(stream, &tape.cells, rect, lost.len() as u64, &differing).filter(is_free);
    }
    divergence::mark(view, stream, &mut tape.cells);
    tape.highlighted |= view.lit_in(stream.cluster, stream.name).next().is_some()
        && !tape.cells.iter().any(|cell| cell.is_lit);

    tape.a11y = a11y::stream(view.names, stream, &tape);
    tape.a11y.extend(usage.map(|usage| format!(", {}", usage.texts[0])));
    tape.a11y.push_str(&said);
    let remark =
        tape.remark.as_ref().map(|remark| &remark.text).filter(|text| !differing.contains(text));
    let remarks = remark.into_iter().chain(differing.first().filter(|_| !place.is_line));
    tape.a11y.extend(remarks.map(|text| format!(", {text}")));
    // The keyboard does not stop at cells.
    let notes = tape.cells.iter().filter_map(|cell| Some((cell.seq, cell.note.as_ref()?)));
    tape.a11y.extend(notes.map(|(seq, note)| format!("; message {seq} {}", note.text)));
    tape
}

/// Adds a stream's settings and its badge to the line of its name, which is above `rect`.
fn add_head(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    rect: Rect,
    tape: &mut Tape,
) {
    let taken = tape.switch.as_ref().map_or_else(|| tape.name.rect(), |switch| switch.rect).right();
    tape.badge = flow_status::badge(view, stream, rect, taken);
    tape.badge.iter().for_each(|badge| placer.take(badge.rect));
    let right = tape.badge.as_ref().map_or_else(|| rect.right(), |badge| badge.rect.x - APART);
    let Some(config) = stream.config() else { return };
    let words = match (BucketKind::of(config).filter(|_| tape.card.is_some()), Usage::of(stream)) {
        (Some(of), usage) => card_kind(of, config, usage.as_ref()),
        // In the row, these words would look like room for one more message.
        (None, Some(usage)) => format!("{} · {}", usage.texts[0], kind(config)),
        (None, None) => kind(config),
    };
    let text = fit(&words, TextStyle::Small, right - taken - 14.0);
    // It stands where the fewest arrows of apps come down.
    let width = TextStyle::Small.width(&text);
    let apps = view.layout.clusters[stream.cluster].apps.iter().flatten().map(|app| app.centre().x);
    let starts = [taken + APART].into_iter().chain(apps.clone().map(|x| x + APART));
    let starts = starts.filter(|x| *x > taken && x + width <= right);
    let x = starts.min_by_key(|x| {
        apps.clone().filter(|app| (x - 4.0..x + width + 4.0).contains(app)).count()
    });
    let at = Point::new(x.unwrap_or(taken + APART), rect.y - 6.0);
    if text.chars().count() > 3 {
        tape.kind = placer.label(Label {
            text,
            at,
            anchor: Anchor::Start,
            style: TextStyle::Small,
            tone: Token::Muted,
        });
    }
}

/// Returns the text on a store while files are dragged over the page, if it accepts them.
fn drop_hint(view: StageContext<'_>, stream: &StreamView<'_>, rect: Rect) -> Option<Pill> {
    if !files::takes_files(view.names.world(), stream.cluster, stream.config()?) {
        return None;
    }
    let style = TextStyle::Small;
    let text = fit("Drop a file here", style, rect.w - 20.0);
    let middle = rect.centre();
    let w = style.width(&text) + 20.0;
    let h = rect.h.min(22.0);
    let at = Point::new(middle.x, middle.y + 4.0);
    Some(Pill {
        rect: Rect::new(middle.x - w / 2.0, middle.y - h / 2.0, w, h),
        label: Label { text, at, anchor: Anchor::Middle, style, tone: Token::Text },
    })
}

/// Returns the colour of a stream, by its kind.
pub(crate) fn tone(config: &StreamConfig) -> Token {
    if config.name.starts_with("KV_") {
        Token::Ack
    } else if config.name.starts_with("OBJ_") {
        Token::Replicate
    } else if config.mirror.is_some() || !config.sources.is_empty() {
        Token::Mirror
    } else if config.retention == Retention::WorkQueue {
        Token::Deliver
    } else {
        Token::Publish
    }
}

/// Describes a bucket or store: "history 5 · TTL 30 s · R3".
fn card_kind(of: BucketKind<'_>, config: &StreamConfig, usage: Option<&Usage>) -> String {
    let mut words = vec![of.word().to_owned()];
    if let (BucketKind::Bucket(_), history @ 1..) = (of, config.max_msgs_per_subject) {
        words = vec![format!("history {history}")];
    }
    words.extend(usage.map(|usage| usage.texts[0].clone()));
    if let Some(age) = config.max_age() {
        words.push(format!("TTL {}", brief(age)));
    }
    if config.sealed {
        words.push("sealed".to_owned());
    }
    words.push(format!("R{}", config.num_replicas.max(1)));
    words.join(" · ")
}

/// Describes a stream: "limits · R3 · orders.>".
pub(crate) fn kind(config: &StreamConfig) -> String {
    kind_words(config).join(" · ")
}

/// Returns the parts of [`kind`], the most important first.
pub(crate) fn kind_words(config: &StreamConfig) -> Vec<String> {
    let follows = match (&config.mirror, config.sources.len()) {
        (Some(_), _) => Some("mirror".to_owned()),
        (None, 0) => None,
        (None, n) => Some(count(n as u64, "source")),
    };
    let retention = match config.retention {
        Retention::Limits => "limits",
        Retention::Interest => "interest",
        Retention::WorkQueue => "work queue",
    };
    // A mirror or aggregate nearly always has the limits policy, so that is left out.
    let usual = follows.is_some() && config.retention == Retention::Limits;
    let mut words: Vec<String> = follows.into_iter().collect();
    words.extend((!usual).then(|| retention.to_owned()));
    words.push(format!("R{}", config.num_replicas.max(1)));
    if config.storage == Storage::Memory {
        words.push("memory".to_owned());
    }
    if !config.subjects.is_empty() {
        words.push(config.subjects.join(", "));
    }
    words
}
