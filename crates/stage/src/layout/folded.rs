//! A folded region, in which data flows down. At the top are its writers, between its name and a compact row
//! of servers if they fit there. Below them are its streams: origins above their copies, and streams of equal
//! rank side by side. Several streams with lanes stand above each other, with the writers at their left.

use std::ops::Range;

use windtunnel_model::TextStyle;

use super::cards::{self, CardGroup, name_order};
use super::columns::{Column, ColumnRow, column_rows};
use super::form::{BucketView, Form, Stretch};
use super::slots::{AppSide, AppSlot, ClusterSlots, Framing, StreamSlot};
use super::streams::{
    LINE_GAP, MAX_TOKEN_PITCH, StreamRowPlace, USUAL_KEYS, key_rows, name_room, with_keys_alone,
};
use super::{
    ClusterLayout, FOOTER_HEIGHT, Point, REGION_PADDING, Rect, RegionRole, TIGHT_PADDING,
    app_column, corridor, readers,
};

/// The height of the header with the name and the servers.
const HEADER_HEIGHT: f64 = 42.0;
/// The part of that height that the name takes.
const NAME_HEIGHT: f64 = 26.0;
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
/// The same in a figure.
const FIGURE_ARROW_STRETCH: f64 = 80.0;
/// The margin at both ends of a stream above which the writers of a figure are spread.
const SPREAD_MARGIN: f64 = 20.0;
/// The extra length that spare room can add to the arrow from a stream to its copy.
const COPY_ARROW_STRETCH: f64 = 30.0;
/// The height of the label of an arrow.
const LABEL_HEIGHT: f64 = 18.0;
/// The width below which a stream counts as narrow.
const NARROW_STREAM_WIDTH: f64 = 400.0;
/// The maximum padding at the bottom of the panel. A warning on the lower edge reaches into it.
const MAX_BOTTOM_PADDING: f64 = 13.0;
/// That padding without a frame. The plate of a crashed app reaches into it.
const FRAMELESS_BOTTOM_PADDING: f64 = 6.0;

/// The width of a spoke below which its padding is tight.
const TIGHT_SPOKE_WIDTH: f64 = 285.0;
/// The height of the row of a key or object in a slim spoke, where it has two lines.
const SLIM_KEY_ROW: f64 = 32.0;
/// The width that a bucket needs after its name: for the switch to its stream, and for its state.
const SWITCH_ROOM: f64 = 150.0;
/// The width of a hub from which the label of an arrow fits into the line with a stream's name.
const WIDE_HUB_WIDTH: f64 = 600.0;
/// The place of a hub's apps, as a fraction of its width: between the links of its last two spokes.
const HUB_APPS_AT: f64 = 0.75;
/// The same in a hub with a corridor, which begins there.
const HUB_APPS_BEFORE_CORRIDOR: f64 = 0.56;
/// The extra distance between rows beside a corridor, through which arrows reach it.
const CORRIDOR_ROW_GAP: f64 = 6.0;
/// The room for the arrow that comes down in a hub, after the longest name.
const DESCENT_WIDTH: f64 = 20.0;

/// The minimum inner width of a region that has its writers at the left.
const MIN_WIDTH_FOR_LEFT_WRITERS: f64 = 740.0;
/// The width that the card of such a writer has beyond its name and button, for its line of text.
const LEFT_WRITER_TEXT_WIDTH: f64 = 32.0;
/// The length of the arrows from those writers.
const LEFT_ARROW_LENGTH: f64 = 34.0;

/// A folded region whose horizontal layout is decided; `place` adds the vertical one.
pub(super) struct Folded<'a> {
    cluster: &'a ClusterSlots,
    form: &'a Form,
    /// The width of its panel.
    width: f64,
    position: RegionRole,
    /// The space at the left and right of its contents.
    padding: f64,
    rows: Vec<ColumnRow>,
    /// Its writers, measured from the upper left corner of its panel.
    writers: CardGroup,
    /// The width of the column of writers, if they stand at the left and not at the top.
    left_writers: Option<f64>,
    /// The height of the line with its name and servers.
    head: f64,
    /// False if it has no place for its servers.
    has_servers: bool,
    /// The number of regions directly above it. An arrow may come down from each.
    regions_above: usize,
}

