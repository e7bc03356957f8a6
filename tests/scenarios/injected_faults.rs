//! Faults and elections that otherwise happen by chance: a lost acknowledgement, a message sent twice, the
//! winner of an election, a partition; and that all of it can be healed at once.

use crate::cluster::{Cluster, R3};
use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::kernel::{DropReason, EventKind, Span};
use windtunnel_engine::server;
use windtunnel_engine::world::faults::{
    BLOCK, CLOCK, CRASH_AFTER_APPEND, CUT, DUPLICATE, LOSE_ACK, PAUSE, SLOW_DISK, SPLIT_VOTE, WIN,
    partition,
};
use windtunnel_engine::world::{ClusterId, Input};

#[test]
fn a_lost_acknowledgement_leaves_the_publisher_in_doubt() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.apply_input(&LOSE_ACK.at("app"));
    assert_eq!(cluster.faults(), ["the next ack to or from app will be dropped"]);
    let outcome = cluster.client("app").publish_with(&[("Nats-Msg-Id", "1")]);
    assert!(matches!(outcome, CallOutcome::TimedOut { .. }), "{outcome:?}");
    assert_eq!(cluster.last_seqs("S"), [1], "it is stored");
    let lost = cluster.count_events(|kind| {
        matches!(kind, EventKind::Dropped { reason: DropReason::OneShotFault, .. })
    });
    assert_eq!(lost, 1);
    assert!(cluster.faults().is_empty());
    let outcome = cluster.client("app").publish_with(&[("Nats-Msg-Id", "1")]);
    assert!(matches!(outcome, CallOutcome::Acked { .. }), "only the next one was to be lost");
    assert_eq!(cluster.last_seqs("S"), [1], "the second attempt is known");
}

#[test]
fn what_a_client_sends_twice_is_stored_twice_unless_it_has_an_id() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    let duplicate = DUPLICATE.at("app");
    cluster.apply_input(&duplicate);
    cluster.client("app").publish(1);
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.last_seqs("S"), [2]);
    cluster.apply_input(&duplicate);
    cluster.client("app").publish_with(&[("Nats-Msg-Id", "1")]);
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.last_seqs("S"), [3]);
    assert_eq!(cluster.count_notes(|note| matches!(note, server::Note::Duplicate { .. })), 1);
    cluster.client("app").publish(1);
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.last_seqs("S"), [4], "only the next one was to be doubled");
}

#[test]
fn a_leader_that_dies_before_it_replies_has_copied_the_message() {
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    let leader = cluster.leader("S");
    cluster.apply_input(&CRASH_AFTER_APPEND.at(format!("c/{leader}")));
    cluster.run_for(Span::secs(10));
    assert_eq!(cluster.leader("S"), leader, "heartbeats do not kill it");
    let outcome = cluster.client("app").publish_with(&[]);
    assert!(!matches!(outcome, CallOutcome::Acked { .. }), "{outcome:?}");
    cluster.run_for(Span::secs(10));
    assert_ne!(cluster.leader("S"), leader);
    assert_eq!(cluster.faults(), [format!("c/{leader} is down")], "it happens once");
    let stored = cluster.last_seqs("S");
    assert!(stored.iter().filter(|seq| **seq == 1).count() >= 2, "the others have it: {stored:?}");
}

#[test]
fn a_chosen_server_wins_the_next_election() {
    for seed in 0..12 {
        let mut cluster = Cluster::seeded(3, seed).stream("S", R3);
        let leader = cluster.leader("S");
        let chosen = cluster.followers("S").remove(seed as usize % 2);
        let stream = Some("S".to_owned());
        cluster.apply_input(&WIN.for_stream(format!("c/{chosen}"), stream));
        cluster.run_for(Span::secs(30));
        assert_eq!(cluster.leader("S"), leader, "it causes no election");
        assert_eq!(cluster.faults(), [format!("c/{chosen} is favoured in the next election of S")]);
        cluster.server(&leader).crash();
        cluster.run_for(Span::secs(8));
        assert_eq!(cluster.leader("S"), chosen, "seed {seed}");
        assert_eq!(cluster.faults(), [format!("c/{leader} is down")], "it was for one election");
    }
}

#[test]
fn a_vote_is_split_and_the_next_one_is_not() {
    for seed in 0..12 {
        let mut cluster = Cluster::seeded(3, seed).stream("S", R3);
        let leader = cluster.leader("S");
        let stream = Some("S".to_owned());
        cluster.apply_input(&SPLIT_VOTE.for_stream("c", stream));
        let group = cluster.world.stream(ClusterId(0), "S").unwrap().group.unwrap().to_string();
        let is_campaign = |note: &server::Note| match note {
            server::Note::Campaigned { group: about, .. } => **about == *group,
            _ => false,
        };
        let before = cluster.count_notes(is_campaign);
        cluster.server(&leader).crash();
        cluster.run_for(Span::secs(10));
        assert!(
            cluster.count_notes(is_campaign) >= before + 2,
            "seed {seed}: two campaigned at once"
        );
        assert!(cluster.world.stream(ClusterId(0), "S").unwrap().leader().is_none(), "seed {seed}");
        cluster.run_for(Span::secs(20));
        assert!(cluster.world.stream(ClusterId(0), "S").unwrap().leader().is_some(), "seed {seed}");
    }
}

