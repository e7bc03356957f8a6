//! Validation of stream configurations: defaults, corrections and errors, in the order and words of
//! nats-server's `checkStreamCfgLocked`.

use crate::nats::api::{
    ApiError, Discard, PersistMode, Refusal, Retention, Storage, StreamConfig, StreamCreateRequest,
    SubjectTransform, remove_version,
};
use crate::nats::limits::check_fields;
use crate::nats::subject::{Patterns, is_stream_name, is_subset, is_valid_pattern, overlaps};
use crate::nats::transform::Transform;

use super::validate_sources::{ConfigLookup, check_mirror, check_origins, check_sources};

const MAX_NAME_BYTES: usize = 255;
const MAX_DESCRIPTION_BYTES: usize = 4096;
const MAX_METADATA_BYTES: usize = 128 * 1024;
const MAX_REPLICAS: i64 = 5;
const DEFAULT_DUPLICATE_WINDOW_NS: i64 = 120_000_000_000;
const MIN_AGE_NS: i64 = 100_000_000;
const MIN_MARKER_TTL_NS: i64 = 1_000_000_000;
pub(super) const COUNTER_WITH_TTL: &str = "counter stream cannot use message TTLs";

/// Checks the configuration of a new stream and fills in defaults; `find_stream` looks up the other streams.
///
/// # Errors
/// The first error.
pub(crate) fn normalise(
    request: StreamCreateRequest,
    is_clustered: bool,
    find_stream: ConfigLookup<'_>,
) -> Result<StreamConfig, ApiError> {
    let config = normalise_update(request, find_stream)?;
    check_replicas(&config, is_clustered)?;
    Ok(config)
}

/// Checks a configuration and fills in defaults, without asking for a cluster: an update is checked for
/// that only after its stream was found (see [`check_update`](super::check_update)).
///
/// # Errors
/// The first error.
pub fn normalise_update(
    request: StreamCreateRequest,
    find_stream: ConfigLookup<'_>,
) -> Result<StreamConfig, ApiError> {
    let refuse = |why: &str| Err(ApiError::invalid_config(why));
    let StreamCreateRequest { mut config, pedantic } = request;
    check_name(&config.name)?;
    if config.description.len() > MAX_DESCRIPTION_BYTES {
        return refuse("stream description is too long, maximum allowed is 4096");
    }
    let metadata: usize = config.metadata.iter().map(|(key, value)| key.len() + value.len()).sum();
    if metadata > MAX_METADATA_BYTES {
        return refuse("stream metadata exceeds maximum size of 131072 bytes");
    }
    check_fields(&config)?;
    fill_in(&mut config, pedantic)?;
    if config.num_replicas > MAX_REPLICAS {
        return refuse("maximum replicas is 5");
    }
    if config.num_replicas < 0 {
        return Err(ApiError::REPLICAS_NEGATIVE);
    }
    check_ages(&mut config, pedantic)?;
    check_features(&mut config, pedantic)?;
    if config.mirror.is_some() {
        check_mirror(&config)?;
    } else {
        check_sources(&config)?;
    }
    check_origins(&mut config, find_stream, pedantic)?;
    if config.mirror.is_none() && config.sources.is_empty() && config.subjects.is_empty() {
        config.subjects.push(config.name.clone());
    }
    check_subjects(&config)?;
    check_transform(&config)?;
    check_republish(&mut config, pedantic)?;
    if config.placement.as_ref().is_some_and(|p| !p.preferred.is_empty()) {
        return refuse("preferred server not permitted in placement");
    }
    if config.placement.as_ref().is_some_and(|p| p.cluster.is_empty() && p.tags.is_empty()) {
        config.placement = None;
    }
    set_required_level(&mut config);
    Ok(config)
}

/// Checks that a stream of several replicas has a cluster.
pub(super) fn check_replicas(config: &StreamConfig, is_clustered: bool) -> Result<(), ApiError> {
    if config.num_replicas > 1 && !is_clustered {
        let replicas = config.num_replicas.unsigned_abs();
        return Err(Refusal::TooFewServers { servers: 1, replicas, placement: None }.into());
    }
    Ok(())
}

fn check_name(name: &str) -> Result<(), ApiError> {
    const REQUIRED: &str = "stream name is required and can not contain '.', '*', '>', '\\', '/'";
    if !is_stream_name(name) {
        return Err(ApiError::invalid_config(REQUIRED));
    }
    if name.len() > MAX_NAME_BYTES {
        return Err(ApiError::invalid_config("stream name is too long, maximum allowed is 255"));
    }
    Ok(())
}

