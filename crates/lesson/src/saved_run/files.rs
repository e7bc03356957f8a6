//! The contents of the user's files in a saved run.
//!
//! The JSON of an input has only the name, size and digest of a file. A run may have the bytes as well, each
//! content once. Their digests are computed when the run is read, so a content cannot pass for another one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use windtunnel_engine::client::Call;
use windtunnel_engine::client::object::{Content, File, MAX_SIZE};
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::world::Input;

use super::SavedRun;
use super::limits::Limits;

/// Files that have their bytes, by their digests.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct FileContents(BTreeMap<String, Arc<File>>);

/// One content in JSON. Text is not encoded, because base64 compresses badly.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum ContentJson {
    Text(String),
    Base64(String),
}

impl ContentJson {
    fn new(bytes: &[u8]) -> Self {
        // JSON needs six bytes for each of these.
        let is_escaped = |byte: &u8| *byte < b' ' && !b"\n\r\t".contains(byte);
        match str::from_utf8(bytes) {
            Ok(text) if !bytes.iter().any(is_escaped) => Self::Text(text.to_owned()),
            _ => Self::Base64(STANDARD.encode(bytes)),
        }
    }
}

impl Serialize for FileContents {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let contents = self.0.values().filter_map(|file| file.bytes.as_deref());
        serializer.collect_seq(contents.map(ContentJson::new))
    }
}

impl<'de> Deserialize<'de> for FileContents {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut files = BTreeMap::new();
        for json in Vec::<ContentJson>::deserialize(deserializer)? {
            let bytes = match json {
                ContentJson::Text(text) => text.into_bytes(),
                ContentJson::Base64(text) => STANDARD.decode(text).map_err(D::Error::custom)?,
            };
            if let Content::File(file) = Content::file("", bytes) {
                files.insert(file.digest.clone(), file);
            }
        }
        Ok(Self(files))
    }
}

impl Limits {
    /// Returns the most bytes that the files of one run may have in total. That leaves a third of
    /// [`Self::chars`] to the run, even if the files cannot be compressed.
    pub const fn file_bytes(self) -> u64 {
        self.chars as u64 / 2
    }

    /// Returns those of the files whose contents fit into [`Self::file_bytes`]. Smaller ones come first, and
    /// equal contents count once.
    pub fn fitting_files(self, files: &[Arc<File>]) -> Vec<Arc<File>> {
        let mut fitting: Vec<_> = files.iter().filter(|it| it.bytes.is_some()).cloned().collect();
        fitting.sort_by_key(|file| file.size);
        let mut digests = BTreeSet::new();
        let mut total = 0;
        fitting.retain(|file| {
            if digests.contains(&file.digest) {
                return true;
            }
            total += file.size;
            total <= self.file_bytes() && digests.insert(file.digest.clone())
        });
        fitting
    }
}

impl SavedRun {
    /// Returns the files that the inputs put into object stores or give to programs.
    pub fn input_files(&self) -> Vec<Arc<File>> {
        let contents = self.inputs.iter().flat_map(|saved| contents_of(&saved.input));
        let files = contents.filter_map(|content| match content {
            Content::File(file) => Some(Arc::clone(file)),
            Content::Text(_) | Content::Generated { .. } => None,
        });
        files.collect()
    }

    /// Returns the run with the contents of the [files that fit](Limits::fitting_files), and of no others. If
    /// the run is too long to leave room for them, it gets none.
    #[must_use]
    pub fn with_contents(mut self, files: &[Arc<File>], limits: Limits) -> Self {
        let fitting = limits.fitting_files(files).into_iter();
        self.files = FileContents(fitting.map(|file| (file.digest.clone(), file)).collect());
        if !self.files.0.is_empty() && super::to_text(&self, limits).is_err() {
            self.files = FileContents::default();
        }
        self
    }

    /// Adds contents that were stored beside the run. Their digests are trusted.
    #[must_use]
    pub fn with_stored_contents(mut self, files: &[Arc<File>]) -> Self {
        self.files.0.extend(files.iter().map(|file| (file.digest.clone(), Arc::clone(file))));
        self.attach_contents();
        self
    }

    /// Removes the contents from the run's text, and returns them as files without names.
    pub fn take_contents(&mut self) -> Vec<Arc<File>> {
        std::mem::take(&mut self.files).0.into_values().collect()
    }

    /// Returns a file with this name and the content of this digest, if the run has that content.
    pub fn file(&self, name: &str, digest: &str) -> Option<Arc<File>> {
        self.files.named(name, digest).map(Arc::new)
    }

    /// Gives the files in the inputs their bytes, after the run was read from JSON.
    pub(super) fn attach_contents(&mut self) {
        for saved in &mut self.inputs {
            // A program's worker gets a copy of each file, and a link may name one content many times.
            let mut total = 0;
            for content in contents_of_mut(&mut saved.input) {
                if let Content::File(file) = content
                    && let Some(whole) = self.files.named(&file.name, &file.digest)
                    && whole.size == file.size
                    && total + whole.size <= MAX_SIZE
                {
                    total += whole.size;
                    *file = Arc::new(whole);
                }
            }
        }
    }
}

impl FileContents {
    fn named(&self, name: &str, digest: &str) -> Option<File> {
        Some(File { name: name.to_owned(), ..File::clone(self.0.get(digest)?) })
    }
}

fn contents_of(input: &Input) -> &[Content] {
    match input {
        Input::Call { call: Call::Object(op), .. } => op.content.as_slice(),
        Input::Program { does: ProgramInput::Run { files, .. }, .. } => files,
        _ => &[],
    }
}

fn contents_of_mut(input: &mut Input) -> &mut [Content] {
    match input {
        Input::Call { call: Call::Object(op), .. } => op.content.as_mut_slice(),
        Input::Program { does: ProgramInput::Run { files, .. }, .. } => files,
        _ => &mut [],
    }
}
