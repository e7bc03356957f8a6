//! `cargo xtask`: builds, serves and tests Windtunnel, and installs the tools for that. Pinned tools go
//! into `target/tools` and `node_modules`; anything else is announced first.

mod bench;
mod clients;
mod conformance;
mod hook;
mod licenses;
mod page;
mod requirements;
mod runner;
mod rust_tools;
mod samples;
mod server;
mod steps;
mod tools;
mod util;

use std::path::{self, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand, value_parser};
use xshell::{Shell, cmd};

use steps::{Lane, Suite};

/// The fuzz targets: the tests in `tests/scenarios/fuzz`, and `config` in the bridge.
const FUZZ_TARGETS: [&str; 9] =
    ["codec", "api", "config", "console", "lesson", "link", "snapshot", "what_if", "wire"];

/// Builds, serves and tests Windtunnel, and installs the tools for that.
#[derive(Parser)]
#[command(bin_name = "cargo xtask")]
enum Task {
    /// Serve the page with Trunk, and rebuild it after every change
    Serve {
        /// The port on 127.0.0.1
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Do not open a browser
        #[arg(long)]
        no_open: bool,
    },
    /// Build the page for publishing into dist/, with Trunk
    Build,
    /// Run the native tests, an official client and the main tasks in Chromium; installs what they need
    Test {
        /// Run the slower checks instead: lints, sweeps, the other clients and browser tests. They use the
        /// page that `cargo xtask test` has built
        #[arg(long, conflicts_with_all = ["only", "full"])]
        extended: bool,
        /// Run all checks with longer sweeps, confirm the recordings, and test the published page, in dist/
        #[arg(long)]
        full: bool,
        /// Run only this step, or group of steps such as "clients"; may be repeated
        #[arg(long, value_name = "STEP", value_parser = steps::names())]
        only: Vec<String>,
        /// Run only the steps of this lane, so that several machines can share the work
        #[arg(long, conflicts_with = "only")]
        lane: Option<Lane>,
    },
    /// Run random worlds through random faults
    Swarm {
        /// The number of worlds of each kind
        #[arg(long, default_value_t = 50, value_parser = value_parser!(u64).range(1..))]
        seeds: u64,
        /// The seed of the first world
        #[arg(long, default_value_t = 0)]
        first: u64,
    },
    /// Feed almost valid input to code that reads from outside
    Fuzz {
        /// The code to fuzz
        #[arg(value_parser = FUZZ_TARGETS)]
        target: String,
        /// How long to run
        #[arg(long, default_value_t = 1, value_parser = value_parser!(u64).range(1..))]
        minutes: u64,
        /// The first seed
        #[arg(long, default_value_t = 0)]
        seed: u64,
    },
    /// Play random histories on the real nats-server and on the engine, and compare them
    #[command(disable_help_flag = true)]
    Versus {
        /// The arguments of tests/conformance/versus.py; --help lists them
        #[arg(allow_hyphen_values = true)]
        args: Vec<String>,
    },
    /// Run the benchmarks
    Bench(bench::BenchArgs),
    /// Work with lessons
    #[command(subcommand)]
    Lesson(LessonTask),
    /// Run one step of the tests; `test` does this in a child process
    #[command(hide = true)]
    Step { name: String },
    /// Finish the site that Trunk has staged; Trunk calls this as a hook
    #[command(hide = true)]
    FinishSite,
}

#[derive(Subcommand)]
enum LessonTask {
    /// Play lessons without the page, and print the conditions that fail
    Check {
        /// The lessons' Markdown files
        #[arg(required = true)]
        files: Vec<PathBuf>,
        /// Also try destructive and lazy answers to every task
        #[arg(long)]
        wrong_answers: bool,
        /// Also use a playground's controls at random, and warn of captions that never appear
        #[arg(long)]
        captions: bool,
    },
}

fn main() -> ExitCode {
    match run(Task::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nxtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(task: Task) -> Result<()> {
    let sh = &Shell::new()?;
    sh.change_dir(util::root());
    sh.set_var("PYTHONDONTWRITEBYTECODE", "1");
    match task {
        Task::Serve { port, no_open } => page::serve(sh, port, !no_open),
        Task::Build => page::build(sh),
        Task::Test { only, full, .. } if !only.is_empty() => {
            runner::run(sh, &steps::named(&only), full)
        }
        Task::Test { full: true, lane, .. } => test(sh, Suite::Full, lane),
        Task::Test { extended: true, lane, .. } => test(sh, Suite::Extended, lane),
        Task::Test { lane, .. } => test(sh, Suite::Main, lane),
        Task::Swarm { seeds, first } => swarm(sh, seeds, first),
        Task::Fuzz { target, minutes, seed } => fuzz(sh, &target, minutes, seed),
        Task::Versus { args } => conformance::versus(sh, &args),
        Task::Bench(args) => bench::run(sh, &args),
        Task::Lesson(LessonTask::Check { files, wrong_answers, captions }) => {
            let files = files.iter().map(path::absolute).collect::<Result<Vec<_>, _>>()?;
            let lesson = util::build_binary(sh, "lesson", util::TEST_PROFILE)?;
            let flags =
                [wrong_answers.then_some("--wrong-answers"), captions.then_some("--captions")];
            let flags = flags.into_iter().flatten();
            Ok(cmd!(sh, "{lesson} check {flags...} {files...}").quiet().run()?)
        }
        Task::Step { name } => steps::named(&[name]).iter().try_for_each(|step| (step.run)(sh)),
        Task::FinishSite => util::phase("write the site", || hook::finish_site(sh)),
    }
}

fn test(sh: &Shell, suite: Suite, lane: Option<Lane>) -> Result<()> {
    let mut steps = suite.steps();
    if let Some(lane) = lane {
        steps.retain(|step| step.lane == lane);
    }
    runner::run(sh, &steps, suite == Suite::Full)
}

fn swarm(sh: &Shell, seeds: u64, first: u64) -> Result<()> {
    util::cargo(sh, "test")
        .args(["--quiet", "--test=swarm", "every_world", "--", "--include-ignored", "--nocapture"])
        .env("SWARM_SEEDS", seeds.to_string())
        .env("SWARM_FIRST", first.to_string())
        .run()?;
    Ok(())
}

fn fuzz(sh: &Shell, target: &str, minutes: u64, seed: u64) -> Result<()> {
    let (program, module) = match target {
        "config" => ("--bin=bridge", "options::tests"),
        _ => ("--test=scenarios", "fuzz"),
    };
    util::cargo(sh, "test")
        .args(["--quiet", program, &format!("{module}::{target}"), "--", "--exact", "--nocapture"])
        .env("FUZZ_SEED", seed.to_string())
        .env("FUZZ_MINUTES", minutes.to_string())
        .run()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistyped_arguments_are_refused() {
        let parses = |line: &str| Task::try_parse_from(line.split(' ')).is_ok();
        assert!(parses("xtask test --only lint --only native"));
        assert!(parses("xtask bench publish --sample-count 5"));
        assert!(!parses("xtask test --only nativ"));
        assert!(!parses("xtask fuzz codex"));
        assert!(!parses("xtask swarm --seeds 0"));
    }
}
