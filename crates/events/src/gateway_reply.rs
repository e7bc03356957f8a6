//! The prefix `_GR_.<cluster>.<server>.` of reply subjects on a gateway.
//!
//! While the subscription for a reply is new, the other cluster may not know it yet. A real server then puts
//! the way back in front of the reply subject, and the reply is sent to that subject. The engine solves this
//! in another way, so the prefix is worked out from the trace.

use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Span};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::nats::{Message, Subject, hash_base62};
use windtunnel_engine::server::{Frame, GatewayOp};
use windtunnel_engine::world::Event;
use windtunnel_query::names::Names;

/// The time for which a subscription counts as new, and for which a reply takes the prefix, as seen in the
/// trace of nats-server 2.15.1.
const NEW_SUBSCRIPTION_TIME: Span = Span::secs(2);
/// The highest number of earlier events that are searched, so that a busy world is still drawn quickly.
const MAX_EVENTS_SEARCHED: usize = 2_000;
/// The length of each hash in the prefix.
const HASH_LENGTH: usize = 6;

/// Returns the message that an event sends over a gateway, with the prefixes that a real one has; none for
/// other events.
pub(crate) fn with_prefixes(names: Names<'_>, event: &Event) -> Option<Frame> {
    let EventKind::Sent { to: receiver, frame: Frame::Gateway(op), .. } = &event.kind else {
        return None;
    };
    let mut op = op.clone();
    let GatewayOp::Message { message, to, .. } = &mut op else { return None };
    if let Some(reply) = prefixed_reply(names, event) {
        message.reply = Some(reply);
    }
    let subject = to.as_mut().unwrap_or(&mut message.subject);
    let request = recently_sent(names, event, *receiver).find(|(_, op)| {
        matches!(op, GatewayOp::Message { message, .. } if message.reply.as_ref() == Some(&*subject))
    });
    if let Some(prefixed) = request.and_then(|(request, _)| prefixed_reply(names, request)) {
        *subject = prefixed;
    }
    Some(Frame::Gateway(op))
}

/// Returns the reply subject of a request with its prefix, if it gets one.
fn prefixed_reply(names: Names<'_>, request: &Event) -> Option<Subject> {
    let EventKind::Sent { frame: Frame::Gateway(op), .. } = &request.kind else { return None };
    let GatewayOp::Message {
        message: Message { reply: Some(reply), .. }, awaits_reply: true, ..
    } = op
    else {
        return None;
    };
    let is_new = recently_sent(names, request, request.place)
        .any(|(_, op)| matches!(op, GatewayOp::Sub { subject, .. } if matches(subject, reply)));
    if !is_new {
        return None;
    }
    let cluster = hash_base62(&names.world().cluster_name(request.place), HASH_LENGTH);
    // A real server hashes its ID, which is new at each start.
    let server = hash_base62(names.world().name(request.place), HASH_LENGTH);
    Some(format!("_GR_.{cluster}.{server}.{reply}").into())
}

/// Returns what the cluster of a server has sent over gateways just before an event, the latest first.
fn recently_sent<'a>(
    names: Names<'a>,
    event: &Event,
    server: ProcId,
) -> impl Iterator<Item = (&'a Event, &'a GatewayOp)> + use<'a> {
    let world = names.world();
    let now = event.at;
    let cluster = world.cluster_of(server);
    let earlier =
        (0..event.id.0).rev().take(MAX_EVENTS_SEARCHED).map_while(move |n| names.event(EventId(n)));
    earlier.take_while(move |sent| now.since(sent.at) <= NEW_SUBSCRIPTION_TIME).filter_map(
        move |sent| match &sent.kind {
            EventKind::Sent { frame: Frame::Gateway(op), .. }
                if world.cluster_of(sent.place) == cluster =>
            {
                Some((sent, op))
            }
            _ => None,
        },
    )
}
