//! Plays a lesson without a page, as a learner who predicts correctly and lets every goal be done for them.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{History, Input, TopologyError, World};

use crate::format::error::Diagnostic;
use crate::format::model::{Item, ItemId, Lesson, Part};
use crate::format::prose::{self, LinkTarget, StyledText};
use crate::play::autoplay::Autoplay;
use crate::play::budget::Budget;
use crate::play::driver::Driver;
use crate::play::playthrough::{LessonEvent, PlayedEntry, Playthrough, TestRun, WaitReason};

/// The time for which an idle learner is simulated; no goal may be reached in it.
const IDLE_TIME: Span = Span::secs(10);

/// The result of playing a lesson.
#[derive(Debug, Clone)]
pub struct CheckReport {
    /// The virtual time of each step that was entered, until the next one began or the lesson ended.
    pub step_times: Vec<Span>,
    /// The result of every check, answer, goal and wait that was reached, and all other errors, by line.
    pub outcomes: Vec<CheckedLine>,
    /// The number of steps the engine took.
    pub engine_steps: u64,
    /// The digest of the world at the end.
    pub digest: u64,
}

/// The result of one statement of a lesson.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CheckedLine {
    /// The line of the file.
    pub line: u32,
    /// True if it is correct.
    pub is_ok: bool,
    /// The statement, or what is wrong with it.
    pub what: String,
}

impl CheckReport {
    /// Returns whether everything happened as the lesson says.
    pub fn is_ok(&self) -> bool {
        self.outcomes.iter().all(|outcome| outcome.is_ok)
    }

    /// Returns the failures, each with its line.
    pub fn failures(&self) -> impl Iterator<Item = (u32, &str)> {
        let failed = self.outcomes.iter().filter(|outcome| !outcome.is_ok);
        failed.map(|outcome| (outcome.line, outcome.what.as_str()))
    }
}

/// A lesson that was played, with its history.
#[derive(Debug, Clone)]
pub struct CheckedLesson {
    /// Which of the lesson's statements held.
    pub report: CheckReport,
    /// The lesson at its end.
    pub play: Playthrough,
    /// The run of its world, with the cursor at the end.
    pub history: History,
}

/// Plays a lesson to its end.
///
/// # Errors
/// Why its world is invalid.
pub fn play(lesson: &Arc<Lesson>) -> Result<CheckedLesson, TopologyError> {
    let world = lesson.initial_world()?;
    let mut checker = Checker::new(lesson, world, Budget::generous());
    loop {
        match checker.advance() {
            Ok(true) => {}
            Ok(false) => break,
            Err(why) => {
                checker.failures.push(Diagnostic::new(checker.line(), why));
                break;
            }
        }
    }
    Ok(checker.result())
}

/// A lesson that is being checked, one step of the engine at a time.
#[derive(Debug)]
pub(crate) struct Checker {
    autoplay: Autoplay,
    /// The position of the world when the check began.
    start_position: u64,
    failures: Vec<Diagnostic>,
    /// The goals that the lesson has waited for, by step and item.
    awaited_goals: BTreeSet<ItemId>,
    /// The learner who does nothing in the latest goal, while that is being played.
    idle: Option<IdleLearner>,
    /// The test of an empty program for the latest exercise, while that is being played.
    idle_program: Option<IdleProgram>,
}

impl Checker {
    /// Starts to check a lesson in the world in which it begins.
    pub(crate) fn new(lesson: &Arc<Lesson>, world: World, budget: Budget) -> Self {
        let start_position = world.position();
        let mut autoplay = Autoplay::from(Playthrough::new(Arc::clone(lesson), &world), world);
        autoplay.driver.budget = budget;
        Self {
            start_position,
            autoplay,
            failures: Vec::new(),
            awaited_goals: BTreeSet::new(),
            idle: None,
            idle_program: None,
        }
    }

    pub(crate) const fn play(&self) -> &Playthrough {
        self.autoplay.play()
    }

    pub(crate) fn world(&self) -> &World {
        self.autoplay.history().cursor()
    }

    /// Returns the line of the item that is being played.
    pub(crate) fn line(&self) -> u32 {
        line(self.play())
    }

    /// Advances by one step of a driver. Returns false at the end, and fails if the budget is exceeded.
    ///
    /// An idle run continues the budget of the lesson, and hands it back at its end.
    pub(crate) fn advance(&mut self) -> Result<bool, String> {
        if let Some(idle) = &mut self.idle {
            if !idle.advance()? {
                self.failures.extend(idle.failure());
                self.autoplay.driver.budget = idle.driver.budget.clone();
                self.idle = None;
            }
            return Ok(true);
        }
        if let Some(idle) = &mut self.idle_program {
            if !idle.advance()? {
                self.failures.extend(idle.failure());
                self.autoplay.driver.budget = idle.driver.budget.clone();
                self.idle_program = None;
            }
            return Ok(true);
        }
        if self.autoplay.is_over() {
            return Ok(false);
        }
        let waiting = self.autoplay.waiting();
        if let Some(WaitReason::Goal(item)) = waiting
            && self.awaited_goals.insert(ItemId { step: self.play().step(), item })
        {
            self.begin_idle_run()?;
            return Ok(true);
        }
        let ends = matches!(waiting, Some(WaitReason::End | WaitReason::Stuck));
        if !self.autoplay.try_advance(&mut ())? && !ends {
            self.failures.push(Diagnostic::new(self.line(), "nothing more happens"));
        }
        Ok(true)
    }

