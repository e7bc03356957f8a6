//! The panels around the stage: playback bar, caption, console, sequence diagram, wire view.

pub(crate) mod branches;
pub(crate) mod caption;
pub(crate) mod code;
pub(crate) mod console;
pub(crate) mod diagram;
pub(crate) mod legend;
pub(crate) mod marks;
pub(crate) mod playback_bar;
pub(crate) mod wire;
