//! The shapes of a message on its way, frame by frame.

use windtunnel_shapes::{Shape, diagram, motion, topology};

use super::*;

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

#[test]
fn a_published_message_flies_over_the_stage_and_becomes_a_cell_and_an_arrow() {
    let mut player = open_playground("replicas");
    player.resize(1100.0, 700.0);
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
