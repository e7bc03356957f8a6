//! Finding messages: by sequence, subject, pattern and time.

use std::sync::Arc;

use super::{MessageStore, StoredMessage, SubjectEntry};
use crate::kernel::Time;
use crate::nats::Subject;
use crate::nats::subject::{is_literal, matches};

/// The number of messages that a search by pattern checks one by one before it uses the subject index.
const MAX_SCANNED: usize = 64;
/// The maximum number of missing sequences that are listed. A copy of a stream that was purged far ahead
/// lacks more than fit in memory.
const MAX_LISTED_MISSING: usize = 100_000;

impl MessageStore {
    /// Returns the message with this sequence.
    pub fn get(&self, seq: u64) -> Option<&Arc<StoredMessage>> {
        self.messages.get(&seq)
    }

    /// Returns the first message.
    pub fn first(&self) -> Option<&Arc<StoredMessage>> {
        self.messages.first().map(|(_, message)| message)
    }

    /// Returns the last message that is still there.
    pub fn last(&self) -> Option<&Arc<StoredMessage>> {
        self.messages.last().map(|(_, message)| message)
    }

    /// Returns all messages from this sequence on, in order.
    pub fn iter_from(&self, seq: u64) -> impl Iterator<Item = &Arc<StoredMessage>> + Clone {
        self.messages.iter_from(&seq).map(|(_, message)| message)
    }

    /// Returns all messages up to and including this sequence, newest first.
    pub fn iter_back_from(&self, seq: u64) -> impl Iterator<Item = &Arc<StoredMessage>> {
        self.messages.iter_back_from(&seq).map(|(_, message)| message)
    }

    /// Returns the first message stored at this time or later.
    pub(crate) fn first_since(&self, at: Time) -> Option<&Arc<StoredMessage>> {
        self.messages.search(|_, message| message.at < at).map(|(_, message)| message)
    }

    /// Returns the last sequence before the first message stored at this time or later, whether its own
    /// message is still there or not; 0 if there was none before.
    pub(crate) fn last_before(&self, at: Time) -> u64 {
        match self.first_since(at) {
            Some(next) if next.seq <= self.first_seq() => 0,
            Some(next) => next.seq - 1,
            None => self.last_seq,
        }
    }

    /// Returns the first message on a literal subject.
    pub(crate) fn first_of(&self, subject: &str) -> Option<&Arc<StoredMessage>> {
        self.next_of(subject, 0)
    }

    /// Returns the first message on a literal subject from this sequence on.
    pub(crate) fn next_of(&self, subject: &str, from: u64) -> Option<&Arc<StoredMessage>> {
        let seq = self.first_seq_from(self.subjects.get(subject)?, from)?;
        self.get(seq)
    }

    /// Returns the last message on a literal subject.
    pub fn last_of(&self, subject: &str) -> Option<&Arc<StoredMessage>> {
        let seq = self.last_seq_until(self.subjects.get(subject)?, u64::MAX)?;
        self.get(seq)
    }

    /// Returns the messages on a literal subject, newest first.
    pub(crate) fn iter_back_of(&self, subject: &str) -> impl Iterator<Item = &Arc<StoredMessage>> {
        std::iter::successors(self.last_of(subject), |later| {
            let entry = self.subjects.get(&*later.subject)?;
            self.get(self.last_seq_until(entry, later.seq.checked_sub(1)?)?)
        })
    }

    /// Returns the number of messages on a literal subject.
    pub fn count_of(&self, subject: &str) -> u64 {
        self.subjects.get(subject).map_or(0, |entry| entry.count)
    }

    /// Returns the last message that matches a pattern, as the server finds it: for `>` it checks the last
    /// sequence only, and finds nothing if that was deleted.
    pub fn load_last(&self, pattern: &str) -> Option<&Arc<StoredMessage>> {
        if pattern == ">" {
            return self.get(self.last_seq);
        }
        let last_seqs =
            self.matching(pattern).filter_map(|(_, e)| self.last_seq_until(e, u64::MAX));
        self.get(last_seqs.max()?)
    }

    /// Returns the first message from this sequence on that matches a pattern and can be read.
    pub(crate) fn next_matching(&self, pattern: &str, from: u64) -> Option<&Arc<StoredMessage>> {
        let mut found = self.find_next(pattern, from)?;
        while self.is_damaged(found.seq) {
            found = self.find_next(pattern, found.seq.checked_add(1)?)?;
        }
        Some(found)
    }

    /// Returns the first message from this sequence on that matches a pattern, even if it is damaged.
    fn find_next(&self, pattern: &str, from: u64) -> Option<&Arc<StoredMessage>> {
        if pattern == ">" {
            return self.iter_from(from).next();
        }
        if is_literal(pattern) {
            return self.next_of(pattern, from);
        }
        let mut later = self.iter_from(from);
        let found =
            later.by_ref().take(MAX_SCANNED).find(|message| matches(pattern, &message.subject));
        if found.is_some() || later.next().is_none() {
            return found;
        }
        let first_seqs =
            self.matching(pattern).filter_map(|(_, entry)| self.first_seq_from(entry, from));
        self.get(first_seqs.min()?)
    }

