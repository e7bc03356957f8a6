//! *What if…* on the page: the menu, the slide of a comparison with its scoreboard, and the switch of runs.
//! Also *Test this design*.

mod design_test;
mod menu;
mod picture;
mod scoreboard;
mod slide;
mod switch;

pub(crate) use design_test::DesignTestDialog;
pub(crate) use menu::WhatIfMenu;
pub(crate) use slide::{ComparisonSlide, ask_for_action};
pub(crate) use switch::RunSwitch;
