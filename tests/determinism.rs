//! The same seed and the same inputs give the same world, bit for bit: on every machine, natively
//! and in a browser, going straight or back and forth.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::{CRASH, CUT};
use windtunnel_engine::world::{ClusterId, History, Input, World};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_testing::worlds;

/// The share link to the end of the run below, which contains the world's digest there. It changes with every
/// change of behaviour in a world; the failing test prints the new one. `tests/e2e/time.test.mjs` opens it in
/// a browser.
const EXPECTED_LINK: &str = include_str!("determinism.link");

fn publish(text: &str, count: u32) -> Input {
    let message = Draft {
        subject: "orders.new".to_owned(),
        headers: vec![("Trace".to_owned(), text.to_owned())],
        text: format!("{{\"id\":\"{text}-{{{{Count}}}}\"}}"),
        ..Draft::default()
    };
    let call = Call::JsPublish { message, count, retries: 2, timeout: None };
    Input::Call { client: "checkout".to_owned(), call }
}

fn wait(history: &mut History, span: Span) {
    history.run_until(history.cursor().now() + span);
}

/// Plays the world of one order with publishes, the crash and restart of the leader, a cut and its healing.
fn play_scenario() -> History {
    let world = World::new(worlds::one_order()).unwrap();
    let mut history = History::new(world, 250);
    history.apply_input(publish("first", 5));
    wait(&mut history, Span::secs(1));
    let leader = history.cursor().stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    let leader = history.cursor().name(leader).to_owned();
    history.apply_input(CRASH.at(leader.clone()));
    history.apply_input(publish("leaderless", 2));
    wait(&mut history, Span::secs(12));
    history.apply_input(publish("second", 3));
    history.apply_input(Input::Restart { process: leader });
    wait(&mut history, Span::secs(3));
    let leader = history.cursor().stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    let leader = history.cursor().name(leader).to_owned();
    let others = ["us-east/n1", "us-east/n2", "us-east/n3"].into_iter().filter(|n| *n != leader);
    for other in others.clone() {
        history.apply_input(CUT.between(leader.clone(), other));
    }
    history.apply_input(publish("cut off", 2));
    wait(&mut history, Span::secs(20));
    for other in others {
        history.apply_input(Input::Heal { a: leader.clone(), b: other.to_owned() });
    }
    wait(&mut history, Span::secs(3));
    history.apply_input(publish("third", 4));
    wait(&mut history, Span::secs(15));
    history
}

/// Returns the share link to the moment that is shown.
fn link(history: &History) -> String {
    let inputs = &history.branches()[history.current().0].inputs;
    SavedRun::new(&worlds::one_order(), inputs, history.cursor())
        .with_event_digest(history.cursor())
        .encode()
}

#[test]
fn a_world_is_the_same_everywhere() {
    let mut history = play_scenario();
    let stored = history.cursor().stream(ClusterId(0), "ORDERS").unwrap();
    let stored = stored.best().unwrap().stream.store().last_seq();
    assert!(stored >= 12, "too little happens: {stored}");
    let final_link = link(&history);
    let expected = SavedRun::decode(EXPECTED_LINK.trim_end()).unwrap();
    let is_same = expected.run() == SavedRun::decode(&final_link).unwrap().run()
        && expected.is_reproduced_by(history.cursor());
    assert!(is_same, "the world ends differently:\n{final_link}");
    // After going back and forth, and on from there, it is still the same.
    let first = history.start_position();
    let last = history.end_position();
    let end_time = history.cursor().now();
    for quarter in [1, 3, 2, 0, 4, 1] {
        history.seek(first + (last - first) * quarter / 4);
    }
    history.seek(last);
    history.idle_until(end_time);
    assert_eq!(link(&history), final_link);
}

mod seeking {
    //! Every moment is reached as if the history had never gone back.

    use proptest::collection::vec;
    use proptest::test_runner::{Config, TestRunner};
    use windtunnel_engine::kernel::Machine;

    use super::*;

    /// Returns the digest at every position, from a straight replay of the history's inputs.
    fn straight_replay_digests(history: &History, mut world: World) -> Vec<u64> {
        let mut inputs = history.branches()[0].inputs.iter().peekable();
        let mut digests = vec![world.digest()];
        while world.position() < history.end_position() {
            match inputs.next_if(|logged| logged.position == world.position()) {
                Some(logged) => {
                    world.idle_until(logged.at);
                    world.apply_input(&logged.input);
                }
                None => assert!(world.step()),
            }
            digests.push(world.digest());
        }
        assert!(inputs.next().is_none(), "an input was not replayed");
        digests
    }

    #[test]
    fn a_thousand_random_seeks_equal_a_straight_replay() {
        let mut history = play_scenario();
        let end = history.cursor().digest();
        history.seek(0);
        let start = history.start_position();
        let digests = straight_replay_digests(&history, history.cursor().clone());
        assert_eq!(digests.last(), Some(&end));
        let mut runner =
            TestRunner::new(Config { failure_persistence: None, ..Config::with_cases(4) });
        let targets = vec(0..digests.len(), 250);
        runner
            .run(&targets, |targets| {
                let mut history = history.clone();
                for target in targets {
                    history.seek(start + target as u64);
                    assert_eq!(history.cursor().position(), start + target as u64);
                    assert_eq!(history.cursor().digest(), digests[target], "at {target}");
                }
                Ok(())
            })
            .unwrap();
    }
}
