//! The pure presentation model: everything the page shows, computed as plain data.
//!
//! A [`Player`] owns the history of a world and decides which moment is shown; [`ViewModel`] is that moment,
//! ready to be drawn: shapes with coordinates, words, states, no engine types beyond identities.
//!
//! This crate must not know Leptos, the DOM or the wall clock: the page passes in sizes and elapsed time, so
//! all of it is tested natively. Floats are fine here, because none of them flows back into the engine.
//!
//! The folders, lowest first; each uses only those before it: `base`, `query`, `model` (the data to draw),
//! `camera`, `editing`, `side_panel`, `shapes`, `events`, `layout`, `actions`, `caption`, `stage`, `diagram`,
//! `inspect`, `journey`, `lesson_panel`, `results`, `under_way`, `player`, `pacing`, `what_if`, `embed`,
//! `export`, `write`, `host`, `drawer`, `saved`.

pub mod actions;
pub mod base;
pub mod camera;
pub mod caption;
mod diagram;
pub mod drawer;
pub mod editing;
pub mod embed;
pub mod events;
pub mod export;
pub mod host;
pub mod inspect;
mod journey;
mod layout;
mod lesson_panel;
pub mod model;
mod pacing;
mod player;
pub mod query;
pub mod results;
#[cfg(test)]
mod sample_lesson;
pub mod saved;
pub mod shapes;
pub mod side_panel;
mod stage;
mod under_way;
pub mod what_if;
pub mod write;

pub use base::entity::Entity;
pub use base::palette::Token;
pub use base::traffic_class::{Class, Symbol};
pub use model::lesson::LessonView;
pub use model::{LayoutHints, Pace, ViewModel};
pub use pacing::{LONGEST_WAIT_MS, Pacing, Wait, pacing};
pub use player::command::{LessonCommand, PlayerCommand, ProgramCommand};
pub use player::{
    LessonStart, OpenError, Opened, Opening, Player, Revision, SavedLesson, Source, is_talk,
};
