//! A lesson being played.
//!
//! It keeps a log of entries, which record what happened in the lesson, each with its position in history.
//! The text to show at any moment follows from the log and the position, so it goes back when history does.
//! Inputs are given only once: the lesson continues only at the end of its branch ([`Playthrough::poll`]).
//!
//! The log belongs to one branch of history. If the learner goes back and reaches a goal in another way, the
//! new branch becomes the lesson's ([`Playthrough::forget_after`]); if they try something outside the lesson,
//! the caller keeps that on a separate branch.

mod actions;
mod judgement;
mod miss;
mod reader;
mod test_run;

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_console::Session;
use windtunnel_engine::kernel::{EventId, EventKind, Span, Time};
use windtunnel_engine::world::{Input, StreamView, World};

use crate::format::condition::{Condition, ConditionValue, Context, ViewedItem};
use crate::format::error::Diagnostic;
use crate::format::model::{ItemId, Lesson, Part, Prediction, Until};
use crate::saved_run::place::Decision;

use actions::ActionQueue;
pub use judgement::Judgement;
pub use miss::MissReason;
pub use reader::{EngineAnswer, ItemState, PredictionState};
pub use test_run::TestRun;

/// The longest time that the lesson waits, after a task is done, for its effects to reach all replicas.
const MAX_REPLICATION_WAIT: Span = Span::secs(1);

/// An entry in a lesson's log.
#[derive(Debug, Clone)]
pub struct PlayedEntry {
    /// The position of history.
    pub position: u64,
    /// The virtual time.
    pub at: Time,
    /// The world as it was.
    pub world: World,
    /// What happened in the lesson at that position.
    pub event: LessonEvent,
    /// The decision that ended the wait after it, if any.
    decision: Option<Decision>,
}

/// The kinds of events in a lesson.
#[derive(Debug, Clone, PartialEq)]
pub enum LessonEvent {
    /// A step began.
    Entered(usize),
    /// An item of the step is over: it was read, carried out, fulfilled or reached.
    Passed(usize),
    /// The engine answered a prediction.
    Answered(usize, ConditionValue),
    /// Something differs from the lesson's text.
    Failed {
        /// The index of the item in its step.
        item: usize,
        /// The line of the file.
        line: u32,
        /// The difference, in words for the author.
        what: String,
    },
}

/// The next thing a lesson needs.
#[derive(Debug, Clone, PartialEq)]
pub enum PollResult {
    /// The caller must give these inputs to the world now, in order, then poll again.
    Apply(Vec<Input>),
    /// There is nothing to apply until time passes or the learner acts.
    Wait(WaitReason),
}

/// The reason why a lesson waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WaitReason {
    /// The engine: time has to pass.
    Engine,
    /// The learner must choose a prediction: this item of the step.
    Choice(usize),
    /// The learner must do a task: this item of the step.
    Goal(usize),
    /// The learner must go on to the next step.
    Next,
    /// The lesson is over.
    End,
    /// A condition was not met in time; the lesson continues only from an earlier step.
    Stuck,
}

/// A lesson being played.
#[derive(Debug, Clone)]
pub struct Playthrough {
    lesson: Arc<Lesson>,
    session: Session,
    log: Vec<PlayedEntry>,
    /// The number of entries of the log that the reader has passed. The reader is the person who takes the
    /// lesson.
    seen: usize,
    /// The position of history that `seen` was last set for.
    followed: u64,
    /// The highest number of entries ever shown to the reader; text that was shown stays.
    shown: usize,
    /// The reader's choice for each prediction, by step and item; `None` if they declined to choose.
    chosen: BTreeMap<ItemId, Option<usize>>,
    /// The actions in progress.
    work: Option<ActionQueue>,
    /// The time when the lesson began to wait for the current item.
    waits_since: Option<Time>,
    /// The length of the trace at the last poll, and the reason for waiting then.
    last_poll: Option<(u64, WaitReason)>,
    /// The time of the next poll, even if nothing happens before.
    wakes: Option<Time>,
    /// The things the learner has looked at since the current item appeared.
    viewed: Vec<ViewedItem>,
    /// The moment of the learner's last action in the open task.
    attempt: Option<Context>,
    /// The time until which the lesson waits for the replicas after a task; none once they have caught up.
    replicates_until: Option<Time>,
    /// The errors with which its commands have ended. They may be intended.
    command_errors: Vec<Diagnostic>,
    /// The moment from which conditions count, in the copy that carries out the test of a design.
    test_context: Option<Context>,
}

