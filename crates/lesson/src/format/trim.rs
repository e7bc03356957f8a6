//! Removes what may stand around a text or a value of its front matter.

/// Returns a text without a leading U+FEFF. Decoding removes that from a file, but saved work, a host's
/// message and the clipboard hold texts that others have decoded.
pub fn without_mark(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}

/// Returns a value of the front matter without the quotes in which, as in YAML, it may stand.
pub fn unquoted(value: &str) -> &str {
    let inside = |quote: char| {
        let text = value.strip_prefix(quote)?.strip_suffix(quote)?;
        (!text.is_empty() && !text.contains(quote)).then_some(text)
    };
    inside('"').or_else(|| inside('\'')).unwrap_or(value)
}
