//! Buckets and object stores on the stage: cards with a row for each key or object.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::{Call, OpRecord, object};
use windtunnel_engine::kernel::{ProcId, ProcState, Span, Time};
use windtunnel_engine::world::bucket::{Bucket, BucketKind, Key, ObjectStore, SubjectKind};
use windtunnel_engine::world::results::Outcome;
use windtunnel_engine::world::{StreamView, World};

use super::{StageContext, StreamPlace};
use crate::base::entity::Entity;
use crate::base::format::{count, escaped, size};
use crate::base::names::Names;
use crate::base::palette::Token;
use crate::model::{
    Anchor, Card, CardRow, Cell, CellKind, Expiry, Label, Point, Rect, TextStyle, ViewSwitch,
};
use crate::query::bucket;
use crate::query::bucket::Loss;
use crate::query::stream_content::{Stream, get};
use crate::stage::layout::labels::{fit, fit_name};
use crate::stage::layout::{CARD_PAD as PAD, CARD_ROW as ROW, Layout, Row, Slots, TWO_COLUMNS};

/// The largest width of a row if one column is enough. It ends before the inspector begins.
const ONE_COLUMN: f64 = 560.0;
/// The space between two columns.
const GUTTER: f64 = 20.0;
/// The widths of the bar of a row that expires, and of the time beside it.
const BAR: f64 = 26.0;
const TIME: f64 = 49.0;
/// The least width of a value.
const VALUE: f64 = 44.0;
/// The least room for a key's cells at which the words "rev" and "value" are written too.
const NAMED: f64 = 125.0;
/// The length of the unique id of an upload.
const NUID: usize = 22;

/// The drawing of a bucket or store.
pub(super) struct CardDrawing {
    pub(super) card: Card,
    pub(super) cells: Vec<Cell>,
    /// The rows in words.
    pub(super) said: String,
}

/// The keys of a bucket or the objects of a store, with their rows.
pub(super) struct Contents {
    pub(super) cluster: usize,
    /// The stream's slot in its cluster.
    pub(super) slot: usize,
    /// True if there are more rows than its card had room for.
    pub(super) is_crowded: bool,
    drafts: Vec<DraftRow>,
    order: Vec<Row>,
}

/// A cell to be placed.
struct DraftCell {
    seq: u64,
    kind: CellKind,
    text: String,
}

impl DraftCell {
    fn numbered(seq: u64, kind: CellKind) -> Self {
        Self { seq, kind, text: seq.to_string() }
    }
}

/// An [`Expiry`] to be placed.
#[derive(Clone, Copy)]
struct DraftExpiry {
    seq: u64,
    at: Time,
    span: Span,
}

/// A row to be placed.
#[derive(Default)]
struct DraftRow {
    /// A unique name.
    id: String,
    name: String,
    /// Its cells, in order.
    cells: Vec<DraftCell>,
    /// True if the last cells are more important than the first when not all fit.
    newest: bool,
    /// The value, or a description.
    note: String,
    quiet: bool,
    /// For an object: the sequence of its meta message.
    meta: Option<u64>,
    /// The applications whose updates of it were refused.
    lost: Option<String>,
    expires: Option<DraftExpiry>,
}

/// Returns the places of the rows, in two columns if the card is wide. If one column is enough, rows are
/// wider; they begin at the same places.
fn slots(rect: Rect, wanted: usize) -> Vec<Rect> {
    let down = (((rect.h - 2.0 * PAD) / ROW) as usize).max(1);
    let across = if rect.w >= TWO_COLUMNS { 2_usize } else { 1 };
    let column = (rect.w - 16.0 - GUTTER * (across - 1) as f64) / across as f64;
    let w = if wanted <= down { (rect.w - 16.0).min(ONE_COLUMN.max(column)) } else { column };
    let slot = |n: usize| {
        let x = (n / down) as f64 * (column + GUTTER);
        let y = (n % down) as f64 * ROW;
        Rect::new(rect.x + 8.0 + x, rect.y + PAD + y, w, ROW)
    };
    (0..if wanted <= down { down } else { down * across }).map(slot).collect()
}

