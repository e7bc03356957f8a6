//! The rows of an unfolded region: each server's own replica of a stream, with equal sequences in one column.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::StreamView;
use windtunnel_model::{Rect, ReplicaRow, StreamRow, TextStyle, Tone};

use super::cells;
use super::context::StageContext;
use super::sequences::Sequences;
use crate::layout::StreamRowPlace;
use crate::layout::labels::{fit, in_row};

/// The space before the words in a row without a replica.
const PAD: f64 = 8.0;

/// Adds a row for each server of a stream's region. `indent` is the minimum room before the first cell.
pub(super) fn add<'a>(
    cx: StageContext<'a>,
    sequences: &Sequences<'a>,
    place: &StreamRowPlace,
    indent: f64,
    stream_row: &mut StreamRow,
) {
    let owner = sequences.owner;
    let replicas: Vec<Sequences<'a>> =
        owner.replicas.iter().map(|replica| sequences.on_replica(replica)).collect();
    let best = owner.best().map(|replica| replica.server);
    let servers = cx.world().processes_of(owner.cluster);
    for (server, rect) in servers.zip(&place.replicas) {
        let Some(index) = owner.replicas.iter().position(|it| it.server == server) else {
            stream_row.replicas.push(without_replica(cx, owner, server, *rect));
            continue;
        };
        let row = cells::draw(cx, &replicas[index], &replicas, *rect, indent);
        if Some(server) == best {
            stream_row.scale = row.scale;
            stream_row.inlet_x = row.inlet_x;
            stream_row.columns.clone_from(&row.columns);
        }
        stream_row.replicas.push(ReplicaRow {
            server,
            rect: *rect,
            exists: true,
            is_offline: owner.replicas[index].state == ProcState::Down,
            remark: cells::remark(&replicas[index], &row, *rect, &[]),
            cells: row.cells,
            bars: row.bars,
            range_labels: row.range_labels,
            lost_plate: row.lost_plate,
        });
    }
}

/// Returns the row of a server that has no replica, which is a warning if it is meant to have one.
fn without_replica(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    server: ProcId,
    rect: Rect,
) -> ReplicaRow {
    let best = owner.best().and_then(|best| cx.world().server(best.server));
    let assignment = best.and_then(|it| it.assignments().get(owner.name));
    let (text, tone) = if assignment.is_some_and(|it| it.peers.contains(&server)) {
        ("its replica is missing", Tone::Deliver)
    } else {
        ("no replica", Tone::Faint)
    };
    let text = fit(text, TextStyle::Small, rect.w - 2.0 * PAD);
    ReplicaRow {
        server,
        rect,
        exists: false,
        is_offline: false,
        cells: Vec::new(),
        range_labels: Vec::new(),
        bars: Vec::new(),
        lost_plate: None,
        remark: Some(in_row(text, rect, rect.x + PAD, TextStyle::Small, tone)),
    }
}
