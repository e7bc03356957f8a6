//! The state of a consumer as the server reports it, and the responses to requests about consumers.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{ClientTime, ClusterInfo, ConsumerConfig, ServerTime};
use crate::nats::go_json::is_default;

/// A position in a consumer's deliveries and in its stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SequenceInfo {
    /// The number of the delivery.
    pub consumer_seq: u64,
    /// The message's sequence in the stream.
    pub stream_seq: u64,
    /// The time when it last moved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_active: Option<ServerTime>,
}

/// A consumer's configuration and state.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ConsumerInfo {
    /// The name of the stream that the consumer reads.
    pub stream_name: String,
    /// Its name, which is unique within its stream.
    pub name: String,
    /// The time when it was created.
    pub created: ServerTime,
    /// Its configuration, with the server's defaults filled in.
    pub config: Arc<ConsumerConfig>,
    /// The last message it delivered.
    pub delivered: SequenceInfo,
    /// The position up to which everything is acknowledged.
    pub ack_floor: SequenceInfo,
    /// The number of messages that wait for acknowledgement.
    pub num_ack_pending: u64,
    /// The number of messages not acknowledged that were delivered more than once.
    pub num_redelivered: u64,
    /// The number of waiting pull requests.
    pub num_waiting: u64,
    /// The number of messages that were never delivered yet.
    pub num_pending: u64,
    /// The servers it is on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterInfo>,
    /// True if somebody subscribes to a push consumer's deliver subject.
    #[serde(skip_serializing_if = "is_default")]
    pub push_bound: bool,
    /// True if it is paused.
    #[serde(skip_serializing_if = "is_default")]
    pub paused: bool,
    /// The nanoseconds until it is resumed.
    #[serde(skip_serializing_if = "is_default")]
    pub pause_remaining: i64,
    /// The time of this report.
    pub ts: ServerTime,
    /// The state of each priority group in its configuration.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub priority_groups: Vec<PriorityGroupState>,
}

/// The client that is pinned in a priority group.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct PriorityGroupState {
    /// One of the consumer's `priority_groups`.
    pub group: String,
    /// The id of the pin, if a client has it.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub pinned_client_id: String,
    /// The time at which the client was pinned.
    pub pinned_ts: ServerTime,
}

/// The response to a request to reset a consumer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub(crate) struct ConsumerResetResponse {
    /// The consumer.
    #[serde(flatten)]
    pub(crate) info: Option<ConsumerInfo>,
    /// The sequence with which it begins again.
    pub(crate) reset_seq: u64,
}

/// The response to a request to pause or resume a consumer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsumerPauseResponse {
    /// True if it is paused.
    pub paused: bool,
    /// The time until which it is paused, in UTC.
    pub pause_until: ClientTime,
    /// The nanoseconds until it is resumed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub pause_remaining: i64,
}

impl Default for ConsumerPauseResponse {
    fn default() -> Self {
        Self { paused: false, pause_until: ClientTime::zero(), pause_remaining: 0 }
    }
}

/// The response to a request for the names of consumers.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ConsumerNamesResponse {
    /// The total number.
    pub total: u64,
    /// The number of consumers before the first one in this response.
    pub offset: u64,
    /// The maximum number in one response.
    pub limit: u64,
    /// The names in this response.
    pub consumers: Vec<String>,
}

/// The response to a request for a list of consumers.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ConsumerListResponse {
    /// The total number.
    pub total: u64,
    /// The number of consumers before the first one in this response.
    pub offset: u64,
    /// The maximum number in one response.
    pub limit: u64,
    /// The consumers in this response.
    pub consumers: Vec<ConsumerInfo>,
    /// The names of the consumers whose leaders did not answer in time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<String>,
    /// The names of the consumers that cannot run, with the reasons.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub offline: BTreeMap<String, String>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nats::api::{AckPolicy, ApiError, Response, to_json_text};

    #[test]
    fn a_consumer_is_written_as_the_server_does() {
        let config = ConsumerConfig {
            durable_name: "c1".into(),
            name: "c1".into(),
            ack_policy: AckPolicy::Explicit,
            ack_wait: 30_000_000_000,
            max_deliver: -1,
            max_waiting: 512,
            max_ack_pending: 1000,
            ..ConsumerConfig::default()
        };
        let info = ConsumerInfo {
            stream_name: "S".into(),
            name: "c1".into(),
            config: config.into(),
            ..ConsumerInfo::default()
        };
        let body = ConsumerResetResponse { info: Some(info), reset_seq: 1 };
        assert_eq!(
            to_json_text(&Response::new("consumer_reset", body)),
            concat!(
                r#"{"type":"io.nats.jetstream.api.v1.consumer_reset_response","stream_name":"S","#,
                r#""name":"c1","created":"0001-01-01T00:00:00Z","config":{"durable_name":"c1","#,
                r#""name":"c1","deliver_policy":"all","ack_policy":"explicit","#,
                r#""ack_wait":30000000000,"max_deliver":-1,"replay_policy":"instant","#,
                r#""max_waiting":512,"max_ack_pending":1000,"num_replicas":0},"#,
                r#""delivered":{"consumer_seq":0,"stream_seq":0},"#,
                r#""ack_floor":{"consumer_seq":0,"stream_seq":0},"num_ack_pending":0,"#,
                r#""num_redelivered":0,"num_waiting":0,"num_pending":0,"#,
                r#""ts":"0001-01-01T00:00:00Z","reset_seq":1}"#
            )
        );
    }

    #[test]
    fn error_responses_include_zero_valued_fields() {
        let error = || ApiError::CONSUMER_NOT_FOUND;
        let after_error =
            |text: String| text.split_once("\"consumer not found\"}").unwrap().1.to_owned();
        let paused = Response::<ConsumerPauseResponse>::error("consumer_pause", error());
        assert_eq!(
            after_error(to_json_text(&paused)),
            r#","paused":false,"pause_until":"0001-01-01T00:00:00Z"}"#
        );
        let names = Response::<ConsumerNamesResponse>::error("consumer_names", error());
        assert_eq!(
            after_error(to_json_text(&names)),
            r#","total":0,"offset":0,"limit":0,"consumers":[]}"#
        );
        let reset = Response::<ConsumerResetResponse>::error("consumer_reset", error());
        assert_eq!(after_error(to_json_text(&reset)), r#","reset_seq":0}"#);
        let info = Response::<Option<ConsumerInfo>>::error("consumer_info", error());
        assert_eq!(after_error(to_json_text(&info)), "}");
    }
}
