//! The traffic that is shown, and the events that count as steps.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{EventKind, Trace};
use windtunnel_engine::world::{Event, Node};
use windtunnel_model::MarkKind;
use windtunnel_model::traffic_class::Class;

use super::kinds;

/// The hidden classes of traffic. Hidden traffic is not drawn, and its arrival is no step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Filter {
    hidden: BTreeSet<Class>,
}

impl Filter {
    /// Returns the default for a world with this number of clusters: heartbeats and protocol are hidden, and
    /// with more than one cluster also the Raft traffic.
    pub fn for_clusters(clusters: usize) -> Self {
        let mut hidden = BTreeSet::from([Class::Heartbeat, Class::Protocol]);
        if clusters > 1 {
            hidden.extend([Class::Replicate, Class::ReplicateAck, Class::Vote]);
        }
        Self { hidden }
    }

    /// Returns whether a class is shown.
    pub fn shows(&self, class: Class) -> bool {
        !self.hidden.contains(&class)
    }

    /// Returns whether all of [`Class::INNER`] is shown.
    pub fn shows_inner(&self) -> bool {
        Class::INNER.into_iter().all(|class| self.shows(class))
    }

    /// Shows or hides a class. Returns whether that changed the filter.
    pub fn set(&mut self, class: Class, shown: bool) -> bool {
        if shown { self.hidden.remove(&class) } else { self.hidden.insert(class) }
    }
}

/// How an event appears on the page: as traffic, or as a mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Appearance {
    /// A frame leaves.
    Leaves(Class),
    /// A frame arrives.
    Arrives(Class),
    /// A frame gets lost.
    Lost(Class),
    /// Something happens at a process.
    Mark {
        /// The kind of mark that the diagram draws.
        kind: MarkKind,
        /// True if it is a step by itself, and not part of an arrival.
        is_step: bool,
    },
}

impl Appearance {
    /// Returns how an event appears, regardless of any filter; `None` if it is never visible.
    pub fn from_event(trace: &Trace<Node>, event: &Event) -> Option<Self> {
        let class = |sent| trace.get(sent).and_then(|sent| Class::from_event(trace, sent));
        match &event.kind {
            EventKind::Sent { .. } => Class::from_event(trace, event).map(Self::Leaves),
            EventKind::Arrived { sent, .. } => class(*sent).map(Self::Arrives),
            EventKind::Dropped { sent, .. } => class(*sent).map(Self::Lost),
            _ => kinds::kind_info(event)
                .mark
                .map(|mark| Self::Mark { kind: mark.kind, is_step: mark.is_step }),
        }
    }

    /// Returns whether it passes a filter.
    pub(crate) fn is_shown(self, filter: &Filter) -> bool {
        match self {
            Self::Leaves(class) | Self::Arrives(class) | Self::Lost(class) => filter.shows(class),
            Self::Mark { kind: MarkKind::Election | MarkKind::Committed, .. } => {
                filter.shows(Class::Replicate)
            }
            Self::Mark { .. } => true,
        }
    }

    /// Returns whether it is a step of its own.
    pub fn is_step(self, filter: &Filter) -> bool {
        match self {
            Self::Leaves(_) => false,
            Self::Mark { is_step, .. } => is_step && self.is_shown(filter),
            Self::Arrives(_) | Self::Lost(_) => self.is_shown(filter),
        }
    }

    /// Returns the class, if it is traffic.
    pub fn class(self) -> Option<Class> {
        match self {
            Self::Leaves(class) | Self::Arrives(class) | Self::Lost(class) => Some(class),
            Self::Mark { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn raft_traffic_is_hidden_by_default_with_several_clusters() {
        let one = Filter::for_clusters(1);
        assert!(one.shows(Class::Replicate) && !one.shows(Class::Heartbeat));
        assert!(!one.shows_inner(), "only a part of it");
        let mut three = Filter::for_clusters(3);
        assert!(!three.shows(Class::Replicate));
        assert!(three.shows(Class::Publish) && three.shows(Class::Mirror));
        for class in Class::INNER {
            assert!(three.set(class, true));
        }
        assert!(three.shows_inner());
        assert!(!three.shows(Class::Protocol), "that is another matter");
    }
}
