//! The times at which the frames that a stage draws are halfway along their paths. A figure steps from one
//! to the next.

use std::cmp::Reverse;

use windtunnel_engine::kernel::{EventId, EventKind, Span, Time};
use windtunnel_engine::world::World;
use windtunnel_events::filter::Filter;
use windtunnel_model::Stage;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::Names;

use super::{packet_path, plain_traffic};

/// The shortest flight that the eye can follow.
const MIN_FLIGHT: Span = Span::millis(40);
/// The time before a moment in which an earlier flight is searched.
const MAX_LOOK_BACK: Span = Span::secs(60);

/// The direction in which a step is searched, and the time at which the search begins.
#[derive(Debug, Clone, Copy)]
pub enum Search {
    /// Towards the past.
    Before(Time),
    /// Towards the future.
    After(Time),
}

impl Search {
    /// Returns the time that the search meets first.
    pub fn nearest(self, times: impl Iterator<Item = Time>) -> Option<Time> {
        let candidates = times.filter(|at| self.includes(*at));
        match self {
            Self::Before(_) => candidates.max(),
            Self::After(_) => candidates.min(),
        }
    }

    fn includes(self, at: Time) -> bool {
        match self {
            Self::Before(limit) => at <= limit,
            Self::After(limit) => at >= limit,
        }
    }
}

struct Flight {
    sent: EventId,
    halfway: Time,
}

/// Returns the nearest time at which a frame that the stage draws is halfway. `world` is the latest that is
/// known, so that its trace has the flights on both sides.
pub fn nearest(world: &World, stage: &Stage, filter: &Filter, search: Search) -> Option<Time> {
    let trace = world.sim().trace();
    let flight = |sent: EventId, arrives: Time| {
        let leaves = trace.get(sent)?.at;
        let duration = arrives.since(leaves);
        let halfway = leaves + Span(duration.0 / 2);
        let is_step = duration >= MIN_FLIGHT && arrives != Time::MAX && search.includes(halfway);
        is_step.then_some(Flight { sent, halfway })
    };
    let recent = trace.iter().rev().take_while(|event| match search {
        Search::Before(limit) => event.at + MAX_LOOK_BACK >= limit,
        Search::After(limit) => event.at >= limit,
    });
    let ended = recent.filter_map(|event| match event.kind {
        EventKind::Arrived { sent, .. } | EventKind::Dropped { sent, .. } => flight(sent, event.at),
        _ => None,
    });
    let under_way = world.sim().in_flight().into_iter().filter_map(|(sent, at)| flight(sent, at));
    let mut flights: Vec<Flight> = ended.chain(under_way).collect();
    match search {
        Search::Before(_) => flights.sort_by_key(|it| Reverse(it.halfway)),
        Search::After(_) => flights.sort_by_key(|it| it.halfway),
    }
    Some(flights.iter().find(|it| is_drawn(world, stage, filter, it.sent))?.halfway)
}

fn is_drawn(world: &World, stage: &Stage, filter: &Filter, sent: EventId) -> bool {
    let names = Names::new(world);
    let Some(sent) = names.sent(sent) else { return false };
    let Some(class) = Class::from_event(names.trace(), sent.event) else { return false };
    // An election has its votes even where the rest of Raft is hidden.
    (filter.shows(class) || class == Class::Vote)
        && plain_traffic::is_drawn(names, stage, &sent, class)
        && packet_path::route_frame(names, stage, &sent).is_some()
}
