//! A column of cards at the left of a region: the apps of an unfolded one, or the writers of streams that are
//! compared. With less height the cards shrink, and finally the last ones are replaced by a count.

use super::Rect;
use super::cards::{
    CARD_GAP, CardGroup, LOW_CARD_HEIGHT, MIN_CARD_WIDTH, min_card_width, name_order,
    preferred_size,
};
use super::form::CardSize;
use super::slots::ClusterSlots;

/// The number of cards for which the region grows.
const MIN_CARDS: usize = 3;
/// The fraction of a panel's width that the column takes, and the most that long names can make of it.
const USUAL_SHARE: f64 = 0.18;
const MAX_SHARE: f64 = 0.36;
/// The usual width of the column in a wide panel.
const WIDE_COLUMN: f64 = 200.0;

/// Returns the width of the column in a panel of this width.
pub(super) fn width(cluster: &ClusterSlots, panel_width: f64) -> f64 {
    let usual = (USUAL_SHARE * panel_width).clamp(MIN_CARD_WIDTH, WIDE_COLUMN);
    let names = cluster.apps.iter().filter(|app| app.has_card()).map(min_card_width);
    names.fold(usual, f64::max).min(MAX_SHARE * panel_width)
}

/// Returns the height that the column needs.
pub(super) fn min_height(cluster: &ClusterSlots) -> f64 {
    let cards = cluster.apps.iter().filter(|app| app.has_card()).count().min(MIN_CARDS);
    cards as f64 * (LOW_CARD_HEIGHT + CARD_GAP) - CARD_GAP
}

/// Places the apps in `column`. `rows` has the row of each server.
pub(super) fn place(cluster: &ClusterSlots, column: Rect, rows: &[Rect]) -> CardGroup {
    let apps = &cluster.apps;
    let mut slots: Vec<usize> = (0..apps.len()).filter(|slot| apps[*slot].has_card()).collect();
    slots.sort_by_key(|slot| (apps[*slot].server, name_order(&apps[*slot].name)));
    let centre = |slot: &usize| {
        let row = apps[*slot].server.and_then(|server| rows.get(server));
        row.map_or(column.y, |row| row.centre().y)
    };
    arrange(cluster, slots, column, centre)
}

/// Places the apps in `slots` in `column`, each as near to the y of its `centre` as the others allow.
pub(super) fn arrange(
    cluster: &ClusterSlots,
    slots: Vec<usize>,
    column: Rect,
    centre: impl Fn(&usize) -> f64,
) -> CardGroup {
    let apps = &cluster.apps;
    let heights_for = |size: CardSize| -> Vec<f64> {
        slots.iter().map(|slot| preferred_size(&apps[*slot], size).h).collect()
    };
    let fits = |heights: &Vec<f64>| {
        heights.iter().map(|h| h + CARD_GAP).sum::<f64>() - CARD_GAP <= column.h
    };
    let low_cards = ((column.h + CARD_GAP + 0.01) / (LOW_CARD_HEIGHT + CARD_GAP)) as usize;
    let heights = [CardSize::Full, CardSize::TwoLines].map(heights_for).into_iter().find(fits);
    let heights = heights.unwrap_or_else(|| vec![LOW_CARD_HEIGHT; low_cards.min(slots.len())]);
    let centres: Vec<f64> = slots.iter().take(heights.len()).map(centre).collect();

    // A group arranges its cards from left to right, so the column is laid on its side for that.
    let on_side = heights.into_iter().map(|h| Rect { h, ..column }.transposed());
    let mut group = CardGroup { slots, cards: on_side.collect(), count: None };
    group.pull_towards(&centres, column.y..column.bottom());
    group.cards = group.cards.iter().map(Rect::transposed).collect();
    if group.cards.len() < group.slots.len() {
        group.count = group.cards.pop();
    }
    group
}
