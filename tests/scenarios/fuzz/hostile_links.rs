//! Short links that are made to freeze the page. What the limits let pass is drawn with bounded work.
//! They combine several large parts, which the fuzzer would take long to do by chance.

use serde_json::{Value, json};
use windtunnel_engine::kernel::{LoggedInput, Span};
use windtunnel_engine::world::faults::partition;
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_testing::worlds;

use super::client::run_for;
use super::look::open;
use super::work::bounded;

/// Returns a link with these groups of inputs. Those of one group are applied at the same instant, by
/// `apply`, which returns whether the link keeps the input.
pub(super) fn link(groups: &[Vec<Value>], apply: fn(&mut World, &Input) -> bool) -> SavedRun {
    let mut world = World::new(worlds::one_order()).unwrap();
    let mut inputs = Vec::new();
    for group in groups {
        for input in group {
            let input: Input = serde_json::from_value(input.clone()).unwrap();
            let logged = LoggedInput { position: world.position(), at: world.now(), input };
            if bounded("an input", || apply(&mut world, &logged.input)) {
                inputs.push(logged);
            }
        }
        run_for(&mut world, Span::millis(700));
    }
    SavedRun::new(&worlds::one_order(), &inputs, &world)
}

pub(super) fn many<T>(count: usize, make: impl Fn(usize) -> T) -> Vec<T> {
    (0..count).map(make).collect()
}

pub(super) fn call(call: Value) -> Value {
    json!({ "input": "call", "client": "cli", "call": call })
}

fn api(endpoint: &str, body: &Value) -> Value {
    let subject = format!("$JS.API.{endpoint}");
    call(json!({ "call": "api", "subject": subject, "body": body.to_string() }))
}

pub(super) fn stream(name: &str, mut config: Value) -> Value {
    config["name"] = name.into();
    api(&format!("STREAM.CREATE.{name}"), &config)
}

pub(super) fn consumer(name: &str, mut config: Value) -> Value {
    config["durable_name"] = name.into();
    let body = json!({ "stream_name": "ORDERS", "config": config });
    api(&format!("CONSUMER.CREATE.ORDERS.{name}"), &body)
}

fn subscribe(subject: &str) -> Value {
    call(json!({ "call": "subscribe", "subject": subject }))
}

fn publish(count: usize, message: Value) -> Vec<Value> {
    vec![call(json!({ "call": "publish", "message": message, "count": count }))]
}

fn order() -> Vec<Value> {
    publish(1, json!({ "subject": "orders.new" }))
}

pub(super) fn app(name: &str) -> Value {
    json!({ "input": "add_client", "name": name, "cluster": "us-east" })
}

/// Defines a test for each link, given as its groups of inputs.
macro_rules! links {
    ($($name:ident: $groups:expr;)*) => {$(
        #[test]
        #[ignore = "a sweep: run it with --ignored"]
        fn $name() {
            let link = link(&$groups, |world, input| world.try_apply_input(input).is_ok());
            assert!(open(link).is_some());
        }
    )*};
}

links! {
    a_transform_that_repeats_a_long_token: [
        [2, 60, 150].map(|n| stream(&format!("S{n}"), json!({
            "subjects": [format!("{n}.*")],
            "subject_transform": { "src": "*.*", "dest": vec!["$2"; n].join(".") },
        }))).to_vec(),
        [2, 60, 150]
            .map(|n| publish(500, json!({ "subject": format!("{n}.{}", "x".repeat(1_900)) })))
            .concat(),
    ];
    a_partition_that_repeats_its_names: [
        many(40, |n| app(&format!("a{n}"))),
        vec![json!(Input::Fault(partition(&many(40, |n| vec![format!("a{n}"); 256]), false)))],
    ];
    long_subscriptions: [[4_000, 200_000].map(|n| subscribe(&"x".repeat(n))).to_vec()];
    a_stream_with_many_subjects:
        [vec![stream("S", json!({ "subjects": many(20_000, |n| format!("s.{n}")) }))]];
    many_apps: [many(5_000, |n| app(&format!("app-{n}"))), order()];
    a_long_word_for_a_setting:
        [vec![stream("S", json!({ "retention": "x".repeat(1_000_000) }))]];
    a_publisher_with_a_long_text: [vec![json!({
        "input": "set_behaviour", "client": "checkout",
        "behaviour": { "does": "publisher", "running": false, "text": "x".repeat(880_000) },
    })]];
    publish_buttons_with_long_texts: [[64 << 10, 880_000].map(|bytes| json!({
        "input": "add_client", "name": format!("a{bytes}"), "cluster": "us-east",
        "publishes": ["orders.new", "x".repeat(bytes)],
    })).to_vec()];
    a_long_reply: [
        vec![call(json!({ "call": "reply", "subject": "ask" }))],
        vec![call(json!({
            "call": "request", "timeout": 1_000_000_000,
            "message": { "subject": "ask", "padding": 900_000 },
        }))],
    ];
    much_metadata: [vec![stream("S", json!({
        "description": "a ".repeat(2_000),
        "metadata": Value::from_iter(many(20_000, |n| (n.to_string(), "v"))),
    }))]];
    many_headers: [7_000, 80_000].map(|count| publish(20, json!({
        "subject": "orders.new",
        "headers": many(count, |n| (n.to_string(), "v")),
    })));
}

