//! A consumer under random faults: a message with a confirmed acknowledgement is never redelivered, whoever
//! leads the consumer, and in the end the queue is empty on all servers.

use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE, STOP};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_testing::check::{Violation, has_converged};
use windtunnel_testing::seeds::are_default;

use crate::cluster::{Wire, api, one_cluster};
use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

const SERVERS: [&str; 3] = ["n1", "n2", "n3"];

/// The kind of stream and consumer.
#[derive(Clone, Copy)]
struct Kind {
    retention: &'static str,
    in_memory: bool,
    /// True if the number of replicas of the stream and the consumer changes all the time.
    moves: bool,
}

/// A storm, and workers with raw connections.
struct Workers {
    storm: Storm,
    kind: Kind,
    /// The connections of the workers; none before their first.
    wires: [Option<Wire>; 3],
    /// True while a server is down, frozen or cut off.
    is_broken: bool,
}

impl AsRef<Storm> for Workers {
    fn as_ref(&self) -> &Storm {
        &self.storm
    }
}

impl Workers {
    fn new(seed: u64, kind: Kind) -> Self {
        let topology = one_cluster(seed, SERVERS.len(), &["app"]);
        let Kind { retention, in_memory, .. } = kind;
        let mut plan = Plan::new(topology, format!("consumer of a stream of {retention}"));
        plan.stream("app", config(kind), 3);
        let config = format!(
            r#"{{"durable_name":"c","name":"c","ack_policy":"explicit","ack_wait":2000000000,
                "mem_storage":{in_memory}}}"#
        );
        let body = format!(r#"{{"stream_name":"S","config":{config}}}"#);
        plan.setup("app", api("CONSUMER.CREATE.S.c", &body));
        let storm = Storm::new(plan);
        assert!(
            storm.cluster.world.consumer(ClusterId(0), "S", "c").is_some(),
            "the consumer is not created"
        );
        Self { storm, kind, wires: [None; 3], is_broken: false }
    }

    /// Makes the workers pull and acknowledge; careless ones sometimes negatively acknowledge or send
    /// nothing.
    fn work(&mut self, careless: bool) {
        for worker in 0..self.wires.len() {
            let wire = self.wires[worker];
            let Some(wire) = wire.filter(|wire| self.storm.cluster.wire(*wire).is_open()) else {
                self.connect(worker);
                continue;
            };
            for message in self.storm.cluster.wire(wire).take_received() {
                if message.delivery().is_none() {
                    continue;
                }
                let answer = match self.storm.rng.below(10) {
                    0 if careless => "-NAK",
                    1..=2 if careless => continue,
                    _ => "+ACK",
                };
                self.storm.cluster.wire(wire).answer(&message, answer);
            }
            if self.storm.rng.below(3) == 0 {
                self.storm.cluster.wire(wire).pull("S.c", 4, Span::secs(3), "in");
            }
        }
    }

    /// Connects a worker to any server that is up.
    fn connect(&mut self, worker: usize) {
        let servers = self.storm.cluster.world.servers();
        let up = servers.filter(|(_, state, _)| *state == ProcState::Up);
        let up: Vec<String> =
            up.map(|(id, ..)| self.storm.cluster.world.name(id).to_owned()).collect();
        if up.is_empty() {
            return;
        }
        let server = self.storm.one_of(&up);
        let wire = self.storm.cluster.connect(&server);
        self.wires[worker] = Some(wire);
        for subject in ["in", "ok.*"] {
            self.storm.cluster.wire(wire).subscribe(subject, None);
        }
    }

    /// Injects a fault, or heals the last one: only one server is down or cut off at any time.
    fn break_or_heal(&mut self) {
        if std::mem::take(&mut self.is_broken) {
            return self.storm.apply_input(Input::HealAll);
        }
        self.is_broken = true;
        let leader = self.storm.cluster.consumer_leader("S", "c");
        let name = match leader {
            Some(leader) if self.storm.rng.below(2) == 0 => leader,
            _ => self.storm.one_of(&SERVERS).to_owned(),
        };
        let process = format!("c/{name}");
        let input = match self.storm.rng.below(4) {
            0 => STOP.at(process),
            1 => PAUSE.at(process),
            2 => {
                for other in SERVERS.into_iter().filter(|other| *other != name) {
                    self.storm.apply_input(CUT.between(process.clone(), format!("c/{other}")));
                }
                return;
            }
            _ => CRASH.at(process),
        };
        self.storm.apply_input(input);
    }

    /// Gives the stream another number of replicas.
    fn scale(&mut self) {
        let replicas = 1 + self.storm.rng.below(3);
        let body = format!(r#"{{{},"num_replicas":{replicas}}}"#, config(self.kind));
        self.storm.ask("app", "STREAM.UPDATE.S", &body);
    }

    /// Runs the storm and returns the number of confirmed acknowledgements.
    fn run(&mut self) -> Result<usize, Violation> {
        for round in 0..40 {
            if round % 4 == 0 {
                self.storm.publish_on("app".to_owned(), "s.x".to_owned(), 3);
            }
            if self.storm.rng.below(4) == 0 {
                self.break_or_heal();
            }
            if self.kind.moves && self.storm.rng.below(4) == 0 {
                self.scale();
            }
            let careless = true;
            self.work(careless);
            let span = self.storm.one_of(&[50, 500, 3_000]);
            self.storm.run_for(Span::millis(span))?;
        }
        // Everything is healed: the queue is consumed, and no server has any of it left.
        self.storm.apply_input(Input::HealAll);
        self.storm.run_for(Span::secs(30))?;
        for _ in 0..60 {
            let careless = false;
            self.work(careless);
            self.storm.run_for(Span::secs(1))?;
        }
        self.storm.run_for(Span::secs(5))?;
        has_converged(&self.storm.cluster.world)?;
        for replica in &self.storm.cluster.world.stream(ClusterId(0), "S").unwrap().replicas {
            let left = replica.stream.store().len();
            assert_eq!(left, 0, "{left} messages are left on {:?}", replica.server);
        }
        Ok(self.storm.cluster.settled.count())
    }
}

fn config(kind: Kind) -> String {
    format!(r#""name":"S","subjects":["s.>"],"storage":"file","retention":"{}""#, kind.retention)
}

fn run(kind: Kind) {
    let seeds = seeds(0..40, &[]);
    let settled = run_all(&seeds, |seed| Workers::new(seed, kind), Workers::run);
    let sum = settled.iter().sum::<usize>();
    let count = seeds.len();
    // Workers that get nothing done would prove nothing.
    if are_default() {
        assert!(sum > 15 * count, "only {sum} acknowledgements in {count} worlds");
    }
}

#[test]
fn an_acknowledged_message_of_a_work_queue_never_comes_again() {
    run(Kind { retention: "workqueue", in_memory: false, moves: false });
}

#[test]
fn an_acknowledged_message_never_comes_again_with_interest_retention() {
    run(Kind { retention: "interest", in_memory: false, moves: false });
}

#[test]
fn an_acknowledged_message_never_comes_again_from_a_consumer_in_memory() {
    run(Kind { retention: "workqueue", in_memory: true, moves: false });
}

#[test]
fn an_acknowledged_message_never_comes_again_during_moves_between_servers() {
    run(Kind { retention: "workqueue", in_memory: false, moves: true });
    run(Kind { retention: "interest", in_memory: false, moves: true });
}
