//! Messages that arrive in the same instant: readers get what the limits have kept, and the rest is counted.

use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::server::{self, ConsumerNote, Timer};
use windtunnel_engine::world::results::{Count, Miss};
use windtunnel_engine::world::{ClusterId, MessageStatus, NodeTimer, Note, StreamReader};

use crate::cluster::{APP, Cluster, Wire, consumer_note, store};

/// Returns three servers with a stream `S` that keeps two messages, and a connection that subscribes to `in`.
fn with_stream(replicas: usize) -> (Cluster, Wire) {
    let config = format!(r#""num_replicas":{replicas},"max_msgs":2,"allow_atomic":true"#);
    let mut cluster = Cluster::with_servers(3).stream("S", &config);
    let wire = cluster.connect("n1");
    cluster.wire(wire).exchange("SUB in 1\r\n");
    (cluster, wire)
}

/// Adds the consumer `c`, which pushes to `in`.
fn add_push_consumer(cluster: &mut Cluster) {
    cluster.client(APP).create_consumer_with("S", "c", r#","deliver_subject":"in""#);
    cluster.run_for(Span::secs(1));
}

fn send_burst(cluster: &mut Cluster, wire: Wire, subject: &str, messages: usize) {
    cluster.wire(wire).exchange(&format!("PUB {subject} 1\r\na\r\n").repeat(messages));
}

/// Returns the stream sequences of the deliveries since the last call.
fn delivered(cluster: &mut Cluster, wire: Wire) -> Vec<u64> {
    let received = cluster.wire(wire).take_received();
    received.iter().filter_map(|it| Some(it.delivery()?.0)).collect()
}

/// Returns the sequences of a stream that a reader has missed, because they were removed.
fn missed(cluster: &Cluster, stream: &str, reader: StreamReader<'_>) -> Vec<u64> {
    let world = &cluster.world;
    let key = world.stream(ClusterId(0), stream).unwrap().key();
    let statuses = world.statuses();
    let missed = world.placements(&key).filter(|placement| {
        statuses.status((*placement).into(), reader) == MessageStatus::Missed(Miss::Removed)
    });
    let mut seqs: Vec<u64> = missed.map(|it| it.id.seq).collect();
    seqs.sort_unstable();
    seqs
}

#[test]
fn a_subscriber_and_a_waiting_pull_get_only_what_the_limit_keeps() {
    for (replicas, is_push) in [(1, true), (1, false), (3, true), (3, false)] {
        let (mut cluster, wire) = with_stream(replicas);
        if is_push {
            add_push_consumer(&mut cluster);
        } else {
            cluster.client(APP).create_consumer("S", "c");
            cluster.run_for(Span::secs(1));
            cluster.wire(wire).pull("S.c", 10, Span::secs(20), "in");
            cluster.run_for(Span::secs(1));
        }
        send_burst(&mut cluster, wire, "s.x", 5);
        assert_eq!(delivered(&mut cluster, wire), [4, 5], "R{replicas}, push: {is_push}");
        assert_eq!(cluster.world.results().count(Count::RemovedUnread), 3);
        let consumer = cluster.world.consumer(ClusterId(0), "S", "c").unwrap();
        assert_eq!(missed(&cluster, "S", StreamReader::Consumer(&consumer)), [1, 2, 3]);
    }
}

#[test]
fn an_atomic_batch_is_a_burst_whose_messages_count_as_pending() {
    for replicas in [1, 3] {
        let (mut cluster, wire) = with_stream(replicas);
        add_push_consumer(&mut cluster);
        for (number, commit) in [("1", None), ("2", None), ("3", Some(("Nats-Batch-Commit", "1")))]
        {
            let mut headers = vec![("Nats-Batch-Id", "b"), ("Nats-Batch-Sequence", number)];
            headers.extend(commit);
            cluster.wire(wire).publish_with("s.x", None, &headers, "a");
            cluster.run_for(Span::secs(1));
        }
        let received = cluster.wire(wire).take_received();
        let found: Vec<_> = received
            .iter()
            .map(|it| (it.delivery().unwrap().0, it.reply.as_ref().unwrap().rsplit('.').next()))
            .collect();
        assert_eq!(found, [(2, Some("1")), (3, Some("0"))]);
        assert_eq!(cluster.world.results().count(Count::RemovedUnread), 1);
    }
}

#[test]
fn a_burst_also_ends_if_its_last_message_is_rejected() {
    let (mut cluster, wire) = with_stream(1);
    add_push_consumer(&mut cluster);
    cluster.wire(wire).publish("s.x", None, "a");
    cluster.wire(wire).publish_with("s.x", None, &[("Nats-Expected-Stream", "OTHER")], "b");
    cluster.run_for(Span::millis(10));
    assert_eq!(delivered(&mut cluster, wire), [1]);
}

#[test]
fn the_messages_that_wait_for_a_paused_server_are_a_burst_after_the_first() {
    let (mut cluster, wire) = with_stream(1);
    add_push_consumer(&mut cluster);
    let leader = cluster.leader("S");
    cluster.enter(&format!("fault pause {leader}"));
    send_burst(&mut cluster, wire, "s.x", 5);
    cluster.heal();
    cluster.run_for(Span::secs(1));
    assert_eq!(delivered(&mut cluster, wire), [1, 4, 5]);
}

#[test]
fn a_mirror_misses_what_a_burst_removes_and_goes_on() {
    for (replicas, subject, origin) in [(1, "s.x", "S"), (3, "s.x", "S"), (3, "$KV.b.k", "KV_b")] {
        let (mut cluster, wire) = with_stream(replicas);
        cluster.enter("app> nats kv add b --history 2 --replicas 3");
        cluster
            .client(APP)
            .create_stream(&format!(r#"{{"name":"M","mirror":{{"name":"{origin}"}}}}"#));
        cluster.run_for(Span::secs(2));
        send_burst(&mut cluster, wire, subject, 5);
        send_burst(&mut cluster, wire, subject, 1);
        let copied = store(&cluster.world, ClusterId(0), "M").iter_from(0).map(|it| it.seq);
        assert_eq!(copied.collect::<Vec<_>>(), [4, 5, 6], "{origin}, R{replicas}");
        let results = cluster.world.results();
        assert_eq!([Count::Missed, Count::RemovedUnread].map(|it| results.count(it)), [3, 0]);
        let stream = &cluster.world.stream(ClusterId(0), "M").unwrap();
        let source = stream.config().unwrap().mirror.as_ref().unwrap();
        assert_eq!(missed(&cluster, origin, StreamReader::Copy { stream, source }), [1, 2, 3]);
    }
}

#[test]
fn a_watcher_on_any_replica_misses_revisions_which_count_only_while_it_listens() {
    let mut cluster = Cluster::with_servers(3);
    cluster.enter("app> nats kv add b --replicas 3");
    let mut hosts = Vec::new();
    let wire = cluster.connect("n1");
    for round in 0..12 {
        let sid = cluster.wire(wire).subscribe(&format!("in{round}"), None);
        let config = format!(
            r#"{{"stream_name":"KV_b","config":{{"name":"w{round}","deliver_subject":"in{round}",
            "deliver_policy":"new","ack_policy":"none","num_replicas":1,"mem_storage":true}}}}"#
        );
        cluster.client(APP).api(&format!("CONSUMER.CREATE.KV_b.w{round}"), &config);
        cluster.run_for(Span::secs(1));
        hosts.extend(cluster.consumer_leader("KV_b", &format!("w{round}")));
        send_burst(&mut cluster, wire, "$KV.b.k", 3);
        assert_eq!(delivered(&mut cluster, wire), [6 * round + 3]);
        cluster.wire(wire).unsubscribe(sid);
        cluster.run_for(Span::secs(1));
        send_burst(&mut cluster, wire, "$KV.b.k", 3);
        assert_eq!(cluster.world.results().count(Count::RemovedUnread), 2 * (round + 1));
    }
    hosts.sort();
    hosts.dedup();
    assert_eq!(hosts.len(), 3);
}

