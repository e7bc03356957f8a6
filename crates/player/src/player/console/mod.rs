//! The lines that the user types or pastes. Each command of a block is played before the next one starts, and
//! a question holds the block until it is answered.
//!
//! The [`Console`] owns what is saved for all branches. The lines and their output belong to a branch of the
//! timeline, and the waiting commands to the playback, which stops where they start. This module starts
//! commands, but never decides how their effects are played.

pub(crate) mod saved;

use std::sync::Arc;

use windtunnel_console::Drive;
use windtunnel_console::{ConsoleEntry, LineHistory, Output, Session, Terminal, abridged};
use windtunnel_engine::client::object::File;
use windtunnel_engine::world::Input;
use windtunnel_model::{Caption, CaptionSpan};

use crate::player::notice::Notice;
use crate::player::playback::Playback;
use crate::player::runner::Runner;
use crate::player::runner::modes::Mode;
use crate::player::timeline::Timeline;
use saved::{TranscriptEntry, recent_transcript};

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
    /// The transcript of saved work that was restored. The lines of the timeline follow it.
    restored: Vec<TranscriptEntry>,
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

    pub(super) fn restored_transcript(&self) -> &[TranscriptEntry] {
        &self.restored
    }

    /// Returns the end of the transcript, with the output that each line has at the end of its branch.
    pub(super) fn transcript(&self, timeline: &Timeline) -> Vec<TranscriptEntry> {
        // The replay of a presentation prints its lines again.
        if timeline.presentation().is_some() {
            return self.restored.clone();
        }
        let (console, world) = (timeline.console(), timeline.history().head());
        let typed = console.entries().iter().rev();
        let typed = typed.map(|entry| as_plain_text(entry, console.render(entry, world)));
        recent_transcript(typed.chain(self.restored.iter().rev().cloned()))
    }

    /// Replaces the history, and the transcript above the lines of the timeline.
    pub(super) fn restore(&mut self, history: &[String], transcript: &[TranscriptEntry]) {
        self.lines = LineHistory::default();
        for line in history {
            self.lines.push(line);
        }
        self.restored = recent_transcript(transcript.iter().rev().cloned());
    }
}

fn as_plain_text(entry: &ConsoleEntry, output: Output) -> TranscriptEntry {
    let typed = match entry.prompt() {
        (_, "") => String::new(),
        (_, line) if entry.is_answer => format!("? {line}"),
        (client, line) => format!("{client}> {line}"),
    };
    TranscriptEntry { typed, output: Output { lines: abridged(output.lines), ..output }.text() }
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
