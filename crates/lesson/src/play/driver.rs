//! Runs scripts off the stage, within a budget, by the rule that playback follows too ([`Drive`]).

use windtunnel_console::{Drive, ScriptKind, Session};
use windtunnel_engine::kernel::{LoggedInput, Machine, Time};
use windtunnel_engine::world::{History, Input, World};

use super::budget::Budget;
use super::playthrough::{Playthrough, PollResult, TestRun};
use super::press::{Press, PressError};
use super::script::{Script, ScriptError};
use crate::format::condition::Context;

/// The running scripts of one run, and its budget. Each call borrows the world, and an [`Observer`].
///
/// Each error says which limit of the budget is exceeded.
#[derive(Debug, Clone)]
pub struct Driver<L = ()> {
    /// The lesson or test; `()` for none.
    pub(crate) lesson: L,
    pub(crate) budget: Budget,
    pub(crate) console: Session,
    presses: Vec<Press>,
    /// The error of the latest press that has failed.
    pub(crate) press_error: Option<PressError>,
    /// Actions that, unlike a press, go on after an error, with the moment from which their conditions count.
    script: Option<(Script, Context)>,
    /// The latest error of `script`.
    pub(crate) script_error: Option<ScriptError>,
    /// The time for which a command of `console` waits, as of the last poll.
    console_wakes_at: Option<Time>,
}

/// A script that has its own console: a lesson or a test.
pub trait LessonScript {
    /// Returns the inputs that are due.
    fn due_inputs(&mut self, world: &World) -> Vec<Input>;
    /// Returns the time at which to poll even if nothing happens before.
    fn wake_time(&self) -> Option<Time>;
    /// Returns the lesson whose conditions a poll evaluates.
    fn playthrough(&self) -> Option<&Playthrough>;
}

/// A world, or the history of one.
pub trait Simulation {
    /// Returns the world at the current moment.
    fn current(&self) -> &World;
    /// Returns the time of the next step, if there is one.
    fn next_step_at(&mut self) -> Option<Time>;
    /// Takes a step. Returns false if there is none.
    fn take_step(&mut self) -> bool;
    /// Lets time pass up to `at`, but not beyond the next step.
    fn wait_until(&mut self, at: Time);
    /// Applies an input. A rejected input only leaves an event.
    fn take_input(&mut self, input: &Input);
}

/// Sees all that a [`Driver`] does to a world. A closure gets the world after each step and input, a `Vec`
/// collects the inputs, and `()` ignores everything.
pub trait Observer {
    /// Gets the world after a step, or after `input`.
    fn observe(&mut self, world: &World, input: Option<LoggedInput<Input>>);
}

impl Driver {
    /// Creates a driver without running scripts.
    pub fn new(budget: Budget) -> Self {
        Self::with_lesson((), budget)
    }
}

impl<L: LessonScript> Driver<L> {
    /// Creates a driver for a lesson or a test, which begins with the first [`Self::poll`].
    pub(crate) fn with_lesson(lesson: L, budget: Budget) -> Self {
        Self {
            lesson,
            budget,
            console: Session::new("cli"),
            presses: Vec::new(),
            press_error: None,
            script: None,
            script_error: None,
            console_wakes_at: None,
        }
    }

    /// Returns the console at which presses type their commands.
    pub const fn console(&self) -> &Session {
        &self.console
    }

    /// Returns whether a press has commands left.
    pub const fn is_pressing(&self) -> bool {
        !self.presses.is_empty()
    }

    /// Starts actions that go on after an error. They begin with the next [`Self::poll`].
    pub(crate) fn start_script(&mut self, script: Script, context: Context) {
        self.script = Some((script, context));
        self.script_error = None;
    }

    /// Returns whether the actions of [`Self::start_script`] have yet to end.
    pub(crate) fn is_running_script(&self) -> bool {
        self.script.as_ref().is_some_and(|(script, _)| !script.is_over())
    }

