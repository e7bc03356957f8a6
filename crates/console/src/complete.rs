//! Completion with the Tab key.

use windtunnel_engine::client::object::name::bucket_of;
use windtunnel_samples::shell;

use super::commands::{ArgumentKind, Command, Flag, NATS};
use super::facts::WorldNames;
use super::parse::split_prompt;

/// The possible completions of a line.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Completion {
    /// The position in the line where the completed word begins, in bytes.
    pub start: usize,
    /// The possible words. Each begins with what is typed of it, including a quote, and ends with a space if
    /// another word may follow.
    pub options: Vec<String>,
}

impl Completion {
    /// Returns the common prefix of all options: what can be filled in at once.
    pub fn common(&self) -> &str {
        let Some(first) = self.options.first() else {
            return "";
        };
        let mut length = first.len();
        for option in &self.options {
            let same = first.bytes().zip(option.bytes()).take_while(|(a, b)| a == b).count();
            length = length.min(same);
        }
        while !first.is_char_boundary(length) {
            length -= 1;
        }
        &first[..length]
    }
}

/// Completes the end of a line.
pub(crate) fn complete(line: &str, facts: &WorldNames) -> Completion {
    let (start, earlier_words) = split_last_word(line);
    let word = &line[start..];
    let (_, words) = split_prompt(&earlier_words);
    let mut position =
        CommandPosition { command: &NATS, path: vec![&NATS], args: Vec::new(), value_of: None };
    let has_nats = words.first().is_some_and(|first| first == "nats");
    for typed in &words[usize::from(has_nats)..] {
        if !position.advance(typed) {
            return Completion { start, options: Vec::new() };
        }
    }
    let quote = word.chars().next().filter(|c| matches!(c, '\'' | '"'));
    let (unquoted, prefix) = match quote {
        Some(quote) => (&word[1..], quote.to_string()),
        None => (word, String::new()),
    };
    let mut options = if let Some(flag) = position.value_of {
        value_options(flag.kind, unquoted, &prefix, &position, facts)
    } else if word.starts_with("--")
        && let Some((name, value)) = word.split_once('=')
    {
        let flag = position.flags().find(|flag| format!("--{}", flag.name) == name);
        let kind = flag.map_or(ArgumentKind::Text, |flag| flag.kind);
        value_options(kind, value, &format!("{name}="), &position, facts)
    } else if word.starts_with('-') {
        flag_options(&position, word)
    } else if position.command.subs.is_empty() {
        let kind = position
            .command
            .args
            .get(position.args.len())
            .map_or(ArgumentKind::Text, |arg| arg.kind);
        match kind {
            ArgumentKind::Command => command_options(&NATS, word),
            kind => value_options(kind, unquoted, &prefix, &position, facts),
        }
    } else {
        let mut options = command_options(position.command, word);
        if has_nats {
            // Commands that only this console has are written without `nats`.
            let is_console_only = |option: &String| {
                NATS.sub(option.trim_end()).is_some_and(|sub| sub.is_console_only)
            };
            options.retain(|option| position.path.len() > 1 || !is_console_only(option));
        }
        if words.is_empty() && "nats".starts_with(word) && !word.is_empty() {
            options.push("nats ".to_owned());
        }
        options
    };
    // Options must continue the typed word, byte for byte.
    options.retain(|option| option.starts_with(word));
    options.sort();
    options.dedup();
    Completion { start, options }
}

/// The position in the command table at the end of a line.
struct CommandPosition {
    command: &'static Command,
    path: Vec<&'static Command>,
    /// The arguments typed so far.
    args: Vec<String>,
    /// The flag whose value comes next, if the last word was a flag that takes one.
    value_of: Option<&'static Flag>,
}

impl CommandPosition {
    /// Moves past a word; false if the word is unknown, so nothing can follow it.
    fn advance(&mut self, word: &str) -> bool {
        if self.value_of.take().is_some() {
            return true;
        }
        if word.starts_with('-') && word.len() > 1 {
            let flag = self.flags().find(|flag| match word.strip_prefix("--") {
                Some(long) => flag.name == long,
                None => word.chars().last() == flag.short,
            });
            self.value_of = flag.filter(|flag| !flag.is_switch());
            return true;
        }
        if self.command.subs.is_empty() {
            self.args.push(word.to_owned());
            return true;
        }
        match self.command.sub(word) {
            Some(sub) => {
                self.command = sub;
                self.path.push(sub);
                true
            }
            None => false,
        }
    }

