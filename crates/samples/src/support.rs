//! Decides whether a language can write a value. If not, a sample falls back to a lower-level call.

use serde_json::Value;
use windtunnel_settings::{CliEdit, Name, ValueType, consumer, parts, stream};

use super::Language;
use super::config::is_empty;
use super::value::{CallValue, Field, SPANS, linear_backoff_flags};

impl CallValue {
    /// Returns whether code in this language has all of it.
    pub(super) fn is_writable(&self, language: Language) -> bool {
        let is_cli = language == Language::Cli;
        match self {
            Self::UnknownOption(_) => false,
            // No argument of a command can hold a NUL byte.
            Self::Text(text) => !is_cli || !text.contains('\0'),
            Self::Template(template) => {
                !is_cli || template.for_cli().is_some_and(|text| !text.contains('\0'))
            }
            Self::Payload(text) => text.is_writable(language),
            Self::Headers(headers) => headers.iter().all(|(name, value)| {
                value.is_writable(language) && !(is_cli && name.contains('\0'))
            }),
            // The CLI ends a name at either character.
            Self::Map(pairs) if is_cli => pairs
                .iter()
                .all(|(name, value)| !name.contains([':', '=', '\0']) && !value.contains('\0')),
            Self::List(opening, waits) if is_cli && **opening == SPANS => {
                !linear_backoff_flags(waits).is_empty()
            }
            Self::List(_, values) => values.iter().all(|value| value.is_writable(language)),
            Self::Object(_, _, flags) if is_cli => !flags.contains("\\000"),
            Self::Fields(fields) | Self::Object(_, fields, _) => {
                fields.iter().all(|field| field.is_writable(language))
            }
            _ => true,
        }
    }
}

impl Field {
    pub(super) fn is_writable(&self, language: Language) -> bool {
        let option = *self.option;
        if matches!(self.option_name(language), Name::Missing | Name::WithoutSample(_)) {
            return false;
        }
        match &self.value {
            value if language != Language::Cli => value.is_writable(language),
            CallValue::Object(_, fields, _) if option.value_type == ValueType::Object => {
                // The CLI takes a destination only with a source.
                let lacks_source = fields.iter().any(|it| {
                    it.option.field == parts::SOURCE.field && it.value.argument().is_empty()
                });
                !lacks_source && fields.iter().all(|it| it.is_writable(language))
            }
            // The CLI takes -1 for the server's default.
            CallValue::Number(..0) if option == consumer::MAX_ACK_PENDING => false,
            // It splits subjects at commas, and makes a single filter the `filter_subject`.
            CallValue::List(_, items)
                if option == stream::SUBJECTS
                    && items.iter().any(|item| item.argument().contains(',')) =>
            {
                false
            }
            CallValue::List(_, items)
                if option == consumer::FILTER_SUBJECTS && items.len() == 1 =>
            {
                false
            }
            value => value.is_writable(language),
        }
    }

    /// Returns whether the CLI's `edit` has a flag for this change of a configuration.
    pub(super) fn is_editable_by_cli(&self, now: &Value, was: &Value) -> bool {
        let (now, was) = (&now[self.option.field], &was[self.option.field]);
        match self.option.cli_edit {
            CliEdit::Any => true,
            CliEdit::SetOnly => !clears(now, was),
            CliEdit::RemoveOnly => now.is_null(),
            CliEdit::Never => false,
        }
    }
}

/// Returns whether a change empties a value, or one of its fields.
fn clears(now: &Value, was: &Value) -> bool {
    let mut fields = was.as_object().into_iter().flatten();
    is_empty(now) || fields.any(|(name, was)| !is_empty(was) && is_empty(&now[name]))
}
