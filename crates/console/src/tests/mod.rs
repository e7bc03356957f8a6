//! The console in a whole world: types lines, lets time pass, and reads the output.

mod any_line;
mod backup;
mod fault;
mod forms;
mod heavy;
mod interrupt;
mod invocations;
mod kv;
mod limits;
mod mirrors;
mod natscli;
mod object;
mod pasted;
mod quoting;
mod terminal;
mod trace;
mod tutorials;
mod walkthroughs;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_testing::worlds;

use super::commands::{Command, Flag};
use super::testing::TestConsole;
use super::{CommandState, Invocation, Parsed, Session, parse};

impl TestConsole {
    fn new() -> Self {
        Self::with_topology(worlds::one_order())
    }

    /// Creates a console in which these lines have run.
    fn after(lines: &[&str]) -> Self {
        let mut console = Self::new();
        for line in lines {
            console.assert_done(line);
        }
        console
    }

    /// Enters a line that must end without an error, and returns its output.
    #[track_caller]
    fn assert_done(&mut self, line: &str) -> String {
        let (output, state) = self.enter(line);
        assert_eq!(state, CommandState::Done, "{line}: {output}");
        output
    }

    /// Enters a line that must end or listen, and print all these texts. Returns its output.
    #[track_caller]
    fn assert_output(&mut self, line: &str, texts: &[&str]) -> String {
        let (output, state) = self.enter(line);
        assert!(matches!(state, CommandState::Done | CommandState::Listening), "{line}: {output}");
        for text in texts {
            assert!(output.contains(text), "{line}: no {text:?} in {output}");
        }
        output
    }

    /// Enters a line that must fail, and print this text. Returns its output.
    #[track_caller]
    fn assert_fails(&mut self, line: &str, text: &str) -> String {
        let (output, state) = self.enter(line);
        assert!(state == CommandState::Failed && output.contains(text), "{line}: {output}");
        output
    }

    /// Presses Ctrl+C.
    fn interrupt(&mut self) {
        for input in self.session.interrupt(&self.world) {
            self.world.try_apply_input(&input).expect("an interruption");
        }
    }
}

/// Returns all commands that do something, with their paths.
pub(crate) fn runnable_commands(
    command: &'static Command,
    path: &str,
    flags: &[&'static Flag],
) -> Vec<(String, &'static Command, Vec<&'static Flag>)> {
    let all: Vec<&Flag> = flags.iter().copied().chain(command.flags()).collect();
    if command.subs.is_empty() {
        return vec![(path.to_owned(), command, all)];
    }
    let below =
        |sub: &'static Command| runnable_commands(sub, &format!("{path} {}", sub.name), &all);
    command.subs.iter().flat_map(below).collect()
}

/// Parses a line that must be a command.
#[track_caller]
pub(crate) fn parsed(line: &str) -> Invocation {
    match parse(line) {
        Ok(Parsed::Run(invocation)) => invocation,
        other => panic!("{line}: {other:?}"),
    }
}
