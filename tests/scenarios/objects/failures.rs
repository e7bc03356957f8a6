//! Object stores with failures: interrupted uploads, lost chunks, two writers, a full store.

use windtunnel_engine::client::object::{
    BucketConfig, Content, ObjectError, ObjectResult, Op, OpKind,
};
use windtunnel_engine::client::{Call, CallOutcome, Dialect, OpId};
use windtunnel_engine::kernel::Span;

use super::{add, with_store};
use crate::cluster::{App, Cluster};

const LARGE: Content = Content::Generated { size: 1_000_000, seed: 3 };

/// Begins to put a large object, and waits until three of its chunks are stored.
fn begin_upload(app: &mut App<'_>) -> OpId {
    let op = app.begin(Op::put("b", "x", LARGE));
    while app.chunks().len() < 3 {
        app.wait(Span::micros(100));
    }
    op
}

/// Checks that a get of the object does not end.
fn assert_get_never_ends(app: &mut App<'_>) {
    let get = app.begin(Op::object(OpKind::Get, "b", "x"));
    app.wait(Span::secs(60));
    assert!(app.outcome(get).is_none());
}

fn delete_message(app: &mut App<'_>, seq: u64) {
    app.api("STREAM.MSG.DELETE.OBJ_b", &format!(r#"{{"seq":{seq}}}"#));
}

#[test]
fn a_client_that_dies_leaves_chunks_that_nobody_ever_removes() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    begin_upload(&mut app);
    app.crash();
    app.wait(Span::secs(1));
    let left = app.chunks().len();
    assert!((3..8).contains(&left), "{left}");
    app.restart();
    app.wait(Span::secs(1));
    assert_eq!(app.expect_error(Op::object(OpKind::Get, "b", "x")), ObjectError::NotFound);
    // The next upload ignores these chunks: when it is put, when it is replaced, and when it is deleted.
    app.put_object("x", "hello");
    assert_eq!(app.chunks().len(), left + 1);
    app.put_object("x", "again");
    assert_eq!(app.chunks().len(), left + 1);
    app.expect_success(Op::object(OpKind::Delete, "b", "x"));
    assert_eq!(app.chunks().len(), left);
}

#[test]
fn a_cancelled_upload_leaves_its_chunks_and_keeps_the_old_object() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_object("x", "old");
    let op = begin_upload(&mut app);
    app.start(Call::Cancel { op });
    app.wait(Span::secs(1));
    assert!(matches!(&*app.outcome(op).unwrap(), CallOutcome::Ended { .. }));
    assert!(app.chunks().len() >= 3);
    assert_eq!(app.get_object("x").chunks.concat(), b"old");
}

#[test]
fn a_server_that_dies_under_an_upload_makes_it_fail_and_be_cleaned_up() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.put_object("x", "old");
    let op = begin_upload(&mut app);
    cluster.server("n1").crash();
    cluster.run_for(Span::millis(500));
    cluster.server("n1").restart();
    cluster.run_for(Span::secs(20));
    let mut app = cluster.client("app");
    // The chunk under way was never acknowledged; the client purges the stored chunks of the upload.
    let outcome = app.outcome(op).unwrap();
    assert!(matches!(&*outcome, CallOutcome::TimedOut { .. }), "{outcome:?}");
    assert_eq!(app.chunks().len(), 1);
    assert_eq!(app.get_object("x").chunks.concat(), b"old");
}

#[test]
fn a_full_store_refuses_a_chunk_and_keeps_the_old_object() {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(add(BucketConfig { max_bytes: Some(400_000), ..BucketConfig::default() }));
    app.put_object("x", "old");
    let ObjectError::Api(error) = app.expect_error(Op::put("b", "x", LARGE)) else {
        panic!("no error")
    };
    assert_eq!((error.code, error.err_code), (503, 10077));
    assert_eq!(app.chunks().len(), 1);
    assert_eq!(app.get_object("x").chunks.concat(), b"old");
    // nats.go has sent the meta message by then: the object is listed, but its chunks are gone.
    let go = Op { dialect: Dialect::Go, ..Op::put("b", "x", LARGE) };
    assert!(matches!(app.expect_error(go), ObjectError::Api(error) if error.err_code == 10077));
    let ObjectResult::Info(info, _) = app.expect_success(Op::object(OpKind::Info, "b", "x")) else {
        panic!("no meta")
    };
    assert_eq!(info.size, 1_000_000);
    // The old chunk now belongs to no object, and a get waits for ever.
    assert_eq!(app.chunks().len(), 1);
    assert_get_never_ends(&mut app);
}

#[test]
fn a_missing_or_changed_chunk_is_found_by_the_digest() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.expect_success(Op::put("b", "x", LARGE));
    let second = app.chunks()[1];
    delete_message(&mut app, second);
    let why = app.expect_error(Op::object(OpKind::Get, "b", "x"));
    let ObjectError::DigestMismatch { expected, found } = &why else { panic!("{why:?}") };
    assert_eq!(*expected, windtunnel_engine::client::object::digest(&[LARGE.piece(0, u64::MAX)]));
    assert_ne!(expected, found);
    for seq in app.chunks() {
        delete_message(&mut app, seq);
    }
    // If no chunk is left, both libraries wait for ever.
    assert_get_never_ends(&mut app);
}

#[test]
fn the_later_of_two_writers_wins_and_the_others_chunks_stay() {
    let mut cluster = with_store(Dialect::Python);
    let mut app = cluster.client("app");
    app.begin(Op::put("b", "x", Content::Text("one".into())));
    app.begin(Op::put("b", "x", Content::Text("two".into())));
    app.finish(Span::secs(5));
    assert_eq!(app.get_object("x").chunks.concat(), b"two");
    assert_eq!(app.chunks().len(), 2);
}

#[test]
fn the_bytes_are_held_once_and_replicated_three_times() {
    let mut cluster = Cluster::with_servers(3);
    let mut app = cluster.client("app");
    app.expect_success(add(BucketConfig { replicas: Some(3), ..BucketConfig::default() }));
    let content = Content::file("photo.png", vec![5u8; 600_000]);
    app.expect_success(Op::put("b", "photo.png", content.clone()));
    app.wait(Span::secs(2));
    let memory = content.piece(0, u64::MAX).as_ptr_range();
    let streams = app.world().streams();
    let view = streams.iter().find(|view| **view.name == *"OBJ_b").unwrap();
    assert_eq!(view.replicas.len(), 3);
    for replica in &view.replicas {
        let store = replica.stream.store();
        let all = (1..=store.last_seq()).filter_map(|seq| store.get(seq));
        let chunks: Vec<_> = all.filter(|message| message.subject.starts_with("$O.b.C.")).collect();
        assert_eq!(chunks.len(), 5);
        assert!(chunks.iter().all(|chunk| memory.contains(&chunk.payload.as_ptr())));
    }
}
