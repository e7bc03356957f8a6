//! The flags with which natscli 0.5 sets a setting.

use crate::value::ValueType;

/// A flag of the `nats` CLI.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Flag {
    /// Its name, without the dashes.
    pub name: &'static str,
    /// The type of its value. A choice lists each word before its abbreviations.
    pub value_type: ValueType,
    /// Its help, in one line.
    pub help: &'static str,
    /// Its default as the help shows it, which may differ from the server's; empty if the help shows none.
    pub default: &'static str,
    /// True if it may be repeated.
    pub is_repeatable: bool,
    /// True for a switch that `--no-` in front of its name turns off.
    pub is_negatable: bool,
    /// True for a switch that is on when its setting is off.
    pub is_inverse: bool,
}

impl Flag {
    /// Stands for the flag of a setting that has none. Its name is empty, so no command line has it.
    pub const NONE: Self = Self::new("", ValueType::Text, "");

    pub(crate) const fn new(name: &'static str, value_type: ValueType, help: &'static str) -> Self {
        let is_repeatable = matches!(value_type, ValueType::Subjects | ValueType::Pairs);
        Self {
            name,
            value_type,
            help,
            default: "",
            is_repeatable,
            is_negatable: false,
            is_inverse: false,
        }
    }

    pub(crate) const fn default(self, default: &'static str) -> Self {
        Self { default, ..self }
    }

    pub(crate) const fn repeatable(self) -> Self {
        Self { is_repeatable: true, ..self }
    }
}

/// The changes of a setting for which the real CLI's `edit` has a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CliEdit {
    /// Every change.
    Any,
    /// Every change but a removal: `edit` ignores an empty value.
    SetOnly,
    /// Only a removal.
    RemoveOnly,
    /// No change.
    Never,
}
