//! The command behind an input: the line that a person would type to do the same.

use windtunnel_engine::client::kv::OpKind;
use windtunnel_engine::client::{Call, object};
use windtunnel_engine::world::{Input, World};

use crate::echo::echo;
use crate::parse::{Parsed, parse};
use windtunnel_samples::{Language, latest_of};

/// A width at which no command is broken into lines, in characters.
const UNLIMITED_WIDTH: usize = 10_000;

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