impl<'a> Folded<'a> {
    /// Arranges a region in a width. Its writers keep clear of the arrows from the regions above it.
    pub(super) fn new(
        cluster: &'a ClusterSlots,
        width: f64,
        form: &'a Form,
        position: RegionRole,
        regions_above: usize,
    ) -> Self {
        let is_wrapped =
            width_beside_name(cluster, width) < cluster.servers as f64 * SERVER_PITCH.start;
        let has_servers = match cluster.framing {
            Framing::Foldable | Framing::Fixed => true,
            // A line of their own would be empty for as long as all is well.
            Framing::Named => !is_wrapped,
            Framing::Frameless => false,
        };
        let head = match cluster.framing {
            // The badges for harm need this line.
            Framing::Frameless => NAME_HEIGHT,
            _ if is_wrapped && has_servers => HEADER_HEIGHT + WRAPPED_SERVERS_HEIGHT,
            _ => HEADER_HEIGHT,
        };
        let is_tight = position.is_spoke() && width < TIGHT_SPOKE_WIDTH;
        let arrows_pass_by = cluster.streams.len() > 1;
        let padding = match cluster.framing {
            Framing::Frameless if !arrows_pass_by => 0.0,
            Framing::Fixed | Framing::Named if arrows_pass_by && !form.has_lines => REGION_PADDING,
            _ if is_tight => TIGHT_PADDING,
            _ => REGION_PADDING,
        };
        let inner_width = width - 2.0 * padding;
        let left_writers = left_writers_width(cluster, inner_width, form);
        let indent = left_writers.map_or(0.0, |width| width + LEFT_ARROW_LENGTH);
        let mut rows = if cluster.has_corridor && left_writers.is_none() {
            corridor::rows(cluster, width, padding, form, position)
        } else {
            column_rows(cluster, inner_width - indent, form)
        };
        for column in rows.iter_mut().flatten() {
            column.x += indent;
        }
        let mut region = Self {
            cluster,
            form,
            width,
            position,
            padding,
            rows,
            writers: CardGroup::default(),
            left_writers,
            head,
            has_servers,
            regions_above,
        };
        let may_use_head =
            !position.is_spoke() || (position == RegionRole::Spoke && form.has_inline_apps);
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
            Some(_) if self.form.has_lines => above + 2.0 * LINE_GAP,
            // The count of hidden streams fits below the name, beside the servers.
            None if self.position == RegionRole::Hub
                && self.cluster.has_streams()
                && above == HEADER_HEIGHT =>
            {
                NAME_HEIGHT
            }
            _ if self.writers.cards.is_empty() => above + self.form.arrow / 2.0,
            _ if self.cluster.framing == Framing::Foldable => {
                above + self.form.arrow + WRITER_ARROW_STRETCH * stretch.above
            }
            _ => above + self.form.arrow + FIGURE_ARROW_STRETCH * stretch.above,
        }
    }

    /// Returns how much taller its buckets are than buckets with the usual number of keys; negative if they
    /// are shorter.
    pub(super) fn growth(&self) -> f64 {
        if self.form.has_lines || self.cluster.has_keys_alone {
            return 0.0;
        }
        let extra_keys = |column: &Column| {
            let stream = &self.cluster.streams[column.slot];
            stream.bucket().map_or(0.0, |_| key_rows(stream, self.form) as f64 - USUAL_KEYS as f64)
        };
        let keys: f64 =
            self.rows.iter().filter_map(|row| row.iter().map(extra_keys).reduce(f64::max)).sum();
        // A figure keeps room for only one more key.
        let is_figure = self.cluster.framing != Framing::Foldable;
        self.form.key_row * if is_figure { keys.max(-1.0) } else { keys }
    }

    /// Places the region in `cell`, and makes the panel taller if need be. The streams begin `top` below the
    /// upper margin.
    pub(super) fn place(&self, cell: Rect, top: f64, stretch: Stretch) -> ClusterLayout {
        let Self { cluster, form, .. } = *self;
        let name_room = name_room(cluster);
        let left = cell.x + self.padding;
        let mut stream_rows = vec![StreamRowPlace::default(); cluster.streams.len()];
        let mut apps =
            vec![self.writers.clone().moved(Point::new(cell.x, cell.y + stretch.margin))];
        let mut y = cell.y + stretch.margin + top;
        for (n, row) in self.rows.iter().enumerate() {
            let (top, above) = if n == 0 {
                (y, top - self.head.max(self.writers.bottom()))
            } else {
                let gap = self.gap_above(row, stretch);
                (y + gap, gap - self.label_height(row))
            };
            for column in row {
                let stream = &cluster.streams[column.slot];
                let corner = Point::new(left + column.x, top);
                let stream_row = if form.has_lines {
                    StreamRowPlace::line(name_room, corner, column.w)
                } else {
                    let form = &self.stream_form(stream, column.w);
                    let placed = readers::place(cluster, stream, corner, column.w, form, stretch);
                    y = placed.groups.iter().map(CardGroup::bottom).fold(y, f64::max);
                    apps.extend(placed.groups);
                    let frame = placed.stream.rect;
                    let has_state_line = self.position == RegionRole::SlimSpoke
                        && stream.needs.is_copy
                        && y <= frame.bottom();
                    let state_line = has_state_line.then(|| Rect {
                        y: frame.bottom(),
                        h: LABEL_HEIGHT,
                        ..frame
                    });
                    StreamRowPlace { above, state_line, ..placed.stream }
                };
                y = y.max(stream_row.state_line.unwrap_or(stream_row.rect).bottom());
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
        let inner_width = self.width - 2.0 * self.padding;
        let vacant = cluster
            .awaits_stream()
            .then(|| Rect::new(left, y, inner_width, cards::LOW_CARD_HEIGHT));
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
        let is_frameless = cluster.framing == Framing::Frameless;
        // An arrow from a link needs a straight piece below the last stream.
        y += if cluster.hidden_streams > 0 || (cluster.has_corridor && self.position.is_spoke()) {
            FOOTER_HEIGHT
        } else if is_frameless {
            FRAMELESS_BOTTOM_PADDING
        } else {
            MAX_BOTTOM_PADDING.min(form.arrow)
        };
        let panel = Rect { h: cell.h.max(y - cell.y), ..cell };
        let servers = if self.has_servers {
            self.servers().map(|x| Point::new(cell.x + x, cell.y + self.head - 12.0)).collect()
        } else {
            vec![stream_rows.first().map_or(panel, |first| first.rect).centre(); cluster.servers]
        };
        ClusterLayout {
            panel,
            framing: cluster.framing,
            position: self.position,
            folded: true,
            radius: if self.has_servers { SERVER_RADIUS } else { 0.0 },
            servers,
            rows: Vec::new(),
            stream_rows,
            vacant,
            apps,
        }
    }

    /// Returns the form for a stream of this width.
    fn stream_form(&self, stream: &StreamSlot, width: f64) -> Form {
        let mut form = *self.form;
        if self.cluster.has_keys_alone {
            form = with_keys_alone(stream, &form);
        }
        if width < NARROW_STREAM_WIDTH {
            form.cell_lines = form.cell_lines.max(form.narrow_cell_lines);
        }
        if self.position == RegionRole::SlimSpoke {
            form.key_row = SLIM_KEY_ROW;
        }
        // In one flow, the name says where a message goes, and so matters more than the switch.
        if self.cluster.has_corridor
            && form.bucket == BucketView::WithSwitch
            && TextStyle::Name.width(&stream.name) + SWITCH_ROOM > width
        {
            form.bucket = BucketView::KeysOnly;
        }
        form
    }

    /// Returns whether its servers stand near its name. At the right, they would block a spoke's link.
    fn has_servers_at_left(&self) -> bool {
        self.position == RegionRole::Hub
            && self.cluster.has_corridor
            && self.cluster.links.len() > 1
            && self.width >= WIDE_HUB_WIDTH
    }

    /// Returns the x coordinates of the centres of its servers.
    fn servers(&self) -> impl Iterator<Item = f64> {
        let count = self.cluster.servers;
        let is_wrapped = self.head > HEADER_HEIGHT;
        let room = if is_wrapped {
            self.width - 2.0 * self.padding
        } else {
            width_beside_name(self.cluster, self.width)
        };
        let step = (room / count.max(1) as f64).min(SERVER_PITCH.end);
        let left = if is_wrapped {
            self.padding
        } else if self.has_servers_at_left() {
            let after_name = name_end(self.cluster) + cards::CARD_GAP;
            // The link of a narrow first spoke comes down there, so they stand between the first two links.
            let spoke_width = self.width / self.regions_above.max(1) as f64;
            let first_link = spoke_width - RegionRole::Spoke.link_inset(spoke_width);
            let is_in_way = after_name + step * count as f64 + cards::CARD_GAP > first_link;
            if is_in_way { after_name.max(spoke_width + cards::CARD_GAP) } else { after_name }
        } else {
            self.width - 6.0 - self.cluster.framing.button_width() - step * count as f64
        };
        (0..count).map(move |n| left + SERVER_RADIUS + n as f64 * step)
    }

    /// Places the writers above the streams that they write: in the header, between name and servers, if
    /// `may_use_head` is true and they fit, and otherwise below the header.
    fn place_writers(&self, may_use_head: bool) -> CardGroup {
        let Self { cluster, form, width, padding, regions_above, .. } = *self;
        if self.left_writers.is_some() {
            return CardGroup::default();
        }
        let mut slots = writers(cluster);
        let has_several = slots.len() > 1;
        let centre = |slot: &usize| self.wanted_centre(&cluster.apps[*slot], has_several);
        slots.sort_by_cached_key(|slot| {
            let app = &cluster.apps[*slot];
            (centre(slot) as i64, app.side == AppSide::Any, name_order(&app.name))
        });
        let mut centres: Vec<f64> = slots.iter().map(centre).collect();
        if cluster.framing == Framing::Frameless && cluster.streams.len() == 1 && has_several {
            let pitch = (width - 2.0 * SPREAD_MARGIN) / slots.len() as f64;
            centres = (0..slots.len()).map(|n| SPREAD_MARGIN + (n as f64 + 0.5) * pitch).collect();
        }
        let group = |range: &Range<f64>| {
            let group = CardGroup::new(cluster, slots.clone(), range.end - range.start, form);
            group.moved(Point::new(range.start, 0.0))
        };
        let servers = self.servers().next().unwrap_or(width) - SERVER_RADIUS - cards::CARD_GAP;
        let mut header_gap = name_end(cluster) + cards::CARD_GAP..servers;
        if self.has_servers_at_left()
            && let Some(last) = self.servers().last()
        {
            header_gap =
                last + SERVER_RADIUS + cards::CARD_GAP..width - 2.0 * super::FOLD_BUTTON_SIZE;
        }
        let mut full_width = padding..width - padding;
        if self.position == RegionRole::Hub {
            let names_end = name_end(cluster).max(padding + name_room(cluster));
            full_width.start = (names_end + DESCENT_WIDTH).min(width / 2.0);
            header_gap.start = header_gap.start.max(full_width.start);
        }
        // On a phone, a card would reach the arrow that comes down in the middle.
        let left_half = REGION_PADDING..width / 2.0 - REGION_PADDING;
        let in_half = group(&left_half);
        if self.position == RegionRole::Free
            && regions_above == 1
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
            let has_text = card.h > cards::LOW_CARD_HEIGHT && app.side != AppSide::Any;
            let text_width = if has_text && self.position != RegionRole::Hub { 60.0 } else { 0.0 };
            card.w >= cards::min_card_width(app) + text_width
        };
        let fits_head = may_use_head
            && in_head.is_one_row()
            && in_head.bottom() == below.bottom()
            && in_head.slots.iter().zip(&in_head.cards).all(has_room_for_text);
        let (mut writers, range, y) = if cluster.framing == Framing::Frameless {
            (below, full_width, 0.0)
        } else if fits_head {
            (in_head, header_gap, ABOVE_WRITERS)
        } else {
            (below, full_width, self.head + 4.0)
        };
        if writers.is_one_row() {
            writers.pull_towards(&centres, range);
        }
        match (self.position, &mut writers.cards[..]) {
            // Its arrow has to come down after the stream's name.
            (RegionRole::SlimSpoke, [only]) => {
                *only = Rect { x: padding, w: width - 2.0 * padding, ..*only }
            }
            // The arrow of the upper card passes at the right of the lower one.
            (RegionRole::SlimSpoke, [upper, lower])
                if upper.y < lower.y && writers.count.is_none() =>
            {
                upper.x = width - padding - upper.w;
                lower.x = padding;
            }
            _ => {}
        }
        writers.moved(Point::new(0.0, y))
    }

    /// Returns the x position at which the card of a writer would stand if it had the room.
    fn wanted_centre(&self, app: &AppSlot, has_several: bool) -> f64 {
        let Self { cluster, form, width, padding, regions_above, .. } = *self;
        let x_between_arrows = match regions_above {
            0 => None,
            1 => Some(0.0),
            several => Some(width / several as f64),
        };
        let stream = app.writes.as_ref().and_then(|it| cluster.stream_named(it));
        let rows: &[ColumnRow] = if form.has_lines { &[] } else { &self.rows };
        match self.position {
            RegionRole::Free => {}
            RegionRole::Spoke | RegionRole::SlimSpoke => return width / 2.0,
            RegionRole::Hub if cluster.has_corridor => return HUB_APPS_BEFORE_CORRIDOR * width,
            RegionRole::Hub => return HUB_APPS_AT * width,
        }
        // A console appears late, and should not push the other writers aside.
        if has_several && app.side == AppSide::Any {
            return 0.0;
        }
        match rows.iter().flatten().find(|column| Some(column.slot) == stream) {
            Some(column) if x_between_arrows.is_none() || column.x > 0.0 => {
                let stream = &cluster.streams[column.slot];
                let inlet = if stream.lands_at_right {
                    readers::frame_width(cluster, stream, column.w, form) - MAX_TOKEN_PITCH
                } else {
                    column.w / 2.0
                };
                padding + column.x + inlet
            }
            // The arrow from above turns left, and must not seem to come from this app.
            None if regions_above == 1 => width,
            _ => x_between_arrows.unwrap_or(width / 2.0),
        }
    }

    /// Returns the distance of a row of streams from what is above it.
    fn gap_above(&self, row: &ColumnRow, stretch: Stretch) -> f64 {
        if self.form.has_lines {
            return LINE_GAP;
        }
        let streams = || row.iter().map(|column| &self.cluster.streams[column.slot]);
        let label = self.label_height(row);
        let extra_length = if streams().any(|it| it.needs.is_copy) {
            COPY_ARROW_STRETCH
        } else {
            COPY_ARROW_STRETCH / 3.0
        };
        let passage = if self.cluster.has_corridor { CORRIDOR_ROW_GAP } else { 0.0 };
        self.form.arrow + 3.0 + passage + label + extra_length * stretch.below
    }

    /// Returns the room that the labels of the arrows into a row's streams need above it.
    fn label_height(&self, row: &ColumnRow) -> f64 {
        let has_label = row.iter().any(|column| self.cluster.streams[column.slot].needs.labels > 0);
        let fits_title_line = self.position == RegionRole::Hub && self.width >= WIDE_HUB_WIDTH;
        if has_label && !fits_title_line { LABEL_HEIGHT } else { 0.0 }
    }
}

