//! All causes, in groups. Each group has a file that finds its causes and has their words.

use super::absence::Absence;
use super::arrival::Arrival;
use super::consumer::Consumer;
use super::explanation::{Explanation, Found};
use super::message::Message;
use super::outage::Outage;
use super::publish::Publish;
use super::sourcing::Sourcing;
use super::stream::Stream;
use super::subscription::Subscription;

/// The answer to a "why not?".
pub type Diagnosis = Found<Cause>;

/// The reason why something has failed or does not happen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cause {
    /// A server or a link does not work.
    Outage(Outage),
    /// It lies in the subject of a publish, or in the stream that takes it.
    Publish(Publish),
    /// A stream is missing, or conflicts with a request.
    Stream(Stream),
    /// A consumer is missing, or delivers nothing.
    Consumer(Consumer),
    /// A message is missing, or there twice.
    Message(Message),
    /// A mirror or source copies nothing.
    Sourcing(Sourcing),
    /// A reader of a stream has not got one message.
    Arrival(Arrival),
    /// A stream has nothing new.
    Absence(Absence),
    /// A plain subscription gets nothing.
    Subscription(Subscription),
    /// A request has got no answer, and the world does not show why.
    Unknown {
        /// Its subject.
        subject: String,
    },
}

impl Cause {
    /// Returns it in words, with its remedies.
    pub fn explain(&self) -> Explanation {
        match self {
            Self::Outage(cause) => cause.explain(),
            Self::Publish(cause) => cause.explain(),
            Self::Stream(cause) => cause.explain(),
            Self::Consumer(cause) => cause.explain(),
            Self::Message(cause) => cause.explain(),
            Self::Sourcing(cause) => cause.explain(),
            Self::Arrival(cause) => cause.explain(),
            Self::Absence(cause) => cause.explain(),
            Self::Subscription(cause) => cause.explain(),
            Self::Unknown { subject } => Explanation::new(format!(
                "No answer has come to the request on `{subject}`. The simulator does not \
                 know why."
            )),
        }
    }

    /// Returns whether all works as it should, and there is only nothing to deliver or to copy.
    pub const fn is_idle(&self) -> bool {
        match self {
            Self::Consumer(cause) => cause.is_idle(),
            Self::Sourcing(Sourcing::OriginEmpty { .. })
            | Self::Subscription(Subscription::NothingPublished { .. }) => true,
            _ => false,
        }
    }
}
