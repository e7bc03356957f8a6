//! Estimates the work of evaluating a condition, before it is done. The unit is reading one event of the
//! trace, which takes a browser about 20 ns.

use windtunnel_engine::world::World;

use super::{Condition, MessagePosition, Query, Selector};

/// The most that conditions may cost where their evaluation cannot pause: about as much as a slice.
pub(crate) const MAX_COST_AT_ONCE: u64 = 3_000_000;

/// The cost of finding a thing, for each stream and consumer of the world.
const LOOKUP_COST_PER_ASSET: u64 = 30;
/// The number of bytes of a payload that cost one unit.
const BYTES_PER_UNIT: u64 = 32;
/// The largest payload, in bytes: the servers' `max_payload`.
const MAX_PAYLOAD: u64 = 1 << 20;

/// The numbers of a world on which the cost depends.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Extent {
    /// The number of events that conditions have to read.
    events: u64,
    /// The number of streams and consumers.
    assets: u64,
    /// The number of servers and apps.
    processes: u64,
    /// The number of messages in all streams.
    messages: u64,
    /// The number of bytes in all streams.
    bytes: u64,
}

impl Extent {
    /// Measures a world, in which conditions count from the moment `since`.
    pub(crate) fn measure(world: &World, since: &World) -> Self {
        let streams = world.streams();
        let stores = || streams.iter().filter_map(|view| Some(view.best()?.stream.store()));
        Self {
            events: world.sim().trace().len().saturating_sub(since.sim().trace().len()),
            assets: (streams.len() + world.consumers().len()) as u64,
            processes: world.sim().slots().len() as u64,
            messages: stores().map(|store| store.len()).sum(),
            bytes: stores().map(|store| store.bytes()).sum(),
        }
    }

    const fn lookup_cost(self) -> u64 {
        LOOKUP_COST_PER_ASSET * (self.assets + 1)
    }

    /// Returns the most things that a query can be about.
    fn max_matches(self, query: &Query) -> u64 {
        match query {
            _ if query.is_single() => 1,
            Query::Of(Selector::Message(.., MessagePosition::Any), _)
            | Query::Of(Selector::Key(..) | Selector::Object(..), _) => self.messages + 1,
            Query::Of(Selector::App(_) | Selector::Server(..), _) => self.processes,
            _ => self.assets + self.processes,
        }
    }
}

impl Condition {
    /// Returns an upper bound for the cost of evaluating the condition once.
    pub(crate) fn cost(&self, extent: Extent) -> u64 {
        let things = self.tests.first().map_or(1, |test| extent.max_matches(&test.left));
        self.queries().map(|query| query.cost(extent)).sum::<u64>().saturating_mul(things)
    }
}

impl Query {
    /// Returns an upper bound for the cost of answering the query for one thing.
    pub(crate) fn cost(&self, extent: Extent) -> u64 {
        match self {
            Self::Event { kind, words } => {
                let words: u64 = words.iter().map(|word| word.split('|').count() as u64).sum();
                // A commit names only its Raft group, whose stream has to be looked up.
                let cost_per_word = if *kind == "committed" { extent.lookup_cost() / 8 } else { 1 };
                extent.events * (1 + words * cost_per_word)
            }
            Self::Of(_, property) if property.attribute.scans_messages => {
                extent.lookup_cost() + extent.messages
            }
            Self::Of(Selector::Message(..) | Selector::Key(..), _) => {
                let payload = (extent.bytes / extent.max_matches(self)).min(MAX_PAYLOAD);
                extent.lookup_cost() + payload / BYTES_PER_UNIT
            }
            // The chunks of objects are counted.
            Self::Of(Selector::Store(..) | Selector::Object(..), _) => {
                extent.lookup_cost() + LOOKUP_COST_PER_ASSET * extent.messages
            }
            Self::Of(..) => extent.lookup_cost(),
            Self::Looked(_) => extent.lookup_cost() + extent.events,
            // All messages that were ever published are looked for.
            Self::Result(_) => extent.lookup_cost() * (extent.messages + 1),
            Self::Elapsed => 1,
        }
    }
}
