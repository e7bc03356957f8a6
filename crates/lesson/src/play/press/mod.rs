//! One use of a control: its commands with the values filled in, which run one after the other.
//!
//! Like a console session, a press sends nothing by itself. The caller polls it for inputs.

mod offered;
mod placeholders;

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_console::form::Template;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Growth, Input, World};
use windtunnel_text::capitalized;

use crate::format::condition::{Condition, ConditionTest, Context, EVENTS, Query};
use crate::format::controls::{ControlAction, Controls, FillBudget, Values};
use crate::format::model::{ActionKind, LessonAction};
use crate::play::script::{Script, ScriptError, Timeouts, error_of};
use placeholders::Placeholders;

/// The most commands and waits of one press. Those that need no answer all run at once.
const MAX_ACTIONS: usize = 100;

/// A command may wait as long as its client does. After a long wait for a condition, the rest of the press is
/// dropped.
const TIMEOUTS: Timeouts = Timeouts { command: None, condition: Span::secs(30) };

/// The reason why a press has done nothing, or has failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PressError {
    /// The index of the control at which it is shown; none if the press has no control.
    pub control: Option<usize>,
    /// A sentence, or the error of a command.
    pub why: String,
    /// True if a command has run, and this is its error.
    pub is_answer: bool,
    /// The client whose error `why` is; none if `why` is a sentence.
    pub client: Option<String>,
}

impl PressError {
    fn new(control: Option<usize>, why: &str) -> Self {
        let end = if why.ends_with(['.', '?']) { "" } else { "." };
        Self { control, why: capitalized(why) + end, is_answer: false, client: None }
    }
}

/// A use of a control that is in progress, with the actions that remain.
#[derive(Debug, Clone)]
pub struct Press {
    control: Option<usize>,
    /// The words that stood on the control; `None` if it has no control.
    label: Option<String>,
    /// The user's change, in a few words; `None` if it has no control.
    change: Option<String>,
    /// The apps that run its commands.
    apps: BTreeSet<String>,
    script: Script,
    /// The inputs to apply after the script.
    final_inputs: Vec<Input>,
    /// The moment of the press, from which conditions count.
    context: Context,
}

impl Controls {
    /// Prepares a use of the control with this index. `values` has what the user has entered; other controls
    /// have the value that they show.
    ///
    /// # Errors
    /// A value is wrong, or the first command is impossible in this world. Nothing has changed then.
    pub fn press(
        &self,
        index: usize,
        values: &Values,
        console: &Session,
        world: &World,
    ) -> Result<Press, PressError> {
        let control = self
            .all
            .get(index)
            .ok_or_else(|| PressError::new(Some(index), "there is no such control"))?;
        let context = Context::now(world);
        let actions = control.next_actions(world, &context);
        let placeholders =
            Placeholders { controls: self, index, control, values, world, context: &context };
        let mut budget = FillBudget::new(world);
        let mut filled = Vec::new();
        for action in actions {
            filled.extend(placeholders.fill(action, &mut budget)?);
            if filled.len() > MAX_ACTIONS {
                return Err(PressError::new(
                    Some(index),
                    &format!("a control can run at most {MAX_ACTIONS} commands"),
                ));
            }
        }
        let script = Script::new(filled, TIMEOUTS);
        let change = Some(placeholders.describe_change());
        let apps = apps_of(actions, console).map(str::to_owned).collect();
        let label = Some(control.label_in(&control.state(world, &context)).to_owned());
        let press = Press {
            control: Some(index),
            label,
            change,
            apps,
            script,
            final_inputs: Vec::new(),
            context,
        };
        // The first command is tried on copies, because the console would keep its error.
        let trial = press.clone().poll(&mut console.clone(), world);
        trial.map_err(|refusal| PressError { is_answer: false, ..refusal })?;
        Ok(press)
    }
}

/// Returns the apps that run the commands among these actions.
fn apps_of<'a>(
    actions: &'a [ControlAction],
    console: &'a Session,
) -> impl Iterator<Item = &'a str> {
    actions.iter().filter_map(|action| action.template()?.app(console.client()))
}

impl Press {
    /// Creates a press without a control. It runs these lines, and then applies `final_inputs`.
    pub fn from_lines(lines: Vec<String>, final_inputs: Vec<Input>, world: &World) -> Self {
        let typed = |line| ActionKind::Type { line, is_background: false };
        let actions = (1..).zip(lines).map(|(line, text)| LessonAction { line, kind: typed(text) });
        Self { final_inputs, ..Self::from_actions(actions.collect(), world) }
    }

