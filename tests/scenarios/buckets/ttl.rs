//! Values that expire: with markers, which watchers receive, and without. The two client libraries interpret
//! markers differently.

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::kv::{Bucket, KvError, KvResult, Op, OpKind, Operation};
use windtunnel_engine::kernel::Span;

use super::{add, go, with_bucket};
use crate::cluster::Cluster;

#[test]
fn an_expired_value_leaves_a_marker() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(add(Bucket { marker_ttl: Some(Span::secs(3)), ..Bucket::default() }));
    let sent = app.take_sent();
    assert_eq!(sent[0], "PUB $JS.API.INFO", "nats-py asks whether the server can do markers");
    let watch = app.begin(Op::new(OpKind::Watch, "b"));
    app.wait(Span::millis(100));
    let brief = || Op { ttl: Some(Span::secs(1)), ..Op::key(OpKind::Create, "b", "k").value("v") };
    assert_eq!(app.expect_success(brief()), KvResult::Revision(1));
    app.wait(Span::millis(1_500));
    // nats-py takes the marker for an empty value, which prevents a create.
    let KvResult::Entry(entry) = app.expect_success(Op::key(OpKind::Get, "b", "k")) else {
        panic!("no entry")
    };
    assert_eq!((entry.revision, entry.length), (2, 0));
    assert!(matches!(app.expect_error(brief()), KvError::Exists(_)));
    // Go's client interprets it correctly.
    assert_eq!(app.expect_error(go(Op::key(OpKind::Get, "b", "k"))), KvError::KeyNotFound);
    assert_eq!(app.expect_success(go(brief())), KvResult::Revision(3));
    // An update is another message, which does not expire.
    app.expect_success(Op::key(OpKind::Update, "b", "k").value("w").revision(3));
    app.wait(Span::secs(6));
    let KvResult::Entry(entry) = app.expect_success(Op::key(OpKind::Get, "b", "k")) else {
        panic!("no entry")
    };
    assert_eq!(&*entry.text(), "w");
    let seen: Vec<_> = app.watched(watch).iter().map(|it| (it.revision, it.operation)).collect();
    let put = Operation::Put;
    assert_eq!(seen, [(1, put), (2, Operation::Purge), (3, put), (4, put)]);
}

#[test]
fn without_markers_watchers_do_not_notice_an_expiry() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(add(Bucket { ttl: Span::secs(2), ..Bucket::default() }));
    let watch = app.begin(Op::new(OpKind::Watch, "b"));
    app.wait(Span::millis(100));
    app.put_value("k", "v");
    app.wait(Span::secs(3));
    assert_eq!(app.expect_error(Op::key(OpKind::Get, "b", "k")), KvError::KeyNotFound);
    let update = Op::key(OpKind::Update, "b", "k").value("w").revision(1);
    let KvError::WrongLast(error) = app.expect_error(update) else { panic!("not refused") };
    assert_eq!(error.description, "wrong last sequence: 0");
    assert_eq!(
        app.expect_success(Op::key(OpKind::Create, "b", "k").value("w")),
        KvResult::Revision(2)
    );
    app.wait(Span::millis(100));
    assert_eq!(app.record(watch).received_total, 2);
    // Go's buckets have no TTL for single keys unless they have markers.
    let mut cluster = with_bucket(Dialect::Go);
    let mut app = cluster.client("app");
    let brief = Op { ttl: Some(Span::secs(1)), ..Op::key(OpKind::Create, "b", "k").value("v") };
    let KvError::Api(error) = app.expect_error(go(brief)) else { panic!("not refused") };
    assert_eq!((error.err_code, &*error.description), (10166, "per-message TTL is disabled"));
}
