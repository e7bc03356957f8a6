//! Runs actions one after the other: those of a lesson, of its setup, of a control, or of an offer.
//!
//! Like a console session, a script sends nothing by itself. The caller polls it for inputs, and decides
//! whether it goes on after an error.

use std::collections::VecDeque;

use windtunnel_console::{self as console, CommandState, LineKind, Output, Session};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Input, World};

use crate::format::condition::{Condition, Context, Query};
use crate::format::controls::{ControlAction, FillBudget};
use crate::format::model::{ActionKind, DEFAULT_TIMEOUT, LessonAction, change_settings};

/// The longest waits of a script. Each counts from the moment at which its wait begins.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Timeouts {
    /// For the end of a command; none for no limit.
    pub(crate) command: Option<Span>,
    /// For a condition.
    pub(crate) condition: Span,
}

impl Timeouts {
    /// The timeouts for the actions of a lesson.
    pub(crate) const LESSON: Self =
        Self { command: Some(DEFAULT_TIMEOUT), condition: DEFAULT_TIMEOUT };
}

/// The reason why an action has failed.
#[derive(Debug, Clone)]
pub(crate) enum ScriptError {
    /// It is impossible in this world, for this reason, and has done nothing.
    Refused(String),
    /// Its command has ended with this output.
    CommandFailed(Box<Output>),
    /// Its command, this line, has not ended in time.
    NoAnswer(String),
    /// Its condition has not come true in time.
    NotMet(Box<Condition>),
    /// The servers have not become ready in time.
    NotReady,
}

/// Something that must happen before the next action begins.
#[derive(Debug, Clone)]
enum Awaited {
    /// The end of the console's entry with this index.
    Command(usize),
    Condition(Box<Condition>),
    /// Servers and consoles have found each other.
    Ready,
}

/// A wait in progress.
#[derive(Debug, Clone)]
struct Wait {
    awaited: Awaited,
    /// The last time at which it may end; none for no limit.
    deadline: Option<Time>,
}

/// Actions in progress.
#[derive(Debug, Clone)]
pub(crate) struct Script {
    /// The actions that have not begun.
    actions: VecDeque<LessonAction>,
    timeouts: Timeouts,
    wait: Option<Wait>,
    /// The console's entry of the last command, if that ended with ` &` and only waits have begun since.
    background: Option<usize>,
    /// The line of the file of the action that began last.
    line: u32,
}

impl Script {
    pub(crate) fn new(actions: Vec<LessonAction>, timeouts: Timeouts) -> Self {
        Self { actions: actions.into(), timeouts, wait: None, background: None, line: 0 }
    }

    /// Returns the line of the file of the action that began last.
    pub(crate) const fn line(&self) -> u32 {
        self.line
    }

    /// Returns whether all actions have ended.
    pub(crate) fn is_over(&self) -> bool {
        self.actions.is_empty() && self.wait.is_none()
    }

    /// Returns whether it waits for something that any event may bring about.
    pub(crate) fn awaits_condition(&self) -> bool {
        self.wait.as_ref().is_some_and(|wait| !matches!(wait.awaited, Awaited::Command(_)))
    }

    /// Returns the time at which the current wait may end or fail even if nothing happens.
    pub(crate) fn wakes_at(&self, context: &Context) -> Option<Time> {
        let changes_at = match &self.wait.as_ref()?.awaited {
            Awaited::Condition(condition) => condition.changes_at(context),
            Awaited::Command(_) | Awaited::Ready => None,
        };
        changes_at.into_iter().chain(self.fails_at()).min()
    }

    /// Returns the time at which the current wait fails.
    pub(crate) fn fails_at(&self) -> Option<Time> {
        Some(self.wait.as_ref()?.deadline? + Span(1))
    }

    /// Makes the next action wait until the servers are ready, instead of for the current command.
    pub(crate) fn await_ready(&mut self, world: &World) {
        self.begin_wait(Awaited::Ready, world);
    }

    /// Begins the next action that is due, and returns its inputs. The caller applies them and polls again,
    /// until there are none. Conditions count from `context`.
    ///
    /// # Errors
    /// An action has failed. The next poll continues with the action after it.
    pub(crate) fn poll(
        &mut self,
        console: &mut Session,
        world: &World,
        context: &Context,
    ) -> Result<Vec<Input>, ScriptError> {
        loop {
            if let Some(wait) = self.wait.take()
                && !wait.is_over(console, world, context)?
            {
                self.wait = Some(wait);
                return Ok(Vec::new());
            }
            let Some(action) = self.actions.pop_front() else { return Ok(Vec::new()) };
            self.line = action.line;
            let inputs = self.begin(action.kind, console, world).map_err(ScriptError::Refused)?;
            if !inputs.is_empty() {
                return Ok(inputs);
            }
        }
    }

