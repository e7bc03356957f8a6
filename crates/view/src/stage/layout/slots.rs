//! The places of streams, apps and rows on the stage, and the folded clusters.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use windtunnel_engine::world::Topology;
use windtunnel_engine::world::bucket::BucketKind;

/// The side of its cluster on which an app stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// The side of publishers.
    Left,
    /// The place of apps that belong to neither side.
    Middle,
    /// The side of receivers.
    Right,
    /// The place of consoles: the middle or, in a folded region, its upper edge.
    Console,
}

/// When regions are unfolded without the user's request.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Unfolding {
    /// Never.
    #[default]
    OnRequest,
    /// Until there is a second region, or the streams need the room.
    WhileSmall,
    /// Always: servers or hops are the topic.
    Always,
}

/// The place of an app.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct AppSlot {
    pub(super) name: Arc<str>,
    pub(super) side: Side,
}

/// The rows that a stream needs around its tape.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StreamNeeds {
    /// Above it, for arrows with a label.
    pub(crate) inlets: usize,
    /// Below it, for consumers.
    pub(crate) consumers: usize,
}

/// The places of all streams and apps, in the order of first appearance.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Slots {
    pub(super) clusters: Vec<ClusterSlots>,
    /// The rule for showing the servers of a cluster.
    pub unfolding: Unfolding,
    /// True if two regions stand below each other, which suits the narrow stage beside a lesson's text.
    pub stacks_pair: bool,
}

/// The places of a cluster.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct ClusterSlots {
    pub(super) name: String,
    pub(super) servers: usize,
    pub(super) streams: Vec<StreamSlot>,
    pub(super) apps: Vec<AppSlot>,
    /// True if the user folded it, false if the user unfolded it; none if neither.
    pub(super) folded: Option<bool>,
    /// True if it is linked to all other clusters, and these are several.
    pub(super) is_hub: bool,
    /// The clusters that it dials.
    pub(super) links: Vec<usize>,
}

/// A row of a card: the place of a key or an object.
#[derive(Debug, Clone, PartialEq)]
pub struct Row {
    /// The name of the key or object.
    pub(crate) id: String,
    /// The earliest number of events at which it was seen. None if it was seen only on another branch.
    since: Option<u64>,
}

impl Row {
    /// Returns whether the key or object existed after this number of events. If not, it is still to come.
    pub(crate) fn was_there(&self, events: u64) -> bool {
        self.since.is_some_and(|since| since <= events)
    }
}

/// The place of a stream.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct StreamSlot {
    pub(super) name: Arc<str>,
    /// Its keys or objects, if it is shown as rows of them.
    rows: Vec<Row>,
    /// The most that it has needed, so that a consumer that comes and goes moves things only once.
    pub(super) needs: StreamNeeds,
}

impl StreamSlot {
    /// Returns the number of keys or objects on its card; none if it is neither a bucket nor a store.
    pub(super) fn card_rows(&self) -> Option<usize> {
        BucketKind::of_name(&self.name).map(|_| self.rows.len())
    }
}

impl Slots {
    /// Creates places for clusters with these numbers of servers.
    pub fn new(servers: impl IntoIterator<Item = usize>) -> Self {
        let cluster = |servers| ClusterSlots { servers, ..ClusterSlots::default() };
        Self { clusters: servers.into_iter().map(cluster).collect(), ..Self::default() }
    }

    /// Sets the cluster that is linked to all others.
    #[cfg(test)]
    pub(crate) fn with_hub(mut self, hub: Option<usize>) -> Self {
        if let Some(cluster) = hub.and_then(|hub| self.clusters.get_mut(hub)) {
            cluster.is_hub = true;
        }
        self
    }

    /// Makes room for exactly the clusters and servers of a topology, which changes as its world grows.
    pub fn fit(&mut self, topology: &Topology) {
        let count = topology.clusters.len();
        let links =
            |name: &str| topology.links.iter().filter(|l| l.from == name || l.to == name).count();
        let hub =
            topology.clusters.iter().position(|one| count > 2 && links(&one.name) + 1 == count);
        self.clusters.resize_with(count, ClusterSlots::default);
        for (n, (places, cluster)) in self.clusters.iter_mut().zip(&topology.clusters).enumerate() {
            places.name.clone_from(&cluster.name);
            places.servers = cluster.servers.len();
            places.is_hub = hub == Some(n);
            let own = topology.links.iter().filter(|link| link.from == cluster.name);
            places.links = own
                .filter_map(|link| topology.clusters.iter().position(|it| it.name == link.to))
                .collect();
        }
    }

