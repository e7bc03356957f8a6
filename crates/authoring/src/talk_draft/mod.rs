//! Turns a run into the draft of a talk: its starting world, and a step for each action, with its commands
//! and the wait after them. The paragraphs are placeholders. The draft is replayed, because commands cannot
//! express every input.
//!
//! `recording` replays the run, `commands` finds the lines that cause its inputs, `writer` makes the file,
//! and `ending` compares two final worlds.

mod commands;
mod ending;
mod recording;
#[cfg(test)]
mod tests;
mod writer;

use std::sync::Arc;

use windtunnel_engine::kernel::{Job, Meter, Span, Time};
use windtunnel_engine::world::{Topology, TopologyError, World};
use windtunnel_lesson::model::ActionKind;
use windtunnel_lesson::third_party::{Audience, Finding, Review};
use windtunnel_lesson::{Autoplay, Lesson, Playthrough};
use windtunnel_player::Player;
use windtunnel_text::count;
use windtunnel_what_if::RecordedRun;

use commands::{Action, TypedLine, typed_lines};
use recording::Recording;
use writer::{Outline, TIMINGS, TalkFile};

/// The most actions. With more, a step could exceed the format's limit of conditions.
const MAX_ACTIONS: usize = 75;
/// The most omitted actions, and the most differences, that the notes name.
const MAX_NAMED: usize = 4;

/// A run as a talk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TalkDraft {
    /// The file.
    pub text: String,
    /// The number of its steps.
    steps: usize,
    /// The actions that have no command, in words.
    omitted: Vec<String>,
    /// The time that the talk covers, if the rest of the run exceeds the limits of a file.
    cut_after: Option<Span>,
    replay: Replay,
}

/// The result of playing a draft.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Replay {
    /// The talk has ended. Each sentence is a difference from the end of the run.
    Ended(Vec<String>),
    /// The lesson checker has found these errors.
    Failed(Vec<Finding>),
}

/// Returns the job that makes a talk of the player's current branch. Its error is a sentence.
pub fn talk_job(player: &Player) -> Job<Result<TalkDraft, String>> {
    let playback = player.playback();
    let source = Source {
        run: playback.run(),
        end: playback.end_time(),
        file: playback.lesson_or_playground().cloned(),
        typed: typed_lines(playback.console_entries()),
    };
    Job::new(Meter::default(), async move |meter| source.draft(meter).await)
}

impl TalkDraft {
    /// Returns whether the talk has all actions of the run, and the same ending.
    pub fn is_faithful(&self) -> bool {
        self.omitted.is_empty() && self.cut_after.is_none() && self.replay.is_same()
    }

    /// Returns the result of the replay, as a sentence or two.
    pub fn verdict(&self) -> String {
        let steps = count(self.steps as u64, "step");
        let ending = match (&self.replay, self.cut_after) {
            (Replay::Failed(_), _) => "It has errors, which the editor also shows.",
            (replay, _) if !replay.is_same() => "Its ending differs from that of your run.",
            (_, Some(_)) => "It matches your run as far as it goes.",
            (_, None) => "It ends as your run does.",
        };
        format!("The talk has {steps}. {ending}")
    }

    /// Returns a sentence for each thing that the talk lacks, or has differently.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if let Some(span) = self.cut_after {
            let seconds = span.as_millis() / 1_000;
            notes.push(format!(
                "Your run exceeds the limits of a talk, so only its first {seconds} s are included."
            ));
        }
        let omitted = self.omitted.iter().map(|what| format!("Left out, with no command: {what}."));
        notes.extend(first_few(omitted.collect(), "such action"));
        notes.extend(match &self.replay {
            Replay::Ended(differences) => first_few(differences.clone(), "difference"),
            Replay::Failed(errors) => {
                first_few(errors.iter().map(Finding::to_string).collect(), "error")
            }
        });
        notes
    }
}

/// Returns the first sentences, and one that counts the rest by `noun`.
fn first_few(mut sentences: Vec<String>, noun: &str) -> Vec<String> {
    let rest = sentences.split_off(MAX_NAMED.min(sentences.len())).len();
    if rest > 0 {
        sentences.push(format!("And {}.", count(rest as u64, &format!("more {noun}"))));
    }
    sentences
}

impl Replay {
    const fn is_same(&self) -> bool {
        matches!(self, Self::Ended(differences) if differences.is_empty())
    }
}

/// All that a draft needs from a player.
struct Source {
    run: RecordedRun,
    end: Time,
    /// The lesson or playground in which the run was made.
    file: Option<Arc<Lesson>>,
    /// The lines of the console. A reload and a link lose them.
    typed: Vec<TypedLine>,
}

