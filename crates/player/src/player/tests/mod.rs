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
pub(crate) mod programs;
mod random_controls;
mod regions;
mod reload;
mod rest;
mod restore;
mod retries;
mod sandbox;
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

use super::*;
use support::*;

/// Returns the seeds of a sweep: those that an environment variable names as `FIRST..END`, or else `default`.
fn seed_range(variable: &str, default: Range<u64>) -> Range<u64> {
    let Ok(seeds) = std::env::var(variable) else { return default };
    let (first, end) = seeds.split_once("..").unwrap_or_else(|| panic!("{variable} is FIRST..END"));
    first.parse().unwrap()..end.parse().unwrap()
}
