//! The results of a world: what counts as the same message, as lost, and as an outage.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_engine::world::faults::{
    CORRUPT_MESSAGE, CRASH, CRASH_AFTER_APPEND, DUPLICATE, LOSE_ACK, LOSE_DISK,
};
use windtunnel_engine::world::results::Count::{self, *};
use windtunnel_engine::world::results::{Downtime, Measure};
use windtunnel_testing::worlds;

use crate::cluster::{APP, Cluster, R3, Wire};

/// Returns the counts of messages that are not zero.
fn counts(cluster: &Cluster) -> Vec<(Count, u64)> {
    let results = cluster.world.results();
    let all = Count::ALL.into_iter().map(|count| (count, results.count(count)));
    all.filter(|(_, value)| *value > 0).collect()
}

/// Returns a server with a stream `S`, and a connection that only sends bytes, as through the bridge.
fn with_wire(config: &str) -> (Cluster, Wire) {
    let mut cluster = Cluster::with_servers(1).stream("S", config);
    let wire = cluster.connect("n1");
    cluster.wire(wire).exchange("SUB _INBOX.> 1\r\n");
    (cluster, wire)
}

#[test]
fn equal_publishes_that_are_both_acknowledged_are_two_messages() {
    let (mut cluster, wire) = with_wire("");
    cluster.wire(wire).exchange(&"PUB s.x _INBOX.1 1\r\na\r\n".repeat(2));
    cluster.wire(wire).exchange("PUB s.x _INBOX.1 1\r\na\r\nPUB other _INBOX.2 1\r\na\r\n");
    cluster.wire(wire).exchange("PUB $JS.API.STREAM.INFO.S _INBOX.3 0\r\n\r\n");
    cluster.run_for(Span::secs(10));
    assert_eq!(counts(&cluster), [(Published, 3), (Acknowledged, 3)]);
}

#[test]
fn a_message_without_an_answer_is_open_unless_it_asked_for_none() {
    let (mut cluster, wire) = with_wire("");
    cluster.apply_input(&LOSE_ACK.at("wire-0"));
    cluster.wire(wire).publish("s.x", None, "a");
    cluster.wire(wire).publish("s.x", Some("_INBOX.1"), "b");
    cluster.run_for(Span::secs(1));
    assert_eq!(counts(&cluster), [(Published, 2), (StillOpen, 1), (NoAckRequested, 1)]);
    cluster.run_for(Span::secs(5));
    let later = [(Published, 2), (Unanswered, 1), (NoAckRequested, 1), (StoredAnyway, 1)];
    assert_eq!(counts(&cluster), later);
}

/// Returns a call that publishes one message, without retries.
fn one_publish() -> Call {
    let message = Draft { subject: "s.x".to_owned(), ..Draft::default() };
    Call::JsPublish { message, count: 1, retries: 0, timeout: None }
}

#[test]
fn a_publish_that_waits_for_the_ack_of_a_stream_without_acks_is_unanswered() {
    let mut cluster = Cluster::with_servers(1).stream("S", r#""no_ack":true"#);
    cluster.client(APP).start(one_publish());
    cluster.run_for(Span::secs(10));
    assert_eq!(counts(&cluster), [(Published, 1), (Unanswered, 1), (StoredAnyway, 1)]);
}

#[test]
fn an_equal_call_that_begins_before_the_timeout_of_the_first_is_no_retry() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.apply_input(&LOSE_ACK.at(APP));
    for _ in 0..2 {
        cluster.client(APP).start(one_publish());
        cluster.run_for(Span::secs(3));
    }
    let expected = [(Published, 2), (Acknowledged, 1), (Unanswered, 1), (StoredAnyway, 1)];
    assert_eq!(counts(&cluster), expected);
}

#[test]
fn a_retry_is_the_same_message_whatever_the_timeout_of_its_client() {
    for timeout in [1, 5, 30] {
        let (mut cluster, wire) = with_wire("");
        cluster.apply_input(&LOSE_ACK.at("wire-0"));
        cluster.wire(wire).publish("s.x", Some("_INBOX.1"), "a");
        cluster.run_for(Span::secs(timeout));
        cluster.wire(wire).publish("s.x", Some("_INBOX.2"), "a");
        cluster.run_for(Span::secs(10));
        assert_eq!(
            counts(&cluster),
            [(Published, 1), (Acknowledged, 1), (StoredTwice, 1)],
            "{timeout}"
        );
        // An idle server has taken no step since the client gave up.
        cluster.world.step();
        assert_eq!(cluster.world.duplicates()[0].seqs, [1, 2]);
    }
}

