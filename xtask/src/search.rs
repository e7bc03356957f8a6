//! `cargo xtask search`: runs a seeded test with other seeds than its default ones, to find bugs. This is the
//! table of all searches. The tests read their seeds with `windtunnel_testing::seeds`.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Args, value_parser};
use xshell::Shell;

use crate::log::{Echo, Log};
use crate::{conformance, util};

/// The environment variable with the number of seeds.
pub(crate) const COUNT_VARIABLE: &str = "SEARCH_SEEDS";
/// The environment variable with the first seed.
pub(crate) const FIRST_VARIABLE: &str = "SEARCH_FIRST";

#[derive(Args)]
pub(crate) struct SearchArgs {
    /// The search
    #[arg(value_parser = names())]
    name: String,
    /// The number of seeds
    #[arg(long, default_value_t = 50, value_parser = value_parser!(u64).range(1..))]
    seeds: u64,
    /// The first seed
    #[arg(long, default_value_t = 0)]
    first: u64,
    /// Further arguments for the program that searches: a test program of Cargo, or versus.py
    #[arg(last = true)]
    args: Vec<String>,
}

struct Search {
    name: &'static str,
    /// The statement that the search tries to disprove.
    about: &'static str,
    program: Program,
}

enum Program {
    /// The tests of a Cargo target whose names contain `filter`.
    Tests { target: &'static str, filter: &'static str },
    /// One test of a Cargo target. A fuzzer must run alone, because it replaces the panic hook.
    Fuzzer { target: &'static str, test: &'static str },
    /// The script `tests/conformance/versus.py`.
    Versus,
}

const SWARM: &str = "--test=swarm";
const SCENARIOS: &str = "--test=scenarios";
/// Cargo can select the unit tests of one library only by its package, which [`util::cargo`] avoids.
const ALL: &str = "--tests";

const SEARCHES: &[Search] = &[
    Search {
        name: "swarm",
        about: "random worlds of seven kinds survive random faults",
        program: Program::Tests { target: SWARM, filter: "every_world" },
    },
    Search {
        name: "wiped-disks",
        about: "the count of lost messages is what no client can read",
        program: Program::Tests { target: SWARM, filter: "wiped_disks" },
    },
    Search {
        name: "replicas",
        about: "a replicated stream survives faults, scaling and moves",
        program: Program::Tests { target: SWARM, filter: "replicas::" },
    },
    Search {
        name: "tooltips",
        about: "each tooltip is true of its part, after random presses and faults",
        program: Program::Tests { target: ALL, filter: "tooltips_are_true" },
    },
    Search {
        name: "talks",
        about: "random use of a playground becomes a talk that ends the same, or says that it does not",
        program: Program::Tests { target: ALL, filter: "becomes_a_talk_that_ends" },
    },
    Search {
        name: "mirrors",
        about: "mirrors and sources survive faults",
        program: Program::Tests { target: SWARM, filter: "mirrors::" },
    },
    Search {
        name: "queues",
        about: "an acknowledged message never comes again",
        program: Program::Tests { target: SWARM, filter: "queue::" },
    },
    Search {
        name: "buckets",
        about: "compare-and-set is linearisable",
        program: Program::Tests { target: SWARM, filter: "buckets::" },
    },
    Search {
        name: "versus",
        about: "the engine answers as the real nats-server does",
        program: Program::Versus,
    },
    Search {
        name: "numbers",
        about: "inspector, stage and Results show the same numbers",
        program: Program::Tests { target: SWARM, filter: "page_numbers::" },
    },
    Search {
        name: "counts",
        about: "Results agrees with a recount, whatever the streams of a random design are named",
        program: Program::Tests { target: SWARM, filter: "counts::random::" },
    },
    Search {
        name: "misses",
        about: "the page agrees with Results after random changes of streams, and a miss is final",
        program: Program::Tests { target: ALL, filter: "the_page_agrees_with_the_counts_for_many" },
    },
    Search {
        name: "future",
        about: "statements about the future hold in a clone that runs on",
        program: Program::Tests { target: ALL, filter: "many_more_visitors_are_told" },
    },
    Search {
        name: "past",
        about: "no statement about the past changes",
        program: Program::Tests { target: ALL, filter: "statements_about_the_past" },
    },
    Search {
        name: "picture",
        about: "the stage agrees with the streams and the results",
        program: Program::Tests { target: ALL, filter: "cells_bars_and_badges" },
    },
    Search {
        name: "figures",
        about: "each figure stays legible and true at all widths",
        program: Program::Tests { target: ALL, filter: "legible_and_true_at_all_widths" },
    },
    Search {
        name: "presses",
        about: "after random presses, each figure answers its instruction or offers to start again",
        program: Program::Tests { target: ALL, filter: "or_offers_to_start_again" },
    },
    Search {
        name: "harm",
        about: "the caption names each harm as it grows",
        program: Program::Tests { target: ALL, filter: "in_the_caption_of_every_playground" },
    },
    Search {
        name: "retries",
        about: "the countdowns of mirrors, sources and links end with an attempt",
        program: Program::Tests { target: ALL, filter: "a_countdown_begins" },
    },
    Search {
        name: "status",
        about: "each cell of a status table tells what the real call gets",
        program: Program::Tests { target: ALL, filter: "each_cell_tells" },
    },
    Search {
        name: "controls",
        about: "random presses in a playground lead to no dead end",
        program: Program::Tests { target: ALL, filter: "no_dead_end_with_many_more_seeds" },
    },
    Search {
        name: "lessons",
        about: "a lesson comes to its end whatever its learner does",
        program: Program::Tests { target: SCENARIOS, filter: "whatever_its_learner_does" },
    },
    Search {
        name: "designs",
        about: "the tests of a challenge depend only on the design",
        program: Program::Tests { target: SCENARIOS, filter: "no_difference_to_the_tested_world" },
    },
    Search {
        name: "round-trips",
        about: "a run survives a link, a reload, a download and a host",
        program: Program::Tests { target: SCENARIOS, filter: "a_run_survives_each_round_trip" },
    },
    Search {
        name: "fuzz-api",
        about: "no API request crashes a server",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::api" },
    },
    Search {
        name: "fuzz-codec",
        about: "no bytes crash the protocol's parser",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::codec" },
    },
    Search {
        name: "fuzz-config",
        about: "no configuration file crashes the bridge",
        program: Program::Fuzzer { target: "--bin=bridge", test: "options::tests::config" },
    },
    Search {
        name: "fuzz-console",
        about: "no line crashes the console",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::console" },
    },
    Search {
        name: "fuzz-lesson",
        about: "no lesson file crashes the page",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::lesson" },
    },
    Search {
        name: "fuzz-link",
        about: "no shared link crashes the page",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::link" },
    },
    Search {
        name: "fuzz-snapshot",
        about: "no backup of a stream crashes a server",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::snapshot" },
    },
    Search {
        name: "fuzz-what-if",
        about: "no what-if crashes the page",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::what_if" },
    },
    Search {
        name: "fuzz-wire",
        about: "no bytes from a client crash a server",
        program: Program::Fuzzer { target: SCENARIOS, test: "fuzz::wire" },
    },
];

