//! A swarm of worlds: each with random clusters, leaf links, streams, mirrors, sources, work queues and
//! buckets, under random load and faults. The properties that must always hold are checked all the time; the
//! others when everything is healed. They are those of `windtunnel_testing::check`, one in each file.
//!
//! Every world follows from its seed. `cargo xtask search swarm` runs any number of them; a
//! seed that fails is printed, with the command that runs it again. The other modules have their own plans
//! for a [`Storm`]: super-clusters, changing replicas, mirrors, a consumer, writers of a bucket, deadlines.
//! [`recount`] checks the counts of *Results* in these worlds, and in the designs of [`counts`].
#![allow(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    clippy::panic,
    reason = "what goes wrong here is to stop the test"
)]

mod buckets;
#[path = "../scenarios/cluster/mod.rs"]
#[allow(dead_code, unused_imports, reason = "the scenarios need more of it")]
mod cluster;
mod counts;
mod deadlines;
mod fault_counts;
mod faults;
mod gateways;
mod growth;
mod linearizable;
mod mirrors;
mod page_numbers;
mod plan;
mod power;
mod queue;
mod reasons;
mod recount;
mod replicas;
mod seeds;
mod storm;
mod unrestrained;
mod wiped_disks;
mod worlds;

use std::collections::BTreeMap;

use cluster::{APP, Cluster};
use fault_counts::KINDS;
use plan::Plan;
use recount::{Case, Coverage, Recount};
use seeds::{run_all, seeds};
use storm::Storm;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{CRASH, PAUSE, POWER_CUT};
use windtunnel_engine::world::results::Count;
use windtunnel_testing::check::{Tasks, Violation};
use windtunnel_testing::seeds::are_default;

/// The number of seeds that the test command runs.
const SEEDS: u64 = 50;

/// The seeds that once found a defect. The test command runs them too.
/// 718: a consumer's leader whose replica of the stream lagged behind terminated the tasks it did not have
/// yet.
/// 71, 95: a server that was told to shut down while it was frozen did so after everything was healed.
/// 1225058: a late flow control response acknowledged messages that a restarted consumer had not delivered,
/// and they stayed in the work queue.
/// 1233467: an idle source lives on the heartbeats of a second consumer, which the check did not allow.
const REGRESSION_SEEDS: &[u64] = &[718, 71, 95, 1_225_058, 1_233_467];

/// The number of worlds with unrestrained faults that the test command runs.
const UNRESTRAINED_SEEDS: u64 = 50;

/// The seeds with unrestrained faults that once found a defect.
const UNRESTRAINED_REGRESSION_SEEDS: &[u64] = &[940_161];

fn begin(seed: u64) -> Storm {
    Storm::new(Plan::random(seed))
}

#[test]
fn every_world_recovers_from_anything() {
    let checked =
        run_all(&seeds(0..UNRESTRAINED_SEEDS, UNRESTRAINED_REGRESSION_SEEDS), begin, |storm| {
            storm.run_unrestrained()?;
            let coverage = recount::check(&storm.cluster.world).coverage(&[Case::Outage]);
            Ok((coverage, std::mem::take(&mut storm.reasons)))
        });
    let (recounts, reasons): (Vec<_>, Vec<_>) = checked.into_iter().unzip();
    reasons::assert_explained(
        &reasons,
        &["Waiting", "AckPending", "Acknowledged", "Copied", "Missed"],
    );
    Coverage::assert_reached(&recounts, &[Count::Lost], &[Case::Outage]);
}

#[test]
fn every_world_of_the_swarm_survives_its_faults() {
    let seeds = seeds(0..SEEDS, REGRESSION_SEEDS);
    let sums = run_all(&seeds, begin, |storm| {
        storm.run()?;
        let recount = recount::check_harmless(&storm.cluster.world).coverage(&[Case::Outage]);
        Ok((storm.acknowledged(), storm.tasks.count(), storm.faults.times.clone(), recount))
    });
    let (acknowledged, answered, times, recounts): (Vec<_>, Vec<_>, Vec<_>, Vec<_>) =
        sums.into_iter().collect();
    Coverage::assert_reached(
        &recounts,
        &[
            Count::Rejected,
            Count::StoredAnyway,
            Count::StoredTwice,
            Count::DeliveredAgain,
            Count::DoneTwice,
        ],
        &[Case::Outage],
    );
    let count = seeds.len();
    let acknowledged: usize = acknowledged.iter().sum();
    let answered: usize = answered.iter().sum();
    let mut faults: BTreeMap<&str, usize> = KINDS.map(|kind| (kind, 0)).into();
    for (kind, times) in times.iter().flatten() {
        *faults.entry(kind).or_default() += times;
    }
    eprintln!(
        "{count} worlds from seed {}: {acknowledged} acknowledged, {answered} tasks done; {faults:?}",
        seeds[0]
    );
    if are_default() {
        // Worlds in which nothing gets through would prove nothing.
        assert!(acknowledged > 20 * count, "only {acknowledged} acknowledged");
        assert!(answered > 2 * count, "only {answered} tasks done");
        // A fault that never happens would prove nothing either.
        let never: Vec<&str> =
            faults.iter().filter(|(_, times)| **times == 0).map(|(kind, _)| *kind).collect();
        assert!(never.is_empty(), "in {count} worlds there was no {never:?}");
    }
}

/// Returns the property that is violated in a world after a change that the swarm did not make. The world is
/// the first with three servers in its first cluster.
fn violation_after(spoil: impl Fn(&mut Storm)) -> Option<Violation> {
    violation_with("", spoil)
}

