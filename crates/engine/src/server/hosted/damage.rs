//! A damaged disk: bits that flip in stored messages and in Raft logs, and what the server loses by them.
//!
//! Measured with nats-server 2.15.1, by flipping bits in its `.blk` files: a damaged message cannot be read
//! any more, but nothing else happens while the server runs. When it starts, it compares its files with an
//! index (`index.db`), which it writes every two minutes and when it shuts down. If the index is up to date,
//! the server does not read the messages. Otherwise it reads all of them, up to the first damaged one, and
//! drops the rest. A stream with replicas then gets them again, from its log or from its leader; a log that
//! is cut short in the same way gets its entries from the leader.

use std::sync::Arc;

use crate::jetstream::consumer::Consumer;
use crate::jetstream::raft::EntryData;
use crate::jetstream::stream::Stream;
use crate::kernel::{Digest, Fold, Time};

use crate::server::raft_member::{GroupEntry, GroupRaft, GroupState};
use crate::server::{Context, Note};

use super::flush::Synced;
use super::{HostedStream, Streams};

/// A flipped bit on a server's disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Damage {
    /// The stream whose files are damaged.
    pub stream: Arc<str>,
    /// The damaged record.
    pub record: Record,
}

/// A record in the files of a stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Record {
    /// The message with this sequence.
    Message(u64),
    /// The entry of the Raft log with this index.
    Entry(u64),
}

impl Fold for Damage {
    fn fold(&self, digest: &mut Digest) {
        digest.bytes(self.stream.as_bytes());
        digest.variant(&self.record);
        let (Record::Message(number) | Record::Entry(number)) = self.record;
        digest.word(number);
    }
}

impl Streams {
    /// Damages a record on the server's disk; `None` repairs all damage.
    pub(crate) fn damage(&mut self, damage: Option<&Damage>) {
        for (name, hosted) in self.iter_mut() {
            match damage {
                None => hosted.damage(None),
                Some(damage) if damage.stream == *name => hosted.damage(Some(damage.record)),
                Some(_) => {}
            }
        }
    }
}

impl HostedStream {
    /// Reads the files of the stream when the process starts. Drops what follows a damaged record.
    pub(crate) fn read_disk(&mut self, cx: &mut Context<'_>) {
        self.stream.forget_lost();
        let messages = self.cut_messages(cx.now());
        let entries = self.cut_log();
        if messages.is_none() && entries.is_none() {
            return;
        }
        // Flush the shortened state, or a power failure would bring the dropped records back.
        self.synced = Some(Arc::new(Synced::from_hosted(self)));
        let replicated = self.group.is_some();
        if let Some((seq, count)) = messages {
            let stream = Arc::clone(&self.name);
            cx.note(Note::MessagesDropped { stream, seq, count, replicated });
        }
        if let Some((index, count)) = entries {
            cx.note(Note::EntriesDropped { stream: Arc::clone(&self.name), index, count });
        }
    }

    /// Damages a record, in the current and in the flushed state; `None` repairs all damage.
    fn damage(&mut self, record: Option<Record>) {
        let synced = self.synced.as_mut().map(Arc::make_mut);
        let synced = synced.map(|synced| (&mut synced.stream, synced.raft.as_mut()));
        let raft = self.group.as_mut().map(|(_, member)| &mut member.raft);
        for (stream, raft) in synced.into_iter().chain([(&mut self.stream, raft)]) {
            match (record, raft) {
                (Some(Record::Message(seq)), _) => stream.damage(seq),
                (Some(Record::Entry(index)), Some(raft)) => raft.damage(Some(index)),
                (Some(Record::Entry(_)), None) => {}
                (None, raft) => {
                    stream.repair();
                    if let Some(raft) = raft {
                        raft.damage(None);
                    }
                }
            }
        }
    }

    /// Drops the first damaged message and all after it, unless the index of the files is up to date.
    /// Returns its sequence and the number of dropped messages.
    fn cut_messages(&mut self, now: Time) -> Option<(u64, u64)> {
        let seq = *self.stream.store().damaged().first()?;
        let state = self.stream.state();
        let indexed = self.synced.as_ref();
        let indexed = indexed.map(|synced| synced.stream.state());
        if indexed.as_ref() == Some(&state) {
            return None;
        }
        match &mut self.group {
            None => {
                // The index still knows the last sequence.
                let last_seq = indexed.map_or(0, |index| index.last_seq).max(seq - 1);
                self.stream.cut(seq, last_seq);
                for hosted in self.consumers.values_mut() {
                    cut_consumer(&mut hosted.consumer, last_seq);
                }
            }
            Some((_, member)) => match position_before(&self.stream, &member.raft, seq) {
                Some((index, last_seq)) => {
                    self.stream.cut(last_seq + 1, last_seq);
                    member.raft.roll_back_to(index);
                }
                // The log does not reach back that far: the leader sends everything.
                None => {
                    self.stream =
                        Stream::new(Arc::clone(self.stream.config()), self.stream.created());
                    member.raft.lose_log(now);
                }
            },
        }
        Some((seq, state.messages.saturating_sub(self.stream.state().messages)))
    }

    /// Drops the damaged entry of the Raft log and all after it, unless the index of the log's files is up to
    /// date. Returns its index and the number of dropped entries.
    fn cut_log(&mut self) -> Option<(u64, u64)> {
        let (_, member) = self.group.as_mut()?;
        let end = |raft: &GroupRaft| (raft.last_term(), raft.last_index());
        let indexed = self.synced.as_ref().and_then(|synced| synced.raft.as_ref());
        if indexed.is_some_and(|indexed| end(indexed) == end(&member.raft)) {
            return None;
        }
        member.raft.cut_damaged()
    }
}

/// Returns the last entry before the one that stored a message, and the last sequence of the stream at that
/// time. Returns `None` if the log does not contain it.
fn position_before(stream: &Stream, raft: &GroupRaft, seq: u64) -> Option<(u64, u64)> {
    let mut copy = match raft.snapshot() {
        Some(GroupState::Stream(state)) => (**state).clone(),
        _ => Stream::new(Arc::clone(stream.config()), stream.created()),
    };
    let mut last_seq = copy.store().last_seq();
    if last_seq >= seq || raft.lacks_applied() {
        return None;
    }
    for index in raft.first_index()..=raft.applied() {
        if let EntryData::Normal(GroupEntry::Stream(command)) = &raft.entry(index)?.data {
            copy.apply(command);
        }
        if copy.store().last_seq() >= seq {
            return Some((index - 1, last_seq));
        }
        last_seq = copy.store().last_seq();
    }
    None
}

/// Rewinds a consumer to `last_seq`, the last message that is left. If dropped messages were pending, its
/// delivery sequence goes back to the last delivery that is still pending.
fn cut_consumer(consumer: &mut Consumer, last_seq: u64) {
    let mut after = consumer.saved(last_seq).state;
    let before = consumer.saved(u64::MAX).state;
    if after.pending.len() < before.pending.len() {
        let pending = after.pending.values().map(|pending| pending.dseq);
        after.delivered.dseq = pending.max().unwrap_or(after.ack_floor.dseq);
    }
    if after != before {
        consumer.clear();
        consumer.restore(&after);
    }
}
