//! Starts a figure afresh when it has run for long. A run remembers its moments and all its messages, so that
//! the user can go back in it. A figure may be left running for hours, and its track shows only the last
//! minute.

use windtunnel_lesson::controls::{ControlKind, ControlState, Controls, Values};
use windtunnel_model::{Caption, CaptionSpan};

use crate::player::timeline::Timeline;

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
pub(crate) struct Setting {
    pub(crate) index: usize,
    pub(crate) values: Values,
    /// For a switch, its state before the fresh start. It is used only if it has another state then.
    pub(crate) state: Option<ControlState>,
}

/// The state that a figure needs to start afresh.
#[derive(Debug, Default)]
pub(crate) struct FreshStart {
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
    pub(crate) const fn note_request(&mut self) {
        self.untouched_ms = 0.0;
        self.caption_ms = 0.0;
    }

    /// Remembers the use of a control, if it sets something.
    pub(crate) fn keep_setting(&mut self, index: usize, values: &Values, controls: &Controls) {
        let Some(control) = controls.all.get(index) else { return };
        let is_setting = match control.kind {
            ControlKind::Slider(_) | ControlKind::Switch(_) => true,
            ControlKind::Field => control.query.is_some(),
            ControlKind::Heading
            | ControlKind::Button
            | ControlKind::File
            | ControlKind::Show(_) => false,
        };
        if is_setting {
            self.settings.retain(|setting| setting.index != index);
            self.settings.push(Setting { index, values: values.clone(), state: None });
        }
    }

    /// Lets screen time pass.
    pub(crate) fn pass(&mut self, ms: f64) {
        self.untouched_ms += ms;
        self.caption_ms = (self.caption_ms - ms).max(0.0);
    }

    /// Returns whether the run is long, and the reader has left it alone.
    pub(crate) fn is_due(&self, timeline: &Timeline) -> bool {
        let world = timeline.world();
        let start = timeline.history().start();
        let is_long = world.position().saturating_sub(start.position()) > MAX_STEPS
            || world.memory().saturating_sub(start.memory()) > MAX_MEMORY;
        is_long && self.untouched_ms >= MIN_UNTOUCHED_MS
    }

    /// Returns the state just after a fresh start. `switch_state` gives a switch's state before it.
    pub(crate) fn restarted(&self, switch_state: impl Fn(usize) -> Option<ControlState>) -> Self {
        let with_state = |it: &Setting| Setting { state: switch_state(it.index), ..it.clone() };
        Self {
            settings: self.settings.clone(),
            due: self.settings.iter().rev().map(with_state).collect(),
            untouched_ms: 0.0,
            caption_ms: CAPTION_MS,
        }
    }

    /// Takes the next setting that has yet to be made again.
    pub(crate) fn next_setting(&mut self) -> Option<Setting> {
        self.due.pop()
    }

    /// Returns the caption that tells of a fresh start, while it is shown.
    pub(crate) fn caption(&self) -> Option<Caption> {
        if self.caption_ms <= 0.0 {
            return None;
        }
        let mut text = "This figure ran for a long time, so it has started afresh.".to_owned();
        if !self.settings.is_empty() {
            text.push_str(" Your settings are kept.");
        }
        Some(Caption { spans: vec![CaptionSpan::Text(text)], ..Caption::default() })
    }
}
