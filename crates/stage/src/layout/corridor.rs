//! The corridor of a region that shows one flow. A row of streams that an arrow has to pass ends before the
//! region's link, so that no arrow needs the margin.

use super::RegionRole;
use super::columns::{ColumnRow, column_rows};
use super::form::Form;
use super::slots::{ClusterSlots, StreamSlot};

/// The distance between a link and the rows that end before it, and its maximum share of a region's width.
const LINK_CLEARANCE: f64 = 40.0;
const MAX_CLEARANCE_SHARE: f64 = 0.12;

/// Returns the rows of the streams in a panel of this width, whose contents are inset by `padding`.
pub(super) fn rows(
    cluster: &ClusterSlots,
    width: f64,
    padding: f64,
    form: &Form,
    position: RegionRole,
) -> Vec<ColumnRow> {
    let full = width - 2.0 * padding;
    let rows = column_rows(cluster, full, form);
    if !(0..rows.len()).any(|row| is_passed(cluster, &rows, row, position)) {
        return rows;
    }
    let clearance = LINK_CLEARANCE.min(MAX_CLEARANCE_SHARE * width);
    let narrow = width - position.link_inset(width) - clearance - padding;
    let mut rows = column_rows(cluster, narrow, form);
    for row in 0..rows.len() {
        if !is_passed(cluster, &rows, row, position) {
            for column in &mut rows[row] {
                column.x *= full / narrow;
                column.w *= full / narrow;
            }
        }
    }
    rows
}

/// Returns whether an arrow has to pass a row: between two other rows, or between a row and the link.
fn is_passed(cluster: &ClusterSlots, rows: &[ColumnRow], row: usize, position: RegionRole) -> bool {
    let streams = |rows: &[ColumnRow]| -> Vec<&StreamSlot> {
        rows.iter().flatten().map(|column| &cluster.streams[column.slot]).collect()
    };
    let (above, below) = (streams(&rows[..row]), streams(&rows[row + 1..]));
    let copies_from = |copies: &[&StreamSlot], origins: &[&StreamSlot]| {
        copies.iter().any(|copy| origins.iter().any(|origin| copy.origins.contains(&origin.name)))
    };
    let beyond = if position.is_spoke() { &above } else { &below };
    beyond.iter().any(|it| it.needs.uses_link)
        || (position.is_spoke() && cluster.apps.iter().any(|it| it.has_card() && it.is_remote))
        || copies_from(&below, &above)
        || copies_from(&above, &below)
}
