//! Finds why a stream does not exist, or how its configuration conflicts with a request.

use serde::Serialize;
use serde_json::Value;
use windtunnel_console::nearest;
use windtunnel_engine::jetstream::stream::check_update;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::StreamConfig;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_engine::world::{ClusterId, JetStreamId, StreamView, World};
use windtunnel_settings::is_duration;

use crate::cause::stream::{Difference, StreamCause};
use crate::explanation::{Found, exact_span};
use crate::stream_ref::{StreamRef, is_misspelling};

/// Returns the cause for a request from `cluster` for a domain that no region has.
pub(crate) fn unknown_domain(world: &World, cluster: ClusterId, domain: &str) -> StreamCause {
    let mut known: Vec<String> =
        world.topology().clusters.iter().filter_map(|it| it.domain.clone()).collect();
    known.dedup();
    StreamCause::UnknownDomain { domain: domain.to_owned(), known, cluster }
}

/// Returns a stream of a JetStream whose name differs from `name` only by a typing error.
pub(crate) fn similar_stream(
    world: &World,
    jetstream: JetStreamId,
    name: &str,
) -> Option<StreamRef> {
    let streams = world.streams();
    let similar = streams
        .iter()
        .find(|view| view.jetstream == jetstream && is_misspelling(view.name, name))?;
    Some(StreamRef::from_view(world, similar))
}

/// Returns a stream that does not have a subject but a similar one, with its subjects.
pub(crate) fn with_similar_subject(
    world: &World,
    subject: &str,
) -> Option<(StreamRef, Vec<String>)> {
    let first_token = |subject: &str| subject.split('.').next().unwrap_or_default().to_owned();
    let is_similar = |own: &String| {
        !matches(own, subject) && nearest(&first_token(subject), [&*first_token(own)]).is_some()
    };
    let view = world.streams().into_iter().find(|view| view.subjects().iter().any(is_similar))?;
    Some((StreamRef::from_view(world, &view), view.subjects().to_vec()))
}

/// Returns why a cluster has no stream with this name. `subjects` are those that it would need, if known.
pub(crate) fn missing(
    world: &World,
    cluster: ClusterId,
    name: &str,
    subjects: Vec<String>,
) -> Found<StreamCause> {
    let stream = StreamRef::new(world, cluster, name);
    let jetstream = world.topology().jetstream_of(cluster);
    let latest = world.latest_stream(&StreamAddress { jetstream, name: name.into() });
    let log = latest.and_then(|key| world.stream_log(key));
    let deletion = log.and_then(|log| log.deletion);
    let streams = world.streams();
    let namesake = streams.iter().find(|view| **view.name == *name && deletion.is_none());
    if let Some(region) = namesake.and_then(|view| world.topology().cluster(view.cluster)) {
        return Found::in_state(StreamCause::Elsewhere {
            stream,
            region: region.name.clone(),
            domain: region.domain.clone(),
        });
    }
    let similar = if deletion.is_some() { None } else { similar_stream(world, jetstream, name) };
    let cause = StreamCause::Missing { stream, similar, was_deleted: deletion.is_some(), subjects };
    Found { cause, moment: deletion }
}

/// Returns the fields in which a requested configuration differs from the existing one.
pub(crate) fn differences(
    existing: &impl Serialize,
    requested: &impl Serialize,
) -> Vec<Difference> {
    let fields = |value| match value {
        Ok(Value::Object(fields)) => fields,
        _ => serde_json::Map::new(),
    };
    let existing_fields = fields(serde_json::to_value(existing));
    let requested_fields = fields(serde_json::to_value(requested));
    let mut names: Vec<&String> = existing_fields
        .keys()
        .chain(requested_fields.keys().filter(|name| !existing_fields.contains_key(*name)))
        .collect();
    names.retain(|name| existing_fields.get(*name) != requested_fields.get(*name));
    if names.len() > 1 {
        // The server derives part of the metadata from the other fields, so it is only noise here.
        names.retain(|name| *name != "metadata");
    }
    let difference = |name: &String| Difference {
        field: name.clone(),
        existing: describe_value(name, existing_fields.get(name)),
        requested: describe_value(name, requested_fields.get(name)),
    };
    names.into_iter().map(difference).collect()
}

/// Returns the value of a field as JSON, or with its unit if it is a duration.
pub(crate) fn describe_value(field: &str, value: Option<&Value>) -> String {
    match (value, value.and_then(Value::as_u64)) {
        (_, Some(nanos @ 1..)) if is_duration(field) => exact_span(Span(nanos)),
        (Some(value), _) => value.to_string(),
        (None, _) => "unset".to_owned(),
    }
}

/// Returns why a stream cannot be created a second time with this request.
pub(crate) fn conflict(
    world: &World,
    view: &StreamView<'_>,
    existing: &StreamConfig,
    requested: &StreamConfig,
    body: &[u8],
) -> StreamCause {
    let clustered = world.meta_group(view.cluster).is_some();
    let update = check_update(existing, requested.clone(), clustered)
        .map(|_| String::from_utf8_lossy(body).into_owned())
        .map_err(|why| why.description.to_string());
    let differences = differences(existing, requested);
    StreamCause::Differs {
        stream: StreamRef::from_view(world, view),
        differences,
        requested: Box::new(requested.clone()),
        update,
    }
}

/// Returns the cause for a subject that no stream of a JetStream has, if one of them holds copied messages on
/// it.
pub(crate) fn only_copies(
    world: &World,
    jetstream: JetStreamId,
    subject: &str,
) -> Option<StreamCause> {
    let streams = world.streams();
    let view = streams.iter().find(|view| {
        view.jetstream == jetstream
            && view.best().is_some_and(|it| it.stream.store().pending(subject, 0) > 0)
    })?;
    Some(StreamCause::OnlyCopies {
        stream: StreamRef::from_view(world, view),
        subject: subject.to_owned(),
    })
}