    /// Returns the first message from this sequence on that matches one of several patterns; no patterns
    /// match everything.
    pub(crate) fn next_of_any(
        &self,
        patterns: &[Subject],
        from: u64,
    ) -> Option<&Arc<StoredMessage>> {
        match patterns {
            [] => self.next_matching(">", from),
            patterns => patterns
                .iter()
                .filter_map(|pattern| self.next_matching(pattern, from))
                .min_by_key(|message| message.seq),
        }
    }

    /// Returns the number of messages from this sequence on that match a pattern.
    pub fn pending(&self, pattern: &str, from: u64) -> u64 {
        let later_count = self.messages.len() - self.messages.rank(&from);
        if pattern == ">" {
            return later_count as u64;
        }
        // A watcher of many keys counts again after every rollup, and is usually near the end.
        if later_count <= MAX_SCANNED {
            return self.iter_from(from).filter(|it| matches(pattern, &it.subject)).count() as u64;
        }
        let counts_all = from <= self.first_seq();
        let count_from = |entry: &SubjectEntry| {
            if counts_all {
                return entry.count;
            }
            let before = self.by_subject.rank(&(entry.number, from));
            let end = self.by_subject.rank(&(entry.number + 1, 0));
            (end - before) as u64
        };
        self.matching(pattern).map(|(_, entry)| count_from(entry)).sum()
    }

    /// Returns the number of messages from this sequence on that match one of several patterns that do not
    /// overlap; no patterns match everything.
    pub fn pending_of_any(&self, patterns: &[Subject], from: u64) -> u64 {
        match patterns {
            [] => self.pending(">", from),
            patterns => patterns.iter().map(|pattern| self.pending(pattern, from)).sum(),
        }
    }

    /// Returns the subjects that match a pattern with the number of their messages, sorted.
    pub fn subjects<'a>(&'a self, pattern: &'a str) -> impl Iterator<Item = (&'a Subject, u64)> {
        self.matching(pattern).map(|(subject, entry)| (subject, entry.count))
    }

    /// Returns the last message of every subject that matches a pattern, ignoring messages after sequence
    /// `up_to`; sorted by subject.
    pub fn last_per_subject<'a>(
        &'a self,
        pattern: &'a str,
        up_to: u64,
    ) -> impl Iterator<Item = &'a Arc<StoredMessage>> {
        self.matching(pattern)
            .filter_map(move |(_, entry)| self.last_seq_until(entry, up_to))
            .filter_map(|seq| self.get(seq))
    }

    /// Returns the last of the messages that follow the one with this sequence without a gap; none if it is
    /// not stored. It reads none of them.
    pub fn end_of_run(&self, seq: u64) -> Option<u64> {
        self.get(seq)?;
        let rank = self.messages.rank(&seq) as u64;
        let is_unbroken = |end: u64| {
            self.get(end).is_some() && self.messages.rank(&end) as u64 - rank == end - seq
        };
        let (mut known, mut limit) = (seq, self.last()?.seq);
        if is_unbroken(limit) {
            return Some(limit);
        }
        while limit - known > 1 {
            let middle = known.midpoint(limit);
            if is_unbroken(middle) {
                known = middle;
            } else {
                limit = middle;
            }
        }
        Some(known)
    }

    /// Returns the sequences missing between the first message and the last sequence; if there are very many,
    /// the first ones.
    pub fn deleted(&self) -> Vec<u64> {
        let ends = self.messages.iter().map(|(seq, _)| *seq);
        let ends = ends.chain((!self.is_empty()).then_some(self.next_seq()));
        let gaps = ends.scan(self.first_seq(), |next, end| {
            let gap = *next..end;
            *next = end.wrapping_add(1);
            Some(gap)
        });
        gaps.flatten().take(MAX_LISTED_MISSING).collect()
    }

    /// Returns the messages with a time to live of their own, by the time at which it ends.
    pub fn ttls(&self) -> impl Iterator<Item = (Time, u64)> {
        self.ttls.iter().map(|(key, ())| *key)
    }

    /// Returns the subjects that match a pattern. Only those with its literal prefix are checked.
    pub(super) fn matching<'a>(
        &'a self,
        pattern: &'a str,
    ) -> impl Iterator<Item = (&'a Subject, &'a SubjectEntry)> {
        let prefix = literal_prefix(pattern);
        let max_subjects = if is_literal(pattern) { 1 } else { usize::MAX };
        self.subjects
            .iter_from(prefix)
            .take(max_subjects)
            .take_while(move |(subject, _)| subject.starts_with(prefix))
            .filter(move |(subject, _)| matches(pattern, subject))
    }

    /// Returns the first sequence of a subject's messages that is not below `from`.
    fn first_seq_from(&self, entry: &SubjectEntry, from: u64) -> Option<u64> {
        let ((number, seq), ()) = self.by_subject.iter_from(&(entry.number, from)).next()?;
        (*number == entry.number).then_some(*seq)
    }

    /// Returns the last sequence of a subject's messages that is not above `until`.
    fn last_seq_until(&self, entry: &SubjectEntry, until: u64) -> Option<u64> {
        let ((number, seq), ()) = self.by_subject.iter_back_from(&(entry.number, until)).next()?;
        (*number == entry.number).then_some(*seq)
    }
}

/// Returns the literal text with which every matching subject begins.
fn literal_prefix(pattern: &str) -> &str {
    let mut end = 0;
    for token in pattern.split('.') {
        if token == "*" || token == ">" {
            return pattern.get(..end).unwrap_or_default();
        }
        end += token.len() + 1;
    }
    pattern
}
