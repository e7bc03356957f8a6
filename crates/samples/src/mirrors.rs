//! The clients that can use a bucket that is a mirror. Its stream has no subjects of its own, and
//! its messages have those of the origin.

use windtunnel_engine::world::{ClusterId, World};

use super::Language;
use super::calls::{Call, bucket, kv_apps};

/// The calls that write to a key.
static WRITES: [&Call; 8] = [
    &bucket::PUT,
    &bucket::CREATE,
    &bucket::UPDATE,
    &bucket::DELETE,
    &bucket::PURGE,
    &kv_apps::SERVICE,
    &kv_apps::ELECTOR,
    &kv_apps::COUNTER,
];

/// Returns the languages in which a call would fail because its bucket is a mirror.
pub(super) fn unable(
    call: &Call,
    bucket: &str,
    world: &World,
    cluster: Option<ClusterId>,
) -> &'static [Language] {
    let stream = format!("KV_{bucket}");
    let view = cluster.and_then(|cluster| world.stream(cluster, &stream));
    let Some(origin) = view.as_ref().and_then(|view| view.config()?.mirror.as_ref()) else {
        return &[];
    };
    // nats-py and nats.js use the subjects of the mirror's own name, and never the origin's domain.
    let needs_origin = origin.name != stream || WRITES.iter().any(|write| **write == *call);
    if needs_origin && call.opens == Some(&bucket::OPEN) {
        return &[Language::Python, Language::JavaScript];
    }
    &[]
}