#[test]
fn the_same_payload_from_another_client_is_no_retry() {
    let (mut cluster, wire) = with_wire("");
    cluster.apply_input(&LOSE_ACK.at("wire-0"));
    cluster.wire(wire).publish("s.x", Some("_INBOX.1"), "a");
    cluster.run_for(Span::secs(6));
    let message = Draft { subject: "s.x".into(), text: "a".into(), ..Draft::default() };
    cluster.client(APP).call(Call::JsPublish { message, count: 1, retries: 0, timeout: None });
    assert_eq!(
        counts(&cluster),
        [(Published, 2), (Acknowledged, 1), (Unanswered, 1), (StoredAnyway, 1)]
    );
    // The publisher has stopped trying, so its outage does not grow.
    cluster.run_for(Span::secs(60));
    assert_eq!(cluster.world.results().longest(Downtime::FailedPublishes), Span::secs(5));
}

#[test]
fn a_frame_that_a_fault_sends_twice_is_one_message() {
    for (reply, acked) in [(Some("_INBOX.1"), 1), (None, 0)] {
        let (mut cluster, wire) = with_wire("");
        cluster.apply_input(&DUPLICATE.at("wire-0"));
        cluster.wire(wire).publish("s.x", reply, "a");
        cluster.run_for(Span::secs(10));
        let results = cluster.world.results();
        let found =
            [Published, Acknowledged, Unanswered, StoredTwice].map(|count| results.count(count));
        assert_eq!(found, [1, acked, 0, 1]);
    }
}

/// Publishes a message with the ID 17, and waits for its ack.
fn publish_with_id(cluster: &mut Cluster, wire: Wire, subject: &str, payload: &str) {
    cluster.wire(wire).publish_with(subject, Some("_INBOX.1"), &[("Nats-Msg-Id", "17")], payload);
    cluster.run_for(Span::secs(1));
}

