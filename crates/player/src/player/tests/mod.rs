//! The tests that give a whole player commands, and need its private parts. Those that need only its public
//! API are in `tests/scenarios/player`, and the tests of a single part are beside that part.

mod actions;
mod author_captions;
mod buckets;
mod follow;
mod growth;
mod harm;
mod latency;
mod long_run;
mod moments;
mod past;
mod programs;
mod random_controls;
mod rest;
mod restore;
mod retries;
mod saved_console;
mod scale;
mod steps;
mod terminal;

use std::ops::Range;

use windtunnel_testing::seeds;

use super::*;
use crate::testing::*;
