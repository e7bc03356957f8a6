//! The order in which a command calls the parts of the [`Player`]. This module has no state, and no part
//! knows it.
//!
//! A command that involves one part is passed on to it. The others are sequences of steps with slices of work
//! in between, and they stay methods of `Player`: a lookahead freezes the whole picture, its end may move a
//! lesson to another world, and that shows a notice and looks ahead again. A type for any one of them would
//! have to borrow every part.

mod actions;
mod console;
mod design;
mod figure;
mod follow;
mod lessons;
mod navigate;
mod playground;
mod presentation;
mod programs;
mod runs;
pub(super) mod slices;

use windtunnel_engine::client::{Activity, Client};
use windtunnel_menus::buttons;
use windtunnel_query::Entity;

use crate::player::Player;
use crate::player::command::{LessonCommand, PlayerCommand, ProgramCommand, Request};
use crate::player::console::{cancel_commands, give_file};
use crate::player::notice::Notice;
use crate::player::playback::Playback;
use crate::player::policy::Rest;
use crate::player::runner::Runner;
use crate::player::runner::modes::{Goal, Mode};
use crate::player::timeline::scale::Scale;
use crate::player::timeline::{Destination, END_OF_BRANCH};

impl Player {
    /// Executes a command: at once if it is only about the view, else when the work before it is done.
    pub fn dispatch(&mut self, command: PlayerCommand) {
        self.playback.begin_slice();
        let command = match command {
            PlayerCommand::Toggle if self.runner.is_showing() => PlayerCommand::Pause,
            // Nothing could go on without that program's reply.
            PlayerCommand::Cancel
                if let Some(program) = self.programs.unresponsive_program(&self.playback) =>
            {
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
            self.runner.stop_work(&mut self.playback);
        }
        self.submit(Request::Command(command));
    }

    /// Queues the steps of a request whose turn has come.
    fn begin(&mut self, request: Request) {
        if matches!(self.runner.mode, Mode::Stopped) {
            self.runner.mode = Mode::Paused;
        }
        self.playback.flush_moments();
        self.leave_failed_world();
        let Playback { lesson, timeline, .. } = &self.playback;
        let is_beside_design = !lesson.is_on_branch(timeline) && lesson.is_designing(timeline);
        if (is_beside_design || lesson.watched_test(timeline).is_some()) && request.has_inputs() {
            // A change is meant for the design, and not for the run of its test, which a link may show too.
            self.runner.then("return to the design", |player| {
                player.dispatch_lesson(LessonCommand::Return);
            });
        }
        match request {
            Request::Command(PlayerCommand::Program(_)) => {
                self.runner.then_own("catch up", Runner::catch_up_with_programs);
            }
            _ if request.has_inputs() => {
                self.runner.then_own("catch up", Runner::catch_up_with_waiting_programs)
            }
            _ => {}
        }
        if request.waits_for_console() {
            self.runner.then_own("await the previous line", Runner::await_shown_command);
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
            Request::Line(line) => {
                let line = player.console.start_line(&line, &player.playback.timeline);
                player.run_command(line);
            }
            Request::Text(text) => {
                player.console.type_text(&text, &mut player.playback);
                player.start_next_command();
            }
            Request::File(file) => {
                if give_file(&file, &mut player.playback) {
                    player.start_next_command();
                }
            }
        });
        self.runner.then("update the notice", move |player| {
            if !player.is_beside_presentation() {
                player.notice.take_if(|notice| matches!(notice, Notice::Experimenting));
            } else if !was_beside_presentation {
                player.notice = Some(Notice::Experimenting);
            }
        });
        self.runner.then("react", Self::react);
    }

