//! Maps each cause to the lesson that explains it. Simple mistakes, such as a wrong name, have no lesson.

use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::world::results::{RemovalCause, Removed};
use windtunnel_engine::world::{Group, MessageStatus, Outage};

use super::Cause;
use super::absence::AbsenceCause;
use super::consumer::ConsumerReason;
use super::message::{Fate, Marker};
use super::outage::OutageCause;
use super::publish::PublishCause;
use super::sourcing::SourcingCause;
use super::subscription::SubscriptionCause;

impl Cause {
    /// Returns the name of the lesson or talk that explains this cause, such as `two-replicas` or
    /// `talks/quorum-lost`.
    pub fn lesson(&self) -> Option<&'static str> {
        Some(match self {
            Self::Consumer(cause) => return lesson_for_consumer(&cause.reason),
            Self::Message(cause) => return lesson_for_message(&cause.fate),
            Self::Outage(OutageCause::Fault { outage, .. }) => return lesson_for_outage(outage),
            Self::Publish(PublishCause::StreamAnsweredFirst { .. })
            | Self::Subscription(SubscriptionCause::CameLater { .. }) => "a-stream-answers",
            Self::Publish(PublishCause::NoInterest { .. }) => "limits-interest-work-queue",
            Self::Publish(PublishCause::WrongLastSubjectSequence { .. }) => "repair-a-counter",
            Self::Publish(PublishCause::Duplicate { .. })
            | Self::Absence(AbsenceCause::KnownId { .. }) => "repair-a-worker",
            Self::Absence(AbsenceCause::NoMarker { .. }) => "ttl-and-service-discovery",
            Self::Sourcing(
                SourcingCause::MirrorsItself { .. } | SourcingCause::WouldMirrorItself { .. },
            ) => "a-mirror-across-the-ocean",
            _ => return None,
        })
    }
}

const fn lesson_for_outage(outage: &Outage) -> Option<&'static str> {
    Some(match outage {
        Outage::NoQuorum { group: Group::Meta, .. } => "talks/leaf-links-or-gateways",
        Outage::NoQuorum { .. } => "two-replicas",
        Outage::Electing { .. } | Outage::LeaderPaused { .. } => "everything-is-a-stream",
        Outage::RegionDown { .. } => "putting-it-all-together",
        _ => return None,
    })
}

fn lesson_for_consumer(reason: &ConsumerReason) -> Option<&'static str> {
    let status = match reason {
        ConsumerReason::Expired { .. } => return Some("a-consumer-vanishes"),
        ConsumerReason::Held { hold } => MessageStatus::Waiting(Some(*hold)),
        ConsumerReason::WorkQueueOverlap { .. } | ConsumerReason::NotDueYet { .. } => {
            return Some("a-worker-dies");
        }
        ConsumerReason::Counted { tally, .. } | ConsumerReason::NothingLeft { tally, .. } => {
            tally.notable.as_ref()?.status
        }
        _ => return None,
    };
    Some(match status {
        MessageStatus::BeforeStart => "a-consumer-vanishes",
        MessageStatus::Waiting(Some(Hold::MaxAckPending(_))) => "delivery-stops",
        MessageStatus::AckPending { .. } => "a-worker-dies",
        MessageStatus::GivenUp => "a-poison-task",
        _ => return None,
    })
}

const fn lesson_for_message(fate: &Fate) -> Option<&'static str> {
    Some(match fate {
        Fate::Removed(Removed {
            cause:
                RemovalCause::Dequeued
                | RemovalCause::Unneeded
                | RemovalCause::Abandoned
                | RemovalCause::Excluded
                | RemovalCause::Unwanted,
            ..
        }) => "limits-interest-work-queue",
        Fate::Marked { marker: Marker::Expiry, .. } => "ttl-and-service-discovery",
        Fate::Marked { .. } | Fate::OfKey { .. } => "put-get-revision",
        Fate::SentAgain { .. } => "repair-a-worker",
        _ => return None,
    })
}
