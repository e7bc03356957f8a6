//! Stories about links that are cut, blocked, changed or healed. The same change of several links is told
//! once.

use std::collections::BTreeSet;
use std::mem::discriminant;

use windtunnel_engine::kernel::{EventKind, ProcId};
use windtunnel_engine::world::{ClusterId, Event, LinkKind, World};

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of an event of the link to a peer.
pub(super) fn describe_event<'a>(cx: &Context<'a>, peer: ProcId) -> Option<Template<'a>> {
    // Apps send each other nothing directly, so a fault between two of them has no effect.
    if !has_server(cx, cx.event.place, peer) {
        return None;
    }
    match &cx.event.kind {
        EventKind::LinkCut { .. } | EventKind::LinkHealed { .. } => cut_or_healed(cx, peer),
        EventKind::LinkBlocked { .. } => blocked(cx, peer),
        EventKind::LinkChanged { spec, .. } => {
            let [a, b] = ends(cx, peer);
            let properties = Word::Properties(spec);
            tell!(Topic::LinkChanges, "The latency between {} and {} is now {}", a, b, properties)
        }
        _ => None,
    }
}

/// Describes all links that this step cuts or heals, by what they have in common.
fn cut_or_healed<'a>(cx: &Context<'a>, peer: ProcId) -> Option<Template<'a>> {
    let (state, [one, several, gateway]) = if let EventKind::LinkCut { .. } = cx.event.kind {
        (Word::Said("cut"), [Topic::LinkCut, Topic::LinksCut, Topic::GatewayCut])
    } else {
        (Word::Said("restored"), [Topic::LinkHealed, Topic::LinksHealed, Topic::GatewayHealed])
    };
    if let Some(hub) = hub_with_all_links_changed(cx, peer) {
        return tell!(one, "All links to {} are {}", Word::Cluster(hub), state);
    }
    let world = cx.world();
    let here = cx.cluster();
    let there = world.cluster_of(peer).unwrap_or(ClusterId::FIRST);
    let [a, b] = [here, there].map(Word::Cluster);
    let pairs = world.processes_of(here).count() * world.processes_of(there).count();
    if world.gateway_between(cx.event.place, peer).is_some() && cx.alike().len() == pairs {
        return tell!(gateway, "The gateway between {} and {} is {}", a, b, state);
    }
    let count = affected_links(cx);
    let number = Word::Spelled(count as u64);
    match common_end(cx, peer) {
        _ if count == 1 => tell!(one, "The link between {me} and {} is {}", Word::Who(peer), state),
        // The only server of a cluster stands for that cluster.
        Some(end) if here == there || count != pairs || world.server(end).is_none() => {
            tell!(several, "{} links to {} are {}", number, Word::Who(end), state)
        }
        _ if affects_all_links(cx, here, there) => {
            tell!(one, "The link between {} and {} is {}", a, b, state)
        }
        _ => tell!(several, "{} links are {}", number, state),
    }
}

/// Returns the clusters that are linked to a hub; none unless there are several, and all are its leaves.
pub(super) fn spokes(world: &World, hub: ClusterId) -> Option<Vec<ClusterId>> {
    let name = &world.topology().cluster(hub)?.name;
    let mut spokes = Vec::new();
    for link in world.topology().links.iter().filter(|it| it.from == *name || it.to == *name) {
        if link.kind != LinkKind::Leaf || link.from == *name {
            return None;
        }
        spokes.push(world.cluster_id(&link.from)?);
    }
    if spokes.len() < 2 { None } else { Some(spokes) }
}

/// Returns the hub at an end of the link to a peer, if the same has just happened to all its links. That may
/// have taken several commands.
fn hub_with_all_links_changed(cx: &Context<'_>, peer: ProcId) -> Option<ClusterId> {
    let world = cx.world();
    let mut ends = [cx.event.place, peer].into_iter().filter_map(|end| world.cluster_of(end));
    let (hub, spokes) = ends.find_map(|end| Some((end, spokes(world, end)?)))?;
    let mut changed = BTreeSet::new();
    for event in cx.names.trace().iter().rev().take_while(|it| it.at == cx.event.at) {
        if let EventKind::LinkCut { peer } | EventKind::LinkHealed { peer } = event.kind {
            if discriminant(&event.kind) != discriminant(&cx.event.kind) {
                break;
            }
            changed.extend([[event.place, peer], [peer, event.place]]);
        }
    }
    let mut others = spokes.into_iter().flat_map(|spoke| world.processes_of(spoke));
    let have_all_changed =
        others.all(|a| world.processes_of(hub).all(|b| changed.contains(&[a, b])));
    have_all_changed.then_some(hub)
}

