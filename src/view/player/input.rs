//! Inputs of the user: clicks, and lines of the console. A typed line is answered at any pace: time runs
//! until the answer is there, and is shown as highlights of two seconds at most.

use crate::console::Session;
use crate::view::actions::add_app::new_app;
use crate::view::actions::run_until::suggestions;
use crate::view::base::entity::Entity;
use crate::world::{Input, Topology};

use super::Player;
use super::lookahead::Until;
use super::playback::CONDITION_LIMIT;

impl Player {
    /// Applies an input to the world, now. In the past that starts a new branch.
    pub(super) fn apply_input(&mut self, input: Input) {
        self.notice = self.world().check(&input).err().map(|error| error.to_string());
        if self.notice.is_some() {
            return;
        }
        self.playback.prepare_for_input();
        if let Some(line) = self.playback.echo(&input) {
            self.lines.push(&line);
        }
        if self.playback.lesson().is_active() {
            return self.look_ahead(Until::Effects, |player| player.playback.apply_input(input));
        }
        self.playback.apply_input(input);
        // Play, so that the effect is visible, unless the user steps.
        if self.view.reduced_motion() || self.playback.is_stepping() {
            self.playback.pause();
        } else {
            self.playback.play_effects();
        }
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

    /// Enters a line in the console. Returns the topology of a new world, if the line asks for one.
    pub fn enter(&mut self, line: &str) -> Option<Topology> {
        self.finish_pending_work();
        self.lines.push(line);
        // Only a line that does something may start a new branch.
        let mut console = self.playback.timeline().console().clone();
        let inputs = console.enter(line, self.world());
        let (topology, awaited) = (console.take_new_topology(), console.take_wait_condition());
        if inputs.is_empty() {
            self.playback.set_console(console);
        } else {
            self.playback.prepare_for_input();
            self.look_ahead(Until::Answer, |player| {
                player.apply_console_inputs(console, inputs);
                player.playback.poll_console();
            });
        }
        if let Some(condition) = awaited {
            self.playback.run_until(&condition);
        }
        self.after_change();
        topology
    }

    /// Returns the console line before (`older`) or after the one shown.
    pub fn recall(&mut self, current: &str, older: bool) -> Option<String> {
        let found = if older { self.lines.up(current) } else { self.lines.down() };
        found.map(str::to_owned)
    }

    /// Interrupts the console's latest line.
    pub(super) fn interrupt(&mut self) {
        let mut console = self.playback.timeline().console().clone();
        let inputs = console.interrupt(self.world());
        if !inputs.is_empty() {
            self.playback.prepare_for_input();
        }
        self.look_ahead(Until::Answer, |player| player.apply_console_inputs(console, inputs));
    }

    /// Takes the console's new state and applies its inputs; shows a notice for one that is no longer
    /// possible.
    fn apply_console_inputs(&mut self, console: Session, inputs: Vec<Input>) {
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
