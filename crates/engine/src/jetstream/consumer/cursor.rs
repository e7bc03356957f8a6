//! The leader's position in the stream: the next new message, and how many follow it.

use std::sync::Arc;

use crate::jetstream::store::{MessageStore, StoredMessage};
use crate::nats::Subject;

use super::sequence::SequencePair;
use super::start::{SkipList, Start};

/// The position of a consumer's leader.
#[derive(Debug, Clone)]
pub(super) struct Cursor {
    /// The next sequence of the stream to look at.
    next_sseq: u64,
    /// The number of the next delivery.
    next_dseq: u64,
    /// The number of messages never delivered yet. It is a running count and may be off by messages that are
    /// removed while they are delivered, even below zero.
    num_pending: i64,
    /// The last sequence included in `num_pending`.
    counted_to: u64,
    /// With `last_per_subject`: the messages to deliver first, and the number of them that were passed.
    skip: Option<(SkipList, usize)>,
}

/// The result of looking for the next new message.
pub(super) enum Lookup<'a> {
    Found(&'a Arc<StoredMessage>),
    /// There is no such message.
    End {
        /// True if the cursor has passed several messages that do not match.
        skipped: bool,
    },
}

impl Cursor {
    /// Returns the cursor of a consumer that has not delivered anything.
    pub(super) fn at_start(start: Start) -> Self {
        let skip = start.skip.map(|list| (list, 0));
        Self { skip, ..Self::after(SequencePair { dseq: 0, sseq: start.sseq.saturating_sub(1) }) }
    }

    /// Returns a cursor that continues after a delivery.
    pub(super) fn after(last: SequencePair) -> Self {
        let next_sseq = last.sseq.saturating_add(1);
        let next_dseq = last.dseq.wrapping_add(1);
        Self { next_sseq, next_dseq, num_pending: 0, counted_to: 0, skip: None }
    }

    /// Returns the number of the next delivery, and the next sequence to look at.
    pub(super) fn next(&self) -> SequencePair {
        SequencePair { dseq: self.next_dseq, sseq: self.next_sseq }
    }

    /// Returns the last delivery.
    pub(super) fn delivered(&self) -> SequencePair {
        SequencePair {
            dseq: self.next_dseq.wrapping_sub(1),
            sseq: self.next_sseq.saturating_sub(1),
        }
    }

    /// Returns the running count of the messages never delivered yet, which may be below zero.
    pub(super) fn remaining(&self) -> i64 {
        self.num_pending
    }

    /// Returns the number of messages never delivered yet, as reported to clients.
    pub(super) fn num_pending(&self) -> u64 {
        u64::try_from(self.num_pending).unwrap_or(0)
    }

    /// Returns the next sequence in the list of last messages, as long as there is one.
    pub(super) fn next_listed(&self) -> Option<u64> {
        let (list, passed) = self.skip.as_ref()?;
        list.seqs.get(*passed).copied()
    }

    /// Returns the rest of the list of last messages, and the sequence from which all messages follow.
    pub(super) fn ahead(&self) -> (&[u64], u64) {
        match &self.skip {
            Some((list, passed)) => {
                (list.seqs.get(*passed..).unwrap_or_default(), list.resume.saturating_add(1))
            }
            None => (&[], self.next_sseq),
        }
    }

    /// Returns whether the cursor still follows the list of last messages per subject, and that list omits a
    /// sequence.
    pub(super) fn is_unlisted(&self, sseq: u64) -> bool {
        let Some((list, _)) = &self.skip else { return false };
        sseq <= list.resume && list.seqs.binary_search(&sseq).is_err()
    }

