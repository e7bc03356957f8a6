//! A folded region, in which data flows down. At the top are its writers, between its name and a compact row
//! of servers if they fit there. Below them are its streams: origins above their copies, and streams of equal
//! rank side by side. Several streams with lanes stand above each other, with the writers at their left.

use std::ops::Range;

use super::cards::{self, CardGroup, name_order};
use super::form::{Collapsed, Form, Stretch};
use super::slots::{ClusterSlots, Side, StreamSlot};
use super::streams::{LINE_GAP, StreamRowPlace, USUAL_KEYS, key_rows, name_room};
use super::{ClusterLayout, FOLD_BUTTON_SIZE, Point, REGION_PADDING, Rect, app_column, readers};
use crate::model::TextStyle;

/// The height of the header with the name and the servers.
const HEADER_HEIGHT: f64 = 42.0;
/// The extra height of a header whose servers wrap to a second line.
const WRAPPED_SERVERS_HEIGHT: f64 = 26.0;
/// The space above writers that stand in the header.
const ABOVE_WRITERS: f64 = 8.0;
/// The distance from a server's centre to its corners.
const SERVER_RADIUS: f64 = 13.0;
/// The minimum and maximum distance between the centres of two servers.
const SERVER_PITCH: Range<f64> = 28.0..33.0;
/// The extra length that spare room can add to the arrow from a writer.
const WRITER_ARROW_STRETCH: f64 = 30.0;
/// The extra length that spare room can add to the arrow from a stream to its copy.
const COPY_ARROW_STRETCH: f64 = 30.0;
/// The height of the label of an arrow.
const LABEL_HEIGHT: f64 = 18.0;
/// The minimum width of a stream that has another beside it.
const MIN_STREAM_WIDTH: f64 = 208.0;
/// The minimum width of a bucket or a collapsed stream that has another beside it.
const MIN_BUCKET_WIDTH: f64 = 360.0;
/// The horizontal space between two streams.
const GUTTER: f64 = 24.0;
/// The stream width below which cells have at least two lines, because one would not hold their text.
const NARROW_STREAM_WIDTH: f64 = 400.0;
/// The maximum padding at the bottom of the panel. A warning on the lower edge reaches into it.
const MAX_BOTTOM_PADDING: f64 = 13.0;

/// The minimum inner width of a region that has its writers at the left.
const MIN_WIDTH_FOR_LEFT_WRITERS: f64 = 740.0;
/// The width that the card of such a writer has beyond its name and button, for its line of text.
const LEFT_WRITER_TEXT_WIDTH: f64 = 32.0;
/// The length of the arrows from those writers.
const LEFT_ARROW_LENGTH: f64 = 34.0;

/// The horizontal position of a stream, measured from the region's inner edge.
#[derive(Clone, Copy)]
struct Column {
    slot: usize,
    x: f64,
    w: f64,
}

/// Streams that stand side by side.
struct ColumnRow {
    columns: Vec<Column>,
    are_lines: bool,
}

/// A folded region whose horizontal layout is decided; `place` adds the vertical one.
pub(super) struct Folded<'a> {
    cluster: &'a ClusterSlots,
    form: &'a Form,
    /// The width of its panel.
    width: f64,
    rows: Vec<ColumnRow>,
    /// Its writers, measured from the upper left corner of its panel.
    writers: CardGroup,
    /// The width of the column of writers, if they stand at the left and not at the top.
    left_writers: Option<f64>,
    /// The height of the line with its name and servers.
    head: f64,
    /// The number of regions directly above it. An arrow may come down from the middle of each.
    regions_above: usize,
}

