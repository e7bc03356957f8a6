//! Scenarios with key-value buckets: puts and gets one after the other, and a bucket with many watchers.

use windtunnel_engine::client::kv::{Bucket, Op, OpKind};
use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;

use super::{apply_input, run, world};

/// The number of keys that are put and got.
pub(crate) const KEYS: u32 = 1_000;
/// The number of watchers.
const WATCHES: u32 = 50;
/// The number of values that are put while they watch.
const CHANGES: u32 = 100;
/// The number of values delivered to watchers.
pub(crate) const WATCHED: u32 = WATCHES * CHANGES;

fn kv(op: Op) -> Call {
    Call::Kv(Box::new(op))
}

/// Returns a cluster with a bucket that allows direct gets.
pub(crate) fn bucket(servers: &[&str], replicas: u32) -> World {
    // The common world has a stream of its own, which these scenarios do not use.
    let unused_stream_replicas = 1;
    let mut world = world(servers, unused_stream_replicas);
    let config = Some(Box::new(Bucket { replicas, direct: true, ..Bucket::default() }));
    run(&mut world, kv(Op { config, ..Op::new(OpKind::Add, "config") }));
    world
}

/// Puts a value and gets it, key after key.
pub(crate) fn put_get(mut world: World) -> World {
    for n in 0..KEYS {
        let key = format!("key.{n}");
        run(&mut world, kv(Op::key(OpKind::Put, "config", &key).value("localhost")));
        run(&mut world, kv(Op::key(OpKind::Get, "config", &key)));
    }
    let app = world.process("app").and_then(|app| world.client(app)).expect("the client");
    let last = app.ops().rfind(|(_, op)| matches!(*op.call, Call::Kv(_)));
    let got = last.and_then(|(_, op)| op.outcome.as_deref()).expect("an outcome");
    assert!(matches!(got, CallOutcome::Kv(Ok(_))), "{got:?}");
    world
}

/// Returns a cluster with a bucket that has many watchers.
pub(crate) fn watched(servers: &[&str], replicas: u32) -> World {
    let mut world = bucket(servers, replicas);
    for _ in 0..WATCHES {
        apply_input(&mut world, kv(Op::new(OpKind::Watch, "config")));
    }
    world.run_until(world.now() + Span::secs(1));
    world
}

/// Puts [`CHANGES`] values, and checks that every watcher has got them all.
pub(crate) fn watch(mut world: World) -> World {
    for n in 0..CHANGES {
        run(&mut world, kv(Op::key(OpKind::Put, "config", "key").value(&n.to_string())));
    }
    world.run_until(world.now() + Span::millis(200));
    let app = world.process("app").and_then(|app| world.client(app)).expect("the client");
    let watches = app.ops().filter(|(_, op)| op.runs_until_cancelled() && op.part_of.is_none());
    let received: u64 = watches.map(|(_, op)| op.received_total).sum();
    assert_eq!(received, u64::from(WATCHED));
    world
}
