//! The status of a stored message for a reader of its stream: a consumer, a mirror or a source.
//!
//! An open status is asked of the reader's present state. A final one is read from the record, with the
//! settings that applied then.

use std::cell::OnceCell;
use std::num::NonZeroU64;
use std::sync::Arc;

use crate::client::{Activity, Task};
use crate::jetstream::consumer::{Consumer, DeliveryKind, Hold, PendingView};
use crate::jetstream::sourcing::source_id;
use crate::jetstream::store::{StoredId, StoredMessage};
use crate::kernel::{EventKind, ProcId};
use crate::nats::api::{AckPolicy, StreamSource};

use super::results::{
    Acknowledgement, ConsumerLog, Deliveries, Miss, Placement, RemovalCause, Removed,
};
use super::{ConsumerView, StreamView, World};

/// The number of frames in flight among which deliveries are searched; a burst has many thousands.
const MAX_SEARCHED_FRAMES: usize = 200;

/// Something that reads the messages of a stream.
#[derive(Debug, Clone, Copy)]
pub enum StreamReader<'a> {
    /// One of its consumers.
    Consumer(&'a ConsumerView<'a>),
    /// A stream that mirrors or sources it.
    Copy {
        /// The stream that gets the copies.
        stream: &'a StreamView<'a>,
        /// The mirror or source in the configuration of that stream.
        source: &'a StreamSource,
    },
}

/// A message that a stream has, or has removed.
#[derive(Debug, Clone, Copy)]
pub struct MessageRef<'a> {
    /// Its sequence and time.
    pub id: StoredId,
    /// Its subject in that stream.
    pub subject: &'a str,
    /// Its removal, if it is gone.
    pub removal: Option<&'a Removed>,
}

/// The status of a message for one reader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageStatus {
    /// Its subject matches none of the reader's filters.
    FilteredOut,
    /// The reader began at a later message, or when this one was gone.
    BeforeStart,
    /// It lies after the start of a `last_per_subject` consumer, but was not the last on its subject then.
    NotLast,
    /// It has not been delivered or copied yet. The leader of a consumer knows what holds it back.
    Waiting(Option<Hold>),
    /// It was delivered, and the consumer waits for its ack, or for a chance to deliver it again.
    AckPending {
        /// Its deliveries and its ack wait.
        wait: PendingView,
        /// True if it has reached `max_deliver`, so that it will not come again.
        is_last_delivery: bool,
        /// True if the wait is the delay of a NAK, and no ack wait.
        has_nak: bool,
        /// The application that has its latest delivery, if that is known.
        holder: Option<Holder>,
    },
    /// It has reached `max_deliver` without an ack.
    GivenUp,
    /// The consumer has got an ack or a term for it.
    Acknowledged(Acknowledgement),
    /// It was delivered by a consumer that expects no acks.
    Delivered,
    /// The consumer has finished with it, and the details are not known.
    Done,
    /// The mirror or source has stored a copy, under this sequence if that is known.
    Copied(Option<u64>),
    /// The source has dropped it, because it had copied an earlier try with the same `Nats-Msg-Id`.
    Duplicate,
    /// The reader wants it, and will never get it or its ack.
    Missed(Miss),
}

impl<'a> From<&'a Arc<StoredMessage>> for MessageRef<'a> {
    fn from(message: &'a Arc<StoredMessage>) -> Self {
        Self { id: message.id(), subject: &message.subject, removal: None }
    }
}

impl<'a> From<&'a Placement> for MessageRef<'a> {
    fn from(placement: &'a Placement) -> Self {
        Self {
            id: placement.id,
            subject: &placement.subject,
            removal: placement.removal.as_deref(),
        }
    }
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
struct HeldDelivery {
    task: Arc<Task>,
    holder: Holder,
}

