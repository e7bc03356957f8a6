//! The contents of the panels around the stage: inspector, sequence diagram, lesson, editor and results.

pub mod diagram;
pub mod editing;
pub mod inspect;
pub mod journey;
pub mod lesson_panel;
pub mod results;
pub mod status;
