//! The parts of a session that a [`crate::Terminal`] uses: entries of its own, and files.

use std::sync::Arc;

use bytes::Bytes;

use crate::entry::{EarlierWork, EntryKind, Output};
use crate::format::ibytes;
use crate::line::{Line, LineKind};
use crate::question::base_name;
use windtunnel_engine::client::object::{File, Hasher};
use windtunnel_engine::world::{Input, World};

use super::Session;

/// The largest downloaded object that later commands can name, in bytes. It is copied and hashed at once.
const MAX_KEPT_BYTES: u64 = 4 << 20;
/// The most bytes that redirections may write. Each entry keeps its version of a file, so all count.
const MAX_WRITTEN_BYTES: u64 = 16 << 20;

/// The text that an entry shows above its output.
#[derive(Debug)]
pub(crate) enum EntryLabel {
    /// A command as it was typed.
    Command(String),
    /// A question with its answer.
    Answer(String),
    /// None: the entry is a remark.
    Nothing,
}

impl Session {
    /// Enters a line that is shown with a label, and returns the inputs for the world. The command can ask
    /// questions only if `earlier` is `Some`; before its first question, that work is empty.
    pub(crate) fn enter_as(
        &mut self,
        label: EntryLabel,
        line: &str,
        earlier: Option<EarlierWork>,
        world: &World,
    ) -> Vec<Input> {
        self.earlier = earlier;
        let inputs = self.enter(line, world);
        self.earlier = None;
        let last = self.entries.last();
        if last.is_some_and(|it| it.position == world.position() && it.line == line.trim()) {
            self.label_last(label);
        } else {
            // A line without a command has no entry.
            self.print(label, Vec::new(), world);
        }
        inputs
    }

    /// Adds an entry that only prints.
    pub(crate) fn print(&mut self, label: EntryLabel, lines: Vec<Line>, world: &World) {
        self.push_entry("", self.client.clone(), EntryKind::printed(lines), Vec::new(), world);
        self.label_last(label);
    }

    fn label_last(&mut self, label: EntryLabel) {
        let Some(entry) = self.entries.last_mut().map(Arc::make_mut) else { return };
        (entry.line, entry.is_answer) = match label {
            EntryLabel::Command(text) => (text, false),
            EntryLabel::Answer(text) => (text, true),
            EntryLabel::Nothing => (String::new(), false),
        };
    }

    /// Returns the files that lines can name.
    pub fn files(&self) -> impl Iterator<Item = &Arc<File>> {
        self.files.iter()
    }

    /// Returns the file with a path. There are no directories, so only its last part counts.
    pub(crate) fn file(&self, path: &str) -> Option<&Arc<File>> {
        self.files().find(|file| base_name(&file.name) == base_name(path))
    }

    /// Moves the output of an entry that has ended into a file. Remarks stay.
    pub(crate) fn redirect(&mut self, index: usize, path: &str, appends: bool, world: &World) {
        let Some(entry) = self.entries.get(index) else { return };
        let mut output = self.render(entry, world);
        let printed = output.lines.extract_if(.., |line| line.kind == LineKind::Plain);
        let text: String = printed.map(|line| line.text + "\n").collect();
        match &mut Arc::make_mut(&mut self.entries[index]).kind {
            EntryKind::Fixed(old) | EntryKind::Applied(old) => *old = output,
            EntryKind::Handler { finished: Some((at, old)), .. } => {
                *at = world.position().min(*at);
                *old = output;
            }
            EntryKind::Handler { finished, .. } => *finished = Some((world.position(), output)),
        }
        self.write(index, path, appends, text.as_bytes());
    }

    /// Writes a file for an entry that has ended, and says so in its output.
    pub(crate) fn write(&mut self, index: usize, path: &str, appends: bool, new: &[u8]) {
        let old_file = if appends { self.file(path) } else { None };
        let old = old_file.and_then(|file| file.bytes.as_deref()).unwrap_or_default();
        let earlier: u64 =
            self.entries.iter().filter_map(|it| Some(it.written.as_ref()?.size)).sum();
        let name = base_name(path);
        let mut written = None;
        let line = if earlier + (old.len() + new.len()) as u64 > MAX_WRITTEN_BYTES {
            let limit = ibytes(MAX_WRITTEN_BYTES);
            Line::error(format!(
                "{name} was not written: the console can write at most {limit} in total."
            ))
        } else {
            let file = written.insert(new_file(name, [old, new].concat()));
            self.add_file(Arc::clone(file));
            Line::hint(format!(
                "Saved as {} ({}), for later commands.",
                file.name,
                ibytes(file.size)
            ))
        };
        let Some(entry) = self.entries.get_mut(index).map(Arc::make_mut) else { return };
        if let EntryKind::Fixed(Output { lines, .. })
        | EntryKind::Applied(Output { lines, .. })
        | EntryKind::Handler { finished: Some((_, Output { lines, .. })), .. } = &mut entry.kind
        {
            lines.push(line);
        }
        entry.written = written;
    }

    /// Keeps the object that an entry has downloaded as a file, if it is small.
    pub(crate) fn keep_download(&mut self, index: usize, world: &World) {
        let Some(entry) = self.entries.get(index) else { return };
        let EntryKind::Handler { invocation, .. } = &entry.kind else { return };
        if let Some(got) =
            self.download_of(entry, world).filter(|got| got.info.size <= MAX_KEPT_BYTES)
        {
            let path = invocation.text("output").unwrap_or(&got.info.name);
            self.add_file(new_file(base_name(path), got.chunks.concat()));
        }
    }
}

/// Creates a file with this content.
pub(crate) fn new_file(name: &str, content: impl Into<Bytes>) -> Arc<File> {
    let content = content.into();
    let mut hasher = Hasher::default();
    hasher.update(&content);
    Arc::new(File::new(name, content, hasher.finish()))
}
