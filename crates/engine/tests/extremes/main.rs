//! Extreme numbers and endless loops, which must neither panic nor hang a world, and what these tests share.
//!
//! They run thousands of worlds, so they are a program of their own: unlike the unit tests, it uses the
//! optimised engine.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "what goes wrong here is to stop the test"
)]

mod client_numbers;
mod loops;
mod world_numbers;

use std::panic::{AssertUnwindSafe, catch_unwind};

use windtunnel_engine::client::Wire;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClientSpec, Input, Topology, World};

/// The limits of Go's number types, and the numbers next to them. Tests put them in place of each `#`.
const EXTREMES: [&str; 12] = [
    "0",
    "1",
    "-1",
    "2",
    "2147483647",
    "-2147483648",
    "9007199254740993",
    "9223372036854775807",
    "9223372036854775806",
    "-9223372036854775808",
    "18446744073709551615",
    "18446744073709551614",
];
/// More steps than any test needs: a few per millisecond.
const MAX_STEPS: u32 = 150_000;

const STREAM: &str = r#""name":"S","subjects":["s.>"],"storage":"file","allow_direct":true"#;
const CONSUMER: &str = r#""name":"C","durable_name":"C","ack_policy":"explicit""#;

/// Returns a single server and a connection to it.
fn single_server() -> World {
    with_servers(&["n1"])
}

/// Returns a cluster of these servers and a connection to the last one.
fn with_servers(servers: &[&str]) -> World {
    let mut world = World::new(Topology::single("main", servers)).unwrap();
    world
        .try_apply_input(&Input::AddClient(ClientSpec::wire("c", "main", servers.last().copied())))
        .unwrap();
    world.run_until(world.now() + Span::millis(10));
    let hello = "CONNECT {\"headers\":true,\"no_responders\":true}\r\nSUB in 1\r\nSUB push 2\r\n";
    send(&mut world, hello);
    world
}

fn send(world: &mut World, text: &str) {
    world.try_apply_input(&Input::Bytes { client: "c".to_owned(), bytes: text.into() }).unwrap();
    run_for(world, Span::millis(20));
}

fn publish(world: &mut World, subject: &str, body: &str) {
    send(world, &format!("PUB {subject} in {}\r\n{body}\r\n", body.len()));
}

fn publish_with_header(world: &mut World, subject: &str, header: &str, body: &str) {
    let headers = format!("NATS/1.0\r\n{header}\r\n\r\n");
    let header_len = headers.len();
    let total_len = headers.len() + body.len();
    send(world, &format!("HPUB {subject} in {header_len} {total_len}\r\n{headers}{body}\r\n"));
}

fn api(world: &mut World, endpoint: &str, body: &str) {
    publish(world, &format!("$JS.API.{endpoint}"), &format!("{{{body}}}"));
}

/// Lets time pass, and panics if that takes too many steps.
fn run_for(world: &mut World, span: Span) {
    let end = world.now() + span;
    let mut steps = 0;
    while world.next_at().is_some_and(|next| next <= end) && world.step() {
        steps += 1;
        assert!(steps < MAX_STEPS, "no end at {}", world.now().0);
    }
    world.run_until(end);
}

/// Returns the ack subject of the last message received on an inbox.
fn last_ack(world: &World) -> Option<String> {
    let wire: &Wire = world.wire(world.process("c")?)?;
    let acks = wire.received_since(0).iter().rev().filter_map(|op| match op {
        ServerOp::Msg { message, .. } => message.reply.as_deref(),
        _ => None,
    });
    acks.into_iter().find(|reply| reply.starts_with("$JS.ACK.")).map(str::to_owned)
}

/// Uses a stream and a consumer in the usual ways, with any configuration, and restarts the server.
fn exercise(world: &mut World) {
    for n in 0..3 {
        publish(world, "s.a", &n.to_string());
    }
    api(
        world,
        "CONSUMER.CREATE.S.D",
        r#""stream_name":"S","config":{"name":"D","durable_name":"D"}"#,
    );
    for consumer in ["C", "D"] {
        for answer in ["+NXT", "-NAK {\"delay\":1}", "+WPI", "+ACK"] {
            publish(world, &format!("$JS.API.CONSUMER.MSG.NEXT.S.{consumer}"), "1");
            if let Some(ack) = last_ack(world) {
                publish(world, &ack, answer);
            }
        }
    }
    api(world, "STREAM.MSG.DELETE.S", r#""seq":2"#);
    for endpoint in ["STREAM.INFO.S", "CONSUMER.INFO.S.C", "CONSUMER.LIST.S", "STREAM.LIST"] {
        api(world, endpoint, "");
    }
    run_for(world, Span::secs(10));
    let process = "main/n1".to_owned();
    world.try_apply_input(&CRASH.at(process.clone())).unwrap();
    world.try_apply_input(&Input::Restart { process }).unwrap();
    run_for(world, Span::secs(3));
    api(world, "STREAM.PURGE.S", "");
}

/// Runs `action` with each extreme number on a clone of `world`, and then exercises that clone.
fn try_extremes(world: &World, name: &str, action: impl Fn(&mut World, &str)) {
    for number in EXTREMES {
        let done = catch_unwind(AssertUnwindSafe(|| {
            let mut world = world.clone();
            action(&mut world, number);
            exercise(&mut world);
        }));
        assert!(done.is_ok(), "{name} {number}");
    }
}

/// Creates the consumer `C` of the stream `S`. Each field in `more` follows a comma.
fn create_consumer(world: &mut World, more: &str) {
    let request = format!(r#""stream_name":"S","config":{{{CONSUMER}{more}}}"#);
    api(world, "CONSUMER.CREATE.S.C", &request);
}

/// Returns a world whose stream `S` holds five messages.
fn world_with_stream() -> World {
    let mut world = single_server();
    api(&mut world, "STREAM.CREATE.S", STREAM);
    for n in 0..5 {
        publish(&mut world, "s.b", &n.to_string());
    }
    world
}

fn world_with_consumer() -> World {
    let mut world = world_with_stream();
    create_consumer(&mut world, "");
    world
}
