//! A replicated stream under random faults: acknowledged messages are stored, and when all is healed every
//! replica has them and everybody can publish again; also while the number of replicas changes, or the stream
//! leaves servers.

use std::ops::Range;

use windtunnel_engine::kernel::{Rng, Span};
use windtunnel_engine::world::ClusterId;
use windtunnel_testing::seeds::are_default;

use crate::cluster::{api, one_cluster};
use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

const CLIENTS: [&str; 3] = ["a", "b", "console"];
const CONFIG: &str = r#""name":"S","subjects":["s.>"],"storage":"file""#;

/// Faults only.
const STAYS: fn(&mut Storm) = Storm::break_something;
/// Faults, and sometimes another number of replicas.
const SCALES: fn(&mut Storm) = |storm| match storm.rng.below(6) {
    0 => storm.scale(1),
    _ => storm.break_something(),
};
/// Faults, and sometimes the stream leaves a server.
const LEAVES: fn(&mut Storm) = |storm| match storm.rng.below(12) {
    0 => storm.scale(3),
    1 => {
        let peer = storm.server();
        let body = format!(r#"{{"peer":"{}"}}"#, peer.trim_start_matches("c/"));
        storm.ask("console", "STREAM.PEER.REMOVE.S", &body);
    }
    _ => storm.break_something(),
};

fn plan(seed: u64, servers: usize, replicas: usize, act: fn(&mut Storm)) -> Plan {
    let topology = one_cluster(seed, servers, &CLIENTS);
    let mut plan = Plan::new(topology, format!("stream on {replicas} of {servers} servers"));
    plan.stream("console", CONFIG.to_owned(), replicas);
    plan.publishes = CLIENTS.map(|name| (name.to_owned(), format!("s.{name}"))).to_vec();
    let disk_index = Rng::new(seed).fork("disk").below(servers as u64) as usize;
    plan.disks = vec![plan.disks.swap_remove(disk_index)];
    Plan { actions: 60, act, recovery: Span::secs(30), rest: Span::secs(30), ..plan }
}

/// Like [`plan`], but with a consumer, which moves with its stream. In the end both have three replicas.
fn moving(seed: u64, servers: usize, replicas: usize, act: fn(&mut Storm)) -> Plan {
    let mut plan = plan(seed, servers, replicas, act);
    let config = r#"{"name":"c","durable_name":"c","ack_policy":"explicit"}"#;
    let body = format!(r#"{{"stream_name":"S","config":{config}}}"#);
    plan.setup("console", api("CONSUMER.CREATE.S.c", &body));
    let once_healed: fn(&mut Storm) = |storm| {
        assert!(
            storm.cluster.world.consumer(ClusterId(0), "S", "c").is_some(),
            "the consumer is gone"
        );
        storm.set_replicas(3);
    };
    Plan { once_healed, ..plan }
}

impl Storm {
    fn set_replicas(&mut self, replicas: u64) {
        let config = format!(r#"{{{CONFIG},"num_replicas":{replicas}}}"#);
        self.ask("console", "STREAM.UPDATE.S", &config);
    }

    /// Gives the stream at least this number of replicas, and at most five.
    fn scale(&mut self, least: u64) {
        let replicas = least + self.rng.below(6 - least);
        self.set_replicas(replicas);
    }
}

fn run(usual_seeds: Range<u64>, plan: impl Fn(u64) -> Plan + Sync) {
    let seeds = seeds(usual_seeds, &[]);
    let begin = |seed| Storm::new(plan(seed));
    let acknowledged = run_all(&seeds, begin, |storm| {
        storm.run()?;
        Ok(storm.acknowledged())
    });
    // Clients that get nothing through would prove nothing.
    let sum = acknowledged.iter().sum::<usize>();
    let count = seeds.len();
    if are_default() {
        assert!(sum > 20 * count, "only {sum} acknowledged in {count} worlds");
    }
}

#[test]
fn a_stream_of_three_replicas_survives_random_faults() {
    run(0..400, |seed| plan(seed, 3, 3, STAYS));
}

#[test]
fn a_stream_of_five_replicas_survives_random_faults() {
    run(1_000..1_200, |seed| plan(seed, 5, 5, STAYS));
}

#[test]
fn a_stream_with_replicas_on_some_servers_survives_random_faults() {
    run(2_000..2_200, |seed| plan(seed, 5, 3, STAYS));
}

#[test]
fn a_stream_that_gets_more_and_fewer_replicas_survives_random_faults() {
    run(3_000..3_150, |seed| moving(seed, 5, 1, SCALES));
}

#[test]
fn a_stream_that_leaves_servers_survives_random_faults() {
    run(4_000..4_150, |seed| moving(seed, 5, 3, LEAVES));
}
