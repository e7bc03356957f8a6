//! The configuration of a bucket, and the stream configuration that each client makes of it.

use std::collections::BTreeMap;

use crate::client::Dialect;
use crate::kernel::Span;
use crate::nats::api::{Compression, Storage, StreamConfig};
use crate::nats::json::{ToJson, Writer, as_json};

use super::OpKind;

/// The most values that a bucket can keep for each key.
const HISTORY_MAX: u32 = 64;
/// The default duplicate window of a stream (nats-server: 2 min).
const DUPLICATES: Span = Span::secs(120);

/// The configuration of a bucket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bucket {
    /// The number of values kept for each key, 1 to 64.
    pub history: u32,
    /// The time after which a value expires; zero for never.
    pub ttl: Span,
    /// The time after which the markers of expired values are removed; `None`: no such markers.
    pub marker_ttl: Option<Span>,
    /// The largest size of a value in bytes, including its headers.
    pub max_value_size: Option<u64>,
    /// The largest size of the bucket in bytes.
    pub max_bytes: Option<u64>,
    /// The description.
    pub description: String,
    /// The storage type; `None`: the server's default, files.
    pub storage: Option<Storage>,
    /// The number of replicas.
    pub replicas: u32,
    /// True if it is compressed (Go's client only).
    pub compression: bool,
    /// The cluster to place it in (Go's client only: nats-py accepts it but does not send it).
    pub cluster: String,
    /// The tags of the servers to place it on (Go's client only, too).
    pub tags: Vec<String>,
    /// The subjects whose messages are republished when they are stored …
    pub republish_source: String,
    /// … and the subject to republish them to; empty: no republishing.
    pub republish_destination: String,
    /// True to republish the headers only.
    pub republish_headers: bool,
    /// The metadata (Go's client only).
    pub metadata: BTreeMap<String, String>,
    /// True if any replica may answer a get (nats-py's `direct`; Go's client always enables it).
    pub direct: bool,
    /// The bucket that it mirrors (Go's client only).
    pub mirror: String,
    /// The JetStream domain of the mirrored bucket.
    pub mirror_domain: String,
    /// The buckets that it has as sources (Go's client only).
    pub sources: Vec<String>,
}

impl Default for Bucket {
    fn default() -> Self {
        Self {
            history: 1,
            ttl: Span::ZERO,
            marker_ttl: None,
            max_value_size: None,
            max_bytes: None,
            description: String::new(),
            storage: None,
            replicas: 1,
            compression: false,
            cluster: String::new(),
            tags: Vec::new(),
            republish_source: String::new(),
            republish_destination: String::new(),
            republish_headers: false,
            metadata: BTreeMap::new(),
            direct: false,
            mirror: String::new(),
            mirror_domain: String::new(),
            sources: Vec::new(),
        }
    }
}

as_json! {
    strict Bucket;
    history, ttl omitempty, marker_ttl omitempty, max_value_size omitempty, max_bytes omitempty,
    description omitempty, storage omitempty, replicas, compression omitempty, cluster omitempty,
    tags omitempty, republish_source omitempty, republish_destination omitempty,
    republish_headers omitempty, metadata omitempty, direct omitempty, mirror omitempty,
    mirror_domain omitempty, sources omitempty
}

impl Bucket {
    /// Checks whether the configuration is valid, and possible with the client that creates the bucket.
    ///
    /// # Errors
    /// The text says what is wrong.
    pub(super) fn check(&self, act: OpKind, dialect: Dialect) -> Result<(), String> {
        if self.history > HISTORY_MAX {
            return Err(format!("history limited to a max of {HISTORY_MAX}"));
        }
        if !self.mirror.is_empty() && !self.sources.is_empty() {
            return Err("a bucket is a copy of one or gathers from several, not both".to_owned());
        }
        // nats-py has no call to change a bucket, only the one for streams, which knows all options.
        if act != OpKind::Add {
            return Ok(());
        }
        refuse_unknown(
            dialect,
            &[
                ("mirror", !self.mirror.is_empty()),
                ("mirror_domain", !self.mirror_domain.is_empty()),
                ("sources", !self.sources.is_empty()),
                ("compression", self.compression),
                ("metadata", !self.metadata.is_empty()),
            ],
        )
    }

