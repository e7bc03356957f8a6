//! The tests of a learner's design. Each is played on a clone of their world, and judged once that has
//! settled.

use windtunnel_engine::kernel::{LoggedInput, Machine, Meter, Span};
use windtunnel_engine::world::results::HistoryPoint;
use windtunnel_engine::world::{Input, World};

use crate::budget::{Allowance, Budget};
use crate::condition::Query;
use crate::model::Test;
use crate::play::{Judgement, Playthrough, TestRun};

/// The longest time that a test waits for the learner's last change to finish.
const MAX_WAIT_FOR_CHANGE: Span = Span::secs(10);
/// The time between two looks at whether it has.
const LOOK_INTERVAL: Span = Span::millis(100);

/// The result of a test, with all that is needed to play the very same run again.
#[derive(Debug, Clone)]
pub struct TestResult {
    /// The verdict.
    pub judgement: Judgement,
    /// The inputs that the world got after the moment of the design.
    pub inputs: Vec<LoggedInput<Input>>,
    /// The moment that was judged.
    pub end: HistoryPoint,
    /// The digest of the world at that moment.
    pub digest: u64,
}

/// Plays a test of the open design task of a lesson, on a clone of a world. Pauses by `meter`.
pub async fn run_test(
    play: &Playthrough,
    test: &Test,
    design: &World,
    meter: &Meter,
) -> TestResult {
    let mut world = design.clone();
    let mut inputs = Vec::new();
    let judgement = match run_script(play, test, &mut world, &mut inputs, meter).await {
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

/// Returns the first failure among the tests of the open design task; none if the design passes them all.
pub async fn first_failure(play: &Playthrough, design: &World, meter: &Meter) -> Option<Judgement> {
    for test in &play.goal()?.tests {
        let judgement = run_test(play, test, design, meter).await.judgement;
        if !judgement.has_passed {
            return Some(judgement);
        }
    }
    None
}

/// Runs a test to the end of its time, and notes its inputs. Fails if it lacks a stream or the
/// like, or needs too much work.
async fn run_script(
    play: &Playthrough,
    test: &Test,
    world: &mut World,
    inputs: &mut Vec<LoggedInput<Input>>,
    meter: &Meter,
) -> Result<TestRun, String> {
    let mut budget = Budget::strict(Allowance::TEST);
    finish_last_change(world, &mut budget, meter).await?;
    // The author's sentences assume that what they speak of exists, and would give a wrong reason.
    let queries = test.criteria.iter().flat_map(|criterion| criterion.when.queries());
    let existed = |query: &&Query| query.missing_in(&play.context(world).before).is_none();
    if let Some(why) = queries.filter(existed).find_map(|query| query.missing_in(world)) {
        return Err(why);
    }
    let mut run = TestRun::of_design(play, test, world);
    loop {
        meter.pause().await;
        budget.admit_poll(run.play(), world)?;
        let due = run.poll(world);
        let Some(wake) = run.wakes_at() else { return Ok(run) };
        if due.is_empty() {
            match world.next_at() {
                Some(next) if next <= wake => _ = budget.step(world)?,
                _ => world.idle_until(wake),
            }
        }
        for input in due {
            if world.check(&input).is_ok() {
                let HistoryPoint { position, at } = HistoryPoint::now(world);
                budget.apply(world, &input)?;
                inputs.push(LoggedInput { position, at, input });
            }
        }
    }
}

/// Lets time pass until every stream and consumer has a leader, and no replica or copy is catching up.
pub(crate) async fn finish_last_change(
    world: &mut World,
    budget: &mut Budget,
    meter: &Meter,
) -> Result<(), String> {
    let limit = world.now() + MAX_WAIT_FOR_CHANGE;
    while world.now() < limit && !is_steady(world) {
        let next_look = world.now() + LOOK_INTERVAL;
        while world.now() < next_look {
            if !budget.step(world)? {
                return Ok(());
            }
            meter.pause().await;
        }
    }
    Ok(())
}

fn is_steady(world: &World) -> bool {
    world.streams().iter().all(|stream| stream.leader().is_some() && stream.is_caught_up())
        && world.consumers().iter().all(|consumer| consumer.leader().is_some())
        // An expiry or an ack wait is no part of a change.
        && world.unfinished().iter().all(|work| work.deadline().is_some())
}