impl<'a> Folded<'a> {
    /// Arranges a region in a width. Its writers keep clear of the arrows from the regions above it.
    pub(super) fn new(
        cluster: &'a ClusterSlots,
        width: f64,
        form: &'a Form,
        regions_above: usize,
    ) -> Self {
        let is_wrapped =
            width_beside_name(cluster, width) < cluster.servers as f64 * SERVER_PITCH.start;
        let head = HEADER_HEIGHT + if is_wrapped { WRAPPED_SERVERS_HEIGHT } else { 0.0 };
        let inner_width = width - 2.0 * REGION_PADDING;
        let left_writers = left_writers_width(cluster, inner_width, form);
        let indent = left_writers.map_or(0.0, |width| width + LEFT_ARROW_LENGTH);
        let mut rows = column_rows(cluster, inner_width - indent, form);
        for column in rows.iter_mut().flat_map(|row| &mut row.columns) {
            column.x += indent;
        }
        let mut region = Self {
            cluster,
            form,
            width,
            rows,
            writers: CardGroup::default(),
            left_writers,
            head,
            regions_above,
        };
        let may_use_head = true;
        region.writers = region.place_writers(may_use_head);
        region
    }

    /// Returns whether its writers stand below its name and servers.
    pub(super) fn has_writers_below_head(&self) -> bool {
        self.writers.cards.first().is_some_and(|card| card.y >= self.head)
    }

    /// Moves its writers below its name and servers, to line up with those of a neighbouring region.
    pub(super) fn move_writers_below_head(&mut self) {
        let may_use_head = false;
        self.writers = self.place_writers(may_use_head);
    }

    /// Returns the y at which its streams can begin, measured from the top of the panel.
    pub(super) fn top(&self, stretch: Stretch) -> f64 {
        let above = self.head.max(self.writers.bottom());
        match self.rows.first() {
            Some(row) if row.are_lines => above + 2.0 * LINE_GAP,
            _ if self.writers.cards.is_empty() => above + self.form.arrow / 2.0,
            _ => above + self.form.arrow + WRITER_ARROW_STRETCH * stretch.above,
        }
    }

    /// Returns how much taller its buckets are than buckets with the usual number of keys; negative if they
    /// are shorter.
    pub(super) fn growth(&self) -> f64 {
        let extra_keys = |column: &Column| {
            let stream = &self.cluster.streams[column.slot];
            stream.bucket().map_or(0.0, |_| key_rows(stream, self.form) as f64 - USUAL_KEYS as f64)
        };
        let rows = self.rows.iter().filter(|row| !row.are_lines);
        let keys: f64 =
            rows.filter_map(|row| row.columns.iter().map(extra_keys).reduce(f64::max)).sum();
        keys * self.form.key_row
    }

    /// Places the region in `cell`, and makes the panel taller if need be. The streams begin `top` below the
    /// upper margin.
    pub(super) fn place(&self, cell: Rect, top: f64, stretch: Stretch) -> ClusterLayout {
        let Self { cluster, form, .. } = *self;
        let name_room = name_room(cluster);
        let left = cell.x + REGION_PADDING;
        let mut stream_rows = vec![StreamRowPlace::default(); cluster.streams.len()];
        let mut apps =
            vec![self.writers.clone().moved(Point::new(cell.x, cell.y + stretch.margin))];
        let mut y = cell.y + stretch.margin + top;
        for (n, row) in self.rows.iter().enumerate() {
            let (top, above) = match n.checked_sub(1) {
                None => (y, top - self.head.max(self.writers.bottom())),
                Some(before) => {
                    let gap = self.gap_above(row, &self.rows[before], stretch);
                    (y + gap, gap - if self.has_label(row) { LABEL_HEIGHT } else { 0.0 })
                }
            };
            for column in &row.columns {
                let stream = &cluster.streams[column.slot];
                let corner = Point::new(left + column.x, top);
                let stream_row = if row.are_lines {
                    StreamRowPlace::line(name_room, corner, column.w)
                } else {
                    let cell_lines =
                        form.cell_lines.max(if column.w < NARROW_STREAM_WIDTH { 2 } else { 1 });
                    let form = &Form { cell_lines, ..*form };
                    let placed = readers::place(cluster, stream, corner, column.w, form, stretch);
                    y = placed.groups.iter().map(CardGroup::bottom).fold(y, f64::max);
                    apps.extend(placed.groups);
                    StreamRowPlace { above, ..placed.stream }
                };
                y = y.max(stream_row.rect.bottom());
                stream_rows[column.slot] = stream_row;
            }
        }
        if let Some(width) = self.left_writers {
            let top = cell.y + stretch.margin + top;
            let column = Rect::new(left, top, width, y - top);
            apps.push(app_column::arrange(cluster, writers(cluster), column, |_| {
                column.centre().y
            }));
        }
        let inner_width = self.width - 2.0 * REGION_PADDING;
        let vacant =
            self.rows.is_empty().then(|| Rect::new(left, y, inner_width, cards::LOW_CARD_HEIGHT));
        y = vacant.map_or(y, |vacant| vacant.bottom());
        // Readers whose stream is not here go to the bottom.
        let is_left_over = |slot: &usize| {
            cluster.apps[*slot].is_below
                && !cluster.apps[*slot].is_gone
                && !apps.iter().any(|group| group.slots.contains(slot))
        };
        let mut left_over: Vec<usize> = (0..cluster.apps.len()).filter(is_left_over).collect();
        left_over.sort_by_key(|slot| name_order(&cluster.apps[*slot].name));
        let left_over = CardGroup::new(cluster, left_over, inner_width, form);
        let left_over = left_over.moved(Point::new(left, y + form.arrow));
        y = y.max(left_over.bottom());
        apps.push(left_over);
        ClusterLayout {
            panel: Rect { h: cell.h.max(y + MAX_BOTTOM_PADDING.min(form.arrow) - cell.y), ..cell },
            folded: true,
            radius: SERVER_RADIUS,
            servers: self
                .servers()
                .map(|x| Point::new(cell.x + x, cell.y + self.head - 12.0))
                .collect(),
            rows: Vec::new(),
            stream_rows,
            vacant,
            apps,
        }
    }

