//! The one place where the bytes of a file become text, in the page and in every program.

use std::io::{self, ErrorKind};

/// Decodes a file as the web does: it is UTF-8, or UTF-16 if it begins with that byte order mark. The mark is
/// no part of the text.
///
/// # Errors
/// A clause with the first line that has another encoding, and what to do.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
    if has_errors {
        let before = text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
        let line = before.matches('\n').count() + 1;
        let why = format!("line {line} is not UTF-8 text; save the file with the encoding UTF-8");
        return Err(io::Error::new(ErrorKind::InvalidData, why));
    }
    Ok(text.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unicode_encodings_of_notepad_give_the_same_text() {
        let marked = "\u{feff}Größe\n";
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in ["Größe\n".as_bytes(), marked.as_bytes(), &little, &big] {
            assert_eq!(decode(bytes).unwrap(), "Größe\n");
        }
    }

    #[test]
    fn another_encoding_is_refused_with_its_line() {
        assert!(decode(b"a\nGr\xf6\xdfe").unwrap_err().to_string().starts_with("line 2 "));
    }
}
