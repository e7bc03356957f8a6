//! The language of all code on the page, kept in the browser's local storage if there is one.

use crate::samples::Language;

use crate::app::browser::theme::storage;

const KEY: &str = "windtunnel.language";

/// Returns the language at this place in [`Language::ALL`].
pub(crate) fn language(place: usize) -> Language {
    Language::ALL.get(place).copied().unwrap_or_default()
}

/// Returns the place of the language that was chosen last.
pub(crate) fn remembered() -> usize {
    let stored = storage().and_then(|storage| storage.get_item(KEY).ok()?);
    stored.and_then(|name| Language::parse(&name)).unwrap_or_default() as usize
}

/// Stores the choice, if that is possible.
pub(crate) fn remember(place: usize) {
    if let Some(storage) = storage() {
        let _ = storage.set_item(KEY, language(place).name());
    }
}
