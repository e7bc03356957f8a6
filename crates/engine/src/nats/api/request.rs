//! Requests of the JetStream API about streams, and how their bodies are read.
//!
//! Reading only checks that a request is well formed. The code that carries it out checks whether it makes
//! sense.

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

use super::{ApiError, ClientTime, Placement, StreamConfig};
use crate::nats::go_json::{self, is_default};
use crate::nats::limits::check_subject;

impl From<go_json::Error> for ApiError {
    fn from(error: go_json::Error) -> Self {
        Self::invalid_json(error)
    }
}

/// A request to create or update a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.StreamConfigRequest")]
pub struct StreamCreateRequest {
    /// The wanted configuration.
    #[serde(rename = "$embedded")]
    pub(crate) config: StreamConfig,
    /// True if the server is to refuse settings that it would otherwise change by itself.
    pub(crate) pedantic: bool,
}

/// A request to list streams or their names.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiStreamNamesRequest")]
pub(crate) struct StreamListRequest {
    /// The number of streams to skip.
    #[serde(deserialize_with = "go_json::int")]
    pub(crate) offset: i64,
    /// A subject that the streams' subjects must overlap with.
    pub(crate) subject: String,
}

/// A request for a stream's info.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiStreamInfoRequest")]
pub(crate) struct StreamInfoRequest {
    /// The number of subjects to skip.
    #[serde(deserialize_with = "go_json::int")]
    pub(crate) offset: i64,
    /// True if the missing sequences are to be listed.
    pub(crate) deleted_details: bool,
    /// The subjects for which to count messages; empty for none.
    pub(crate) subjects_filter: String,
}

/// A request to purge a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiStreamPurgeRequest")]
pub struct PurgeRequest {
    /// The sequence below which messages are removed; 0 for all.
    pub seq: u64,
    /// The subjects of the messages that are removed; empty for all.
    pub filter: String,
    /// The number of newest messages to keep, if not 0.
    pub keep: u64,
}

/// A request to read one message from a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiMsgGetRequest")]
pub struct MsgGetRequest {
    /// The sequence of the message, or the first one to search.
    pub seq: u64,
    /// The subject whose last message is read.
    pub last_by_subj: String,
    /// The subject whose next message is read.
    pub next_by_subj: String,
    /// The time at which the search starts.
    pub start_time: Option<ClientTime>,
    /// The maximum number of messages; only for direct gets.
    #[serde(deserialize_with = "go_json::int")]
    pub batch: i64,
    /// The maximum number of bytes; only for direct gets.
    #[serde(deserialize_with = "go_json::int")]
    pub max_bytes: i64,
    /// The subjects whose last messages are read; only for direct gets.
    pub multi_last: Vec<String>,
    /// The last sequence that `multi_last` considers; only for direct gets.
    pub up_to_seq: u64,
    /// The time up to which `multi_last` considers messages; only for direct gets.
    pub up_to_time: Option<ClientTime>,
    /// True if headers are left out.
    pub no_hdr: bool,
}

/// The request of a direct get, which has the same fields as [`MsgGetRequest`].
pub(crate) type DirectGetRequest = MsgGetRequest;

/// A request to delete one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiMsgDeleteRequest")]
pub struct MsgDeleteRequest {
    /// The position in the stream, from 1.
    pub seq: u64,
    /// True if its bytes may stay on disk.
    pub no_erase: bool,
}

/// A request to the leader to step down.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiLeaderStepdownRequest")]
pub(crate) struct StepdownRequest {
    /// The preferred new leader.
    pub(crate) placement: Option<Placement>,
}

/// A request to remove a peer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiStreamRemovePeerRequest")]
pub(crate) struct PeerRequest {
    /// The name or id of its server.
    pub(crate) peer: String,
}