    /// Returns the x coordinates of the centres of its servers.
    fn servers(&self) -> impl Iterator<Item = f64> {
        let count = self.cluster.servers;
        let is_wrapped = self.head > HEADER_HEIGHT;
        let room = if is_wrapped {
            self.width - 2.0 * REGION_PADDING
        } else {
            width_beside_name(self.cluster, self.width)
        };
        let step = (room / count.max(1) as f64).min(SERVER_PITCH.end);
        let left = if is_wrapped {
            REGION_PADDING
        } else {
            self.width - 6.0 - FOLD_BUTTON_SIZE - step * count as f64
        };
        (0..count).map(move |n| left + SERVER_RADIUS + n as f64 * step)
    }

    /// Places the writers above the streams that they write: in the header, between name and servers, if
    /// `may_use_head` is true and they fit, and otherwise below the header.
    fn place_writers(&self, may_use_head: bool) -> CardGroup {
        let Self { cluster, form, width, regions_above, .. } = *self;
        if self.left_writers.is_some() {
            return CardGroup::default();
        }
        let x_between_arrows = match regions_above {
            0 => None,
            1 => Some(0.0),
            several => Some(width / several as f64),
        };
        let mut slots = writers(cluster);
        let has_several = slots.len() > 1;
        let centre = |slot: &usize| {
            let stream =
                cluster.apps[*slot].writes.as_ref().and_then(|it| cluster.stream_named(it));
            let rows = self.rows.iter().filter(|row| !row.are_lines);
            // A console appears late, and should not push the other writers aside.
            if has_several && cluster.apps[*slot].side == Side::Any {
                return 0.0;
            }
            match rows.flat_map(|row| &row.columns).find(|column| Some(column.slot) == stream) {
                Some(column) if x_between_arrows.is_none() || column.x > 0.0 => {
                    REGION_PADDING + column.x + column.w / 2.0
                }
                // The arrow from above turns left, and must not seem to come from this app.
                None if regions_above == 1 => width,
                _ => x_between_arrows.unwrap_or(width / 2.0),
            }
        };
        slots.sort_by_cached_key(|slot| {
            let app = &cluster.apps[*slot];
            (centre(slot) as i64, app.side == Side::Any, name_order(&app.name))
        });
        let centres: Vec<f64> = slots.iter().map(centre).collect();
        let group = |range: &Range<f64>| {
            let group = CardGroup::new(cluster, slots.clone(), range.end - range.start, form);
            group.moved(Point::new(range.start, 0.0))
        };
        let servers = self.servers().next().unwrap_or(width) - SERVER_RADIUS - cards::CARD_GAP;
        let header_gap = name_end(cluster) + cards::CARD_GAP..servers;
        let mut full_width = REGION_PADDING..width - REGION_PADDING;
        // On a phone, a card would reach the arrow that comes down in the middle.
        let left_half = REGION_PADDING..width / 2.0 - REGION_PADDING;
        let in_half = group(&left_half);
        if regions_above == 1
            && in_half.is_one_row()
            && in_half.bottom() == group(&full_width).bottom()
        {
            full_width = left_half;
        }
        let in_head = group(&header_gap);
        let below = group(&full_width);
        // Writers go into the header only if their cards keep room for their text.
        let has_room_for_text = |(slot, card): (&usize, &Rect)| {
            let app = &cluster.apps[*slot];
            let text_width =
                if card.h > cards::LOW_CARD_HEIGHT && app.side != Side::Any { 60.0 } else { 0.0 };
            card.w >= cards::min_card_width(app) + text_width
        };
        let fits_head = may_use_head
            && in_head.is_one_row()
            && in_head.bottom() == below.bottom()
            && in_head.slots.iter().zip(&in_head.cards).all(has_room_for_text);
        let (mut writers, range, y) = if fits_head {
            (in_head, header_gap, ABOVE_WRITERS)
        } else {
            (below, full_width, self.head + 4.0)
        };
        if writers.is_one_row() {
            writers.pull_towards(&centres, range);
        }
        writers.moved(Point::new(0.0, y))
    }

