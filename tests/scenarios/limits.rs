//! Names, subjects and lists that are too long, too deep or too many get an error that names the limit, and
//! change nothing.

use serde_json::{Value, json};
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::{LoggedInput, RecordedMoment, Span, Time};
use windtunnel_engine::server::{Note, SourcingNote};
use windtunnel_engine::world::{ClientSpec, Input, Role, World};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_testing::worlds;

use crate::cluster::{APP, Cluster, api, one_cluster};

const TOO_LONG: &str = "at most 4096 bytes";
const TOO_DEEP: &str = "at most 64 tokens";
const TOO_MANY: &str = "at most 256 entries";

fn long() -> String {
    "x".repeat(4_097)
}

fn deep(tokens: usize) -> String {
    vec!["s"; tokens].join(".")
}

fn names(count: usize) -> Vec<String> {
    (0..count).map(|n| format!("n{n}")).collect()
}

#[track_caller]
fn assert_names(answer: &impl ToString, limit: &str) {
    let answer = answer.to_string();
    assert!(answer.contains(limit), "{limit:?} is not in {answer:.300}");
}

#[test]
fn a_stream_beyond_a_limit_is_neither_created_nor_updated() {
    let mut cluster = Cluster::with_servers(1).stream("S", "");
    let large: Vec<String> = (0..20).map(|n| format!("{n:4000}").replace(' ', "x")).collect();
    for (mut config, limit) in [
        (json!({ "subjects": [long()] }), TOO_LONG),
        (json!({ "subjects": [deep(65)] }), TOO_DEEP),
        (json!({ "subjects": names(20_000) }), TOO_MANY),
        (json!({ "subjects": large }), "at most 65536 bytes"),
        (json!({ "republish": { "src": "a", "dest": deep(65) } }), TOO_DEEP),
        (json!({ "mirror": { "name": "O", "external": { "deliver": deep(65) } } }), TOO_DEEP),
        (json!({ "sources": [{ "name": long() }] }), TOO_LONG),
        (json!({ "placement": { "tags": names(257) } }), TOO_MANY),
    ] {
        for (endpoint, name) in [("STREAM.CREATE.T", "T"), ("STREAM.UPDATE.S", "S")] {
            config["name"] = name.into();
            assert_names(&cluster.client(APP).api(endpoint, &config.to_string()), limit);
        }
    }
    assert_eq!(cluster.world.streams().len(), 1);
    assert_eq!(cluster.client(APP).stream_info("S")["config"]["subjects"], json!(["s.>"]));
}

#[test]
fn a_stream_at_the_limits_is_created() {
    let subjects = [names(254), vec![deep(64), "x".repeat(4_096)]].concat();
    let config = json!({ "name": "S", "subjects": subjects, "description": deep(2_000) });
    let answer = Cluster::with_servers(1).client(APP).api("STREAM.CREATE.S", &config.to_string());
    assert_eq!(answer["error"], Value::Null);
}

#[test]
fn a_very_deep_subject_does_not_overflow_the_stack() {
    let mut cluster = Cluster::with_servers(1);
    let wire = cluster.connect("n1");
    let config = json!({ "name": "S", "subjects": [deep(100_000)] }).to_string();
    let answers = cluster.wire(wire).request("$JS.API.STREAM.CREATE.S", &config);
    cluster.wire(wire).request("$JS.API.STREAM.DELETE.S", "");
    assert_names(&answers[0], TOO_LONG);
}

