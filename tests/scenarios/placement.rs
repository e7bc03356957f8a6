//! Streams and consumers in whole worlds that get more or fewer replicas, or leave a server. The recorded
//! cases in `tests/conformance/cases/cluster` cover the answers of the API.

use serde_json::Value;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::ClusterId;
use windtunnel_testing::check::has_converged;

use crate::cluster::{Cluster, HELLO, Wire};

/// The longest time until an answer: a new group needs that long to elect a leader.
const ANSWER_TIMEOUT: Span = Span::millis(100);
/// The connection that the tests use.
const WIRE: Wire = Wire::FIRST;

/// Starts a cluster of five, and a connection to its first server.
fn five_servers(seed: u64) -> Cluster {
    let mut cluster = Cluster::seeded(5, seed);
    assert_eq!(cluster.connect("n1"), WIRE);
    cluster.wire(WIRE).subscribe("in.*", None);
    cluster.run_for(Span::millis(100));
    cluster
}

/// Starts a cluster of five with a connection, and a stream with this number of replicas.
fn five_with_stream(seed: u64, replicas: usize) -> Cluster {
    let mut cluster = five_servers(seed);
    cluster.place_stream("CREATE", replicas, "");
    cluster.run_for(Span::secs(2));
    cluster
}

impl Cluster {
    /// Sends a request and returns the only answer, which must arrive soon.
    fn answer_to(&mut self, subject: &str, body: &str) -> Value {
        serde_json::from_str(&self.wire(WIRE).ask(subject, &[], body, ANSWER_TIMEOUT)).unwrap()
    }

    /// Pulls messages of a consumer, which are delivered to `in.<consumer>`.
    fn pull(&mut self, consumer: &str, body: &str) {
        let next = format!("$JS.API.CONSUMER.MSG.NEXT.S.{consumer}");
        self.wire(WIRE).publish(&next, Some(&format!("in.{consumer}")), body);
    }

