//! From a typed line to a command with checked arguments and flags.
//!
//! The grammar is that of the real CLI: flags anywhere, `--flag value` or `--flag=value`, `-fvalue`, switches
//! joined as `-rq`, `--` ends the flags. All values are checked here, so that reading them later cannot fail.
//! A wrong line has no effect at all.

use std::collections::BTreeMap;

use super::commands::{
    ArgumentKind, CREDENTIALS, Command, Flag, IGNORED_CONNECTION_FLAGS, NATS, fault_for_label,
    instead_of_command, instead_of_flag, real,
};
use super::handlers::{Invocation, Verb};
use super::suggest::nearest;
use super::usage::UsageError;
use windtunnel_samples::shell;

mod python;
pub(crate) mod typography;
mod value;

pub(super) use value::check;

#[cfg(test)]
mod tests;

/// The meaning of a line.
#[derive(Debug, Clone)]
pub enum Parsed {
    /// A blank line or a comment.
    Nothing,
    /// A request for the help of a command: the words of its path after `nats`.
    Help(Vec<&'static str>),
    /// A command to run.
    Run(Invocation),
}

/// Parses a line.
///
/// # Errors
/// What is wrong with it, as the CLI would say, and what may have been meant.
pub fn parse(line: &str) -> Result<Parsed, UsageError> {
    let corrected = typography::corrected(line);
    read(line, corrected.is_some()).map_err(|error| match error {
        // Python is recognised after several kinds of error: `sub = await nc.subscribe(…)` even begins with a
        // command.
        UsageError::OpenQuote
        | UsageError::UnknownCommand { .. }
        | UsageError::NotSimulated { .. }
        | UsageError::Unexpected { .. }
            if python::is_python(line) =>
        {
            UsageError::Python
        }
        _ => match corrected {
            Some(corrected) if read(&corrected, false).err().as_ref() != Some(&error) => {
                UsageError::Typographic { corrected }
            }
            _ => error,
        },
    })
}

/// Parses a line. If it `is_typeset`, only free text may have typographic characters.
fn read(line: &str, is_typeset: bool) -> Result<Parsed, UsageError> {
    let Some(words) = shell::split(line) else {
        return Err(UsageError::OpenQuote);
    };
    let (client, words) = split_prompt(&words);
    if words.is_empty() {
        return Ok(Parsed::Nothing);
    }
    let mut parser = Parser {
        path: vec![&NATS],
        client,
        args: Vec::new(),
        flags: BTreeMap::new(),
        ignored_flags: Vec::new(),
        is_typeset,
        help: words.len() == 1 && words[0] == "nats",
    };
    let words = if words[0] == "nats" { &words[1..] } else { words };
    parser.parse_words(words)?;
    parser.finish()
}

/// Splits the prompt `name>` from the rest of a line.
pub(crate) fn split_prompt(words: &[String]) -> (Option<String>, &[String]) {
    match words.split_first() {
        Some((first, rest)) => match first.strip_suffix('>') {
            Some(name) if !name.is_empty() && !name.contains('.') => (Some(name.to_owned()), rest),
            _ => (None, words),
        },
        None => (None, words),
    }
}

/// The words of a line that are not parsed yet.
type Words<'a> = std::iter::Peekable<std::slice::Iter<'a, String>>;

struct Parser {
    path: Vec<&'static Command>,
    client: Option<String>,
    args: Vec<String>,
    flags: BTreeMap<&'static str, Vec<String>>,
    ignored_flags: Vec<&'static str>,
    /// True if the line has typographic characters outside plain quotes.
    is_typeset: bool,
    /// True if the line asks for help instead of running the command.
    help: bool,
}

impl Parser {
    fn parse_words(&mut self, words: &[String]) -> Result<(), UsageError> {
        let mut words = words.iter().peekable();
        while let Some(word) = words.next() {
            if word == "--" {
                return words.try_for_each(|word| self.parse_word(word));
            }
            if let Some(long) = word.strip_prefix("--") {
                let (name, value) = match long.split_once('=') {
                    Some((name, value)) => (name, Some(value)),
                    None => (long, None),
                };
                self.parse_long(name, value, &mut words)?;
            } else if word.len() > 1 && word.starts_with('-') {
                self.parse_short(&word[1..], &mut words)?;
            } else {
                self.parse_word(word)?;
            }
        }
        Ok(())
    }

    fn command(&self) -> &'static Command {
        self.path.last().copied().unwrap_or(&NATS)
    }

