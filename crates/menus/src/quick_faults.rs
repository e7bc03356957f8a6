//! The most instructive faults, which the menu *Faults* offers whatever is selected.

use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE};
use windtunnel_model::{Action, InspectorActionKind, LinkLineKind, LinkState, Stage, StreamRow};

/// Returns the faults of the leader and of the links that matter.
pub fn quick_faults(stage: &Stage) -> Vec<Action> {
    let fault =
        |label: String, kind, input| Action::new(label, InspectorActionKind::Fault(kind), input);
    let has_several_clusters = stage.clusters.len() > 1;
    let mut actions = Vec::new();
    let leader_of = |stream_row: &StreamRow| {
        stage.servers.iter().find(|server| {
            Some(server.process) == stream_row.leader && server.state == ProcState::Up
        })
    };
    if let Some(stream_row) = stage.main_stream(|stream_row| leader_of(stream_row).is_some())
        && let Some(leader) = leader_of(stream_row)
    {
        let process = leader.full_name.to_string();
        let name = if has_several_clusters {
            process.replace('/', " ")
        } else {
            short_name(&process).to_owned()
        };
        let name = format!("{name} of {}", stream_row.stream_name());
        actions.push(fault(format!("Kill leader {name}"), &CRASH, CRASH.at(process.clone())));
        actions.push(fault(format!("Pause leader {name}"), &PAUSE, PAUSE.at(process)));
    }
    let mut cut = |a: &str, b: &str| {
        let input = CUT.between(a, b);
        if actions.iter().all(|known| known.input != input) {
            actions.push(fault(format!("Cut {}–{}", short_name(a), short_name(b)), &CUT, input));
        }
    };
    // With several clusters, the links between them are enough.
    for link in stage.links.iter().filter(|link| {
        matches!(link.kind, LinkLineKind::Leaf | LinkLineKind::Gateway)
            && link.state == LinkState::Ok
    }) {
        // Cuts all links between two clusters at once: a leaf node would use any that is left.
        let [a, b] = link.names.each_ref().map(|name| name.split('/').next().unwrap_or(name));
        cut(a, b);
    }
    if has_several_clusters {
        return actions;
    }
    for (n, a) in stage.servers.iter().enumerate() {
        for b in &stage.servers[n + 1..] {
            let mut broken = stage.links.iter().filter(|link| link.state != LinkState::Ok);
            if broken.all(|link| link.carries(a.process, b.process).is_none()) {
                cut(&a.full_name, &b.full_name);
            }
        }
    }
    actions
}

/// Returns the name of a server without that of its cluster.
fn short_name(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::World;
    use windtunnel_model::LayoutHints;
    use windtunnel_stage::layout::Slots;
    use windtunnel_stage::parts::{Attention, build};
    use windtunnel_testing::worlds;

    use super::*;

    #[test]
    fn every_world_has_quick_faults_that_are_possible() {
        for named in worlds::ALL {
            let world = World::new((named.topology)()).unwrap();
            let stage =
                build(&world, &mut Slots::default(), LayoutHints::default(), Attention::default());
            let quick = quick_faults(&stage);
            assert!(!quick.is_empty(), "{}", named.name);
            for action in quick {
                assert_eq!(world.check(&action.input), Ok(()), "{}", action.label);
            }
        }
    }
}
