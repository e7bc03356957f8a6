//! Runs one storm or script for each of many seeds, on all cores. A seed that fails is printed, with the
//! command that runs it again.

use std::fmt::Display;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};

use windtunnel_testing::check::Violation;
use windtunnel_testing::seeds::{are_default, chosen_or, command_prefix};

use crate::storm::Storm;

/// A run that can say what was done to its world.
pub(crate) trait Logged {
    /// Returns its world in a few words.
    fn about(&self) -> &str;
    /// Returns its inputs, one on each line.
    fn log(&self) -> &str;
}

impl<S: AsRef<Storm>> Logged for S {
    fn about(&self) -> &str {
        &self.as_ref().plan.about
    }

    fn log(&self) -> &str {
        &self.as_ref().log
    }
}

/// Returns the seeds of a search, or else the usual ones and those that once found a defect.
pub(crate) fn seeds(usual: Range<u64>, regression_seeds: &[u64]) -> Vec<u64> {
    let regression_seeds = if are_default() { regression_seeds } else { &[] };
    chosen_or(usual).chain(regression_seeds.iter().copied()).collect()
}

/// Runs a storm for each seed and returns the results. A storm that fails fails the test.
pub(crate) fn run_all<S: Logged, T: Send>(
    seeds: &[u64],
    begin: impl Fn(u64) -> S + Sync,
    run: impl Fn(&mut S) -> Result<T, Violation> + Sync,
) -> Vec<T> {
    let test = std::thread::current().name().unwrap_or_default().to_owned();
    let run_seed = |seed: &u64| {
        run_one(*seed, seeds.len() == 1, &begin, &run).map_err(|why| {
            let prefix = command_prefix(*seed);
            format!("{why}\n  {prefix} cargo test --test swarm {test} -- --include-ignored")
        })
    };
    let next = AtomicUsize::new(0);
    let work = || {
        let own_seeds = std::iter::from_fn(|| seeds.get(next.fetch_add(1, Ordering::Relaxed)));
        own_seeds.map(run_seed).collect::<Vec<_>>()
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let results: Vec<_> = std::thread::scope(|scope| {
        let handles: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        handles.into_iter().flat_map(|handle| handle.join().unwrap()).collect()
    });
    let failed: Vec<String> = results.iter().filter_map(|it| it.as_ref().err().cloned()).collect();
    assert!(failed.is_empty(), "{} of {} fail:\n{}", failed.len(), seeds.len(), failed.join("\n"));
    results.into_iter().flatten().collect()
}

/// Runs the storm of one seed, and prints its log if it is the only one.
fn run_one<S: Logged, T>(
    seed: u64,
    is_only_seed: bool,
    begin: impl Fn(u64) -> S,
    run: impl Fn(&mut S) -> Result<T, Violation>,
) -> Result<T, String> {
    let mut storm = None;
    let result = catch_unwind(AssertUnwindSafe(|| run(storm.insert(begin(seed)))));
    let result = match result {
        Ok(result) => result.map_err(|violation| violation.to_string()),
        Err(panic) => {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
            Err(text.unwrap_or("it panicked").to_owned())
        }
    };
    let about = storm.as_ref().map_or("world", Logged::about);
    if let (Some(storm), true) = (&storm, is_only_seed) {
        let why: &dyn Display = result.as_ref().err().map_or(&"it is well", |why| why);
        eprintln!("{}seed {seed}, a {about}: {why}", storm.log());
    }
    // A failure is printed at once, because a long search may be interrupted.
    result
        .map_err(|why| format!("seed {seed}, a {about}: {why}"))
        .inspect_err(|it| eprintln!("{it}"))
}