    /// Returns the distance of a row of streams from what is above it.
    fn gap_above(&self, row: &ColumnRow, above: &ColumnRow, stretch: Stretch) -> f64 {
        if row.are_lines {
            return if above.are_lines { LINE_GAP } else { self.form.arrow };
        }
        let streams = || row.columns.iter().map(|column| &self.cluster.streams[column.slot]);
        let label = if self.has_label(row) { LABEL_HEIGHT } else { 0.0 };
        let extra_length = if streams().any(|it| it.needs.is_copy) {
            COPY_ARROW_STRETCH
        } else {
            COPY_ARROW_STRETCH / 3.0
        };
        self.form.arrow + 3.0 + label + extra_length * stretch.below
    }

    /// Returns whether an arrow into one of the row's streams has a label.
    fn has_label(&self, row: &ColumnRow) -> bool {
        row.columns.iter().any(|column| self.cluster.streams[column.slot].needs.labels > 0)
    }
}

/// Returns the slots of the apps that do not only read.
fn writers(cluster: &ClusterSlots) -> Vec<usize> {
    let is_writer = |slot: &usize| {
        let app = &cluster.apps[*slot];
        !app.is_below && !app.is_unused && !app.is_gone
    };
    (0..cluster.apps.len()).filter(is_writer).collect()
}

/// Returns the width of a region's writers if they stand at the left of its streams.
fn left_writers_width(cluster: &ClusterSlots, inner_width: f64, form: &Form) -> Option<f64> {
    if !cluster.compares_streams()
        || inner_width < MIN_WIDTH_FOR_LEFT_WRITERS
        || form.lines != Collapsed::None
    {
        return None;
    }
    let widths = writers(cluster)
        .into_iter()
        .map(|slot| cards::min_card_width(&cluster.apps[slot]) + LEFT_WRITER_TEXT_WIDTH);
    Some(widths.reduce(f64::max)?.clamp(cards::MIN_CARD_WIDTH, inner_width / 5.0))
}

