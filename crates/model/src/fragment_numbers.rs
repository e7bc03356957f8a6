//! The fragment numbers that the user sees. A program numbers every run, but code that is corrected or run
//! again keeps its displayed number.

use std::collections::BTreeSet;

use windtunnel_engine::client::user_program::Fragment;

use super::program::Programs;

/// The word that precedes the number of a run in error messages from the language runtimes.
const RUN_PREFIX: &str = "fragment ";

/// The displayed fragment number for each run of a program.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FragmentNumbers(Vec<u32>);

impl FragmentNumbers {
    /// Numbers the fragments of the program with this name. If it begins with code that an older program has
    /// run, as after a move to another region, it starts at the number that this code had there.
    pub fn new(programs: &Programs, name: &str) -> Self {
        let mut older: Vec<(&Fragment, u32)> = Vec::new();
        for program in &programs.all {
            let first = program.fragments.first();
            let same_code =
                older.iter().rfind(|(it, _)| first.is_some_and(|first| first.code == it.code));
            let mut number = same_code.map_or(1, |(_, number)| *number);
            let mut numbers = vec![number];
            for (before, next) in program.fragments.iter().zip(program.fragments.iter().skip(1)) {
                number += u32::from(!is_retry(before, &next.code));
                numbers.push(number);
            }
            if program.name == name {
                return Self(numbers);
            }
            older.extend(program.fragments.iter().zip(numbers));
        }
        Self::default()
    }

    /// Returns the label for the output of a run. Runs count from 1.
    pub fn label(&self, run: u32) -> String {
        let number = self.number(run);
        let is_retry = run > 1 && self.number(run - 1) == number;
        format!("Fragment {number}{}", if is_retry { ", again" } else { "" })
    }

    /// Replaces the run numbers in an error message with the displayed fragment numbers.
    pub fn renumber(&self, error: &str) -> String {
        let mut parts = error.split(RUN_PREFIX);
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let rest = part.trim_start_matches(|it: char| it.is_ascii_digit());
            // Python's `<fragment 3>`, and JavaScript's `at line 1 of fragment 3`.
            let is_location = text.ends_with('<') || text.ends_with(" of ");
            text += &match part.strip_suffix(rest).and_then(|digits| digits.parse().ok()) {
                Some(run) if is_location => format!("{RUN_PREFIX}{}{rest}", self.number(run)),
                _ => format!("{RUN_PREFIX}{part}"),
            };
        }
        text
    }

    /// Returns the displayed number of a run, counted from 1; the run's own number if the run is unknown.
    fn number(&self, run: u32) -> u32 {
        run.checked_sub(1).and_then(|index| self.0.get(index as usize)).copied().unwrap_or(run)
    }
}

/// Returns whether `code` is a retry of the fragment before it: the same code, the suggested correction, or
/// an edit after an error that keeps more than half of the text.
fn is_retry(before: &Fragment, code: &str) -> bool {
    let correction = before.hint.as_ref().and_then(|hint| hint.correction.as_deref());
    if *before.code == *code || correction == Some(code) {
        return true;
    }
    let old_lines: BTreeSet<&str> = before.code.lines().collect();
    let kept_bytes: usize =
        code.lines().filter(|line| old_lines.contains(line)).map(str::len).sum();
    before.error.is_some() && 2 * kept_bytes > code.len().max(before.code.len())
}
