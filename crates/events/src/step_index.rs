//! The index of the steps of a branch, and the visible events between them. It is complete for the stretch
//! that history remembers; of the rest, it keeps only the inputs and faults.
//!
//! A position of history is one thing the engine did; most are of no interest (heartbeats). A *hop* is a
//! position at which something visible happened: the arrival of a frame, a fault, an input.

use std::ops::Range;

use windtunnel_diagnosis::Facts;
use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Time};
use windtunnel_engine::world::{Event, History, World};
use windtunnel_model::traffic_class::Class;

use super::filter::{Appearance, Filter};

/// A step of the player.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hop {
    /// The position just after it.
    pub position: u64,
    /// The virtual time at which it happens.
    pub at: Time,
    /// Its first event.
    pub first: EventId,
    /// The event after its last one.
    pub end: EventId,
    /// Its most interesting class of traffic.
    pub class: Option<Class>,
    /// True if it is an input from outside.
    pub input: bool,
    /// True if it is a fault or the end of one.
    pub fault: bool,
}

impl Hop {
    /// Returns whether the hop stays in the index when history forgets the events around it.
    const fn is_lasting(&self) -> bool {
        self.input || self.fault
    }

    /// Returns the hop's events. `world` must be at or after the hop's position.
    pub fn events(self, world: &World) -> impl Iterator<Item = &Event> {
        world.sim().trace().since(self.first).take_while(move |event| event.id < self.end)
    }

    /// Returns a hop for the latest step of a world, which began with the event `first` and has nothing
    /// visible.
    pub fn hidden(world: &World, first: EventId) -> Self {
        Self {
            position: world.position(),
            at: world.now(),
            first,
            end: EventId(world.sim().trace().len()),
            class: None,
            input: false,
            fault: false,
        }
    }
}

/// A visible event in the diagram.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VisibleEvent {
    /// The event in the trace.
    pub event: EventId,
    /// The virtual time at which it happened.
    pub at: Time,
    /// How the event appears on the page.
    pub appearance: Appearance,
}

/// The stop or start of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LifecycleEvent {
    /// The event in the trace.
    pub event: EventId,
    /// The server or application that stops or starts.
    pub process: ProcId,
    /// The virtual time of the change.
    pub at: Time,
    /// True if the process runs from then on.
    pub up: bool,
}

/// The index of a branch.
#[derive(Debug, Clone)]
pub struct StepIndex {
    /// The position at which the remembered stretch begins.
    start: u64,
    /// The length of the trace at each position from `start` on.
    events: Vec<u64>,
    hops: Vec<Hop>,
    items: Vec<VisibleEvent>,
    lifecycle: Vec<LifecycleEvent>,
    facts: Facts,
}

impl StepIndex {
    /// Creates the index of a branch that begins here.
    pub fn new(world: &World) -> Self {
        Self {
            start: world.position(),
            events: vec![world.sim().trace().len()],
            hops: Vec::new(),
            items: Vec::new(),
            lifecycle: Vec::new(),
            facts: Facts::default(),
        }
    }

    /// Records the current position of a world, if it is not recorded yet. Returns the hop at this position,
    /// if it is one.
    pub fn record(&mut self, world: &World, filter: &Filter) -> Option<Hop> {
        let offset = usize::try_from(world.position().checked_sub(self.start)?).ok()?;
        if offset < self.events.len() {
            return None;
        }
        let first_event = self.events.last().copied().unwrap_or(0);
        let end_event = world.sim().trace().len();
        // An input may take several positions at once. The player cannot stop between them, so everything
        // that happened belongs to the last one.
        self.events.resize(offset, first_event);
        self.events.push(end_event);
        self.facts.capture(world);
        self.index_events(world, filter, world.position(), first_event..end_event)
    }

    /// Rebuilds the remembered stretch with another filter. The index is that of the current branch.
    pub fn refilter(&mut self, history: &History, filter: &Filter) {
        // The last few positions may lie beyond the last keyframe.
        let known = history
            .furthest_state_covering(self.remembered_end())
            .position()
            .saturating_sub(self.start);
        self.events.truncate(usize::try_from(known + 1).unwrap_or(usize::MAX));
        let later = self.hops.split_off(self.hops_until(self.remembered_end()));
        self.hops.truncate(self.hops_until(self.start));
        self.items.clear();
        let events = std::mem::take(&mut self.events);
        for (position, pair) in (self.start + 1..).zip(events.windows(2)) {
            if let &[first_event, end_event] = pair
                && first_event < end_event
            {
                let world = history.furthest_state_covering(position);
                self.index_events(world, filter, position, first_event..end_event);
            }
        }
        self.events = events;
        self.hops.extend(later.into_iter().filter(Hop::is_lasting));
    }

