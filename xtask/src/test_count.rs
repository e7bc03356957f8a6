//! Counts the tests that passed and failed in the output of a step, which may come from several test runners.
//! The final count adds up their own summaries. Until a runner prints its summary, its marks are counted.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Add;

/// The numbers of tests that passed and failed. A skipped test is in neither.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct TestCount {
    pub(crate) passed: usize,
    pub(crate) failed: usize,
}

impl TestCount {
    pub(crate) fn passed(passed: usize) -> Self {
        Self { passed, failed: 0 }
    }

    pub(crate) fn failed(failed: usize) -> Self {
        Self { passed: 0, failed }
    }

    fn unless_empty(self) -> Option<Self> {
        (self != Self::default()).then_some(self)
    }
}

impl Add for TestCount {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { passed: self.passed + other.passed, failed: self.failed + other.failed }
    }
}

impl fmt::Display for TestCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed", self.passed, self.failed)
    }
}

/// Returns the sum of the summaries in the output, or `None` if they report no test.
pub(crate) fn reported(output: &str) -> Option<TestCount> {
    Tally::read(output).reported.unless_empty()
}

/// Returns the count so far, with the tests of a runner that has not ended yet.
pub(crate) fn so_far(output: &str) -> Option<TestCount> {
    let tally = Tally::read(output);
    (tally.reported + tally.marked).unless_empty()
}

/// Returns whether a line has one character for each test, as Cargo and unittest print them.
pub(crate) fn is_row_of_dots(line: &str) -> bool {
    // Cargo ends a full row with its position, such as ` 87/154`.
    let marks = line.trim_end_matches(|it: char| it.is_ascii_digit() || it == '/').trim_end();
    !marks.is_empty() && marks.chars().all(|mark| ".isFE".contains(mark))
}

#[derive(Default)]
struct Tally {
    reported: TestCount,
    /// The tests that have got a mark since the last summary.
    marked: TestCount,
}

impl Tally {
    fn read(output: &str) -> Self {
        let mut tally = Self::default();
        let mut unittest = Unittest::default();
        for line in output.lines() {
            let summary =
                [cargo, playwright, node, script, versus].iter().find_map(|read| read(line));
            if let Some(count) = unittest.read(line).or(summary) {
                tally = Self { reported: tally.reported + count, marked: TestCount::default() };
            } else {
                tally.marked = tally.marked + marks(line);
            }
        }
        tally
    }
}

/// Returns the tests that a line marks as passed or failed.
fn marks(line: &str) -> TestCount {
    if is_row_of_dots(line) {
        let count = |marks: &[char]| line.matches(marks).count();
        return TestCount { passed: count(&['.']), failed: count(&['F', 'E']) };
    }
    match line.split_whitespace().next() {
        Some("✓" | "✔" | "ok") => TestCount::passed(1),
        Some("✘" | "✖" | "FAIL") => TestCount::failed(1),
        _ if line.ends_with(" --- FAILED") => TestCount::failed(1),
        _ => TestCount::default(),
    }
}

/// Returns the number that stands before a label, such as the 3 in `2 passed; 3 failed`.
fn number_before(label: &str, text: &str) -> Option<usize> {
    let (before, _) = text.split_once(label)?;
    before.split_whitespace().next_back()?.parse().ok()
}

/// Reads `test result: ok. 151 passed; 0 failed; 3 ignored; …`.
fn cargo(line: &str) -> Option<TestCount> {
    passed_and_failed(line.strip_prefix("test result: ")?)
}

/// Reads `338 passed, 1 failed`, with which our own scripts and `lesson check` end.
fn script(line: &str) -> Option<TestCount> {
    let (number, _) = line.split_once(" passed")?;
    number.parse::<usize>().ok()?;
    passed_and_failed(line)
}

fn passed_and_failed(text: &str) -> Option<TestCount> {
    let [passed, failed] = [" passed", " failed"].map(|label| number_before(label, text));
    Some(TestCount { passed: passed?, failed: failed? })
}

/// Reads a line of Playwright's summary, such as `  18 passed (2.2m)`.
fn playwright(line: &str) -> Option<TestCount> {
    let (number, outcome) = line.strip_prefix("  ")?.split_once(' ')?;
    let number = number.parse().ok()?;
    if outcome.starts_with("passed (") {
        return Some(TestCount::passed(number));
    }
    (outcome == "failed").then(|| TestCount::failed(number))
}

/// Reads a line of the summary of `node --test`, such as `ℹ pass 2`. A test that times out is cancelled.
fn node(line: &str) -> Option<TestCount> {
    let (outcome, number) = line.strip_prefix("ℹ ")?.split_once(' ')?;
    let number = number.parse().ok()?;
    match outcome {
        "pass" => Some(TestCount::passed(number)),
        "fail" | "cancelled" => Some(TestCount::failed(number)),
        _ => None,
    }
}

/// Reads `20 histories in 31 s: 19 same, 1 differs`. Only that verdict fails a run of `versus.py`.
fn versus(line: &str) -> Option<TestCount> {
    let (played, verdicts) = line.split_once(" histories in ")?;
    let failed = number_before(" differs", verdicts).unwrap_or(0);
    Some(TestCount { passed: played.parse::<usize>().ok()?.saturating_sub(failed), failed })
}

