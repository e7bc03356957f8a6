//! Replicas of a stream are equal after the same commands, whenever each applies them.

use proptest::prelude::*;

use super::*;
use crate::nats::api::{Discard, PurgeRequest};

const SUBJECTS: &[&str] = &["a", "a.b", "b", "c"];

#[derive(Debug, Clone)]
enum CopyOp {
    /// Publish a message: indexes into `SUBJECTS` and `HEADERS`.
    Publish(usize, usize),
    /// Publish a message of an atomic batch: an index into `SUBJECTS`, and whether it commits.
    Staged(usize, bool),
    Delete(u64),
    /// Purge: `seq`, `keep`, and an index into `SUBJECTS` (past its end for no filter).
    Purge(u64, u64, usize),
    Unneeded(Vec<u64>),
    /// Apply this many entries on a replica.
    Apply(usize, usize),
    /// Install the state of another replica.
    Install(usize),
    Wait(u64),
}

const HEADERS: &[&[(&str, &str)]] = &[
    &[],
    &[("Nats-TTL", "1s")],
    &[("Nats-TTL", "never")],
    &[("Nats-Rollup", "sub")],
    &[("Nats-Rollup", "all")],
    &[("Nats-Msg-Id", "one")],
    &[("Nats-Msg-Id", "two"), ("Nats-Expected-Last-Subject-Sequence", "3")],
    &[("Nats-Expected-Last-Sequence", "5")],
];

fn step() -> impl Strategy<Value = CopyOp> {
    prop_oneof![
        8 => (0..SUBJECTS.len(), 0..HEADERS.len()).prop_map(|(s, h)| CopyOp::Publish(s, h)),
        2 => (0..SUBJECTS.len(), any::<bool>()).prop_map(|(s, last)| CopyOp::Staged(s, last)),
        1 => (0..30u64).prop_map(CopyOp::Delete),
        1 => (0..30u64, 0..3u64, 0..=SUBJECTS.len()).prop_map(|(s, k, f)| CopyOp::Purge(s, k, f)),
        1 => prop::collection::vec(0..30u64, 0..4).prop_map(CopyOp::Unneeded),
        6 => (0..3usize, 0..6usize).prop_map(|(replica, n)| CopyOp::Apply(replica, n)),
        1 => (1..3usize).prop_map(CopyOp::Install),
        1 => (0..1_500u64).prop_map(CopyOp::Wait),
    ]
}

/// A leader, number 0, and two followers.
struct Group {
    /// Each replica, with the number of log entries that it has applied.
    replicas: Vec<(Stream, usize)>,
    leader: Leader,
    log: Vec<StreamCommand>,
    now: Time,
    staged: u64,
}

impl Group {
    fn new(config: StreamConfig) -> Self {
        let stream = Stream::new(Arc::new(config), Time::ZERO);
        Self {
            replicas: vec![(stream.clone(), 0), (stream.clone(), 0), (stream, 0)],
            leader: Leader::default(),
            log: Vec::new(),
            now: Time(1_000),
            staged: 0,
        }
    }

    fn propose(&mut self, command: StreamCommand) {
        self.leader.proposed(&self.replicas[0].0, &command);
        self.log.push(command);
    }

    fn publish(&mut self, message: &Message) {
        self.now += Span(1);
        let arrival = Arrival { now: self.now, replicated: true, domain: None, wanted: &|_| true };
        let rng = &mut crate::kernel::Rng::new(1);
        if let PublishDecision::Command(command) =
            self.replicas[0].0.check_publish(&mut self.leader, message, arrival, rng)
        {
            self.propose(command);
        }
    }

    fn apply(&mut self, replica: usize, entries: usize) {
        for _ in 0..entries {
            let (stream, applied) = &mut self.replicas[replica];
            let Some(command) = self.log.get(*applied) else { return };
            let result = stream.apply(command);
            *applied += 1;
            if replica == 0 {
                self.leader.applied(&self.replicas[0].0, command);
            }
            assert!(!matches!(result, Applied::Refused(_)), "{result:?}");
        }
    }

