//! Draws the stages of whole worlds as shapes, without a browser.

use std::collections::BTreeSet;

use windtunnel_shapes::{Shape, background, topology};

use super::*;

fn enlarged(mut scene: Scene) -> Scene {
    scene.resize(1100.0, 700.0);
    scene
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
    for (file, scene) in listed_playgrounds() {
        let clusters = scene.world.topology().clusters.len();
        let stage = enlarged(scene).stage();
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
    let mut scene = enlarged(Scene::playground("replicas"));
    let server = scene.stage().servers[1].clone();
    let id = server.entity.id();
    assert_eq!(with_class(&topology(&scene.stage(), &id, ""), "down"), []);
    scene.apply(CRASH.at(server.full_name.to_string()));
    scene.wait(15);
    let shapes = topology(&scene.stage(), &id, "");
    assert_eq!(with_class(&shapes, "server").len(), 3);
    assert_eq!(with_class(&shapes, "down"), [server.entity]);
    assert_eq!(tab_stops(&shapes), [id]);
}

#[test]
fn no_line_lies_above_the_name_of_a_cluster_or_the_text_on_a_link() {
    let mut labels = 0;
    for (file, scene) in listed_playgrounds() {
        let shapes = topology(&enlarged(scene).stage(), "", "");
        let kinds = shapes.iter().filter_map(|shape| attr(shape, "class")?.split(' ').next());
        let above: Vec<_> =
            kinds.skip_while(|kind| !["cluster", "link__pill"].contains(kind)).collect();
        assert!(above.contains(&"cluster") && !above.contains(&"link"), "{file}");
        labels += above.iter().filter(|kind| **kind == "link__pill").count();
    }
    assert!(labels > 0);
}
