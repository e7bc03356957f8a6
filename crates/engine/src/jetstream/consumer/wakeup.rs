//! When the delivery loop runs: whenever there may be something to deliver, but for a new request or
//! subscription only after all other events of that time.
//!
//! The real server's consumers start to deliver only after the server has processed all input that it has
//! read. So of two pull requests that arrive together, the more urgent one is served first, and two members
//! of a queue group that subscribe together share the messages from the first one on.
//! They also wait for the end of a burst of messages.

use crate::kernel::Time;

/// The signal for the delivery loop.
#[derive(Debug, Clone, Default)]
pub(super) struct Wakeup {
    /// True if there may be something to deliver.
    is_set: bool,
    /// The time at which deliveries wait until all other events of that time are handled.
    postponed: Option<Time>,
    /// The number of messages stored at that time, after the request for them.
    stored_since: i64,
    /// True while the loop makes the postponed deliveries.
    is_resuming: bool,
    /// The time at which the stream stores a burst, until that ends.
    burst: Option<Time>,
}

impl Wakeup {
    /// Signals that there may be something to deliver.
    pub(super) fn signal(&mut self) {
        self.is_set = true;
    }

    pub(super) fn signal_if(&mut self, condition: bool) {
        self.is_set |= condition;
    }

    /// Returns whether the loop is to run now, and clears the signal if so.
    pub(super) fn take(&mut self, now: Time) -> bool {
        self.postponed != Some(now) && !self.is_in_burst(now) && std::mem::take(&mut self.is_set)
    }

    /// Keeps the loop from running while the stream stores a burst at this time; `None` ends that.
    pub(super) fn set_burst(&mut self, burst: Option<Time>) {
        self.burst = burst;
    }

    pub(super) fn is_in_burst(&self, now: Time) -> bool {
        self.burst == Some(now)
    }

    /// Keeps the loop from running until the next tick, which is due now.
    pub(super) fn postpone(&mut self, now: Time) {
        self.postponed = Some(now);
    }

    /// Returns the time of postponed deliveries.
    pub(super) fn deadline(&self) -> Option<Time> {
        self.postponed
    }

    /// Counts a stored message, if deliveries are postponed.
    pub(super) fn count_stored(&mut self, now: Time) {
        self.stored_since += i64::from(self.postponed == Some(now));
    }

    /// Returns the number of messages that were stored while deliveries were postponed.
    pub(super) fn stored_since(&self) -> i64 {
        self.stored_since
    }

    /// Lets the loop make the postponed deliveries, if there are any.
    pub(super) fn begin_tick(&mut self) {
        self.is_resuming = self.postponed.take().is_some();
    }

    /// Returns whether the loop is making the postponed deliveries.
    pub(super) fn is_resuming(&self) -> bool {
        self.is_resuming
    }

    pub(super) fn end_tick(&mut self) {
        self.is_resuming = false;
        self.stored_since = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_postponed_signal_is_kept_for_the_tick() {
        let mut wakeup = Wakeup::default();
        let now = Time(5);
        wakeup.signal();
        wakeup.postpone(now);
        wakeup.count_stored(now);
        assert_eq!((wakeup.take(now), wakeup.deadline()), (false, Some(now)));
        wakeup.begin_tick();
        assert_eq!([wakeup.take(now), wakeup.take(now)], [true, false]);
        assert_eq!((wakeup.is_resuming(), wakeup.stored_since()), (true, 1));
        wakeup.end_tick();
        assert_eq!((wakeup.is_resuming(), wakeup.stored_since()), (false, 0));
    }
}