#[test]
fn other_requests_beyond_a_limit_are_refused() {
    let mut cluster = Cluster::with_servers(1).stream("S", r#""allow_direct":true"#);
    let wire = cluster.connect("n1");
    let consumer = |config: Value| json!({ "stream_name": "S", "config": config });
    for (endpoint, body, limit) in [
        ("CONSUMER.CREATE.S", consumer(json!({ "filter_subjects": names(257) })), TOO_MANY),
        ("CONSUMER.CREATE.S", consumer(json!({ "deliver_subject": deep(65) })), TOO_DEEP),
        ("CONSUMER.CREATE.S", consumer(json!({ "name": long(), "mem_storage": true })), TOO_LONG),
        ("STREAM.PURGE.S", json!({ "filter": long() }), TOO_LONG),
        ("STREAM.INFO.S", json!({ "subjects_filter": long() }), TOO_LONG),
        ("STREAM.NAMES", json!({ "subject": long() }), TOO_LONG),
        ("STREAM.MSG.GET.S", json!({ "next_by_subj": long() }), TOO_LONG),
        ("STREAM.SNAPSHOT.S", json!({ "deliver_subject": long() }), TOO_LONG),
        ("DIRECT.GET.S", json!({ "multi_last": names(2_000) }), "at most 1024 entries"),
    ] {
        let body = body.to_string();
        let request = format!("SUB r 1\r\nPUB $JS.API.{endpoint} r {}\r\n{body}\r\n", body.len());
        assert_names(&cluster.wire(wire).exchange(&request), limit);
    }
    assert!(cluster.world.consumers().is_empty());
}

#[test]
fn a_message_is_refused_if_a_transform_makes_its_subject_too_large() {
    for field in ["subject_transform", "republish"] {
        for (dest, limit) in [("t.$1.$1.$1", TOO_LONG), ("t.{{SliceFromLeft(1,9)}}", TOO_DEEP)] {
            let transform = json!({ "src": "s.*", "dest": dest });
            let mut cluster =
                Cluster::with_servers(1).stream("S", &format!("{field:?}:{transform}"));
            let wire = cluster.connect("n1");
            let answers = cluster.wire(wire).request(&format!("s.{}", "x".repeat(1_900)), "");
            assert_names(&answers[0], limit);
            assert_eq!(cluster.messages("S"), 0);
        }
    }
}

#[test]
fn a_chain_of_sources_stops_where_the_subject_gets_too_long() {
    let source = |name: &str, src: &str| {
        let transforms = json!([{ "src": src, "dest": format!("{}.>", "x".repeat(2_100)) }]);
        format!("\"sources\":{}", json!([{ "name": name, "subject_transforms": transforms }]))
    };
    let cluster = Cluster::with_servers(1).stream("S", "");
    let mut cluster = cluster.stream("A", &source("S", "s.>")).stream("B", &source("A", ">"));
    cluster.client(APP).publish(1);
    cluster.run_for(Span::secs(1));
    assert_eq!([cluster.messages("A"), cluster.messages("B")], [1, 0]);
    let refusals = cluster.count_notes(|note| {
        matches!(note, Note::Sourcing { what: SourcingNote::NotAccepted { error, .. }, .. }
            if error.description.contains(TOO_LONG))
    });
    assert!(refusals > 0);
}

#[test]
fn subjects_and_numbers_in_headers_are_limited() {
    let cluster = Cluster::with_servers(1).stream("S", r#""allow_msg_schedules":true"#);
    let mut cluster = cluster.stream("C", r#""allow_msg_counter":true"#);
    let wire = cluster.connect("n1");
    let target = deep(65);
    let digits = "9".repeat(1_001);
    for (subject, headers, limit) in [
        ("s.a", vec![("Nats-Schedule", "@every 1s"), ("Nats-Schedule-Target", &*target)], TOO_DEEP),
        ("c.a", vec![("Nats-Incr", &*digits)], "at most 1000 digits"),
        (&*target, vec![], TOO_DEEP),
    ] {
        assert_names(&cluster.wire(wire).ask(subject, &headers, "", Span::secs(1)), limit);
    }
    cluster.wire(wire).subscribe("*", None);
    cluster.wire(wire).publish_with("a.b", None, &[("Nats-Trace-Dest", &long())], "");
    cluster.run_for(Span::secs(1));
    assert!(cluster.wire(wire).take_received().is_empty());
}

#[test]
fn subscriptions_are_limited_with_the_errors_of_the_real_server() {
    let mut cluster = Cluster::with_servers(1);
    let wire = cluster.connect("n1");
    let mut wire = cluster.wire(wire);
    assert_names(&wire.exchange(&format!("SUB {} 1\r\n", deep(65))), "too many tokens");
    let lines: String = (0..=10_000).map(|n| format!("SUB a {n}\r\n")).collect();
    assert_eq!(wire.exchange(&lines), "-ERR 'maximum subscriptions exceeded'\r\n");
    assert!(wire.is_open());
}

#[test]
fn a_connection_that_would_get_too_many_messages_in_one_step_is_a_slow_consumer() {
    let mut cluster = Cluster::with_servers(1).stream("S", r#""allow_direct":true"#);
    cluster.client(APP).publish_at_once(110);
    cluster.run_for(Span::secs(1));
    let wire = cluster.connect("n1");
    let mut wire = cluster.wire(wire);
    wire.exchange(&(0..500).map(|n| format!("SUB r {n}\r\n")).collect::<String>());
    wire.publish("$JS.API.DIRECT.GET.S", Some("r"), r#"{"seq":1,"batch":110}"#);
    assert!(wire.exchange("").ends_with("-ERR 'Slow Consumer'\r\n"));
    assert!(!wire.is_open());
}

#[test]
fn an_app_with_too_many_open_calls_can_only_cancel() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client(APP);
    let op = app.next_op();
    for subject in names(2_000) {
        app.start(Call::Subscribe { subject, queue: None, max: None });
    }
    assert_names(&format!("{:?}", app.call(Call::Flush)), "at most 2000 open calls");
    app.call(Call::Cancel { op });
    assert_eq!(app.api("INFO", "")["streams"], 0);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_streams_consumers_and_sources_of_a_jetstream_are_limited() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client(APP);
    let sources: Vec<Value> = names(101).iter().map(|name| json!({ "name": name })).collect();
    let config = json!({ "name": "S", "sources": sources }).to_string();
    assert_names(&app.api("STREAM.CREATE.S", &config), "at most 100 mirrors and sources");
    let consumer = |stream: &str, name: &str| {
        let body = json!({ "stream_name": stream, "config": { "durable_name": name } });
        api(&format!("CONSUMER.CREATE.{stream}.{name}"), &body.to_string())
    };
    for stream in names(600) {
        app.create_stream(&json!({ "name": stream }).to_string());
    }
    for stream in names(500) {
        for name in names(4) {
            app.call(consumer(&stream, &name));
        }
    }
    assert_names(&app.api("STREAM.CREATE.S", r#"{"name":"S"}"#), "at most 600 streams");
    let body = r#"{"stream_name":"n0","config":{}}"#;
    assert_names(&app.api("CONSUMER.CREATE.n0", body), "at most 2000 consumers");
}

#[test]
fn two_full_pages_of_streams_are_within_the_limits() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client(APP);
    for stream in names(512) {
        app.create_stream(&json!({ "name": stream }).to_string());
    }
    let second_page = app.api("STREAM.LIST", r#"{"offset":256}"#);
    assert_eq!(second_page["streams"].as_array().map(Vec::len), Some(256));
}

#[test]
fn requests_at_the_same_instant_cannot_reserve_the_same_storage() {
    let mut cluster = Cluster::with_servers(3);
    for name in names(2) {
        // A server has 1 TiB.
        let config = json!({ "name": name, "num_replicas": 3, "max_bytes": 600_u64 << 30 });
        cluster.client(APP).start(api(&format!("STREAM.CREATE.{name}"), &config.to_string()));
    }
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.world.streams().len(), 1);
}

#[test]
fn requests_at_the_same_instant_cannot_exceed_the_totals_of_a_cluster() {
    let mut cluster = Cluster::with_servers(3);
    let config = |name: &str| {
        let subjects: Vec<String> = (0..256).map(|n| format!("{name}.{n}")).collect();
        json!({ "name": name, "subjects": subjects }).to_string()
    };
    for name in names(12) {
        cluster.client(APP).start(api(&format!("STREAM.CREATE.{name}"), &config(&name)));
    }
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.world.streams().len(), 8);
    let answer = cluster.client(APP).api("STREAM.CREATE.S", &config("S"));
    assert_names(&answer, "at most 2048 subjects");
    assert_eq!(cluster.client(APP).update_stream(&config("n0"))["error"], Value::Null);
}

#[test]
fn an_input_beyond_a_limit_is_refused_and_so_is_its_link() {
    let mut world = World::new(worlds::one_order()).unwrap();
    let digest = world.digest();
    let call = |call: Value| json!({ "input": "call", "client": "cli", "call": call });
    let publisher = json!({ "does": "publisher", "subject": long() });
    for (input, limit) in [
        (call(json!({ "call": "subscribe", "subject": long() })), TOO_LONG),
        (call(json!({ "call": "subscribe", "subject": "a", "queue": long() })), TOO_LONG),
        (call(json!({ "call": "kv", "act": "put", "bucket": "b", "key": deep(65) })), TOO_DEEP),
        (call(json!({ "call": "object", "act": "get", "bucket": "b", "name": long() })), TOO_LONG),
        (call(json!({ "call": "ordered", "stream": "S", "filters": names(257) })), TOO_MANY),
        (json!({ "input": "set_behaviour", "client": "audit", "behaviour": publisher }), TOO_LONG),
        (json!({ "input": "partition", "sides": [vec!["cli"; 257], ["audit"]] }), TOO_MANY),
    ] {
        let input: Input = serde_json::from_value(input).unwrap();
        assert_names(&world.try_apply_input(&input).unwrap_err(), limit);
        let inputs = [LoggedInput { position: 0, at: world.now(), input }];
        let link = SavedRun::up_to(&worlds::one_order(), &inputs, RecordedMoment::untimed(1));
        assert_names(&SavedRun::decode(&link.encode()).unwrap_err(), limit);
    }
    assert_eq!(world.digest(), digest);
}

#[test]
fn the_names_and_apps_of_a_world_are_limited() {
    let mut topology = one_cluster(1, 1, &[]);
    let mut world = World::new(topology.clone()).unwrap();
    let app = |name: &str| Input::AddClient(ClientSpec::new(name, "c", Role::Publisher));
    for name in names(200) {
        world.try_apply_input(&app(&name)).unwrap();
    }
    assert_names(&world.try_apply_input(&app("more")).unwrap_err(), "at most 200 apps");
    let added = vec![LoggedInput { position: 0, at: world.now(), input: app("a") }; 1_001];
    let link = SavedRun::up_to(&worlds::one_order(), &added, RecordedMoment::untimed(1)).encode();
    assert_names(&SavedRun::decode(&link).unwrap_err(), "at most 1000 added apps");
    topology.clusters[0].domain = Some(deep(65));
    assert_names(&topology.validate().unwrap_err(), TOO_DEEP);
}

#[test]
fn a_link_cannot_have_a_flood_of_operations_in_one_input() {
    let input = Input::Bytes { client: "c".to_owned(), bytes: b"PING\r\n".repeat(11_000) };
    let link = SavedRun::up_to(
        &worlds::one_order(),
        &[LoggedInput { position: 0, at: Time::ZERO, input }],
        RecordedMoment::untimed(1),
    );
    assert_names(&SavedRun::decode(&link.encode()).map(drop).unwrap_err(), "at most 65536 bytes");
}

#[test]
fn empty_headers_count_too() {
    let headers = vec![(String::new(), String::new()); 1_001];
    let message = Draft { subject: "a".to_owned(), headers, ..Draft::default() };
    let mut world = World::new(worlds::one_order()).unwrap();
    let cli = world.process("cli").unwrap();
    let call = Call::Publish { message, count: 1 };
    let applied = world.try_apply_input(&Input::Call { client: "cli".to_owned(), call });
    let outcome = world.client(cli).unwrap().ops().last().map(|(_, op)| op.outcome.clone());
    assert_names(&format!("{applied:?} {outcome:?}"), "at most 1000 headers");
}
