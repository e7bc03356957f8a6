//! The legend explains what is on the stage.

use windtunnel_model::Sign;

use super::*;

#[test]
fn the_legend_explains_what_is_on_the_stage() {
    let mut scene = Scene::playground("replicas");
    let legend = scene.stage().legend;
    for sign in [Sign::Leader, Sign::MetaLeader] {
        assert!(legend.signs.contains(&sign), "{sign:?}");
    }
    assert!(!legend.signs.contains(&Sign::Dead) && !legend.signs.contains(&Sign::Marker));
    scene.apply(CRASH.at("us-east/n1"));
    assert!(scene.stage().legend.signs.contains(&Sign::Dead));

    let mut store = Scene::named("object-store");
    let legend = store.stage().legend;
    assert!(legend.signs.contains(&Sign::Orphan), "{legend:?}");
    assert!(legend.subjects.is_empty(), "chunks have the colour of their store");
}
