//! Every number that a client can send, at the limits of its type: the server accepts or rejects it, but
//! nothing panics (tests check for overflows), and the world comes to rest.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::*;
use crate::client::Wire;
use crate::world::faults::CRASH;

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
pub(super) fn single_server() -> World {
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

pub(super) fn send(world: &mut World, text: &str) {
    world.try_apply_input(&Input::Bytes { client: "c".to_owned(), bytes: text.into() }).unwrap();
    run_for(world, Span::millis(20));
}

pub(super) fn publish(world: &mut World, subject: &str, body: &str) {
    send(world, &format!("PUB {subject} in {}\r\n{body}\r\n", body.len()));
}

fn publish_with_header(world: &mut World, subject: &str, header: &str, body: &str) {
    let headers = format!("NATS/1.0\r\n{header}\r\n\r\n");
    let header_len = headers.len();
    let total_len = headers.len() + body.len();
    send(world, &format!("HPUB {subject} in {header_len} {total_len}\r\n{headers}{body}\r\n"));
}

pub(super) fn api(world: &mut World, endpoint: &str, body: &str) {
    publish(world, &format!("$JS.API.{endpoint}"), &format!("{{{body}}}"));
}

/// Lets time pass, and panics if that takes too many steps.
pub(super) fn run_for(world: &mut World, span: Span) {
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
        crate::nats::protocol::ServerOp::Msg { message, .. } => message.reply.as_deref(),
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
pub(super) fn try_extremes(world: &World, name: &str, action: impl Fn(&mut World, &str)) {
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
pub(super) fn create_consumer(world: &mut World, more: &str) {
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

pub(super) fn world_with_consumer() -> World {
    let mut world = world_with_stream();
    create_consumer(&mut world, "");
    world
}

#[test]
fn a_stream_can_be_configured_with_any_number() {
    let world = single_server();
    for field in [
        "max_consumers",
        "max_msgs",
        "max_bytes",
        "max_age",
        "max_msgs_per_subject",
        "max_msg_size",
        "num_replicas",
        "duplicate_window",
        "first_seq",
        "subject_delete_marker_ttl",
    ] {
        try_extremes(&world, field, |world, number| {
            let more = r#""allow_msg_ttl":true,"allow_rollup_hdrs":true"#;
            api(world, "STREAM.CREATE.S", &format!(r#"{STREAM},{more},"{field}":{number}"#));
        });
    }
    for field in ["inactive_threshold", "max_ack_pending"] {
        try_extremes(&world, field, |world, number| {
            let limits = format!(r#""consumer_limits":{{"{field}":{number}}}"#);
            api(world, "STREAM.CREATE.S", &format!("{STREAM},{limits}"));
        });
    }
}

#[test]
fn a_consumer_can_be_configured_with_any_number() {
    let world = world_with_stream();
    for field in [
        "ack_wait",
        "max_deliver",
        "rate_limit_bps",
        "max_waiting",
        "max_ack_pending",
        "max_batch",
        "max_expires",
        "max_bytes",
        "idle_heartbeat",
        "inactive_threshold",
        "num_replicas",
        "priority_timeout",
    ] {
        for more in ["", r#","deliver_subject":"push""#] {
            try_extremes(&world, field, |world, number| {
                create_consumer(world, &format!(r#"{more},"{field}":{number}"#));
            });
        }
    }
    for field in [
        r#""deliver_policy":"by_start_sequence","opt_start_seq":#"#,
        r#""max_deliver":5,"backoff":[#]"#,
        r#""max_deliver":5,"backoff":[1,#],"deliver_subject":"push""#,
        r#""priority_policy":"pinned_client","priority_groups":["a"],"priority_timeout":#"#,
        r#""flow_control":true,"deliver_subject":"push","idle_heartbeat":#"#,
    ] {
        try_extremes(&world, field, |world, number| {
            create_consumer(world, &format!(",{}", field.replace('#', number)));
        });
    }
}

#[test]
fn an_api_request_can_have_any_number() {
    let world = world_with_consumer();
    for (endpoint, body) in [
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9223372036854775807,"max_bytes":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#,"expires":#,"idle_heartbeat":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9,"expires":9223372036854775807,"idle_heartbeat":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9,"expires":#,"no_wait":true"#),
        ("CONSUMER.RESET.S.C", r#""seq":#"#),
        ("CONSUMER.LIST.S", r#""offset":#"#),
        ("STREAM.LIST", r#""offset":#"#),
        ("STREAM.NAMES", r#""offset":#"#),
        ("STREAM.INFO.S", r#""offset":#,"subjects_filter":">""#),
        ("STREAM.PURGE.S", r#""seq":#"#),
        ("STREAM.PURGE.S", r#""keep":#"#),
        ("STREAM.PURGE.S", r#""filter":"s.b","keep":#"#),
        ("STREAM.PURGE.S", r#""filter":"s.b","seq":#"#),
        ("STREAM.MSG.DELETE.S", r#""seq":#"#),
        ("STREAM.MSG.GET.S", r#""seq":#"#),
        ("STREAM.MSG.GET.S", r#""seq":#,"next_by_subj":"s.*""#),
        ("DIRECT.GET.S", r#""seq":#"#),
        ("DIRECT.GET.S", r#""seq":#,"next_by_subj":"s.*""#),
        ("DIRECT.GET.S", r#""seq":1,"batch":#,"max_bytes":#"#),
        ("DIRECT.GET.S", r#""seq":#,"batch":3"#),
        ("DIRECT.GET.S", r#""multi_last":["s.>"],"batch":#,"up_to_seq":#"#),
        ("STREAM.SNAPSHOT.S", r#""deliver_subject":"push","chunk_size":#,"window_size":#"#),
        ("STREAM.CREATE.T", r#""name":"T","mirror":{"name":"S","opt_start_seq":#}"#),
        ("STREAM.CREATE.T", r#""name":"T","sources":[{"name":"S","opt_start_seq":#}]"#),
        (
            "STREAM.RESTORE.T",
            r#""config":{"name":"T"},"state":{"messages":#,"bytes":#,"first_seq":#,"last_seq":#}"#,
        ),
    ] {
        try_extremes(&world, body, |world, number| {
            api(world, endpoint, &body.replace('#', number));
        });
    }
}

#[test]
fn an_acknowledgement_can_have_any_number() {
    let mut world = world_with_consumer();
    for _ in 0..3 {
        publish(&mut world, "$JS.API.CONSUMER.MSG.NEXT.S.C", "1");
    }
    for tokens in ["#.1.1.1.1", "1.#.1.1.1", "1.1.#.1.1", "1.1.1.#.#", "1.#.#.1.1"] {
        for body in ["+ACK", "-NAK", "+TERM", "+WPI", "+NXT"] {
            try_extremes(&world, tokens, |world, number| {
                publish(world, &format!("$JS.ACK.S.C.{}", tokens.replace('#', number)), body);
            });
        }
    }
    for body in ["-NAK {\"delay\":#}", "-NAK #ns", "+NXT #", "+NXT {\"batch\":#,\"expires\":#}"] {
        try_extremes(&world, body, |world, number| {
            publish(world, "$JS.ACK.S.C.1.1.1.1.1", &body.replace('#', number));
        });
    }
}

#[test]
fn a_header_can_have_any_number() {
    let mut world = single_server();
    let more = r#""allow_msg_ttl":true,"allow_atomic":true,"allow_msg_schedules":true"#;
    api(&mut world, "STREAM.CREATE.S", &format!("{STREAM},{more}"));
    let counter = r#""name":"N","subjects":["n.>"],"allow_msg_counter":true"#;
    api(&mut world, "STREAM.CREATE.N", counter);
    for header in [
        "Nats-Expected-Last-Sequence: #",
        "Nats-Expected-Last-Subject-Sequence: #",
        "Nats-TTL: #",
        "Nats-TTL: #ns",
        "Nats-TTL: #h",
        "Nats-Batch-Id: a\r\nNats-Batch-Sequence: #",
        "Nats-Batch-Id: a\r\nNats-Batch-Sequence: #\r\nNats-Batch-Commit: 1",
        "Nats-Incr: #",
        "Nats-Schedule: @every #ns\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @every #h\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @at 9999-12-31T23:59:59Z\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @at 0000-01-01T00:00:00Z\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: # # # # # #\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: */# 1-# * * * *\r\nNats-Schedule-Target: s.t",
    ] {
        for subject in ["s.h", "n.h"] {
            try_extremes(&world, header, |world, number| {
                let header = header.replace('#', number);
                publish_with_header(world, subject, &header, "1");
                publish_with_header(world, subject, &header, "2");
            });
        }
    }
}

#[test]
fn the_protocol_can_have_any_number() {
    let world = world_with_consumer();
    for line in ["UNSUB 1 #\r\n", "PUB a #\r\n", "HPUB a # #\r\n", "HPUB a 12 #\r\n", "SUB a #\r\n"]
    {
        try_extremes(&world, line, |world, number| {
            send(world, &line.replace('#', number));
        });
    }
}

#[test]
fn a_cluster_agrees_on_any_number() {
    let mut world = with_servers(&["n1", "n2", "n3"]);
    for field in ["num_replicas", r#"num_replicas":3,"first_seq"#, r#"num_replicas":3,"max_age"#] {
        try_extremes(&world, field, |world, number| {
            api(world, "STREAM.CREATE.S", &format!(r#"{STREAM},"{field}":{number}"#));
            run_for(world, Span::secs(1));
        });
    }
    api(&mut world, "STREAM.CREATE.S", &format!(r#"{STREAM},"num_replicas":3"#));
    run_for(&mut world, Span::secs(2));
    for n in 0..5 {
        publish(&mut world, "s.b", &n.to_string());
    }
    for field in ["num_replicas", r#"deliver_policy":"by_start_sequence","opt_start_seq"#] {
        try_extremes(&world, field, |world, number| {
            create_consumer(world, &format!(r#","{field}":{number}"#));
            run_for(world, Span::secs(1));
        });
    }
    for (endpoint, body) in [
        ("STREAM.PURGE.S", r#""seq":#"#),
        ("CONSUMER.RESET.S.C", r#""seq":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#,"max_bytes":#,"expires":#"#),
    ] {
        try_extremes(&world, body, |world, number| {
            create_consumer(world, "");
            run_for(world, Span::secs(1));
            api(world, endpoint, &body.replace('#', number));
        });
    }
}