    /// Starts a press, and applies its first inputs.
    ///
    /// # Errors
    /// The budget is exceeded.
    pub fn press(
        &mut self,
        press: Press,
        world: &mut dyn Simulation,
        observer: &mut dyn Observer,
    ) -> Result<(), String> {
        self.presses.push(press);
        self.drive(world, observer, |run| run.poll_new_press())
    }

    /// Goes on to the next event or wake time, and applies the inputs that are due there. Returns false,
    /// without letting time pass, if neither comes by `until`.
    ///
    /// # Errors
    /// The budget is exceeded.
    pub fn step(
        &mut self,
        until: Time,
        world: &mut dyn Simulation,
        observer: &mut dyn Observer,
    ) -> Result<bool, String> {
        self.drive(world, observer, |run| run.step(until))
    }

    /// Applies the inputs that are due now: at the start, and after a decision in the lesson.
    pub(crate) fn poll(
        &mut self,
        world: &mut dyn Simulation,
        observer: &mut dyn Observer,
    ) -> Result<(), String> {
        self.drive(world, observer, |run| run.poll())
    }

    /// Applies an input that comes from no script.
    ///
    /// # Errors
    /// The budget is exceeded.
    pub fn apply(
        &mut self,
        input: Input,
        world: &mut dyn Simulation,
        observer: &mut dyn Observer,
    ) -> Result<(), String> {
        self.budget.admit(&input)?;
        let before = world.current().sim().trace().len();
        let logged = LoggedInput::now(world.current(), input);
        world.take_input(&logged.input);
        observer.observe(world.current(), Some(logged));
        self.budget.spend(world.current(), before)
    }

    fn drive<T>(
        &mut self,
        world: &mut dyn Simulation,
        observer: &mut dyn Observer,
        action: impl FnOnce(&mut Run<'_, L>) -> T,
    ) -> Result<T, String> {
        let mut run = Run { driver: self, world, observer, overrun: None };
        let result = action(&mut run);
        run.overrun.map_or(Ok(result), Err)
    }

    /// Polls the scripts of one kind, after counting the work of that.
    fn due_inputs(&mut self, kind: ScriptKind, world: &World) -> Result<Vec<Input>, String> {
        match kind {
            ScriptKind::Lesson => {
                if let Some(play) = self.lesson.playthrough() {
                    self.budget.admit_poll(play, world)?;
                }
                Ok(self.lesson.due_inputs(world))
            }
            ScriptKind::Console => {
                self.budget.admit_commands(&self.console, world)?;
                let inputs = self.console.poll(world);
                self.console_wakes_at = self.console.wakes_at(world);
                Ok(inputs)
            }
            ScriptKind::Presses => Ok(self.due_inputs_of_presses(world)),
        }
    }

    fn due_inputs_of_presses(&mut self, world: &World) -> Vec<Input> {
        while let Some((script, context)) = &mut self.script {
            match script.poll(&mut self.console, world, context) {
                Ok(inputs) if inputs.is_empty() => break,
                Ok(inputs) => return inputs,
                Err(error) => self.script_error = Some(error),
            }
        }
        let mut inputs = Vec::new();
        for press in &mut self.presses {
            match press.poll(&mut self.console, world) {
                Ok(due) => inputs = due,
                Err(error) => self.press_error = Some(error),
            }
            if !inputs.is_empty() {
                break;
            }
        }
        self.presses.retain(|press| !press.is_over());
        inputs
    }
}

/// A driver with all that it has borrowed for one call.
struct Run<'a, L> {
    driver: &'a mut Driver<L>,
    world: &'a mut dyn Simulation,
    observer: &'a mut dyn Observer,
    /// The limit that is exceeded, after which no script is polled.
    overrun: Option<String>,
}

impl<L: LessonScript> Run<'_, L> {
    fn try_apply_due(&mut self, kind: ScriptKind) -> Result<bool, String> {
        let inputs = self.driver.due_inputs(kind, self.world.current())?;
        let has_inputs = !inputs.is_empty();
        for input in inputs {
            self.driver.apply(input, self.world, self.observer)?;
        }
        Ok(has_inputs)
    }
}

