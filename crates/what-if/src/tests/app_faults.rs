//! Faults that hit an app in a repeated run.

use windtunnel_engine::client::app_config::Worker;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_testing::worlds;

use super::{Recorder, change, repeat};
use crate::RemarkKind;

#[test]
fn a_server_can_crash_with_its_app() {
    let mut recorder = Recorder::new(worlds::one_order());
    let world = &recorder.world;
    let server =
        world.name(world.connected_to(world.process("checkout").unwrap()).unwrap()).to_owned();
    let script = recorder.apply(CRASH.at("checkout")).wait(1).script();
    let repeated = repeat(&script, &change("shared_crash", "0", 0));
    let inputs: Vec<_> = repeated.run.inputs.into_iter().map(|it| it.input).collect();
    assert_eq!(inputs, [CRASH.at(&server), CRASH.at("checkout")]);
    assert_eq!(repeated.remarks[0].kind, RemarkKind::Redirected(server));
}

#[test]
fn the_crash_of_a_busy_worker_hits_the_worker_that_is_busy_now() {
    let mut recorder = Recorder::new(worlds::one_order());
    for name in ["first", "second"] {
        let worker =
            Worker { consumer: "shared".into(), processing: Span::secs(10), ..Worker::default() };
        recorder.add_worker(name, worker);
    }
    let script = recorder.publish().publish().wait(1).apply(CRASH.at("second")).wait(1).script();
    // Without the first publish, the only task goes to the first worker.
    let repeated = repeat(&script, &change("action", "2", 0));
    assert_eq!(repeated.run.inputs.last().unwrap().input, CRASH.at("first"));
}
