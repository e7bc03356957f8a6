//! A change as one line of text, such as `stream ORDERS replicas 5`: a thing, a setting and a value.
//!
//! All three come from the table of changes, so a new row needs nothing here.

use std::fmt;

use super::kind::{ChangeKind, Visitor};
use super::outline::Outline;
use super::plan::Plan;
use super::value::{Value, ValueType};
use super::{CHANGES, Change};
use crate::run::RecordedRun;

/// The most things that an error lists.
const MAX_LISTED: usize = 20;

/// A change as an author writes it. Unlike a [`Change`], it does not depend on a run.
#[derive(Debug, Clone)]
pub struct ChangeLine {
    /// The thing: `stream ORDERS`.
    address: String,
    kind: &'static ChangeKind,
    value: Value,
}

impl ChangeLine {
    /// Parses a line.
    ///
    /// # Errors
    /// The thing, the setting or the value is unknown. The message names the valid ones.
    pub fn parse(text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let noun = words.first().copied().unwrap_or_default();
        let kinds: Vec<&'static ChangeKind> =
            CHANGES.iter().copied().filter(|kind| kind.thing().nouns().contains(&noun)).collect();
        let Some(thing) = kinds.first().map(|kind| kind.thing()) else {
            return Err(format!(
                "a change begins with one of {}, as in: stream ORDERS replicas 5",
                all_nouns().join(", ")
            ));
        };
        let (address, rest) = words.split_at(words.len().min(1 + thing.name_count()));
        // Conditions write the same settings with hyphens.
        let setting = rest.first().copied().unwrap_or_default().replace('-', "_");
        let (kind, value) = match kinds.iter().find(|kind| kind.setting(noun) == Some(&setting)) {
            Some(kind) => (*kind, rest[1..].join(" ")),
            None => {
                let value = rest.join(" ");
                let takes_value = |kind: &&&ChangeKind| {
                    kind.setting(noun).is_none() && kind.value_type.parse(&value).is_some()
                };
                let kind = kinds.iter().find(takes_value);
                (*kind.ok_or_else(|| unknown_setting(noun, address, &kinds))?, value)
            }
        };
        match kind.value_type.parse(&value) {
            Some(value) if kind.value_type.accepts(&value) => {
                Ok(Self { address: address.join(" "), kind, value })
            }
            _ => Err(format!("{value:?} is not a valid value. {}", kind.value_type.expectation())),
        }
    }

    /// Returns the change that the line means in a run.
    ///
    /// # Errors
    /// The run lacks the thing, or has no room for the value. The message names the things that it has.
    pub fn resolve(&self, run: &RecordedRun) -> Result<Change, String> {
        let outline = Outline::new(run, |_| false);
        let thing = self.kind.thing();
        let mut visitor = Visitor::default();
        self.kind.visit(&mut Plan::new(&outline), &mut visitor);
        let mut others = Vec::new();
        for found in &visitor.found {
            let addresses = thing.addresses(&outline, &found.target);
            if addresses.contains(&self.address) {
                self.kind.check(&outline, &found.target, &self.value)?;
                return Ok(self.kind.change(&found.target, self.value.clone()));
            }
            let subject = thing.subject(&outline, &found.target);
            let other = addresses.first().map(|address| format!("{address} ({subject})"));
            if others.len() < MAX_LISTED && !others.contains(&other) {
                others.push(other);
            }
        }
        let others: Vec<String> = others.into_iter().flatten().collect();
        let others = if others.is_empty() { "nothing".to_owned() } else { others.join("; ") };
        Err(format!("this change does not apply to {}. It applies to: {others}.", self.address))
    }
}

impl PartialEq for ChangeLine {
    fn eq(&self, other: &Self) -> bool {
        self.address == other.address
            && self.kind.name == other.kind.name
            && self.value == other.value
    }
}

impl fmt::Display for ChangeLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address)?;
        let noun = self.address.split(' ').next().unwrap_or_default();
        if let Some(setting) = self.kind.setting(noun) {
            write!(f, " {setting}")?;
        }
        match (&self.kind.value_type, &self.value) {
            (ValueType::Replicas, Value::Number(replicas)) => write!(f, " {replicas}"),
            _ => write!(f, " {}", self.kind.format(&self.value)),
        }
    }
}

impl Change {
    /// Returns it as a line; none if the run lacks its target.
    pub fn line(&self, run: &RecordedRun) -> Option<ChangeLine> {
        let kind = self.row()?;
        let addresses = kind.thing().addresses(&Outline::new(run, |_| false), &self.target);
        Some(ChangeLine { address: addresses.into_iter().next()?, kind, value: self.value.clone() })
    }
}

impl ChangeKind {
    /// Returns its name without the noun of its line: `length` for `fault_length`, and none for `fault`.
    fn setting(&self, noun: &str) -> Option<&'static str> {
        match self.name.strip_prefix(noun) {
            Some(rest) => rest.strip_prefix('_'),
            None => Some(self.name),
        }
    }
}

fn all_nouns() -> Vec<&'static str> {
    let mut nouns = Vec::new();
    for noun in CHANGES.iter().flat_map(|kind| kind.thing().nouns()) {
        if !nouns.contains(&noun) {
            nouns.push(noun);
        }
    }
    nouns
}

fn unknown_setting(noun: &str, address: &[&str], kinds: &[&ChangeKind]) -> String {
    let word = |kind: &&ChangeKind| kind.setting(noun).or(kind.ready.first().copied());
    let settings: Vec<&str> = kinds.iter().filter_map(word).collect();
    format!("after {:?}, write one of: {}", address.join(" "), settings.join(", "))
}

#[cfg(test)]
mod tests {
    use super::ChangeLine;

    #[test]
    fn a_line_is_printed_in_its_usual_form() {
        for (written, printed) in [
            ("stream  ORDERS replicas R5", "stream ORDERS replicas 5"),
            ("consumer ORDERS/mail ack-wait 30s", "consumer ORDERS/mail ack_wait 30 s"),
            ("link us-east eu-west latency 5ms", "link us-east eu-west latency 5 ms"),
            ("fault 2 victim a follower", "fault 2 victim a follower"),
            ("fault 1 left out", "fault 1 left out"),
            ("workers in_progress none", "workers in_progress none"),
        ] {
            assert_eq!(ChangeLine::parse(written).unwrap().to_string(), printed);
        }
    }

    #[test]
    fn an_error_says_what_would_be_right() {
        for (line, hint) in [
            ("", "begins with one of stream, bucket"),
            ("stream", "write one of: replicas, storage"),
            ("stream ORDERS copies 5", "write one of: replicas, storage"),
            ("fault 1 gone", "write one of: left out, length"),
            ("stream ORDERS replicas 9", "from 1 to 5"),
            ("stream ORDERS discard all", "old, new"),
        ] {
            let error = ChangeLine::parse(line).unwrap_err();
            assert!(error.contains(hint), "{line}: {error}");
        }
    }
}
