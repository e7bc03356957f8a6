//! Validation of a stream's mirror and sources.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::jetstream::sourcing::{origin_id, source_id};
use crate::nats::api::{ApiError, StreamConfig, StreamSource, SubjectTransform};
use crate::nats::subject::{is_literal, is_stream_name, is_subset, is_valid_pattern, overlaps};
use crate::nats::transform::Transform;

/// Returns the configuration of a stream that this cluster knows, by name.
pub(crate) type ConfigLookup<'a> = &'a dyn Fn(&str) -> Option<Arc<StreamConfig>>;

/// Checks a configuration against those of the known origins, and copies settings that a mirror takes from
/// its origin.
pub(super) fn check_origins(
    config: &mut StreamConfig,
    find_stream: ConfigLookup<'_>,
    pedantic: bool,
) -> Result<(), ApiError> {
    let is_smaller = |own: i32, origin: i32| own > 0 && origin > 0 && own < origin;
    if let Some(origin) =
        config.mirror.as_ref().and_then(|mirror| local_origin(mirror, find_stream))
    {
        if is_smaller(config.max_msg_size, origin.max_msg_size) {
            return Err(ApiError::MIRROR_MAX_MSG_SIZE);
        }
        if pedantic && config.mirror_direct != origin.allow_direct {
            return Err(ApiError::pedantic(
                "origin stream has direct get set, mirror has it disabled",
            ));
        }
        config.mirror_direct = origin.allow_direct;
    }
    let mut origins = config.sources.iter().filter_map(|source| local_origin(source, find_stream));
    if origins.any(|origin| is_smaller(config.max_msg_size, origin.max_msg_size)) {
        return Err(ApiError::SOURCE_MAX_MSG_SIZE);
    }
    check_externals(config)?;
    if is_own_origin(config, find_stream) {
        return Err(ApiError::invalid_config("detected cycle"));
    }
    Ok(())
}

fn local_origin(source: &StreamSource, find_stream: ConfigLookup<'_>) -> Option<Arc<StreamConfig>> {
    if source.external.is_some() {
        return None;
    }
    find_stream(&source.name)
}

/// Returns whether messages of a stream would return to it through mirrors and sources. A source that closes
/// the cycle only counts if the subjects it lets through are also subjects of its stream.
fn is_own_origin(config: &StreamConfig, find_stream: ConfigLookup<'_>) -> bool {
    let mut seen = BTreeSet::new();
    let mut to_visit = vec![Arc::new(config.clone())];
    while let Some(stream) = to_visit.pop() {
        let origins = stream.mirror.iter().chain(&stream.sources);
        for source in origins.filter(|source| source.external.is_none()) {
            let filter = &source.filter_subject;
            let is_published = |subject: &String| overlaps(subject, filter);
            if source.name == config.name
                && (filter.is_empty() || stream.subjects.iter().any(is_published))
            {
                return true;
            }
            if source.name != config.name && seen.insert(source.name.clone()) {
                to_visit.extend(find_stream(&source.name));
            }
        }
    }
    false
}

pub(super) fn check_mirror(config: &StreamConfig) -> Result<(), ApiError> {
    let Some(mirror) = &config.mirror else { return Ok(()) };
    if config.first_seq > 0 {
        return Err(ApiError::MIRROR_WITH_FIRST_SEQ);
    }
    if !config.subjects.is_empty() {
        return Err(ApiError::MIRROR_WITH_SUBJECTS);
    }
    if !config.sources.is_empty() {
        return Err(ApiError::MIRROR_WITH_SOURCES);
    }
    if config.allow_msg_counter {
        return Err(ApiError::MIRROR_WITH_COUNTERS);
    }
    if config.allow_atomic {
        return Err(ApiError::MIRROR_WITH_ATOMIC);
    }
    if config.allow_batched {
        return Err(ApiError::MIRROR_WITH_BATCHED);
    }
    if config.allow_msg_schedules {
        return Err(ApiError::MIRROR_WITH_SCHEDULES);
    }
    check_consumer(mirror, ApiError::MIRROR_CONSUMER_INVALID)?;
    if !mirror.filter_subject.is_empty() && !mirror.subject_transforms.is_empty() {
        return Err(ApiError::MIRROR_MULTIPLE_FILTERS);
    }
    if config.subject_delete_marker_ttl > 0 {
        return Err(ApiError::invalid_config("subject delete markers forbidden on mirrors"));
    }
    check_source_transforms(mirror, ApiError::mirror_transform_source, ApiError::mirror_transform)?;
    if has_colliding_filters(overlaps, mirror) {
        return Err(ApiError::MIRROR_OVERLAPPING_FILTERS);
    }
    if mirror.external.is_none() && !is_stream_name(&mirror.name) {
        return Err(ApiError::MIRROR_INVALID_NAME);
    }
    Ok(())
}

