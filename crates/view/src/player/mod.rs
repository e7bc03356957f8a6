//! The player: the current moment of a world, and all ways to get to another one.
//!
//! The page gives it [`PlayerCommand`]s, lets it [`Player::tick`] while it [`Player::is_active`], and draws
//! its [`ViewModel`]; there is no other way to the engine. Long runs are done in slices, so that a tick never
//! takes long.
//!
//! The player only decides what a command means. The state belongs to its parts, lowest first:
//!
//! - `Timeline`: all branches of history, and the cursor.
//! - `LessonRunner`: the lesson that is played on one of these branches.
//! - `Playback`: owns these two, and moves the cursor: plays, runs, seeks, undoes.
//! - `Lookahead`: runs the effects of an action at once. A few of its `Moments` are then shown as
//!   `Highlights`, in the sandbox as in a lesson.
//! - `SessionReplay`: applies recorded inputs again.
//! - `ViewState`: selection, folds and size; builds the view model.

pub(crate) mod command;
mod highlights;
mod input;
mod lesson_commands;
mod lesson_runner;
mod lookahead;
mod moments;
mod navigate;
mod pacing;
mod pick_moments;
mod playback;
mod programs;
mod queries;
mod reachability;
mod replay;
mod session;
mod terminal;
mod timeline;
mod timeline_scale;
mod under_way;
mod view_state;

use windtunnel_console::{LineHistory, Terminal};
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::world::World;

use super::actions::buttons;
use super::base::entity::Entity;
use super::model::ViewModel;
use super::query::promotion::successor;
use command::{PlayerCommand, ProgramCommand};
use lesson_runner::Divergence;
use lookahead::{Lookahead, Until};
use playback::{Mode, Playback};
use view_state::ViewState;

pub use lesson_commands::Prepared;
pub use pacing::{LONGEST_WAIT_MS, Pacing, Wait, pacing};
pub use replay::is_talk;
pub use session::SavedLesson;

/// The longest time a tick can advance. A longer gap does not mean a slow machine: the page was hidden.
const LONGEST_TICK_MS: f64 = 100.0;
/// The notice while the speaker tries something out beside a talk.
const OFF_TALK: &str = "You are trying something out. Page down leads back to the talk.";

/// Plays a world.
#[derive(Debug)]
pub struct Player {
    playback: Playback,
    view: ViewState,
    /// The lookahead under way, and the picture that is shown until it ends.
    lookahead: Option<(Lookahead, Box<ViewModel>)>,
    /// The session that is being restored.
    restore: Option<session::Restore>,
    /// True if only the first moment of the lookahead is shown.
    stops_at_first: bool,
    /// The screen time that the caption still needs before the first moment of the lookahead.
    reading_ms: f64,
    /// The place at which the lesson fails in the learner's world, while their task is still being shown.
    divergence: Option<Divergence>,
    /// The lines typed before, on any branch.
    lines: LineHistory,
    /// The typed commands that ask or wait, on any branch.
    terminal: Terminal,
    /// True if the last of these has changed the world.
    awaits_effects: bool,
    notice: Option<String>,
    /// The files that programs can open.
    files: Vec<Content>,
    /// The screen time for which it has waited for the reply of a worker, in milliseconds.
    silent_ms: f64,
}

impl Player {
    /// Creates a paused player for a world at its beginning.
    pub fn new(world: World) -> Self {
        Self::with_playback(Playback::new(world))
    }

    fn with_playback(playback: Playback) -> Self {
        Self {
            view: ViewState::new(playback.timeline().world().topology()),
            playback,
            lookahead: None,
            restore: None,
            stops_at_first: false,
            reading_ms: 0.0,
            divergence: None,
            lines: LineHistory::default(),
            terminal: Terminal::default(),
            awaits_effects: false,
            notice: None,
            files: Vec::new(),
            silent_ms: 0.0,
        }
    }