    /// Creates or updates the stream `S`.
    fn place_stream(&mut self, verb: &str, replicas: usize, more: &str) -> Value {
        let config = r#""name":"S","subjects":["s.>"]"#;
        let body = format!(r#"{{{config},"num_replicas":{replicas}{more}}}"#);
        self.answer_to(&format!("$JS.API.STREAM.{verb}.S"), &body)
    }

    /// Creates or updates a consumer of the stream.
    fn place_consumer(&mut self, name: &str, more: &str) {
        let config = format!(r#""name":"{name}","durable_name":"{name}","ack_policy":"explicit""#);
        let body = format!(r#"{{"stream_name":"S","config":{{{config}{more}}}}}"#);
        self.answer_to(&format!("$JS.API.CONSUMER.CREATE.S.{name}"), &body);
        self.run_for(Span::millis(500));
    }

    /// Publishes messages, which must be acknowledged soon.
    fn publish(&mut self, count: u64) {
        for _ in 0..count {
            let ack = self.answer_to("s.x", "hello");
            assert!(ack["error"].is_null(), "{ack}");
        }
    }

    /// Asks a stream or consumer to leave a server, and waits until it may have done so.
    fn leave(&mut self, what: &str, peer: &str) {
        let answer = self.answer_to(&format!("$JS.API.{what}"), &format!(r#"{{"peer":"{peer}"}}"#));
        assert_eq!(answer["success"], true, "{answer}");
        self.run_for(Span::secs(10));
    }

    /// Returns the servers of a stream or consumer from its info, in order. No move may be under way.
    fn servers_of(&mut self, what: &str) -> Vec<String> {
        let info = self.answer_to(&format!("$JS.API.{what}"), "");
        let cluster = &info["cluster"];
        assert!(cluster["desired"].is_null(), "{cluster}");
        let replicas = cluster["replicas"].as_array().cloned().unwrap_or_default();
        assert!(replicas.iter().all(|peer| peer["current"] == true), "{cluster}");
        let names =
            replicas.iter().map(|peer| peer["name"].clone()).chain([cluster["leader"].clone()]);
        let mut names: Vec<String> = names.map(|n| n.as_str().unwrap().to_owned()).collect();
        names.sort();
        names
    }

    /// Asserts that the stream and its info have this many replicas, each with this many messages.
    fn assert_replicas(&mut self, replicas: usize, messages: u64) {
        assert_eq!(self.servers_of("STREAM.INFO.S").len(), replicas);
        assert_eq!(self.checked_replica_count(messages), replicas);
    }

    /// Returns the number of the stream's replicas, which must all have this many messages.
    fn checked_replica_count(&self, messages: u64) -> usize {
        has_converged(&self.world).unwrap();
        let view = self.world.stream(ClusterId(0), "S").unwrap();
        assert!(view.replicas.iter().all(|copy| copy.stream.state().messages == messages));
        view.replicas.len()
    }
}

#[test]
fn a_stream_grows_and_shrinks_with_all_it_has_and_its_consumers_follow() {
    let mut cluster = five_with_stream(1, 1);
    cluster.publish(40);
    cluster.place_consumer("follows", "");
    cluster.place_consumer("stays", r#","num_replicas":1"#);
    let alone = cluster.servers_of("STREAM.INFO.S");
    let mut messages = 40;
    for replicas in [3, 5, 3, 1, 5, 1] {
        cluster.place_stream("UPDATE", replicas, "");
        for _ in 0..5 {
            cluster.publish(1);
            messages += 1;
        }
        cluster.run_for(Span::secs(5));
        let home = cluster.servers_of("STREAM.INFO.S");
        assert_eq!(home.len(), replicas);
        assert!(home.contains(&alone[0]), "the leader stays");
        assert_eq!(cluster.checked_replica_count(messages), replicas);
        assert_eq!(cluster.servers_of("CONSUMER.INFO.S.follows"), home);
        assert_eq!(cluster.servers_of("CONSUMER.INFO.S.stays"), alone);
    }
}

#[test]
fn a_new_replica_count_replaces_one_that_is_still_being_applied() {
    let mut cluster = five_with_stream(3, 1);
    cluster.publish(10);
    let leader = cluster.leader("S");
    let answer = cluster.place_stream("UPDATE", 3, "");
    let placed = &answer["cluster"];
    assert_eq!(placed["replicas"][0]["name"], *leader);
    assert_eq!(placed["replicas"][0]["current"], true);
    assert_eq!(placed["desired"]["replicas"][0]["name"], *leader);
    assert!(placed["raft_group"].as_str().unwrap().starts_with("S-R3F-"), "{answer}");
    cluster.place_stream("UPDATE", 5, "");
    cluster.place_stream("UPDATE", 1, "");
    cluster.run_for(Span::secs(5));
    cluster.assert_replicas(1, 10);
    cluster.place_stream("UPDATE", 5, "");
    cluster.run_for(Span::millis(200));
    cluster.place_stream("UPDATE", 3, "");
    cluster.run_for(Span::secs(5));
    cluster.assert_replicas(3, 10);
}

#[test]
fn a_waiting_pull_survives_a_change_of_the_replica_count() {
    let mut cluster = five_with_stream(4, 1);
    cluster.place_consumer("c", "");
    cluster.pull("c", r#"{"batch":9,"expires":60000000000}"#);
    for replicas in [3, 1] {
        cluster.run_for(Span::millis(100));
        cluster.place_stream("UPDATE", replicas, "");
        cluster.run_for(Span::secs(5));
        cluster.wire(WIRE).publish("s.x", None, "hello");
        cluster.run_for(Span::millis(200));
        let received = cluster.wire(WIRE).take_received();
        assert_eq!(received.len(), 1, "{received:?}");
        assert_eq!(received[0].text, "hello");
    }
}

#[test]
fn a_consumer_has_its_own_number_of_replicas() {
    let mut cluster = five_with_stream(5, 3);
    cluster.publish(5);
    cluster.place_consumer("c", r#","num_replicas":1"#);
    let alone = cluster.servers_of("CONSUMER.INFO.S.c");
    cluster.place_consumer("c", r#","num_replicas":3"#);
    cluster.run_for(Span::secs(3));
    let stream = cluster.servers_of("STREAM.INFO.S");
    assert_eq!(cluster.servers_of("CONSUMER.INFO.S.c"), stream);
    cluster.place_consumer("c", r#","num_replicas":1"#);
    cluster.run_for(Span::secs(3));
    assert_eq!(cluster.servers_of("CONSUMER.INFO.S.c"), alone);
    cluster.place_consumer("c", r#","num_replicas":0"#);
    cluster.run_for(Span::secs(3));
    assert_eq!(cluster.servers_of("CONSUMER.INFO.S.c"), stream);
    // No consumer has more replicas than its stream.
    cluster.place_consumer("c", r#","num_replicas":3"#);
    cluster.place_stream("UPDATE", 1, "");
    cluster.run_for(Span::secs(5));
    let info = cluster.answer_to("$JS.API.CONSUMER.INFO.S.c", "");
    assert_eq!(info["config"]["num_replicas"], 1);
    has_converged(&cluster.world).unwrap();
}

#[test]
fn more_replicas_than_servers_are_refused_and_a_server_that_is_down_may_be_one() {
    let mut cluster = five_with_stream(6, 1);
    cluster.publish(7);
    let answer = cluster.place_stream("UPDATE", 6, "");
    assert_eq!(answer["error"]["description"], "maximum replicas is 5");
    let leader = cluster.leader("S");
    let down = ["n5", "n4"].into_iter().find(|name| *name != leader).unwrap();
    cluster.server(down).stop();
    cluster.run_for(Span::secs(10));
    cluster.place_stream("UPDATE", 5, "");
    cluster.run_for(Span::secs(10));
    let info = cluster.answer_to("$JS.API.STREAM.INFO.S", "");
    assert!(info["cluster"]["desired"].is_null(), "{info}");
    assert_eq!(info["cluster"]["replicas"].as_array().unwrap().len(), 4);
    cluster.server(down).restart();
    cluster.run_for(Span::secs(20));
    cluster.assert_replicas(5, 7);
}

#[test]
fn a_stream_leaves_a_server() {
    let mut cluster = five_with_stream(7, 3);
    cluster.publish(12);
    cluster.place_consumer("c", "");
    let peers = cluster.servers_of("STREAM.INFO.S");
    let leader = cluster.leader("S");
    let remove = "STREAM.PEER.REMOVE.S";
    // A follower, then the leader, then a server that is down.
    let follower = peers.iter().find(|name| **name != leader).unwrap();
    cluster.leave(remove, follower);
    let home = cluster.servers_of("STREAM.INFO.S");
    assert!(home.len() == 3 && !home.contains(follower) && home.contains(&leader), "{home:?}");
    cluster.leave(remove, &leader);
    let home = cluster.servers_of("STREAM.INFO.S");
    assert!(home.len() == 3 && !home.contains(&leader), "{home:?}");
    cluster.assert_replicas(3, 12);
    assert_eq!(cluster.servers_of("CONSUMER.INFO.S.c"), home);
    let down = home.iter().find(|name| **name != cluster.leader("S") && **name != "n1").unwrap();
    cluster.server(down).crash();
    cluster.run_for(Span::secs(20));
    cluster.leave(remove, down);
    let home = cluster.servers_of("STREAM.INFO.S");
    assert!(home.len() == 3 && !home.contains(down), "{home:?}");
    // The removed server drops its replica when it restarts.
    cluster.server(down).restart();
    cluster.run_for(Span::secs(20));
    assert_eq!(cluster.checked_replica_count(12), 3);
}

#[test]
fn a_stream_removed_from_its_only_server_starts_again_empty() {
    let mut cluster = five_with_stream(8, 1);
    cluster.publish(3);
    cluster.place_consumer("c", "");
    let leader = cluster.leader("S");
    cluster.leave("STREAM.PEER.REMOVE.S", &leader);
    let home = cluster.servers_of("STREAM.INFO.S");
    assert!(home.len() == 1 && home[0] != leader);
    assert_eq!(cluster.checked_replica_count(0), 1);
    assert_eq!(cluster.servers_of("CONSUMER.INFO.S.c"), home);
    assert_eq!(
        cluster.world.servers().filter(|(.., server)| server.stream("S").is_some()).count(),
        1
    );
}

#[test]
fn a_stream_in_memory_outlives_its_first_server_once_it_has_others() {
    let mut cluster = five_servers(9);
    let memory = r#","storage":"memory""#;
    cluster.place_stream("CREATE", 1, memory);
    cluster.publish(20);
    cluster.place_consumer("c", "");
    cluster.place_stream("UPDATE", 3, memory);
    cluster.run_for(Span::secs(5));
    let first = cluster.leader("S");
    for _ in 0..2 {
        // A server that restarts knows only the names of the members, and gets everything from the others.
        let process = cluster.leader("S");
        cluster.server(&process).crash();
        cluster.run_for(Span::secs(20));
        cluster.server(&process).restart();
        cluster.run_for(Span::secs(20));
        assert_eq!(cluster.checked_replica_count(20), 3);
    }
    assert_ne!(cluster.leader("S"), first);
    cluster.wire(WIRE).reconnect();
    cluster.wire(WIRE).send_raw(HELLO);
    cluster.place_stream("UPDATE", 1, memory);
    cluster.run_for(Span::secs(5));
    cluster.assert_replicas(1, 20);
}

#[test]
fn a_consumer_takes_its_state_along_from_a_server_that_its_stream_leaves() {
    let mut cluster = five_with_stream(10, 3);
    cluster.publish(9);
    let names: Vec<String> = (1..=6).map(|n| format!("c{n}")).collect();
    for name in &names {
        cluster.place_consumer(name, r#","num_replicas":1"#);
        cluster.pull(name, r#"{"batch":4}"#);
        cluster.run_for(Span::millis(100));
    }
    let homes: Vec<_> =
        names.iter().map(|n| cluster.servers_of(&format!("CONSUMER.INFO.S.{n}"))).collect();
    let leader = vec![cluster.leader("S")];
    assert!(homes.iter().any(|home| *home != leader), "{homes:?}");
    cluster.place_stream("UPDATE", 1, "");
    cluster.run_for(Span::secs(8));
    for name in &names {
        let what = format!("CONSUMER.INFO.S.{name}");
        assert_eq!(cluster.servers_of(&what), leader);
        let info = cluster.answer_to(&format!("$JS.API.{what}"), "");
        let progress = (&info["delivered"]["stream_seq"], &info["num_ack_pending"]);
        assert_eq!(progress, (&4.into(), &4.into()), "{info}");
    }
    has_converged(&cluster.world).unwrap();
}

#[test]
fn a_stream_and_a_consumer_move_from_a_server_with_all_they_have() {
    let mut cluster = five_with_stream(11, 1);
    cluster.publish(6);
    let leader = cluster.leader("S");
    cluster.leave("STREAM.PEER.EVACUATE.S", &leader);
    let home = cluster.servers_of("STREAM.INFO.S");
    assert!(home.len() == 1 && home[0] != leader, "{home:?}");
    assert_eq!(cluster.checked_replica_count(6), 1);

    cluster.place_stream("UPDATE", 3, "");
    cluster.run_for(Span::secs(8));
    cluster.place_consumer("c", r#","num_replicas":1"#);
    cluster.pull("c", r#"{"batch":4}"#);
    cluster.run_for(Span::millis(100));
    let before = cluster.servers_of("CONSUMER.INFO.S.c");
    let progress = |cluster: &mut Cluster| {
        let info = cluster.answer_to("$JS.API.CONSUMER.INFO.S.c", "");
        (info["delivered"]["stream_seq"].clone(), info["num_ack_pending"].clone())
    };
    cluster.leave("CONSUMER.PEER.EVACUATE.S.c", &before[0]);
    let after = cluster.servers_of("CONSUMER.INFO.S.c");
    assert!(after.len() == 1 && after != before, "{before:?} {after:?}");
    assert_eq!(progress(&mut cluster), (4.into(), 4.into()));
    // PEER.REMOVE takes effect at once, so the consumer starts over.
    cluster.leave("CONSUMER.PEER.REMOVE.S.c", &after[0]);
    let again = cluster.servers_of("CONSUMER.INFO.S.c");
    assert!(again.len() == 1 && again != after, "{after:?} {again:?}");
    assert_eq!(progress(&mut cluster).0, 0);
    has_converged(&cluster.world).unwrap();
}

#[test]
fn a_new_stream_needs_a_majority_of_its_servers_to_be_up() {
    let mut cluster = five_servers(4);
    for server in ["n2", "n3", "n4", "n5"] {
        cluster.server(server).stop();
    }
    cluster.run_for(Span::secs(1));
    // The answer of a real cluster of three, after two of its servers were shut down.
    for replicas in [2, 3] {
        let error = cluster.place_stream("CREATE", replicas, "")["error"].clone();
        assert_eq!(error["err_code"], 10005);
        assert_eq!(error["description"], "no suitable peers for placement, peer offline");
    }
}
