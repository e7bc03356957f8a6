//! Takes the run and the console from a player, for saved work or for a link, and names what is left out.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::client::object::File;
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
    /// The part that exceeds the limits, if any.
    pub omission: Option<SaveError>,
}

impl Capture {
    /// Takes as much of a player's work as fits into the limits.
    ///
    /// # Errors
    /// The run does not fit, even without its files and programs.
    pub fn new(player: &Player, limits: Limits) -> Result<Self, FormatError> {
        let run = player.save(limits);
        let console_files: Vec<_> = player.console_files().take(MAX_FILES).cloned().collect();
        let files = [run.input_files(), console_files.clone()].concat();
        let run = run.with_contents(&files, limits);
        let console = SavedConsole {
            history: fitting_history(player.console_history(), limits),
            transcript: player.console_transcript(),
            settings: player.console_settings(),
            files: console_files
                .iter()
                .map(|file| SavedFile { name: file.name.clone(), digest: file.digest.clone() })
                .collect(),
        };

        let mut omitted = omitted_files(&files, &run);
        omitted.extend(player.console_files().skip(MAX_FILES).cloned());
        let omission = if run.has_only_code {
            Some(SaveError::OnlyCode)
        } else if !omitted.is_empty() {
            let downloadable = Limits::FILE.fitting_files(&files);
            let fits_download = omitted.iter().all(|file| downloadable.contains(file));
            Some(SaveError::Files { names: names(&omitted), fits_download })
        } else if console.history.len() < player.console_history().len() {
            Some(SaveError::History)
        } else {
            None
        };
        let run = run.encode_within(limits)?;
        let streams = player.playback().stream_names();
        Ok(Self { work: SavedWork { run, streams, console, ..SavedWork::default() }, omission })
    }
}

/// The run of a link, with the contents of those files that the link may have.
#[derive(Debug, Clone)]
pub struct SharedRun {
    /// The run.
    pub run: SavedRun,
    /// Sentences about the files that the link lacks; empty if it has all.
    pub omissions: String,
    /// True if content was left out for being private.
    pub has_private_content: bool,
}

impl SharedRun {
    /// Adds the contents of its files to the run of a link, except those for which `is_private` holds.
    pub fn new(mut run: SavedRun, is_private: impl Fn(&File) -> bool) -> Self {
        // A program's replies have all that it has sent and printed.
        let hides_programs = run.has_program_run_with(&is_private);
        if hides_programs {
            run = run.without_replies();
        }
        let hidden_payloads = run.hide_payloads(&is_private);
        let (private, public): (Vec<_>, Vec<_>) = run
            .input_files()
            .into_iter()
            .partition(|file| file.bytes.is_some() && is_private(file));
        let has_private_content = hides_programs || hidden_payloads > 0 || !private.is_empty();
        let run = run.with_contents(&public, Limits::LINK);
        let too_large = omitted_files(&public, &run);
        let lost: Vec<_> = public.into_iter().filter(|file| file.bytes.is_none()).collect();
        let mut sentences = Vec::new();
        for (files, why) in [
            (private, "which came from your computer"),
            (too_large, "for which a link has no room"),
            (lost, "which this run no longer has"),
        ] {
            if !files.is_empty() {
                sentences
                    .push(format!("The link leaves out the content of {}, {why}.", names(&files)));
            }
        }
        if !sentences.is_empty() {
            sentences.push("The link has the name, size and SHA-256 digest of such a file, and an object made from it gets \
                 random bytes.".to_owned());
        }
        if hidden_payloads > 0 {
            sentences
                .push("What you piped from your own files is replaced by the letter x.".to_owned());
        }
        if hides_programs {
            sentences.push(
                "Your programs could read your own files, so the link has their code, but not what they did."
                    .to_owned(),
            );
        }
        Self { run, omissions: sentences.join(" "), has_private_content }
    }
}

/// Returns the files that have bytes, but whose contents the run lacks.
fn omitted_files(files: &[Arc<File>], run: &SavedRun) -> Vec<Arc<File>> {
    let is_omitted =
        |file: &&Arc<File>| file.bytes.is_some() && run.file(&file.name, &file.digest).is_none();
    files.iter().filter(is_omitted).cloned().collect()
}

/// Returns the names of files as a phrase, such as "a.png, b.png, c.png and 2 more".
fn names(files: &[Arc<File>]) -> String {
    let all: BTreeSet<&str> = files.iter().map(|file| file.name.as_str()).collect();
    let mut named: Vec<String> =
        all.iter().take(MAX_NAMED_FILES).map(|&it| it.to_owned()).collect();
    if all.len() > MAX_NAMED_FILES {
        named.push(format!("{} more", all.len() - MAX_NAMED_FILES));
    }
    list(&named)
}
