//! Deliveries across leaf links equal those of a naive model: every matching plain subscription receives a
//! message once, and one member of every queue group does, in the publisher's cluster if there is one. A leaf
//! of two hubs forwards nothing from one to the other, like a real one.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::select;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::{ClusterLink, Topology};

use super::{domain, joined, server};
use crate::cluster::Cluster;

const NAMES: [&str; 4] = ["a", "b", "c", "d"];

/// A server: the numbers of a cluster and of a server in it, each modulo their count.
type Place = (usize, usize);

#[derive(Debug, Clone)]
struct Sub {
    at: Place,
    subject: &'static str,
    queue: Option<&'static str>,
    /// True if it ends before anything is published.
    ends: bool,
}

#[derive(Debug, Clone)]
struct Plan {
    /// The number of servers in each cluster.
    servers: Vec<usize>,
    /// For each cluster but the first, an earlier one to which it is linked, and true if it is the leaf.
    joins: Vec<(usize, bool)>,
    subs: Vec<Sub>,
    publishes: Vec<(Place, &'static str)>,
    /// A server that crashes and restarts before the publishes.
    restarts: Option<Place>,
}

fn place() -> impl Strategy<Value = Place> + Clone {
    (0..4_usize, 0..3_usize)
}

prop_compose! {
    fn sub()(
        at in place(),
        subject in select(vec!["x.1", "x.2", "x.*", "x.>", ">", "y.1", "*.1"]),
        queue in prop::option::of(select(vec!["q", "r"])),
        ends in prop::bool::weighted(0.2),
    ) -> Sub {
        Sub { at, subject, queue, ends }
    }
}

prop_compose! {
    fn plan()(clusters in 1..=4_usize)(
        servers in prop::collection::vec(1..=3_usize, clusters),
        joins in prop::collection::vec((0..4_usize, any::<bool>()), clusters - 1),
        subs in prop::collection::vec(sub(), 0..8),
        publishes in prop::collection::vec((place(), select(vec!["x.1", "x.2", "y.1"])), 1..6),
        restarts in prop::option::weighted(0.3, place()),
    ) -> Plan {
        Plan { servers, joins, subs, publishes, restarts }
    }
}

impl Plan {
    fn topology(&self) -> Topology {
        let clusters = self.servers.iter().zip(NAMES).map(|(n, name)| domain(name, *n));
        let links = self.joins.iter().enumerate().map(|(n, (other, is_leaf))| {
            let this = NAMES[n + 1];
            let other = NAMES[other % (n + 1)];
            if *is_leaf { ClusterLink::leaf(this, other) } else { ClusterLink::leaf(other, this) }
        });
        joined(clusters.collect(), links.collect())
    }

    /// Returns the clusters that receive a message published in one: it goes from leaf to hub any number of
    /// times, then from hub to leaf.
    fn reached_from(&self, home: usize) -> Vec<usize> {
        let mut reached = vec![(home, true)];
        let mut n = 0;
        while let Some(&(here, upwards)) = reached.get(n) {
            for (m, (other, is_leaf)) in self.joins.iter().enumerate() {
                let this = m + 1;
                let other = other % (m + 1);
                let (leaf, hub) = if *is_leaf { (this, other) } else { (other, this) };
                let next = match here {
                    _ if here == leaf && upwards => (hub, true),
                    _ if here == hub => (leaf, false),
                    _ => continue,
                };
                // In a tree, only going back could lead to a cluster twice.
                if reached.iter().all(|(known, _)| *known != next.0) {
                    reached.push(next);
                }
            }
            n += 1;
        }
        reached.into_iter().map(|(cluster, _)| cluster).collect()
    }

    /// Reduces the numbers of a place to a cluster and a server that exist.
    fn resolve(&self, (cluster, server): Place) -> Place {
        let cluster = cluster % self.servers.len();
        (cluster, server % self.servers[cluster])
    }
}

fn check(plan: &Plan) -> Result<(), TestCaseError> {
    let mut clusters = Cluster::start(plan.topology());
    let connect = |clusters: &mut Cluster, at: Place| {
        let (cluster, number) = plan.resolve(at);
        clusters.connect(&server(NAMES[cluster], number))
    };
    if let Some(at) = plan.restarts {
        let (cluster, number) = plan.resolve(at);
        let restarted = server(NAMES[cluster], number);
        clusters.server(&restarted).crash();
        clusters.run_for(Span::millis(1_500));
        clusters.server(&restarted).restart();
        clusters.run_for(Span::secs(5));
    }
    let mut subs = Vec::new();
    for sub in &plan.subs {
        let wire = connect(&mut clusters, sub.at);
        let sid = clusters.wire(wire).subscribe(sub.subject, sub.queue);
        subs.push((wire, sid, sub));
    }
    clusters.run_for(Span::millis(300));
    for (wire, sid, _) in subs.iter().filter(|(_, _, sub)| sub.ends) {
        clusters.wire(*wire).unsubscribe(*sid);
    }
    clusters.run_for(Span::millis(300));
    for (n, (at, subject)) in plan.publishes.iter().enumerate() {
        let publisher = connect(&mut clusters, *at);
        clusters.wire(publisher).publish(subject, None, &n.to_string());
        clusters.run_for(Span::millis(300));
        let home = plan.resolve(*at).0;
        let reached = plan.reached_from(home);
        // For each queue group: the cluster and the deliveries of each member that wants the message.
        let mut groups: BTreeMap<&str, Vec<(usize, usize)>> = BTreeMap::new();
        for (wire, sid, sub) in &subs {
            let heard =
                clusters.wire(*wire).take_received().iter().filter(|got| got.sid == *sid).count();
            let (cluster, _) = plan.resolve(sub.at);
            let wanted = !sub.ends && matches(sub.subject, subject) && reached.contains(&cluster);
            match sub.queue {
                Some(queue) if wanted => groups.entry(queue).or_default().push((cluster, heard)),
                _ => prop_assert_eq!(heard, usize::from(wanted), "{:?} of {}", sub, subject),
            }
        }
        for (queue, members) in groups {
            let deliveries: usize = members.iter().map(|(_, heard)| heard).sum();
            prop_assert_eq!(deliveries, 1, "of group {} on {}", queue, subject);
            if members.iter().any(|(cluster, _)| *cluster == home) {
                prop_assert!(members.contains(&(home, 1)), "{} leaves home for {}", subject, queue);
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn deliveries_equal_those_of_the_naive_model(plan in plan()) {
        check(&plan)?;
    }
}
