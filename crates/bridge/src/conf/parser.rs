//! The syntax of nats-server's configuration files: `key: value`, `key = value` or `key value`, blocks in
//! braces, lists in brackets, comments, sizes such as `128KB`, variables, included files.

use std::fs;
use std::path::Path;

use anyhow::{Context, Error, Result};
use windtunnel_text::decode;

use super::{ConfEntry, ConfValue, Location, parse_size};

/// The maximum depth of files that include each other.
const MAX_INCLUDES: usize = 16;
/// The maximum depth of nested blocks and lists.
const MAX_DEPTH: usize = 100;
/// The maximum number of values that the variables of a file expand to. Variables can contain other variables
/// several times, so the expansion can grow exponentially.
const MAX_EXPANDED_VALUES: usize = 100_000;

/// Parses a file, given the blocks that enclose it and its depth of includes.
pub(super) fn read_file(
    path: &Path,
    scopes: &mut Vec<Vec<ConfEntry>>,
    include_depth: usize,
) -> Result<Vec<ConfEntry>> {
    let text = fs::read(path)
        .and_then(|bytes| decode(&bytes))
        .with_context(|| format!("{} cannot be read", path.display()))?;
    let mut parser = Parser {
        text: &text,
        at: 0,
        counted: Counted::default(),
        file: path,
        scopes,
        include_depth,
        nesting_depth: 0,
        expanded_values: 0,
    };
    parser.skip_blank();
    // A file may also be one block in braces, as JSON is.
    let has_braces = parser.peek() == Some('{');
    if has_braces {
        parser.next();
    }
    let entries = parser.entries(has_braces.then_some('}'))?;
    parser.skip_blank();
    match parser.peek() {
        None => Ok(entries),
        Some(other) => Err(parser.error(format!("expected the end of the file, not {other:?}"))),
    }
}

/// The lines and columns up to the last location. Counting each from the start would take quadratic time.
#[derive(Default)]
struct Counted {
    bytes: usize,
    line_breaks: usize,
    column: usize,
}

struct Parser<'a> {
    text: &'a str,
    /// The byte offset of the next character.
    at: usize,
    counted: Counted,
    file: &'a Path,
    /// The entries of the enclosing blocks, outermost first. Variables are looked up in them.
    scopes: &'a mut Vec<Vec<ConfEntry>>,
    /// The number of files that include this one.
    include_depth: usize,
    /// The number of blocks and lists that are open.
    nesting_depth: usize,
    /// The number of values that variables have expanded to so far.
    expanded_values: usize,
}