/// Answers questions about the status of messages at one moment of a world.
#[derive(Debug, Clone)]
pub struct Statuses<'a> {
    world: &'a World,
    /// Collected at the first question about a message whose ack is pending.
    held: OnceCell<Vec<HeldDelivery>>,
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
    /// Returns the status of a message for one of the readers of its stream.
    pub fn status(&self, message: MessageRef<'_>, reader: StreamReader<'_>) -> MessageStatus {
        match reader {
            StreamReader::Consumer(view) => self.for_consumer(message, view),
            StreamReader::Copy { stream, source } => self.for_copy(message, stream, source),
        }
    }

    fn for_consumer(&self, message: MessageRef<'_>, view: &ConsumerView<'_>) -> MessageStatus {
        let Some(best) = view.best() else { return MessageStatus::Waiting(None) };
        let consumer = best.consumer;
        let seq = message.id.seq;
        let log = self.world.consumer_log(&view.key());
        let is_stored = message.removal.is_none();
        if is_stored && let Some(wait) = consumer.pending_ack(seq) {
            let is_last_delivery = consumer.is_last_delivery(wait.deliveries);
            // The server gives a message up only when its next delivery is due, but that is certain by now.
            if wait.queued && is_last_delivery {
                return MessageStatus::GivenUp;
            }
            let holder = self.holder(view, &wait);
            let has_nak = log.is_some_and(|log| log.nak_delay(seq).is_some());
            return MessageStatus::AckPending { wait, is_last_delivery, has_nak, holder };
        }
        if is_stored && consumer.has_given_up(seq) {
            return MessageStatus::GivenUp;
        }
        if is_stored && !consumer.has_passed(seq) && !consumer.is_unlisted(seq) {
            return if !consumer.matches(message.subject) {
                MessageStatus::FilteredOut
            } else if let Some(skipped) = skipped_at_start(consumer, message.id) {
                skipped
            } else {
                MessageStatus::Waiting(consumer.hold(self.world.now(), DeliveryKind::First))
            };
        }
        let Some(log) = log else { return MessageStatus::Done };
        match log.deliveries(message.id) {
            Some(deliveries) => after_delivery(log, deliveries, message),
            None => without_delivery(log, message, skipped_at_start(consumer, message.id)),
        }
    }

    fn for_copy(
        &self,
        message: MessageRef<'_>,
        view: &StreamView<'_>,
        source: &StreamSource,
    ) -> MessageStatus {
        let world = self.world;
        let (Some(best), Some(origin)) = (view.best(), world.origin_address(&view.key(), source))
        else {
            return MessageStatus::Waiting(None);
        };
        let store = best.stream.store();
        let StoredId { seq, at } = message.id;
        let is_mirror = best.stream.config().mirror.is_some();
        let log = world.stream_log(&view.key()).and_then(|log| log.copy(source));
        let is_shifted = || log.is_some_and(|log| log.origin_seq(message.id) != seq);
        if is_mirror && store.get(seq).is_some_and(|copy| copy.at == at) && !is_shifted() {
            return MessageStatus::Copied(Some(seq));
        }
        let origin = world.latest_stream(&origin);
        let tracked = origin.and_then(|origin| world.tracked_as(origin, message.id));
        if log.is_some_and(|log| log.has_dropped(message.id))
            && tracked.is_some_and(|it| it.missed_by(&view.key()).is_none())
        {
            return MessageStatus::Duplicate;
        }
        // A copy that was lost in a crash will be made again.
        let is_valid_copy = |copy: &&Placement| {
            // A replica that outlives the deletion of its stream may never have had the copy.
            copy.removal.as_ref().is_some_and(|it| it.cause != RemovalCause::StreamDeleted)
                || store.get(copy.id.seq).is_some_and(|it| it.id() == copy.id)
        };
        // A publisher's retries are tracked as one message, but each try is copied or missed on its own.
        let is_retried = tracked.is_some_and(|it| {
            it.placements.iter().any(|it| Some(&it.stream) == origin && it.id != message.id)
        });
        let is_of_this_try =
            |copy: &&Placement| !is_retried || copy.origin_seq == NonZeroU64::new(seq);
        let copies = tracked.iter().flat_map(|it| it.placements_in(view));
        if let Some(copy) = copies.filter(is_valid_copy).filter(is_of_this_try).last() {
            return MessageStatus::Copied(Some(copy.id.seq));
        }
        let misses = tracked.iter().flat_map(|it| &it.missed);
        let mut own_misses = misses.filter(|it| it.copy == view.key());
        if let Some(miss) = own_misses.find(|it| !is_retried || it.id == message.id) {
            return MessageStatus::Missed(miss.why);
        }
        // A source with another filter counts as a new one, so that filter never applied to what was gone.
        if log.zip(message.removal).is_some_and(|(log, removal)| removal.moment <= log.since) {
            return MessageStatus::BeforeStart;
        }
        if !source.matches(message.subject) {
            return MessageStatus::FilteredOut;
        }
        let is_before_start = message.removal.is_none()
            && log.and_then(|log| log.start).is_some_and(|start| seq < start);
        if is_before_start || source.starts_after(seq, at) {
            return MessageStatus::BeforeStart;
        }
        if is_retried && message.removal.is_some() && log.is_some_and(|log| seq <= log.passed) {
            return MessageStatus::Missed(Miss::Removed);
        }
        // Messages restored from a backup are not tracked, so only the copy's position can tell.
        let position = || {
            if is_mirror {
                return store.last_seq();
            }
            best.stream.position(&source_id(source)).map_or(0, |position| position.seq)
        };
        if tracked.is_none() && seq <= position() {
            return MessageStatus::Copied(None);
        }
        MessageStatus::Waiting(None)
    }

    fn holder(&self, view: &ConsumerView<'_>, wait: &PendingView) -> Option<Holder> {
        let is_same_delivery = |held: &&HeldDelivery| {
            held.task.seq == wait.sseq
                && held.task.deliveries == wait.deliveries
                && held.task.stream == *view.stream
                && held.task.consumer == *view.name
                // Another JetStream may have a stream and a consumer with the same names.
                && self.world.jetstream_of(held.holder.app()) == view.jetstream
        };
        let deliveries = self.held.get_or_init(|| held_deliveries(self.world));
        deliveries.iter().find(is_same_delivery).map(|held| held.holder)
    }
}

