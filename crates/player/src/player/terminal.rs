//! Text that the user types or pastes at the console. Each command of a block is played before the next one
//! starts, and a question holds the block until it is answered.

use std::sync::Arc;

use windtunnel_console::Terminal;
use windtunnel_engine::client::object::File;
use windtunnel_model::{Caption, CaptionSpan};

use super::Player;
use super::command::{PlayerCommand, Request};
use super::modes::Mode;

impl Player {
    /// Takes a text that the user has typed or pasted: commands, or the answer to a question.
    pub fn type_text(&mut self, text: &str) {
        self.submit(Request::Text(text.to_owned()));
    }

    pub(super) fn run_text(&mut self, text: &str) {
        let (console, world) = self.playback.timeline.console_mut();
        self.terminal.poll(console, world);
        if self.terminal.type_text(text, console, world) {
            self.lines.push(text);
        }
        self.start_next_command();
    }

    /// Takes a file that the user has given to the console.
    pub fn give_file(&mut self, file: &Arc<File>) {
        self.dispatch(PlayerCommand::AddFile(Arc::clone(file)));
        self.submit(Request::File(Arc::clone(file)));
    }

    pub(super) fn answer_with_file(&mut self, file: &Arc<File>) {
        let is_awaited = self.terminal.question().is_some();
        let (console, world) = self.playback.timeline.console_mut();
        self.terminal.give_file(file, console, world);
        if is_awaited {
            self.start_next_command();
        }
    }

    /// Returns the console's open question and waiting commands.
    pub const fn terminal(&self) -> &Terminal {
        &self.terminal
    }

    /// Returns the number of commands that have not started: the rest of a block, and those that came during
    /// long work.
    pub fn waiting_commands(&self) -> usize {
        self.terminal.waiting() + self.runner.waiting_requests()
    }

    /// Returns the caption for the console's open question, unless the user has turned to something else.
    pub(super) fn question_caption(&self) -> Option<Caption> {
        if self.playback.policy().tells_hops() {
            return None;
        }
        let console = self.playback.timeline.console();
        let question = self.terminal.latest_question(console, self.world())?;
        let text = format!("The console is waiting for your answer: {}", question.text);
        // A question may end with a subject or a key, and a full stop would read as a part of that.
        let spans = vec![CaptionSpan::Text(text)];
        Some(Caption { spans, ..Caption::default() })
    }

    /// Returns whether the next command of a block is due: the one before has ended, and the user has seen
    /// its effects.
    pub(super) fn is_command_due(&self) -> bool {
        let are_effects_shown = match self.runner.mode {
            Mode::Clock(_) => true,
            Mode::Paused => !self.awaits_effects || self.playback.timeline.at_head(),
            _ => false,
        };
        self.terminal.is_ready() && are_effects_shown
    }

    /// Starts the terminal's next command, if it has one, and those after it while they end with `&`.
    pub(super) fn start_next_command(&mut self) {
        if !self.terminal.is_ready() {
            return;
        }
        let mut console = self.playback.timeline.console().clone();
        let inputs = self.terminal.start_next(&mut console, self.playback.timeline.world());
        self.awaits_effects = !inputs.is_empty();
        self.run_command(console, inputs);
    }

    /// Starts the commands that follow one in the background, before any time passes.
    pub(super) fn start_concurrent_commands(&mut self) {
        while self.terminal.starts_at_once() {
            let mut console = self.playback.timeline.console().clone();
            let inputs = self.terminal.start_next(&mut console, self.playback.timeline.world());
            self.apply_console_inputs(console, inputs);
        }
    }
}
