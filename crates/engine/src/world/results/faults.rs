//! The times at which faults were active, for the charts to mark.

use std::sync::Arc;

use crate::kernel::Time;
use crate::world::{Fault, Input, World};

/// The number of faults that are kept.
const MAX_SPANS: usize = 200;

/// A fault, from its injection until nothing of it is left.
#[derive(Debug, Clone, PartialEq)]
pub struct FaultSpan {
    /// Its cause.
    pub origin: FaultOrigin,
    /// Its beginning.
    pub from: Time,
    /// Its end; `None` while it lasts. A fault that is over at once ends at its beginning.
    pub to: Option<Time>,
    /// The parts of the fault that are still active: a partition cuts many links, which can be healed one by
    /// one.
    active: Vec<Fault>,
}

/// The beginning of a [`FaultSpan`].
#[derive(Debug, Clone, PartialEq)]
pub enum FaultOrigin {
    /// This input has injected it.
    Injected(Arc<Input>),
    /// This fault has followed from another.
    Followed(Fault),
}

impl FaultSpan {
    /// Returns the input that has injected it; none if it has followed from another fault.
    pub fn input(&self) -> Option<&Input> {
        match &self.origin {
            FaultOrigin::Injected(input) => Some(input),
            FaultOrigin::Followed(_) => None,
        }
    }
}

/// The last faults of a run, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct FaultSpans(Arc<Vec<FaultSpan>>);

impl FaultSpans {
    pub(super) fn spans(&self) -> Vec<FaultSpan> {
        self.0.to_vec()
    }

    pub(super) fn is_any_active(&self) -> bool {
        self.0.iter().any(|span| span.to.is_none())
    }

    /// Records an input that was just applied, if it injects or heals a fault.
    pub(super) fn read_input(&mut self, world: &World, input: &Input) {
        match input {
            Input::Fault(_) | Input::Link { .. } => self.update(world, Some(input)),
            Input::Grow(_)
            | Input::Restart { .. }
            | Input::Resume { .. }
            | Input::Heal { .. }
            | Input::HealAll => {
                self.update(world, None);
            }
            _ => {}
        }
    }

    /// Ends the spans whose faults are over, and begins one for those that are new. `injected` is the
    /// input that has caused them.
    pub(super) fn update(&mut self, world: &World, injected: Option<&Input>) {
        let mut unrecorded = world.faults();
        let now = world.now();
        if unrecorded.is_empty() && injected.is_none() && !self.is_any_active() {
            return;
        }
        let spans = Arc::make_mut(&mut self.0);
        for span in spans.iter_mut().filter(|span| span.to.is_none()) {
            span.active.retain(|fault| unrecorded.contains(fault));
            unrecorded.retain(|fault| !span.active.contains(fault));
            span.to = span.active.is_empty().then_some(now);
        }
        let origin = match injected {
            Some(input) => Some(FaultOrigin::Injected(Arc::new(input.clone()))),
            None => unrecorded.first().cloned().map(FaultOrigin::Followed),
        };
        if let Some(origin) = origin {
            let to = unrecorded.is_empty().then_some(now);
            spans.push(FaultSpan { origin, from: now, to, active: unrecorded });
        }
        if spans.len() > MAX_SPANS
            && let Some(oldest) = spans.iter().position(|span| span.to.is_some())
        {
            spans.remove(oldest);
        }
    }
}
