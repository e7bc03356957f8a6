//! Fuzzing: recorded samples of real use are changed a little, at random, again and again, and no change may
//! crash the code. A failing input is shortened as far as possible and kept in a file, which every later run
//! tries first.
//!
//! The test command tries a few hundred inputs of each target, always the same. `cargo xtask search`
//! tries as many for each of its seeds. Odd seeds inflate the samples instead, which takes longer.
#![allow(clippy::disallowed_types, reason = "an input that does not end is noticed in real time")]

mod change;
mod inflate;

use std::cell::Cell;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestError, TestRng, TestRunner};

use crate::{files_in, in_repository, seeds};

/// The folder of inputs that once failed.
const FAILURES: &str = "tests/scenarios/fuzz/found";
/// The time limit for one input, without its [`queued_time`]. An input that takes longer counts as a hang.
const INPUT_TIMEOUT: Duration = Duration::from_secs(60);
/// The number of attempts to shorten a failing input.
const MAX_SHRINK_ATTEMPTS: u32 = 1_500;
/// The most bytes of all attempts to shorten a failing input: an inflated one is slow to try.
const MAX_SHRINK_BYTES: usize = 10_000_000;

/// A target of fuzzing.
pub struct FuzzTarget<'a> {
    /// Its name, with which the files of its failing inputs begin.
    pub name: &'static str,
    /// The recorded samples.
    pub samples: Vec<Vec<u8>>,
    /// The number of inputs for each seed.
    pub cases: u32,
    /// Takes an input, and panics if that fails. Returns whether at least a part of it was valid.
    pub run: &'a dyn Fn(&[u8]) -> bool,
}

/// The input that is being tried, the time at which that began, and the thread's [`queued_time`] then.
type CurrentInput = Arc<Mutex<Option<(Instant, Duration, Vec<u8>)>>>;

/// The file in which Linux has the scheduler's statistics of the thread that opens it.
const SCHEDULER_STATISTICS: &str = "/proc/thread-self/schedstat";

/// Returns how long a thread has waited for a processor, which other programs decide; zero without Linux.
fn queued_time(statistics: &Path) -> Duration {
    let text = fs::read_to_string(statistics).unwrap_or_default();
    Duration::from_nanos(text.split(' ').nth(1).and_then(|it| it.parse().ok()).unwrap_or(0))
}

