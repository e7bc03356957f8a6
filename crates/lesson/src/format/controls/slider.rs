//! The steps of a slider: a range such as `0ms to 2s`, or a list such as `5s 30s never=0s`.

use windtunnel_console::{ibytes, parse_bytes};
use windtunnel_engine::nats::time::{go_duration, parse_duration};

/// The most steps of a slider.
const MAX_STEPS: usize = 40;

/// The most intervals into which a range is divided.
const INTERVALS: u64 = 20;

/// The nanoseconds in a second. A plain number is read as seconds, so that it may have decimals.
const NANOS_PER_SECOND: u64 = 1_000_000_000;

/// The steps of a slider, from left to right; at least two.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Steps(Vec<SliderStep>);

/// A position of a slider.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SliderStep {
    /// The argument for commands.
    pub value: String,
    /// The words that the user sees.
    pub label: String,
}

/// The unit of a slider's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Unit {
    Number,
    Duration,
    Bytes,
}

/// A value that can be compared: in nanoseconds, in bytes, or in billionths.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Quantity {
    unit: Unit,
    amount: u64,
}

impl Quantity {
    fn parse(text: &str) -> Option<Self> {
        if !text.starts_with(|first: char| first.is_ascii_digit()) {
            return None;
        }
        let (unit, amount) = if text.ends_with(|last: char| last.is_ascii_digit()) {
            (Unit::Number, parse_duration(&format!("{text}s"))?)
        } else if text.ends_with('B') {
            (Unit::Bytes, u64::try_from(parse_bytes(text)?).ok()?)
        } else {
            (Unit::Duration, parse_duration(text)?)
        };
        Some(Self { unit, amount })
    }

    /// Returns the quantity as an argument of a command.
    fn argument(self) -> String {
        match self.unit {
            Unit::Number => (self.amount / NANOS_PER_SECOND).to_string(),
            Unit::Duration => go_duration(self.amount),
            Unit::Bytes => format!("{}B", self.amount),
        }
    }

    /// Returns the smallest round interval of which [`INTERVALS`] cover this quantity.
    fn interval(self) -> u64 {
        let least = self.amount.div_ceil(INTERVALS);
        if self.unit == Unit::Bytes {
            return least.next_power_of_two();
        }
        let smallest = if self.unit == Unit::Number { NANOS_PER_SECOND } else { 1 };
        let powers = std::iter::successors(Some(smallest), |power: &u64| power.checked_mul(10));
        let mut round = powers.flat_map(|power| [1, 2, 5].map(|times| power.saturating_mul(times)));
        round.find(|interval| *interval >= least).unwrap_or(least)
    }
}

impl SliderStep {
    fn new(value: String) -> Self {
        Self { label: label_of(&value), value }
    }
}

/// Returns a value for reading: `1.5s` is "1.5 s", and `1m0s` is "1 min".
fn label_of(value: &str) -> String {
    match Quantity::parse(value) {
        Some(Quantity { unit: Unit::Bytes, amount }) => ibytes(amount).replace(".0 ", " "),
        Some(Quantity { unit: Unit::Duration, amount }) => {
            let text = go_duration(amount);
            if let Some(minutes) = text.strip_suffix("m0s").filter(|it| !it.contains('h')) {
                return format!("{minutes} min");
            }
            let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(0));
            if unit.chars().all(char::is_alphabetic) { format!("{number} {unit}") } else { text }
        }
        _ if value.is_empty() => "none".to_owned(),
        _ => value.to_owned(),
    }
}

