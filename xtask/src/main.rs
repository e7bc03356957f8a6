//! `cargo xtask`: Windtunnel's build tool. It serves, builds and tests the project, and installs the tools
//! for that: pinned versions in `target/` and `node_modules/`. It announces what it adds to the machine
//! itself (a compilation target, a browser for the tests).

mod bench;
mod binary;
mod bridge;
mod browser;
mod cli;
mod clients;
mod exports;
mod failure;
mod host;
mod imports;
mod lanes;
mod module;
mod needs;
mod order;
mod page;
mod place;
mod refine;
mod report;
mod run;
mod serve;
mod site;
mod size;
mod sources;
mod steps;
mod tools;
mod trunk;
mod versus;

use std::process::ExitCode;

use cli::Task;
use failure::Failure;
use place::Place;
use run::Call;

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match cli::parse(&words).and_then(perform) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("\nxtask: {failure}");
            ExitCode::from(failure.exit_code())
        }
    }
}

fn perform(task: Task) -> Result<(), Failure> {
    let place = Place::find()?;
    match task {
        Task::Help => {
            println!("{}", cli::help());
            Ok(())
        }
        Task::Serve { port, open } => serve::serve(&place, port, open),
        Task::Build => page::build_and_report(&place),
        Task::Test { only } => steps::run(&place, &only),
        Task::QuickTest => steps::run_quick(&place),
        Task::Step { name } => steps::perform(&place, &name),
        Task::Swarm { seeds, first } => Call::cargo(&place)
            .args(["test", "--quiet", "--no-default-features", "--test", "swarm"])
            .args(["every_world", "--", "--nocapture"])
            .env("SWARM_SEEDS", seeds.to_string())
            .env("SWARM_FIRST", first.to_string())
            .run(),
        Task::Fuzz { target, seed, minutes } => {
            // Only the bridge reads a configuration.
            let (place_of, test) = match target.as_str() {
                "config" => {
                    (["--features=cli", "--bin=bridge"], "options::tests::config".to_string())
                }
                other => (["--test", "scenarios"], format!("fuzz::{other}")),
            };
            Call::cargo(&place)
                .args(["test", "--quiet", "--no-default-features"])
                .args(place_of)
                .args([test.as_str(), "--", "--exact", "--nocapture"])
                .env("FUZZ_SEED", seed.to_string())
                .env("FUZZ_MINUTES", minutes.to_string())
                .run()
        }
        Task::Versus { seeds, first, minutes } => versus::run(&place, seeds, first, minutes),
        Task::Bench { rest } => bench::run(&place, &rest),
        Task::LessonCheck { files } => Call::cargo(&place)
            .args(["run", "--quiet", "--profile", "test", "--no-default-features"])
            .args(["--features=cli", "--bin", "lesson", "--", "check"])
            .args(files)
            .run(),
        Task::Size => size::report(&place.dist()),
    }
}
