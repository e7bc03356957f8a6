//! The contents of the panels around the stage: inspector, sequence diagram, lesson, editor and results.
//!
//! They are plain data, made from the world or the events that the caller passes in. This crate must never
//! know the player, Leptos or the DOM.

pub mod diagram;
pub mod editing;
pub mod explain;
pub mod inspect;
pub mod journey;
pub mod lesson_panel;
pub mod results;
pub mod status;
