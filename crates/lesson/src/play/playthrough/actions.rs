//! Carries out a lesson's actions with a script, and records those that fail.

use windtunnel_console::{self as console, Parsed};
use windtunnel_engine::world::{Input, World};

use crate::format::error::Diagnostic;
use crate::format::model::{ActionKind, DEFAULT_TIMEOUT, Goal, ItemId, LessonAction, Part};
use crate::play::script::{Script, ScriptError, Timeouts, error_of};
use crate::saved_run::place::Decision;

use super::{LessonEvent, Playthrough};

/// The actions of an item, in progress.
#[derive(Debug, Clone)]
pub(super) struct ActionQueue {
    at: ItemId,
    pub(super) script: Script,
}

impl ActionQueue {
    pub(super) fn new(at: ItemId, actions: Vec<LessonAction>) -> Self {
        Self { at, script: Script::new(actions, Timeouts::LESSON) }
    }
}

impl Playthrough {
    /// Continues the actions in progress, and returns the inputs to apply now. The list is empty if the
    /// actions wait for the engine. Returns `None` if no action is left.
    pub(super) fn poll_actions(&mut self, world: &World) -> Option<Vec<Input>> {
        // A line that the lesson did not wait for may still be running.
        let inputs = self.session.poll(world);
        if !inputs.is_empty() {
            return Some(inputs);
        }
        while self.work.as_ref().is_some_and(|work| !work.script.is_over()) {
            let context = self.context(world);
            let ActionQueue { at, script } = self.work.as_mut()?;
            let what = match script.poll(&mut self.session, world, &context) {
                Ok(inputs) if inputs.is_empty() && script.is_over() => break,
                Ok(inputs) => return Some(inputs),
                // A lesson may show an error on purpose.
                Err(ScriptError::CommandFailed(output)) => {
                    self.command_errors.push(Diagnostic::new(script.line(), error_of(&output)));
                    continue;
                }
                // A lesson does not wait for the servers.
                Err(ScriptError::NotReady) => continue,
                Err(ScriptError::Refused(why)) => why,
                Err(ScriptError::NoAnswer(line)) => {
                    format!("{line:?} gets no answer within {DEFAULT_TIMEOUT}")
                }
                Err(ScriptError::NotMet(condition)) => {
                    let values = condition.describe_values(world, &context);
                    format!("{:?} never becomes true: {values}", condition.text)
                }
            };
            let failure = LessonEvent::Failed { item: at.item, line: script.line(), what };
            self.record(world, failure);
        }
        None
    }

    /// Returns whether all actions of this item are done.
    pub(super) fn are_actions_done(&self, at: ItemId) -> bool {
        self.work.as_ref().is_some_and(|work| work.at == at && work.script.is_over())
    }

    /// Returns whether the author's actions for the open goal have been started.
    pub fn is_solving_goal(&self) -> bool {
        let at = self.place();
        self.goal().is_some() && self.work.as_ref().is_some_and(|work| work.at == at)
    }

    /// Returns the goal that comes next, if any.
    pub fn goal(&self) -> Option<&Goal> {
        match &self.lesson.item(self.place())?.part {
            Part::Goal(goal) => Some(goal),
            _ => None,
        }
    }

    /// Returns the client at whose console a goal is reached, if its author reaches it by typing.
    pub fn console_client_of_goal(&self) -> Option<String> {
        if !self.viewed.is_empty() {
            return None;
        }
        let mut typed = self.goal()?.actions.iter().filter_map(|action| match &action.kind {
            ActionKind::Type { line, .. } => console::parse(line).ok(),
            _ => None,
        });
        match typed.next()? {
            Parsed::Run(line) => line.client.or_else(|| Some(self.session.client().to_owned())),
            _ => None,
        }
    }

    /// Starts other actions than the lesson's; [`Self::poll_actions`] returns their inputs.
    pub(super) fn start_actions(&mut self, actions: &[LessonAction]) {
        self.work = Some(ActionQueue::new(self.place(), actions.to_vec()));
    }

    /// Starts the author's actions for the open goal. Returns false if no goal is open, the actions have
    /// started already, or the reader is not at the end of the log.
    pub fn solve_goal(&mut self, world: &World) -> bool {
        let at = self.place();
        let Some(goal) = self.goal() else { return false };
        if self.is_solving_goal() || self.seen < self.log.len() {
            return false;
        }
        self.work = Some(ActionQueue::new(at, goal.actions.clone()));
        self.set_decision(Some(Decision::now(world)));
        self.last_poll = None;
        true
    }

    /// Marks the open goal as reached by the learner's look at something.
    pub fn pass_by_looking(&mut self, world: &World) {
        self.set_decision(Some(Decision { has_looked: true, ..Decision::now(world) }));
        self.pass(world, self.place());
        self.last_poll = None;
    }
}
