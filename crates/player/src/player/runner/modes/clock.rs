//! Playing by the clock: virtual time passes at a fixed rate, and the captions keep up as well as they can
//! be read. Under [`Rest::WhenIdle`], the clock also names long waits, and stops when nothing is under way.

use std::task::Poll;

use windtunnel_console::Stepped;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::World;
use windtunnel_query::pending::{Pending, PendingThing};

use crate::player::playback::Playback;
use crate::player::playback::action_state::ActionState;
use crate::player::policy::Rest;

/// The minimum time for which a caption stays before news replaces it, in screen milliseconds.
const MIN_CAPTION_MS: f64 = 1_200.0;

/// The minimum time for which the answer to an action in a playground stays, in screen milliseconds.
const MIN_ANSWER_MS: f64 = 3_000.0;
/// The time between two captions about routine traffic, in screen milliseconds.
const ROUTINE_CAPTION_INTERVAL_MS: f64 = 2_500.0;

/// The screen time between two checks for pending work, in milliseconds.
const CHECK_INTERVAL_MS: f64 = 100.0;

/// The virtual time after which a wait is named. Shorter waits are part of a message's normal delivery.
const MIN_NAMED_WAIT: Span = Span::millis(2_500);

/// The last part of a countdown, which is not named any more.
const LAST_SECONDS: Span = Span::secs(2);

/// The running clock.
#[derive(Debug, Default)]
pub(crate) struct Clock {
    /// The virtual time to advance to. The world lags behind it while it waits for a worker, or has too much
    /// to do.
    time: Time,
    /// The screen time since the last part was made, in milliseconds.
    recording_ms: f64,
    /// The screen time since the latest action got its answer, in milliseconds.
    answer_ms: f64,
    /// The screen time since the last check for pending work, in milliseconds.
    unchecked_ms: f64,
    /// The first long wait.
    wait: Option<Pending>,
    /// The time at which `wait` began.
    wait_began: Time,
    /// True if the clock keeps running when playback is at rest.
    runs_until_paused: bool,
}

impl Clock {
    /// Creates a clock that runs although nothing is under way, because the user has asked for that.
    pub(crate) fn until_paused() -> Self {
        Self { runs_until_paused: true, ..Self::default() }
    }

    /// Lets screen time pass. `factor` is the number of virtual seconds per second of screen time.
    pub(crate) fn pass(&mut self, ms: f64, factor: f64, now: Time) {
        let nanos = factor.clamp(0.000_1, 100.0) * 1_000_000.0 * ms;
        self.time = now + Span(nanos as u64);
        self.recording_ms += ms;
        self.answer_ms += ms;
        self.unchecked_ms += ms;
    }

    /// Lets virtual time pass without any screen time.
    pub(crate) const fn jump_to(&mut self, time: Time) {
        self.time = time;
    }

    /// Restarts the time that the user has for reading the answer to an action.
    pub(crate) const fn hold_answer(&mut self) {
        self.answer_ms = 0.0;
    }

    /// Returns the current wait, once it has lasted long enough to be named.
    pub(crate) fn wait(&self) -> Option<&Pending> {
        if self.time < self.wait_began + MIN_NAMED_WAIT {
            return None;
        }
        self.wait.as_ref()
    }

    /// Advances the world to the clock's time. Returns true if playback has come to rest.
    pub(crate) fn run(&mut self, playback: &mut Playback) -> bool {
        while playback.admits_more() {
            let Some(stepped) = playback.step_before_line(self.time) else {
                playback.idle_before_line(self.time);
                break;
            };
            if let Stepped::Event(Some(hop)) = stepped {
                playback.feedback.pulse(&playback.timeline, hop);
            }
        }
        if playback.policy().rest == Rest::WhenIdle {
            return self.rest_if_idle(playback);
        }
        self.flush_moments_if_due(playback);
        false
    }

    /// Makes a part of the recorded moments, if the caption has been shown for long enough.
    fn flush_moments_if_due(&mut self, playback: &mut Playback) {
        let has_news =
            playback.feedback.caption_ms() >= MIN_CAPTION_MS && playback.recorder.has_news();
        if self.recording_ms >= ROUTINE_CAPTION_INTERVAL_MS || has_news {
            self.recording_ms = 0.0;
            playback.flush_moments();
        }
    }

    /// Periodically looks for pending work, and notes the first wait. If there is no work, ends the part and
    /// returns true: the clock stops.
    fn rest_if_idle(&mut self, playback: &mut Playback) -> bool {
        if self.unchecked_ms < CHECK_INTERVAL_MS || playback.timeline.is_in_past() {
            return false;
        }
        self.unchecked_ms = 0.0;
        let pending = playback.pending();
        if let Poll::Ready(pending) = &pending {
            self.note_wait(&playback.without_hidden(pending.clone()), playback.world());
        }
        let shows_answer =
            playback.recorder.summary().is_some() || playback.current_failure().is_some();
        let is_being_read = shows_answer && self.answer_ms < MIN_ANSWER_MS;
        match playback.action_state_with(|| pending) {
            // Do not end the part yet: all effects of an action belong to the same part.
            ActionState::Spreading => {
                self.hold_answer();
                false
            }
            _ if is_being_read && playback.recorder.has_news() => false,
            ActionState::AtRest if !self.runs_until_paused => {
                playback.flush_moments();
                true
            }
            _ if is_being_read => false,
            _ => {
                self.flush_moments_if_due(playback);
                false
            }
        }
    }

    fn note_wait(&mut self, pending: &[Pending], world: &World) {
        let now = world.now();
        let is_long = |it: &Pending| {
            let counts_down = match &it.awaited {
                PendingThing::Work(work) => work.deadline().is_some(),
                _ => true,
            };
            it.due.time().is_some_and(|end| !counts_down || end > now + LAST_SECONDS)
        };
        // The stage shows a retry.
        let wait = pending.iter().find(|it| is_long(it) && !it.is_retry(world)).cloned();
        if wait.as_ref().map(|it| &it.awaited) != self.wait.as_ref().map(|it| &it.awaited) {
            self.wait_began = self.time;
        }
        self.wait = wait;
    }
}