    /// Returns the configuration of an existing bucket.
    pub fn of(config: &StreamConfig) -> Self {
        let some = |limit: i64| u64::try_from(limit).ok().filter(|limit| *limit > 0);
        let placement = config.placement.clone().unwrap_or_default();
        let republish = config.republish.clone().unwrap_or_default();
        let bucket = |stream: &str| stream.strip_prefix("KV_").unwrap_or(stream).to_owned();
        let mirror = config.mirror.as_ref();
        let domain = mirror.and_then(|mirror| mirror.external.as_ref()?.domain());
        let own = |name: &&String| !name.starts_with("_nats.");
        Self {
            history: u32::try_from(config.max_msgs_per_subject).unwrap_or(0),
            ttl: config.max_age().unwrap_or(Span::ZERO),
            marker_ttl: config.delete_marker_ttl(),
            max_value_size: some(config.max_msg_size.into()),
            max_bytes: some(config.max_bytes),
            description: config.description.clone(),
            storage: Some(config.storage),
            replicas: u32::try_from(config.num_replicas).unwrap_or(1),
            compression: config.compression != Compression::None,
            cluster: placement.cluster,
            tags: placement.tags,
            republish_source: republish.src,
            republish_destination: republish.dest,
            republish_headers: republish.headers_only,
            metadata: config
                .metadata
                .iter()
                .filter(|(name, _)| own(name))
                .map(|(name, value)| (name.clone(), value.clone()))
                .collect(),
            direct: config.allow_direct,
            mirror: mirror.map(|mirror| bucket(&mirror.name)).unwrap_or_default(),
            mirror_domain: domain.unwrap_or_default().to_owned(),
            sources: config.sources.iter().map(|source| bucket(&source.name)).collect(),
        }
    }

    /// Returns the body that creates or changes the stream, as a client writes it. When nats-py changes a
    /// bucket, it keeps the options that it does not know when it creates one.
    pub fn body(&self, bucket: &str, act: OpKind, dialect: Dialect) -> String {
        let mut to = Writer::default();
        to.open().field("name", &format!("KV_{bucket}"));
        to.some("description", &self.description);
        if self.mirror.is_empty() {
            to.field("subjects", &vec![format!("$KV.{bucket}.>")]);
        }
        let limit = |limit: Option<u64>| limit.map(|limit| i64::try_from(limit).unwrap_or(-1));
        let window = match self.ttl {
            Span::ZERO => DUPLICATES,
            ttl => ttl.min(DUPLICATES),
        };
        match dialect {
            Dialect::Python => {
                to.field("max_consumers", &-1_i64).field("max_msgs", &-1_i64);
                to.some("max_bytes", &limit(self.max_bytes)).field("discard", &"new");
                to.field("discard_new_per_subject", &false).field("max_age", &self.ttl);
                to.field("max_msgs_per_subject", &self.history);
                to.some("max_msg_size", &limit(self.max_value_size));
                to.some("storage", &self.storage).field("num_replicas", &self.replicas);
                to.field("no_ack", &false).field("duplicate_window", &window);
                to.field("sealed", &false).field("deny_delete", &true);
                to.field("deny_purge", &false).field("allow_rollup_hdrs", &true);
                to.some("allow_direct", &self.direct).field("allow_msg_ttl", &true);
                if act == OpKind::Edit {
                    self.placement(&mut to);
                    self.origins(&mut to, bucket);
                    to.some("compression", &self.compression.then_some("s2"));
                    to.some("metadata", &self.metadata);
                }
            }
            Dialect::Go => {
                to.field("retention", &"limits").field("max_consumers", &-1_i64);
                to.field("max_msgs", &-1_i64);
                to.field("max_bytes", &limit(self.max_bytes).unwrap_or(-1));
                to.field("discard", &"new").field("max_age", &self.ttl);
                to.field("max_msgs_per_subject", &self.history);
                to.field("max_msg_size", &limit(self.max_value_size).unwrap_or(-1));
                to.field("storage", &self.storage.unwrap_or_default());
                to.field("num_replicas", &self.replicas).field("duplicate_window", &window);
                self.placement(&mut to);
                self.origins(&mut to, bucket);
                to.field("deny_delete", &true).field("allow_rollup_hdrs", &true);
                to.field("compression", &if self.compression { "s2" } else { "none" });
                to.field("allow_direct", &true);
                to.some("allow_msg_ttl", &self.marker_ttl.is_some());
                to.some("metadata", &self.metadata);
            }
        }
        to.some("subject_delete_marker_ttl", &self.marker_ttl);
        self.republish(&mut to);
        to.close();
        to.into_text()
    }