fn names() -> PossibleValuesParser {
    let names = SEARCHES.iter().map(|search| PossibleValue::new(search.name).help(search.about));
    PossibleValuesParser::new(names)
}

/// Runs a search, and fails if it finds a defect.
pub(crate) fn run(sh: &Shell, options: &SearchArgs) -> Result<()> {
    let SearchArgs { name, seeds, first, args } = options;
    let search = SEARCHES.iter().find(|search| search.name == name).context("no such search")?;
    match search.program {
        Program::Tests { target, filter } => run_tests(sh, target, &[filter], options),
        Program::Fuzzer { target, test } => run_tests(sh, target, &[test, "--exact"], options),
        Program::Versus => {
            // A history that the real server cannot play, or has no time for, is no defect.
            let own =
                [format!("--seeds={seeds}"), format!("--first={first}"), "--at-least=1".into()];
            conformance::versus(sh, &[own.as_slice(), args].concat())
        }
    }
}

fn run_tests(sh: &Shell, target: &str, selection: &[&str], options: &SearchArgs) -> Result<()> {
    let SearchArgs { name, seeds, first, args } = options;
    let command = util::cargo(sh, "test")
        .args(["--quiet", target, "--", "--include-ignored", "--nocapture"])
        .args(selection)
        .args(args)
        .env(COUNT_VARIABLE, seeds.to_string())
        .env(FIRST_VARIABLE, first.to_string());
    let log = Log::new(&format!("search-{name}-{first}"));
    let status = log.record(Command::from(command), Echo::On)?;
    ensure!(status.success(), "the search {name} has failed: {status}");
    // Otherwise a search whose test was renamed would find nothing, and pass.
    ensure!(log.has_run_a_test(), "no test has run for `{target} {}`", selection.join(" "));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The crate `testing` is no dependency, because every task would wait for the engine to compile.
    #[test]
    fn the_tests_read_the_variables_that_a_search_sets() {
        let reader = include_str!("../../crates/testing/src/seeds.rs");
        assert!(reader.contains(&format!("COUNT_VARIABLE: &str = {COUNT_VARIABLE:?}")));
        assert!(reader.contains(&format!("FIRST_VARIABLE: &str = {FIRST_VARIABLE:?}")));
    }
}
