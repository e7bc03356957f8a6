//! Says whether a query finds anything in a world, and which names it could have used there. A check needs
//! both to tell a misspelt name from a thing that has no such value.

use std::collections::BTreeSet;

use windtunnel_engine::nats::subject;
use windtunnel_engine::world::World;

use super::{ConditionValue, Context, MessagePosition, Query, Selector};

/// One of the names in a query.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueryName {
    /// The kind of thing that it names, such as `bucket`.
    pub noun: &'static str,
    /// The name as the query has it.
    pub wanted: String,
    /// The names that exist in its place.
    pub known: BTreeSet<String>,
}

impl Query {
    /// Returns whether the thing that it names exists, or one that its wildcard matches.
    pub fn has_thing(&self, world: &World) -> bool {
        let Self::Of(thing, _) = self else { return true };
        thing.located(world).is_ok_and(|located| !located.found(world).is_empty())
    }

    /// Returns whether its thing exists and has its attribute. With a wildcard, any matching thing is enough;
    /// for a message with a number, its stream is.
    pub fn has_value(&self, world: &World) -> bool {
        let Self::Of(thing, _) = self else { return true };
        if !self.has_thing(world) {
            return false;
        }
        !self.is_single()
            || matches!(thing, Selector::Message(.., MessagePosition::Sequence(_)))
            || self.answer(world, &Context::now(world)) != ConditionValue::None
    }

    /// Returns its names that are no wildcards, the outermost first: a region, its bucket, and a key there.
    pub fn names(&self, world: &World) -> Vec<QueryName> {
        let Self::Of(thing, _) = self else { return Vec::new() };
        let any = || "*".to_owned();
        let within = |cluster: &String| if cluster.is_empty() { any() } else { cluster.clone() };
        let name = |noun, wanted: &String, all: Selector, prefix: &str| {
            let mut known = BTreeSet::new();
            for found in all.found(world) {
                let name = if let Selector::Server(_, name) = found { name } else { found.name() };
                known.extend(name.strip_prefix(prefix).map(str::to_owned));
            }
            QueryName { noun, wanted: wanted.clone(), known }
        };
        let region = |wanted: &String| {
            let known = world.topology().clusters.iter().map(|it| it.name.clone()).collect();
            QueryName { noun: "region", wanted: wanted.clone(), known }
        };
        let in_region = |cluster, noun, wanted, prefix| {
            vec![
                region(cluster),
                name(noun, wanted, Selector::Stream(within(cluster), any()), prefix),
            ]
        };
        let (mut names, innermost) = match thing {
            Selector::Stream(cluster, stream) | Selector::Message(cluster, stream, _) => {
                (in_region(cluster, "stream", stream, ""), None)
            }
            Selector::Consumer(cluster, stream, consumer) => {
                let all = Selector::Consumer(within(cluster), stream.clone(), any());
                (
                    in_region(cluster, "stream", stream, ""),
                    Some(name("consumer", consumer, all, "")),
                )
            }
            Selector::Key(cluster, bucket, key) => {
                let all = Selector::Key(within(cluster), bucket.clone(), ">".to_owned());
                (in_region(cluster, "bucket", bucket, "KV_"), Some(name("key", key, all, "")))
            }
            Selector::Store(cluster, store) => {
                (in_region(cluster, "object store", store, "OBJ_"), None)
            }
            Selector::Object(cluster, store, object) => {
                let all = Selector::Object(within(cluster), store.clone(), any());
                (
                    in_region(cluster, "object store", store, "OBJ_"),
                    Some(name("object", object, all, "")),
                )
            }
            Selector::Server(cluster, server) => {
                let all = Selector::Server(within(cluster), any());
                (vec![region(cluster)], Some(name("server", server, all, "")))
            }
            Selector::App(app) => (Vec::new(), Some(name("app", app, Selector::App(any()), ""))),
            Selector::Link(..) => (Vec::new(), None),
        };
        names.extend(innermost);
        names.retain(|name| !name.wanted.is_empty() && subject::is_literal(&name.wanted));
        names
    }
}
