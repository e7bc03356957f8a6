//! Consumers with three replicas: what their clients receive when leaders crash, and the advisories.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::server::ConsumerNote;
use windtunnel_engine::world::ClusterId;

use crate::cluster::{Cluster, R3, Received, consumer_note};

/// Starts a cluster with a stream and its consumer `c`.
fn with_consumer(seed: u64, ack_wait: Span) -> Cluster {
    let mut cluster = Cluster::seeded(3, seed).stream("S", R3);
    let settings = format!(r#","name":"c","ack_wait":{}"#, ack_wait.as_nanos());
    cluster.client("app").create_consumer_with("S", "c", &settings);
    cluster
}

/// Returns a server other than the one that leads the consumer.
fn non_leader(cluster: &Cluster) -> &'static str {
    let leader = cluster.consumer_leader("S", "c").unwrap();
    if leader == "n1" { "n2" } else { "n1" }
}

#[test]
fn a_consumer_redelivers_what_was_not_acknowledged_when_its_leader_is_lost() {
    for seed in 0..10 {
        let mut cluster = with_consumer(seed, Span::secs(20));
        cluster.client("app").publish_to("s.x", 3, &[]);
        cluster.run_for(Span::secs(1));
        let server = non_leader(&cluster);
        let wire = cluster.connect(server);
        cluster.wire(wire).subscribe("in", None);
        cluster.wire(wire).subscribe("ok.*", None);
        cluster.run_for(Span::millis(100));
        let pull = |cluster: &mut Cluster, batch, expires| {
            cluster.wire(wire).pull("S.c", batch, expires, "in");
        };
        let received = |cluster: &mut Cluster| -> Vec<Received> {
            let all = cluster.wire(wire).take_received().into_iter();
            all.filter(|received| !received.subject.starts_with("ok.")).collect()
        };
        pull(&mut cluster, 3, Span::secs(5));
        cluster.run_for(Span::secs(1));
        let first = received(&mut cluster);
        let deliveries: Vec<_> = first.iter().map(Received::delivery).collect();
        assert_eq!(deliveries, [Some((1, 1)), Some((2, 1)), Some((3, 1))], "seed {seed}");
        cluster.wire(wire).answer(&first[0], "+ACK");
        cluster.run_for(Span::secs(1));
        assert_eq!(cluster.settled.count(), 1, "seed {seed}");
        // A request is waiting when the leader crashes. The next leader answers it.
        pull(&mut cluster, 5, Span::secs(60));
        cluster.run_for(Span::secs(1));
        let leader = cluster.consumer_leader("S", "c").unwrap();
        cluster.server(&leader).crash();
        cluster.run_for(Span::secs(15));
        assert_ne!(cluster.consumer_leader("S", "c").unwrap(), leader, "seed {seed}");
        let statuses: Vec<_> = received(&mut cluster).iter().map(|it| it.status).collect();
        assert_eq!(statuses, [Some(409)], "seed {seed}");
        pull(&mut cluster, 5, Span::secs(60));
        cluster.run_for(Span::secs(12));
        let again: Vec<_> = received(&mut cluster).iter().map(Received::delivery).collect();
        assert_eq!(again, [Some((2, 2)), Some((3, 2))], "seed {seed}");
        assert_redelivered_after_ack_wait(&cluster, &[2, 3]);
    }
}

/// Checks that in the trace every redelivery is caused by the end of that message's ack wait.
fn assert_redelivered_after_ack_wait(cluster: &Cluster, expected: &[u64]) {
    let trace = cluster.world.sim().trace();
    let mut seqs = Vec::new();
    for event in trace.iter() {
        let Some(ConsumerNote::Redelivered { delivery, .. }) = consumer_note(event) else {
            continue;
        };
        seqs.push(delivery.seq);
        let over = ConsumerNote::AckWaitOver { seq: delivery.seq };
        let found = trace.causes(event.id).any(|cause| consumer_note(cause) == Some(&over));
        assert!(found, "nothing says why sequence {} came again", delivery.seq);
    }
    assert_eq!(seqs, expected);
}

#[test]
fn an_unused_ephemeral_consumer_is_deleted_on_every_server() {
    let mut cluster = with_consumer(1, Span::secs(2));
    let body = r#"{"stream_name":"S","config":{"name":"e","ack_policy":"explicit",
        "inactive_threshold":3000000000,"num_replicas":3}}"#;
    cluster.client("app").api("CONSUMER.CREATE.S.e", body);
    assert_eq!(cluster.world.consumer(ClusterId(0), "S", "e").unwrap().replicas.len(), 3);
    cluster.run_for(Span::secs(2));
    assert!(cluster.world.consumer(ClusterId(0), "S", "e").is_some());
    cluster.run_for(Span::secs(3));
    assert!(cluster.world.consumer(ClusterId(0), "S", "e").is_none());
    assert!(cluster.world.consumer(ClusterId(0), "S", "c").is_some());
}

#[test]
fn consumer_elections_creations_and_deletions_send_advisories() {
    let mut cluster = with_consumer(2, Span::secs(2));
    let wire = cluster.connect(non_leader(&cluster));
    cluster.wire(wire).subscribe("$JS.EVENT.ADVISORY.CONSUMER.>", None);
    cluster.run_for(Span::millis(100));
    let advisories = |cluster: &mut Cluster| -> Vec<String> {
        let prefix = "$JS.EVENT.ADVISORY.CONSUMER.";
        let received = cluster.wire(wire).take_received();
        received.iter().map(|message| message.subject[prefix.len()..].to_owned()).collect()
    };
    let leader = cluster.consumer_leader("S", "c").unwrap();
    cluster.server(&leader).stop();
    cluster.run_for(Span::secs(10));
    assert_eq!(advisories(&mut cluster), ["LEADER_ELECTED.S.c"]);
    // A new consumer causes only CREATED: the election of its first leader has no advisory.
    let body = r#"{"stream_name":"S","config":{"name":"d","ack_policy":"none"}}"#;
    cluster.client("app").api("CONSUMER.CREATE.S.d", body);
    cluster.run_for(Span::millis(100));
    assert_eq!(advisories(&mut cluster), ["CREATED.S.d"]);
    cluster.client("app").api("STREAM.DELETE.S", "");
    cluster.run_for(Span::millis(100));
    let mut gone = advisories(&mut cluster);
    gone.sort();
    assert_eq!(gone, ["DELETED.S.c", "DELETED.S.d"]);
}