pub(super) fn check_sources(config: &StreamConfig) -> Result<(), ApiError> {
    if !config.sources.is_empty() && config.allow_msg_schedules {
        return Err(ApiError::SOURCE_WITH_SCHEDULES);
    }
    let mut source_ids = BTreeSet::new();
    let mut origin_ids = BTreeSet::new();
    for source in &config.sources {
        if !is_stream_name(&source.name) {
            return Err(ApiError::SOURCE_INVALID_NAME);
        }
        if !source_ids.insert(source_id(source)) {
            return Err(ApiError::SOURCE_DUPLICATE);
        }
        if !source.filter_subject.is_empty() && !source.subject_transforms.is_empty() {
            return Err(ApiError::SOURCE_MULTIPLE_FILTERS);
        }
        check_source_transforms(
            source,
            ApiError::source_transform_source,
            ApiError::source_transform,
        )?;
        if has_colliding_filters(is_subset, source) {
            return Err(ApiError::SOURCE_OVERLAPPING_FILTERS);
        }
        check_consumer(source, ApiError::SOURCE_CONSUMER_INVALID)?;
        // One consumer cannot serve two sources.
        let is_shared = !origin_ids.insert(origin_id(source));
        if is_shared && source.consumer.is_some() {
            return Err(ApiError::SOURCE_CONSUMER_DUPLICATE);
        }
    }
    Ok(())
}

/// Checks the filters of a new stream's origins, as nats-server's `addStreamWithAssignmentAndMode` does. An
/// update accepts any filter.
///
/// # Errors
/// 10049, with different words for a mirror and a source.
pub(crate) fn check_filters(config: &StreamConfig) -> Result<(), ApiError> {
    let filter_error = |role, list: &[StreamSource]| {
        let is_invalid = |filter: &&String| !filter.is_empty() && !is_valid_pattern(filter);
        let filter = list.iter().map(|source| &source.filter_subject).find(is_invalid)?;
        Some(ApiError::stream_create(format!(
            "subject filter '{filter}' for the {role} invalid subject"
        )))
    };
    let error = filter_error("mirror", config.mirror.as_slice())
        .or_else(|| filter_error("source:", &config.sources));
    error.map_or(Ok(()), Err)
}

/// Checks the name and the deliver subject of a consumer created beforehand, and that the source sets no
/// start or filter of its own.
fn check_consumer(source: &StreamSource, invalid: ApiError) -> Result<(), ApiError> {
    let Some(consumer) = &source.consumer else { return Ok(()) };
    let deliver = &consumer.deliver_subject;
    let has_valid_names =
        is_stream_name(&consumer.name) && is_literal(deliver) && is_valid_pattern(deliver);
    let has_no_start_or_filter = source.opt_start_seq == 0
        && source.opt_start_time.is_none()
        && source.filter_subject.is_empty();
    if has_valid_names && has_no_start_or_filter { Ok(()) } else { Err(invalid) }
}

fn check_source_transforms(
    source: &StreamSource,
    bad_source: fn(String) -> ApiError,
    bad_transform: fn(String) -> ApiError,
) -> Result<(), ApiError> {
    for SubjectTransform { src, dest } in &source.subject_transforms {
        if !src.is_empty() && !is_valid_pattern(src) {
            return Err(bad_source(format!("invalid subject {src}")));
        }
        if !dest.is_empty()
            && let Err(why) = Transform::new(src, dest)
        {
            return Err(bad_transform(why.to_string()));
        }
    }
    Ok(())
}

/// Returns whether the filters of any two transforms of a source `collide`.
fn has_colliding_filters(collide: fn(&str, &str) -> bool, source: &StreamSource) -> bool {
    let transforms = &source.subject_transforms;
    transforms.iter().enumerate().any(|(index, transform)| {
        transforms[..index]
            .iter()
            .any(|other| collide(&transform.src, &other.src) || collide(&other.src, &transform.src))
    })
}

fn check_externals(config: &StreamConfig) -> Result<(), ApiError> {
    let origins = config.mirror.iter().chain(&config.sources);
    let externals = origins.filter_map(|origin| origin.external.as_ref());
    let is_invalid =
        |prefix: &str| !(prefix.is_empty() || is_valid_pattern(prefix) && is_literal(prefix));
    if let Some(external) = externals.clone().find(|external| is_invalid(&external.deliver)) {
        return Err(ApiError::external_deliver_wildcards(&external.deliver));
    }
    for api in externals.map(|external| &external.api) {
        if is_invalid(api) {
            let why = format!(
                "stream external api prefix \"{api}\" must be a valid subject without wildcards"
            );
            return Err(ApiError::invalid_config(why));
        }
        if api == "$JS.API" {
            return Err(ApiError::external_api_overlap(api, "$JS.API"));
        }
    }
    Ok(())
}
