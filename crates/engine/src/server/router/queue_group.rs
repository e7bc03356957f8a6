//! The choice of the queue group member that gets a message.

use crate::kernel::Rng;
use crate::server::GatewayRemote;

use super::{MessageOrigin, RouteTarget};

/// Returns the sorted members of a queue group in two parts: those of this cluster and its leaves, and the
/// other clusters of the super-cluster that have members.
pub(super) fn split(members: &[RouteTarget]) -> (&[RouteTarget], &[RouteTarget]) {
    members.split_at(members.partition_point(|member| !matches!(member, RouteTarget::Gateway(_))))
}

/// Returns the nearest of the other clusters that have members of a queue group.
pub(super) fn nearest<'a>(
    clusters: &'a [RouteTarget],
    by_distance: &[GatewayRemote],
) -> Option<&'a RouteTarget> {
    by_distance.iter().find_map(|remote| {
        clusters
            .iter()
            .find(|one| matches!(one, RouteTarget::Gateway(name) if *name == remote.cluster))
    })
}

/// Chooses the member of a queue group that gets a message, among those that may get it.
///
/// nats-server's `processMsgResults` starts at a random member and continues until it finds one that is not
/// behind a leaf link. A leaf's members are adjacent in its list, as many as the leaf has, and never get
/// anything as long as there is a local member. So their share goes to the member that follows them: with two
/// members here and two at a leaf, one gets three quarters. Which one depends on the order in the real
/// server's list; here it is the member with the oldest connection.
pub(super) fn choose<'a>(
    members: &'a [RouteTarget],
    origin: MessageOrigin<'_>,
    rng: &mut Rng,
    may_route: impl Fn(&RouteTarget) -> bool,
) -> Option<&'a RouteTarget> {
    let is_eligible = |member: &&RouteTarget| may_route(member);
    if matches!(origin, MessageOrigin::Route { .. }) {
        // The sending server has chosen this server for the members connected here, so those come before
        // members at leaves.
        let here: Vec<&RouteTarget> =
            members.iter().filter(is_eligible).filter(|member| !member.is_leaf()).collect();
        if !here.is_empty() {
            return here.get(rng.below(here.len() as u64) as usize).copied();
        }
    }
    if !members.iter().any(&may_route) {
        return None;
    }
    let start = rng.below(members.len() as u64) as usize;
    let (before, from) = members.split_at_checked(start)?;
    let in_order = || from.iter().chain(before).filter(is_eligible);
    in_order().find(|member| !member.is_leaf()).or_else(|| in_order().next())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::{ConnId, ProcId};

    const SENDER: MessageOrigin<'_> = MessageOrigin::Client { conn: ConnId(9), echo: true };
    const ROUTE: MessageOrigin<'_> =
        MessageOrigin::Route { from: ProcId(9), queues: &[], plain: false, leaf: None };

    fn client(conn: u64) -> RouteTarget {
        RouteTarget::Client(ConnId(conn), "1".into())
    }

    /// Returns how many of 4,000 messages each member gets.
    fn shares(
        members: &[RouteTarget],
        origin: MessageOrigin<'_>,
        ineligible: &[RouteTarget],
    ) -> Vec<(RouteTarget, u32)> {
        let mut rng = Rng::new(1);
        let mut shares: Vec<(RouteTarget, u32)> = Vec::new();
        for _ in 0..4_000 {
            let chosen = choose(members, origin, &mut rng, |member| !ineligible.contains(member));
            let Some(chosen) = chosen else { continue };
            match shares.iter_mut().find(|(member, _)| member == chosen) {
                Some((_, count)) => *count += 1,
                None => shares.push((chosen.clone(), 1)),
            }
        }
        shares.sort();
        shares
    }

    #[track_caller]
    fn assert_shares(shares: &[(RouteTarget, u32)], expected: &[(RouteTarget, u32)]) {
        let close =
            |((member, got), (other, wanted)): (&(RouteTarget, u32), &(RouteTarget, u32))| {
                member == other && got.abs_diff(*wanted) < 150
            };
        let are_all_close =
            shares.len() == expected.len() && shares.iter().zip(expected).all(close);
        assert!(are_all_close, "{shares:?}, not about {expected:?}");
    }

    #[test]
    fn the_share_of_a_leaf_goes_to_one_member_here() {
        let leaf = RouteTarget::Leaf(ConnId(5));
        let members = [client(1), client(2), leaf.clone(), leaf.clone()];
        assert_shares(&shares(&members, SENDER, &[]), &[(client(1), 3_000), (client(2), 1_000)]);
        assert_shares(
            &shares(&members, MessageOrigin::Consumer, &[]),
            &[(client(1), 3_000), (client(2), 1_000)],
        );
        // Messages from another server are shared evenly.
        assert_shares(&shares(&members, ROUTE, &[]), &[(client(1), 2_000), (client(2), 2_000)]);
        let local_members = [client(1), client(2)];
        assert_shares(&shares(&members, SENDER, &local_members), &[(leaf, 4_000)]);
    }

    #[test]
    fn the_share_of_a_sender_without_echo_goes_to_one_other_member() {
        let members = [client(1), client(2), client(3), RouteTarget::Route(ProcId(7))];
        let route = (RouteTarget::Route(ProcId(7)), 1_000);
        let shares = shares(&members, SENDER, &[client(1)]);
        assert_shares(&shares, &[(client(2), 2_000), (client(3), 1_000), route]);
        assert_eq!(choose(&members, SENDER, &mut Rng::new(1), |_| false), None);
    }
}
