//! The status of one message for one consumer, mirror or source, with its description.

use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::server::Redelivery;
use windtunnel_engine::world::results::Acknowledgement;
use windtunnel_engine::world::{MessageRef, MessageStatus, StreamReader, StreamView, World};

use super::at_consumer::{AtConsumer, should_have_subscriber};
use super::at_copy::AtCopy;

/// The status of a message for one reader, with its description.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    /// The sequence of the message.
    pub seq: u64,
    /// The status.
    pub status: MessageStatus,
    /// A few sentences, which call the message "it". Subjects and settings stand between backticks.
    pub text: String,
    /// True if the message is lost for the reader, or stuck.
    pub is_trouble: bool,
    /// True if the stream has removed the message.
    pub is_gone: bool,
    /// The event that has led to the status, if there is a single one.
    pub moment: Option<EventId>,
    pub(crate) redelivery: Option<Redelivered>,
}

/// The parts of the text of a message that was redelivered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Redelivered {
    /// The reason, which begins with "because".
    why: String,
    /// The text without that reason.
    rest: String,
}

/// Returns a short label for a status, to follow a number: "filtered out".
pub(super) const fn label(status: MessageStatus, was_redelivered: bool) -> &'static str {
    match status {
        MessageStatus::FilteredOut => "filtered out",
        MessageStatus::BeforeStart => "before the start position",
        MessageStatus::Waiting(_) => "waiting",
        MessageStatus::AckPending { .. } => "delivered without an ack so far",
        MessageStatus::GivenUp => "given up",
        MessageStatus::Acknowledged(Acknowledgement { is_term: true, .. }) => "terminated",
        MessageStatus::Acknowledged(_) if was_redelivered => "acknowledged after a redelivery",
        MessageStatus::Acknowledged(_) => "acknowledged",
        MessageStatus::Delivered => "delivered",
        MessageStatus::Done => "done",
        MessageStatus::Copied(_) => "copied",
        MessageStatus::Duplicate => "dropped as a duplicate",
        MessageStatus::Missed(_) => "missed permanently",
    }
}

impl Status {
    /// Returns the status of a message of `stream` for one of its readers.
    pub fn new(
        world: &World,
        stream: &StreamView<'_>,
        message: MessageRef<'_>,
        reader: StreamReader<'_>,
    ) -> Self {
        let status = world.statuses().status(message, reader);
        let mut redelivery = None;
        let (text, deliveries) = match reader {
            StreamReader::Copy { stream: copy, source } => {
                (AtCopy { world, message, copy, source }.describe(status), None)
            }
            StreamReader::Consumer(view) => {
                let log = world.consumer_log(stream.key(), view.name);
                let deliveries = log.and_then(|log| log.deliveries(message.id));
                let text = view.config().map(|config| {
                    let at = AtConsumer { world, stream, message, view, config, deliveries };
                    let why = at.describe_redelivery();
                    let text = at.describe(status, why.as_deref());
                    redelivery =
                        why.map(|why| Redelivered { why, rest: at.describe(status, None) });
                    text
                });
                (text.unwrap_or_default(), deliveries)
            }
        };
        let is_trouble = match status {
            MessageStatus::GivenUp | MessageStatus::Missed(_) => true,
            MessageStatus::Waiting(Some(Hold::Paused(_))) => true,
            MessageStatus::Waiting(Some(Hold::NoSubscriber)) => {
                matches!(reader, StreamReader::Consumer(view) if should_have_subscriber(world, view))
            }
            MessageStatus::AckPending { .. } => {
                deliveries.is_some_and(|it| it.again == Some(Redelivery::AckWait))
            }
            MessageStatus::Acknowledged(ack) => ack.is_foreign,
            _ => false,
        };
        let moment = deliveries.map(|it| it.event).or(message.removal.map(|it| it.event));
        Self {
            seq: message.id.seq,
            status,
            text,
            is_trouble,
            is_gone: message.removal.is_some(),
            moment,
            redelivery,
        }
    }

    /// Returns its text, for a place that does not name the message: "Message 3 was filtered out: …".
    pub fn text_with_sequence(&self) -> String {
        self.with_subject(&format!("Message {}", self.seq), &self.text)
    }

    /// Returns its text for a diagnosis, which begins with the cause. For a redelivered message, that is the
    /// reason for the redelivery.
    pub(crate) fn as_cause(&self) -> String {
        match (&self.redelivery, self.status) {
            (
                Some(Redelivered { why, rest }),
                MessageStatus::Acknowledged(_) | MessageStatus::AckPending { .. },
            ) => format!(
                "Message {} was redelivered {why} {}",
                self.seq,
                self.with_subject("The message", rest)
            ),
            _ => self.text_with_sequence(),
        }
    }

    /// Makes a whole sentence of the beginning of a text.
    fn with_subject(&self, subject: &str, text: &str) -> String {
        let (first, rest) = text.split_at_checked(1).unwrap_or_default();
        let verb = match self.status {
            MessageStatus::Waiting(_) | MessageStatus::BeforeStart | MessageStatus::Done => "is",
            _ => "was",
        };
        // The texts of these statuses already say that the message is gone.
        let mentions_removal = matches!(
            self.status,
            MessageStatus::Waiting(_) | MessageStatus::BeforeStart | MessageStatus::Missed(_)
        );
        let gone = if self.is_gone && !mentions_removal { ", which is gone now," } else { "" };
        format!("{subject}{gone} {verb} {}{rest}", first.to_lowercase())
    }
}
