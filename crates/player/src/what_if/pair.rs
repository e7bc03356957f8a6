//! Two runs that are compared: one is on the stage, the other one waits.

use std::mem::swap;

use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::results::Results;
use windtunnel_engine::world::what_if::{Change, Repeated};
use windtunnel_lesson::link::{Link, LinkedWhatIf, SceneRef};

use super::difference;
use super::judged::Judged;
use super::model::PairModel;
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
        if let Some(playground) = stage.player.playback().playground() {
            self.player.set_playground(std::sync::Arc::clone(playground));
        }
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
    /// The changed run, which other seeds are tried for.
    pub(super) changed: Source,
    /// Both of these up to the moments that were judged, as the stage plays them.
    judged: [Source; 2],
    pub(super) change: Change,
    pub(super) shows_changed: bool,
    /// The session of the run that is not on the stage.
    pub(super) hidden: Parked,
    /// The results of the original and of the changed run, when they had settled.
    results: [Results; 2],
    model: PairModel,
}

impl Pair {
    /// Creates a pair whose original is on the stage. The changed run waits at a position.
    pub(super) async fn new(
        original: Source,
        change: Change,
        repeated: Repeated,
        judged: [Judged; 2],
        position: u64,
        meter: &Meter,
    ) -> Result<Self, String> {
        let sides = judged.each_ref();
        let caveat = Some(change.caveat().to_owned()).filter(|caveat| !caveat.is_empty());
        let remarks = difference::remarks(&original.run, &repeated.remarks);
        let sentence = difference::verdict(&change, sides, &repeated.remarks);
        // Another seed is meant to have other leaders.
        let leaders_sentence = if change.is_seed() {
            None
        } else {
            difference::other_leaders(&repeated.other_leaders)
        };
        let model = PairModel {
            names: [original.name.clone(), change.label()],
            subject: change.description(&original.run),
            shows_changed: false,
            end: original.run.end,
            sentence: leaders_sentence.map_or_else(
                || sentence.clone(),
                |leaders_sentence| format!("{sentence} {leaders_sentence}"),
            ),
            remarks: caveat
                .into_iter()
                .chain(remarks)
                .chain(difference::stopped_apps(sides))
                .collect(),
        };
        let changed = Source::new(change.label(), repeated.run);
        let [before, after] = judged;
        let results = [before.results, after.results];
        let judged = [original.continued(before.run), changed.continued(after.run)];
        let hidden = Parked::open(&judged[1], position, meter).await?;
        Ok(Self { original, changed, judged, change, shows_changed: false, hidden, results, model })
    }

    /// Returns the run on the stage.
    pub(super) const fn shown(&self) -> &Source {
        let [original, changed] = &self.judged;
        if self.shows_changed { changed } else { original }
    }

    pub(super) fn switch(&mut self, stage: &mut OnStage<'_>) {
        self.hidden.exchange(stage);
        self.shows_changed = !self.shows_changed;
    }

    pub(super) fn model(&self) -> PairModel {
        PairModel {
            shows_changed: self.shows_changed,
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
        let mut link = self.original.link();
        link.what_if = Some(LinkedWhatIf { change, shows_changed, position });
        link
    }
}