    /// Creates a press without a control that carries out actions, such as the solution of a task.
    pub fn from_actions(actions: Vec<LessonAction>, world: &World) -> Self {
        let script = Script::new(actions, TIMEOUTS);
        Self {
            control: None,
            label: None,
            change: None,
            apps: BTreeSet::new(),
            script,
            final_inputs: Vec::new(),
            context: Context::now(world),
        }
    }

    /// Starts the next command if it is due, and returns its inputs. The caller applies them and polls again,
    /// until there are none.
    ///
    /// # Errors
    /// The error of a command. The press is over then.
    pub fn poll(&mut self, console: &mut Session, world: &World) -> Result<Vec<Input>, PressError> {
        self.next_inputs(console, world).map_err(|error| {
            self.script = Script::new(Vec::new(), TIMEOUTS);
            self.final_inputs.clear();
            // Only the failure of the latest press is attributed to its client, so its command is the last.
            let has_run = matches!(error, ScriptError::CommandFailed(_));
            let entry = if has_run { console.entries().last() } else { None };
            self.explain(error, entry.map(|entry| entry.client.to_string()))
        })
    }

    fn next_inputs(
        &mut self,
        console: &mut Session,
        world: &World,
    ) -> Result<Vec<Input>, ScriptError> {
        let inputs = self.script.poll(console, world, &self.context)?;
        // Servers restart when a region is added, so the next command has to wait for them.
        if inputs.iter().any(|it| matches!(it, Input::Grow(Growth::AddRegion { .. }))) {
            self.script.await_ready(world);
        }
        self.script.check_background_command(console, world)?;
        if !inputs.is_empty() || !self.script.is_over() {
            return Ok(inputs);
        }
        // Only the first input is checked: the others may be valid only after it.
        if let Some(first) = self.final_inputs.first() {
            world.check(first).map_err(|why| ScriptError::Refused(why.to_string()))?;
        }
        Ok(std::mem::take(&mut self.final_inputs))
    }

    fn explain(&self, error: ScriptError, client: Option<String>) -> PressError {
        let late = |what: &str| format!("This did not happen in time: {what}");
        let why = match error {
            ScriptError::Refused(why) => PressError::new(self.control, &why).why,
            ScriptError::CommandFailed(output) => error_of(&output).to_owned(),
            ScriptError::NoAnswer(line) => late(&line),
            ScriptError::NotMet(condition) => not_met(&condition),
            ScriptError::NotReady => late("the servers are ready"),
        };
        PressError { control: self.control, why, is_answer: true, client }
    }

    /// Returns the words that stood on its control; `None` if it has no control.
    pub fn label(&self) -> Option<&str> {
        self.label.as_deref()
    }

    /// Returns what the user has changed, in a few words such as "2 s"; `None` if it has no control.
    pub fn change(&self) -> Option<&str> {
        self.change.as_deref()
    }

    /// Returns whether a use of the control with this index would spoil this press, or be spoilt by it: it is
    /// the same control, or its commands use the same app. Plain publishes may always overlap.
    pub fn conflicts_with(
        &self,
        controls: &Controls,
        index: usize,
        console: &Session,
        world: &World,
    ) -> bool {
        let Some(control) = controls.all.get(index) else { return false };
        let actions = control.next_actions(world, &self.context);
        if actions.iter().all(|action| action.template().is_some_and(Template::is_publish)) {
            return false;
        }
        self.control == Some(index) || apps_of(actions, console).any(|app| self.apps.contains(app))
    }

    /// Returns whether all its actions have ended.
    pub fn is_over(&self) -> bool {
        self.script.is_over() && self.final_inputs.is_empty()
    }

    /// Returns the time at which it must be polled even if nothing happens until then.
    pub fn wakes_at(&self) -> Option<Time> {
        self.script.wakes_at(&self.context)
    }

    /// Returns whether it waits for a condition, which any event may make true.
    pub fn awaits_condition(&self) -> bool {
        self.script.awaits_condition()
    }
}

/// Says that a wait was in vain, in words for a learner, who does not know the syntax of conditions.
fn not_met(condition: &Condition) -> String {
    let event = match condition.tests.as_slice() {
        [ConditionTest { negated: false, left: Query::Event { kind, words }, right: None }]
            if !condition.negated && words.is_empty() =>
        {
            EVENTS.iter().find(|event| event.name == *kind)
        }
        _ => None,
    };
    let limit = TIMEOUTS.condition;
    match event.map(|event| event.help) {
        Some(meaning) => format!("This did not happen within {limit}: {meaning}."),
        None => format!("This control timed out after {limit}."),
    }
}
