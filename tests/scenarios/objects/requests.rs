//! The messages that a client sends for each operation on an object store: the sequences recorded from
//! nats-py 2.16 and 2.17, and from nats.go where the `nats` CLI follows that.

use serde_json::{Value, json};
use windtunnel_engine::client::object::{
    BucketConfig, Content, Link, ObjectError, ObjectMeta, ObjectResult, Op, OpKind,
};
use windtunnel_engine::client::{Call, CallOutcome, Dialect};
use windtunnel_engine::kernel::Span;

use super::{add, with_store};
use crate::cluster::{App, Cluster, body};

/// The meta subject of `logo.png`.
const LOGO: &str = "$O.b.M.bG9nby5wbmc=";
const MSG_GET: &str = "PUB $JS.API.STREAM.MSG.GET.OBJ_b";
const STREAM_INFO: &str = "PUB $JS.API.STREAM.INFO.OBJ_b";
const PURGE: &str = r#"PUB $JS.API.STREAM.PURGE.OBJ_b {"filter":"$O.b.C.<nuid>"}"#;
const CREATE: &str = "$JS.API.CONSUMER.CREATE.OBJ_b";

fn msg_get(subject: &str) -> String {
    format!(r#"{MSG_GET} {{"last_by_subj":"{subject}"}}"#)
}

/// Returns the request with which nats-py creates a consumer.
fn consumer_request(deliver_policy: &str, filter: &str) -> Value {
    json!({"stream_name": "OBJ_b", "config": {
        "deliver_policy": deliver_policy, "ack_policy": "none", "ack_wait": 79_200_000_000_000_u64,
        "max_deliver": 1, "filter_subject": filter, "replay_policy": "instant",
        "flow_control": true, "idle_heartbeat": 5_000_000_000_u64,
        "deliver_subject": "_INBOX.<nuid>", "num_replicas": 1, "mem_storage": true,
        "inactive_threshold": 0
    }})
}

#[test]
fn a_bucket_is_made_and_looked_up_with_one_request_each() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(Op::new(OpKind::Add, "assets"));
    assert_eq!(
        app.take_sent(),
        [concat!(
            r#"PUB $JS.API.STREAM.CREATE.OBJ_assets {"name":"OBJ_assets","#,
            r#""subjects":["$O.assets.C.>","$O.assets.M.>"],"max_consumers":0,"discard":"new","#,
            r#""discard_new_per_subject":false,"max_msgs_per_subject":-1,"max_msg_size":-1,"#,
            r#""num_replicas":1,"no_ack":false,"duplicate_window":0,"sealed":false,"#,
            r#""deny_delete":false,"deny_purge":false,"allow_rollup_hdrs":true,"#,
            r#""allow_direct":true,"max_age":0}"#
        )]
    );
    app.expect_success(Op::new(OpKind::Status, "assets"));
    assert_eq!(app.take_sent(), ["PUB $JS.API.STREAM.INFO.OBJ_assets"]);
    app.expect_success(Op::new(OpKind::Remove, "assets"));
    assert_eq!(app.take_sent(), ["PUB $JS.API.STREAM.DELETE.OBJ_assets"]);
    assert_eq!(app.expect_error(Op::new(OpKind::Status, "assets")), ObjectError::BucketNotFound);
    assert_eq!(app.expect_error(Op::object(OpKind::Get, "no", "x")), ObjectError::BucketNotFound);
}