impl Steps {
    /// Parses a range or a list.
    ///
    /// # Errors
    /// A sentence with the right forms.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let steps = match text.split_once(" to ") {
            Some((from, to)) => range_steps(from.trim(), to.trim()).ok_or(
                "a range goes from a smaller value to a larger one of the same kind: \
                 1 to 10, 0ms to 2s, or 1KiB to 1MiB",
            )?,
            None => text.split_whitespace().map(parse_listed_step).collect(),
        };
        if !(2..=MAX_STEPS).contains(&steps.len()) {
            return Err(format!("a slider has 2 to {MAX_STEPS} steps: 1 to 10, or 1s 5s never=0s"));
        }
        Ok(Self(steps))
    }

    /// Returns the steps, from left to right.
    pub fn all(&self) -> &[SliderStep] {
        &self.0
    }

    /// Returns whether the user sees a quantity among the steps. If not, they are drawn as radio buttons.
    pub fn has_quantities(&self) -> bool {
        self.0.iter().any(|step| step.label.starts_with(|first: char| first.is_ascii_digit()))
    }

    /// Returns the index of the step that has this value, however it is written. An empty value stands for
    /// no limit, which commands write as -1 or 0.
    pub fn position(&self, value: &str) -> Option<usize> {
        self.0.iter().position(|step| match value {
            "" => step.value == "-1" || self.amount(&step.value) == Some(0),
            _ if step.value == value => true,
            _ => self.amount(value).is_some_and(|it| self.amount(&step.value) == Some(it)),
        })
    }

    /// Returns the index of the step that is closest to a value.
    pub fn nearest(&self, value: &str) -> usize {
        let distance =
            |step: &SliderStep| Some(self.amount(&step.value)?.abs_diff(self.amount(value)?));
        let distances = self.0.iter().enumerate().filter_map(|(n, it)| Some((distance(it)?, n)));
        let closest = distances.min().map_or(self.0.len() - 1, |(_, index)| index);
        self.position(value).unwrap_or(closest)
    }

    /// Returns the words for a value, which need not be one of the steps.
    pub fn label(&self, value: &str) -> String {
        match self.position(value) {
            Some(index) => self.0[index].label.clone(),
            None => label_of(value),
        }
    }

    /// Returns a value in the unit of the steps. The world gives sizes as plain numbers.
    fn amount(&self, value: &str) -> Option<u64> {
        let has_sizes = self.0.iter().any(|step| step.value.ends_with('B'));
        match value.parse() {
            Ok(bytes) if has_sizes => Some(bytes),
            _ => Some(Quantity::parse(value)?.amount),
        }
    }
}

/// Parses `5s` or `never=0s`.
fn parse_listed_step(word: &str) -> SliderStep {
    match word.split_once('=') {
        Some((label, value)) => SliderStep { value: value.to_owned(), label: label.to_owned() },
        None => SliderStep::new(word.to_owned()),
    }
}

/// Returns both ends of a range, and the round values between them.
fn range_steps(first: &str, last: &str) -> Option<Vec<SliderStep>> {
    let from = Quantity::parse(first)?;
    let to = Quantity::parse(last)?;
    if from.unit != to.unit || from.amount >= to.amount {
        return None;
    }
    let interval = Quantity { amount: to.amount - from.amount, ..to }.interval();
    let between = (from.amount / interval + 1..to.amount.div_ceil(interval))
        .map(|times| Quantity { amount: times * interval, ..to }.argument());
    let values = std::iter::once(first.to_owned()).chain(between).chain([last.to_owned()]);
    Some(values.map(SliderStep::new).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(text: &str) -> Vec<String> {
        Steps::parse(text).unwrap().0.into_iter().map(|step| step.label).collect()
    }

    #[test]
    fn a_range_has_round_steps() {
        assert_eq!(labels("1 to 4"), ["1", "2", "3", "4"]);
        assert_eq!(labels("1 to 100")[..3], ["1", "5", "10"]);
        assert_eq!(labels("0ms to 2s")[9..12], ["900 ms", "1 s", "1.1 s"]);
        assert_eq!(labels("1KiB to 1MiB")[..3], ["1 KiB", "64 KiB", "128 KiB"]);
        for wrong in ["2 to 1", "1 to 2s", "a to b", "1", ""] {
            assert!(Steps::parse(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn steps_are_quantities_if_the_user_sees_one() {
        let cases =
            [("1 to 3", true), ("10s never=0s", true), ("old new", false), ("first #3=3", false)];
        for (text, expected) in cases {
            assert_eq!(Steps::parse(text).unwrap().has_quantities(), expected, "{text}");
        }
    }

    #[test]
    fn a_value_between_the_steps_keeps_its_own_label() {
        let steps = Steps::parse("5s 1m never=0s").unwrap();
        assert_eq!((steps.nearest("7s"), steps.label("7s")), (0, "7 s".to_owned()));
        assert_eq!((steps.nearest("1m0s"), steps.label("1m0s")), (1, "1 min".to_owned()));
        assert_eq!((steps.nearest(""), steps.label("")), (2, "never".to_owned()));
        assert_eq!(Steps::parse("1KiB 2KiB").unwrap().position("2048"), Some(1));
    }
}
