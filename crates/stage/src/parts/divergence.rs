//! The marks on sequences under which a promoted mirror and its former origin have different messages.

use windtunnel_engine::world::StreamView;
use windtunnel_model::StreamRow;
use windtunnel_text::count;

use super::StageContext;

/// Returns the first sequence under which a stream differs from another.
pub(super) fn first_differing(cx: StageContext<'_>, owner: &StreamView<'_>) -> Option<u64> {
    let own = cx.divergences.iter().filter(|it| it.other(owner.cluster, owner.name).is_some());
    own.filter_map(|divergence| divergence.seqs().next()).min()
}

/// Marks the cells of a stream, on its row or on its card.
pub(super) fn mark(cx: StageContext<'_>, owner: &StreamView<'_>, stream_row: &mut StreamRow) {
    for divergence in cx.divergences {
        let Some(other) = divergence.other(owner.cluster, owner.name) else { continue };
        let stream = other.name;
        let cluster = cx.names.cluster(other.cluster);
        for cell in stream_row.all_cells_mut().filter(|cell| divergence.differs(cell.seq)) {
            cell.differs = true;
            cell.a11y.push_str(&format!(", a different message in {stream} in {cluster}"));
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
