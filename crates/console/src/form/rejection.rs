//! The field that a server's error is about, so that the form can show the error beside it.

use windtunnel_engine::nats::NO_RESPONDERS;
use windtunnel_engine::nats::api::ApiError;
use windtunnel_settings::{bucket, consumer, parts, stream};

use super::{Field, Form};

/// A dummy for the variable words in an error's description: only the error's code is compared.
const ANY_TEXT: &str = "";

/// Returns the names of the fields that an error of the JetStream API, or the status "no responders", can be
/// about, the likeliest first. The list is empty for an error code that points to no particular field.
fn fields_of(err_code: u16) -> &'static [&'static str] {
    if err_code == NO_RESPONDERS {
        return &["subject"];
    }
    let table: &[(&[ApiError], &'static [&'static str])] = &[
        (
            &[
                ApiError::STREAM_MISMATCH,
                ApiError::STREAM_NAME_EXISTS,
                ApiError::STREAM_NOT_FOUND,
                ApiError::STREAM_NAME_PATH_SEPARATORS,
                ApiError::STREAM_NAME_EXISTS_RESTORE,
            ],
            &["stream", "bucket"],
        ),
        (
            &[
                ApiError::CONSUMER_NAME_EXISTS,
                ApiError::CONSUMER_NOT_FOUND,
                ApiError::consumer_name_too_long(ANY_TEXT),
                ApiError::CONSUMER_NAME_PATH_SEPARATORS,
                ApiError::DURABLE_NAME_MISMATCH,
                ApiError::CONSUMER_ALREADY_EXISTS,
                ApiError::CONSUMER_DOES_NOT_EXIST,
            ],
            &["consumer"],
        ),
        (
            &[ApiError::MIRROR_WITH_SUBJECTS, ApiError::STREAM_SUBJECT_OVERLAP],
            &[stream::SUBJECTS.flag.name],
        ),
        (
            &[ApiError::no_peers(ANY_TEXT)],
            &[
                stream::REPLICAS.flag.name,
                stream::TAG.name,
                parts::TAGS.flag.name,
                parts::CLUSTER.flag.name,
                stream::MAX_BYTES.flag.name,
                bucket::MAX_BYTES.flag.name,
            ],
        ),
        (
            &[
                ApiError::INSUFFICIENT_RESOURCES,
                ApiError::REPLICAS_NOT_SUPPORTED,
                ApiError::CONSUMER_REPLICAS_EXCEEDS_STREAM,
                ApiError::REPLICAS_NEGATIVE,
                ApiError::CONSUMER_REPLICAS_MUST_MATCH,
            ],
            &[stream::REPLICAS.flag.name],
        ),
        (
            &[
                ApiError::MEMORY_RESOURCES_EXCEEDED,
                ApiError::STORAGE_RESOURCES_EXCEEDED,
                ApiError::MAX_BYTES_REQUIRED,
                ApiError::MAX_STREAM_BYTES_EXCEEDED,
            ],
            &[stream::MAX_BYTES.flag.name, bucket::MAX_BYTES.flag.name],
        ),
        (
            &[
                ApiError::MIRROR_MAX_MSG_SIZE,
                ApiError::MIRROR_WITH_SOURCES,
                ApiError::MIRROR_NOT_UPDATABLE,
                ApiError::MIRROR_INVALID_NAME,
                ApiError::MIRROR_WITH_FIRST_SEQ,
                ApiError::MIRROR_MULTIPLE_FILTERS,
                ApiError::mirror_transform_source(ANY_TEXT),
                ApiError::MIRROR_OVERLAPPING_FILTERS,
                ApiError::mirror_transform(ANY_TEXT),
            ],
            &[stream::MIRROR.flag.name],
        ),
        (
            &[
                ApiError::SOURCE_MAX_MSG_SIZE,
                ApiError::SOURCE_DUPLICATE,
                ApiError::SOURCE_INVALID_NAME,
                ApiError::SOURCE_MULTIPLE_FILTERS,
                ApiError::source_transform_source(ANY_TEXT),
                ApiError::source_transform(ANY_TEXT),
                ApiError::SOURCE_OVERLAPPING_FILTERS,
            ],
            &[stream::SOURCES.flag.name],
        ),
        (
            &[
                ApiError::WORK_QUEUE_MULTIPLE_UNFILTERED,
                ApiError::WORK_QUEUE_NOT_UNIQUE,
                ApiError::CREATE_FILTER_MISMATCH,
                ApiError::DUPLICATE_FILTERS,
                ApiError::MULTIPLE_FILTERS_IN_SUBJECT,
                ApiError::OVERLAPPING_FILTERS,
                ApiError::EMPTY_FILTER,
            ],
            &[consumer::FILTER_SUBJECTS.flag.name],
        ),
        (
            &[
                ApiError::MAX_PENDING_ACK_POLICY,
                ApiError::PULL_REQUIRES_ACK,
                ApiError::WORK_QUEUE_REQUIRES_ACK,
                ApiError::ACK_POLICY_INVALID,
            ],
            &[consumer::ACK_POLICY.flag.name],
        ),
        (&[ApiError::WORK_QUEUE_NOT_DELIVER_ALL], &[consumer::DELIVER_POLICY.flag.name]),
        (&[ApiError::MAX_DELIVER_BACKOFF], &[consumer::MAX_DELIVER.flag.name]),
        (
            &[ApiError::consumer_max_pending_exceeded(ANY_TEXT)],
            &[consumer::MAX_ACK_PENDING.flag.name],
        ),
        (
            &[ApiError::NO_MESSAGE_FOUND, ApiError::sequence_not_found(ANY_TEXT)],
            &["id", "sequence", "revision"],
        ),
        (
            &[ApiError::wrong_last_sequence(ANY_TEXT), ApiError::WRONG_LAST_SEQUENCE_UNKNOWN],
            &["revision", "key", "header"],
        ),
        (&[ApiError::STREAM_NOT_MATCH, ApiError::wrong_last_msg_id(ANY_TEXT)], &["header"]),
        (&[ApiError::MESSAGE_TOO_LARGE], &["value", "body"]),
        (&[ApiError::DUPLICATE_IN_PROCESS], &["Nats-Msg-Id"]),
        (&[ApiError::TTL_INVALID, ApiError::TTL_DISABLED], &["ttl", "header"]),
    ];
    table.iter().find(|(errors, _)| is_among(err_code, errors)).map_or(&[], |(_, fields)| *fields)
}

