//! Faults for the page: the active ones, and the possible ones for the selected thing.
//! All of it comes from the table of faults.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::faults::{FAULTS, FaultMenuTarget, FaultTarget};
use windtunnel_engine::world::{ClusterId, Fault, Input, Node, World};
use windtunnel_model::{Action, ActiveFault, Faults, InspectorActionKind};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::outages::partition::partitions;

use super::fault_levels;
use super::growth::leaf_link;

/// Returns the active faults, and the fault actions for the selected entity.
pub fn build(world: &World, selection: Option<&Entity>) -> Faults {
    let names = Names::new(world);
    let faults = world.faults();
    let processes = world.sim().slots().iter().enumerate();
    let parties = processes.filter_map(|(n, slot)| {
        let process = ProcId(n as u32);
        let exists = match world.sim().process(process)? {
            Node::Server(_) | Node::Client(_) | Node::Program(_) => !world.is_removed(process),
            _ => false,
        };
        exists.then(|| slot.name.to_string())
    });
    let mut more = selection.map_or_else(Vec::new, |entity| more_actions(names, entity));
    more.retain(|action| world.check(&action.input).is_ok());
    let levels = selection.map_or_else(Vec::new, |entity| fault_levels::levels(world, entity));
    Faults { active: active(names, &faults), more, levels, parties: parties.collect() }
}

/// Returns the faults as they are listed and counted. A link between two clusters is one fault, however many
/// servers use it, and so is a partition.
fn active(names: Names<'_>, faults: &[Fault]) -> Vec<ActiveFault> {
    let cluster_faults: Vec<Option<Fault>> =
        faults.iter().map(|fault| between_clusters(names, faults, fault)).collect();
    let others = (0..faults.len()).filter(|n| cluster_faults[*n].is_none());
    let partitions = partitions(names, faults, others.collect());
    let mut active = Vec::new();
    for (n, fault) in faults.iter().enumerate() {
        let Some(entity) = entity(names, fault) else { continue };
        if let Some(partition) = partitions.iter().find(|partition| partition.links.contains(&n)) {
            // A partition is listed once, at its first link.
            if partition.links.iter().all(|link| n <= *link) {
                let heals = partition.links.iter().filter_map(|link| faults.get(*link)?.heal());
                let text = partition.text.clone();
                active.push(ActiveFault { text, entity, heal_inputs: heals.collect() });
            }
            continue;
        }
        let cluster_fault = &cluster_faults[n];
        if cluster_fault.is_some() && cluster_faults[..n].contains(cluster_fault) {
            continue;
        }
        let fault = cluster_fault.as_ref().unwrap_or(fault);
        let heal_inputs = fault.heal().into_iter().collect();
        active.push(ActiveFault { text: fault.state(), entity, heal_inputs });
    }
    active
}

/// Returns the fault of a link as one between two clusters, if all links between their servers have it.
fn between_clusters(names: Names<'_>, faults: &[Fault], fault: &Fault) -> Option<Fault> {
    let world = names.world();
    let [a, b] = fault.at.as_slice() else { return None };
    let mut clusters = [world.home_of(world.process(a)?)?, world.home_of(world.process(b)?)?];
    if clusters[0] == clusters[1] {
        return None;
    }
    let has_direction = matches!(fault.kind.target, FaultTarget::Direction);
    if !has_direction {
        clusters.sort_unstable();
    }
    let has_fault = |a: ProcId, b: ProcId| {
        let [a, b] = [world.name(a), world.name(b)];
        let mut alike = faults.iter().filter(|other| *other.kind == *fault.kind);
        alike.any(|other| other.at == [a, b] || (!has_direction && other.at == [b, a]))
    };
    let servers = |cluster| world.processes_of(cluster).filter(|id| !world.is_removed(*id));
    if !servers(clusters[0]).all(|a| servers(clusters[1]).all(|b| has_fault(a, b))) {
        return None;
    }
    let at = clusters.map(|cluster| names.cluster(cluster).to_owned());
    Some(Fault { at: at.to_vec(), ..fault.clone() })
}

