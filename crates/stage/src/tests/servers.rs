//! The signs and words of servers that are down or faulty.

use windtunnel_console::CommandState;
use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::world::faults::CLOCK;
use windtunnel_engine::world::results::Count;
use windtunnel_model::{Cell, CellKind, Label, ReplicaRow, ServerHex};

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

/// n3 misses two orders, and is elected with the vote of n1, which has lost its disk. Only n2 keeps them.
fn with_diverged_replica() -> Scene {
    let mut scene = Scene::playground("replicas");
    for (line, seconds) in [
        ("fault partition n3 n1,n2 --silent", 10),
        ("checkout> nats pub -J orders.new 'order 3'", 0),
        ("checkout> nats pub -J orders.new 'order 4'", 0),
        ("fault crash n1 --lose-disk", 3),
        ("fault crash n2", 3),
        ("fault heal n3 n1", 0),
        ("fault heal n3 n2", 2),
        ("fault restart n1", 5),
        ("fault heal all", 15),
    ] {
        assert_eq!(scene.enter(line), CommandState::Done, "{line}");
        scene.wait(seconds);
    }
    scene
}

/// Returns for each server the sequences of its cells that have a property.
fn seqs_where(scene: &mut Scene, has: impl Fn(&Cell) -> bool) -> Vec<Vec<u64>> {
    let of_row =
        |row: &ReplicaRow| row.cells.iter().filter(|it| has(it)).map(|it| it.seq).collect();
    scene.stream_row("ORDERS").replicas.iter().map(of_row).collect()
}

#[test]
fn orders_that_only_a_follower_keeps_are_drawn_as_lost_and_its_replica_as_diverged() {
    let mut scene = with_diverged_replica();
    let is_lost = |cell: &Cell| cell.kind == CellKind::Lost;
    assert_eq!(seqs_where(&mut scene, is_lost), [vec![3, 4], vec![], vec![3, 4]]);
    assert_eq!(seqs_where(&mut scene, |cell| cell.differs), [vec![], vec![3, 4], vec![]]);
    let stage = scene.stage();
    for (hex, is_diverged) in stage.servers.iter().zip([false, true, false]) {
        assert_eq!(hex.words.iter().any(|word| word.text == "diverged"), is_diverged);
        assert_eq!(hex.a11y.contains("diverged"), is_diverged, "{}", hex.a11y);
    }
    assert!(stage.stream_rows[0].a11y.contains("n2 has diverged"));
    // As on real servers, n2 ignores the new 3 and 4, and is in step again from 5 on.
    scene.run("nats pub -J orders.new new --count 3");
    let stream = scene.world.stream(US, "ORDERS").unwrap();
    assert!(stream.replicas.iter().all(|it| it.stream.store().last_seq() == 5));
    assert_eq!(Vec::from_iter(&scene.world.diverged_replicas(&stream)[0].seqs), [&3, &4]);
    // The row has no room for every cell, and keeps the first that differs.
    assert_eq!(seqs_where(&mut scene, |cell| cell.differs), [vec![], vec![3], vec![]]);
    assert_eq!(scene.world.results().count(Count::Lost), 2);
    let rows = scene.stream_row("ORDERS").replicas;
    let has_plate: Vec<bool> = rows.iter().map(|row| row.lost_plate.is_some()).collect();
    assert_eq!(has_plate, [true, false, true], "n2 has not lost them");
}

#[test]
fn an_election_alone_does_not_bring_lost_orders_back() {
    let mut scene = with_diverged_replica();
    scene.apply(CRASH.at("us-east/n3"));
    assert_eq!(scene.world.stream(US, "ORDERS").unwrap().leader(), None);
    assert_eq!(scene.world.results().count(Count::Lost), 2);
}