/// These take minutes together, so of the test commands only `--full` runs them.
mod large_worlds {
    use super::*;

    links! {
        many_subscriptions: [many(2_500, |_| subscribe("orders.>")), order()];
        many_streams_with_many_subjects: many(10, |n| vec![stream(&format!("S{n}"), json!({
            "subjects": many(250, |m| format!("{}{n}.{m}", "abc.".repeat(60))),
        }))]);
        many_streams: [many(700, |n| stream(&format!("S{n}"), json!({}))), order()];
        many_consumers:
            [many(1_100, |n| consumer(&format!("C{n}"), json!({ "num_replicas": 1 }))), order()];
        many_mirrors: [
            many(200, |n| stream(&format!("S{n}"), json!({ "mirror": { "name": "ORDERS" } }))),
            order(),
        ];
        a_long_chain_of_sources: [many(200, |n| stream(&format!("S{n}"), json!({
            "sources": [{ "name": format!("S{}", n + 1) }],
        })))];
        streams_that_source_all_earlier_ones: [
            many(60, |n| stream(&format!("S{n}"), json!({
                "sources": many(n, |m| json!({ "name": format!("S{m}") })),
            }))),
        ];
        many_removed_apps: [
            many(1_000, |_| [app("a"), json!({ "input": "remove_client", "client": "a" })]).concat(),
            order(),
        ];
        many_connections: [many(1_000, |n| json!({
            "input": "add_client", "name": format!("w{n}"), "cluster": "us-east", "role": "wire",
        }))];
        many_workers_of_many_streams: [
            many(190, |n| stream(&format!("S{n}"), json!({}))),
            many(190, |n| json!({
                "input": "add_client", "name": format!("w{n}"), "cluster": "us-east", "role": "worker",
                "behaviour": { "does": "worker", "stream": format!("S{n}"), "consumer": "c", "create": {} },
            })),
        ];
        many_publishers_to_many_streams: [
            many(190, |n| stream(&format!("S{n}"), json!({}))),
            many(190, |n| json!({
                "input": "add_client", "name": format!("p{n}"), "cluster": "us-east",
                "behaviour": { "does": "publisher", "subject": format!("S{}", n * 7 % 190) },
            })),
        ];
        an_error_that_quotes_a_long_request:
            [vec![consumer("C", json!({ "ack_policy": "x".repeat(900_000) }))]];
        a_long_value_is_read: [
            vec![call(json!({ "call": "kv", "act": "add", "bucket": "b" }))],
            publish(1, json!({ "subject": "$KV.b.k", "padding": 900_000 })),
            vec![call(json!({ "call": "kv", "act": "get", "bucket": "b", "key": "k" }))],
        ];
        long_payloads: ["x", "\n", "a ", "[", "{\"a\":"].map(|text| {
            publish(10, json!({ "subject": "orders.new", "text": text.repeat(900_000 / text.len()) }))
        });
        long_keys_and_values: [
            vec![call(json!({ "call": "kv", "act": "add", "bucket": "b" }))],
            vec![call(json!({ "call": "kv", "act": "watch", "bucket": "b" }))],
            publish(300, json!({
                "subject": format!("$KV.b.{}{{{{Count}}}}", "k".repeat(3_900)),
                "padding": 100_000,
            })),
        ];
        a_forged_object: [
            vec![call(json!({ "call": "object", "act": "add", "bucket": "b" }))],
            publish(20, json!({
                "subject": "$O.b.M.{{Count}}",
                "text": json!({
                    "name": "n".repeat(500_000) + "{{Count}}", "bucket": "b", "nuid": "x",
                    "size": u32::MAX, "chunks": u32::MAX,
                }).to_string(),
            })),
        ];
    }
}