fn fill_in(config: &mut StreamConfig, pedantic: bool) -> Result<(), ApiError> {
    let limits = [
        (&mut config.max_msgs, "max_msgs must be set to -1"),
        (&mut config.max_msgs_per_subject, "max_msgs_per_subject must be set to -1"),
        (&mut config.max_bytes, "max_bytes must be set to -1"),
        (&mut config.max_consumers, "max_consumers must be set to -1"),
    ];
    for (limit, text) in limits {
        if pedantic && *limit < -1 {
            return Err(ApiError::pedantic(text));
        }
        if *limit == 0 || *limit < -1 {
            *limit = -1;
        }
    }
    if pedantic && config.max_msg_size < -1 {
        return Err(ApiError::pedantic("max_msg_size must be set to -1"));
    }
    if config.max_msg_size == 0 || config.max_msg_size < -1 {
        config.max_msg_size = -1;
    }
    if config.num_replicas == 0 {
        config.num_replicas = 1;
    }
    Ok(())
}

fn check_discard(config: &StreamConfig) -> Result<(), ApiError> {
    if config.discard_new_per_subject {
        if config.discard != Discard::New {
            let why = "discard new per subject requires discard new policy to be set";
            return Err(ApiError::invalid_config(why));
        }
        if config.max_msgs_per_subject <= 0 {
            let why = "discard new per subject requires max msgs per subject > 0";
            return Err(ApiError::invalid_config(why));
        }
    }
    Ok(())
}

/// Checks `max_age` and the duplicate window, and fills in the default window.
fn check_ages(config: &mut StreamConfig, pedantic: bool) -> Result<(), ApiError> {
    let refuse = |why: &str| Err(ApiError::invalid_config(why));
    if config.max_age < 0 {
        return refuse("max age can not be negative");
    }
    if config.max_age > 0 && config.max_age < MIN_AGE_NS {
        return refuse("max age needs to be >= 100ms");
    }
    let has_origins = config.mirror.is_some() || !config.sources.is_empty();
    if config.duplicate_window == 0 && !has_origins {
        config.duplicate_window = DEFAULT_DUPLICATE_WINDOW_NS;
        if config.max_age > 0 && config.max_age < DEFAULT_DUPLICATE_WINDOW_NS {
            if pedantic {
                let why = "duplicate window cannot be bigger than max age";
                return Err(ApiError::pedantic(why));
            }
            config.duplicate_window = config.max_age;
        }
    }
    if config.duplicate_window < 0 {
        return refuse("duplicates window can not be negative");
    }
    if config.max_age > 0 && config.duplicate_window > config.max_age {
        return refuse("duplicates window can not be larger then max age");
    }
    if config.duplicate_window > 0 && config.duplicate_window < MIN_AGE_NS {
        return refuse("duplicates window needs to be >= 100ms");
    }
    Ok(())
}

/// Checks that the enabled features are compatible, and turns on those that they depend on.
fn check_features(config: &mut StreamConfig, pedantic: bool) -> Result<(), ApiError> {
    let refuse = |why: &str| Err(ApiError::invalid_config(why));
    if config.deny_purge && config.allow_rollup_hdrs {
        return refuse("roll-ups require the purge permission");
    }
    if config.allow_msg_counter {
        if config.discard == Discard::New {
            return refuse("counter stream cannot use discard new");
        }
        if config.allow_msg_ttl {
            return refuse(COUNTER_WITH_TTL);
        }
        if config.allow_msg_schedules {
            return refuse("counter stream cannot use message schedules");
        }
        if config.retention != Retention::Limits {
            return refuse("counter stream can only use limits retention");
        }
    }
    check_discard(config)?;
    let marker_ttl = config.subject_delete_marker_ttl;
    if marker_ttl != 0 {
        if marker_ttl < 0 {
            return refuse("subject delete marker TTL must not be negative");
        }
        if marker_ttl < MIN_MARKER_TTL_NS {
            return refuse("subject delete marker TTL must be at least 1 second");
        }
        if pedantic && !config.allow_msg_ttl {
            return refuse("subject delete marker cannot be set if message TTLs are disabled");
        }
        config.allow_msg_ttl = true;
        let why = "subject delete marker cannot be set if roll-ups are disabled";
        enable_rollups(config, pedantic, why)?;
    }
    if config.allow_msg_schedules {
        if config.discard == Discard::New {
            return refuse("message scheduling cannot use discard new");
        }
        let why = "message scheduling cannot be set if roll-ups are disabled";
        enable_rollups(config, pedantic, why)?;
    }
    if config.persist_mode == PersistMode::Async {
        if config.storage != Storage::File {
            return refuse("async persist mode is only supported on file storage");
        }
        if config.num_replicas > 1 {
            return refuse("async persist mode is not supported on replicated streams");
        }
        if config.allow_atomic {
            return refuse("async persist mode is not supported with atomic batch publish");
        }
    }
    Ok(())
}

