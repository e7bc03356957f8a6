//! Validation of stream updates.

use crate::nats::api::{ApiError, ConsumerConfig, ConsumerLimits, Retention, StreamConfig};

use super::validate::{COUNTER_WITH_TTL, check_replicas};

/// Checks the change from one normalised configuration to another. If it seals the stream, the result also
/// denies everything that would change it, as in the server.
///
/// # Errors
/// The first setting that cannot be changed, or that needs a cluster.
pub fn check_update(
    old: &StreamConfig,
    new: StreamConfig,
    is_clustered: bool,
) -> Result<StreamConfig, ApiError> {
    let refuse = |why: &str| Err(ApiError::invalid_config(why));
    // Normalisation may have turned TTLs on for delete markers. nats-server's `checkStreamCfgLocked` notices
    // the conflict only in an update, which it checks twice.
    if new.allow_msg_counter && new.allow_msg_ttl {
        return refuse(COUNTER_WITH_TTL);
    }
    check_replicas(&new, is_clustered)?;
    if new.storage != old.storage {
        return refuse("stream configuration update can not change storage type");
    }
    if new.retention != old.retention
        && (new.retention == Retention::WorkQueue || old.retention == Retention::WorkQueue)
    {
        return refuse(
            "stream configuration update can not change retention policy to/from workqueue",
        );
    }
    if old.sealed && !new.sealed {
        return refuse("stream configuration update can not unseal a sealed stream");
    }
    if old.deny_delete && !new.deny_delete {
        return refuse("stream configuration update can not cancel deny message deletes");
    }
    if old.deny_purge && !new.deny_purge {
        return refuse("stream configuration update can not cancel deny purge");
    }
    if new.mirror.is_some() && new.mirror != old.mirror {
        return Err(ApiError::MIRROR_NOT_UPDATABLE);
    }
    if old.allow_msg_ttl && !new.allow_msg_ttl {
        return refuse("message TTL status can not be disabled");
    }
    if old.allow_msg_counter != new.allow_msg_counter {
        return refuse("stream configuration update can not change message counter setting");
    }
    if old.allow_msg_schedules && !new.allow_msg_schedules {
        return refuse("message schedules can not be disabled");
    }
    if old.persist_mode != new.persist_mode {
        return refuse("stream configuration update can not change persist mode");
    }
    let mut new = new;
    if new.sealed {
        new.max_age = 0;
        new.discard = crate::nats::api::Discard::New;
        new.deny_delete = true;
        new.deny_purge = true;
        new.allow_rollup_hdrs = false;
    }
    Ok(new)
}

/// Checks that the stream's consumers are within the limits that an update sets. Limits that do not change
/// are not checked again.
///
/// # Errors
/// 10069 with the names of those that are not.
pub(crate) fn check_consumer_limits<'a>(
    old: &ConsumerLimits,
    new: &ConsumerLimits,
    consumers: impl Iterator<Item = (&'a str, &'a ConsumerConfig)>,
) -> Result<(), ApiError> {
    let is_newly_set = |old: i64, new: i64| new > 0 && new != old;
    if !is_newly_set(old.inactive_threshold, new.inactive_threshold)
        && !is_newly_set(old.max_ack_pending, new.max_ack_pending)
    {
        return Ok(());
    }
    let exceeds = |limit: i64, value: i64| limit > 0 && value > limit;
    let violators: Vec<&str> = consumers
        .filter(|(_, config)| {
            exceeds(new.inactive_threshold, config.inactive_threshold)
                || exceeds(new.max_ack_pending, config.max_ack_pending)
        })
        .map(|(name, _)| name)
        .collect();
    if violators.is_empty() {
        return Ok(());
    }
    let why = format!("change to limits violates consumers: {}", violators.join(", "));
    Err(ApiError::stream_update(why))
}
