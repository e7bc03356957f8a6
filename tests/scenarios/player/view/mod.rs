//! The tests of the stage, shapes, panels and menus that need a player. They go from hop to hop, watch
//! messages travel in screen time, change branches, or give a command whose state the player keeps: a folded
//! lane, a switched view, the log of inputs. A test that needs only a world belongs in the crate that it
//! tests.

mod buckets;
mod inspector;
mod lanes;
mod link_sliders;
mod shapes;
mod stage;

use windtunnel_player_testing::*;
