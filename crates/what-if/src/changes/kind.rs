//! The rows of the table of changes.

use windtunnel_settings::Setting;

use super::configs::Owner;
use super::plan::Plan;
use super::thing::Thing;
use super::value::{NONE, Value, ValueType};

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
    /// The name of a changed run: "with R1".
    pub(super) label: Wording,
    /// The words that follow "What if" in the heading of a comparison. `{thing}` stands for the target.
    pub(super) question: Wording,
    /// The setting's trade-off, which one run may not show; empty if it has no cost. It must be true of every
    /// run and every value.
    pub note: &'static str,
    pub(super) scope: Scope,
}

/// Words that depend on a value. In a text, `{}` stands for the value, and `{s}` for the ending of a plural.
#[derive(Debug)]
pub(super) enum Wording {
    Text(&'static str),
    /// The second text is for the value `none`.
    OrNone(&'static str, &'static str),
    /// A text for each word of a [`ValueType::Choice`], in their order.
    ByChoice(&'static [&'static str]),
    Computed(fn(&str) -> String),
}

impl Wording {
    /// Returns the words for a value of this type.
    pub(super) fn fill(&self, value_type: &ValueType, value: &Value) -> String {
        let word = value_type.format(value);
        match (self, value) {
            (Self::OrNone(_, text), _) if word == NONE => (*text).to_owned(),
            (Self::Text(text) | Self::OrNone(text, _), _) => {
                text.replace("{s}", if word == "1" { "" } else { "s" }).replace("{}", &word)
            }
            (Self::ByChoice(texts), Value::Number(index)) => {
                let text = usize::try_from(*index).ok().and_then(|index| texts.get(index));
                text.copied().unwrap_or_default().to_owned()
            }
            (Self::ByChoice(_), _) => word,
            (Self::Computed(write), _) => write(&word),
        }
    }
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
    pub(super) setting: &'static Setting,
    /// The things that have it.
    pub(super) owners: &'static [Owner],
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
