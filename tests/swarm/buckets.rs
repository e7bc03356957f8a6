//! Compare-and-set on a replicated bucket is linearizable, key by key: three writers create, update, put and
//! delete at random while leaders crash, links lose packets and servers freeze; afterwards there must be an
//! order of all operations that explains every answer. A first test checks that the checker finds wrong
//! histories.
//!
//! Meanwhile a client watches the bucket, and must have the same values in the end.
//!
//! Reads during the storm are not checked: a read may be answered by a leader that does not know yet that it
//! was deposed, here as in nats-server. Reads at the end are checked.

use std::collections::BTreeMap;

use windtunnel_engine::client::kv::{Bucket, KvError, KvResult, Op, OpKind};
use windtunnel_engine::client::{Behaviour, Call, CallOutcome, OpId};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_testing::check::Violation;
use windtunnel_testing::seeds::are_default;

use crate::cluster::{one_cluster, store};
use crate::faults::LOSSY;
use crate::linearizable::{KeyOperation, KnownResult, Op as CheckedOp, is_linearizable};
use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

const BUCKET: &str = "b";
const KEYS: [&str; 2] = ["left", "right"];
const WRITERS: [&str; 3] = ["w1", "w2", "w3"];
/// The client that watches the bucket.
const WATCHER: &str = "reader";
/// The number of steps before all is healed.
const ACTIONS: u32 = 150;

fn op(begin: u64, end: u64, kind: KeyOperation, answer: KnownResult) -> CheckedOp {
    CheckedOp { begin, end, kind, answer }
}

#[test]
fn the_checker_accepts_only_linearizable_histories() {
    use KeyOperation::{Create, Delete, Put, Read, Update};
    use KnownResult::{Done as Ok, Refused, Unknown};
    let valid: &[&[CheckedOp]] = &[
        &[],
        &[op(0, 1, Create, Ok(1)), op(2, 3, Update(1), Ok(2)), op(4, 5, Read, Ok(2))],
        // Of two concurrent updates one wins, whichever began first.
        &[op(0, 1, Put, Ok(1)), op(2, 9, Update(1), Refused), op(3, 8, Update(1), Ok(2))],
        // An operation without an answer may have happened or not.
        &[op(0, 1, Put, Ok(1)), op(2, 3, Update(1), Unknown(None)), op(4, 5, Read, Ok(1))],
        &[op(0, 1, Put, Ok(1)), op(2, 3, Update(1), Unknown(Some(2))), op(9, 9, Read, Ok(2))],
        // It may happen long after the client has given up.
        &[
            op(0, 1, Put, Ok(1)),
            op(2, 3, Put, Unknown(Some(3))),
            op(4, 5, Update(1), Ok(2)),
            op(6, 7, Read, Ok(3)),
        ],
        &[op(0, 1, Put, Ok(1)), op(2, 3, Delete(1), Ok(2)), op(4, 5, Create, Ok(3))],
        &[op(0, 1, Put, Ok(1)), op(2, 3, Delete(1), Ok(2)), op(4, 5, Read, Ok(0))],
    ];
    for history in valid {
        assert!(is_linearizable(history), "{history:?}");
    }
    let invalid: &[&[CheckedOp]] = &[
        // Two updates with the same revision succeed.
        &[op(0, 1, Put, Ok(1)), op(2, 9, Update(1), Ok(2)), op(3, 8, Update(1), Ok(3))],
        // An acknowledged write is lost.
        &[op(0, 1, Put, Ok(1)), op(2, 3, Update(1), Ok(2)), op(4, 5, Read, Ok(1))],
        // A later operation happened before an earlier one.
        &[op(0, 1, Put, Ok(2)), op(2, 3, Put, Ok(1))],
        // A refused operation happened all the same.
        &[op(0, 1, Put, Ok(1)), op(2, 3, Put, Refused), op(4, 5, Read, Ok(2))],
        // An operation without an answer explains only results after its start.
        &[op(4, 5, Put, Unknown(Some(1))), op(0, 1, Read, Ok(1))],
        // A create of a key with a value succeeds.
        &[op(0, 1, Put, Ok(1)), op(2, 3, Create, Ok(2))],
        &[
            op(0, 1, Put, Ok(1)),
            op(2, 3, Delete(1), Unknown(None)),
            op(4, 5, Update(1), Ok(3)),
            op(6, 7, Create, Ok(4)),
        ],
    ];
    for history in invalid {
        assert!(!is_linearizable(history), "{history:?}");
    }
}

/// An operation of a writer.
struct WriterOp {
    writer: &'static str,
    id: OpId,
    begin: u64,
    end: u64,
    key: &'static str,
    kind: KeyOperation,
    value: String,
    outcome: Option<CallOutcome>,
}

