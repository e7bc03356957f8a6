//! The player: the current moment of a world, and all ways to get to another one.
//!
//! The page gives it [`PlayerCommand`]s, lets it [`Player::tick`] while it [`Player::is_active`], and draws
//! its [`ViewModel`]; there is no other way to the engine. No call does much more than a slice of work.
//!
//! The player only decides what a command means. The state belongs to its parts, lowest first:
//!
//! - `Timeline`: all branches of history, and the cursor.
//! - `LessonRunner`: the lesson that is played on one of these branches.
//! - `Policy`: how time passes, what is told and when playback rests, in the current situation.
//! - `Playback`: takes one step, and lets the lesson, the console and the `Recorder` of moments follow.
//!   `ActionState` says whether an action is over.
//! - `Mode`: a way to take many steps: by the clock, as highlights, to a goal, ahead, or to a known moment.
//! - `Runner`: works on the mode in slices, and keeps the steps and requests that wait for it.
//! - `ViewState`: selection, folds and size; builds the view model.
//!
//! An [`Opening`] makes a player of a world, a link, saved work or a lesson, in slices too.

mod action_state;
mod author_captions;
pub(crate) mod command;
mod design;
mod feedback;
mod figure;
mod follow;
mod fresh_start;
mod harm;
mod improvising;
mod input;
mod lesson_commands;
mod lesson_runner;
mod modes;
mod moments;
mod navigate;
mod opening;
mod pick_moments;
mod place;
mod playback;
mod playground;
mod policy;
mod presentation;
mod presses;
mod programs;
mod queries;
mod recorder;
mod replay;
mod retries;
mod runner;
mod seek;
mod session;
mod shown;
mod skip;
mod source;
mod summary;
mod terminal;
mod timeline;
mod timeline_scale;
mod timing;
mod undo;
mod view_state;

use windtunnel_console::{LineHistory, Terminal};
use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::World;
use windtunnel_menus::buttons;
use windtunnel_model::{Motion, ViewModel};
use windtunnel_query::Entity;
use windtunnel_query::promotion::successor;

use command::{PlayerCommand, ProgramCommand, Request};
use lesson_runner::LessonRunner;
use modes::{Goal, Mode};
use policy::Rest;
use timeline::{Destination, END_OF_BRANCH, Timeline};
use timeline_scale::Scale;

pub(crate) use action_state::ActionState;
pub use figure::FIGURE_WIDTHS;
pub use harm::HarmNews;
pub use opening::Opening;
pub(crate) use opening::open;
pub use playback::Playback;
pub(crate) use programs::describe_library_change;
pub(crate) use replay::Status;
pub use runner::Runner;
pub use session::Revision;
pub use source::{LessonStart, OpenError, Opened, Source};
pub use view_state::ViewState;

/// The longest time a tick can advance. A longer gap does not mean a slow machine: the page was hidden.
const MAX_TICK_MS: f64 = 100.0;
/// The notice while the speaker tries something out beside a presentation.
const OFF_PRESENTATION_NOTICE: &str =
    "You are experimenting. Press Page down to return to the presentation.";

/// Plays a world.
#[derive(Debug)]
pub struct Player {
    playback: Playback,
    runner: Runner,
    view: ViewState,
    /// The lines typed before, on any branch.
    lines: LineHistory,
    /// The typed commands that ask or wait, on any branch.
    terminal: Terminal,
    /// True if the terminal's latest command has applied inputs to the world.
    awaits_effects: bool,
    notice: Option<String>,
    dropped_edit: Option<improvising::DroppedEdit>,
    /// The files that programs can open.
    files: Vec<Content>,
    /// The screen time for which the player has waited for a worker's reply, in milliseconds.
    worker_wait_ms: f64,
    slide: presentation::WantedSlide,
    fresh_start: fresh_start::FreshStart,
}

impl Player {
    /// Creates a paused player for a world at its beginning.
    pub fn new(world: World) -> Self {
        Self::with_playback(Playback::new(Timeline::new(world), LessonRunner::default()))
    }

    fn with_playback(playback: Playback) -> Self {
        Self {
            view: ViewState::new(
                playback.timeline.world().topology(),
                playback.lesson.playthrough().map(|play| &**play.lesson()),
            ),
            playback,
            runner: Runner::default(),
            lines: LineHistory::default(),
            terminal: Terminal::default(),
            awaits_effects: false,
            notice: None,
            dropped_edit: None,
            files: Vec::new(),
            worker_wait_ms: 0.0,
            slide: presentation::WantedSlide::Index(0),
            fresh_start: fresh_start::FreshStart::default(),
        }
    }

