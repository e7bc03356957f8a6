//! The rows of streams in a folded region, and the horizontal place of each stream in its row.

use super::cards::name_order;
use super::form::Form;
use super::slots::ClusterSlots;

/// The minimum width of a stream that has another beside it.
const MIN_STREAM_WIDTH: f64 = 208.0;
/// The minimum width of a bucket or a collapsed stream that has another beside it.
const MIN_BUCKET_WIDTH: f64 = 360.0;
/// The horizontal space between two streams.
const GUTTER: f64 = 24.0;

/// The horizontal position of a stream, measured from the region's inner edge.
#[derive(Clone, Copy)]
pub(super) struct Column {
    pub(super) slot: usize,
    pub(super) x: f64,
    pub(super) w: f64,
}

/// Streams that stand side by side.
pub(super) type ColumnRow = Vec<Column>;

/// Returns the rows of a region's streams: by rank, and within a rank by name, buckets last. Those that are
/// compared come first, in the order of their creation, with a row each.
pub(super) fn column_rows(cluster: &ClusterSlots, width: f64, form: &Form) -> Vec<ColumnRow> {
    let are_lines = form.has_lines;
    let rank = |slot: &usize| cluster.streams[*slot].rank;
    let mut slots: Vec<usize> = (0..cluster.streams.len()).collect();
    slots.sort_by_key(|slot| {
        let stream = &cluster.streams[*slot];
        // The lines of a stream and of its mirrors have the same order in all regions.
        let original = if are_lines { stream.original.as_ref() } else { None };
        let original = original.map(|(cluster, name)| (name_order(name), *cluster));
        (
            stream.rank,
            stream.place_in_flow,
            stream.bucket().is_some(),
            original,
            name_order(&stream.name),
        )
    });
    let is_compared = |slot: &mut usize| {
        let stream = &cluster.streams[*slot];
        stream.is_plain() && stream.has_lanes() && !are_lines && cluster.compares_streams()
    };
    let mut compared: Vec<usize> = slots.extract_if(.., is_compared).collect();
    compared.sort_by_key(|slot| cluster.streams[*slot].created);
    let own_row = |slot| vec![Column { slot, x: 0.0, w: width }];
    let mut rows: Vec<ColumnRow> = compared.into_iter().map(own_row).collect();
    for peers in slots.chunk_by_mut(|a, b| rank(a) == rank(b)) {
        if are_lines {
            let per_row = streams_per_row(peers.len(), width, MIN_BUCKET_WIDTH);
            let row = |slots| equal_columns(slots, per_row, 0.0, width);
            rows.extend(peers.chunks(per_row).map(row));
        } else {
            add_rank(cluster, peers, width, &mut rows);
        }
    }
    rows
}

/// Adds the rows for the streams of one rank.
fn add_rank(cluster: &ClusterSlots, peers: &mut [usize], width: f64, rows: &mut Vec<ColumnRow>) {
    let has_bucket = peers.iter().any(|slot| cluster.streams[*slot].bucket().is_some());
    let min_width = if has_bucket { MIN_BUCKET_WIDTH } else { MIN_STREAM_WIDTH };
    // Arrows from other regions to a lower stream must pass on both sides of these streams.
    let rank = cluster.streams[peers[0]].rank;
    let arrows_pass_by = !cluster.has_corridor
        && cluster.streams.iter().any(|it| it.needs.has_remote_origin && it.rank > rank);
    let has_room = width / 2.0 >= peers.len() as f64 * (min_width + GUTTER);
    let margin = if arrows_pass_by && has_room { width / 4.0 } else { 0.0 };
    let width = width - 2.0 * margin;
    let per_row = streams_per_row(peers.len(), width, min_width);
    // If a rank takes several rows, the origins go into the last, which is nearest to their copies.
    let is_origin = |slot: &usize| cluster.streams[*slot].needs.is_origin;
    let mut first_row = per_row;
    if peers.len() > per_row && !cluster.has_corridor && peers.iter().any(is_origin) {
        peers.sort_by_key(is_origin);
        first_row = (peers.len() - 1) % per_row + 1;
    }
    let (first, others) = peers.split_at(first_row);
    for slots in std::iter::once(first).chain(others.chunks(per_row)) {
        let columns = columns_below_origins(cluster, slots, rows.last())
            .unwrap_or_else(|| equal_columns(slots, slots.len(), margin, width));
        rows.push(columns);
    }
}

/// Returns the number of streams in a row if they are spread evenly over as few rows as possible.
fn streams_per_row(streams: usize, width: f64, min_width: f64) -> usize {
    let most = (((width + GUTTER) / (min_width + GUTTER)) as usize).max(1);
    streams.div_ceil(streams.div_ceil(most))
}

/// Puts streams into the first of `count` equal columns.
fn equal_columns(slots: &[usize], count: usize, left: f64, width: f64) -> Vec<Column> {
    let w = (width + GUTTER) / count as f64 - GUTTER;
    let column = |(n, &slot)| Column { slot, x: left + n as f64 * (w + GUTTER), w };
    slots.iter().enumerate().map(column).collect()
}

/// Returns columns that put each stream below its origin in the row above. Returns none unless every stream
/// has exactly one origin there, and no two share it.
fn columns_below_origins(
    cluster: &ClusterSlots,
    slots: &[usize],
    above: Option<&ColumnRow>,
) -> Option<Vec<Column>> {
    let mut free = above?.clone();
    let column = |slot: &usize| {
        let [origin] = cluster.streams[*slot].origins.as_slice() else { return None };
        let found = free.iter().position(|column| cluster.streams[column.slot].name == *origin)?;
        Some(Column { slot: *slot, ..free.remove(found) })
    };
    slots.iter().map(column).collect()
}
