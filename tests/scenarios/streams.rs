//! Replicated streams in whole worlds: the answers to publishers, and the contents of the replicas.

use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::world::ClusterId;

use crate::cluster::{Cluster, R3, Wire};

/// The connection with which the tests publish and subscribe.
const WIRE: Wire = Wire::FIRST;

/// Starts a cluster with a replicated stream with this configuration, and a connection to its first server.
fn with_stream(seed: u64, more: &str) -> Cluster {
    connected(Cluster::seeded(3, seed).stream("S", &format!("{R3}{more}")))
}

fn connected(mut cluster: Cluster) -> Cluster {
    assert_eq!(cluster.connect("n1"), WIRE);
    for subject in ["re.*", "$JS.EVENT.>"] {
        cluster.wire(WIRE).subscribe(subject, None);
    }
    cluster.run_for(Span::millis(100));
    cluster
}

impl Cluster {
    /// Publishes over the connection, without waiting.
    fn send(&mut self, reply: &str, subject: &str, headers: &[(&str, &str)], text: &str) {
        self.wire(WIRE).publish_with(subject, Some(reply), headers, text);
    }

    /// Publishes over the connection, and returns the only answer.
    fn ask(&mut self, subject: &str, headers: &[(&str, &str)], text: &str) -> String {
        self.wire(WIRE).ask(subject, headers, text, Span::secs(1))
    }

    fn step_down(&mut self) {
        self.send("re.0", "$JS.API.STREAM.LEADER.STEPDOWN.S", &[], "");
    }

    /// Returns sequence and subject of all messages, which must be equal in all running replicas.
    fn content(&self) -> Vec<(u64, String)> {
        let view = self.world.stream(ClusterId(0), "S").unwrap();
        let up = view.replicas.iter().filter(|replica| replica.state == ProcState::Up);
        let all: Vec<Vec<(u64, String)>> = up
            .map(|replica| {
                let store = replica.stream.store();
                store.iter_from(0).map(|m| (m.seq, m.subject.to_string())).collect()
            })
            .collect();
        assert!(all.windows(2).all(|pair| pair[0] == pair[1]), "{all:?}");
        all[0].clone()
    }

    fn seqs(&self) -> Vec<u64> {
        self.content().into_iter().map(|(seq, _)| seq).collect()
    }
}

