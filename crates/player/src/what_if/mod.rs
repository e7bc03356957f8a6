//! What if…: a run beside the same run with one change.
//!
//! When both runs have settled, a [`Scoreboard`] shows their numbers.
//!
//! The page has one player, the one on the stage. [`WhatIf`] holds the others: the second run of the pair,
//! and the user's own session while that is neither of the two, as in a lesson. It exchanges them with the
//! one on the stage, and knows nothing of how they play.

mod job;
mod leads;
mod menu;
mod model;
mod pair;
mod remarks;
mod scoreboard;
mod settled;
mod side_by_side;
mod source;

use windtunnel_engine::world::results::Results;
use windtunnel_engine::world::what_if::{CHANGES, Change};
use windtunnel_lesson::link::{Link, LinkedWhatIf, SceneRef};

use super::player::Player;
use super::player::command::PlayerCommand;
use job::{Compared, Job, Outcome};
use pair::{Pair, Parked};
use source::Source;

pub use menu::{MenuChoice, MenuRow, MenuTarget, WhatIfMenu};
pub use model::{PairModel, Progress, WhatIfModel};
pub use pair::OnStage;
pub use scoreboard::{ScoreCell, ScoreRow, Scoreboard};
pub use side_by_side::Still;

/// The notice when an action ends a comparison.
const COMPARISON_ENDED: &str = "You did something new, so the comparison has ended.";
/// The same notice, if a lesson waits for the user's return.
const NOT_SAVED: &str = "You did something new, so the comparison has ended. Nothing you do in this run \
    is saved. To continue your own work, press Back to the original.";
/// The reason why a run cannot be repeated while it has unapproved code from a link or a saved session.
const NOT_APPROVED: &str =
    "It contains a program that you have not run on this page. Press Run first.";

/// The comparison of two runs, and the work that leads to it.
#[derive(Debug, Default)]
pub struct WhatIf {
    job: Option<Job>,
    pair: Option<Pair>,
    /// The user's own session, while another one has taken its place.
    own_session: Option<Parked>,
    /// True if that session was playing when the user asked.
    was_playing: bool,
}

/// Commands.
impl WhatIf {
    /// Begins to repeat the run with a change. While two runs are compared, the change applies to the
    /// original one.
    pub fn choose(&mut self, stage: &mut OnStage<'_>, change: Change) {
        if self.pair.is_none() && self.own_session.is_none() {
            self.was_playing = stage.player.runner().is_showing();
        }
        stage.player.dispatch(PlayerCommand::Pause);
        let source = self.original(stage.scene, stage.player);
        stage.player.dispatch(PlayerCommand::DismissNotice);
        self.start(stage, source, LinkedWhatIf { change, shows_changed: true, position: None });
    }

    /// Begins to repeat the run with a change whose value the user has typed.
    ///
    /// # Errors
    /// The kind or the value is invalid, or there is no run to repeat. The message is for the user.
    pub fn choose_typed(
        &mut self,
        stage: &mut OnStage<'_>,
        kind: &str,
        target: &str,
        text: &str,
    ) -> Result<(), String> {
        let kind = CHANGES.iter().find(|row| row.name == kind).ok_or("Choose a kind of change.")?;
        let change = kind.read(&self.original(stage.scene, stage.player)?.run, target, text)?;
        self.choose(stage, change);
        Ok(())
    }

    /// Begins to rebuild the pair of a link, if it has one.
    pub fn open_link(&mut self, stage: &mut OnStage<'_>, link: &Link) {
        if let Some(wanted) = link.what_if.clone() {
            self.start(stage, Source::from_link(link), wanted);
        }
    }

    /// Stops the work.
    pub fn stop(&mut self) {
        self.job = None;
    }

    /// Works for a slice. Returns true if there is more to do.
    pub fn work(&mut self, stage: &mut OnStage<'_>) -> bool {
        let Some(job) = self.job.take() else { return false };
        if let Err(why) = self.continue_job(stage, job) {
            show_cannot_repeat(stage, &why);
        }
        self.release_workers(stage);
        self.job.is_some()
    }

    /// Returns whether the job is blocked until a worker replies. The player on the stage sends the worker's
    /// commands and receives its reply.
    pub fn waits_for_worker(&self) -> bool {
        self.job.as_ref().is_some_and(Job::is_waiting)
    }