fn has_server(cx: &Context<'_>, one: ProcId, other: ProcId) -> bool {
    [one, other].into_iter().any(|end| cx.world().server(end).is_some())
}

/// Returns the ends of the link that an event cuts, blocks or heals.
const fn changed_link(event: &Event) -> Option<[ProcId; 2]> {
    match event.kind {
        EventKind::LinkCut { peer }
        | EventKind::LinkHealed { peer }
        | EventKind::LinkBlocked { peer } => Some([event.place, peer]),
        _ => None,
    }
}

/// Returns the number of links of servers to which the same happens in this step.
fn affected_links(cx: &Context<'_>) -> usize {
    let alike =
        cx.step.events().filter(|it| discriminant(&it.kind) == discriminant(&cx.event.kind));
    alike.filter_map(changed_link).filter(|[a, b]| has_server(cx, *a, *b)).count()
}

/// Returns the process at which all links end that change in this step, if there is one.
fn common_end(cx: &Context<'_>, peer: ProcId) -> Option<ProcId> {
    let is_end_of_all =
        |end: &ProcId| cx.step.events().filter_map(changed_link).all(|it| it.contains(end));
    [cx.event.place, peer].into_iter().find(is_end_of_all)
}

/// Returns the story of a link that is blocked in one direction, or in both.
fn blocked<'a>(cx: &Context<'a>, peer: ProcId) -> Option<Template<'a>> {
    let [from, to] = ends(cx, peer);
    let link = cx.world().sim().link(cx.event.place, peer);
    let is_both_ways = link.is_some_and(|link| link.blocked == [true; 2]);
    // A link that is blocked both ways has two events.
    let count = affected_links(cx) / if is_both_ways { 2 } else { 1 };
    if is_both_ways && count > 1 && matches!(from, Word::Me) {
        if let Some(end) = common_end(cx, peer) {
            return tell!(
                Topic::LinkBlocked,
                "{} links to {} silently drop all traffic",
                Word::Spelled(count as u64),
                Word::Who(end)
            );
        }
        // They are not counted: a partition also blocks unused links, which the stage does not draw.
        return tell!(Topic::LinkBlocked, "Several links silently drop all traffic");
    }
    if is_both_ways {
        return tell!(
            Topic::LinkBlocked,
            "The link between {} and {} silently drops all traffic",
            from,
            to
        );
    }
    tell!(Topic::LinkBlocked, "Traffic from {} to {} is silently dropped", from, to)
}

/// Returns the ends of the link to a peer: their clusters, if the same happens to all links between these.
fn ends<'a>(cx: &Context<'a>, peer: ProcId) -> [Word<'a>; 2] {
    let here = cx.cluster();
    let there = cx.world().cluster_of(peer).unwrap_or(here);
    if affects_all_links(cx, here, there) {
        return [Word::Cluster(here), Word::Cluster(there)];
    }
    [Word::Me, Word::Who(peer)]
}

/// Returns whether this step changes every link between the servers of two different clusters.
fn affects_all_links(cx: &Context<'_>, one: ClusterId, other: ClusterId) -> bool {
    let world = cx.world();
    let is_affected = |a: ProcId, b: ProcId| {
        cx.step.events().any(|event| match event.kind {
            EventKind::LinkCut { peer }
            | EventKind::LinkHealed { peer }
            | EventKind::LinkBlocked { peer }
            | EventKind::LinkChanged { peer, .. } => {
                [[a, b], [b, a]].contains(&[event.place, peer])
            }
            _ => false,
        })
    };
    let servers = |cluster| world.processes_of(cluster).filter(|id| !world.is_removed(*id));
    one != other && servers(one).all(|a| servers(other).all(|b| is_affected(a, b)))
}
