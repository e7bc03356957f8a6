//! Random histories of a pull consumer, compared with a simple model.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::replicas::replicate;
use super::*;

#[derive(Debug, Clone)]
enum ConsumerOp {
    /// Publishes on `s.a`, which the filter matches, if true; otherwise on `s.b`.
    Publish(bool),
    Pull {
        batch: i64,
        no_wait: bool,
    },
    /// Answers an earlier delivery with this body. The index is taken modulo the number of deliveries.
    Answer(usize, &'static str),
    Wait(u64),
    Remove(u64),
    /// The leader crashes, and another one, or the same again, continues from the record.
    Restart,
}

fn step() -> impl Strategy<Value = ConsumerOp> {
    let body = prop_oneof![
        6 => Just("+ACK"), 2 => Just("-NAK"), 1 => Just("-NAK 700ms"), 1 => Just("+WPI"),
        1 => Just("+TERM"),
    ];
    prop_oneof![
        6 => any::<bool>().prop_map(ConsumerOp::Publish),
        3 => (-1..5i64, any::<bool>()).prop_map(|(batch, no_wait)| ConsumerOp::Pull { batch, no_wait }),
        7 => (any::<usize>(), body).prop_map(|(which, body)| ConsumerOp::Answer(which, body)),
        3 => (0..1_500u64).prop_map(ConsumerOp::Wait),
        1 => (1..20u64).prop_map(ConsumerOp::Remove),
        1 => Just(ConsumerOp::Restart),
    ]
}

/// What the consumer is expected to have, computed from its outputs.
#[derive(Default)]
struct Model {
    max_deliver: u64,
    max_ack_pending: usize,
    /// Every delivery, as `(deliveries, sseq, dseq)`.
    deliveries: Vec<(u64, u64, u64)>,
    /// The number of deliveries of each message.
    delivery_counts: BTreeMap<u64, u64>,
    /// The pending messages, with the number of their first delivery.
    unacked: BTreeMap<u64, u64>,
    /// The messages that were acknowledged or terminated, and must never be delivered again.
    done: Vec<u64>,
    given_up: Vec<u64>,
    /// The ack floor, as `(dseq, sseq)`.
    floor: (u64, u64),
    /// The number of messages that were requested and not delivered.
    wanted: i64,
}

impl Model {
    /// Reads the outputs.
    fn read(&mut self, bench: &mut Bench) {
        for output in std::mem::take(&mut bench.outputs) {
            match output {
                Output::Deliver { sseq, dseq, deliveries, .. } => {
                    self.delivered(sseq, dseq, deliveries);
                }
                Output::Advise(ConsumerAdvisory::MaxDeliver { sseq, deliveries }) => {
                    assert_eq!(
                        (deliveries, self.delivery_counts[&sseq]),
                        (self.max_deliver, self.max_deliver)
                    );
                    assert!(self.unacked.remove(&sseq).is_some(), "{sseq} was given up twice");
                    self.given_up.push(sseq);
                }
                Output::Advise(ConsumerAdvisory::Terminated { sseq, .. }) => self.finish(sseq),
                _ => {}
            }
        }
    }

    fn delivered(&mut self, sseq: u64, dseq: u64, deliveries: u64) {
        let count = self.delivery_counts.entry(sseq).or_default();
        *count += 1;
        assert_eq!(*count, deliveries, "{sseq} was delivered {count} times");
        assert!(self.max_deliver == 0 || deliveries <= self.max_deliver);
        assert!(!self.done.contains(&sseq), "{sseq} comes after its acknowledgement");
        assert!(!self.given_up.contains(&sseq), "{sseq} comes after it was given up");
        let last = self.deliveries.last().map_or(0, |(_, _, dseq)| *dseq);
        assert_eq!(dseq, last + 1);
        if deliveries == 1 {
            assert!(
                self.unacked.len() < self.max_ack_pending,
                "{sseq} came though too many are out"
            );
            assert!(
                self.delivery_counts.keys().all(|other| *other <= sseq),
                "{sseq} came out of order"
            );
            self.unacked.insert(sseq, dseq);
        }
        self.deliveries.push((deliveries, sseq, dseq));
        self.wanted -= 1;
    }

    /// Marks a message as done: the floor follows, sequence by sequence.
    fn finish(&mut self, sseq: u64) {
        if !self.delivery_counts.contains_key(&sseq) {
            return;
        }
        self.done.push(sseq);
        let Some(first) = self.unacked.remove(&sseq) else { return };
        let delivered = self.deliveries.last().map_or(0, |(_, _, dseq)| *dseq);
        let highest = self.delivery_counts.keys().max().copied().unwrap_or(0);
        if self.unacked.is_empty() {
            self.floor = (delivered, highest);
        } else if first == self.floor.0 + 1 {
            self.floor = (first, sseq);
            for next in sseq + 1..=highest {
                if let Some(dseq) = self.unacked.get(&next) {
                    self.floor = (dseq - 1, next - 1);
                    break;
                }
            }
        }
    }

    fn check(&self, bench: &mut Bench) {
        let info = bench.info();
        let floor = (info.ack_floor.consumer_seq, info.ack_floor.stream_seq);
        assert_eq!(floor, self.floor);
        assert!(self.unacked.keys().all(|sseq| *sseq > floor.1), "the floor passed what is out");
        assert_eq!(info.num_ack_pending, self.unacked.len() as u64);
        let next = bench.consumer.next_sequence();
        let left = bench.store.iter_from(next).filter(|m| bench.consumer.matches(&m.subject));
        assert_eq!(info.num_pending, left.count() as u64);
        let pending: Vec<u64> = bench.consumer.pending().map(|pending| pending.sseq).collect();
        assert!(pending.iter().eq(self.unacked.keys()));
    }
}

fn bench(max_deliver: u64, max_ack_pending: usize, filtered: bool) -> (Bench, Model) {
    let filter = if filtered { r#","filter_subject":"s.a""# } else { "" };
    let limit = if max_deliver == 0 { -1 } else { max_deliver as i64 };
    let bench = Bench::new(&format!(
        r#"{{"durable_name":"C","ack_policy":"explicit","ack_wait":1000000000,
            "max_deliver":{limit},"max_ack_pending":{max_ack_pending}{filter}}}"#
    ));
    (bench, Model { max_deliver, max_ack_pending, ..Model::default() })
}

