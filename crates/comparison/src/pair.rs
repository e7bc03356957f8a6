//! Two runs that are compared: one is on the stage, the other one waits.

use std::mem::swap;
use std::ops::Range;
use std::sync::Arc;

use windtunnel_engine::kernel::{Meter, RecordedMoment, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::saved_run::{LinkedWhatIf, SavedRun};
use windtunnel_lesson::what_if::PreparedWhatIf;
use windtunnel_player::{Player, PlayerCommand, SessionSource};
use windtunnel_text::short;
use windtunnel_what_if::{Change, RecordedRun, Repeated, Script, kinds};

use crate::answer::Answer;
use crate::experiment::Experiment;
use crate::menu::MAX_LABEL_CHARS;
use crate::model::PairModel;
use crate::remarks;
use crate::repeater::Repeater;
use crate::scoreboard::{Context, FirstAnswer, Scoreboard, Verdict};
use crate::second_part::{Additions, SecondPart};
use crate::settled::SettledRun;
use crate::source::RunSource;

/// The session on the stage.
#[derive(Debug)]
pub struct OnStage<'a> {
    /// Its player.
    pub player: &'a mut Player,
    /// True if the person prefers reduced motion; it is passed on to each player that comes on the stage.
    pub reduced_motion: bool,
}

/// A session that is not on the stage.
#[derive(Debug)]
pub(crate) struct Session {
    pub(crate) player: Player,
}

impl Session {
    /// Replays a run, and goes to a position of it.
    pub(crate) async fn open(mut run: SavedRun, shown: u64, meter: &Meter) -> Result<Self, String> {
        run.shown = Some(RecordedMoment::untimed(shown.min(run.end.position)));
        let opened = Player::open_in_job(SessionSource::Saved(run), meter).await;
        Ok(Self { player: opened.map_err(|why| why.to_string())? })
    }

    /// Opens a run that begins in `start` and ends in `end`, and replaces `end` by the session's own world,
    /// because a long run has no room for both. `known` is used if it has that run already.
    pub(crate) async fn take_over(
        run: &RecordedRun,
        (start, end): (&World, &mut World),
        known: Option<Box<Player>>,
        meter: &Meter,
        report: impl Fn(u64),
    ) -> Result<Box<Self>, String> {
        let (at, position, digest) = (end.now(), end.position(), end.digest());
        end.clone_from(start);
        let mut player = match known {
            Some(it) if (it.world().position(), it.world().digest()) == (position, digest) => it,
            _ => Player::at_start(start).map_err(|why| why.to_string())?,
        };
        player.extend_to(run, meter, report).await;
        *end = player.world_at(run, at, position, meter).await;
        Ok(Box::new(Self { player: *player }))
    }

    /// Changes places with the session on the stage.
    pub(crate) fn exchange(&mut self, stage: &mut OnStage<'_>) {
        self.player.dispatch(PlayerCommand::SetHints(stage.player.view().hints()));
        self.player.dispatch(PlayerCommand::SetReducedMotion(stage.reduced_motion));
        self.player.view_mut().fold_like(stage.player.view());
        self.player.take_playground_of(stage.player);
        self.player.take_workers_of(stage.player);
        swap(&mut self.player, stage.player);
    }
}

/// A prepared what-if, with the time at which its step ends in the talk.
#[derive(Debug, Clone)]
pub(crate) struct Question {
    pub(crate) what_if: PreparedWhatIf,
    pub(crate) end: Time,
}

/// A run that has been repeated with a change.
#[derive(Debug)]
pub(crate) struct Repetition {
    /// The original run, with the actions of a second part at their moments.
    pub(crate) played: RunSource,
    pub(crate) script: Arc<Script>,
    /// The change, as it applies to `played`.
    pub(crate) change: Change,
    pub(crate) repeated: Repeated,
    pub(crate) experiment: Experiment,
    pub(crate) second_part: Option<SecondPart>,
}

