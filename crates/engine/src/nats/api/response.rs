//! Responses of the JetStream API: an envelope with a type, perhaps an error, and a body.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{ApiError, ServerTime, StreamConfig, StreamInfo, StreamState, to_json};
use crate::nats::go_json::is_default;

/// The maximum number of names in a response.
pub(crate) const NAMES_LIMIT: u64 = 1024;
/// The maximum number of infos in a response.
pub(crate) const LIST_LIMIT: u64 = 256;
/// The maximum number of subjects in a stream's info.
pub(crate) const SUBJECTS_LIMIT: u64 = 100_000;

/// The prefix of the types of all responses.
pub(crate) const TYPE_PREFIX: &str = "io.nats.jetstream.api.v1.";

/// A response: its type, an error if there is one, and its other fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Response<T> {
    /// The type, such as `io.nats.jetstream.api.v1.stream_info_response`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The error, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<ApiError>,
    /// The other fields. Some are there even beside an error.
    #[serde(flatten)]
    pub body: T,
}

impl<T> Response<T> {
    /// Creates the response to a request of this kind, such as `stream_info`.
    pub fn new(kind: &str, body: T) -> Self {
        Self { kind: response_type(kind), error: None, body }
    }
}

impl<T: Default> Response<T> {
    /// Creates an error response to a request of this kind.
    pub fn error(kind: &str, error: ApiError) -> Self {
        Self { kind: response_type(kind), error: Some(error), body: T::default() }
    }
}

impl<T: Serialize> Response<T> {
    /// Returns the bytes that the server sends.
    pub fn to_json(&self) -> Bytes {
        to_json(self)
    }
}

fn response_type(kind: &str) -> String {
    format!("{TYPE_PREFIX}{kind}_response")
}

/// A body without fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct EmptyResponse {}

/// The response to a request that was executed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SuccessResponse {
    /// True if the request succeeded.
    #[serde(skip_serializing_if = "is_default")]
    pub success: bool,
}

impl SuccessResponse {
    /// The response of success.
    pub(crate) const DONE: Self = Self { success: true };
}

/// The response to a purge.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StreamPurgeResponse {
    /// True if it was executed.
    #[serde(skip_serializing_if = "is_default")]
    pub success: bool,
    /// The number of messages removed.
    pub purged: u64,
}

/// The response to a request to create a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub(crate) struct StreamCreateResponse {
    /// The stream.
    #[serde(flatten)]
    pub(crate) info: Option<StreamInfo>,
    /// True if the stream is new.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) did_create: bool,
}

/// The response to a request for a stream's info. `total`, `offset` and `limit` are for paging through the
/// stream's subjects, if these were requested.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub(crate) struct StreamInfoResponse {
    /// The total number.
    pub(crate) total: u64,
    /// The number of subjects before the first one in this response.
    pub(crate) offset: u64,
    /// The maximum number in one response.
    pub(crate) limit: u64,
    /// The stream.
    #[serde(flatten)]
    pub(crate) info: Option<StreamInfo>,
}

/// The response to a request for the names of streams.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StreamNamesResponse {
    /// The total number.
    pub total: u64,
    /// The number of streams before the first one in this response.
    pub offset: u64,
    /// The maximum number in one response.
    pub limit: u64,
    /// The names in this response; null if there are none.
    pub streams: Option<Vec<String>>,
}

/// The response to a request for a list of streams.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StreamListResponse {
    /// The total number.
    pub total: u64,
    /// The number of streams before the first one in this response.
    pub offset: u64,
    /// The maximum number in one response.
    pub limit: u64,
    /// The streams in this response.
    pub streams: Option<Vec<StreamInfo>>,
    /// The names of the streams whose leaders did not answer in time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<String>,
    /// The names of the streams that cannot run, with the reasons.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub offline: BTreeMap<String, String>,
}

/// The response to a request for a snapshot. The chunks of the snapshot follow it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SnapshotResponse {
    /// The stream's configuration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) config: Option<Arc<StreamConfig>>,
    /// The stream's state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) state: Option<StreamState>,
}

/// The response to a request to restore a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct RestoreResponse {
    /// The subject to which its chunks must be sent.
    pub(crate) deliver_subject: String,
}

/// The response to a request for a message.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct MsgGetResponse {
    /// The message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<RawMessage>,
}

/// A stored message as JSON, headers and payload in base64.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RawMessage {
    /// The subject under which it is stored, after any transform.
    pub subject: String,
    /// The position in the stream, from 1.
    pub seq: u64,
    /// Its headers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hdrs: Option<String>,
    /// Its payload.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data: Option<String>,
    /// The time when it was stored.
    pub time: ServerTime,
}

/// Encodes bytes as the API does: in base64, left out if there are none.
pub fn encode_base64(bytes: &[u8]) -> Option<String> {
    (!bytes.is_empty()).then(|| STANDARD.encode(bytes))
}

/// Decodes the bytes that [`encode_base64`] returned.
pub fn decode_base64(text: &str) -> Option<Vec<u8>> {
    STANDARD.decode(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_come_right_after_the_type() {
        let text = |bytes: Bytes| String::from_utf8(bytes.to_vec()).unwrap();
        let missing = || ApiError::STREAM_NOT_FOUND;
        let error = r#""error":{"code":404,"err_code":10059,"description":"stream not found"}"#;
        assert_eq!(
            text(Response::<StreamInfoResponse>::error("stream_info", missing()).to_json()),
            format!(
                r#"{{"type":"io.nats.jetstream.api.v1.stream_info_response",{error},"total":0,"offset":0,"limit":0}}"#
            )
        );
        assert_eq!(
            text(Response::<StreamPurgeResponse>::error("stream_purge", missing()).to_json()),
            format!(
                r#"{{"type":"io.nats.jetstream.api.v1.stream_purge_response",{error},"purged":0}}"#
            )
        );
        assert_eq!(
            text(Response::<StreamCreateResponse>::error("stream_create", missing()).to_json()),
            format!(r#"{{"type":"io.nats.jetstream.api.v1.stream_create_response",{error}}}"#)
        );
    }

    #[test]
    fn a_new_stream_is_written_as_the_server_does() {
        let config = StreamConfig::new("S", ["a.>"]);
        let info = StreamInfo { config: config.into(), ..StreamInfo::default() };
        let body = StreamCreateResponse { info: Some(info), did_create: true };
        let bytes = Response::new("stream_create", body.clone()).to_json();
        assert_eq!(
            String::from_utf8(bytes.to_vec()).unwrap(),
            concat!(
                r#"{"type":"io.nats.jetstream.api.v1.stream_create_response","config":{"name":"S","#,
                r#""subjects":["a.\u003e"],"retention":"limits","max_consumers":0,"max_msgs":0,"#,
                r#""max_bytes":0,"max_age":0,"max_msgs_per_subject":0,"discard":"old","#,
                r#""storage":"file","num_replicas":0,"compression":"none","allow_direct":false,"#,
                r#""mirror_direct":false,"sealed":false,"deny_delete":false,"deny_purge":false,"#,
                r#""allow_rollup_hdrs":false,"consumer_limits":{},"allow_msg_ttl":false},"#,
                r#""created":"0001-01-01T00:00:00Z","state":{"messages":0,"bytes":0,"first_seq":0,"#,
                r#""first_ts":"0001-01-01T00:00:00Z","last_seq":0,"#,
                r#""last_ts":"0001-01-01T00:00:00Z","consumer_count":0},"#,
                r#""ts":"0001-01-01T00:00:00Z","did_create":true}"#
            )
        );
        assert_eq!(serde_json::from_slice(&bytes).ok(), body.info);
    }
}