/// Returns the status of a message that a consumer's deliver policy has left out, if it has.
fn skipped_at_start(consumer: &Consumer, id: StoredId) -> Option<MessageStatus> {
    if !consumer.starts_after(id) {
        return None;
    }
    Some(if id.seq < consumer.start() {
        MessageStatus::BeforeStart
    } else {
        MessageStatus::NotLast
    })
}

/// Returns the final status of a message that a consumer has delivered.
fn after_delivery(
    log: &ConsumerLog,
    deliveries: &Deliveries,
    message: MessageRef<'_>,
) -> MessageStatus {
    if log.config.ack_policy == AckPolicy::None {
        return MessageStatus::Delivered;
    }
    let is_release =
        |it: &Removed| matches!(it.cause, RemovalCause::Dequeued | RemovalCause::Unneeded);
    let removal = message.removal.filter(|it| !is_release(it));
    match deliveries.end {
        Some(ack) if removal.is_none_or(|it| deliveries.event < it.event) => {
            MessageStatus::Acknowledged(ack)
        }
        _ if removal.is_none() => MessageStatus::Done,
        _ if deliveries.given_up_at.is_some() => MessageStatus::GivenUp,
        _ => MessageStatus::Missed(Miss::Removed),
    }
}

/// Returns the final status of a message that a consumer has passed, or lost to a removal.
fn without_delivery(
    log: &ConsumerLog,
    message: MessageRef<'_>,
    skipped_at_start: Option<MessageStatus>,
) -> MessageStatus {
    if message.removal.is_some_and(|it| it.moment.at <= log.key.created) {
        return MessageStatus::BeforeStart;
    }
    let is_missed = message.removal.is_some_and(|it| it.missed_by.contains(&log.key));
    let Some(config) = log.config_for(message.id, message.removal) else {
        return MessageStatus::Done;
    };
    // The edit of a filter can itself remove a message that the consumer was still to get.
    if !is_missed && !config.matches(message.subject) {
        return MessageStatus::FilteredOut;
    }
    match message.removal {
        _ if log.has_delivered_earlier(message.id) => MessageStatus::Missed(Miss::SequenceReused),
        _ if is_missed => MessageStatus::Missed(Miss::Removed),
        _ if let Some(skipped) = skipped_at_start => skipped,
        _ if log.may_have_forgotten(message.id) => MessageStatus::Done,
        Some(_) => MessageStatus::BeforeStart,
        None => MessageStatus::Missed(Miss::Passed),
    }
}

/// Returns the deliveries that workers hold, and those on the last link to an application.
fn held_deliveries(world: &World) -> Vec<HeldDelivery> {
    let mut deliveries = Vec::new();
    for (app, _, client) in world.clients() {
        let (tasks, holder) = match (client.activity(), client.app()) {
            (Some(Activity::Crashed { tasks }), _) => (tasks, Holder::Crashed(app)),
            (_, Some(running)) => (running.held_tasks(), Holder::Holding(app)),
            (_, None) => continue,
        };
        deliveries.extend(tasks.into_iter().map(|task| HeldDelivery { task, holder }));
    }
    for (sent, _) in world.sim().in_flight().into_iter().take(MAX_SEARCHED_FRAMES) {
        if let Some(event) = world.sim().trace().get(sent)
            && let EventKind::Sent { to, frame, .. } = &event.kind
            && world.server(*to).is_none()
            && let Some(task) = frame.message().and_then(Task::from_message)
        {
            deliveries.push(HeldDelivery { task: Arc::new(task), holder: Holder::Receiving(*to) });
        }
    }
    deliveries
}