    /// Begins to check that the goal which has just appeared is not reached by doing nothing.
    fn begin_idle_run(&mut self) -> Result<(), String> {
        let play = self.autoplay.play();
        let world = self.autoplay.history().cursor();
        let budget = self.autoplay.driver.budget.clone();
        let Some(exercise) = play.exercise() else {
            self.idle = Some(IdleLearner::new(play, world, budget));
            return Ok(());
        };
        let add = Input::AddClient(exercise.client(world));
        if let Err(why) = world.check(&add) {
            self.failures.push(Diagnostic::new(line(play), why.to_string()));
        } else if let Some(test) = TestRun::for_program(play, world) {
            let mut driver = Driver::with_lesson(test, budget);
            let mut world = world.clone();
            driver.apply(add, &mut world, &mut ())?;
            driver.poll(&mut world, &mut ())?;
            self.idle_program = Some(IdleProgram { driver, world, line: line(play) });
        }
        Ok(())
    }

    /// Returns the result of what was played.
    pub(crate) fn result(&self) -> CheckedLesson {
        let play = self.play().clone();
        let history = self.autoplay.history().clone();
        let mut failures = self.failures.clone();
        failures.extend(play.failures().map(|(line, what)| Diagnostic::new(line, what)));
        failures.extend(unexpected_answers(&play));
        // A command that has failed is the likeliest cause of the first failure.
        if let Some(first) = failures.iter_mut().min_by_key(|failure| failure.line)
            && let Some(Diagnostic { line, what }) = play.command_error_before(first.line)
        {
            first.what += &format!(
                "; another possible cause is that the command on line {line} failed: {what}"
            );
        }
        failures
            .extend(play.passed_items().filter_map(|(_, it, entry)| wrong_name(it, &entry.world)));
        failures.extend(missing_streams(&play));
        failures.extend(goals_reached_early(&play, &self.awaited_goals));
        if play.waiting() != Some(WaitReason::End) && failures.is_empty() {
            failures.push(Diagnostic::new(line(&play), "the lesson does not finish"));
        }
        let mut outcomes: Vec<CheckedLine> = failures
            .into_iter()
            .map(|Diagnostic { line, what }| CheckedLine { line, is_ok: false, what })
            .collect();
        let failed_lines: Vec<u32> = outcomes.iter().map(|outcome| outcome.line).collect();
        outcomes
            .extend(statements(&play).into_iter().filter(|it| !failed_lines.contains(&it.line)));
        outcomes.sort_by(Ord::cmp);
        outcomes.dedup();
        let report = CheckReport {
            step_times: step_times(&play, &history),
            outcomes,
            engine_steps: history.cursor().position() - self.start_position,
            digest: history.cursor().digest(),
        };
        CheckedLesson { report, play, history }
    }
}

/// Returns the line of the item that the lesson waits for.
fn line(play: &Playthrough) -> u32 {
    let step = play.lesson().steps.get(play.step());
    let item = play.items().last().map_or(0, |(item, _)| *item);
    step.map_or(1, |step| step.items.get(item).map_or(step.line, |item| item.line))
}

/// A learner who does nothing in an open goal.
#[derive(Debug)]
struct IdleLearner {
    driver: Driver<Playthrough>,
    world: World,
    /// The line of the goal.
    line: u32,
    /// The length of the log when the goal appeared.
    initial_log_len: usize,
    end: Time,
}

impl IdleLearner {
    fn new(play: &Playthrough, world: &World, budget: Budget) -> Self {
        Self {
            driver: Driver::with_lesson(play.clone(), budget),
            world: world.clone(),
            line: line(play),
            initial_log_len: play.log().len(),
            end: world.now() + IDLE_TIME,
        }
    }

    /// Takes one step. Returns false once the goal is reached or the time is over.
    fn advance(&mut self) -> Result<bool, String> {
        Ok(self.failure().is_none() && self.driver.step(self.end, &mut self.world, &mut ())?)
    }

    /// Returns an error if the goal is reached.
    fn failure(&self) -> Option<Diagnostic> {
        let is_reached = self.driver.lesson.log().len() > self.initial_log_len;
        is_reached.then(|| Diagnostic::new(self.line, "this goal is reached by doing nothing"))
    }
}

