//! The panels around the stage: console, sequence diagram, wire view.

pub(crate) mod code;
pub(crate) mod console;
pub(crate) mod diagram;
pub(crate) mod legend;
pub(crate) mod wire;
