//! The settings of applications that use a key-value bucket, and the jobs that have them.

use super::super::kv_app::{Job, KvApp};
use super::super::value::{self, TextValue};
use super::steps::{INTERVALS, LIMITS, OPTIONAL_TIMES, TIMES};
use super::{AppSetting, SettingAccess, SettingKind};

const ALL: &[Job] = &Job::ALL;
const WRITERS: &[Job] = &[Job::Service, Job::Elector, Job::Counter];

static KV_APP: &[(&[Job], SettingAccess<KvApp>)] = &[
    (
        ALL,
        setting!("running", "Running", SettingKind::Switch, "Switches the app on or off.", running),
    ),
    (
        ALL,
        setting!("bucket", "Bucket", SettingKind::Text, "The bucket's name, without KV_.", bucket),
    ),
    (
        &[Job::Config],
        setting!(
            "key",
            "Keys to watch",
            SettingKind::Text,
            "The keys that the app watches, such as db.*.",
            key
        ),
    ),
    (
        &[Job::Service],
        setting!(
            "key",
            "Key prefix",
            SettingKind::Text,
            "The first part of the app's key. The app's name is appended to it.",
            key
        ),
    ),
    (
        &[Job::Elector, Job::Counter],
        setting!("key", "Key", SettingKind::Text, "The key that the apps compete for.", key),
    ),
    (
        &[Job::Service],
        setting!("value", "Value", SettingKind::Text, "The value that the app writes.", value),
    ),
    (
        WRITERS,
        setting!(
            "every",
            "Write every",
            INTERVALS,
            "The time between writes. If the bucket has a TTL, the app writes three times per TTL.",
            every
        ),
    ),
    (
        &[Job::Counter],
        setting!("think", "Think time", TIMES, "The time between reading and writing.", think),
    ),
    (
        &[Job::Counter],
        setting!(
            "safe",
            "Safe update",
            SettingKind::Switch,
            "When on, the app uses update, which is rejected if the key has changed since it was read. \
             When off, it uses put, which can overwrite another app's write.",
            safe
        ),
    ),
    (
        &[Job::Counter],
        setting!("limit", "Limit", LIMITS, "How many times the app writes before it stops.", limit),
    ),
    (
        &[Job::Elector],
        setting!(
            "ttl",
            "TTL",
            OPTIONAL_TIMES,
            "How long the app remains the leader without renewing its key. Use the bucket's TTL.",
            ttl
        ),
    ),
];

/// Returns the settings for this job.
pub(super) fn entries(job: Job) -> impl Iterator<Item = &'static SettingAccess<KvApp>> + Clone {
    KV_APP.iter().filter(move |(jobs, _)| jobs.contains(&job)).map(|(_, entry)| entry)
}