/// A storm, and all operations of the writers on a bucket.
struct Writers {
    storm: Storm,
    /// All operations so far, in the order of their starts.
    started: Vec<WriterOp>,
    /// The last revision that each writer saw of each key.
    seen: BTreeMap<(&'static str, &'static str), u64>,
    /// The revisions of all values that any writer saw.
    revisions: BTreeMap<String, u64>,
}

impl AsRef<Storm> for Writers {
    fn as_ref(&self) -> &Storm {
        &self.storm
    }
}

impl Writers {
    fn new(seed: u64) -> Self {
        let mut topology = one_cluster(seed, 3, &[&WRITERS[..], &[WATCHER]].concat());
        let mut reads = Behaviour::from_kind("config").unwrap();
        reads.set("bucket", BUCKET).unwrap();
        topology.clients[WRITERS.len()].behaviour = Some(reads);
        let mut plan = Plan::new(topology, "bucket with three writers".to_owned());
        let config = Bucket { replicas: 3, history: 64, ..Bucket::default() };
        let add = Op { config: Some(Box::new(config)), ..Op::new(OpKind::Add, BUCKET) };
        plan.setup("w1", Call::Kv(Box::new(add)));
        let storm = Storm::new(Plan { streams: 1, ..plan });
        Self { storm, started: Vec::new(), seen: BTreeMap::new(), revisions: BTreeMap::new() }
    }

    /// Starts a random operation on a key, if the writer is idle.
    fn write(&mut self) {
        let writer = self.storm.one_of(&WRITERS);
        let key = self.storm.one_of(&KEYS);
        if self.started.iter().any(|started| started.writer == writer && started.outcome.is_none())
        {
            return;
        }
        let value = format!("{writer}-{}", self.started.len());
        let last = self.seen.get(&(writer, key)).copied().unwrap_or(0);
        let kind = match self.storm.rng.below(20) {
            0..=9 if last > 0 => KeyOperation::Update(last),
            10..=11 if last > 0 => KeyOperation::Delete(last),
            12..=13 => KeyOperation::Put,
            14..=15 => KeyOperation::Create,
            _ => KeyOperation::Read,
        };
        self.start_op(writer, key, kind, value);
    }

    fn start_op(
        &mut self,
        writer: &'static str,
        key: &'static str,
        kind: KeyOperation,
        value: String,
    ) {
        let op = |act| Op::key(act, BUCKET, key).value(&value);
        let op = match kind {
            KeyOperation::Update(last) => op(OpKind::Update).revision(last),
            KeyOperation::Delete(last) => op(OpKind::Delete).revision(last),
            KeyOperation::Put => op(OpKind::Put),
            KeyOperation::Create => op(OpKind::Create),
            KeyOperation::Read => op(OpKind::Get),
        };
        let id = self.storm.cluster.state_of(writer).next_op();
        let begin = self.storm.cluster.world.now().nanos();
        let started = WriterOp { writer, id, begin, end: 0, key, kind, value, outcome: None };
        self.started.push(started);
        self.storm
            .apply_input(Input::Call { client: writer.to_owned(), call: Call::Kv(Box::new(op)) });
    }

    /// Lets time pass, and records the answers.
    fn run_for(&mut self, span: Span) -> Result<(), Violation> {
        const STEP: Span = Span::millis(5);
        let end = self.storm.cluster.world.now() + span;
        while self.storm.cluster.world.now() < end {
            self.storm.cluster.world.run_until(end.min(self.storm.cluster.world.now() + STEP));
            let now = self.storm.cluster.world.now();
            for started in self.started.iter_mut().filter(|started| started.outcome.is_none()) {
                let record = self.storm.cluster.state_of(started.writer).op(started.id);
                let Some(outcome) = record.and_then(|record| record.outcome.as_deref()) else {
                    continue;
                };
                started.end = now.nanos();
                started.outcome = Some(outcome.clone());
                let (revision, value) = match outcome {
                    CallOutcome::Kv(Ok(KvResult::Revision(revision))) => {
                        (*revision, started.value.clone())
                    }
                    CallOutcome::Kv(Ok(KvResult::Entry(entry))) => (entry.revision, entry.text()),
                    _ => continue,
                };
                let live = !matches!(started.kind, KeyOperation::Delete(_));
                self.seen.insert((started.writer, started.key), if live { revision } else { 0 });
                self.revisions.insert(value, revision);
            }
        }
        self.storm.run_for(Span::ZERO)
    }

    /// Injects or heals a fault.
    fn fault(&mut self) {
        let process = self.storm.server();
        let other = self.storm.server();
        let leader =
            self.storm.cluster.world.stream(ClusterId(0), "KV_b").and_then(|view| view.leader());
        let leader = leader.map(|leader| self.storm.cluster.world.name(leader).to_owned());
        let writer = self.storm.one_of(&WRITERS).to_owned();
        let input = match (self.storm.rng.below(12), leader) {
            (0..=1, Some(process)) => CRASH.at(process),
            (2..=3, _) => Input::Restart { process },
            (4, Some(process)) => PAUSE.at(process),
            (5, _) => Input::Resume { process },
            (6, Some(leader)) if process != leader => CUT.between(leader, process),
            (7, _) => return self.storm.change_link(process, writer, LOSSY),
            (8, _) if process != other => return self.storm.change_link(process, other, LOSSY),
            _ => Input::HealAll,
        };
        self.storm.apply_input(input);
    }

