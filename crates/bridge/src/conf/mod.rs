//! nats-server's configuration files. [`read`] returns their entries, and the methods of [`ConfEntry`]
//! convert the values.

mod convert;
mod parser;

use std::path::{Path, PathBuf};

use anyhow::{Error, Result, anyhow};

/// A value of a configuration file.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ConfValue {
    Text(String),
    Int(i64),
    Float(f64),
    Bool(bool),
    List(Vec<Self>),
    Block(Vec<ConfEntry>),
}

/// A key with its value. Keys are compared in lower case, as in nats-server's `processConfigFileLine`.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ConfEntry {
    pub(crate) key: String,
    pub(crate) value: ConfValue,
    /// True if a `$key` refers to it. Then nats-server accepts it under any key.
    pub(crate) is_variable: bool,
    location: Location,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Location {
    file: PathBuf,
    line: usize,
    column: usize,
}

impl Location {
    fn error(&self, message: &str) -> Error {
        anyhow!("{}:{}:{}: {message}", self.file.display(), self.line, self.column)
    }
}

/// Reads a file.
///
/// # Errors
/// Fails if the file cannot be read, or at its first mistake.
pub(crate) fn read(path: &Path) -> Result<Vec<ConfEntry>> {
    parser::read_file(path, &mut Vec::new(), 0)
}

/// Parses an integer with an optional unit: `k` is a thousand, `kb`, `ki` and `kib` are 1024.
fn parse_size(word: &str) -> Option<i64> {
    let digits = word.strip_prefix('-').unwrap_or(word);
    let len = digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len());
    if len == 0 {
        return None;
    }
    let split = word.len() - digits.len() + len;
    let number: i64 = word[..split].parse().ok()?;
    let unit = word[split..].to_ascii_lowercase();
    let mut letters = unit.chars();
    let Some(letter) = letters.next() else { return Some(number) };
    let power = "kmgtpe".find(letter)? as u32 + 1;
    let base: i64 = match letters.as_str() {
        "" => 1000,
        "b" | "i" | "ib" => 1024,
        _ => return None,
    };
    number.checked_mul(base.checked_pow(power)?)
}

#[cfg(test)]
pub(crate) mod tests {
    use std::fs;

    use super::*;

    /// Writes a text to a file and reads its entries. Tests run in parallel, so each thread has its own
    /// folder.
    pub(crate) fn read_text(name: &str, text: &str) -> Result<Vec<ConfEntry>> {
        let process = std::process::id();
        let thread = std::thread::current().id();
        let folder = std::env::temp_dir().join(format!("bridge-conf-{process}-{thread:?}"));
        fs::create_dir_all(&folder).unwrap();
        let path = folder.join(name);
        fs::write(&path, text).unwrap();
        read(&path)
    }

    pub(super) fn entry(text: &str) -> ConfEntry {
        read_text("entry.conf", text).unwrap().remove(0)
    }

    #[test]
    fn errors_name_file_line_and_column() {
        let error_of = |text| {
            let message = read_text("wrong.conf", text).unwrap_err().to_string();
            message.split_once("wrong.conf:").map(|(_, rest)| rest.to_owned()).unwrap_or(message)
        };
        assert_eq!(error_of("a: 1\nb {"), "2:4: a block is not closed: '}' is missing");
        assert_eq!(error_of("a: [1"), "1:5: a list is not closed: ']' is missing");
        assert_eq!(error_of("a: \"x"), "1:3: a text is not closed: \" is missing");
        assert_eq!(error_of("a:\n"), "2:1: a value is missing");
        assert_eq!(
            error_of("a: $nobody_knows_this"),
            "1:21: variable reference for 'nobody_knows_this' can not be found"
        );
        assert_eq!(error_of("}"), "1:0: expected a key, not '}'");
        let error = entry("x: 1\n").unknown().to_string();
        assert!(error.ends_with("entry.conf:1:0: unknown field \"x\""), "{error}");
        assert!(entry("x: y").port().unwrap_err().to_string().contains("-1 for any"));
    }
}
