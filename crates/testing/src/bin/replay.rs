//! Replays recorded cases against the engine. The search `versus` records random histories from the real
//! nats-server, and asks this program whether the engine answers the same.
#![allow(clippy::print_stdout, reason = "this is a command-line program")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use windtunnel_testing::conformance::{Case, replay};

/// Replays cases recorded from the real nats-server, and prints where the engine answers differently.
#[derive(Parser)]
struct Cli {
    /// Recorded cases, such as those in tests/conformance/cases
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

fn main() -> ExitCode {
    let mut exit_code = ExitCode::SUCCESS;
    for file in Cli::parse().files {
        match replay_file(&file) {
            Ok(()) => println!("pass {}", file.display()),
            Err(error) => {
                println!("FAIL {}\n{error}", file.display());
                exit_code = ExitCode::FAILURE;
            }
        }
    }
    exit_code
}

fn replay_file(file: &Path) -> anyhow::Result<()> {
    let case = Case::parse(&fs::read_to_string(file)?)?;
    replay(&case).map_err(anyhow::Error::msg)
}
