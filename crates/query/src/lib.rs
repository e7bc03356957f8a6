//! Read-only questions about a world, whose answers several parts of the page need.
//!
//! [`Entity`], [`names`] and [`format`](mod@format) are the vocabulary of all crates above this one. It must
//! never know coordinates, colours or the player, and it never changes a world.

pub mod activity;
pub mod app_streams;
pub mod availability;
pub mod bucket;
pub mod busy;
pub mod calls;
pub mod causes;
pub mod diagnosis;
mod entity;
mod entity_id;
pub mod faults;
pub mod fence;
pub mod files;
pub mod flow;
pub mod format;
pub mod holding;
pub mod in_use;
pub mod last_call;
pub mod names;
pub mod notes;
pub mod overlap;
pub mod partition;
pub mod pending;
pub mod promotion;
pub mod retry;
pub mod shown;
pub mod stream_content;
pub mod stream_move;
pub mod told_message;

pub use entity::Entity;
