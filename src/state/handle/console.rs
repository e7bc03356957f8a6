//! The player's console: runs lines, completes and recalls them, and reads their output.

use std::sync::Arc;

use bytes::Bytes;
use leptos::prelude::*;
use windtunnel_console::{ConsoleEntry, Output, consequences};
use windtunnel_diagnosis::Diagnosis;
use windtunnel_engine::client::object::File;
use windtunnel_engine::world::Consequence;
use windtunnel_menus::table::is_query;
use windtunnel_player::PlayerCommand;
use windtunnel_player::drawer::DrawerTab;

use super::PlayerHandle;

impl PlayerHandle {
    /// Takes a text that the user has typed or pasted: commands, or an answer.
    pub(crate) fn type_text(self, text: &str) {
        self.state.update_value(|state| state.player.type_text(text));
        self.refresh();
    }

    /// Takes a file that the user has given to the console.
    pub(crate) fn give_file(self, file: &Arc<File>) {
        // The page may have changed while the file was read.
        if self.state.try_update_value(|state| state.player.give_file(file)).is_some() {
            self.refresh();
        }
    }

    /// Answers the console's question with a file, whatever its name.
    pub(crate) fn answer_with_file(self, file: &Arc<File>) {
        if self.state.try_update_value(|state| state.player.answer_with_file(file)).is_some() {
            self.refresh();
        }
    }

    /// Runs a complete line of the console, which asks no questions.
    pub(crate) fn enter_line(self, line: &str) {
        self.state.update_value(|state| state.player.enter(line));
        self.refresh();
    }

    /// Runs a line that was not typed, and opens the console if the line is run for its output.
    pub(crate) fn run_line(self, line: &str) {
        if is_query(line) {
            self.drawer_tab.set(Some(DrawerTab::Console));
        }
        self.enter_line(line);
    }

    /// Returns the side effects that a line would have, such as a loss of data.
    pub(crate) fn consequences(self, line: &str) -> Vec<Consequence> {
        self.state.with_value(|state| consequences(line, state.player.world()))
    }

    /// Interrupts the console's latest line.
    pub(crate) fn interrupt(self) {
        self.dispatch(PlayerCommand::Interrupt);
    }

    /// Returns the console line before or after the one shown.
    pub(crate) fn recall(self, current: &str, older: bool) -> Option<String> {
        self.state.write_value().player.recall(current, older)
    }

    /// Returns at most `max` of the console's last lines with their output, after the number of earlier lines.
    pub(crate) fn latest_console_lines(self, max: usize) -> (usize, Vec<(ConsoleEntry, Output)>) {
        self.state.with_value(|state| state.player.playback().latest_console_output(max))
    }

    /// Returns the diagnosis of one of the latest lines, with the position at which that was typed.
    pub(crate) fn console_diagnosis(self) -> Option<(u64, Diagnosis)> {
        self.console_version.track();
        self.state.with_value(|state| state.player.playback().console_diagnosis())
    }

    /// Returns the output of every console line with this text at this moment, oldest first.
    pub(crate) fn outputs(self, line: &str) -> Vec<Output> {
        let lines = self.query(|player| player.playback().console_output()).into_iter();
        lines.filter(|(entry, _)| entry.line == line).map(|(_, output)| output).collect()
    }

    /// Returns the object that was downloaded by the console line typed at this position: its name and its
    /// chunks.
    pub(crate) fn download_of_line(self, position: u64) -> Option<(String, Vec<Bytes>)> {
        self.state.with_value(|state| {
            let object = state.player.playback().console_download(position)?;
            Some((object.info.name.clone(), object.chunks.clone()))
        })
    }
}
