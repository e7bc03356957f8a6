//! Attributes of buckets and object stores, which are streams. A key is a subject, and its value is the last
//! message on it, unless that is a marker; an object is its meta message and those of its chunks that exist.

use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::{ObjectInfo, name};
use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::nats::LAST_SUBJECT_SEQUENCE;
use windtunnel_engine::world::bucket::Revision;

use super::super::lookup::{self, Lookup};
use super::super::selector::Selector;
use super::attribute::{Attribute, Meaning, count, exists, flag, number, one_of, text};

pub(super) const KEY: &[Attribute] = &[
    exists(|it| Some(last_put(it).is_some())),
    text("value", |it| Some(String::from_utf8_lossy(&last_put(it)?.payload).into_owned()))
        .with_meaning(Meaning::KeyValue),
    count("revision", |it| Some(last_change(it)?.seq)),
    one_of("operation", &["put", "del", "purge", "expired"], |it| {
        Some(operation(last_change(it)?).to_owned())
    }),
    flag("updated", |it| Some(last_change(it).is_some_and(|last| is_update(last)))),
    count("history", |it| {
        let subject = key_subject(it)?;
        Some(it.messages().map_or(0, |store| store.count_of(&subject)))
    }),
    count("puts", |it| {
        let subject = key_subject(it)?;
        let changes = it.messages().into_iter().flat_map(|store| store.iter_from(0));
        let puts = changes.filter(|change| *change.subject == *subject && !is_update(change));
        Some(puts.count() as u64)
    })
    .scanning_messages(),
];

pub(super) const STORE: &[Attribute] = &[
    count("objects", |it| Some(live_objects(it)?.len() as u64)),
    count("orphans", |it| {
        let store = it.messages()?;
        let bucket = store_name(it)?;
        let chunk_count = store.pending(&name::chunks(bucket, ">"), 0);
        let live = live_objects(it)?;
        let owned = live.iter().map(|info| store.count_of(&name::chunks(bucket, &info.nuid)));
        Some(chunk_count.saturating_sub(owned.sum()))
    }),
];

pub(super) const OBJECT: &[Attribute] = &[
    exists(|it| Some(meta(it).is_some_and(|meta| !meta.deleted))),
    flag("deleted", |it| Some(meta(it).is_some_and(|meta| meta.deleted))),
    number("size", |it| Some(meta(it)?.size)),
    number("chunks", |it| Some(meta(it)?.chunks)),
    number("held", |it| Some(it.messages()?.count_of(&chunk_subject(it)?))),
    count("last-chunk", |it| Some(it.messages()?.last_of(&chunk_subject(it)?)?.seq)),
    text("digest", |it| meta(it)?.digest),
    text("description", |it| meta(it)?.description),
];

fn key_subject(it: Lookup<'_>) -> Option<String> {
    let Selector::Key(_, bucket, key) = it.thing else { return None };
    Some(format!("$KV.{bucket}.{key}"))
}

/// Returns the last message of a key: a value or a marker.
fn last_change(it: Lookup<'_>) -> Option<&Arc<StoredMessage>> {
    it.messages()?.last_of(&key_subject(it)?)
}

/// Returns the last message of a key, unless it is a marker.
fn last_put(it: Lookup<'_>) -> Option<&Arc<StoredMessage>> {
    last_change(it).filter(|last| operation(last) == "put")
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

/// Returns the name of the store that the thing is, or that holds it.
fn store_name(it: Lookup<'_>) -> Option<&str> {
    match it.thing {
        Selector::Store(_, store) | Selector::Object(_, store, _) => Some(store),
        _ => None,
    }
}

/// Returns the objects of a store that are not deleted.
fn live_objects(it: Lookup<'_>) -> Option<Vec<ObjectInfo>> {
    let mut objects = lookup::metas(it.messages()?, store_name(it)?);
    objects.retain(|info| !info.deleted);
    Some(objects)
}

/// Returns the last meta message of an object.
fn meta(it: Lookup<'_>) -> Option<ObjectInfo> {
    let Selector::Object(_, store, object) = it.thing else { return None };
    let message = it.messages()?.last_of(&name::meta(store, object))?;
    ObjectInfo::read(&message.payload, Dialect::Python).ok()
}

/// Returns the subject of an object's chunks.
fn chunk_subject(it: Lookup<'_>) -> Option<String> {
    Some(name::chunks(store_name(it)?, &meta(it)?.nuid))
}
