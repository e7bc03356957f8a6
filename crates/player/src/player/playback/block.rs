//! Stops time where the next line of a pasted block starts. That place follows from the lines before it, so
//! the length of frames, the pace and reduced motion do not change what a block does.

use windtunnel_console::{Drive, Stepped};
use windtunnel_engine::kernel::Time;
use windtunnel_events::step_index::Hop;

use super::Playback;
use crate::player::policy::Rest;

impl Playback {
    /// Returns whether the rest of a block decides how far time passes. In a lesson, each line is an action
    /// of the learner, and the lesson decides.
    pub(crate) fn is_playing_block(&self) -> bool {
        (self.terminal.wakes_at().is_some() || self.terminal.is_ready())
            && self.policy().rest != Rest::ForLearner
    }

    /// Returns the time beyond which the world must not go before the terminal has checked its command, or
    /// started the next one.
    fn block_limit(&self) -> Option<Time> {
        if !self.is_playing_block() {
            return None;
        }
        Some(self.terminal.wakes_at().unwrap_or_else(|| self.world().now()))
    }

    /// Takes a step as [`Drive::try_step`] does, but returns `None` where the next line of a block starts.
    pub(crate) fn step_before_line(&mut self, until: Time) -> Option<Stepped<Option<Hop>>> {
        if !self.is_playing_block() {
            return self.try_step(until);
        }
        let check_at = self.terminal.wakes_at()?;
        if !self.timeline.at_head() || until < check_at {
            return self.try_step(until);
        }
        let stepped = self.try_step(check_at);
        if stepped.is_some() || self.timeline.waits_for_worker() {
            return stepped;
        }
        self.timeline.idle_until(check_at);
        if self.terminal.check(self.timeline.console(), self.timeline.world()) {
            return None;
        }
        Some(Stepped::WakeTime)
    }

    /// Lets time pass up to `at`, but not beyond the next event or the next line of a block.
    pub(crate) fn idle_before_line(&mut self, at: Time) {
        self.timeline.idle_until(self.block_limit().map_or(at, |limit| limit.min(at)));
    }

    /// Lets the terminal see how far its command has come, unless the rest of a block waits for a later
    /// moment.
    pub(crate) fn poll_terminal(&mut self) {
        let is_due = self.terminal.wakes_at().is_none() || self.has_reached_block_limit();
        let (console, world) = self.timeline.console_mut();
        if is_due {
            self.terminal.poll(console, world);
        } else {
            self.terminal.forget_undone(console, world);
        }
    }

    fn has_reached_block_limit(&mut self) -> bool {
        if !self.timeline.at_head() {
            return false;
        }
        let Some(limit) = self.block_limit() else { return true };
        self.world().now() >= limit && self.timeline.next_at().is_none_or(|next| next > limit)
    }
}
