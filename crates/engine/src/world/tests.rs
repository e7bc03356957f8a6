//! A world from end to end: one order through a replicated stream, faults, time travel.

mod tracing;

use super::*;
use crate::client::{Call, CallOutcome, Draft, OpId};
use crate::world::faults::{CRASH, CUT, PAUSE, STOP};
use crate::worlds;

fn one_order() -> World {
    World::new(worlds::one_order()).unwrap()
}

fn publish(text: &str) -> Input {
    let message = Draft { subject: "orders.new".into(), text: text.into(), ..Draft::default() };
    let call = Call::JsPublish { message, count: 1, retries: 2, timeout: None };
    Input::Call { client: "checkout".to_owned(), call }
}

fn outcome(world: &World, client: &str, op: u64) -> Option<Arc<CallOutcome>> {
    let process = world.process(client).unwrap();
    world.client(process).unwrap().op(OpId(op)).unwrap().outcome.clone()
}

#[test]
fn one_order_is_stored_three_times_and_acknowledged() {
    let mut world = one_order();
    world.try_apply_input(&publish("{\"id\":101}")).unwrap();
    assert!(world.run_idle(Span::secs(5)));
    let Some(outcome) = outcome(&world, "checkout", 1) else { panic!("no outcome") };
    let CallOutcome::Acked { acks, retries: 0 } = &*outcome else { panic!("{outcome:?}") };
    assert_eq!(acks[0].text(), r#"{"stream":"ORDERS","seq":1}"#);
    world.run_until(world.now() + Span::secs(1));
    let view = world.stream(ClusterId(0), "ORDERS").unwrap();
    assert_eq!(view.replicas.len(), 3);
    assert!(view.replicas.iter().all(|replica| replica.stream.store().len() == 1));
    let audit = world.client(world.process("audit").unwrap()).unwrap();
    assert_eq!(audit.op(OpId(1)).unwrap().received_total, 1);
}

#[test]
fn a_killed_leader_is_replaced_and_comes_back() {
    let mut world = one_order();
    world.try_apply_input(&publish("1")).unwrap();
    assert!(world.run_idle(Span::secs(5)));
    let leader = world.stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    let name = world.name(leader).to_owned();
    world.try_apply_input(&CRASH.at(name.clone())).unwrap();
    world.run_until(world.now() + Span::secs(20));
    let successor = world.stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    assert_ne!(successor, leader);
    world.try_apply_input(&publish("2")).unwrap();
    assert!(world.run_idle(Span::secs(6)));
    let Some(outcome) = outcome(&world, "checkout", 2) else { panic!("no outcome") };
    let CallOutcome::Acked { acks, .. } = &*outcome else { panic!("{outcome:?}") };
    assert_eq!(acks[0].text(), r#"{"stream":"ORDERS","seq":2}"#);
    world.try_apply_input(&Input::Restart { process: name }).unwrap();
    world.run_until(world.now() + Span::secs(15));
    let view = world.stream(ClusterId(0), "ORDERS").unwrap();
    assert!(view.replicas.iter().all(|replica| replica.stream.store().len() == 2));
}

#[test]
fn the_same_seed_and_inputs_give_the_same_world() {
    let run = || {
        let mut world = one_order();
        for n in 0..5 {
            world.try_apply_input(&publish(&n.to_string())).unwrap();
            world.run_idle(Span::secs(5));
        }
        world.digest()
    };
    assert_eq!(run(), run());
}

#[test]
fn invalid_inputs_are_refused_and_change_nothing() {
    let mut world = one_order();
    let digest = world.digest();
    let position = world.position();
    for input in [
        CRASH.at("us-east/n9"),
        CUT.between("us-east/n1", "us-east/n1"),
        STOP.at("audit"),
        Input::Call { client: "us-east/n1".to_owned(), call: Call::Cancel { op: OpId(1) } },
    ] {
        assert!(world.try_apply_input(&input).is_err(), "{input:?}");
    }
    assert_eq!((world.digest(), world.position()), (digest, position));
}

#[test]
fn seeking_back_restores_the_same_digests() {
    let mut history = History::new(one_order(), 100);
    let start = history.end_position();
    let mut digests = vec![(start, history.cursor().digest())];
    for n in 0..4 {
        history.apply_input(publish(&n.to_string()));
        for _ in 0..60 {
            assert!(history.forward());
            digests.push((history.cursor().position(), history.cursor().digest()));
        }
    }
    for (position, digest) in digests.iter().rev().step_by(7) {
        history.seek(*position);
        assert_eq!(history.cursor().digest(), *digest, "at {position}");
    }
}

#[test]
fn a_resumed_server_handles_its_backlog() {
    let mut world = one_order();
    let process = || "us-east/n2".to_owned();
    world.try_apply_input(&PAUSE.at(process())).unwrap();
    for n in 0..3 {
        world.try_apply_input(&publish(&n.to_string())).unwrap();
    }
    world.run_until(world.now() + Span::secs(1));
    assert_eq!(world.open_ops(), 3);
    world.try_apply_input(&Input::Resume { process: process() }).unwrap();
    assert!(world.run_idle(Span::secs(1)));
    for n in 1..=3 {
        let outcome = outcome(&world, "checkout", n);
        assert!(matches!(outcome.as_deref(), Some(CallOutcome::Acked { .. })), "{outcome:?}");
    }
}

#[test]
fn an_input_without_effect_is_replayed_only_once() {
    let mut history = History::new(World::new(worlds::one_order()).unwrap(), 1_000);
    let before = history.cursor().position();
    history.apply_input(Input::HealAll);
    assert_eq!(history.cursor().position(), before + 1);
    history.seek(before);
    assert!(history.forward() && history.forward());
    assert_eq!(history.cursor().position(), before + 2);
}
