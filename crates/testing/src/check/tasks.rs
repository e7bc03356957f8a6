//! A task is never lost before its ack: a message that a work queue has acknowledged to its publisher stays
//! stored until a client has acknowledged or terminated it, or until the queue holds `max_msgs` newer ones.
//!
//! A client's answer counts as soon as it is sent, whether it arrives or not.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::Violation;
use super::mirrored_queues::mirror_of;
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::{Discard, Retention};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::server::{Frame, Note as ServerNote};
use windtunnel_engine::world::results::AckedMessage;
use windtunnel_engine::world::{EventKind, JetStreamId, Note, Replica, World};

/// A task: its JetStream, stream and sequence.
type Task = (JetStreamId, Arc<str>, u64);

/// The messages of a stream, according to the replica that is furthest ahead.
#[derive(Debug, Clone, Default)]
struct Queue {
    last_seq: u64,
    held: BTreeSet<u64>,
    /// For each message that was removed while it was the oldest, the number of messages behind it then.
    behind_at_removal: BTreeMap<u64, usize>,
}

/// Watches the trace of one world and remembers which messages were answered, and how full their streams
/// were. For a world that remembers only its last events, it must be called often enough.
#[derive(Debug, Clone, Default)]
pub struct Tasks {
    answered: BTreeSet<Task>,
    queues: BTreeMap<(JetStreamId, Arc<str>), Queue>,
    next_event: u64,
}

