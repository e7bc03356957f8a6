//! *Open as a lesson*: writes a run as Markdown that an author can read and edit.
//!
//! A lesson has commands and rounded waits where a run has exact inputs, so it may go another way. It is
//! therefore played before it is handed out, and remarks say what differs and what is left out.

mod actions;
mod draft;
mod front_matter;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_console::{LineBuilder, console_for};
use windtunnel_engine::kernel::{Job, Meter, Span, Work};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{TopologyError, World};
use windtunnel_lesson::third_party::{Audience, Finding, Review};
use windtunnel_view::query::stream_content::state;

pub use actions::Recording;
use actions::{Action, Leader};
use draft::Draft;

/// The longest waits that are tried, one after the other, for a lesson that cannot be played to its end.
const SHORTER_WAITS: [Span; 3] = [Span::secs(30), Span::secs(10), Span::secs(2)];
/// The work that is counted for one step of a review.
const REVIEW_STEP: Work = Work { events: 40, bytes: 0 };

/// A run as a lesson.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Export {
    /// The lesson's file.
    pub markdown: String,
    /// The titles of the run's actions, in order.
    pub actions: Vec<String>,
    /// The index of the action that is the first step. Those before it are the set-up.
    pub first: usize,
    /// The parts of the run that a lesson cannot express, a sentence each.
    pub left_out: Vec<String>,
    /// The counts at the lesson's end that differ from the run's, a sentence each.
    pub differences: Vec<String>,
}

impl Export {
    /// Returns a job that writes a lesson whose steps begin with the action `first`. Without `first`, they
    /// begin after the moment that was shown, or else with the first fault.
    pub fn job(recording: Recording, first: Option<usize>) -> Job<Result<Self, TopologyError>> {
        Job::new(Meter::default(), async move |meter| Self::write(&recording, first, meter).await)
    }

    async fn write(
        recording: &Recording,
        first: Option<usize>,
        meter: &Meter,
    ) -> Result<Self, TopologyError> {
        let (actions, end) = recording.replay(meter).await?;
        let first = first
            .filter(|first| *first < actions.len())
            .or_else(|| actions.iter().position(|it| it.position >= recording.shown))
            .or_else(|| actions.iter().position(Action::is_fault))
            .unwrap_or(0);
        let front = front_matter::from_topology(&recording.run.topology, meter).await?;
        let mut draft = Draft::new(front, &actions, first);
        let mut trial = play_and_repair(&mut draft, meter).await;
        for version in draft.with_elections() {
            let version_trial = Trial::play(&version.markdown(&[]), meter).await;
            if version_trial.errors.is_empty() {
                (draft, trial) = (version, version_trial);
                break;
            }
        }
        let fullest = trial.end.iter().flat_map(messages).max_by_key(|(_, held)| *held);
        if trial.errors.is_empty()
            && let Some((stream, held)) = fullest
        {
            let mut asking = draft.clone();
            asking.ask_for(&stream, held);
            // A stream whose servers are all down gives no answer.
            if Trial::play(&asking.markdown(&[]), meter).await.errors.is_empty() {
                draft = asking;
            }
        }
        let mut left_out = draft.left_out();
        left_out.extend(
            trial.errors.iter().map(|it| format!("The check found an error: {}.", it.what)),
        );
        let differences =
            trial.end.map(|lesson_end| differences(&end, &lesson_end)).unwrap_or_default();
        let markdown = draft.markdown(&[&left_out[..], &differences].concat());
        let actions = actions.iter().map(|it| it.title.clone()).collect();
        Ok(Self { markdown, actions, first, left_out, differences })
    }
}

/// A draft as the checker has played it. It has no worlds if it cannot be played to its end.
struct Trial {
    start: Option<World>,
    end: Option<World>,
    errors: Vec<Finding>,
}

impl Trial {
    async fn play(text: &str, meter: &Meter) -> Self {
        let mut review = Review::new(text, Audience::Learner);
        let mut counted = review.work();
        while review.advance() {
            // A step that builds a world is a whole slice by itself.
            let total = review.work();
            meter.add(REVIEW_STEP);
            meter.add(total - counted);
            counted = total;
            meter.pause().await;
        }
        let log = review.played().map_or(&[][..], |play| play.log());
        let [start, end] = [log.first(), log.last()].map(|entry| entry.map(|it| it.world.clone()));
        Self { start, end, errors: review.finish().errors().cloned().collect() }
    }
}

/// Plays a draft and fixes its problems, repeatedly, until nothing more can be fixed.
async fn play_and_repair(draft: &mut Draft<'_>, meter: &Meter) -> Trial {
    let mut shorter_waits = SHORTER_WAITS.into_iter();
    let mut has_set_leaders = false;
    loop {
        let text = draft.markdown(&[]);
        let trial = Trial::play(&text, meter).await;
        let mut failing_lines = trial.errors.iter().filter_map(|it| {
            Some((text.lines().nth((it.line as usize).checked_sub(1)?)?, &it.what))
        });
        if failing_lines.any(|(line, why)| draft.drop_from_setup(line.trim(), why)) {
            continue;
        }
        let is_changed = match &trial.start {
            None => shorter_waits.any(|wait| draft.shorten_waits(wait)),
            Some(_) if has_set_leaders => false,
            Some(start) => {
                has_set_leaders = true;
                draft.add_to_setup(step_downs(draft.leaders(), start))
            }
        };
        if !is_changed {
            return trial;
        }
    }
}

/// Returns the commands that give streams the leaders that they had in the run. Otherwise the crash of a
/// leader could become that of a follower.
fn step_downs(leaders: &[Leader], world: &World) -> Vec<String> {
    let command = |Leader { cluster, stream, server }: &Leader| {
        let view = world.stream(*cluster, stream)?;
        let wanted = world.process(server).filter(|it| view.leader() != Some(*it))?;
        view.replicas.iter().find(|replica| replica.server == wanted)?;
        let console = console_for(world, *cluster, "cli");
        let server = world.short_name(wanted);
        let mut line = LineBuilder::new(&format!("{console}> nats stream cluster step-down"));
        Some(line.arg(stream).flag("--preferred", server).build())
    };
    leaders.iter().filter_map(command).collect()
}

/// Returns a sentence for each count of *Results*, and each stream, that differs at the end.
fn differences(run: &World, lesson: &World) -> Vec<String> {
    let sentence = |what: &str, [run, lesson]: [u64; 2]| {
        (run != lesson).then(|| format!("{what}: {run} in your run, {lesson} in the lesson."))
    };
    let results = [run, lesson].map(World::results);
    let counts = Count::ALL
        .into_iter()
        .filter_map(|count| sentence(count.label(), results.each_ref().map(|it| it.count(count))));
    let stored = [run, lesson].map(messages);
    let streams: BTreeSet<&String> = stored.iter().flat_map(BTreeMap::keys).collect();
    let held = streams.into_iter().filter_map(|name| {
        match stored.each_ref().map(|it| it.get(name).copied()) {
            [Some(run), Some(lesson)] => sentence(&format!("Messages in {name}"), [run, lesson]),
            [None, _] => Some(format!("Only the lesson has {name}.")),
            [_, None] => Some(format!("Only your run has {name}.")),
        }
    });
    counts.chain(held).collect()
}

/// Returns the number of messages in each stream, by `CLUSTER/STREAM`.
fn messages(world: &World) -> BTreeMap<String, u64> {
    world
        .streams()
        .iter()
        .filter_map(|view| {
            let cluster = &world.topology().cluster(view.cluster)?.name;
            Some((format!("{cluster}/{}", view.name), state(view.best()?.stream).messages))
        })
        .collect()
}
