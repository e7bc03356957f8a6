//! The messages that a client sends for each operation on a bucket: the sequences recorded from nats-py 2.16,
//! and from Go's client where the console follows that.

use serde_json::{Value, json};
use windtunnel_engine::client::kv::{Bucket, KvError, KvResult, Op, OpKind, Operation};
use windtunnel_engine::client::{Call, CallOutcome, Dialect};
use windtunnel_engine::kernel::Span;

use super::{add, go, with_bucket};
use crate::cluster::{Cluster, body};

/// Returns the request with which nats-py creates a consumer for the bucket `b`.
fn watcher_request(deliver_policy: &str, filter: &str, headers_only: bool) -> Value {
    json!({"stream_name": "KV_b", "config": {
        "deliver_policy": deliver_policy, "ack_policy": "none", "ack_wait": 79_200_000_000_000_u64,
        "max_deliver": 1, "filter_subject": filter, "replay_policy": "instant", "flow_control": true,
        "idle_heartbeat": 5_000_000_000_u64, "headers_only": headers_only,
        "deliver_subject": "_INBOX.<nuid>", "inactive_threshold": 300_000_000_000_u64,
        "num_replicas": 1, "mem_storage": true
    }})
}

const CREATE: &str = "$JS.API.CONSUMER.CREATE.KV_b";
const EXPECTED: &str = "Nats-Expected-Last-Subject-Sequence";

#[test]
fn a_bucket_is_made_with_one_request() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    let config = Bucket { history: 5, ttl: Span::secs(3600), ..Bucket::default() };
    app.expect_success(Op { config: Some(Box::new(config)), ..Op::new(OpKind::Add, "config") });
    assert_eq!(
        app.take_sent(),
        [concat!(
            r#"PUB $JS.API.STREAM.CREATE.KV_config {"name":"KV_config","subjects":["$KV.config.>"],"#,
            r#""max_consumers":-1,"max_msgs":-1,"discard":"new","discard_new_per_subject":false,"#,
            r#""max_age":3600000000000,"max_msgs_per_subject":5,"num_replicas":1,"no_ack":false,"#,
            r#""duplicate_window":120000000000,"sealed":false,"deny_delete":true,"#,
            r#""deny_purge":false,"allow_rollup_hdrs":true,"allow_msg_ttl":true}"#
        )]
    );
}

#[test]
fn writes_are_messages_to_the_key() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    assert_eq!(app.put_value("db.host", "localhost"), 1);
    assert_eq!(app.take_sent(), ["PUB $KV.b.db.host localhost"]);
    let update = |last| Op::key(OpKind::Update, "b", "db.host").value("v").revision(last);
    assert_eq!(app.expect_success(update(1)), KvResult::Revision(2));
    let KvError::WrongLast(error) = app.expect_error(update(1)) else { panic!("not refused") };
    assert_eq!((error.err_code, &*error.description), (10071, "wrong last sequence: 2"));
    assert_eq!(app.take_sent(), vec![format!("PUB $KV.b.db.host {EXPECTED}: 1 v"); 2]);
    app.expect_success(Op::key(OpKind::Delete, "b", "db.host"));
    app.expect_success(Op::key(OpKind::Delete, "b", "db.host").revision(3));
    // Revision 0 is no condition, and nats-py's purge has none.
    app.expect_success(Op::key(OpKind::Delete, "b", "db.host").revision(0));
    app.expect_success(Op::key(OpKind::Purge, "b", "db.host").revision(1));
    let ttl = Some(Span::secs(1));
    app.expect_success(Op { ttl, ..Op::key(OpKind::Purge, "b", "db.host") });
    assert_eq!(
        app.take_sent(),
        [
            "PUB $KV.b.db.host KV-Operation: DEL",
            &format!("PUB $KV.b.db.host KV-Operation: DEL {EXPECTED}: 3"),
            "PUB $KV.b.db.host KV-Operation: DEL",
            "PUB $KV.b.db.host KV-Operation: PURGE Nats-Rollup: sub",
            "PUB $KV.b.db.host KV-Operation: PURGE Nats-Rollup: sub Nats-TTL: 1",
        ]
    );
}

