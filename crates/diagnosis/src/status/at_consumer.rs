//! Describes the status of a message for a consumer: an open one from the present, and what the present adds
//! to a final one.

use windtunnel_engine::jetstream::consumer::{DeliveryKind, Hold, PendingView};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{AckPolicy, ConsumerConfig};
use windtunnel_engine::world::results::Deliveries;
use windtunnel_engine::world::{
    ConsumerView, Holder, MessageRef, MessageStatus, StreamReader, StreamView, World,
};
use windtunnel_text::times;

use crate::cause::removal::removal_clause;
use crate::cause::state::{NO_LEADER, REDELIVERY};
use crate::cause::status::{
    NOT_LAST_SENTENCE, describe_filtered_out, describe_final, describe_max_deliver, describe_start,
};
use crate::cause::{hold, refusal, state};
use crate::explanation::{Tense, rounded_span};

/// The time that a program may take to subscribe to a consumer that it has created.
const TIME_TO_SUBSCRIBE: Span = Span::secs(2);
/// The sentences about a consumer that was deleted while it waited for an ack.
pub const DELETED_BEFORE_ACK: &str = "That consumer was deleted before an ack arrived. An ack sent to a \
    deleted consumer is silently dropped.";

/// Returns whether a client library has chosen the delivery subject of a consumer.
fn has_inbox(config: &ConsumerConfig) -> bool {
    config.deliver_subject.starts_with("_INBOX.")
}

/// Returns whether a client library has made a consumer for one subscription, which has ended.
pub fn is_left_behind(world: &World, view: &ConsumerView<'_>) -> bool {
    view.best().is_some_and(|best| {
        let config = best.consumer.config();
        has_inbox(config)
            && !config.is_durable()
            && best.consumer.hold(world.now(), DeliveryKind::First) == Some(Hold::NoSubscriber)
    })
}

/// Returns whether a message reached max deliver, but an app finished it anyway. The server accepts such a
/// late ack without reporting it, so the consumer's log does not show it.
pub fn is_done_late(world: &World, view: &ConsumerView<'_>, message: MessageRef<'_>) -> bool {
    let key = view.key();
    let deliveries = world.consumer_log(&key).and_then(|log| log.deliveries(message.id));
    deliveries.is_some_and(|it| it.given_up_at.is_some() && it.end.is_none())
        && view.best().is_some_and(|it| !it.consumer.has_given_up(message.id.seq))
        && world.tracked_as(&key.stream, message.id).is_some_and(|it| it.times_done(&key) > 0)
}

/// Returns whether a push consumer without a subscriber should have one. That is not so if a client library
/// subscribes and unsubscribes by itself, or if a program may be about to subscribe.
pub(super) fn should_have_subscriber(world: &World, view: &ConsumerView<'_>) -> bool {
    let is_new =
        view.best().is_some_and(|it| world.now() < it.consumer.created() + TIME_TO_SUBSCRIBE);
    let is_starting = is_new && world.programs().any(|(.., program)| program.is_running());
    !is_starting && view.config().is_some_and(|it| !has_inbox(it))
}

/// Returns whether a consumer has passed a stored message under an earlier filter, and would want it now.
pub(super) fn is_wanted_too_late(
    status: MessageStatus,
    message: MessageRef<'_>,
    reader: StreamReader<'_>,
) -> bool {
    let StreamReader::Consumer(view) = reader else { return false };
    status == MessageStatus::FilteredOut
        && message.removal.is_none()
        && view.best().is_some_and(|it| {
            it.consumer.matches(message.subject) && !it.consumer.starts_after(message.id)
        })
}

/// A message and a consumer, with everything that is needed to describe its status there.
pub(super) struct AtConsumer<'a> {
    pub world: &'a World,
    pub stream: &'a StreamView<'a>,
    pub message: MessageRef<'a>,
    pub view: &'a ConsumerView<'a>,
    pub config: &'a ConsumerConfig,
    pub deliveries: Option<&'a Deliveries>,
}

