//! The trace events by which servers report a message's way to a sender who asked for it (ADR-41).

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;

use super::ServerTime;
use crate::kernel::Time;
use crate::nats::Subject;
use crate::nats::go_json::is_default;

/// The server that sends a trace event.
#[derive(Debug, Clone, Serialize)]
pub struct TracingServer<'a> {
    /// Its name.
    pub name: &'a str,
    /// Its address.
    pub host: &'a str,
    /// Its id.
    pub id: &'a str,
    /// Its cluster, if it is in one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<&'a str>,
    /// Its JetStream domain.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<&'a str>,
    /// Its version.
    pub ver: &'a str,
    /// Its tags.
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    pub tags: &'a [String],
    /// Its feature flags.
    pub feature_flags: FeatureFlags,
    /// True if it has JetStream.
    pub jetstream: bool,
    /// The capabilities of its JetStream, as bits.
    pub flags: u32,
    /// The number of this trace event, counted per server from 1.
    pub seq: u64,
    /// The time of the report.
    pub time: ServerTime,
}

/// The feature flags of nats-server 2.15.1, as they are without configuration.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct FeatureFlags {
    js_ack_fc_v2: bool,
    js_api_reply_v2: bool,
    js_raft_delete_range: bool,
    js_snapshot_sources: bool,
}

impl Default for FeatureFlags {
    fn default() -> Self {
        Self {
            js_ack_fc_v2: false,
            js_api_reply_v2: false,
            js_raft_delete_range: true,
            js_snapshot_sources: false,
        }
    }
}

/// A message as a server received it.
#[derive(Debug, Clone, Default, Serialize)]
pub struct TracedMessage {
    /// Its headers, each with all its values.
    pub header: BTreeMap<String, Vec<String>>,
    /// The size of headers and payload in bytes.
    #[serde(skip_serializing_if = "is_default")]
    pub msgsize: usize,
}

/// The report of one server about a message.
#[derive(Debug, Serialize)]
pub struct TraceEvent<'a> {
    /// The server.
    pub server: TracingServer<'a>,
    /// The message.
    pub request: &'a TracedMessage,
    /// The number of servers to which the message was passed on.
    #[serde(skip_serializing_if = "is_default")]
    pub hops: u32,
    /// Its way through the server.
    pub events: &'a [TraceStep],
}

/// A step of a message's way through a server. Each type has only some of the fields.
#[derive(Debug, Clone, Default, Serialize)]
pub struct TraceStep {
    /// The type: one of the constants below.
    pub r#type: &'static str,
    /// The time.
    pub ts: ServerTime,
    /// The kind of connection: a client (0), a server of the cluster (1) or of another one (4).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<u32>,
    /// The connection's number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cid: Option<u64>,
    /// The name of its other end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Arc<str>>,
    /// The account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acc: Option<&'static str>,
    /// The subject with which the message arrived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subj: Option<Subject>,
    /// The name of the hop to another server.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hop: Option<Arc<str>>,
    /// The subject of the subscription that gets the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sub: Option<Subject>,
    /// That subscription's queue group.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<Subject>,
    /// The subject before a service import.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Subject>,
    /// The subject after a service import or a mapping.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Subject>,
    /// The stream that received the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stream: Option<Arc<str>>,
    /// The subject under which it is stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<Subject>,
    /// True if no consumer of the stream wants it.
    #[serde(skip_serializing_if = "is_default")]
    pub nointerest: bool,
    /// The reason why it goes no further.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

impl TraceStep {
    /// Creates a step without details.
    pub fn new(r#type: &'static str, at: Time) -> Self {
        Self { r#type, ts: at.into(), ..Self::default() }
    }

    /// It arrived.
    pub const INGRESS: &'static str = "in";
    /// It was sent on.
    pub const EGRESS: &'static str = "eg";
    /// A stream received it.
    pub const STREAM: &'static str = "js";
    /// Its subject was mapped to another one.
    pub const MAPPING: &'static str = "sm";
    /// It is a request to a service of another account.
    pub const SERVICE: &'static str = "si";
}