/// Returns the thing that a fault affects.
fn entity(names: Names<'_>, fault: &Fault) -> Option<Entity> {
    let world = names.world();
    match (fault.kind.target, fault.at.as_slice()) {
        (FaultTarget::Cluster, _) => world.cluster_id(fault.target_name()).map(Entity::Cluster),
        (_, [a, b]) => Some(Entity::link(world.process(a)?, world.process(b)?)),
        _ => world.process(fault.target_name()).map(|process| names.entity(process)),
    }
}

/// Returns the less usual actions for a thing.
fn more_actions(names: Names<'_>, entity: &Entity) -> Vec<Action> {
    let world = names.world();
    let name = |id: &ProcId| world.name(*id).to_owned();
    match entity {
        Entity::Server(id) => {
            let is_running = !world.is_down(*id);
            let server = world.server(*id);
            let is_member = server.is_some_and(|server| server.config().is_clustered());
            let mut streams = server.into_iter().flat_map(|server| server.streams());
            let leads = streams.any(|(_, hosted)| hosted.leading && hosted.group.is_some());
            let meta_leader = world.cluster_of(*id).and_then(|it| world.meta_group(it)?.leader);
            let menus = [
                (FaultMenuTarget::Server, is_running),
                (FaultMenuTarget::Member, is_member),
                (
                    FaultMenuTarget::MetaFollower,
                    is_running && meta_leader.is_some_and(|it| it != *id),
                ),
                (FaultMenuTarget::Leader, is_running && leads),
            ];
            offered_faults(&menus, &[name(id)], None)
        }
        Entity::App(id) => {
            let is_app = world.client(*id).is_some() || world.program(*id).is_some();
            offered_faults(&[(FaultMenuTarget::App, is_app)], &[name(id)], None)
        }
        Entity::Stream { cluster, name } => {
            let replicated = world.stream(*cluster, name).is_some_and(|view| view.group.is_some());
            let place = [names.cluster(*cluster).to_owned()];
            offered_faults(&[(FaultMenuTarget::Stream, replicated)], &place, Some(name))
        }
        Entity::Cluster(cluster) => cluster_actions(names, *cluster),
        Entity::Link(a, b) => {
            let leaf_ends =
                leaf_link(world, entity).map(|link| [link.from.clone(), link.to.clone()]);
            let [low, high] = match world.gateway_between(*a, *b) {
                Some(clusters) => clusters.map(|cluster| names.cluster(cluster).to_owned()),
                None => leaf_ends.unwrap_or_else(|| [name(a), name(b)]),
            };
            let (up, down) = ([low.clone(), high.clone()], [high, low]);
            let mut actions = offered_faults(&[(FaultMenuTarget::Link, true)], &up, None);
            actions.extend(offered_faults(&[(FaultMenuTarget::Direction, true)], &down, None));
            actions.extend(offered_faults(&[(FaultMenuTarget::Direction, true)], &up, None));
            actions
        }
        _ => Vec::new(),
    }
}

/// Returns an action for each menu entry of a fault whose menu is paired with `true` in `menus`.
fn offered_faults(
    menus: &[(FaultMenuTarget, bool)],
    at: &[String],
    stream: Option<&str>,
) -> Vec<Action> {
    let mut actions = Vec::new();
    for kind in FAULTS {
        for offer in kind.menu_entries.iter().filter(|offer| menus.contains(&(offer.on, true))) {
            let mut fault = kind.fault(at.to_vec(), offer.value);
            fault.stream = stream.map(str::to_owned);
            let label = offer.label.replace("{}", at.last().map_or("", String::as_str));
            actions.push(Action::new(label, InspectorActionKind::Fault(kind), Input::Fault(fault)));
        }
    }
    actions
}

