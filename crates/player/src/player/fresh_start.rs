//! Starts a figure afresh when it has run for long. A run remembers its moments and all its messages, so that
//! the user can go back in it. A figure may be left running for hours, and no one goes back there.

use windtunnel_lesson::controls::{ControlKind, ControlState, Values};
use windtunnel_model::{Caption, CaptionSpan};

use super::Player;
use super::modes::Mode;

/// The number of steps after which a figure starts afresh. A step leaves 1 to 2 kB behind, and one server
/// with a message per second takes about 90 minutes for these.
const MAX_STEPS: u64 = 30_000;
/// The bytes of messages after which it does.
const MAX_MEMORY: u64 = 20_000_000;
/// The screen time for which the reader must have left it alone, in milliseconds.
const MIN_UNTOUCHED_MS: f64 = 30_000.0;
/// The screen time for which the caption tells of the fresh start, in milliseconds.
const CAPTION_MS: f64 = 8_000.0;

/// A use of a control that a fresh start repeats.
#[derive(Debug, Clone)]
struct Setting {
    index: usize,
    values: Values,
    /// For a switch, its state before the fresh start. It is used only if it has another state then.
    state: Option<ControlState>,
}

/// What a figure needs to start afresh.
#[derive(Debug, Default)]
pub(super) struct FreshStart {
    /// The last use of each control that sets something, the latest last.
    settings: Vec<Setting>,
    /// The settings that have yet to be made again, the next one last.
    due: Vec<Setting>,
    /// The screen time since the reader's last request, in milliseconds.
    untouched_ms: f64,
    /// The screen time for which the caption still tells of the last fresh start, in milliseconds.
    caption_ms: f64,
}

impl FreshStart {
    /// Notes a request of the reader, whose answer the caption must be free for.
    pub(super) const fn note_request(&mut self) {
        self.untouched_ms = 0.0;
        self.caption_ms = 0.0;
    }
}

impl Player {
    /// Remembers the use of a control, if it sets something.
    pub(super) fn keep_setting(&mut self, index: usize, values: &Values) {
        let Some(control) = self.playback.controls().and_then(|it| it.all.get(index)) else {
            return;
        };
        let is_setting = match control.kind {
            ControlKind::Slider(_) | ControlKind::Switch(_) => true,
            ControlKind::Field => control.query.is_some(),
            _ => false,
        };
        if is_setting {
            let settings = &mut self.fresh_start.settings;
            settings.retain(|setting| setting.index != index);
            settings.push(Setting { index, values: values.clone(), state: None });
        }
    }

    /// Lets screen time pass, and starts afresh or makes the next setting again if that is due.
    pub(super) fn start_afresh_if_due(&mut self, ms: f64) {
        self.fresh_start.untouched_ms += ms;
        self.fresh_start.caption_ms = (self.fresh_start.caption_ms - ms).max(0.0);
        if self.runner.is_working() {
            return;
        }
        if self.is_fresh_start_due() {
            self.start_afresh();
        }
        // One at a time, because two edits of the same stream would overwrite each other.
        while !self.playback.presses.is_running(&self.playback.timeline)
            && let Some(Setting { index, values, state }) = self.fresh_start.due.pop()
        {
            if state.is_none() || state != self.switch_state(index) {
                self.use_control(index, &values);
            }
        }
    }

    /// Returns the caption that tells of a fresh start, while it is shown.
    pub(super) fn fresh_start_caption(&self) -> Option<Caption> {
        if self.fresh_start.caption_ms <= 0.0 || self.playback.current_failure().is_some() {
            return None;
        }
        let mut text = "This figure ran for a long time, so it has started afresh.".to_owned();
        if !self.fresh_start.settings.is_empty() {
            text.push_str(" Your settings are kept.");
        }
        Some(Caption { spans: vec![CaptionSpan::Text(text)], ..Caption::default() })
    }

    fn is_fresh_start_due(&self) -> bool {
        let world = self.world();
        let start = self.playback.timeline.history().start();
        let is_long = world.position().saturating_sub(start.position()) > MAX_STEPS
            || world.memory().saturating_sub(start.memory()) > MAX_MEMORY;
        is_long
            && self.view.hints.is_figure
            && self.fresh_start.untouched_ms >= MIN_UNTOUCHED_MS
            && matches!(self.runner.mode, Mode::Clock(_))
    }

    fn start_afresh(&mut self) {
        let mut fresh = Self::new(self.playback.timeline.history().start().clone());
        fresh.take_playground_of(self);
        fresh.playback.preferences = self.playback.preferences;
        fresh.view.take_options_of(&self.view);
        if self.runner.auto_skip.is_some() {
            fresh.enable_auto_skip();
        }
        let with_state =
            |it: &Setting| Setting { state: self.switch_state(it.index), ..it.clone() };
        fresh.fresh_start = FreshStart {
            settings: self.fresh_start.settings.clone(),
            due: self.fresh_start.settings.iter().rev().map(with_state).collect(),
            untouched_ms: 0.0,
            caption_ms: CAPTION_MS,
        };
        fresh.play_by_clock();
        *self = fresh;
    }

    /// Returns the state of the control with this index, if it is a switch that is shown.
    fn switch_state(&self, index: usize) -> Option<ControlState> {
        let states = self.playback.controls()?.states(self.world(), &self.playback.choices);
        states.into_iter().nth(index).filter(|state| matches!(state, ControlState::Switch(_)))
    }
}