#[test]
fn nats_py_puts_chunk_by_chunk_and_then_the_meta() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    let meta = ObjectMeta {
        description: Some("Company logo".to_owned()),
        headers: vec![("Content-Type".to_owned(), "image/png".to_owned())],
        ..ObjectMeta::default()
    };
    let content = Content::Generated { size: 300 * 1024, seed: 1 };
    let op = Op { meta: Some(meta.into()), ..Op::put("b", "logo.png", content.clone()) };
    let ObjectResult::Stored(info) = app.expect_success(op) else { panic!("nothing is stored") };
    let digest = windtunnel_engine::client::object::digest(&[content.piece(0, u64::MAX)]);
    assert_eq!((info.size, info.chunks, info.digest.as_deref()), (307_200, 3, Some(&*digest)));
    let meta = format!(
        concat!(
            r#"PUB {LOGO} Nats-Rollup: sub {{"name":"logo.png","bucket":"b","nuid":"<nuid>","#,
            r#""size":307200,"mtime":"20MTIME","chunks":3,"digest":"{digest}","deleted":false,"#,
            r#""description":"Company logo","headers":{{"Content-Type":["image/png"]}},"#,
            r#""options":{{"max_chunk_size":131072}}}}"#
        ),
        LOGO = LOGO,
        digest = digest
    );
    let mut sent = app.take_sent();
    let line = sent.pop().unwrap();
    assert_eq!(
        sent,
        [
            msg_get(LOGO).as_str(),
            "PUB $O.b.C.<nuid> <131072 bytes>",
            "PUB $O.b.C.<nuid> <131072 bytes>",
            "PUB $O.b.C.<nuid> <45056 bytes>",
        ]
    );
    assert_eq!(without_time(&line), without_time(&meta));

    // Replacing an object: the old chunks are purged last.
    app.put_object("logo.png", "new");
    let sent = app.take_sent();
    assert_eq!(sent.len(), 4, "{sent:?}");
    assert_eq!(sent[..2], [msg_get(LOGO), "PUB $O.b.C.<nuid> new".to_owned()]);
    assert!(sent[2].starts_with(&format!("PUB {LOGO} Nats-Rollup: sub ")));
    assert_eq!(sent[3], PURGE);
    assert_eq!(app.stored().len(), 2);
    // An empty object has only a meta message.
    app.put_object("logo.png", "");
    let sent = app.take_sent();
    assert_eq!((sent.len(), app.stored().len()), (3, 1), "{sent:?}");
    assert!(
        sent[1].contains(r#""size":0,"mtime""#)
            && sent[1].contains("SHA-256=47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU=")
    );
}

/// Returns a meta message without its time.
fn without_time(line: &str) -> String {
    let (before, rest) = line.split_once(r#""mtime":""#).unwrap();
    let (_, after) = rest.split_once('"').unwrap();
    format!("{before}{after}")
}

#[test]
fn each_chunk_waits_for_the_one_before() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.begin(Op::put("b", "x", Content::Generated { size: 200_000, seed: 1 }));
    // First only the look-up is under way, then the first chunk, then the second one.
    let mut chunks = Vec::new();
    for _ in 0..40 {
        app.wait(Span::micros(100));
        chunks.push(app.take_sent().iter().filter(|line| line.contains("$O.b.C")).count());
    }
    assert_eq!(chunks.iter().sum::<usize>(), 2);
    assert!(chunks.iter().all(|at_once| *at_once < 2), "{chunks:?}");
}

#[test]
fn nats_go_puts_all_at_once() {
    let mut cluster = with_store(Dialect::Go);
    let mut app = cluster.client("app");
    let content = Content::Generated { size: 200_000, seed: 1 };
    let put = Op { dialect: Dialect::Go, ..Op::put("b", "logo.png", content) };
    app.expect_success(put.clone());
    let sent = app.take_sent();
    assert_eq!(
        sent[..4],
        [
            STREAM_INFO,
            &format!("PUB $JS.API.DIRECT.GET.OBJ_b.{LOGO}"),
            "PUB $O.b.C.<nuid> <131072 bytes>",
            "PUB $O.b.C.<nuid> <68928 bytes>",
        ]
    );
    let start = format!(
        r#"PUB {LOGO} Nats-Rollup: sub {{"name":"logo.png","options":{{"max_chunk_size":131072}},"bucket":"b","nuid":"<nuid>","size":200000,"mtime":"0001-01-01T00:00:00Z","chunks":2,"digest":"SHA-256="#
    );
    assert!(sent[4].starts_with(&start), "{}", sent[4]);
    assert_eq!(sent.len(), 5);
    app.expect_success(Op { bound: true, ..put });
    let sent = app.take_sent();
    assert_eq!(sent.last().map(String::as_str), Some(PURGE));
    assert_eq!(sent[0], format!("PUB $JS.API.DIRECT.GET.OBJ_b.{LOGO}"));
}

