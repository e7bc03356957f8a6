//! `cargo xtask`: builds, serves and tests Windtunnel, and installs the tools for that. Pinned tools go
//! into `target/tools` and `node_modules`; anything else is announced first.

mod bench;
mod clients;
mod conformance;
mod hook;
mod licenses;
mod log;
mod page;
mod programs;
mod requirements;
mod runner;
mod rust_tools;
mod samples;
mod search;
mod server;
mod steps;
mod tools;
mod util;

use std::path::{self, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand};
use xshell::{Shell, cmd};

use steps::{Lane, Suite};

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
    /// Search for bugs: run a seeded test with other seeds
    Search(search::SearchArgs),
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
        Task::Search(args) => search::run(sh, &args),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistyped_arguments_are_refused() {
        let parses = |line: &str| Task::try_parse_from(line.split(' ')).is_ok();
        assert!(parses("xtask test --only lint --only native"));
        assert!(parses("xtask bench publish --sample-count 5"));
        assert!(!parses("xtask test --only nativ"));
        assert!(parses("xtask search versus --seeds 5 --first 9 -- --minutes 3"));
        assert!(!parses("xtask search fuzz-codex"));
        assert!(!parses("xtask search swarm --seeds 0"));
    }
}