impl Tasks {
    /// Reads the events since the last call.
    pub fn watch(&mut self, world: &World) {
        let trace = world.sim().trace();
        let from = std::mem::replace(&mut self.next_event, trace.len());
        for event in trace.since(EventId(from)) {
            match &event.kind {
                EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                    self.read_sent(world.jetstream_of(event.place), message);
                }
                EventKind::Note(Note::Server(ServerNote::Stored { stream, seq, .. })) => {
                    self.queue(world.jetstream_of(event.place), stream).store(*seq);
                }
                EventKind::Note(Note::Server(ServerNote::Removed { stream, messages, .. })) => {
                    let queue = self.queue(world.jetstream_of(event.place), stream);
                    for message in messages.iter() {
                        queue.remove(message.id.seq);
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns the number of answered messages.
    pub fn count(&self) -> usize {
        self.answered.len()
    }

    /// Checks that every replica of a work queue that has reached a task's sequence still has the task,
    /// unless it was answered or displaced.
    ///
    /// # Errors
    /// [`Violation::TaskLost`].
    pub fn none_is_lost(&self, world: &World) -> Result<(), Violation> {
        check_each(world, |task, replica| {
            let store = replica.stream.store();
            let lost = store.last_seq() >= task.seq && store.get(task.seq).is_none();
            (lost && !self.may_be_removed(task, replica)).then(|| Violation::TaskLost {
                stream: Arc::clone(&task.stream.name),
                seq: task.seq,
                server: replica.server,
            })
        })
    }

    /// Checks that every task was answered or displaced, and is removed from every replica. To be called when
    /// the workers had time to finish.
    ///
    /// # Errors
    /// [`Violation::TaskLeft`].
    pub fn all_are_done(&self, world: &World) -> Result<(), Violation> {
        check_each(world, |task, replica| {
            let left = replica.stream.store().get(task.seq).is_some()
                || !self.may_be_removed(task, replica);
            left.then(|| Violation::TaskLeft {
                stream: Arc::clone(&task.stream.name),
                seq: task.seq,
                server: replica.server,
            })
        })
    }

    fn may_be_removed(&self, task: &AckedMessage, replica: &Replica<'_>) -> bool {
        self.is_answered(task) || self.is_displaced(task, replica)
    }

    /// Returns whether a task was removed from a full queue. The reason that the server gives is no evidence.
    fn is_displaced(&self, task: &AckedMessage, replica: &Replica<'_>) -> bool {
        let config = replica.stream.config();
        let Ok(max_msgs @ 1..) = usize::try_from(config.max_msgs) else { return false };
        let queue = self.queues.get(&(task.stream.jetstream, Arc::clone(&task.stream.name)));
        let behind = queue.and_then(|queue| queue.behind_at_removal.get(&task.seq));
        config.discard == Discard::Old && behind.is_some_and(|behind| *behind >= max_msgs)
    }

    fn queue(&mut self, jetstream: JetStreamId, stream: &Arc<str>) -> &mut Queue {
        self.queues.entry((jetstream, Arc::clone(stream))).or_default()
    }

    fn is_answered(&self, task: &AckedMessage) -> bool {
        self.answered.contains(&(task.stream.jetstream, Arc::clone(&task.stream.name), task.seq))
    }

    fn read_sent(&mut self, jetstream: JetStreamId, message: &Message) {
        if let Some((stream, seq)) = finished_task(message) {
            self.answered.insert((jetstream, stream, seq));
        }
    }
}

impl Queue {
    fn store(&mut self, seq: u64) {
        // The other replicas store the message later, when the first may have removed it again.
        if seq > self.last_seq {
            self.last_seq = seq;
            self.held.insert(seq);
        }
    }

    fn remove(&mut self, seq: u64) {
        let is_oldest = self.held.first() == Some(&seq);
        self.held.remove(&seq);
        if is_oldest {
            self.behind_at_removal.insert(seq, self.held.len());
        }
    }
}

/// Calls `check` for every acknowledged message of every work queue, and every replica of the queue.
fn check_each(
    world: &World,
    check: impl Fn(&AckedMessage, &Replica<'_>) -> Option<Violation>,
) -> Result<(), Violation> {
    let streams = world.streams();
    let acknowledged = world.acked_messages();
    for view in &streams {
        // Skips a queue with a mirror, which acknowledges the messages in place of a client.
        if !view.config().is_some_and(|config| config.retention == Retention::WorkQueue)
            || mirror_of(world, &streams, view).is_some()
        {
            continue;
        }
        let is_in_queue = |task: &&AckedMessage| task.stream == view.key();
        for task in acknowledged.iter().filter(is_in_queue) {
            for replica in &view.replicas {
                if let Some(violation) = check(task, replica) {
                    return Err(violation);
                }
            }
        }
    }
    Ok(())
}

/// Returns the stream and the sequence of the message that a client acknowledges or terminates with this
/// one.
fn finished_task(message: &Message) -> Option<(Arc<str>, u64)> {
    let final_answers = ["+ACK", "+OK", "+NXT", "+TERM"];
    let payload = &message.payload;
    if !payload.is_empty() && !final_answers.iter().any(|word| payload.starts_with(word.as_bytes()))
    {
        return None;
    }
    let tokens: Vec<&str> = message.subject.split('.').collect();
    let ["$JS", "ACK", rest @ ..] = tokens.as_slice() else { return None };
    // Without domain and account, or with them.
    let (stream, seq) = match *rest {
        [stream, _, _, seq, _, _, _] => (stream, seq),
        [_, _, stream, _, _, seq, _, _, _, ..] => (stream, seq),
        _ => return None,
    };
    Some((stream.into(), seq.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::ClusterId;

    use windtunnel_engine::kernel::Time;
    use windtunnel_engine::world::results::StreamKey;

    use super::*;

    fn parse(subject: &str, payload: &'static str) -> Option<(Arc<str>, u64)> {
        finished_task(&Message::new(subject.to_owned(), payload))
    }

    #[test]
    fn recognises_the_acks_and_terms_that_end_a_task() {
        let subject = "$JS.ACK.S.c.1.7.5.1700000000000000000.0";
        for end in ["", "+ACK", "+OK", "+NXT {\"batch\":1}", "+TERM no such order"] {
            assert_eq!(parse(subject, end), Some(("S".into(), 7)), "{end}");
        }
        for other in ["-NAK", "-NAK {\"delay\":1}", "+WPI", "hello"] {
            assert_eq!(parse(subject, other), None, "{other}");
        }
        assert_eq!(parse("$JS.ACK.hub.szMpdrwD.S.c.1.7.5.17.0.x", ""), Some(("S".into(), 7)));
        assert_eq!(parse("$JS.ACK.S.c", ""), None);
        assert_eq!(parse("orders.new", ""), None);
    }

    #[test]
    fn records_answered_tasks_per_jetstream() {
        let mut tasks = Tasks::default();
        let second = JetStreamId::from_first_cluster(ClusterId(1));
        tasks.read_sent(second, &Message::new("$JS.ACK.S.c.1.7.5.17.0".to_owned(), ""));
        let task = |jetstream, seq| AckedMessage {
            stream: StreamKey { jetstream, name: "S".into(), created: Time::ZERO },
            seq,
            text: String::new(),
            is_removed: false,
            payload: 0,
        };
        assert!(tasks.is_answered(&task(second, 7)));
        assert!(!tasks.is_answered(&task(JetStreamId::FIRST, 7)));
        assert!(!tasks.is_answered(&task(second, 8)));
        assert_eq!(tasks.count(), 1);
    }
}
