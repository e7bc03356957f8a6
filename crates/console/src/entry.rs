//! A line that was typed, and what it prints.

use std::sync::Arc;

use windtunnel_engine::client::object::File;
use windtunnel_engine::client::{Call, Client, OpId, OpRecord};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::{Input, World};

use super::handlers::Invocation;
use super::line::{Line, LineKind};
use super::question::Question;

/// A line that was typed. Its output follows from it and the world that is shown; see
/// [`super::Session::render`].
#[derive(Debug, Clone)]
pub struct ConsoleEntry {
    /// The line as it was typed.
    pub line: String,
    /// The client that runs it.
    pub client: String,
    /// The world's position when it was typed.
    pub position: u64,
    /// The virtual time when it was typed.
    pub at: Time,
    /// True if `line` shows a question with its answer, instead of a command.
    pub is_answer: bool,
    /// True if its line is Python, which the page offers to open as a program.
    pub is_python: bool,
    /// The file that it wrote with `>`.
    pub written: Option<Arc<File>>,
    /// The time at which `finished` of an [`EntryKind::Handler`] was last set.
    pub(super) noticed_end: Option<Time>,
    pub(super) kind: EntryKind,
}

/// The kind of line, with its output or its operations.
#[derive(Debug, Clone)]
pub(super) enum EntryKind {
    /// A line with immediate output, which never changes.
    Fixed(Output),
    /// A line with immediate output that also changed the world at its position.
    Applied(Output),
    /// A command that sends messages.
    Handler {
        invocation: Box<Invocation>,
        /// The operations it has issued so far.
        ops: Vec<IssuedOp>,
        /// The position at which it was seen to be complete, and its final output.
        finished: Option<(u64, Output)>,
        /// True if it shows a click on the page. Then it sends nothing itself.
        is_echo: bool,
    },
}

impl EntryKind {
    /// Creates the entry of a line that only prints. It has failed if one of the lines is an error.
    pub(super) fn printed(lines: Vec<Line>) -> Self {
        let has_failed = lines.iter().any(|line| line.kind == LineKind::Error);
        let state = if has_failed { CommandState::Failed } else { CommandState::Done };
        Self::Fixed(Output::new(lines, state))
    }

    /// Creates the entry of a line that fails at once.
    pub(super) fn failed(why: impl std::fmt::Display) -> Self {
        Self::printed(vec![Line::error(why)])
    }

    /// Creates the entry of a command that has started with these operations.
    pub(super) fn started(invocation: Invocation, ops: Vec<IssuedOp>) -> Self {
        Self::Handler { invocation: Box::new(invocation), ops, finished: None, is_echo: false }
    }

    /// Returns the same entry kind with these hints in front of its output.
    pub(super) fn with_notes(mut self, notes: Vec<String>) -> Self {
        match &mut self {
            Self::Fixed(output) | Self::Applied(output) => {
                output.lines.splice(..0, notes.into_iter().map(Line::hint));
            }
            Self::Handler { invocation, .. } => invocation.circumstances.notes = notes,
        }
        self
    }
}

/// An operation that a line issued.
#[derive(Debug, Clone)]
pub(super) struct IssuedOp {
    /// The world's position when it was issued.
    pub(super) position: u64,
    /// The operation's ID in the client.
    pub(super) op: OpId,
    /// The call. It confirms the ID, which may belong to another operation on another branch of history.
    pub(super) call: Call,
    /// The time when it ended, once noticed.
    pub(super) ended: Option<Time>,
}

impl IssuedOp {
    /// Returns the client's record of the operation, if it has one on this branch of history.
    pub(super) fn record<'c>(&self, client: &'c Client) -> Option<&'c OpRecord> {
        client.op(self.op).filter(|record| *record.call == self.call)
    }
}

/// What a command did before it asked a question. This is not repeated when it runs again with the answers.
#[derive(Debug, Clone, Default)]
pub(super) struct EarlierWork {
    /// The operations whose outcomes it can use again.
    pub(super) ops: Vec<IssuedOp>,
    /// The lines that already stand above its question.
    pub(super) lines: Vec<Line>,
    /// True if it has asked for confirmation, and got it.
    pub(super) is_confirmed: bool,
}

