//! Calls as code, in the languages of the official clients and for the `nats` CLI, with the names and values
//! of a world. Lessons and the inspector show them.
//!
//! * `calls`: the table of calls by language.
//! * `options` and `words`: the options of configurations and their words by language, in the types of `row`.
//!   `config` finds the options of a configuration, and `value` writes them and all other values.
//! * `language` and `imports`: the program around a call; `layout`: lines that fit.
//! * [`shell`]: data in command lines, also for the console.
//! * `notes`: forms of a call that are often printed, and fail.
//! * `build`: a [`Snippet`] of a world as [`Code`]; `action`: the same for a call that a client made.
//!
//! The test step `lessons` runs the programs that lessons show, and those for the calls that
//! `tests/clients/samples.md` makes, on the real nats-server. Those in Go are compiled; the commands of the
//! CLI are only parsed, by this page's console. `tests/clients/python/hostile.py` runs samples with hostile
//! data.

mod action;
mod build;
mod calls;
mod code;
mod config;
mod imports;
mod language;
mod layout;
mod notes;
mod options;
mod row;
pub mod shell;
mod snippet;
#[cfg(test)]
mod tests;
mod value;
mod words;

pub use action::{MadeCall, latest, latest_call, latest_of};
pub use build::{code, stored};
pub use code::Code;
pub use language::Language;
pub use notes::{NOTES, Note};
pub use snippet::{KeyCall, ObjectCall, Snippet, WorkAnswer};

/// Returns the titles of all calls.
pub fn titles() -> impl Iterator<Item = &'static str> {
    calls::ALL.iter().flat_map(|calls| calls.iter().map(|call| call.title))
}