    /// Moves to the first message that matches and was not delivered yet, or to the end of the stream.
    pub(super) fn seek<'a>(&mut self, store: &'a MessageStore, filters: &[Subject]) -> Lookup<'a> {
        if self.next_sseq == u64::MAX {
            // The cursor cannot move past this sequence, so its message would be delivered endlessly.
            self.num_pending = 0;
            return Lookup::End { skipped: false };
        }
        if let Some(message) = store.next_of_any(filters, self.next_sseq) {
            debug_assert!(
                message.seq >= self.next_sseq,
                "new messages are delivered in stream order, which the ack floor relies on"
            );
            self.next_sseq = message.seq;
            return Lookup::Found(message);
        }
        let last_seq = store.last_seq();
        let skipped = last_seq > self.next_sseq;
        self.set_count(0, last_seq);
        self.next_sseq = self.next_sseq.max(last_seq.saturating_add(1));
        Lookup::End { skipped }
    }

    /// Moves past a message. Returns true if it ends the list of last messages, so that the cursor skips to
    /// where the stream ended when the list was made.
    pub(super) fn pass(&mut self, sseq: u64) -> bool {
        let finished_list = self.skip.take_if(|(list, passed)| {
            *passed += 1;
            *passed >= list.seqs.len()
        });
        self.next_sseq =
            finished_list.as_ref().map_or(sseq, |(list, _)| list.resume).saturating_add(1);
        finished_list.is_some()
    }

    /// Returns the number of the next delivery, and counts it.
    pub(super) fn take_dseq(&mut self) -> u64 {
        let dseq = self.next_dseq;
        self.next_dseq = dseq.wrapping_add(1);
        dseq
    }

    /// Moves both numbers forward to at least these.
    pub(super) fn raise_to(&mut self, next: SequencePair) {
        self.next_sseq = self.next_sseq.max(next.sseq);
        self.next_dseq = self.next_dseq.max(next.dseq);
    }

    /// Begins again at a sequence, with the first delivery.
    pub(super) fn reset(&mut self, sseq: u64) {
        self.next_sseq = sseq;
        self.next_dseq = 1;
    }

    /// Sets the number of messages never delivered, counted up to the sequence `counted_to`.
    pub(super) fn set_count(&mut self, count: u64, counted_to: u64) {
        self.num_pending = i64::try_from(count).unwrap_or(i64::MAX);
        self.counted_to = counted_to;
    }

    /// Caps the pending count at the number of messages that the store can have after the cursor.
    pub(super) fn limit_count(&mut self, store: &MessageStore) {
        let max_count = store.last_seq().saturating_sub(self.delivered().sseq).min(store.len());
        self.num_pending = self.num_pending.min(i64::try_from(max_count).unwrap_or(i64::MAX));
    }

    /// Counts a new message that matches. Returns false if it was counted before. As in nats-server's
    /// `processStreamSignal`, this also counts messages below a start sequence in the future.
    pub(super) fn count_stored(&mut self, sseq: u64) -> bool {
        let is_new = sseq > self.counted_to;
        self.num_pending += i64::from(is_new);
        is_new
    }

    /// Subtracts a removed message from the pending count, unless the cursor has passed it.
    pub(super) fn uncount(&mut self, sseq: u64) {
        self.num_pending = self.num_pending.saturating_sub(i64::from(sseq >= self.next_sseq));
    }

    /// Subtracts a message that is delivered for the first time from the pending count.
    pub(super) fn count_delivered(&mut self) {
        self.num_pending = self.num_pending.saturating_sub(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_follows_the_list_of_last_messages_and_then_skips_to_the_end() {
        let skip = Some(SkipList { seqs: [2, 5].into(), resume: 9 });
        let mut cursor = Cursor::at_start(Start { sseq: 2, skip });
        assert_eq!((cursor.next_listed(), cursor.pass(2), cursor.next().sseq), (Some(2), false, 3));
        assert_eq!((cursor.next_listed(), cursor.pass(5), cursor.next().sseq), (Some(5), true, 10));
        assert_eq!((cursor.next_listed(), cursor.pass(10), cursor.next().sseq), (None, false, 11));
    }

    #[test]
    fn a_cursor_counts_each_message_ahead_of_it_once() {
        let mut cursor = Cursor::after(SequencePair { dseq: 7, sseq: 3 });
        cursor.set_count(2, 5);
        assert_eq!([cursor.count_stored(5), cursor.count_stored(6)], [false, true]);
        cursor.uncount(3);
        assert_eq!(cursor.num_pending(), 3);
        for sseq in 4..=7 {
            cursor.uncount(sseq);
        }
        assert_eq!((cursor.remaining(), cursor.num_pending()), (-1, 0));
        assert_eq!([cursor.take_dseq(), cursor.take_dseq()], [8, 9]);
    }
}