    fn placement(&self, to: &mut Writer) {
        if !self.cluster.is_empty() || !self.tags.is_empty() {
            let placement = Fields(&|to| {
                to.some("cluster", &self.cluster).some("tags", &self.tags);
            });
            to.field("placement", &placement);
        }
    }

    fn republish(&self, to: &mut Writer) {
        if !self.republish_destination.is_empty() {
            let republish = Fields(&|to| {
                to.some("src", &self.republish_source);
                to.field("dest", &self.republish_destination);
                to.some("headers_only", &self.republish_headers);
            });
            to.field("republish", &republish);
        }
    }

    /// Writes the mirror and the sources (ADR-57): the names of their streams, and for each source a
    /// transform to the bucket's own subjects.
    fn origins(&self, to: &mut Writer, bucket: &str) {
        if !self.mirror.is_empty() {
            let mirror = Fields(&|to| {
                to.field("name", &stream(&self.mirror));
                if !self.mirror_domain.is_empty() {
                    let api = format!("$JS.{}.API", self.mirror_domain);
                    to.field("external", &Fields(&|to| _ = to.field("api", &api)));
                }
            });
            to.field("mirror", &mirror).field("mirror_direct", &true);
        }
        let sources: Vec<Source<'_>> =
            self.sources.iter().map(|source| Source { source, bucket }).collect();
        to.some("sources", &sources);
    }
}

/// Returns an error in Python's words if nats-py is given an option that only Go's client has. `only_go`: the
/// names of such options, and whether they are given.
pub(in crate::client) fn refuse_unknown(
    dialect: Dialect,
    only_go: &[(&str, bool)],
) -> Result<(), String> {
    match only_go.iter().find(|(_, given)| *given && dialect == Dialect::Python) {
        Some((name, _)) => Err(format!(
            "unexpected keyword argument '{name}'; Go's client knows it, and so does the console"
        )),
        None => Ok(()),
    }
}

/// Returns the stream of a bucket, which may be given by either name.
fn stream(bucket: &str) -> String {
    let name = bucket.strip_prefix("KV_").unwrap_or(bucket);
    format!("KV_{name}")
}

/// A source of a bucket.
struct Source<'a> {
    source: &'a str,
    bucket: &'a str,
}

impl ToJson for Source<'_> {
    fn write(&self, to: &mut Writer) {
        let name = stream(self.source);
        let src = format!("$KV.{}.>", name.trim_start_matches("KV_"));
        let dest = format!("$KV.{}.>", self.bucket);
        to.open().field("name", &name);
        let transform = Fields(&|to| _ = to.field("src", &src).field("dest", &dest));
        to.field("subject_transforms", &vec![transform]);
        to.close();
    }
}

/// A JSON object whose fields a closure writes.
struct Fields<'a>(&'a dyn Fn(&mut Writer));

impl ToJson for Fields<'_> {
    fn write(&self, to: &mut Writer) {
        to.open();
        (self.0)(to);
        to.close();
    }
}
