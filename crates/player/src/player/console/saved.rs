//! The console as a part of saved work: its history, the end of its transcript, its contexts and its files.
//!
//! All of it is data. Restoring it runs no line, and the transcript is shown as plain text.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use windtunnel_console::SessionSettings;
use windtunnel_engine::client::object::{File, MAX_SIZE};
use windtunnel_lesson::saved_run::SavedRun;

pub use crate::player::timeline::transcript::TranscriptEntry;

/// The most entries of a transcript that are kept.
const MAX_TRANSCRIPT_ENTRIES: usize = 100;
/// The most bytes of such an entry's command, and of its output.
const MAX_ENTRY_BYTES: usize = 20_000;
/// The most bytes of all those entries.
const MAX_TRANSCRIPT_BYTES: usize = 100_000;
/// The line that stands for the entries beyond those limits.
const NOT_SAVED: &str = "The output of earlier commands was not saved.";
/// The most bytes of the history.
pub(crate) const MAX_HISTORY_BYTES: usize = 6_000_000;
/// The most files that are kept.
pub(crate) const MAX_FILES: usize = 1_000;
/// The most bytes of the contexts and the names of the files in a download, as JSON.
const MAX_SETTINGS_BYTES: usize = 1_000_000;

/// The state of the console, as JSON. Work of version 2.1 has none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedConsole {
    /// The lines that the up key recalls, oldest first.
    pub(crate) history: Vec<String>,
    /// The latest commands with their output, oldest first.
    pub(crate) transcript: Vec<TranscriptEntry>,
    pub(crate) settings: SessionSettings,
    /// The files that lines can name. The run has their contents, because its inputs share them.
    pub(crate) files: Vec<SavedFile>,
}

/// A file of the console, without its content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedFile {
    pub(crate) name: String,
    pub(crate) digest: String,
}

impl SavedConsole {
    /// Checks the parts of a download that restoring does not shorten.
    ///
    /// # Errors
    /// The limit that they exceed, as a clause.
    pub(crate) fn check_size(&self) -> Result<(), String> {
        let json = serde_json::to_string(&(&self.settings, &self.files)).unwrap_or_default();
        if json.len() > MAX_SETTINGS_BYTES {
            return Err(format!(
                "its contexts and file names are too long: the limit is {MAX_SETTINGS_BYTES} bytes"
            ));
        }
        Ok(())
    }

    /// Returns the files whose contents `run` has.
    pub(crate) fn files_in(&self, run: &SavedRun) -> Vec<Arc<File>> {
        let named = self.files.iter().take(MAX_FILES);
        let mut files: Vec<_> = named.filter_map(|it| run.file(&it.name, &it.digest)).collect();
        // A program's worker gets a copy of each file, and a download may name one content many times.
        let mut total = 0;
        let mut digests = BTreeSet::new();
        files.retain(|file| {
            if digests.insert(file.digest.clone()) {
                return true;
            }
            total += file.size;
            total <= MAX_SIZE
        });
        files
    }
}

/// Returns the lines of a history that fit into its limit, in their order. Later lines have priority.
pub(crate) fn fitting_history(lines: &[String]) -> Vec<String> {
    let mut room = MAX_HISTORY_BYTES;
    let mut fitting = Vec::new();
    for line in lines.iter().rev() {
        if let Some(rest) = room.checked_sub(line.len()) {
            room = rest;
            fitting.push(line.clone());
        }
    }
    fitting.reverse();
    fitting
}

/// Returns the end of a transcript, oldest first, given its entries with the latest first.
pub(crate) fn recent_transcript(
    latest_first: impl Iterator<Item = TranscriptEntry>,
) -> Vec<TranscriptEntry> {
    let mut total = 0;
    let mut recent = Vec::new();
    for mut entry in latest_first {
        shorten(&mut entry.typed);
        shorten(&mut entry.output);
        total += entry.typed.len() + entry.output.len();
        if total > MAX_TRANSCRIPT_BYTES || recent.len() == MAX_TRANSCRIPT_ENTRIES {
            recent.push(TranscriptEntry {
                typed: String::new(),
                output: NOT_SAVED.to_owned(),
                ..entry
            });
            break;
        }
        recent.push(entry);
    }
    recent.reverse();
    recent
}

/// Cuts a text to `MAX_ENTRY_BYTES`, and marks the cut.
fn shorten(text: &mut String) {
    const MARK: &str = " …";
    if text.len() > MAX_ENTRY_BYTES {
        text.truncate(text.floor_char_boundary(MAX_ENTRY_BYTES - MARK.len()));
        text.push_str(MARK);
    }
}
