//! Streams: tapes of numbered cells.

use std::sync::Arc;

use crate::nats::api::{Retention, Storage, StreamConfig};
use crate::view::base::entity::Entity;
use crate::view::base::format::{brief, count, grouped};
use crate::view::base::palette::Token;
use crate::view::caption::a11y;
use crate::view::layout::labels::{LabelPlacer, fit, fit_name};
use crate::view::layout::{Slots, TAPE};
use crate::view::model::{
    Anchor, Cell, CellKind, Label, Pill, Point, Rect, Tape, TextStyle, ViewSwitch,
};
use crate::view::query::files;
use crate::view::query::stream_content::{self, StoredMessage, Stream, is_tombstone, last_seq};
use crate::world::StreamView;
use crate::world::bucket::BucketKind;

use super::stream_health::{StreamHealth, rivals, stream_health};
use super::{StageContext, cards, consumers, flows, summary};

/// Assigns places to streams, and returns them: cluster, name, place.
pub(super) fn places(
    streams: &[StreamView<'_>],
    places: &mut Slots,
) -> Vec<(usize, Arc<str>, usize)> {
    // Among new ones, buckets and stores come after the plain streams.
    let more = |stream: &&StreamView<'_>| BucketKind::of_name(stream.name).is_some();
    let plain = streams.iter().filter(|stream| !more(stream));
    plain
        .chain(streams.iter().filter(more))
        .filter_map(|stream| {
            let place = places.stream(stream.cluster, stream.name)?;
            Some((stream.cluster, Arc::clone(stream.name), place))
        })
        .collect()
}

/// Draws all streams that have a place.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    placed: &[(usize, Arc<str>, usize)],
    places: &mut Slots,
) -> Vec<Tape> {
    let found: Vec<PlacedStream<'_>> = placed
        .iter()
        .filter_map(|(cluster, name, place)| {
            let rect = *view.layout.clusters.get(*cluster)?.tapes.get(*place)?;
            let stream = view.streams.iter().find(|s| s.cluster == *cluster && s.name == name)?;
            Some(found(view, places, stream, rect, *place))
        })
        .collect();
    // All names take their places before the first consumer's label looks for one.
    for found in &found {
        placer.take(found.rect);
        placer.take(name(view, found.stream, found.rect).rect());
        if let Some(switch) = &found.switch {
            placer.take(switch.rect);
        }
    }
    let draw = |found: PlacedStream<'_>| match found.folded {
        true => {
            let name = name(view, found.stream, found.rect);
            summary::line(view, found.stream, found.rect, name)
        }
        false => tape(view, placer, found),
    };
    found.into_iter().map(draw).collect()
}

/// A stream with its place, and its card if it has one.
struct PlacedStream<'a> {
    stream: &'a StreamView<'a>,
    rect: Rect,
    /// True if it is a line of a summary.
    folded: bool,
    card: Option<cards::CardDrawing>,
    switch: Option<ViewSwitch>,
}

fn found<'a>(
    view: StageContext<'_>,
    places: &mut Slots,
    stream: &'a StreamView<'a>,
    rect: Rect,
    place: usize,
) -> PlacedStream<'a> {
    if view.layout.clusters.get(stream.cluster).is_some_and(|cluster| cluster.folded) {
        return PlacedStream { stream, rect, folded: true, card: None, switch: None };
    }
    let flat = Rect { h: TAPE, ..rect };
    let tape = PlacedStream { stream, rect: flat, folded: false, card: None, switch: None };
    let Some(kind) = stream.config().and_then(|config| BucketKind::of(config)) else { return tape };
    let Some(best) = stream.best().filter(|_| rect.h >= cards::LEAST) else { return tape };
    let plain = view
        .plain
        .contains(&Entity::Stream { cluster: stream.cluster, name: Arc::clone(stream.name) });
    let beside = view.layout.clusters.get(stream.cluster).map_or(0.0, |cluster| cluster.beside);
    let end = match beside > 0.0 {
        true => Point::new(rect.x - 8.0, rect.bottom() - 16.0),
        false => Point::new(rect.right(), rect.y - 19.0),
    };
    let switch = Some(cards::switch(stream.name, kind, plain, end, beside > 0.0));
    if plain {
        return PlacedStream { switch, ..tape };
    }
    let drafts = cards::drafts(view, stream, kind, best.stream);
    let names: Vec<&str> = drafts.iter().map(|draft| draft.id.as_str()).collect();
    let events = view.names.trace().len();
    let order = places.rows((stream.cluster, place), cards::capacity(rect), &names, events);
    let card = Some(cards::draw(view, stream, kind, &drafts, rect, order));
    PlacedStream { rect, card, switch, ..tape }
}

