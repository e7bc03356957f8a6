//! Questions that a command asks the person who typed it.
//!
//! A handler cannot wait for an answer. It ends with its questions, each of which says where its answer
//! belongs in the line. The [`super::Terminal`] asks them, and runs the completed line.

const YES: &str = "Yes";
const NO: &str = "No";

/// Returns the last part of a path.
pub(crate) fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// A question of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Question {
    /// Its text, such as `Select a Stream`.
    pub text: String,
    /// The possible answers; none if the answer is free text.
    pub choices: Vec<String>,
    /// The answer that an empty line gives. Without one, an empty line only takes a single choice.
    pub default: Option<String>,
    pub(super) purpose: Purpose,
}

/// The use of an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Purpose {
    /// It is the next argument.
    Argument,
    /// It is the value of this flag, unless it is empty.
    Flag(&'static str),
    /// Yes adds `--force`, and no ends the command.
    Confirmation,
    /// Yes skips the questions that follow.
    Defaults,
    /// It is the content of the file with this path. An empty answer adds the words `instead` to the line.
    File { path: String, instead: Option<&'static str> },
}

impl Question {
    fn new(text: impl Into<String>, purpose: Purpose) -> Self {
        Self { text: text.into(), choices: Vec::new(), default: None, purpose }
    }

    /// Creates a question for the next argument.
    pub(super) fn argument(text: &str) -> Self {
        Self::new(text, Purpose::Argument)
    }

    /// Creates a question for the value of a flag.
    pub(super) fn flag(text: &str, flag: &'static str) -> Self {
        Self::new(text, Purpose::Flag(flag))
    }

    /// Creates the question that `--force` skips.
    pub(super) fn confirmation(text: &str) -> Self {
        Self::new(text, Purpose::Confirmation).among([YES, NO]).with_default(NO)
    }

    /// Creates the offer to skip the questions after it.
    pub(super) fn defaults() -> Self {
        Self::new("Use the defaults for the other settings", Purpose::Defaults)
            .among([YES, NO])
            .with_default(YES)
    }

    /// Creates the request for a file that the console does not have.
    pub(super) fn file(path: &str) -> Self {
        let text = format!("Drop or choose a file for {path}, or paste its content");
        Self::new(text, Purpose::File { path: path.to_owned(), instead: None })
    }

    /// Creates the request for a file to put into an object store, for which any bytes will do.
    pub(super) fn file_or_sample(path: &str) -> Self {
        let purpose = Purpose::File { path: path.to_owned(), instead: Some("--size=1MiB") };
        Self { purpose, ..Self::file(path) }.with_default("1 MiB of random bytes")
    }

    /// Limits the answer to these choices.
    pub(super) fn among(self, choices: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self { choices: choices.into_iter().map(Into::into).collect(), ..self }
    }

    /// Sets the default.
    pub(super) fn with_default(self, default: &str) -> Self {
        Self { default: Some(default.to_owned()), ..self }
    }

    /// Returns the name of the file that it asks for, if it asks for one.
    pub fn wanted_file(&self) -> Option<&str> {
        let Purpose::File { path, .. } = &self.purpose else { return None };
        Some(base_name(path))
    }

    /// Returns the answer that a typed text means: a choice may be given by its beginning, or by its number.
    ///
    /// # Errors
    /// A sentence that says what would be right.
    pub(super) fn read(&self, typed: &str) -> Result<String, String> {
        let typed = typed.trim();
        let wanted = || match self.choices.as_slice() {
            [] => "An answer is required. Ctrl+C cancels the command.".to_owned(),
            choices => format!("Answer with one of these: {}.", choices.join(", ")),
        };
        if typed.is_empty() {
            if let [only] = self.choices.as_slice() {
                return Ok(only.clone());
            }
            return self.default.clone().ok_or_else(wanted);
        }
        if self.choices.is_empty() || self.choices.iter().any(|choice| choice == typed) {
            return Ok(typed.to_owned());
        }
        let start = typed.to_lowercase();
        let mut matching = self.choices.iter().filter(|one| one.to_lowercase().starts_with(&start));
        if let (Some(only), None) = (matching.next(), matching.next()) {
            return Ok(only.clone());
        }
        let numbered = || self.choices.get(typed.parse::<usize>().ok()?.checked_sub(1)?);
        numbered().cloned().ok_or_else(wanted)
    }
}

/// Returns whether the answer to a question with yes and no is yes.
pub(super) fn is_yes(answer: &str) -> bool {
    answer == YES
}
