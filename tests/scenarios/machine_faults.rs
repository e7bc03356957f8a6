//! Faulty machines in whole worlds: the data that a power failure loses, and the effects of a slow disk and a
//! wrong clock.

use crate::cluster::{Cluster, R3, api, one_cluster};
use windtunnel_engine::client::{Answer, Call};
use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::{EventKind, ProcState, Span};
use windtunnel_engine::server;
use windtunnel_engine::world::faults::{CLOCK, PAUSE, STOP};
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_testing::check;
use windtunnel_testing::worlds;

#[test]
fn a_power_failure_loses_unflushed_messages_and_a_kill_loses_none() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(3);
    cluster.run_for(Span::secs(125));
    cluster.client("app").publish(2);
    cluster.server("n1").crash();
    cluster.server("n1").restart();
    cluster.run_for(Span::secs(5));
    assert_eq!(cluster.last_seqs("S"), [5], "a killed process has written everything");
    cluster.server("n1").cut_power();
    assert_eq!(cluster.last_seqs("S"), [3], "two were acknowledged and not flushed");
    cluster.server("n1").restart();
    cluster.run_for(Span::secs(5));
    cluster.client("app").publish(1);
    assert_eq!(cluster.last_seqs("S"), [4], "their sequences are given again");
    // Two minutes later everything is flushed.
    cluster.run_for(Span::secs(125));
    cluster.server("n1").cut_power();
    assert_eq!(cluster.last_seqs("S"), [4]);
}

#[test]
fn a_server_that_flushes_always_or_stops_in_order_loses_nothing() {
    let mut topology = one_cluster(1, 1, &["app"]);
    let mut settings = server::ServerSettings::default();
    settings.jetstream.as_mut().unwrap().sync_interval = Span::ZERO;
    topology.clusters[0].settings.insert("n1".to_owned(), settings);
    let mut cluster = Cluster::start(topology).stream("S", "");
    cluster.client("app").publish(3);
    cluster.server("n1").cut_power();
    assert_eq!(cluster.last_seqs("S"), [3]);

    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(3);
    cluster.server("n1").stop();
    cluster.run_for(Span::secs(2));
    cluster.server("n1").cut_power();
    assert_eq!(cluster.last_seqs("S"), [3], "it flushed its disk before it ended");
}

#[test]
fn a_majority_without_power_loses_what_was_acknowledged_and_one_server_does_not() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    cluster.client("app").publish(3);
    cluster.run_for(Span::secs(125));
    cluster.client("app").publish(2);
    let follower = cluster.followers("S").remove(0);
    cluster.server(&follower).cut_power();
    assert!(cluster.last_seqs("S").contains(&3));
    cluster.server(&follower).restart();
    cluster.run_for(Span::secs(20));
    assert_eq!(cluster.last_seqs("S"), [5, 5, 5], "it gets from the others what it has lost");

    cluster.client("app").publish(1);
    cluster.server("c").cut_power();
    assert!(cluster.world.servers().all(|(_, state, _)| state == ProcState::Down));
    cluster.server("c").restart();
    cluster.run_for(Span::secs(30));
    let last = cluster.last_seqs("S");
    assert!(last[0] < 6 && last.iter().all(|one| *one == last[0]), "{last:?}");
    cluster.client("app").publish(1);
}

#[test]
fn a_consumer_forgets_what_was_not_flushed_as_well() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(2);
    cluster.client("app").create_consumer("S", "c");
    cluster.run_for(Span::secs(125));
    let next: Call = serde_json::from_slice(
        br#"{"call":"next","stream":"S","consumer":"c","batch":2,"answer":{"answer":"ack"}}"#,
    )
    .unwrap();
    cluster.client("app").call(next);
    cluster.run_for(Span::secs(1));
    let floor = |cluster: &Cluster| {
        let view = cluster.world.consumer(ClusterId(0), "S", "c").unwrap();
        view.replicas[0].consumer.ack_floor().sseq
    };
    assert_eq!(floor(&cluster), 2);
    cluster.server("n1").cut_power();
    assert_eq!(floor(&cluster), 0);
}

#[test]
fn a_power_failure_does_not_bring_back_a_deleted_consumer_of_the_same_name() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(2);
    cluster.client("app").create_consumer("S", "c");
    cluster.client("app").api("CONSUMER.RESET.S.c", r#"{"seq":3}"#);
    cluster.run_for(Span::secs(125));
    cluster.client("app").api("CONSUMER.DELETE.S.c", "");
    cluster.client("app").create_consumer("S", "c");
    cluster.server("n1").cut_power();
    cluster.server("n1").restart();
    cluster.run_for(Span::secs(5));
    assert_eq!(cluster.client("app").api("CONSUMER.INFO.S.c", "")["num_pending"], 2);
}

