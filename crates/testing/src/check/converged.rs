//! Liveness: some time after the last fault, every group has one leader that all its members know, and all
//! have applied the same entries.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Violation;
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::{JetStreamId, World};

/// The state of a group's member that is compared.
#[derive(Debug, Clone, PartialEq, Eq)]
struct MemberState {
    server: ProcId,
    is_up: bool,
    leads: bool,
    leader: Option<u32>,
    term: u64,
    commit: u64,
    applied: u64,
}

/// Checks that everything has converged: all servers run, every group has one leader and the same state,
/// all replicas of a stream have the same sequences, and those of a consumer the same state. Does not wait
/// for clients.
///
/// # Errors
/// [`Violation::NotConverged`].
pub fn has_converged(world: &World) -> Result<(), Violation> {
    let mut groups: BTreeMap<(JetStreamId, &str), Vec<MemberState>> = BTreeMap::new();
    for (server, state, node) in world.servers() {
        let jetstream = world.jetstream_of(server);
        for (group, raft) in node.groups() {
            groups.entry((jetstream, group)).or_default().push(MemberState {
                server,
                is_up: state == ProcState::Up,
                leads: raft.is_established(),
                leader: raft.leader(),
                term: raft.term(),
                commit: raft.commit(),
                applied: raft.applied(),
            });
        }
    }
    for ((_, group), members) in groups {
        check_members_agree(&members)
            .map_err(|what| Violation::NotConverged { group: Arc::from(group), what })?;
    }
    for view in world.streams() {
        let range = |store: &MessageStore| (store.first_seq(), store.last_seq());
        let ranges: Vec<_> =
            view.replicas.iter().map(|it| (it.server, range(it.stream.store()))).collect();
        check_same_ranges(&ranges)
            .map_err(|what| Violation::NotConverged { group: Arc::clone(view.name), what })?;
    }
    for view in world.consumers() {
        let mut pairs = view.replicas.windows(2);
        if let Some([a, b]) = pairs.find(|pair| !pair[0].consumer.agrees_with(pair[1].consumer)) {
            let what = format!("{:?} and {:?} have different records", a.server, b.server);
            let group = format!("{} > {}", view.stream, view.name).into();
            return Err(Violation::NotConverged { group, what });
        }
    }
    Ok(())
}

fn check_members_agree(members: &[MemberState]) -> Result<(), String> {
    if let Some(down) = members.iter().find(|member| !member.is_up) {
        return Err(format!("process {} does not run", down.server.0));
    }
    let leaders: Vec<&MemberState> = members.iter().filter(|member| member.leads).collect();
    let [leader] = leaders[..] else { return Err(format!("{} leaders", leaders.len())) };
    for member in members {
        let mismatch = |what: &str, actual: String, expected: String| {
            Err(format!("process {}: {what} is {actual}, not {expected}", member.server.0))
        };
        if member.leader != Some(leader.server.0) {
            let leader = format!("{:?}", Some(leader.server.0));
            return mismatch("the leader", format!("{:?}", member.leader), leader);
        }
        for (what, actual, expected) in [
            ("the term", member.term, leader.term),
            ("the commit index", member.commit, leader.commit),
            ("the applied index", member.applied, leader.commit),
        ] {
            if actual != expected {
                return mismatch(what, actual.to_string(), expected.to_string());
            }
        }
    }
    Ok(())
}

/// Checks that all servers have the same first and last sequence.
fn check_same_ranges(ranges: &[(ProcId, (u64, u64))]) -> Result<(), String> {
    for ((a, range_a), (b, range_b)) in ranges.iter().zip(ranges.iter().skip(1)) {
        if range_a != range_b {
            return Err(format!(
                "processes {} and {} have the sequences {:?} and {:?}",
                a.0, b.0, range_a, range_b
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(n: u32) -> MemberState {
        MemberState {
            server: ProcId(n),
            is_up: true,
            leads: n == 1,
            leader: Some(1),
            term: 3,
            commit: 10,
            applied: 10,
        }
    }

    #[test]
    fn detects_each_kind_of_unconverged_group() {
        assert_eq!(check_members_agree(&[member(1), member(2)]), Ok(()));
        let wrong = [
            (MemberState { is_up: false, ..member(2) }, "process 2 does not run"),
            (MemberState { leads: true, ..member(2) }, "2 leaders"),
            (
                MemberState { leader: None, ..member(2) },
                "process 2: the leader is None, not Some(1)",
            ),
            (MemberState { term: 2, ..member(2) }, "process 2: the term is 2, not 3"),
            (MemberState { commit: 9, ..member(2) }, "process 2: the commit index is 9, not 10"),
            (MemberState { applied: 9, ..member(2) }, "process 2: the applied index is 9, not 10"),
        ];
        for (wrong, what) in wrong {
            assert_eq!(check_members_agree(&[member(1), wrong]), Err(what.to_owned()));
        }
        assert_eq!(check_members_agree(&[member(2), member(3)]), Err("0 leaders".to_owned()));
    }

    #[test]
    fn detects_replicas_with_different_sequence_ranges() {
        assert_eq!(check_same_ranges(&[(ProcId(1), (1, 5)), (ProcId(2), (1, 5))]), Ok(()));
        assert!(check_same_ranges(&[(ProcId(1), (1, 5)), (ProcId(2), (1, 4))]).is_err());
        assert!(check_same_ranges(&[(ProcId(1), (1, 5)), (ProcId(2), (2, 5))]).is_err());
    }
}
