//! Usage errors and help texts, both made from the table of commands.

use std::fmt;

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::{AppSetting, SettingKind};
use windtunnel_text::capitalized;

use super::commands::{Arg, ArgumentKind, Command, Flag, NATS};
use super::handlers::Verb;

/// The most characters in one line of the help of an app's setting.
const MAX_SETTING_HELP_CHARS: usize = 72;

/// The reason why a line was rejected. It had no effect.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UsageError {
    /// A missing closing quote.
    #[error("a quote is missing")]
    OpenQuote,
    /// An unknown command.
    #[error("expected command but got {}", super::format::quoted(.word))]
    UnknownCommand {
        /// The word that was typed.
        word: String,
        /// The nearest known word, if any.
        near: Option<&'static str>,
        /// The group that was searched.
        path: Vec<&'static str>,
    },
    /// A group without a subcommand.
    #[error("{}", no_subcommand_message(.path))]
    NoSubcommand {
        /// The words after `nats` that select the command or group.
        path: Vec<&'static str>,
    },
    /// An unknown flag.
    #[error("unknown {} flag '{flag}'", if *.long { "long" } else { "short" })]
    UnknownFlag {
        /// The flag with its dashes.
        flag: String,
        /// True if it was written in its long form.
        long: bool,
        /// The nearest known flag, if any.
        near: Option<&'static str>,
        /// The words after `nats` that select the command or group.
        path: Vec<&'static str>,
    },
    /// A flag without its value.
    #[error("expected argument for flag '{flag}'")]
    MissingValue {
        /// The flag with its dashes.
        flag: String,
    },
    /// A value for a flag that takes none.
    #[error("flag '{flag}' takes no value")]
    SwitchValue {
        /// The flag with its dashes.
        flag: String,
    },
    /// A repeated flag.
    #[error("flag '{flag}' cannot be repeated")]
    Repeated {
        /// Its long name, without dashes.
        flag: &'static str,
    },
    /// An invalid value.
    #[error("{name} takes {wanted}, not {}", super::format::quoted(.value))]
    BadValue {
        /// The name of the flag or argument.
        name: String,
        /// The rejected text.
        value: String,
        /// A description of valid values.
        wanted: &'static str,
    },
    /// A value that is not one of the allowed words.
    #[error("enum value must be one of {}, got '{value}'", .words.join(","))]
    NotOneOf {
        /// The rejected text.
        value: String,
        /// The allowed words.
        words: &'static [&'static str],
        /// The nearest allowed word, if any.
        near: Option<&'static str>,
    },
    /// An unexpected argument.
    #[error("unexpected argument '{word}'")]
    Unexpected {
        /// The first word for which no argument is left.
        word: String,
        /// The words after `nats` that select the command or group.
        path: Vec<&'static str>,
    },
    /// A missing argument.
    #[error("required argument '{name}' not provided")]
    MissingArgument {
        /// Its name in the help.
        name: &'static str,
        /// The words after `nats` that select the command or group.
        path: Vec<&'static str>,
    },
    /// A command or flag that only the real CLI has.
    #[error("{what} is not part of this simulation")]
    NotSimulated {
        /// The command or flag.
        what: String,
        /// An alternative, if there is one.
        instead: &'static str,
    },
    /// Quotes, dashes or spaces that a word processor has replaced.
    #[error("the command has typographic quotes, dashes or spaces")]
    Typographic {
        /// The line with plain ones.
        corrected: String,
    },
    /// A line of Python.
    #[error("this console takes nats CLI commands, not Python")]
    Python,
    /// An unknown client.
    #[error("there is no client {}", super::format::quoted(.name))]
    NoClient {
        /// The client that was to run the line.
        name: String,
        /// The existing clients.
        clients: Vec<String>,
    },
    /// A user's program in place of a client.
    #[error("{name} is a program and does only what its code says")]
    Program {
        /// The program that was to run the line.
        name: String,
        /// The clients that can run commands.
        clients: Vec<String>,
    },
}

