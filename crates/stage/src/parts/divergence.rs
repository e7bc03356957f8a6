//! The marks on sequences under which there are different messages: in a promoted mirror and its former
//! origin, or in a diverged replica and its stream.

use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::results::DivergedReplica;
use windtunnel_model::StreamRow;
use windtunnel_query::Entity;
use windtunnel_text::count;

use super::StageContext;

/// Returns the first sequence under which a stream differs from another.
pub(super) fn first_differing(cx: StageContext<'_>, owner: &StreamView<'_>) -> Option<u64> {
    let own = cx.divergences.iter().filter(|it| it.other(owner.cluster, owner.name).is_some());
    let replicas = cx.world().diverged_replicas(owner);
    let in_replicas = replicas.iter().filter_map(|it| it.seqs.first().copied());
    own.filter_map(|divergence| divergence.seqs().next()).chain(in_replicas).min()
}

/// Marks the cells of a stream, on its row or on its card.
pub(super) fn mark(cx: StageContext<'_>, owner: &StreamView<'_>, stream_row: &mut StreamRow) {
    for DivergedReplica { server, seqs } in cx.world().diverged_replicas(owner) {
        let rows = stream_row.replicas.iter_mut().filter(|row| row.server == server);
        for cell in rows.flat_map(|row| &mut row.cells).filter(|cell| seqs.contains(&cell.seq)) {
            cell.differs = true;
            cell.facts.differs_from_leader = true;
            // The stream has another message under this sequence, or none.
            cell.is_lit = false;
            cell.selected = false;
            cell.entity = Entity::Server(server);
        }
    }
    for divergence in cx.divergences {
        if divergence.other(owner.cluster, owner.name).is_none() {
            continue;
        }
        for cell in stream_row.all_cells_mut().filter(|cell| divergence.differs(cell.seq)) {
            cell.differs = true;
        }
    }
}

/// Returns the number of a stream's sequences that differ, in texts of several lengths: "2 sequences differ
/// from eu-west".
pub(super) fn notes(cx: StageContext<'_>, owner: &StreamView<'_>) -> Vec<String> {
    let found = cx.divergences.iter().find_map(|divergence| {
        let other = divergence.other(owner.cluster, owner.name)?;
        let is_same_cluster = other.cluster == owner.cluster;
        let other = if is_same_cluster { &**other.name } else { cx.names.cluster(other.cluster) };
        let differing = divergence.seqs().count() as u64;
        let verb = match differing {
            0 => return None,
            1 => "differs",
            _ => "differ",
        };
        let short = format!("{} {verb}", count(differing, "sequence"));
        Some(vec![format!("{short} from {other}"), short, format!("{differing} {verb}")])
    });
    found.unwrap_or_default()
}