impl AtConsumer<'_> {
    /// Returns the recorded sentences about a status, if it is final.
    pub(super) fn recorded(&self, status: MessageStatus) -> Option<String> {
        let Self { world, message, view, .. } = *self;
        let consumer = view.best()?.consumer;
        let has_passed =
            consumer.has_passed(message.id.seq) && consumer.pending_ack(message.id.seq).is_none();
        if !has_passed && message.removal.is_none() {
            return None;
        }
        let log = world.consumer_log(&view.key())?;
        let mut text = describe_final(world.past(), log, message, status)?;
        if is_wanted_too_late(status, message, StreamReader::Consumer(view)) {
            text.push_str(" The filter was changed later, but that does not rewind the consumer.");
        }
        if let Some(removal) = message.removal
            && status == MessageStatus::FilteredOut
            && consumer.matches(message.subject)
        {
            let removal = removal_clause(world.past(), removal);
            text.push_str(&format!(" The filter was changed later. The message {removal}."));
        }
        if is_done_late(world, view, message) {
            text.push_str(" An app finished processing it anyway.");
        }
        Some(text)
    }

    /// Describes a status. `redelivery` is the reason for the last redelivery, if that is to be told.
    pub(super) fn describe(&self, status: MessageStatus, redelivery: Option<&str>) -> String {
        let mut sentences =
            vec![self.recorded(status).unwrap_or_else(|| self.describe_open(status))];
        match status {
            MessageStatus::BeforeStart
            | MessageStatus::NotLast
            | MessageStatus::FilteredOut
            | MessageStatus::Missed(_)
            | MessageStatus::GivenUp => {}
            _ => {
                sentences.extend(redelivery.map(|why| format!("It was redelivered {why}")));
                sentences.extend(self.describe_other_receivers());
                sentences.extend(self.describe_other_consumer());
            }
        }
        sentences.join(" ")
    }

    fn describe_open(&self, status: MessageStatus) -> String {
        let Self { world, message, config, deliveries, .. } = *self;
        match status {
            MessageStatus::FilteredOut => {
                describe_filtered_out(message.subject, config.filters(), Tense::Present)
            }
            MessageStatus::BeforeStart => describe_start(config, message.id),
            MessageStatus::NotLast => NOT_LAST_SENTENCE.to_owned(),
            MessageStatus::Waiting(Some(hold)) => {
                format!("Waiting because {}.", self.describe_hold(hold))
            }
            MessageStatus::Waiting(None) if self.view.leader().is_none() => {
                format!("Waiting because the consumer has {NO_LEADER}.")
            }
            MessageStatus::Waiting(None) => "Waiting to be delivered.".to_owned(),
            MessageStatus::AckPending { wait, is_last_delivery, has_nak, holder } => {
                let mut text = format!("Delivered {}", times(wait.deliveries));
                if let Some(app) = deliveries.and_then(|it| it.receiver) {
                    let last = if wait.deliveries > 1 { ", most recently" } else { "" };
                    text.push_str(&format!("{last} to {}", world.name(app)));
                    if matches!(holder, Some(Holder::Crashed(_))) || world.is_down(app) {
                        text.push_str(", which has crashed");
                    }
                }
                text.push_str(&format!(". {}", self.describe_wait(wait, has_nak)));
                if is_last_delivery {
                    text.push_str(" This is the last delivery that `max_deliver` allows.");
                }
                text
            }
            MessageStatus::GivenUp
                if self.view.pending().iter().any(|it| it.sseq == message.id.seq) =>
            {
                describe_max_deliver(config.max_deliver.unsigned_abs())
            }
            // The limit may have changed since.
            MessageStatus::GivenUp => "Not acknowledged before it reached max deliver.".to_owned(),
            _ => "Passed by the consumer, but no details are recorded.".to_owned(),
        }
    }

    /// Returns a clause about what is holding back a delivery, with details from the present.
    fn describe_hold(&self, hold: Hold) -> String {
        let Self { world, view, config, .. } = *self;
        let log = world.consumer_log(&view.key());
        let details = match hold {
            Hold::Paused(end) | Hold::Replay(end) | Hold::RateLimit(end) => {
                format!(" ({} left)", rounded_span(end.since(world.now())))
            }
            Hold::NoSubscriber if !has_inbox(config) => {
                let group = match config.deliver_group.as_str() {
                    "" => "outside a queue group".to_owned(),
                    group => format!("in the queue group `{group}`"),
                };
                format!(" on the exact subject `{}` {group}", config.deliver_subject)
            }
            Hold::NoPull if let Some(why) = log.and_then(|log| log.refused_pull.as_ref()) => {
                format!(". It rejected the last one: {}", refusal::describe_pull(why))
            }
            _ => String::new(),
        };
        format!("the consumer {}{details}", hold::reason(hold, Tense::Present))
    }

    /// Returns the sentence about what an unacknowledged message is waiting for.
    fn describe_wait(&self, wait: PendingView, has_nak: bool) -> String {
        let now = self.world.now();
        if wait.queued {
            let best = self.view.best();
            return match best.and_then(|it| it.consumer.hold(now, DeliveryKind::Redelivery)) {
                Some(hold) => {
                    format!("It is {REDELIVERY}, but {}.", self.describe_hold(hold))
                }
                None => format!("It is {REDELIVERY}."),
            };
        }
        state::describe_wait(has_nak, wait.deadline.map(|end| end.since(now)))
    }

    /// Returns the sentence about the other applications that received its last delivery.
    fn describe_other_receivers(&self) -> Option<String> {
        let Self { config, deliveries, .. } = *self;
        if !deliveries?.has_other_receivers || !config.is_push() {
            return None;
        }
        let text = "One delivery reached several apps. Every subscriber to the delivery subject receives \
            the message unless they all join the consumer's `deliver_group`.";
        Some(text.to_owned())
    }

    /// Describes another consumer that has also delivered the message, if a user could confuse it with this
    /// one: a deleted consumer, or one with the same deliver subject or group.
    fn describe_other_consumer(&self) -> Option<String> {
        let Self { world, stream, view, config, .. } = *self;
        for log in world.consumer_logs(&stream.key()) {
            // Under the consumer's own name, the other consumer is its deleted predecessor.
            let has_same_name = log.key.name == *view.name;
            let Some(log) = (if has_same_name { log.predecessor.as_deref() } else { Some(log) })
            else {
                continue;
            };
            let Some(deliveries) = log.deliveries(self.message.id) else { continue };
            let name = &log.key.name;
            let is_deleted =
                has_same_name || world.consumer(stream.cluster, stream.name, name).is_none();
            if !is_deleted
                && config.is_push()
                && log.config.deliver_subject == config.deliver_subject
            {
                return Some(format!(
                    "The consumer {name} also delivered it. Both deliver to `{}`, so a subscriber \
                     receives their messages twice.",
                    config.deliver_subject
                ));
            }
            if deliveries.end.is_none() {
                if is_deleted
                    && log.config.ack_policy != AckPolicy::None
                    && deliveries.given_up_at.is_none()
                {
                    return Some(format!(
                        "The earlier consumer {name} also delivered it. {DELETED_BEFORE_ACK}"
                    ));
                }
                continue;
            }
            if is_deleted {
                return Some(format!(
                    "The earlier consumer {name} received an ack for it but was deleted. Consumers do \
                     not share acks."
                ));
            }
            if !log.config.is_durable() && !config.is_durable() {
                return Some(format!(
                    "The consumer {name} also received an ack for it. Without a durable name, each \
                     subscription creates a new consumer, and consumers do not share acks."
                ));
            }
            if !config.deliver_group.is_empty() && log.config.deliver_group == config.deliver_group
            {
                return Some(format!(
                    "The consumer {name} also delivered it. The deliver group `{}` distributes messages \
                     only within one consumer.",
                    config.deliver_group
                ));
            }
        }
        None
    }
}
