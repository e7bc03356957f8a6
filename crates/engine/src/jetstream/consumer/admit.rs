//! Admission of requests to create or update a consumer.

use crate::jetstream::api::ConsumerCall;
use crate::nats::api::{
    AckPolicy, ApiError, ClientTime, ConsumerAction, ConsumerConfig, ConsumerCreateRequest,
    DeliverPolicy, PriorityPolicy, Refusal, Retention, Storage, StreamConfig, limit,
    remove_version,
};
use crate::nats::subject::Patterns;

use super::validate::{check, check_backoff, fill_in};

const MAX_NAME_BYTES: usize = 255;

/// The stream and the consumers that a request is checked against.
#[derive(Debug, Clone, Copy)]
pub struct AdmissionContext<'a> {
    /// The stream.
    pub stream: &'a StreamConfig,
    /// The configuration of the consumer with that name, if it exists.
    pub existing: Option<&'a ConsumerConfig>,
    /// The stream's other consumers.
    pub others: &'a [&'a ConsumerConfig],
    /// True if somebody subscribes to the deliver subject of the existing consumer.
    pub is_bound: bool,
    /// The maximum number of consumers for a stream that sets no `max_consumers`; -1 for no limit.
    pub max_consumers: i64,
}

/// Checks that subject and body of a request to create a consumer agree, and copies the name in the subject
/// to the configuration. Returns the consumer's name, empty if it has none.
///
/// # Errors
/// The first contradiction.
pub(crate) fn check_create_request(
    call: ConsumerCall<'_>,
    stream: &str,
    clustered: bool,
    request: &mut ConsumerCreateRequest,
) -> Result<String, ApiError> {
    if request.stream_name != stream {
        return Err(ApiError::STREAM_MISMATCH);
    }
    let config = &mut request.config;
    let name = call.consumer().unwrap_or(&config.name);
    if name.contains(['/', '\\']) {
        return Err(ApiError::CONSUMER_NAME_PATH_SEPARATORS);
    }
    let mut filter_in_subject = None;
    match call {
        ConsumerCall::CreateDurable(name) => {
            if !config.is_durable() {
                return Err(ApiError::CONSUMER_DURABLE_NOT_SET);
            }
            if config.durable_name != name {
                return Err(ApiError::CONSUMER_NAME_MISMATCH);
            }
            name.clone_into(&mut config.name);
        }
        ConsumerCall::Create { name: Some(name), filter } => {
            if config.is_durable() && config.durable_name != name {
                return Err(ApiError::CONSUMER_NAME_MISMATCH);
            }
            name.clone_into(&mut config.name);
            filter_in_subject = filter;
        }
        _ if config.is_durable() => return Err(ApiError::CONSUMER_EPHEMERAL_WITH_DURABLE),
        _ => {}
    }
    if let Some(filter) = filter_in_subject {
        if !config.filter_subjects.is_empty() {
            return Err(ApiError::MULTIPLE_FILTERS_IN_SUBJECT);
        }
        if config.filter_subject != filter {
            return Err(ApiError::CREATE_FILTER_MISMATCH);
        }
    }
    // A direct consumer lives on one server only.
    if (!clustered || config.direct) && config.num_replicas > 1 {
        return Err(ApiError::REPLICAS_NOT_SUPPORTED);
    }
    Ok(if config.is_durable() { config.durable_name.clone() } else { config.name.clone() })
}

/// Checks a request that has passed `check_create_request`, and returns the configuration of the new or
/// updated consumer. A name that the server generates is not written to it.
///
/// # Errors
/// The first error, in the order in which the real server checks.
pub fn admit(
    request: ConsumerCreateRequest,
    cx: AdmissionContext<'_>,
) -> Result<ConsumerConfig, ApiError> {
    let ConsumerCreateRequest { mut config, action, pedantic, .. } = request;
    let AdmissionContext { stream, existing, others, is_bound, max_consumers } = cx;
    if let Some(existing) = existing {
        // Pausing has an endpoint of its own.
        config.pause_until.clone_from(&existing.pause_until);
    }
    set_required_level(&mut config);
    fill_in(&mut config, stream, pedantic)?;
    check(&config, stream)?;
    if config.is_durable() {
        config.name.clone_from(&config.durable_name);
    }
    if let Some(existing) = existing {
        if action == ConsumerAction::Create && !is_same_config(existing, &config) {
            let existing = Box::new(existing.clone());
            return Err(Refusal::ConsumerDiffers { existing, requested: config.into() }.into());
        }
        if stream.retention == Retention::WorkQueue {
            check_filters_unique(&config, others)?;
        }
        check_update(existing, &config, is_bound)?;
        return Ok(config);
    }
    if action == ConsumerAction::Update {
        return Err(ApiError::CONSUMER_DOES_NOT_EXIST);
    }
    // Consumers that serve mirrors and sources are exempt from the limit and from the rules of work queues.
    let is_regular = |config: &ConsumerConfig| !config.direct && !config.sourcing;
    let regular_count = others.iter().filter(|other| is_regular(other)).count() as u64;
    let max = limit(stream.max_consumers).or_else(|| limit(max_consumers));
    if is_regular(&config) && max.is_some_and(|max| regular_count >= max) {
        return Err(ApiError::MAXIMUM_CONSUMERS);
    }
    if stream.retention == Retention::WorkQueue && is_regular(&config) {
        check_work_queue(&config, others)?;
    }
    check_name_length(&config, stream)?;
    Ok(config)
}

