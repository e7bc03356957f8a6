//! The player from end to end: commands in, view models out. The tests of its parts are beside those.

mod actions;
mod apps;
mod author_captions;
mod buckets;
mod chart;
mod choices;
mod consumer_lanes;
mod diagnoses;
mod elections;
mod failover;
mod figures;
mod first_world;
mod follow;
mod gateways;
mod growth;
mod harm;
mod improvising;
mod labels;
mod latency;
pub(crate) mod legibility;
mod lessons;
mod long_run;
mod numbers;
mod one_flow;
mod outages;
pub(crate) mod overload;
mod past;
mod picture;
mod plain_figures;
mod playgrounds;
mod playing;
pub(crate) mod presses;
mod programs;
mod random_controls;
mod regions;
mod reload;
mod rest;
mod restore;
mod retries;
mod steps;
pub(crate) mod support;
mod terminal;
mod tokens;
mod tracing;
mod true_counts;
mod true_figures;
mod true_lanes;
mod true_picture;
mod true_status_table;

use std::ops::Range;

use windtunnel_engine::kernel::LoggedInput;
use windtunnel_testing::seeds;

use super::*;
use support::*;
