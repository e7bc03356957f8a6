//! The placement of streams, and the effect of assignments on replicas, as tables of cases.

use std::sync::Arc;

use super::*;
use crate::jetstream::raft::{Config, Raft, Timing};
use crate::kernel::{ProcId, Rng};
use crate::nats::api::StreamConfig;
use crate::server::meta::{Assignment, Move};

/// Returns the first server's knowledge of a cluster in which only the first `online` servers are up.
fn cluster(servers: u32, online: u32) -> Cluster {
    let mut cluster = Cluster::new(Arc::new(ServerConfig::for_first_server(servers)));
    cluster.router = cluster.router.with_routes(1..online);
    cluster
}

#[test]
fn a_stream_lives_on_servers_that_are_up_if_there_are_enough() {
    for (servers, online, num_replicas, expected) in [
        (3, 3, 1, Ok(vec![0])),
        (5, 5, 3, Ok(vec![0, 1, 2])),
        // The rest may be down, as long as a quorum is up.
        (3, 2, 3, Ok(vec![0, 1, 2])),
        (3, 1, 3, Err("no suitable peers for placement, peer offline")),
        (3, 3, 5, Err("no suitable peers for placement")),
    ] {
        let config = StreamConfig { num_replicas, ..StreamConfig::default() };
        let place =
            cluster(servers, online).place(Time::ZERO, &mut Rng::new(1), &config, ProcId(0));
        let peers = place.as_ref().map(|place| place.peers.iter().map(|peer| peer.0).collect());
        let peers = peers.map_err(|error| error.description.to_string());
        assert_eq!(peers, expected.map_err(str::to_owned), "{online} of {servers} servers");
        if let Ok(place) = place {
            assert!(place.preferred.0 < online && place.peers.contains(&place.preferred));
            assert_eq!(place.group.is_some(), num_replicas > 1);
        }
    }
}

#[test]
fn an_assignment_decides_how_a_replica_is_reconciled() {
    let member = |peers: &[u32]| {
        let peers = peers.to_vec();
        let config = Config { id: 0, peers, preferred: false, timing: Timing::default() };
        Member::new(Raft::new(config, Rng::new(1), Time::ZERO))
    };
    let group: Arc<str> = "group".into();
    for (home, assigned, peers, expected) in [
        (&[1][..], false, None, ReconcileAction::Remove),
        (&[0], false, None, ReconcileAction::Keep),
        (&[0], true, None, ReconcileAction::FoundGroup(Arc::clone(&group))),
        (&[0, 1], true, None, ReconcileAction::Remove),
        (&[0, 1], true, Some(&[0, 1][..]), ReconcileAction::Keep),
        (&[0], false, Some(&[0]), ReconcileAction::BecomeUnreplicated),
        (&[0], false, Some(&[0, 1]), ReconcileAction::Remove),
    ] {
        let home: Vec<ProcId> = home.iter().copied().map(ProcId).collect();
        let own = peers.map(|peers| (Arc::clone(&group), member(peers)));
        let reconcile_action =
            cluster(3, 3).reconcile_action(&home, assigned.then_some(&group), own.as_ref());
        assert_eq!(
            reconcile_action, expected,
            "{home:?}, assigned: {assigned}, members: {peers:?}"
        );
    }
}

#[test]
fn a_stream_moves_when_its_number_of_replicas_changes() {
    for (before, after, expected) in [
        (1, 1, None),
        (1, 3, Some(vec![0, 1, 2])),
        // Its leader chooses the servers that stay.
        (3, 1, Some(Vec::new())),
    ] {
        let config = |num_replicas| StreamConfig { num_replicas, ..StreamConfig::default() };
        let existing = Assignment {
            config: Arc::new(config(before)),
            created: Time::ZERO,
            peers: (0..3).take(usize::try_from(before).expect("few")).map(ProcId).collect(),
            group: None,
            desired: None,
            consumers: Arc::default(),
        };
        let rng = &mut Rng::new(1);
        let moved =
            cluster(3, 3).move_of_stream(Time::ZERO, rng, &existing, &config(after), ProcId(0));
        let ids = |to: Move| to.peers.iter().map(|peer| peer.0).collect::<Vec<u32>>();
        let peers = moved.map(|moved| moved.map(ids));
        assert_eq!(peers, Ok(expected), "{before} to {after} replicas");
    }
}