    fn flags(&self) -> impl Iterator<Item = &'static Flag> {
        self.path.iter().rev().flat_map(|command| command.flags())
    }
}

/// Splits a line into the start of its last word and the words before it. An open quote belongs to the last
/// word.
fn split_last_word(line: &str) -> (usize, Vec<String>) {
    let mut start = 0;
    let mut quote = None;
    for (i, c) in line.char_indices() {
        match quote {
            Some(open) if c == open => quote = None,
            Some(_) => {}
            None if c == '\'' || c == '"' => quote = Some(c),
            None if c.is_whitespace() => start = i + c.len_utf8(),
            None => {}
        }
    }
    let before = &line[..start];
    let words = shell::split(before)
        .unwrap_or_else(|| before.split_whitespace().map(str::to_owned).collect());
    (start, words)
}

/// Returns the subcommands that begin with a word. Aliases are offered only if no name matches.
fn command_options(group: &Command, word: &str) -> Vec<String> {
    let fits = |name: &str| name.starts_with(word).then(|| format!("{name} "));
    let names: Vec<String> = group.subs.iter().filter_map(|sub| fits(sub.name)).collect();
    if !names.is_empty() {
        return names;
    }
    group.subs.iter().flat_map(|sub| sub.aliases).filter_map(|alias| fits(alias)).collect()
}

fn flag_options(position: &CommandPosition, word: &str) -> Vec<String> {
    let mut options = Vec::new();
    // Every command has many global flags; they are offered only once a letter is typed.
    let mut offered: Vec<_> = position.command.flags().collect();
    if word.len() > "--".len() {
        offered.extend(position.flags());
    }
    for flag in offered {
        let end = if flag.is_switch() { ' ' } else { '=' };
        options.push(format!("--{}{end}", flag.name));
        if flag.kind == ArgumentKind::Negatable && word.starts_with("--n") {
            options.push(format!("--no-{} ", flag.name));
        }
    }
    options
}

/// Returns the known values of a kind. `args` are the arguments in front of it, and `word` is its beginning.
pub(super) fn known_values<'f>(
    kind: ArgumentKind,
    word: &str,
    args: &[String],
    facts: &'f WorldNames,
) -> Vec<&'f str> {
    let mut found: Vec<&'f str> = Vec::new();
    let first_arg = args.first().map_or("", String::as_str);
    for stream in &facts.streams {
        let name = stream.name.as_str();
        match kind {
            ArgumentKind::Stream | ArgumentKind::Origin => found.push(name),
            ArgumentKind::LedStream if first_arg == "leader" => found.push(name),
            ArgumentKind::Bucket => found.extend(name.strip_prefix("KV_")),
            ArgumentKind::Store => found.extend(bucket_of(name)),
            ArgumentKind::Key if name.strip_prefix("KV_") == Some(first_arg) => {
                push_all(&mut found, &stream.keys)
            }
            ArgumentKind::Subject
            | ArgumentKind::SubjectTemplate
            | ArgumentKind::Pattern
            | ArgumentKind::Subjects => push_all(&mut found, &stream.subjects),
            _ => {}
        }
    }
    for process in &facts.processes {
        match kind {
            ArgumentKind::Member(_) | ArgumentKind::Machine if process.contains('/') => {
                found.push(process)
            }
            ArgumentKind::Side | ArgumentKind::End(_) => found.push(process),
            _ => {}
        }
    }
    match kind {
        ArgumentKind::OneOf(words) | ArgumentKind::Member(words) => found.extend_from_slice(words),
        ArgumentKind::Consumer => {
            let is_known_stream = facts.streams.iter().any(|stream| stream.name == first_arg);
            for consumer in &facts.consumers {
                if !is_known_stream || consumer.stream == first_arg {
                    found.push(&consumer.name);
                }
            }
        }
        ArgumentKind::Object => {
            for (store, name) in &facts.objects {
                if store == first_arg && !name.contains([' ', '\'', '"']) {
                    found.push(name);
                }
            }
        }
        ArgumentKind::Server | ArgumentKind::Token => {
            push_all(
                &mut found,
                if kind == ArgumentKind::Server { &facts.servers } else { &facts.domains },
            );
            found.dedup();
        }
        ArgumentKind::File => push_all(&mut found, &facts.files),
        ArgumentKind::Client => push_all(&mut found, &facts.clients),
        ArgumentKind::Subject
        | ArgumentKind::SubjectTemplate
        | ArgumentKind::Pattern
        | ArgumentKind::Subjects => push_all(&mut found, &facts.subjects),
        ArgumentKind::Cluster | ArgumentKind::Machine => push_all(&mut found, &facts.clusters),
        ArgumentKind::Side => {
            push_all(&mut found, &facts.clusters);
            let listed_ends = word.rfind(',').map_or("", |comma| word.split_at(comma).0);
            found.retain(|end| !listed_ends.split(',').any(|listed| listed == *end));
        }
        ArgumentKind::End(words) => {
            push_all(&mut found, &facts.clusters);
            found.extend_from_slice(words);
        }
        ArgumentKind::Command => found.extend(NATS.subs.iter().map(|sub| sub.name)),
        _ => {}
    }
    found
}