/// Returns the slots of the apps that do not only read.
fn writers(cluster: &ClusterSlots) -> Vec<usize> {
    let is_writer = |slot: &usize| !cluster.apps[*slot].is_below && cluster.apps[*slot].has_card();
    (0..cluster.apps.len()).filter(is_writer).collect()
}

/// Returns the width of a region's writers if they stand at the left of its streams.
fn left_writers_width(cluster: &ClusterSlots, inner_width: f64, form: &Form) -> Option<f64> {
    if !cluster.compares_streams() || inner_width < MIN_WIDTH_FOR_LEFT_WRITERS || form.has_lines {
        return None;
    }
    let widths = writers(cluster)
        .into_iter()
        .map(|slot| cards::min_card_width(&cluster.apps[slot]) + LEFT_WRITER_TEXT_WIDTH);
    Some(widths.reduce(f64::max)?.clamp(cards::MIN_CARD_WIDTH, inner_width / 5.0))
}

/// Returns the distance from a panel's left edge to the end of its name.
fn name_end(cluster: &ClusterSlots) -> f64 {
    TextStyle::Title.width(&cluster.name) + 38.0
}

/// Returns the width between a region's name and its button.
fn width_beside_name(cluster: &ClusterSlots, width: f64) -> f64 {
    width - name_end(cluster) - cluster.framing.button_width() - 6.0
}
