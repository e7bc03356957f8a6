//! Describes the status of a message for a consumer.

use windtunnel_engine::jetstream::consumer::{DeliveryKind, Hold, PendingView};
use windtunnel_engine::kernel::{ProcId, ProcState, Span};
use windtunnel_engine::nats::api::{AckPolicy, ConsumerConfig, DeliverPolicy};
use windtunnel_engine::server::Redelivery;
use windtunnel_engine::world::results::{Acknowledgement, Deliveries, RemovalCause};
use windtunnel_engine::world::{
    ConsumerView, Holder, MessageRef, MessageStatus, StreamView, World,
};

use super::unread::{describe_already_gone, describe_filtered_out, describe_refusal, missed};
use crate::explanation::{api_name, rounded_span, times};

/// The time that a program may take to subscribe to a consumer that it has created.
const TIME_TO_SUBSCRIBE: Span = Span::secs(2);
/// The sentences about a consumer that was deleted while it waited for an ack.
pub const DELETED_BEFORE_ACK: &str = "That consumer was deleted before an ack came. A plain ack that \
    reaches no consumer is lost without an error.";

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

/// Returns whether a push consumer without a subscriber should have one. That is not so if a client library
/// subscribes and unsubscribes by itself, or if a program may be about to subscribe.
pub(super) fn should_have_subscriber(world: &World, view: &ConsumerView<'_>) -> bool {
    let is_new =
        view.best().is_some_and(|it| world.now() < it.consumer.created() + TIME_TO_SUBSCRIBE);
    let is_starting = is_new && world.programs().any(|(.., program)| program.is_running());
    !is_starting && view.config().is_some_and(|it| !has_inbox(it))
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
    /// Describes a status. `redelivery` is the result of [`Self::describe_redelivery`], if that is to be told.
    pub(super) fn describe(&self, status: MessageStatus, redelivery: Option<&str>) -> String {
        let Self { world, message, config, deliveries, .. } = *self;
        let receiver = self.prefixed_name(" to ", deliveries.and_then(|it| it.receiver));
        let text = match status {
            MessageStatus::FilteredOut => {
                return describe_filtered_out(message.subject, config.filters());
            }
            MessageStatus::BeforeStart => {
                return match describe_already_gone(world, message, "consumer") {
                    Some(gone) => gone + &self.describe_taking_copy().unwrap_or_default(),
                    None => self.describe_start(),
                };
            }
            MessageStatus::Waiting(hold) => format!("Waiting: {}", self.describe_hold(hold)),
            MessageStatus::Missed(why) if deliveries.is_some() => {
                return missed(world, message, why, "consumer", "acknowledged");
            }
            MessageStatus::Missed(why) => {
                return missed(world, message, why, "consumer", "delivered");
            }
            MessageStatus::AckPending { wait, is_last_delivery, holder } => {
                let is_down = |app| world.sim().state(app) == Some(ProcState::Down);
                let has_crashed = matches!(holder, Some(Holder::Crashed(_)))
                    || deliveries.and_then(|it| it.receiver).is_some_and(is_down);
                let last = if wait.deliveries > 1 && !receiver.is_empty() {
                    ", most recently"
                } else {
                    ""
                };
                let mut text = format!("Delivered {}{last}{receiver}", times(wait.deliveries));
                if has_crashed && !receiver.is_empty() {
                    text.push_str(
                        ", which has crashed. A lost connection does not make the redelivery happen sooner",
                    );
                }
                format!("{text}. {}", self.describe_next_delivery(wait, is_last_delivery))
            }
            MessageStatus::GivenUp => {
                let has_nak = deliveries.is_some_and(|it| it.nak.is_some());
                let count = deliveries.and_then(|it| i64::try_from(it.count).ok());
                let limit = if count == Some(config.max_deliver) {
                    format!("has reached the `max_deliver` of {}", config.max_deliver)
                } else {
                    "the `max_deliver` of that time allowed no further delivery".to_owned()
                };
                return format!(
                    "Given up: it was not acknowledged, and {limit}. The consumer never delivers it \
                     again.{}",
                    if has_nak { " Its last delivery was answered with a NAK." } else { "" }
                );
            }
            MessageStatus::Acknowledged(ack) => self.describe_ack(ack),
            MessageStatus::Delivered => {
                format!(
                    "Delivered{receiver}. It does not have to be confirmed (`ack_policy: none`)."
                )
            }
            MessageStatus::Done | MessageStatus::Copied(_) | MessageStatus::Duplicate => {
                "Done: the consumer has finished with it. The details are not kept.".to_owned()
            }
        };
        let sentences = [
            Some(text),
            redelivery.map(|why| format!("It was redelivered {why}")),
            self.describe_other_receivers(),
            self.describe_other_consumer(),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// Returns the name of an application with a prefix, or an empty string if the application is unknown.
    fn prefixed_name(&self, prefix: &str, app: Option<ProcId>) -> String {
        app.map(|app| format!("{prefix}{}", self.world.name(app))).unwrap_or_default()
    }

    /// Returns the sentence about a mirror or source that takes the messages of a work queue, after a space.
    fn describe_taking_copy(&self) -> Option<String> {
        let Self { world, stream, message, .. } = *self;
        if message.removal?.cause != RemovalCause::Dequeued {
            return None;
        }
        let consumers = world.consumers_of(stream.cluster, stream.name);
        let wants_it = |it: &&ConsumerView<'_>| {
            it.best().is_some_and(|best| best.consumer.matches(message.subject))
        };
        let copy = consumers.iter().filter(wants_it).find_map(ConsumerView::serves)?;
        Some(format!(" The consumer that serves {copy} acknowledges each message that it copies."))
    }

    fn describe_start(&self) -> String {
        let policy = self.config.deliver_policy;
        let start = self.view.best().map_or(0, |best| best.consumer.start());
        match policy {
            DeliverPolicy::LastPerSubject => {
                "Before the start position: with `deliver_policy: last_per_subject`, the consumer began \
                 with the last message of each subject."
                    .to_owned()
            }
            DeliverPolicy::All => {
                format!("Before the start position: the consumer began at sequence {start}.")
            }
            _ => format!(
                "Before the start position: with `deliver_policy: {}`, the consumer began at sequence \
                 {start}.",
                api_name(policy)
            ),
        }
    }

    /// Returns the sentence, in lower case, about what keeps the consumer from a delivery.
    fn describe_hold(&self, hold: Option<Hold>) -> String {
        let now = self.world.now();
        let log = self.world.consumer_log(self.stream.key(), self.view.name);
        let refused_pull = log.and_then(|log| log.refused_pull.as_ref());
        match hold {
            Some(Hold::Pacing(due)) => format!(
                "the consumer's rate limit or replay policy delays its next message for {}.",
                rounded_span(due.since(now))
            ),
            Some(Hold::Paused(end)) => {
                format!("the consumer is paused for another {}.", rounded_span(end.since(now)))
            }
            Some(Hold::FlowControl) => {
                "the subscriber has not answered the consumer's flow control request.".to_owned()
            }
            Some(Hold::MaxAckPending(max)) => format!(
                "the consumer has reached its `max_ack_pending` of {max}. It delivers no new message \
                 until fewer messages than that wait for an ack."
            ),
            Some(Hold::NoSubscriber) if has_inbox(self.config) => {
                "no app is subscribed to this consumer now.".to_owned()
            }
            Some(Hold::NoSubscriber) if self.config.deliver_group.is_empty() => format!(
                "nothing subscribes to exactly the delivery subject `{}`, outside of a queue group.",
                self.config.deliver_subject
            ),
            Some(Hold::NoSubscriber) => format!(
                "nothing subscribes to exactly the delivery subject `{}` in the queue group `{}`.",
                self.config.deliver_subject, self.config.deliver_group
            ),
            Some(Hold::NoPull) if let Some(refusal) = refused_pull => {
                format!(
                    "the consumer has refused the last pull request: {}.",
                    describe_refusal(refusal)
                )
            }
            Some(Hold::NoPull) => "no app has a pull request open.".to_owned(),
            Some(Hold::Standby) => format!(
                "with `priority_policy: {}`, none of the open pull requests is allowed to receive a message.",
                api_name(self.config.priority_policy)
            ),
            None if self.view.leader().is_none() => "the consumer has no leader.".to_owned(),
            None => "the consumer is about to deliver it.".to_owned(),
        }
    }

    /// Returns the sentences about what comes next for a message without an ack.
    fn describe_next_delivery(&self, wait: PendingView, is_last_delivery: bool) -> String {
        let now = self.world.now();
        let has_nak = self.deliveries.is_some_and(|it| it.nak.is_some());
        let answer =
            if has_nak { "It was answered with a NAK." } else { "No ack has come so far." };
        let next = match wait.deadline.map(|end| rounded_span(end.since(now))) {
            _ if wait.queued => {
                let hold = self
                    .view
                    .best()
                    .and_then(|best| best.consumer.hold(now, DeliveryKind::Redelivery));
                format!(
                    "It is due for redelivery, {} {}",
                    if hold.is_some() { "but" } else { "and" },
                    self.describe_hold(hold)
                )
            }
            Some(remaining) if is_last_delivery => format!(
                "This was its last delivery, because `max_deliver` is {}. Without an ack, the consumer \
                 gives up on it in {remaining}.",
                self.config.max_deliver
            ),
            Some(remaining) if has_nak => format!("It is due for redelivery in {remaining}."),
            Some(remaining) if self.config.backoff.is_empty() => format!(
                "Without an ack, it is due for redelivery within {remaining}, at the end of the \
                 `ack_wait` of {}.",
                Span(self.config.ack_wait.unsigned_abs())
            ),
            Some(remaining) => {
                format!(
                    "Without an ack, it is due for redelivery in {remaining}, according to the \
                    `backoff`."
                )
            }
            None => "Its ack wait never ends.".to_owned(),
        };
        if wait.deliveries > 1 && self.config.max_deliver <= 0 {
            return format!(
                "{answer} {next} Without a `max_deliver`, only an ack or a term stops the redeliveries."
            );
        }
        format!("{answer} {next}")
    }

    fn describe_ack(&self, ack: Acknowledgement) -> String {
        let by = self.prefixed_name(" by ", ack.by);
        let verb = if ack.is_term { "Terminated" } else { "Acknowledged" };
        if ack.is_foreign
            && let Some(app) = ack.by
        {
            return format!(
                "{verb} by mistake: {} meant a message in {}, where a stream and a consumer have the same \
                 names. The subject of an ack names no domain, and the leaf links carry `$JS.ACK.{}.>`.",
                self.world.name(app),
                self.world.cluster_name(app),
                self.view.stream
            );
        }
        if let Some(later) = ack.for_later {
            let has_nak = self.deliveries.is_some_and(|it| it.nak.is_some());
            return format!(
                "{verb}{by} together with message {later}{}: with `ack_policy: all`, an ack also counts \
                 for all earlier messages.",
                if has_nak { ", in spite of its NAK" } else { "" }
            );
        }
        match self.deliveries.map_or(1, |it| it.count) {
            1 => format!("{verb}{by}."),
            count => format!("{verb}{by}, after {count} deliveries."),
        }
    }

    /// Returns why the message was last redelivered, if it was. The text begins with "because".
    pub(super) fn describe_redelivery(&self) -> Option<String> {
        let deliveries = self.deliveries?;
        if deliveries.is_after_restart {
            return Some("because the consumer was reset, or has lost its state.".to_owned());
        }
        let backoff = &self.config.backoff;
        // The second delivery has followed the first wait of the `backoff`.
        let step = usize::try_from(deliveries.count.saturating_sub(2)).unwrap_or(usize::MAX);
        let log = self.world.consumer_log(self.stream.key(), self.view.name);
        let has_changed_ack_wait = log.is_some_and(|log| log.has_changed_ack_wait);
        let why = match (deliveries.again?, backoff.get(step).or(backoff.last())) {
            (Redelivery::Nak, _)
                if let Some(delay) = deliveries.earlier_nak.filter(|it| *it > Span::ZERO) =>
            {
                format!("of a NAK with a delay of {delay}")
            }
            (Redelivery::Nak, None) => "of a NAK".to_owned(),
            (Redelivery::Nak, Some(_)) => {
                "of a NAK without a delay. The `backoff` applies only when no answer comes"
                    .to_owned()
            }
            (Redelivery::AckWait, _) if has_changed_ack_wait => {
                "no ack came within the ack wait that applied then".to_owned()
            }
            (Redelivery::AckWait, Some(wait)) => format!(
                "no ack came within {}. This time is set by the `backoff`, which replaces the `ack_wait`",
                Span(wait.unsigned_abs())
            ),
            (Redelivery::AckWait, None) => format!(
                "no ack came within the `ack_wait`, which is {}",
                Span(self.config.ack_wait.unsigned_abs())
            ),
            (Redelivery::Unknown, _) => "the consumer had no record of an ack for it".to_owned(),
        };
        let mut text = format!("because {why}.");
        if deliveries.was_prefetched && deliveries.again == Some(Redelivery::AckWait) {
            text.push_str(
                " It was first sent to an app that had not answered an earlier message. The ack wait also \
                 runs while a message of a batch waits inside the app.",
            );
        }
        Some(text)
    }

    /// Returns the sentence about the other applications that have got its last delivery.
    fn describe_other_receivers(&self) -> Option<String> {
        let Self { config, deliveries, .. } = *self;
        if !deliveries?.has_other_receivers || !config.is_push() {
            return None;
        }
        Some(format!(
            "One delivery has reached several apps: every subscriber of `{}` receives the message, unless \
             they share a queue group that is the consumer's `deliver_group`.",
            config.deliver_subject
        ))
    }

    /// Describes another consumer that has also delivered the message, if a user could confuse it with this
    /// one: a deleted consumer, or one with the same deliver subject or group.
    fn describe_other_consumer(&self) -> Option<String> {
        let Self { world, stream, view, config, .. } = *self;
        for log in world.consumer_logs(&stream.key()) {
            // Under the consumer's own name, the other consumer is its deleted predecessor.
            let has_same_name = log.name == *view.name;
            let Some(log) = (if has_same_name { log.predecessor.as_deref() } else { Some(log) })
            else {
                continue;
            };
            let Some(deliveries) = log.deliveries(self.message.id) else { continue };
            let name = &log.name;
            let is_deleted =
                has_same_name || world.consumer(stream.cluster, stream.name, name).is_none();
            if !is_deleted
                && config.is_push()
                && log.config.deliver_subject == config.deliver_subject
            {
                return Some(format!(
                    "The consumer {name} has delivered it too, to the same subject `{}`. So a subscriber \
                     receives the message from both consumers.",
                    config.deliver_subject
                ));
            }
            if deliveries.end.is_none() {
                if is_deleted && log.config.ack_policy != AckPolicy::None {
                    return Some(format!(
                        "The earlier consumer {name} had delivered it too. {DELETED_BEFORE_ACK}"
                    ));
                }
                continue;
            }
            if is_deleted {
                return Some(format!(
                    "The earlier consumer {name} had received an ack for it, but was deleted. Consumers do \
                     not share their acks."
                ));
            }
            if !log.config.is_durable() && !config.is_durable() {
                return Some(format!(
                    "The consumer {name} has received an ack for it too. Without a durable name, each \
                     subscription creates a new consumer, and consumers do not share their acks."
                ));
            }
            if !config.deliver_group.is_empty() && log.config.deliver_group == config.deliver_group
            {
                return Some(format!(
                    "The consumer {name} has delivered it too. The deliver group `{}` shares the work \
                     only within one consumer.",
                    config.deliver_group
                ));
            }
        }
        None
    }
}
