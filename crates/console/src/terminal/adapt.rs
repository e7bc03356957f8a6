//! Adapts lines from tutorials that cannot run as they are printed: those that start `nats` in a container,
//! and those in the syntax of an earlier CLI.

use crate::commands::{CREDENTIALS, real};
use crate::parse::{Parsed, parse};
use crate::usage::UsageError;
use windtunnel_samples::shell;

/// The programs that run the rest of their line.
const WRAPPERS: &[&str] =
    &["docker", "docker-compose", "env", "kubectl", "oc", "podman", "time", "timeout", "watch"];
/// The flags of the earlier `nats bench` that take no value, besides those that begin with `no-`.
const BENCH_SWITCHES: &[&str] =
    &["dedup", "js", "multisubject", "pull", "purge", "push", "syncpub"];

/// Returns the number of a program's words before the `nats` that it starts, as in `docker exec box nats …`
/// or `NATS_URL=x nats …`; 0 if it starts none.
pub(super) fn wrapper_length(words: &[&str]) -> usize {
    let first = words.iter().find(|word| **word != "sudo").copied().unwrap_or_default();
    if !WRAPPERS.contains(&first) && (!is_assignment(first) || first.contains(['(', '`'])) {
        return 0;
    }
    // A container, a network or the server's image may be called `nats`, too.
    let is_cli = |at: &usize| match parse(&words[*at..].join(" ")) {
        Err(UsageError::UnknownCommand { path, .. } | UsageError::UnknownFlag { path, .. }) => {
            !path.is_empty()
        }
        Ok(Parsed::Help(_)) => *at + 1 < words.len(),
        _ => true,
    };
    (1..words.len()).filter(|at| words[*at] == "nats").find(is_cli).unwrap_or(0)
}

/// Returns whether a word sets a variable.
pub(super) fn is_assignment(word: &str) -> bool {
    word.split_once('=').is_some_and(|(name, _)| is_name(name))
}

/// Returns whether a text can be the name of a variable.
pub(super) fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

/// Returns whether a word is a flag for an address or for credentials. These accept any value, even an
/// unexpanded shell variable.
pub(super) fn takes_anything(word: &str) -> bool {
    let name = word.strip_prefix("--").unwrap_or_default();
    word == "-s"
        || name == "server"
        || CREDENTIALS.iter().any(|flag| flag.name == name && !flag.is_switch())
}

/// Translates a benchmark in the syntax of natscli 0.1, `nats bench SUBJECT --pub 1`; returns `None` for
/// other words. The new line has one client: a publisher if the old line had any, otherwise a subscriber.
pub(super) fn bench(words: &[&str]) -> Option<String> {
    let mut words = words.strip_prefix(&["nats"])?.iter().copied();
    let mut flags = Vec::new();
    let mut args = Vec::new();
    while let Some(word) = words.next() {
        let Some(flag) = word.strip_prefix("--").or((word == "-s").then_some("server")) else {
            args.push(word);
            continue;
        };
        flags.push(match flag.split_once('=') {
            Some(both) => both,
            None if BENCH_SWITCHES.contains(&flag) || flag.starts_with("no-") => (flag, ""),
            None if matches!(flag, "kv" | "reply" | "request") => return None,
            None => (flag, words.next()?),
        });
    }
    let ["bench", subject] = args[..] else { return None };
    let value = |name: &str| flags.iter().find(|(flag, _)| *flag == name).map(|(_, value)| *value);
    let has_clients = |name: &str| value(name).is_some_and(|count| count != "0");
    if real::command(&["bench", subject]).is_some() || !has_clients("pub") && !has_clients("sub") {
        return None;
    }
    let is_js = value("js").is_some();
    let (command, subject, specific_flags): (_, _, &[&str]) = match (has_clients("pub"), is_js) {
        (true, false) => ("pub", subject, &["multisubject"]),
        (false, false) => ("sub", subject, &["multisubject"]),
        (false, true) => ("js ordered", "", &["stream"]),
        (true, true) => (
            if value("syncpub").is_some() { "js pub sync" } else { "js pub async" },
            subject,
            &["multisubject", "stream", "storage", "replicas", "purge", "dedup"],
        ),
    };
    let mut line = format!("nats bench {command}");
    if !subject.is_empty() {
        line.extend([" ", &shell::quote(subject)]);
    }
    if is_js && has_clients("pub") && value("stream").is_none() {
        line += " --create";
    }
    for name in ["msgs", "size", "server", "context"].iter().chain(specific_flags) {
        match value(name) {
            Some("") => line.extend([" --", name]),
            Some(value) => line.extend([" --", name, " ", &shell::quote(value)]),
            None => {}
        }
    }
    Some(line)
}
