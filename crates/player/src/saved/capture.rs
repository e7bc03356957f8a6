//! Takes the run and the console from a player, for saved work or for a link, and names what is left out.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::BranchId;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::{FormatError, SavedRun};
use windtunnel_text::list;

use super::{SaveError, SavedWork};
use crate::Player;
use crate::player::saved_console::{MAX_FILES, SavedConsole, SavedFile, fitting_history};

/// The most files that a sentence names.
const MAX_NAMED_FILES: usize = 3;

/// Work that was taken from a player.
#[derive(Debug)]
pub struct Capture {
    /// The work, with its run, its streams and its console.
    pub work: SavedWork,
    /// The run of `work`, without the contents of files.
    pub run: SavedRun,
    /// The branch from which the run was taken.
    pub branch: BranchId,
    /// The branches that *Undo* has left, and to which *Redo* would lead back.
    pub undone: Vec<BranchId>,
    /// The part that exceeds the limits, if any.
    pub omission: Option<SaveError>,
}

impl Capture {
    /// Takes as much of a player's work as fits into the limits of saved work.
    ///
    /// # Errors
    /// The run does not fit, even without its programs.
    pub fn new(player: &Player) -> Result<Self, FormatError> {
        let run = player.save(Limits::SAVED);
        let console_files: Vec<_> = player.console_files().take(MAX_FILES).cloned().collect();
        let console = SavedConsole {
            history: fitting_history(player.console_history()),
            transcript: player.console_transcript(&run),
            settings: player.console_settings(),
            files: console_files
                .iter()
                .map(|file| SavedFile { name: file.name.clone(), digest: file.digest.clone() })
                .collect(),
        };

        let omitted: Vec<_> = player.console_files().skip(MAX_FILES).cloned().collect();
        let omission = if run.has_only_code {
            Some(SaveError::OnlyCode)
        } else if !omitted.is_empty() {
            Some(SaveError::Files(names(&omitted)))
        } else if console.history.len() < player.console_history().len() {
            Some(SaveError::History)
        } else {
            None
        };
        let playback = player.playback();
        let mut work = SavedWork {
            run: run.encode_within(Limits::SAVED)?,
            streams: playback.stream_names(),
            console,
            ..SavedWork::default()
        };
        work.add_contents([run.input_files(), console_files].concat());
        let (branch, undone) = (playback.branch(), playback.undone_branches());
        Ok(Self { work, run, branch, undone, omission })
    }
}

/// The run of a link, with the contents of those files for which a link has room.
#[derive(Debug, Clone)]
pub struct SharedRun {
    /// The run.
    pub run: SavedRun,
    /// Sentences about the files that the link lacks; empty if it has all.
    pub omissions: String,
}

impl SharedRun {
    /// Adds the contents of its files to the run of a link.
    pub fn new(run: SavedRun) -> Self {
        let files = run.input_files();
        let run = run.with_contents(&files, Limits::LINK);
        let too_large = omitted_files(&files, &run);
        let lost: Vec<_> = files.into_iter().filter(|file| file.bytes.is_none()).collect();
        let mut sentences = Vec::new();
        for (files, why) in
            [(too_large, "for which a link has no room"), (lost, "which this run no longer has")]
        {
            if !files.is_empty() {
                sentences
                    .push(format!("The link leaves out the content of {}, {why}.", names(&files)));
            }
        }
        if !sentences.is_empty() {
            sentences.push("The link has the name, size and SHA-256 digest of such a file, and an object made from it gets \
                 random bytes.".to_owned());
        }
        Self { run, omissions: sentences.join(" ") }
    }
}

/// Returns the files that have bytes, but whose contents the run lacks.
pub(super) fn omitted_files(files: &[Arc<File>], run: &SavedRun) -> Vec<Arc<File>> {
    let is_omitted =
        |file: &&Arc<File>| file.bytes.is_some() && run.file(&file.name, &file.digest).is_none();
    files.iter().filter(is_omitted).cloned().collect()
}

/// Returns what a sender must agree to before there is a link to a run; `None` if the run has
/// used no file from their computer.
pub fn own_files_notice(own_files: &BTreeSet<String>) -> Option<String> {
    if own_files.is_empty() {
        return None;
    }
    let names: Vec<&str> = own_files.iter().map(String::as_str).collect();
    Some(format!(
        "This run has used {} from your computer. Anyone with a link to the run may be able to read what \
         is in {}.",
        list(&names),
        if names.len() == 1 { "it" } else { "them" }
    ))
}

/// Returns the names of files as a phrase, such as "a.png, b.png, c.png and 2 more".
pub(super) fn names(files: &[Arc<File>]) -> String {
    let all: BTreeSet<&str> = files.iter().map(|file| file.name.as_str()).collect();
    let mut named: Vec<String> =
        all.iter().take(MAX_NAMED_FILES).map(|&it| it.to_owned()).collect();
    if all.len() > MAX_NAMED_FILES {
        named.push(format!("{} more", all.len() - MAX_NAMED_FILES));
    }
    list(&named)
}
