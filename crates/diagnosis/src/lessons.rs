//! The lesson that explains each cause. A mere slip, such as a wrong name, has none.

use windtunnel_engine::server::Removal;

use super::absence::Absence;
use super::arrival::Arrival;
use super::cause::Cause;
use super::consumer::State;
use super::message::{Fate, Marker};
use super::outage::Outage;
use super::publish::Publish;
use super::sourcing::Sourcing;
use super::subscription::Subscription;

impl Cause {
    /// Returns the name of the lesson that explains it: its file in `lessons/`, without `.md`.
    pub const fn lesson(&self) -> Option<&'static str> {
        Some(match self {
            Self::Consumer(cause) => return of_consumer(&cause.state),
            Self::Message(cause) => return of_message(&cause.fate),
            Self::Outage(Outage::NoQuorum { .. }) => "two-replicas",
            Self::Outage(
                Outage::Electing { .. }
                | Outage::WasLeaderless { .. }
                | Outage::LeaderPaused { .. },
            ) => "everything-is-a-stream",
            Self::Outage(Outage::RegionDown { .. }) => "a-region-goes-dark",
            Self::Outage(Outage::NoMetaLeader { .. }) => "leaf-links-or-gateways",
            Self::Publish(Publish::StreamAnsweredFirst { .. })
            | Self::Subscription(Subscription::CameLater { .. }) => "a-stream-answers",
            Self::Publish(Publish::NoInterest { .. }) => "limits-interest-work-queue",
            Self::Publish(Publish::Outdated { .. }) => "update-and-who-loses",
            Self::Publish(Publish::Duplicate { .. }) | Self::Absence(Absence::KnownId { .. }) => {
                "repair-a-worker"
            }
            Self::Absence(Absence::NoMarker { .. }) => "ttl-and-service-discovery",
            Self::Sourcing(Sourcing::MirrorsItself { .. } | Sourcing::WouldMirrorItself { .. }) => {
                "a-mirror-across-the-ocean"
            }
            Self::Sourcing(Sourcing::FilterMatchesNone { .. })
            | Self::Arrival(Arrival::Filtered { .. }) => "filters",
            _ => return None,
        })
    }
}

const fn of_consumer(state: &State) -> Option<&'static str> {
    Some(match state {
        State::Expired { .. } | State::StartsAfter { .. } => "a-consumer-vanishes",
        State::MaxAckPending { .. } => "delivery-stops",
        State::AckTooLate { .. } => "acknowledged-too-late",
        State::NeverAcked { .. } | State::AwaitsAcks { .. } => "a-worker-dies",
        State::GaveUp { .. } => "a-poison-task",
        State::HasTheWork { .. } => "work-queue",
        _ => return None,
    })
}

const fn of_message(fate: &Fate) -> Option<&'static str> {
    Some(match fate {
        Fate::Removed { reason: Removal::Consumed, .. } => "limits-interest-work-queue",
        Fate::Marked { marker: Marker::Expiry, .. } => "ttl-and-service-discovery",
        Fate::Marked { .. } => "delete-is-not-purge",
        Fate::OfKey { .. } => "put-get-revision",
        Fate::TwoConsumers { group: None, .. } => "a-consumer-vanishes",
        Fate::SentAgain { .. } => "repair-a-worker",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    #[test]
    fn every_lesson_that_is_named_exists() {
        let (table, _) = include_str!("lessons.rs").split_once("#[cfg(test)]").unwrap();
        for name in table.split('"').skip(1).step_by(2) {
            let file = Path::new(env!("CARGO_WORKSPACE_DIR")).join(format!("lessons/{name}.md"));
            assert!(file.exists(), "{name}");
        }
    }
}
