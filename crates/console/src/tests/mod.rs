//! The console in a whole world: types lines, lets time pass, and reads the output.

mod any_line;
mod backup;
mod balance;
mod fault;
mod forms;
mod heavy;
mod interrupt;
mod invocations;
mod kv;
mod mirrors;
mod natscli;
mod object;
mod quoting;
mod terminal;
mod trace;
mod tutorials;
mod walkthroughs;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{World, scenes};

use super::{CommandState, Output, Session};

/// A user of the console.
struct TestConsole {
    world: World,
    session: Session,
}

impl TestConsole {
    fn new() -> Self {
        let world = World::new(scenes::one_order()).expect("a scene");
        Self { world, session: Session::new("cli") }
    }

    /// Lets time pass, giving the world the inputs of running lines.
    fn waits(&mut self, span: Span) {
        let end = self.world.now() + span;
        loop {
            for input in self.session.poll(&self.world) {
                self.world.try_apply_input(&input).expect("what a line needs");
            }
            if self.world.now() >= end {
                return;
            }
            let next = (self.world.now() + Span::millis(50)).min(end);
            let wakes = self.session.wakes_at(&self.world);
            self.world.run_until(wakes.map_or(next, |at| at.min(next)));
        }
    }

    /// Types a line, waits until it ends or listens, and returns its output.
    fn output_of(&mut self, line: &str) -> Output {
        let Self { world, session } = self;
        for input in session.enter(line, world) {
            world.try_apply_input(&input).expect(line);
        }
        session.run(world, Span::secs(30));
        session.render(session.entries().last().expect(line), world)
    }

    /// Types a line, waits until it ends or listens, and returns its output as text, and its state.
    fn types(&mut self, line: &str) -> (String, CommandState) {
        let output = self.output_of(line);
        let lines: Vec<&str> = output.lines.iter().map(|line| line.text.as_str()).collect();
        (lines.join("\n"), output.state)
    }
}
