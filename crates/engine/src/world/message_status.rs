//! The status of a stored message for those who read its stream: a consumer, a mirror or a source.

use std::cell::OnceCell;
use std::sync::Arc;

use crate::client::Activity;
use crate::jetstream::consumer::{Consumer, PendingView};
use crate::jetstream::sourcing::source_id;
use crate::jetstream::store::StoredMessage;
use crate::jetstream::stream::Stream;
use crate::kernel::{EventKind, ProcId};
use crate::nats::api::{DeliverPolicy, StreamSource};
use crate::nats::{Delivery, subject};

use super::{ConsumerView, World};

/// The number of frames in flight among which deliveries are searched; a burst has many thousands.
const FRAMES: usize = 200;

/// Something that reads the messages of a stream.
#[derive(Debug, Clone, Copy)]
pub enum StreamReader<'a> {
    /// One of its consumers.
    Consumer(&'a ConsumerView<'a>),
    /// A stream that mirrors or sources it.
    Copy {
        /// A replica of the stream that gets the copies.
        stream: &'a Stream,
        /// The mirror or source in the configuration of that stream.
        source: &'a StreamSource,
    },
}

/// The status of a message for one reader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageStatus {
    /// Its subject matches none of the reader's filters.
    FilteredOut,
    /// The reader was set to start at a later message.
    BeforeStart,
    /// It has not been delivered or copied yet.
    Waiting,
    /// It was delivered, and the consumer waits for its ack.
    AckPending {
        /// Its deliveries and its ack wait.
        wait: PendingView,
        /// True if it has reached `max_deliver`, so that it will not come again.
        is_last_delivery: bool,
        /// The application that has its latest delivery, if that is known.
        holder: Option<Holder>,
    },
    /// It has reached `max_deliver` without an ack.
    GivenUp,
    /// The consumer has finished with it: it was acknowledged or terminated, or needed no ack.
    Done,
    /// The mirror or source has stored a copy, or one of a later message.
    Copied,
}

/// An application to which a message was delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Holder {
    /// The message is on the link to it.
    Receiving(ProcId),
    /// It works on the message, or has it in its buffer.
    Holding(ProcId),
    /// It has crashed while it had the message.
    Crashed(ProcId),
}

/// One delivery of a message, and who has it.
#[derive(Debug, Clone)]
struct Held {
    stream: Arc<str>,
    consumer: Arc<str>,
    seq: u64,
    deliveries: u64,
    holder: Holder,
}

/// Answers questions about the status of messages at one moment of a world.
#[derive(Debug, Clone)]
pub struct Statuses<'a> {
    world: &'a World,
    /// Collected at the first question about a message whose ack is pending.
    held: OnceCell<Vec<Held>>,
}

impl World {
    /// Returns the query for the status of messages.
    pub fn statuses(&self) -> Statuses<'_> {
        Statuses { world: self, held: OnceCell::new() }
    }
}

impl Holder {
    /// Returns the application.
    pub const fn app(self) -> ProcId {
        match self {
            Self::Receiving(app) | Self::Holding(app) | Self::Crashed(app) => app,
        }
    }
}

impl Statuses<'_> {
    /// Returns the status of a message of `stream` for one of its readers.
    pub fn of(
        &self,
        stream: &Stream,
        message: &StoredMessage,
        reader: StreamReader<'_>,
    ) -> MessageStatus {
        match reader {
            StreamReader::Consumer(view) => self.for_consumer(stream, message, view),
            StreamReader::Copy { stream: copy, source } => for_copy(message, copy, source),
        }
    }

    fn for_consumer(
        &self,
        stream: &Stream,
        message: &StoredMessage,
        view: &ConsumerView<'_>,
    ) -> MessageStatus {
        let Some(best) = view.best() else { return MessageStatus::Waiting };
        let consumer = best.consumer;
        if !consumer.matches(&message.subject) {
            return MessageStatus::FilteredOut;
        }
        if let Some(wait) = consumer.pending_ack(message.seq) {
            let most = u64::try_from(consumer.config().max_deliver).ok().filter(|most| *most > 0);
            return MessageStatus::AckPending {
                wait,
                is_last_delivery: most.is_some_and(|most| wait.deliveries >= most),
                holder: self.holder(view, &wait),
            };
        }
        if consumer.has_given_up(message.seq) {
            MessageStatus::GivenUp
        } else if message.seq >= consumer.next_sequence() {
            MessageStatus::Waiting
        } else if is_before_start(stream, message, consumer) {
            MessageStatus::BeforeStart
        } else {
            MessageStatus::Done
        }
    }

    fn holder(&self, view: &ConsumerView<'_>, wait: &PendingView) -> Option<Holder> {
        let is_it = |held: &&Held| {
            held.seq == wait.sseq
                && held.deliveries == wait.deliveries
                && held.stream == *view.stream
                && held.consumer == *view.name
                // Another JetStream may have a stream and a consumer with the same names.
                && self.world.jetstream_of(held.holder.app()) == view.jetstream
        };
        let all = self.held.get_or_init(|| held_deliveries(self.world));
        all.iter().find(is_it).map(|held| held.holder)
    }
}