fn cluster_actions(names: Names<'_>, cluster: ClusterId) -> Vec<Action> {
    let world = names.world();
    let process = || names.cluster(cluster).to_owned();
    let servers = || world.servers().filter(|(id, ..)| world.cluster_of(*id) == Some(cluster));
    let has_server_in = |wanted| servers().any(|(_, state, _)| state == wanted);
    let is_running = servers().any(|(_, state, _)| state != ProcState::Down);
    let menus =
        [(FaultMenuTarget::Cluster, is_running), (FaultMenuTarget::Voters, servers().count() > 1)];
    let mut actions = offered_faults(&menus, &[process()], None);
    if has_server_in(ProcState::Down) {
        let restart = Input::Restart { process: process() };
        actions.push(Action::new("Restart all servers", InspectorActionKind::Restart, restart));
    }
    if has_server_in(ProcState::Paused) {
        let resume = Input::Resume { process: process() };
        actions.push(Action::new("Resume all servers", InspectorActionKind::Resume, resume));
    }
    actions
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::faults::{BLACK_HOLE, BLOCK, CUT, STOP, TAKE_OVER, partition};
    use windtunnel_testing::worlds;

    use super::*;

    #[test]
    fn every_fault_of_the_table_is_offered() {
        // The menu has controls of their own for these two.
        for kind in FAULTS.into_iter().filter(|kind| !["cut", "partition"].contains(&kind.name)) {
            assert!(
                !kind.menu_entries.is_empty() || kind.value_kind.levels().is_some(),
                "{kind:?}"
            );
        }
    }

    /// A graceful stop and a take-over are the only offered faults that need not be listed as active at once.
    #[test]
    fn every_offered_fault_can_be_injected_and_healed() {
        let world = World::new(worlds::one_order()).unwrap();
        let server = world.process("us-east/n2").unwrap();
        let app = world.process("checkout").unwrap();
        let link = Entity::link(server, world.process("us-east/n3").unwrap());
        let name = world.streams()[0].name.clone();
        let stream = Entity::Stream { cluster: ClusterId(0), name };
        for entity in
            [Entity::Server(server), Entity::App(app), link, stream, Entity::Cluster(ClusterId(0))]
        {
            let offered = build(&world, Some(&entity)).more;
            assert!(!offered.is_empty(), "{entity:?}");
            for action in offered {
                let mut after = world.clone();
                after.try_apply_input(&action.input).unwrap();
                let active = build(&after, Some(&entity)).active;
                let is_request =
                    [&STOP, &TAKE_OVER].map(InspectorActionKind::Fault).contains(&action.kind);
                assert!(is_request || !active.is_empty(), "{}", action.label);
                after.try_apply_input(&Input::HealAll).unwrap();
                assert_eq!(build(&after, None).active, [], "{}", action.label);
            }
        }
    }

    #[test]
    fn a_link_between_clusters_is_one_fault_of_any_kind() {
        let sound = World::new(worlds::two_regions()).unwrap();
        for (kind, text) in [
            (&CUT, "the link us-east – eu-west is cut"),
            (&BLOCK, "the link from eu-west to us-east is blocked"),
            (&BLACK_HOLE, "the link us-east – eu-west is blocked both ways"),
        ] {
            let mut world = sound.clone();
            world.try_apply_input(&kind.between("eu-west", "us-east")).unwrap();
            let active = build(&world, None).active;
            let texts: Vec<&str> = active.iter().map(|fault| fault.text.as_str()).collect();
            assert_eq!(texts, [text]);
            world.try_apply_input(&active[0].heal_inputs[0]).unwrap();
            assert_eq!(build(&world, None).active, []);
        }
    }

    #[test]
    fn a_partition_is_one_fault_and_heals_at_once() {
        let mut world = World::new(worlds::one_order()).unwrap();
        let side = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let sides = [side(&["us-east/n2"]), side(&["us-east/n1", "us-east/n3", "checkout"])];
        world.try_apply_input(&Input::Fault(partition(&sides, false))).unwrap();
        let active = build(&world, None).active;
        assert_eq!(active.len(), 1, "{active:?}");
        assert_eq!(active[0].text, "n2 is cut off from n1, n3 and checkout");
        for input in &active[0].heal_inputs {
            world.try_apply_input(input).unwrap();
        }
        assert_eq!(build(&world, None).active, []);
    }

    #[test]
    fn a_link_between_servers_of_one_side_is_another_fault() {
        let mut world = World::new(worlds::one_order()).unwrap();
        for (a, b) in [("n1", "n2"), ("n1", "n3"), ("n2", "n3")] {
            world
                .try_apply_input(&CUT.between(format!("us-east/{a}"), format!("us-east/{b}")))
                .unwrap();
        }
        let active = build(&world, None).active.into_iter().map(|fault| fault.text);
        let expected = ["n1 is cut off from n2 and n3", "the link us-east/n2 – us-east/n3 is cut"];
        assert_eq!(active.collect::<Vec<String>>(), expected);
    }
}
