//! Runs the commands of a console in a world that has no other scripts.

use windtunnel_engine::kernel::{Machine, Span, Time};
use windtunnel_engine::world::World;

use super::Session;
use crate::drive::{Drive, ScriptKind};

impl Session {
    /// Runs a world, giving it the inputs of the commands, until no command waits any more or the time limit
    /// is reached. For worlds without a player.
    pub fn run(&mut self, world: &mut World, limit: Span) {
        self.run_while(world, limit, Self::is_running, &mut |_| {});
    }

    /// Runs a world while a condition holds, but at most for `limit`. `observe` sees each step and input.
    pub(crate) fn run_while(
        &mut self,
        world: &mut World,
        limit: Span,
        goes_on: fn(&Self, &World) -> bool,
        observe: &mut dyn FnMut(&World),
    ) {
        let end = world.now() + limit;
        let mut run = ConsoleRun { session: self, world, observe };
        run.poll();
        while goes_on(run.session, run.world) {
            if !run.step(end) {
                return run.idle_until(end);
            }
        }
    }
}

struct ConsoleRun<'a> {
    session: &'a mut Session,
    world: &'a mut World,
    observe: &'a mut dyn FnMut(&World),
}

impl Drive for ConsoleRun<'_> {
    type Step = ();

    fn world(&self) -> &World {
        self.world
    }

    fn next_at(&mut self) -> Option<Time> {
        self.world.next_at()
    }

    fn step_world(&mut self) -> Option<()> {
        self.world.step().then(|| (self.observe)(self.world))
    }

    fn idle_until(&mut self, at: Time) {
        self.world.idle_until(at);
    }

    fn apply_due(&mut self, kind: ScriptKind) -> bool {
        if kind != ScriptKind::Console {
            return false;
        }
        let inputs = self.session.poll(self.world);
        for input in &inputs {
            self.world.apply_input(input);
            (self.observe)(self.world);
        }
        !inputs.is_empty()
    }

    fn wakes_at(&self, kind: ScriptKind) -> Option<Time> {
        if kind == ScriptKind::Console { self.session.wakes_at(self.world) } else { None }
    }

    fn awaits_condition(&self) -> bool {
        false
    }
}
