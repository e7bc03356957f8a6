//! The state that only the leader of a stream has: messages that are proposed and not applied yet, and open
//! batches. It is lost with the leadership.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::nats::api::StreamConfig;
use crate::nats::{Message, Subject};

use super::atomic_batch::AtomicBatch;
use super::counter::{SOURCES, Total};
use super::fast_batch::FastBatch;
use super::headers::SCHEDULE;
use super::{Publication, Stream, StreamCommand};

/// The state that only the leader of a stream has.
#[derive(Debug, Clone, Default)]
pub struct Leader {
    pub(super) inflight: Inflight,
    /// The last sequence that a proposed command uses up.
    last_proposed_seq: u64,
    pub(super) batches: BTreeMap<Arc<str>, AtomicBatch>,
    pub(super) fast: BTreeMap<Arc<str>, FastBatch>,
}

/// Messages that are proposed and not applied yet; the checks of later ones take them into account.
#[derive(Debug, Clone, Default)]
pub(super) struct Inflight {
    pub(super) messages: u64,
    pub(super) bytes: u64,
    /// The number of messages in flight, by subject.
    subjects: BTreeMap<Subject, u64>,
    /// The subjects whose last message in flight is a schedule.
    schedules: BTreeSet<Subject>,
    msg_ids: BTreeSet<Arc<str>>,
    /// The running totals of counters, and the number of messages in flight for each.
    totals: BTreeMap<Subject, (Total, u64)>,
}

impl Leader {
    /// Gives the messages of a command of a replicated stream their sequences, before it is proposed.
    pub fn assign_seqs(&mut self, stream: &Stream, command: &mut StreamCommand) {
        let mut last = self.last_proposed_seq.max(stream.store.last_seq());
        let mut assign = |publication: &mut Publication| {
            // A stream that has run out of sequences decides when it applies the command.
            publication.seq = last.checked_add(1);
            last = last.saturating_add(1);
        };
        match command {
            StreamCommand::Publish(publication) => assign(publication),
            StreamCommand::Batch(batch) => batch.messages.iter_mut().for_each(assign),
            StreamCommand::Copy { seq, .. } | StreamCommand::Skip { to: seq } => {
                last = last.max(*seq);
            }
            StreamCommand::Purge(purge) if matches!(&*purge.filter, "" | ">") => {
                last = last.max(purge.seq.saturating_sub(1));
            }
            _ => {}
        }
        self.last_proposed_seq = last;
    }

    /// Drops the open batches of the kinds that a new configuration forbids. There is no advisory for that.
    pub(crate) fn drop_forbidden_batches(&mut self, config: &StreamConfig) {
        if !config.allow_atomic {
            self.batches.clear();
        }
        if !config.allow_batched {
            self.fast.clear();
        }
    }

    /// Notes that a command of a replicated stream was proposed.
    pub fn proposed(&mut self, stream: &Stream, command: &StreamCommand) {
        for message in messages(command) {
            self.inflight.proposed(stream, message);
        }
    }

    /// Notes that a proposed command is applied.
    pub fn applied(&mut self, stream: &Stream, command: &StreamCommand) {
        for message in messages(command) {
            self.inflight.applied(stream, message);
        }
    }
}

fn messages(command: &StreamCommand) -> impl Iterator<Item = &Message> {
    command.publications().iter().map(|publication| &*publication.message)
}

impl Inflight {
    pub(super) fn proposed(&mut self, stream: &Stream, message: &Message) {
        self.messages += 1;
        self.bytes += stream.size_of(message);
        *self.subjects.entry(Arc::clone(&message.subject)).or_default() += 1;
        if stream.config.allow_msg_schedules && message.header(SCHEDULE).is_some() {
            self.schedules.insert(Arc::clone(&message.subject));
        } else {
            self.schedules.remove(&message.subject);
        }
        if let Some(id) = message.header("Nats-Msg-Id") {
            self.msg_ids.insert(id.into());
        }
        if stream.config.allow_msg_counter
            && let Some(total) = Total::parse(&message.payload, message.header(SOURCES))
        {
            let entry = self.totals.entry(Arc::clone(&message.subject)).or_default();
            *entry = (total, entry.1 + 1);
        }
    }

    fn applied(&mut self, stream: &Stream, message: &Message) {
        self.messages = self.messages.saturating_sub(1);
        self.bytes = self.bytes.saturating_sub(stream.size_of(message));
        if let Some(count) = self.subjects.get_mut(&message.subject) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.subjects.remove(&message.subject);
                self.schedules.remove(&message.subject);
            }
        }
        if let Some(id) = message.header("Nats-Msg-Id") {
            self.msg_ids.remove(id);
        }
        if let Some((_, count)) = self.totals.get_mut(&message.subject) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.totals.remove(&message.subject);
            }
        }
    }

    pub(super) fn has_subject(&self, subject: &str) -> bool {
        self.subjects.contains_key(subject)
    }

    pub(super) fn has_schedule(&self, subject: &str) -> bool {
        self.schedules.contains(subject)
    }

    pub(super) fn count_of(&self, subject: &str) -> u64 {
        self.subjects.get(subject).copied().unwrap_or_default()
    }

    pub(super) fn has_msg_id(&self, id: &str) -> bool {
        self.msg_ids.contains(id)
    }

    pub(super) fn total(&self, subject: &str) -> Option<&Total> {
        self.totals.get(subject).map(|(total, _)| total)
    }
}
