//! Messages whose senders got no answer.

use std::sync::Arc;

use windtunnel_engine::client::{Call, CallOutcome, OpRecord};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::server::Note;
use windtunnel_engine::world::results::Placement;
use windtunnel_query::streams::stream_content::StoredMessage;

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the message that a stream has stored for a publish of the application `by`, if one has it.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    by: ProcId,
    op: &OpRecord,
) -> Option<&'a Arc<StoredMessage>> {
    let world = cx.world();
    let Call::JsPublish { message, .. } = &*op.call else { return None };
    let mut published = world.latest_messages_of(by);
    let tracked =
        published.find(|it| it.published.at <= op.started && *it.subject == *message.subject)?;
    let Placement { stream, id, .. } =
        tracked.placements.iter().rfind(|it| !it.is_copy() && it.id.at >= op.started)?;
    let replica = world.stream_by_key(stream)?.best()?.stream;
    replica.store().get(id.seq).filter(|it| it.id() == *id)
}

/// A publish that is stored, although its sender has received no reply.
pub(super) struct StoredWithoutAck<'a> {
    pub(super) message: &'a Arc<StoredMessage>,
    /// The sender.
    pub(super) by: ProcId,
    /// True if the sender no longer waits for the ack.
    pub(super) has_given_up: bool,
}

/// Returns the last publish without an answer that is stored all the same.
pub(super) fn unanswered<'a>(cx: &Context<'a>) -> Option<StoredWithoutAck<'a>> {
    let mut clients = cx.world().clients();
    clients.find_map(|(by, _, client)| {
        client.ops().rev().find_map(|(_, op)| {
            let has_given_up = match op.outcome.as_deref() {
                None => false,
                Some(CallOutcome::TimedOut { .. } | CallOutcome::ConnectionLost) => true,
                Some(_) => return None,
            };
            Some(StoredWithoutAck { message: stored(cx, by, op)?, by, has_given_up })
        })
    })
}

/// Returns whether a stored message is the last one that a client has published.
pub(super) fn is_latest(cx: &Context<'_>, by: ProcId, message: &StoredMessage) -> bool {
    let mut ops = cx.world().client(by).into_iter().flat_map(|client| client.ops().rev());
    let latest = ops.find(|(_, op)| matches!(*op.call, Call::JsPublish { .. }));
    latest.and_then(|(_, op)| stored(cx, by, op)).is_some_and(|it| it.id() == message.id())
}

/// Returns the story of a message that is stored although its sender has given up.
pub(super) fn stored_after_all<'a>(
    cx: &Context<'a>,
    stream: Word<'a>,
    message: &StoredMessage,
) -> Option<Template<'a>> {
    let StoredWithoutAck { message: found, by, has_given_up } = unanswered(cx)?;
    if !has_given_up || found.seq != message.seq || found.subject != message.subject {
        return None;
    }
    let what = if is_latest(cx, by, found) {
        Word::The(&found.subject)
    } else {
        Word::Item(&found.subject, found.seq)
    };
    // A new leader stores what the old one left, in the step of its election.
    if cx.step.server_note(|note| matches!(note, Note::Elected { .. }).then_some(())).is_some() {
        return tell!(
            Topic::StoredAfterAll,
            "{me} now leads {}. {} is stored, although {} gave up without an ack",
            stream,
            what,
            Word::Who(by)
        );
    }
    tell!(
        Topic::StoredAfterAll,
        "{} is stored, although {} gave up without an ack",
        what,
        Word::Who(by)
    )
}
