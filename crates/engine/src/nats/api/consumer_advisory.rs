//! The advisories and metrics that a consumer publishes on `$JS.EVENT.>`.

use std::sync::Arc;

use bytes::Bytes;
use serde::{Serialize, Serializer};

use super::{ClientTime, to_json};
use crate::kernel::Time;

/// An advisory or metric, without the fields that all have in common.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum ConsumerAdvisory {
    /// The consumer was created.
    Created,
    /// The consumer was deleted.
    Deleted,
    /// A message reached its maximum number of deliveries.
    MaxDeliver {
        /// Its sequence in the stream.
        #[serde(rename = "stream_seq")]
        sseq: u64,
        /// The number of its deliveries.
        deliveries: u64,
    },
    /// A message was negatively acknowledged.
    Nak {
        /// The number of the delivery.
        #[serde(rename = "consumer_seq")]
        dseq: u64,
        /// The message's sequence in the stream.
        #[serde(rename = "stream_seq")]
        sseq: u64,
        /// The number of its deliveries.
        deliveries: u64,
    },
    /// A message was terminated: it will not be delivered any more.
    Terminated {
        /// The number of the delivery.
        #[serde(rename = "consumer_seq")]
        dseq: u64,
        /// The message's sequence in the stream.
        #[serde(rename = "stream_seq")]
        sseq: u64,
        /// The number of its deliveries.
        deliveries: u64,
        /// The reason; empty if none was given.
        #[serde(skip_serializing_if = "str::is_empty")]
        reason: Arc<str>,
    },
    /// The consumer was paused or resumed.
    Pause {
        /// True if it was paused.
        paused: bool,
        /// The time until which it is paused, if it ever was.
        #[serde(rename = "pause_until", serialize_with = "zero_if_none")]
        until: Option<ClientTime>,
    },
    /// A client was pinned: it gets all messages from now on.
    Pinned {
        /// Its priority group.
        group: Arc<str>,
        /// The id of its pin.
        #[serde(rename = "pinned_id")]
        id: Arc<str>,
    },
    /// A client was unpinned.
    Unpinned {
        /// Its priority group.
        group: Arc<str>,
        /// `timeout` or `admin`.
        reason: &'static str,
    },
    /// Another server became the consumer's leader.
    LeaderElected {
        /// The new leader.
        leader: Arc<str>,
        /// All servers with a replica, as the stream's info lists them.
        replicas: Vec<super::PeerInfo>,
    },
    /// The consumer lost its quorum: too few servers are left to elect a leader.
    QuorumLost {
        /// All servers with a replica.
        replicas: Vec<super::PeerInfo>,
    },
    /// A message was acknowledged; published only for a sample of them.
    Acked {
        /// The number of the delivery.
        #[serde(rename = "consumer_seq")]
        dseq: u64,
        /// The message's sequence in the stream.
        #[serde(rename = "stream_seq")]
        sseq: u64,
        /// The nanoseconds since its delivery.
        #[serde(rename = "ack_time")]
        delay: i64,
        /// The number of its deliveries.
        deliveries: u64,
    },
}

/// The JSON of all advisories; absent fields are left out.
#[derive(Serialize)]
struct Event<'a> {
    r#type: String,
    id: &'a str,
    timestamp: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    account: Option<&'a str>,
    stream: &'a str,
    consumer: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    action: Option<&'a str>,
    #[serde(flatten)]
    details: &'a ConsumerAdvisory,
    #[serde(skip_serializing_if = "Option::is_none")]
    domain: Option<&'a str>,
}

/// The consumer that publishes an advisory.
#[derive(Debug, Clone, Copy)]
pub struct AdvisorySource<'a> {
    /// The name of the stream that the consumer reads.
    pub stream: &'a str,
    /// The consumer.
    pub consumer: &'a str,
    /// The account.
    pub account: &'a str,
    /// The domain of the server, if it has one.
    pub domain: Option<&'a str>,
}

