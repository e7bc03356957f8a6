//! A test under way: its script is carried out beside the learner's program or in their design, and then the
//! world is judged.
//!
//! A test is not part of the lesson's own world. It begins in that world, on a branch or in a clone.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::format::condition::Context;
use crate::format::model::{ActionKind, Exercise, ItemId, Part, Test};
use windtunnel_engine::client::user_program::UserProgram;
use windtunnel_engine::kernel::{RecordedMoment, Time};
use windtunnel_engine::world::{ClientSpec, Input, Role, World};

use super::{Judgement, LessonEvent, Playthrough, WaitReason};

/// The most turns of a program in a test. A loop that never rests would keep the learner waiting.
const MAX_TURNS: usize = 2_000;

/// A test that is under way, or over.
#[derive(Debug, Clone)]
pub struct TestRun {
    test: Test,
    /// The name of the program that is tested; none for a design.
    program: Option<String>,
    /// A copy of the lesson at the task, which carries out the script.
    play: Playthrough,
    /// The length of its log at the beginning.
    initial_log_len: usize,
    start: Time,
    /// The failure, if any, of each criterion whose own time has come, by its index.
    timed: BTreeMap<usize, Option<Judgement>>,
    judgement: Option<Judgement>,
}

impl Playthrough {
    /// Returns the exercise at the end of the reader's step, once they have seen it.
    pub fn exercise(&self) -> Option<&Exercise> {
        let (item, _) = self.items().pop()?;
        self.lesson.item(ItemId { step: self.step(), item })?.part.exercise()
    }

    /// Returns the place and the tests of the design task at the end of the reader's step, once they have
    /// seen it.
    pub fn design_task(&self) -> Option<(ItemId, &[Test])> {
        let task = ItemId { step: self.step(), item: self.items().pop()?.0 };
        match &self.lesson.item(task)?.part {
            Part::Goal(goal) if !goal.tests.is_empty() => Some((task, &goal.tests)),
            _ => None,
        }
    }

    /// Returns whether the open task is a design with tests.
    pub fn waits_for_design(&self) -> bool {
        self.goal().is_some_and(|goal| !goal.tests.is_empty())
    }

    /// Marks the open design task as done, with the world as it is.
    pub fn accept_design(&mut self, world: &World) {
        if self.waits_for_design() && self.is_at_end() {
            self.pass(world, self.place());
            self.last_poll = None;
        }
    }

    /// Returns the moments at which design tasks were done.
    pub fn accepted_designs(&self) -> Vec<RecordedMoment> {
        let is_design = |part: &Part| matches!(part, Part::Goal(goal) if !goal.tests.is_empty());
        let designs = self.passed_items().filter(|(_, item, _)| is_design(&item.part));
        designs.map(|(.., entry)| RecordedMoment::timed(entry.position, entry.at)).collect()
    }

    /// Returns the positions of history from the appearance of an item to its end, once it is over.
    pub fn positions_of(&self, item: ItemId) -> Option<Range<u64>> {
        let passed = LessonEvent::Passed(item.item);
        let index = self
            .log_by_step()
            .position(|(step, entry)| step == item.step && entry.event == passed)?;
        Some(self.log.get(index.checked_sub(1)?)?.position..self.log.get(index)?.position)
    }

    /// Returns whether the lesson goes on only when an exercise is passed or skipped.
    pub fn waits_for_exercise(&self) -> bool {
        self.goal().is_some_and(|goal| goal.exercise.is_some())
    }
}

impl Exercise {
    /// Returns the app as which the program runs in a world.
    pub fn client(&self, world: &World) -> ClientSpec {
        let first = world.topology().clusters.first().map(|cluster| &cluster.name);
        let cluster = self.cluster.as_ref().or(first).map_or("", String::as_str);
        ClientSpec::new(&self.app, cluster, Role::Program)
    }
}

impl TestRun {
    /// Prepares the test of the exercise in the reader's step, in the world at the end of that step. The
    /// caller starts the program.
    pub fn for_program(lesson: &Playthrough, world: &World) -> Option<Self> {
        Some(Self::for_exercise(lesson, lesson.exercise()?, world))
    }

    /// Prepares the test of an exercise, in a lesson that has come to it.
    pub(crate) fn for_exercise(lesson: &Playthrough, exercise: &Exercise, world: &World) -> Self {
        Self { program: Some(exercise.app.clone()), ..Self::new(lesson, &exercise.test, world) }
    }

    /// Prepares a test of the design in a world. What the learner has tried there before does not count.
    pub(crate) fn for_design(lesson: &Playthrough, test: &Test, world: &World) -> Self {
        let mut run = Self::new(lesson, test, world);
        run.play.test_context = Some(Context { restarts_results: true, ..Context::now(world) });
        run
    }

    fn new(lesson: &Playthrough, test: &Test, world: &World) -> Self {
        let step = lesson.step();
        let passed = lesson.items().pop().map(|(item, _)| LessonEvent::Passed(item));
        let passed_index = lesson.log_by_step().position(|(entry_step, entry)| {
            entry_step == step && Some(&entry.event) == passed.as_ref()
        });
        let mut play = lesson.clone();
        play.truncate_log(passed_index.unwrap_or(lesson.log.len()));
        play.start_actions(&test.script);
        Self {
            test: test.clone(),
            program: None,
            initial_log_len: play.log.len(),
            play,
            start: world.now(),
            timed: BTreeMap::new(),
            judgement: None,
        }
    }

