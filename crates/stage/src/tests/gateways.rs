//! The gateways of a super-cluster, at several sizes.

use windtunnel_model::{LinkLine, LinkLineKind, Sign};
use windtunnel_testing::worlds;

use super::*;

/// The stage of a playground, of a lesson, of an embed, and of a phone.
const SIZES: [(f64, f64); 4] = [(1280.0, 480.0), (860.0, 520.0), (700.0, 340.0), (390.0, 480.0)];

/// Returns a super-cluster with one server and a console in each of these clusters.
fn mesh(clusters: &[&str]) -> Scene {
    Scene::new(World::new(worlds::gateway_mesh(clusters)).unwrap())
}

fn gateways(stage: &Stage) -> Vec<&LinkLine> {
    stage.links.iter().filter(|link| link.kind == LinkLineKind::Gateway).collect()
}

#[test]
fn every_gateway_of_a_mesh_has_a_text_and_crosses_no_panel() {
    let playground = Scene::playground("super-cluster");
    for (mut scene, count) in [(playground, 3), (mesh(&["us", "eu", "ap", "sa"]), 6)] {
        for (width, height) in SIZES {
            scene.resize(width, height);
            let stage = scene.stage();
            assert_eq!(gateways(&stage).len(), count);
            assert!(stage.links.iter().all(|link| link.kind != LinkLineKind::Leaf));
            assert!(
                [Sign::Gateway, Sign::MetaLeader]
                    .iter()
                    .all(|sign| stage.legend.signs.contains(sign))
            );
            assert_eq!(stage.servers.iter().filter(|server| server.has_star()).count(), 1);
            for link in gateways(&stage) {
                let case = format!("{} at {width}", link.a11y);
                assert!(link.pill.is_some() && link.connected, "{case}");
                for at in (1..20).map(|n| link.path.point(f64::from(n) / 20.0)) {
                    let at = Rect::new(at.x, at.y, 0.0, 0.0);
                    assert!(stage.bounds.contains(&at), "{case}");
                    assert!(
                        stage.clusters.iter().all(|cluster| !cluster.rect.contains(&at)),
                        "{case}"
                    );
                }
            }
        }
    }
}

#[test]
fn on_a_phone_no_latency_stands_inside_a_region() {
    let mut scene = Scene::playground("super-cluster");
    scene.resize(390.0, 620.0);
    let stage = scene.stage();
    assert!(gateways(&stage).iter().any(|link| link.path.legs().count() > 2));
    for link in gateways(&stage) {
        let plate = link.pill.as_ref().unwrap().rect;
        assert!(stage.clusters.iter().all(|it| !it.rect.overlaps(&plate)), "{}", link.a11y);
    }
}