#[test]
fn a_message_id_is_stored_twice_only_after_the_duplicate_window() {
    let (mut cluster, wire) = with_wire(r#""duplicate_window":10000000000"#);
    publish_with_id(&mut cluster, wire, "s.x", "order");
    publish_with_id(&mut cluster, wire, "s.x", "order");
    assert_eq!(counts(&cluster), [(Published, 1), (Acknowledged, 1)]);
    cluster.run_for(Span::secs(30));
    publish_with_id(&mut cluster, wire, "s.x", "order");
    assert_eq!(counts(&cluster), [(Published, 1), (Acknowledged, 1), (StoredTwice, 1)]);
}

#[test]
fn other_content_with_a_known_id_counts_as_dropped_until_it_is_stored() {
    for (subject, payload) in [("s.x", "invoice"), ("s.y", "order")] {
        let (mut cluster, wire) = with_wire(r#""duplicate_window":10000000000"#);
        publish_with_id(&mut cluster, wire, "s.x", "order");
        publish_with_id(&mut cluster, wire, subject, payload);
        assert_eq!(counts(&cluster), [(Published, 2), (Acknowledged, 2), (DroppedAsDuplicate, 1)]);
        cluster.run_for(Span::secs(30));
        publish_with_id(&mut cluster, wire, subject, payload);
        assert_eq!(counts(&cluster), [(Published, 2), (Acknowledged, 2)]);
    }
}

#[test]
fn the_ack_of_a_batch_is_for_all_its_messages() {
    let (mut cluster, wire) = with_wire(r#""allow_atomic":true"#);
    let id = ("Nats-Batch-Id", "b");
    cluster.wire(wire).publish_with("s.x", None, &[id, ("Nats-Batch-Sequence", "1")], "a");
    let last = [id, ("Nats-Batch-Sequence", "2"), ("Nats-Batch-Commit", "1")];
    cluster.wire(wire).publish_with("s.x", Some("_INBOX.1"), &last, "a");
    cluster.run_for(Span::secs(10));
    assert_eq!(counts(&cluster), [(Published, 2), (Acknowledged, 2)]);
}

#[test]
fn removal_on_purpose_is_not_loss_even_if_the_disk_is_lost_later() {
    let rollup = [("Nats-Rollup", "all")];
    for (config, headers, request, left) in [
        (r#""max_msgs":1"#, &[][..], None, 1),
        (r#""max_age":1000000000"#, &[], None, 0),
        (r#""retention":"interest""#, &[], None, 0),
        (r#""allow_rollup_hdrs":true"#, &rollup, None, 1),
        ("", &[], Some(("STREAM.PURGE.S", "")), 0),
        ("", &[], Some(("STREAM.MSG.DELETE.S", r#"{"seq":2}"#)), 2),
        ("", &[], Some(("STREAM.DELETE.S", "")), 0),
    ] {
        let mut cluster = Cluster::with_servers(1).stream("S", config);
        cluster.client(APP).publish_to("s.x", 3, headers);
        if let Some((what, body)) = request {
            cluster.client(APP).api(what, body);
        }
        cluster.run_for(Span::secs(5));
        let missing = |cluster: &Cluster| {
            [Lost, Unreachable].map(|count| cluster.world.results().count(count))
        };
        cluster.server("n1").crash();
        assert_eq!(missing(&cluster), [0, left], "{config} {request:?}");
        cluster.apply_input(&CRASH.set("c/n1", LOSE_DISK));
        assert_eq!(missing(&cluster), [left, 0], "{config} {request:?}");
    }
}

#[test]
fn a_lost_message_stays_lost_when_its_sequence_is_used_again_and_purged() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client(APP).publish(2);
    cluster.server("n1").cut_power();
    cluster.heal();
    cluster.run_for(Span::secs(10));
    cluster.client(APP).publish(3);
    cluster.client(APP).api("STREAM.PURGE.S", "");
    assert_eq!(counts(&cluster), [(Published, 5), (Acknowledged, 5), (Lost, 2)]);
}

#[test]
fn a_message_that_makes_room_just_before_a_crash_is_not_lost() {
    let mut cluster = Cluster::with_servers(1).stream("S", r#""max_msgs":1"#);
    cluster.client(APP).publish(1);
    cluster.apply_input(&CRASH_AFTER_APPEND.at("c/n1"));
    cluster.client(APP).start(one_publish());
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.last_seqs("S"), [2]);
    assert_eq!(cluster.world.results().count(Lost), 0);
}

#[test]
fn a_stream_knows_its_lost_messages_although_it_keeps_their_sequences() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client(APP).publish(4);
    // The index that the server writes meanwhile keeps the last sequence.
    cluster.run_for(Span::secs(125));
    cluster.apply_input(&CORRUPT_MESSAGE.at("c/n1"));
    cluster.client(APP).publish(1);
    cluster.server("n1").crash();
    cluster.server("n1").restart();
    cluster.run_for(Span::secs(10));
    let world = &cluster.world;
    let lost = world.lost_messages(&world.streams()[0]);
    assert_eq!(lost.iter().map(|it| it.seq).collect::<Vec<_>>(), [2, 3, 4, 5]);
    assert_eq!(world.results().count(Lost), 4);
}

#[test]
fn a_message_in_the_logs_of_followers_is_not_lost() {
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    cluster.client(APP).publish(1);
    let leader = format!("c/{}", cluster.leader("S"));
    cluster.apply_input(&CRASH.set(leader, LOSE_DISK));
    assert_eq!(counts(&cluster), [(Published, 1), (Acknowledged, 1)]);
}

#[test]
fn a_message_is_done_twice_when_two_of_its_deliveries_are_acknowledged() {
    let (mut cluster, wire) = with_wire(r#""retention":"workqueue""#);
    cluster.client(APP).create_consumer("S", "c");
    cluster.wire(wire).exchange("PUB s.x _INBOX.1 1\r\na\r\n");
    cluster.apply_input(&LOSE_ACK.at("wire-0"));
    for _ in 0..2 {
        assert_eq!(counts(&cluster), [(Published, 1), (Acknowledged, 1)]);
        cluster.wire(wire).pull("S.c", 1, Span::secs(1), "_INBOX.1");
        cluster.run_for(Span::secs(1));
        let received = cluster.wire(wire).take_received();
        let reply = received.iter().find_map(|message| message.reply.clone());
        let reply = reply.unwrap_or_else(|| panic!("no delivery in {received:?}"));
        cluster.wire(wire).publish(&reply, None, "+ACK");
        cluster.run_for(Span::secs(40));
    }
    assert_eq!(
        counts(&cluster),
        [(Published, 1), (Acknowledged, 1), (DeliveredAgain, 1), (DoneTwice, 1)]
    );
    assert_eq!(cluster.world.results().peak(Measure::Backlog), Some(1.0));
}

#[test]
fn a_long_run_keeps_its_totals_and_peaks_but_not_every_message() {
    let (mut cluster, wire) = with_wire(r#""max_msgs":1"#);
    for _ in 0..21 {
        cluster.wire(wire).exchange(&"PUB s.x 1\r\na\r\n".repeat(1_000));
    }
    cluster.client(APP).publish(7);
    cluster.run_for(Span::secs(3_600));
    let results = cluster.world.results();
    assert_eq!(results.count(Published), 21_007);
    assert!(results.entries(Published).count() < 12_000);
    assert!(results.series(Measure::Latency, results.resolution()).len() <= 512);
    assert!(results.peak(Measure::Latency).is_some());
}

#[test]
fn puts_and_chunks_count_and_recording_changes_nothing() {
    for topology in [worlds::object_store(), worlds::whole_picture()] {
        let mut world = World::new(topology).unwrap();
        let mut plain = world.clone().without_results();
        let end = world.now() + Span::secs(5);
        world.run_until(end);
        plain.run_until(end);
        assert_eq!((world.digest(), world.position()), (plain.digest(), plain.position()));
        let results = world.results();
        assert!(results.entries(Acknowledged).any(|entry| entry.message.subject.contains(".C.")));
        assert!(Count::ALL.iter().all(|count| !count.is_trouble() || results.count(*count) == 0));
    }
}