#[test]
fn expected_sequences_include_messages_that_are_not_stored_yet() {
    let mut cluster = with_stream(1, "");
    let expect = "Nats-Expected-Last-Sequence";
    let on_subject = "Nats-Expected-Last-Subject-Sequence";
    cluster.send("re.1", "s.a", &[(expect, "0"), ("Nats-Msg-Id", "x")], "1");
    cluster.send("re.2", "s.a", &[(expect, "1")], "2");
    cluster.send("re.3", "s.a", &[(on_subject, "2")], "too early to tell");
    cluster.send("re.4", "s.b", &[("Nats-Msg-Id", "x")], "not stored yet");
    cluster.send("re.5", "s.b", &[(expect, "1")], "two are on their way");
    cluster.run_for(Span::secs(1));
    let received = cluster.wire(WIRE).take_received().into_iter();
    let mut answers: Vec<String> = received
        .filter(|received| received.subject.starts_with("re."))
        .map(|received| format!("{} {}", received.subject, received.text))
        .collect();
    answers.sort();
    let expected = ["\"seq\":1}", "\"seq\":2}", "10164", "10158", "10071"];
    assert_eq!(answers.len(), expected.len());
    for (answer, part) in answers.iter().zip(expected) {
        assert!(answer.contains(part), "{answers:?}");
    }
    assert_eq!(cluster.seqs(), [1, 2]);
    let again = cluster.ask("s.b", &[("Nats-Msg-Id", "x"), (expect, "9")], "");
    assert_eq!(again, r#"{"stream":"S","seq":1,"duplicate": true}"#);
}

#[test]
fn a_batch_is_stored_on_all_copies_or_on_none() {
    let mut cluster = with_stream(2, r#","allow_atomic":true"#);
    let batch_headers = |n| [("Nats-Batch-Id", "b"), ("Nats-Batch-Sequence", n)];
    let commit_headers = |n| [batch_headers(n)[0], batch_headers(n)[1], ("Nats-Batch-Commit", "1")];
    assert_eq!(cluster.ask("s.a", &batch_headers("1"), "1"), "");
    assert_eq!(cluster.ask("s.b", &batch_headers("2"), "2"), "");
    assert_eq!(cluster.seqs(), [0; 0]);
    let stored = r#"{"stream":"S","seq":3,"batch":"b","count":3}"#;
    assert_eq!(cluster.ask("s.c", &commit_headers("3"), "3"), stored);
    assert_eq!(cluster.seqs(), [1, 2, 3]);
    // Messages that wait at a leader are lost with it.
    assert_eq!(cluster.ask("s.a", &batch_headers("1"), "1"), "");
    let leader = cluster.leader("S");
    cluster.step_down();
    cluster.run_for(Span::secs(10));
    assert_ne!(cluster.leader("S"), leader);
    cluster.wire(WIRE).take_received();
    let answer = cluster.ask("s.a", &commit_headers("2"), "2");
    assert!(answer.contains("10176"), "{answer}");
    // A batch ends after a silence.
    assert_eq!(cluster.ask("s.a", &batch_headers("1"), "1"), "");
    cluster.run_for(Span::secs(11));
    let messages = cluster.wire(WIRE).take_received();
    let advisory = "$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S";
    assert!(
        messages.iter().any(|it| it.subject == advisory && it.text.contains("timeout")),
        "{messages:?}"
    );
    assert_eq!(cluster.seqs(), [1, 2, 3]);
}

#[test]
fn a_fast_batch_is_acknowledged_when_a_majority_has_it() {
    let mut cluster = with_stream(3, r#","allow_batched":true"#);
    for (n, operation) in [(1, 0), (2, 1), (3, 1), (4, 2)] {
        let reply = format!("re.b.2.ok.{n}.{operation}.$FI");
        cluster.send(&reply, "s.a", &[], "");
    }
    cluster.wire(WIRE).subscribe("re.>", None);
    cluster.run_for(Span::secs(1));
    cluster.wire(WIRE).take_received();
    for (n, operation) in [(1, 0), (2, 1), (3, 1), (4, 2)] {
        let reply = format!("re.c.2.ok.{n}.{operation}.$FI");
        cluster.send(&reply, "s.a", &[], "");
    }
    cluster.run_for(Span::secs(1));
    let messages = cluster.wire(WIRE).take_received();
    let messages: Vec<&str> = messages.iter().map(|received| &*received.text).collect();
    let expected = [
        r#"{"type":"ack","seq":0,"msgs":2}"#,
        r#"{"type":"ack","seq":2,"msgs":2}"#,
        r#"{"stream":"S","seq":8,"batch":"c","count":4}"#,
    ];
    assert_eq!(messages, expected);
    assert_eq!(cluster.seqs(), [1, 2, 3, 4, 5, 6, 7, 8]);
}

#[test]
fn with_delete_markers_only_the_leader_expires_messages() {
    let mut cluster =
        with_stream(4, r#","max_age":2000000000,"subject_delete_marker_ttl":60000000000"#);
    for subject in ["s.a", "s.a", "s.b"] {
        cluster.ask(subject, &[], "x");
    }
    // A leader crashes before it can store the markers; the next one does.
    let leader = cluster.leader("S");
    if leader == "n1" {
        cluster.step_down();
        cluster.run_for(Span::secs(1));
    } else {
        cluster.server(&leader).crash();
    }
    cluster.run_for(Span::secs(10));
    let state = cluster.content();
    let markers: Vec<&str> = state.iter().map(|(_, subject)| &**subject).collect();
    // Later the markers expire as well, and leave nothing.
    assert!(markers.is_empty() || markers == ["s.a", "s.b"], "{state:?}");
    assert_eq!(cluster.state("S").2, 5);
}

#[test]
fn elections_and_api_requests_send_advisories() {
    let mut cluster = connected(Cluster::seeded(3, 5));
    cluster.send("re.1", "$JS.API.STREAM.CREATE.S", &[], r#"{"name":"S","num_replicas":3}"#);
    cluster.run_for(Span::secs(5));
    let messages = cluster.wire(WIRE).take_received();
    let kinds: Vec<&str> = messages
        .iter()
        .map(|it| it.subject.strip_prefix("$JS.EVENT.ADVISORY.").unwrap_or("answer"))
        .collect();
    assert_eq!(kinds, ["STREAM.LEADER_ELECTED.S", "STREAM.CREATED.S", "answer", "API"]);
    let elected: serde_json::Value = serde_json::from_str(&messages[0].text).unwrap();
    assert_eq!(elected["replicas"].as_array().unwrap().len(), 3);
    let audit: serde_json::Value = serde_json::from_str(&messages[3].text).unwrap();
    assert_eq!(audit["type"], "io.nats.jetstream.advisory.v1.api_audit");
    assert_eq!(audit["subject"], "$JS.API.STREAM.CREATE.S");
    assert_eq!(audit["client"]["server"], "n1");
    assert_eq!(audit["request"], r#"{"name":"S","num_replicas":3}"#);
    assert_eq!(audit["response"], *messages[2].text);
    // Without a majority, the stream loses its leader.
    let leader = cluster.leader("S");
    for name in ["n2", "n3"] {
        cluster.server(name).crash();
    }
    cluster.run_for(Span::secs(40));
    let lost = "$JS.EVENT.ADVISORY.STREAM.QUORUM_LOST.S";
    let messages = cluster.wire(WIRE).take_received();
    assert!(messages.iter().any(|it| it.subject == lost), "led by {leader}: {messages:?}");
}