    /// Executes a command: at once if it is only about the view, else when the work before it is done.
    pub fn dispatch(&mut self, command: PlayerCommand) {
        self.playback.begin_slice();
        let command = match command {
            PlayerCommand::Toggle if self.runner.is_showing() => PlayerCommand::Pause,
            // Nothing could go on without that program's reply.
            PlayerCommand::Cancel if let Some(program) = self.unresponsive_program() => {
                PlayerCommand::Program(ProgramCommand::Stop { program: program.to_owned() })
            }
            command => command,
        };
        if command.is_view_only() {
            self.execute(command);
            if !self.runner.is_working() {
                self.react();
                self.run_slice();
            }
            return;
        }
        if matches!(command, PlayerCommand::Cancel | PlayerCommand::Interrupt)
            && (self.runner.is_working() || matches!(self.runner.mode, Mode::Run(_)))
        {
            self.stop_work();
        }
        self.submit(Request::Command(command));
    }

    /// Queues the steps of a request whose turn has come.
    fn begin(&mut self, request: Request) {
        if matches!(self.runner.mode, Mode::Stopped) {
            self.runner.mode = Mode::Paused;
        }
        // While playback rests, the user has had all the time to read.
        if !self.runner.is_showing() {
            self.playback.feedback.dismiss_harm();
        }
        self.playback.flush_moments();
        self.leave_failed_world();
        let Playback { lesson, timeline, .. } = &self.playback;
        let is_beside_design = !lesson.is_on_branch(timeline) && lesson.is_designing(timeline);
        if (is_beside_design || lesson.watched_test(timeline).is_some()) && request.has_inputs() {
            // A change is meant for the design, and not for the run of its test, which a link may show too.
            self.runner.then("return to the design", |player| {
                player.dispatch_lesson(command::LessonCommand::Return);
            });
        }
        match request {
            Request::Command(PlayerCommand::Program(_)) => {
                self.runner.then("catch up", Self::catch_up_with_programs);
            }
            _ if request.has_inputs() => {
                self.runner.then("catch up", Self::catch_up_with_waiting_programs)
            }
            _ => {}
        }
        if request.waits_for_console() {
            self.runner.then("await the previous line", Self::await_shown_command);
        }
        let was_beside_presentation = self.is_beside_presentation();
        if matches!(&request, Request::Command(command) if command.is_step())
            && !was_beside_presentation
        {
            // The notice belongs to the moment that this step leaves.
            self.notice = None;
        }
        self.runner.then("execute", |player| match request {
            Request::Command(command) => player.execute(command),
            Request::Line(line) => player.run_line(&line),
            Request::Text(text) => player.run_text(&text),
            Request::File(file) => player.answer_with_file(&file),
        });
        self.runner.then("update the notice", move |player| {
            if !player.is_beside_presentation() {
                player.notice.take_if(|notice| notice == OFF_PRESENTATION_NOTICE);
            } else if !was_beside_presentation {
                player.notice = Some(OFF_PRESENTATION_NOTICE.to_owned());
            }
        });
        self.runner.then("react", Self::react);
    }

