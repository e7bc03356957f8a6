//! The things a learner has looked at: on the page, or by reading them from the servers at a console.

use std::sync::Arc;

use serde_json::Value;

use windtunnel_engine::client::object::{ObjectResult, name};
use windtunnel_engine::client::{Call, CallOutcome, Delivery, Draft, OpRecord, kv};
use windtunnel_engine::nats::Message;
use windtunnel_engine::world::{ClusterId, World};

use super::context::{Context, ViewedItem};
use super::lookup;
use super::selector::{MessagePosition, Selector, key_matches, name_matches};

/// Returns whether the learner has looked at a thing, on the page or at a console.
pub(super) fn has_looked_at(world: &World, context: &Context, thing: &Selector) -> bool {
    let is_thing = |looked: &ViewedItem| is_selected(world, looked, thing);
    context.looked.iter().any(is_thing) || read_by_clients(world, context).iter().any(is_thing)
}

/// Returns whether a cluster whose name matches `wanted` belongs to the same JetStream as `cluster`, so that
/// stream names mean the same in both.
fn shares_jetstream(world: &World, wanted: &str, cluster: ClusterId) -> bool {
    let topology = world.topology();
    let mut clusters = topology.cluster_ids();
    clusters.any(|n| {
        topology.jetstream_of(n) == topology.jetstream_of(cluster)
            && name_matches(wanted, &lookup::cluster(world, n))
    })
}

/// Returns whether a selector matches an item that the learner has looked at.
fn is_selected(world: &World, looked: &ViewedItem, thing: &Selector) -> bool {
    let here = |wanted: &str, cluster: ClusterId| shares_jetstream(world, wanted, cluster);
    match (thing, looked) {
        (Selector::Server(cluster, server), ViewedItem::Server(id)) => {
            name_matches(cluster, &world.cluster_name(*id))
                && name_matches(server, world.short_name(*id))
        }
        (Selector::App(app), ViewedItem::App(id)) => name_matches(app, world.name(*id)),
        (Selector::Stream(in_cluster, stream), ViewedItem::Stream { cluster, name }) => {
            here(in_cluster, *cluster) && name_matches(stream, name)
        }
        (Selector::Store(in_cluster, store), ViewedItem::Stream { cluster, name: stream }) => {
            here(in_cluster, *cluster)
                && name::bucket_of(stream).is_some_and(|bucket| name_matches(store, bucket))
        }
        (
            Selector::Consumer(in_cluster, parent, consumer),
            ViewedItem::Consumer { cluster, stream, name },
        ) => {
            here(in_cluster, *cluster)
                && name_matches(parent, stream)
                && name_matches(consumer, name)
        }
        (Selector::Key(in_cluster, parent, wanted), ViewedItem::Key { cluster, bucket, key }) => {
            here(in_cluster, *cluster) && name_matches(parent, bucket) && key_matches(wanted, key)
        }
        (
            Selector::Object(in_cluster, parent, object),
            ViewedItem::Object { cluster, store, name },
        ) => {
            here(in_cluster, *cluster) && name_matches(parent, store) && name_matches(object, name)
        }
        (thing, ViewedItem::Message { cluster, stream, seq }) => {
            is_message(world, *cluster, stream, *seq, thing)
        }
        _ => false,
    }
}

/// Returns whether a message is the given one, or belongs to the given key or object.
fn is_message(world: &World, cluster: ClusterId, stream: &str, seq: u64, thing: &Selector) -> bool {
    let view = world.stream(cluster, stream);
    let store = view.as_ref().and_then(|view| view.best()).map(|best| best.stream.store());
    let subject = || store.and_then(|store| store.get(seq)).map(|message| message.subject.clone());
    let here = |wanted: &str| shares_jetstream(world, wanted, cluster);
    match thing {
        Selector::Message(in_cluster, parent, place) => {
            here(in_cluster)
                && name_matches(parent, stream)
                && match place {
                    MessagePosition::Any => true,
                    MessagePosition::Sequence(wanted) => *wanted == seq,
                    MessagePosition::First => store.is_some_and(|store| store.first_seq() == seq),
                    MessagePosition::Last => store.is_some_and(|store| store.last_seq() == seq),
                }
        }
        Selector::Key(in_cluster, parent, wanted) => {
            let bucket = stream.strip_prefix("KV_").filter(|bucket| name_matches(parent, bucket));
            here(in_cluster)
                && bucket.zip(subject()).is_some_and(|(bucket, subject)| {
                    let key = subject.strip_prefix(&*format!("$KV.{bucket}."));
                    key.is_some_and(|key| key_matches(wanted, key))
                })
        }
        Selector::Object(in_cluster, parent, object) => {
            let bucket = name::bucket_of(stream).filter(|bucket| name_matches(parent, bucket));
            let meta = |bucket| (object != "*").then(|| name::meta(bucket, object));
            here(in_cluster)
                && bucket.zip(subject()).is_some_and(|(bucket, subject)| {
                    meta(bucket).is_none_or(|meta| *subject == *meta)
                })
        }
        _ => false,
    }
}