/// Like [`violation_after`], in the first such world that has this stream.
fn violation_with(stream: &str, spoil: impl Fn(&mut Storm)) -> Option<Violation> {
    let fits = |seed: &u64| {
        let topology = Plan::random(*seed).topology;
        topology.clusters[0].servers.len() == 3 && format!("{:?}", topology.setup).contains(stream)
    };
    let mut storm = begin((0..).find(fits).unwrap());
    storm.load();
    storm.settle().unwrap();
    spoil(&mut storm);
    storm.settle().err()
}

fn ask(storm: &mut Storm, verb: &str, body: &str) {
    storm.ask("c1-a", &format!("STREAM.{verb}"), body);
    storm.run_for(Span::secs(1)).unwrap();
}

#[test]
fn an_unchanged_world_violates_no_property() {
    assert_eq!(violation_after(|_| {}), None);
}

#[test]
fn an_acknowledged_message_that_is_gone_is_found() {
    let found = violation_after(|storm| {
        storm.publish_on("c1-a".to_owned(), "c1.o.a".to_owned(), 1);
        storm.run_for(Span::secs(1)).unwrap();
        for server in ["c1/n1", "c1/n2", "c1/n3"] {
            storm.apply_input(POWER_CUT.at(server));
        }
        storm.apply_input(Input::HealAll);
    });
    assert!(matches!(found, Some(Violation::Lost { .. })), "{found:?}");
}

#[test]
fn results_that_miss_a_message_are_found() {
    let mut storm = begin(0);
    let before = storm.cluster.world.results();
    storm.load();
    storm.settle().unwrap();
    let recount = Recount::new(&storm.cluster.world);
    assert_eq!(recount.differences(&recount.settled.results()), [""; 0]);
    let differences = recount.differences(&before);
    assert!(differences.iter().any(|it| it.starts_with("Acknowledged has 1-1 0 times")));
}

#[test]
fn a_gap_in_a_mirror_is_found() {
    let found = violation_after(|storm| ask(storm, "MSG.DELETE.MIRROR-c1", r#"{"seq":1}"#));
    assert!(matches!(found, Some(Violation::MirrorDiffers { seq: 1, .. })), "{found:?}");
}

#[test]
fn a_message_of_a_source_that_is_missing_is_found() {
    let found = violation_after(|storm| ask(storm, "MSG.DELETE.ALL-c1", r#"{"seq":1}"#));
    assert!(matches!(found, Some(Violation::SourceDiffers { .. })), "{found:?}");
}

fn publish_task_without_workers(storm: &mut Storm) {
    for n in 1..=3 {
        storm.apply_input(CRASH.at(format!("c1-w{n}")));
    }
    storm.publish_on("c1-a".to_owned(), "c1.t".to_owned(), 1);
}

#[test]
fn a_task_that_is_deleted_before_its_ack_is_found() {
    let found = violation_after(|storm| {
        publish_task_without_workers(storm);
        storm.run_for(Span::secs(1)).unwrap();
        let seq = storm.cluster.last_seqs("TASKS-c1")[0];
        storm.ask("c1-a", "STREAM.MSG.DELETE.TASKS-c1", &format!(r#"{{"seq":{seq}}}"#));
    });
    assert!(matches!(found, Some(Violation::TaskLost { .. })), "{found:?}");
}

#[test]
fn max_msgs_excuses_a_missing_task_only_if_the_queue_was_full() {
    let violation = |is_first_deleted: bool| {
        let mut cluster =
            Cluster::with_servers(1).stream("S", r#""retention":"workqueue","max_msgs":3"#);
        let mut app = cluster.client(APP);
        app.publish(1);
        if is_first_deleted {
            app.api("STREAM.MSG.DELETE.S", r#"{"seq":1}"#);
        }
        app.publish(3);
        let mut tasks = Tasks::default();
        tasks.watch(&cluster.world);
        tasks.none_is_lost(&cluster.world).err()
    };
    assert_eq!(violation(false), None);
    assert!(matches!(violation(true), Some(Violation::TaskLost { seq: 1, .. })));
}

#[test]
fn a_task_that_nobody_does_is_found() {
    let found = violation_after(publish_task_without_workers);
    assert!(matches!(found, Some(Violation::TaskLeft { .. })), "{found:?}");
}

#[test]
fn a_task_that_its_mirror_does_not_have_is_found() {
    let found = violation_with("QUEUE-OF-c1", |storm| {
        let views = storm.cluster.world.streams();
        let mirror = views.iter().find(|view| &**view.name == "QUEUE-OF-c1").unwrap();
        let client = format!("c{}-a", mirror.cluster.0 + 1);
        storm.ask(&client, "STREAM.MSG.DELETE.QUEUE-OF-c1", r#"{"seq":1}"#);
    });
    assert!(matches!(found, Some(Violation::TaskLost { seq: 1, .. })), "{found:?}");
}

#[test]
fn a_message_that_no_link_carries_and_no_client_sent_is_found() {
    let found = violation_with("HOME-c1", |storm| {
        let config = r#"{"name":"PLAIN-c1","subjects":["c1.p.>"],"num_replicas":1,
            "republish":{"src":">","dest":"home.>"}}"#;
        ask(storm, "UPDATE.PLAIN-c1", config);
        storm.publish_on("c1-a".to_owned(), "c1.p.a".to_owned(), 1);
    });
    assert!(matches!(found, Some(Violation::DeniedSubjectCrossed { .. })), "{found:?}");
}

#[test]
fn a_copy_that_stays_behind_is_found() {
    let found = violation_after(|storm| {
        storm.apply_input(PAUSE.at("c1/n2"));
        storm.load();
    });
    assert!(matches!(found, Some(Violation::NotConverged { .. })), "{found:?}");
}