impl FuzzTarget<'_> {
    /// Tries the inputs that failed before, and then new ones.
    pub fn fuzz(mut self) {
        // If two samples fail in the same way, the shorter one should be found.
        self.samples.sort_by(|a, b| (a.len(), a).cmp(&(b.len(), b)));
        let name = self.name;
        for file in files_in(FAILURES, "") {
            if !file.file_name().unwrap().to_string_lossy().starts_with(name) {
                continue;
            }
            let input = fs::read(&file).unwrap();
            let understood = self.try_input(&self.start_watchdog(), &input);
            assert!(understood.is_some(), "{name}: {} fails again", file.display());
        }
        let is_search = !seeds::are_default();
        let seeds = seeds::chosen_or(0..1);
        for seed in seeds.clone() {
            // A failing input fails many times while it is shortened. The test command captures that output.
            if is_search {
                std::panic::set_hook(Box::new(|_| {}));
            }
            let tried = self.tries(seed);
            if is_search {
                drop(std::panic::take_hook());
            }
            if let Err(input) = tried {
                let file = save_failure(name, &input);
                let text = String::from_utf8_lossy(&input);
                eprintln!(
                    "{name}, seed {seed}: this input fails, and is kept as {}:\n{text:.2000}",
                    file.display()
                );
                (self.run)(&input);
                panic!("{name}: it does not fail again: something is left to chance");
            }
        }
        eprintln!("{name}: {} inputs for each of the seeds {seeds:?}", self.cases);
    }

    /// Tries the inputs of a seed. Fails with an input that panics, as short as possible.
    pub fn tries(&self, seed: u64) -> Result<(), Vec<u8>> {
        let mut key = [0; 32];
        key[..8].copy_from_slice(&seed.to_le_bytes());
        let inflates = !seed.is_multiple_of(2);
        let inputs = if inflates {
            inflate::inputs(&self.samples).boxed()
        } else {
            change::inputs(&self.samples).boxed()
        };
        let config = Config {
            cases: self.cases,
            max_shrink_iters: if inflates { 0 } else { MAX_SHRINK_ATTEMPTS },
            failure_persistence: None,
            ..Config::default()
        };
        let current_input = self.start_watchdog();
        let understood = Cell::new(0);
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &key);
        let mut runner = TestRunner::new_with_rng(config, rng);
        let result = runner.run(&inputs, |input| {
            let result = self.try_input(&current_input, &input);
            prop_assert!(result.is_some());
            understood.set(understood.get() + u32::from(result == Some(true)));
            Ok(())
        });
        // Invalid inputs prove nothing, so some must be valid. Most inflated ones exceed a limit.
        let too_few = self.cases / if inflates { 20 } else { 8 };
        let problem = match result {
            Err(TestError::Fail(_, input)) => return Err(self.shorten(&current_input, input)),
            Ok(()) if understood.get() > too_few || !seeds::are_default() => return Ok(()),
            Ok(()) => format!("only {} inputs were understood", understood.get()),
            Err(TestError::Abort(why)) => why.to_string(),
        };
        // This panic must be printed.
        drop(std::panic::take_hook());
        panic!("{}, seed {seed}: {problem}", self.name);
    }

    /// Runs the target on an input. Returns whether the input is valid, or `None` if the target panics.
    fn try_input(&self, current_input: &CurrentInput, input: &[u8]) -> Option<bool> {
        let set_current =
            |value| *current_input.lock().unwrap_or_else(PoisonError::into_inner) = value;
        let queued = queued_time(Path::new(SCHEDULER_STATISTICS));
        set_current(Some((Instant::now(), queued, input.to_vec())));
        if !seeds::are_default() {
            // If the input ends the whole process, for example by endless recursion, it is found there.
            save(&in_repository("target/fuzz"), self.name, input);
        }
        let understood = catch_unwind(AssertUnwindSafe(|| (self.run)(input)));
        set_current(None);
        understood.ok()
    }

    /// Starts a thread that ends the process if an input takes too long, because nothing else can stop it.
    fn start_watchdog(&self) -> CurrentInput {
        let shared = CurrentInput::default();
        let name = self.name;
        let current_input = Arc::downgrade(&shared);
        let statistics = fs::canonicalize(SCHEDULER_STATISTICS).unwrap_or_default();
        std::thread::spawn(move || {
            while let Some(current_input) = current_input.upgrade() {
                let running = current_input.lock().unwrap_or_else(PoisonError::into_inner).clone();
                if let Some((since, queued, input)) = running
                    && since.elapsed()
                        > INPUT_TIMEOUT + queued_time(&statistics).saturating_sub(queued)
                {
                    let file = save_failure(name, &input);
                    eprintln!("{name}: this input does not come to an end: {}", file.display());
                    std::process::exit(1);
                }
                drop(current_input);
                std::thread::sleep(Duration::from_millis(500));
            }
        });
        shared
    }

    /// Shortens an input as long as it still fails, in the same or another way.
    fn shorten(&self, current_input: &CurrentInput, input: Vec<u8>) -> Vec<u8> {
        let mut best = input;
        let mut tries = (MAX_SHRINK_BYTES / best.len().max(1)).min(MAX_SHRINK_ATTEMPTS as usize);
        let mut size = best.len().div_ceil(2);
        while size > 0 {
            let mut at = 0;
            while at < best.len() && tries > 0 {
                let mut shorter = best.clone();
                shorter.drain(at..(at + size).min(best.len()));
                tries -= 1;
                match self.try_input(current_input, &shorter) {
                    Some(_) => at += size,
                    None => best = shorter,
                }
            }
            size /= 2;
        }
        best
    }
}

/// Keeps an input as a file named by the target and a hash.
fn save_failure(name: &str, input: &[u8]) -> PathBuf {
    // FNV-1a.
    let hash = input.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3)
    });
    save(&in_repository(FAILURES), &format!("{name}-{:08x}", hash as u32), input)
}

fn save(folder: &Path, name: &str, input: &[u8]) -> PathBuf {
    let file = folder.join(name);
    let written = fs::create_dir_all(folder).and_then(|()| fs::write(&file, input));
    if let Err(why) = written {
        eprintln!("{} cannot be written: {why}", file.display());
    }
    file
}
