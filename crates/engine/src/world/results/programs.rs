//! The publishes for which a user's program waits. Its timeouts are in its code, where the results cannot see
//! them, so they are inferred from what it does.

use std::sync::Arc;

use crate::client::user_program::UserProgram;
use crate::jetstream::cow::CowMap;
use crate::kernel::{EventId, ProcId, Span, Time};
use crate::nats::Subject;

use super::StreamKey;

/// The shortest timeout that a client is assumed to have. Equal publishes that follow each other sooner are
/// sent without waiting, and are not retries.
pub(super) const SHORTEST_TIMEOUT: Span = Span::millis(500);
/// The longest timeout that a client is assumed to have. A later timer is taken for its library's ping.
const LONGEST_TIMEOUT: Span = Span::secs(60);

/// The publishes of programs that have no answer yet, by program, stream and the event that sent them. Each
/// has its reply subject and its time.
#[derive(Debug, Clone, Default)]
pub(super) struct OpenPublishes(CowMap<(ProcId, Option<StreamKey>, EventId), (Subject, Time)>);

/// Returns the time before which a program cannot give up a publish that it sends now, if that is known.
pub(super) fn earliest_timeout(program: &UserProgram, now: Time) -> Option<Time> {
    program.next_timer().filter(|at| *at <= now + LONGEST_TIMEOUT)
}

impl OpenPublishes {
    pub(super) fn add(
        &mut self,
        program: ProcId,
        stream: Option<&StreamKey>,
        event: EventId,
        reply: Subject,
        sent: Time,
    ) {
        self.0.insert((program, stream.cloned(), event), (reply, sent));
    }

    pub(super) fn remove(&mut self, program: ProcId, stream: Option<&StreamKey>, event: EventId) {
        self.0.remove(&(program, stream.cloned(), event));
    }

    /// Returns a program's publishes to a stream that may have timed out at this time, oldest first.
    pub(super) fn overdue_at(
        &self,
        program: ProcId,
        stream: Option<&StreamKey>,
        at: Time,
    ) -> Vec<(Subject, EventId)> {
        let from = self.0.iter_from(&(program, stream.cloned(), EventId(0)));
        let own_publishes = from.take_while(|((sender, to, _), (_, sent))| {
            *sender == program && to.as_ref() == stream && *sent + SHORTEST_TIMEOUT <= at
        });
        own_publishes.map(|((.., event), (reply, _))| (Arc::clone(reply), *event)).collect()
    }

    /// Returns a program's publishes to all streams that may have timed out at this time.
    pub(super) fn all_overdue_at(&self, program: ProcId, at: Time) -> Vec<(Subject, EventId)> {
        let from = self.0.iter_from(&(program, None, EventId(0)));
        let own_publishes = from.take_while(|((sender, ..), _)| *sender == program);
        let overdue = own_publishes.filter(|(_, (_, sent))| *sent + SHORTEST_TIMEOUT <= at);
        overdue.map(|((.., event), (reply, _))| (Arc::clone(reply), *event)).collect()
    }
}
