//! Adapts lines from tutorials that cannot run as they are printed: those that start `nats` in a container,
//! or that use shell variables.

use crate::commands::CREDENTIALS;
use crate::parse::{Parsed, parse};
use crate::usage::UsageError;

/// The programs that run the rest of their line.
const WRAPPERS: &[&str] =
    &["docker", "docker-compose", "env", "kubectl", "oc", "podman", "time", "timeout", "watch"];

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
