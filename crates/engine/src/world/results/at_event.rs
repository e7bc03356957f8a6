//! A world at the moment of an event. Code that captures a fact takes an [`AtEvent`], and a world hands those
//! out only for its latest step. So no fact can be made of an old event and a later state.

use super::traffic::message_in;
use crate::kernel::{EventId, ProcId};
use crate::nats::Message;
use crate::world::{Event, EventKind, World};

use super::request::Decision;
use super::{OutcomeReason, Request};

/// An event of the latest step or input, with the world just after it.
#[derive(Debug, Clone, Copy)]
pub struct AtEvent<'a> {
    world: &'a World,
    event: &'a Event,
}

/// An answer that a server has just made, and that has yet to reach its application.
#[derive(Debug, Clone)]
pub struct Answered<'a> {
    /// The application that has asked.
    pub app: ProcId,
    /// Its request.
    pub request: &'a Request,
    /// The answer.
    pub answer: &'a Message,
    /// The server's reason, if it has refused the request or done something unusual.
    pub reason: Option<OutcomeReason>,
    /// The event of the server's decision, if there is a single one.
    pub shown_by: Option<EventId>,
}

impl World {
    /// Returns the events of the latest step or input; none in a world without results.
    pub fn latest_events(&self) -> impl Iterator<Item = AtEvent<'_>> {
        let events = self
            .record
            .iter()
            .flat_map(|record| self.sim.trace().since(EventId(record.step_start)));
        events.map(|event| AtEvent { world: self, event })
    }
}

impl<'a> AtEvent<'a> {
    /// Returns the world just after the event.
    pub const fn world(self) -> &'a World {
        self.world
    }

    /// Returns the event.
    pub const fn event(self) -> &'a Event {
        self.event
    }

    /// Returns the answer to an open request, if the event sends one that its server does not just pass on.
    pub fn answered(self) -> Option<Answered<'a>> {
        let Self { world, event } = self;
        let answer = message_in(world, event.id).filter(|it| it.reply.is_none())?;
        world.server(event.place)?;
        let trace = world.sim.trace();
        if let EventKind::Arrived { sent, .. } = trace.get(event.cause?)?.kind
            && message_in(world, sent).is_some_and(|it| it.subject == answer.subject)
        {
            return None;
        }
        let (app, request) = world.record.as_ref()?.traffic.open_request(&answer.subject)?;
        let Decision { reason, shown_by } = request.decision(world, event.id, answer);
        Some(Answered { app, request, answer, reason, shown_by })
    }
}
