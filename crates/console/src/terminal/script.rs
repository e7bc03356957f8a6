//! Runs a file of commands, as `sh setup.sh` does.

use windtunnel_engine::world::World;
use windtunnel_samples::shell;

use super::block::{self, Command};
use crate::handlers::Verb;
use crate::parse::{Parsed, parse};

/// The beginning of a comment whose `region` command runs only in this console, before the script's others.
pub const SCRIPT_DIRECTIVE: &str = "#windtunnel: ";

/// Returns the path of the script that a program runs: `sh FILE`, `bash FILE` or `./FILE.sh`.
pub(super) fn path(program: &str) -> Option<String> {
    match &shell::split(program)?[..] {
        [shell, path] if matches!(shell.as_str(), "sh" | "bash") && !path.starts_with('-') => {
            Some(path.clone())
        }
        [path] if path.starts_with("./") && path.rsplit('.').next() == Some("sh") => {
            Some(path.clone())
        }
        _ => None,
    }
}

/// Returns the commands of a script. After `set -e`, each runs only if the one before it has succeeded.
pub(super) fn commands(script: &str, world: &World) -> Vec<Command> {
    let directives = script.lines().filter_map(|line| line.strip_prefix(SCRIPT_DIRECTIVE));
    let needed: Vec<&str> = directives.filter(|line| adds_something(line, world)).collect();
    let mut commands = block::split(&needed.join("\n"));
    commands.extend(block::split(script));
    let stops_at_error = commands.iter().any(|command| command.text.starts_with("set -e"));
    commands
        .retain(|command| !command.text.starts_with("set -") && !command.text.starts_with("cd "));
    for command in &mut commands {
        command.is_from_script = true;
        if stops_at_error {
            command.needs_success.get_or_insert(true);
        }
    }
    commands
}

/// Returns whether a line is a `region` command that is more than a repetition of what the world has.
fn adds_something(line: &str, world: &World) -> bool {
    let Ok(Parsed::Run(invocation)) = parse(line) else { return false };
    let (one, other) = (invocation.word(0), invocation.word(1));
    match invocation.verb {
        Verb::AddRegion => world.cluster_id(one).is_none(),
        Verb::AddLink => world.topology().links.iter().all(|it| it.other_end(one) != Some(other)),
        Verb::Deny => true,
        _ => false,
    }
}
