//! The rows of `options` and `words`: an option of a configuration, and a word that it takes. A row begins
//! with the most common name, and its methods say how each language differs from that.

use super::Language;
use super::calls::Cells;

/// The name of an option in one language.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Name {
    Known(&'static str),
    /// The language does not need the option.
    Unneeded,
    /// The language lacks the option, so it gets a lower-level call.
    Missing,
}

/// The form of an option's value in Rust.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RustForm {
    Plain,
    /// Within `Some`.
    Optional,
    /// The start sequence of a consumer, which is part of its deliver policy.
    StartSequence,
}

/// The form of an option for the CLI, if its value is an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CliForm {
    /// One flag, with the object as JSON.
    Json,
    /// One flag, with the name of the bucket that the object refers to.
    BucketName,
    /// A flag for each field. The option's name is their prefix.
    FlagPerField,
}

/// The changes of an option for which the CLI's `edit` has a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CliEdit {
    Any,
    /// It ignores an empty value.
    SetOnly,
    RemoveOnly,
    Never,
}

/// An option of a configuration.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ConfigOption {
    /// Its name in JSON.
    pub(super) key: &'static str,
    pub(super) names: Cells<Name>,
    /// Its default, as text, unless that is the zero value.
    pub(super) default: Option<&'static str>,
    /// True if it is shown whatever its value.
    pub(super) is_always_shown: bool,
    /// True if its numbers are durations, in nanoseconds.
    pub(super) is_duration: bool,
    /// True if JavaScript takes the duration in milliseconds.
    pub(super) is_millis_in_javascript: bool,
    /// True if -1 removes it, and not 0.
    pub(super) is_limit: bool,
    /// True if the clients take it as on or off, although it is a word in JSON.
    pub(super) is_switch: bool,
    pub(super) cli_edit: CliEdit,
    pub(super) rust_form: RustForm,
    pub(super) cli_form: CliForm,
}

/// Creates an option that Python, JavaScript and Rust name as JSON does. Go and the CLI lack it until they
/// are given a name.
pub(super) const fn option(key: &'static str) -> ConfigOption {
    let as_json = Name::Known(key);
    ConfigOption {
        key,
        names: Cells { go: Name::Missing, cli: Name::Missing, ..Cells::all(as_json) },
        default: None,
        is_always_shown: false,
        is_duration: false,
        is_millis_in_javascript: false,
        is_limit: false,
        is_switch: false,
        cli_edit: CliEdit::Any,
        rust_form: RustForm::Plain,
        cli_form: CliForm::Json,
    }
}

impl ConfigOption {
    /// Sets its name in JSON, if the languages do not follow that.
    pub(super) const fn json(self, key: &'static str) -> Self {
        Self { key, ..self }
    }

    pub(super) const fn go(self, name: &'static str) -> Self {
        Self { names: Cells { go: Name::Known(name), ..self.names }, ..self }
    }

    pub(super) const fn javascript(self, name: &'static str) -> Self {
        Self { names: Cells { javascript: Name::Known(name), ..self.names }, ..self }
    }

    pub(super) const fn rust(self, name: &'static str) -> Self {
        Self { names: Cells { rust: Name::Known(name), ..self.names }, ..self }
    }

    pub(super) const fn cli(self, name: &'static str) -> Self {
        Self { names: Cells { cli: Name::Known(name), ..self.names }, ..self }
    }

    pub(super) const fn missing_in_python(self) -> Self {
        Self { names: Cells { python: Name::Missing, ..self.names }, ..self }
    }

    pub(super) const fn missing_in_javascript(self) -> Self {
        Self { names: Cells { javascript: Name::Missing, ..self.names }, ..self }
    }

    pub(super) const fn limit(self) -> Self {
        Self { is_limit: true, ..self }
    }

    pub(super) const fn switch(self) -> Self {
        Self { is_switch: true, ..self }
    }

    pub(super) const fn cli_edit(self, cli_edit: CliEdit) -> Self {
        Self { cli_edit, ..self }
    }

    pub(super) const fn missing_in_rust(self) -> Self {
        Self { names: Cells { rust: Name::Missing, ..self.names }, ..self }
    }

    pub(super) const fn needed_only_in_python(self) -> Self {
        Self { names: Cells { python: self.names.python, ..Cells::all(Name::Unneeded) }, ..self }
    }

    pub(super) const fn default(self, default: &'static str) -> Self {
        Self { default: Some(default), ..self }
    }

    pub(super) const fn always_shown(self) -> Self {
        Self { is_always_shown: true, ..self }
    }

    pub(super) const fn duration(self) -> Self {
        Self { is_duration: true, ..self }
    }

    pub(super) const fn millis_in_javascript(self) -> Self {
        Self { is_millis_in_javascript: true, ..self }
    }

    pub(super) const fn optional_in_rust(self) -> Self {
        self.rust_form(RustForm::Optional)
    }

    pub(super) const fn rust_form(self, rust_form: RustForm) -> Self {
        Self { rust_form, ..self }
    }

    pub(super) const fn cli_form(self, cli_form: CliForm) -> Self {
        Self { cli_form, ..self }
    }

    /// Returns its name in a language, if it has one.
    pub(super) const fn name(&self, language: Language) -> Option<&'static str> {
        match self.names.for_language(language) {
            Name::Known(name) => Some(name),
            Name::Unneeded | Name::Missing => None,
        }
    }
}

/// One of the words that an option takes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Word {
    /// The word in JSON.
    pub(super) json: &'static str,
    /// The word in each language. A language without one gets it from another option.
    pub(super) names: Cells<Option<&'static str>>,
}

/// Creates a word that Python writes as JSON does. The other languages lack it until they are given a name.
pub(super) const fn word(json: &'static str) -> Word {
    Word { json, names: Cells { python: Some(json), ..Cells::all(None) } }
}

impl Word {
    pub(super) const fn go(self, name: &'static str) -> Self {
        Self { names: Cells { go: Some(name), ..self.names }, ..self }
    }

    pub(super) const fn javascript(self, name: &'static str) -> Self {
        Self { names: Cells { javascript: Some(name), ..self.names }, ..self }
    }

    pub(super) const fn rust(self, name: &'static str) -> Self {
        Self { names: Cells { rust: Some(name), ..self.names }, ..self }
    }

    pub(super) const fn cli(self, name: &'static str) -> Self {
        Self { names: Cells { cli: Some(name), ..self.names }, ..self }
    }
}