impl Playthrough {
    /// Starts a lesson in its initial world.
    pub fn new(lesson: Arc<Lesson>, world: &World) -> Self {
        let mut play = Self {
            lesson,
            session: Session::new("cli"),
            log: Vec::new(),
            seen: 0,
            followed: world.position(),
            shown: 0,
            chosen: BTreeMap::new(),
            work: None,
            waits_since: None,
            last_poll: None,
            wakes: None,
            viewed: Vec::new(),
            attempt: None,
            replicates_until: None,
            command_errors: Vec::new(),
            test_context: None,
        };
        play.record(world, LessonEvent::Entered(0));
        play
    }

    /// Returns the parsed file, which playing never changes.
    pub fn lesson(&self) -> &Arc<Lesson> {
        &self.lesson
    }

    /// Returns the console at which its lines are typed.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// Returns the world as the current step found it.
    pub fn world_at_step_start(&self) -> Option<&World> {
        self.world_at_start_of(self.step())
    }

    /// Returns the world as a step found it, if that was entered.
    pub fn world_at_start_of(&self, step: usize) -> Option<&World> {
        let entered = LessonEvent::Entered(step);
        self.log.iter().rfind(|entry| entry.event == entered).map(|entry| &entry.world)
    }

    /// Returns all entries, in order.
    pub fn log(&self) -> &[PlayedEntry] {
        &self.log
    }

    /// Returns the differences from the lesson's text so far, each with its line.
    pub fn failures(&self) -> impl Iterator<Item = (u32, &str)> {
        self.log.iter().filter_map(|entry| match &entry.event {
            LessonEvent::Failed { line, what, .. } => Some((*line, what.as_str())),
            _ => None,
        })
    }

    /// Returns the error of the last command above a line of the file that has ended with one.
    pub(crate) fn command_error_before(&self, line: u32) -> Option<&Diagnostic> {
        self.command_errors.iter().rfind(|error| error.line < line)
    }

    /// Records that the learner looked at something. Poll the lesson afterwards, as after any action.
    pub fn record_view(&mut self, looked: ViewedItem) {
        self.viewed.retain(|earlier| *earlier != looked);
        self.viewed.push(looked);
        self.last_poll = None;
    }

    /// Returns the next thing to do, at the end of the lesson's branch. Call it after every step of the world
    /// and after everything the learner does; the returned inputs must be given to the world.
    pub fn poll(&mut self, world: &World) -> PollResult {
        if let Some(waiting) = self.unchanged_wait_reason(world) {
            self.last_poll = Some((world.sim().trace().len(), waiting));
            return PollResult::Wait(waiting);
        }
        let waiting = loop {
            if let Some(inputs) = self.poll_actions(world) {
                if !inputs.is_empty() {
                    self.last_poll = None;
                    return PollResult::Apply(inputs);
                }
                break WaitReason::Engine;
            }
            if self.is_replicating(world) {
                break WaitReason::Engine;
            }
            let ItemId { step, item } = self.place();
            let lesson = Arc::clone(&self.lesson);
            let Some(current) = lesson.steps.get(step) else { break WaitReason::End };
            let Some(current) = current.items.get(item) else {
                let is_last_step = step + 1 == lesson.steps.len();
                break if is_last_step { WaitReason::End } else { WaitReason::Next };
            };
            if let Some(waiting) = self.play_item(world, ItemId { step, item }, &current.part) {
                break waiting;
            }
        };
        self.last_poll = Some((world.sim().trace().len(), waiting));
        self.wakes = self.next_wake(world);
        PollResult::Wait(waiting)
    }

    /// Returns whether the effects of a reached task have yet to reach some replicas. What the page shows
    /// then would be true only for a moment, and time does not pass while the learner reads.
    fn is_replicating(&mut self, world: &World) -> bool {
        self.replicates_until = self.replicates_until.filter(|until| {
            world.now() < *until && !world.streams().iter().all(StreamView::is_caught_up)
        });
        self.replicates_until.is_some()
    }

