//! A learner's try at a task, played without a page: does it get a tick, is the text after the tick true, and
//! what reason does a miss get?

use windtunnel_engine::kernel::{Span, Time, block_on};
use windtunnel_engine::world::World;

use crate::check::CheckedLine;
use crate::format::model::{
    ActionKind, DEFAULT_TIMEOUT, Goal, GoalMiss, ItemId, LessonAction, Part,
};
use crate::format::prose::plain;
use crate::play::budget::Budget;
use crate::play::compare::first_difference;
use crate::play::design::{self, LoggedWorld};
use crate::play::driver::Driver;
use crate::play::playthrough::{Judgement, LessonEvent, MissReason, Playthrough, WaitReason};
use crate::play::script::{Script, Timeouts};

/// The time for the effects of a command.
const SETTLE_AFTER_COMMAND: Span = Span::secs(2);
/// The time for the effects of an action other than a command: enough for an election, or for a key of a
/// lesson to expire.
const SETTLE_AFTER_FAULT: Span = Span::secs(10);

/// A task of a lesson, at the moment it appears in the author's world.
#[derive(Debug, Clone)]
pub struct OpenTask<'a> {
    /// The line of its block.
    pub line: u32,
    /// Its conditions, its misses and the author's solution.
    pub goal: &'a Goal,
    /// The world at that moment.
    pub world: &'a World,
    /// The lesson at that moment.
    pub play: Playthrough,
    /// The lesson as its author played it to the end.
    author: &'a Playthrough,
}

/// The result of an attempt at a task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Attempt {
    /// The task is ticked off, and the lesson goes on as it says, up to the next task or step.
    Done,
    /// The task is ticked off, but the lesson then makes a false statement, which the text describes.
    DoneButFalse(String),
    /// The task is still open, for this reason if one is known.
    Missed(Option<MissReason>),
}

/// Returns the tasks of a lesson that was played to its end, in order, without its exercises.
pub fn tasks(author: &Playthrough) -> Vec<OpenTask<'_>> {
    tasks_where(author, |goal| goal.exercise.is_none())
}

/// Returns some of the tasks of a lesson that was played to its end, in order.
pub(super) fn tasks_where(author: &Playthrough, is_wanted: fn(&Goal) -> bool) -> Vec<OpenTask<'_>> {
    let mut open_tasks = Vec::new();
    for (log_index, (step, entry)) in author.log_by_step().enumerate() {
        let LessonEvent::Passed(item) = entry.event else { continue };
        let Some(item) = author.lesson().item(ItemId { step, item }) else { continue };
        if let Part::Goal(goal) = &item.part
            && is_wanted(goal)
            && let Some(before) = author.log()[..log_index].last()
        {
            let mut play = author.clone();
            play.truncate_log(log_index);
            open_tasks.push(OpenTask { line: item.line, goal, world: &before.world, play, author });
        }
    }
    open_tasks
}

/// An attempt that is being played, one step of the engine at a time.
#[derive(Debug)]
pub(crate) struct AttemptRun {
    /// Runs the lesson, and beside it the learner's actions in a console of their own.
    pub(crate) driver: Driver<Playthrough>,
    tried: LoggedWorld,
    /// True once the first of the learner's actions has begun.
    has_begun: bool,
    /// The step and item of the task.
    place: ItemId,
    began: Time,
    /// The time that is allowed for the effects of the actions.
    settle_time: Span,
    /// The time at which the attempt ends; set once the actions are done.
    end: Option<Time>,
    /// The limit of the budget that the attempt has exceeded, if any.
    budget_error: Option<String>,
}

impl AttemptRun {
    /// Takes one step of the driver. Returns false at the end.
    pub(crate) fn advance(&mut self) -> bool {
        let goes_on = self.try_advance();
        self.budget_error = goes_on.clone().err();
        goes_on.unwrap_or(false)
    }

    fn try_advance(&mut self) -> Result<bool, String> {
        let LoggedWorld { world, inputs } = &mut self.tried;
        if !self.has_begun {
            self.has_begun = true;
            self.driver.poll(world, inputs)?;
        }
        let now = world.now();
        let lesson = &self.driver.lesson;
        // Actions that hang count as done after the timeout.
        let actions_ended = !self.driver.is_running_script() || now > self.began + DEFAULT_TIMEOUT;
        let is_over = actions_ended
            && (lesson.place() != self.place
                || now > *self.end.get_or_insert(now + self.settle_time));
        if is_over && lesson.last_wait_reason() != Some(WaitReason::Engine) {
            return Ok(false);
        }
        self.driver.step(Time::MAX, world, inputs)
    }
}