#[test]
fn an_object_is_got_through_an_ordered_consumer() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    let content = Content::Generated { size: 300_000, seed: 7 };
    app.expect_success(Op::put("b", "logo.png", content.clone()));
    app.take_sent();
    let got = app.get_object("logo.png");
    assert_eq!(got.chunks.concat(), content.piece(0, u64::MAX));
    let sent = app.take_sent();
    assert_eq!(sent[0], msg_get(LOGO));
    assert_eq!(body(&sent[1], CREATE), consumer_request("all", "$O.b.C.<nuid>"));
    assert_eq!(sent[2..], ["SUB _INBOX.<nuid>", "UNSUB"]);

    let go = Op { dialect: Dialect::Go, ..Op::object(OpKind::Get, "b", "logo.png") };
    app.expect_success(go);
    let sent = app.take_sent();
    assert_eq!(sent[1], format!("PUB $JS.API.DIRECT.GET.OBJ_b.{LOGO}"));
    assert_eq!(sent[2], "SUB _INBOX.<nuid>");
    assert!(sent[3].starts_with(&format!("PUB {CREATE}.<name>.$O.b.C.<nuid> ")), "{}", sent[3]);
    assert_eq!(sent[4], "UNSUB");
    assert!(sent[5].starts_with("PUB $JS.API.CONSUMER.DELETE.OBJ_b.<name>"), "{}", sent[5]);

    // An empty object, and one that does not exist.
    app.put_object("logo.png", "");
    app.take_sent();
    assert!(app.get_object("logo.png").chunks.is_empty());
    assert_eq!(app.take_sent(), [msg_get(LOGO)]);
    assert_eq!(app.expect_error(Op::object(OpKind::Get, "b", "none")), ObjectError::NotFound);
}

#[test]
fn lists_and_watches_read_the_metas() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    assert_eq!(app.expect_error(Op::new(OpKind::List, "b")), ObjectError::NoObjects);
    app.put_object("a", "1");
    app.put_object("b", "2");
    app.put_object("a", "3");
    app.expect_success(Op::object(OpKind::Delete, "b", "b"));
    app.take_sent();
    let names = |app: &mut App<'_>, op: Op| -> Vec<(String, bool)> {
        let ObjectResult::List(found) = app.expect_success(op) else { panic!("no list") };
        found.into_iter().map(|(info, _)| (info.name, info.deleted)).collect()
    };
    // In the order of the stream, deleted ones included.
    let both = [("a".to_owned(), false), ("b".to_owned(), true)];
    assert_eq!(names(&mut app, Op::new(OpKind::List, "b")), both);
    let sent = app.take_sent();
    assert_eq!(sent[0], msg_get("$O.b.M.>"));
    assert_eq!(body(&sent[1], CREATE), consumer_request("last_per_subject", "$O.b.M.>"));
    assert_eq!(sent[2..], ["SUB _INBOX.<nuid>", "UNSUB"]);
    let live = Op { ignore_deletes: true, ..Op::new(OpKind::List, "b") };
    assert_eq!(names(&mut app, live.clone()), both[..1]);
    // nats.go cannot read the message with which nats-py deletes, and then waits for ever.
    assert_eq!(app.expect_error(Op { dialect: Dialect::Go, ..live }), ObjectError::Unreadable);
    app.take_sent();

    let watch = app.begin(Op::new(OpKind::Watch, "b"));
    app.wait(Span::secs(1));
    let sent = app.take_sent();
    assert_eq!(sent[0], msg_get("$O.b.M.>"));
    assert_eq!(body(&sent[1], CREATE), consumer_request("last_per_subject", "$O.b.M.>"));
    assert_eq!(sent[2..], ["SUB _INBOX.<nuid>"]);
    app.put_object("c", "4");
    app.wait(Span::secs(1));
    assert_eq!(app.record(watch).received_total, 3);
    app.take_sent();
    app.start(Call::Cancel { op: watch });
    app.wait(Span::secs(1));
    assert_eq!(app.take_sent(), ["UNSUB"]);
}