#[test]
fn a_power_failure_does_not_give_a_new_group_the_log_of_an_earlier_one() {
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    cluster.client("app").create_consumer("S", "c");
    // The flushed logs get a higher term than the new groups will have.
    for _ in 0..3 {
        cluster.client("app").api("STREAM.LEADER.STEPDOWN.S", "");
        cluster.client("app").api("CONSUMER.LEADER.STEPDOWN.S.c", "");
        cluster.run_for(Span::secs(2));
    }
    cluster.client("app").publish(3);
    for server in ["n1", "n2", "n3"] {
        cluster.server(server).stop();
        cluster.run_for(Span::secs(2));
        cluster.server(server).restart();
        cluster.run_for(Span::secs(10));
    }
    let mut founder = String::new();
    for replicas in [1, 3] {
        founder = cluster.leader("S");
        let config = format!(r#"{{"name":"S","subjects":["s.>"],"num_replicas":{replicas}}}"#);
        cluster.client("app").update_stream(&config);
        cluster.run_for(Span::secs(5));
    }
    cluster.client("app").publish(2);
    cluster.server(&founder).cut_power();
    cluster.server(&founder).restart();
    cluster.run_for(Span::secs(30));
    assert_eq!(cluster.last_seqs("S"), [5, 5, 5]);
    check::has_converged(&cluster.world).unwrap();
}

#[test]
fn a_slow_disk_delays_acknowledgements() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    let quick = cluster.client("app").time_to_publish();
    cluster.server("n1").slow_disk(Span::millis(50));
    let slowly = cluster.client("app").time_to_publish();
    assert_eq!(slowly, quick + Span::millis(50));
    assert_eq!(cluster.faults(), ["each disk write on c/n1 takes 50 ms"]);
    // Messages that arrive during a write are written together afterwards, in order.
    let before = cluster.world.now();
    cluster.client("app").publish_at_once(10);
    let took = cluster.world.now().since(before);
    assert!(took < Span::millis(110), "{took}");
    cluster.server("n1").slow_disk(Span::ZERO);
    assert_eq!(cluster.client("app").time_to_publish(), quick);
    assert_eq!(cluster.last_seqs("S"), [13]);

    let mut cluster = Cluster::with_servers(1).stream("S", r#""storage":"memory""#);
    cluster.server("n1").slow_disk(Span::millis(50));
    assert!(
        cluster.client("app").time_to_publish() < Span::millis(5),
        "memory does not wait for a disk"
    );
}

/// A leader writes its own log before it sends the entry, and the first follower that has it is enough. This
/// was measured on nats-server 2.15.1 with writes to its logs delayed by 50 ms: it took 0 ms more with one
/// slow follower, 50 with both, 50 with the leader, 100 with all.
#[test]
fn a_quorum_waits_for_its_leaders_disk_and_then_for_the_fastest_other() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    let quick = cluster.client("app").time_to_publish();
    let leader = cluster.leader("S");
    let followers = cluster.followers("S");
    cluster.server(&followers[0]).slow_disk(Span::millis(50));
    assert_eq!(cluster.client("app").time_to_publish(), quick, "the other follower is enough");
    cluster.server(&followers[1]).slow_disk(Span::millis(50));
    assert_eq!(cluster.client("app").time_to_publish(), quick + Span::millis(50));
    cluster.server(&leader).slow_disk(Span::millis(50));
    assert_eq!(cluster.client("app").time_to_publish(), quick + Span::millis(100));
    for follower in &followers {
        cluster.server(follower).slow_disk(Span::ZERO);
    }
    cluster.run_for(Span::secs(2));
    assert_eq!(
        cluster.client("app").time_to_publish(),
        quick + Span::millis(50),
        "both followers are quick"
    );
    cluster.heal();
    cluster.run_for(Span::secs(2));
    assert_eq!(cluster.client("app").time_to_publish(), quick);
    assert_eq!(cluster.leader("S"), leader, "a slow disk is no reason for an election");
}

#[test]
fn what_waits_for_a_disk_is_written_together_and_in_order() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    let quick = cluster.client("app").time_to_publish();
    cluster.server("c").slow_disk(Span::millis(50));
    let before = cluster.world.now();
    cluster.client("app").publish_at_once(10);
    // The first is written alone, the others together after it, also at the followers.
    let took = cluster.world.now().since(before);
    assert!(took <= quick + Span::millis(200), "{took}");
    cluster.run_for(Span::secs(2));
    assert_eq!(cluster.last_seqs("S"), [11, 11, 11]);
    let refused = cluster.count_events(|kind| match kind {
        EventKind::Sent { frame: server::Frame::Route(server::RouteOp::Raft(sent)), .. } => {
            matches!(sent.message, raft::Message::AppendResponse { success: false, .. })
        }
        _ => false,
    });
    assert_eq!(refused, 0, "no follower was told of an entry before it got it");

    let mut cluster = Cluster::seeded(3, 3).stream("S", r#""num_replicas":3,"storage":"memory""#);
    let quick = cluster.client("app").time_to_publish();
    cluster.server("c").slow_disk(Span::millis(50));
    assert_eq!(
        cluster.client("app").time_to_publish(),
        quick,
        "a log in memory does not wait for a disk"
    );
}