impl<L: LessonScript> Drive for Run<'_, L> {
    type Step = ();

    fn world(&self) -> &World {
        self.world.current()
    }

    fn next_at(&mut self) -> Option<Time> {
        self.world.next_step_at()
    }

    fn step_world(&mut self) -> Option<()> {
        let before = self.world().sim().trace().len();
        if !self.world.take_step() {
            return None;
        }
        self.observer.observe(self.world.current(), None);
        self.overrun = self.driver.budget.spend(self.world.current(), before).err();
        Some(())
    }

    fn idle_until(&mut self, at: Time) {
        self.world.wait_until(at);
    }

    fn apply_due(&mut self, kind: ScriptKind) -> bool {
        if self.overrun.is_some() {
            return false;
        }
        self.try_apply_due(kind).unwrap_or_else(|why| {
            self.overrun = Some(why);
            false
        })
    }

    fn wakes_at(&self, kind: ScriptKind) -> Option<Time> {
        match kind {
            ScriptKind::Lesson => self.driver.lesson.wake_time(),
            ScriptKind::Console => self.driver.console_wakes_at,
            ScriptKind::Presses => {
                let script = self.driver.script.as_ref();
                let of_script = script.and_then(|(script, context)| script.wakes_at(context));
                self.driver.presses.iter().filter_map(Press::wakes_at).chain(of_script).min()
            }
        }
    }

    fn awaits_condition(&self) -> bool {
        self.driver.presses.iter().any(Press::awaits_condition)
            || self.driver.script.as_ref().is_some_and(|(script, _)| script.awaits_condition())
    }
}

impl LessonScript for () {
    fn due_inputs(&mut self, _: &World) -> Vec<Input> {
        Vec::new()
    }

    fn wake_time(&self) -> Option<Time> {
        None
    }

    fn playthrough(&self) -> Option<&Playthrough> {
        None
    }
}

impl LessonScript for Playthrough {
    fn due_inputs(&mut self, world: &World) -> Vec<Input> {
        match self.poll(world) {
            PollResult::Apply(inputs) => inputs,
            PollResult::Wait(_) => Vec::new(),
        }
    }

    fn wake_time(&self) -> Option<Time> {
        self.wakes_at()
    }

    fn playthrough(&self) -> Option<&Playthrough> {
        Some(self)
    }
}

impl LessonScript for TestRun {
    fn due_inputs(&mut self, world: &World) -> Vec<Input> {
        self.poll(world)
    }

    fn wake_time(&self) -> Option<Time> {
        self.wakes_at()
    }

    fn playthrough(&self) -> Option<&Playthrough> {
        Some(self.play())
    }
}

impl Simulation for World {
    fn current(&self) -> &World {
        self
    }

    fn next_step_at(&mut self) -> Option<Time> {
        self.next_at()
    }

    fn take_step(&mut self) -> bool {
        self.step()
    }

    fn wait_until(&mut self, at: Time) {
        self.idle_until(at);
    }

    fn take_input(&mut self, input: &Input) {
        self.apply_input(input);
    }
}

impl Simulation for History {
    fn current(&self) -> &World {
        self.cursor()
    }

    fn next_step_at(&mut self) -> Option<Time> {
        self.next_at()
    }

    fn take_step(&mut self) -> bool {
        self.forward()
    }

    fn wait_until(&mut self, at: Time) {
        self.idle_until(at);
    }

    fn take_input(&mut self, input: &Input) {
        self.apply_input(input.clone());
    }
}

impl Observer for () {
    fn observe(&mut self, _: &World, _: Option<LoggedInput<Input>>) {}
}

impl Observer for Vec<LoggedInput<Input>> {
    fn observe(&mut self, _: &World, input: Option<LoggedInput<Input>>) {
        self.extend(input);
    }
}

impl<F: FnMut(&World)> Observer for F {
    fn observe(&mut self, world: &World, _: Option<LoggedInput<Input>>) {
        self(world);
    }
}
