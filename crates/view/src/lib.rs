//! The pure presentation model: everything the page shows, computed as plain data.
//!
//! The crate `windtunnel-player` decides which moment is shown; [`ViewModel`] is that moment,
//! ready to be drawn: shapes with coordinates, words, states, no engine types beyond identities.
//!
//! This crate must not know Leptos, the DOM or the wall clock: the page passes in sizes and elapsed time, so
//! all of it is tested natively. Floats are fine here, because none of them flows back into the engine.
//!
//! The folders, lowest first; each uses only those before it: `base`, `query`, `model` (the data to draw),
//! `shapes`, `events`, `actions`, `text`, `stage`, `panels`.

pub mod actions;
pub mod base;
pub mod events;
pub mod model;
pub mod panels;
pub mod query;
pub mod shapes;
pub mod stage;
pub mod text;

pub use base::entity::Entity;
pub use base::palette::Token;
pub use base::traffic_class::{Class, Symbol};
pub use model::lesson::LessonView;
pub use model::{LayoutHints, Pace, ViewModel};