    /// Returns the path of the current command, without `nats`.
    fn path(&self) -> Vec<&'static str> {
        self.path.iter().skip(1).map(|command| command.name).collect()
    }

    /// Checks a value. A name or a subject must not silently get the quotes that were meant to enclose it.
    fn check(
        &self,
        kind: ArgumentKind,
        value: &str,
        name: impl Fn() -> String,
    ) -> Result<(), UsageError> {
        if self.is_typeset && kind != ArgumentKind::Text && typography::is_typeset(value) {
            let wanted = "plain quotes, dashes and spaces";
            return Err(UsageError::BadValue { name: name(), value: value.to_owned(), wanted });
        }
        check(kind, value, name)
    }

    /// Parses a word that is no flag: a command or an argument.
    fn parse_word(&mut self, word: &str) -> Result<(), UsageError> {
        let command = self.command();
        if command.subs.is_empty() {
            let rest_of_line =
                command.args.last().filter(|last| last.kind == ArgumentKind::Condition);
            let Some(arg) = command.args.get(self.args.len()).or(rest_of_line) else {
                if self.path() == ["sub"] {
                    let instead = "use a wildcard, or another 'nats sub'";
                    return Err(UsageError::NotSimulated {
                        what: "a second subject".to_owned(),
                        instead,
                    });
                }
                return Err(UsageError::Unexpected { word: word.to_owned(), path: self.path() });
            };
            self.check(arg.kind, word, || format!("<{}>", arg.name))?;
            self.args.push(word.to_owned());
            return Ok(());
        }
        if let Some(sub) = command.sub(word) {
            self.path.push(sub);
            return Ok(());
        }
        if self.path() == ["fault"]
            && let Some(meant) = fault_for_label(word)
        {
            return self.parse_words(&meant.split(' ').map(str::to_owned).collect::<Vec<_>>());
        }
        // `nats stream help` is the same as `nats help stream`.
        if word == "help" {
            self.help = true;
            return Ok(());
        }
        if let Some(instead) = instead_of_command(&self.path(), word) {
            let path = self.path().into_iter().chain([word]).collect::<Vec<_>>().join(" ");
            return Err(UsageError::NotSimulated { what: format!("'{path}'"), instead });
        }
        let known = command
            .subs
            .iter()
            .flat_map(|sub| [sub.name].into_iter().chain(sub.aliases.iter().copied()));
        let near = nearest(word, known);
        Err(UsageError::UnknownCommand { word: word.to_owned(), near, path: self.path() })
    }

    fn parse_long(
        &mut self,
        name: &str,
        value: Option<&str>,
        rest: &mut Words<'_>,
    ) -> Result<(), UsageError> {
        if let Some(flag) = self.find(|flag| flag.name == name) {
            return self.parse_flag(flag, value, rest);
        }
        let negated = name.strip_prefix("no-");
        if let Some(flag) = negated.and_then(|name| {
            self.find(|flag| flag.name == name && flag.kind == ArgumentKind::Negatable)
        }) {
            return match value {
                None => self.set(flag, "false"),
                Some(_) => Err(UsageError::SwitchValue { flag: format!("--no-{}", flag.name) }),
            };
        }
        if let Some(flag) =
            CREDENTIALS.iter().chain(IGNORED_CONNECTION_FLAGS).find(|flag| flag.name == name)
        {
            self.parse_flag(flag, value, rest)?;
            self.flags.remove(flag.name);
            self.ignored_flags.push(flag.name);
            return Ok(());
        }
        if real::flags(&self.path()).any(|flag| flag.is_called(name)) {
            return Err(not_simulated_flag(name));
        }
        let known = || self.reachable().map(|flag| flag.name);
        // Many flags abbreviate "message" as "msg".
        let near =
            nearest(name, known()).or_else(|| nearest(&name.replace("message", "msg"), known()));
        Err(UsageError::UnknownFlag {
            flag: format!("--{name}"),
            long: true,
            near,
            path: self.path(),
        })
    }

    fn parse_short(&mut self, letters: &str, rest: &mut Words<'_>) -> Result<(), UsageError> {
        let mut letters = letters.chars();
        while let Some(letter) = letters.next() {
            let Some(flag) = self.find(|flag| flag.short == Some(letter)) else {
                let flag = format!("-{letter}");
                let path = self.path();
                if let Some(real) = real::flags(&path).find(|real| real.short == Some(letter)) {
                    return Err(not_simulated_flag(real.name));
                }
                return Err(UsageError::UnknownFlag { flag, long: false, near: None, path });
            };
            let value = letters.as_str();
            if flag.is_switch() {
                self.parse_flag(flag, None, rest)?;
            } else {
                let value =
                    Some(value.strip_prefix('=').unwrap_or(value)).filter(|v| !v.is_empty());
                return self.parse_flag(flag, value, rest);
            }
        }
        Ok(())
    }

    fn parse_flag(
        &mut self,
        flag: &'static Flag,
        value: Option<&str>,
        rest: &mut Words<'_>,
    ) -> Result<(), UsageError> {
        if flag.is_switch() {
            self.help |= flag.name == "help";
            return match value {
                None | Some("true") => self.set(flag, "true"),
                Some("false") if flag.kind == ArgumentKind::Negatable => self.set(flag, "false"),
                Some(_) => Err(UsageError::SwitchValue { flag: format!("--{}", flag.name) }),
            };
        }
        // A value does not begin with a dash, unless it is a negative number.
        let is_value = |word: &&String| {
            let mut chars = word.chars();
            chars.next() != Some('-')
                || word.len() == 1
                || chars.next().is_some_and(|c| c.is_ascii_digit())
        };
        let Some(value) = value.or_else(|| rest.next_if(is_value).map(String::as_str)) else {
            return Err(UsageError::MissingValue { flag: format!("--{}", flag.name) });
        };
        self.check(flag.kind, value, || format!("--{}", flag.name)).map_err(|error| {
            let real = real::flags(&self.path()).find(|real| real.name == flag.name);
            let real_cli_allows = real.is_some_and(|real| real.words().any(|word| word == value));
            if real_cli_allows {
                not_simulated_flag(&format!("{} {value}", flag.name))
            } else {
                error
            }
        })?;
        self.set(flag, value)
    }

    fn set(&mut self, flag: &'static Flag, value: &str) -> Result<(), UsageError> {
        let values = self.flags.entry(flag.name).or_default();
        if !values.is_empty() && !flag.many && flag.name != "help" {
            return Err(UsageError::Repeated { flag: flag.name });
        }
        values.push(value.to_owned());
        Ok(())
    }

    /// Returns the flags allowed here: those of the command and of its groups.
    fn reachable(&self) -> impl Iterator<Item = &'static Flag> {
        self.path.iter().rev().flat_map(|command| command.flags())
    }

    fn find(&self, wanted: impl Fn(&Flag) -> bool) -> Option<&'static Flag> {
        self.reachable().find(|flag| wanted(flag))
    }

    fn finish(mut self) -> Result<Parsed, UsageError> {
        if self.help {
            return Ok(Parsed::Help(self.path()));
        }
        let Command { verb, handler, subs, .. } = *self.command();
        if !subs.is_empty() {
            return Err(UsageError::NoSubcommand { path: self.path() });
        }
        if verb == Verb::Help {
            return self.help_target();
        }
        // `app set` also takes a setting as `app add --set` does.
        if verb == Verb::SetApp
            && let [app, pair] = &self.args[..]
            && let Some((setting, value)) = pair.split_once('=')
        {
            self.args = vec![app.clone(), setting.to_owned(), value.to_owned()];
        }
        if let Some(arg) = self.command().args.get(self.args.len()).filter(|arg| arg.required) {
            return Err(UsageError::MissingArgument { name: arg.name, path: self.path() });
        }
        if let Some(prefix) = self.flags.remove("js-api-prefix").and_then(|mut values| values.pop())
            && let Some(domain) = domain_of_prefix(&prefix)?
        {
            self.flags.insert("js-domain", vec![domain.to_owned()]);
        }
        if let Some(named) = self.flags.remove("as").and_then(|mut values| values.pop()) {
            self.client = Some(named);
        }
        Ok(Parsed::Run(Invocation {
            verb,
            handler,
            client: self.client,
            args: self.args,
            flags: self.flags,
            ignored_flags: self.ignored_flags,
            file: None,
            circumstances: Box::default(),
        }))
    }

    /// Finds the command named by the arguments of `help`, such as `help stream add`.
    fn help_target(self) -> Result<Parsed, UsageError> {
        let mut found = Self { path: vec![&NATS], args: Vec::new(), ..self };
        for word in self.args.iter().filter(|word| *word != "nats") {
            if found.command().subs.is_empty() {
                return Err(UsageError::Unexpected { word: word.clone(), path: found.path() });
            }
            found.parse_word(word)?;
        }
        Ok(Parsed::Help(found.path()))
    }
}

fn not_simulated_flag(name: &str) -> UsageError {
    UsageError::NotSimulated { what: format!("--{name}"), instead: instead_of_flag(name) }
}

/// Returns the domain that a prefix of the JetStream API stands for; none for the usual prefix.
fn domain_of_prefix(prefix: &str) -> Result<Option<&str>, UsageError> {
    match prefix.split_terminator('.').collect::<Vec<_>>()[..] {
        ["$JS", "API"] => Ok(None),
        ["$JS", domain, "API"] => {
            check(ArgumentKind::Token, domain, || "the domain in --js-api-prefix".to_owned())?;
            Ok(Some(domain))
        }
        _ => Err(UsageError::NotSimulated {
            what: "a prefix that another account exports".to_owned(),
            instead: "all clients share one account here; a domain has the prefix '$JS.DOMAIN.API'",
        }),
    }
}