    /// Folds or unfolds a cluster, whatever room there is.
    pub fn fold(&mut self, cluster: usize, folded: bool) {
        if let Some(cluster) = self.clusters.get_mut(cluster) {
            cluster.folded = Some(folded);
        }
    }

    /// Returns the place of a stream among the tapes of its cluster, and assigns one if it has none.
    pub fn stream(&mut self, cluster: usize, name: &Arc<str>) -> Option<usize> {
        let streams = &mut self.clusters.get_mut(cluster)?.streams;
        Some(streams.iter().position(|known| known.name == *name).unwrap_or_else(|| {
            streams.push(StreamSlot {
                name: Arc::clone(name),
                rows: Vec::new(),
                needs: StreamNeeds::default(),
            });
            streams.len() - 1
        }))
    }

    /// Takes over which clusters the user has folded and unfolded elsewhere.
    pub fn fold_like(&mut self, other: &Self) {
        self.stacks_pair = other.stacks_pair;
        for (own, other) in self.clusters.iter_mut().zip(&other.clusters) {
            own.folded = other.folded;
        }
    }

    /// Makes room for the rows around a stream.
    pub(crate) fn reserve(&mut self, cluster: usize, stream: usize, needs: StreamNeeds) {
        if let Some(slot) =
            self.clusters.get_mut(cluster).and_then(|places| places.streams.get_mut(stream))
        {
            slot.needs.inlets = slot.needs.inlets.max(needs.inlets);
            slot.needs.consumers = slot.needs.consumers.max(needs.consumers);
        }
    }

    /// Returns the rows of a card that has `room` rows, after this number of events. A name keeps its row; a
    /// new one gets a free row or, if there is none, that of a name that no longer exists.
    pub(crate) fn rows(
        &mut self,
        cluster: usize,
        stream: usize,
        room: usize,
        names: &[&str],
        events: u64,
    ) -> &[Row] {
        let slot = self.clusters.get_mut(cluster).and_then(|places| places.streams.get_mut(stream));
        let Some(StreamSlot { rows, .. }) = slot else { return &[] };
        let existing: BTreeSet<&str> = names.iter().copied().collect();
        let exists = |row: &Row| existing.contains(row.id.as_str());
        rows.retain(|row| row.since.is_some() || exists(row));
        for row in rows.iter_mut().filter(|row| exists(row)) {
            row.since = Some(row.since.map_or(events, |since| since.min(events)));
        }
        let placed: BTreeSet<&str> = rows.iter().map(|row| row.id.as_str()).collect();
        let new: Vec<&str> = names.iter().copied().filter(|name| !placed.contains(name)).collect();
        let gone = rows.iter().enumerate().filter(|(_, row)| !exists(row));
        let mut gone: VecDeque<usize> = gone.map(|(index, _)| index).collect();
        for name in new {
            let row = Row { id: name.to_owned(), since: Some(events) };
            let reused = gone.pop_front_if(|_| rows.len() >= room);
            match reused.and_then(|index| rows.get_mut(index)) {
                Some(old) => *old = row,
                None => rows.push(row),
            }
        }
        rows
    }

    /// Removes the places of all other streams and apps: another branch of history may never have had them.
    /// Those that stay keep their place or move up.
    pub(crate) fn retain(&mut self, streams: &[(usize, Arc<str>)], apps: &[(usize, Arc<str>)]) {
        for (n, places) in self.clusters.iter_mut().enumerate() {
            let stays = |all: &[(usize, Arc<str>)], name: &Arc<str>| {
                all.iter().any(|(cluster, known)| *cluster == n && known == name)
            };
            places.apps.retain(|app| stays(apps, &app.name));
            places.streams.retain(|stream| stays(streams, &stream.name));
            for row in places.streams.iter_mut().flat_map(|stream| &mut stream.rows) {
                row.since = None;
            }
        }
    }

    /// Returns the place of an app among those of its cluster, and assigns one if it has none.
    pub(crate) fn app(&mut self, cluster: usize, name: &Arc<str>, side: Side) -> Option<usize> {
        let apps = &mut self.clusters.get_mut(cluster)?.apps;
        Some(apps.iter().position(|known| known.name == *name).unwrap_or_else(|| {
            apps.push(AppSlot { name: Arc::clone(name), side });
            apps.len() - 1
        }))
    }
}
