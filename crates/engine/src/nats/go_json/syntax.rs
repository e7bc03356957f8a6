//! Splits JSON into values, and describes syntax errors in the words of Go's library.
//!
//! `serde_json` has other error texts, and refuses strings that Go accepts.

use std::fmt;

use super::strings::{escape_char, is_printable, quote};

/// The maximum number of objects and arrays within each other.
const MAX_DEPTH: usize = 10_000;

/// A syntax error in JSON.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum SyntaxError {
    /// The text ends before the value does.
    UnexpectedEnd,
    /// A character is not allowed where it is.
    Invalid {
        /// The error text, without the offset.
        text: String,
        /// The offset behind the character.
        offset: usize,
    },
}

type Result<T> = std::result::Result<T, SyntaxError>;

/// A well-formed value, as it is written.
#[derive(Debug, Clone, Copy)]
pub(super) struct JsonSlice<'a> {
    pub(super) bytes: &'a [u8],
    /// The position of its first byte in the body.
    pub(super) offset: usize,
}

/// The kind of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum JsonKind {
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}

impl fmt::Display for JsonKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Null => "null",
            Self::Bool => "bool",
            Self::Number => "number",
            Self::String => "string",
            Self::Array => "array",
            Self::Object => "object",
        })
    }
}

impl JsonSlice<'_> {
    pub(super) fn kind(self) -> JsonKind {
        match self.bytes.first() {
            Some(b'n') => JsonKind::Null,
            Some(b't' | b'f') => JsonKind::Bool,
            Some(b'"') => JsonKind::String,
            Some(b'[') => JsonKind::Array,
            Some(b'{') => JsonKind::Object,
            _ => JsonKind::Number,
        }
    }

    /// Returns whether another value is this one or a part of it.
    pub(super) fn contains(self, other: JsonSlice<'_>) -> bool {
        (self.offset..self.offset + self.bytes.len()).contains(&other.offset)
    }

    /// Returns the elements of an array, or the keys and values of an object in turn.
    pub(super) fn children(self) -> impl Iterator<Item = Self> {
        let mut scan = Scanner { body: self.bytes, position: 0 };
        std::iter::from_fn(move || {
            // Each child follows the opening bracket, a comma or a colon.
            scan.peek_token().ok()?;
            scan.position += 1;
            if matches!(scan.peek_token().ok()?, b']' | b'}') {
                return None;
            }
            let child = scan.value().ok()?;
            Some(Self { offset: self.offset + child.offset, ..child })
        })
    }

    /// Returns the members of an object: keys with their values.
    pub(super) fn members(self) -> impl Iterator<Item = (Self, Self)> {
        let mut children = self.children();
        std::iter::from_fn(move || children.next().zip(children.next()))
    }
}

/// Returns the value of a body that must have exactly one.
pub(super) fn only_value(body: &[u8]) -> Result<JsonSlice<'_>> {
    let mut scan = Scanner { body, position: 0 };
    let value = scan.value()?;
    if scan.peek_token().is_ok() { Err(scan.invalid("after top-level value")) } else { Ok(value) }
}

/// Returns the values of a body up to the first syntax error, and that error.
pub(super) fn all_values(body: &[u8]) -> (Vec<JsonSlice<'_>>, Option<SyntaxError>) {
    let mut scan = Scanner { body, position: 0 };
    let mut values = Vec::new();
    while scan.peek_token().is_ok() {
        match scan.value() {
            Ok(value) => values.push(value),
            Err(error) => return (values, Some(error)),
        }
    }
    (values, None)
}

/// Skips the value that begins at this offset. Returns the offset behind it.
fn skip_value(body: &[u8], from: usize) -> Result<usize> {
    let mut scan = Scanner { body, position: from };
    // The closing brackets of the objects and arrays that are open.
    let mut closing_brackets = Vec::new();
    loop {
        match scan.peek_token()? {
            b'{' | b'[' if closing_brackets.len() == MAX_DEPTH => {
                let text = "exceeded max depth".to_owned();
                return Err(SyntaxError::Invalid { text, offset: scan.position + 1 });
            }
            b'{' => {
                scan.position += 1;
                if scan.peek_token()? != b'}' {
                    scan.skip_key()?;
                    closing_brackets.push(b'}');
                    continue;
                }
                scan.position += 1;
            }
            b'[' => {
                scan.position += 1;
                if scan.peek_token()? != b']' {
                    closing_brackets.push(b']');
                    continue;
                }
                scan.position += 1;
            }
            b'"' => scan.skip_string()?,
            b'-' | b'0'..=b'9' => scan.skip_number()?,
            b't' => scan.skip_literal("true")?,
            b'f' => scan.skip_literal("false")?,
            b'n' => scan.skip_literal("null")?,
            _ => return Err(scan.invalid("looking for beginning of value")),
        }
        // A value has ended, and perhaps those around it too.
        loop {
            let Some(closing) = closing_brackets.last() else { return Ok(scan.position) };
            let next = scan.peek_token()?;
            if next != b',' && next != *closing {
                let within =
                    if *closing == b'}' { "object key:value pair" } else { "array element" };
                return Err(scan.invalid(&format!("after {within}")));
            }
            scan.position += 1;
            if next == b',' {
                if *closing == b'}' {
                    scan.skip_key()?;
                }
                break;
            }
            closing_brackets.pop();
        }
    }
}

