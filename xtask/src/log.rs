//! The output of a long command. It goes to a file, so that the output of parallel steps is not mixed up, and
//! so that its progress can be shown while it runs.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::Result;

use crate::util::root;

const FOLDER: &str = "target/steps";
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
/// The number of characters of the latest output that a line of progress quotes.
const QUOTED_CHARS: usize = 70;

/// The choice of whether the output is also printed while the command runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Echo {
    On,
    Off,
}

/// The file with the output of a step or a search.
pub(crate) struct Log {
    name: String,
}

impl Log {
    pub(crate) fn new(name: &str) -> Self {
        Self { name: name.to_owned() }
    }

    /// Runs a command with its output in this log, and prints a line of progress every half minute.
    pub(crate) fn record(&self, mut command: Command, echo: Echo) -> Result<ExitStatus> {
        fs::create_dir_all(root().join(FOLDER))?;
        // Not a pipe: it would stay open for as long as a server lives that a failed test has left behind.
        let file = File::create(self.path())?;
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file);
        // Colour codes would clutter the file, and hide empty runs from `without_empty_runs`.
        let mut child = command.env_remove("FORCE_COLOR").spawn()?;
        let start = Instant::now();
        let mut next_progress = PROGRESS_INTERVAL;
        let mut echoed_lines = 0;
        loop {
            let status = child.try_wait()?;
            if echo == Echo::On {
                let text = self.text();
                let is_complete = |line: &&str| status.is_some() || line.ends_with('\n');
                for line in text.split_inclusive('\n').skip(echoed_lines).filter(is_complete) {
                    print!("{line}");
                    echoed_lines += 1;
                }
            }
            if let Some(status) = status {
                return Ok(status);
            }
            let elapsed = start.elapsed();
            if elapsed >= next_progress {
                println!("{}", progress(&self.name, elapsed, &self.text()));
                next_progress = elapsed + PROGRESS_INTERVAL;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Returns the output so far, without empty test runs.
    pub(crate) fn text(&self) -> String {
        let bytes = fs::read(self.path()).unwrap_or_default();
        without_empty_runs(&String::from_utf8_lossy(&bytes))
    }

    /// Returns whether Cargo has run a test.
    pub(crate) fn has_run_a_test(&self) -> bool {
        self.text().contains("test result: ")
    }

    fn path(&self) -> PathBuf {
        root().join(FOLDER).join(format!("{}.log", self.name))
    }
}

/// Returns a line with the time that a command has taken, and its latest output.
fn progress(name: &str, elapsed: Duration, output: &str) -> String {
    let mut line = format!("... {name}: {} s", elapsed.as_secs());
    if let Some(latest) = output.lines().map(str::trim).rfind(|line| !line.is_empty()) {
        line += " | ";
        line.extend(latest.chars().take(QUOTED_CHARS));
    }
    line
}

/// Removes the runs of Cargo's test programs in which a filter, such as `--ignored`, has left no test.
fn without_empty_runs(output: &str) -> String {
    let mut kept = String::new();
    let mut is_in_empty_run = false;
    for line in output.split_inclusive('\n') {
        if !line.trim().is_empty() {
            is_in_empty_run = line.trim() == "running 0 tests"
                || line.starts_with("test result: ok. 0 passed; 0 failed; 0 ignored;");
        }
        if !is_in_empty_run {
            kept += line;
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    const EMPTY_RUN: &str = "\nrunning 0 tests\n\n\
        test result: ok. 0 passed; 0 failed; 0 ignored; 0 measured; 35 filtered out; finished in 0.00s\n\n";
    const RUN: &str = "\nrunning 2 tests\n..\n\
        test result: ok. 2 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 1.24s\n\n";

    #[test]
    fn only_empty_runs_are_removed() {
        let output = [EMPTY_RUN, RUN, EMPTY_RUN, EMPTY_RUN, RUN].concat();
        assert_eq!(without_empty_runs(&output), [RUN, RUN].concat());
    }

    #[test]
    fn progress_has_the_latest_output() {
        let line = |output: &str| progress("native", Duration::from_secs(30), output);
        assert_eq!(line(""), "... native: 30 s");
        assert_eq!(
            line("   Compiling itoa v1.0.19\n"),
            "... native: 30 s | Compiling itoa v1.0.19"
        );
        assert_eq!(line(&format!("{RUN}\nrunning 34 tests\n..i.")), "... native: 30 s | ..i.");
    }
}