#[test]
fn a_create_retries_over_a_delete_marker() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    let create = || Op::key(OpKind::Create, "b", "k").value("v");
    let put = |last| format!("PUB $KV.b.k {EXPECTED}: {last} v");
    let get = r#"PUB $JS.API.STREAM.MSG.GET.KV_b {"last_by_subj":"$KV.b.k"}"#;
    assert_eq!(app.expect_success(create()), KvResult::Revision(1));
    assert_eq!(app.take_sent(), [put(0)]);
    let KvError::Exists(error) = app.expect_error(create()) else { panic!("not refused") };
    assert_eq!(error.err_code, 10071);
    assert_eq!(app.take_sent(), [&put(0), get]);
    app.expect_success(Op::key(OpKind::Delete, "b", "k"));
    app.take_sent();
    assert_eq!(app.expect_success(create()), KvResult::Revision(3));
    assert_eq!(app.take_sent(), [&put(0), get, &put(2)]);
    let ttl = Op { ttl: Some(Span::secs(9)), ..Op::key(OpKind::Create, "b", "t") };
    app.expect_success(ttl);
    assert_eq!(app.take_sent(), [format!("PUB $KV.b.t {EXPECTED}: 0 Nats-TTL: 9")]);
}

#[test]
fn reads_go_to_the_leader_or_directly() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_value("k", "one");
    app.put_value("k", "two");
    app.take_sent();
    let get = |revision| Op { revision, ..Op::key(OpKind::Get, "b", "k") };
    for (revision, value, seq) in [(None, "two", 2), (Some(1), "one", 1), (Some(0), "two", 2)] {
        let KvResult::Entry(entry) = app.expect_success(get(revision)) else { panic!("no entry") };
        assert_eq!((&*entry.text(), entry.revision), (value, seq));
    }
    assert_eq!(app.expect_error(Op::key(OpKind::Get, "b", "none")), KvError::KeyNotFound);
    assert_eq!(
        app.take_sent(),
        [
            r#"PUB $JS.API.STREAM.MSG.GET.KV_b {"last_by_subj":"$KV.b.k"}"#,
            r#"PUB $JS.API.STREAM.MSG.GET.KV_b {"seq":1}"#,
            r#"PUB $JS.API.STREAM.MSG.GET.KV_b {"last_by_subj":"$KV.b.k"}"#,
            r#"PUB $JS.API.STREAM.MSG.GET.KV_b {"last_by_subj":"$KV.b.none"}"#,
        ]
    );
    let wrong = Op::key(OpKind::Get, "b", "other").revision(1);
    assert!(matches!(app.expect_error(wrong), KvError::OtherKey { .. }));
    app.expect_success(Op::key(OpKind::Delete, "b", "k"));
    assert_eq!(app.expect_error(get(None)), KvError::KeyNotFound);
    let KvResult::Entry(entry) = app.expect_success(get(Some(2))) else { panic!("no entry") };
    assert_eq!((&*entry.text(), entry.operation), ("two", Operation::Put));

    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(add(Bucket { direct: true, ..Bucket::default() }));
    app.put_value("k", "one");
    app.take_sent();
    let KvResult::Entry(entry) = app.expect_success(get(None)) else { panic!("no entry") };
    assert_eq!((&*entry.text(), entry.revision), ("one", 1));
    app.expect_success(get(Some(1)));
    assert_eq!(app.expect_error(Op::key(OpKind::Get, "b", "none")), KvError::KeyNotFound);
    assert_eq!(
        app.take_sent(),
        [
            "PUB $JS.API.DIRECT.GET.KV_b.$KV.b.k",
            r#"PUB $JS.API.DIRECT.GET.KV_b {"seq":1}"#,
            "PUB $JS.API.DIRECT.GET.KV_b.$KV.b.none",
        ]
    );
}