    /// Executes a command.
    pub fn dispatch(&mut self, command: PlayerCommand) {
        if command == PlayerCommand::Cancel {
            // Nothing could go on without that program's reply.
            if let Some(program) = self.silent_program().map(str::to_owned) {
                return self.dispatch(PlayerCommand::Program(ProgramCommand::Stop { program }));
            }
            self.restore = None;
            self.playback.set_talk(false);
            self.playback.lesson_mut().abandon_test();
            // A lesson cannot stop halfway.
            if !self.playback.is_in_lesson() {
                self.abandon_lookahead();
            }
        }
        let was_showing = self.is_showing();
        if command.ends_stepping() {
            self.playback.set_stepping(false);
        }
        if !command.is_view_only() {
            self.finish_pending_work();
        }
        let was_off_talk = self.playback.timeline().is_off_talk();
        if command.is_step() && !was_off_talk {
            // It was about the moment before.
            self.notice = None;
        }
        let Self { playback, view, .. } = self;
        match command {
            PlayerCommand::Toggle if was_showing => playback.pause(),
            PlayerCommand::Play | PlayerCommand::Toggle => self.play(),
            PlayerCommand::Pause | PlayerCommand::Cancel => playback.pause(),
            PlayerCommand::Skip => self.skip(),
            PlayerCommand::StepForward => self.step_forward(),
            PlayerCommand::StepBack => playback.step_back(),
            PlayerCommand::NextPart => self.next_part(),
            PlayerCommand::PreviousPart => self.previous_part(),
            PlayerCommand::HopForward => playback.hop_forward(view.reduced_motion()),
            PlayerCommand::HopBack => playback.hop_back(),
            PlayerCommand::StepOver => playback.step_over(),
            PlayerCommand::RunToIdle => playback.run_to_idle(),
            PlayerCommand::RunOperation(client, input) => self.run_operation(client, input),
            PlayerCommand::SeekPosition(position) => playback.seek(position),
            PlayerCommand::SeekTime(at) => playback.seek_time(at),
            PlayerCommand::SeekFraction(fraction) => playback.seek_fraction(fraction),
            PlayerCommand::SeekEvent(event) => playback.seek_event(event),
            PlayerCommand::First => playback.seek(0),
            PlayerCommand::Last => playback.seek(u64::MAX),
            PlayerCommand::SetPace(pace) => playback.set_pace(pace),
            PlayerCommand::Press(process) => {
                if let Some(input) = buttons::publish(self.world(), process) {
                    self.apply_input(input);
                }
            }
            PlayerCommand::AddApp(kind) => self.add_app(kind),
            PlayerCommand::ApplyInput(input) => self.apply_input(input),
            PlayerCommand::AddFile(file) => {
                playback.add_file(&file);
                self.files
                    .retain(|old| !matches!(old, Content::File(old) if old.name == file.name));
                self.files.push(Content::File(file));
            }
            PlayerCommand::Program(command) => self.dispatch_program(command),
            PlayerCommand::Interrupt => self.interrupt(),
            PlayerCommand::Lesson(command) => self.dispatch_lesson(command),
            PlayerCommand::ShowClass(class, shown) => playback.show_class(class, shown),
            PlayerCommand::ToggleInner => playback.toggle_inner(),
            PlayerCommand::FoldLanes(cluster, folded) => view.fold_lanes(cluster, folded),
            PlayerCommand::SwitchBranch(branch) => playback.switch_branch(branch),
            PlayerCommand::Undo => playback.undo(),
            PlayerCommand::MoreRows => view.show_more_rows(),
            PlayerCommand::Select(entity) => self.select(entity),
            PlayerCommand::SwitchView(stream) => view.switch_view(stream),
            PlayerCommand::Fold(cluster) => view.fold(cluster),
            PlayerCommand::Hover(entity) => view.set_hover(entity),
            PlayerCommand::SetHints(hints) => view.set_hints(hints),
            PlayerCommand::SetReducedMotion(reduced) => view.set_reduced_motion(reduced),
            PlayerCommand::ShowNotice(notice) => self.notice = Some(notice),
            PlayerCommand::DismissNotice => self.notice = None,
            PlayerCommand::ShowDetails(shown) => view.show_details(shown),
        }
        let is_off_talk = self.playback.timeline().is_off_talk();
        if is_off_talk != was_off_talk {
            self.notice = is_off_talk.then(|| OFF_TALK.to_owned());
        }
        self.after_change();
    }

    /// Lets screen time pass. Returns true if there is more to come: then call it again with the next
    /// animation frame, and draw each time.
    pub fn tick(&mut self, screen_ms: f64) -> bool {
        let ms = if screen_ms.is_finite() { screen_ms.clamp(0.0, LONGEST_TICK_MS) } else { 0.0 };
        self.playback.pass_screen_time(ms);
        self.pass_silence(ms);
        if let Some((lookahead, _)) = &mut self.lookahead {
            lookahead.pass_screen_time(ms);
        }
        match self.playback.mode() {
            Mode::Paused if self.playback.keeps_playing() => self.keep_playing(),
            Mode::Paused => self.continue_restore(),
            Mode::Clock => self.playback.continue_playing(ms),
            Mode::Run(run) => self.playback.continue_run(run),
            Mode::Recompute => self.playback.continue_jump(),
            Mode::Lookahead => self.continue_lookahead(),
            Mode::Highlights => self.continue_highlights(ms),
        }
        self.playback.wake_console();
        self.after_change();
        if self.is_command_due() {
            self.start_next_command();
        }
        self.playback.avoid_wrong_question();
        self.playback.fade_feedback();
        self.is_active()
    }

