//! Code that the tests of several crates share. Neither the page nor the bridge links it.
//!
//! * [`check`]: the properties that must hold of every world.
//! * [`conformance`]: replays recordings of the real nats-server.
//! * [`designs`]: seeded random designs, as console lines.
//! * [`fuzzer`]: tries almost valid inputs.
//! * [`seeds`]: the seeds of a test, or those of a search.
//! * [`worlds`]: starting worlds.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    reason = "what goes wrong here is to stop the test"
)]

pub mod check;
pub mod conformance;
pub mod designs;
pub mod fuzzer;
pub mod seeds;
pub mod worlds;

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the absolute path of a file or folder of the repository.
pub fn in_repository(path: impl AsRef<Path>) -> PathBuf {
    Path::new(env!("CARGO_WORKSPACE_DIR")).join(path)
}

/// Returns the text of a file of the repository.
pub fn read_text(path: impl AsRef<Path>) -> String {
    fs::read_to_string(in_repository(path)).unwrap()
}

/// Returns the text of a file in `content`, such as `talks/power-cut.md`.
pub fn read_content(file: &str) -> String {
    read_text(Path::new("content").join(file))
}

/// Returns the files in and below a folder of the repository whose names end in `suffix`, sorted.
pub fn files_in(folder: impl AsRef<Path>, suffix: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(in_repository(folder)).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(files_in(path, suffix));
        } else if path.to_string_lossy().ends_with(suffix) {
            files.push(path);
        }
    }
    files.sort();
    files
}

/// Returns the number of seeds for a sweep: all of `seeds` in `cargo xtask test --full`, and otherwise a
/// quarter of them, rounded up.
pub fn sweep_size(seeds: u64) -> u64 {
    let is_full = std::env::var("FULL").is_ok_and(|value| value == "1");
    if is_full { seeds } else { seeds.div_ceil(4) }
}
