//! Playback without a DOM, and the forms in which a browser or a host keeps what was played.
//!
//! A [`Player`] owns the history of a world and decides which moment is shown. It takes [`PlayerCommand`]s,
//! and returns that moment as a [`ViewModel`](windtunnel_model::ViewModel).
//!
//! This crate must not know Leptos, the DOM or the wall clock: the page passes in sizes and elapsed time, so
//! all of it is tested natively.
//!
//! The modules, lowest first; each uses only those before it: `player`, `random_use`, `start_page`,
//! `shared_link`, `program_drafts`, `host`, `drawer`, `saved`.

// The module `testing` is also a crate of its own, and names this one.
#[cfg(test)]
extern crate self as windtunnel_player;

pub mod drawer;
pub mod host;
mod player;
mod program_drafts;
mod random_use;
pub mod saved;
pub mod shared_link;
pub mod start_page;
#[cfg(test)]
#[path = "../../player-testing/src/lib.rs"]
#[allow(
    dead_code,
    unused_imports,
    unreachable_pub,
    reason = "the tests of other crates use the rest"
)]
mod testing;

pub use player::command::{Direction, LessonCommand, PlayerCommand, ProgramCommand};
pub use player::{
    CaptionKind, FIGURE_WIDTHS, HarmNews, LessonStart, OpenError, Opened, Opening, Playback,
    Player, Runner, SessionFingerprint, SessionSource, VERSION_NOTICE, ViewState,
    describe_library_change,
};
pub use random_use::RandomUse;
