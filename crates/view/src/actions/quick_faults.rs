//! The most instructive faults, which the menu *Faults* offers whatever is selected.

use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE};

use crate::model::{Action, ActionKind, LinkKind, LinkState, Stage, UpState};

/// Returns the faults of the leader and of the links that matter.
pub fn quick_faults(stage: &Stage) -> Vec<Action> {
    let fault =
        |label, kind, input| Action { label, fault: true, kind: ActionKind::Fault(kind), input };
    let several = stage.clusters.len() > 1;
    let mut quick = Vec::new();
    if let Some(leader) = stage.servers.iter().find(|one| one.crowned && one.state == UpState::Up) {
        let process = leader.full_name.to_string();
        let name = if several { process.replace('/', " ") } else { short(&process).to_owned() };
        quick.push(fault(format!("Kill leader {name}"), &CRASH, CRASH.at(process.clone())));
        quick.push(fault(format!("Pause leader {name}"), &PAUSE, PAUSE.at(process)));
    }
    // With several clusters, the links between them are enough.
    let kinds: &[LinkKind] =
        if several { &[LinkKind::Leaf, LinkKind::Gateway] } else { &[LinkKind::Route] };
    for link in
        stage.links.iter().filter(|link| kinds.contains(&link.kind) && link.state == LinkState::Ok)
    {
        // All links between two clusters at once: if one is left, a leaf node uses it.
        let [a, b] = link.names.each_ref().map(|name| match name.split_once('/') {
            Some((cluster, _)) if several => cluster.to_owned(),
            _ => name.to_string(),
        });
        let label = format!("Cut {}–{}", short(&a), short(&b));
        if quick.iter().all(|known| known.label != label) {
            quick.push(fault(label, &CUT, CUT.between(a, b)));
        }
    }
    quick
}

/// Returns the name of a server without that of its cluster.
fn short(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Player;
    use windtunnel_engine::world::{World, scenes};

    #[test]
    fn every_scene_has_quick_faults_that_are_possible() {
        for scene in scenes::ALL {
            let mut player = Player::new(World::new((scene.topology)()).unwrap());
            let quick = quick_faults(&player.view_model().stage);
            assert!(!quick.is_empty(), "{}", scene.name);
            for action in quick {
                assert_eq!(player.world().check(&action.input), Ok(()), "{}", action.label);
            }
        }
    }
}
