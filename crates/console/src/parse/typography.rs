//! Commands from slides, chat and word processors, which replace quotes, dashes and spaces by typographic
//! ones. Such a character may also be meant as part of a payload, so the user gets a correction to choose.

use windtunnel_samples::shell;

const DOUBLE_QUOTES: &[char] = &['"', '“', '”', '„', '«', '»'];
const SINGLE_QUOTES: &[char] = &['\'', '‘', '’', '‚'];
/// The hyphen, the non-breaking hyphen, the en dash, the em dash and the minus sign.
const DASHES: &[char] = &['\u{2010}', '\u{2011}', '–', '—', '−'];
/// The zero-width space, the word joiner, the soft hyphen and the zero-width no-break space.
const INVISIBLE: &[char] = &['\u{200b}', '\u{2060}', '\u{ad}', '\u{feff}'];

/// Returns whether a character is a quote that a shell does not know.
pub(crate) fn is_typographic_quote(c: char) -> bool {
    !c.is_ascii() && (DOUBLE_QUOTES.contains(&c) || SINGLE_QUOTES.contains(&c))
}

/// Returns whether a value has a character that [`corrected`] may replace.
pub(super) fn is_typeset(value: &str) -> bool {
    value.contains(|c: char| {
        is_typographic_quote(c)
            || DASHES.contains(&c)
            || INVISIBLE.contains(&c)
            || !c.is_ascii() && c.is_whitespace()
    })
}

/// Splits the text after the quote `open` at the closing quote: the next one of its kind that ends a word.
pub(crate) fn split_quoted(open: char, text: &str) -> Option<(&str, &str)> {
    let quotes = if SINGLE_QUOTES.contains(&open) { SINGLE_QUOTES } else { DOUBLE_QUOTES };
    let ends_word = |rest: &str| rest.chars().next().is_none_or(|c| c.is_whitespace() || c == ';');
    let mut splits =
        text.match_indices(quotes).map(|(at, quote)| (&text[..at], &text[at + quote.len()..]));
    splits.find(|(_, rest)| ends_word(rest))
}

/// Returns a line with plain quotes, dashes and spaces, or `None` if it has only those. Text between plain
/// quotes stays as it is.
pub(crate) fn corrected(line: &str) -> Option<String> {
    if line.is_ascii() {
        return None;
    }
    let mut plain = String::new();
    let mut rest = line;
    while let Some(c) = rest.chars().next() {
        let after = &rest[c.len_utf8()..];
        let begins_word = plain.is_empty() || plain.ends_with(' ');
        let begins_value = begins_word || plain.ends_with('=');
        if let Some(length) = escaped_length(rest) {
            plain.push_str(&rest[..length]);
            rest = &rest[length..];
        } else if matches!(c, '"' | '\'') || begins_value && is_typographic_quote(c) {
            let Some((inner, tail)) = split_quoted(c, after) else { break };
            plain.push_str(&shell::quote(&with_plain_json_quotes(inner)));
            rest = tail;
        } else if begins_word && let Some((dashes, tail)) = split_flag_dashes(rest) {
            plain.push_str(dashes);
            rest = tail;
        } else {
            match c {
                _ if INVISIBLE.contains(&c) => {}
                _ if DASHES.contains(&c) && !begins_word => plain.push('-'),
                _ if c.is_whitespace() && !c.is_ascii() => plain.push(' '),
                _ => plain.push(c),
            }
            rest = after;
        }
    }
    plain.push_str(rest);
    (plain != line).then_some(plain)
}

/// Returns the bytes of the escaped character, or the text in plain quotes, with which a text begins.
fn escaped_length(text: &str) -> Option<usize> {
    let mut chars = text.char_indices();
    match chars.next()?.1 {
        '\\' => Some(1 + chars.next()?.1.len_utf8()),
        open @ ('"' | '\'') => loop {
            match chars.next()? {
                (at, c) if c == open => return Some(at + 1),
                (_, '\\') if open == '"' => _ = chars.next(),
                _ => {}
            }
        },
        _ => None,
    }
}

/// Returns the plain dashes of a flag that begins with a typographic one, and the text from its name on.
fn split_flag_dashes(text: &str) -> Option<(&'static str, &str)> {
    let tail = text.trim_start_matches(|c| c == '-' || DASHES.contains(&c));
    let is_plain = text[..text.len() - tail.len()].is_ascii();
    if is_plain || !tail.starts_with(|c: char| c.is_ascii_alphanumeric()) {
        return None;
    }
    // Word processors make one dash of the two before a long flag.
    let is_long = tail.chars().take_while(|c| c.is_ascii_alphabetic() || *c == '-').count() > 1;
    Some((if is_long { "--" } else { "-" }, tail))
}

/// Returns a quoted text. If that is JSON, the quotes inside it were replaced too.
fn with_plain_json_quotes(text: &str) -> String {
    if text.starts_with(['{', '[']) { text.replace(DOUBLE_QUOTES, "\"") } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typographic_syntax_is_corrected() {
        for (typed, meant) in [
            ("s add S --subjects “orders.*”", "s add S --subjects 'orders.*'"),
            (
                "s add S –subjects=‘a.>’ —max–age 1h –-ack",
                "s add S --subjects='a.>' --max-age 1h --ack",
            ),
            ("pub a „it’s late“ –J", "pub a 'it’s late' -J"),
            ("pub a \"b c”", "pub a 'b c'"),
            ("pub a ‘{“id”: 1}’", "pub a '{\"id\": 1}'"),
            ("s edit S --max-msgs −1", "s edit S --max-msgs -1"),
            ("\u{200b}s\u{a0}ls", "s ls"),
        ] {
            assert_eq!(corrected(typed).as_deref(), Some(meant));
        }
    }

    #[test]
    fn a_payload_needs_no_correction() {
        for line in
            ["pub a '“b” –c\u{a0}'", "pub a \"\\\" “b”\"", "pub a it’s", "pub a –", "pub a “b"]
        {
            assert_eq!(corrected(line), None, "{line}");
        }
    }
}
