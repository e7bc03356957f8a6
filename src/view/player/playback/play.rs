//! Playing: converts screen time to virtual time.

use crate::kernel::Span;
use crate::view::Pace;
use crate::view::base::pace::{DWELL_MS, flow_rate, idle_rate};
use crate::view::events::step_index::Hop;
use crate::view::layout::Slots;
use crate::view::player::idle::is_idle;
use crate::world::Input;

use super::folded::{is_out_of_sight, next_in_sight};
use super::{Mode, Playback};

/// The most engine steps per tick.
const SLICE: u32 = 2_000;
/// The idle time after which nothing more is expected to happen …
const PATIENCE: Span = Span::secs(90);
/// … and after which the effects of a call are over. What happens later, such as the end of an ack wait
/// or of a time to live, waits for the user.
const CALL_PATIENCE: Span = Span::secs(5);
/// The shortest skipped stretch whose length is shown.
const WORTH_TELLING: Span = Span::millis(50);
/// The speed-up for events inside folded clusters, which cannot be followed by eye.
const OUT_OF_SIGHT: f64 = 12.0;

impl Playback {
    pub(crate) const fn set_pace(&mut self, pace: Pace) {
        self.pace = pace;
    }

    pub(crate) fn play(&mut self) {
        self.at_rest = false;
        self.mode = Mode::Play;
        // With a fixed pace, time passes even if nothing is to come.
        if matches!(self.pace, Pace::Flow { .. }) && self.nothing_to_come() {
            self.come_to_rest();
        }
    }

    /// Plays the effects of an action. However long that lasts, the next step is the first one after the
    /// action.
    pub(crate) fn play_effects(&mut self) {
        // After Play was pressed, steps go on from where the picture is.
        if self.mode != Mode::Play || self.last_action.is_some() {
            self.play();
            self.last_action = Some(self.timeline.world().position());
        }
    }

    pub(crate) fn pause(&mut self) {
        self.mode = Mode::Paused;
        self.jump = None;
        self.last_action = None;
        self.clock.dwell_ms = 0.0;
    }

    /// Stops, because nothing more happens by itself, or not soon.
    pub(crate) fn come_to_rest(&mut self) {
        let last_action = self.last_action;
        self.pause();
        self.last_action = last_action;
        self.at_rest = true;
        self.feedback.announce("Everything is at rest.".to_owned());
    }

    /// Plays for this many milliseconds; `slots` knows the folded clusters.
    pub(crate) fn continue_playing(&mut self, ms: f64, slots: &Slots) {
        match self.pace {
            Pace::Clock { factor } if self.mode == Mode::Play => self.play_clock(ms, factor),
            Pace::Clock { .. } => self.play_flow(ms, 1.0, slots),
            Pace::Flow { speed } => self.play_flow(ms, speed.clamp(0.05, 20.0), slots),
        }
    }

    fn play_clock(&mut self, ms: f64, factor: f64) {
        let rate = factor.clamp(0.000_1, 100.0) * 1_000_000.0;
        let mut steps = SLICE;
        let until = self.timeline.world().now() + self.clock.whole_nanos(rate * ms);
        while let Some(next) = self.timeline.next_at()
            && next <= until
        {
            if steps == 0 {
                return;
            }
            steps -= 1;
            match self.advance() {
                Some(Some(hop)) => self.on_hop(hop),
                Some(None) => {}
                None => return,
            }
        }
        self.timeline.idle_until(until);
    }

