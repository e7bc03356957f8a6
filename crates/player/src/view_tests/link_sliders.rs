//! The sliders of a selected link, and the inputs that they make.

use windtunnel_model::{LinkKind, LinkProperty, LinkSliders, SLIDERS_SIZE};

use super::*;

fn sliders(player: &mut Player, a: &str, b: &str) -> LinkSliders {
    let [a, b] = [a, b].map(|name| player.world().process(name).unwrap());
    player.click(Entity::link(a, b));
    let model = player.view_model();
    model.sliders.as_deref().unwrap().clone()
}

#[test]
fn every_slider_has_sorted_steps_that_include_the_current_value() {
    let mut player = open_playground("empty-regions");
    let before = sliders(&mut player, "eu-west/n1", "us-east/n1");
    assert_eq!(before.title, "Leaf link eu-west–us-east");
    assert_eq!(before.reset(), None);
    for property in LinkProperty::ALL {
        let steps = before.steps(property);
        assert!(steps.is_sorted_by_key(|step| property.rank(step)), "{property:?}");
        assert_eq!(before.input_for(property, before.at(property)), None, "it is there");
        let texts: Vec<_> = steps.iter().map(|step| property.text(step)).collect();
        let mut once = texts.clone();
        once.dedup();
        assert_eq!(texts, once);
    }
    let texts = |p: LinkProperty| -> Vec<String> {
        before.steps(p).iter().map(|step| p.text(step)).collect()
    };
    assert!(texts(LinkProperty::Latency).contains(&"45 ms".to_owned()), "the topology's");
    assert_eq!(texts(LinkProperty::Bandwidth).last().unwrap(), "no limit");
    assert_eq!(before.at(LinkProperty::Bandwidth) + 1, texts(LinkProperty::Bandwidth).len());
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
    let plates = model.stage.links.iter().filter(|line| line.kind == LinkKind::Leaf);
    let plates: Vec<_> = plates.filter_map(|line| line.pill.as_ref()).collect();
    assert!(plates.iter().any(|plate| plate.label.text.contains("5 % lost")));
    assert!(plates.len() <= 2, "that of the first and that of the selected: {plates:?}");
    player.apply(after.reset().unwrap());
    let again = sliders(&mut player, "eu-west/n1", "us-east/n1");
    assert_eq!(again.reset(), None);
}

#[test]
fn a_link_within_a_cluster_and_one_to_an_app_are_tuned_alone() {
    let mut player = open_still_playground("replicas");
    for (a, b) in [("us-east/n1", "us-east/n2"), ("us-east/n1", "checkout")] {
        let tuned = sliders(&mut player, a, b);
        assert_eq!(tuned.reset(), None, "{a} {b}");
        let turn = tuned.input_for(LinkProperty::Latency, 9).unwrap();
        player.apply(turn);
        assert!(sliders(&mut player, a, b).reset().is_some());
    }
    let other = sliders(&mut player, "us-east/n1", "us-east/n3");
    assert_eq!(other.reset(), None);
    let place = other.place.expect("it is drawn");
    // It covers no server.
    let rect = Rect::new(place.x, place.y, SLIDERS_SIZE.0, SLIDERS_SIZE.1);
    let stage = player.stage();
    assert!(stage.bounds.contains(&rect));
    let hexes = stage.servers.iter();
    let hexes = hexes.map(|hex| Rect::new(hex.centre.x, hex.centre.y, 0.0, 0.0).grow(hex.radius));
    assert!(hexes.into_iter().all(|hex| !hex.overlaps(&rect)), "{rect:?}");
}
