//! Draws whole worlds without a browser.

use std::collections::BTreeSet;

use windtunnel_shapes::{Shape, background, diagram, motion, topology};

use super::*;

fn enlarged(mut player: Player) -> Player {
    player.resize(1100.0, 700.0);
    player
}

/// Returns the shapes with all their descendants.
fn all(shapes: &[Shape]) -> Vec<&Shape> {
    shapes.iter().flat_map(|shape| [vec![shape], all(&shape.children)].concat()).collect()
}

fn attr<'a>(shape: &'a Shape, name: &str) -> Option<&'a str> {
    shape.attributes.iter().find(|(own, _)| *own == name).map(|(_, value)| &**value)
}

/// Returns the things whose shapes have this class.
fn with_class(shapes: &[Shape], class: &str) -> Vec<Entity> {
    let has_class = |shape: &&Shape| {
        attr(shape, "class").is_some_and(|all| all.split(' ').any(|own| own == class))
    };
    let found = all(shapes).into_iter().filter(has_class);
    found.filter_map(|shape| Entity::from_id(attr(shape, "data-entity")?)).collect()
}

/// Returns the ids of the parts that Tab reaches.
fn tab_stops(shapes: &[Shape]) -> Vec<&str> {
    let reached = all(shapes).into_iter().filter(|shape| attr(shape, "tabindex") == Some("0"));
    reached.filter_map(|shape| attr(shape, "data-entity")).collect()
}

#[test]
fn every_playground_is_drawn_with_named_parts_and_valid_attributes() {
    for (file, player) in open_listed_playgrounds() {
        let clusters = player.world().topology().clusters.len();
        let stage = enlarged(player).stage();
        let shapes = [background(), topology(&stage, "", "")].concat();
        assert_eq!(with_class(&shapes, "cluster").len(), clusters);
        assert_eq!(tab_stops(&shapes).len(), 1, "{file}");
        let keys: Vec<_> = shapes.iter().filter_map(|shape| shape.key.as_ref()).collect();
        assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), keys.len(), "{file}");
        let ids: Vec<_> = all(&shapes).into_iter().filter_map(|shape| attr(shape, "id")).collect();
        for shape in all(&shapes) {
            if attr(shape, "role") == Some("button") {
                assert!(
                    attr(shape, "aria-label").is_some_and(|name| !name.is_empty()),
                    "{shape:?}"
                );
            }
            if let Some(pattern) = attr(shape, "fill").and_then(|fill| fill.strip_prefix("url(#")) {
                assert!(ids.contains(&pattern.trim_end_matches(')')), "{shape:?}");
            }
            let names: BTreeSet<_> = shape.attributes.iter().map(|(name, _)| name).collect();
            assert_eq!(names.len(), shape.attributes.len(), "{shape:?}");
        }
    }
}

#[test]
fn a_crashed_server_is_drawn_as_down_and_keeps_the_focus() {
    let mut player = enlarged(open_playground("replicas"));
    let server = player.stage().servers[1].clone();
    let id = server.entity.id();
    assert_eq!(with_class(&topology(&player.stage(), &id, ""), "down"), []);
    player.apply(CRASH.at(server.full_name.to_string()));
    player.play_out(PlayerCommand::RunToIdle);
    let shapes = topology(&player.stage(), &id, "");
    assert_eq!(with_class(&shapes, "server").len(), 3);
    assert_eq!(with_class(&shapes, "down"), [server.entity]);
    assert_eq!(tab_stops(&shapes), [id]);
}

#[test]
fn a_published_message_flies_over_the_stage_and_becomes_a_cell_and_an_arrow() {
    let mut player = enlarged(open_playground("replicas"));
    let stage = player.stage();
    let cells = with_class(&topology(&stage, "", ""), "cell").len();
    player.publish_order();
    let mut packets = Vec::new();
    while player.tick(50.0) {
        packets.extend(with_class(&motion(&player.view_model().motion), "packet"));
    }
    let model = player.view_model();
    let new_cells = with_class(&topology(&model.stage, "", ""), "cell").len() - cells;
    assert_eq!(new_cells, 3, "one on each server");
    assert!(with_class(&diagram(&model.diagram), "diagram__arrow").contains(&packets[0]));
}

#[test]
fn no_line_lies_above_the_name_of_a_cluster_or_the_text_on_a_link() {
    let mut labels = 0;
    for (file, player) in open_listed_playgrounds() {
        let shapes = topology(&enlarged(player).stage(), "", "");
        let kinds = shapes.iter().filter_map(|shape| attr(shape, "class")?.split(' ').next());
        let above: Vec<_> =
            kinds.skip_while(|kind| !["cluster", "link__pill"].contains(kind)).collect();
        assert!(above.contains(&"cluster") && !above.contains(&"link"), "{file}");
        labels += above.iter().filter(|kind| **kind == "link__pill").count();
    }
    assert!(labels > 0);
}
