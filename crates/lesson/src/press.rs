//! One use of a control: its commands with the values filled in, which run one after the other.
//!
//! Like a console session, a press sends nothing by itself. The caller polls it for inputs.

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_console::form::Template;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{Growth, Input, World};
use windtunnel_text::capitalized;

use crate::condition::{Condition, ConditionTest, Context, EVENTS, Query};
use crate::controls::{
    Argument, Control, ControlAction, ControlKind, ControlState, Controls, Values, repetitions,
};
use crate::model::{ActionKind, LessonAction};
use crate::script::{Script, ScriptError, Timeouts, error_of};

/// The most characters of a value.
const MAX_VALUE_CHARS: usize = 255;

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
        let mut filled = Vec::new();
        for action in actions {
            filled.extend(placeholders.fill(action)?);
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
        let press =
            Press { control: Some(index), change, apps, script, final_inputs: Vec::new(), context };
        // The first command is tried on copies, because the console would keep its error.
        let trial = press.clone().poll(&mut console.clone(), world);
        trial.map_err(|refusal| PressError { is_answer: false, ..refusal })?;
        Ok(press)
    }

    /// Returns the first inputs of every command that the controls can run in a world.
    pub(crate) fn offered_inputs(&self, world: &World) -> Vec<Input> {
        self.first_inputs(&(0..self.all.len()).collect(), world)
    }

    /// Returns the first inputs of every command that the controls of a figure can run in a world.
    pub fn main_inputs(&self, world: &World) -> Vec<Input> {
        self.first_inputs(&self.in_figure(), world)
    }

    fn first_inputs(&self, indices: &BTreeSet<usize>, world: &World) -> Vec<Input> {
        // A slider that only holds a value may choose the app or the link that a command changes.
        let mut choices = vec![Values::new()];
        for control in self.all.iter().filter(|control| control.query.is_none()) {
            if let ControlKind::Slider(steps) = &control.kind
                && !steps.has_quantities()
            {
                let values =
                    steps.all().iter().map(|step| (control.name.clone(), step.value.clone()));
                choices.extend(values.map(|entry| Values::from([entry])));
            }
        }
        let context = &Context::now(world);
        let mut lines = BTreeSet::new();
        for values in choices.iter().take(MAX_ACTIONS) {
            for &index in indices {
                let control = &self.all[index];
                let placeholders =
                    Placeholders { controls: self, index, control, values, world, context };
                for action in control.all_actions().flat_map(|it| placeholders.fill(it)).flatten() {
                    match action.kind {
                        ActionKind::Type { line, .. } => _ = lines.insert(line),
                        ActionKind::Fill(later) => {
                            lines.extend(later.filled(world).into_iter().flatten())
                        }
                        _ => {}
                    }
                }
            }
        }
        let submissions = lines.iter().flat_map(|line| Session::new("cli").submit(line, world));
        submissions.flat_map(|submission| submission.inputs).collect()
    }
}

/// Returns the apps that run the commands among these actions.
fn apps_of<'a>(
    actions: &'a [ControlAction],
    console: &'a Session,
) -> impl Iterator<Item = &'a str> {
    actions.iter().filter_map(|action| action.template()?.app(console.client()))
}

/// The context from which the arguments of a press get their values.
struct Placeholders<'a> {
    controls: &'a Controls,
    index: usize,
    control: &'a Control,
    values: &'a Values,
    world: &'a World,
    context: &'a Context,
}

