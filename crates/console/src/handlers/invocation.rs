//! A command as it was typed, with its arguments and flags already checked.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::client::cli_template;
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::{Rng, Span};
use windtunnel_engine::nats::time::parse_duration;

use super::circumstances::Circumstances;
use super::{HandlerResult, HandlerRun, Verb};
use crate::format::parse_bytes;

/// The time that the real CLI waits for an answer by default.
pub(super) const DEFAULT_TIMEOUT: Span = Span::secs(5);

/// The handler of a command.
pub(crate) type Handler = fn(&mut HandlerRun<'_>, &Invocation) -> HandlerResult;

/// A parsed command line: the command with its arguments and flags.
#[derive(Debug, Clone)]
pub struct Invocation {
    /// Identifies the command for code that treats it specially; [`Verb::Other`] for all others.
    pub verb: Verb,
    pub(crate) handler: Option<Handler>,
    /// The client that runs it, if the line names one.
    pub client: Option<String>,
    pub(crate) args: Vec<String>,
    /// The values of each given flag by its long name. A switch has the value `true` or `false`. Defaults are
    /// not filled in.
    pub(crate) flags: BTreeMap<&'static str, Vec<String>>,
    /// The names of the connection flags that were given and have no effect. They are not among `flags`.
    pub(crate) ignored_flags: Vec<&'static str>,
    /// The file that the line names, if the console has it.
    pub(crate) file: Option<Arc<File>>,
    /// The values that the console recorded when the line was entered.
    pub(crate) circumstances: Box<Circumstances>,
}

impl Invocation {
    /// Returns the most bytes that `{{Random}}` can make in its arguments and headers, for one message.
    pub fn random_bytes(&self) -> u64 {
        let texts = self.args.iter().chain(self.values("header"));
        texts.map(|text| cli_template::random_bytes(text)).sum()
    }

    /// Returns an argument by its index.
    pub(crate) fn arg(&self, index: usize) -> Option<&str> {
        self.args.get(index).map(String::as_str)
    }

    /// Returns an argument by its index, or an empty text if it is missing.
    pub(crate) fn word(&self, index: usize) -> &str {
        self.args.get(index).map_or("", String::as_str)
    }

    /// Returns whether a flag was given.
    pub(crate) fn has_flag(&self, flag: &str) -> bool {
        self.flags.contains_key(flag)
    }

    /// Returns whether a switch is on; nothing if it was not given.
    pub(crate) fn toggle(&self, flag: &str) -> Option<bool> {
        self.text(flag).map(|value| value == "true")
    }

    /// Returns whether a switch is on.
    pub(crate) fn is_on(&self, flag: &str) -> bool {
        self.toggle(flag) == Some(true)
    }

    /// Returns the value of a flag; the last one if it is repeated.
    pub(crate) fn text(&self, flag: &str) -> Option<&str> {
        self.flags.get(flag)?.last().map(String::as_str)
    }

    /// Returns all values of a flag.
    pub(crate) fn values(&self, flag: &str) -> &[String] {
        self.flags.get(flag).map_or(&[], Vec::as_slice)
    }

    /// Returns the patterns in all values of a flag.
    pub(crate) fn patterns(&self, flag: &str) -> impl Iterator<Item = &str> {
        self.values(flag).iter().flat_map(|text| patterns(text))
    }

    /// Returns the value of a flag for a number.
    pub(crate) fn number(&self, flag: &str) -> Option<i64> {
        self.text(flag)?.parse().ok()
    }

    /// Returns the value of a flag for a number, unless it is negative.
    pub(crate) fn unsigned(&self, flag: &str) -> Option<u64> {
        u64::try_from(self.number(flag)?).ok()
    }

    /// Returns the value of a flag for a size, in bytes.
    pub(crate) fn bytes(&self, flag: &str) -> Option<i64> {
        parse_bytes(self.text(flag)?)
    }

    /// Returns the value of a flag for a duration; `-1` counts as zero.
    pub(crate) fn span(&self, flag: &str) -> Option<Span> {
        self.text(flag).map(|text| Span(parse_duration(text).unwrap_or(0)))
    }

    /// Returns the time to wait for an answer.
    pub(crate) fn timeout(&self) -> Span {
        self.span("timeout").unwrap_or(DEFAULT_TIMEOUT)
    }

    /// Returns the names and values of `--header`.
    pub(crate) fn headers(&self) -> Vec<(String, String)> {
        let pairs = self.values("header").iter().filter_map(|text| text.split_once(':'));
        pairs.map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned())).collect()
    }

    /// Returns the names and values of `--metadata`.
    pub(crate) fn metadata(&self) -> BTreeMap<String, String> {
        let pairs = self.values("metadata").iter().filter_map(|text| text.split_once('='));
        pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    /// Sets a flag.
    pub(crate) fn set(&mut self, flag: &'static str, value: &str) {
        self.flags.insert(flag, vec![value.to_owned()]);
    }

    /// Returns a source of random numbers that gives the same ones each time the handler runs.
    pub(crate) fn rng(&self) -> Rng {
        Rng::new(self.circumstances.seed)
    }

    /// Returns the JetStream domain to use, if the line names one.
    pub(crate) fn domain(&self) -> Option<&str> {
        self.text("js-domain").or_else(|| self.text("domain"))
    }
}

/// Returns the patterns in a word.
pub(crate) fn patterns(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ' ', '\t']).filter(|part| !part.is_empty())
}
