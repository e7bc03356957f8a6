//! The sliders of a selected link, and the inputs that they add to the log.

use windtunnel_model::{LinkLineKind, LinkProperty, LinkSliders};

use super::*;

fn sliders(player: &mut Player, a: &str, b: &str) -> LinkSliders {
    let [a, b] = [a, b].map(|name| player.world().process(name).unwrap());
    player.click(Entity::link(a, b));
    let model = player.view_model();
    model.sliders.as_deref().unwrap().clone()
}

#[test]
fn one_input_changes_all_links_between_two_clusters_and_reset_takes_it_back() {
    let mut player = open_still_playground("empty-regions");
    let before = sliders(&mut player, "eu-west/n1", "us-east/n1");
    let step = before.at(LinkProperty::Latency) + 2;
    player.apply(before.input_for(LinkProperty::Latency, step).unwrap());
    let loss = sliders(&mut player, "eu-west/n1", "us-east/n1").input_for(LinkProperty::Loss, 3);
    player.apply(loss.unwrap());
    let inputs = player.playback().inputs();
    assert_eq!(inputs.len(), 2, "each turn is one input in the log");
    let after = sliders(&mut player, "eu-west/n3", "us-east/n2");
    let now = after.steps(LinkProperty::Latency)[after.at(LinkProperty::Latency)];
    assert_eq!(LinkProperty::Latency.text(&now), "80 ms");
    assert_eq!(LinkProperty::Loss.text(&now), "5 %", "and the other stays");
    // One plate says so on the stage, not one for each of the three ways.
    let model = player.view_model();
    let plates = model.stage.links.iter().filter(|line| line.kind == LinkLineKind::Leaf);
    let plates: Vec<_> = plates.filter_map(|line| line.pill.as_ref()).collect();
    assert!(plates.iter().any(|plate| plate.label.text.contains("5 % lost")));
    assert!(plates.len() <= 2, "that of the first and that of the selected: {plates:?}");
    player.apply(after.reset().unwrap());
    let again = sliders(&mut player, "eu-west/n1", "us-east/n1");
    assert_eq!(again.reset(), None);
}
