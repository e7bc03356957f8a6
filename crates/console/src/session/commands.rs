//! The command behind an input: the one that was typed, or else one that a person would type.

use windtunnel_engine::client::kv::OpKind;
use windtunnel_engine::client::{Call, object};
use windtunnel_engine::world::{Input, World};

use super::Session;
use crate::echo::echo;
use crate::entry::{ConsoleEntry, EntryKind};
use crate::parse::{Parsed, parse};
use windtunnel_samples::{Language, latest_of};

/// A width at which no command is broken into lines, in characters.
const UNLIMITED_WIDTH: usize = 10_000;

/// A command that was typed, or made by a form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TypedCommand {
    /// Its complete line, which names the client that runs it.
    pub line: String,
    /// The positions of the calls that it has made, in order.
    pub calls: Vec<u64>,
}

impl Session {
    /// Returns the commands that have made calls, except those that need a file.
    pub fn typed_commands(&self) -> Vec<TypedCommand> {
        let command = |entry: &ConsoleEntry| {
            let EntryKind::Handler { invocation, ops, is_echo: false, .. } = &entry.kind else {
                return None;
            };
            if invocation.file.is_some() {
                return None;
            }
            let prompt = format!("{}> ", entry.client);
            let line = format!("{prompt}{}", entry.command.trim_start_matches(&prompt));
            let calls = ops.iter().map(|op| op.position).collect();
            Some(TypedCommand { line, calls })
        };
        self.entries.iter().filter_map(command).collect()
    }
}

/// Returns a line that does the same as an input that this world is about to get, if there is one.
pub fn command_for(input: &Input, world: &World) -> Option<String> {
    line_with_config_flags(input, world).or_else(|| echo(input))
}

/// Returns the line of a call that sends a whole configuration, with flags instead of JSON.
fn line_with_config_flags(input: &Input, world: &World) -> Option<String> {
    let Input::Call { client, call } = input else { return None };
    let configures = match call {
        Call::Api { subject, .. } => subject.contains(".CREATE.") || subject.contains(".UPDATE."),
        Call::Kv(op) => matches!(op.act, OpKind::Add | OpKind::Edit),
        Call::Object(op) => op.act == object::OpKind::Add,
        _ => false,
    };
    if !configures {
        return None;
    }
    let mut after = world.clone();
    after.try_apply_input(input).ok()?;
    let text =
        latest_of(&after, world.process(client)?)?.text_within(Language::Cli, UNLIMITED_WIDTH);
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let words: Vec<&str> = lines.map(|line| line.trim_end_matches('\\').trim()).collect();
    Some(format!("{client}> {}", words.join(" ")))
        .filter(|line| matches!(parse(line), Ok(Parsed::Run(_))))
}
