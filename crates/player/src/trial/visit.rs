//! One visit of a trial run: a world with its console and presses. It needs no player, which would spend most
//! of the time on history and captions.

use windtunnel_console::Session;
use windtunnel_diagnosis::Facts;
use windtunnel_engine::kernel::{EventId, Machine, Span, Work};
use windtunnel_engine::world::World;
use windtunnel_lesson::Press;
use windtunnel_lesson::controls::{ControlState, Controls};

use super::OutOfWork;
use super::plan::Use;

/// The time between two looks at the world. A shorter state would hardly reach a reader's screen.
const LOOK_INTERVAL: Span = Span::millis(100);
/// The work that a poll counts as, for each command and each of its calls: it runs them from the beginning.
const POLL_EVENTS: u64 = 4;

/// A world in which controls are used.
pub(super) struct Visit {
    world: World,
    console: Session,
    facts: Facts,
    presses: Vec<Press>,
    /// The total of the world's meter at which it stops.
    limit: Work,
}

impl Visit {
    pub(super) fn new(world: World, limit: Work) -> Self {
        let console = Session::new("cli");
        Self { world, console, facts: Facts::default(), presses: Vec::new(), limit }
    }

    pub(super) const fn world(&self) -> &World {
        &self.world
    }

    pub(super) const fn console(&self) -> &Session {
        &self.console
    }

    pub(super) const fn facts(&self) -> &Facts {
        &self.facts
    }

    /// Returns whether a press has commands left.
    pub(super) const fn is_pressing(&self) -> bool {
        !self.presses.is_empty()
    }

    /// Uses a control. Returns false if it is hidden, or refuses.
    pub(super) async fn press(&mut self, controls: &Controls, it: &Use) -> Result<bool, OutOfWork> {
        self.count(controls.all.len() as u64).await?;
        if controls.states(&self.world, &it.values).get(it.index) == Some(&ControlState::Hidden) {
            return Ok(false);
        }
        let Ok(press) = controls.press(it.index, &it.values, &self.console, &self.world) else {
            return Ok(false);
        };
        self.presses.push(press);
        self.poll().await?;
        Ok(true)
    }

    /// Lets the time up to the next look pass. Returns whether anything has happened.
    pub(super) async fn advance(&mut self) -> Result<bool, OutOfWork> {
        let end = self.world.now() + LOOK_INTERVAL;
        let position = self.world.position();
        self.poll().await?;
        loop {
            self.count(0).await?;
            let now = self.world.now();
            let wakes = self.presses.iter().filter_map(Press::wakes_at).filter(|at| *at > now);
            let until = wakes.fold(end, Ord::min);
            if self.world.next_at().is_some_and(|next| next <= until) {
                self.step().await?;
                continue;
            }
            self.world.idle_until(until);
            if until == end {
                return Ok(self.world.position() != position);
            }
            self.poll().await?;
        }
    }

    /// Takes a step, and polls if a command or a condition may have waited for it.
    async fn step(&mut self) -> Result<(), OutOfWork> {
        let first = EventId(self.world.sim().trace().len());
        self.world.step();
        self.facts.capture(&self.world);
        let world = &self.world;
        let is_at_client =
            world.sim().trace().since(first).any(|it| world.client(it.place).is_some());
        if is_at_client || self.presses.iter().any(Press::awaits_condition) {
            self.poll().await?;
        }
        Ok(())
    }

    /// Applies the inputs of all commands that are due.
    async fn poll(&mut self) -> Result<(), OutOfWork> {
        loop {
            let commands: usize = self.console.unfinished().map(|(_, calls)| 1 + calls).sum();
            if commands == 0 && self.presses.is_empty() {
                return Ok(());
            }
            self.count(POLL_EVENTS * (commands + self.presses.len()) as u64).await?;
            let mut inputs = self.console.poll(&self.world);
            for press in &mut self.presses {
                if inputs.is_empty() {
                    // An author may want a press to fail. It is over then.
                    inputs = press.poll(&mut self.console, &self.world).unwrap_or_default();
                }
            }
            self.presses.retain(|press| !press.is_over());
            if inputs.is_empty() {
                return Ok(());
            }
            for input in &inputs {
                self.count(0).await?;
                let _ = self.world.try_apply_input(input);
                self.facts.capture(&self.world);
            }
        }
    }

    /// Counts work that records no events, and pauses if the slice is used up.
    async fn count(&self, events: u64) -> Result<(), OutOfWork> {
        let meter = self.world.meter();
        meter.add(Work { events, bytes: 0 });
        meter.pause().await;
        if meter.total().exceeds(self.limit) { Err(OutOfWork) } else { Ok(()) }
    }
}
