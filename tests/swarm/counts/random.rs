//! Runs the random designs. `cargo xtask search counts` tries other seeds.

use windtunnel_engine::world::Topology;
use windtunnel_engine::world::results::Count;

use super::designs::{Names, random_lines};
use super::script::{Script, regions};
use crate::recount::{self, Case, Coverage};
use crate::seeds::{Logged, run_all, seeds};

const SEEDS: u64 = 30;
const RENAMED_SEEDS: u64 = 12;

const CASES: [Case; 8] = [
    Case::StreamNameInTwoRegions,
    Case::ConsumerNameInTwoRegions,
    Case::StreamCreatedAgain,
    Case::ConsumerCreatedAgain,
    Case::IdOfOtherPayload,
    Case::IdOfOtherSubject,
    Case::IdInTwoRegions,
    Case::IdInLaterStream,
];

/// The counts that the designs must reach. The others need a failover, or a world that has not settled.
const COUNTS: [Count; 14] = [
    Count::Rejected,
    Count::Unanswered,
    Count::NoAckRequested,
    Count::StoredAnyway,
    Count::DroppedAsDuplicate,
    Count::Lost,
    Count::LostButCopied,
    Count::RemovedUnread,
    Count::Undone,
    Count::Missed,
    Count::StoredTwice,
    Count::DeliveredAgain,
    Count::DoneTwice,
    Count::GivenUp,
];

impl Logged for Script {
    fn about(&self) -> &str {
        "design"
    }

    fn log(&self) -> &str {
        &self.log
    }
}

/// Returns regions whose links deny acks. An ack names its stream and consumer, but not their domain, so it
/// would also reach their namesakes in the other regions, and the names would change the run itself.
fn regions_with_local_acks(seed: u64) -> Topology {
    let mut topology = regions(seed);
    for link in &mut topology.links {
        for denied in [&mut link.deny_imports, &mut link.deny_exports] {
            denied.extend(["steady", "brief", "once"].map(|name| format!("$JS.ACK.*.{name}.>")));
        }
    }
    topology
}

#[test]
fn the_counts_of_random_designs_agree_with_the_recount() {
    let begin = |seed: u64| {
        Script::new(if seed.is_multiple_of(2) {
            regions(seed)
        } else {
            regions_with_local_acks(seed)
        })
    };
    let runs = run_all(&seeds(0..SEEDS, &[]), begin, |script| {
        let lines = random_lines(script.world.topology().seed, Names::Repeated);
        let (first_half, second_half) = lines.split_at(lines.len() / 2);
        let [_, recount] = [first_half, second_half].map(|lines| {
            for line in lines {
                script.try_line(line);
            }
            recount::check(&script.world)
        });
        Ok(recount.coverage(&CASES))
    });
    Coverage::assert_reached(&runs, &COUNTS, &CASES);
}

#[test]
fn giving_all_streams_different_names_changes_no_count() {
    let begin = |seed| Script::new(regions_with_local_acks(seed));
    let runs = run_all(&seeds(0..RENAMED_SEEDS, &[]), begin, |script| {
        let seed = script.world.topology().seed;
        let mut renamed = begin(seed);
        let lines = random_lines(seed, Names::Repeated);
        for (line, renamed_line) in lines.iter().zip(random_lines(seed, Names::Distinct)) {
            script.try_line(line);
            renamed.try_line(&renamed_line);
            let [own, other] = [&script.world, &renamed.world];
            assert_eq!(own.now(), other.now(), "the names have changed the run itself");
            let [own, other] = [own.results(), other.results()];
            for count in Count::ALL {
                assert_eq!(own.count(count), other.count(count), "{count:?} after {line}");
            }
        }
        Ok(recount::check(&script.world).coverage(&CASES))
    });
    Coverage::assert_reached(&runs, &[Count::Missed, Count::DoneTwice, Count::Lost], &CASES);
}
