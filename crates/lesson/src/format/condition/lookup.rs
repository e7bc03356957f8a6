//! Finds the parts of the world from which the attributes of one thing are read.

use windtunnel_engine::client::object::{ObjectInfo, name};
use windtunnel_engine::client::{Client, Dialect};
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterId, ConsumerView, StreamView, World};

use super::selector::Selector;

/// A request for an attribute of one thing. Its methods return `None` if the world lacks that thing.
#[derive(Clone, Copy)]
pub(super) struct Lookup<'a> {
    pub(super) world: &'a World,
    /// The thing, with its cluster and without a wildcard.
    pub(super) thing: &'a Selector,
    /// The attribute's argument; empty if it has none.
    pub(super) argument: &'a str,
}

impl<'a> Lookup<'a> {
    /// Returns the stream that the thing is, or that holds it.
    pub(super) fn stream(self) -> Option<StreamView<'a>> {
        let find = |cluster, name: &str| self.world.stream(self.world.cluster_id(cluster)?, name);
        match self.thing {
            Selector::Stream(cluster, stream)
            | Selector::Message(cluster, stream, _)
            | Selector::Consumer(cluster, stream, _) => find(cluster, stream),
            Selector::Key(cluster, bucket, _) => find(cluster, &format!("KV_{bucket}")),
            Selector::Store(cluster, store) | Selector::Object(cluster, store, _) => {
                find(cluster, &name::stream(store))
            }
            Selector::Server(..) | Selector::App(_) | Selector::Link(..) => None,
        }
    }

    /// Returns the messages of that stream, as its best replica has them.
    pub(super) fn messages(self) -> Option<&'a MessageStore> {
        Some(self.stream()?.best()?.stream.store())
    }

    pub(super) fn consumer(self) -> Option<ConsumerView<'a>> {
        let Selector::Consumer(cluster, stream, name) = self.thing else { return None };
        self.world.consumer(self.world.cluster_id(cluster)?, stream, name)
    }

    /// Returns the process of a server or an app.
    pub(super) fn process(self) -> Option<ProcId> {
        let world = self.world;
        match self.thing {
            Selector::Server(cluster, name) => {
                let process = world.process(&format!("{cluster}/{name}"));
                process.filter(|process| world.server(*process).is_some())
            }
            Selector::App(name) => world.apps().find(|app| world.name(*app) == name),
            _ => None,
        }
    }

    /// Returns the client of an app, if it uses the built-in library.
    pub(super) fn client(self) -> Option<&'a Client> {
        self.world.client(self.process()?)
    }

    /// Returns the full name of a server, as the value of an attribute.
    pub(super) fn server_name(self, server: ProcId) -> String {
        self.world.name(server).to_owned()
    }
}

/// Returns the name of a cluster of the topology.
pub(super) fn cluster(world: &World, index: ClusterId) -> String {
    world.topology().cluster(index).map_or_else(String::new, |cluster| cluster.name.clone())
}

/// Returns the last meta message of every object.
pub(super) fn metas(store: &MessageStore, bucket: &str) -> Vec<ObjectInfo> {
    let metas = name::metas(bucket);
    let last = store.subjects(&metas).filter_map(|(subject, _)| store.last_of(subject));
    last.filter_map(|message| ObjectInfo::read(&message.payload, Dialect::Python).ok()).collect()
}
