//! Playing and pausing, and playing by the clock: virtual time passes at a fixed rate, and the captions keep
//! up as well as they can be read.

use crate::Pace;
use crate::base::traffic_class::Class;
use crate::player::under_way::goes_on;
use windtunnel_engine::kernel::{Span, Time};

use super::{Mode, Playback};

/// The most engine steps per tick.
const SLICE: u32 = 2_000;
/// The least time for which a caption stays while the clock runs, in screen milliseconds …
const NEWS_MS: f64 = 1_200.0;
/// … and the time between two captions about routine.
const ROUTINE_MS: f64 = 2_500.0;

impl Playback {
    pub(crate) const fn pace(&self) -> Pace {
        self.pace
    }

    /// Sets the pace. What plays goes on at the new one.
    pub(crate) fn set_pace(&mut self, pace: Pace) {
        self.pace = pace;
        match (pace, self.mode) {
            (Pace::Clock { .. }, Mode::Highlights) if !self.is_in_lesson() => self.play_by_clock(),
            (Pace::Highlights { .. }, Mode::Clock) => {
                self.pause();
                self.keeps_playing = true;
            }
            _ => {}
        }
    }

    pub(crate) const fn play_by_clock(&mut self) {
        (self.mode, self.clock) = (Mode::Clock, Time::ZERO);
    }

    /// Sets whether more highlights follow those that are shown.
    pub(crate) const fn keep_playing(&mut self, keeps: bool) {
        self.keeps_playing = keeps;
    }

    pub(crate) const fn keeps_playing(&self) -> bool {
        self.keeps_playing
    }

    pub(crate) fn pause(&mut self) {
        self.flush_moments();
        self.mode = Mode::Paused;
        self.jump = None;
        self.keeps_playing = false;
    }

    /// Returns whether nothing more happens by itself after this moment, or a lesson keeps time still.
    pub(crate) fn is_at_rest(&self) -> bool {
        self.timeline.at_head() && (self.lesson.waits_for_reader(&self.timeline) || !self.goes_on())
    }

    /// Returns whether something that is shown happens if time passes.
    pub(super) fn goes_on(&self) -> bool {
        let timeline = &self.timeline;
        let world = self.timeline.world();
        self.wake_at.is_some_and(|at| at > world.now())
            || self.lesson.waits_for_engine(timeline)
            || timeline.filter().shows(Class::Heartbeat)
            || goes_on(world)
    }

    /// Plays by the clock for this many milliseconds.
    pub(crate) fn continue_playing(&mut self, ms: f64) {
        let Pace::Clock { factor } = self.pace else { return self.pause() };
        let nanos = factor.clamp(0.000_1, 100.0) * 1_000_000.0 * ms;
        self.clock = self.timeline.world().now() + Span(nanos as u64);
        self.catch_up_with_clock();
        self.recording_ms += ms;
        if self.recording_ms >= ROUTINE_MS || self.caption_ms >= NEWS_MS && self.has_news() {
            self.recording_ms = 0.0;
            self.flush_moments();
        }
    }

    /// Advances to the time that the clock shows, for one slice or until a worker has to reply.
    pub(crate) fn catch_up_with_clock(&mut self) {
        for _ in 0..SLICE {
            if self.timeline.next_at().is_none_or(|next| next > self.clock) {
                return self.timeline.idle_until(self.clock);
            }
            match self.advance() {
                Some(Some(hop)) => self.feedback.pulse(&self.timeline, hop),
                Some(None) => {}
                None => return,
            }
        }
    }
}
