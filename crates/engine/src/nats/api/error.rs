//! Errors of the JetStream API: a HTTP-like code, the server's own number and a text.

use std::borrow::Cow;
use std::fmt::Display;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::nats::Message;
use crate::nats::limits::LimitError;

use super::Refusal;

/// An error as `$JS.API` responses and publish acknowledgements carry it.
#[derive(Debug, Clone, Eq, thiserror::Error)]
#[error("{description} ({err_code})")]
#[derive(Serialize, Deserialize)]
pub struct ApiError {
    /// The HTTP-like code: 400 bad request, 404 not found, 500 refused, 503 not available now.
    pub code: u16,
    /// The server's error number, 10002 to 10227.
    #[serde(default)]
    pub err_code: u16,
    /// The server's error text.
    #[serde(default)]
    pub description: Cow<'static, str>,
    /// The refusal from which it was derived, if there is one; that has the details. It is not sent to
    /// clients.
    #[serde(skip)]
    pub reason: Option<Arc<Refusal>>,
}

/// Errors are equal if they are the same on the wire.
impl PartialEq for ApiError {
    fn eq(&self, other: &Self) -> bool {
        self.code == other.code
            && self.err_code == other.err_code
            && self.description == other.description
    }
}

/// The part that all answers of the API have in common.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct ErrorResponse {
    error: Option<ApiError>,
}

impl ApiError {
    /// Returns the error in an answer of the API or a publish acknowledgement, if it is one.
    pub fn in_response(payload: &[u8]) -> Option<Self> {
        serde_json::from_slice::<ErrorResponse>(payload).ok()?.error
    }

    /// Returns the error in a message, if a server has sent it. An application's reply is never one.
    pub fn in_answer(message: &Message) -> Option<Self> {
        message.answered_by?;
        Self::in_response(&message.payload)
    }

    /// Returns the error with a limit of the simulator after its text.
    pub(crate) fn with_limit(self, limit: &LimitError) -> Self {
        Self { description: format!("{}: {limit}", self.description).into(), ..self }
    }
}

impl From<LimitError> for ApiError {
    fn from(limit: LimitError) -> Self {
        Self::BAD_REQUEST.with_limit(&limit)
    }
}

/// Defines errors whose text is always the same: name, number, HTTP-like code and text.
macro_rules! errors_with_fixed_text {
    ($($name:ident = $number:literal, $code:literal, $text:literal;)*) => {
        impl ApiError {
            $(
                #[doc = concat!("Error ", stringify!($number), ".")]
                pub const $name: Self = Self {
                    code: $code,
                    err_code: $number,
                    description: Cow::Borrowed($text),
                    reason: None,
                };
            )*
        }
        #[cfg(test)]
        const FIXED_TEXT_ERRORS: &[ApiError] = &[$(ApiError::$name),*];
    };
}

/// Defines a constructor for each error whose text has placeholders in braces, with one argument for each.
macro_rules! errors_with_placeholders {
    ($($name:ident($($argument:ident),+) = $number:literal, $code:literal, $text:literal;)*) => {
        impl ApiError {
            $(
                #[doc = concat!("Error ", stringify!($number), ".")]
                pub fn $name($($argument: impl Display),+) -> Self {
                    let description = format!($text, $($argument = $argument),+).into();
                    Self { code: $code, err_code: $number, description, reason: None }
                }
            )*
        }
    };
}

/// The `err_code`s by which errors with a variable description are recognised.
impl ApiError {
    pub(crate) const WRONG_LAST_MSG_ID_CODE: u16 = 10070;
    pub(crate) const WRONG_LAST_SEQUENCE_CODE: u16 = 10071;
    pub(crate) const STORE_FAILED_CODE: u16 = 10077;
    pub(crate) const ROLLUP_FAILED_CODE: u16 = 10111;
    pub(crate) const BATCH_UNSUPPORTED_HEADER_CODE: u16 = 10177;
}

