//! Crashes the leader of a replicated stream, waits for the election, and then rewinds time:
//!
//! ```sh
//! cargo run --example failover
//! ```
#![allow(clippy::print_stdout, reason = "examples print")]

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClusterId, History, KEYFRAME_INTERVAL, World};
use windtunnel_testing::worlds;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    // Three servers and a replicated stream ORDERS. A history is a world that can go back in time.
    let mut history = History::new(World::new(worlds::one_order())?, KEYFRAME_INTERVAL);
    let start = history.cursor().position();
    let first = leader(history.cursor()).ok_or("the stream has no leader")?;
    println!("{first} leads, and crashes");

    history.apply_input(CRASH.at(first));
    history.run_until(history.cursor().now() + Span::secs(15));
    println!("15 virtual seconds later: {:?}", leader(history.cursor()));

    history.seek(start);
    println!("back at the start: {:?}", leader(history.cursor()));
    Ok(())
}

/// Returns the name of the server that leads ORDERS in the first cluster.
fn leader(world: &World) -> Option<String> {
    let server = world.stream(ClusterId::FIRST, "ORDERS")?.leader()?;
    Some(world.name(server).to_owned())
}
