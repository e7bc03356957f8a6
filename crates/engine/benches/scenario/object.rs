//! Scenarios with object stores: one large object put, and got with its digest checked.

use windtunnel_engine::client::object::{BucketConfig, Content, ObjectResult, Op, OpKind};
use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::world::World;

use super::{run, world};

/// The size of the object in bytes.
pub(crate) const BYTES: u64 = 16 << 20;

fn object(op: Op) -> Call {
    Call::Object(Box::new(op))
}

/// Returns a cluster with a store, and the content of the object. The bytes are generated in advance, so that
/// this is not measured.
pub(crate) fn store(servers: &[&str], replicas: u32) -> (World, Content) {
    let mut world = world(servers, 1);
    let config = BucketConfig { replicas: Some(replicas), ..BucketConfig::default() };
    run(&mut world, object(Op { config: Some(config.into()), ..Op::new(OpKind::Add, "files") }));
    let made_up = Content::Generated { size: BYTES, seed: 1 }.piece(0, BYTES);
    (world, Content::file("blob.bin", made_up))
}

/// Puts the object, chunk after chunk.
pub(crate) fn put((mut world, content): (World, Content)) -> World {
    run(&mut world, object(Op::put("files", "blob.bin", content)));
    assert!(matches!(outcome(&world), CallOutcome::Object(Ok(ObjectResult::Stored(_)))));
    world
}

/// Gets the object.
pub(crate) fn get(mut world: World) -> World {
    run(&mut world, object(Op::object(OpKind::Get, "files", "blob.bin")));
    assert!(matches!(outcome(&world), CallOutcome::Object(Ok(ObjectResult::Downloaded(_)))));
    world
}

fn outcome(world: &World) -> &CallOutcome {
    let app = world.process("app").and_then(|app| world.client(app)).expect("the client");
    let last = app.ops().rfind(|(_, op)| matches!(*op.call, Call::Object(_)));
    last.and_then(|(_, op)| op.outcome.as_deref()).expect("an outcome")
}
