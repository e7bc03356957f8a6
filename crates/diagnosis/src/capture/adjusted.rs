//! Finds the settings that a server has changed, by comparing a request with its answer. So no place of the
//! engine that corrects a setting can be overlooked.

use serde::Serialize;
use serde_json::Value;
use windtunnel_settings::{consumer, stream};

use crate::cause::surprise::{Adjustment, Surprise};
use crate::find::stream::describe_value;

/// A rule by which a server overrides settings.
struct Rule {
    /// The fields that it changes.
    fields: &'static [&'static str],
    /// A field that is set whenever it applies.
    if_set: &'static str,
    /// The rule as a clause.
    text: &'static str,
}

const RULES: [Rule; 7] = [
    Rule {
        fields: &[consumer::ACK_WAIT.field],
        if_set: consumer::BACKOFF.field,
        text: "the first `backoff` interval overrides it",
    },
    Rule {
        fields: &[consumer::HEARTBEAT.field],
        if_set: consumer::FLOW_CONTROL.field,
        text: "`ack_policy: flow_control` has a fixed heartbeat",
    },
    Rule {
        fields: &[stream::MAX_AGE.field, stream::ALLOW_ROLLUP.field],
        if_set: stream::SEALED.field,
        text: "a sealed stream removes nothing",
    },
    Rule {
        fields: &[stream::DENY_PURGE.field],
        if_set: stream::MARKER_TTL.field,
        text: "delete markers need rollups, which are purges",
    },
    Rule {
        fields: &[stream::DENY_PURGE.field],
        if_set: stream::ALLOW_SCHEDULES.field,
        text: "schedules need rollups, which are purges",
    },
    Rule {
        fields: &[stream::MIRROR_DIRECT.field],
        if_set: stream::MIRROR.field,
        text: "it follows the origin's `allow_direct`",
    },
    Rule {
        fields: &[stream::DUPLICATE_WINDOW.field],
        if_set: stream::MIRROR.field,
        text: "a mirror in a cluster has none",
    },
];

/// Returns whether a value is a choice. Clients send 0, -1 and false where they want the default. Texts and
/// lists are never changed, except in their notation.
fn is_chosen(value: &Value) -> bool {
    *value == true || value.as_i64().is_some_and(|number| !matches!(number, 0 | -1))
}

/// Returns the surprise if a configuration was applied with other values than were requested.
pub(super) fn adjusted<T: Serialize>(requested: &T, applied: &T) -> Option<Surprise> {
    let requested = serde_json::to_value(requested).ok()?;
    let applied = serde_json::to_value(applied).ok()?;
    let is_set = |field: &str| applied.get(field).is_some_and(|it| !it.is_null() && *it != false);
    let mut adjustments = Vec::new();
    // A bucket's duplicate window is its client library's choice, not the user's.
    let is_bucket = requested["name"].as_str().is_some_and(|name| name.starts_with("KV_"));
    for (field, value) in requested.as_object()? {
        if is_bucket && field == stream::DUPLICATE_WINDOW.field {
            continue;
        }
        if is_chosen(value) && applied.get(field) != Some(value) {
            let rule = RULES
                .iter()
                .find(|rule| rule.fields.contains(&field.as_str()) && is_set(rule.if_set));
            adjustments.push(Adjustment {
                field: field.clone(),
                requested: describe_value(field, Some(value)),
                applied: describe_value(field, applied.get(field)),
                rule: rule.map(|rule| rule.text),
            });
        }
    }
    (!adjustments.is_empty()).then_some(Surprise::Adjusted(adjustments))
}
