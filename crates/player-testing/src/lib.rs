//! What the tests of a player share: opening something, acting as a user, and reading the page. A test
//! imports all of it with `use windtunnel_player_testing::*`. Only tests link this crate.
//!
//! The player's own unit tests include these files as a module, because a crate cannot link a second copy of
//! itself. So paths here begin with `super`, not with `crate`.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "what goes wrong here is to stop the test"
)]

pub mod budget;
mod captions;
mod lessons;
mod opening;
pub mod other_engine;
pub mod programs;
mod user;
pub mod visitor;
mod world;

pub use std::sync::Arc;

pub use windtunnel_captions::Topic;
pub use windtunnel_console::CommandState;
pub use windtunnel_engine::kernel::Span;
pub use windtunnel_engine::world::faults::CRASH;
pub use windtunnel_engine::world::results::Count;
pub use windtunnel_engine::world::{ClusterId, Input, World};
pub use windtunnel_lesson::Lesson;
pub use windtunnel_lesson::limits::Limits;
pub use windtunnel_lesson::saved_run::SavedRun;
pub use windtunnel_model::lesson::{LessonItem, LessonView, NextStep};
pub use windtunnel_model::{Class, LayoutHints, Pace, Rect, Stage, StreamRow};
pub use windtunnel_player::{LessonCommand, LessonStart, Player, PlayerCommand, SessionSource};
pub use windtunnel_query::Entity;
pub use windtunnel_testing::worlds;

pub use captions::*;
pub use lessons::*;
pub use opening::*;
pub use user::*;
pub use world::*;