    /// Checks that a wait for the effect of a command that ended with ` &` can still be met.
    ///
    /// # Errors
    /// The command just before the wait has failed. A wait for a time does not depend on that command.
    pub(crate) fn check_background_command(
        &self,
        console: &Session,
        world: &World,
    ) -> Result<(), ScriptError> {
        let Some(Wait { awaited: Awaited::Condition(condition), .. }) = &self.wait else {
            return Ok(());
        };
        let Some(entry) = self.background.and_then(|index| console.entries().get(index)) else {
            return Ok(());
        };
        if condition.queries().any(|query| *query == Query::Elapsed) {
            return Ok(());
        }
        let output = console.render(entry, world);
        if output.state == CommandState::Failed {
            return Err(ScriptError::CommandFailed(Box::new(output)));
        }
        Ok(())
    }

    /// Begins an action. Returns its inputs, or why it is impossible.
    fn begin(
        &mut self,
        action: ActionKind,
        console: &mut Session,
        world: &World,
    ) -> Result<Vec<Input>, String> {
        if !matches!(action, ActionKind::Await(_)) {
            self.background = None;
        }
        let input = match action {
            ActionKind::Type { line, is_background } => {
                let line = console::in_real_spelling(&line);
                let submission = console.submit(&line, world).map_err(|why| why.to_string())?;
                if is_background {
                    self.background = submission.entry;
                }
                // A line without inputs has ended already, perhaps with an error.
                if let Some(entry) = submission.entry
                    && (!is_background || submission.inputs.is_empty())
                {
                    self.begin_wait(Awaited::Command(entry), world);
                }
                return Ok(submission.inputs);
            }
            ActionKind::Await(condition) => {
                self.begin_wait(Awaited::Condition(Box::new(condition)), world);
                return Ok(Vec::new());
            }
            ActionKind::Fill(command) => {
                let is_background =
                    matches!(*command, ControlAction::Command { is_background: true, .. });
                for line in command.filled(world, &mut FillBudget::new(world))?.into_iter().rev() {
                    let kind = ActionKind::Type { line, is_background };
                    self.actions.push_front(LessonAction { line: self.line, kind });
                }
                return Ok(Vec::new());
            }
            ActionKind::Change(change) => return change.inputs(world),
            ActionKind::Input(input) => console::with_full_names(&input, world)?,
            ActionKind::ChangeSettings { app, settings } => {
                let client = world.process(&app).and_then(|process| world.client(process));
                let Some(client) = client else { return Err(format!("there is no app {app}")) };
                let Some(program) = client.app() else {
                    return Err(format!("{app} has no settings: it does nothing by itself"));
                };
                let behaviour = change_settings(program.behaviour(), &settings)?;
                Input::SetBehaviour { client: app, behaviour }
            }
        };
        // Only a single input is checked here. Of a line's several inputs, a later one may be valid only
        // after the earlier ones.
        world.check(&input).map_err(|why| why.to_string())?;
        Ok(vec![input])
    }

    fn begin_wait(&mut self, awaited: Awaited, world: &World) {
        let timeout = match awaited {
            Awaited::Command(_) => self.timeouts.command,
            Awaited::Condition(_) | Awaited::Ready => Some(self.timeouts.condition),
        };
        self.wait = Some(Wait { awaited, deadline: timeout.map(|timeout| world.now() + timeout) });
    }
}

impl Wait {
    /// Returns whether the awaited thing has happened, or the error if it never will.
    fn is_over(
        &self,
        console: &Session,
        world: &World,
        context: &Context,
    ) -> Result<bool, ScriptError> {
        let is_late = self.deadline.is_some_and(|deadline| world.now() > deadline);
        match &self.awaited {
            Awaited::Command(index) => {
                let Some(entry) = console.entries().get(*index) else { return Ok(true) };
                let output = console.render(entry, world);
                match output.state {
                    CommandState::Listening | CommandState::Done => Ok(true),
                    CommandState::Failed => Err(ScriptError::CommandFailed(Box::new(output))),
                    _ if is_late => Err(ScriptError::NoAnswer(entry.line.clone())),
                    CommandState::NotYet | CommandState::Running => Ok(false),
                }
            }
            Awaited::Condition(condition) if condition.holds(world, context) => Ok(true),
            Awaited::Condition(condition) if is_late => Err(ScriptError::NotMet(condition.clone())),
            Awaited::Ready if windtunnel_console::are_servers_ready(world) => Ok(true),
            Awaited::Ready if is_late => Err(ScriptError::NotReady),
            Awaited::Condition(_) | Awaited::Ready => Ok(false),
        }
    }
}

/// Returns the error in the output of a command that has failed.
pub(crate) fn error_of(output: &Output) -> &str {
    let error = output.lines.iter().find(|line| line.kind == LineKind::Error);
    error.map_or("The command failed.", |line| line.without_prefix())
}
