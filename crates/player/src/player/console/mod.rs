//! The lines that the user types or pastes. Each command of a block is played before the next one starts, and
//! a question holds the block until it is answered.
//!
//! The [`Console`] owns what is the same on all branches; the lines and their output belong to a branch of
//! the timeline. It starts commands, but never decides how their effects are played.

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
    /// The typed commands that ask or wait.
    terminal: Terminal,
    /// True if the terminal's latest command has applied inputs to the world.
    awaits_effects: bool,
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

impl Console {
    /// Returns the open question and the waiting commands.
    pub(super) const fn terminal(&self) -> &Terminal {
        &self.terminal
    }

    /// Returns the caption for the console's open question, unless the user has turned to something else.
    pub(super) fn question_caption(&self, playback: &Playback) -> Option<Caption> {
        if playback.policy().tells_hops() {
            return None;
        }
        let console = playback.timeline.console();
        let question = self.terminal.latest_question(console, playback.world())?;
        let text = format!("The console is waiting for your answer: {}", question.text);
        // A question may end with a subject or a key, and a full stop would read as a part of that.
        let spans = vec![CaptionSpan::Text(text)];
        Some(Caption { spans, ..Caption::default() })
    }

    /// Returns whether the next command of a block is due: the one before has ended, and the user has seen
    /// its effects.
    pub(super) fn is_command_due(&self, playback: &Playback, runner: &Runner) -> bool {
        let are_effects_shown = match runner.mode {
            Mode::Clock(_) => true,
            Mode::Paused => !self.awaits_effects || playback.timeline.at_head(),
            _ => false,
        };
        let needs_time = matches!(runner.mode, Mode::Paused)
            && playback.timeline.at_head()
            && self.terminal.awaits_servers(playback.world());
        needs_time || (self.terminal.is_ready() && are_effects_shown)
    }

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
    pub(super) fn type_text(&mut self, text: &str, timeline: &mut Timeline) {
        self.note_change();
        let (console, world) = timeline.console_mut();
        self.terminal.poll(console, world);
        if self.terminal.type_text(text, console, world) {
            self.lines.push(text);
        }
    }

    /// Takes a file. Returns whether a question was open.
    pub(super) fn give_file(&mut self, file: &Arc<File>, timeline: &mut Timeline) -> bool {
        let is_awaited = self.terminal.question().is_some();
        let (console, world) = timeline.console_mut();
        self.terminal.give_file(file, console, world);
        is_awaited
    }

    /// Lets the terminal see how far its command has come.
    pub(super) fn poll(&mut self, timeline: &mut Timeline) {
        let (console, world) = timeline.console_mut();
        self.terminal.poll(console, world);
    }

    /// Drops the command that asks and those that wait. Returns true if one was asking.
    pub(super) fn cancel(&mut self, timeline: &mut Timeline) -> bool {
        let (console, world) = timeline.console_mut();
        self.terminal.cancel(console, world)
    }

    /// Starts the terminal's next command, if it has one.
    pub(super) fn start_next(&mut self, timeline: &Timeline) -> Option<StartedLine> {
        if !self.terminal.is_ready() {
            return None;
        }
        self.note_change();
        let line = self.start_in_copy(timeline);
        self.awaits_effects = !line.inputs.is_empty();
        Some(line)
    }

    /// Applies a line, and the commands that follow one in the background, before any time passes. Returns
    /// the notice for the last input that is no longer possible.
    pub(super) fn apply(&mut self, line: StartedLine, playback: &mut Playback) -> Option<Notice> {
        let mut notice = line.apply(playback);
        while self.terminal.starts_at_once() {
            let next = self.start_in_copy(&playback.timeline);
            notice = next.apply(playback).or(notice);
        }
        playback.poll_console();
        notice
    }

    fn start_in_copy(&mut self, timeline: &Timeline) -> StartedLine {
        let mut console = timeline.console().clone();
        let inputs = self.terminal.start_next(&mut console, timeline.world());
        StartedLine { console, inputs }
    }
}

impl StartedLine {
    /// Gives the branch the console's new state, and applies the inputs. Returns the notice for the last one
    /// that is no longer possible.
    fn apply(self, playback: &mut Playback) -> Option<Notice> {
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
