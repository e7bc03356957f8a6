//! *Skip ahead*: to the end of the highlights, to the next attempt of a mirror or source, over the wait that
//! the clock has named, or to the end of a program.

use std::ops::Range;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_query::outages::retry::long_waits;

use super::Runner;
use super::modes::{Goal, Mode};
use crate::player::playback::Playback;

/// The time before the end of a wait at which a skip stops, so that the end is seen.
const SKIP_MARGIN: Span = Span::secs(1);
/// The screen time before a wait is skipped automatically, in milliseconds. It is enough to read that the
/// fault is over, and then that the mirror is waiting.
const AUTO_SKIP_DELAY_MS: f64 = 5_500.0;
/// The virtual time for which a skip is reported.
const REPORT_TIME: Span = Span::secs(8);

impl Runner {
    /// Makes the running clock skip each long wait for a retry, after showing it for a moment.
    pub(crate) fn enable_auto_skip(&mut self) {
        self.auto_skip = Some(AutoSkip::default());
    }

    /// Lets screen time pass. Returns whether a wait has been shown for long enough to skip it unasked.
    pub(crate) fn is_auto_skip_due(&mut self, ms: f64, playback: &Playback) -> bool {
        let (Some(auto_skip), Mode::Clock(_)) = (&mut self.auto_skip, &self.mode) else {
            return false;
        };
        auto_skip.pass(ms, playback.world().now(), before_last_retry(playback))
    }

    /// Returns the goal of *Skip ahead*, unless it only ends the highlights.
    pub(crate) fn skip_goal(&self, playback: &Playback) -> Option<Goal> {
        if self.shows_last_highlights() {
            return None;
        }
        if let Some(at) = self.end_of_wait(playback) {
            return Some(Goal::EndOfWait(at));
        }
        self.can_skip_programs(playback).then_some(Goal::EndOfPrograms)
    }

    /// Returns whether a program is being played that has taken more than a moment, and still goes on.
    pub(crate) fn can_skip_programs(&self, playback: &Playback) -> bool {
        let now = playback.world().now();
        self.is_playing()
            && playback.may_skip_waits()
            && playback.working_programs().any(|(_, program)| !program.is_fresh(now))
    }

    fn end_of_wait(&self, playback: &Playback) -> Option<Time> {
        if let Some(at) = before_last_retry(playback) {
            return Some(at);
        }
        let Mode::Clock(clock) = &self.mode else { return None };
        Some(clock.wait()?.due.time()? - SKIP_MARGIN)
    }
}

/// The state of a player that skips long waits by itself.
#[derive(Debug, Default)]
pub(crate) struct AutoSkip {
    /// The screen time for which the current wait has been shown, in milliseconds.
    shown_ms: f64,
    /// The stretch that was skipped last.
    skipped: Option<Range<Time>>,
}

impl AutoSkip {
    /// Lets screen time pass while a skip would lead to `target`. Returns whether to skip now.
    pub(crate) fn pass(&mut self, ms: f64, now: Time, target: Option<Time>) -> bool {
        let Some(target) = target else {
            self.shown_ms = 0.0;
            return false;
        };
        self.shown_ms += ms;
        if self.shown_ms < AUTO_SKIP_DELAY_MS {
            return false;
        }
        *self = Self { shown_ms: 0.0, skipped: Some(now..target) };
        true
    }

    /// Returns the sentence about a recent skip.
    pub(crate) fn report(&self, now: Time) -> Option<String> {
        let Range { start, end } = self.skipped.clone()?;
        if now < end || now > end + REPORT_TIME {
            return None;
        }
        Some(format!("Skipped {} s of waiting", end.since(start).as_millis() / 1_000))
    }
}

/// Returns the time just before the last countdown to a retry ends, so that one press skips them all.
fn before_last_retry(playback: &Playback) -> Option<Time> {
    if !playback.may_skip_waits() {
        return None;
    }
    let left = long_waits(playback.world()).iter().map(|wait| wait.left).max()?;
    Some(playback.world().now() + left - SKIP_MARGIN)
}