/// A request for a snapshot of a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default, rename = "server.JSApiStreamSnapshotRequest")]
pub(crate) struct SnapshotRequest {
    /// The subject to which its chunks are sent.
    pub(crate) deliver_subject: String,
    /// True if consumers are left out.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) no_consumers: bool,
    /// The size of a chunk in bytes; 0 for the default.
    #[serde(deserialize_with = "go_json::int", skip_serializing_if = "is_default")]
    pub(crate) chunk_size: i64,
    /// The maximum number of bytes sent but not acknowledged; 0 for the default.
    #[serde(deserialize_with = "go_json::int", skip_serializing_if = "is_default")]
    pub(crate) window_size: i64,
}

impl SnapshotRequest {
    /// Returns the size of a chunk in bytes: 128 KiB by default, 1 KiB to 1 MiB.
    pub(crate) fn chunk(&self) -> usize {
        let size = if self.chunk_size == 0 { 128 << 10 } else { self.chunk_size };
        usize::try_from(size.clamp(1 << 10, 1 << 20)).unwrap_or(1 << 10)
    }

    /// Returns the maximum number of chunks sent but not acknowledged: by default as many as fit into 8
    /// MiB; at least one.
    pub(crate) fn window(&self) -> u64 {
        let size = if self.window_size == 0 { 8 << 20 } else { self.window_size };
        let size = u64::try_from(size.clamp(1 << 10, 32 << 20)).unwrap_or(1 << 10);
        (size / self.chunk() as u64).max(1)
    }
}

/// A request to restore a stream from a snapshot.
#[derive(Debug, Clone, PartialEq, Default, Deserialize)]
#[serde(default, rename = "server.JSApiStreamRestoreRequest")]
pub(crate) struct RestoreRequest {
    /// The wanted configuration.
    pub(crate) config: StreamConfig,
    /// The stream's state, which the snapshot has as well.
    pub(crate) state: IgnoredAny,
}

/// Defines how the bodies of requests are read: `required`, `optional` or `strict`. The fields in
/// parentheses are subjects, whose size is checked.
macro_rules! decoded {
    ($($request:ident: $decode_body:ident $(($($subject:ident),+))?),+ $(,)?) => {
        $(
            impl $request {
                /// Reads a body.
                #[allow(unreachable_pub, reason = "other crates decode only some of the requests")]
                pub fn decode(body: &[u8]) -> Result<Self, ApiError> {
                    let request: Self = $decode_body(body)?;
                    $($(check_subject(stringify!($subject), &request.$subject)?;)+)?
                    Ok(request)
                }
            }
        )+
    };
}
pub(super) use decoded;

decoded! {
    StreamCreateRequest: strict, StreamListRequest: optional(subject),
    StreamInfoRequest: optional(subjects_filter), MsgGetRequest: required(last_by_subj, next_by_subj),
    MsgDeleteRequest: required, StepdownRequest: optional,
    SnapshotRequest: required(deliver_subject), RestoreRequest: required,
}

impl PurgeRequest {
    /// Reads an optional body.
    pub fn decode(body: &[u8]) -> Result<Self, ApiError> {
        let request: Self = optional(body)?;
        check_subject("filter", &request.filter)?;
        if request.seq > 0 && request.keep > 0 {
            return Err(ApiError::BAD_REQUEST);
        }
        Ok(request)
    }
}

impl MsgGetRequest {
    /// Checks a request of `STREAM.MSG.GET`, which ignores `multi_last`, `up_to_seq` and `up_to_time`.
    ///
    /// # Errors
    /// 10003 if it has no criterion, or conflicting ones.
    pub(crate) fn check(&self) -> Result<(), ApiError> {
        let has_last_by_subj = !self.last_by_subj.is_empty();
        let has_next_by_subj = !self.next_by_subj.is_empty();
        let has_start_time = self.start_time.is_some();
        let has_seq = self.seq > 0;
        let has_conflict = (has_last_by_subj && (has_seq || has_next_by_subj || has_start_time))
            || (has_seq && has_start_time)
            || self.batch > 0
            || self.max_bytes > 0;
        if has_conflict || !(has_seq || has_last_by_subj || has_next_by_subj || has_start_time) {
            Err(ApiError::BAD_REQUEST)
        } else {
            Ok(())
        }
    }