/// Checks that a work queue has only one consumer for every message.
fn check_work_queue(config: &ConsumerConfig, others: &[&ConsumerConfig]) -> Result<(), ApiError> {
    if !matches!(config.ack_policy, AckPolicy::Explicit | AckPolicy::FlowControl) {
        return Err(ApiError::WORK_QUEUE_REQUIRES_ACK);
    }
    if config.deliver_policy != DeliverPolicy::All {
        return Err(ApiError::WORK_QUEUE_NOT_DELIVER_ALL);
    }
    if config.filters().next().is_none()
        && let Some(other) = others.iter().find(|other| !other.direct && !other.sourcing)
    {
        let other = Box::new(ConsumerConfig::clone(other));
        return Err(Refusal::WorkQueueOverlap { other, is_unfiltered: true }.into());
    }
    Ok(check_filters_unique(config, others)?)
}

/// Checks that no other consumer delivers any of the subjects. A consumer without filters delivers them all;
/// if the new one has none, it passes.
fn check_filters_unique(
    config: &ConsumerConfig,
    others: &[&ConsumerConfig],
) -> Result<(), Refusal> {
    let filters: Vec<String> = config.filters().map(str::to_owned).collect();
    if filters.is_empty() {
        return Ok(());
    }
    let mine = Patterns::new(&filters);
    for other in others.iter().filter(|other| !other.direct && !other.sourcing) {
        let is_other_unfiltered = other.filters().next().is_none();
        if is_other_unfiltered
            || other.filters().any(|theirs| mine.overlapping(theirs).next().is_some())
        {
            let other = Box::new(ConsumerConfig::clone(other));
            return Err(Refusal::WorkQueueOverlap { other, is_unfiltered: false });
        }
    }
    Ok(())
}

fn check_name_length(config: &ConsumerConfig, stream: &StreamConfig) -> Result<(), ApiError> {
    if config.durable_name.len() > MAX_NAME_BYTES {
        return Err(ApiError::consumer_name_too_long(MAX_NAME_BYTES));
    }
    let in_file = stream.storage == Storage::File && !config.mem_storage;
    if config.name.len() > MAX_NAME_BYTES && in_file {
        return Err(ApiError::consumer_create("error creating store for consumer"));
    }
    Ok(())
}

/// Checks that a consumer may be updated to this configuration.
///
/// # Errors
/// The first field that cannot be changed.
fn check_update(
    old: &ConsumerConfig,
    new: &ConsumerConfig,
    is_bound: bool,
) -> Result<(), ApiError> {
    let start_time =
        |config: &ConsumerConfig| config.opt_start_time.as_ref().map(|at| at.unix_ns());
    let rules = [
        (old.deliver_policy == new.deliver_policy, "deliver policy can not be updated"),
        (old.mem_storage == new.mem_storage, "storage type can not be updated"),
        (old.direct == new.direct, "direct can not be updated"),
        (old.sourcing == new.sourcing, "sourcing can not be updated"),
        (old.opt_start_seq == new.opt_start_seq, "start sequence can not be updated"),
        (start_time(old) == start_time(new), "start time can not be updated"),
        (old.ack_policy == new.ack_policy, "ack policy can not be updated"),
        (old.replay_policy == new.replay_policy, "replay policy can not be updated"),
        (old.idle_heartbeat == new.idle_heartbeat, "heart beats can not be updated"),
        (old.flow_control == new.flow_control, "flow control can not be updated"),
        (old.is_push() || !new.is_push(), "can not update pull consumer to push based"),
        (!old.is_push() || new.is_push(), "can not update push consumer to pull based"),
    ];
    if let Some((_, text)) = rules.into_iter().find(|(is_met, _)| !is_met) {
        return Err(ApiError::consumer_create(text));
    }
    if old.deliver_subject != new.deliver_subject && is_bound {
        return Err(ApiError::CONSUMER_NAME_EXISTS);
    }
    if old.max_waiting != new.max_waiting {
        return Err(ApiError::consumer_create("max waiting can not be updated"));
    }
    check_backoff(new)
}

/// Returns whether two configurations are the same, ignoring the metadata that servers add.
fn is_same_config(a: &ConsumerConfig, b: &ConsumerConfig) -> bool {
    let without_metadata = |config: &ConsumerConfig| {
        let mut config = config.clone();
        config.metadata.retain(|key, _| !key.starts_with("_nats."));
        config
    };
    without_metadata(a) == without_metadata(b)
}

/// Writes the required API level of a configuration to its metadata.
fn set_required_level(config: &mut ConsumerConfig) {
    let uses_priority = config.priority_policy != PriorityPolicy::None
        || !config.priority_groups.is_empty()
        || config.priority_timeout > 0;
    // Acks by flow control need API level 4, priority groups and pauses 1, and everything else 0.
    let level = if config.ack_policy == AckPolicy::FlowControl {
        4
    } else {
        u8::from(uses_priority || config.pause_until.as_ref().is_some_and(|until| !until.is_zero()))
    };
    remove_version(&mut config.metadata);
    config.metadata.insert("_nats.req.level".to_owned(), level.to_string());
}

/// Returns the configuration with `pause_until` set to `until`. `None` resumes the consumer.
pub(crate) fn with_pause(config: &ConsumerConfig, until: Option<&ClientTime>) -> ConsumerConfig {
    let mut config = config.clone();
    config.pause_until = until.map(ClientTime::utc);
    set_required_level(&mut config);
    config
}
