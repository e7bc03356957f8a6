//! The lines that the user types or pastes. Each command of a block is played before the next one starts, and
//! a question holds the block until it is answered.
//!
//! The [`Console`] owns what is saved for all branches. The lines and their output belong to a branch of the
//! timeline, and the waiting commands to the playback, which stops where they start. This module starts
//! commands, but never decides how their effects are played.

pub(crate) mod saved;

use std::sync::Arc;

use windtunnel_console::Drive;
use windtunnel_console::{
    CommandState, ConsoleEntry, LineHistory, Output, Session, Terminal, abridged,
};
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::Input;
use windtunnel_model::{Caption, CaptionSpan};

use crate::player::notice::Notice;
use crate::player::playback::Playback;
use crate::player::runner::Runner;
use crate::player::runner::modes::Mode;
use crate::player::timeline::Timeline;
use saved::{TranscriptEntry, recent_transcript};

/// The last line of a saved command that was still running. Its further requests are never sent.
const NOT_ENDED: &str = "This command had not ended when the work was saved.";
/// The line above the saved commands that had not started.
const NOT_RUN: &str = "These commands had not run when the work was saved:";

/// A line that has started, but has not reached the world yet.
#[derive(Debug)]
pub(super) struct StartedLine {
    /// A copy of the branch's console, in which it has started.
    pub(super) console: Session,
    /// Its first inputs.
    pub(super) inputs: Vec<Input>,
}

/// The state of the console that all branches share.
#[derive(Debug, Default)]
pub(super) struct Console {
    /// The lines typed before.
    lines: LineHistory,
    /// The number of lines and files that the user has given to the console.
    changes: u64,
}

/// Saving and restoring.
impl Console {
    pub(super) const fn changes(&self) -> u64 {
        self.changes
    }

    /// Notes that there is something new to save, even if the world gets no input.
    pub(super) const fn note_change(&mut self) {
        self.changes += 1;
    }

    /// Returns the lines that the user can recall, oldest first.
    pub(super) fn history(&self) -> &[String] {
        self.lines.lines()
    }

    /// Replaces the history.
    pub(super) fn restore_history(&mut self, history: &[String]) {
        self.lines = LineHistory::default();
        for line in history {
            self.lines.push(line);
        }
    }
}

/// Returns the end of the transcript, with the output that each line has at the end of its branch, and the
/// commands that have yet to run. With `has_only_code`, the saved run ends where its first program starts.
pub(super) fn transcript(
    playback: &Playback,
    runner: &Runner,
    has_only_code: bool,
) -> Vec<TranscriptEntry> {
    let Playback { timeline, terminal, .. } = playback;
    // The replay of a presentation prints its lines again.
    if timeline.presentation().is_some() {
        return timeline.restored_transcript().to_vec();
    }
    let (console, world) = (timeline.console(), timeline.history().head());
    let actions = timeline.inputs().iter().filter(|logged| !logged.input.is_reply());
    let positions: Vec<u64> = actions.map(|logged| logged.position).collect();
    let first_reply = timeline.inputs().iter().position(|logged| logged.input.is_reply());
    let kept = if has_only_code && let Some(first) = first_reply { first } else { positions.len() };

    let to_run: Vec<&str> = terminal.commands_to_run().chain(runner.waiting_texts()).collect();
    let remark = |output| TranscriptEntry {
        typed: String::new(),
        output,
        actions: Some(kept),
        printed_by: None,
    };
    let mut remarks = Vec::new();
    if !to_run.is_empty() {
        remarks.push(remark(format!("{NOT_RUN}\n{}", to_run.join("\n"))));
    }
    // The console shows its end, from which the heading of a list may be out of sight.
    if to_run.len() > 1 {
        remarks.push(remark(format!("{} commands were not run.", to_run.len())));
    }
    let typed = console.entries().iter().rev().map(|entry| {
        let actions = positions.partition_point(|position| *position < entry.inputs_end());
        as_plain_text(entry, console.render(entry, world), actions, world.now())
    });
    let restored = timeline.restored_transcript().iter().rev().cloned();
    let all = remarks.into_iter().rev().chain(typed).chain(restored);
    recent_transcript(all.filter(|entry| entry.actions <= Some(kept)))
}

fn as_plain_text(
    entry: &ConsoleEntry,
    output: Output,
    actions: usize,
    now: Time,
) -> TranscriptEntry {
    let typed = match entry.prompt() {
        (_, "") => String::new(),
        (_, line) if entry.is_answer => format!("? {line}"),
        (client, line) => format!("{client}> {line}"),
    };
    let has_ended = matches!(output.state, CommandState::Done | CommandState::Failed);
    let mut output = Output { lines: abridged(output.lines), ..output }.text();
    if !has_ended {
        output = format!("{}\n{NOT_ENDED}", output.trim_end()).trim_start_matches('\n').to_owned();
    }
    let printed_by = Some(entry.ended_at().unwrap_or(now));
    TranscriptEntry { typed, output, actions: Some(actions), printed_by }
}