struct Scanner<'a> {
    body: &'a [u8],
    position: usize,
}

impl<'a> Scanner<'a> {
    /// Returns the next value, and moves behind it.
    fn value(&mut self) -> Result<JsonSlice<'a>> {
        self.peek_token()?;
        let offset = self.position;
        self.position = skip_value(self.body, offset)?;
        Ok(JsonSlice { bytes: &self.body[offset..self.position], offset })
    }

    /// Returns the current byte.
    fn current(&self) -> Result<u8> {
        self.body.get(self.position).copied().ok_or(SyntaxError::UnexpectedEnd)
    }

    /// Skips white space and returns the byte after it, without consuming that.
    fn peek_token(&mut self) -> Result<u8> {
        while matches!(self.current()?, b' ' | b'\t' | b'\r' | b'\n') {
            self.position += 1;
        }
        self.current()
    }

    /// Returns the error that the current character is not allowed here.
    fn invalid(&self, context: &str) -> SyntaxError {
        let rest = self.body.get(self.position..).unwrap_or_default();
        let first = rest.utf8_chunks().next();
        let (quoted, len) = match first.and_then(|chunk| chunk.valid().chars().next()) {
            Some(found) => (escape_char(found, '\''), found.len_utf8()),
            None => (format!("\\x{:02x}", rest.first().copied().unwrap_or_default()), 1),
        };
        SyntaxError::Invalid {
            text: format!("invalid character '{quoted}' {context}"),
            offset: self.position + len,
        }
    }

    /// Skips an object's key and the colon after it.
    fn skip_key(&mut self) -> Result<()> {
        if self.peek_token()? != b'"' {
            return Err(self.invalid("looking for beginning of object key string"));
        }
        self.skip_string()?;
        if self.peek_token()? != b':' {
            return Err(self.invalid("after object key"));
        }
        self.position += 1;
        Ok(())
    }

    fn skip_string(&mut self) -> Result<()> {
        self.position += 1;
        loop {
            match self.current()? {
                b'"' => break,
                b'\\' => self.skip_escape()?,
                0..b' ' => return Err(self.invalid("in string")),
                _ => self.position += 1,
            }
        }
        self.position += 1;
        Ok(())
    }

    fn skip_escape(&mut self) -> Result<()> {
        let rest = self.body.get(self.position..).unwrap_or_default();
        let len = match rest.get(1).ok_or(SyntaxError::UnexpectedEnd)? {
            b'"' | b'\\' | b'/' | b'b' | b'f' | b'n' | b'r' | b't' => 2,
            b'u' => {
                let digits = rest.iter().skip(2).take(4);
                if !digits.clone().all(u8::is_ascii_hexdigit) {
                    return Err(self.invalid_escape(rest.len().min(6)));
                }
                if digits.len() < 4 {
                    return Err(SyntaxError::UnexpectedEnd);
                }
                6
            }
            _ => return Err(self.invalid_escape(2)),
        };
        self.position += len;
        Ok(())
    }

    /// Returns the error that the escape sequence here, `len` bytes long, is invalid.
    fn invalid_escape(&self, len: usize) -> SyntaxError {
        let offset = self.position + len;
        let found =
            String::from_utf8_lossy(self.body.get(self.position..offset).unwrap_or_default());
        let is_plain =
            |c: char| c != '`' && c != char::REPLACEMENT_CHARACTER && c != ' ' && is_printable(c);
        let sequence =
            if found.chars().all(is_plain) { format!("`{found}`") } else { quote(&found) };
        SyntaxError::Invalid {
            text: format!("invalid escape sequence {sequence} in string"),
            offset,
        }
    }

    fn skip_number(&mut self) -> Result<()> {
        if self.current()? == b'-' {
            self.position += 1;
        }
        if self.current()? == b'0' {
            self.position += 1;
        } else {
            self.skip_digits()?;
        }
        if self.current() == Ok(b'.') {
            self.position += 1;
            self.skip_digits()?;
        }
        if matches!(self.current(), Ok(b'e' | b'E')) {
            self.position += 1;
            if matches!(self.current()?, b'+' | b'-') {
                self.position += 1;
            }
            self.skip_digits()?;
        }
        Ok(())
    }

    /// Skips one or more digits.
    fn skip_digits(&mut self) -> Result<()> {
        if !self.current()?.is_ascii_digit() {
            return Err(self.invalid("in numeric literal"));
        }
        while self.current().is_ok_and(|byte| byte.is_ascii_digit()) {
            self.position += 1;
        }
        Ok(())
    }

    fn skip_literal(&mut self, literal: &str) -> Result<()> {
        for wanted in literal.bytes() {
            if self.current()? != wanted {
                let wanted = char::from(wanted);
                return Err(self.invalid(&format!("in literal {literal} (expecting '{wanted}')")));
            }
            self.position += 1;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(body: &[u8]) -> String {
        match skip_value(body, 0) {
            Ok(end) => format!("{end}"),
            Err(SyntaxError::UnexpectedEnd) => "ends".to_owned(),
            Err(SyntaxError::Invalid { text, offset }) => format!("{text} at offset {offset}"),
        }
    }

    /// All these errors were observed on the real server.
    #[test]
    fn errors_are_in_gos_words() {
        for (body, text) in [
            (&b"{\"name\" x"[..], "invalid character 'x' after object key at offset 9"),
            (
                b"{\"name\":\"S\" x",
                "invalid character 'x' after object key:value pair at offset 13",
            ),
            (
                b"{\"name\":\"S\",}",
                "invalid character '}' looking for beginning of object key string at offset 13",
            ),
            (b"[1 2]", "invalid character '2' after array element at offset 4"),
            (b"[1,]", "invalid character ']' looking for beginning of value at offset 4"),
            (b"{\"a\":tru}", "invalid character '}' in literal true (expecting 'e') at offset 9"),
            (b"{\"a\":1.x}", "invalid character 'x' in numeric literal at offset 8"),
            (b"{\"a\":-}", "invalid character '}' in numeric literal at offset 7"),
            (b"{\"a\":01}", "invalid character '1' after object key:value pair at offset 7"),
            (b"{\"a\":\"\n\"}", "invalid character '\\n' in string at offset 7"),
            (b"{\"a\":\"\\x\"}", "invalid escape sequence `\\x` in string at offset 8"),
            (b"{\"a\":\"\\ \"}", "invalid escape sequence \"\\\\ \" in string at offset 8"),
            (b"{\"a\":\"\\u00g\"}", "invalid escape sequence `\\u00g\"` in string at offset 12"),
            (b"{\"a\":\"\\u1x", "invalid escape sequence `\\u1x` in string at offset 10"),
            (
                b"{'a':1}",
                "invalid character '\\'' looking for beginning of object key string at offset 2",
            ),
            (b"{\"a\" \"b\"}", "invalid character '\"' after object key at offset 6"),
            (b"\0", "invalid character '\\x00' looking for beginning of value at offset 1"),
            (
                b"{\"a\":\xff}",
                "invalid character '\\xff' looking for beginning of value at offset 6",
            ),
            (
                b"{\"a\":\xc2\xa0}",
                "invalid character '\\u00a0' looking for beginning of value at offset 7",
            ),
            (
                "{\"a\":ä}".as_bytes(),
                "invalid character 'ä' looking for beginning of value at offset 7",
            ),
            (b"{\"a\":\"\\u12", "ends"),
            (b"{\"a\":nul", "ends"),
            (b"{\"a\":1.", "ends"),
            (b"{\"a\"", "ends"),
            (b" [{}, [], {\"a\": [true, -1.5e+3]}] x", "33"),
        ] {
            assert_eq!(outcome(body), text, "{}", String::from_utf8_lossy(body));
        }
    }

    proptest::proptest! {
        /// JSON that serde reads has no error; other text has one, except valid JSON that serde cannot read.
        #[test]
        fn the_scanner_accepts_the_same_json_as_serde(body in "[{}\\[\\],:\"a0-9.e\\\\untrl -]{0,16}") {
            let read = serde_json::from_str::<serde_json::Value>(&body);
            let value = only_value(body.as_bytes());
            if read.is_ok() {
                proptest::prop_assert!(value.is_ok(), "{:?}", value);
            } else if value.is_ok() {
                let why = read.unwrap_err().to_string();
                let beyond = ["number out of range", "surrogate", "hex escape"];
                proptest::prop_assert!(beyond.iter().any(|known| why.contains(known)), "{}", why);
            }
        }
    }
}