fn is_among(err_code: u16, errors: &[ApiError]) -> bool {
    errors.iter().any(|error| error.err_code == err_code)
}

/// Returns whether an error only says that a configuration is invalid.
fn is_general(err_code: u16) -> bool {
    is_among(
        err_code,
        &[
            ApiError::consumer_create(ANY_TEXT),
            ApiError::invalid_json(ANY_TEXT),
            ApiError::stream_create(ANY_TEXT),
            ApiError::invalid_config(ANY_TEXT),
            ApiError::stream_update(ANY_TEXT),
            ApiError::consumer_invalid_policy(ANY_TEXT),
        ],
    )
}

impl Form {
    /// Returns the index of the field that an error of the JetStream API is about. If the error says only
    /// that the configuration is invalid and exactly one field was changed, it is that field.
    pub fn rejected_field(&self, err_code: u16) -> Option<usize> {
        let names = fields_of(err_code);
        let shown = || self.fields.iter().enumerate().filter(|(_, field)| !field.is_fixed);
        let is_changed = |field: &Field| field.value != field.offered;
        let is_named = |field: &Field| names.contains(&field.flag.name);
        let is_part = |field: &Field| field.flag_name().is_some_and(|name| names.contains(&name));
        // A changed field is the likeliest, then one that is named directly (false sorts first).
        let named = shown().filter(|(_, field)| is_named(field) || is_part(field));
        if let Some((found, _)) = named.min_by_key(|(_, it)| (!is_changed(it), !is_named(it))) {
            return Some(found);
        }
        let mut changed = shown().filter(|(_, field)| is_changed(field));
        match (changed.next(), changed.next()) {
            (Some((only, _)), None) if is_general(err_code) => Some(only),
            _ => None,
        }
    }
}