impl OpenTask<'_> {
    /// Plays these actions as the learner's, and lets their effects happen. A design is then tested.
    pub fn attempt(&self, actions: &[LessonAction]) -> Attempt {
        let run = self.play_out(actions);
        if self.goal.tests.is_empty() {
            return self.result(&run);
        }
        let LoggedWorld { world, inputs } = &run.tried;
        let failure = block_on(async |meter| {
            let design = design::Design::new(&self.play, inputs, world, meter).await;
            design::first_failure(&self.play, &design, meter).await
        });
        match failure {
            Some((_, Judgement { text, .. })) => {
                Attempt::Missed(Some(MissReason { text, is_dead_end: false, line: None }))
            }
            None => Attempt::Done,
        }
    }

    fn play_out(&self, actions: &[LessonAction]) -> AttemptRun {
        let mut run = self.begin(actions, Budget::generous());
        while run.advance() {}
        run
    }

    /// Starts to play these actions as the learner's.
    pub(crate) fn begin(&self, actions: &[LessonAction], budget: Budget) -> AttemptRun {
        let is_typed = |action: &LessonAction| matches!(action.kind, ActionKind::Type { .. });
        let only_commands = !actions.is_empty() && actions.iter().all(is_typed);
        let mut driver = Driver::with_lesson(self.play.clone(), budget);
        driver.lesson.record_attempt(self.world);
        driver.console = self.play.session().clone();
        let script = Script::new(actions.to_vec(), Timeouts::LESSON);
        driver.start_script(script, self.play.context(self.world));
        AttemptRun {
            driver,
            tried: LoggedWorld::new(self.world),
            has_begun: false,
            place: self.play.place(),
            began: self.world.now(),
            settle_time: if only_commands { SETTLE_AFTER_COMMAND } else { SETTLE_AFTER_FAULT },
            end: None,
            budget_error: None,
        }
    }

    fn result(&self, run: &AttemptRun) -> Attempt {
        let play = &run.driver.lesson;
        let world = &run.tried.world;
        if play.place() == self.play.place() {
            return Attempt::Missed(play.miss(world));
        }
        if let Some((line, what)) = play.failures().next() {
            return Attempt::DoneButFalse(format!("line {line}: {what}"));
        }
        match first_difference(self.author, play, self.play.log().len() + 1) {
            Some(_) => Attempt::DoneButFalse(
                "an answer or a number differs from the one the author gave".to_owned(),
            ),
            None => Attempt::Done,
        }
    }

    /// Plays the example of each miss that the task states: it must get that reason, and no tick.
    pub fn check_misses(&self) -> Vec<CheckedLine> {
        let misses = self.goal.misses.iter();
        misses.map(|miss| self.judge_miss(miss, &self.play_out(&miss.example))).collect()
    }

    /// Returns whether the example of a miss, played to its end, has got that reason and no tick.
    pub(crate) fn judge_miss(&self, miss: &GoalMiss, run: &AttemptRun) -> CheckedLine {
        let reason_before_attempt = self.play.miss(self.world).and_then(|reason| reason.line);
        let problem = match self.result(run) {
            _ if run.budget_error.is_some() => run.budget_error.clone(),
            _ if reason_before_attempt == Some(miss.line) => {
                Some("this reason is given before the learner does anything".to_owned())
            }
            Attempt::Missed(Some(given)) if given.line == Some(miss.line) => None,
            Attempt::Missed(Some(given)) => {
                Some(format!("its example gets a different reason: {}", plain(&given.text)))
            }
            Attempt::Missed(None) => Some("its example gets no reason".to_owned()),
            _ => Some("its example reaches the goal".to_owned()),
        };
        let is_ok = problem.is_none();
        let what = problem.unwrap_or_else(|| format!("miss: {}", plain(&miss.reason)));
        CheckedLine { line: miss.line, is_ok, what }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::parse::action;
    use crate::sample::LESSON;

    /// Plays the sample with more lines at the end of its goal, and a check after it.
    fn play_sample_with(misses: &str) -> Playthrough {
        let check = "```\n\n```check\nmessage ORDERS last subject == orders.new\n```\n\nDone.";
        let text = LESSON.replace("```\n\nDone.", &format!("{misses}{check}"));
        crate::sample::play(&text).play
    }

    #[test]
    fn a_try_is_done_or_missed_for_a_reason() {
        let author = play_sample_with("");
        let task = tasks(&author).remove(0);
        let attempt = |line: &str| task.attempt(&[action::any(1, line).unwrap()]);
        assert_eq!(attempt("run nats pub orders.new x"), Attempt::Done);
        assert!(matches!(attempt("run nats pub orders.old x"), Attempt::DoneButFalse(_)));
        assert_eq!(attempt("run nats stream ls"), Attempt::Missed(None));
        for (line, said, is_dead_end) in [
            ("run nats pub order.new x", "No stream listens on order.new", false),
            ("run nats stream rm ORDERS -f", "The stream ORDERS was deleted", true),
            ("fault remove shop", "The app shop was removed", true),
            ("fault crash n3", "us-east/n3 is down", false),
            ("fault pause shop", "shop is paused", false),
        ] {
            let Attempt::Missed(Some(reason)) = attempt(line) else { panic!("{line}") };
            assert!(plain(&reason.text).starts_with(said), "{line}: {reason:?}");
            assert_eq!(reason.is_dead_end, is_dead_end, "{line}");
        }
    }

    #[test]
    fn a_stated_miss_must_get_its_reason() {
        for (condition, example, said) in [
            ("stream ORDERS messages == 0", "stream purge ORDERS -f", "miss: Empty."),
            ("stream ORDERS messages == 0", "stream ls", "gets no reason"),
            ("stream ORDERS messages == 0", "stream rm ORDERS -f", "gets a different reason"),
            ("stream ORDERS messages == 0", "pub orders.new x", "reaches the goal"),
            ("stream ORDERS exists", "stream ls", "before the learner does anything"),
        ] {
            let author = play_sample_with(&format!(
                "miss: Empty.\nif: {condition}\ntry: run nats {example}\n"
            ));
            let outcome = tasks(&author)[0].check_misses().remove(0);
            assert!(outcome.what.contains(said), "{example}: {outcome:?}");
            assert_eq!(outcome.is_ok, said.starts_with("miss"));
        }
    }
}
