//! The streams and durable consumers of a design, each with the JSON that creates it.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use windtunnel_engine::jetstream::{consumer, stream};
use windtunnel_engine::nats::api::{ConsumerConfig, StreamConfig};
use windtunnel_engine::nats::go_json::from_slice;
use windtunnel_engine::world::{ClusterId, StreamView, World};

use crate::names::UniqueNames;

/// The keys that come first in a file, and stay even if they have their default values.
const FIRST_KEYS: [&str; 3] = ["name", "durable_name", "subjects"];

/// A stream or a consumer.
#[derive(Debug, Clone)]
pub(crate) struct Asset {
    /// The region in which it is created.
    pub(crate) cluster: ClusterId,
    /// The name of the stream, or of the consumer's stream.
    pub(crate) stream: String,
    /// The name of the consumer, if it is one.
    pub(crate) consumer: Option<String>,
    /// True for a stream that is sealed after it has been created. None can be created sealed.
    pub(crate) is_sealed: bool,
    pub(crate) path: String,
    /// The settings that differ from a server's defaults.
    pub(crate) json: String,
}

/// Returns the assets of a world, in an order in which real servers accept them.
pub(crate) fn all(world: &World) -> Vec<Asset> {
    let mut consumers = BTreeMap::<_, Vec<_>>::new();
    for view in world.consumers() {
        // The others belong to a running app, or to a mirror or source, which creates them again.
        if let Some(config) = view.config().filter(|it| it.is_durable())
            && view.serves().is_none()
        {
            consumers.entry((view.jetstream, view.stream)).or_default().push(config);
        }
    }
    let mut names = UniqueNames::default();
    let mut assets = Vec::new();
    for view in streams_in_order(world) {
        let (Some(config), Some(region)) = (view.config(), world.topology().cluster(view.cluster))
        else {
            continue;
        };
        let mut add = |consumer: Option<&String>, json| {
            let parts = [&region.name, &config.name].into_iter().chain(consumer);
            let name = names.take(&parts.map(String::as_str).collect::<Vec<_>>().join("-"));
            assets.push(Asset {
                cluster: view.cluster,
                stream: config.name.clone(),
                consumer: consumer.cloned(),
                is_sealed: consumer.is_none() && config.sealed,
                path: format!("jetstream/{name}.json"),
                json,
            });
        };
        add(None, stream_json(config));
        for consumer in consumers.get(&(view.jetstream, view.name)).into_iter().flatten() {
            add(Some(&consumer.durable_name), consumer_json(consumer, config));
        }
    }
    assets
}

/// Returns the streams so that each comes after those that it copies. The exceptions come first: a real
/// server takes two ways to one existing origin for a cycle, and refuses the stream.
fn streams_in_order(world: &World) -> Vec<StreamView<'_>> {
    let streams = world.streams();
    let index_of: BTreeMap<_, _> =
        streams.iter().enumerate().map(|(n, view)| ((view.jetstream, &**view.name), n)).collect();
    let origins_of = |view: &StreamView<'_>| -> Vec<usize> {
        let indices = view.origins().filter_map(|origin| {
            let api = origin.external.as_ref().map(|external| external.api.as_str());
            let domain = api.and_then(|api| api.strip_prefix("$JS.")?.strip_suffix(".API"));
            let cluster = domain.map_or(Some(view.cluster), |it| world.cluster_with_domain(it))?;
            index_of.get(&(world.topology().jetstream_of(cluster), origin.name.as_str())).copied()
        });
        indices.collect()
    };
    let mut is_seen = vec![false; streams.len()];
    let mut ordered = Vec::new();
    // Each entry is an index, and whether the origins of that stream have been handled.
    let mut stack: Vec<_> = (0..streams.len()).rev().map(|index| (index, false)).collect();
    while let Some((index, has_origins)) = stack.pop() {
        if has_origins {
            ordered.push(index);
        } else if !std::mem::replace(&mut is_seen[index], true) {
            stack.push((index, true));
            stack.extend(origins_of(&streams[index]).into_iter().rev().map(|it| (it, false)));
        }
    }
    let reaches_an_origin_twice = |start: &usize| {
        let mut reached = BTreeSet::from([*start]);
        let mut to_visit = vec![*start];
        while let Some(index) = to_visit.pop() {
            let view = &streams[index];
            for origin in origins_of(view) {
                if streams[origin].jetstream != view.jetstream {
                    continue;
                }
                if !reached.insert(origin) {
                    return true;
                }
                to_visit.push(origin);
            }
        }
        false
    };
    let (exceptions, others): (Vec<_>, Vec<_>) =
        ordered.into_iter().partition(reaches_an_origin_twice);
    exceptions.into_iter().rev().chain(others).map(|index| streams[index].clone()).collect()
}