/// The output of a line so far.
#[derive(Debug, Clone, PartialEq)]
pub struct Output {
    /// All that it has printed since it began, oldest first.
    pub lines: Vec<Line>,
    /// The progress of the line.
    pub state: CommandState,
    /// The number of the JetStream API's error with which it failed, or
    /// [`windtunnel_engine::nats::NO_RESPONDERS`].
    pub err_code: Option<u16>,
    /// The next input it needs, if any at this time.
    pub next: Option<Input>,
    /// The questions that it ended with instead of an error. It has failed until they are answered.
    pub questions: Vec<Question>,
}

impl Output {
    /// Returns the lines as one text.
    pub fn text(&self) -> String {
        self.lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// Creates an output that consists only of lines.
    pub(super) const fn new(lines: Vec<Line>, state: CommandState) -> Self {
        Self { lines, state, err_code: None, next: None, questions: Vec::new() }
    }
}

/// How far a running command has got.
pub(super) struct CommandProgress {
    pub(super) output: Output,
    /// The time at which it continues, if it waits only for that.
    pub(super) wakes_at: Option<Time>,
}

/// The progress of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommandState {
    /// The world has not reached its position yet.
    NotYet,
    /// It waits for an answer, or for time to pass.
    Running,
    /// It listens until it is interrupted.
    Listening,
    /// It has ended.
    Done,
    /// It has failed.
    Failed,
}

impl ConsoleEntry {
    /// Creates the entry of a line that is typed in this state of the world.
    pub(super) fn new(line: &str, client: String, kind: EntryKind, world: &World) -> Self {
        let line = line.trim().to_owned();
        let position = world.position();
        let at = world.now();
        Self {
            line,
            client,
            position,
            at,
            is_answer: false,
            is_python: false,
            written: None,
            noticed_end: None,
            kind,
        }
    }

    /// Returns the client to show as the prompt, and the rest of the line. A line such as `bob> nats …` names
    /// its client itself.
    pub fn prompt(&self) -> (&str, &str) {
        let typed = self.line.split_once(char::is_whitespace);
        let named =
            typed.and_then(|(first, rest)| Some((first.strip_suffix('>')?, rest.trim_start())));
        named
            .filter(|(name, _)| !name.is_empty() && !name.contains('.'))
            .unwrap_or((&self.client, &self.line))
    }

    /// Returns the position up to which a run must be kept for the line to have done what its output says.
    pub fn inputs_end(&self) -> u64 {
        match &self.kind {
            EntryKind::Fixed(_) => self.position,
            EntryKind::Applied(_) | EntryKind::Handler { .. } => {
                self.ops().last().map_or(self.position, |issued| issued.position) + 1
            }
        }
    }

    /// Returns whether it has sent anything.
    pub fn has_ops(&self) -> bool {
        !self.ops().is_empty()
    }

    /// Returns the IDs of the operations that it has issued, oldest first.
    pub fn op_ids(&self) -> impl Iterator<Item = OpId> {
        self.ops().iter().map(|issued| issued.op)
    }

    /// Returns the operations that it has issued.
    pub(super) fn ops(&self) -> &[IssuedOp] {
        match &self.kind {
            EntryKind::Handler { ops, .. } => ops,
            EntryKind::Fixed(_) | EntryKind::Applied(_) => &[],
        }
    }

    /// Returns whether it is a command that sends messages, and was seen to be complete by this position.
    pub(super) const fn has_ended_by(&self, position: u64) -> bool {
        matches!(&self.kind, EntryKind::Handler { finished: Some((noticed, _)), .. } if *noticed <= position)
    }

    /// Returns a time by which the output was complete; `None` if the command may print more.
    pub const fn ended_at(&self) -> Option<Time> {
        match self.kind {
            EntryKind::Fixed(_) | EntryKind::Applied(_) => Some(self.at),
            EntryKind::Handler { finished: Some(_), .. } => self.noticed_end,
            EntryKind::Handler { finished: None, .. } => None,
        }
    }

    /// Returns whether the world has reached the line at a position.
    pub fn is_visible_at(&self, position: u64) -> bool {
        match self.kind {
            EntryKind::Fixed(_) => self.position <= position,
            // A line with inputs shows once the first is applied, which is one position later.
            EntryKind::Applied(_) | EntryKind::Handler { .. } => self.position < position,
        }
    }
}
