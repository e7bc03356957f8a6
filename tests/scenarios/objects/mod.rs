//! Object stores: the messages that clients send for each operation, and the objects after failures.

mod failures;
mod requests;

use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::object::{
    BucketConfig, Content, Download, ObjectInfo, ObjectResult, Op, OpKind,
};
use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::world::ClusterId;

use crate::cluster::{App, Cluster, store};

/// Starts a server with the object store `b`, created by this client library.
fn with_store(dialect: Dialect) -> Cluster {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(Op { dialect, ..Op::new(OpKind::Add, "b") });
    app.take_sent();
    cluster
}

/// Returns the operation that creates the store `b`.
fn add(config: BucketConfig) -> Op {
    Op { config: Some(config.into()), ..Op::new(OpKind::Add, "b") }
}

impl App<'_> {
    /// Puts a text into the store `b`, like nats-py.
    fn put_object(&mut self, name: &str, text: &str) -> ObjectInfo {
        match self.expect_success(Op::put("b", name, Content::Text(text.into()))) {
            ObjectResult::Stored(info) => *info,
            other => panic!("{other:?}"),
        }
    }

    fn get_object(&mut self, name: &str) -> Download {
        match self.expect_success(Op::object(OpKind::Get, "b", name)) {
            ObjectResult::Downloaded(got) => *got,
            other => panic!("{other:?}"),
        }
    }

    /// Returns the messages in the stream of the store `b`.
    fn stored(&self) -> Vec<Arc<StoredMessage>> {
        store(self.world(), ClusterId(0), "OBJ_b").iter_from(0).cloned().collect()
    }

    /// Returns the sequences of all stored chunks, orphans included.
    fn chunks(&self) -> Vec<u64> {
        let all = self.stored();
        let chunks = all.iter().filter(|message| message.subject.starts_with("$O.b.C."));
        chunks.map(|message| message.seq).collect()
    }
}
