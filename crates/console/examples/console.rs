//! Runs lines of the `nats` command line against a simulated cluster:
//!
//! ```sh
//! cargo run --example console -- "nats pub orders.new hi" "nats stream ls"
//! ```
#![allow(clippy::print_stdout, reason = "examples print")]

use windtunnel_console::Session;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_testing::worlds;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    // Three servers, a replicated stream ORDERS, and a client named "cli".
    let mut world = World::new(worlds::one_order())?;
    let mut session = Session::new("cli");
    for line in std::env::args().skip(1) {
        println!("$ {line}");
        // A line becomes inputs to the world, and virtual time passes until it has finished.
        for input in session.enter(&line, &world) {
            world.try_apply_input(&input)?;
        }
        session.run(&mut world, Span::secs(60));
        if let Some(entry) = session.entries().last() {
            for line in session.render(entry, &world).lines {
                println!("{}", line.text);
            }
        }
    }
    Ok(())
}