    fn execute(&mut self, command: PlayerCommand) {
        if command.ends_stepping() {
            self.playback.preferences.is_by_hop = false;
        }
        let Some(command) = self.execute_following(command) else { return };
        let Self { playback: Playback { timeline, .. }, view, .. } = self;
        let branch = timeline.branch();
        match command {
            PlayerCommand::Play | PlayerCommand::Toggle => self.play(),
            PlayerCommand::Pause => self.pause(),
            PlayerCommand::Cancel => self.cancel(),
            PlayerCommand::Skip => self.skip(),
            PlayerCommand::StepForward => self.step_forward(),
            PlayerCommand::StepBack => self.step_back(),
            PlayerCommand::NextPart => self.next_part(),
            PlayerCommand::PreviousPart => self.previous_part(),
            PlayerCommand::Presentation(direction) => self.move_presentation(direction),
            PlayerCommand::NoteHelp => self.playback.lesson.note_help(),
            PlayerCommand::HopForward => self.hop_forward(),
            PlayerCommand::HopBack => self.hop_back(),
            PlayerCommand::StepOver => self.step_over(),
            PlayerCommand::RunToIdle => self.run_to(Goal::Idle),
            PlayerCommand::RunOperation(client, input) => self.run_operation(client, input),
            PlayerCommand::SeekPosition(position) => self.seek(position),
            PlayerCommand::SeekTime(at) => self.seek_time(at),
            PlayerCommand::SeekFraction(fraction) => {
                let fraction = if fraction.is_finite() { fraction.clamp(0.0, 1.0) } else { 0.0 };
                let position = Scale::new(timeline).position(fraction);
                self.seek(position);
            }
            PlayerCommand::SeekEvent(event) => self.seek_on(branch, Destination::Event(event)),
            PlayerCommand::First => self.seek(0),
            PlayerCommand::Last => self.seek(END_OF_BRANCH),
            PlayerCommand::Follow => self.follow(),
            PlayerCommand::StopFollowing => self.stop_following(),
            PlayerCommand::SetPace(pace) => self.set_pace(pace),
            PlayerCommand::Publish(process) => {
                if let Some(input) = buttons::publish(self.world(), process) {
                    self.apply_input(input);
                }
            }
            PlayerCommand::UseControl { index, values } => self.use_control(index, &values),
            PlayerCommand::Resume => self.resume_playground(),
            PlayerCommand::PlayUnlessAtRest => self.play_unless_at_rest(),
            PlayerCommand::AddApp(kind) => self.add_app(kind),
            PlayerCommand::ApplyInput(input) => self.apply_input(input),
            PlayerCommand::AddFile(file) => {
                timeline.add_file(&file);
                self.files
                    .retain(|old| !matches!(old, Content::File(old) if old.name == file.name));
                self.files.push(Content::File(file));
            }
            PlayerCommand::Program(command) => self.execute_program_command(command),
            PlayerCommand::Interrupt => self.interrupt(),
            PlayerCommand::Lesson(command) => self.dispatch_lesson(command),
            PlayerCommand::ShowClass(class, shown) => timeline.show_classes(&[class], shown),
            PlayerCommand::ToggleInner => timeline.toggle_inner(),
            PlayerCommand::FoldLanes(cluster, folded) => _ = view.folds.insert(cluster, folded),
            PlayerCommand::SwitchBranch(branch) => self.switch_branch(branch),
            PlayerCommand::Undo => self.undo(),
            PlayerCommand::MoreRows => view.show_more_rows(),
            PlayerCommand::Select(entity) => self.select(entity),
            PlayerCommand::SwitchView(stream) => view.switch_view(stream),
            PlayerCommand::Choose { name, value } => self.choose(name, value),
            PlayerCommand::Fold(cluster) => view.fold(cluster),
            PlayerCommand::Hover(entity) => view.set_hover(entity),
            PlayerCommand::SetHints(hints) => view.hints = hints,
            PlayerCommand::SetReducedMotion(reduced) => {
                self.playback.preferences.reduced_motion = reduced
            }
            PlayerCommand::ShowNotice(notice) => self.notice = Some(notice),
            PlayerCommand::DismissNotice => self.notice = None,
            PlayerCommand::ShowDetails(shown) => view.shows_details = shown,
        }
    }

    /// Lets screen time pass, and works for a slice. Returns true if there is more to come: then call it
    /// again with the next animation frame, and draw each time.
    pub fn tick(&mut self, screen_ms: f64) -> bool {
        let ms = if screen_ms.is_finite() { screen_ms.clamp(0.0, MAX_TICK_MS) } else { 0.0 };
        self.playback.begin_slice();
        self.playback.feedback.pass(ms);
        if self.runner.is_showing() {
            self.playback.read_harm(ms);
        }
        self.runner.count_wait_time(ms);
        self.count_worker_wait(ms);
        if !self.runner.is_working() {
            self.play_for(ms);
            self.runner.then("wake the console", |player| player.playback.wake_console());
            self.runner.then("react", Self::react);
            self.runner.then("start due work", Self::start_due_work);
        }
        self.run_slice();
        self.start_afresh_if_due(ms);
        if self.playback.is_forecasting() {
            _ = self.playback.pending();
        }
        self.playback.feedback.fade();
        self.playback.update_author_caption(self.runner.is_showing());
        self.is_active()
    }

    /// Returns whether the player needs animation frames: it is playing or working, or something on the
    /// screen is still fading.
    pub fn is_active(&self) -> bool {
        let needs_preparing =
            self.is_preparing_presentation() || self.playback.lesson.needs_playing_ahead();
        let is_preparing_lesson = self.runner.is_resting() && needs_preparing;
        self.runner.is_showing()
            || self.is_fading()
            || self.is_command_due()
            || self.playback.is_forecasting()
            || is_preparing_lesson
    }

    /// Returns the view model of the current moment.
    pub fn view_model(&mut self) -> ViewModel {
        let (frozen, is_live) = match &self.runner.mode {
            Mode::Lookahead(lookahead) => (lookahead.picture.clone(), lookahead.is_live()),
            _ => (None, true),
        };
        let mut model = match frozen {
            Some(frozen) if is_live => {
                ViewModel { lesson: frozen.lesson, caption: frozen.caption, ..self.picture(true) }
            }
            Some(frozen) => frozen,
            None => self.picture(self.runner.is_playing()),
        };
        model.slide = model.lesson.as_deref().and_then(|lesson| self.shown_slide(lesson));
        model.notice.clone_from(&self.notice);
        model.playback.busy = self.progress();
        self.show_worker(&mut model);
        model
    }