/// The advice that follows a usage error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UsageHint {
    /// The command that prints the relevant help, such as `nats help stream`.
    Help(String),
    /// Any other advice, in whole sentences.
    Text(String),
}

impl UsageHint {
    /// Creates a reference to the help of a command, given by its path without `nats`.
    fn help(path: &[&str]) -> Self {
        Self::Help([&["nats", "help"], path].concat().join(" "))
    }
}

impl fmt::Display for UsageHint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Help(command) => write!(f, "See '{command}'."),
            Self::Text(text) => f.write_str(text),
        }
    }
}

fn no_subcommand_message(path: &[&str]) -> String {
    if path.is_empty() {
        return "command not specified".to_owned();
    }
    format!("must select a subcommand of '{}'", path.join(" "))
}

impl UsageError {
    /// Returns the output: the error as the CLI prints it, then a hint.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = vec![format!("nats: error: {self}")];
        lines.extend(self.hint().map(|hint| hint.to_string()));
        lines
    }

    /// Returns the usage line of the command, if the error is about its arguments or flags.
    pub fn usage(&self) -> Option<String> {
        match self {
            Self::UnknownFlag { path, .. } | Self::MissingArgument { path, .. } => {
                help(path).into_iter().next()
            }
            _ => None,
        }
    }

    /// Returns a hint: what may have been meant, or where to read more.
    pub fn hint(&self) -> Option<UsageHint> {
        Some(UsageHint::Text(match self {
            Self::UnknownCommand { near: Some(near), path, .. } => {
                let path: Vec<&str> = path.iter().copied().chain([*near]).collect();
                format!("Did you mean '{}{}'?", nats_prefix(path[0]), path.join(" "))
            }
            Self::UnknownFlag { near: Some(near), .. } => format!("Did you mean '--{near}'?"),
            Self::NotOneOf { near: Some(near), .. } => format!("Did you mean '{near}'?"),
            Self::UnknownCommand { path, .. }
            | Self::NoSubcommand { path }
            | Self::UnknownFlag { path, .. }
            | Self::MissingArgument { path, .. } => return Some(UsageHint::help(path)),
            Self::Unexpected { path, .. } => {
                format!("Put text with spaces in quotes. {}", UsageHint::help(path))
            }
            Self::NotSimulated { instead, .. } if !instead.is_empty() => {
                format!("{}.", capitalized(instead))
            }
            Self::Typographic { corrected } => format!("Use plain ones: `{corrected}`"),
            Self::NoClient { clients, .. } => format!("The clients are {}.", clients.join(", ")),
            Self::Program { clients, .. } => format!(
                "Change its code in the Program tab, or use one of these clients: {}.",
                clients.join(", ")
            ),
            _ => return None,
        }))
    }
}

/// Returns the help of a command, given by its path without `nats`.
pub(crate) fn help(path: &[&str]) -> Vec<String> {
    let mut command: &Command = &NATS;
    let mut name = path.first().map_or("nats ", |word| nats_prefix(word)).to_owned();
    for word in path {
        if let Some(sub) = command.sub(word) {
            name.push_str(sub.name);
            name.push(' ');
            command = sub;
        }
    }
    let name = name.trim_end();
    let mut usage = format!("usage: {name}");
    if command.flags().next().is_some() {
        usage.push_str(" [<flags>]");
    }
    if !command.subs.is_empty() {
        usage.push_str(" <command> [<args> ...]");
    }
    for arg in command.args {
        usage.extend([" ", &arg_syntax(arg)]);
    }
    let mut lines = vec![usage, String::new(), format!("{}.", command.help)];
    if !command.more.is_empty() {
        lines.push(String::new());
        lines.extend(command.more.iter().map(|&line| line.to_owned()));
    }
    if !command.aliases.is_empty() {
        lines.push(String::new());
        lines.push(format!("Aliases: {}", command.aliases.join(", ")));
    }
    let subs = |is_console_only: bool| {
        let subs = command.subs.iter().filter(|sub| sub.is_console_only == is_console_only);
        subs.map(|sub| (sub.name.to_owned(), sub.help.to_owned())).collect()
    };
    push_section(&mut lines, "Commands", subs(false));
    push_section(&mut lines, "Windtunnel's own commands, typed without 'nats'", subs(true));
    let args = command.args.iter().map(|arg| (arg_syntax(arg), arg.help.to_owned()));
    push_section(&mut lines, "Args", args.collect());
    push_section(&mut lines, "Flags", command.flags().map(flag_help).collect());
    if matches!(command.verb, Verb::AddApp | Verb::SetApp) {
        push_app_sections(&mut lines);
    }
    if !path.is_empty() && !command.flag_groups.is_empty() {
        lines.push(String::new());
        lines.push("'nats help' lists the global flags.".to_owned());
    }
    lines
}