/// Measured on nats-server 2.15.1 with writes delayed by 50 ms: a confirmed ack takes 50 ms more if the
/// consumer's leader is slow, 100 if all are.
#[test]
fn consumers_and_the_list_of_streams_wait_for_disks_too() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    cluster.client("app").create_consumer("S", "c");
    cluster.run_for(Span::secs(2));
    let time_to_ack = |cluster: &mut Cluster| {
        cluster.client("app").publish(1);
        let next = br#"{"call":"next","stream":"S","consumer":"c","batch":1,"expires":5000000000}"#;
        let mut app = cluster.client("app");
        let op = app.next_op();
        app.time_to(serde_json::from_slice(next).unwrap());
        app.time_to(Call::Answer { op, message: None, answer: Answer::Ack, wait: true })
    };
    let create = |cluster: &mut Cluster, name: &str| {
        let call = api(&format!("STREAM.CREATE.{name}"), &format!(r#"{{"name":"{name}",{R3}}}"#));
        let took = cluster.client("app").time_to(call);
        cluster.run_for(Span::secs(2));
        took
    };
    let ack = time_to_ack(&mut cluster);
    let creation = create(&mut cluster, "T");
    let leader = cluster.consumer_leader("S", "c").unwrap();
    cluster.server(&leader).slow_disk(Span::millis(50));
    assert_eq!(time_to_ack(&mut cluster), ack + Span::millis(50));
    cluster.server("c").slow_disk(Span::millis(50));
    assert_eq!(time_to_ack(&mut cluster), ack + Span::millis(100));
    // The meta group's entry, and then the first one of the stream's own group, whose leader may be one hop
    // farther away than that of the other stream.
    let slowly = create(&mut cluster, "U");
    let hops = Span::millis(2);
    let expected = creation + Span::millis(200);
    assert!(slowly + hops >= expected && slowly <= expected + hops, "{creation} {slowly}");
}

#[test]
fn a_wrong_clock_stamps_messages_and_expires_them_too_early() {
    let more = r#""num_replicas":3,"max_age":60000000000"#;
    let mut cluster = Cluster::seeded(3, 3).stream("S", more);
    let leader = cluster.leader("S");
    let other = if leader == "n1" { "n2" } else { "n1" };
    let ahead = Span::secs(40);
    cluster.server(other).clock_ahead(ahead);
    cluster.client("app").publish(1);
    let at = |cluster: &Cluster, seq| {
        let view = cluster.world.stream(ClusterId(0), "S").unwrap();
        view.best().unwrap().stream.store().get(seq).unwrap().at
    };
    assert!(cluster.world.now().since(at(&cluster, 1)) < Span::secs(1), "the leader stamps it");
    cluster.run_for(Span::secs(30));
    for replica in &cluster.world.stream(ClusterId(0), "S").unwrap().replicas {
        let server = cluster.world.short_name(replica.server);
        let len = replica.stream.store().len();
        assert_eq!(len, u64::from(server != other), "{server}: each drops it by its own clock");
    }
    cluster.server(&leader).clock_ahead(ahead);
    let leader_now = cluster.world.now() + ahead;
    cluster.client("app").publish(1);
    assert!(at(&cluster, 2) >= leader_now, "stamped ahead");
    assert_eq!(cluster.leader("S"), leader, "elections do not care");
    let far = CLOCK.set(format!("c/{leader}"), i64::MIN);
    let why = cluster.world.check(&far).unwrap_err().to_string();
    assert!(why.contains("can go back by"), "{why}");
}

#[test]
fn a_server_asked_to_stop_while_frozen_runs_when_all_is_healed() {
    let process = || "us-east/n2".to_owned();
    let pause = PAUSE.at(process());
    let stop = STOP.at(process());
    for faults in [[&pause, &stop], [&stop, &pause]] {
        let mut world = World::new(worlds::one_order()).unwrap();
        for fault in faults {
            world.try_apply_input(fault).unwrap();
        }
        world.run_until(world.now() + Span::secs(5));
        world.try_apply_input(&Input::HealAll).unwrap();
        world.run_until(world.now() + Span::secs(20));
        assert_eq!(check::has_recovered(&world), Ok(()), "{faults:?}");
    }
}