#[test]
fn a_message_that_a_follower_still_delivers_is_not_unread() {
    let (mut cluster, wire) = with_stream(3);
    add_push_consumer(&mut cluster);
    let leader = cluster.leader("S");
    let follower = cluster.followers("S").remove(0);
    let placement = format!(r#"{{"placement":{{"preferred":"{}"}}}}"#, short(&follower));
    cluster.client(APP).api("CONSUMER.LEADER.STEPDOWN.S.c", &placement);
    cluster.run_for(Span::secs(2));
    assert_eq!(cluster.consumer_leader("S", "c").as_ref(), Some(&follower));
    cluster.enter(&format!("link {} {} --latency 500ms", short(&leader), short(&follower)));
    let publisher = cluster.connect(&leader);
    for _ in 0..3 {
        cluster.wire(publisher).publish("s.x", None, "a");
        cluster.run_for(Span::millis(10));
    }
    assert_eq!(cluster.world.results().count(Count::RemovedUnread), 1);
    cluster.run_for(Span::secs(3));
    assert_eq!(delivered(&mut cluster, wire), [1, 2, 3]);
    assert_eq!(cluster.world.results().count(Count::RemovedUnread), 0);
}

fn short(server: &str) -> &str {
    server.rsplit('/').next().unwrap()
}

#[test]
fn lone_messages_are_delivered_in_the_step_that_stores_them() {
    for replicas in [1, 3] {
        let (mut cluster, wire) = with_stream(replicas);
        add_push_consumer(&mut cluster);
        let ticks = |cluster: &Cluster| {
            cluster.count_events(|it| {
                matches!(
                    it,
                    EventKind::Timer(NodeTimer::Server(Timer::Consumer(..) | Timer::Burst(_)))
                )
            })
        };
        let before = ticks(&cluster);
        for _ in 0..5 {
            // Other traffic of the same instant makes no burst.
            cluster.wire(wire).send_raw("PUB s.x 1\r\na\r\nPUB other 1\r\na\r\nPING\r\n");
            cluster.run_for(Span::micros(100));
        }
        cluster.run_for(Span::secs(1));
        assert_eq!(delivered(&mut cluster, wire), [1, 2, 3, 4, 5]);
        assert_eq!(ticks(&cluster), before);
    }
}

#[test]
fn each_delivery_after_a_burst_is_caused_by_the_storing_of_its_message() {
    for replicas in [1, 3] {
        let mut cluster =
            Cluster::with_servers(3).stream("S", &format!(r#""num_replicas":{replicas}"#));
        let wire = cluster.connect("n1");
        cluster.wire(wire).exchange("SUB in 1\r\n");
        add_push_consumer(&mut cluster);
        // More than one step delivers.
        send_burst(&mut cluster, wire, "s.x", 120);
        assert_eq!(delivered(&mut cluster, wire), Vec::from_iter(1..=120));
        let trace = cluster.world.sim().trace();
        for event in trace.iter() {
            let Some(ConsumerNote::Delivered(delivery)) = consumer_note(event) else { continue };
            let stored = trace.causes(event.id).find_map(|cause| match &cause.kind {
                EventKind::Note(Note::Server(server::Note::Stored { seq, .. })) => Some(*seq),
                _ => None,
            });
            assert_eq!(stored, Some(delivery.seq), "R{replicas}");
        }
    }
}