/// The test of a program without code. It needs no runtime, and must fail.
#[derive(Debug)]
struct IdleProgram {
    driver: Driver<TestRun>,
    world: World,
    /// The line of the exercise.
    line: u32,
}

impl IdleProgram {
    /// Takes one step. Returns false once the test is over.
    fn advance(&mut self) -> Result<bool, String> {
        let is_running = self.driver.lesson.judgement().is_none();
        Ok(is_running && self.driver.step(Time::MAX, &mut self.world, &mut ())?)
    }

    /// Returns what is wrong with the test.
    fn failure(&self) -> Option<Diagnostic> {
        let test = &self.driver.lesson;
        let passes = test.judgement().is_some_and(|judgement| judgement.has_passed);
        let too_easy =
            passes.then_some((self.line, "a program that does nothing passes this test"));
        test.refusal().or(too_easy).map(|(line, what)| Diagnostic::new(line, what))
    }
}

/// Returns the goals that were reached before the lesson waited for them.
fn goals_reached_early(play: &Playthrough, awaited_goals: &BTreeSet<ItemId>) -> Vec<Diagnostic> {
    let goals = play.passed_items().filter(|(_, item, _)| matches!(item.part, Part::Goal(_)));
    let early = goals.filter(|(place, ..)| !awaited_goals.contains(place));
    early
        .map(|(_, item, _)| Diagnostic::new(item.line, "this goal is reached before it is set"))
        .collect()
}

/// Returns the predictions that the engine answered differently than the author expects.
fn unexpected_answers(play: &Playthrough) -> Vec<Diagnostic> {
    let mut failures = Vec::new();
    for (step, entry) in play.log_by_step() {
        let LessonEvent::Answered(item, value) = &entry.event else { continue };
        let item = play.lesson().item(ItemId { step, item: *item });
        let Some((line, Part::Ask(ask))) = item.map(|item| (item.line, &item.part)) else {
            continue;
        };
        let Some(query) = &ask.answer else { continue };
        let expected = &ask.expected_choice().value;
        if expected != value {
            let what = format!("{query} is {value}, not {expected} as the lesson says");
            failures.push(Diagnostic::new(line, what));
        }
    }
    failures
}

/// Returns the names that a step shows, but that fit nothing after its first item or after its last.
fn missing_streams(play: &Playthrough) -> Vec<Diagnostic> {
    let mut failures = Vec::new();
    for (index, step) in play.lesson().steps.iter().enumerate() {
        let Some(names) = &step.show.streams else { continue };
        let passed = play.passed_items().filter(|(id, ..)| id.step == index);
        let entries: Vec<&PlayedEntry> = passed.map(|(.., entry)| entry).collect();
        if let (Some(first), Some(last)) = (entries.first(), entries.last()) {
            failures.extend(names.missing_in(&[&first.world, &last.world]));
        }
    }
    failures
}

/// Returns an error for a name that is wrong at the moment its item is shown: a short name that fits several
/// things, or a missing thing that a status table or a chart names.
fn wrong_name(item: &Item, world: &World) -> Option<Diagnostic> {
    let link_error = |words: &StyledText| match &words.target {
        Some(LinkTarget::Entity(kind, name)) => kind.full_name(name, world).err(),
        _ => None,
    };
    let ambiguous = match &item.part {
        Part::Prose(block) => block.texts().into_iter().flatten().find_map(link_error),
        Part::Code(snippets) => snippets.iter().find_map(|snippet| snippet.located(world).err()),
        Part::Chart(chart) => return chart.missing_in(world),
        Part::Status(table) => return table.unknown_app(world),
        _ => None,
    };
    Some(Diagnostic::new(item.line, ambiguous?.to_string()))
}

fn step_times(play: &Playthrough, history: &History) -> Vec<Span> {
    let entered = play.log().iter().filter(|entry| matches!(entry.event, LessonEvent::Entered(_)));
    let times: Vec<Time> = entered.map(|entry| entry.at).chain([history.cursor().now()]).collect();
    times.windows(2).map(|pair| pair[1].since(pair[0])).collect()
}

/// Returns the lesson's statements that were reached.
fn statements(play: &Playthrough) -> Vec<CheckedLine> {
    let mut outcomes = Vec::new();
    let mut record = |line, what: String| outcomes.push(CheckedLine { line, is_ok: true, what });
    for (_, item, _) in play.passed_items() {
        match &item.part {
            Part::Check(conditions) => {
                for condition in conditions {
                    record(condition.line, condition.text.clone());
                }
            }
            Part::Until(until) => {
                for condition in &until.conditions {
                    record(condition.line, format!("until {}", condition.text));
                }
            }
            Part::Goal(goal) => record(item.line, prose::plain(&goal.task)),
            Part::Ask(ask) => {
                let Some(query) = &ask.answer else { continue };
                record(item.line, format!("{query} is {}", ask.expected_choice().value));
            }
            _ => {}
        }
    }
    outcomes
}
