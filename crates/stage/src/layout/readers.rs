//! A stream of a folded region with its lanes and the apps that read it. The apps of the region's only lane
//! stand below the stream if the form has room, and so do those that have no lane. Otherwise each is at the
//! end of its lane.

use windtunnel_model::{Point, Rect};

use super::cards::{CardGroup, LOW_CARD_HEIGHT, TWO_LINE_CARD_HEIGHT, min_card_width, name_order};
use super::form::{CardSize, Form, Stretch};
use super::lanes::{LaneNames, LanePlace, LanePlaces, NAME_LINE_HEIGHT};
use super::slots::{ClusterSlots, StreamSlot};
use super::streams::{StreamRowPlace, TITLE_HEIGHT};

/// The extra length that spare room can add to the arrow to an app below.
const APP_ARROW_STRETCH: f64 = 44.0;
/// The extra height that spare room can add to a lane with a card of two lines.
const LANE_STRETCH: f64 = 14.0;
/// The fraction of a stream's width that stays free for the arrows to its copies.
const SHARE_FOR_COPIES: f64 = 0.24;
/// The fraction of its width that its readers may take, if arrows reach a corridor beside them.
const SHARE_BEFORE_CORRIDOR: f64 = 0.68;
/// The minimum width of a stream whose lanes have their names at the left, and their apps at the right too.
const MIN_WIDTH_FOR_NAMES: f64 = 480.0;
const MIN_WIDTH_FOR_APPS: f64 = 580.0;
/// The minimum width of a stream in which a card beside the name of the only lane has room for its own name.
const MIN_WIDTH_FOR_INLINE_APPS: f64 = 190.0;
/// The width of the names of lanes, if the stream's name and its rule stand above them.
const TITLE_WIDTH: f64 = 124.0;
/// The width of a card at the end of a lane, and the length of the arrow to it.
const END_CARD_WIDTH: f64 = 132.0;
const END_ARROW_LENGTH: f64 = 20.0;
/// The height of a low card of a lane, with the space around it.
const LOW_CARD_PITCH: f64 = 24.0;
/// The space above and below a card of a lane.
const CARD_MARGIN: f64 = 2.0;
/// The most lanes of a stream whose apps have cards of two lines.
const MAX_TALL_LANES: usize = 4;
/// The width that a lane's name keeps beside the cards on its line.
const MIN_NAME_WIDTH: f64 = 70.0;

/// The places of a stream and of its readers.
pub(super) struct StreamWithReaders {
    pub(super) stream: StreamRowPlace,
    pub(super) groups: Vec<CardGroup>,
}

/// The place of the apps that read from lanes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LaneApps {
    Below,
    AtEnd,
    OnNameLine,
}

impl LaneApps {
    fn new(cluster: &ClusterSlots, stream: &StreamSlot, width: f64, form: &Form) -> Self {
        let has_app = |stream: &StreamSlot| {
            let apps = readers(cluster, stream);
            stream
                .lanes
                .named
                .iter()
                .any(|lane| apps.iter().any(|it| reads(cluster, *it, &lane.name)))
        };
        let may_inline = form.has_inline_apps && width >= MIN_WIDTH_FOR_INLINE_APPS;
        if may_inline && cluster.lane_count() == 1 && has_app(stream) {
            let is_wide = width >= MIN_WIDTH_FOR_APPS && stream.bucket().is_none();
            if is_wide { Self::AtEnd } else { Self::OnNameLine }
        } else if !stream.has_lanes() || cluster.lane_count() < 2 {
            Self::Below
        } else if stream.is_plain() && width >= MIN_WIDTH_FOR_APPS {
            // Streams that are compared have the same width, even if only one has apps.
            if cluster.streams.iter().any(has_app) { Self::AtEnd } else { Self::Below }
        } else if has_app(stream) {
            Self::OnNameLine
        } else {
            Self::Below
        }
    }
}

