//! Inputs of the user: clicks, and lines of the console. Playback follows the latest action, and plays its
//! effects as the policy says.

use windtunnel_console::Session;
use windtunnel_engine::client::Call;
use windtunnel_engine::client::Client;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::Press;
use windtunnel_menus::add_app::new_app;
use windtunnel_query::Entity;
use windtunnel_query::busy::busy_apps;

use super::Player;
use super::command::Request;
use super::modes::{Goal, Mode, Run, Showing, Until};
use super::playback::Playback;
use super::policy::Effects;

/// Something that the user does to the world.
#[derive(Debug)]
pub(super) enum Action {
    /// A click on the stage or in a panel. The console shows the line that does the same.
    Click(Input),
    /// The use of a control.
    Press(Press),
    /// The commands that are offered for a program.
    Offer(Press),
    /// The inputs that run or stop a program.
    Program(Vec<Input>),
    /// A line of the console: a copy of the console in which it has started, and its first inputs.
    Line { console: Session, inputs: Vec<Input> },
}

/// Returns the input that cancels the call of a burst, if one is under way.
fn cancel_burst(world: &World) -> Option<Input> {
    let burst = world.burst()?;
    let op = burst.call?.op;
    Some(Input::Call { client: world.name(burst.process).to_owned(), call: Call::Cancel { op } })
}

impl Playback {
    /// Cancels the publishes of a burst that is under way. Otherwise they would resume as soon as the next
    /// command lets time pass.
    pub(super) fn end_burst(&mut self) {
        let timeline = &self.timeline;
        if !timeline.at_head() || timeline.is_full() || !self.policy().shows_work_live {
            return;
        }
        if let Some(input) = cancel_burst(self.world()) {
            self.prepare_for_input();
            self.apply_input(input);
            self.poll_console();
            self.flush_moments();
        }
    }
}

impl Player {
    /// Applies an input to the world, now. In the past that starts a new branch.
    pub(super) fn apply_input(&mut self, input: Input) {
        if self.accepts(&input) {
            self.act(Action::Click(input));
        }
    }

    /// Returns whether an input is possible now. Sets the notice to the reason if it is not, and clears the
    /// notice otherwise.
    pub(super) fn accepts(&mut self, input: &Input) -> bool {
        self.notice = self.world().check(input).err().map(|error| error.to_string());
        self.notice.is_none()
    }

    /// Writes the equivalent command line of a click into the console, and applies its input.
    fn echo_and_apply(&mut self, input: Input) {
        let (console, world) = self.playback.timeline.console_mut();
        if let Some(line) = console.echo(&input, world) {
            self.lines.push(&line);
        }
        self.playback.apply_input(input);
    }

    /// Starts an operation of a client and runs to its end. It does not look ahead, so that the user sees
    /// the progress of a large transfer.
    pub(super) fn run_operation(&mut self, client: ProcId, input: Input) {
        let op = self.world().client(client).map(Client::next_op);
        if !self.playback.policy().shows_work_live || self.playback.timeline.is_full() {
            self.apply_input(input);
        } else if self.accepts(&input) {
            self.pause();
            self.playback.prepare_for_input();
            self.echo_and_apply(input);
        }
        if let Some(op) = op {
            self.runner
                .then("run the operation", move |player| player.run_to(Goal::Op(client, op)));
        }
    }

    /// Performs an action at the moment that the user sees, and plays its effects.
    pub(super) fn act(&mut self, action: Action) {
        if self.playback.timeline.is_full() {
            return self.stop_for_memory();
        }
        let was_playing = self.runner.plays_on || self.runner.is_held;
        self.pause();
        self.playback.prepare_for_input();
        let is_typed = matches!(action, Action::Line { .. } | Action::Offer(_));
        let perform = |player: &mut Self| player.perform(action, was_playing);
        match self.playback.policy().effects {
            Effects::Highlights | Effects::Hops => {
                self.look_ahead(Until::Effects, Showing::default(), perform);
            }
            Effects::AnswerThenClock if is_typed => {
                self.look_ahead(Until::Effects, Showing::default(), perform);
                self.runner.then("await the answer", Self::await_answer);
                self.runner.then("play by the clock", Self::play_by_clock);
            }
            Effects::AnswerThenClock | Effects::Clock => {
                perform(self);
                self.play_by_clock();
            }
        }
    }