    /// Starts or continues an item; returns the reason if it must wait.
    fn play_item(&mut self, world: &World, at: ItemId, part: &Part) -> Option<WaitReason> {
        match part {
            Part::Prose(_)
            | Part::Code(_)
            | Part::Controls(_)
            | Part::Status(_)
            | Part::Captions(_)
            | Part::Chart(_) => self.pass(world, at),
            Part::Do(actions) => {
                if self.are_actions_done(at) {
                    self.pass(world, at);
                } else {
                    self.work = Some(ActionQueue::new(at, actions.clone()));
                }
            }
            Part::Until(Until { conditions, within }) => {
                return self.wait_for(world, at, conditions, *within, WaitReason::Engine);
            }
            Part::Check(conditions) => {
                self.record_unmet(world, at, conditions, "");
                self.pass(world, at);
            }
            Part::Ask(_) => {
                if !self.chosen.contains_key(&at) {
                    return Some(WaitReason::Choice(at.item));
                }
                self.set_decision(Some(Decision::now(world)));
                self.pass(world, at);
            }
            Part::Goal(goal) => {
                let waiting = WaitReason::Goal(at.item);
                if self.are_actions_done(at) {
                    return self.wait_for(world, at, &goal.when, goal.within, waiting);
                }
                if goal.is_tested() || !self.all_hold(world, &goal.when) {
                    return Some(waiting);
                }
                // A replay repeats the learner's inputs, but not their looks.
                self.viewed.clear();
                if self.all_hold(world, &goal.when) {
                    self.pass(world, at);
                } else {
                    self.pass_by_looking(world);
                }
            }
        }
        None
    }

    /// Passes an item once all conditions hold; fails after some time.
    fn wait_for(
        &mut self,
        world: &World,
        at: ItemId,
        conditions: &[Condition],
        within: Span,
        waiting: WaitReason,
    ) -> Option<WaitReason> {
        if self.all_hold(world, conditions) {
            self.pass(world, at);
            return None;
        }
        let last = self.log.last().map(|entry| &entry.event);
        if matches!(last, Some(LessonEvent::Failed { item, .. }) if *item == at.item) {
            return Some(WaitReason::Stuck);
        }
        let since = *self.waits_since.get_or_insert(world.now());
        if world.now().since(since) <= within {
            return Some(waiting);
        }
        let remark = format!(", after {within} of waiting (set this with a within: line)");
        self.record_unmet(world, at, conditions, &remark);
        Some(WaitReason::Stuck)
    }

    /// Returns the reason for waiting if nothing has happened that could change it. Otherwise, a poll
    /// evaluates conditions and running commands.
    pub(crate) fn unchanged_wait_reason(&self, world: &World) -> Option<WaitReason> {
        let (events, waiting) = self.last_poll?;
        if self.replicates_until.is_some() || self.wakes.is_some_and(|at| at <= world.now()) {
            return None;
        }
        let can_change_conditions = |kind: &EventKind<_>| {
            !matches!(
                kind,
                EventKind::Sent { .. } | EventKind::Arrived { .. } | EventKind::Timer(_)
            )
        };
        let mut since = world.sim().trace().since(EventId(events));
        if since.any(|event| can_change_conditions(&event.kind)) {
            return None;
        }
        Some(waiting)
    }

    /// Returns the reason for waiting at the last poll; `None` if the lesson must be polled first.
    pub(crate) fn last_wait_reason(&self) -> Option<WaitReason> {
        self.last_poll.map(|(_, reason)| reason)
    }

    /// Returns the time at which to poll the lesson even if nothing happens before.
    pub fn wakes_at(&self) -> Option<Time> {
        self.wakes
    }

    /// Returns the next time at which a wait may end without any event.
    fn next_wake(&self, world: &World) -> Option<Time> {
        let deadline = self.work.as_ref().and_then(|work| work.script.fails_at());
        let console = self.session.wakes_at(world).into_iter().chain(deadline);
        let console = console.chain(self.replicates_until);
        let console = console.filter(|at| *at > world.now()).min();
        let (conditions, within) = match self.lesson.part(self.place()) {
            Some(Part::Until(until)) => (until.conditions.as_slice(), until.within),
            Some(Part::Goal(goal)) => (goal.when.as_slice(), goal.within),
            _ => return console,
        };
        let context = self.context(world);
        let condition_changes =
            conditions.iter().filter_map(|condition| condition.changes_at(&context));
        let timeout = self.waits_since.map(|since| since + within + Span(1));
        condition_changes.chain(timeout).chain(console).filter(|at| *at > world.now()).min()
    }

    /// Returns the last step that was entered, and its next item.
    pub fn place(&self) -> ItemId {
        place_after(&self.log)
    }

    /// Returns the context of the next item's conditions.
    pub(crate) fn context(&self, world: &World) -> Context {
        self.test_context.clone().unwrap_or_else(|| self.context_of(world, self.place()))
    }

    /// Returns the context of an item of the current step, from which it counts events and time. Tasks and
    /// questions count from the moment they appeared: earlier actions of the learner neither answer a
    /// question nor reach a goal.
    fn context_of(&self, world: &World, at: ItemId) -> Context {
        let is_task_or_question =
            matches!(self.lesson.part(at), Some(Part::Ask(_) | Part::Goal(_)));
        let starts_counting = |event: &LessonEvent| match event {
            LessonEvent::Entered(_) => true,
            LessonEvent::Passed(passed) => is_task_or_question && passed + 1 == at.item,
            _ => false,
        };
        let from = self.log.iter().rev().find(|entry| starts_counting(&entry.event));
        let context = Context::now(from.map_or(world, |entry| &entry.world));
        Context { looked: self.viewed.clone(), ..context }
    }

