//! Reads and changes a world without a player, and names the parts that most worlds have.

use windtunnel_console::Session;
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::kernel::Rng;
use windtunnel_what_if::{Change, Value, kinds};

use super::*;

/// The first region of a world.
pub const US: ClusterId = ClusterId(0);
/// The second region of a world.
pub const EU: ClusterId = ClusterId(1);
/// The third region of a world.
pub const AP: ClusterId = ClusterId(2);

/// The line that adds the stream ORDERS, with three replicas.
pub const ADD_ORDERS: &str = "nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults";

/// In *Replicas*, these lines make n3 the leader although it lacks two acknowledged orders.
pub const LOST_ORDERS: &str = "fault partition n3 n1,n2 --silent
sleep 10
checkout> nats pub -J orders.new 'order 3'
checkout> nats pub -J orders.new 'order 4'
fault crash n1 --lose-disk
sleep 3
fault crash n2
sleep 3
fault heal n3 n1
fault heal n3 n2
sleep 2
fault restart n1
sleep 5
fault heal all
sleep 15";

/// Returns a what-if that applies to every run with a stream in us-east.
pub fn sync_always() -> Change {
    kinds::SYNC_INTERVAL.change("us-east", Value::Number(0))
}

/// Returns the stream with this name in a region.
pub fn stream_in(cluster: ClusterId, name: &str) -> Entity {
    Entity::Stream { cluster, name: name.into() }
}

/// Returns the messages of a stream's best replica.
pub fn store_of<'a>(world: &'a World, cluster: ClusterId, name: &str) -> &'a MessageStore {
    world.stream(cluster, name).expect(name).best().unwrap().stream.store()
}

/// Returns the fault that kills the leader of ORDERS.
pub fn leader_crash(world: &World) -> Input {
    CRASH.at(world.name(world.stream(US, "ORDERS").unwrap().leader().unwrap()))
}

/// Types lines, and lets a second pass after each.
pub fn type_lines(world: &mut World, lines: &[&str]) {
    for line in lines {
        // Only the terminal knows this program.
        if let Some(seconds) = line.strip_prefix("sleep ") {
            pass(world, seconds.parse().unwrap());
            continue;
        }
        let mut session = Session::new("cli");
        for input in session.enter(line, world) {
            world.try_apply_input(&input).expect(line);
        }
        session.run(world, Span::secs(20));
        let output = session.render(session.entries().last().unwrap(), world);
        assert_ne!(output.state, CommandState::Failed, "{line}: {output:?}");
        pass(world, 1);
    }
}

/// Lets this much virtual time pass.
pub fn pass(world: &mut World, seconds: u64) {
    world.run_until(world.now() + Span::secs(seconds));
}

/// Returns a line with a random alternative in place of each pair of brackets.
pub fn choose_alternatives(pattern: &str, rng: &mut Rng) -> String {
    let mut line = pattern.to_owned();
    while let Some(close) = line.find('>') {
        let open = line[..close].rfind('<').unwrap();
        let alternatives: Vec<&str> = line[open + 1..close].split('|').collect();
        let chosen = alternatives[rng.below(alternatives.len() as u64) as usize].to_owned();
        line.replace_range(open..=close, &chosen);
    }
    line
}
