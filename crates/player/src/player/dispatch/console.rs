//! The commands of the console: its lines become actions, whose effects are played. Saved work reads and
//! restores its state here.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_console::{Question, SessionSettings};
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::Span;
use windtunnel_lesson::saved_run::SavedRun;

use super::actions::Action;
use crate::player::Player;
use crate::player::command::{PlayerCommand, Request};
use crate::player::console::saved::{
    SavedConsole, TranscriptEntry, fitting_history, recent_transcript,
};
use crate::player::console::{StartedLine, cancel_commands, transcript};

impl Player {
    /// Takes a text that the user has typed or pasted: commands, or the answer to a question.
    pub fn type_text(&mut self, text: &str) {
        self.submit(Request::Text(text.to_owned()));
    }

    /// Enters a complete line in the console, as a form or a button does. It asks no questions; see
    /// [`Self::type_text`].
    pub fn enter(&mut self, line: &str) {
        self.submit(Request::Line(line.to_owned()));
    }

    /// Takes a file that the user has given to the console.
    pub fn give_file(&mut self, file: &Arc<File>) {
        self.dispatch(PlayerCommand::AddFile(Arc::clone(file)));
        self.submit(Request::File(Arc::clone(file)));
    }

    /// Takes a file that the user has chosen for the console's question, whatever its name.
    pub fn answer_with_file(&mut self, file: &Arc<File>) {
        let wanted = self.terminal().question().and_then(Question::wanted_file);
        let name = wanted.unwrap_or(&file.name).to_owned();
        self.dispatch(PlayerCommand::AddFile(Arc::clone(file)));
        self.submit(Request::File(Arc::new(File { name, ..File::clone(file) })));
    }

    /// Starts the terminal's next command, if it has one, and those after it while they end with `&`.
    pub(super) fn start_next_command(&mut self) {
        if self.terminal().awaits_servers(self.world()) {
            self.seek_time(self.world().now() + Span::secs(1));
        } else if let Some(line) = self.console.start_next(&mut self.playback) {
            self.run_command(line);
        }
    }

    /// Replaces the console with a copy in which a command has started, and plays that command.
    pub(super) fn run_command(&mut self, line: StartedLine) {
        // Only a line that does something may start a new branch.
        if line.inputs.is_empty() {
            *self.playback.timeline.console_mut().0 = line.console;
        } else {
            self.playback.preferences.is_by_hop = false;
            self.act(Action::Line(line));
        }
        if let Some(condition) = self.playback.timeline.console_mut().0.take_wait_condition() {
            self.runner
                .then("run until the condition holds", move |player| player.run_until(&condition));
        }
    }

    /// Interrupts the console's latest line, and drops the commands that wait for it.
    pub(super) fn interrupt(&mut self) {
        if cancel_commands(&mut self.playback) {
            return;
        }
        let mut console = self.playback.timeline.console().clone();
        let inputs = console.interrupt(self.world());
        if inputs.is_empty() {
            *self.playback.timeline.console_mut().0 = console;
            // After a reload, a burst may still run although the console has no line for it.
            self.playback.end_burst();
        } else {
            self.act(Action::Line(StartedLine { console, inputs }));
        }
    }
}

/// The console as a part of saved work.
impl Player {
    /// Gives the console the state that was saved with `run`, after that run was opened.
    pub fn restore_console(&mut self, saved: &SavedConsole, run: &SavedRun) {
        self.console.restore_history(&fitting_history(&saved.history));
        let transcript = recent_transcript(saved.transcript.iter().rev().cloned());
        self.playback.timeline.restore_transcript(transcript);
        let files = saved.files_in(run);
        let listed = saved.files.iter().map(|file| (file.name.as_str(), file.digest.as_str()));
        let settings = saved.settings.clone().with_own_files(listed);
        self.playback.timeline.restore_consoles(&settings, &files);
        for file in files {
            if self.playback.timeline.console().is_dropped(&file) {
                self.programs.add_file(file);
            }
        }
    }

    /// Returns the lines that [`Self::restore_console`] has restored, up to the moment that is shown.
    pub fn restored_transcript(&self) -> Vec<&TranscriptEntry> {
        self.playback.timeline.reached_transcript()
    }

    /// Returns a number that grows with each line and each file that the user gives to the console.
    pub const fn console_changes(&self) -> u64 {
        self.console.changes()
    }

    /// Returns the names of the files that have come from the user's disk. Their content may be in any input.
    pub fn own_files(&self) -> &BTreeSet<String> {
        self.playback.timeline.console().own_files()
    }

    pub(crate) fn console_history(&self) -> &[String] {
        self.console.history()
    }

    pub(crate) fn console_transcript(&self, run: &SavedRun) -> Vec<TranscriptEntry> {
        transcript(&self.playback, &self.runner, run.has_only_code)
    }

    pub(crate) fn console_settings(&self) -> SessionSettings {
        self.playback.timeline.console().settings()
    }

    pub(crate) fn console_files(&self) -> impl Iterator<Item = &Arc<File>> {
        self.playback.timeline.console().files()
    }
}
