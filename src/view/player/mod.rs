//! The player: the current moment, and all ways to get to another one.
//!
//! It owns the history of a world. The page gives it [`PlayerCommand`]s, lets it [`Player::tick`]
//! while it [`Player::is_active`], and draws the [`ViewModel`] it gives; there is no other way to the
//! engine. Long runs are done in slices, so that a tick never takes long.
//!
//! Its parts: the [`playback`] moves time, on the [`timeline`] of all branches, and asks the [`lesson`] and
//! the console for inputs; the [`view_state`] draws. The player itself looks ahead and shows films.

mod act;
mod cache;
pub mod command;
mod console;
mod film;
mod idle;
mod lesson;
mod lookahead;
mod navigate;
mod play;
mod playback;
mod present;
mod reference_run;
mod reload;
mod replay;
mod resume;
mod scrub;
mod sight;
mod signals;
mod step;
mod timeline;
mod until;
mod view_state;
mod waits;

use crate::kernel::{LoggedInput, Span};
use crate::world::{Input, World};

use super::actions::buttons;
use super::base::entity::Entity;
use super::base::traffic_class::Class;
use super::inspect::FEW_ROWS;
use super::model::ViewModel;
use command::PlayerCommand;

use playback::{Goal, Mode, Playback};
use view_state::ViewState;

pub use reload::SavedLesson;
pub use replay::is_talk;
pub use waits::{LONGEST_WAIT_MS, Pacing, Wait, pacing};

/// The longest virtual time of a run until idle, or to the end of a given operation.
const TO_IDLE: Span = Span::secs(300);
/// The longest time a tick can advance. A longer gap does not mean a slow machine: the page was hidden.
const LONGEST_TICK_MS: f64 = 100.0;

/// Plays a world.
#[derive(Debug)]
pub struct Player {
    /// The current moment, and everything that moves it.
    pub playback: Playback,
    /// The state of the view: what the user has selected, folded and filtered.
    pub view: ViewState,
    /// The state while looking ahead.
    ahead: Option<lookahead::Ahead>,
    /// True if the effects of the action go on after the film.
    goes_on: bool,
    notice: Option<String>,
}

impl Player {
    /// Creates a player for a world at its beginning; it rests.
    pub fn new(world: World) -> Self {
        let view = ViewState::new(world.topology());
        let playback = Playback::new(world);
        Self { playback, view, ahead: None, goes_on: false, notice: None }
    }

    /// Creates a player for a recorded session: gives the inputs at their recorded positions and sets the
    /// cursor to `position` (or to the end of the session, if that comes first).
    pub fn replay(world: World, inputs: &[LoggedInput<Input>], position: Option<u64>) -> Self {
        let mut player = Self::new(world);
        player.playback.give_again(inputs, position);
        player
    }

    /// Shows a notice until it is dismissed.
    pub fn tell(&mut self, notice: String) {
        self.notice = Some(notice);
    }

    /// Carries out a command.
    pub fn command(&mut self, command: PlayerCommand) {
        if matches!(command, PlayerCommand::Cancel) {
            self.playback.replay = None;
            self.playback.timeline.set_script(false);
        }
        if !command.only_looks() {
            self.finish();
        }
        let is_off_script = self.playback.timeline.is_off_script();
        if command.is_step() && !is_off_script {
            // It was about the moment before.
            self.notice = None;
        }
        self.dispatch(command);
        self.tell_of_script(is_off_script);
        self.after_command();
    }

    /// Finishes looking ahead, so that the user can act. While the user steps, the film of a step ends as
    /// well: then it does not matter how early the next key is pressed. Nothing waits for a condition any
    /// longer.
    fn finish(&mut self) {
        self.playback.wanted = None;
        while self.is_restoring() {
            self.repeat();
        }
        while self.ahead.is_some() {
            self.look_ahead();
        }
        if self.playback.is_stepping && self.playback.lesson.course.is_none() {
            self.end_film();
        }
    }

    fn after_command(&mut self) {
        if self.ahead.is_none() {
            self.playback.follow_lesson();
            self.go_on_in_lesson();
            self.playback.lesson.reveal(&self.playback.timeline);
        }
        self.tell_unmet();
    }

