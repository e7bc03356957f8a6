//! The things related to the selected thing, or to the one under the pointer.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::{EventId, EventKind, ProcId};
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_query::Entity;
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::events::causes::root;
use windtunnel_query::names::Names;

use super::message_trace;

/// Everything related to one or two things.
#[derive(Debug, Clone, Default)]
pub struct Related {
    focus: Vec<Entity>,
    processes: BTreeSet<ProcId>,
    links: BTreeSet<(ProcId, ProcId)>,
    streams: BTreeSet<(ClusterId, Arc<str>)>,
    roots: BTreeSet<EventId>,
}

impl Related {
    /// Collects the processes, links, streams and events related to `things`.
    pub fn new<'a>(world: &World, things: impl IntoIterator<Item = &'a Entity>) -> Self {
        let mut related = Self::default();
        let names = Names::new(world);
        for thing in things {
            let thing = names.with_current_cluster(thing);
            related.add(names, &thing);
            related.focus.push(thing);
        }
        related
    }

    fn add(&mut self, names: Names<'_>, thing: &Entity) {
        match thing {
            Entity::Cluster(_) => {}
            Entity::Server(process) | Entity::App(process) => {
                self.processes.insert(*process);
            }
            Entity::Link(a, b) => {
                self.links.insert((*a, *b));
                self.processes.extend([*a, *b]);
            }
            Entity::Stream { cluster, name } | Entity::Message { cluster, stream: name, .. } => {
                self.streams.insert((*cluster, Arc::clone(name)));
                for stream in names.world().streams() {
                    if stream.cluster == *cluster && stream.name == name {
                        self.processes.extend(stream.replicas.iter().map(|r| r.server));
                    }
                }
            }
            Entity::Consumer { cluster, stream, name } => {
                self.streams.insert((*cluster, Arc::clone(stream)));
                if let Some(consumer) = names.world().consumer(*cluster, stream, name) {
                    self.processes.extend(consumer.replicas.iter().map(|r| r.server));
                }
            }
            Entity::Feed { .. } => {
                let Some(feed) = Feed::find(names.world(), thing) else { return };
                self.streams.insert((feed.cluster, Arc::clone(feed.stream)));
                if let Some(cluster) = feed.origin_cluster {
                    self.streams.insert((cluster, feed.source.name.as_str().into()));
                }
                let view = feed.view.as_ref();
                self.processes.extend(view.map(|view| view.server));
                self.processes.extend(view.and_then(|view| view.origin_server));
            }
            Entity::Event(event) => self.add_event(names, *event),
        }
    }

    /// Adds the path of the message that a client has just traced, as far as it has come.
    pub fn add_traced(&mut self, names: Names<'_>) {
        let Some(began) = message_trace::last(names.world()) else { return };
        for hop in message_trace::since(names.into(), began, EventId(names.trace().len())) {
            self.processes.insert(hop.at);
            for other in hop.to.iter().copied().chain(hop.from) {
                self.processes.insert(other);
                self.links.insert((hop.at.min(other), hop.at.max(other)));
            }
            if let (Some(stream), Some(cluster)) = (hop.stream, names.world().cluster_of(hop.at)) {
                self.streams.insert((cluster, Arc::clone(stream)));
            }
        }
    }

    fn add_event(&mut self, names: Names<'_>, id: EventId) {
        let Some(event) = names.event(id) else { return };
        self.roots.insert(root(names, id));
        self.processes.insert(event.place);
        let other = match &event.kind {
            EventKind::Sent { to, .. } => Some(*to),
            EventKind::Arrived { from, .. } => Some(*from),
            EventKind::LinkCut { peer }
            | EventKind::LinkBlocked { peer }
            | EventKind::LinkHealed { peer }
            | EventKind::LinkChanged { peer, .. } => Some(*peer),
            _ => None,
        };
        if let Some(other) = other {
            self.processes.insert(other);
            self.links.insert((event.place.min(other), event.place.max(other)));
        }
    }

    /// Returns whether `thing` is one of the focused entities, which were passed to [`Self::new`].
    pub fn is_focus(&self, thing: &Entity) -> bool {
        self.focus.contains(thing)
    }

    /// Returns whether a process is related to the focused entities.
    pub fn process(&self, process: ProcId) -> bool {
        self.processes.contains(&process)
    }

    /// Returns whether the link between two processes is related to the focused entities.
    pub fn link(&self, a: ProcId, b: ProcId) -> bool {
        self.links.contains(&(a.min(b), a.max(b)))
    }

    /// Returns whether a stream is related to the focused entities.
    pub fn stream(&self, cluster: ClusterId, name: &Arc<str>) -> bool {
        self.streams.iter().any(|(c, n)| *c == cluster && n == name)
    }

    /// Returns whether an event has the same root cause as a focused event.
    pub fn event(&self, names: Names<'_>, event: EventId) -> bool {
        !self.roots.is_empty() && self.roots.contains(&root(names, event))
    }
}
