//! Key-value buckets: the messages that clients send for each operation, values that expire, and applications
//! that use buckets.

mod apps;
mod requests;
mod ttl;

use windtunnel_engine::client::kv::{Bucket, KvEntry, KvResult, Op, OpKind};
use windtunnel_engine::client::{Dialect, OpId};

use crate::cluster::{App, Cluster};

/// Starts a server with the bucket `b` with a history of 5, created by this client library.
fn with_bucket(dialect: Dialect) -> Cluster {
    let mut cluster = Cluster::with_servers(1);
    let mut app = cluster.client("app");
    app.expect_success(Op { dialect, ..add(Bucket { history: 5, ..Bucket::default() }) });
    app.take_sent();
    cluster
}

/// Returns the operation that creates the bucket `b`.
fn add(config: Bucket) -> Op {
    Op { config: Some(Box::new(config)), ..Op::new(OpKind::Add, "b") }
}

/// Returns the operation as Go's client performs it, on which the CLI is based.
fn go(op: Op) -> Op {
    Op { dialect: Dialect::Go, ..op }
}

impl App<'_> {
    /// Returns the entries that a watch of the bucket `b` has received.
    fn watched(&self, watch: OpId) -> Vec<KvEntry> {
        let received = self.record(watch).received.iter();
        received.filter_map(|(_, message)| KvEntry::from_delivery("b", message)).collect()
    }

    /// Puts a value into the bucket `b`, like nats-py. Returns its revision.
    fn put_value(&mut self, key: &str, value: &str) -> u64 {
        match self.expect_success(Op::key(OpKind::Put, "b", key).value(value)) {
            KvResult::Revision(revision) => revision,
            other => panic!("{other:?}"),
        }
    }
}
