//! Expiry of messages, by the stream's `max_age` or by their own time to live, and the delete markers for
//! subjects that lose their last message.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::store::{StoredMessage, Ttl};
use crate::kernel::Time;
use crate::nats::api::{Limit, Retention};
use crate::nats::time::go_duration;
use crate::nats::{Headers, Message};

use super::{Publication, Removed, Stream, StreamCommand};

/// The maximum number of delete markers, and of scheduled messages, in one step. The rest follow in the next
/// steps.
pub(super) const STEP_MESSAGES: usize = 200;

/// The effects of the passing of time.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Expired {
    /// Messages that were too old and are removed: every replica does this by its own clock.
    pub gone: Removed,
    /// Commands for the leader to propose: delete markers that replace the last message of their subject, and
    /// scheduled messages.
    pub commands: Vec<StreamCommand>,
}

impl Stream {
    /// Returns whether the stream has delete markers. Then only the leader lets messages expire.
    pub(crate) fn has_delete_markers(&self) -> bool {
        self.config.delete_marker_ttl().is_some()
    }

    /// Returns the setting by which a message expires, if it ever does.
    pub fn lifetime(&self, message: &StoredMessage) -> Option<Limit> {
        match (message.ttl, self.config.max_age()) {
            (Ttl::Never, _) => None,
            (Ttl::After(own), Some(age)) if age < own => Some(Limit::Age(age)),
            (Ttl::After(own), _) => Some(Limit::Ttl(own)),
            (Ttl::Unset, age) => age.map(Limit::Age),
        }
    }

    /// Returns the time at which the next message expires.
    pub(crate) fn next_expiry(&self) -> Option<Time> {
        let by_own_ttl = self.store.ttls().next().map(|(end, _)| end);
        let by_age = self.next_to_reach_max_age().map(|(_, end)| end);
        by_own_ttl.into_iter().chain(by_age).min()
    }

    /// Returns the oldest message that `max_age` applies to, and the time at which it expires.
    fn next_to_reach_max_age(&self) -> Option<(&Arc<StoredMessage>, Time)> {
        let age = self.config.max_age()?;
        let mut messages = self.store.iter_from(0);
        let oldest = messages.find(|message| message.ttl != Ttl::Never)?;
        Some((oldest, oldest.at + age))
    }

    /// Removes everything that is due now, or returns the commands for the leader to propose. `wanted`
    /// returns whether a consumer is interested in a subject.
    pub fn due(&mut self, now: Time, is_leader: bool, wanted: &dyn Fn(&str) -> bool) -> Expired {
        let mut due = Expired::default();
        if !self.has_delete_markers() {
            due.gone = self.remove_too_old(now);
        } else if is_leader {
            due.commands = self.expiry_commands(now, wanted);
        }
        if is_leader && self.config.allow_msg_schedules {
            let scheduled = self.scheduled(now, wanted);
            due.commands.extend(scheduled.into_iter().map(StreamCommand::Publish));
        }
        due
    }

    fn remove_too_old(&mut self, now: Time) -> Removed {
        let mut gone = Vec::new();
        while let Some(seq) = self.next_expired_seq(now) {
            gone.extend(self.store.remove(seq));
        }
        gone.sort_by_key(|message| message.seq);
        gone
    }

    /// Returns the sequence of a message that has expired, if there is one.
    fn next_expired_seq(&self, now: Time) -> Option<u64> {
        let by_own_ttl = self.store.ttls().next().filter(|(end, _)| *end <= now);
        let by_age = || self.next_to_reach_max_age().filter(|(_, end)| *end <= now);
        by_own_ttl.map(|(_, seq)| seq).or_else(|| by_age().map(|(message, _)| message.seq))
    }

    /// Returns the messages that are too old, in the order of sequences.
    fn expired_messages(&self, now: Time) -> Vec<&Arc<StoredMessage>> {
        let ended = self.store.ttls().take_while(|(end, _)| *end <= now);
        let mut due: Vec<_> = ended.filter_map(|(_, seq)| self.store.get(seq)).collect();
        if let Some(age) = self.config.max_age() {
            let aged = self.store.iter_from(0).take_while(|message| message.at + age <= now);
            due.extend(aged.filter(|message| message.ttl != Ttl::Never));
        }
        due.sort_by_key(|message| message.seq);
        due.dedup_by_key(|message| message.seq);
        due
    }

    /// Returns a delete marker for every subject that loses all its messages, and the removal of the other
    /// expired messages, in the order of sequences. A subject's newest message can expire before older ones,
    /// which then stay.
    fn expiry_commands(&self, now: Time, wanted: &dyn Fn(&str) -> bool) -> Vec<StreamCommand> {
        let mut commands = Vec::new();
        let mut left_by_subject = BTreeMap::new();
        for message in self.expired_messages(now).into_iter().take(STEP_MESSAGES) {
            let subject = &message.subject;
            let left =
                left_by_subject.entry(subject).or_insert_with(|| self.store.count_of(subject));
            *left = left.saturating_sub(1);
            if *left == 0 && !is_marker(message) {
                let marker = self.marker(message);
                let publication = self.internal(marker, now, wanted);
                commands.push(StreamCommand::Publish(publication));
            } else if let Some(StreamCommand::Expire { seqs }) = commands.last_mut() {
                seqs.push(message.seq);
            } else {
                commands.push(StreamCommand::Expire { seqs: vec![message.seq] });
            }
        }
        commands
    }

    fn marker(&self, expired: &StoredMessage) -> Message {
        let ttl = self.config.delete_marker_ttl().unwrap_or_default();
        let ttl = go_duration(ttl.as_nanos());
        let headers = Headers::new([
            ("Nats-Marker-Reason", "MaxAge"),
            ("Nats-TTL", &*ttl),
            ("Nats-Rollup", "sub"),
        ]);
        Message::new(Arc::clone(&expired.subject), "").with_headers(headers)
    }

    /// Returns a message that the stream itself publishes.
    pub(super) fn internal(
        &self,
        message: Message,
        at: Time,
        wanted: &dyn Fn(&str) -> bool,
    ) -> Publication {
        let wanted = self.config.retention != Retention::Interest || wanted(&message.subject);
        Publication { message: Arc::new(message), at, wanted, seq: None }
    }
}

/// Returns whether a message itself marks a deletion.
pub(crate) fn is_marker(message: &StoredMessage) -> bool {
    message.header("Nats-Marker-Reason").is_some()
        || message.header("KV-Operation") == Some("PURGE")
}

/// Returns whether a message is a delete marker that a stream has stored in place of an expired one.
pub(crate) fn is_expiry_marker(message: &Message) -> bool {
    message.header("Nats-Marker-Reason") == Some("MaxAge")
}
