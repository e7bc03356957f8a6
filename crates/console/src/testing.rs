//! A console with a world of its own, for the tests of this crate and of those above it.
#![allow(clippy::expect_used, reason = "only tests use it")]

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{Topology, World};

use super::entry::{CommandState, Output};
use super::session::Session;

/// Looks at a world after each of its steps and inputs.
pub trait Observer: Default {
    /// Does nothing by default.
    fn observe(&mut self, _world: &World) {}
}

impl Observer for () {}

/// A user of the console.
#[derive(Clone)]
pub struct TestConsole<O = ()> {
    /// The world in which the lines run.
    pub world: World,
    /// The console of the client `cli`.
    pub session: Session,
    /// Has seen all that happened in the methods of this type.
    pub observer: O,
}

impl<O: Observer> TestConsole<O> {
    /// Creates a console in a new world.
    pub fn with_topology(topology: Topology) -> Self {
        let world = World::new(topology).expect("a valid topology");
        Self { world, session: Session::new("cli"), observer: O::default() }
    }

    /// Enters a line, and lets no time pass.
    pub fn start(&mut self, line: &str) {
        for input in self.session.enter(line, &self.world) {
            self.world.try_apply_input(&input).expect(line);
            self.observer.observe(&self.world);
        }
    }

    /// Enters a line, waits until it ends or listens, and returns its output and its state.
    pub fn enter(&mut self, line: &str) -> (String, CommandState) {
        self.start(line);
        let Self { world, session, observer } = self;
        session
            .run_while(world, Span::secs(30), Session::is_running, &mut |it| observer.observe(it));
        let output = self.last_output();
        (output.text(), output.state)
    }

    /// Lets time pass, and gives the world the inputs of running lines.
    pub fn wait(&mut self, span: Span) {
        let Self { world, session, observer } = self;
        session.run_while(world, span, |_, _| true, &mut |it| observer.observe(it));
    }

    /// Returns the output of the last line so far.
    pub fn last_output(&self) -> Output {
        self.session.render(self.session.entries().last().expect("a line"), &self.world)
    }
}
