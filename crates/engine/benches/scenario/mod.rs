//! The scenarios that are measured, natively and in a browser.

pub(crate) mod bucket;
pub(crate) mod mirror;
pub(crate) mod nine;
pub(crate) mod object;

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{
    ClientSpec, ClusterId, History, Input, KEYFRAME_INTERVAL, Role, Topology, World,
};

/// The number of messages that one call publishes.
pub(crate) const MESSAGES: u32 = 10_000;
/// The number of events in the history for seeks.
const EVENTS: u64 = 100_000;

/// Returns a cluster with one stream and one client that publishes.
pub(crate) fn world(servers: &[&str], replicas: usize) -> World {
    let mut topology = Topology::single("bench", servers);
    topology.clients = vec![ClientSpec::new("app", "bench", Role::Publisher)];
    let mut world = World::new(topology).expect("a valid topology").without_results();
    let body = format!(
        r#"{{"name":"ORDERS","subjects":["orders.>"],"num_replicas":{replicas},"storage":"file"}}"#
    );
    let subject = "$JS.API.STREAM.CREATE.ORDERS".to_owned();
    run(&mut world, Call::Api { subject, body });
    world.run_until(world.now() + Span::secs(1));
    assert!(world.stream(ClusterId(0), "ORDERS").is_some_and(|stream| stream.leader().is_some()));
    world
}

/// Publishes without waiting for acknowledgements, until everything is stored.
pub(crate) fn publish_unacked(mut world: World) -> World {
    apply_input(&mut world, Call::Publish { message: draft(), count: MESSAGES });
    world.run_until(world.now() + Span::millis(200));
    assert_eq!(stored(&world), u64::from(MESSAGES));
    world
}

/// Publishes one message after the other, each after the acknowledgement of the previous one.
pub(crate) fn acked(mut world: World) -> World {
    run(
        &mut world,
        Call::JsPublish { message: draft(), count: MESSAGES, retries: 0, timeout: None },
    );
    assert_eq!(stored(&world), u64::from(MESSAGES));
    world
}

/// Returns a history with [`EVENTS`] events of a replicated stream.
pub(crate) fn history() -> History {
    let mut history = History::new(world(&["n1", "n2", "n3"], 3), KEYFRAME_INTERVAL);
    while history.cursor().sim().trace().len() < EVENTS {
        let call = Call::JsPublish { message: draft(), count: 1_000, retries: 0, timeout: None };
        history.apply_input(Input::Call { client: "app".to_owned(), call });
        while history.cursor().open_ops() > 0 && history.forward() {}
    }
    history
}

fn run(world: &mut World, call: Call) {
    apply_input(world, call);
    assert!(world.run_idle(Span::secs(600)), "the call does not end");
}

fn apply_input(world: &mut World, call: Call) {
    world
        .try_apply_input(&Input::Call { client: "app".to_owned(), call })
        .expect("a client to call");
}

fn draft() -> Draft {
    Draft {
        subject: "orders.new".to_owned(),
        text: "{\"id\":1,\"what\":\"two teapots\"}".to_owned(),
        ..Draft::default()
    }
}

/// Returns the last sequence at the stream's leader.
fn stored(world: &World) -> u64 {
    let stream = world.stream(ClusterId(0), "ORDERS").expect("the stream");
    stream.best().map_or(0, |replica| replica.stream.store().last_seq())
}