impl Source {
    async fn draft(self, meter: &Meter) -> Result<TalkDraft, String> {
        let invalid = |why: TopologyError| format!("The run cannot be replayed: {why}.");
        let start = World::build(self.run.topology.clone(), meter, World::MAX_SETUP).await;
        let start = start.map_err(invalid)?;
        let began = start.now();
        let mut recording = Recording::from_run(start, &self.run, self.end).await;
        let mut actions = commands::actions(&recording, &self.typed).await;
        if let Some(first_dropped) = actions.get(MAX_ACTIONS) {
            recording.cut_before(first_dropped.input);
            actions.truncate(MAX_ACTIONS);
        }
        if actions.is_empty() {
            let advice = "Publish a message or kill a server, then come back.";
            return Err(format!("This run has no action that a talk could play. {advice}"));
        }
        let (topology, setup) = self.starting_world(meter).await.map_err(invalid)?;
        let draw = self.file.map(|file| file.draw.clone()).unwrap_or_default();
        let end = &recording.end;
        let mut outline = Outline { topology, setup, draw, began, actions, ended: end.now() };

        let (mut file, mut replay) = best_file(&outline, end, meter).await;
        // A command is impossible if it needs what was left out, such as the crash of a program.
        if let Replay::Failed(errors) = &replay
            && outline.omit(errors.iter().filter_map(|error| file.action_in_line(error.line)))
        {
            (file, replay) = best_file(&outline, end, meter).await;
        }
        let omitted = outline.actions.iter().filter(|action| action.command.is_none());
        let mut omitted: Vec<String> = omitted.map(|action| action.title.clone()).collect();
        omitted.dedup();
        let cut_after = if recording.is_cut { Some(end.now().since(began)) } else { None };
        Ok(TalkDraft { text: file.text, steps: file.steps, omitted, cut_after, replay })
    }

    /// Returns the topology before the setup, and the lines of the setup. The lines are the author's, unless
    /// the file has changed since the run began, or only their calls are known.
    async fn starting_world(
        &self,
        meter: &Meter,
    ) -> Result<(Topology, Vec<String>), TopologyError> {
        if let Some(file) = &self.file
            && file.topology.setup.is_empty()
            && *file.build_world(meter).await?.topology() == self.run.topology
        {
            let lines = file.setup.iter().filter_map(|action| match &action.kind {
                ActionKind::Type { line, .. } => Some(line.clone()),
                _ => None,
            });
            return Ok((file.topology.clone(), lines.collect()));
        }
        let recording = Recording::from_setup(&self.run.topology, meter).await?;
        let actions = commands::actions(&recording, &[]).await;
        let commands = actions.into_iter().filter_map(|Action { command, .. }| command);
        Ok((self.run.topology.clone(), commands.map(|command| command.line).collect()))
    }
}

/// Returns the first file of `TIMINGS` that ends as the run does, or else the first that has no errors.
async fn best_file(outline: &Outline, end: &World, meter: &Meter) -> (TalkFile, Replay) {
    let [first, others @ ..] = TIMINGS;
    let mut best_file = outline.write(first);
    let mut best_replay = play(&best_file.text, end, meter).await;
    for timing in others {
        if best_replay.is_same() {
            break;
        }
        let file = outline.write(timing);
        let replay = play(&file.text, end, meter).await;
        if replay.is_same() || matches!(best_replay, Replay::Failed(_)) {
            (best_file, best_replay) = (file, replay);
        }
    }
    (best_file, best_replay)
}

/// Checks a talk as the editor does, plays it, and compares its last world with `end`.
async fn play(text: &str, end: &World, meter: &Meter) -> Replay {
    let mut review = Review::new(text, Audience::Learner);
    loop {
        meter.pause().await;
        let before = review.work();
        if !review.advance() {
            break;
        }
        meter.add(review.work() - before);
    }
    let verdict = review.finish();
    let errors: Vec<Finding> = verdict.errors().cloned().collect();
    let (Ok(talk), true) = (verdict.lesson, errors.is_empty()) else {
        return Replay::Failed(errors);
    };
    // The review has built the same world.
    let Ok(world) = talk.build_world(meter).await else { return Replay::Failed(errors) };
    let mut autoplay = Autoplay::from(Playthrough::new(talk, &world), world);
    while autoplay.advance(&mut |_| {}) {
        meter.pause().await;
    }
    Replay::Ended(ending::differences(end, autoplay.history().cursor()))
}