    /// Puts the other run of the pair on the stage, at the same time, or at its end.
    pub fn switch(&mut self, stage: &mut OnStage<'_>) {
        let Some(pair) = &mut self.pair else { return };
        let world = stage.player.world();
        let is_at_end = world.position() >= pair.shown().run.end;
        let seek =
            if is_at_end { PlayerCommand::Last } else { PlayerCommand::SeekTime(world.now()) };
        pair.shows_both = false;
        pair.switch(stage);
        stage.player.dispatch(seek);
    }

    /// Gives the whole stage to the changed run, or to the original.
    pub fn show_one(&mut self, stage: &mut OnStage<'_>, is_changed: bool) {
        let Some(pair) = &mut self.pair else { return };
        pair.shows_both = false;
        if pair.shows_changed != is_changed {
            self.switch(stage);
        }
    }

    /// Plays the changed run, or the original, from its beginning on the whole stage.
    pub fn play_one(&mut self, stage: &mut OnStage<'_>, is_changed: bool) {
        self.show_one(stage, is_changed);
        stage.player.dispatch(PlayerCommand::First);
        stage.player.dispatch(PlayerCommand::Play);
    }

    /// Shows both outcomes side by side again.
    pub fn show_both(&mut self, stage: &mut OnStage<'_>) {
        let Some(pair) = &mut self.pair else { return };
        pair.shows_both = true;
        stage.player.dispatch(PlayerCommand::SeekPosition(pair.shown().run.end));
    }

    /// Ends everything, and puts the user's own session on the stage.
    pub fn end(&mut self, stage: &mut OnStage<'_>) {
        self.end_pair(stage);
        if let Some(mut own_session) = self.own_session.take() {
            own_session.exchange(stage);
        }
        if self.was_playing {
            stage.player.dispatch(PlayerCommand::Resume);
        }
        *self = Self::default();
    }

    /// Ends the comparison if the user has acted. They continue in the run on the stage, and their own
    /// session is kept.
    pub fn end_if_user_acted(&mut self, stage: &mut OnStage<'_>) {
        self.release_workers(stage);
        let player = &*stage.player;
        if let Some(pair) = &mut self.pair
            && !player.runner().is_working()
            && player.world().position() != pair.shown().run.end
        {
            // The user has begun to move through the run on the stage.
            pair.shows_both = false;
        }
        let of_job = self.job.as_ref().map(|job| &job.source);
        let Some(source) = self.pair.as_ref().map(Pair::shown).or(of_job) else { return };
        if player.playback().playthrough().is_some() || source.is_played_by(player) {
            return;
        }
        self.job = None;
        if let Some(pair) = self.pair.take() {
            for input in pair.inputs_to_resume(stage.player) {
                stage.player.dispatch(PlayerCommand::ApplyInput(input));
            }
            if pair.shows_changed {
                self.own_session.get_or_insert(pair.hidden);
            }
            let notice = if self.is_stage_unsaved() { NOT_SAVED } else { COMPARISON_ENDED };
            stage.player.dispatch(PlayerCommand::ShowNotice(notice.to_owned()));
        }
    }
}

/// Queries.
impl WhatIf {
    /// Returns the changes that apply to the run.
    pub fn menu(&self, scene: &SceneRef, player: &Player) -> WhatIfMenu {
        let source = match self.original(scene, player) {
            Ok(source) => source,
            Err(why) => return WhatIfMenu { refusal: Some(why), ..WhatIfMenu::default() },
        };
        let world = match (&self.pair, player.whole_story()) {
            (Some(pair), _) => &pair.worlds[0],
            (None, Some(story)) => story.history().head(),
            (None, None) => player.playback().last_world(),
        };
        menu::build(&source, world)
    }

    /// Returns the pictures of the original's and the changed run's outcome, if both fit on the stage.
    pub fn outcomes(&self, player: &Player) -> Option<[Still; 2]> {
        side_by_side::pictures(&self.pair.as_ref()?.worlds, player.view())
    }

    /// Returns the data that the page shows for the what-if.
    pub fn model(&self) -> WhatIfModel {
        WhatIfModel {
            progress: self.job.as_ref().map(Job::progress),
            pair: self.pair.as_ref().map(Pair::model),
            is_away: self.pair.is_none() && self.own_session.is_some(),
            is_unsaved: self.is_stage_unsaved(),
        }
    }

