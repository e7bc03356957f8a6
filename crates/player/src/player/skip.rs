//! *Skip ahead*: to the end of the highlights, to the next attempt of a mirror or source, or over the wait
//! that the clock has named.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::Pace;
use windtunnel_query::retry::long_waits;

use super::Player;
use super::modes::{Goal, Mode, Run};
use super::playback::Playback;
use super::retries::AutoSkip;

/// The time before the end of a wait at which a skip stops, so that the end is seen.
const SKIP_MARGIN: Span = Span::secs(1);

impl Playback {
    /// Returns whether the user may skip waits for a retry here.
    pub(super) fn may_skip_to_retry(&self) -> bool {
        self.policy().may_skip_to_retry() && !self.timeline.is_following()
    }

    /// Returns the time just before the last countdown to a retry ends, so that one press skips them all.
    fn before_last_retry(&self) -> Option<Time> {
        if !self.may_skip_to_retry() {
            return None;
        }
        let left = long_waits(self.world()).iter().map(|wait| wait.left).max()?;
        Some(self.world().now() + left - SKIP_MARGIN)
    }
}

impl Player {
    /// Makes the running clock skip each long wait for a retry, after showing it for a moment.
    pub fn enable_auto_skip(&mut self) {
        self.runner.auto_skip = Some(AutoSkip::default());
    }

    /// Lets screen time pass. Returns whether a wait has been shown for long enough to skip it unasked.
    pub(super) fn is_auto_skip_due(&mut self, ms: f64) -> bool {
        let (Some(auto_skip), Mode::Clock(_)) = (&mut self.runner.auto_skip, &self.runner.mode)
        else {
            return false;
        };
        auto_skip.pass(ms, self.playback.world().now(), self.playback.before_last_retry())
    }

    /// Skips a wait and plays on, or else jumps to the end of the highlights.
    pub(super) fn skip(&mut self) {
        let Some(at) = self.end_of_skipped_wait() else { return self.skip_highlights() };
        self.pause();
        let run = Run::new(Goal::EndOfWait(at), &self.playback.timeline);
        self.set_mode(Mode::Run(Box::new(run)));
        self.runner.then("play on", |player| match player.playback.policy().pace {
            Pace::Clock { .. } => player.play_by_clock(),
            Pace::Highlights { .. } => player.play(),
        });
    }

    fn end_of_skipped_wait(&self) -> Option<Time> {
        if self.runner.shows_last_highlights() {
            return None;
        }
        if let Some(at) = self.playback.before_last_retry() {
            return Some(at);
        }
        let Mode::Clock(clock) = &self.runner.mode else { return None };
        Some(clock.wait()?.due.time()? - SKIP_MARGIN)
    }
}
