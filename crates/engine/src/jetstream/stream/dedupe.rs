//! Deduplication by message ID.
//!
//! An ID is remembered from the stored message's time for the duplicate window, even if the message is
//! removed. Duplicates do not refresh it. IDs are not replicated: a server that starts, or catches up with
//! others, finds the IDs in the messages that are still there.

use std::ops::Range;
use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::kernel::{Span, Time};

use super::Stream;

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Dedupe {
    /// By ID: the sequence of its message, and the time at which that was stored.
    seen: CowMap<Arc<str>, (u64, Time)>,
    /// The IDs by age: the time at which the message was stored, and its sequence.
    ages: CowMap<(Time, u64), Arc<str>>,
}

impl Dedupe {
    /// Returns the sequence of the message with this ID, if that is within the window.
    pub(super) fn find(&self, id: &str, now: Time, window: Span) -> Option<u64> {
        let (seq, at) = self.seen.get(id)?;
        (now < *at + window).then_some(*seq)
    }

    /// Remembers an ID, and forgets those that are too old.
    pub(super) fn remember(&mut self, id: &Arc<str>, seq: u64, at: Time, window: Span) {
        self.forget_old(at, window);
        self.seen.insert(Arc::clone(id), (seq, at));
        self.ages.insert((at, seq), Arc::clone(id));
    }

    /// Forgets the IDs outside the window.
    fn forget_old(&mut self, now: Time, window: Span) {
        while let Some((&(stored_at, old_seq), old_id)) = self.ages.first()
            && stored_at + window <= now
        {
            // The ID may have been used again since.
            if self.seen.get(old_id).is_some_and(|(seq, _)| *seq == old_seq) {
                self.seen.remove(&Arc::clone(old_id));
            }
            self.ages.remove(&(stored_at, old_seq));
        }
    }
}

/// A message ID by which a stream would recognise a duplicate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RememberedId {
    /// The value of the header `Nats-Msg-Id`.
    pub id: Arc<str>,
    /// The sequence of the message that had it.
    pub seq: u64,
    /// Its duplicate window.
    pub during: Range<Time>,
}

impl Stream {
    /// Returns the IDs that it remembers at a time, the newest first.
    pub fn remembered_ids(&self, now: Time) -> impl Iterator<Item = RememberedId> {
        let window = self.config.duplicate_window().unwrap_or_default();
        let by_age = self.dedupe.ages.iter_back_from(&(Time::MAX, u64::MAX));
        let all = by_age.map(move |(&(at, seq), id)| RememberedId {
            id: Arc::clone(id),
            seq,
            during: at..at + window,
        });
        all.take_while(move |it| now < it.during.end)
    }

    /// Reads the IDs from the stored messages when the server starts. That of the last message, too, is only
    /// known within the duplicate window.
    pub(crate) fn rebuild_ids(&mut self, now: Time) {
        self.dedupe = Dedupe::default();
        self.last_msg_id = None;
        self.learn_ids(0, now);
        let last = self.store.get(self.store.last_seq());
        let window = self.config.duplicate_window().unwrap_or_default();
        let id = last.filter(|last| last.at + window >= now).and_then(|last| last.header(MSG_ID));
        self.last_msg_id = id.map(Arc::from);
    }

    /// Replaces the stream by the state of another server. IDs are not part of that: the server keeps those
    /// it knew, and reads those of the messages that are new to it.
    pub fn catch_up(&mut self, state: Self, now: Time) {
        let known = std::mem::take(&mut self.dedupe);
        let last_seq = self.store.last_seq();
        let last_at = self.store.last_at();
        // The group does not replicate the configuration: the meta group does.
        let config = Arc::clone(&self.config);
        *self = Self { dedupe: known, ..state };
        self.store.finish_catch_up(last_seq, last_at);
        self.reconfigure(config);
        self.learn_ids(last_seq + 1, now);
    }

    /// Forgets the IDs outside the duplicate window. Those forgotten before a change of the window stay
    /// forgotten.
    pub(crate) fn forget_old_ids(&mut self, now: Time) {
        self.dedupe.forget_old(now, self.config.duplicate_window().unwrap_or_default());
    }

    /// Remembers the IDs of the messages from this sequence on.
    fn learn_ids(&mut self, from: u64, now: Time) {
        let Some(window) = self.config.duplicate_window() else { return };
        let Some(first) = self.store.first_since(now - window) else { return };
        for message in self.store.iter_from(first.seq.max(from)) {
            if let Some(id) = message.header(MSG_ID) {
                self.dedupe.remember(&id.into(), message.seq, message.at, window);
            }
        }
    }
}

/// The header with the ID by which a stream recognises a duplicate.
pub const MSG_ID: &str = "Nats-Msg-Id";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_counts_for_the_window_from_when_it_was_stored() {
        let window = Span(10);
        let id = Arc::<str>::from("a");
        let mut dedupe = Dedupe::default();
        dedupe.remember(&id, 1, Time(5), window);
        assert_eq!(dedupe.find("a", Time(14), window), Some(1));
        assert_eq!(dedupe.find("a", Time(15), window), None);
        dedupe.remember(&id, 2, Time(20), window);
        dedupe.remember(&"b".into(), 3, Time(21), window);
        assert_eq!(dedupe.find("a", Time(29), window), Some(2));
        assert_eq!((dedupe.seen.len(), dedupe.ages.len()), (2, 2));
    }
}
