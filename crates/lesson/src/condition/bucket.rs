//! Attributes of buckets and object stores, which are streams. A key is a subject, and its value is the last
//! message on it, unless that is a marker; an object is its meta message and those of its chunks that exist.

use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::{ObjectInfo, name};
use windtunnel_engine::jetstream::store::{MessageStore, StoredMessage};
use windtunnel_engine::nats::LAST_SUBJECT_SEQUENCE;
use windtunnel_engine::world::bucket::Revision;
use windtunnel_engine::world::{StreamView, World};

use super::selector::{Selector, name_matches};
use super::{Value, lookup};

/// Returns an attribute of a key in a cluster's bucket.
pub(super) fn key(world: &World, cluster: &str, bucket: &str, key: &str, attribute: &str) -> Value {
    let store = lookup::store(world, cluster, &format!("KV_{bucket}"));
    let subject = format!("$KV.{bucket}.{key}");
    let last = store.and_then(|store| store.last_of(&subject));
    match (attribute, last) {
        ("exists", last) => Value::Flag(last.is_some_and(|last| operation(last) == "put")),
        ("history", _) => Value::Number(store.map_or(0, |store| store.count_of(&subject))),
        ("puts", _) => {
            let changes = store.into_iter().flat_map(|store| store.iter_from(0));
            let puts = changes.filter(|change| *change.subject == *subject && !is_update(change));
            Value::Number(puts.count() as u64)
        }
        ("updated", last) => Value::Flag(last.is_some_and(|last| is_update(last))),
        ("revision", Some(last)) => Value::Number(last.seq),
        ("operation", Some(last)) => Value::Text(operation(last).to_owned()),
        ("value", Some(last)) if operation(last) == "put" => {
            Value::Text(String::from_utf8_lossy(&last.payload).into_owned())
        }
        _ => Value::None,
    }
}

/// Returns whether a change of a key names the revision that it replaces.
fn is_update(change: &StoredMessage) -> bool {
    change.headers.as_ref().is_some_and(|headers| headers.get(LAST_SUBJECT_SEQUENCE).is_some())
}

/// Returns the operation of a bucket's message: `put` for a value, else the kind of marker.
fn operation(message: &Arc<StoredMessage>) -> &'static str {
    let revision = Revision::from_message(message);
    match (revision.reason(), revision.operation) {
        (Some(_), _) => "expired",
        (None, Operation::Delete) => "del",
        (None, Operation::Purge) => "purge",
        (None, Operation::Put) => "put",
    }
}

/// Returns an attribute of an object in a cluster's store.
pub(super) fn object(
    world: &World,
    cluster: &str,
    bucket: &str,
    object: &str,
    attribute: &str,
) -> Value {
    let meta = lookup::store(world, cluster, &name::stream(bucket)).and_then(|store| {
        let message = store.last_of(&name::meta(bucket, object))?;
        Some((store, ObjectInfo::read(&message.payload, Dialect::Python).ok()?))
    });
    match (attribute, meta) {
        ("exists", meta) => Value::Flag(meta.is_some_and(|(_, meta)| !meta.deleted)),
        ("deleted", meta) => Value::Flag(meta.is_some_and(|(_, meta)| meta.deleted)),
        ("size", Some((_, meta))) => Value::Number(meta.size),
        ("chunks", Some((_, meta))) => Value::Number(meta.chunks),
        ("held", Some((store, meta))) => {
            Value::Number(store.count_of(&name::chunks(bucket, &meta.nuid)))
        }
        ("last-chunk", Some((store, meta))) => {
            let last = store.last_of(&name::chunks(bucket, &meta.nuid));
            last.map_or(Value::None, |chunk| Value::Number(chunk.seq))
        }
        ("digest", Some((_, meta))) => meta.digest.map_or(Value::None, Value::Text),
        ("description", Some((_, meta))) => meta.description.map_or(Value::None, Value::Text),
        _ => Value::None,
    }
}

/// Returns the cluster, the name and the stream of each matching bucket. `prefix` is `KV_` or `OBJ_`.
fn buckets<'a>(
    world: &'a World,
    in_cluster: &'a str,
    bucket: &'a str,
    prefix: &'a str,
) -> impl Iterator<Item = (String, String, StreamView<'a>)> {
    lookup::streams(world, in_cluster, "*").filter_map(move |(cluster, view)| {
        let name =
            view.name.strip_prefix(prefix).filter(|name| name_matches(bucket, name))?.to_owned();
        Some((cluster, name, view))
    })
}

/// Returns the matching keys that have a message.
pub(super) fn keys(world: &World, cluster: &str, bucket: &str, wanted: &str) -> Vec<Selector> {
    let mut selectors = Vec::new();
    for (cluster, bucket, view) in buckets(world, cluster, bucket, "KV_") {
        let Some(best) = view.best() else { continue };
        let prefix = format!("$KV.{bucket}.");
        let pattern = format!("$KV.{bucket}.{wanted}");
        let subjects = best.stream.store().subjects(&pattern);
        let keys = subjects.filter_map(|(subject, _)| subject.strip_prefix(&*prefix));
        selectors
            .extend(keys.map(|key| Selector::Key(cluster.clone(), bucket.clone(), key.to_owned())));
    }
    selectors
}

/// Returns the matching stores.
pub(super) fn stores(world: &World, cluster: &str, store: &str) -> Vec<Selector> {
    let matching = buckets(world, cluster, store, "OBJ_");
    matching.map(|(cluster, store, _)| Selector::Store(cluster, store)).collect()
}

/// Returns the matching objects that have a meta message.
pub(super) fn objects(world: &World, cluster: &str, store: &str, wanted: &str) -> Vec<Selector> {
    let mut selectors = Vec::new();
    for (cluster, bucket, view) in buckets(world, cluster, store, "OBJ_") {
        let Some(best) = view.best() else { continue };
        let metas = metas(best.stream.store(), &bucket).into_iter();
        let matching = metas.filter(|info| name_matches(wanted, &info.name));
        selectors.extend(
            matching.map(|info| Selector::Object(cluster.clone(), bucket.clone(), info.name)),
        );
    }
    selectors
}

/// Returns the last meta message of every object.
fn metas(store: &MessageStore, bucket: &str) -> Vec<ObjectInfo> {
    let metas = name::metas(bucket);
    let last = store.subjects(&metas).filter_map(|(subject, _)| store.last_of(subject));
    last.filter_map(|message| ObjectInfo::read(&message.payload, Dialect::Python).ok()).collect()
}

/// Returns an attribute of a cluster's store.
pub(super) fn store(world: &World, cluster: &str, bucket: &str, attribute: &str) -> Value {
    let Some(store) = lookup::store(world, cluster, &name::stream(bucket)) else {
        return Value::None;
    };
    let mut live = metas(store, bucket);
    live.retain(|info| !info.deleted);
    match attribute {
        "objects" => Value::Number(live.len() as u64),
        "orphans" => {
            let chunk_count = store.pending(&name::chunks(bucket, ">"), 0);
            let owned = live.iter().map(|info| store.count_of(&name::chunks(bucket, &info.nuid)));
            Value::Number(chunk_count.saturating_sub(owned.sum()))
        }
        _ => Value::None,
    }
}