    fn run(&mut self, step: &CopyOp) {
        match step {
            CopyOp::Publish(subject, headers) => {
                self.publish(&message(SUBJECTS[*subject], HEADERS[*headers], "x"));
            }
            CopyOp::Staged(subject, last) => {
                self.staged += 1;
                let number = self.staged.to_string();
                let mut headers = vec![("Nats-Batch-Id", "b"), ("Nats-Batch-Sequence", &*number)];
                if *last {
                    headers.push(("Nats-Batch-Commit", "1"));
                    self.staged = 0;
                }
                self.publish(&message(SUBJECTS[*subject], &headers, "b"));
            }
            CopyOp::Delete(seq) => self.propose(StreamCommand::Delete { seq: *seq }),
            CopyOp::Purge(seq, keep, filter) => {
                let filter = SUBJECTS.get(*filter).copied().unwrap_or_default().to_owned();
                let (seq, keep) = if *seq > 0 { (*seq, 0) } else { (0, *keep) };
                self.propose(StreamCommand::Purge(PurgeRequest { seq, filter, keep }));
            }
            CopyOp::Unneeded(seqs) => self.propose(StreamCommand::Unneeded { seqs: seqs.clone() }),
            CopyOp::Apply(replica, entries) => self.apply(*replica, *entries),
            CopyOp::Install(replica) => {
                let (state, applied) = self.replicas[0].clone();
                if self.replicas[*replica].1 < applied {
                    self.replicas[*replica] = (state, applied);
                }
            }
            CopyOp::Wait(millis) => {
                self.now += Span::millis(*millis);
                let due = self.replicas[0].0.due(self.now, true, &|_| true);
                assert!(due.gone.is_empty(), "with markers the leader only proposes");
                for command in due.commands {
                    self.propose(command);
                }
                // Proposed commands are not proposed again before they are applied.
                self.apply(0, usize::MAX);
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]
    #[test]
    fn all_replicas_store_the_same_messages(
        steps in prop::collection::vec(step(), 1..80),
        max_msgs in prop::option::of(1..8i64),
        per_subject in prop::option::of(1..4i64),
        has_max_age in any::<bool>(),
        discards_new in any::<bool>(),
    ) {
        let mut group = Group::new(config(|config| {
            config.num_replicas = 3;
            config.subjects = vec!["a".to_owned(), "a.*".to_owned(), "b".to_owned(), "c".to_owned()];
            config.no_ack = false;
            config.allow_atomic = true;
            config.allow_msg_ttl = true;
            config.allow_rollup_hdrs = true;
            config.max_msgs = max_msgs.unwrap_or(-1);
            config.max_msgs_per_subject = per_subject.unwrap_or(-1);
            config.subject_delete_marker_ttl = 2_000_000_000;
            config.max_age = if has_max_age { 1_000_000_000 } else { 0 };
            config.discard = if discards_new { Discard::New } else { Discard::Old };
        }));
        for step in &steps {
            group.run(step);
            let messages = group.leader.inflight.messages;
            let waiting = group.log[group.replicas[0].1..].iter().map(|command| match command {
                StreamCommand::Publish(_) => 1,
                StreamCommand::Batch(batch) => batch.messages.len() as u64,
                _ => 0,
            });
            prop_assert_eq!(messages, waiting.sum::<u64>());
        }
        for replica in 0..3 {
            group.apply(replica, usize::MAX);
        }
        let [(leader, _), (one, _), (two, _)] = &group.replicas[..] else { unreachable!() };
        prop_assert_eq!(leader.store(), one.store());
        prop_assert_eq!(leader.store(), two.store());
        prop_assert_eq!(&leader.dedupe, &one.dedupe);
        prop_assert_eq!(&leader.last_msg_id, &two.last_msg_id);
    }
}