/// The summary of Python's unittest, which takes several lines.
#[derive(Default)]
struct Unittest<'a> {
    /// The tests that the report names. Its own number of failures counts each subtest.
    failed: BTreeSet<&'a str>,
    ran: Option<usize>,
}

impl<'a> Unittest<'a> {
    /// Reads a line, and returns the count if it is the last line of the summary.
    fn read(&mut self, line: &'a str) -> Option<TestCount> {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["FAIL:" | "ERROR:", _, test, ..] if test.starts_with('(') => {
                self.failed.insert(test);
            }
            ["Ran", number, "test" | "tests", "in", _] => self.ran = number.parse().ok(),
            ["OK" | "FAILED", ..] => {
                let ran = self.ran.take()?;
                let failed = std::mem::take(&mut self.failed).len();
                let skipped =
                    line.split([' ', '(', ',', ')']).find_map(|it| it.strip_prefix("skipped="));
                let skipped = skipped.and_then(|number| number.parse().ok()).unwrap_or(0);
                return Some(TestCount { passed: ran.saturating_sub(failed + skipped), failed });
            }
            _ => {}
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARGO: &str = "\
$ cargo test --locked --quiet

running 154 tests
....................................................................ii................. 87/154
..i................................................................
test result: ok. 151 passed; 0 failed; 3 ignored; 0 measured; 0 filtered out; finished in 1.45s


running 4 tests
. 1/4
b --- FAILED
i.
failures:
    b

test result: FAILED. 2 passed; 1 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.92s
";

    const PLAYWRIGHT: &str = "\
Running 3 tests using 1 worker

  ✓  1 p.spec.mjs:2:1 › one (5ms)
  ✘  2 p.spec.mjs:2:21 › two (4ms)
  -  3 p.spec.mjs:2:66 › three

  1) p.spec.mjs:2:21 › two ───────────

  1 failed
    p.spec.mjs:2:21 › two ────────────
  1 skipped
  1 passed (9.0s)
";

    const NODE: &str = "\
✔ one (1.579974ms)
✔ two (0.335077ms)
✖ three (0.908168ms)
﹣ four (0.264392ms) # SKIP
ℹ tests 4
ℹ pass 2
ℹ fail 1
ℹ cancelled 0
ℹ skipped 1

✖ failing tests:

✖ three (0.908168ms)
";

    const UNITTEST: &str = "\
.FEsFF
======================================================================
ERROR: test_c (test_a.T.test_c)
======================================================================
FAIL: test_b (test_a.T.test_b)
======================================================================
FAIL: test_e (test_a.T.test_e) [0]
======================================================================
FAIL: test_e (test_a.T.test_e) [1]
----------------------------------------------------------------------
Ran 5 tests in 0.018s

FAILED (failures=3, errors=1, skipped=1)
";

    fn count(passed: usize, failed: usize) -> Option<TestCount> {
        Some(TestCount { passed, failed })
    }

    #[test]
    fn the_summary_of_each_runner_is_read() {
        assert_eq!(reported(CARGO), count(153, 1));
        assert_eq!(reported(PLAYWRIGHT), count(1, 1));
        assert_eq!(reported(NODE), count(2, 1));
        assert_eq!(reported(UNITTEST), count(1, 3));
        assert_eq!(reported("........\nRan 8 tests in 0.116s\n\nOK\n"), count(8, 0));
    }

    #[test]
    fn the_summaries_of_our_own_scripts_are_read() {
        assert_eq!(reported(&TestCount { passed: 7, failed: 2 }.to_string()), count(7, 2));
        let cases = "337 passed (4 of them not at once), 2 failed, 0 skipped of 339 in 95s";
        assert_eq!(reported(cases), count(337, 2));
        assert_eq!(reported("20 histories in 31 s: 20 same"), count(20, 0));
        assert_eq!(reported("19 histories in 31 s: 17 same, 2 differs, 1 no time"), count(17, 2));
    }

    #[test]
    fn the_runners_of_one_step_add_up() {
        assert_eq!(reported(&[UNITTEST, PLAYWRIGHT, UNITTEST, NODE].concat()), count(5, 8));
    }

    #[test]
    fn a_build_or_a_lint_has_no_count() {
        let output = "... write the site\n   Compiling itoa v1.0.19\nAll checks passed!\n\
            41 files already formatted\nOK\nerror: 2 targets failed\n";
        assert_eq!((reported(output), so_far(output)), (None, None));
    }

    #[test]
    fn marks_count_only_until_the_summary_replaces_them() {
        let before = |output: &'static str, end: &str| output.split_once(end).unwrap().0;
        assert_eq!(so_far(before(CARGO, "test result: ok")), count(151, 0));
        assert_eq!(reported(before(CARGO, "test result: ok")), None);
        assert_eq!(so_far(before(CARGO, "failures:")), count(153, 1));
        assert_eq!(so_far(CARGO), count(153, 1));
        assert_eq!(so_far(before(PLAYWRIGHT, "  1)")), count(1, 1));
        assert_eq!(so_far(before(NODE, "ℹ")), count(2, 1));
    }
}
