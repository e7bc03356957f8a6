//! *What if…* on the page: the menu, a prepared slide, both outcomes, their switch, and the scoreboard.
//! Also *Test this design*.

mod design_test;
mod menu;
mod outcomes;
mod scoreboard;
mod slide;
mod switch;

pub(crate) use design_test::DesignTestDialog;
pub(crate) use menu::WhatIfMenu;
pub(crate) use outcomes::Outcomes;
pub(crate) use scoreboard::Scoreboard;
pub(crate) use slide::PreparedSlide;
pub(crate) use switch::RunSwitch;