/// Returns a stream's name, above its tape or beside it.
fn name(view: StageContext<'_>, stream: &StreamView<'_>, rect: Rect) -> Label {
    let cluster = view.layout.clusters.get(stream.cluster);
    let (beside, folded) = cluster.map_or((0.0, false), |c| (c.beside, c.folded));
    let (at, width) = if beside > 0.0 {
        (Point::new(rect.x - beside, rect.centre().y + 4.0), beside - 6.0)
    } else {
        // In a summary nothing else stands there.
        (Point::new(rect.x, rect.y - 6.0), rect.w * if folded { 1.0 } else { 0.7 })
    };
    Label {
        text: fit_name(stream.name, TextStyle::Mono, width),
        at,
        anchor: Anchor::Start,
        style: TextStyle::Mono,
        tone: Token::Text,
    }
}

fn tape(view: StageContext<'_>, placer: &mut LabelPlacer, found: PlacedStream<'_>) -> Tape {
    let PlacedStream { stream, rect, card, switch, .. } = found;
    let entity = Entity::Stream { cluster: stream.cluster, name: Arc::clone(stream.name) };
    let name = name(view, stream, rect);
    let right = switch.as_ref().map_or(rect.right(), |switch| switch.rect.x - 8.0);
    let badge = flows::badge(view, stream, rect, &name, right);
    let beside = name.at.x < rect.x;
    if let Some(badge) = &badge {
        placer.take(badge.rect);
    }
    let (right, cells_end) = match &badge {
        Some(badge) if beside && card.is_none() => (right, badge.rect.x - 3.0),
        Some(badge) => (badge.rect.x - 8.0, rect.right()),
        None => (right, rect.right()),
    };
    let left = if beside { 0.0 } else { right - rect.x - name.rect().w - 14.0 };
    let words = |config: &Arc<StreamConfig>| match (&card, BucketKind::of(config)) {
        (Some(_), Some(of)) => card_kind(of, config),
        _ => kind(config),
    };
    let StreamHealth { dark, lost, .. } = stream_health(view.names, stream, view.acked);
    let kind = Label {
        text: fit(&stream.config().map_or_else(String::new, words), TextStyle::Small, left),
        at: Point::new(right, rect.y - 6.0),
        anchor: Anchor::End,
        style: TextStyle::Small,
        tone: Token::Muted,
    };
    let kind = if kind.text.chars().count() > 3 { placer.label(kind) } else { None };
    let shown = stream.best();
    let (card, cells, older, said) = match (card, shown) {
        (Some(drawn), _) => (Some(drawn.card), drawn.cells, None, drawn.said),
        (None, Some(replica)) => {
            let inner = Rect { w: cells_end - rect.x, ..rect };
            let (cells, older) = cells(view, stream, replica.stream, lost, inner);
            (None, cells, older, String::new())
        }
        (None, None) => (None, Vec::new(), None, String::new()),
    };
    let state = shown.map(|replica| stream_content::state(replica.stream));
    let consumers = match card {
        Some(_) => consumers::watchers(view, placer, stream, rect),
        None => consumers::draw(view, placer, stream, rect, &cells),
    };
    let mut tape = Tape {
        selected: view.selected.is_focus(&entity),
        highlighted: view.pointed.stream(stream.cluster, stream.name),
        entity,
        rect,
        name,
        kind,
        tone: stream.config().map_or(Token::Publish, |config| tone(config)),
        dark,
        cells,
        older,
        badge,
        card,
        switch,
        line: None,
        first_seq: state.as_ref().map_or(0, |state| state.first_seq),
        last_seq: state.as_ref().map_or(0, |state| state.last_seq),
        messages: state.as_ref().map_or(0, |state| state.messages),
        leader: stream.leader(),
        consumers,
        takes: takes(view, stream, rect),
        a11y: String::new(),
    };
    tape.a11y = a11y::stream(view.names, stream, &tape);
    tape.a11y.push_str(&said);
    tape
}

/// Returns the text on a store while files are dragged over the page, if it accepts them.
pub(super) fn takes(view: StageContext<'_>, stream: &StreamView<'_>, rect: Rect) -> Option<Pill> {
    if !files::takes_files(view.names.world(), stream.cluster, stream.config()?) {
        return None;
    }
    let style = TextStyle::Small;
    let text = fit("Drop a file here", style, rect.w - 20.0);
    let (middle, w, h) = (rect.centre(), style.width(&text) + 20.0, rect.h.min(22.0));
    let at = Point::new(middle.x, middle.y + 4.0);
    Some(Pill {
        rect: Rect::new(middle.x - w / 2.0, middle.y - h / 2.0, w, h),
        label: Label { text, at, anchor: Anchor::Middle, style, tone: Token::Text },
    })
}