    /// Applies the first inputs of an action, and decides whether playback goes on after its effects.
    fn perform(&mut self, action: Action, was_playing: bool) {
        let busy_before: Vec<ProcId> = busy_apps(self.world()).collect();
        self.playback.note_press();
        match action {
            Action::Click(input) => self.echo_and_apply(input),
            Action::Program(inputs) => self.playback.apply_inputs(inputs),
            Action::Press(press) | Action::Offer(press) => self.playback.start_press(press),
            Action::Line { console, inputs } => {
                self.apply_console_inputs(console, inputs);
                self.start_concurrent_commands();
                self.playback.poll_console();
            }
        }
        let world = self.playback.timeline.world();
        // Routine traffic gets captions only if this action has started the application that causes it. A
        // program restarts with each piece of code, even if its timers have kept it busy.
        let has_new_code = |app| world.program(app).is_some_and(|it| it.is_fresh(world.now()));
        let started_app =
            busy_apps(world).find(|app| !busy_before.contains(app) || has_new_code(*app));
        self.playback.recorder.hides_routine = started_app.is_none();
        let policy = self.playback.policy();
        // A program runs to its end even without animations.
        let is_watched = |app| policy.is_animated || world.program(app).is_some();
        self.runner.plays_on =
            policy.may_play_on() && (was_playing || started_app.is_some_and(is_watched));
    }

    /// Runs until the console's running commands have their answers, or to the end of the known events.
    fn await_answer(&mut self) {
        let timeline = &self.playback.timeline;
        if timeline.console().is_running(timeline.world()) {
            self.set_mode(Mode::Run(Box::new(Run::new(Goal::Answer, timeline))));
            self.runner.then("show the rest", |player| {
                _ = player.play_known(player.playback.policy().timing)
            });
        }
    }

    /// Adds an application and selects it.
    pub(super) fn add_app(&mut self, kind: &str) {
        let Some(spec) = new_app(self.world(), kind, self.view.selection()) else { return };
        let name = spec.name.clone();
        self.apply_input(Input::AddClient(spec));
        self.runner.then("select the app", move |player| {
            if let Some(process) = player.world().process(&name) {
                player.view.select(Some(Entity::App(process)));
            }
        });
    }

    /// Enters a complete line in the console, as a form or a button does. It asks no questions; see
    /// [`Self::type_text`].
    pub fn enter(&mut self, line: &str) {
        self.submit(Request::Line(line.to_owned()));
    }

    pub(super) fn run_line(&mut self, line: &str) {
        self.lines.push(line);
        let mut console = self.playback.timeline.console().clone();
        let inputs = console.enter(line, self.world());
        self.run_command(console, inputs);
    }

    /// Goes to the answer of the command whose highlights are being shown, if there is one.
    pub(super) fn await_shown_command(&mut self) {
        if self.runner.shows_highlights() {
            self.await_answer();
        }
    }

    /// Replaces the console with a copy in which a command has started, and plays that command.
    pub(super) fn run_command(&mut self, console: Session, inputs: Vec<Input>) {
        // Only a line that does something may start a new branch.
        if inputs.is_empty() {
            *self.playback.timeline.console_mut().0 = console;
        } else {
            self.playback.preferences.is_by_hop = false;
            self.act(Action::Line { console, inputs });
        }
        if let Some(condition) = self.playback.timeline.console_mut().0.take_wait_condition() {
            self.runner
                .then("run until the condition holds", move |player| player.run_until(&condition));
        }
    }

    /// Returns the console line before (`older`) or after the one shown.
    pub fn recall(&mut self, current: &str, older: bool) -> Option<String> {
        let found = if older { self.lines.up(current) } else { self.lines.down() };
        found.map(str::to_owned)
    }

    /// Interrupts the console's latest line, and drops the commands that wait for it.
    pub(super) fn interrupt(&mut self) {
        let (console, world) = self.playback.timeline.console_mut();
        if self.terminal.cancel(console, world) {
            return;
        }
        let mut console = console.clone();
        let inputs = console.interrupt(world);
        if inputs.is_empty() {
            *self.playback.timeline.console_mut().0 = console;
            // After a reload, a burst may still run although the console has no line for it.
            self.playback.end_burst();
        } else {
            self.act(Action::Line { console, inputs });
        }
    }

    /// Takes the console's new state and applies its inputs; shows a notice for one that is no longer
    /// possible.
    pub(super) fn apply_console_inputs(&mut self, console: Session, inputs: Vec<Input>) {
        *self.playback.timeline.console_mut().0 = console;
        for input in inputs {
            match self.world().check(&input) {
                Ok(()) => self.playback.apply_input(input),
                Err(why) => self.notice = Some(why.to_string()),
            }
        }
    }
}
