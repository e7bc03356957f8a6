//! The application without its DOM: playback, what-ifs, lesson drafts, embeds and saved work.
//!
//! A [`Player`] owns the history of a world and decides which moment is shown. It takes [`PlayerCommand`]s,
//! and returns that moment as a [`ViewModel`](windtunnel_model::ViewModel).
//!
//! This crate must not know Leptos, the DOM or the wall clock: the page passes in sizes and elapsed time, so
//! all of it is tested natively.
//!
//! The modules, lowest first; each uses only those before it: `player`, `pacing`, `random_use`,
//! `caption_check`, `trial`, `what_if`, `figure_image`, `embed`, `lesson_editor`, `host`, `drawer`, `saved`,
//! `talk_draft`.

mod caption_check;
pub mod drawer;
pub mod embed;
pub mod figure_image;
pub mod host;
pub mod lesson_editor;
pub mod own_figure;
mod pacing;
mod player;
mod program_drafts;
mod random_use;
#[cfg(test)]
mod sample_lesson;
pub mod saved;
pub mod shared_link;
pub mod start_page;
pub mod talk_draft;
mod trial;
#[cfg(test)]
mod view_tests;
pub mod what_if;

pub use caption_check::{search_captions, unseen_captions};
pub use pacing::{MAX_READER_WAIT_MS, Pacing, Wait, pacing};
pub use player::command::{Direction, LessonCommand, PlayerCommand, ProgramCommand};
pub use player::{
    CaptionKind, FIGURE_WIDTHS, HarmNews, LessonStart, OpenError, Opened, Opening, Playback,
    Player, Runner, SessionFingerprint, SessionSource, ViewState,
};
pub use random_use::RandomUse;
pub use trial::{TrialOutcome, trial_run};