    /// Returns all operations on a key, after all is healed: the answers, and the final result.
    fn history(&self, key: &str) -> Vec<CheckedOp> {
        let of_key = self.started.iter().filter(|started| started.key == key);
        of_key.filter_map(|started| self.to_checked_op(started)).collect()
    }

    /// Returns an operation for the checker; none for a read before the end.
    fn to_checked_op(&self, started: &WriterOp) -> Option<CheckedOp> {
        let answer = match started.outcome.as_ref() {
            // Only the final reads, which have the value "end", must be up to date.
            Some(CallOutcome::Kv(Ok(KvResult::Entry(entry)))) if started.value == "end" => {
                KnownResult::Done(entry.revision)
            }
            Some(CallOutcome::Kv(Err(KvError::KeyNotFound))) if started.value == "end" => {
                KnownResult::Done(0)
            }
            _ if started.kind == KeyOperation::Read => return None,
            Some(CallOutcome::Kv(Ok(KvResult::Revision(revision)))) => KnownResult::Done(*revision),
            Some(CallOutcome::Kv(Err(KvError::WrongLast(_) | KvError::Exists(_)))) => {
                KnownResult::Refused
            }
            _ => KnownResult::Unknown(self.revisions.get(&started.value).copied()),
        };
        Some(CheckedOp { begin: started.begin, end: started.end, kind: started.kind, answer })
    }

    /// Checks that the watching client has the same values as the bucket in the end, after all faults of the
    /// servers and their consumers.
    fn assert_watcher_is_current(&self) {
        let configuration =
            self.storm.cluster.state_of(WATCHER).app().unwrap().kv_data().unwrap().values;
        let has = |key: &str| configuration.get(key).cloned();
        let store = store(&self.storm.cluster.world, ClusterId(0), "KV_b");
        for key in KEYS {
            let last = store.last_of(&format!("$KV.{BUCKET}.{key}"));
            let live = last.filter(|message| message.header("KV-Operation").is_none());
            let value = live.map(|message| String::from_utf8_lossy(&message.payload).into_owned());
            assert_eq!(has(key), value, "{key}");
        }
    }

    /// Looks in the history of the bucket for the results of operations that were refused or not answered.
    fn resolve_unknown_results(&mut self) -> Vec<String> {
        let store = store(&self.storm.cluster.world, ClusterId(0), "KV_b");
        let mut values = Vec::new();
        for message in store.iter_from(1) {
            let value = String::from_utf8_lossy(&message.payload).into_owned();
            self.revisions.insert(value.clone(), message.seq);
            values.push(value);
        }
        values
    }

    fn run(&mut self) -> Result<Vec<CheckedOp>, Violation> {
        for _ in 0..ACTIONS {
            if self.storm.rng.below(8) == 0 {
                self.fault();
            } else {
                self.write();
            }
            let span = self.storm.span_up_to_one_of_millis(&[1, 20, 200, 1_000]);
            self.run_for(span)?;
        }
        self.storm.apply_input(Input::HealAll);
        self.storm.restore_links();
        self.run_for(Span::secs(30))?;
        for key in KEYS {
            self.start_op("w2", key, KeyOperation::Read, "end".to_owned());
            self.run_for(Span::secs(6))?;
        }
        let values = self.resolve_unknown_results();
        let is_refused = |started: &&WriterOp| {
            self.to_checked_op(started).is_some_and(|done| done.answer == KnownResult::Refused)
        };
        for started in self.started.iter().filter(is_refused) {
            assert!(
                !values.contains(&started.value),
                "{} was refused, and is there",
                started.value
            );
        }
        self.assert_watcher_is_current();
        let histories = KEYS.map(|key| self.history(key));
        for (key, history) in KEYS.iter().zip(&histories) {
            assert!(is_linearizable(history), "{key}: {history:#?}");
        }
        Ok(histories.concat())
    }
}

#[test]
fn compare_and_set_is_linearizable_whatever_breaks() {
    let seeds = seeds(0..60, &[]);
    let ops = run_all(&seeds, Writers::new, Writers::run).concat();
    let done = ops.iter().filter(|op| matches!(op.answer, KnownResult::Done(_))).count();
    let refused = ops.iter().filter(|op| op.answer == KnownResult::Refused).count();
    let unknown = ops.len() - done - refused;
    // Writers that get nothing through, or never conflict, would prove nothing.
    let count = seeds.len();
    let enough = done > 12 * count && refused > 4 * count && unknown > count;
    if are_default() {
        assert!(enough, "{done} done, {refused} refused, {unknown} unknown");
    }
}
