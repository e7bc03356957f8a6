//! The state of a world as JSON, and the steps that store about the same on healthy servers without apps.
//!
//! The copy need not be exact: the console and the real CLI both start from it.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::Serialize;
use serde_json::{Value, json};
use windtunnel_engine::client::object::{CHUNK_SIZE, ObjectInfo};
use windtunnel_engine::client::{Dialect, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::Headers;
use windtunnel_engine::world::{ClusterId, World};

/// The shortest time limit in a copy, so that nothing expires while a slow machine works on it.
const SHORTEST_LIMIT: Span = Span::secs(3_600);
/// The headers of a stored message that only a server sets, or that would make a second publish fail.
const DROPPED_HEADERS: &[&str] = &["Nats-Expected-", "Nats-TTL", "Nats-Marker-Reason"];

/// A step towards the state that a line needs.
#[derive(Serialize)]
#[serde(tag = "op", rename_all = "snake_case")]
pub(crate) enum Step {
    /// Sends a request, and waits for its answer.
    Request { region: String, message: Draft },
    /// Waits until all servers know of the new streams and subscriptions.
    Settle,
    /// Kills a server, and waits until the others have a leader.
    Crash { region: String, server: String },
    /// Writes a file of this many letters `x`.
    File { name: String, size: u64 },
    /// Runs a command until it ends or listens.
    Run { region: String, words: Vec<String> },
}

/// The parts of a world that a copy omits or leaves unchanged.
pub(crate) struct Omissions {
    /// The stream, or the stream and its consumer, that the line is going to create.
    pub(crate) created: Option<(ClusterId, String, Option<String>)>,
    /// True if the line compares with the present limits, so that they must not be made longer. Streams with
    /// a short `max_age` then stay empty.
    pub(crate) keeps_limits: bool,
}

/// Returns the streams of a world with their consumers and messages.
pub(crate) fn stored(world: &World) -> Vec<Value> {
    let mut streams = Vec::new();
    for view in world.streams() {
        let mut messages = Vec::new();
        for message in view.best().into_iter().flat_map(|best| best.stream.store().iter_from(0)) {
            let headers: Vec<_> = message.headers.iter().flat_map(Headers::iter).collect();
            messages.push(json!({
                "seq": message.seq,
                "subject": &*message.subject,
                "headers": headers,
                "data": STANDARD.encode(&message.payload),
            }));
        }
        streams.push(json!({
            "region": world.past().cluster_name(view.cluster),
            "config": parsed(world.stream_info_json(view.cluster, view.name))["config"],
            "consumers": consumer_infos(world, view.cluster, view.name),
            "messages": messages,
        }));
    }
    streams
}

fn consumer_infos(world: &World, cluster: ClusterId, stream: &str) -> Vec<Value> {
    let consumers = world.consumers_of(cluster, stream);
    consumers.iter().map(|it| parsed(world.consumer_info_json(cluster, stream, it.name))).collect()
}

fn parsed(text: Option<String>) -> Value {
    serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default()
}

/// Returns the steps that create the streams and durable consumers of a world, and publish their messages.
pub(crate) fn copy(world: &World, omissions: &Omissions) -> Vec<Step> {
    let is_created = |cluster: ClusterId, stream: &str, consumer: Option<&str>| {
        let created = omissions.created.as_ref();
        created.is_some_and(|it| (it.0, &*it.1, it.2.as_deref()) == (cluster, stream, consumer))
    };
    let mut views = world.streams();
    views.retain(|view| !is_created(view.cluster, view.name, None));
    // A copy whose origin is missing tries again only seconds later.
    views.sort_by_key(|view| {
        (view.origins().next().is_some(), view.best().map(|best| best.stream.created()))
    });
    let mut creations = Vec::new();
    let mut contents = Vec::new();
    for view in views {
        let Some(best) = view.best() else { continue };
        let region = world.past().cluster_name(view.cluster);
        let request = |message| Step::Request { region: region.to_owned(), message };
        let api = |endpoint: String, body: Value| {
            let subject = format!("$JS.API.{endpoint}");
            request(Draft { subject, text: body.to_string(), ..Draft::default() })
        };
        let name = &**view.name;
        let mut config = json!(**best.stream.config());
        let expires_soon = is_short(&config["max_age"]);
        if !omissions.keeps_limits {
            lengthen(&mut config, &["max_age", "duplicate_window"]);
        }
        creations.push(api(format!("STREAM.CREATE.{name}"), config));
        for mut info in consumer_infos(world, view.cluster, name) {
            let mut config = info["config"].take();
            let Some(durable) = config["durable_name"].as_str().map(str::to_owned) else {
                continue;
            };
            if config["sourcing"] == true || is_created(view.cluster, name, Some(&durable)) {
                continue;
            }
            lengthen(&mut config, &["inactive_threshold"]);
            // The real servers' clock is far ahead of the world's.
            if info["paused"] == true {
                config["pause_until"] = "2100-01-01T00:00:00Z".into();
            }
            let body = json!({ "stream_name": name, "config": config });
            creations.push(api(format!("CONSUMER.CREATE.{name}.{durable}"), body));
        }
        if view.mirror().is_some() || expires_soon && omissions.keeps_limits {
            continue;
        }
        let messages = best.stream.store().iter_from(0);
        if let Some(store) = name.strip_prefix("OBJ_") {
            // Chunks are not text, so objects are put again.
            let metas =
                messages.filter_map(|it| ObjectInfo::read(&it.payload, Dialect::Python).ok());
            let objects: BTreeMap<String, ObjectInfo> =
                metas.map(|it| (it.name.clone(), it)).collect();
            for object in objects.into_values().filter(|it| !it.deleted && it.chunks > 0) {
                contents.extend(put(region, store, &object));
            }
            continue;
        }
        for message in messages {
            let headers = message.headers.iter().flat_map(Headers::iter);
            let mut headers: Vec<_> = headers.map(|(a, b)| (a.to_owned(), b.to_owned())).collect();
            if headers.iter().any(|(name, _)| name == "Nats-Stream-Source") {
                continue;
            }
            headers.retain(|(name, _)| !DROPPED_HEADERS.iter().any(|it| name.starts_with(it)));
            let text = String::from_utf8_lossy(&message.payload).into_owned();
            let subject = message.subject.to_string();
            contents.push(request(Draft { subject, headers, text, ..Draft::default() }));
        }
    }
    creations.into_iter().chain([Step::Settle]).chain(contents).collect()
}

fn put(region: &str, store: &str, object: &ObjectInfo) -> [Step; 2] {
    const FILE: &str = "earlier.bin";
    let chunk_size = object.size.div_ceil(object.chunks).min(u64::from(CHUNK_SIZE)).to_string();
    let words = ["object", "put", store, FILE, "--name", &object.name, "--chunk-size", &chunk_size];
    [
        Step::File { name: FILE.to_owned(), size: object.size },
        Step::Run { region: region.to_owned(), words: words.map(str::to_owned).into() },
    ]
}

fn is_short(limit: &Value) -> bool {
    limit.as_u64().is_some_and(|nanos| nanos > 0 && nanos < SHORTEST_LIMIT.as_nanos())
}

fn lengthen(config: &mut Value, limits: &[&str]) {
    for limit in limits {
        if is_short(&config[*limit]) {
            config[*limit] = SHORTEST_LIMIT.as_nanos().into();
        }
    }
}
