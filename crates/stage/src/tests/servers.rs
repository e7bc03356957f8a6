//! The signs and words of servers that are down or faulty.

use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::world::faults::CLOCK;
use windtunnel_model::{Label, ServerHex};

use super::*;

#[test]
fn name_cross_and_words_of_a_dead_server_are_apart() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0)] {
        let mut scene = Scene::playground("replicas");
        scene.resize(width, height);
        scene.apply(CRASH.at("us-east/n1"));
        scene.wait(10);
        let stage = scene.stage();
        let dead = |hex: &&ServerHex| hex.state == ProcState::Down;
        let hex = stage.servers.iter().find(dead).unwrap();
        let parts: Vec<Rect> =
            hex.words.iter().map(Label::rect).chain([hex.name.rect(), hex.sign]).collect();
        for (n, part) in parts.iter().enumerate() {
            assert!(!parts[n + 1..].iter().any(|other| part.overlaps(other)), "{hex:?}");
        }
        assert_eq!(hex.words.iter().any(|word| word.text == "down"), width > 400.0);
    }
}

/// The leader that is left does not know yet that it has no majority.
#[test]
fn a_stream_that_has_just_lost_its_quorum_is_labelled() {
    let mut scene = Scene::playground("replicas");
    let leader = scene.world.stream(ClusterId(0), "ORDERS").unwrap().leader();
    let world = scene.world.clone();
    for (follower, ..) in world.servers().filter(|(id, ..)| Some(*id) != leader) {
        scene.apply(CRASH.at(world.name(follower)));
    }
    assert_eq!(scene.world.stream(ClusterId(0), "ORDERS").unwrap().leader(), leader);
    let stage = scene.stage();
    let badge = stage.stream_rows[0].badge.as_ref().unwrap();
    assert!(badge.label.text.starts_with("no majority"), "{}", badge.label.text);
}

#[test]
fn an_order_that_takes_the_sequence_of_a_lost_one_keeps_its_cell() {
    let mut scene = Scene::playground("replicas");
    scene.run("nats pub -J orders.new lost --count 6");
    scene.run("fault power-cut us-east");
    scene.run("fault restart us-east");
    scene.wait(20);
    scene.run("nats pub -J orders.new stored");
    let stream = scene.world.stream(US, "ORDERS").unwrap();
    let newest = stream.best().unwrap().stream.store().last_seq();
    assert_eq!(scene.world.lost_messages(&stream).first().map(|it| it.seq), Some(newest));
    for width in (700..1200).step_by(50) {
        scene.resize(f64::from(width), 500.0);
        let stage = scene.stage();
        let mut cells = stage.stream_rows[0].replicas[0].cells.iter();
        assert!(cells.any(|cell| cell.seq == newest && cell.harm.is_none()), "{width}");
    }
}

/// A server that is down shows only that; another faulty one has a sign, and the fault in its name for
/// screen readers.
#[test]
fn small_servers_have_a_sign_and_a_name_in_words() {
    let mut scene = Scene::playground("whole-picture");
    let process = "us-east/n1".to_owned();
    let give = |scene: &mut Scene, input| {
        scene.apply(input);
        scene.wait(1);
        let stage = scene.stage();
        let server = scene.world.process("us-east/n1").unwrap();
        let hex = stage.servers.iter().find(|hex| hex.process == server).unwrap();
        (hex.mark.as_ref().map(|mark| mark.label.text.clone()), hex.a11y.clone())
    };
    let (sign, name) = give(&mut scene, CLOCK.set(&process, 60_000_000_000));
    assert_eq!(sign.as_deref(), Some("!"));
    assert!(name.contains("up, ") && name.contains("clock +1 min"), "{name}");
    let (sign, name) = give(&mut scene, CRASH.at(process));
    assert_eq!(sign, None);
    assert!(name.contains("down"), "{name}");
}