fn push_all<'f>(to: &mut Vec<&'f str>, names: &'f [String]) {
    to.extend(names.iter().map(String::as_str));
}

/// Returns the values that begin with a word. `prefix` is put in front of each value. It is `--flag=`, or an
/// opening quote, which is then closed after the value.
fn value_options(
    kind: ArgumentKind,
    word: &str,
    prefix: &str,
    position: &CommandPosition,
    facts: &WorldNames,
) -> Vec<String> {
    let words = known_values(kind, word, &position.args, facts);
    let is_allowed = |word: &&str| {
        !matches!(kind, ArgumentKind::Subject | ArgumentKind::SubjectTemplate)
            || windtunnel_engine::nats::subject::is_literal(word)
    };
    // Of several names, only the last one is completed.
    let (earlier_names, word) = if kind == ArgumentKind::Side
        && let Some(comma) = word.rfind(',')
    {
        word.split_at(comma + 1)
    } else {
        ("", word)
    };
    let matching = words.into_iter().filter(|value| value.starts_with(word)).filter(is_allowed);
    let closing_quote = if prefix.starts_with('-') { "" } else { prefix };
    matching.map(|value| format!("{prefix}{earlier_names}{value}{closing_quote} ")).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::facts::{ConsumerFacts, StreamFacts};

    fn facts() -> WorldNames {
        let stream = |name: &str, subject: &str| StreamFacts {
            name: name.to_owned(),
            subjects: vec![subject.to_owned()],
            ..StreamFacts::default()
        };
        let bucket = StreamFacts {
            keys: vec!["db.host".to_owned(), "mail".to_owned()],
            name: "KV_config".to_owned(),
            ..StreamFacts::default()
        };
        let consumer = |stream: &str, name: &str| ConsumerFacts {
            stream: stream.to_owned(),
            name: name.to_owned(),
        };
        WorldNames {
            consumers: vec![consumer("ORDERS", "billing"), consumer("OFFERS", "mailer")],
            clients: vec!["checkout".to_owned(), "cli".to_owned()],
            processes: ["us/n1", "us/n2", "checkout"].map(str::to_owned).to_vec(),
            clusters: vec!["us".to_owned()],
            servers: ["n1", "n2"].map(str::to_owned).to_vec(),
            streams: vec![stream("ORDERS", "orders.>"), stream("OFFERS", "offers"), bucket],
            subjects: vec!["orders.new".to_owned()],
            ..WorldNames::default()
        }
    }

    #[test]
    fn commands_flags_and_names_are_completed() {
        for (line, start, options) in [
            ("na", 0, &["nats "][..]),
            ("nats str", 5, &["stream "]),
            ("nats stream inf", 12, &["info "]),
            ("nats stream create", 12, &["create "]),
            ("nats stream info O", 17, &["OFFERS ", "ORDERS "]),
            ("checkout> pub o", 14, &["offers ", "orders.new "]),
            ("sub '", 4, &["'offers' ", "'orders.>' ", "'orders.new' "]),
            ("sub orders.", 4, &["orders.> ", "orders.new "]),
            ("s purge ORDERS --k", 15, &["--keep="]),
            ("s add A --storage=f", 8, &["--storage=f ", "--storage=file "]),
            ("s add A --discard ", 18, &["new ", "old "]),
            ("s c sd ORDERS --preferred n", 26, &["n1 ", "n2 "]),
            ("--as ch", 5, &["checkout "]),
            ("help serv", 5, &["server "]),
            ("nats pub a b --no-j", 13, &["--no-jetstream "]),
            ("nats consumer info ORDERS ", 26, &["billing "]),
            ("nats c next OFFERS m", 19, &["mailer "]),
            ("c pause ORDERS billing 1", 23, &[]),
            ("consumer ne", 9, &["next "]),
            ("fault clock us", 12, &["us ", "us/n1 ", "us/n2 "]),
            ("fault partition us/n1,us", 16, &["us/n1,us ", "us/n1,us/n2 "]),
            ("consumer add ORDERS x --max-d", 22, &["--max-deliver="]),
            ("consumer add ORDERS x --ack ", 28, &["all ", "explicit ", "none "]),
            ("consumer next ORDERS billing --no", 29, &["--no-ack ", "--no-context "]),
            ("answer ack --consumer b", 22, &["billing "]),
            ("kv ge", 3, &["get "]),
            ("nats kv get c", 12, &["config "]),
            ("kv watch config ", 16, &["db.host ", "mail "]),
            ("kv put other ", 13, &[]),
            ("nats nonsense ", 14, &[]),
            ("fau", 0, &["fault "]),
            ("nats fau", 5, &[]),
            ("fault crash ", 12, &["checkout ", "leader ", "us ", "us/n1 ", "us/n2 "]),
            ("fault crash leader OR", 19, &["ORDERS "]),
            ("fault crash us/n1 ", 18, &[]),
            ("fault stop ", 11, &["leader ", "us/n1 ", "us/n2 "]),
            ("fault dark ", 11, &["us "]),
            ("fault cut u", 10, &["us ", "us/n1 ", "us/n2 "]),
            ("fault heal a", 11, &["all "]),
            ("fault remove ch", 13, &["checkout "]),
            ("link l", 5, &["ls "]),
            ("link us/n1 us/n2 --la", 17, &["--latency="]),
            ("topology ", 9, &["ls ", "show "]),
        ] {
            let found = complete(line, &facts());
            assert_eq!(found.start, start, "{line}");
            assert_eq!(found.options, options, "{line}");
        }
        assert_eq!(complete("nats stream info O", &facts()).common(), "O");
        assert_eq!(complete("nats stream inf", &facts()).common(), "info ");
        assert!(complete("nats ", &facts()).options.contains(&"stream ".to_owned()));
        assert!(complete("nats pub a --", &facts()).options.contains(&"--count=".to_owned()));
    }

    proptest! {
        #[test]
        fn an_option_continues_what_is_typed(
            line in r#"(nats )?(stream|pub|s|sub|help|--as)? ?(info|add|c)? ?[-a-zA-Z'"= .]{0,12}"#
        ) {
            let found = complete(&line, &facts());
            let typed = &line[found.start..];
            prop_assert!(found.options.iter().all(|option| option.starts_with(typed)));
            prop_assert!(found.options.is_empty() || found.common().starts_with(typed));
            // Taking an option and asking again does not lose the word.
            for option in &found.options {
                let longer = format!("{}{option}", &line[..found.start]);
                prop_assert!(complete(&longer, &facts()).start >= found.start);
            }
        }

        #[test]
        fn completion_never_panics(line in ".{0,60}") {
            let _ = complete(&line, &facts());
        }
    }
}