    fn all_hold(&self, world: &World, conditions: &[Condition]) -> bool {
        let context = self.context(world);
        conditions.iter().all(|condition| condition.holds(world, &context))
    }

    /// Records a failure for each condition that does not hold, with the current values and a remark.
    fn record_unmet(&mut self, world: &World, at: ItemId, conditions: &[Condition], remark: &str) {
        let context = self.context(world);
        for condition in conditions.iter().filter(|condition| !condition.holds(world, &context)) {
            let values = condition.describe_values(world, &context);
            let what = format!("{:?} does not hold: {values}{remark}", condition.text);
            self.record(world, LessonEvent::Failed { item: at.item, line: condition.line, what });
        }
    }

    /// Marks an item as over, and answers the predictions that this settles.
    fn pass(&mut self, world: &World, ItemId { step, item }: ItemId) {
        self.waits_since = None;
        self.work = None;
        self.record(world, LessonEvent::Passed(item));
        let lesson = Arc::clone(&self.lesson);
        let Some(items) = lesson.steps.get(step).map(|step| &step.items) else { return };
        let has_effects = |part: &Part| matches!(part, Part::Goal(goal) if !goal.is_tested());
        let is_goal = items.get(item).is_some_and(|item| has_effects(&item.part));
        self.replicates_until = is_goal.then(|| world.now() + MAX_REPLICATION_WAIT);
        for (n, asked) in items.iter().enumerate().take(item + 1) {
            if let Part::Ask(ask) = &asked.part
                && settles_at(items.iter().map(|item| &item.part), n) == item
            {
                self.answer(world, ItemId { step, item: n }, asked.line, ask);
            }
        }
    }

    fn answer(&mut self, world: &World, at: ItemId, line: u32, ask: &Prediction) {
        let value = match &ask.answer {
            Some(query) => {
                let found = query.answer(world, &self.context_of(world, at));
                let is_short_name = |value: &&ConditionValue| match value {
                    ConditionValue::Text(short) => query.is_short_name_of(short, &found),
                    _ => false,
                };
                let mut choices = ask.choices.iter().map(|choice| &choice.value);
                choices.find(is_short_name).unwrap_or(&found).clone()
            }
            None => ask.expected_choice().value.clone(),
        };
        let item = at.item;
        if ask.choices.iter().all(|choice| choice.value != value) {
            let what = format!("the engine's answer is {value}, which is not one of the choices");
            self.record(world, LessonEvent::Failed { item, line, what });
        }
        self.record(world, LessonEvent::Answered(item, value));
    }

    fn record(&mut self, world: &World, event: LessonEvent) {
        if matches!(event, LessonEvent::Entered(_) | LessonEvent::Passed(_)) {
            self.viewed.clear();
            self.attempt = None;
        }
        self.log.push(PlayedEntry {
            position: world.position(),
            at: world.now(),
            world: world.clone(),
            event,
            decision: None,
        });
        self.seen = self.log.len();
        self.followed = world.position();
    }
}

/// Returns the place of the item that comes after these entries.
fn place_after(log: &[PlayedEntry]) -> ItemId {
    let mut place = ItemId { step: 0, item: 0 };
    for entry in log {
        match entry.event {
            LessonEvent::Entered(step) => place = ItemId { step, item: 0 },
            LessonEvent::Passed(item) => place.item = item + 1,
            LessonEvent::Answered(..) | LessonEvent::Failed { .. } => {}
        }
    }
    place
}

/// Returns the item that settles a prediction: the last action, wait or task that follows it before the next
/// text.
fn settles_at<'a>(items: impl Iterator<Item = &'a Part>, ask: usize) -> usize {
    let mut last = ask;
    for (n, part) in items.enumerate().skip(ask + 1) {
        match part {
            _ if !part.tests().is_empty() => break,
            Part::Do(_) | Part::Until(_) | Part::Goal(_) => last = n,
            Part::Ask(_) => break,
            Part::Prose(_) | Part::Check(_) | Part::Code(_) if last > ask => break,
            Part::Prose(_)
            | Part::Check(_)
            | Part::Code(_)
            | Part::Controls(_)
            | Part::Captions(_)
            | Part::Chart(_)
            | Part::Status(_) => {}
        }
    }
    last
}

#[cfg(test)]
mod tests;
