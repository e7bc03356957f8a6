//! The contents of the user's files in saved work. The browser stores each content once, beside the entries.
//! A download must stand alone, so its run has them inside.

use std::sync::Arc;

use windtunnel_engine::client::object::File;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::FormatError;

use super::SavedWork;
use super::capture::{names, omitted_files};

/// Work whose run has the contents of its files.
#[derive(Debug)]
pub struct PackedWork {
    /// The work.
    pub work: SavedWork,
    /// The names of the files for which there was no room, as a phrase.
    pub omitted: Option<String>,
}

impl SavedWork {
    /// Puts the contents of files beside its run, each once.
    pub(super) fn add_contents(&mut self, files: impl IntoIterator<Item = Arc<File>>) {
        for file in files {
            if file.bytes.is_some() && self.files.insert(file.digest.clone(), file.size).is_none() {
                self.contents.push(file);
            }
        }
    }

    /// Returns the size of the contents beside its run, in bytes.
    pub fn file_bytes(&self) -> u64 {
        self.files.values().fold(0, |sum, size| sum.saturating_add(*size))
    }

    /// Moves the contents out of its run. The text of a run without any stays as it is.
    ///
    /// # Errors
    /// Its run cannot be read.
    pub fn unpacked(mut self) -> Result<Self, FormatError> {
        let mut run = self.decode_run()?;
        let contents = run.take_contents();
        if !contents.is_empty() {
            self.run = run.encode();
            self.add_contents(contents);
        }
        Ok(self)
    }

    /// Moves the contents into its run, as far as a download has room for them.
    ///
    /// # Errors
    /// Its run cannot be read.
    pub fn packed(mut self) -> Result<PackedWork, FormatError> {
        let mut omitted = Vec::new();
        if !self.contents.is_empty() {
            let run = self.decode_run()?;
            let files = [run.input_files(), self.console.files_in(&run)].concat();
            let run = run.with_contents(&files, Limits::SAVED);
            omitted = omitted_files(&files, &run);
            self.run = run.encode();
        }
        self.files.clear();
        self.contents.clear();
        Ok(PackedWork { work: self, omitted: (!omitted.is_empty()).then(|| names(&omitted)) })
    }
}