/// Returns `nats `, or an empty text if the command that begins with this word is typed without it.
fn nats_prefix(word: &str) -> &'static str {
    if NATS.sub(word).is_some_and(|command| command.is_console_only) { "" } else { "nats " }
}

fn arg_syntax(arg: &Arg) -> String {
    if arg.required { format!("<{}>", arg.name) } else { format!("[<{}>]", arg.name) }
}

fn push_section(lines: &mut Vec<String>, title: &str, rows: Vec<(String, String)>) {
    let Some(widest) = rows.iter().map(|(name, _)| name.chars().count()).max() else {
        return;
    };
    lines.push(String::new());
    lines.push(format!("{title}:"));
    for (name, help) in rows {
        lines.push(format!("  {name:widest$}  {help}"));
    }
}

/// Appends the kinds of apps, and then the settings of each kind.
fn push_app_sections(lines: &mut Vec<String>) {
    let apps = || Behaviour::KINDS.into_iter().filter_map(|kind| Behaviour::from_kind(kind).ok());
    let kinds = apps().map(|app| (app.kind().to_owned(), app.summary().to_owned()));
    push_section(lines, "Kinds of apps", kinds.collect());
    for app in apps() {
        let rows = app.settings().into_iter().flat_map(setting_help).collect();
        push_section(lines, &format!("Settings for {}", app.kind()), rows);
    }
}

/// Returns the rows for a setting. A long help continues in rows without a name.
fn setting_help(setting: AppSetting) -> Vec<(String, String)> {
    let value = match setting.kind {
        SettingKind::Switch => "on|off".to_owned(),
        SettingKind::Choice(words) => words.join("|"),
        SettingKind::Duration(_) => "DURATION".to_owned(),
        SettingKind::Chance(_) => "PERCENT".to_owned(),
        SettingKind::Number(_) => "NUMBER".to_owned(),
        SettingKind::Text => "TEXT".to_owned(),
        SettingKind::List => "A,B,…".to_owned(),
    };
    let mut name = format!("{}={value}", setting.name);
    let mut rows: Vec<(String, String)> = Vec::new();
    for word in setting.help.split(' ') {
        match rows.last_mut() {
            Some((_, help)) if help.len() + word.len() < MAX_SETTING_HELP_CHARS => {
                help.push(' ');
                help.push_str(word);
            }
            _ => rows.push((std::mem::take(&mut name), word.to_owned())),
        }
    }
    rows
}