#[test]
fn a_watch_is_an_ordered_consumer_and_reports_when_it_has_caught_up() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_value("db.host", "a");
    app.put_value("db.host", "b");
    app.put_value("mail", "c");
    app.take_sent();
    let watch = app.begin(Op { keys: vec!["db.*".to_owned()], ..Op::new(OpKind::Watch, "b") });
    app.wait(Span::secs(1));
    let sent = app.take_sent();
    assert_eq!(body(&sent[0], CREATE), watcher_request("last_per_subject", "$KV.b.db.*", false));
    assert_eq!(sent[1..], ["SUB _INBOX.<nuid>", "PUB $JS.API.CONSUMER.INFO.KV_b.<name>"]);
    app.put_value("db.host", "d");
    app.expect_success(Op::key(OpKind::Delete, "b", "db.host"));
    app.wait(Span::secs(1));
    let record = app.record(watch);
    assert!(record.caught_up);
    let texts: Vec<String> =
        record.received.iter().map(|(_, message)| message.text().into_owned()).collect();
    assert_eq!(texts, ["b", "d", ""]);
    app.take_sent();
    app.start(Call::Cancel { op: watch });
    app.wait(Span::secs(1));
    assert_eq!(app.take_sent(), ["UNSUB"]);
}

#[test]
fn a_watch_brings_what_was_asked_for() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_value("a", "1");
    app.put_value("a", "2");
    app.put_value("b", "3");
    app.expect_success(Op::key(OpKind::Delete, "b", "b"));
    let watch = || Op::new(OpKind::Watch, "b");
    let keys = vec!["a".to_owned(), "c.*".to_owned()];
    let ops = [
        (watch(), vec![2, 4, 5], "last_per_subject"),
        (Op { history: true, ..watch() }, vec![1, 2, 3, 4, 5], "all"),
        (Op { updates: true, ..watch() }, vec![5], "new"),
        (watch().revision(3), vec![3, 4, 5], "by_start_sequence"),
        (Op { ignore_deletes: true, ..watch() }, vec![2, 5], "last_per_subject"),
        (Op { keys, ..watch() }, vec![2, 5], "last_per_subject"),
        (Op { meta_only: true, ..watch() }, vec![2, 4, 5], "last_per_subject"),
    ];
    let mut asked = Vec::new();
    for (op, revisions, policy) in ops {
        app.take_sent();
        asked.push((app.begin(op.clone()), op.clone(), revisions));
        app.wait(Span::millis(200));
        let config = body(&app.take_sent()[0], CREATE)["config"].clone();
        assert_eq!(config["deliver_policy"], policy);
        assert_eq!(config["headers_only"], op.meta_only);
        match op.keys.as_slice() {
            [] => assert_eq!(config["filter_subject"], "$KV.b.>"),
            _ => assert_eq!(config["filter_subjects"], json!(["$KV.b.a", "$KV.b.c.*"])),
        }
    }
    app.put_value("c.x", "12345");
    app.put_value("a.b", "6");
    app.wait(Span::millis(200));
    for (id, op, mut revisions) in asked {
        if op.keys.is_empty() {
            revisions.push(6);
        }
        let entries = app.watched(id);
        let found: Vec<u64> = entries.iter().map(|entry| entry.revision).collect();
        assert_eq!(found, revisions, "{op:?}");
        // Without its data, an entry still has the length of its value.
        let new = entries.iter().find(|entry| entry.key == "c.x").unwrap();
        assert_eq!((new.length, new.value.is_empty()), (5, op.meta_only));
    }
}

