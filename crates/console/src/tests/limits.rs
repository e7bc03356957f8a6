//! A command with a name or subject that is too long fails with an error that names the limit.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_testing::worlds;

use crate::{CommandState, Session};

const TOO_LONG: &str = "at most 4096 bytes";

#[test]
fn a_command_beyond_a_limit_fails() {
    let mut world = World::new(worlds::one_order()).unwrap();
    let mut session = Session::new("cli");
    for (line, limit) in [
        (format!("nats sub {}", "x".repeat(4_097)), TOO_LONG),
        (format!("nats consumer info ORDERS {}", "x".repeat(4_090)), TOO_LONG),
        (format!("nats server mappings '*' '$1.$1' {}", "x".repeat(3_000)), TOO_LONG),
    ] {
        for input in session.enter(&line, &world) {
            world.try_apply_input(&input).unwrap();
        }
        session.run(&mut world, Span::secs(1));
        let output = session.render(session.entries().last().unwrap(), &world);
        assert_eq!(output.state, CommandState::Failed, "{line:.30}");
        let answer = Vec::from_iter(output.lines.iter().map(|line| line.text.as_str())).join("\n");
        assert!(answer.contains(limit), "{limit:?} is not in {answer:.300}");
    }
}
