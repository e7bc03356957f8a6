//! The beginning of a text or of bytes, for places with little room.

use std::str::Utf8Error;

/// The maximum number of bytes shown of data that is not UTF-8.
const MAX_BINARY_BYTES: usize = 120;

/// Truncates a text to at most `max_chars` characters, including the ellipsis.
pub fn short(text: &str, max_chars: usize) -> String {
    if text.len() <= max_chars || text.chars().nth(max_chars).is_none() {
        return text.to_owned();
    }
    let mut truncated: String = text.chars().take(max_chars.saturating_sub(1)).collect();
    truncated.push('…');
    truncated
}

/// Returns bytes as text of at most `max_chars` characters, with control characters escaped. Data that is not
/// UTF-8 is shown byte by byte. Only the start of a long input is examined.
pub fn escaped(bytes: &[u8], max_chars: usize) -> String {
    // A character has at most four bytes. One extra character shows whether the text is truncated.
    let head = &bytes[..bytes.len().min(max_chars.saturating_mul(4).saturating_add(4))];
    let is_cut_mid_char =
        |error: &Utf8Error| error.error_len().is_none() && head.len() < bytes.len();
    let text = match std::str::from_utf8(head) {
        Err(error) if is_cut_mid_char(&error) => std::str::from_utf8(&head[..error.valid_up_to()]),
        other => other,
    };
    let mut output = String::new();
    let is_truncated = match text {
        Ok(text) => {
            for c in text.chars().take(max_chars) {
                push_visible(&mut output, c);
            }
            text.chars().nth(max_chars).is_some()
        }
        Err(_) => {
            let shown = max_chars.min(MAX_BINARY_BYTES);
            for byte in bytes.iter().take(shown) {
                match char::from(*byte) {
                    c if c.is_ascii() => push_visible(&mut output, c),
                    _ => output.push_str(&format!("\\x{byte:02x}")),
                }
            }
            bytes.len() > shown
        }
    };
    if is_truncated {
        output.push('…');
    }
    output
}

/// Appends a character, or its escape sequence if it is a control character.
fn push_visible(out: &mut String, c: char) {
    match c {
        '\r' => out.push_str("\\r"),
        '\n' => out.push_str("\\n"),
        '\t' => out.push_str("\\t"),
        c if c.is_control() => out.push_str(&format!("\\x{:02x}", c as u32)),
        c => out.push(c),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ellipsis_counts_towards_the_length() {
        assert_eq!(short("abcdef", 4), "abc…");
    }

    #[test]
    fn only_the_beginning_of_binary_data_is_shown() {
        assert_eq!(escaped(b"\x89PNG\r\n\x1a\n", 99), "\\x89PNG\\r\\n\\x1a\\n");
        assert_eq!(escaped(b"\xe2\x82", 99), "\\xe2\\x82", "half a character");
        let chunk: Vec<u8> = (0..131_072_u32).map(|n| ((n * 167) >> 3) as u8).collect();
        let shown = escaped(&chunk, 4_000);
        assert!(shown.len() < 5 * MAX_BINARY_BYTES && shown.ends_with('…'), "{shown}");
    }

    #[test]
    fn invisible_bytes_are_escaped() {
        assert_eq!(escaped(b"PUB a 1\r\nx\x01", 99), "PUB a 1\\r\\nx\\x01");
        assert_eq!(escaped(b"abcdef", 3), "abc…");
        assert_eq!(escaped("äöü".as_bytes(), 3), "äöü");
        assert_eq!(escaped("𝄞".repeat(9).as_bytes(), 3), "𝄞𝄞𝄞…");
        assert_eq!(escaped(format!("a{}", "ä".repeat(99)).as_bytes(), 3), "aää…");
    }
}