    fn dispatch(&mut self, command: PlayerCommand) {
        let playback = &mut self.playback;
        match command {
            PlayerCommand::Toggle if playback.mode != Mode::Rest => playback.rest(),
            PlayerCommand::Play | PlayerCommand::Toggle => self.start(),
            PlayerCommand::Pause | PlayerCommand::Cancel => playback.rest(),
            PlayerCommand::StepForward => self.step_forward(),
            PlayerCommand::StepBack => self.step_back(),
            PlayerCommand::NextPart => self.next_part(),
            PlayerCommand::PreviousPart => self.previous_part(),
            PlayerCommand::HopForward => {
                playback.is_stepping = true;
                playback.hop_forward(self.view.reduced_motion);
            }
            PlayerCommand::HopBack => {
                playback.is_stepping = true;
                playback.hop_back();
            }
            PlayerCommand::StepOver => {
                playback.before_time_passes();
                playback.step_over();
            }
            PlayerCommand::RunToIdle => {
                playback.before_time_passes();
                playback.run(Goal::Idle, TO_IDLE);
            }
            PlayerCommand::RunOperation(client, op) => playback.run(Goal::Op(client, op), TO_IDLE),
            PlayerCommand::SeekPosition(position) => playback.seek(position),
            PlayerCommand::SeekTime(at) => playback.seek_time(at),
            PlayerCommand::SeekFraction(fraction) => playback.seek_fraction(fraction),
            PlayerCommand::SeekEvent(event) => {
                let position = playback.timeline.strand().track.position_of(event);
                playback.seek(position);
            }
            PlayerCommand::First => playback.seek(0),
            PlayerCommand::Last => playback.seek(u64::MAX),
            PlayerCommand::SetPace(pace) => playback.pace = pace,
            PlayerCommand::Press(process) => {
                if let Some(input) = buttons::publish(playback.timeline.world(), process) {
                    self.act(input);
                }
            }
            PlayerCommand::AddApp(kind) => self.add_app(kind),
            PlayerCommand::Act(input) => self.act(input),
            PlayerCommand::Lesson(command) => self.lesson_command(command),
            PlayerCommand::ShowClass(class, shown) => self.show_classes(&[class], shown),
            PlayerCommand::ToggleInner => {
                let shown = playback.timeline.filter.inner() != Some(true);
                self.show_classes(&Class::INNER, shown);
            }
            PlayerCommand::FoldLanes(cluster, folded) => {
                self.view.folds.insert(cluster, folded);
                self.view.version += 1;
            }
            PlayerCommand::SwitchBranch(branch) => playback.switch_branch(branch),
            PlayerCommand::Undo => playback.undo(),
            PlayerCommand::MoreRows => {
                self.view.rows *= 2;
                self.view.cache.inspection = cache::Cached::default();
            }
            PlayerCommand::Select(entity) => {
                self.view.rows = FEW_ROWS;
                self.view.cache.inspection = cache::Cached::default();
                if let Some(entity) = &entity {
                    playback.lesson.looked_at(&playback.timeline, entity);
                }
                if let Some(Entity::App(process)) = entity {
                    let name = playback.timeline.world().name(process).to_owned();
                    playback.timeline.type_as(name);
                }
                self.view.selection = entity;
            }
            PlayerCommand::SwitchView(stream) => self.view.switch_view(stream),
            PlayerCommand::Fold(cluster) => self.view.fold(cluster),
            PlayerCommand::Hover(entity) => self.view.hover = entity,
            PlayerCommand::SetHints(hints) => self.view.hints = hints,
            PlayerCommand::SetReducedMotion(reduced) => self.view.reduced_motion = reduced,
            PlayerCommand::DismissNotice => self.notice = None,
            PlayerCommand::ShowDetails(shown) => playback.lesson.details = shown,
        }
    }

    /// Lets screen time pass. Returns true if there is more to come: then call it again with the next
    /// animation frame, and draw each time.
    pub fn tick(&mut self, screen_ms: f64) -> bool {
        let ms = if screen_ms.is_finite() { screen_ms.clamp(0.0, LONGEST_TICK_MS) } else { 0.0 };
        self.playback.signals.screen_ms += ms;
        match self.playback.mode {
            Mode::Rest => self.repeat(),
            Mode::Play | Mode::Hop => self.playback.play_on(ms, &self.view.places),
            Mode::Run(run) => self.playback.run_on(run),
            Mode::Ahead => self.look_ahead(),
            Mode::Highlights => self.film_on(ms),
        }
        if self.playback.expected.is_some_and(|at| at <= self.world().now()) {
            self.playback.follow_console();
        }
        self.after_command();
        self.playback.avoid_wrong_question();
        self.playback.signals.fade();
        self.is_active()
    }

    /// Returns whether it needs ticks: it plays, runs, or something on the screen still fades. If not, no
    /// animation frames are needed.
    pub fn is_active(&self) -> bool {
        let signals = &self.playback.signals;
        let fades = !self.view.reduced_motion && !signals.pulses.is_empty();
        let tells = signals.skipped.is_some() || signals.to_announce.is_some();
        self.playback.mode != Mode::Rest || fades || tells || self.is_restoring()
    }

    /// Returns the picture of this moment.
    pub fn view_model(&mut self) -> ViewModel {
        match &self.ahead {
            Some(ahead) => ViewModel::clone(&ahead.picture),
            None => self.show(),
        }
    }

    /// Returns the world at the current moment.
    pub fn world(&self) -> &World {
        self.playback.timeline.world()
    }
}

#[cfg(test)]
mod app_tests;
#[cfg(test)]
mod label_tests;
#[cfg(test)]
mod lesson_tests;
#[cfg(test)]
mod step_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod trace_tests;