    /// Returns the index of a branch that leaves this one at a position.
    pub fn fork(&self, position: u64) -> Self {
        let mut fork = self.clone();
        let known = usize::try_from(position.saturating_sub(self.start)).unwrap_or(usize::MAX);
        fork.events.truncate(known.saturating_add(1));
        let end = EventId(fork.events.last().copied().unwrap_or(0));
        fork.hops.truncate(self.hops.partition_point(|hop| hop.position <= position));
        fork.lifecycle.truncate(self.lifecycle.partition_point(|life| life.event < end));
        fork.items.truncate(self.items.partition_point(|item| item.event < end));
        fork.facts.truncate(end);
        fork
    }

    /// Forgets the details up to a position.
    pub fn forget_until(&mut self, position: u64) {
        let count = usize::try_from(position.saturating_sub(self.start)).unwrap_or(usize::MAX);
        let count = count.min(self.events.len() - 1);
        if count > 0 {
            self.start += count as u64;
            self.events = self.events.split_off(count);
            self.items = self.items.split_off(self.count_visible(self.events[0]));
            self.facts.forget_before(EventId(self.events[0]));
            self.hops.retain(|hop| hop.position > self.start || hop.is_lasting());
        }
    }

    /// Replaces the detailed part of the index with `stretch`, which a replay has recorded again.
    pub fn restore(&mut self, stretch: Self) {
        let start = stretch.start;
        let end = stretch.remembered_end();
        self.hops.retain(Hop::is_lasting);
        self.hops.splice(self.hops_until(start)..self.hops_until(end), stretch.hops);
        (self.start, self.events, self.items) = (start, stretch.events, stretch.items);
        self.facts.restore(stretch.facts);
    }

    /// Returns the facts that were captured at the steps.
    pub const fn facts(&self) -> &Facts {
        &self.facts
    }

    /// Returns the hops, in order.
    pub fn hops(&self) -> &[Hop] {
        &self.hops
    }

    /// Returns the number of hops up to a position.
    pub fn hops_until(&self, position: u64) -> usize {
        self.hops.partition_point(|hop| hop.position <= position)
    }

    /// Returns the visible events, in order.
    pub fn items(&self) -> &[VisibleEvent] {
        &self.items
    }

    /// Returns the number of visible events among the first `events` events.
    pub fn count_visible(&self, events: u64) -> usize {
        self.items.partition_point(|item| item.event.0 < events)
    }

    /// Returns the stops and starts of processes, in order.
    pub fn lifecycle(&self) -> &[LifecycleEvent] {
        &self.lifecycle
    }

    /// Returns the position just after an event of the remembered stretch.
    pub fn position_of(&self, event: EventId) -> u64 {
        self.start + self.events.partition_point(|&events| events <= event.0) as u64
    }

    /// Returns the position at which the remembered stretch ends.
    const fn remembered_end(&self) -> u64 {
        self.start + self.events.len() as u64 - 1
    }

    /// Records the events of a position.
    fn index_events(
        &mut self,
        world: &World,
        filter: &Filter,
        position: u64,
        events: Range<u64>,
    ) -> Option<Hop> {
        let trace = world.sim().trace();
        let (first, end) = (EventId(events.start), EventId(events.end));
        let mut at = None;
        let mut class = None::<Class>;
        let mut input = false;
        let mut fault = false;
        for event in trace.since(first).take_while(|event| event.id < end) {
            if let EventKind::Crashed { .. } | EventKind::Removed | EventKind::Started = event.kind
                && self.lifecycle.last().is_none_or(|last| last.event < event.id)
            {
                let up = matches!(event.kind, EventKind::Started);
                self.lifecycle.push(LifecycleEvent {
                    event: event.id,
                    process: event.place,
                    at: event.at,
                    up,
                });
            }
            let Some(appearance) = Appearance::from_event(trace, event)
                .filter(|appearance| appearance.is_shown(filter))
            else {
                continue;
            };
            self.items.push(VisibleEvent { event: event.id, at: event.at, appearance });
            class = class.into_iter().chain(appearance.class()).min();
            if let Appearance::Mark { kind, .. } = appearance {
                use windtunnel_model::MarkKind;
                input |= kind == MarkKind::Input;
                fault |= matches!(kind, MarkKind::Fault | MarkKind::Healed);
            }
            if appearance.is_step(filter) {
                at = Some(event.at);
            }
        }
        let hop = Hop { position, at: at?, first, end, class, input, fault };
        // Splices instead of pushing: if a stretch is recorded again, this hop and later ones may be there
        // already.
        self.hops.splice(self.hops_until(position - 1)..self.hops_until(position), [hop]);
        Some(hop)
    }
}