fn take_step(bench: &mut Bench, model: &mut Model, step: &ConsumerOp) {
    match step {
        ConsumerOp::Pull { batch, .. } => model.wanted += (*batch).max(1),
        ConsumerOp::Restart => {
            bench.with(|consumer, cx| {
                consumer.stop_leading();
                consumer.lead(cx, false, true);
            });
        }
        _ => {}
    }
    if let Some((sseq, "+ACK")) = perform_step(bench, &model.deliveries, step) {
        model.finish(sseq);
    }
    model.read(bench);
    model.check(bench);
}

/// Continues until nothing is left to do: then every stored message that matches was acknowledged, given up
/// or removed.
fn finish(bench: &mut Bench, model: &mut Model) {
    for _ in 0..200 {
        model.wanted += 20;
        take_step(bench, model, &ConsumerOp::Pull { batch: 20, no_wait: true });
        let unacked: Vec<u64> = model.unacked.keys().copied().collect();
        for sseq in unacked {
            let at = model.deliveries.iter().rposition(|(_, other, _)| *other == sseq);
            if let Some(at) = at {
                take_step(bench, model, &ConsumerOp::Answer(at, "+ACK"));
            }
        }
        take_step(bench, model, &ConsumerOp::Wait(1_100));
    }
    assert!(model.unacked.is_empty());
    for message in bench.store.iter_from(0).filter(|m| bench.consumer.matches(&m.subject)) {
        let seq = message.seq;
        assert!(model.done.contains(&seq) || model.given_up.contains(&seq), "{seq} was lost");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn no_message_is_lost_or_delivered_too_often(
        max_deliver in prop_oneof![Just(0u64), 1..4u64],
        max_ack_pending in 1..6usize,
        filtered in any::<bool>(),
        steps in prop::collection::vec(step(), 0..60),
    ) {
        let (mut bench, mut model) = bench(max_deliver, max_ack_pending, filtered);
        bench.lead(false);
        for step in &steps {
            take_step(&mut bench, &mut model, step);
        }
        finish(&mut bench, &mut model);
    }

    #[test]
    fn replicas_agree_and_a_new_leader_redelivers_only_what_is_pending(
        steps in prop::collection::vec((step(), any::<bool>()), 0..60),
    ) {
        let (mut leader, _) = bench(0, 5, false);
        let mut follower = leader.clone();
        leader.lead(true);
        for (step, commits) in &steps {
            let delivered = deliveries(&leader);
            perform_step(&mut leader, &delivered, step);
            if *commits {
                replicate(&mut leader, &mut follower);
            }
        }
        replicate(&mut leader, &mut follower);
        // Only followers record which pull requests wait.
        let mut known = follower.consumer.record.clone();
        known.take_pulls();
        prop_assert_eq!(&leader.consumer.record, &known);
        let unacked: BTreeSet<u64> = follower.consumer.pending().map(|pending| pending.sseq).collect();
        let delivered = follower.consumer.delivered().sseq;
        follower.lead(true);
        replicate(&mut follower, &mut leader);
        follower.pull("in", r#"{"batch":100,"expires":5000000000}"#);
        let end = follower.now.0 / 1_000_000 + 1_050;
        follower.until(end);
        replicate(&mut follower, &mut leader);
        let again = deliveries(&follower).into_iter().map(|(_, sseq, _)| sseq);
        let again = again.filter(|sseq| *sseq <= delivered);
        prop_assert_eq!(again.collect::<BTreeSet<u64>>(), unacked);
    }
}

/// Takes a step, except for restarts. Returns the message that was answered, and the answer.
fn perform_step(
    bench: &mut Bench,
    deliveries: &[(u64, u64, u64)],
    step: &ConsumerOp,
) -> Option<(u64, &'static str)> {
    match step {
        ConsumerOp::Publish(is_on_a) => bench.publish(if *is_on_a { "s.a" } else { "s.b" }),
        ConsumerOp::Pull { batch, no_wait } => {
            bench.pull("in", &format!(r#"{{"batch":{batch},"no_wait":{no_wait}}}"#));
        }
        ConsumerOp::Answer(which, body) if !deliveries.is_empty() => {
            let (count, sseq, dseq) = deliveries[which % deliveries.len()];
            bench.ack(&format!("{count}.{sseq}.{dseq}"), body);
            return Some((sseq, body));
        }
        ConsumerOp::Wait(millis) => {
            let now = bench.now.0 / 1_000_000;
            bench.until(now + millis);
        }
        ConsumerOp::Remove(seq) => bench.remove(*seq),
        ConsumerOp::Answer(..) | ConsumerOp::Restart => {}
    }
    None
}

/// Returns all deliveries, as `(deliveries, sseq, dseq)`.
fn deliveries(bench: &Bench) -> Vec<(u64, u64, u64)> {
    let delivery = |output: &Output| match output {
        Output::Deliver { sseq, dseq, deliveries, .. } => Some((*deliveries, *sseq, *dseq)),
        _ => None,
    };
    bench.outputs.iter().filter_map(delivery).collect()
}
