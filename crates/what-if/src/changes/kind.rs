//! The rows of the table of changes.

use super::configs::Owner;
use super::plan::Plan;
use super::thing::Thing;
use super::value::{Value, ValueType};

/// A kind of change: a row of the table.
#[derive(Debug)]
pub struct ChangeKind {
    /// Its name in share links and in lines.
    pub name: &'static str,
    /// Its title in the menu.
    pub title: &'static str,
    pub(super) value_type: ValueType,
    /// The values that the menu offers, as the user would type them.
    pub(super) ready: &'static [&'static str],
    pub(super) label: RunLabel,
    /// The setting's trade-off, which one run may not show; empty if it has no cost. It must be true of every
    /// run and every value.
    pub note: &'static str,
    pub(super) scope: Scope,
}

/// The name of a changed run, such as "with R1". In a text, `{}` stands for the value.
#[derive(Debug)]
pub(super) enum RunLabel {
    Text(&'static str),
    /// The second text is for the value `none`.
    OrNone(&'static str, &'static str),
    Computed(fn(&str) -> String),
}

/// The part of a run that a kind of change applies to.
#[derive(Debug)]
pub(super) enum Scope {
    /// A field of the configuration of a stream or consumer.
    Config(Field),
    /// Anything else.
    Run {
        thing: Thing,
        /// Passes each place that sets a value to the visitor, in the order of time, and stores any new
        /// value.
        visit: fn(&mut Plan, &mut Visitor<'_>),
    },
}

/// A field of a configuration.
#[derive(Debug)]
pub(super) struct Field {
    /// Its name in the JetStream API.
    pub(super) key: &'static str,
    /// The things that have it.
    pub(super) owners: &'static [Owner],
    /// The number that the server uses if it is missing or zero.
    pub(super) default: u64,
}

/// A place that sets a value.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) target: String,
    pub(super) value: Value,
    /// The index of the input; `None` for the topology and the setup.
    pub(super) action: Option<usize>,
}

/// Records the places that set a value, and decides which of them to change.
#[derive(Debug, Default)]
pub(super) struct Visitor<'a> {
    /// The target to change, with its new value; `None` to change nothing.
    wanted: Option<(&'a str, &'a Value)>,
    pub(super) found: Vec<Found>,
}

impl<'a> Visitor<'a> {
    pub(super) const fn changing(target: &'a str, value: &'a Value) -> Self {
        Self { wanted: Some((target, value)), found: Vec::new() }
    }

    /// Returns whether it only lists the places.
    pub(super) const fn is_read_only(&self) -> bool {
        self.wanted.is_none()
    }

    /// Records a place. Returns the value to put there, if it has to change.
    pub(super) fn visit_value(
        &mut self,
        target: &str,
        action: Option<usize>,
        value: &Value,
    ) -> Option<&'a Value> {
        self.found.push(Found { target: target.to_owned(), value: value.clone(), action });
        let (wanted_target, wanted_value) = self.wanted?;
        (wanted_target == target && wanted_value != value).then_some(wanted_value)
    }

    /// Does the same as [`Self::visit_value`] for a number.
    pub(super) fn visit(
        &mut self,
        target: &str,
        action: Option<usize>,
        number: u64,
    ) -> Option<u64> {
        match self.visit_value(target, action, &Value::Number(number))? {
            Value::Number(wanted) => Some(*wanted),
            Value::Delays(_) | Value::Text(_) | Value::AsRecorded => None,
        }
    }
}