/// Returns the things that people have read through clients since the condition's beginning.
fn read_by_clients(world: &World, context: &Context) -> Vec<ViewedItem> {
    let mut found = Vec::new();
    for (process, _, client) in world.clients() {
        let home = world.cluster_of(process).unwrap_or(ClusterId::FIRST);
        let asked = client.ops().filter(|(_, op)| !op.own && op.part_of.is_none());
        for (_, op) in asked.filter(|(_, op)| op.started >= context.at) {
            ReadCollector { world, home, found: &mut found }.add_operation(op);
        }
    }
    found
}

/// Collects the things that an operation has read.
struct ReadCollector<'a> {
    world: &'a World,
    /// The cluster of the client.
    home: ClusterId,
    found: &'a mut Vec<ViewedItem>,
}

impl ReadCollector<'_> {
    fn cluster(&self, domain: Option<&str>) -> ClusterId {
        domain.and_then(|domain| self.world.cluster_with_domain(domain)).unwrap_or(self.home)
    }

    fn add_operation(&mut self, op: &OpRecord) {
        for (_, message) in &op.received {
            self.add_delivery(message);
        }
        let cluster = self.cluster(op.call.domain());
        match (&*op.call, op.outcome.as_deref()) {
            (
                Call::Api { subject, .. } | Call::Request { message: Draft { subject, .. }, .. },
                Some(CallOutcome::Replies(items)),
            ) => {
                for reply in items {
                    self.add_api_reply(subject, reply);
                }
            }
            (_, Some(CallOutcome::Fetched { messages, .. })) => {
                for message in messages {
                    self.add_delivery(message);
                }
            }
            (Call::Kv(op), Some(CallOutcome::Kv(Ok(got)))) => {
                let bucket: Arc<str> = op.bucket.as_str().into();
                let key = |entry: &kv::KvEntry| ViewedItem::Key {
                    cluster,
                    bucket: Arc::clone(&bucket),
                    key: entry.key.as_str().into(),
                };
                match got {
                    kv::KvResult::Entry(entry) => self.found.push(key(entry)),
                    kv::KvResult::Entries(items) => self.found.extend(items.iter().map(key)),
                    kv::KvResult::Bucket(info) => self.add_stream(cluster, &info.config.name),
                    _ => {}
                }
            }
            (Call::Object(op), Some(CallOutcome::Object(Ok(done)))) => {
                let store: Arc<str> = op.bucket.as_str().into();
                let object = |name: &str| ViewedItem::Object {
                    cluster,
                    store: Arc::clone(&store),
                    name: name.into(),
                };
                match done {
                    ObjectResult::Info(info, _) => self.found.push(object(&info.name)),
                    ObjectResult::Downloaded(got) => self.found.push(object(&got.info.name)),
                    ObjectResult::List(items) => {
                        self.found.extend(items.iter().map(|(info, _)| object(&info.name)));
                    }
                    ObjectResult::Bucket(info) => self.add_stream(cluster, &info.config.name),
                    _ => {}
                }
            }
            _ => {}
        }
    }

    fn add_stream(&mut self, cluster: ClusterId, name: &str) {
        self.found.push(ViewedItem::Stream { cluster, name: name.into() });
    }

    /// Adds a message that a consumer delivered.
    fn add_delivery(&mut self, message: &Message) {
        if let Some(delivery) = Delivery::from_message(message) {
            let cluster = self.cluster(delivery.domain.as_deref());
            let Delivery { stream, stream_seq: seq, .. } = delivery;
            self.found.push(ViewedItem::Message { cluster, stream, seq });
        }
    }

    /// Adds the things in an answer of the JetStream API: `$JS.API.STREAM.INFO.ORDERS`, or with a domain
    /// after `$JS`.
    fn add_api_reply(&mut self, subject: &str, reply: &Message) {
        let Some(rest) = subject.strip_prefix("$JS.") else { return };
        let Some((domain, call)) = rest.split_once("API.") else { return };
        let cluster = self.cluster(domain.strip_suffix('.'));
        let body: Value = serde_json::from_slice(&reply.payload).unwrap_or_default();
        let text = |value: &Value| value.as_str().map(Arc::<str>::from);
        let array =
            |list: &str| body.get(list).and_then(Value::as_array).cloned().unwrap_or_default();
        let words: Vec<&str> = call.split('.').collect();
        match words.as_slice() {
            ["STREAM", "INFO", name] if body.get("config").is_some() => {
                self.add_stream(cluster, name)
            }
            ["STREAM", "LIST"] => {
                for name in array("streams").iter().filter_map(|info| text(&info["config"]["name"]))
                {
                    self.add_stream(cluster, &name);
                }
            }
            ["CONSUMER", "INFO" | "LIST", stream, ..] => {
                let listed = array("consumers");
                let names = listed.iter().chain([&body]).filter_map(|info| text(&info["name"]));
                self.found.extend(names.map(|name| ViewedItem::Consumer {
                    cluster,
                    stream: (*stream).into(),
                    name,
                }));
            }
            ["STREAM", "MSG", "GET", stream] | ["DIRECT", "GET", stream, ..] => {
                let seq_in_header = reply.header("Nats-Sequence").and_then(|seq| seq.parse().ok());
                if let Some(seq) = body["message"]["seq"].as_u64().or(seq_in_header) {
                    self.found.push(ViewedItem::Message { cluster, stream: (*stream).into(), seq });
                }
            }
            _ => {}
        }
    }
}
