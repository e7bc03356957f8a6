//! Delays between deliveries: the replay at the original rate, and the rate limit.

use crate::kernel::{Span, Time};

use super::token_bucket::TokenBucket;

/// Gaps between messages up to this length are not replayed.
const MAX_IGNORED_GAP: Span = Span::millis(1);

/// Holds back one delivery, a `T`, until its time has come.
#[derive(Debug, Clone)]
pub(super) struct Pacer<T> {
    replay: Option<Replay>,
    rate: Option<TokenBucket>,
    delayed: Option<Delayed<T>>,
}

/// The state of a replay at the original rate.
#[derive(Debug, Clone, Copy)]
struct Replay {
    /// The last sequence to be replayed at that rate.
    until: u64,
    /// The time at which the previous message was stored.
    previous_stored_at: Option<Time>,
}

#[derive(Debug, Clone)]
struct Delayed<T> {
    due: Time,
    delivery: T,
    /// Its size, if the rate limit is still to be applied.
    size: Option<u64>,
}

impl<T> Pacer<T> {
    /// Returns a pacer. `replay_until`: the last sequence to be replayed at the original rate, if any.
    pub(super) fn new(replay_until: Option<u64>, rate: Option<TokenBucket>) -> Self {
        Self {
            replay: replay_until.map(|until| Replay { until, previous_stored_at: None }),
            rate,
            delayed: None,
        }
    }

    pub(super) fn set_rate(&mut self, rate: Option<TokenBucket>) {
        self.rate = rate;
    }

    /// Returns the time at which the delayed delivery is due, if there is one.
    pub(super) fn deadline(&self) -> Option<Time> {
        self.delayed.as_ref().map(|delayed| delayed.due)
    }

    /// Returns whether the replay delays a delivery. The rate limit applies only after that delay.
    pub(super) fn is_replaying_gap(&self) -> bool {
        self.delayed.as_ref().is_some_and(|delayed| delayed.size.is_some())
    }

    /// Returns the delayed delivery, if there is one.
    pub(super) fn delayed(&self) -> Option<&T> {
        self.delayed.as_ref().map(|delayed| &delayed.delivery)
    }

    /// Returns a delivery if it may be sent now, and keeps it otherwise. Its message has `size` bytes and was
    /// stored at `stored`.
    pub(super) fn admit(&mut self, delivery: T, size: u64, stored: Time, now: Time) -> Option<T> {
        let previous_stored_at =
            self.replay.as_mut().and_then(|replay| replay.previous_stored_at.replace(stored));
        match previous_stored_at.map(|at| stored.since(at)).filter(|gap| *gap > MAX_IGNORED_GAP) {
            Some(gap) => {
                self.delayed = Some(Delayed { due: now + gap, delivery, size: Some(size) });
                None
            }
            None => self.limit_rate(delivery, size, now),
        }
    }

    /// Returns the delayed delivery, which is due, unless the rate limit delays it further.
    pub(super) fn release(&mut self, now: Time) -> Option<T> {
        let Delayed { delivery, size, .. } = self.delayed.take()?;
        match size {
            Some(size) => self.limit_rate(delivery, size, now),
            None => Some(delivery),
        }
    }

    fn limit_rate(&mut self, delivery: T, size: u64, now: Time) -> Option<T> {
        let wait = self.rate.as_mut().map_or(Span::ZERO, |bucket| bucket.take(size, now));
        if wait == Span::ZERO {
            return Some(delivery);
        }
        self.delayed = Some(Delayed { due: now + wait, delivery, size: None });
        None
    }

    /// Ends the replay, if the consumer's next sequence is past it.
    pub(super) fn end_replay(&mut self, next_sseq: u64) {
        self.replay.take_if(|replay| next_sseq > replay.until);
    }

    /// Drops the delayed delivery.
    pub(super) fn reset(&mut self) {
        self.delayed = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delivery_waits_for_the_original_gap_and_then_for_the_rate() {
        let at = |secs| Time::ZERO + Span::secs(secs);
        let mut pacer = Pacer::new(Some(2), TokenBucket::new(800, 1_000, at(0)));
        assert_eq!(pacer.admit("first", 1_000, at(100), at(0)), Some("first"));
        assert_eq!(pacer.admit("second", 500, at(103), at(0)), None);
        assert_eq!(pacer.deadline(), Some(at(3)));
        assert_eq!((pacer.release(at(3)), pacer.deadline()), (None, Some(at(5))));
        assert_eq!((pacer.release(at(5)), pacer.deadline()), (Some("second"), None));
        pacer.end_replay(3);
        assert_eq!(pacer.admit("third", 1, at(900), at(60)), Some("third"));
    }
}