#[test]
fn a_partition_cuts_only_the_links_between_its_sides() {
    for silent in [false, true] {
        let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
        let leader = cluster.leader("S");
        let others = cluster.followers("S");
        let side = |names: &[String]| names.iter().map(|name| format!("c/{name}")).collect();
        let sides = vec![side(std::slice::from_ref(&leader)), side(&others)];
        cluster.apply_input(&Input::Fault(partition(&sides, silent)));
        assert_eq!(cluster.faults().len(), 2, "{:?}", cluster.faults());
        cluster.run_for(Span::secs(25));
        assert!(others.contains(&cluster.leader("S")), "the majority has a leader of its own");
        let process = |name: &str| cluster.world.process(&format!("c/{name}")).unwrap();
        let between = cluster.world.sim().link(process(&others[0]), process(&others[1])).unwrap();
        assert!(!between.is_faulty());
        let cut = cluster.world.sim().link(process(&leader), process(&others[0])).unwrap();
        assert_eq!((cut.cut, cut.blocked), (!silent, [silent; 2]));
        cluster.heal();
        cluster.run_for(Span::secs(30));
        cluster.client("app").publish(1);
        cluster.run_for(Span::secs(5));
        let last = cluster.last_seqs("S");
        assert!(last.iter().all(|one| *one == last[0]), "{last:?}");
    }
    let cluster = Cluster::seeded(3, 3).stream("S", "");
    let side = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    for (sides, expected) in [
        (vec![side(&["c/n1"])], "at least two sides"),
        (vec![side(&["c/n1"]), side(&["c"])], "c/n1 cannot be on two sides"),
        (vec![side(&["c/n1"]), side(&["c/n9"])], "available:"),
    ] {
        let why = cluster.world.check(&Input::Fault(partition(&sides, false))).unwrap_err();
        assert!(why.to_string().contains(expected), "{why}");
    }
}

#[test]
fn a_cluster_stands_for_its_servers_and_healing_everything_mends_everything() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    let process = "c".to_owned();
    let name = |name: &str| name.to_owned();
    for input in [
        SLOW_DISK.with_duration(process.clone(), Span::millis(1)),
        CLOCK.set(process.clone(), 5),
        PAUSE.at(process.clone()),
        LOSE_ACK.at(name("app")),
        DUPLICATE.at(name("app")),
        SPLIT_VOTE.for_stream(process.clone(), None),
        CUT.between(name("c/n1"), name("c/n2")),
        BLOCK.between(name("app"), name("c/n2")),
    ] {
        cluster.apply_input(&input);
    }
    cluster.server("n3").crash();
    let faults = cluster.faults();
    for expected in [
        "c/n3 is down",
        "c/n1 is paused",
        "each disk write on c/n2 takes 1 ms",
        "c/n3's clock is 5ns ahead",
        "the link c/n1 – c/n2 is cut",
        "the link from app to c/n2 is blocked",
        "app will send its next message twice",
    ] {
        assert!(faults.iter().any(|fault| fault.starts_with(expected)), "{expected}: {faults:?}");
    }
    cluster.heal();
    assert_eq!(cluster.faults(), Vec::<String>::new());
    cluster.run_for(Span::secs(30));
    cluster.client("app").publish(1);
    // Each entry of the list has the input that heals it.
    cluster.apply_input(&SLOW_DISK.with_duration(process, Span::millis(1)));
    cluster.apply_input(&BLOCK.between(name("c/n1"), name("c/n2")));
    for fault in cluster.world.faults() {
        let input = fault.heal().unwrap();
        cluster.apply_input(&input);
    }
    assert!(cluster.faults().is_empty());
    // A server that is shutting down restarts as well.
    cluster.server("n1").stop();
    cluster.heal();
    cluster.server("n2").stop();
    cluster.server("n2").restart();
    cluster.run_for(Span::secs(5));
    assert!(cluster.faults().is_empty());
    let clock = CLOCK.set(name("app"), 5);
    assert_eq!(cluster.world.check(&clock).unwrap_err().to_string(), "app is not a server");
    let stream = Some(name("T"));
    let win = WIN.for_stream(name("c/n1"), stream);
    let why = cluster.world.check(&win).unwrap_err().to_string();
    assert_eq!(why, "there is no replicated stream \"T\" in c");
}
