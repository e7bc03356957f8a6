//! The identity of a call, by which its requests are told from those that its application sends meanwhile.

use crate::client::user_program::ProgramNote;
use crate::client::{self, OpId};
use crate::kernel::ProcId;
use crate::nats::protocol::ClientOp;
use crate::world::{Event, EventKind, Note, World};

/// A call of an application.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CallId {
    /// An operation of a built-in client, with all its steps.
    Op(OpId),
    /// The fragment of a user's program with this number, from 1.
    Fragment(u32),
}

impl CallId {
    /// Returns the call for which an application has just sent a frame, if its own state shows that.
    pub(super) fn for_frame(world: &World, event: &Event, frame: &ClientOp) -> Option<Self> {
        let cause = event.cause.and_then(|cause| world.sim().trace().get(cause));
        let note = match cause.map(|it| &it.kind) {
            Some(EventKind::Note(Note::Client(note))) => Some(note),
            _ => None,
        };
        if let Some(program) = world.program(event.place) {
            // Only Python names the line that sends.
            return Some(Self::Fragment(match note {
                Some(client::Note::Program(ProgramNote::Sends { fragment, .. })) => *fragment,
                _ => program.latest_fragment(),
            }));
        }
        let client = world.client(event.place)?;
        let op = match (note, frame) {
            (Some(client::Note::OpStarted { op, .. }), _) => *op,
            (_, ClientOp::Sub { sid, .. }) => client.connection().subscriber(sid)?,
            (_, ClientOp::Pub(message)) => client.op_awaiting(message.reply.as_ref()?)?,
            _ => return None,
        };
        Some(Self::Op(client.outermost(op)))
    }

    /// Returns whether the behaviour of a built-in application has made the call, and not a person.
    pub fn is_automatic(self, world: &World, app: ProcId) -> bool {
        let Self::Op(op) = self else { return false };
        world.client(app).and_then(|client| client.op(op)).is_some_and(|op| op.own)
    }
}
