//! Strings as Go takes them out of JSON, and as it quotes them in error texts.

use std::borrow::Cow;

/// Returns bytes as text. Unlike `String::from_utf8_lossy`, Go writes one replacement character for each
/// invalid byte.
pub(super) fn lossy(bytes: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = str::from_utf8(bytes) {
        return text.into();
    }
    let chunks = bytes.utf8_chunks();
    chunks
        .map(|chunk| chunk.valid().to_owned() + &"\u{fffd}".repeat(chunk.invalid().len()))
        .collect()
}

/// Returns the text of a well-formed JSON string. Half a surrogate pair becomes a replacement character.
pub(super) fn unquote(string: &[u8]) -> Cow<'_, str> {
    let [b'"', content @ .., b'"'] = string else { return lossy(string) };
    let text = lossy(content);
    if !text.contains('\\') {
        return text;
    }
    let mut utf16 = Vec::new();
    let mut chars = text.chars();
    while let Some(first) = chars.next() {
        let escaped = if first == '\\' { chars.next() } else { None };
        let unescaped = match escaped {
            Some('u') => {
                let digits: String = chars.by_ref().take(4).collect();
                utf16.extend(u16::from_str_radix(&digits, 16).ok());
                continue;
            }
            Some('b') => '\x08',
            Some('f') => '\x0c',
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            other => other.unwrap_or(first),
        };
        utf16.extend_from_slice(unescaped.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16_lossy(&utf16).into()
}

/// Returns whether a key names a field, whose own name is ASCII in lower case. Go ignores the case by
/// Unicode's rules, in which the long s and the Kelvin sign are forms of ASCII letters.
pub(super) fn names_field(key: &str, field: &str) -> bool {
    let folded = key.chars().map(|c| match c {
        '\u{17f}' => 's',
        '\u{212a}' => 'k',
        c => c.to_ascii_lowercase(),
    });
    folded.eq(field.chars())
}

/// Returns a text as Go's `%q` prints it.
pub(super) fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        if is_printable(c) && !matches!(c, '"' | '\\') {
            quoted.push(c);
        } else {
            quoted.push_str(&escape_char(c, '"'));
        }
    }
    quoted.push('"');
    quoted
}

/// Returns whether Go prints a character unescaped.
pub(super) fn is_printable(c: char) -> bool {
    c == ' ' || !c.is_control() && !c.is_whitespace()
}

/// Returns a character as Go prints it in a literal that is delimited by `quote`.
pub(super) fn escape_char(c: char, quote: char) -> String {
    match c {
        '\x07' => "\\a".to_owned(),
        '\x08' => "\\b".to_owned(),
        '\x0b' => "\\v".to_owned(),
        '\x0c' => "\\f".to_owned(),
        '\n' => "\\n".to_owned(),
        '\r' => "\\r".to_owned(),
        '\t' => "\\t".to_owned(),
        c if c == quote || c == '\\' => format!("\\{c}"),
        c if is_printable(c) => c.to_string(),
        c if c.is_ascii() => format!("\\x{:02x}", u32::from(c)),
        c => format!("\\u{:04x}", u32::from(c)),
    }
}
