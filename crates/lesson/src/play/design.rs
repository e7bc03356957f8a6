//! The tests of a learner's design. Each is played on the task's starting world, after the changes of the
//! design, and judged once that has settled. Trial messages, faults and time make no difference.

use windtunnel_engine::kernel::{LoggedInput, Meter, Span, Time};
use windtunnel_engine::world::results::HistoryPoint;
use windtunnel_engine::world::{Input, World};

use crate::format::condition::Query;
use crate::format::model::Test;
use crate::play::budget::{Allowance, Budget};
use crate::play::design_changes::{Changes, MadeCall};
use crate::play::driver::{Driver, LessonScript};
use crate::play::playthrough::{Judgement, Playthrough, TestRun};
use crate::play::press::Press;

/// The longest time that a test waits for the learner's last change to finish.
const MAX_WAIT_FOR_CHANGE: Span = Span::secs(10);
/// The time between two looks at whether it has.
const LOOK_INTERVAL: Span = Span::millis(100);

/// A world, with the inputs that have led to it.
#[derive(Debug, Clone)]
pub(crate) struct LoggedWorld {
    pub(crate) world: World,
    pub(crate) inputs: Vec<LoggedInput<Input>>,
}

/// A design that is ready to be tested.
#[derive(Debug, Clone)]
pub struct Design {
    /// The moment of the learner's history from which the runs of its tests branch off.
    pub origin: HistoryPoint,
    built: LoggedWorld,
    /// The reason why it could not be built, if there is one.
    failure: Option<String>,
}

impl LoggedWorld {
    pub(crate) fn new(world: &World) -> Self {
        Self { world: world.clone(), inputs: Vec::new() }
    }

    /// Takes a step of a driver. Returns false if there is nothing left to do.
    async fn step(
        &mut self,
        driver: &mut Driver<impl LessonScript>,
        meter: &Meter,
    ) -> Result<bool, String> {
        meter.pause().await;
        driver.step(Time::MAX, &mut self.world, &mut self.inputs)
    }

    /// Runs a press to its end, and lets its effects finish.
    pub(crate) async fn run_press(&mut self, press: Press, meter: &Meter) -> Result<(), String> {
        let mut driver = Driver::new(Budget::strict(Allowance::TEST));
        driver.press(press, &mut self.world, &mut self.inputs)?;
        while driver.is_pressing() && self.step(&mut driver, meter).await? {}
        if let Some(error) = driver.press_error {
            return Err(error.why);
        }
        self.finish_last_change(&mut driver, meter).await
    }

