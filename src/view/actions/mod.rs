//! The actions that the page offers for the selected thing, and the commands that they stand for.

pub(crate) mod add_app;
pub(crate) mod arguments;
pub(crate) mod buttons;
pub mod cut;
pub(crate) mod fault_levels;
pub mod faults;
pub(crate) mod link_sliders;
pub mod run_until;
pub mod table;