#[test]
fn history_and_keys_read_to_the_end() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_value("k", "one");
    app.put_value("other", "x");
    app.put_value("k", "two");
    app.expect_success(Op::key(OpKind::Delete, "b", "k"));
    app.take_sent();
    let KvResult::Entries(entries) = app.expect_success(Op::key(OpKind::History, "b", "k")) else {
        panic!("no entries")
    };
    let history: Vec<(u64, String, Operation)> =
        entries.iter().map(|entry| (entry.revision, entry.text(), entry.operation)).collect();
    let [one, two] = ["one", "two"].map(str::to_owned);
    let put = Operation::Put;
    assert_eq!(history, [(1, one, put), (3, two, put), (4, String::new(), Operation::Delete)]);
    let sent = app.take_sent();
    assert_eq!(body(&sent[0], CREATE), watcher_request("all", "$KV.b.k", false));
    let info = "PUB $JS.API.CONSUMER.INFO.KV_b.<name>";
    assert_eq!(sent[1..], ["SUB _INBOX.<nuid>", info, "UNSUB"]);
    let nothing = Op::key(OpKind::History, "b", "none");
    assert_eq!(app.expect_error(nothing), KvError::NoKeys);
    app.take_sent();
    assert_eq!(
        app.expect_success(Op::new(OpKind::Keys, "b")),
        KvResult::Keys(vec!["other".to_owned()])
    );
    let sent = app.take_sent();
    assert_eq!(body(&sent[0], CREATE), watcher_request("last_per_subject", "$KV.b.>", true));
    assert_eq!(sent[1..], ["SUB _INBOX.<nuid>", info, info, "UNSUB"]);
    let none = Op { keys: vec!["zzz".to_owned()], ..Op::new(OpKind::Keys, "b") };
    assert_eq!(app.expect_error(none), KvError::NoKeys);
}

