//! Logs match: if two logs have an entry with the same index and term, they are the same up to there
//! (Ongaro and Ousterhout 2014, figure 3).

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Violation;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::server::GroupRaft;
use windtunnel_engine::world::{JetStreamId, World};

/// An entry as it is compared: index, term, content.
type ComparedEntry<E> = (u64, u64, E);

/// Compares the logs of the members of every group, as far as they are not compacted.
///
/// # Errors
/// [`Violation::LogsDiffer`].
pub fn logs_match(world: &World) -> Result<(), Violation> {
    let mut groups: BTreeMap<(JetStreamId, &str), Vec<(ProcId, &GroupRaft)>> = BTreeMap::new();
    for (server, _, node) in world.servers() {
        let jetstream = world.jetstream_of(server);
        for (group, raft) in node.groups() {
            groups.entry((jetstream, group)).or_default().push((server, raft));
        }
    }
    for ((_, group), members) in groups {
        for (i, &(first, left)) in members.iter().enumerate() {
            for &(second, right) in &members[i + 1..] {
                let differ =
                    first_difference(&common_entries(left, right), &common_entries(right, left));
                if let Some(index) = differ {
                    let group = Arc::from(group);
                    return Err(Violation::LogsDiffer { group, first, second, index });
                }
            }
        }
    }
    Ok(())
}

/// Returns the entries of one log at the indexes that another one has as well.
fn common_entries<'a>(
    log: &'a GroupRaft,
    other: &GroupRaft,
) -> Vec<ComparedEntry<impl PartialEq + use<'a>>> {
    let from = log.first_index().max(other.first_index());
    let to = log.last_index().min(other.last_index());
    (from..=to)
        .filter_map(|index| log.entry(index))
        .map(|entry| (entry.index, entry.term, &entry.data))
        .collect()
}

/// Returns the first index at which two logs differ, before the last entry on whose term they agree.
fn first_difference<E: PartialEq>(
    left: &[ComparedEntry<E>],
    right: &[ComparedEntry<E>],
) -> Option<u64> {
    let pairs = || left.iter().zip(right);
    let agreed = pairs().rposition(|((_, term, _), (_, other_term, _))| term == other_term)?;
    pairs().take(agreed + 1).find(|(x, y)| x != y).map(|((index, ..), _)| *index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_logs_that_differ_before_a_common_entry() {
        let left = [(1, 1, 'a'), (2, 1, 'b'), (3, 2, 'c')];
        assert_eq!(first_difference(&left, &left), None);
        // Tails from different terms may differ: one of them will be overwritten.
        assert_eq!(first_difference(&left, &[(1, 1, 'a'), (2, 3, 'x'), (3, 3, 'y')]), None);
        assert_eq!(first_difference(&left, &[(1, 1, 'a'), (2, 1, 'x'), (3, 3, 'y')]), Some(2));
        assert_eq!(first_difference(&left, &[(1, 0, 'a'), (2, 1, 'b'), (3, 3, 'y')]), Some(1));
        assert_eq!(first_difference(&left, &[]), None);
    }
}
