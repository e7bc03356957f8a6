//! The names of all commands and flags of the real CLI, so that the console never calls one of them unknown.

use super::Flag;

/// A command of the real CLI: a line of `natscli.txt`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RealCommand {
    /// The number of groups above it; 0 for `nats` itself.
    pub(crate) depth: usize,
    names: &'static str,
    flags: &'static str,
}

/// A flag of the real CLI.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RealFlag {
    /// Its name, without the dashes.
    pub(crate) name: &'static str,
    /// Its short form.
    pub(crate) short: Option<char>,
    /// True if `--no-` in front turns it off.
    pub(crate) is_negatable: bool,
    /// The words that it allows, with `|` between them. Empty for any value, and `None` for a switch.
    pub(crate) value: Option<&'static str>,
}

/// Returns all commands, each group before its subcommands.
pub(crate) fn all() -> impl Iterator<Item = RealCommand> {
    let lines = include_str!("natscli.txt").lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| {
        let words = line.trim_start();
        let (names, flags) = words.split_once(' ').unwrap_or((words, ""));
        RealCommand { depth: (line.len() - words.len()) / 2, names, flags }
    })
}

/// Returns `nats` and the commands of a path, as far as the real CLI has them.
fn commands_along(path: &[&str]) -> Vec<RealCommand> {
    let mut found = Vec::new();
    let mut commands = all();
    for word in std::iter::once(&"nats").chain(path) {
        let depth = found.len();
        let mut below = commands.by_ref().take_while(|command| command.depth >= depth);
        match below
            .find(|command| command.depth == depth && command.names().any(|name| name == *word))
        {
            Some(command) => found.push(command),
            None => break,
        }
    }
    found
}

/// Returns the command with this path of names or aliases, without `nats`.
pub(crate) fn command(path: &[&str]) -> Option<RealCommand> {
    commands_along(path).get(path.len()).copied()
}

/// Returns the flags that the real CLI allows after a path: those of the command and of its groups.
pub(crate) fn flags(path: &[&str]) -> impl Iterator<Item = RealFlag> + use<> {
    commands_along(path).into_iter().rev().flat_map(RealCommand::flags)
}

/// Returns whether the real CLI has the command with this path.
pub fn has_command(path: &[&str]) -> bool {
    command(path).is_some()
}

/// Returns whether a flag of this console means the same after this path in the real CLI.
pub fn has_flag(path: &[&str], flag: &Flag) -> bool {
    match (path, flag.name) {
        // The real one is a credential.
        (["object", "put"], "seed") => false,
        // The real CLI has these flags, but always refuses them.
        (["stream", "edit" | "copy"], "mirror" | "source") => false,
        _ => flags(path).any(|real| real.is_called(flag.name)),
    }
}

impl RealCommand {
    /// Returns its name, then its aliases.
    pub(crate) fn names(self) -> impl Iterator<Item = &'static str> {
        self.names.split(',')
    }

    /// Returns its own flags.
    pub(crate) fn flags(self) -> impl Iterator<Item = RealFlag> {
        self.flags.split_whitespace().map(|word| {
            let (names, value) = word.split_once('=').map_or((word, None), |(a, b)| (a, Some(b)));
            let (long, short) = names.split_once(",-").unwrap_or((names, ""));
            let long = long.trim_start_matches('-');
            let negatable_name = long.strip_prefix("[no-]");
            let name = negatable_name.unwrap_or(long);
            RealFlag {
                name,
                short: short.chars().next(),
                is_negatable: negatable_name.is_some(),
                value,
            }
        })
    }
}

impl RealFlag {
    /// Returns whether `name`, given without dashes, is a spelling of this flag.
    pub(crate) fn is_called(&self, name: &str) -> bool {
        name == self.name || self.is_negatable && name.strip_prefix("no-") == Some(self.name)
    }

    /// Returns the words that it allows; none if it takes any value, or no value.
    pub(crate) fn words(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.value.unwrap_or_default().split_terminator('|')
    }
}
