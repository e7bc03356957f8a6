//! Finds the things of a world that a selector matches, which may have wildcards.

use windtunnel_engine::world::{StreamView, World};

use super::lookup;
use super::selector::{MessagePosition, Selector, name_matches};

impl Selector {
    /// Returns the things in this world that it matches.
    pub(crate) fn found(&self, world: &World) -> Vec<Self> {
        match self {
            Self::Stream(cluster, name) => streams(world, cluster, name)
                .map(|(in_cluster, view)| Self::Stream(in_cluster, view.name.to_string()))
                .collect(),
            Self::Message(cluster, name, MessagePosition::Any) => {
                let mut candidates = Vec::new();
                for (cluster, view) in streams(world, cluster, name) {
                    let store = view.best().map(|best| best.stream.store());
                    let messages = store.into_iter().flat_map(|store| store.iter_from(0));
                    candidates.extend(messages.map(|message| {
                        let place = MessagePosition::Sequence(message.seq);
                        Self::Message(cluster.clone(), view.name.to_string(), place)
                    }));
                }
                candidates
            }
            Self::Message(cluster, name, place) => streams(world, cluster, name)
                .map(|(in_cluster, view)| Self::Message(in_cluster, view.name.to_string(), *place))
                .collect(),
            Self::Consumer(cluster, stream, name) => world
                .consumers()
                .iter()
                .filter(|it| !it.is_hidden())
                .filter(|it| name_matches(stream, it.stream) && name_matches(name, it.name))
                .map(|it| (lookup::cluster(world, it.cluster), it))
                .filter(|(home, _)| name_matches(cluster, home))
                .map(|(home, it)| Self::Consumer(home, it.stream.to_string(), it.name.to_string()))
                .collect(),
            Self::Server(cluster, name) => world
                .servers()
                .map(|(id, ..)| (world.cluster_name(id), world.short_name(id)))
                .filter(|(home, server)| name_matches(cluster, home) && name_matches(name, server))
                .map(|(home, server)| Self::Server(home, server.to_owned()))
                .collect(),
            Self::App(name) => world
                .apps()
                .filter(|app| name_matches(name, world.name(*app)))
                .map(|app| Self::App(world.name(app).to_owned()))
                .collect(),
            Self::Link(..) => vec![self.clone()],
            Self::Key(cluster, name, key) => keys(world, cluster, name, key),
            Self::Store(cluster, name) => stores(world, cluster, name),
            Self::Object(cluster, store, name) => objects(world, cluster, store, name),
        }
    }
}

/// Returns the streams that match these names, each with its cluster's name.
fn streams<'a>(
    world: &'a World,
    in_cluster: &'a str,
    name: &'a str,
) -> impl Iterator<Item = (String, StreamView<'a>)> {
    let matching = world.streams().into_iter().filter(move |view| name_matches(name, view.name));
    let named = matching.map(|view| (lookup::cluster(world, view.cluster), view));
    named.filter(move |(cluster, _)| name_matches(in_cluster, cluster))
}

/// Returns the cluster, the name and the stream of each matching bucket. `prefix` is `KV_` or `OBJ_`.
fn buckets<'a>(
    world: &'a World,
    in_cluster: &'a str,
    bucket: &'a str,
    prefix: &'a str,
) -> impl Iterator<Item = (String, String, StreamView<'a>)> {
    streams(world, in_cluster, "*").filter_map(move |(cluster, view)| {
        let name =
            view.name.strip_prefix(prefix).filter(|name| name_matches(bucket, name))?.to_owned();
        Some((cluster, name, view))
    })
}

/// Returns the matching keys that have a message.
fn keys(world: &World, cluster: &str, bucket: &str, wanted: &str) -> Vec<Selector> {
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
fn stores(world: &World, cluster: &str, store: &str) -> Vec<Selector> {
    let matching = buckets(world, cluster, store, "OBJ_");
    matching.map(|(cluster, store, _)| Selector::Store(cluster, store)).collect()
}

/// Returns the matching objects that have a meta message.
fn objects(world: &World, cluster: &str, store: &str, wanted: &str) -> Vec<Selector> {
    let mut selectors = Vec::new();
    for (cluster, bucket, view) in buckets(world, cluster, store, "OBJ_") {
        let Some(best) = view.best() else { continue };
        let metas = lookup::metas(best.stream.store(), &bucket).into_iter();
        let matching = metas.filter(|info| name_matches(wanted, &info.name));
        selectors.extend(
            matching.map(|info| Selector::Object(cluster.clone(), bucket.clone(), info.name)),
        );
    }
    selectors
}