/// Returns the contents of all buckets and stores that have not shrunk to lines, and assigns rows to new
/// keys and objects.
pub(super) fn contents(
    names: Names<'_>,
    streams: &[StreamView<'_>],
    placed: &[StreamPlace],
    layout: &Layout,
    places: &mut Slots,
) -> Vec<Contents> {
    let of = |StreamPlace { cluster, name, slot }: &StreamPlace| {
        let rect = layout.clusters.get(*cluster)?.tapes.get(*slot).filter(|it| !it.is_line)?.rect;
        let owner = streams.iter().find(|s| s.cluster == *cluster && s.name == name)?;
        let drafts = match BucketKind::of(owner.config()?)? {
            BucketKind::Bucket(_) => bucket(names, owner, owner.best()?.stream),
            BucketKind::Store(_) => store(names, owner.best()?.stream),
        };
        let ids: Vec<&str> = drafts.iter().map(|draft| draft.id.as_str()).collect();
        let room = slots(rect, usize::MAX).len();
        let order = places.rows(*cluster, *slot, room, &ids, names.trace().len()).to_vec();
        Some(Contents {
            cluster: *cluster,
            slot: *slot,
            is_crowded: order.len() > room,
            drafts,
            order,
        })
    };
    placed.iter().filter_map(of).collect()
}

/// Draws a card.
pub(super) fn draw(
    view: StageContext<'_>,
    owner: &StreamView<'_>,
    kind: BucketKind<'_>,
    Contents { drafts, order, .. }: &Contents,
    rect: Rect,
) -> CardDrawing {
    let noun = match kind {
        BucketKind::Bucket(_) => "key",
        BucketKind::Store(_) => "object",
    };
    let by_id: BTreeMap<&str, &DraftRow> =
        drafts.iter().map(|draft| (draft.id.as_str(), draft)).collect();
    let known = |row: &Row| by_id.get(row.id.as_str()).copied();
    // An unfinished upload has a row of its own only while some of its chunks exist.
    let stays = |row: &&Row| {
        known(row).is_some() || !matches!(kind, BucketKind::Store(_)) || !is_nuid(&row.id)
    };
    let order: Vec<&Row> = order.iter().filter(stays).collect();
    let slots = slots(rect, order.len());
    let there = order.iter().filter(|row| known(row).is_some()).count();
    let events = view.names.trace().len();
    // The last row has the number of those without a row.
    let shown = if there > slots.len() { slots.len().saturating_sub(1) } else { slots.len() };
    let mut drawn = CardDrawing { card: Card::default(), cells: Vec::new(), said: String::new() };
    let names = drafts.iter().map(|draft| TextStyle::SmallMono.width(&draft.name));
    let longest = names.fold(0.0, f64::max);
    for (slot, row) in slots.iter().zip(&order).take(shown) {
        let gone = DraftRow {
            name: row.id.clone(),
            note: "gone".to_owned(),
            quiet: true,
            ..DraftRow::default()
        };
        let gone = row.was_there(events).then_some(&gone);
        if let Some(draft) = known(row).or(gone) {
            place(view, owner, *slot, longest, draft, &mut drawn);
        }
    }
    let visible = order.iter().take(shown).filter(|row| known(row).is_some()).count();
    if visible < drafts.len()
        && let Some(slot) = slots.get(shown)
    {
        let more = format!("+{}", count((drafts.len() - visible) as u64, &format!("more {noun}")));
        drawn.said.push_str(&format!("; {more}"));
        drawn.card.more = Some(words(&more, *slot, slot.x, Anchor::Start, Token::Muted));
    }
    if drafts.is_empty() && !order.iter().any(|row| row.was_there(events)) {
        let at = slots.first().copied().unwrap_or(rect);
        let empty = format!("no {noun}s yet");
        drawn.card.more = Some(words(&empty, at, at.x, Anchor::Start, Token::Faint));
    }
    drawn
}

fn bucket(names: Names<'_>, owner: &StreamView<'_>, stream: &Stream) -> Vec<DraftRow> {
    let bucket = Bucket::of(stream);
    let losses = Loss::all(names, owner.name, &bucket);
    let row = |key: &Key| {
        let cells = key.revisions.iter().enumerate().map(|(n, revision)| {
            let kind = match revision.operation {
                Operation::Put if n + 1 < key.revisions.len() => CellKind::Old,
                Operation::Put => CellKind::Live,
                _ => CellKind::Tombstone,
            };
            let text = bucket::word(revision).map(str::to_owned);
            let seq = revision.number();
            DraftCell { seq, kind, text: text.unwrap_or_else(|| seq.to_string()) }
        });
        let last = key.last();
        let lost: Vec<String> = losses
            .iter()
            .filter(|(of, _)| *of == key.name)
            .map(|(_, loss)| names.name(loss.by))
            .collect();
        DraftRow {
            id: key.name.clone(),
            name: key.name.clone(),
            cells: cells.collect(),
            newest: true,
            note: last.map_or_else(String::new, |last| match last.operation {
                Operation::Put => escaped(&last.message.payload, 60),
                _ => bucket::state(last).to_owned(),
            }),
            quiet: !key.is_live(),
            meta: None,
            lost: (!lost.is_empty()).then(|| format!("{} too late", lost.join(", "))),
            expires: last.and_then(|last| {
                let (at, span) = last.expires(stream.config())?;
                Some(DraftExpiry { seq: last.number(), at, span })
            }),
        }
    };
    bucket.keys.iter().map(row).collect()
}

/// Returns whether a row is an upload without a meta message.
fn is_nuid(id: &str) -> bool {
    id.len() == NUID && id.bytes().all(|letter| letter.is_ascii_alphanumeric())
}

fn store(names: Names<'_>, stream: &Stream) -> Vec<DraftRow> {
    let began = upload_began(names);
    let store = ObjectStore::of(stream);
    let objects = store.objects.iter().map(|object| {
        let mut cells: Vec<DraftCell> = Vec::new();
        cells.extend(object.chunks.iter().map(|seq| DraftCell::numbered(*seq, CellKind::Live)));
        let (kind, word) = match object.info.deleted {
            true => (CellKind::Tombstone, "DEL"),
            false => (CellKind::Old, "meta"),
        };
        cells.push(DraftCell { seq: object.meta.seq, kind, text: word.to_owned() });
        DraftRow {
            id: object.name.clone(),
            name: object.name.clone(),
            cells,
            note: match (object.info.link(), object.info.deleted) {
                (_, true) => "deleted".to_owned(),
                (Some(to), _) => format!("→ {}", bucket::link(to)),
                _ if object.is_broken() => "damaged".to_owned(),
                _ => size_and_metadata(&object.info),
            },
            meta: Some(object.meta.seq),
            quiet: object.info.deleted,
            ..DraftRow::default()
        }
    });
    let orphans = store.orphans.iter().map(|upload| {
        // Chunks that were stored since a running upload began belong to it.
        let newest = upload.chunks.last().and_then(|seq| get(stream, *seq));
        let grows = began.is_some_and(|began| newest.is_some_and(|chunk| chunk.at >= began));
        let (name, kind, what) = match grows {
            true => ("upload", CellKind::Live, "so far"),
            false => ("no meta", CellKind::Orphan, "orphaned"),
        };
        DraftRow {
            id: upload.nuid.clone(),
            name: name.to_owned(),
            cells: upload.chunks.iter().map(|seq| DraftCell::numbered(*seq, kind)).collect(),
            note: format!("{} {what}", size(upload.bytes)),
            quiet: !grows,
            ..DraftRow::default()
        }
    });
    // Orphaned chunks, which may have to be deleted, come first, so that they always have a row.
    let (orphans, uploads): (Vec<DraftRow>, Vec<DraftRow>) = orphans.partition(|draft| draft.quiet);
    orphans.into_iter().chain(objects).chain(uploads).collect()
}

/// Returns an object's note: "512.0 KiB · owner=ana".
fn size_and_metadata(info: &object::ObjectInfo) -> String {
    let pair = |(name, value)| escaped(format!("{name}={value}").as_bytes(), 60);
    let pairs = bucket::metadata(info).into_iter().map(pair);
    std::iter::once(size(info.size)).chain(pairs).collect::<Vec<_>>().join(" · ")
}

/// Returns the time at which the upload began that an app is working on, if there is one.
fn upload_began(names: Names<'_>) -> Option<Time> {
    let world = names.world();
    let running =
        world.clients().filter(|(process, ..)| world.sim().state(*process) == Some(ProcState::Up));
    let uploads = |op: &OpRecord| {
        op.outcome.is_none()
            && matches!(&*op.call, Call::Object(call) if call.act == object::OpKind::Put)
    };
    let began = running.flat_map(|(.., client)| client.ops()).filter(|(_, op)| uploads(op));
    let programs = world
        .programs()
        .filter(|(_, state, program)| *state == ProcState::Up && program.is_running());
    let of_programs = programs.filter_map(|(process, ..)| last_chunks_began(world, process));
    began.map(|(_, op)| op.started).chain(of_programs).min()
}

/// Returns the time of the first chunk of an upload, if an app has finished no other publish since the last.
fn last_chunks_began(world: &World, app: ProcId) -> Option<Time> {
    let is_chunk =
        |subject: &str| matches!(SubjectKind::of(subject), Some(SubjectKind::Chunk { .. }));
    let mut own = world.latest_messages_of(app);
    let last = own.find(|one| is_chunk(&one.subject) || one.outcome != Outcome::Sent)?;
    let first = own.take_while(|one| one.subject == last.subject).last().unwrap_or(last);
    is_chunk(&last.subject).then_some(first.published.at)
}

/// Returns a label in a row.
fn words(text: &str, slot: Rect, x: f64, anchor: Anchor, tone: Token) -> Label {
    let style = TextStyle::SmallMono;
    Label { text: text.to_owned(), at: Point::new(x, slot.centre().y + 4.0), anchor, style, tone }
}

/// Draws a row: name, cells, value, and at its right the time until it expires. `longest` is the width of
/// the card's longest name.
fn place(
    view: StageContext<'_>,
    owner: &StreamView<'_>,
    slot: Rect,
    longest: f64,
    draft: &DraftRow,
    drawn: &mut CardDrawing,
) {
    let mut row = CardRow { meta: draft.meta.map(|seq| message(owner, seq)), ..CardRow::default() };
    let style = TextStyle::SmallMono;
    let name_w = (slot.w * 0.3).min(100.0).max(longest.min(slot.w * 0.5));
    let tone = if draft.cells.is_empty() { Token::Faint } else { Token::Text };
    row.words.push(words(&fit_name(&draft.name, style, name_w), slot, slot.x, Anchor::Start, tone));
    let mut right = slot.right();
    if let Some(DraftExpiry { seq, at, span }) = draft.expires {
        let bar = Rect::new(right - TIME - BAR, slot.centre().y - 1.5, BAR, 3.0);
        row.expiry = Some(Expiry { message: message(owner, seq), bar, at, span });
        right = bar.x - 6.0;
    }
    let mut x = slot.x + name_w + 6.0;
    let first = drawn.cells.len();
    let width = |text: &str| (TextStyle::Mono.width(text) + 8.0).max(20.0);
    let mut room = right - x - VALUE;
    let spaced = |text: &str| style.width(text) + 5.0;
    let say = |text: &str, x: &mut f64, row: &mut CardRow| {
        row.words.push(words(text, slot, *x, Anchor::Start, Token::Muted));
        *x += spaced(text);
    };
    // Revisions and values can both be numbers.
    let is_named = draft.newest && room >= NAMED;
    if is_named {
        say("rev", &mut x, &mut row);
        room -= spaced("rev") + spaced("value");
    }
    let shown = fitting(&draft.cells, room, draft.newest, width);
    let is_end_shown = !draft.newest && shown.end < draft.cells.len();
    let left_out = draft.cells.len() - shown.len() - usize::from(is_end_shown);
    let say_left_out = |x: &mut f64, row: &mut CardRow| say(&format!("+{left_out}"), x, row);
    if left_out > 0 && draft.newest {
        say_left_out(&mut x, &mut row);
    }
    for (n, DraftCell { seq, kind, text }) in draft.cells.iter().enumerate() {
        // If chunks are left out, the meta message at the end stays.
        let is_end = n + 1 == draft.cells.len() && !draft.newest;
        if is_end && left_out > 0 {
            say_left_out(&mut x, &mut row);
        }
        if shown.contains(&n) || is_end {
            let rect = Rect::new(x, slot.y + 1.5, width(text), ROW - 3.0);
            let is_meta = draft.meta == Some(*seq);
            drawn.cells.push(cell(view, owner, *seq, *kind, text, is_meta, rect));
            x = rect.right() + 3.0;
        }
    }
    if drawn.cells.len() > first
        && let Some(lost) = &draft.lost
    {
        row.lost = Some(Point::new(x + 5.0, slot.centre().y));
        x += 12.0;
        if right - x - VALUE - spaced("value") > style.width(lost) {
            row.words.push(words(lost, slot, right, Anchor::End, Token::Fault));
            right -= style.width(lost) + 8.0;
        }
    }
    let tone = if draft.quiet { Token::Muted } else { Token::Text };
    x += 5.0;
    if is_named && !draft.quiet {
        say("value", &mut x, &mut row);
    }
    let note = fit(&draft.note, style, right - x - 1.0);
    row.words.push(words(&note, slot, x, Anchor::Start, tone));
    drawn.said.push_str(&format!("; {}: {}", draft.name, draft.note));
    if let Some(lost) = &draft.lost {
        drawn.said.push_str(&format!(", {lost}"));
    }
    drawn.card.rows.push(row);
}

/// Returns the range of cells that fit.
fn fitting(
    cells: &[DraftCell],
    room: f64,
    newest: bool,
    width: impl Fn(&str) -> f64,
) -> Range<usize> {
    let wide = |n: usize| cells.get(n).map_or(0.0, |cell| width(&cell.text) + 3.0);
    let all: f64 = (0..cells.len()).map(wide).sum();
    if all <= room {
        return 0..cells.len();
    }
    // Room for "+12", and for the meta message of an object.
    let end = if newest { 0.0 } else { wide(cells.len().saturating_sub(1)) };
    let mut left = room - 30.0 - end;
    let mut fit = 0;
    while fit < cells.len() {
        let n = if newest { cells.len() - 1 - fit } else { fit };
        left -= wide(n);
        if left < 0.0 {
            break;
        }
        fit += 1;
    }
    match newest {
        // The newest cell matters most: it is there whatever its width.
        true => cells.len() - fit.max(1)..cells.len(),
        false => 0..fit,
    }
}

fn message(owner: &StreamView<'_>, seq: u64) -> Entity {
    Entity::Message { cluster: owner.cluster, stream: Arc::clone(owner.name), seq }
}

fn cell(
    view: StageContext<'_>,
    owner: &StreamView<'_>,
    seq: u64,
    kind: CellKind,
    text: &str,
    is_meta: bool,
    rect: Rect,
) -> Cell {
    let entity = message(owner, seq);
    let tone = owner.config().map_or(Token::Ack, |config| super::stream_tone(config));
    let word = match kind {
        CellKind::Tombstone => format!("{text} marker, "),
        CellKind::Old if is_meta => "meta message, ".to_owned(),
        CellKind::Old => "earlier value, ".to_owned(),
        CellKind::Orphan => "orphaned chunk, ".to_owned(),
        CellKind::Live
        | CellKind::Unflushed
        | CellKind::Retained
        | CellKind::Appended
        | CellKind::Gap
        | CellKind::Lost
        | CellKind::Damaged => String::new(),
    };
    Cell {
        selected: view.selected.is_focus(&entity),
        is_lit: view.attention.lit.contains(&entity),
        entity,
        seq,
        rect,
        kind,
        label: Label {
            text: text.to_owned(),
            at: Point::new(rect.centre().x, rect.centre().y + 4.0),
            anchor: Anchor::Middle,
            style: TextStyle::Mono,
            tone: if kind == CellKind::Live { Token::OnMark } else { Token::Text },
        },
        note: None,
        differs: false,
        content: Vec::new(),
        subject: String::new(),
        tone: if kind == CellKind::Orphan { Token::Fault } else { tone },
        a11y: format!("{word}sequence {seq}"),
    }
}

/// Returns the switch between the two views, its upper left corner at a point.
pub(super) fn switch(stream: &str, kind: BucketKind<'_>, plain: bool, at: Point) -> ViewSwitch {
    let style = TextStyle::Small;
    let y = at.y;
    let half = |text: &str, x: f64, on: bool| {
        let w = style.width(text) + 10.0;
        let at = Point::new(x + w / 2.0, y + 12.0);
        let tone = if on { Token::Text } else { Token::Muted };
        (
            Rect::new(x, y, w, 16.0),
            Label { text: text.to_owned(), at, anchor: Anchor::Middle, style, tone },
        )
    };
    let (left, first) = half(kind.short(), at.x, !plain);
    let (right, second) = half("Stream", left.right(), plain);
    let other = if plain { kind.word() } else { "plain stream" };
    ViewSwitch {
        rect: left.union(&right),
        words: vec![first, second],
        on: if plain { right } else { left },
        a11y: format!("{stream}: show the {other}"),
    }
}
