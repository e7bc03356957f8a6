//! Builds a command line, word by word, so that no name or payload can become a flag or a shell's syntax.

use windtunnel_engine::client::cli_template::COUNT_PLACEHOLDER;
use windtunnel_engine::client::{API_TIMEOUT, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_samples::shell;

/// A command line under construction.
#[derive(Debug)]
pub struct LineBuilder {
    words: String,
    /// The first argument that looks like an option, and all later ones. They come last, after `--`.
    after_double_dash: String,
}

impl LineBuilder {
    /// Begins a line with a command such as `nats stream info`, which is not quoted.
    pub fn new(command: &str) -> Self {
        Self { words: command.to_owned(), after_double_dash: String::new() }
    }

    /// Adds a word of the command itself: a subcommand, a switch or a number.
    pub fn add(&mut self, word: &str) -> &mut Self {
        self.words.extend([" ", &shell::quote(word)]);
        self
    }

    /// Adds an argument, which may be any text.
    pub fn arg(&mut self, value: &str) -> &mut Self {
        if self.after_double_dash.is_empty() && !shell::looks_like_option(value) {
            return self.add(value);
        }
        self.after_double_dash.extend([" ", &shell::quote(value)]);
        self
    }

    /// Adds an argument that the CLI reads as a template. Only `{{Count}}` keeps its meaning, as in a call.
    pub fn template_arg(&mut self, text: &str) -> &mut Self {
        self.arg(&template(text))
    }

    /// Adds a flag with its value, which may be any text.
    pub fn flag(&mut self, name: &str, value: &str) -> &mut Self {
        self.words.extend([" ", &shell::flag(name, value)]);
        self
    }

    /// Returns the line.
    pub fn build(&self) -> String {
        let separator = if self.after_double_dash.is_empty() { "" } else { " --" };
        [&self.words, separator, &self.after_double_dash].concat()
    }

    /// Adds an argument, if there is one.
    pub(super) fn optional_arg(&mut self, value: Option<&str>) -> &mut Self {
        if let Some(value) = value {
            self.arg(value);
        }
        self
    }

    /// Adds a flag with its value, if there is a value.
    pub(crate) fn optional_flag(&mut self, name: &str, value: Option<&str>) -> &mut Self {
        if let Some(value) = value {
            self.flag(name, value);
        }
        self
    }

    /// Adds the subject, the body and the headers of a message.
    pub(super) fn message(&mut self, message: &Draft) -> &mut Self {
        let message =
            message.map_texts(if message.seed.is_some() { str::to_owned } else { template });
        self.arg(&message.subject).arg(&message.text);
        for (name, value) in &message.headers {
            self.words.extend([" ", &shell::header_flag(name, value)]);
        }
        self
    }

    /// Adds `--timeout`, unless it has its default value.
    pub(super) fn timeout(&mut self, timeout: Span) -> &mut Self {
        if timeout != API_TIMEOUT {
            self.flag("--timeout", &go_duration(timeout.as_nanos()));
        }
        self
    }

    /// Adds `--count`, unless it has its default value.
    pub(super) fn count(&mut self, count: u64, default: u64) -> &mut Self {
        if count != default {
            self.flag("--count", &count.to_string());
        }
        self
    }
}

/// Returns the CLI's template for a text in which only `{{Count}}` is a placeholder.
fn template(text: &str) -> String {
    let parts: Vec<String> = text.split(COUNT_PLACEHOLDER).map(shell::escape_template).collect();
    parts.join(COUNT_PLACEHOLDER)
}