    /// Returns the names and the results of both settled runs: the original, then the changed one.
    pub fn results(&self) -> Option<[(&str, &Results); 2]> {
        self.pair.as_ref().map(Pair::results)
    }

    /// Returns a link to the pair, if there is one. `player` is the one on the stage.
    pub fn link(&self, player: &Player) -> Option<Link> {
        let of_pair = self.pair.as_ref().map(|pair| pair.link(player.world().position()));
        of_pair.or_else(|| self.job.as_ref().map(Job::link))
    }

    /// Returns the session to save for a reload, if that is not the one on the stage: a lesson that waits,
    /// or the user's own run while it is compared.
    pub fn parked_session(&self) -> Option<(&SceneRef, &Player)> {
        let own = self
            .own_session
            .as_ref()
            .filter(|own| self.pair.is_some() || own.player.playback().playthrough().is_some());
        let original =
            self.pair.as_ref().filter(|pair| pair.shows_changed).map(|pair| &pair.hidden);
        own.or(original).map(|parked| (&parked.scene, &parked.player))
    }

    /// Returns whether the user has acted in a run that is not the one to save.
    fn is_stage_unsaved(&self) -> bool {
        self.pair.is_none() && self.parked_session().is_some()
    }

    fn original(&self, scene: &SceneRef, player: &Player) -> Result<Source, String> {
        let of_pair = self.pair.as_ref().map(|pair| Ok(pair.original.clone()));
        of_pair.unwrap_or_else(|| Source::from_player(scene, player))
    }
}

/// The work.
impl WhatIf {
    fn start(
        &mut self,
        stage: &mut OnStage<'_>,
        source: Result<Source, String>,
        wanted: LinkedWhatIf,
    ) {
        self.job = None;
        match source {
            Ok(source) if source.is_approved(stage.player.workers_mut()) => {
                self.job = Some(Job::new(source, wanted, stage.player));
            }
            Ok(_) => show_cannot_repeat(stage, NOT_APPROVED),
            Err(why) => show_cannot_repeat(stage, &why),
        }
    }

    fn release_workers(&self, stage: &mut OnStage<'_>) {
        if self.job.is_none() {
            stage.player.workers_mut().end_repeat();
        }
    }

    fn continue_job(&mut self, stage: &mut OnStage<'_>, mut job: Job) -> Result<(), String> {
        match job.run_slice(stage.player.workers_mut())? {
            Outcome::Working => {}
            Outcome::Settled(runs) => {
                let original = job.source.continued(runs.original.run.clone());
                job.open(*runs, !self.has_session_of(&original, stage));
            }
            Outcome::Compared(compared) => {
                self.show_pair(stage, *compared, &job.wanted);
                return Ok(());
            }
        }
        self.job = Some(job);
        Ok(())
    }

    /// Returns whether all of a run is on the stage, or will be when the comparison ends.
    fn has_session_of(&self, source: &Source, stage: &OnStage<'_>) -> bool {
        let (scene, player) = match self.pair.as_ref().filter(|pair| pair.shows_changed) {
            Some(pair) => (&pair.hidden.scene, &pair.hidden.player),
            None => (&*stage.scene, &*stage.player),
        };
        source.is_in(scene)
            && player.playback().playthrough().is_none()
            && source.is_played_by(player)
            && player.playback().positions().1 >= source.run.end
    }

    fn show_pair(&mut self, stage: &mut OnStage<'_>, compared: Compared, wanted: &LinkedWhatIf) {
        let Compared { mut pair, original } = compared;
        self.end_pair(stage);
        if let Some(mut other) = original {
            other.exchange(stage);
            self.own_session.get_or_insert(other);
        }
        if wanted.shows_changed {
            pair.switch(stage);
        } else {
            let position = wanted.position.unwrap_or(pair.shown().run.end);
            stage.player.dispatch(PlayerCommand::SeekPosition(position));
        }
        self.pair = Some(pair);
    }

    /// Drops the pair, with its original run on the stage.
    fn end_pair(&mut self, stage: &mut OnStage<'_>) {
        if let Some(mut pair) = self.pair.take().filter(|pair| pair.shows_changed) {
            pair.switch(stage);
        }
    }
}

fn show_cannot_repeat(stage: &mut OnStage<'_>, why: &str) {
    stage.player.dispatch(PlayerCommand::ShowNotice(format!("The run cannot be repeated. {why}")));
}

#[cfg(test)]
mod tests;
