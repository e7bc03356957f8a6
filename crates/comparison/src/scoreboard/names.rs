//! The names of the things that rows are about: none if there is only one such thing, and with the region if
//! there are several regions.

use std::collections::BTreeSet;

use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::results::StreamAddress;

use super::reading::RowSubject;

/// The names of the things in two runs.
pub(super) struct Names<'a> {
    worlds: [&'a World; 2],
    streams: BTreeSet<StreamAddress>,
    consumers: BTreeSet<RowSubject>,
}

impl<'a> Names<'a> {
    pub(super) fn new(worlds: [&'a World; 2]) -> Self {
        let mut names = Self { worlds, streams: BTreeSet::new(), consumers: BTreeSet::new() };
        for world in worlds {
            names.streams.extend(world.streams().iter().map(|stream| stream.address()));
            for consumer in world.consumers().iter().filter(|it| it.serves().is_none()) {
                names.consumers.insert(RowSubject::consumer(consumer));
            }
        }
        names
    }

    /// Returns the name of a subject, unless a reader could not mistake it for another.
    pub(super) fn name(&self, subject: &RowSubject) -> Option<String> {
        match subject {
            RowSubject::Run => None,
            RowSubject::App(app) => Some(app.to_string()),
            RowSubject::Read { app, name } => Some(format!("{name}, by {app}")),
            RowSubject::Stream(stream) => self.stream(stream),
            RowSubject::Consumer { .. } if self.consumers.iter().eq([subject]) => None,
            RowSubject::Consumer { stream, name } => Some(match self.stream(stream) {
                Some(stream) => format!("{name} of {stream}"),
                None => name.to_string(),
            }),
        }
    }

    /// Returns the name of a subject for a sentence, which needs one even if there is no other such thing.
    pub(super) fn full_name(&self, subject: &RowSubject) -> String {
        match subject {
            RowSubject::Stream(key) => {
                let name = self.stream(key).unwrap_or_else(|| key.name.to_string());
                let region = name.strip_prefix(&*key.name).unwrap_or_default();
                match BucketKind::from_stream_name(&key.name) {
                    Some(BucketKind::Bucket(bucket)) => format!("the bucket {bucket}{region}"),
                    Some(BucketKind::Store(store)) => format!("the object store {store}{region}"),
                    None => name,
                }
            }
            RowSubject::Consumer { name, .. } => {
                format!("the consumer {}", self.name(subject).unwrap_or_else(|| name.to_string()))
            }
            RowSubject::Read { app, name } => format!("{app}'s read of {name}"),
            RowSubject::App(app) => app.to_string(),
            RowSubject::Run => "a stream".to_owned(),
        }
    }

    fn stream(&self, key: &StreamAddress) -> Option<String> {
        if self.streams.iter().eq([key]) {
            return None;
        }
        let topology = self.worlds[0].topology();
        if topology.clusters.len() == 1 {
            return Some(key.name.to_string());
        }
        let view = self.worlds.iter().find_map(|world| world.stream_at(key));
        let cluster = view.map_or(key.jetstream.first_cluster(), |view| view.cluster);
        Some(match topology.cluster(cluster) {
            Some(cluster) => format!("{} in {}", key.name, cluster.name),
            None => key.name.to_string(),
        })
    }
}