/// Places a stream and its readers in a width. `corner` is their upper left corner.
pub(super) fn place(
    cluster: &ClusterSlots,
    stream: &StreamSlot,
    corner: Point,
    width: f64,
    form: &Form,
    stretch: Stretch,
) -> StreamWithReaders {
    let lane_apps = LaneApps::new(cluster, stream, width, form);
    let is_compared = cluster.compares_streams() && stream.is_plain() && stream.has_lanes();
    let names = match lane_apps {
        LaneApps::OnNameLine => LaneNames::Above(LOW_CARD_PITCH),
        _ if width < MIN_WIDTH_FOR_NAMES || stream.bucket().is_some() => {
            LaneNames::Above(NAME_LINE_HEIGHT)
        }
        _ if is_compared => LaneNames::Beside(TITLE_WIDTH),
        _ => LaneNames::beside(stream),
    };
    // A name inside the frame needs two lines, and a third would only push the streams apart.
    let form = &Form { cell_lines: if is_compared { 2 } else { form.cell_lines }, ..*form };
    let mut place =
        StreamRowPlace::new(stream, corner, frame_width(cluster, stream, width, form), form);
    place.is_compared = is_compared;
    if let LaneNames::Beside(names_width) = names
        && stream.has_lanes()
    {
        place.indent = names_width;
    }
    if place.has_title_inside() {
        place.rect.y -= TITLE_HEIGHT;
    }

    let mut apps = readers(cluster, stream);
    let is_tall =
        form.cards != CardSize::Low && !is_compared && stream.lanes.named.len() <= MAX_TALL_LANES;
    let min_height =
        |consumer: &str| match apps.iter().filter(|it| reads(cluster, **it, consumer)).count() {
            _ if lane_apps != LaneApps::AtEnd => 0.0,
            ..=1 if is_tall => {
                TWO_LINE_CARD_HEIGHT + 4.0 * CARD_MARGIN + LANE_STRETCH * stretch.below
            }
            count => count.min(if is_tall { 3 } else { 2 }) as f64 * LOW_CARD_PITCH,
        };
    place.lanes = LanePlaces::below(place.rect, stream, names, form, min_height);
    place.rect.h += place.lanes.rect.h;

    let mut groups = Vec::new();
    for lane in &mut place.lanes.all {
        let mut take_own = || apps.extract_if(.., |it| reads(cluster, *it, &lane.name)).collect();
        match lane_apps {
            LaneApps::Below => {}
            LaneApps::AtEnd => groups.push(at_end(take_own(), lane.rect)),
            LaneApps::OnNameLine => groups.push(on_name_line(cluster, take_own(), lane, form)),
        }
    }
    let frame = place.rect;
    let share = match stream.needs {
        needs if cluster.has_corridor && (needs.is_origin || needs.is_copy) => {
            // Below a narrow stream, a card needs more than that for its name.
            let cards = apps.iter().map(|slot| min_card_width(&cluster.apps[*slot]) / frame.w);
            cards.fold(SHARE_BEFORE_CORRIDOR, f64::max).min(1.0)
        }
        needs if needs.is_origin => 1.0 - SHARE_FOR_COPIES,
        _ => 1.0,
    };
    let y = frame.bottom() + form.arrow + APP_ARROW_STRETCH * stretch.below;
    groups.push(CardGroup::new(cluster, apps, share * frame.w, form).moved(Point::new(frame.x, y)));
    StreamWithReaders { stream: place, groups }
}

/// Returns the part of a width that the frame of a stream gets, beside the apps at the ends of its lanes.
pub(super) fn frame_width(
    cluster: &ClusterSlots,
    stream: &StreamSlot,
    width: f64,
    form: &Form,
) -> f64 {
    if LaneApps::new(cluster, stream, width, form) == LaneApps::AtEnd {
        width - END_ARROW_LENGTH - END_CARD_WIDTH
    } else {
        width
    }
}

/// Returns the slots of the apps that only read a stream, in the order of their names.
fn readers(cluster: &ClusterSlots, stream: &StreamSlot) -> Vec<usize> {
    let is_reader = |slot: &usize| {
        let app = &cluster.apps[*slot];
        app.is_below
            && !app.is_gone
            && app.reads.as_ref().is_some_and(|it| it.stream == stream.name)
    };
    let mut slots: Vec<usize> = (0..cluster.apps.len()).filter(is_reader).collect();
    slots.sort_by_key(|slot| name_order(&cluster.apps[*slot].name));
    slots
}

/// Returns whether the app in a slot reads from a consumer of this name.
fn reads(cluster: &ClusterSlots, slot: usize, consumer: &str) -> bool {
    cluster.apps[slot].reads.as_ref().is_some_and(|it| it.consumer.as_deref() == Some(consumer))
}

/// Places apps above each other at the end of their lane. If not all fit, the last place has a count.
fn at_end(slots: Vec<usize>, lane: Rect) -> CardGroup {
    let rows = slots.len().min((lane.h / LOW_CARD_PITCH) as usize);
    let pitch = lane.h / rows.max(1) as f64;
    let h = match pitch - 2.0 * CARD_MARGIN {
        TWO_LINE_CARD_HEIGHT.. => TWO_LINE_CARD_HEIGHT,
        room => room.min(LOW_CARD_HEIGHT),
    };
    let card = |row: usize| {
        let y = lane.y + row as f64 * pitch + (pitch - h) / 2.0;
        Rect::new(lane.right() + END_ARROW_LENGTH, y, END_CARD_WIDTH, h)
    };
    let mut cards: Vec<Rect> = (0..rows).map(card).collect();
    let count = if rows < slots.len() { cards.pop() } else { None };
    CardGroup { slots, cards, count }
}

/// Places apps at the right of their lane's name, and takes their room from its heading.
fn on_name_line(
    cluster: &ClusterSlots,
    slots: Vec<usize>,
    lane: &mut LanePlace,
    form: &Form,
) -> CardGroup {
    let line = lane.heading.grow(-CARD_MARGIN);
    let room = line.w - MIN_NAME_WIDTH;
    let mut group =
        CardGroup::new(cluster, slots, room, &Form { cards: CardSize::Low, card_rows: 1, ..*form });
    if let ([slot], [card]) = (&group.slots[..], &mut group.cards[..]) {
        card.w = min_card_width(&cluster.apps[*slot]).max(END_CARD_WIDTH).min(room);
    }
    let mut right = line.right() - CARD_MARGIN;
    for card in group.cards.iter_mut().chain(&mut group.count).rev() {
        *card = Rect { x: right - card.w, w: card.w, ..line };
        right = card.x - 2.0 * CARD_MARGIN;
    }
    lane.heading.w = right - lane.heading.x;
    group
}