/// Returns the rows of a region's streams: by rank, and within a rank by name, buckets last. Those that are
/// compared come first, in the order of their creation, with a row each.
fn column_rows(cluster: &ClusterSlots, width: f64, form: &Form) -> Vec<ColumnRow> {
    let is_line = |stream: &StreamSlot| match form.lines {
        Collapsed::None => false,
        Collapsed::Others => !stream.is_topic,
        Collapsed::All => true,
    };
    let group_key = |slot: &usize| (cluster.streams[*slot].rank, is_line(&cluster.streams[*slot]));
    let mut slots: Vec<usize> = (0..cluster.streams.len()).collect();
    slots.sort_by_key(|slot| {
        let stream = &cluster.streams[*slot];
        // The lines of a stream and of its mirrors have the same order in all regions.
        let original = if is_line(stream) { stream.original.as_ref() } else { None };
        let original = original.map(|(cluster, name)| (name_order(name), *cluster));
        (group_key(slot), stream.bucket().is_some(), original, name_order(&stream.name))
    });
    let is_compared = |slot: &mut usize| {
        let stream = &cluster.streams[*slot];
        stream.is_plain() && stream.has_lanes() && !is_line(stream) && cluster.compares_streams()
    };
    let mut compared: Vec<usize> = slots.extract_if(.., is_compared).collect();
    compared.sort_by_key(|slot| cluster.streams[*slot].created);
    let own_row =
        |slot| ColumnRow { columns: vec![Column { slot, x: 0.0, w: width }], are_lines: false };
    let mut rows: Vec<ColumnRow> = compared.into_iter().map(own_row).collect();
    for peers in slots.chunk_by_mut(|a, b| group_key(a) == group_key(b)) {
        let are_lines = is_line(&cluster.streams[peers[0]]);
        let has_bucket = peers.iter().any(|slot| cluster.streams[*slot].bucket().is_some());
        let min_width = if has_bucket || are_lines { MIN_BUCKET_WIDTH } else { MIN_STREAM_WIDTH };
        // Arrows from other regions to a lower stream must pass on both sides of these streams.
        let arrows_pass_by = cluster
            .streams
            .iter()
            .any(|it| it.needs.has_remote_origin && it.rank > group_key(&peers[0]).0);
        let has_room = width / 2.0 >= peers.len() as f64 * (min_width + GUTTER);
        let (left, width) = if arrows_pass_by && has_room && !are_lines {
            (width / 4.0, width / 2.0)
        } else {
            (0.0, width)
        };
        let max_per_row = (((width + GUTTER) / (min_width + GUTTER)) as usize).max(1);
        let per_row = peers.len().div_ceil(peers.len().div_ceil(max_per_row));
        // If a rank takes several rows, the origins go into the last, which is nearest to their copies.
        let is_origin = |slot: &usize| cluster.streams[*slot].needs.is_origin;
        let mut first_row = per_row;
        if peers.len() > per_row && peers.iter().any(is_origin) && !are_lines {
            peers.sort_by_key(is_origin);
            first_row = (peers.len() - 1) % per_row + 1;
        }
        let (first, others) = peers.split_at(first_row);
        for slots in std::iter::once(first).chain(others.chunks(per_row)) {
            let count = if are_lines { per_row } else { slots.len() };
            let w = (width + GUTTER) / count as f64 - GUTTER;
            let column = |(n, slot): (usize, &usize)| Column {
                slot: *slot,
                x: left + n as f64 * (w + GUTTER),
                w,
            };
            let aligned =
                if are_lines { None } else { columns_below_origins(cluster, slots, rows.last()) };
            let columns = aligned.unwrap_or_else(|| slots.iter().enumerate().map(column).collect());
            rows.push(ColumnRow { columns, are_lines });
        }
    }
    rows
}

/// Returns columns that put each stream below its origin in the row above. Returns none unless every stream
/// has exactly one origin there, and no two share it.
fn columns_below_origins(
    cluster: &ClusterSlots,
    slots: &[usize],
    above: Option<&ColumnRow>,
) -> Option<Vec<Column>> {
    let mut free = above?.columns.clone();
    let column = |slot: &usize| {
        let [origin] = cluster.streams[*slot].origins.as_slice() else { return None };
        let found = free.iter().position(|column| cluster.streams[column.slot].name == *origin)?;
        Some(Column { slot: *slot, ..free.remove(found) })
    };
    slots.iter().map(column).collect()
}

/// Returns the distance from a panel's left edge to the end of its name.
fn name_end(cluster: &ClusterSlots) -> f64 {
    TextStyle::Title.width(&cluster.name) + 38.0
}

/// Returns the width between a region's name and its button.
fn width_beside_name(cluster: &ClusterSlots, width: f64) -> f64 {
    width - name_end(cluster) - FOLD_BUTTON_SIZE - 6.0
}
