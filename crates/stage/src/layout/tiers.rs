//! The rows in which regions stand. They depend on how a run began and on its links, so that neither a new
//! mirror, a failover nor a reload moves a region.

use std::collections::BTreeMap;

use windtunnel_engine::world::ClusterId;

use super::ranks::{CopyEdge, ranks};
use super::slots::{ClusterSlots, FlowView, Slots};

/// The facts about a world from which its regions are ranked.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct RankBasis {
    /// The regions that have streams.
    pub(crate) with_streams: Vec<ClusterId>,
    /// The copies between regions.
    pub(crate) edges: Vec<CopyEdge>,
}

impl Slots {
    /// Ranks the regions by the world at the `start`, if that is known. Otherwise they are ranked by these
    /// copies, but only when their number first occurs.
    pub(crate) fn rank_regions(&mut self, edges: Vec<CopyEdge>) {
        let count = self.clusters.len();
        let basis = match &self.start {
            Some(start) => start.clone(),
            None if self.region_ranks.contains_key(&count) => return,
            None => self.basis(edges),
        };
        self.region_ranks.insert(count, region_ranks(&self.clusters, &basis));
        self.has_relayed_copy =
            basis.edges.iter().any(|it| !self.are_linked(ClusterId(it.from), ClusterId(it.to)));
    }

    /// Returns whether a link joins two regions directly.
    pub(crate) fn are_linked(&self, one: ClusterId, other: ClusterId) -> bool {
        self.clusters.get(one.0).is_some_and(|cluster| cluster.links.contains(&other))
    }

    fn basis(&self, edges: Vec<CopyEdge>) -> RankBasis {
        let with_streams = ClusterId::enumerate(&self.clusters).filter(|(_, it)| it.has_streams());
        RankBasis { with_streams: with_streams.map(|(id, _)| id).collect(), edges }
    }

    /// Returns the regions of each rank, from top to bottom.
    pub(super) fn tiers(&self) -> Vec<Vec<ClusterId>> {
        let known = self.region_ranks.get(&self.clusters.len()).cloned();
        let ranks = known.unwrap_or_else(|| region_ranks(&self.clusters, &self.basis(Vec::new())));
        // Flows run in all directions, so they share the one arrangement that suits any of them.
        if self.flow_view != FlowView::Off
            && ranks.len() > 1
            && let Some((hub, _)) = ClusterId::enumerate(&self.clusters)
                .max_by_key(|(id, it)| (it.links.len(), ranks[id.0]))
        {
            let spokes = (0..ranks.len()).map(ClusterId).filter(|it| *it != hub);
            return vec![spokes.collect(), vec![hub]];
        }
        let mut tiers: BTreeMap<usize, Vec<ClusterId>> = BTreeMap::new();
        for (cluster, rank) in ClusterId::enumerate(ranks) {
            tiers.entry(rank).or_default().push(cluster);
        }
        tiers.into_values().collect()
    }

    /// Returns the regions of each rank in a presentation. Its stage is wide and low, so regions that all
    /// have streams and copy nothing stand side by side. Two regions keep the order of their file, so that
    /// they do not change places from one talk to the next.
    pub(super) fn tiers_in_presentation(&self) -> Vec<Vec<ClusterId>> {
        let is_independent = |cluster: &ClusterSlots| {
            !cluster.streams.is_empty()
                && cluster.streams.iter().all(|stream| !stream.needs.has_remote_origin)
        };
        let mut tiers = self.tiers();
        if self.clusters.len() == 2 {
            tiers.sort();
        }
        if self.clusters.iter().all(is_independent) { vec![tiers.concat()] } else { tiers }
    }
}

/// Ranks regions so that origins stand above their copies. If nothing is copied yet, the likeliest direction
/// is assumed: a region without streams stands below those with some, the second of two below the first, and
/// a hub below the others.
fn region_ranks(regions: &[ClusterSlots], basis: &RankBasis) -> Vec<usize> {
    let mut ranks = ranks(regions.len(), &basis.edges);
    if !basis.with_streams.is_empty() {
        let lowest = ranks.iter().copied().fold(1, usize::max);
        for (region, rank) in ClusterId::enumerate(&mut ranks) {
            if !basis.with_streams.contains(&region) {
                *rank = lowest;
            }
        }
    }
    if basis.edges.is_empty() && ranks.iter().all(|rank| *rank == 0) {
        let is_hub =
            |region: &ClusterSlots| regions.len() == 2 || region.links.len() + 1 == regions.len();
        if let Some(hub) = regions.iter().rposition(is_hub) {
            ranks[hub] = 1;
        }
    }
    ranks
}
