//! The past of a message that a mirror or source receives from another region. With it, one caption can name
//! all copies, and not only the one that happens to be last.

use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::nats::Delivery;
use windtunnel_engine::world::StreamName;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_query::events::causes::causes;

use super::Context;

/// A message that arrives from another region.
pub(super) struct RemoteCopy {
    /// The time since its origin stored it.
    pub(super) delay: Span,
    /// The other streams outside the origin's region that have copied it, in that order.
    pub(super) earlier: Vec<StreamName>,
}

/// Returns the message that arrives at `stream` in this step; none if its origin is in the same cluster, or
/// if it is too old to be tracked.
pub(super) fn arriving(cx: &Context<'_>, stream: &str) -> Option<RemoteCopy> {
    let world = cx.world();
    let mut hops = causes(cx.names, cx.event.id).filter_map(|cause| match &cause.kind {
        EventKind::Sent { frame, .. } => Some((cause.place, frame.message())),
        _ => None,
    });
    let (mut sender, message) = hops.next()?;
    let delivery = Delivery::from_message(message?)?;
    // The origin's server has sent the first hop of this delivery.
    for (place, earlier) in hops {
        if earlier.and_then(Delivery::from_message).as_ref() != Some(&delivery) {
            break;
        }
        sender = place;
    }
    if world.cluster_of(sender) == Some(cx.cluster()) {
        return None;
    }
    // The delivery's timestamp only identifies the message, because the origin's clock may be wrong.
    let jetstream = world.jetstream_of(sender);
    let origin = world.latest_stream(&StreamAddress { jetstream, name: delivery.stream })?;
    let (id, tracked) = world.tracked_at(origin, delivery.stream_seq, delivery.stored)?;
    let stored = tracked.placements.iter().find(|it| it.stream == *origin && it.id == id)?;
    let mut earlier = Vec::new();
    for copy in tracked.placements.iter().filter(|it| it.is_copy() && it.cluster != stored.cluster)
    {
        let Some(view) = world.stream_by_key(&copy.stream) else { continue };
        let kept = view.best().and_then(|best| best.stream.store().get(copy.id.seq));
        let name = view.stream_name();
        let is_receiver = name.cluster == cx.cluster() && *name.name == *stream;
        if kept.is_some_and(|it| it.id() == copy.id) && !is_receiver && !earlier.contains(&name) {
            earlier.push(name);
        }
    }
    Some(RemoteCopy { delay: cx.event.at.since(stored.moment.at), earlier })
}
