//! A line of the console, taken apart by the table of commands. Its values are not checked, so it may have
//! the placeholders of a control.

use std::collections::BTreeSet;

use serde_json::Value;
use windtunnel_console::commands::{ArgumentKind, Command, Flag, NATS, real};
use windtunnel_samples::shell;

/// A command with its arguments and flags.
#[derive(Clone)]
pub(crate) struct CommandLine {
    /// The client that the line names.
    pub(crate) client: Option<String>,
    /// Its words after `nats` as they are spelled, without the flags that only the console has.
    pub(crate) words: Vec<String>,
    pub(crate) path: Vec<&'static str>,
    pub(crate) args: Vec<String>,
    flags: Vec<GivenFlag>,
}

#[derive(Clone)]
struct GivenFlag {
    flag: &'static Flag,
    is_negated: bool,
    value: String,
}

impl CommandLine {
    /// Returns `None` for a line that is not written with `nats`, such as `fault crash n1`.
    ///
    /// # Errors
    /// It has a command or a flag that the console lacks.
    pub(crate) fn read(line: &str) -> Result<Option<Self>, String> {
        let words = shell::split(line).ok_or("a quote is not closed")?;
        let client = words.first().and_then(|word| word.strip_suffix('>')).map(str::to_owned);
        let rest = words.into_iter().skip(usize::from(client.is_some()));
        let mut rest = rest.skip_while(|word| word == "nats");
        let mut line = Self {
            client,
            words: Vec::new(),
            path: Vec::new(),
            args: Vec::new(),
            flags: Vec::new(),
        };
        let mut commands: Vec<&'static Command> = vec![&NATS];
        while let Some(word) = rest.next() {
            let group = commands[commands.len() - 1];
            if word == "--" {
                line.args.extend(rest.clone());
                line.words.extend(std::iter::once(word).chain(rest));
                break;
            } else if word.starts_with('-') {
                line.read_flag(word, &commands, &mut rest)?;
            } else if group.subs.is_empty() {
                line.args.push(word.clone());
                line.words.push(word);
            } else {
                let sub = group.sub(&word).ok_or(format!("there is no command {word}"))?;
                if sub.is_console_only {
                    return Ok(None);
                }
                commands.push(sub);
                line.path.push(sub.name);
                line.words.push(word);
            }
        }
        Ok(Some(line))
    }

    fn read_flag(
        &mut self,
        word: String,
        commands: &[&'static Command],
        rest: &mut impl Iterator<Item = String>,
    ) -> Result<(), String> {
        let (name, attached) = word.split_once('=').map_or((&*word, None), |(a, b)| (a, Some(b)));
        let find = |name: &str| {
            commands.iter().rev().flat_map(|command| command.flags()).find(|flag| {
                name.strip_prefix("--") == Some(flag.name)
                    || flag.short.is_some_and(|short| name == format!("-{short}"))
            })
        };
        let is_negated = find(name).is_none();
        let flag = find(name).or_else(|| find(&name.replacen("--no-", "--", 1)));
        let flag = flag.ok_or(format!("there is no flag {name}"))?;
        let next = if flag.is_switch() || attached.is_some() { None } else { rest.next() };
        let value = attached.or(next.as_deref()).unwrap_or_default().to_owned();
        if flag.name == "as" {
            self.client = Some(value.clone());
        }
        self.flags.push(GivenFlag { flag, is_negated, value });
        if real::has_flag(&self.path, flag) {
            self.words.extend(std::iter::once(word).chain(next));
        }
        Ok(())
    }

    /// Returns the command's name, such as `stream add`.
    pub(crate) fn name(&self) -> String {
        self.path.join(" ")
    }

    /// Returns an argument, or an empty text if it is missing.
    pub(crate) fn arg(&self, index: usize) -> &str {
        self.args.get(index).map_or("", String::as_str)
    }

    pub(crate) fn value(&self, flag: &str) -> Option<&str> {
        Some(&self.flags.iter().find(|given| given.flag.name == flag)?.value)
    }

    /// Returns the name of the stream that its first argument stands for, if it stands for one.
    pub(crate) fn stream(&self) -> Option<String> {
        let prefix = match *self.path.first()? {
            "stream" | "consumer" | "backup" => "",
            "kv" => "KV_",
            "object" => "OBJ_",
            _ => return None,
        };
        Some(format!("{prefix}{}", self.args.first()?))
    }

    /// Returns whether the real CLI has the command.
    pub(crate) fn is_real(&self) -> bool {
        real::has_command(&self.path)
    }

    /// Returns the command or the flags that only the console has.
    pub(crate) fn own_parts(&self) -> Vec<String> {
        if !self.is_real() {
            return vec![self.name()];
        }
        let own = self.flags.iter().filter(|given| !real::has_flag(&self.path, given.flag));
        own.map(|given| format!("{} --{}", self.name(), given.flag.name)).collect()
    }

    /// Returns the command with the names of its flags. A control adds `--force`, so that is left out.
    pub(crate) fn outline(&self) -> String {
        let flags = self.flags.iter().filter(|given| given.flag.name != "force");
        with_flags(self.name(), flags.map(GivenFlag::name))
    }

    /// Returns the command with the forms of its arguments and of the real CLI's flags.
    pub(crate) fn form(&self) -> String {
        let args =
            self.args.iter().map(|arg| if arg.contains("{{") { " TEMPLATE" } else { " ARG" });
        let flags = self.flags.iter().filter(|given| real::has_flag(&self.path, given.flag));
        with_flags(self.name() + &args.collect::<String>(), flags.map(GivenFlag::form))
    }
}

fn with_flags(command: String, flags: impl Iterator<Item = String>) -> String {
    let flags: BTreeSet<String> = flags.collect();
    std::iter::once(command).chain(flags).collect::<Vec<_>>().join(" ")
}

impl GivenFlag {
    fn name(&self) -> String {
        format!("--{}{}", if self.is_negated { "no-" } else { "" }, self.flag.name)
    }

    /// Returns its name, with as much of its value as the CLI may read differently: a keyword, a sign, a
    /// unit, the keys of JSON, or a header's name.
    fn form(&self) -> String {
        let without_digits = || self.value.replace(|it: char| it.is_ascii_digit(), "");
        let form = match self.flag.kind {
            ArgumentKind::OneOf(_) => self.value.clone(),
            ArgumentKind::Number | ArgumentKind::Duration | ArgumentKind::Bytes => without_digits(),
            ArgumentKind::Header => self.value.split(':').next().unwrap_or_default().to_owned(),
            ArgumentKind::Origin => match serde_json::from_str(&self.value) {
                Ok(Value::Object(fields)) => fields.keys().cloned().collect::<Vec<_>>().join(","),
                _ => String::new(),
            },
            _ if self.flag.name == "deliver" => without_digits(),
            _ => String::new(),
        };
        if form.is_empty() { self.name() } else { format!("{}={form}", self.name()) }
    }
}
