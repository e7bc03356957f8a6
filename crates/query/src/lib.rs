//! Read-only questions about a world, whose answers several parts of the page need.
//!
//! [`Entity`], [`names`] and [`format`](mod@format) are the vocabulary of all crates above this one. It must
//! never know coordinates, colours or the player, and it never changes a world.

pub mod apps;
pub mod copies;
pub mod diagnosis;
mod entity;
mod entity_id;
pub mod events;
pub mod focus;
pub mod format;
pub mod names;
pub mod outages;
pub mod pending;
pub mod stores;
pub mod streams;

pub use entity::Entity;