    /// Lets time pass until every stream and consumer has a leader, and no replica or copy is catching up.
    async fn finish_last_change(
        &mut self,
        driver: &mut Driver,
        meter: &Meter,
    ) -> Result<(), String> {
        let limit = self.world.now() + MAX_WAIT_FOR_CHANGE;
        while self.world.now() < limit && !is_steady(&self.world) {
            let next_look = self.world.now() + LOOK_INTERVAL;
            while self.world.now() < next_look {
                if !self.step(driver, meter).await? {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Repeats the changes of a design, each when the one before it has had its effects.
    async fn repeat(&mut self, changes: Vec<Input>, meter: &Meter) -> Result<(), String> {
        for change in changes {
            let mut driver = Driver::new(Budget::strict(Allowance::TEST));
            self.finish_last_change(&mut driver, meter).await?;
            let call = MadeCall::expected(&change, &self.world);
            if self.world.check(&change).is_ok() {
                driver.apply(change, &mut self.world, &mut self.inputs)?;
            }
            let Some(call) = call else { continue };
            while call.has_succeeded(&self.world).is_none() && self.step(&mut driver, meter).await?
            {
            }
            if call.has_succeeded(&self.world) != Some(true) {
                return Err(
                    "one of your commands relied on a fault or a new server, so it fails in the task's \
                    original setup. Restart this step"
                        .to_owned(),
                );
            }
        }
        Ok(())
    }
}

/// Returns the inputs that the controls of the open design task offer in the world `start`, where it began.
pub(crate) fn offered_inputs(play: &Playthrough, start: &World) -> Vec<Input> {
    let place = play.place();
    let controls =
        play.lesson().steps.get(place.step).and_then(|step| step.controls_until(place.item));
    controls.map(|controls| controls.offered_inputs(start)).unwrap_or_default()
}

impl Design {
    /// Returns the design for the open task of a lesson. `inputs` are those of the branch of `world`, the
    /// learner's present world. Pauses by `meter`.
    pub async fn new(
        play: &Playthrough,
        inputs: &[LoggedInput<Input>],
        world: &World,
        meter: &Meter,
    ) -> Self {
        let start = &play.context(world).before;
        let offered = offered_inputs(play, start);
        let changes = Changes::find(start, inputs, world.position(), &offered, meter).await;
        let mut built = LoggedWorld::new(start);
        let failure = built.repeat(changes.inputs, meter).await.err();
        Self { origin: HistoryPoint::now(start), built, failure }
    }

    /// Returns the world in which its tests begin.
    pub const fn world(&self) -> &World {
        &self.built.world
    }
}

/// The result of a test, with all that is needed to play the very same run again.
#[derive(Debug, Clone)]
pub struct TestResult {
    /// The verdict.
    pub judgement: Judgement,
    /// The inputs that the world got after the design's origin.
    pub inputs: Vec<LoggedInput<Input>>,
    /// The moment that was judged.
    pub end: HistoryPoint,
    /// The digest of the world at that moment.
    pub digest: u64,
}

/// Plays a test of the open design task of a lesson, on a clone of a design. Pauses by `meter`.
pub async fn run_test(
    play: &Playthrough,
    test: &Test,
    design: &Design,
    meter: &Meter,
) -> TestResult {
    let mut tested = design.built.clone();
    let run = match &design.failure {
        Some(why) => Err(why.clone()),
        None => run_script(play, test, &mut tested, meter).await,
    };
    let LoggedWorld { mut world, mut inputs } = tested;
    let judgement = match run {
        Ok(run) => {
            if !run.is_decided() {
                let settled = world.settled(meter).await;
                inputs.extend(settled.inputs);
                world = settled.world;
            }
            run.judge(&world)
        }
        Err(why) => Judgement::failed(format!("The test could not continue: {why}.")),
    };
    TestResult { judgement, inputs, end: HistoryPoint::now(&world), digest: world.digest() }
}

/// Returns the index and the judgement of the first test of the open task that a design fails.
pub(crate) async fn first_failure(
    play: &Playthrough,
    design: &Design,
    meter: &Meter,
) -> Option<(usize, Judgement)> {
    for (index, test) in play.goal()?.tests.iter().enumerate() {
        let judgement = run_test(play, test, design, meter).await.judgement;
        if !judgement.has_passed {
            return Some((index, judgement));
        }
    }
    None
}

/// Runs a test to the end of its time, and notes its inputs. Fails if it lacks a stream or the
/// like, or needs too much work.
async fn run_script(
    play: &Playthrough,
    test: &Test,
    tested: &mut LoggedWorld,
    meter: &Meter,
) -> Result<TestRun, String> {
    let mut driver = Driver::new(Budget::strict(Allowance::TEST));
    tested.finish_last_change(&mut driver, meter).await?;
    let world = &tested.world;
    // The author's sentences assume that what they speak of exists, and would give a wrong reason.
    let queries = test.criteria.iter().flat_map(|criterion| criterion.when.queries());
    let existed = |query: &&Query| query.missing_in(&play.context(world).before).is_none();
    if let Some(why) = queries.filter(existed).find_map(|query| query.missing_in(world)) {
        return Err(why);
    }
    let mut driver = Driver::with_lesson(TestRun::for_design(play, test, world), driver.budget);
    driver.poll(&mut tested.world, &mut tested.inputs)?;
    while driver.lesson.judgement().is_none() && tested.step(&mut driver, meter).await? {}
    Ok(driver.lesson)
}

fn is_steady(world: &World) -> bool {
    world.streams().iter().all(|stream| stream.leader().is_some() && stream.is_caught_up())
        && world.consumers().iter().all(|consumer| consumer.leader().is_some())
        // An expiry or an ack wait is no part of a change.
        && world.unfinished().iter().all(|work| work.deadline().is_some())
}