/// A run, and the same run with a change.
#[derive(Debug)]
pub(crate) struct Pair {
    /// The original run, which other changes are applied to. The actions of a second part are at its end.
    pub(crate) original: RunSource,
    /// The world at the end of the original run on the stage, before it settles.
    pub(crate) original_end: World,
    /// The change and the second part.
    pub(crate) wanted: LinkedWhatIf,
    pub(crate) additions: Additions,
    /// The number of the user's further actions for which the answer is being renewed.
    pub(crate) actions_being_added: usize,
    /// The worlds in which the original and the changed run begin.
    pub(crate) starts: [World; 2],
    /// The original and the changed run, as the stage plays them.
    pub(crate) runs: [SettledRun; 2],
    /// The session of the run that is not on the stage.
    pub(crate) hidden: Session,
    pub(crate) model: PairModel,
    /// The change as a question.
    pub(crate) question: String,
    /// The sentence for the actions of the second part.
    pub(crate) sequel_sentence: Option<String>,
    pub(crate) answer: Answer,
    /// The position that the link of the comparison shows, if it shows one run.
    pub(crate) opens_at: Option<u64>,
}

impl Pair {
    /// Settles both runs and their `sessions`, and compares them. Returns the pair, and the session of the
    /// original, which the pair treats as the run on the stage. The changed run is in `hidden`: at
    /// `wanted.shown` if that refers to the changed run, and otherwise at its end.
    pub(crate) async fn new(
        original: RunSource,
        wanted: &LinkedWhatIf,
        prepared: Option<&Question>,
        repetition: Repetition,
        mut sessions: [Box<Session>; 2],
        (repeater, part): (&Repeater, Range<u64>),
        meter: &Meter,
    ) -> (Self, Session) {
        let Repetition { played, script, change, repeated, experiment, second_part } = repetition;
        let runs = [
            SettledRun::from_script(&played, &script, meter).await,
            SettledRun::from_repeated(&repeated, meter).await,
        ];
        let sides = runs.each_ref();
        let shown = usize::from(wanted.shows_changed);
        let starts = [script.start.clone(), repeated.start.clone()];
        for (session, run) in sessions.iter_mut().zip(sides) {
            session.player.extend_to(&run.source.with_replies, meter, |_| {}).await;
        }
        let mut context = Context::new(&change, &played.run, remarks::obstacle(&repeated));
        context.names_runs = second_part.is_some();
        let mut sequel_sentence = None;
        if let Some(part) = &second_part {
            let mut after = None;
            if !part.is_at_end
                && let Some(first) = part.indexes.first().and_then(|it| runs[0].actions.get(*it))
            {
                sessions[0].player.show_position(first.position, meter).await;
                // A caption without an event is a hint, and no step.
                let caption = sessions[0].player.view_model().caption;
                after = Some(if caption.event.is_some() { caption.text() } else { String::new() });
            }
            sequel_sentence =
                remarks::sequel(&script, &repeated, &part.indexes, after, &context.names);
        }
        for session in &mut sessions {
            session.player.show_position(u64::MAX, meter).await;
        }
        let players = sessions.each_ref().map(|session| &session.player);
        let opens_at = match wanted.shown {
            Some(moment) => Some(
                position_of(moment, &runs[shown].source.with_replies, players[shown], meter).await,
            ),
            None => None,
        };
        let mut model = PairModel {
            names: ["original".to_owned(), change.label()],
            settings: settings(&change, &played.run),
            line: change.line(&played.run).map(|line| line.to_string()),
            last_step: prepared.map(|it| {
                format!("Both runs leave the talk {}, and then settle.", it.what_if.moment)
            }),
            shows_changed: false,
            end: runs[0].source.run.end,
            warnings: remarks::warnings(&played.run, &repeated, players[1]),
            scoreboard: Scoreboard::new(sides),
            remarks: remarks::all(&change, &played.run, &repeated, sides),
            note: context.note,
            tries: 1,
        };
        let mut first_answer = None;
        let answer = if let Some(Question { what_if, .. }) = prepared {
            Box::pin(Answer::prepared(what_if, &script, &repeated, &model, meter)).await
        } else {
            let baselines = second_part.as_ref().map(|part| &part.baselines);
            let (evidence, _) =
                Box::pin(experiment.gather(sides, baselines, repeater, part, meter)).await;
            model.tries = evidence.samples.len();
            if second_part.is_none() {
                first_answer = Some(FirstAnswer::new(sides, &evidence, context.clone()));
            }
            let mut verdict = Verdict::new(sides, &evidence, &context);
            if verdict.adds_duplicates {
                // Such a setting can be the real cause: a short max age also shortens the duplicate window.
                verdict.details.extend(remarks::following_settings(&change, sides));
            }
            if let Some(part) = &second_part {
                verdict.about_second_part(
                    sides,
                    &context,
                    &part.indexes,
                    part.additions.first_answer.as_ref(),
                    remarks::left_out_sequel(&script, &repeated, &part.indexes, &context.names),
                    remarks::is_idle_sequel(&script, &repeated, &part.indexes),
                );
                verdict.details.extend(part.displaced.clone());
            } else if !verdict.is_harmful {
                let warnings = model.warnings.iter().filter(|it| **it != verdict.sentence);
                verdict.details.extend(warnings.cloned());
            }
            Box::pin(Answer::from_verdict(verdict, &change, sides, players, &model, meter)).await
        };
        let [on_stage, mut hidden] = sessions;
        if wanted.shows_changed
            && let Some(position) = opens_at
        {
            hidden.player.show_position(position, meter).await;
        }
        let mut asked = LinkedWhatIf::new(wanted.change.clone());
        let additions = match second_part {
            Some(part) => {
                asked.sequel = wanted.sequel;
                asked.sequel_moments.clone_from(&wanted.sequel_moments);
                part.additions
            }
            None => Additions::none(&original, script.world.now(), first_answer),
        };
        let pair = Self {
            question: short(&change.question(&played.run), MAX_LABEL_CHARS),
            sequel_sentence,
            original,
            original_end: script.world.clone(),
            wanted: asked,
            additions,
            actions_being_added: 0,
            starts,
            runs,
            hidden: *hidden,
            model,
            answer,
            opens_at,
        };
        (pair, *on_stage)
    }

