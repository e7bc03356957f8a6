//! One visit of a trial run: a world in which a driver runs presses. It needs no player, which would spend
//! most of the time on history and captions.

use windtunnel_console::Session;
use windtunnel_diagnosis::Facts;
use windtunnel_engine::kernel::{Machine, Span, Work};
use windtunnel_engine::world::World;
use windtunnel_lesson::controls::{ControlState, Controls};
use windtunnel_lesson::{Budget, Driver};

use super::OutOfWork;
use super::plan::Use;

/// The time between two looks at the world. A shorter state would hardly reach a reader's screen.
const LOOK_INTERVAL: Span = Span::millis(100);

/// A world in which controls are used.
pub(super) struct Visit {
    world: World,
    driver: Driver,
    facts: Facts,
}

impl Visit {
    /// Begins a visit that stops when the world's meter passes `limit`.
    pub(super) fn new(world: World, limit: Work) -> Self {
        Self { world, driver: Driver::new(Budget::until_meter(limit)), facts: Facts::default() }
    }

    pub(super) const fn world(&self) -> &World {
        &self.world
    }

    pub(super) const fn console(&self) -> &Session {
        self.driver.console()
    }

    pub(super) const fn facts(&self) -> &Facts {
        &self.facts
    }

    /// Returns whether a press has commands left.
    pub(super) const fn is_pressing(&self) -> bool {
        self.driver.is_pressing()
    }

    /// Uses a control. Returns false if it is hidden, or refuses.
    pub(super) async fn press(&mut self, controls: &Controls, it: &Use) -> Result<bool, OutOfWork> {
        let Self { world, driver, facts } = self;
        // Finding the states of the controls records no events.
        world.meter().add(Work { events: controls.all.len() as u64, bytes: 0 });
        world.meter().pause().await;
        if controls.states(world, &it.values).get(it.index) == Some(&ControlState::Hidden) {
            return Ok(false);
        }
        let Ok(press) = controls.press(it.index, &it.values, driver.console(), world) else {
            return Ok(false);
        };
        driver.press(press, world, &mut |it: &World| facts.capture(it)).or(Err(OutOfWork))?;
        Ok(true)
    }

    /// Lets the time up to the next look pass. Returns whether anything has happened.
    pub(super) async fn advance(&mut self) -> Result<bool, OutOfWork> {
        let Self { world, driver, facts } = self;
        let end = world.now() + LOOK_INTERVAL;
        let position = world.position();
        loop {
            world.meter().pause().await;
            if !driver.step(end, world, &mut |it: &World| facts.capture(it)).or(Err(OutOfWork))? {
                world.idle_until(end);
                return Ok(world.position() != position);
            }
        }
    }
}
