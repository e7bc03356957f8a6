//! The way of a frame over the stage. In an unfolded region, that is its link. In a folded one, a message
//! travels between the app and the stream that it concerns, and a copy along the arrow of its mirror.

use windtunnel_engine::client::Delivery;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::PubAck;

use super::app_arrows::{self, StreamRef};
use crate::base::entity::Entity;
use crate::base::names::{Names, SentFrame};
use crate::base::traffic_class::Class;
use crate::model::{Point, ServerHex, Stage, Tape, Way};
use crate::text::caption::Pull;

/// The depth of the arc between two servers of a compact row.
const ARC: f64 = 6.0;

/// Returns the way of a frame; none if one of its ends is not on the stage.
pub(super) fn of(names: Names<'_>, stage: &Stage, sent: &SentFrame<'_>) -> Option<Way> {
    let from = sent.event.place;
    let hex = |process: ProcId| stage.servers.iter().find(|hex| hex.process == process);
    let on_link = stage.links.iter().find_map(|line| {
        Some(if line.carries(from, sent.to)? {
            line.way.clone()
        } else {
            line.way.clone().reversed()
        })
    });
    let from_app = |app: ProcId, server: &ServerHex| {
        let place = stage.place_of(&Entity::App(app))?;
        let cluster = names.world().cluster_of(app)?;
        Some(
            match sent
                .frame
                .message()
                .and_then(|message| concerned(stage, cluster, message, app == from))
            {
                Some(tape) => app_arrows::way(stage, place, tape),
                None => Way::Legs(vec![place.centre(), server.centre]),
            },
        )
    };
    match (hex(from), hex(sent.to)) {
        (Some(a), Some(b)) => on_flow(names, stage, sent).or(match on_link {
            // The line between two regions does not show which servers it passes.
            Some(Way::Legs(points)) => {
                let end =
                    |hex: &ServerHex| (!is_folded(names, stage, hex.process)).then_some(hex.centre);
                Some(Way::Legs(end(a).into_iter().chain(points).chain(end(b)).collect()))
            }
            None if is_in_row(names, stage, from, sent.to) => Some(arc(a, b)),
            other => other,
        }),
        (None, Some(server)) => on_link.or_else(|| from_app(from, server)),
        (Some(server), None) => on_link.or_else(|| from_app(sent.to, server).map(Way::reversed)),
        (None, None) => None,
    }
}

/// Returns whether two processes are servers of the same compact row.
pub(super) fn is_in_row(names: Names<'_>, stage: &Stage, a: ProcId, b: ProcId) -> bool {
    let is_same = names.world().cluster_of(a) == names.world().cluster_of(b);
    is_same && names.is_server(a) && names.is_server(b) && is_folded(names, stage, a)
}

/// Returns the arc below two servers of a compact row.
pub(super) fn arc(a: &ServerHex, b: &ServerHex) -> Way {
    let [from, to] = [a, b].map(|hex| Point::new(hex.centre.x, hex.centre.y + hex.radius));
    Way::Curve([from, Point::new(from.lerp(to, 0.5).x, from.y + 2.0 * ARC), to])
}

fn is_folded(names: Names<'_>, stage: &Stage, process: ProcId) -> bool {
    let cluster = names.world().cluster_of(process).and_then(|n| stage.clusters.get(n));
    cluster.is_some_and(|cluster| cluster.fold.folded)
}

/// Returns the stream of a cluster that a message from or to an app concerns.
fn concerned<'a>(
    stage: &'a Stage,
    cluster: usize,
    message: &Message,
    is_from_app: bool,
) -> Option<&'a Tape> {
    let named = |name: &str| StreamRef::Named(name).find(stage, cluster);
    if let Some(delivery) = Delivery::of(message).or_else(|| Delivery::parse(&message.subject)) {
        return named(&delivery.stream);
    }
    if !is_from_app {
        let acked = || named(&serde_json::from_slice::<PubAck>(&message.payload).ok()?.stream);
        return message.header("Nats-Stream").map_or_else(acked, named);
    }
    if let Some(rest) = message.subject.strip_prefix("$JS.API.DIRECT.GET.") {
        return named(rest.split('.').next()?);
    }
    match Pull::of(message) {
        Some(pull) => named(&pull.stream),
        None => StreamRef::Storing(&message.subject).find(stage, cluster),
    }
}

/// Returns the arrow of the mirror or source to which a frame carries a copy, if only one can be meant.
fn on_flow(names: Names<'_>, stage: &Stage, sent: &SentFrame<'_>) -> Option<Way> {
    let ends = [sent.event.place, sent.to];
    if Class::of_frame(sent.frame) != Class::Mirror
        || !ends.iter().all(|end| is_folded(names, stage, *end))
    {
        return None;
    }
    let [from, to] = ends.map(|end| names.world().cluster_of(end));
    let origin =
        Some(Entity::Stream { cluster: from?, name: Delivery::of(sent.frame.message()?)?.stream });
    let mut arrows = stage.flows.iter().filter(|line| {
        line.origin == origin
            && matches!(line.entity, Entity::Flow { cluster, .. } if Some(cluster) == to)
    });
    Some(arrows.next().filter(|_| arrows.next().is_none())?.way.clone())
}