    /// Returns the settled worlds of the original and of the changed run.
    pub(crate) fn settled_worlds(&self) -> [&World; 2] {
        self.runs.each_ref().map(|run| &run.world)
    }

    /// Returns the run on the stage.
    pub(crate) fn shown(&self) -> &RunSource {
        &self.runs[usize::from(self.model.shows_changed)].source
    }

    /// Returns the inputs that restart the publishers stopped for settling.
    pub(crate) fn inputs_to_resume(&self, player: &Player) -> Vec<Input> {
        let mut inputs = Vec::new();
        for stop in &self.runs[usize::from(self.model.shows_changed)].stops {
            if let Input::SetBehaviour { client, .. } = &stop.input
                && player.playback().inputs().contains(stop)
            {
                inputs.push(Input::ChangeSetting {
                    client: client.clone(),
                    setting: "limit".to_owned(),
                    value: "none".to_owned(),
                });
            }
        }
        inputs
    }

    pub(crate) fn switch(&mut self, stage: &mut OnStage<'_>) {
        self.hidden.exchange(stage);
        self.model.shows_changed = !self.model.shows_changed;
        self.model.end = self.shown().run.end;
    }

    /// Returns a link to both runs, and to a moment of the one on the stage or else to the slide.
    pub(crate) fn link(&self, shown: Option<RecordedMoment>) -> SavedRun {
        let mut what_if = self.wanted.clone().with_outcomes(self.settled_worlds());
        what_if.shows_changed = self.model.shows_changed;
        what_if.shown = shown;
        let mut link = self.original.link();
        link.what_if = Some(what_if);
        link
    }
}

/// Returns the position of a saved moment in the run that a player has. The saved position counts only if it
/// has the saved time.
async fn position_of(
    moment: RecordedMoment,
    run: &RecordedRun,
    player: &Player,
    meter: &Meter,
) -> u64 {
    let Some(at) = moment.at else { return moment.position };
    // `world_at` stops at the time or at the position, whichever comes first.
    let world = player.world_at(run, at, moment.position, meter).await;
    if world.now() == at && (moment.is_tied || !RecordedMoment::now(&world).is_tied) {
        return world.position();
    }
    player.world_at(run, at, u64::MAX, meter).await.position()
}

/// Returns the setting that is changed, with its value in the original and in the changed run.
fn settings(change: &Change, run: &RecordedRun) -> [String; 2] {
    let Some(kind) = change.row() else { return Default::default() };
    let offer = kind.offers(run).into_iter().find(|offer| offer.target == change.target);
    let before: Vec<String> =
        offer.iter().flat_map(|it| &it.values).map(|value| kind.format(value)).collect();
    let before = short(&before.join(", then "), MAX_LABEL_CHARS);
    if before.is_empty() || kind.changes_action() {
        return Default::default();
    }
    let values = [before, kind.format(&change.value)];
    if kind.name == kinds::REPLICAS.name {
        return values.map(|value| format!("{}: {}", kind.title, value.replace('R', "")));
    }
    values.map(|value| format!("{}: {value}", kind.title))
}