/// Turns on roll-ups for features that need them.
fn enable_rollups(
    config: &mut StreamConfig,
    pedantic: bool,
    why: &'static str,
) -> Result<(), ApiError> {
    if config.allow_rollup_hdrs {
        return Ok(());
    }
    if pedantic {
        return Err(ApiError::invalid_config(why));
    }
    config.allow_rollup_hdrs = true;
    config.deny_purge = false;
    Ok(())
}

/// Returns the reserved server subjects that a subject overlaps with, unless it matches only their events.
fn reserved_overlap(subject: &str) -> Option<&'static str> {
    if is_subset(subject, "$JS.EVENT.>") || is_subset(subject, "$SYS.ACCOUNT.>") {
        return None;
    }
    ["$JS.>", "$JSC.>", "$NRG.>", "$SYS.>"].into_iter().find(|it| overlaps(subject, it))
}

fn check_subjects(config: &StreamConfig) -> Result<(), ApiError> {
    let refuse = |why: String| Err(ApiError::invalid_config(why));
    let patterns = Patterns::new(&config.subjects);
    for (index, subject) in config.subjects.iter().enumerate() {
        if !is_valid_pattern(subject) {
            return refuse("invalid subject".to_owned());
        }
        if !config.no_ack
            && let Some(reserved) = reserved_overlap(subject)
        {
            return Err(Refusal::ReservedSubject { subject: subject.clone(), reserved }.into());
        }
        if subject == ">" && config.num_replicas > 1 {
            return refuse("capturing all subjects requires replicas of 1".to_owned());
        }
        // The same subject twice overlaps with itself.
        if let Some((_, other)) = patterns.overlapping(subject).find(|(other, _)| *other != index) {
            return refuse(format!("subject \"{subject}\" overlaps with \"{other}\""));
        }
    }
    Ok(())
}

fn check_transform(config: &StreamConfig) -> Result<(), ApiError> {
    let Some(SubjectTransform { src, dest }) = &config.subject_transform else { return Ok(()) };
    if !src.is_empty() && !is_valid_pattern(src) {
        let why = format!("invalid subject {src}");
        return Err(ApiError::stream_transform_source(why));
    }
    Transform::new(src, dest).map_err(ApiError::stream_transform)?;
    Ok(())
}

fn check_republish(config: &mut StreamConfig, pedantic: bool) -> Result<(), ApiError> {
    let Some(republish) = &mut config.republish else { return Ok(()) };
    if republish.src.is_empty() {
        if pedantic {
            return Err(ApiError::pedantic("republish source can not be empty"));
        }
        ">".clone_into(&mut republish.src);
    }
    // If all messages are transformed, they can be republished as they are stored without a cycle.
    if let (Some(transform), [only]) = (&config.subject_transform, config.subjects.as_slice())
        && transform.src == *only
        && republish.src == ">"
        && republish.dest == ">"
    {
        if pedantic {
            return Err(ApiError::pedantic("implicit republish based on subject transform"));
        }
        republish.src.clone_from(&transform.dest);
        republish.dest.clone_from(&transform.dest);
    }
    let src = &republish.src;
    if config.subjects.iter().any(|subject| overlaps(subject, &republish.dest)) {
        let why = "stream configuration for republish destination forms a cycle";
        return Err(ApiError::invalid_config(why));
    }
    if Transform::new(src, &republish.dest).is_err() {
        let dest = &republish.dest;
        return Err(ApiError::invalid_config(format!(
            "stream configuration for republish with transform from '{src}' to '{dest}' not valid"
        )));
    }
    Ok(())
}

/// Returns the API level that a configuration requires; the server writes it to the metadata.
fn required_level(config: &StreamConfig) -> u8 {
    if config.allow_batched {
        4
    } else if config.allow_msg_counter
        || config.allow_atomic
        || config.allow_msg_schedules
        || config.persist_mode == PersistMode::Async
    {
        2
    } else {
        u8::from(config.allow_msg_ttl || config.subject_delete_marker_ttl > 0)
    }
}

fn set_required_level(config: &mut StreamConfig) {
    remove_version(&mut config.metadata);
    let level = required_level(config).to_string();
    config.metadata.insert("_nats.req.level".to_owned(), level);
}