    /// Returns the moving parts, if only they need to be drawn after a tick that began at `since`. Otherwise
    /// the page needs a new [view model](Self::view_model).
    pub fn motion_only(&mut self, since: Time) -> Option<Motion> {
        // While time stands still, the slice does not end, so other changes would never be shown.
        if self.world().now() == since {
            return None;
        }
        self.view.motion_within_slice(&mut self.playback, &self.runner)
    }

    /// Returns the playback, which knows the branch, the lesson and the console, and makes links to them.
    pub const fn playback(&self) -> &Playback {
        &self.playback
    }

    /// Returns the runner, which knows whether the player is working or playing.
    pub const fn runner(&self) -> &Runner {
        &self.runner
    }

    /// Returns the state of the view.
    pub const fn view(&self) -> &ViewState {
        &self.view
    }

    /// Returns the state of the view, for the settings that have no command.
    pub const fn view_mut(&mut self) -> &mut ViewState {
        &mut self.view
    }

    /// Returns the world at the current moment.
    pub fn world(&self) -> &World {
        self.playback.timeline.world()
    }

    /// Returns the picture of the world at the cursor. `is_playing` is true if it moves, or is about to.
    fn picture(&mut self, is_playing: bool) -> ViewModel {
        self.playback.update_author_caption(self.runner.is_showing());
        let mut model = self.view.view_model(&mut self.playback, &self.runner, is_playing);
        if let Some(caption) = self.question_caption().or_else(|| self.fresh_start_caption()) {
            model.caption = caption;
        }
        model
    }

    fn is_fading(&self) -> bool {
        self.playback.feedback.is_active(!self.playback.policy().is_animated)
    }

    /// Stops at the current moment until the user's next command.
    fn cancel(&mut self) {
        self.pause();
        self.playback.end_burst();
        self.runner.mode = Mode::Stopped;
        self.playback.lesson.abandon_test();
        if self.terminal.waiting() > 0 {
            let (console, world) = self.playback.timeline.console_mut();
            self.terminal.cancel(console, world);
        }
    }

    fn select(&mut self, entity: Option<Entity>) {
        let Playback { timeline, lesson, .. } = &mut self.playback;
        if let Some(entity) = &entity {
            lesson.record_selection(timeline, entity);
        }
        if let Some(Entity::App(app)) = entity {
            timeline.set_console_client(timeline.world().name(app).to_owned());
            // The user may want to do something to a worker before it is done.
            let activity = self.world().client(app).and_then(Client::activity);
            let is_working = matches!(activity, Some(Activity::Working { .. }));
            if is_working
                && self.runner.shows_highlights()
                && self.playback.policy().rest != Rest::ForLearner
            {
                let was_playing = self.runner.plays_on;
                self.pause();
                self.runner.is_held = was_playing;
            }
        }
        self.view.select(entity);
    }

    /// Lets the lesson and the console react to a command or a tick, and notes what the user sees now.
    fn react(&mut self) {
        if self.runner.is_resting() {
            self.leave_failed_world();
        }
        self.runner.then("continue the lesson", Self::poll_and_continue_lesson);
        self.runner.then("mark as seen", Self::mark_as_seen);
    }

    /// Notes that the user sees the current moment.
    fn mark_as_seen(&mut self) {
        let Playback { timeline, lesson, recorder, .. } = &mut self.playback;
        lesson.mark_as_read(timeline);
        recorder.mark_seen(timeline);
        let (console, world) = timeline.console_mut();
        self.terminal.poll(console, world);
        if self.playback.timeline.at_head()
            && let Some(error) = self.playback.presses.take_error_without_control()
        {
            self.notice = Some(format!("The commands stopped at an error: {}", error.why));
        }
        self.select_successor();
        self.playback.note_caption();
        self.playback.note_harm();
    }

    /// Starts the next command of a pasted block, or else uses the idle time to play the lesson ahead.
    fn start_due_work(&mut self) {
        if self.is_command_due() {
            self.start_next_command();
            self.runner.then("react", Self::react);
        } else if self.runner.is_resting() && !self.is_fading() {
            self.prepare_lesson();
        }
    }

    /// Moves the selection from a deleted origin to its promoted mirror, where the user's next action
    /// belongs.
    fn select_successor(&mut self) {
        if let Some(Entity::Stream { cluster, name }) = self.view.selection()
            && let Some(next) = successor(self.world(), *cluster, name)
        {
            let next = Entity::Stream { cluster: next.cluster, name: next.name.clone() };
            self.view.select(Some(next));
        }
    }
}

#[cfg(test)]
pub(crate) mod tests;