    /// Reads the body of `DIRECT.GET`, which may have unknown fields.
    pub(crate) fn decode_direct(body: &[u8]) -> Result<Self, go_json::Error> {
        go_json::from_slice(body)
    }
}

impl PeerRequest {
    /// Reads the body of `STREAM.PEER.REMOVE` and similar requests.
    pub(crate) fn decode(body: &[u8]) -> Result<Self, ApiError> {
        let request: Self = required(body)?;
        if request.peer.is_empty() { Err(ApiError::BAD_REQUEST) } else { Ok(request) }
    }
}

/// Reads a body; unknown fields are an error. An empty body gives the default value.
pub(super) fn strict<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    Ok(go_json::from_slice_strict(body)?)
}

/// Reads an optional body: one that does not look like JSON counts as none.
pub(super) fn optional<T: DeserializeOwned + Default>(body: &[u8]) -> Result<T, ApiError> {
    let is_json = matches!(body.trim_ascii_start().first(), Some(b'{' | b'['));
    if is_json { strict(body) } else { Ok(T::default()) }
}

/// Reads a body that must neither be empty nor an empty object.
fn required<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    let is_empty = match body.trim_ascii() {
        [b'{', members @ .., b'}'] => members.trim_ascii().is_empty(),
        other => other.is_empty(),
    };
    if is_empty { Err(ApiError::BAD_REQUEST) } else { strict(body) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_optional_body_that_is_not_json_is_ignored() {
        assert_eq!(StreamInfoRequest::decode(b"}"), Ok(StreamInfoRequest::default()));
        assert_eq!(StreamListRequest::decode(b"nonsense"), Ok(StreamListRequest::default()));
        assert_eq!(StreamListRequest::decode(b"{\"offset\":-3}").map(|list| list.offset), Ok(-3));
        assert_eq!(PurgeRequest::decode(b"{oops").unwrap_err().err_code, 10025);
        assert_eq!(PurgeRequest::decode(b"{\"seq\":5,\"keep\":1}"), Err(ApiError::BAD_REQUEST));
    }

    #[test]
    fn a_missing_required_body_is_an_error() {
        assert_eq!(MsgGetRequest::decode(b""), Err(ApiError::BAD_REQUEST));
        assert_eq!(MsgDeleteRequest::decode(b"{}"), Err(ApiError::BAD_REQUEST));
        assert_eq!(MsgDeleteRequest::decode(b"{\"seq\":0}").unwrap().seq, 0);
    }

    #[test]
    fn direct_gets_may_have_more_fields() {
        assert_eq!(MsgGetRequest::decode_direct(b"{\"seq\":3,\"zz\":1}").unwrap().seq, 3);
        assert_eq!(MsgGetRequest::decode(b"{\"seq\":3,\"zz\":1}").unwrap_err().err_code, 10025);
    }

    #[test]
    fn a_configuration_is_read_completely() {
        let body = br#"{"name":"S","subjects":["a"],"max_age":5,"storage":"memory","pedantic":true,
            "sources":[{"name":"A","opt_start_time":"2024-01-01T00:00:00Z"}],"metadata":{"k":"v"}}"#;
        let request = StreamCreateRequest::decode(body).unwrap();
        assert!(request.pedantic);
        assert_eq!(request.config.metadata.get("k").map(String::as_str), Some("v"));
        assert_eq!(request.config.sources[0].name, "A");
        let error =
            StreamCreateRequest::decode(b"{\"name\":\"A\",\"max_msgs\":\"many\"}").unwrap_err();
        assert_eq!(
            error.description,
            "invalid JSON: json: cannot unmarshal string into Go struct field \
             StreamConfigRequest.max_msgs of type int64"
        );
        assert_eq!(StreamCreateRequest::decode(b"{not json").unwrap_err().err_code, 10025);
        let error = StreamCreateRequest::decode(b"{\"compression\":\"zip\"}").unwrap_err();
        assert_eq!(error.description, "invalid JSON: unknown compression algorithm");
    }
}