impl Placeholders<'_> {
    /// Returns the new value of the pressed control, or the words on it if it has no value.
    fn describe_change(&self) -> String {
        let Control { kind, name, label, .. } = self.control;
        let value = match kind {
            ControlKind::Slider(steps) => steps.label(&self.value(name)),
            ControlKind::Field => self.value(name),
            ControlKind::Switch(switch) => {
                return match (&switch.label_when_on, switch.is_on(self.world, self.context)) {
                    (Some(other_label), true) => other_label.clone(),
                    (Some(_), false) => label.clone(),
                    (None, true) => format!("{label}: off"),
                    (None, false) => format!("{label}: on"),
                };
            }
            _ => return label.clone(),
        };
        // A value alone would not say which control it belongs to.
        let setters = self.controls.all.iter().filter(|it| it.sets_value());
        if setters.count() > 1 { format!("{label}: {value}") } else { value }
    }

    /// Returns the actions that result from one with placeholders.
    fn fill(&self, action: &ControlAction) -> Result<Vec<LessonAction>, PressError> {
        let located = |kind| LessonAction { line: self.control.line, kind };
        let (template, arguments, is_background) = match action {
            ControlAction::Until(condition) => {
                return Ok(vec![located(ActionKind::Await(condition.clone()))]);
            }
            ControlAction::Command { template, arguments, is_background, only_for, .. } => {
                if !only_for.is_empty() && !only_for.contains(&self.value(&self.control.name)) {
                    return Ok(Vec::new());
                }
                (template, arguments, *is_background)
            }
        };
        if arguments.iter().any(Argument::awaits_reply) {
            return Ok(vec![located(ActionKind::Fill(Box::new(self.fill_values(action)?)))]);
        }
        let texts: Vec<Vec<String>> =
            arguments.iter().map(|argument| self.texts(argument)).collect::<Result<_, _>>()?;
        let command = |values: Vec<String>| {
            let line = template.fill(&values).map_err(|bad| {
                let names = arguments.get(bad.placeholder).map(Argument::names).unwrap_or_default();
                PressError::new(Some(self.control_index(names.first().copied())), &bad.why)
            })?;
            Ok(located(ActionKind::Type { line, is_background }))
        };
        repetitions(&texts).map(command).collect()
    }

    /// Returns a command with the values of controls filled in. Its queries are answered when it is due.
    fn fill_values(&self, action: &ControlAction) -> Result<ControlAction, PressError> {
        let mut action = action.clone();
        if let ControlAction::Command { arguments, .. } = &mut action {
            for argument in arguments.iter_mut().filter(|it| !it.names().is_empty()) {
                *argument = Argument::Filled(self.texts(argument)?.concat());
            }
        }
        Ok(action)
    }

    /// Returns the texts of an argument; at least one.
    fn texts(&self, argument: &Argument) -> Result<Vec<String>, PressError> {
        for name in argument.names() {
            let value = self.value(name);
            if value.chars().count() > MAX_VALUE_CHARS || value.contains(char::is_control) {
                let why = format!("enter one line of at most {MAX_VALUE_CHARS} characters");
                return Err(PressError::new(Some(self.control_index(Some(name))), &why));
            }
        }
        let texts = argument.texts(self.world, |name| self.value(name));
        if texts.is_empty() {
            let default_reason = "there is nothing that this control can act on at the moment";
            return Err(PressError::new(
                Some(self.index),
                self.control.otherwise.as_deref().unwrap_or(default_reason),
            ));
        }
        Ok(texts)
    }

    /// Returns the value of the control with this name.
    fn value(&self, name: &str) -> String {
        if let Some(entered) = self.values.get(name) {
            return entered.clone();
        }
        let Some(control) = self.controls.all.get(self.control_index(Some(name))) else {
            return String::new();
        };
        match control.state(self.world, self.context) {
            // A setting without a limit has no value, and only the slider knows how commands write that.
            ControlState::Value(value) => match &control.kind {
                ControlKind::Slider(steps) if value.is_empty() => {
                    let step = steps.position(&value).and_then(|at| steps.all().get(at));
                    step.map_or(value, |step| step.value.clone())
                }
                _ => value,
            },
            ControlState::Hidden | ControlState::Local | ControlState::Switch(_) => {
                control.start.clone()
            }
        }
    }

    /// Returns the index of the control with this name, or else of the pressed control.
    fn control_index(&self, name: Option<&str>) -> usize {
        name.and_then(|name| self.controls.named(name)).unwrap_or(self.index)
    }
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
        let changes_at = self.script.wakes_at(&self.context);
        changes_at.into_iter().chain(self.script.fails_at()).min()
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