/// Returns the deliveries that workers hold, and those on the last link to an application.
fn held_deliveries(world: &World) -> Vec<Held> {
    let mut all = Vec::new();
    for (app, _, client) in world.clients() {
        let (tasks, holder) = match (client.activity(), client.app()) {
            (Some(Activity::Crashed { tasks }), _) => (tasks, Holder::Crashed(app)),
            (_, Some(running)) => (running.held_tasks(), Holder::Holding(app)),
            (_, None) => continue,
        };
        all.extend(tasks.iter().map(|task| Held {
            stream: Arc::clone(&task.stream),
            consumer: Arc::clone(&task.consumer),
            seq: task.seq,
            deliveries: task.deliveries,
            holder,
        }));
    }
    for (sent, _) in world.sim().in_flight().into_iter().take(FRAMES) {
        if let Some(event) = world.sim().trace().get(sent)
            && let EventKind::Sent { to, frame, .. } = &event.kind
            && world.server(*to).is_none()
            && let Some(delivery) = frame.message().and_then(Delivery::of)
        {
            all.push(Held {
                stream: delivery.stream,
                consumer: delivery.consumer,
                seq: delivery.stream_seq,
                deliveries: delivery.deliveries,
                holder: Holder::Receiving(*to),
            });
        }
    }
    all
}

/// Returns whether a consumer's deliver policy has left out a message that it has passed.
fn is_before_start(stream: &Stream, message: &StoredMessage, consumer: &Consumer) -> bool {
    let config = consumer.config();
    let created = consumer.created();
    let mut later_at_start =
        stream.store().iter_from(message.seq.saturating_add(1)).take_while(|it| it.at < created);
    match config.deliver_policy {
        DeliverPolicy::All | DeliverPolicy::ByStartSequence => message.seq < config.opt_start_seq,
        DeliverPolicy::New => message.at < created,
        DeliverPolicy::ByStartTime => {
            config.opt_start_time.as_ref().is_some_and(|start| message.at < start.at())
        }
        DeliverPolicy::Last => later_at_start.any(|later| consumer.matches(&later.subject)),
        DeliverPolicy::LastPerSubject => {
            later_at_start.any(|later| later.subject == message.subject)
        }
    }
}

fn for_copy(message: &StoredMessage, copy: &Stream, source: &StreamSource) -> MessageStatus {
    let matches = |filter: &str| filter.is_empty() || subject::matches(filter, &message.subject);
    let transforms = &source.subject_transforms;
    if !matches(&source.filter_subject)
        || !transforms.is_empty() && !transforms.iter().any(|transform| matches(&transform.src))
    {
        return MessageStatus::FilteredOut;
    }
    let is_too_old = source.opt_start_time.as_ref().is_some_and(|start| message.at < start.at());
    if message.seq < source.opt_start_seq || is_too_old {
        return MessageStatus::BeforeStart;
    }
    let copied = match copy.config().mirror {
        Some(_) => copy.store().last_seq(),
        None => copy.position(&source_id(source)).map_or(0, |position| position.seq),
    };
    if message.seq <= copied { MessageStatus::Copied } else { MessageStatus::Waiting }
}