    /// Returns whether it needs ticks: it plays, runs, or something on the screen still fades. If not, no
    /// animation frames are needed.
    pub fn is_active(&self) -> bool {
        let fades = self.playback.feedback().is_active(self.view.reduced_motion());
        self.is_showing() || fades || self.is_restoring() || self.is_command_due()
    }

    /// Returns whether it shows or computes the next events, so that the user has to wait.
    pub fn is_showing(&self) -> bool {
        self.playback.mode() != Mode::Paused || self.playback.keeps_playing()
    }

    /// Returns the picture of this moment.
    pub fn view_model(&mut self) -> ViewModel {
        if let Some((lookahead, frozen)) = &self.lookahead {
            let mut model = ViewModel::clone(frozen);
            model.playback.busy = lookahead.progress(self.world());
            self.show_worker(&mut model);
            return model;
        }
        let mut model = self.view.view_model(&mut self.playback);
        model.notice.clone_from(&self.notice);
        if let Some(caption) = self.question_caption() {
            model.caption = caption;
        }
        self.show_worker(&mut model);
        if let Some(restore) = &self.restore {
            model.playback.busy = Some(restore.progress(self.world()));
        }
        model
    }

    /// Says whether the next pictures need their wire view. At first they do.
    pub const fn show_wire(&mut self, shown: bool) {
        self.view.show_wire(shown);
    }

    /// Returns the world at the current moment.
    pub fn world(&self) -> &World {
        self.playback.timeline().world()
    }

    fn select(&mut self, entity: Option<Entity>) {
        if let Some(entity) = &entity {
            self.playback.record_selection(entity);
        }
        // The user may want to do something to a worker before it is done.
        if let Some(Entity::App(app)) = entity
            && let Some(Activity::Working { .. }) =
                self.world().client(app).and_then(Client::activity)
            && self.playback.shows_highlights()
            && !self.playback.is_in_lesson()
        {
            self.playback.pause();
        }
        self.view.select(entity);
    }

    /// Moves the selection from a deleted origin to its promoted mirror, which has the next step.
    fn select_successor(&mut self) {
        if let Some(Entity::Stream { cluster, name }) = self.view.selection()
            && let Some(next) = successor(self.world(), *cluster, name)
        {
            let next = Entity::Stream { cluster: next.cluster, name: next.name.clone() };
            self.view.select(Some(next));
        }
    }

    /// Finishes restoring and looking ahead, so that the user can act. A search for the next thing that
    /// happens by itself may take long, and is given up. A lookahead that waits for a worker ends
    /// where it is.
    fn finish_pending_work(&mut self) {
        self.playback.flush_moments();
        self.playback.forget_condition();
        while self.is_restoring() {
            self.continue_restore();
        }
        if let Some((lookahead, _)) = &mut self.lookahead
            && lookahead.until() == Until::Next
        {
            // A worker cannot take its turns back.
            match self.playback.timeline().has_turns_since(lookahead.start().position) {
                true => lookahead.cut_short(),
                false => self.abandon_lookahead(),
            }
        }
        while self.lookahead.is_some() || self.divergence.is_some() {
            if let Some((lookahead, _)) = &mut self.lookahead
                && self.playback.waits_for_worker()
            {
                lookahead.cut_short();
            }
            self.continue_lookahead();
            self.leave_failed_world();
        }
    }

    /// Lets the lesson react to a command or a tick, and reports a run that has ended in vain.
    fn after_change(&mut self) {
        if !self.is_showing() {
            self.leave_failed_world();
        }
        if self.lookahead.is_none() {
            self.playback.poll_lesson();
            self.continue_lesson_if_waiting();
            self.playback.reveal_lesson();
        }
        if self.lookahead.is_none() && !self.is_restoring() {
            self.poll_terminal();
            self.select_successor();
            self.playback.mark_seen();
            self.playback.announce_caption();
        }
        self.report_unmet_condition();
    }
}

#[cfg(test)]
mod tests;