    fn play_flow(&mut self, ms: f64, speed: f64, slots: &Slots) {
        let mut left = ms;
        let mut steps = SLICE;
        while left > 0.0 && steps > 0 && matches!(self.mode, Mode::Play | Mode::Hop) {
            if self.clock.dwell_ms > 0.0 {
                let rest = self.clock.dwell_ms.min(left);
                self.clock.dwell_ms -= rest;
                left -= rest;
                continue;
            }
            let Some(next) = self.timeline.next_at() else { return self.come_to_rest() };
            let rate = match self.clock.next_flight(&self.timeline) {
                Some(latency) => {
                    self.end_idle_stretch();
                    let flights = self.clock.flights(&self.timeline);
                    match next_in_sight(self.timeline.world(), slots, flights) {
                        Some(latency) => flow_rate(latency, speed),
                        None => flow_rate(latency, speed * OUT_OF_SIGHT),
                    }
                }
                None => {
                    if self.is_past_patience() || self.nothing_to_come() {
                        return self.come_to_rest();
                    }
                    idle_rate(self.clock.idle_ms) * speed
                }
            };
            let idle = self.clock.idle_since.is_some();
            let now = self.timeline.world().now();
            let gap = (next.since(now).0 as f64 - self.clock.carry_ns).max(0.0);
            let needed = if rate.is_finite() { gap / rate } else { 0.0 };
            if needed > left {
                let nanos = self.clock.whole_nanos(rate * left);
                self.timeline.idle_until(now + nanos);
                self.clock.idle_ms += if idle { left } else { 0.0 };
                return;
            }
            left -= needed;
            self.clock.idle_ms += if idle { needed } else { 0.0 };
            self.clock.carry_ns = 0.0;
            steps -= 1;
            match self.advance() {
                Some(Some(hop)) => {
                    self.on_hop(hop);
                    let unseen = is_out_of_sight(self.timeline.world(), slots, hop);
                    self.clock.dwell_ms = if unseen { 0.0 } else { DWELL_MS / speed };
                }
                Some(None) if idle && !rate.is_finite() => self.skip(&mut steps),
                Some(None) => {}
                None => return self.come_to_rest(),
            }
        }
    }

    /// Advances until there is something to see.
    fn skip(&mut self, steps: &mut u32) {
        let seen = |playback: &Self| {
            let timeline = &playback.timeline;
            timeline.index().seen(timeline.world().sim().trace().len())
        };
        let before = seen(self);
        while *steps > 0 && seen(self) == before && !self.is_past_patience() {
            *steps -= 1;
            match self.advance() {
                Some(Some(hop)) => return self.on_hop(hop),
                Some(None) => {}
                None => return,
            }
        }
    }

    /// Ends an idle stretch: something is in flight again.
    fn end_idle_stretch(&mut self) {
        self.clock.idle_ms = 0.0;
        if let Some(since) = self.clock.idle_since.take() {
            let span = self.timeline.world().now().since(since);
            if span >= WORTH_TELLING {
                self.feedback.show_skipped(span);
            }
        }
    }

    /// Returns whether nothing shown will happen by itself.
    pub(crate) fn nothing_to_come(&mut self) -> bool {
        let timeline = &self.timeline;
        if self.wake_at.is_some_and(|at| at > timeline.world().now())
            || self.lesson.waits_for_engine(timeline)
            || !timeline.later_hops().is_empty()
            || self.clock.next_flight(timeline).is_some()
        {
            return false;
        }
        timeline.at_head() && is_idle(timeline.world(), timeline.filter())
    }

    /// Returns whether nothing has happened for so long that playing stops.
    fn is_past_patience(&self) -> bool {
        let last = self.timeline.inputs().last().filter(|_| self.last_action.is_some());
        let is_call = last.is_some_and(|last| matches!(last.input, Input::Call { .. }));
        // The ack wait of a message that waits for an answer by hand should not pass meanwhile.
        let mut clients = self.timeline.world().clients();
        let patience = match is_call {
            true if clients.any(|(.., client)| !client.unanswered().is_empty()) => Span::ZERO,
            true => CALL_PATIENCE,
            false => PATIENCE,
        };
        self.clock.is_idle_for(patience, &self.timeline)
    }

    /// Shows and announces a hop that has just happened.
    fn on_hop(&mut self, hop: Hop) {
        self.end_idle_stretch();
        self.show_hop(hop);
        if self.mode == Mode::Hop {
            self.pause();
        }
    }
}
