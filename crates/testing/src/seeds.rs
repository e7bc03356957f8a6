//! The seeds of a seeded test. It has default ones, and becomes a search for bugs when someone chooses
//! others: `cargo xtask search NAME --seeds N --first S` passes them in two environment variables.

use std::env;
use std::ops::Range;

const COUNT_VARIABLE: &str = "SEARCH_SEEDS";
const FIRST_VARIABLE: &str = "SEARCH_FIRST";

/// Returns the seeds that were chosen for a search, or else `default`.
pub fn chosen_or(default: Range<u64>) -> Range<u64> {
    range(default, read(FIRST_VARIABLE), read(COUNT_VARIABLE))
}

/// Returns whether the test runs with its default seeds. Only then may it demand that something has
/// occurred at all, which shows that it is not vacuous. Other seeds may lack that by chance, and a search
/// must fail only for a defect.
pub fn are_default() -> bool {
    read(FIRST_VARIABLE).is_none() && read(COUNT_VARIABLE).is_none()
}

/// Returns the beginning of a shell command that runs a test with one seed.
pub fn command_prefix(seed: u64) -> String {
    format!("{COUNT_VARIABLE}=1 {FIRST_VARIABLE}={seed}")
}

fn read(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}")))
}

fn range(default: Range<u64>, first: Option<u64>, count: Option<u64>) -> Range<u64> {
    let count = count.unwrap_or(default.end.saturating_sub(default.start));
    let first = first.unwrap_or(default.start);
    first..first.saturating_add(count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_chosen_keeps_its_default() {
        assert_eq!(range(10..50, None, None), 10..50);
        assert_eq!(range(10..50, Some(1_000), Some(3)), 1_000..1_003);
        assert_eq!(range(10..50, Some(1_000), None), 1_000..1_040);
        assert_eq!(range(10..50, None, Some(3)), 10..13);
    }
}
