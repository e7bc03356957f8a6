//! The tests of `windtunnel-view` that need a player to reach the moments at which they look.

mod buckets;
mod faults;
mod flows;
mod inspector;
mod lanes;
mod legend;
mod lesson_stages;
mod link_sliders;
mod shapes;
mod stage;

use crate::player::tests::support::*;