errors_with_fixed_text! {
    ACCOUNT_RESOURCES_EXCEEDED = 10002, 400, "resource limits exceeded for account";
    BAD_REQUEST = 10003, 400, "bad request";
    CLUSTER_NOT_AVAILABLE = 10008, 503, "JetStream system temporarily unavailable";
    CLUSTER_REQUIRED = 10010, 503, "JetStream clustering support required";
    CONSUMER_NAME_EXISTS = 10013, 400, "consumer name already in use";
    CONSUMER_NOT_FOUND = 10014, 404, "consumer not found";
    SNAPSHOT_DELIVER_SUBJECT_INVALID = 10015, 400, "deliver subject not valid";
    CONSUMER_NAME_MISMATCH = 10017, 400,
        "consumer name in subject does not match durable name in request";
    CONSUMER_DURABLE_NOT_SET = 10018, 400,
        "consumer expected to be durable but a durable name was not set";
    CONSUMER_EPHEMERAL_WITH_DURABLE = 10020, 400,
        "consumer expected to be ephemeral but a durable name was set in request";
    INSUFFICIENT_RESOURCES = 10023, 503, "insufficient resources";
    MAXIMUM_CONSUMERS = 10026, 400, "maximum consumers limit reached";
    MAXIMUM_STREAMS = 10027, 400, "maximum number of streams reached";
    MEMORY_RESOURCES_EXCEEDED = 10028, 500, "insufficient memory resources available";
    MIRROR_MAX_MSG_SIZE = 10030, 400, "stream mirror must have max message size >= source";
    MIRROR_WITH_SOURCES = 10031, 400, "stream mirrors can not also contain other sources";
    MIRROR_WITH_SUBJECTS = 10034, 400, "stream mirrors can not contain subjects";
    NO_MESSAGE_FOUND = 10037, 404, "no message found";
    NOT_EMPTY_REQUEST = 10038, 400, "expected an empty request payload";
    NOT_ENABLED_FOR_ACCOUNT = 10039, 503, "JetStream not enabled for account";
    PEER_NOT_MEMBER = 10040, 400, "peer not a member";
    SOURCE_MAX_MSG_SIZE = 10046, 400, "stream source must have max message size >= target";
    STORAGE_RESOURCES_EXCEEDED = 10047, 500, "insufficient storage resources available";
    MESSAGE_TOO_LARGE = 10054, 400, "message size exceeds maximum allowed";
    MIRROR_NOT_UPDATABLE = 10055, 400, "stream mirror configuration can not be updated";
    STREAM_MISMATCH = 10056, 400, "stream name in subject does not match request";
    STREAM_NAME_EXISTS = 10058, 400, "stream name already in use with a different configuration";
    STREAM_NOT_FOUND = 10059, 404, "stream not found";
    STREAM_NOT_MATCH = 10060, 400, "expected stream does not match";
    STREAM_SEQUENCE_NOT_MATCH = 10063, 503, "expected stream sequence does not match";
    STREAM_SUBJECT_OVERLAP = 10065, 400, "subjects overlap with an existing stream";
    REPLICAS_NOT_SUPPORTED = 10074, 500, "replicas > 1 not supported in non-clustered mode";
    PEER_REMAP = 10075, 503, "peer remap failed";
    CONSUMER_CONFIG_REQUIRED = 10078, 400, "consumer config required";
    DELIVER_WILDCARDS = 10079, 400, "consumer deliver subject has wildcards";
    PUSH_MAX_WAITING = 10080, 400, "consumer in push mode can not set max waiting";
    DELIVER_CYCLE = 10081, 400, "consumer deliver subject forms a cycle";
    MAX_PENDING_ACK_POLICY = 10082, 400, "consumer requires ack policy for max ack pending";
    SMALL_HEARTBEAT = 10083, 400, "consumer idle heartbeat needs to be >= 100ms";
    PULL_REQUIRES_ACK = 10084, 400,
        "consumer in pull mode requires explicit ack policy on workqueue stream";
    PULL_WITH_RATE_LIMIT = 10086, 400, "consumer in pull mode can not have rate limit set";
    MAX_WAITING_NEGATIVE = 10087, 400, "consumer max waiting needs to be positive";
    HEARTBEAT_REQUIRES_PUSH = 10088, 400, "consumer idle heartbeat requires a push based consumer";
    FLOW_CONTROL_REQUIRES_PUSH = 10089, 400, "consumer flow control requires a push based consumer";
    DIRECT_REQUIRES_PUSH = 10090, 400, "consumer direct requires a push based consumer";
    DIRECT_REQUIRES_EPHEMERAL = 10091, 400, "consumer direct requires an ephemeral consumer";
    STREAM_HEADER_TOO_LARGE = 10097, 400, "header size exceeds maximum allowed of 64k";
    WORK_QUEUE_REQUIRES_ACK = 10098, 400, "workqueue stream requires explicit ack";
    WORK_QUEUE_MULTIPLE_UNFILTERED = 10099, 400,
        "multiple non-filtered consumers not allowed on workqueue stream";
    WORK_QUEUE_NOT_UNIQUE = 10100, 400, "filtered consumer not unique on workqueue stream";
    WORK_QUEUE_NOT_DELIVER_ALL = 10101, 400, "consumer must be deliver all on workqueue stream";
    FLOW_CONTROL_NEEDS_HEARTBEATS = 10108, 400, "consumer with flow control also needs heartbeats";
    STREAM_SEALED = 10109, 400, "invalid operation on sealed stream";
    DELIVER_INVALID = 10112, 400, "invalid push consumer deliver subject";
    MAX_BYTES_REQUIRED = 10113, 400, "account requires a stream config to have max bytes set";
    MAX_REQUEST_BATCH_NEGATIVE = 10114, 400, "consumer max request batch needs to be > 0";
    MAX_REQUEST_EXPIRES_TOO_SMALL = 10115, 400, "consumer max request expires needs to be >= 1ms";
    MAX_DELIVER_BACKOFF = 10116, 400, "max deliver is required to be > length of backoff values";
    STREAM_OFFLINE = 10118, 500, "stream is offline";
    CONSUMER_OFFLINE = 10119, 500, "consumer is offline";
    NO_LIMITS = 10120, 400, "no JetStream default or applicable tiered limit present";
    MAX_STREAM_BYTES_EXCEEDED = 10122, 400,
        "stream max bytes exceeds account limit max stream bytes";
    STREAM_MOVE_AND_SCALE = 10123, 400, "can not move and scale a stream in a single update";
    STREAM_MOVE_IN_PROGRESS = 10124, 400, "stream move already in progress";
    CONSUMER_REPLICAS_EXCEEDS_STREAM = 10126, 400,
        "consumer config replica count exceeds parent stream";
    CONSUMER_NAME_PATH_SEPARATORS = 10127, 400, "Consumer name can not contain path separators";
    STREAM_NAME_PATH_SEPARATORS = 10128, 400, "Stream name can not contain path separators";
    STREAM_MOVE_NOT_IN_PROGRESS = 10129, 400, "stream reconfiguration not in progress";
    STREAM_NAME_EXISTS_RESTORE = 10130, 400, "stream name already in use, cannot restore";
    CREATE_FILTER_MISMATCH = 10131, 400,
        "Consumer create request did not match filtered subject from create subject";
    DURABLE_NAME_MISMATCH = 10132, 400,
        "Consumer Durable and Name have to be equal if both are provided";
    REPLICAS_NEGATIVE = 10133, 400, "replicas count cannot be negative";
    CONSUMER_REPLICAS_MUST_MATCH = 10134, 400,
        "consumer config replicas must match interest retention stream's replicas";
    DUPLICATE_FILTERS = 10136, 400,
        "consumer cannot have both FilterSubject and FilterSubjects specified";
    MULTIPLE_FILTERS_IN_SUBJECT = 10137, 400,
        "consumer with multiple subject filters cannot use subject based API";
    OVERLAPPING_FILTERS = 10138, 400, "consumer subject filters cannot overlap";
    EMPTY_FILTER = 10139, 400, "consumer filter in FilterSubjects cannot be empty";
    SOURCE_DUPLICATE = 10140, 400, "duplicate source configuration detected";
    SOURCE_INVALID_NAME = 10141, 400, "sourced stream name is invalid";
    MIRROR_INVALID_NAME = 10142, 400, "mirrored stream name is invalid";
    MIRROR_WITH_FIRST_SEQ = 10143, 400, "stream mirrors can not have first sequence configured";
    SOURCE_MULTIPLE_FILTERS = 10144, 400,
        "source with multiple subject transforms cannot also have a single subject filter";
    SOURCE_OVERLAPPING_FILTERS = 10147, 400, "source filters can not overlap";
    CONSUMER_ALREADY_EXISTS = 10148, 400, "consumer already exists";
    CONSUMER_DOES_NOT_EXIST = 10149, 400, "consumer does not exist";
    MIRROR_MULTIPLE_FILTERS = 10150, 400,
        "mirror with multiple subject transforms cannot also have a single subject filter";
    MIRROR_OVERLAPPING_FILTERS = 10152, 400, "mirror subject filters can not overlap";
    DUPLICATE_IN_PROCESS = 10158, 409, "duplicate message id is in process";
    PRIORITY_POLICY_WITHOUT_GROUP = 10159, 400,
        "Setting PriorityPolicy requires at least one PriorityGroup to be set";
    INVALID_PRIORITY_GROUP = 10160, 400, "Provided priority group does not exist for this consumer";
    EMPTY_GROUP_NAME = 10161, 400, "Group name cannot be an empty string";
    INVALID_GROUP_NAME = 10162, 400,
        "Valid priority group name must match A-Z, a-z, 0-9, -_/=)+ and may not exceed 16 characters";
    WRONG_LAST_SEQUENCE_UNKNOWN = 10164, 400, "wrong last sequence";
    TTL_INVALID = 10165, 400, "invalid per-message TTL";
    TTL_DISABLED = 10166, 400, "per-message TTL is disabled";
    TOO_MANY_REQUESTS = 10167, 429, "too many requests";
    COUNTER_DISABLED = 10168, 400, "message counters is disabled";
    COUNTER_MISSING_INCREMENT = 10169, 400, "message counter increment is missing";
    COUNTER_WITH_PAYLOAD = 10170, 400, "message counter has payload";
    COUNTER_INVALID_INCREMENT = 10171, 400, "message counter increment is invalid";
    COUNTER_BROKEN = 10172, 400, "message counter is broken";
    MIRROR_WITH_COUNTERS = 10173, 400, "stream mirrors can not also calculate counters";
    BATCH_DISABLED = 10174, 400, "atomic publish is disabled";
    BATCH_MISSING_SEQUENCE = 10175, 400, "atomic publish sequence is missing";
    BATCH_INCOMPLETE = 10176, 400, "atomic publish batch is incomplete";
    PUSH_WITH_PRIORITY_GROUP = 10178, 400, "priority groups can not be used with push consumers";
    BATCH_INVALID_ID = 10179, 400, "atomic publish batch ID is invalid";
    ACK_POLICY_INVALID = 10181, 400, "consumer ack policy invalid";
    REPLAY_POLICY_INVALID = 10182, 400, "consumer replay policy invalid";
    ACK_WAIT_NEGATIVE = 10183, 400, "consumer ack wait needs to be positive";
    BACKOFF_NEGATIVE = 10184, 400, "consumer backoff needs to be positive";
    REQUIRED_API_LEVEL = 10185, 412, "JetStream minimum api level required";
    MIRROR_WITH_SCHEDULES = 10186, 400, "stream mirrors can not also schedule messages";
    SOURCE_WITH_SCHEDULES = 10187, 400, "stream source can not also schedule messages";
    SCHEDULES_DISABLED = 10188, 400, "message schedules is disabled";
    SCHEDULE_PATTERN_INVALID = 10189, 400, "message schedules pattern is invalid";
    SCHEDULE_TARGET_INVALID = 10190, 400, "message schedules target is invalid";
    SCHEDULE_TTL_INVALID = 10191, 400, "message schedules invalid per-message TTL";
    SCHEDULE_ROLLUP_INVALID = 10192, 400, "message schedules invalid rollup";
    EXPECTED_SUBJECT_WITHOUT_SEQUENCE = 10193, 400,
        "missing sequence for expected last sequence per subject";
    PRIORITY_GROUP_WITHOUT_POLICY = 10196, 400,
        "consumer can not have priority groups when policy is none";
    PINNED_TTL_WITHOUT_POLICY = 10197, 400, "PinnedTTL cannot be set when PriorityPolicy is none";
    MIRROR_WITH_ATOMIC = 10198, 400, "stream mirrors can not also use atomic publishing";
    BATCH_INVALID_COMMIT = 10200, 400, "atomic publish batch commit is invalid";
    BATCH_DUPLICATE_ID = 10201, 400, "atomic publish batch contains duplicate message id";
    SCHEDULE_SOURCE_INVALID = 10203, 400, "message schedules source is invalid";
    FAST_DISABLED = 10205, 400, "batch publish is disabled";
    FAST_PATTERN = 10206, 400, "batch publish pattern is invalid";
    FAST_INVALID_ID = 10207, 400, "batch publish ID is invalid";
    FAST_UNKNOWN_ID = 10208, 400, "batch publish ID unknown";
    MIRROR_WITH_BATCHED = 10209, 400, "stream mirrors can not also use batch publishing";
    BATCH_TOO_MANY_INFLIGHT = 10210, 429, "atomic publish too many inflight";
    FAST_TOO_MANY_INFLIGHT = 10211, 429, "batch publish too many inflight";
    SCHEDULER_INVALID = 10212, 400, "message schedules invalid scheduler";
    MIRROR_CONSUMER_INVALID = 10213, 400, "stream mirror consumer config is invalid";
    MIRROR_CONSUMER_ACKS = 10214, 400, "stream mirror consumer requires flow control ack policy";
    SOURCE_CONSUMER_INVALID = 10215, 400, "stream source consumer config is invalid";
    SOURCE_CONSUMER_DUPLICATE = 10216, 400, "duplicate stream source consumer detected";
    SOURCE_CONSUMER_ACKS = 10217, 400, "stream source consumer requires flow control ack policy";
    ACK_FC_REQUIRES_PUSH = 10218, 400, "flow control ack policy requires a push based consumer";
    ACK_FC_REQUIRES_FLOW_CONTROL = 10219, 400, "flow control ack policy requires flow control";
    ACK_FC_REQUIRES_MAX_ACK_PENDING = 10220, 400,
        "flow control ack policy requires max ack pending";
    ACK_FC_REQUIRES_NO_ACK_WAIT = 10221, 400, "flow control ack policy requires unset ack wait";
    ACK_FC_REQUIRES_NO_MAX_DELIVER = 10222, 400,
        "flow control ack policy requires unset max deliver";
    SCHEDULE_TIME_ZONE_INVALID = 10223, 400, "message schedules time zone is invalid";
    STREAM_RECONFIGURATION = 10226, 400, "stream reconfiguration already in progress";
    STREAM_SOURCE_HEADER = 10227, 400, "message stream source header is not allowed";
}

