//! Attributes from the configurations of streams and consumers: their subjects, origins and limits.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{self, ConsumerConfig, StreamSource};
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{StreamView, World};

use super::Value;
use super::lookup;
use super::selector::Property;

/// Returns an attribute from a stream's configuration.
pub(super) fn stream(world: &World, view: &StreamView<'_>, property: &Property) -> Option<Value> {
    let config = view.config()?;
    let wanted = &*property.argument;
    let is_wanted_origin = |origin: &StreamSource| {
        let cluster = world.origin_cluster(view.cluster, origin);
        let name =
            cluster.map(|cluster| format!("{}/{}", lookup::cluster(world, cluster), origin.name));
        name.is_some_and(|name| name == wanted)
    };
    Some(match property.attribute.name {
        "takes" => {
            Value::Flag(config.subjects.iter().any(|listened| subject::is_subset(wanted, listened)))
        }
        "copies" => {
            let mut origins = config.mirror.iter().chain(&config.sources);
            Value::Flag(origins.any(|origin| covers(origin.filters(), wanted)))
        }
        "mirrors" => Value::Flag(config.mirror.iter().any(is_wanted_origin)),
        "sources" => Value::Flag(config.sources.iter().any(is_wanted_origin)),
        "filter" | "transform" => {
            let origin =
                config.mirror.iter().chain(&config.sources).find(|it| it.name == wanted)?;
            let text = match (property.attribute.name, origin.subject_transforms.first()) {
                ("filter", None) => &origin.filter_subject,
                ("filter", Some(transform)) => &transform.src,
                (_, transform) => &transform?.dest,
            };
            if text.is_empty() { Value::None } else { Value::Text(text.clone()) }
        }
        "retention" => Value::Text(config.retention.to_string()),
        "discard" => {
            Value::Text(if config.discard == api::Discard::New { "new" } else { "old" }.to_owned())
        }
        "num-replicas" => Value::Number(config.num_replicas.max(1) as u64),
        "max-messages" => limit(config.max_msgs),
        "max-bytes" => limit(config.max_bytes),
        "max-per-subject" => limit(config.max_msgs_per_subject),
        "max-age" => span(config.max_age),
        "duplicate-window" => span(config.duplicate_window),
        "marker-ttl" => span(config.subject_delete_marker_ttl),
        "storage" => Value::Text(
            if config.storage == api::Storage::Memory { "memory" } else { "file" }.to_owned(),
        ),
        _ => return None,
    })
}

/// Returns an attribute from a consumer's configuration.
pub(super) fn consumer(config: &ConsumerConfig, property: &Property) -> Value {
    match property.attribute.name {
        "takes" => Value::Flag(covers(config.filters(), &property.argument)),
        "durable" => Value::Flag(!config.durable_name.is_empty()),
        "filter" => {
            config.filters().next().map_or(Value::None, |filter| Value::Text(filter.to_owned()))
        }
        "deliver-policy" => match serde_json::to_value(config.deliver_policy) {
            Ok(serde_json::Value::String(name)) => Value::Text(name),
            _ => Value::None,
        },
        "ack" => Value::Text(config.ack_policy.to_string()),
        "ack-wait" => span(config.ack_wait),
        "max-deliver" => limit(config.max_deliver),
        "max-ack-pending" => limit(config.max_ack_pending),
        _ => Value::None,
    }
}

fn limit(limit: i64) -> Value {
    api::limit(limit).map_or(Value::None, Value::Number)
}

fn span(nanos: i64) -> Value {
    api::limit(nanos).map_or(Value::None, |nanos| Value::Span(Span(nanos)))
}

/// Returns whether the filters let all subjects of `wanted` through. Without filters, all pass.
fn covers<'a>(filters: impl Iterator<Item = &'a str>, wanted: &str) -> bool {
    let mut filters = filters.filter(|filter| !filter.is_empty()).peekable();
    filters.peek().is_none() || filters.any(|filter| subject::is_subset(wanted, filter))
}