#[test]
fn a_delete_leaves_a_marker_and_no_chunks() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_object("logo.png", "hello");
    app.take_sent();
    app.expect_success(Op::object(OpKind::Delete, "b", "logo.png"));
    let sent = app.take_sent();
    assert_eq!(sent.len(), 3);
    assert_eq!(sent[0], msg_get(LOGO));
    assert_eq!(
        sent[1],
        format!(
            r#"PUB {LOGO} Nats-Rollup: sub {{"name":"logo.png","bucket":"b","nuid":"<nuid>","size":0,"mtime":"","chunks":0,"digest":"","deleted":true,"options":{{"max_chunk_size":131072}}}}"#
        )
    );
    assert_eq!(sent[2], PURGE);
    assert_eq!(app.stored().len(), 1);
    assert_eq!(
        app.expect_error(Op::object(OpKind::Delete, "b", "logo.png")),
        ObjectError::NotFound
    );
    let info = Op { show_deleted: true, ..Op::object(OpKind::Info, "b", "logo.png") };
    assert!(matches!(app.expect_success(info), ObjectResult::Info(info, _) if info.deleted));
    // A deleted name is like a new one: nothing is purged.
    app.take_sent();
    app.put_object("logo.png", "again");
    assert_eq!(app.take_sent().len(), 3);
}

#[test]
fn a_delete_that_a_full_bucket_refuses_costs_the_chunks_in_nats_py() {
    for (dialect, left) in [(Dialect::Python, 0), (Dialect::Go, 1)] {
        let mut cluster = Cluster::with_servers(1);
        let mut app = cluster.client("app");
        let config = BucketConfig { max_bytes: Some(1200), ..BucketConfig::default() };
        app.expect_success(Op { dialect, ..add(config) });
        app.put_object("logo.png", &"x".repeat(700));
        let delete = Op { dialect, ..Op::object(OpKind::Delete, "b", "logo.png") };
        let ObjectError::Refused(why) = app.expect_error(delete) else { panic!("another error") };
        assert_eq!(why.err_code, 10077);
        assert_eq!(app.chunks().len(), left, "{dialect:?}");
    }
}

