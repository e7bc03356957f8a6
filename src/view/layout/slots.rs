//! The places of streams, apps and rows on the stage, and the folded clusters.

use std::sync::Arc;

use crate::world::bucket::BucketKind;

/// The side of its cluster on which an app stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// The side of publishers.
    Left,
    /// The place of apps that belong to neither side.
    Middle,
    /// The side of receivers.
    Right,
}

/// The places of all streams and apps, in the order of first appearance.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Slots {
    pub(super) clusters: Vec<ClusterSlots>,
}

/// The places of a cluster.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct ClusterSlots {
    pub(super) servers: usize,
    pub(super) streams: Vec<Arc<str>>,
    /// The keys or objects of each stream that is shown as rows of them.
    rows: Vec<Vec<Row>>,
    pub(super) apps: Vec<(Arc<str>, Side)>,
    /// True if the user folded it, false if the user unfolded it; none if neither.
    pub(super) folded: Option<bool>,
    /// True if it is linked to all other clusters.
    pub(super) hub: bool,
    /// True if it was drawn as a summary last.
    drawn_folded: bool,
}

/// A row of a card: the place of a key or an object.
#[derive(Debug, Clone, PartialEq)]
pub struct Row {
    /// The name of the key or object.
    pub id: String,
    /// The earliest number of events at which it was seen. None if it was seen only on another branch.
    since: Option<u64>,
}

impl Row {
    /// Returns whether the key or object existed after this number of events. If not, it is still to come.
    pub fn was_there(&self, events: u64) -> bool {
        self.since.is_some_and(|since| since <= events)
    }
}

/// Returns the number of rows a stream takes: a bucket or a store is a card, which is as high as two tapes.
pub(super) fn rows_of(stream: &str) -> usize {
    if BucketKind::of_name(stream).is_some() { 2 } else { 1 }
}

impl ClusterSlots {
    /// Returns the number of rows that all its streams need.
    pub(super) fn rows_wanted(&self) -> usize {
        self.streams.iter().map(|name| rows_of(name)).sum()
    }
}

impl Slots {
    /// Creates places for clusters with these numbers of servers.
    pub fn new(servers: impl IntoIterator<Item = usize>) -> Self {
        let cluster = |servers| ClusterSlots { servers, ..ClusterSlots::default() };
        Self { clusters: servers.into_iter().map(cluster).collect() }
    }

    /// Sets the cluster that is linked to all others.
    pub fn with_hub(mut self, hub: Option<usize>) -> Self {
        if let Some(cluster) = hub.and_then(|hub| self.clusters.get_mut(hub)) {
            cluster.hub = true;
        }
        self
    }

    /// Folds or unfolds a cluster, whatever room there is.
    pub fn fold(&mut self, cluster: usize, folded: bool) {
        if let Some(cluster) = self.clusters.get_mut(cluster) {
            cluster.folded = Some(folded);
        }
    }

    /// Returns whether a cluster was drawn as a summary last.
    pub fn is_folded(&self, cluster: usize) -> bool {
        self.clusters.get(cluster).is_some_and(|cluster| cluster.drawn_folded)
    }

    /// Remembers which clusters are drawn as summaries.
    pub fn record_folds(&mut self, layout: &super::Layout) {
        for (cluster, drawn) in self.clusters.iter_mut().zip(&layout.clusters) {
            cluster.drawn_folded = drawn.folded;
        }
    }

    /// Returns the place of a stream among the tapes of its cluster, and assigns one if it has none.
    pub fn stream(&mut self, cluster: usize, name: &Arc<str>) -> Option<usize> {
        let streams = &mut self.clusters.get_mut(cluster)?.streams;
        Some(streams.iter().position(|known| known == name).unwrap_or_else(|| {
            streams.push(Arc::clone(name));
            streams.len() - 1
        }))
    }

    /// Gives a stream that has no tape that of the last one. Returns whether that was needed.
    pub fn reveal(&mut self, layout: &super::Layout, cluster: usize, name: &str) -> bool {
        let last = layout.clusters.get(cluster).and_then(|drawn| drawn.tapes.len().checked_sub(1));
        let (Some(last), Some(places)) = (last, self.clusters.get_mut(cluster)) else {
            return false;
        };
        let place = places.streams.iter().position(|known| **known == *name);
        let Some(place) = place.filter(|place| *place > last) else { return false };
        places.streams.swap(last, place);
        places.rows.resize(places.streams.len(), Vec::new());
        places.rows.swap(last, place);
        true
    }

    /// Returns the rows of a card that has `room` rows, after this number of events. A name keeps its row; a
    /// new one gets a free row or, if there is none, that of a name that no longer exists.
    pub fn rows(
        &mut self,
        (cluster, stream): (usize, usize),
        room: usize,
        names: &[&str],
        events: u64,
    ) -> &[Row] {
        let Some(places) = self.clusters.get_mut(cluster) else { return &[] };
        if places.rows.len() <= stream {
            places.rows.resize(stream + 1, Vec::new());
        }
        let Some(rows) = places.rows.get_mut(stream) else { return &[] };
        rows.retain(|row| row.since.is_some() || names.contains(&row.id.as_str()));
        for name in names {
            if let Some(row) = rows.iter_mut().find(|row| row.id == *name) {
                row.since = Some(row.since.map_or(events, |since| since.min(events)));
                continue;
            }
            let new = Row { id: (*name).to_owned(), since: Some(events) };
            let full = rows.len() >= room;
            let gone = rows.iter().position(|row| full && !names.contains(&row.id.as_str()));
            match gone.and_then(|gone| rows.get_mut(gone)) {
                Some(row) => *row = new,
                None => rows.push(new),
            }
        }
        rows
    }

    /// Removes the places of all other streams and apps: another branch of history may never have had them.
    /// Those that stay keep their place or move up.
    pub fn retain(&mut self, streams: &[(usize, Arc<str>)], apps: &[(usize, Arc<str>)]) {
        for (n, places) in self.clusters.iter_mut().enumerate() {
            let stays = |all: &[(usize, Arc<str>)], name: &Arc<str>| {
                all.iter().any(|(cluster, known)| *cluster == n && known == name)
            };
            places.apps.retain(|(name, _)| stays(apps, name));
            places.rows.resize(places.streams.len(), Vec::new());
            let rows = std::mem::take(&mut places.rows);
            let all = std::mem::take(&mut places.streams).into_iter().zip(rows);
            (places.streams, places.rows) = all.filter(|(name, _)| stays(streams, name)).unzip();
            for row in places.rows.iter_mut().flatten() {
                row.since = None;
            }
        }
    }

    /// Returns the place of an app among those of its cluster, and assigns one if it has none.
    pub fn app(&mut self, cluster: usize, name: &Arc<str>, side: Side) -> Option<usize> {
        let apps = &mut self.clusters.get_mut(cluster)?.apps;
        Some(apps.iter().position(|(known, _)| known == name).unwrap_or_else(|| {
            apps.push((Arc::clone(name), side));
            apps.len() - 1
        }))
    }
}