#[test]
fn deleted_keys_are_cleaned_up_one_by_one() {
    let mut cluster = with_bucket(Dialect::Python);
    let mut app = cluster.client("app");
    for key in ["a", "b"] {
        app.put_value(key, "v");
        app.expect_success(Op::key(OpKind::Delete, "b", key));
    }
    app.put_value("c", "v");
    app.take_sent();
    assert_eq!(app.expect_success(Op::new(OpKind::PurgeDeletes, "b")), KvResult::Purged(2));
    let sent = app.take_sent();
    assert_eq!(body(&sent[0], CREATE), watcher_request("last_per_subject", "$KV.b.>", false));
    let purge = "PUB $JS.API.STREAM.PURGE.KV_b";
    assert_eq!(
        sent[4..],
        [
            format!(r#"{purge} {{"filter":"$KV.b.a","keep":1}}"#),
            format!(r#"{purge} {{"filter":"$KV.b.b","keep":1}}"#)
        ]
    );
    app.expect_success(Op { older_than: Some(Span::ZERO), ..Op::new(OpKind::PurgeDeletes, "b") });
    assert_eq!(
        app.take_sent()[4..],
        [
            format!(r#"{purge} {{"filter":"$KV.b.a"}}"#),
            format!(r#"{purge} {{"filter":"$KV.b.b"}}"#)
        ]
    );
    let KvResult::Bucket(info) = app.expect_success(Op::new(OpKind::Status, "b")) else {
        panic!("no bucket")
    };
    assert_eq!(info.state.messages, 1);
    assert_eq!(app.take_sent(), ["PUB $JS.API.STREAM.INFO.KV_b"]);
}

#[test]
fn missing_buckets_and_invalid_names_are_refused() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    let get = || Op::key(OpKind::Get, "b", "k");
    assert_eq!(app.expect_error(get()), KvError::BucketNotFound);
    assert_eq!(app.take_sent(), ["PUB $JS.API.STREAM.INFO.KV_b"]);
    app.expect_success(Op::new(OpKind::Add, "b"));
    app.expect_success(Op::new(OpKind::Remove, "b"));
    assert_eq!(app.take_sent()[1..], ["PUB $JS.API.STREAM.DELETE.KV_b"]);
    let why = app.expect_error(Op::new(OpKind::Remove, "b"));
    assert!(matches!(why, KvError::Api(error) if error.err_code == 10059));
    for (wrong, text) in [
        (Op::key(OpKind::Put, "b", "a b"), "invalid key"),
        (Op::key(OpKind::Get, "b.c", "k"), "invalid bucket name"),
    ] {
        app.take_sent();
        let outcome = app.call(Call::Kv(Box::new(wrong)));
        assert!(
            matches!(&outcome, CallOutcome::Invalid(why) if why.to_string().starts_with(text)),
            "{outcome:?}"
        );
        assert!(app.take_sent().is_empty());
    }
}

const INFO: &str = "PUB $JS.API.STREAM.INFO.KV_b";

#[test]
fn the_go_client_asks_for_stream_info_first_and_uses_direct_get() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    let config = Bucket { history: 3, marker_ttl: Some(Span::secs(30)), ..Bucket::default() };
    app.expect_success(go(add(config)));
    let sent = app.take_sent();
    assert_eq!(sent[0], "PUB $JS.API.INFO");
    let made = body(&sent[1], "$JS.API.STREAM.CREATE.KV_b");
    for (field, value) in [
        ("name", json!("KV_b")),
        ("subjects", json!(["$KV.b.>"])),
        ("retention", json!("limits")),
        ("max_msgs_per_subject", json!(3)),
        ("max_msgs", json!(-1)),
        ("max_bytes", json!(-1)),
        ("max_msg_size", json!(-1)),
        ("discard", json!("new")),
        ("allow_rollup_hdrs", json!(true)),
        ("deny_delete", json!(true)),
        ("allow_direct", json!(true)),
        ("allow_msg_ttl", json!(true)),
        ("subject_delete_marker_ttl", json!(30_000_000_000_u64)),
        ("duplicate_window", json!(120_000_000_000_u64)),
        ("compression", json!("none")),
        ("num_replicas", json!(1)),
    ] {
        assert_eq!(made[field], value, "{field}");
    }
    app.expect_success(go(Op::key(OpKind::Put, "b", "k").value("one")));
    assert_eq!(app.take_sent(), [INFO, "PUB $KV.b.k one"]);
    app.expect_success(go(Op::key(OpKind::Get, "b", "k")));
    assert_eq!(app.take_sent(), [INFO, "PUB $JS.API.DIRECT.GET.KV_b.$KV.b.k"]);
    app.expect_success(go(Op::key(OpKind::Delete, "b", "k")));
    app.take_sent();
    app.expect_success(go(Op { ttl: Some(Span::secs(90)), ..Op::key(OpKind::Create, "b", "k") }));
    let put = |last| format!("PUB $KV.b.k {EXPECTED}: {last} Nats-TTL: 1m30s");
    let get = "PUB $JS.API.DIRECT.GET.KV_b.$KV.b.k";
    assert_eq!(app.take_sent(), [INFO, &put(0), get, &put(2)]);
}

#[test]
fn the_go_client_names_its_consumers_and_deletes_them() {
    let mut cluster = with_bucket(Dialect::Go);
    let mut app = cluster.client("app");
    app.put_value("k", "one");
    app.put_value("k", "two");
    app.take_sent();
    let KvResult::Entries(entries) = app.expect_success(go(Op::key(OpKind::History, "b", "k")))
    else {
        panic!("no entries")
    };
    assert_eq!(entries.len(), 2);
    let sent = app.take_sent();
    assert_eq!(sent[..2], [INFO, "SUB _INBOX.<nuid>"]);
    let consumer = body(&sent[2], "$JS.API.CONSUMER.CREATE.KV_b.<name>.$KV.b.k")["config"].clone();
    assert!(consumer.get("inactive_threshold").is_none() && consumer.get("headers_only").is_none());
    assert_eq!(consumer["filter_subject"], "$KV.b.k");
    assert_eq!(consumer["deliver_policy"], "all");
    assert_eq!(sent[3..], ["UNSUB", "PUB $JS.API.CONSUMER.DELETE.KV_b.<name>"]);
    let keys = vec!["a".to_owned(), "k".to_owned()];
    app.begin(go(Op { keys, updates: true, ..Op::new(OpKind::Watch, "b") }));
    app.wait(Span::secs(1));
    let sent = app.take_sent();
    let consumer = body(&sent[2], "$JS.API.CONSUMER.CREATE.KV_b.<name>")["config"].clone();
    assert_eq!(consumer["filter_subjects"], json!(["$KV.b.a", "$KV.b.k"]));
    assert_eq!(consumer["deliver_policy"], "new");
    let empty = go(Op::new(OpKind::Keys, "b"));
    let KvResult::Keys(keys) = app.expect_success(Op { keys: vec!["x.*".to_owned()], ..empty })
    else {
        panic!("no keys")
    };
    assert!(keys.is_empty());
    let missing = app.expect_error(go(Op::key(OpKind::History, "b", "none")));
    assert_eq!(missing, KvError::KeyNotFound);
}