/// Returns the newest cells that fit, and the number of messages before them. Those after the last one are
/// not in the stream: they are only in a log so far, or lost.
fn cells(
    view: StageContext<'_>,
    owner: &StreamView<'_>,
    stream: &Stream,
    lost: u64,
    rect: Rect,
) -> (Vec<Cell>, Option<Label>) {
    let state = stream_content::state(stream);
    let (rivals, mut in_log, mut unstored) = (rivals(owner), 0, 0_u64);
    for replica in &owner.replicas {
        let held = stream_content::held_until(replica);
        let leads = rivals.iter().any(|(server, _)| *server == replica.server);
        if leads && !std::ptr::eq(replica.stream, stream) {
            // Of two leaders, one has messages that the stream will never get.
            unstored = unstored.saturating_add(held.saturating_sub(last_seq(replica.stream)));
        } else {
            in_log = in_log.max(held);
        }
    }
    let last = state.last_seq.saturating_add(lost).max(in_log);
    let end = last.saturating_add(unstored);
    if end == 0 {
        return (Vec::new(), None);
    }
    let digits = end.to_string();
    let w = (TextStyle::Mono.width(&digits) + 8.0).max(22.0);
    let fits = |room: f64| ((room - 6.0 + 3.0) / (w + 3.0)).max(1.0) as u64;
    // An emptied stream still shows its last sequence.
    let first = state.first_seq.min(state.last_seq).max(1);
    let total = (end - first).saturating_add(1);
    let mut x = rect.x + 3.0;
    let mut shown = fits(rect.w);
    let mut older = None;
    if total > shown {
        let text = |left: u64| format!("+{}", grouped(left));
        let reserve = TextStyle::SmallMono.width(&text(total)) + 10.0;
        shown = fits(rect.w - reserve);
        let from = end.saturating_sub(shown).saturating_add(1);
        let newer = (from..=state.last_seq)
            .filter(|seq| stream_content::get(stream, *seq).is_some())
            .count() as u64;
        x += reserve;
        older = Some(Label {
            text: text(state.messages.saturating_sub(newer)),
            at: Point::new(rect.x + reserve / 2.0 + 2.0, rect.y + rect.h / 2.0 + 4.0),
            anchor: Anchor::Middle,
            style: TextStyle::SmallMono,
            tone: Token::Muted,
        });
    }
    let from = end.saturating_sub(shown - 1).max(first);
    let origins = flows::origins(view, owner);
    let cells = (from..=end)
        .enumerate()
        .map(|(n, seq)| {
            let place = Rect::new(x + n as f64 * (w + 3.0), rect.y + 3.0, w, rect.h - 6.0);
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
                && message.is_some_and(|message| flows::is_retained(&origins, message))
            {
                cell.kind = CellKind::Retained;
                cell.a11y.push_str(", which its origin has no more");
            }
            let mut damaged =
                owner.replicas.iter().filter(|r| stream_content::is_damaged(r.stream, seq));
            if let Some(replica) = damaged.next() {
                cell.kind = CellKind::Damaged;
                let server = view.names.name(replica.server);
                cell.a11y.push_str(&format!(", which {server} cannot read on its disk"));
            }
            cell
        })
        .collect();
    (cells, older)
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
        entity,
        seq,
        rect,
        kind,
        label: Label {
            text: seq.to_string(),
            at: Point::new(rect.centre().x, rect.centre().y + 4.0),
            anchor: Anchor::Middle,
            style: TextStyle::Mono,
            tone: match kind {
                CellKind::Live | CellKind::Retained => Token::OnMark,
                CellKind::Gap => Token::Faint,
                _ => Token::Text,
            },
        },
        a11y: match message {
            None => format!("sequence {seq}, removed"),
            Some(message) => {
                let bytes = count(message.payload.len() as u64, "byte");
                format!("sequence {seq}, {subject}, {bytes}")
            }
        },
        subject,
        tone,
    }
}

/// Returns the colour of a stream, by its kind.
pub(in crate::view) fn tone(config: &StreamConfig) -> Token {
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
fn card_kind(of: BucketKind<'_>, config: &StreamConfig) -> String {
    let mut words = vec![of.word().to_owned()];
    if let (BucketKind::Bucket(_), history @ 1..) = (of, config.max_msgs_per_subject) {
        words = vec![format!("history {history}")];
    }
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
pub(in crate::view) fn kind(config: &StreamConfig) -> String {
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
    words.join(" · ")
}