errors_with_placeholders! {
    no_peers(err) = 10005, 400, "{err}";
    consumer_create(err) = 10012, 500, "{err}";
    external_api_overlap(prefix, subject) = 10021, 400,
        "stream external api prefix {prefix} must not overlap with {subject}";
    external_deliver_wildcards(prefix) = 10024, 400,
        "stream external delivery prefix {prefix} must not contain wildcards";
    invalid_json(err) = 10025, 400, "invalid JSON: {err}";
    sequence_not_found(seq) = 10043, 400, "sequence {seq} not found";
    stream_create(err) = 10049, 500, "{err}";
    invalid_config(err) = 10052, 500, "{err}";
    message_delete_failed(err) = 10057, 500, "{err}";
    restore_failed(err) = 10062, 500, "restore failed: {err}";
    snapshot_failed(err) = 10064, 500, "snapshot failed: {err}";
    stream_update(err) = 10069, 500, "{err}";
    wrong_last_msg_id(id) = 10070, 400, "wrong last msg ID: {id}";
    wrong_last_sequence(seq) = 10071, 400, "wrong last sequence: {seq}";
    store_failed(err) = 10077, 503, "{err}";
    consumer_invalid_policy(err) = 10094, 400, "{err}";
    consumer_sampling(err) = 10095, 400, "failed to parse consumer sampling configuration: {err}";
    consumer_name_too_long(max) = 10102, 400, "consumer name is too long, maximum allowed is {max}";
    consumer_store_failed(err) = 10104, 500, "error creating store for consumer: {err}";
    consumer_description_too_long(max) = 10107, 400,
        "consumer description is too long, maximum allowed is {max}";
    purge_failed(err) = 10110, 500, "{err}";
    rollup_failed(err) = 10111, 500, "{err}";
    consumer_max_pending_exceeded(limit) = 10121, 400,
        "consumer max ack pending exceeds system limit of {limit}";
    consumer_max_batch_exceeded(limit) = 10125, 400,
        "consumer max request batch exceeds server limit of {limit}";
    consumer_metadata_too_long(limit) = 10135, 400,
        "consumer metadata exceeds maximum size of {limit}";
    source_transform_source(err) = 10145, 400, "source transform source: {err}";
    source_transform(err) = 10146, 400, "source transform: {err}";
    mirror_transform_source(err) = 10151, 400, "mirror transform source: {err}";
    consumer_inactive_threshold(limit) = 10153, 400,
        "consumer inactive threshold exceeds system limit of {limit}";
    mirror_transform(err) = 10154, 400, "mirror transform: {err}";
    stream_transform_source(err) = 10155, 400, "stream transform source: {err}";
    stream_transform(err) = 10156, 400, "stream transform: {err}";
    pedantic(err) = 10157, 400, "pedantic mode: {err}";
    batch_unsupported_header(header) = 10177, 400,
        "atomic publish unsupported header used: {header}";
    batch_too_large(size) = 10199, 400, "atomic publish batch is too large: {size}";
    invalid_reset(err) = 10204, 400, "invalid reset: {err}";
    stream_identity(msg) = 10225, 400, "consumer's stream identity does not match: {msg}";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_number_has_one_name() {
        for error in FIXED_TEXT_ERRORS {
            assert!(!error.description.contains('{'), "{error:?} has words to fill in");
        }
        assert!(FIXED_TEXT_ERRORS.is_sorted_by(|a, b| a.err_code < b.err_code));
    }

    #[test]
    fn placeholders_are_filled_in() {
        let error = ApiError::external_api_overlap("{subject}", "$JS.API");
        assert_eq!(
            error.description,
            "stream external api prefix {subject} must not overlap with $JS.API"
        );
        assert_eq!((error.code, error.err_code), (400, 10021));
        assert_eq!(ApiError::wrong_last_sequence(3).description, "wrong last sequence: 3");
    }
}
