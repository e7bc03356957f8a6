//! The commands about the user's programs, and the exchange with their workers.
//!
//! While a program's turn is due, the end of the branch does not move (see [`Workers`]). Whatever wanted to
//! move it waits, and goes on when the reply comes.

use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::user_program::Language;
use windtunnel_engine::world::{Input, WorkerCommand, WorkerId, Workers};
use windtunnel_lesson::Press;

use super::actions::Action;
use crate::player::Player;
use crate::player::command::ProgramCommand;
use crate::player::notice::Notice;
use crate::player::programs::describe_library_change;
use crate::player::runner::modes::Mode;

/// The exchange with the page.
impl Player {
    /// Takes the queued commands for the workers. Any call that changes the player may queue new ones.
    pub fn take_worker_commands(&mut self) -> Vec<WorkerCommand> {
        self.playback.timeline.take_worker_commands()
    }

    /// Notes that a worker has loaded its language, and begins its first turn.
    pub fn worker_ready(&mut self, worker: WorkerId) {
        self.workers_mut().ready(worker);
        self.programs.end_wait();
    }

    /// Takes the reply of a worker, and at once goes on with what has waited for it.
    pub fn worker_replied(&mut self, worker: WorkerId, json: &str) {
        if let Some(change) = self.workers_mut().replied(worker, json) {
            self.notice = Some(Notice::Text(describe_library_change(&change)));
        }
        self.continue_after_reply();
    }

    /// Gives up a worker that cannot start or has broken down. Its program ends, and shows `why` as the
    /// reason.
    pub fn worker_failed(&mut self, worker: WorkerId, why: &str) {
        self.workers_mut().failed(worker, why);
        self.continue_after_reply();
    }

    /// Returns the player's workers, which a what-if uses too.
    pub const fn workers_mut(&mut self) -> &mut Workers {
        self.playback.timeline.workers_mut()
    }

    /// Swaps workers and files with the player that this one replaces, because the page has only one set of
    /// them.
    pub fn take_workers_of(&mut self, other: &mut Self) {
        std::mem::swap(self.workers_mut(), other.workers_mut());
        self.programs.swap_files(&mut other.programs);
    }

    fn continue_after_reply(&mut self) {
        self.programs.end_wait();
        self.playback.begin_slice();
        let is_running = matches!(self.runner.mode, Mode::Clock(_) | Mode::Run(_));
        if is_running && self.continue_mode() {
            self.runner.then("react", Self::react);
        }
        self.run_slice();
    }
}

/// The user's commands.
impl Player {
    pub(super) fn execute_program_command(&mut self, command: ProgramCommand) {
        let inputs = match command {
            ProgramCommand::New { language, region, code } => {
                let name = self.playback.new_program_name(language);
                self.programs.start_inputs(&name, &region, language, code, &mut self.playback)
            }
            ProgramCommand::Run { program, code } => {
                self.programs.run_inputs(&program, code, &mut self.playback)
            }
            ProgramCommand::Accept { program, offer } => return self.accept_offer(&program, offer),
            ProgramCommand::Test { language, code } => return self.run_test(language, code),
            ProgramCommand::Stop { program } => self.programs.stop_inputs(&program, &self.playback),
            ProgramCommand::Continue { program } => {
                self.notice = None;
                self.playback.approve(&program);
                return self.play();
            }
        };
        // Only the first input is checked, because the others may depend on it.
        self.notice = None;
        if inputs.first().is_some_and(|input| self.accepts(input)) {
            self.act(Action::Program(inputs));
        }
    }

    /// Runs the commands of an offer, and then the program's last fragment if the offer says so. In another
    /// region, that starts a new program.
    fn accept_offer(&mut self, name: &str, offer: Offer) {
        // A second click must not run the commands again.
        if self.playback.presses.is_running(&self.playback.timeline) {
            return self.play();
        }
        let Some(rerun) = self.programs.rerun_inputs(name, &offer, &mut self.playback) else {
            return;
        };
        let lines: Vec<String> = offer.steps.into_iter().map(|step| step.line).collect();
        for line in &lines {
            self.console.remember(line);
        }
        let press = Press::from_lines(lines, rerun, self.world());
        self.notice = None;
        self.act(Action::Offer(press));
    }

    /// Runs code in the test of the lesson's exercise, on a new branch from the end of its step.
    fn run_test(&mut self, language: Language, code: String) {
        let Some(play) = self.playback.lesson.playthrough() else { return };
        let Some(exercise) = play.exercise() else { return };
        let step = play.step();
        let app = exercise.client(self.world());
        self.return_to_lesson();
        self.runner
            .then_own("go to the step", move |runner, playback| runner.go_to_step(step, playback));
        self.runner.then("begin the test", move |player| {
            player.runner.pause(&mut player.playback);
            player.playback.leave_lesson();
            let inputs = player.programs.start_inputs(
                &app.name,
                &app.cluster,
                language,
                code,
                &mut player.playback,
            );
            if player.accepts(&Input::AddClient(app)) {
                player.playback.lesson.begin_test(&player.playback.timeline);
                player.continue_lesson_after(|playback| playback.apply_inputs(inputs));
            }
        });
    }
}