/// Returns the caption for the console's open question, unless the user has turned to something else.
pub(super) fn question_caption(playback: &Playback) -> Option<Caption> {
    if playback.policy().tells_hops() {
        return None;
    }
    let console = playback.timeline.console();
    let question = playback.terminal.latest_question(console, playback.world())?;
    let text = format!("The console is waiting for your answer: {}", question.text);
    // A question may end with a subject or a key, and a full stop would read as a part of that.
    let spans = vec![CaptionSpan::Text(text)];
    Some(Caption { spans, ..Caption::default() })
}

/// Returns whether the next command of a block is due: the one before has ended, and the user has seen its
/// effects.
pub(super) fn is_command_due(playback: &Playback, runner: &Runner) -> bool {
    let Playback { terminal, timeline, .. } = playback;
    let is_paused = matches!(runner.mode, Mode::Paused);
    if is_paused && timeline.at_head() && terminal.awaits_servers(playback.world()) {
        return true;
    }
    (is_paused || matches!(runner.mode, Mode::Clock(_))) && is_line_ready(terminal)
}

/// Returns whether the next command can start without any time passing.
fn is_line_ready(terminal: &Terminal) -> bool {
    terminal.is_ready() && terminal.wakes_at().is_none()
}

/// Gives the terminal a file. Returns whether a question was open.
pub(super) fn give_file(file: &Arc<File>, playback: &mut Playback) -> bool {
    let is_awaited = playback.terminal.question().is_some();
    let (console, world) = playback.timeline.console_mut();
    playback.terminal.give_file(file, console, world);
    is_awaited
}

/// Drops the command that asks and those that wait. Returns true if one was asking.
pub(super) fn cancel_commands(playback: &mut Playback) -> bool {
    let (console, world) = playback.timeline.console_mut();
    playback.terminal.cancel(console, world)
}

impl Console {
    /// Returns the console line before (`older`) or after the one shown.
    pub(super) fn recall(&mut self, current: &str, older: bool) -> Option<String> {
        let found = if older { self.lines.up(current) } else { self.lines.down() };
        found.map(str::to_owned)
    }

    /// Adds a line to those that the user can recall.
    pub(super) fn remember(&mut self, line: &str) {
        self.lines.push(line);
    }

    /// Writes the equivalent command line of a click into the console, and applies its input.
    pub(super) fn echo_and_apply(&mut self, input: Input, playback: &mut Playback) {
        let (console, world) = playback.timeline.console_mut();
        if let Some(line) = console.echo(&input, world) {
            self.lines.push(&line);
        }
        playback.apply_input(input);
    }

    /// Starts a complete line, which asks no questions.
    pub(super) fn start_line(&mut self, line: &str, timeline: &Timeline) -> StartedLine {
        self.note_change();
        self.lines.push(line);
        let mut console = timeline.console().clone();
        let inputs = console.enter(line, timeline.world());
        StartedLine { console, inputs }
    }

    /// Takes a text that the user has typed or pasted: commands, or the answer to a question.
    pub(super) fn type_text(&mut self, text: &str, playback: &mut Playback) {
        self.note_change();
        playback.poll_terminal();
        let (console, world) = playback.timeline.console_mut();
        if playback.terminal.type_text(text, console, world) {
            self.lines.push(text);
        }
    }

    /// Starts the terminal's next command, if it is ready.
    pub(super) fn start_next(&mut self, playback: &mut Playback) -> Option<StartedLine> {
        if !is_line_ready(&playback.terminal) {
            return None;
        }
        self.note_change();
        Some(StartedLine::next_of_terminal(playback))
    }
}

impl StartedLine {
    fn next_of_terminal(playback: &mut Playback) -> Self {
        let mut console = playback.timeline.console().clone();
        let inputs = playback.terminal.start_next(&mut console, playback.timeline.world());
        Self { console, inputs }
    }

    /// Applies the line, and the commands that follow one in the background, before any time passes. Returns
    /// the notice for the last input that is no longer possible.
    pub(super) fn apply(self, playback: &mut Playback) -> Option<Notice> {
        let mut notice = self.apply_alone(playback);
        while playback.terminal.starts_at_once() {
            notice = Self::next_of_terminal(playback).apply_alone(playback).or(notice);
        }
        playback.poll_console();
        notice
    }

    /// Gives the branch the console's new state, and applies the inputs. Returns the notice for the last one
    /// that is no longer possible.
    fn apply_alone(self, playback: &mut Playback) -> Option<Notice> {
        *playback.timeline.console_mut().0 = self.console;
        let mut notice = None;
        for input in self.inputs {
            match playback.world().check(&input) {
                Ok(()) => playback.apply_input(input),
                Err(why) => notice = Some(Notice::Text(why.to_string())),
            }
        }
        notice
    }
}