fn flag_help(flag: &Flag) -> (String, String) {
    let short = flag.short.map_or_else(|| "    ".to_owned(), |c| format!("-{c}, "));
    let value = match flag.kind {
        ArgumentKind::Switch | ArgumentKind::Negatable => "",
        ArgumentKind::Number => "=NUMBER",
        ArgumentKind::Duration => "=DURATION",
        ArgumentKind::Bytes => "=BYTES",
        ArgumentKind::Header => "=K:V",
        ArgumentKind::Pair => "=K=V",
        ArgumentKind::Stream => "=STREAM",
        ArgumentKind::Consumer => "=CONSUMER",
        ArgumentKind::Bucket => "=BUCKET",
        ArgumentKind::Key => "=KEY",
        ArgumentKind::Store => "=BUCKET",
        ArgumentKind::Object | ArgumentKind::File => "=FILE",
        ArgumentKind::Subject
        | ArgumentKind::SubjectTemplate
        | ArgumentKind::Pattern
        | ArgumentKind::Subjects => "=SUBJECT",
        ArgumentKind::Server => "=SERVER",
        ArgumentKind::Client => "=CLIENT",
        ArgumentKind::Token => "=NAME",
        ArgumentKind::Percent => "=PERCENT",
        ArgumentKind::Member(_)
        | ArgumentKind::End(_)
        | ArgumentKind::Machine
        | ArgumentKind::Side
        | ArgumentKind::Cluster
        | ArgumentKind::LedStream => "=NAME",
        ArgumentKind::OneOf(_)
        | ArgumentKind::Text
        | ArgumentKind::Command
        | ArgumentKind::Origin
        | ArgumentKind::Condition => "=VALUE",
    };
    let no = if flag.kind == ArgumentKind::Negatable { "[no-]" } else { "" };
    let many = if flag.many { " ..." } else { "" };
    let mut help = flag.help.to_owned();
    if let ArgumentKind::OneOf(words) = flag.kind {
        help.push_str(&format!(" ({})", words.join(", ")));
    }
    if !flag.default.is_empty() {
        help.push_str(&format!(" (default {})", flag.default));
    }
    (format!("{short}--{no}{}{value}{many}", flag.name), help)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_is_laid_out() {
        let expected = "usage: nats reply [<flags>] <subject> [<body>]

Answer requests.

It listens until it is interrupted (Ctrl+C) or has answered --count requests.

Args:
  <subject>  The subject; wildcards are allowed
  [<body>]   The reply; {{Request}} or empty text echoes the request

Flags:
      --echo           Answer with the request itself
      --command=VALUE  Answer with the output of 'echo …'; {{1}} is the second token
  -q, --queue=VALUE    The queue group (default NATS-RPLY-22)
      --count=NUMBER   Stop after this many requests

'nats help' lists the global flags.";
        assert_eq!(help(&["reply"]).join("\n"), expected);
    }

    #[test]
    fn every_command_has_a_help_without_overlong_lines() {
        fn each(command: &Command, path: &mut Vec<&'static str>) {
            for line in help(path) {
                assert!(line.chars().count() <= 130, "{path:?}: {line}");
            }
            for sub in command.subs {
                path.push(sub.name);
                each(sub, path);
                path.pop();
            }
        }
        each(&NATS, &mut Vec::new());
        assert!(help(&[]).iter().any(|line| line.starts_with("  stream ")));
    }

    #[test]
    fn the_help_of_app_add_and_app_set_lists_every_kind_with_its_settings() {
        for command in ["add", "set"] {
            let text = help(&["app", command]).join("\n");
            for kind in Behaviour::KINDS {
                let app = Behaviour::from_kind(kind).expect("a kind");
                assert!(text.contains(app.summary()), "{kind}: {text}");
                let title = format!("Settings for {kind}:");
                let section = text.split("\n\n").find(|it| it.starts_with(&title)).expect(kind);
                let words = section.split_whitespace().collect::<Vec<_>>().join(" ");
                for setting in app.settings() {
                    assert!(section.contains(&format!("\n  {}=", setting.name)), "{section}");
                    assert!(words.contains(setting.help), "{section}");
                }
            }
        }
    }

    #[test]
    fn windtunnels_own_lines_stand_apart_and_without_nats() {
        let all = help(&[]);
        let place = |start: &str| all.iter().position(|line| line.starts_with(start));
        let commands = place("Commands:");
        let own = place("Windtunnel's own");
        assert!(commands < own && own < place("  fault ") && place("  pub ") < own, "{all:?}");
        assert_eq!(help(&["fault", "dark"])[0], "usage: fault dark [<flags>] <cluster>");
        let wrong = crate::parse("fault crsh x").expect_err("no such fault");
        assert_eq!(wrong.hint().unwrap().to_string(), "Did you mean 'fault crash'?");
    }
}
