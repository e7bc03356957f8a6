//! *What if…* on the page: the menu, the switch between the two runs, and the summary above the results.

mod menu;
mod summary;
mod switch;

pub(crate) use menu::WhatIfMenu;
pub(crate) use summary::WhatIfSummary;
pub(crate) use switch::RunSwitch;