    /// Returns the result at the end of its time, once that has come.
    pub const fn judgement(&self) -> Option<&Judgement> {
        self.judgement.as_ref()
    }

    /// Returns the percentage of its time that has passed at a moment.
    pub fn percent_at(&self, now: Time) -> u64 {
        let left = self.end().since(now).as_nanos() * 100 / self.test.lasts.as_nanos().max(1);
        100_u64.saturating_sub(left)
    }

    fn end(&self) -> Time {
        self.start + self.test.lasts
    }

    /// Returns the next time at which to poll it even if nothing happens before; none once it is over.
    pub fn wakes_at(&self) -> Option<Time> {
        if self.judgement.is_some() {
            return None;
        }
        Some(self.play.wakes.unwrap_or(self.end()))
    }

    /// Returns the copy of the lesson that carries out the script.
    pub(crate) const fn play(&self) -> &Playthrough {
        &self.play
    }

    /// Returns the line of the script that was refused, and why.
    pub(crate) fn refusal(&self) -> Option<(u32, &str)> {
        self.play.log.iter().skip(self.initial_log_len).find_map(|entry| match &entry.event {
            LessonEvent::Failed { line, what, .. } => Some((*line, what.as_str())),
            _ => None,
        })
    }

    /// Returns the inputs that the world must get now. Call it after every step of the world, and again
    /// after these inputs.
    pub fn poll(&mut self, world: &World) -> Vec<Input> {
        if self.judgement.is_some() {
            return Vec::new();
        }
        if self.play.unchanged_wait_reason(world).is_none() {
            self.judgement = self.program_failure(world);
            if self.judgement.is_some() {
                return Vec::new();
            }
            let inputs = self.play.poll_actions(world).unwrap_or_default();
            if !inputs.is_empty() {
                self.play.last_poll = None;
                return inputs;
            }
            self.judge_timed_criteria(world);
            if world.now() >= self.end() || self.refusal().is_some() || self.has_failed_early() {
                self.judgement = Some(self.judge(world));
            }
            self.play.wakes = Some(self.next_wake(world));
        }
        self.play.last_poll = Some((world.sim().trace().len(), WaitReason::Engine));
        Vec::new()
    }

    fn next_wake(&self, world: &World) -> Time {
        let context = self.play.context(world);
        let condition_changes = self.test.script.iter().filter_map(|action| match &action.kind {
            ActionKind::Await(condition) => condition.changes_at(&context),
            _ => None,
        });
        let timed = self.test.criteria.iter().filter_map(|it| Some(self.start + it.at?));
        let wake_times = condition_changes.chain(timed).chain(self.play.session.wakes_at(world));
        wake_times.filter(|at| *at > world.now()).fold(self.end(), Time::min)
    }

    /// Judges the criteria whose own time has come.
    fn judge_timed_criteria(&mut self, world: &World) {
        for (index, criterion) in self.test.criteria.iter().enumerate() {
            if criterion.at.is_some_and(|at| world.now() >= self.start + at) {
                let judge =
                    || Judgement::for_criterion(criterion, world, &self.play.context(world));
                self.timed.entry(index).or_insert_with(judge);
            }
        }
    }

    /// Returns whether a criterion has failed at its own time, after all those before it were met. The run
    /// then ends there, with the harm in view.
    fn has_failed_early(&self) -> bool {
        let mut results = (0..self.test.criteria.len()).map_while(|index| self.timed.get(&index));
        results.any(Option::is_some)
    }

    /// Returns whether nothing that happens from now on can change the result.
    pub(crate) fn is_decided(&self) -> bool {
        self.refusal().is_some()
            || self.has_failed_early()
            || self.timed.len() == self.test.criteria.len()
    }

    /// Returns the result if the program itself ends the test.
    fn program_failure(&self, world: &World) -> Option<Judgement> {
        let program: &UserProgram = world.program(world.process(self.program.as_ref()?)?)?;
        let why = if program.fragments().iter().any(|fragment| fragment.error.is_some()) {
            "Your program ended with an error. See the Program tab.".to_owned()
        } else if program.has_ended() {
            "Your program could not continue. The Program tab shows why.".to_owned()
        } else if program.turns().count() > MAX_TURNS {
            format!("Your program woke up more than {MAX_TURNS} times. Is there an infinite loop?")
        } else {
            return None;
        };
        Some(Judgement::failed(why))
    }

    /// Judges the world at the end of the test, or a later one that has settled.
    pub(crate) fn judge(&self, world: &World) -> Judgement {
        if let Some((_, why)) = self.refusal() {
            return Judgement::failed(format!("The test could not continue: {why}."));
        }
        let context = self.play.context(world);
        let mut criteria = self.test.criteria.iter().enumerate();
        let failure = criteria.find_map(|(index, criterion)| match self.timed.get(&index) {
            Some(failure) => failure.clone(),
            None => Judgement::for_criterion(criterion, world, &context),
        });
        if let Some(failure) = failure {
            return failure;
        }
        // A script that has not ended may not have caused its fault yet, so the test proves nothing.
        if !self.play.are_actions_done(self.play.place()) {
            let awaited = if self.program.is_some() { "your program" } else { "one of its steps" };
            let lasts = self.test.lasts;
            return Judgement::failed(format!(
                "After {lasts}, the test was still waiting for {awaited}."
            ));
        }
        Judgement::new(true, &self.test.pass, world, &context)
    }
}
