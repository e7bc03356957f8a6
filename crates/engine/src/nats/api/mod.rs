//! The JetStream API as data: configurations, requests, responses, errors.
//!
//! Everything here is a plain value with its JSON; the layers above decide who answers what and when. Facts
//! follow nats-server 2.15.1: the order of keys, omitted fields, the texts.

mod api_audit;
mod config;
mod consumer_advisory;
mod consumer_config;
mod consumer_info;
mod consumer_policy;
mod consumer_request;
mod error;
mod info;
mod message_trace;
mod policy;
mod puback;
mod refusal;
pub mod request;
pub mod response;
mod source;
mod stream_advisory;
mod timestamp;
mod transfer_advisory;

use std::collections::BTreeMap;

pub(crate) use super::go_json::to_json;
pub use super::go_json::to_json_text;
pub(crate) use api_audit::{ApiAudit, AuditedClient};
pub use config::{ConsumerLimits, Placement, Republish, StreamConfig, limit};
pub use consumer_advisory::{AdvisorySource, ConsumerAdvisory};
pub use consumer_config::ConsumerConfig;
pub(crate) use consumer_info::ConsumerResetResponse;
pub use consumer_info::{
    ConsumerInfo, ConsumerListResponse, ConsumerNamesResponse, ConsumerPauseResponse,
    PriorityGroupState, SequenceInfo,
};
pub use consumer_policy::{AckPolicy, ConsumerAction, DeliverPolicy, PriorityPolicy, ReplayPolicy};
pub use consumer_request::ConsumerCreateRequest;
pub(crate) use consumer_request::{
    ConsumerListRequest, NextRequest, PauseRequest, PriorityRequest, ResetRequest, UnpinRequest,
};
pub use error::ApiError;
pub use info::{
    AccountInfo, AccountLimits, ApiStats, ClusterInfo, LostData, PeerInfo, SourceInfo,
    StreamAlternate, StreamInfo, StreamState,
};
pub(crate) use message_trace::{FeatureFlags, TraceEvent, TraceStep, TracedMessage, TracingServer};
pub use policy::{Compression, Discard, PersistMode, Retention, Storage};
pub(crate) use puback::FlowReply;
pub use puback::PubAck;
pub use refusal::{Limit, Refusal};
pub(crate) use request::{
    DirectGetRequest, PeerRequest, RestoreRequest, SnapshotRequest, StepdownRequest,
    StreamInfoRequest, StreamListRequest,
};
pub use request::{MsgDeleteRequest, MsgGetRequest, PurgeRequest, StreamCreateRequest};
pub use response::Response;
pub use source::{External, SourceConsumer, StreamSource, SubjectTransform};
pub(crate) use stream_advisory::StreamAdvisory;
pub use timestamp::{ClientTime, ServerTime};
pub(crate) use transfer_advisory::TransferAdvisory;

/// The server's version, sent to clients and stored in metadata.
pub const SERVER_VERSION: &str = "2.15.1";
/// The level of the JetStream API that the server supports.
pub const API_LEVEL: u32 = 5;

/// Adds the server's version and API level to the metadata of a configuration, as in responses.
pub(crate) fn add_version(metadata: &mut BTreeMap<String, String>) {
    metadata.insert("_nats.ver".to_owned(), SERVER_VERSION.to_owned());
    metadata.insert("_nats.level".to_owned(), API_LEVEL.to_string());
}

/// Removes what [`add_version`] adds.
pub(crate) fn remove_version(metadata: &mut BTreeMap<String, String>) {
    metadata.remove("_nats.ver");
    metadata.remove("_nats.level");
}
