//! The vertical order of streams, and of regions: origins stand above their copies.

/// An edge from an origin to its mirror or aggregate, as indices of streams or of regions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CopyEdge {
    pub(crate) from: usize,
    pub(crate) to: usize,
}

/// Returns a rank for each of `count` nodes: 0 without an origin, and otherwise one more than the highest
/// rank among its origins. Nodes that copy from each other have the same rank.
pub(super) fn ranks(count: usize, edges: &[CopyEdge]) -> Vec<usize> {
    // An edge within a cycle adds no rank.
    let steps: Vec<usize> =
        edges.iter().map(|edge| usize::from(!reaches(edges, edge.to, edge.from))).collect();
    let mut ranks = vec![0; count];
    let mut has_changed = true;
    while has_changed {
        has_changed = false;
        for (CopyEdge { from, to }, step) in edges.iter().zip(&steps) {
            if ranks[*to] < ranks[*from] + step {
                ranks[*to] = ranks[*from] + step;
                has_changed = true;
            }
        }
    }
    ranks
}

/// Returns whether a chain of edges leads from `start` to `goal`.
fn reaches(edges: &[CopyEdge], start: usize, goal: usize) -> bool {
    let mut reached = vec![start];
    let mut next = 0;
    while let Some(&at) = reached.get(next) {
        for edge in edges.iter().filter(|edge| edge.from == at) {
            if !reached.contains(&edge.to) {
                reached.push(edge.to);
            }
        }
        next += 1;
    }
    reached.contains(&goal)
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn an_origin_is_above_its_copy_unless_they_copy_from_each_other(
            pairs in prop::collection::vec((0_usize..7, 0_usize..7), 0..12),
        ) {
            let edges: Vec<CopyEdge> = pairs.into_iter().map(|(from, to)| CopyEdge { from, to }).collect();
            let ranks = ranks(7, &edges);
            for CopyEdge { from, to } in &edges {
                if reaches(&edges, *to, *from) {
                    prop_assert_eq!(ranks[*from], ranks[*to]);
                } else {
                    prop_assert!(ranks[*from] < ranks[*to]);
                }
            }
        }
    }
}