#[test]
fn metadata_can_be_updated_and_only_the_go_client_can_rename() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_object("logo.png", "hello");
    app.take_sent();
    let meta = ObjectMeta { description: Some("new".to_owned()), ..ObjectMeta::default() };
    let update = Op { meta: Some(meta.into()), ..Op::object(OpKind::Update, "b", "logo.png") };
    app.expect_success(update.clone());
    let sent = app.take_sent();
    assert_eq!((sent.len(), &sent[0]), (2, &msg_get(LOGO)));
    assert!(sent[1].contains(r#""description":"new""#));
    assert_eq!(app.get_object("logo.png").chunks.concat(), b"hello");
    app.take_sent();
    // nats-py looks for another object under the old name.
    let new = ObjectMeta { name: "icon.png".to_owned(), ..ObjectMeta::default() };
    let rename = Op { meta: Some(new.into()), ..update };
    assert_eq!(app.expect_error(rename.clone()), ObjectError::AlreadyExists);
    assert_eq!(app.take_sent(), [msg_get(LOGO), msg_get(LOGO)]);
    app.expect_success(Op { dialect: Dialect::Go, bound: true, ..rename });
    let sent = app.take_sent();
    assert_eq!(sent[0], format!("PUB $JS.API.DIRECT.GET.OBJ_b.{LOGO}"));
    assert_eq!(sent[1], "PUB $JS.API.DIRECT.GET.OBJ_b.$O.b.M.aWNvbi5wbmc=");
    assert!(sent[2].starts_with("PUB $O.b.M.aWNvbi5wbmc= Nats-Rollup: sub "));
    assert_eq!(sent[3], format!(r#"PUB $JS.API.STREAM.PURGE.OBJ_b {{"filter":"{LOGO}"}}"#));
    assert_eq!(app.get_object("icon.png").chunks.concat(), b"hello");
}

#[test]
fn links_lead_to_objects_and_buckets() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.expect_success(Op::new(OpKind::Add, "other"));
    app.put_object("logo.png", "hello");
    app.take_sent();
    let to =
        |bucket: &str, name: &str| Some(Link { bucket: bucket.to_owned(), name: name.to_owned() });
    let link = |name: &str, link| Op {
        link,
        dialect: Dialect::Go,
        bound: true,
        ..Op::object(OpKind::Link, "b", name)
    };
    app.expect_success(link("alias", to("b", "logo.png")));
    let sent = app.take_sent();
    assert_eq!(
        sent[2],
        concat!(
            r#"PUB $O.b.M.YWxpYXM= Nats-Rollup: sub {"name":"alias","options":{"link":"#,
            r#"{"bucket":"b","name":"logo.png"}},"bucket":"b","nuid":"<nuid>","size":0,"#,
            r#""mtime":"0001-01-01T00:00:00Z","chunks":0}"#
        )
    );
    // nats-py looks up the bucket of a link, even if it is the same one.
    let got = app.get_object("alias");
    assert_eq!((got.info.name.as_str(), got.chunks.concat()), ("logo.png", b"hello".to_vec()));
    let sent = app.take_sent();
    assert_eq!(sent[..3], [msg_get("$O.b.M.YWxpYXM="), STREAM_INFO.to_owned(), msg_get(LOGO)]);
    app.expect_success(link("all", to("other", "")));
    assert_eq!(app.expect_error(Op::object(OpKind::Get, "b", "all")), ObjectError::LinkToBucket);
    assert_eq!(app.expect_error(link("x", to("b", "alias"))), ObjectError::LinkToLink);
    assert_eq!(app.expect_error(link("logo.png", to("other", ""))), ObjectError::AlreadyExists);
    app.expect_success(Op { dialect: Dialect::Go, ..Op::object(OpKind::Delete, "b", "logo.png") });
    assert_eq!(app.expect_error(link("x", to("b", "logo.png"))), ObjectError::LinkToDeleted);
    assert_eq!(app.expect_error(Op::object(OpKind::Get, "b", "alias")), ObjectError::NotFound);
}

#[test]
fn a_sealed_bucket_can_be_read_only() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_object("logo.png", "hello");
    app.take_sent();
    let ObjectResult::Bucket(info) = app.expect_success(Op::new(OpKind::Seal, "b")) else {
        panic!("no bucket")
    };
    assert!(info.config.sealed && info.config.deny_purge);
    let sent = app.take_sent();
    assert_eq!(sent[0], STREAM_INFO);
    assert_eq!(body(&sent[1], "$JS.API.STREAM.UPDATE.OBJ_b")["sealed"], json!(true));
    let sealed = |why: ObjectError| match why {
        ObjectError::Api(why) | ObjectError::Refused(why) => why.err_code == 10109,
        _ => false,
    };
    assert!(sealed(app.expect_error(Op::put("b", "x", Content::Text("y".into())))));
    assert!(sealed(app.expect_error(Op::object(OpKind::Delete, "b", "logo.png"))));
    assert_eq!(app.get_object("logo.png").chunks.concat(), b"hello");
}

#[test]
fn a_chunk_that_no_server_would_take_is_not_sent() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    let meta = ObjectMeta { max_chunk_size: Some(2 << 20), ..ObjectMeta::default() };
    let content = Content::Generated { size: 3 << 20, seed: 1 };
    let put = Op { meta: Some(meta.into()), ..Op::put("b", "x", content) };
    let outcome = app.call(Call::Object(Box::new(put)));
    assert!(
        matches!(&outcome, CallOutcome::Invalid(why) if why.to_string().contains("maximum payload exceeded"))
    );
    // nats-py purges the chunks of the upload, although it sent none.
    assert_eq!(app.take_sent()[1..], [PURGE]);
}
