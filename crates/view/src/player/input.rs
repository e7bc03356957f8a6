//! Inputs of the user: clicks, and lines of the console. Playback follows the last one: its effects are run
//! until they are complete, and shown as highlights.

use crate::Pace;
use crate::actions::add_app::new_app;
use crate::actions::run_until::suggestions;
use crate::base::entity::Entity;
use crate::events::routine::busy_apps;
use windtunnel_console::Session;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::Input;

use super::Player;
use super::lookahead::Until;
use super::playback::CONDITION_LIMIT;
use super::timeline::Timeline;

impl Player {
    /// Applies an input to the world, now. In the past that starts a new branch.
    pub(super) fn apply_input(&mut self, input: Input) {
        self.playback.catch_up_with_waiting_programs();
        self.notice = self.world().check(&input).err().map(|error| error.to_string());
        if self.notice.is_some() {
            return;
        }
        self.act(false, |player| player.echo_and_apply(input));
    }

    fn echo_and_apply(&mut self, input: Input) {
        if let Some(line) = self.playback.echo(&input) {
            self.lines.push(&line);
        }
        self.playback.apply_input(input);
    }

    /// Starts an operation of a client and runs to its end. It does not look ahead, because that would do a
    /// large transfer at once, without showing its progress.
    pub(super) fn run_operation(&mut self, client: ProcId, input: Input) {
        let op = self.next_op(client);
        if self.playback.is_in_lesson() || self.world().check(&input).is_err() {
            self.apply_input(input);
            self.finish_pending_work();
        } else {
            self.notice = None;
            self.playback.prepare_for_input();
            self.echo_and_apply(input);
            self.playback.flush_moments();
        }
        if let Some(op) = op {
            self.playback.run_operation(client, op);
        }
    }

    /// Performs an action at the moment that the user sees, and plays its effects. A `typed` line is
    /// answered at any pace.
    pub(super) fn act(&mut self, typed: bool, action: impl FnOnce(&mut Self)) {
        let was_playing = self.playback.keeps_playing();
        let apps = busy_apps(self.world()).count();
        let is_still = self.view.reduced_motion();
        self.playback.prepare_for_input();
        let is_free = !self.playback.is_in_lesson();
        let by_clock = is_free && matches!(self.playback.pace(), Pace::Clock { .. });
        let action = |player: &mut Self| {
            action(player);
            // The routine of an application is the effect of starting it.
            let starts_app = busy_apps(player.world()).count() > apps;
            player.playback.set_captions_routine(starts_app);
            player.playback.keep_playing(is_free && (was_playing || starts_app && !is_still));
        };
        if !by_clock || self.playback.is_stepping() {
            return self.look_ahead(Until::Effects, action);
        }
        if typed {
            self.look_ahead(Until::Effects, action);
            self.finish_pending_work();
            self.await_answer();
        } else {
            action(self);
            self.playback.flush_moments();
        }
        self.playback.play_by_clock();
    }

    /// Goes on to the answer of the console's running commands, as far as that is known.
    fn await_answer(&mut self) {
        let is_running = |timeline: &Timeline| {
            !timeline.at_head() && timeline.console().is_running(timeline.world())
        };
        while is_running(self.playback.timeline()) && self.playback.advance().is_some() {}
    }

    /// Adds an application and selects it.
    pub(super) fn add_app(&mut self, kind: &str) {
        let Some(spec) = new_app(self.world(), kind, self.view.selection()) else { return };
        let name = spec.name.clone();
        self.apply_input(Input::AddClient(spec));
        if let Some(process) = self.world().process(&name) {
            self.view.select(Some(Entity::App(process)));
        }
    }

    /// Enters a complete line in the console, as a form or a button does. It asks no questions; see
    /// [`Self::type_text`].
    pub fn enter(&mut self, line: &str) {
        self.await_turn(line);
        self.lines.push(line);
        let mut console = self.playback.timeline().console().clone();
        let inputs = console.enter(line, self.world());
        self.run_command(console, inputs);
    }

    /// Goes to the moment at which a line can run.
    pub(super) fn await_turn(&mut self, line: &str) {
        self.finish_pending_work();
        self.playback.catch_up_with_waiting_programs();
        // As in a shell, a command waits for the one before. A fault does not.
        if self.playback.shows_highlights() && !line.trim_start().starts_with("fault") {
            self.await_answer();
        }
    }

    /// Takes a copy of the console in which a command has started, and plays that command.
    pub(super) fn run_command(&mut self, mut console: Session, inputs: Vec<Input>) {
        let mut awaited = console.take_wait_condition();
        // Only a line that does something may start a new branch.
        if inputs.is_empty() {
            self.playback.set_console(console);
        } else {
            self.playback.set_stepping(false);
            self.act(true, |player| {
                player.apply_console_inputs(console, inputs);
                player.start_beside();
                awaited = player.playback.console_mut().0.take_wait_condition();
                player.playback.poll_console();
            });
        }
        if let Some(condition) = awaited {
            self.finish_pending_work();
            self.playback.run_until(&condition);
        }
        self.after_change();
    }

    /// Returns the console line before (`older`) or after the one shown.
    pub fn recall(&mut self, current: &str, older: bool) -> Option<String> {
        let found = if older { self.lines.up(current) } else { self.lines.down() };
        found.map(str::to_owned)
    }

    /// Interrupts the console's latest line, and drops the commands that wait for it.
    pub(super) fn interrupt(&mut self) {
        let (console, world) = self.playback.console_mut();
        if self.terminal.cancel(console, world) {
            return;
        }
        let mut console = self.playback.timeline().console().clone();
        let inputs = console.interrupt(self.world());
        if inputs.is_empty() {
            return self.playback.set_console(console);
        }
        self.act(true, |player| player.apply_console_inputs(console, inputs));
    }

    /// Takes the console's new state and applies its inputs; shows a notice for one that is no longer
    /// possible.
    pub(super) fn apply_console_inputs(&mut self, console: Session, inputs: Vec<Input>) {
        self.playback.set_console(console);
        for input in inputs {
            match self.world().check(&input) {
                Ok(()) => self.playback.apply_input(input),
                Err(why) => self.notice = Some(why.to_string()),
            }
        }
    }

    /// Shows a notice if the condition of the last `until` did not come true.
    pub(super) fn report_unmet_condition(&mut self) {
        let Some((condition, seen)) = self.playback.take_unmet_condition() else { return };
        let known = suggestions(self.world(), self.view.selection());
        let known = known.into_iter().find(|known| known.condition == condition);
        let what =
            known.map_or_else(|| format!("{condition}. At the end, {seen}"), |one| one.label);
        self.notice = Some(format!("This does not happen within {CONDITION_LIMIT}: {what}."));
    }
}