impl Parser<'_> {
    fn rest(&self) -> &str {
        &self.text[self.at..]
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.at += c.len_utf8();
        Some(c)
    }

    fn location(&mut self) -> Location {
        let Counted { bytes, line_breaks, column } = &mut self.counted;
        for character in self.text[*bytes..self.at].chars() {
            if character == '\n' {
                *line_breaks += 1;
                *column = 0;
            }
            // nats-server counts the line break before a line as its first column; so do we.
            *column += 1;
        }
        *bytes = self.at;
        Location { file: self.file.to_path_buf(), line: *line_breaks + 1, column: *column }
    }

    fn error(&mut self, what: impl Into<String>) -> Error {
        self.location().error(&what.into())
    }

    /// Skips white space, comments and the separators between entries.
    fn skip_blank(&mut self) {
        loop {
            let rest = self.rest();
            if rest.starts_with('#') || rest.starts_with("//") {
                self.at += rest.find('\n').unwrap_or(rest.len());
            } else if rest.starts_with(|c: char| c.is_whitespace() || c == ',' || c == ';') {
                self.next();
            } else {
                return;
            }
        }
    }

    /// Skips white space on this line.
    fn skip_spaces(&mut self) {
        while self.peek().is_some_and(|c| c == ' ' || c == '\t') {
            self.next();
        }
    }

    /// Reads entries up to and including the character `end` or, without one, to the end of the text.
    fn entries(&mut self, end: Option<char>) -> Result<Vec<ConfEntry>> {
        self.scopes.push(Vec::new());
        let result = self.fill_scope(end);
        let entries = self.scopes.pop().unwrap_or_default();
        result.map(|()| entries)
    }

    /// Reads entries into the innermost scope.
    fn fill_scope(&mut self, end: Option<char>) -> Result<()> {
        loop {
            self.skip_blank();
            match self.peek() {
                None if end.is_none() => return Ok(()),
                None => return Err(self.error("a block is not closed: '}' is missing")),
                Some(c) if Some(c) == end => {
                    self.next();
                    return Ok(());
                }
                Some(_) => {}
            }
            let location = self.location();
            let key = self.key()?;
            self.skip_spaces();
            let entries = if key == "include" && !self.rest().starts_with([':', '=']) {
                self.include()?
            } else {
                if self.rest().starts_with([':', '=']) {
                    self.next();
                }
                let value = self.value()?;
                vec![ConfEntry {
                    key: key.to_ascii_lowercase(),
                    value,
                    is_variable: false,
                    location,
                }]
            };
            if let Some(scope) = self.scopes.last_mut() {
                scope.extend(entries);
            }
        }
    }

    fn key(&mut self) -> Result<String> {
        if let Some(quote @ ('"' | '\'')) = self.peek() {
            return self.quoted(quote);
        }
        let key = self.word(|c| matches!(c, ':' | '=' | '{' | '}' | '[' | ']'));
        if key.is_empty() {
            let found = self.peek().unwrap_or_default();
            return Err(self.error(format!("expected a key, not {found:?}")));
        }
        Ok(key)
    }

    /// Consumes characters up to white space, or up to one for which `ends` is true.
    fn word(&mut self, ends: impl Fn(char) -> bool) -> String {
        let rest = self.rest();
        let len = rest.find(|c: char| c.is_whitespace() || ends(c)).unwrap_or(rest.len());
        let word = rest[..len].to_owned();
        self.at += len;
        word
    }

    fn value(&mut self) -> Result<ConfValue> {
        // A value may stand on the next line.
        while self.peek().is_some_and(char::is_whitespace) {
            self.next();
        }
        Ok(match self.peek() {
            None => return Err(self.error("a value is missing")),
            Some(open @ ('{' | '[')) => {
                if self.nesting_depth == MAX_DEPTH {
                    let what = format!("blocks and lists nest more than {MAX_DEPTH} deep");
                    return Err(self.error(what));
                }
                self.next();
                self.nesting_depth += 1;
                let value = match open {
                    '{' => ConfValue::Block(self.entries(Some('}'))?),
                    _ => ConfValue::List(self.list()?),
                };
                self.nesting_depth -= 1;
                value
            }
            Some('(') => ConfValue::Text(self.raw_block()?),
            Some(quote @ ('"' | '\'')) => ConfValue::Text(self.quoted(quote)?),
            Some(_) => {
                let word = self.word(|c| matches!(c, ',' | ';' | ']' | '}' | '#'));
                match word.strip_prefix('$') {
                    _ if word.is_empty() => return Err(self.error("a value is missing")),
                    Some(name) if !name.is_empty() => return self.variable(name),
                    _ => parse_unquoted(&word),
                }
            }
        })
    }

    fn list(&mut self) -> Result<Vec<ConfValue>> {
        let mut items = Vec::new();
        loop {
            self.skip_blank();
            match self.peek() {
                None => return Err(self.error("a list is not closed: ']' is missing")),
                Some(']') => {
                    self.next();
                    return Ok(items);
                }
                Some(_) => items.push(self.value()?),
            }
        }
    }

    fn quoted(&mut self, quote: char) -> Result<String> {
        let start = self.location();
        self.next();
        let mut text = String::new();
        while let Some(c) = self.next() {
            match c {
                c if c == quote => return Ok(text),
                '\\' if quote == '"' => text.push(self.escaped()?),
                c => text.push(c),
            }
        }
        Err(start.error(&format!("a text is not closed: {quote} is missing")))
    }

    fn escaped(&mut self) -> Result<char> {
        match self.next() {
            Some('n') => Ok('\n'),
            Some('t') => Ok('\t'),
            Some('r') => Ok('\r'),
            Some(c @ ('"' | '\\')) => Ok(c),
            Some('x') => {
                let digits = self.rest().get(..2).and_then(|hex| u8::from_str_radix(hex, 16).ok());
                self.at += 2 * usize::from(digits.is_some());
                digits.map(char::from).ok_or_else(|| self.error("\\x wants two hexadecimal digits"))
            }
            other => Err(self.error(format!("there is no escape \\{}", other.unwrap_or_default()))),
        }
    }

    /// Parses a block string: `(`, any lines, and `)` alone on a line.
    fn raw_block(&mut self) -> Result<String> {
        let start = self.location();
        self.next();
        let mut len = 0;
        for line in self.rest().split_inclusive('\n') {
            if line.trim() == ")" {
                let text = self.rest()[..len].to_owned();
                self.at += len + line.trim_end().len();
                return Ok(text);
            }
            len += line.len();
        }
        Err(start.error("a block in parentheses is not closed: a line with ')' alone is missing"))
    }

    /// Returns the value of a variable: a key of this block or of an enclosing one, or else an environment
    /// variable.
    fn variable(&mut self, name: &str) -> Result<ConfValue> {
        let key = name.to_ascii_lowercase();
        let found = self.scopes.iter_mut().rev().flat_map(|scope| scope.iter_mut().rev());
        if let Some(entry) = found.into_iter().find(|entry| entry.key == key) {
            entry.is_variable = true;
            self.expanded_values += count(&entry.value);
            if self.expanded_values > MAX_EXPANDED_VALUES {
                let what = format!("variables stand for more than {MAX_EXPANDED_VALUES} values");
                return Err(self.error(what));
            }
            return Ok(entry.value.clone());
        }
        match std::env::var(name) {
            Ok(text) => Ok(parse_unquoted(&text)),
            Err(_) => Err(self.error(format!("variable reference for '{name}' can not be found"))),
        }
    }

    fn include(&mut self) -> Result<Vec<ConfEntry>> {
        let name = match self.peek() {
            Some(quote @ ('"' | '\'')) => self.quoted(quote)?,
            _ => self.word(|c| matches!(c, ',' | ';' | '}' | '#')),
        };
        if self.include_depth >= MAX_INCLUDES {
            return Err(self.error(format!("more than {MAX_INCLUDES} files include each other")));
        }
        let path = self.file.parent().unwrap_or(Path::new("")).join(name);
        read_file(&path, self.scopes, self.include_depth + 1)
    }
}

