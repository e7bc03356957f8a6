//! Runs the author's solutions against the tests of their tasks, which a review leaves out: those of designs
//! take long, and those of programs need a worker.

use std::sync::Arc;

use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{Job, Meter, Time};
use windtunnel_engine::world::{Gate, Input, Workers, World};

use crate::check::attempt::{self, OpenTask};
use crate::check::design_check::{self, CheckProgress};
use crate::check::third_party::{Finding, Severity};
use crate::format::model::Lesson;
use crate::format::prose::plain;
use crate::play::autoplay::Autoplay;
use crate::play::budget::Budget;
use crate::play::driver::Driver;
use crate::play::playthrough::{Playthrough, TestRun};

/// The state of a [`SolutionCheck`] after a step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Progress {
    /// There is more to do.
    Working,
    /// Nothing can be done until a worker has replied.
    AwaitsWorker,
    /// All solutions have run, with these errors.
    Done(Vec<Finding>),
}

/// A check under way: first of the designs, then of one program after the other.
#[derive(Debug)]
pub struct SolutionCheck {
    /// Plays the lesson and tests its designs; none once that is done.
    designs: Option<Job<(Vec<Finding>, Vec<ProgramTest>)>>,
    programs: Vec<ProgramTest>,
    errors: Vec<Finding>,
}

/// The test of the solution of an exercise.
#[derive(Debug)]
struct ProgramTest {
    line: u32,
    driver: Driver<TestRun>,
    world: World,
    code: Arc<str>,
    /// The inputs that start the program, until they are applied.
    start: Vec<Input>,
}

/// Plays a lesson that has passed its review to its end.
///
/// # Errors
/// Its world cannot be built.
pub async fn play(lesson: Arc<Lesson>, meter: &Meter) -> Result<Autoplay, String> {
    let world = World::build(lesson.topology.clone(), meter, World::MAX_SETUP).await;
    let world = world.map_err(|why| why.to_string())?;
    let mut author = Autoplay::from(Playthrough::new(lesson, &world), world);
    while author.advance(&mut |_| {}) {
        meter.pause().await;
    }
    Ok(author)
}

const fn error(line: u32, what: String) -> Finding {
    Finding { severity: Severity::Error, line, what }
}

impl SolutionCheck {
    /// Prepares the check of a lesson that has passed its review.
    pub fn new(lesson: Arc<Lesson>, meter: Meter) -> Self {
        let designs = Job::new(meter, async move |meter| {
            let author = match play(lesson, meter).await {
                Ok(author) => author,
                Err(why) => return (vec![error(1, why)], Vec::new()),
            };
            let lines =
                design_check::check(author.play(), 0, &CheckProgress::default(), meter).await;
            let errors = lines.into_iter().filter(|it| !it.is_ok).map(|it| error(it.line, it.what));
            let exercises = attempt::tasks_where(author.play(), |goal| goal.exercise.is_some());
            (errors.collect(), exercises.iter().filter_map(ProgramTest::new).collect())
        });
        Self { designs: Some(designs), programs: Vec::new(), errors: Vec::new() }
    }

    /// Does a little of the work. The caller executes the commands of `workers`, and brings their replies.
    pub fn advance(&mut self, workers: &mut Workers) -> Progress {
        if let Some(job) = &mut self.designs {
            if let Some(result) = job.run_slice() {
                (self.errors, self.programs) = result;
                self.designs = None;
            }
            return Progress::Working;
        }
        let Some(test) = self.programs.last_mut() else {
            self.errors.sort();
            return Progress::Done(self.errors.clone());
        };
        let failure = match test.driver.lesson.judgement() {
            Some(judgement) if judgement.has_passed => None,
            Some(judgement) => Some(plain(&judgement.text)),
            None => match test.advance(workers) {
                Ok(progress) => return progress,
                Err(why) => Some(why),
            },
        };
        if let Some(why) = failure {
            self.errors.push(error(test.line, format!("the solution fails: {why}")));
        }
        self.programs.pop();
        Progress::Working
    }
}

impl ProgramTest {
    fn new(task: &OpenTask<'_>) -> Option<Self> {
        let exercise = task.goal.exercise.as_deref()?;
        let code: Arc<str> = exercise.solution.as_str().into();
        let does = ProgramInput::Run {
            language: exercise.language,
            code: Arc::clone(&code),
            files: Vec::new(),
            queued: false,
        };
        let run = Input::Program { client: exercise.app.clone(), does };
        let test = TestRun::for_exercise(&task.play, exercise, task.world);
        Some(Self {
            line: task.line,
            driver: Driver::with_lesson(test, Budget::generous()),
            world: task.world.clone(),
            code,
            start: vec![Input::AddClient(exercise.client(task.world)), run],
        })
    }

    /// Takes one step of a test that has no result yet. Fails if it cannot go on.
    fn advance(&mut self, workers: &mut Workers) -> Result<Progress, String> {
        let Self { driver, world, .. } = self;
        let inputs = match workers.gate(world) {
            Gate::Closed => return Ok(Progress::AwaitsWorker),
            Gate::Answered(input) => vec![input],
            Gate::Open if !self.start.is_empty() => {
                workers.approve(&self.code);
                std::mem::take(&mut self.start)
            }
            Gate::Open if driver.step(Time::MAX, world, &mut ())? => return Ok(Progress::Working),
            Gate::Open => return Err("its test does not end".to_owned()),
        };
        for input in inputs {
            driver.apply(input, world, &mut ())?;
        }
        driver.poll(world, &mut ())?;
        Ok(Progress::Working)
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::WorkerCommand;

    use super::*;
    use crate::check::third_party::{Audience, Review};

    /// Returns the errors of a text's solutions, where no worker can start.
    fn errors(text: &str) -> Vec<Finding> {
        let lesson = Review::new(text, Audience::Learner).finish().lesson.unwrap();
        let mut check = SolutionCheck::new(lesson, Meter::default());
        let mut workers = Workers::default();
        loop {
            if let Progress::Done(errors) = check.advance(&mut workers) {
                return errors;
            }
            for command in workers.take_commands() {
                if let WorkerCommand::Spawn { worker, .. } = command {
                    workers.failed(worker, "There is no runtime.");
                }
            }
        }
    }

    #[test]
    fn a_design_is_an_error_only_if_it_fails_its_tests() {
        let guide = include_str!("../../../../docs/course.md");
        let text = guide.split("````markdown\n").nth(1).unwrap().split("````").next().unwrap();
        assert_eq!(errors(text), []);
        let wrong = errors(&text.replace("--replicas 3 --max-msgs 5", "--replicas 3"));
        assert!(matches!(&wrong[..], [only] if only.what.contains("Four orders")), "{wrong:?}");
    }

    #[test]
    fn a_program_that_could_not_run_has_not_passed() {
        let errors = errors(include_str!("../../../../content/lessons/repair-a-counter.md"));
        assert!(
            errors.first().is_some_and(|it| it.what.contains("could not continue")),
            "{errors:?}"
        );
    }
}
