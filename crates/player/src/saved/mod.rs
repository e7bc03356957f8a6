//! What the browser keeps between visits, and the rules for changing it. The page only stores it, as JSON.

mod capture;
mod contents;
mod entries;
mod progress;
mod work;

use std::mem::discriminant;

use windtunnel_lesson::saved_run::FormatError;

pub use crate::player::saved_console::{SavedConsole, TranscriptEntry};
pub use crate::program_drafts::{ProgramDraft, ProgramDrafts};
pub use capture::{Capture, SharedRun, own_files_notice};
pub use contents::PackedWork;
pub use entries::{EntryWrite, OwnEntries, Placement, StoredEntry};
pub use progress::{CourseProgress, LessonProgress};
pub use work::{CUSTOM_TITLE, SavedWork, Stamp, WorkLabel};

/// The reason why the latest work is not saved. What was saved before stays.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SaveError {
    /// The saved form could not be read back.
    #[error(
        "Your latest actions cannot be saved with this run because {0}. A reload would lose them."
    )]
    Unreadable(#[from] FormatError),
    /// The browser's storage is full or turned off.
    #[error(
        "Your latest work cannot be saved because this browser's storage is full or turned off."
    )]
    Storage,
    /// The code of the programs is saved, but their run is too long to save.
    #[error(
        "The program's run is too long to save. A reload keeps the code, but loses everything that has \
         happened since the program started, including your own actions."
    )]
    OnlyCode,
    /// The comparison of two runs is too large, or the browser has refused it.
    #[error("This comparison cannot be saved. After a reload, choose the what-if again.")]
    WhatIf,
    /// The run is saved, but the console has more files than saved work lists. This phrase names the rest.
    #[error("The console has too many files to save. After a reload, it no longer has {0}.")]
    Files(String),
    /// The run is saved, but not all of the console's history.
    #[error(
        "The console's history is too long to save. A reload loses its longest or oldest commands."
    )]
    History,
    /// The state of an embed has no room for the user's actions.
    #[error(
        "You have done more than this page can save. If you leave it, your actions will be lost."
    )]
    EmbedState,
    /// The full page is in a frame, where work gets no entry in the browser.
    #[error("Inside another page, your work is kept only until you close this tab.")]
    Framed,
}

impl SaveError {
    /// Returns whether a user who has dismissed `dismissed` knows of this problem too. Another file is news.
    pub fn repeats(&self, dismissed: &Self) -> bool {
        match self {
            Self::Files(_) => self == dismissed,
            _ => discriminant(self) == discriminant(dismissed),
        }
    }

    /// Returns whether a download would keep what is not saved.
    pub const fn offers_download(&self) -> bool {
        matches!(self, Self::Storage | Self::EmbedState | Self::Framed)
    }
}
