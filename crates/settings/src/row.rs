//! The row of a setting. It begins with what most settings have, and its methods say how this one differs.

use crate::flag::{CliEdit, Flag};
use crate::value::{DefaultValue, ValueType};

/// Defines a constant for each row, and `ALL` for their list. A row's doc comment is its description. A row
/// without one keeps the description of the row that it is made from.
macro_rules! settings {
    ($($(#[doc = $line:literal])* $name:ident = $row:expr;)*) => {
        /// The rows of this module, in the order in which samples write them.
        pub static ALL: &[Setting] = &[$($name),*];
        $(
            $(#[doc = $line])*
            #[doc = "\nA row of [`ALL`]."]
            pub const $name: Setting = $row.about(concat!($($line),*));
        )*
    };
}
pub(crate) use settings;

/// A setting of a stream, consumer, bucket or object store, or a part of one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Setting {
    /// Its field in the JSON of the JetStream API. For a bucket or store, it is a field of their stream.
    pub field: &'static str,
    /// The type of its value, or of each item of a list.
    pub value_type: ValueType,
    /// True if it is a list of values of its type.
    pub is_list: bool,
    /// The fields of its value, if that is an object.
    pub parts: &'static [Self],
    /// Its value if a configuration does not name it. That of a consumer assumes a durable pull consumer with
    /// explicit acks.
    pub default: DefaultValue,
    /// A sentence on the cases that have another default; empty if there are none.
    pub default_note: &'static str,
    /// The least and the greatest number that turn it on, if not every positive one does.
    pub range: Option<(i64, i64)>,
    /// The changes that a server accepts in an update.
    pub editable: Editable,
    /// Its name for people.
    pub label: &'static str,
    /// One or two sentences on what it does and what it costs.
    pub description: &'static str,
    /// Its flag; [`Flag::NONE`] if it has none, or if its parts have the flags.
    pub flag: Flag,
    /// Further flags that set, refine or remove it. The name of one that removes it begins with `no-`.
    pub other_flags: &'static [Flag],
    /// The changes that the real CLI's `edit` can make.
    pub cli_edit: CliEdit,
    /// Its names in the client libraries, in the order of [`Library`].
    pub names: [Name; 4],
    /// True if async-nats takes it as an `Option`. This is recorded only where there are samples.
    pub is_optional_in_rust: bool,
    /// True if nats.js takes this duration in milliseconds.
    pub is_millis_in_javascript: bool,
    /// False if samples show a request to the JetStream API instead of a call with this setting.
    pub has_sample: bool,
    /// True if samples name it whatever its value.
    pub is_always_in_samples: bool,
}

/// The changes of a setting that a server accepts in an update.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Editable {
    /// Every change.
    Always,
    /// No change.
    Never,
    /// It can be turned on, but not off.
    TurnOnOnly,
    /// It can be removed, but not added or replaced.
    RemoveOnly,
    /// It can be replaced, but not added or removed.
    ReplaceOnly,
    /// Every change but those to and from this word.
    Except(&'static str),
}

/// An official client library.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Library {
    /// nats-py 2.17.
    Python,
    /// The package `jetstream` of nats.go 1.56.
    Go,
    /// The `@nats-io` packages 3.5.
    JavaScript,
    /// async-nats 0.53.
    Rust,
}

/// The name of a setting in a client library.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Name {
    /// The library has the setting under this name.
    Known(&'static str),
    /// The library has the setting under this name, but its samples use a lower-level call.
    WithoutSample(&'static str),
    /// The library always chooses the value that the setting would ask for.
    Unneeded,
    /// The library lacks the setting, or does not send it.
    Missing,
}

impl Setting {
    /// Creates a setting that Python, JavaScript and Rust name as JSON does. Go and the CLI lack it until
    /// they are given a name.
    pub const fn new(field: &'static str, value_type: ValueType, label: &'static str) -> Self {
        let is_switch = matches!(value_type, ValueType::Switch);
        Self {
            field,
            value_type,
            is_list: false,
            parts: &[],
            default: if is_switch { DefaultValue::Off } else { DefaultValue::Unset },
            default_note: "",
            range: None,
            editable: Editable::Always,
            label,
            description: "",
            flag: Flag::NONE,
            other_flags: &[],
            cli_edit: CliEdit::Any,
            names: [Name::Known(field), Name::Missing, Name::Known(field), Name::Known(field)],
            is_optional_in_rust: false,
            is_millis_in_javascript: false,
            has_sample: true,
            is_always_in_samples: false,
        }
    }

    /// Creates a setting of a bucket or store from the setting of its stream. It keeps the server's rules and
    /// the description, but not what the CLI and the libraries call it.
    pub(crate) const fn stored_as(of_stream: Self, label: &'static str) -> Self {
        let Self { is_list, parts, default, range, editable, description, .. } = of_stream;
        let new = Self::new(of_stream.field, of_stream.value_type, label);
        Self { is_list, parts, default, range, editable, description, ..new }
    }

    /// Returns its name in a library.
    pub const fn name_in(&self, library: Library) -> Name {
        self.names[library as usize]
    }

    /// Sets the description, unless the text is empty.
    pub(crate) const fn about(self, text: &'static str) -> Self {
        if text.is_empty() { self } else { Self { description: text.trim_ascii(), ..self } }
    }

    pub(crate) const fn list(self) -> Self {
        Self { is_list: true, ..self }
    }

    pub(crate) const fn parts(self, parts: &'static [Self]) -> Self {
        Self { parts, ..self }
    }

    pub(crate) const fn default(self, default: DefaultValue) -> Self {
        Self { default, ..self }
    }

    pub(crate) const fn default_note(self, default_note: &'static str) -> Self {
        Self { default_note, ..self }
    }

    pub(crate) const fn range(self, least: i64, greatest: i64) -> Self {
        Self { range: Some((least, greatest)), ..self }
    }

    pub(crate) const fn editable(self, editable: Editable) -> Self {
        Self { editable, ..self }
    }

    /// Adds a flag that takes the setting's own type.
    pub(crate) const fn flag(self, name: &'static str, help: &'static str) -> Self {
        self.flag_with_type(name, self.value_type, help)
    }

    pub(crate) const fn flag_with_type(
        self,
        name: &'static str,
        value_type: ValueType,
        help: &'static str,
    ) -> Self {
        let mut flag = Flag::new(name, value_type, help);
        flag.is_repeatable |= self.is_list;
        flag.is_negatable = matches!(value_type, ValueType::Switch);
        self.with_flag(flag)
    }

    /// Adds a switch that has no form with `--no-`.
    pub(crate) const fn flag_to_turn_on(self, name: &'static str, help: &'static str) -> Self {
        self.with_flag(Flag::new(name, ValueType::Switch, help))
    }

    pub(crate) const fn with_flag(self, flag: Flag) -> Self {
        Self { flag, ..self }
    }

    pub(crate) const fn flag_help(self, help: &'static str) -> Self {
        self.with_flag(Flag { help, ..self.flag })
    }

    pub(crate) const fn flag_default(self, default: &'static str) -> Self {
        self.with_flag(self.flag.default(default))
    }

    pub(crate) const fn inverse_flag(self) -> Self {
        self.with_flag(Flag { is_inverse: true, ..self.flag })
    }

    pub(crate) const fn other_flags(self, other_flags: &'static [Flag]) -> Self {
        Self { other_flags, ..self }
    }

    pub(crate) const fn cli_edit(self, cli_edit: CliEdit) -> Self {
        Self { cli_edit, ..self }
    }

    pub(crate) const fn name(mut self, library: Library, name: Name) -> Self {
        self.names[library as usize] = name;
        self
    }

    /// Sets the name that Python, JavaScript and Rust use instead of the field's.
    pub(crate) const fn called(self, name: &'static str) -> Self {
        self.name(Library::Python, Name::Known(name)).javascript(name).rust(name)
    }

    pub(crate) const fn go(self, name: &'static str) -> Self {
        self.name(Library::Go, Name::Known(name))
    }

    pub(crate) const fn javascript(self, name: &'static str) -> Self {
        self.name(Library::JavaScript, Name::Known(name))
    }

    pub(crate) const fn rust(self, name: &'static str) -> Self {
        self.name(Library::Rust, Name::Known(name))
    }

    pub(crate) const fn optional_in_rust(self) -> Self {
        Self { is_optional_in_rust: true, ..self }
    }

    pub(crate) const fn millis_in_javascript(self) -> Self {
        Self { is_millis_in_javascript: true, ..self }
    }

    pub(crate) const fn without_sample(self) -> Self {
        Self { has_sample: false, ..self }
    }

    pub(crate) const fn always_in_samples(self) -> Self {
        Self { is_always_in_samples: true, ..self }
    }
}
