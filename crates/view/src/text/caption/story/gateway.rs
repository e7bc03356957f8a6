//! Stories about a super-cluster: why a message crosses a gateway or does not, and its one meta leader.

use windtunnel_engine::kernel::EventKind;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{Frame, GatewayOp, Note};
use windtunnel_engine::world::{ClusterId, MetaView};

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};
use crate::base::entity::Entity;
use crate::base::traffic_class::Class;

/// The beginning of the subjects of direct gets, which a stream and its mirrors answer as a queue group.
const DIRECT_GET: &str = "$JS.API.DIRECT.GET.";

/// Returns the story of a publish or a direct get that arrives at a server of a super-cluster.
pub(super) fn routes<'a>(cx: &Context<'a>, frame: &'a Frame) -> Option<Template<'a>> {
    let message = frame.message()?;
    let has_story =
        Class::from_frame(frame) == Class::Publish || message.subject.starts_with(DIRECT_GET);
    if !has_story || !cx.names().world().is_in_super_cluster(cx.cluster()) {
        return None;
    }
    let forwarded = cx.step.events().find_map(|event| match &event.kind {
        EventKind::Sent { to, frame: sent @ (Frame::Gateway(_) | Frame::Leaf(_)), .. } => {
            sent.message().filter(|sent| sent.subject == message.subject).map(|_| (*to, sent))
        }
        _ => None,
    });
    match (forwarded, frame) {
        (Some((to, Frame::Gateway(GatewayOp::Message { queues, plain, .. }))), _) => {
            let queue = if *plain { None } else { queues.first().map(|queue| &**queue) };
            crosses_gateway(cx, message, cx.names().world().cluster_of(to)?, queue)
        }
        (None, Frame::Client(_)) => stays_in_cluster(cx, message),
        _ => None,
    }
}

/// Returns the story of a message that is sent to another cluster, perhaps only for a queue group.
fn crosses_gateway<'a>(
    cx: &Context<'a>,
    message: &'a Message,
    to: ClusterId,
    queue: Option<&'a str>,
) -> Option<Template<'a>> {
    let what = Word::The(&message.subject);
    let here = Word::Cluster(cx.cluster());
    let there = Word::Cluster(to);
    if message.subject.starts_with(DIRECT_GET) {
        return tell!(
            Topic::ServedFromAfar,
            "No stream in {} answers this direct get, so it goes to the nearest stream that does, in {}",
            here,
            there
        );
    }
    if let Some(queue) = queue {
        return tell!(
            Topic::ServedFromAfar,
            "The queue group {} has no member in {}, so {} crosses the gateway to {}",
            Word::Code(queue),
            here,
            what,
            there
        );
    }
    match cx.names().stream_for(cx.event.place, &message.subject) {
        Some((Entity::Stream { cluster, name }, _)) if cluster == to => {
            let stream = Word::Plain(cluster, cx.names().world().stream(cluster, &name)?.name);
            tell!(
                Topic::CrossesGateway,
                "{} crosses the gateway to {}, where {} listens to its subject",
                what,
                there,
                stream
            )
        }
        _ => tell!(
            Topic::CrossesGateway,
            "{} has a subscriber, so {} crosses the gateway",
            there,
            what
        ),
    }
}

/// Returns the story of a message from a client that no other cluster gets.
fn stays_in_cluster<'a>(cx: &Context<'a>, message: &'a Message) -> Option<Template<'a>> {
    let world = cx.names().world();
    let place = cx.event.place;
    let remote_servers =
        world.servers().filter(|(id, ..)| world.gateway_between(place, *id).is_some());
    let interest = remote_servers.flat_map(|(.., server)| server.router().local_interest());
    let wanted: Vec<_> =
        interest.filter(|(subject, ..)| matches(subject, &message.subject)).collect();
    let what = Word::The(&message.subject);
    let here = Word::Cluster(cx.cluster());
    let is_get = message.subject.starts_with(DIRECT_GET);
    let is_served_here = |queue: &str| {
        let local = world.servers().filter(|(id, ..)| world.cluster_of(*id) == Some(cx.cluster()));
        let mut interest = local.flat_map(|(.., server)| server.router().local_interest());
        interest.any(|(subject, group, _)| {
            group.is_some_and(|group| **group == *queue) && matches(subject, &message.subject)
        })
    };
    match wanted.first() {
        None if is_get => None,
        None => tell!(
            Topic::StaysInCluster,
            "{} stays in {}: no other cluster has a subscriber for it",
            what,
            here
        ),
        Some(&(_, Some(queue), _)) if is_served_here(queue) => {
            if is_get {
                tell!(
                    Topic::ServedNearby,
                    "The direct get stays in {}: the nearest server with the data answers it",
                    here
                )
            } else {
                tell!(
                    Topic::ServedNearby,
                    "{} stays in {}: the queue group {} prefers a member in its own cluster",
                    what,
                    here,
                    Word::Code(queue)
                )
            }
        }
        // Another cluster wants the message, so a fault has kept it here. That fault has its own story.
        Some(_) => None,
    }
}

/// Returns the meta group, if the event is in a super-cluster. That of a single cluster is not told.
fn meta_group(cx: &Context<'_>) -> Option<MetaView> {
    let world = cx.names().world();
    if !world.is_in_super_cluster(cx.cluster()) {
        return None;
    }
    world.meta_group(cx.cluster())
}

/// Returns the story of a new meta leader, or of one that has lost its majority.
pub(super) fn meta_election<'a>(cx: &Context<'a>, note: &'a Note) -> Option<Template<'a>> {
    let meta = meta_group(cx)?;
    let [quorum, all] = [meta.quorum(), meta.servers].map(Word::Spelled);
    match note {
        Note::Elected { .. } => {
            tell!(
                Topic::NewMetaLeader,
                "{} is the meta leader now. That requires the votes of {} of the {} servers",
                Word::Me,
                quorum,
                all
            )
        }
        Note::QuorumLost { .. } if !cx.names().world().faults().is_empty() => {
            tell!(
                Topic::NoMetaMajority,
                "{} cannot gather {} of the {} votes, so it has no meta leader",
                Word::Me,
                quorum,
                all
            )
        }
        _ => None,
    }
}

/// Returns the story of a dark cluster whose super-cluster is left without a majority.
pub(super) fn loses_majority<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let meta = meta_group(cx).filter(|meta| meta.running > 0 && !meta.has_quorum())?;
    let [running, servers, quorum] = [meta.running, meta.servers, meta.quorum()].map(Word::Spelled);
    tell!(
        Topic::ClusterCrashes,
        "All servers of {} crash. That leaves {} of {} servers, and a meta leader \
                 needs {}",
        Word::Cluster(cx.cluster()),
        running,
        servers,
        quorum
    )
}
