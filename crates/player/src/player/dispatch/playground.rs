//! The commands of a playground: its beginning, the use of its controls, and the fresh start of a figure.

use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_lesson::controls::{Control, Values};
use windtunnel_model::Pace;

use super::actions::Action;
use crate::player::Player;
use crate::player::playback::Playback;
use crate::player::playground::fresh_start::Setting;
use crate::player::runner::modes::Mode;

impl Player {
    /// Configures the player for a playground, which begins in real time.
    pub(in crate::player) fn set_playground(&mut self, playground: Arc<Lesson>) {
        self.view.set_draw_options(&playground.draw);
        if let Some(controls) = playground.playground_controls() {
            self.view.offered = controls.main_inputs(self.playback.timeline.history().start());
        }
        self.playback.timeline.set_chart(playground.chart().cloned());
        self.playback.playground = Some(playground);
        self.playback.preferences.pace = Pace::Clock { factor: 1.0 };
    }

    /// Takes over the playground of another player, with the choices that the user has made there.
    pub fn take_playground_of(&mut self, other: &Self) {
        if let Some(playground) = other.playback.playground() {
            self.set_playground(Arc::clone(playground));
            self.playback.set_choices(other.playback.choices());
        }
    }

    /// Starts the clock of a playground that has traffic or a countdown, unless the user has gone back in
    /// it or prefers less motion.
    pub(super) fn resume_playground(&mut self) {
        if self.playback.playground().is_some() && self.playback.policy().is_animated {
            self.play_unless_at_rest();
        }
    }

    /// Plays if the cursor is at the end of its branch, and more is to come.
    pub(super) fn play_unless_at_rest(&mut self) {
        if self.playback.timeline.at_head() && !self.playback.is_at_rest() {
            self.play();
        }
    }

    /// Uses the control with this index. If a value is wrong, nothing changes, and the control says why.
    ///
    /// In a figure, a busy button does nothing, and a busy slider or field applies its value later. In the
    /// past, a button waits too: the reader has chosen that moment for it.
    pub(super) fn use_control(&mut self, index: usize, values: &Values) {
        let Some(controls) = self.playback.controls().cloned() else { return };
        let Playback { presses, timeline, .. } = &mut self.playback;
        if self.view.hints.is_figure && presses.is_busy(&controls, index, timeline) {
            if timeline.is_in_past() || controls.all.get(index).is_some_and(Control::sets_value) {
                if !timeline.at_head() {
                    self.playback.prepare_for_input();
                }
                self.playback.presses.postpone(index, values.clone());
            }
            // In a paused figure, the control would stay busy.
            if !self.runner.is_showing() {
                self.play();
            }
            return;
        }
        match controls.press(index, values, timeline.console(), timeline.world()) {
            Err(refusal) => {
                presses.refuse(refusal, timeline);
                let world = self.playback.timeline.world();
                self.playback.recorder.note_refusal(world);
                if let Mode::Clock(clock) = &mut self.runner.mode {
                    clock.hold_answer();
                }
            }
            Ok(press) => {
                presses.end_waits(&controls, index, timeline);
                self.fresh_start.keep_setting(index, values, &controls);
                self.playback.preferences.is_by_hop = false;
                self.notice = None;
                self.act(Action::Press(press));
            }
        }
    }

    /// Uses the controls that were busy, and no longer are.
    pub(super) fn use_postponed_controls(&mut self) {
        while self.playback.presses.has_postponed()
            && !self.runner.is_working()
            && self.playback.timeline.at_head()
            && let Some(controls) = self.playback.controls().cloned()
            && let Some((index, values)) =
                self.playback.presses.take_postponed(&controls, &self.playback.timeline)
        {
            self.use_control(index, &values);
        }
    }

    /// Lets screen time pass, and starts afresh or makes the next setting again if that is due.
    pub(super) fn start_afresh_if_due(&mut self, ms: f64) {
        self.fresh_start.pass(ms);
        if self.runner.is_working() {
            return;
        }
        if self.fresh_start.is_due(&self.playback.timeline)
            && self.view.hints.is_figure
            && matches!(self.runner.mode, Mode::Clock(_))
            && !self.playback.timeline.is_in_past()
        {
            self.start_afresh();
        }
        // One at a time, because two edits of the same stream would overwrite each other.
        while !self.playback.presses.is_running(&self.playback.timeline)
            && let Some(Setting { index, values, state }) = self.fresh_start.next_setting()
        {
            if state.is_none() || state != self.playback.switch_state(index) {
                self.use_control(index, &values);
            }
        }
    }

    fn start_afresh(&mut self) {
        let mut fresh = Self::new(self.playback.timeline.history().start().clone());
        fresh.take_playground_of(self);
        fresh.playback.preferences = self.playback.preferences;
        fresh.view.take_options_of(&self.view);
        if self.runner.auto_skip.is_some() {
            fresh.runner.enable_auto_skip();
        }
        fresh.fresh_start = self.fresh_start.restarted(|index| self.playback.switch_state(index));
        fresh.runner.play_by_clock(&mut fresh.playback);
        *self = fresh;
    }
}
