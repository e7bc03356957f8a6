//! Two runs that are compared: one is on the stage, the other one waits.

use std::mem::swap;

use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::results::Results;
use windtunnel_engine::world::what_if::{Change, Repeated, Run};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::link::{Link, LinkedWhatIf, SceneRef};
use windtunnel_view::base::format::short;

use super::menu::MAX_LABEL_CHARS;
use super::model::PairModel;
use super::remarks;
use super::scoreboard::Scoreboard;
use super::settled::SettledRun;
use super::source::Source;
use crate::player::command::PlayerCommand;
use crate::player::{self, Opened, Player, Status};

/// The session on the stage.
#[derive(Debug)]
pub struct OnStage<'a> {
    /// The scene in which it began.
    pub scene: &'a mut SceneRef,
    /// Its player.
    pub player: &'a mut Player,
    /// True if the person prefers reduced motion; it is passed on to each player that comes on the stage.
    pub reduced_motion: bool,
}

/// A session that is not on the stage.
#[derive(Debug)]
pub(super) struct Parked {
    pub(super) scene: SceneRef,
    pub(super) player: Player,
}

impl Parked {
    /// Replays a run, and goes to a position of it.
    pub(super) async fn open(source: &Source, shown: u64, meter: &Meter) -> Result<Self, String> {
        let link = source.link();
        let saved = player::Source::Saved { shown: shown.min(link.position), link, is_talk: false };
        let opened = player::open(saved, meter, &Status::default()).await;
        let Opened { scene, player, .. } = opened.map_err(|why| why.to_string())?;
        Ok(Self { scene, player })
    }

    /// Changes places with the session on the stage.
    pub(super) fn exchange(&mut self, stage: &mut OnStage<'_>) {
        self.player.dispatch(PlayerCommand::SetHints(stage.player.view().hints()));
        self.player.dispatch(PlayerCommand::SetReducedMotion(stage.reduced_motion));
        self.player.view_mut().fold_like(stage.player.view());
        self.player.take_playground_of(stage.player);
        self.player.take_workers_of(stage.player);
        swap(&mut self.scene, stage.scene);
        swap(&mut self.player, stage.player);
    }
}

/// A run, and the same run with a change.
#[derive(Debug)]
pub(super) struct Pair {
    /// The original run, which other changes are applied to.
    pub(super) original: Source,
    /// The changed run.
    changed: Source,
    /// Both of these up to the moments at which they have settled, as the stage plays them.
    settled: [Source; 2],
    change: Change,
    pub(super) shows_changed: bool,
    /// See [`PairModel::shows_both`].
    pub(super) shows_both: bool,
    /// The settled worlds of the original and of the changed run.
    pub(super) worlds: [World; 2],
    /// The session of the run that is not on the stage.
    pub(super) hidden: Parked,
    /// The results of the original and of the changed run, when they had settled.
    results: [Results; 2],
    model: PairModel,
}

impl Pair {
    /// Creates a pair whose original is on the stage. The changed run waits at the wanted position.
    pub(super) async fn new(
        original: Source,
        wanted: LinkedWhatIf,
        repeated: Repeated,
        runs: [SettledRun; 2],
        meter: &Meter,
    ) -> Result<Self, String> {
        let sides = runs.each_ref();
        let change = wanted.change;
        let scoreboard = Scoreboard::new(sides);
        let model = PairModel {
            names: [original.name.clone(), change.label()],
            settings: settings(&change, &original.run),
            shows_both: false,
            shows_changed: false,
            end: original.run.end,
            refusal: remarks::refusal(&repeated.remarks),
            is_same: !scoreboard.has_difference() && !remarks::has_failure(&repeated.remarks),
            scoreboard,
            remarks: remarks::all(&change, &original.run, &repeated, sides),
            note: change.row().map_or("", |kind| kind.note),
        };
        let changed = Source::new(change.label(), repeated.run);
        let [before, after] = runs;
        let results = [before.results, after.results];
        let settled = [original.continued(before.run), changed.continued(after.run)];
        let position = if wanted.shows_changed { wanted.position } else { None };
        let position = position.unwrap_or(settled[1].run.end);
        let hidden = Parked::open(&settled[1], position, meter).await?;
        Ok(Self {
            original,
            changed,
            settled,
            change,
            shows_changed: false,
            shows_both: wanted.position.is_none(),
            worlds: [before.world, after.world],
            hidden,
            results,
            model,
        })
    }

    /// Returns the run on the stage.
    pub(super) const fn shown(&self) -> &Source {
        let [original, changed] = &self.settled;
        if self.shows_changed { changed } else { original }
    }

    /// Returns the inputs that let those apps go on which were stopped to settle the run of a player.
    pub(super) fn inputs_to_resume(&self, player: &Player) -> Vec<Input> {
        let unsettled = if self.shows_changed { &self.changed } else { &self.original };
        let mut inputs = Vec::new();
        for stop in self.shown().run.inputs.iter().skip(unsettled.run.inputs.len()) {
            if let Input::SetBehaviour { client, .. } = &stop.input
                && player.playback().inputs().contains(stop)
            {
                let client = client.clone();
                inputs.push(Input::ChangeSetting {
                    client,
                    setting: "limit".to_owned(),
                    value: "none".to_owned(),
                });
            }
        }
        inputs
    }

    pub(super) fn switch(&mut self, stage: &mut OnStage<'_>) {
        self.hidden.exchange(stage);
        self.shows_changed = !self.shows_changed;
    }

    pub(super) fn model(&self) -> PairModel {
        PairModel {
            shows_changed: self.shows_changed,
            shows_both: self.shows_both,
            end: self.shown().run.end,
            ..self.model.clone()
        }
    }

    pub(super) fn results(&self) -> [(&str, &Results); 2] {
        [(&self.original.name, &self.results[0]), (&self.changed.name, &self.results[1])]
    }

    /// Returns a link to both runs, and to a position of the one on the stage.
    pub(super) fn link(&self, position: u64) -> Link {
        let change = self.change.clone();
        let shows_changed = self.shows_changed;
        let position = if self.shows_both { None } else { Some(position) };
        let mut link = self.original.link();
        link.what_if = Some(LinkedWhatIf { change, shows_changed, position });
        link
    }
}

/// Returns the thing that is changed, with its value in the original and in the changed run.
fn settings(change: &Change, run: &Run) -> [String; 2] {
    let Some(kind) = change.row() else { return Default::default() };
    if change.is_seed() {
        return [run.topology.seed.to_string(), kind.format(&change.value)]
            .map(|seed| format!("seed {seed}"));
    }
    let subject = change.subject(run);
    let after = kind.format(&change.value);
    let offer = kind.offers(run).into_iter().find(|offer| offer.target == change.target);
    let before: Vec<String> =
        offer.iter().flat_map(|it| &it.values).map(|value| kind.format(value)).collect();
    let before = short(&before.join(", then "), MAX_LABEL_CHARS);
    if before.is_empty() {
        return [subject, change.label()];
    }
    let name =
        if kind.api_name().is_some() { kind.name.to_owned() } else { format!("{}:", kind.title) };
    [before, after].map(|value| format!("{name} {value} ({subject})"))
}