/// Counts the values in a value, itself included.
fn count(value: &ConfValue) -> usize {
    1 + match value {
        ConfValue::List(items) => items.iter().map(count).sum(),
        ConfValue::Block(entries) => entries.iter().map(|entry| count(&entry.value)).sum(),
        _ => 0,
    }
}

/// Parses an unquoted word as a number with an optional unit, a boolean, or a text.
fn parse_unquoted(word: &str) -> ConfValue {
    match word.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => return ConfValue::Bool(true),
        "false" | "no" | "off" => return ConfValue::Bool(false),
        _ => {}
    }
    if let Some(number) = parse_size(word) {
        return ConfValue::Int(number);
    }
    let starts_like_number = word.starts_with(|c: char| c.is_ascii_digit() || c == '-');
    match word.parse::<f64>() {
        Ok(number) if starts_like_number && word.contains('.') => ConfValue::Float(number),
        _ => ConfValue::Text(word.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{entry, read_text};
    use super::*;

    fn value(text: &str) -> ConfValue {
        let entries = read_text("value.conf", &format!("key {text}\n")).unwrap();
        assert_eq!(entries.len(), 1, "{text}");
        entries[0].value.clone()
    }

    #[test]
    fn values_are_parsed_as_numbers_booleans_or_texts() {
        let text = |text: &str| ConfValue::Text(text.to_owned());
        assert_eq!(value("4222"), ConfValue::Int(4222));
        assert_eq!(value("-1"), ConfValue::Int(-1));
        assert_eq!(value("128KB"), ConfValue::Int(131_072));
        assert_eq!(value("3MiB"), ConfValue::Int(3 << 20));
        assert_eq!(value("1k"), ConfValue::Int(1_000));
        assert_eq!(value("1.5"), ConfValue::Float(1.5));
        assert_eq!(value("yes"), ConfValue::Bool(true));
        assert_eq!(value("Off"), ConfValue::Bool(false));
        assert_eq!(value("127.0.0.1:4222"), text("127.0.0.1:4222"));
        assert_eq!(value("127.0.0.1"), text("127.0.0.1"));
        assert_eq!(value("2m"), ConfValue::Int(2_000_000));
        assert_eq!(value("\"2m\""), text("2m"));
        assert_eq!(value("nats://a:1 # here"), text("nats://a:1"));
        assert_eq!(value("'a \"b\\'"), text("a \"b\\"));
        assert_eq!(value("\"a\\n\\\"\\x41\""), text("a\n\"A"));
        assert_eq!(value("(\nline 1\n line 2\n)"), text("\nline 1\n line 2\n"));
    }

    #[test]
    fn all_ways_of_writing_entries_are_the_same() {
        let plain = |text| -> Vec<(String, String)> {
            let entries = read_text("ways.conf", text).unwrap();
            entries.iter().map(|e| (e.key.clone(), e.text().unwrap())).collect()
        };
        let expected = vec![("a".to_owned(), "x".to_owned()), ("b".to_owned(), "1".to_owned())];
        for text in [
            "a: x\nb: 1\n",
            "a = x; b = 1",
            "A x\nB 1",
            "{\"a\": \"x\", \"b\": 1}",
            "# first\na: x // why\n// then\nb:1",
            "a:\n  x,\nb\t=\t1",
        ] {
            assert_eq!(plain(text), expected, "{text}");
        }
    }

    #[test]
    fn blocks_and_lists_nest() {
        let outer = entry("js { one: [1, 2 3], two { three: \"x\" } }");
        let ConfValue::Block(inner) = &outer.value else { panic!("{outer:?}") };
        let ConfValue::List(items) = &inner[0].value else { panic!("{inner:?}") };
        assert_eq!(items.len(), 3);
        let ConfValue::Block(innermost) = &inner[1].value else { panic!("{inner:?}") };
        assert_eq!(innermost[0].text().unwrap(), "x");
    }

    #[test]
    fn variables_and_included_files_are_expanded() {
        read_text("inner.conf", "limit: 7\n").unwrap();
        let entries = read_text("outer.conf", "p: 4\nb { q: $P\n include inner.conf\n r: $limit }");
        let entries = entries.unwrap();
        let ConfValue::Block(inner) = &entries[1].value else { panic!("{entries:?}") };
        let numbers: Vec<ConfValue> = inner.iter().map(|entry| entry.value.clone()).collect();
        assert_eq!(numbers, [ConfValue::Int(4), ConfValue::Int(7), ConfValue::Int(7)]);
    }

    #[test]
    fn excessive_nesting_or_expansion_is_refused() {
        let error_of = |text: &str| read_text("deep.conf", text).unwrap_err().to_string();
        assert!(
            error_of(&"a [".repeat(50_000)).ends_with("blocks and lists nest more than 100 deep")
        );
        assert!(
            error_of(&"a {".repeat(50_000)).ends_with("blocks and lists nest more than 100 deep")
        );
        let ten = |name: char, of: char| format!("{name}: [{}]\n", format!("${of} ").repeat(10));
        let text: String = ('b'..='z').zip('a'..).map(|(name, of)| ten(name, of)).collect();
        let message = error_of(&format!("a: 1\n{text}"));
        assert!(message.ends_with("variables stand for more than 100000 values"), "{message}");
    }
}