    fn execute(&mut self, command: PlayerCommand) {
        if command.ends_stepping() {
            self.playback.preferences.is_by_hop = false;
        }
        let Some(command) = self.execute_following(command) else { return };
        let Some(command) = self.execute_in_figure(command) else { return };
        let Self { playback: Playback { timeline, .. }, view, .. } = self;
        let branch = timeline.branch();
        match command {
            PlayerCommand::Play | PlayerCommand::Toggle => self.play(),
            PlayerCommand::Pause => self.runner.pause(&mut self.playback),
            PlayerCommand::Cancel => self.cancel(),
            PlayerCommand::Skip => self.skip(),
            PlayerCommand::StepForward => self.step_forward(),
            PlayerCommand::StepBack => self.runner.step_back(&mut self.playback),
            PlayerCommand::NextPart => self.next_part(),
            PlayerCommand::PreviousPart => self.previous_part(),
            PlayerCommand::Presentation(direction) => self.move_presentation(direction),
            PlayerCommand::NoteHelp => self.playback.lesson.note_help(),
            PlayerCommand::HopForward => self.hop_forward(),
            PlayerCommand::HopBack => self.runner.hop_back(&mut self.playback),
            PlayerCommand::StepOver => self.step_over(),
            PlayerCommand::RunToIdle => self.run_to(Goal::Idle),
            PlayerCommand::RunOperation(client, input) => self.run_operation(client, input),
            PlayerCommand::SeekPosition(position) => self.runner.seek(position, &mut self.playback),
            PlayerCommand::SeekTime(at) => self.seek_time(at),
            PlayerCommand::SeekFraction(fraction) => {
                let fraction = if fraction.is_finite() { fraction.clamp(0.0, 1.0) } else { 0.0 };
                let position = Scale::new(timeline).position(fraction);
                self.runner.seek(position, &mut self.playback);
            }
            PlayerCommand::SeekEvent(event) => {
                self.runner.seek_on(branch, Destination::Event(event), &mut self.playback)
            }
            PlayerCommand::First => self.runner.seek(0, &mut self.playback),
            PlayerCommand::Last => self.runner.seek(END_OF_BRANCH, &mut self.playback),
            PlayerCommand::Follow => self.follow(),
            PlayerCommand::StopFollowing => self.runner.stop_following(&mut self.playback),
            PlayerCommand::SetPace(pace) => self.runner.set_pace(pace, &mut self.playback),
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
                self.programs.add_file(file);
                self.console.note_change();
            }
            PlayerCommand::NoteOwnFile(name) => {
                timeline.note_own_file(&name);
                self.console.note_change();
            }
            PlayerCommand::Program(command) => self.execute_program_command(command),
            PlayerCommand::Interrupt => self.interrupt(),
            PlayerCommand::Lesson(command) => self.dispatch_lesson(command),
            PlayerCommand::ShowClass(class, shown) => timeline.show_classes(&[class], shown),
            PlayerCommand::ToggleInner => timeline.toggle_inner(),
            PlayerCommand::FoldLanes(cluster, folded) => _ = view.folds.insert(cluster, folded),
            PlayerCommand::SwitchBranch(branch) => {
                self.runner.switch_branch(branch, &mut self.playback)
            }
            PlayerCommand::Undo => self.runner.undo(&mut self.playback),
            PlayerCommand::Redo => self.runner.redo(&mut self.playback),
            PlayerCommand::MoreRows => view.show_more_rows(),
            PlayerCommand::Select(entity) => self.select(entity),
            PlayerCommand::SwitchView(stream) => view.switch_view(stream),
            PlayerCommand::Choose { name, value } => self.playback.choose(name, value),
            PlayerCommand::Fold(cluster) => view.fold(cluster),
            PlayerCommand::Hover(entity) => view.set_hover(entity),
            PlayerCommand::Ask(pointer) => view.ask(pointer, &mut self.playback),
            PlayerCommand::SetHints(hints) => view.hints = hints,
            PlayerCommand::SetReducedMotion(reduced) => {
                self.playback.preferences.reduced_motion = reduced
            }
            PlayerCommand::ShowNotice(notice) => self.notice = Some(Notice::Text(notice)),
            PlayerCommand::DismissNotice => self.notice = None,
            PlayerCommand::ShowDetails(shown) => view.shows_details = shown,
        }
    }

    /// Stops at the current moment until the user's next command.
    fn cancel(&mut self) {
        self.runner.pause(&mut self.playback);
        self.playback.end_burst();
        self.runner.mode = Mode::Stopped;
        self.playback.lesson.abandon_test();
        if self.terminal().waiting() > 0 {
            cancel_commands(&mut self.playback);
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
                self.runner.pause(&mut self.playback);
                self.runner.is_held = was_playing;
            }
        }
        self.view.select(entity);
    }
}
