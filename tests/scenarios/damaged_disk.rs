//! Damaged disks. The expected results were measured: nats-server 2.15.1 gave them when bits of its `.blk`
//! files were flipped.

use crate::cluster::{Cluster, R3};
use serde_json::Value;
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::server::Note;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{CORRUPT_LOG, CORRUPT_MESSAGE};

impl Cluster {
    /// Returns the sequences up to `last` that the leader of `S` does not find.
    fn unreadable(&mut self, last: u64) -> Vec<u64> {
        let mut is_not_found = |seq: &u64| {
            let answer = self.client("app").api("STREAM.MSG.GET.S", &format!(r#"{{"seq":{seq}}}"#));
            answer["error"]["err_code"] == 10037
        };
        (1..=last).filter(|seq| is_not_found(seq)).collect()
    }

    /// Delivers the next messages of a consumer of `S` and acknowledges them. Returns the same numbers as
    /// [`Self::delivered`].
    fn consume(&mut self, consumer: &str, batch: u32) -> (u64, u64, u64) {
        let to = format!(r#""stream":"S","consumer":"{consumer}","batch":{batch},"no_wait":true"#);
        let call = format!(r#"{{"call":"next",{to},"answer":{{"answer":"ack"}}}}"#);
        let next: Call = serde_json::from_str(&call).unwrap();
        self.client("app").call(next);
        self.run_for(Span::secs(1));
        self.delivered(consumer)
    }

    /// Returns the consumer and stream sequences of a consumer's last delivery, and its number of pending
    /// messages.
    fn delivered(&mut self, consumer: &str) -> (u64, u64, u64) {
        let info = self.client("app").api(&format!("CONSUMER.INFO.S.{consumer}"), "");
        let number = |value: &Value| value.as_u64().unwrap();
        let last = &info["delivered"];
        (number(&last["consumer_seq"]), number(&last["stream_seq"]), number(&info["num_pending"]))
    }

    fn crash_and_restart(&mut self, server: &str) {
        self.server(server).crash();
        self.server(server).restart();
        self.run_for(Span::secs(10));
    }

    fn make_leader(&mut self, server: &str) {
        let body = format!(r#"{{"placement":{{"preferred":"{server}"}}}}"#);
        self.client("app").api("STREAM.LEADER.STEPDOWN.S", &body);
        self.run_for(Span::secs(5));
        assert_eq!(self.leader("S"), server);
    }

    /// Counts the notes that say that the six messages from sequence 5 on were dropped.
    fn count_drop_notes(&self) -> usize {
        self.count_notes(|note| matches!(note, Note::MessagesDropped { seq: 5, count: 6, .. }))
    }
}

#[test]
fn a_damaged_message_cannot_be_read_until_it_is_healed() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(10);
    cluster.apply_input(&CORRUPT_MESSAGE.at("c/n1"));
    assert_eq!(cluster.faults(), ["a stored message of S is damaged on c/n1"]);
    assert_eq!(cluster.unreadable(10), [5]);
    cluster.heal();
    assert_eq!(cluster.unreadable(10), [0; 0]);
    assert!(cluster.faults().is_empty());
}

#[test]
fn after_a_crash_a_stream_without_replicas_ends_before_the_damaged_message() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(10);
    cluster.client("app").create_consumer("S", "c");
    assert_eq!(cluster.consume("c", 7), (7, 7, 3));
    cluster.apply_input(&CORRUPT_MESSAGE.at("c/n1"));
    cluster.crash_and_restart("n1");
    assert_eq!(cluster.state("S"), (4, 1, 4));
    assert_eq!(cluster.count_drop_notes(), 1);
    let info = cluster.client("app").stream_info("S");
    assert!(info["state"]["lost"]["bytes"].as_u64() > Some(0), "{info}");
    assert_eq!(cluster.delivered("c"), (7, 4, 0));
    cluster.client("app").publish(1);
    assert_eq!(cluster.last_seqs("S"), [5], "the sequences are assigned again");
    assert_eq!(cluster.consume("c", 1), (8, 5, 0));
    cluster.crash_and_restart("n1");
    let info = cluster.client("app").stream_info("S");
    assert_eq!((&info["state"]["lost"], cluster.count_drop_notes()), (&Value::Null, 1));
}

/// The index is also written every two minutes.
#[test]
fn a_crash_loses_nothing_if_nothing_was_stored_since_the_index_was_written() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    cluster.client("app").publish(10);
    cluster.run_for(Span::secs(125));
    cluster.apply_input(&CORRUPT_MESSAGE.at("c/n1"));
    cluster.crash_and_restart("n1");
    assert_eq!((cluster.state("S"), cluster.unreadable(10)), ((10, 1, 10), vec![5]));
    cluster.client("app").publish(1);
    cluster.crash_and_restart("n1");
    assert_eq!(cluster.state("S"), (4, 1, 10), "the index knows the last sequence");
    cluster.client("app").publish(1);
    assert_eq!(cluster.state("S"), (5, 1, 11));
}

#[test]
fn a_replica_gets_the_dropped_messages_again() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    cluster.client("app").publish(10);
    let leader = cluster.leader("S");
    let follower = cluster.followers("S").remove(0);
    cluster.apply_input(&CORRUPT_MESSAGE.for_stream(format!("c/{follower}"), Some("S".to_owned())));
    assert_eq!(cluster.unreadable(10), [0; 0], "the leader has all");
    cluster.make_leader(&follower);
    assert_eq!(cluster.unreadable(10), [5], "no replica replaces what the leader cannot read");
    cluster.make_leader(&leader);
    cluster.crash_and_restart(&follower);
    assert_eq!((cluster.last_seqs("S"), cluster.count_drop_notes()), (vec![10; 3], 1));
    cluster.make_leader(&follower);
    assert_eq!(cluster.unreadable(10), [0; 0]);
    assert!(cluster.faults().is_empty());
}

#[test]
fn a_log_that_is_cut_short_is_completed_and_nothing_is_stored_twice() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    cluster.client("app").publish(10);
    let follower = cluster.followers("S").remove(0);
    cluster.apply_input(&CORRUPT_LOG.at(format!("c/{follower}")));
    assert_eq!(cluster.faults(), [format!("the log of S is damaged on c/{follower}")]);
    cluster.crash_and_restart(&follower);
    assert_eq!(cluster.count_notes(|note| matches!(note, Note::EntriesDropped { .. })), 1);
    assert_eq!(cluster.last_seqs("S"), [10; 3]);
    cluster.make_leader(&follower);
    cluster.client("app").publish(2);
    cluster.run_for(Span::secs(2));
    assert_eq!(cluster.last_seqs("S"), [12; 3]);
}

/// A majority elects a leader without the entries that were committed, but both still have the messages.
#[test]
fn a_majority_with_damaged_logs_keeps_its_messages() {
    let mut cluster = Cluster::seeded(3, 3).stream("S", R3);
    cluster.client("app").publish(10);
    cluster.run_for(Span::secs(2));
    for server in ["c/n1", "c/n2"] {
        cluster.apply_input(&CORRUPT_LOG.at(server));
    }
    cluster.server("c").crash();
    assert!(cluster.world.servers().all(|(_, state, _)| state == ProcState::Down));
    // The properties of Raft do not hold when a majority forgets, so they are not checked here.
    let run_for = |cluster: &mut Cluster| {
        let end = cluster.world.now() + Span::secs(20);
        cluster.world.run_until(end);
    };
    for process in ["c/n1", "c/n2"] {
        cluster.apply_input(&Input::Restart { process: process.to_owned() });
    }
    run_for(&mut cluster);
    cluster.client("app").publish(2);
    cluster.server("n3").restart();
    run_for(&mut cluster);
    assert_eq!(cluster.last_seqs("S"), [12; 3]);
}