impl ConsumerAdvisory {
    /// Returns the subject on which it is published.
    pub fn subject(&self, stream: &str, consumer: &str) -> String {
        let (kind, name) = match self {
            Self::Acked { .. } => ("METRIC", "ACK"),
            Self::Created => ("ADVISORY", "CREATED"),
            Self::Deleted => ("ADVISORY", "DELETED"),
            Self::MaxDeliver { .. } => ("ADVISORY", "MAX_DELIVERIES"),
            Self::Nak { .. } => ("ADVISORY", "MSG_NAKED"),
            Self::Terminated { .. } => ("ADVISORY", "MSG_TERMINATED"),
            Self::Pause { .. } => ("ADVISORY", "PAUSE"),
            Self::Pinned { .. } => ("ADVISORY", "PINNED"),
            Self::Unpinned { .. } => ("ADVISORY", "UNPINNED"),
            Self::LeaderElected { .. } => ("ADVISORY", "LEADER_ELECTED"),
            Self::QuorumLost { .. } => ("ADVISORY", "QUORUM_LOST"),
        };
        format!("$JS.EVENT.{kind}.CONSUMER.{name}.{stream}.{consumer}")
    }

    /// Returns the `type` of its JSON, without the prefix `io.nats.jetstream.`.
    fn kind(&self) -> &'static str {
        match self {
            Self::Acked { .. } => "metric.v1.consumer_ack",
            Self::Created | Self::Deleted => "advisory.v1.consumer_action",
            Self::MaxDeliver { .. } => "advisory.v1.max_deliver",
            Self::Nak { .. } => "advisory.v1.nak",
            Self::Terminated { .. } => "advisory.v1.terminated",
            Self::Pause { .. } => "advisory.v1.consumer_pause",
            Self::Pinned { .. } => "advisory.v1.consumer_group_pinned",
            Self::Unpinned { .. } => "advisory.v1.consumer_group_unpinned",
            Self::LeaderElected { .. } => "advisory.v1.consumer_leader_elected",
            Self::QuorumLost { .. } => "advisory.v1.consumer_quorum_lost",
        }
    }

    /// Returns its JSON, with `id` as its unique id.
    pub fn to_json(&self, id: &str, now: Time, source: AdvisorySource<'_>) -> Bytes {
        let is_about_pin = matches!(self, Self::Pinned { .. } | Self::Unpinned { .. });
        to_json(&Event {
            r#type: format!("io.nats.jetstream.{}", self.kind()),
            id,
            timestamp: crate::nats::time::rfc3339(now),
            account: is_about_pin.then_some(source.account),
            stream: source.stream,
            consumer: source.consumer,
            action: match self {
                Self::Created => Some("create"),
                Self::Deleted => Some("delete"),
                _ => None,
            },
            details: self,
            domain: source.domain,
        })
    }
}

fn zero_if_none<S: Serializer>(time: &Option<ClientTime>, out: S) -> Result<S::Ok, S::Error> {
    time.clone().unwrap_or_else(ClientTime::zero).serialize(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_advisory_is_written_as_the_server_does() {
        let source = AdvisorySource { stream: "S", consumer: "C", account: "$G", domain: None };
        let reason = "".into();
        let term = ConsumerAdvisory::Terminated { dseq: 2, sseq: 3, deliveries: 1, reason };
        assert_eq!(
            term.to_json("x", Time::ZERO, source),
            concat!(
                r#"{"type":"io.nats.jetstream.advisory.v1.terminated","id":"x","#,
                r#""timestamp":"2026-01-05T09:00:00Z","stream":"S","consumer":"C","#,
                r#""consumer_seq":2,"stream_seq":3,"deliveries":1}"#
            )
        );
        assert_eq!(term.subject("S", "C"), "$JS.EVENT.ADVISORY.CONSUMER.MSG_TERMINATED.S.C");
        let source = AdvisorySource { domain: Some("hub"), ..source };
        let pinned = ConsumerAdvisory::Pinned { group: "g".into(), id: "p".into() };
        assert_eq!(
            pinned.to_json("x", Time::ZERO, source),
            concat!(
                r#"{"type":"io.nats.jetstream.advisory.v1.consumer_group_pinned","id":"x","#,
                r#""timestamp":"2026-01-05T09:00:00Z","account":"$G","stream":"S","#,
                r#""consumer":"C","group":"g","pinned_id":"p","domain":"hub"}"#
            )
        );
    }
}