fn stream_json(config: &StreamConfig) -> String {
    let mut config = StreamConfig { sealed: false, ..config.clone() };
    remove_reserved(&mut config.metadata);
    without_defaults(&config, |json| {
        stream::normalise_update(from_slice(json).ok()?, &|_| None).ok()
    })
}

fn consumer_json(config: &ConsumerConfig, stream: &StreamConfig) -> String {
    // A pause ends at a date of the simulation, and `durable_name` is the name.
    let mut config = ConsumerConfig { pause_until: None, name: String::new(), ..config.clone() };
    remove_reserved(&mut config.metadata);
    without_defaults(&config, |json| {
        let mut config = from_slice(json).ok()?;
        consumer::fill_in(&mut config, stream, false).ok().map(|()| config)
    })
}

/// Removes the entries that a server adds.
fn remove_reserved(metadata: &mut BTreeMap<String, String>) {
    metadata.retain(|key, _| !key.starts_with("_nats."));
}

/// Returns the JSON of a configuration without each setting that `fill_in` would give the same value.
/// `fill_in` reads JSON as a server does.
fn without_defaults<T: Serialize + PartialEq>(
    config: &T,
    fill_in: impl Fn(&[u8]) -> Option<T>,
) -> String {
    let Ok(Value::Object(mut settings)) = serde_json::to_value(config) else {
        return String::new();
    };
    remove_zero_values(&mut settings);
    let filled = |settings: &Map<String, Value>| fill_in(&serde_json::to_vec(settings).ok()?);
    if let Some(whole) = filled(&settings) {
        let keys: Vec<String> = settings.keys().cloned().collect();
        for key in keys.into_iter().filter(|key| !FIRST_KEYS.contains(&key.as_str())) {
            if let Some(value) = settings.remove(&key)
                && filled(&settings).as_ref() != Some(&whole)
            {
                settings.insert(key, value);
            }
        }
    }
    serde_json::to_string_pretty(&NameFirst(&settings)).unwrap_or_default() + "\n"
}

/// Removes the values that Go reads a missing key as, at any depth. Those of `metadata` are the user's.
fn remove_zero_values(object: &mut Map<String, Value>) {
    object.retain(|key, value| match value {
        Value::Object(_) if key == "metadata" => true,
        Value::Object(inner) => {
            remove_zero_values(inner);
            !inner.is_empty()
        }
        Value::Array(items) => {
            for inner in items.iter_mut().filter_map(Value::as_object_mut) {
                remove_zero_values(inner);
            }
            !items.is_empty()
        }
        Value::String(text) => !text.is_empty(),
        Value::Number(number) => number.as_u64() != Some(0),
        Value::Bool(is_on) => *is_on,
        Value::Null => false,
    });
}

/// An object that is written with [`FIRST_KEYS`] before its other keys.
struct NameFirst<'a>(&'a Map<String, Value>);

impl Serialize for NameFirst<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut entries: Vec<_> = self.0.iter().collect();
        entries.sort_by_key(|(key, _)| !FIRST_KEYS.contains(&key.as_str()));
        serializer.collect_map(entries)
    }
}
