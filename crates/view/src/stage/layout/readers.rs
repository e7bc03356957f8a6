//! The places below a stream in a folded region: a bar for each of its consumers, and below the bars the apps
//! that read it.

use std::sync::Arc;

use super::cards::{self, CARD_GAP, CardGroup, name_order};
use super::form::{Form, Stretch};
use super::slots::{ClusterSlots, StreamSlot};
use super::streams::ConsumerBar;
use crate::model::{Point, Rect, TextStyle};

/// The extra length that spare room can add to an arrow: to a consumer's bar, and to an app.
const BAR_ARROW_STRETCH: f64 = 14.0;
const APP_ARROW_STRETCH: f64 = 40.0;
/// The minimum width of a branch.
const MIN_BRANCH_WIDTH: f64 = 96.0;
/// The width that a bar takes if there is room. It is wider only if its apps are.
const PREFERRED_BAR_WIDTH: f64 = 640.0;
/// The fraction of a stream's width that stays free for the arrows to its copies.
const SHARE_FOR_COPIES: f64 = 0.24;

/// The places of the consumers and readers of a stream.
#[derive(Default)]
pub(super) struct Readers {
    pub(super) bars: Vec<ConsumerBar>,
    pub(super) groups: Vec<CardGroup>,
    /// The lowest edge of all bars and cards.
    pub(super) bottom: f64,
}

/// A consumer with its apps, or the apps that read without a named consumer.
struct Branch<'a> {
    consumer: Option<&'a Arc<str>>,
    apps: Vec<usize>,
    /// The width below which apps need a second row.
    min_width: f64,
}

/// Places the consumers and readers of a stream below its frame. The branches share its width in proportion
/// to their minimum widths.
pub(super) fn place(
    cluster: &ClusterSlots,
    stream: &StreamSlot,
    frame: Rect,
    form: &Form,
    stretch: Stretch,
) -> Readers {
    let width = width_below(stream, frame);
    let mut readers = Readers { bottom: frame.bottom(), ..Readers::default() };
    for row in wrap_branches(branches(cluster, stream), width) {
        let top = readers.bottom + form.arrow;
        let bar_y = top + BAR_ARROW_STRETCH * stretch.below;
        let has_bars = row.iter().any(|branch| branch.consumer.is_some());
        let above_apps = if has_bars { bar_y + form.bar + form.arrow } else { top };
        let apps_y = above_apps + APP_ARROW_STRETCH * stretch.below;
        let total_min_width: f64 = row.iter().map(|branch| branch.min_width).sum();
        let room = width - (row.len() - 1) as f64 * CARD_GAP;
        let mut x = frame.x;
        for Branch { consumer, apps, min_width } in row {
            let share = room * min_width / total_min_width;
            let group = CardGroup::new(cluster, apps, share, form).moved(Point::new(x, apps_y));
            if let Some(name) = consumer {
                let first_row = group.cards.iter().filter(|card| card.y == apps_y);
                let w = first_row
                    .map(|card| card.w + CARD_GAP)
                    .sum::<f64>()
                    .max(PREFERRED_BAR_WIDTH)
                    .min(share);
                let rect = Rect::new(x + (share - w) / 2.0, bar_y, w, form.bar);
                readers.bottom = readers.bottom.max(rect.bottom());
                readers.bars.push(ConsumerBar { name: Arc::clone(name), rect });
            }
            readers.bottom = readers.bottom.max(group.bottom());
            readers.groups.push(group);
            x += share + CARD_GAP;
        }
    }
    readers
}

/// Returns the width that the things below a stream's frame can take.
pub(super) fn width_below(stream: &StreamSlot, frame: Rect) -> f64 {
    if stream.needs.is_origin { frame.w * (1.0 - SHARE_FOR_COPIES) } else { frame.w }
}

/// Returns the branches below a stream, in the order of their names.
fn branches<'a>(cluster: &'a ClusterSlots, stream: &'a StreamSlot) -> Vec<Branch<'a>> {
    let mut consumers: Vec<&Arc<str>> = stream.consumers.iter().collect();
    consumers.sort_by_key(|name| name_order(name));
    let branch = |consumer: Option<&'a Arc<str>>| {
        let is_in_branch = |slot: &usize| {
            let app = &cluster.apps[*slot];
            let reads = app.reads.as_ref().filter(|reads| reads.stream == stream.name);
            app.is_below
                && !app.is_gone
                && reads.is_some_and(|reads| {
                    reads.consumer.as_ref().filter(|it| stream.consumers.contains(it)) == consumer
                })
        };
        let mut apps: Vec<usize> = (0..cluster.apps.len()).filter(is_in_branch).collect();
        apps.sort_by_key(|slot| name_order(&cluster.apps[*slot].name));
        let for_apps: f64 =
            apps.iter().map(|slot| cards::min_card_width(&cluster.apps[*slot]) + CARD_GAP).sum();
        let for_bar = consumer.map_or(0.0, |name| TextStyle::Name.width(name) + 24.0);
        Branch {
            consumer,
            apps,
            min_width: (for_apps - CARD_GAP).max(for_bar).max(MIN_BRANCH_WIDTH),
        }
    };
    let direct = Some(branch(None)).filter(|branch| !branch.apps.is_empty());
    consumers.into_iter().map(Some).map(branch).chain(direct).collect()
}

/// Breaks branches into rows.
fn wrap_branches(branches: Vec<Branch<'_>>, width: f64) -> Vec<Vec<Branch<'_>>> {
    let mut rows: Vec<Vec<Branch<'_>>> = Vec::new();
    let taken = |row: &[Branch<'_>]| row.iter().map(|it| it.min_width + CARD_GAP).sum::<f64>();
    for branch in branches {
        match rows.last_mut() {
            Some(row) if taken(row) + branch.min_width <= width => row.push(branch),
            _ => rows.push(vec![branch]),
        }
    }
    rows
}
