//! Super-clusters under random faults: the streams, mirrors, sources, work queues and buckets of the swarm in
//! two or three clusters with gateways, sometimes with a leaf, while streams move between the clusters.

use windtunnel_engine::kernel::Rng;
use windtunnel_engine::nats::api::{Placement, StreamConfig};
use windtunnel_engine::world::faults::{CUT, partition};
use windtunnel_engine::world::{Cluster, ClusterId, ClusterLink, Input, JetStreamId, Topology};
use windtunnel_testing::seeds::are_default;

use crate::plan::{Plan, distance};
use crate::recount;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

/// The number of seeds that the test command runs.
const SEEDS: u64 = 20;

/// The seeds that once found a defect.
/// 830593: a stream's leader removed the messages of a consumer that had moved away.
const REGRESSION_SEEDS: &[u64] = &[830_593];

/// The domain of the super-cluster.
const DOMAIN: &str = "super";

fn plan(seed: u64) -> Plan {
    let mut rng = Rng::new(seed).fork("gateways");
    let gateway_clusters = 2 + rng.below(2) as usize;
    let leaves = usize::from(rng.below(3) == 0);
    let mut topology = Topology { seed, clusters: Vec::new(), ..Topology::single("c", &["n"]) };
    for n in 0..gateway_clusters + leaves {
        let name = format!("c{}", n + 1);
        let size = [1, 2, 3, 3, 3, 4][rng.below(6) as usize];
        let servers = (1..=size).map(|server| format!("{name}n{server}")).collect();
        let domain = Some(if n < gateway_clusters { DOMAIN.to_owned() } else { name.clone() });
        let links = if n < gateway_clusters {
            topology.clusters.iter().map(|other| ClusterLink::gateway(&name, &other.name)).collect()
        } else {
            let hub = &topology.clusters[rng.below(gateway_clusters as u64) as usize];
            vec![ClusterLink::leaf(&name, &hub.name)]
        };
        topology
            .links
            .extend(links.into_iter().map(|link| ClusterLink { link: distance(&mut rng), ..link }));
        let usual = Topology::single(&name, &[]).clusters.remove(0);
        topology.clusters.push(Cluster { domain, servers, ..usual });
    }
    let shape = if leaves == 0 { "super-cluster" } else { "super-cluster with a leaf" };
    Plan { act, ..Plan::with_streams(rng, topology, shape) }
}

/// Moves a stream, separates two clusters, or does what is done to any world.
fn act(storm: &mut Storm) {
    let link = storm.one_of(&storm.plan.topology.links.clone());
    match storm.rng.below(16) {
        0..=1 => move_stream(storm),
        2 => storm.apply_input(CUT.between(link.from, link.to)),
        3 => storm.apply_input(Input::Fault(partition(&[vec![link.from], vec![link.to]], true))),
        _ => storm.act(),
    }
}

/// Asks to move a stream of the super-cluster to one of its clusters, which may have too few servers.
fn move_stream(storm: &mut Storm) {
    let views = storm.cluster.world.streams();
    let of_super = views.iter().filter(|view| view.jetstream == JetStreamId::FIRST);
    let configs: Vec<StreamConfig> =
        of_super.filter_map(|view| Some(StreamConfig::clone(view.config()?))).collect();
    let clusters =
        storm.plan.topology.clusters.iter().filter(|it| it.domain.as_deref() == Some(DOMAIN));
    let clusters: Vec<String> = clusters.map(|it| it.name.clone()).collect();
    let config = storm.one_of(&configs);
    let cluster = storm.one_of(&clusters);
    let client = format!("{}-a", storm.one_of(&clusters));
    let config =
        StreamConfig { placement: Some(Placement { cluster, ..Placement::default() }), ..config };
    let body = serde_json::to_string(&config).unwrap();
    storm.ask(&client, &format!("STREAM.UPDATE.{}", config.name), &body);
}

#[test]
fn every_world_with_gateways_survives_its_faults() {
    let seeds = seeds(0..SEEDS, REGRESSION_SEEDS);
    let begin = |seed| Storm::new(plan(seed));
    let counts = run_all(&seeds, begin, |storm| {
        let homes = |storm: &Storm| -> Vec<(ClusterId, String)> {
            let views = storm.cluster.world.streams();
            views.iter().map(|view| (view.cluster, view.name.to_string())).collect()
        };
        let before = homes(storm);
        storm.run()?;
        recount::check_harmless(&storm.cluster.world);
        let moved = homes(storm).iter().filter(|home| !before.contains(home)).count();
        Ok((storm.acknowledged(), moved))
    });
    // Worlds in which nothing gets through, or nothing moves, would prove nothing.
    let acknowledged: usize = counts.iter().map(|(acknowledged, _)| acknowledged).sum();
    let moved: usize = counts.iter().map(|(_, moved)| moved).sum();
    let count = seeds.len();
    if are_default() {
        assert!(acknowledged > 20 * count, "only {acknowledged} acknowledged");
        assert!(4 * moved >= count, "only {moved} streams have moved");
    }
}

#[test]
fn every_world_with_gateways_recovers_from_anything() {
    let begin = |seed| Storm::new(plan(seed));
    run_all(&seeds(0..SEEDS / 2, &[]), begin, |storm| {
        storm.run_unrestrained()?;
        recount::check(&storm.cluster.world);
        Ok(())
    });
}
