//! Streams with a leader and followers, without servers.

mod batches;
mod copies;
mod fast;
mod model;
mod order;
mod times;

use std::sync::Arc;

use super::*;
use crate::kernel::{Rng, Span};
use crate::nats::Headers;
use crate::nats::api::{Storage, StreamCreateRequest};

/// A stream with one replica, and its leader.
#[derive(Clone)]
struct SingleReplica {
    stream: Stream,
    leader: Leader,
    now: Time,
}

/// The reply to a publisher.
#[derive(Debug, Clone, PartialEq, Eq)]
enum PublishReply {
    Stored(u64),
    Duplicate(u64),
    Refused(u16),
    Staged,
}

fn config(change: impl FnOnce(&mut StreamConfig)) -> StreamConfig {
    let mut config = StreamConfig::new("S", [">"]);
    config.no_ack = true;
    config.storage = Storage::Memory;
    change(&mut config);
    let is_clustered = true;
    normalise(StreamCreateRequest { config, pedantic: false }, is_clustered, &|_| None).unwrap()
}

fn message(subject: &str, headers: &[(&str, &str)], payload: &str) -> Message {
    let message = Message::new(subject, payload.to_owned());
    if headers.is_empty() {
        message
    } else {
        message.with_headers(Headers::new(headers.iter().copied()))
    }
}

impl SingleReplica {
    fn new(change: impl FnOnce(&mut StreamConfig)) -> Self {
        let stream = Stream::new(Arc::new(config(change)), Time::ZERO);
        Self { stream, leader: Leader::default(), now: Time(1_000) }
    }

    fn publish(&mut self, subject: &str, headers: &[(&str, &str)], payload: &str) -> PublishReply {
        self.take(&message(subject, headers, payload), &|_| true)
    }

    fn take(&mut self, message: &Message, wanted: &dyn Fn(&str) -> bool) -> PublishReply {
        self.now += Span(1);
        let arrival = Arrival { now: self.now, replicated: false, domain: None, wanted };
        match self.stream.check_publish(&mut self.leader, message, arrival, &mut Rng::new(1)) {
            PublishDecision::Command(command) => self.apply(&command),
            PublishDecision::Duplicate(seq) => PublishReply::Duplicate(seq),
            PublishDecision::Refused { error, .. } => PublishReply::Refused(error.err_code),
            PublishDecision::Staged { .. } => PublishReply::Staged,
            other @ PublishDecision::Fast { .. } => panic!("{other:?}"),
        }
    }

    fn apply(&mut self, command: &StreamCommand) -> PublishReply {
        match self.stream.apply(command) {
            Applied::Stored(stored) => PublishReply::Stored(stored.message.seq),
            Applied::Skipped { seq, .. } => PublishReply::Stored(seq),
            Applied::Batch(all) => match all.last() {
                Some(Applied::Stored(stored)) => PublishReply::Stored(stored.message.seq),
                other => panic!("{other:?}"),
            },
            other => panic!("{other:?}"),
        }
    }

    /// Advances the time and does everything that is due.
    fn wait(&mut self, span: Span) {
        let until = self.now + span;
        while let Some(due) = self.next_due().filter(|due| *due <= until) {
            self.now = self.now.max(due);
            for command in self.stream.due(self.now, true, &|_| true).commands {
                self.stream.apply(&command);
            }
        }
        self.now = until;
    }

    fn next_due(&self) -> Option<Time> {
        self.stream.next_expiry().into_iter().chain(self.stream.next_schedule()).min()
    }

    /// Returns the sequence, subject and payload of every message in the stream.
    fn content(&self) -> Vec<(u64, String, String)> {
        content(&self.stream)
    }

    fn seqs(&self) -> Vec<u64> {
        self.stream.store().iter_from(0).map(|message| message.seq).collect()
    }
}

fn content(stream: &Stream) -> Vec<(u64, String, String)> {
    let shown = |message: &Arc<StoredMessage>| {
        let payload = String::from_utf8_lossy(&message.payload).into_owned();
        (message.seq, message.subject.to_string(), payload)
    };
    stream.store().iter_from(0).map(shown).collect()
}

#[test]
fn a_crash_empties_memory_only() {
    let with_one_message = |storage| {
        let mut replica = SingleReplica::new(|config| {
            config.storage = storage;
            config.first_seq = 5;
        });
        assert_eq!(replica.publish("a", &[], "x"), PublishReply::Stored(5));
        replica.stream
    };
    let mut memory = with_one_message(Storage::Memory);
    memory.crash();
    let after = memory.store();
    assert_eq!((after.len(), after.first_seq(), after.last_seq()), (0, 5, 4));

    let mut file = with_one_message(Storage::File);
    let before = file.store().clone();
    file.crash();
    assert_eq!(*file.store(), before);
}
