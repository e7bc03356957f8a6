//! The application without its DOM: playback, lesson drafts, embeds and saved work.
//!
//! A [`Player`] owns the history of a world and decides which moment is shown. It takes [`PlayerCommand`]s,
//! and returns that moment as a [`ViewModel`](windtunnel_model::ViewModel).
//!
//! This crate must not know Leptos, the DOM or the wall clock: the page passes in sizes and elapsed time, so
//! all of it is tested natively.
//!
//! The modules, lowest first; each uses only those before it: `player`, `pacing`, `random_use`,
//! `caption_check`, `trial`, `figure_image`, `embed`, `lesson_editor`, `host`, `drawer`, `saved`,
//! `talk_draft`.

// The module `testing` is also a crate of its own, and names this one.
#[cfg(test)]
extern crate self as windtunnel_player;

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
pub mod saved;
pub mod shared_link;
pub mod start_page;
pub mod talk_draft;
#[cfg(test)]
#[path = "../../player-testing/src/lib.rs"]
#[allow(
    dead_code,
    unused_imports,
    unreachable_pub,
    reason = "the tests of other crates use the rest"
)]
mod testing;
mod trial;

pub use caption_check::{search_captions, unseen_captions};
pub use pacing::{MAX_READER_WAIT_MS, Pacing, Wait, pacing};
pub use player::command::{Direction, LessonCommand, PlayerCommand, ProgramCommand};
pub use player::{
    CaptionKind, FIGURE_WIDTHS, HarmNews, LessonStart, OpenError, Opened, Opening, Playback,
    Player, Runner, SessionFingerprint, SessionSource, VERSION_NOTICE, ViewState,
    describe_library_change,
};
pub use random_use::RandomUse;
pub use trial::{TrialOutcome, trial_run};
