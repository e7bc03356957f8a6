//! The table of calls: a row for each call, a column for each language.
//!
//! `$name` stands for a value; a tab, or four spaces, is one level of indentation. In Go, `?` at the end of a
//! line stands for the return of an error. `$fields` are the options of a configuration, `$changes` the same
//! as assignments. `~name:…~` is a part that is left out if there is no value with that name. A language has
//! a setting of a call only if its cell has such a part, even an empty one. An empty cell has no sample.
//! `js` is the JetStream context, `jsm` JavaScript's manager; a program creates what its call uses.

pub(super) mod api;
pub(super) mod apps;
pub(super) mod bucket;
pub(super) mod consumer;
pub(super) mod core;
pub(super) mod kv_apps;
pub(super) mod object;
pub(super) mod stream;

use super::Language;

/// One piece of code, or a fact about one, with a version for each language.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Cells<T = &'static str> {
    /// For nats-py 2.17.
    pub(super) python: T,
    /// For the package `jetstream` of nats.go 1.56.
    pub(super) go: T,
    /// For the `@nats-io` packages 3.5.
    pub(super) javascript: T,
    /// For async-nats 0.53.
    pub(super) rust: T,
    /// For natscli 0.5.
    pub(super) cli: T,
}

impl<T: Copy> Cells<T> {
    /// Creates cells that are the same in every language.
    pub(super) const fn all(cell: T) -> Self {
        Self { python: cell, go: cell, javascript: cell, rust: cell, cli: cell }
    }

    pub(super) const fn for_language(&self, language: Language) -> T {
        match language {
            Language::Python => self.python,
            Language::Go => self.go,
            Language::JavaScript => self.javascript,
            Language::Rust => self.rust,
            Language::Cli => self.cli,
        }
    }
}

/// Expands a template: an optional part `~name:text~` becomes `text` if `has_value(name)`, and is dropped if
/// not.
pub(super) fn with_optional_parts<'a>(
    template: &'a str,
    mut has_value: impl FnMut(&'a str) -> bool,
) -> String {
    let mut expanded = String::new();
    for (n, part) in template.split('~').enumerate() {
        let is_between_tildes = n % 2 == 1;
        if is_between_tildes && let Some((name, text)) = part.split_once(':') {
            if has_value(name) {
                expanded.push_str(text);
            }
        } else {
            expanded.push_str(part);
        }
    }
    expanded
}

/// A row of the table.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Call {
    /// Its name, different for each call.
    pub(super) title: &'static str,
    /// The lines before it, which open a bucket or a store.
    pub(super) opens: Option<&'static Cells>,
    /// The message that a complete program prints at its end; empty if the call prints its own result.
    pub(super) success_message: &'static str,
    /// The call in each language.
    pub(super) cells: Cells,
}

/// The rows of the table, grouped by topic.
pub(super) static ALL: [&[&Call]; 8] = [
    core::CALLS,
    stream::CALLS,
    consumer::CALLS,
    bucket::CALLS,
    object::CALLS,
    api::CALLS,
    apps::CALLS,
    kv_apps::CALLS,
];
