//! The configuration of a bucket, and the stream configuration that each client makes of it.

use std::collections::BTreeMap;

use serde::ser::SerializeMap;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::json;

use crate::client::Dialect;
use crate::kernel::Span;
use crate::nats::api::{
    Compression, Discard, Placement, Republish, Retention, Storage, StreamConfig, StreamSource,
    SubjectTransform,
};
use crate::nats::go_json::{is_default, serialize_unless_default};

use super::OpKind;

/// The most values that a bucket can keep for each key.
const MAX_HISTORY: u32 = 64;
/// The default duplicate window of a stream (nats-server: 2 min).
const DEFAULT_DUPLICATE_WINDOW: Span = Span::secs(120);

/// The configuration of a bucket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Bucket {
    /// The number of values kept for each key, 1 to 64.
    pub history: u32,
    /// The time after which a value expires; zero for never.
    #[serde(skip_serializing_if = "is_default")]
    pub ttl: Span,
    /// The time after which the markers of expired values are removed; `None`: no such markers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marker_ttl: Option<Span>,
    /// The largest size of a value in bytes, including its headers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_value_size: Option<u64>,
    /// The largest size of the bucket in bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_bytes: Option<u64>,
    /// Free text for people.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The storage type; `None`: the server's default, files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage: Option<Storage>,
    /// The number of replicas.
    pub replicas: u32,
    /// True if it is compressed (Go's client only).
    #[serde(skip_serializing_if = "is_default")]
    pub compression: bool,
    /// The cluster to place it in (Go's client only: nats-py accepts it but does not send it).
    #[serde(skip_serializing_if = "String::is_empty")]
    pub cluster: String,
    /// The tags of the servers to place it on (Go's client only, too).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// The subjects whose messages are republished when they are stored.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub republish_source: String,
    /// The subject to which stored messages are republished; empty: no republishing.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub republish_destination: String,
    /// True to republish the headers only.
    #[serde(skip_serializing_if = "is_default")]
    pub republish_headers: bool,
    /// The metadata.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub metadata: BTreeMap<String, String>,
    /// True if any replica may answer a get (nats-py's `direct`; Go's client always enables it).
    #[serde(skip_serializing_if = "is_default")]
    pub direct: bool,
    /// The bucket that it mirrors (Go's client only).
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mirror: String,
    /// The JetStream domain of the mirrored bucket.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mirror_domain: String,
    /// The buckets that it has as sources (Go's client only).
    #[serde(skip_serializing_if = "Vec::is_empty")]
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

impl Bucket {
    /// Checks whether the configuration is valid, and possible with the client that creates the bucket.
    ///
    /// # Errors
    /// The text says what is wrong.
    pub(super) fn check(&self, act: OpKind, dialect: Dialect) -> Result<(), String> {
        if self.history > MAX_HISTORY {
            return Err(format!("history limited to a max of {MAX_HISTORY}"));
        }
        if !self.mirror.is_empty() && !self.sources.is_empty() {
            return Err("a bucket can be a mirror or have sources, but not both".to_owned());
        }
        // nats-py has no call to change a bucket, only the one for streams, which knows all options.
        if act != OpKind::Add {
            return Ok(());
        }
        check_go_only_options(
            dialect,
            &[
                ("mirror", !self.mirror.is_empty()),
                ("mirror_domain", !self.mirror_domain.is_empty()),
                ("sources", !self.sources.is_empty()),
                ("compression", self.compression),
            ],
        )
    }

    /// Returns the configuration of an existing bucket.
    pub fn from_stream_config(config: &StreamConfig) -> Self {
        let positive = |limit: i64| u64::try_from(limit).ok().filter(|limit| *limit > 0);
        let placement = config.placement.clone().unwrap_or_default();
        let republish = config.republish.clone().unwrap_or_default();
        let bucket = |stream: &str| stream.strip_prefix("KV_").unwrap_or(stream).to_owned();
        let mirror = config.mirror.as_ref();
        let domain = mirror.and_then(|mirror| mirror.external.as_ref()?.domain());
        let is_user_key = |name: &&String| !name.starts_with("_nats.");
        Self {
            history: u32::try_from(config.max_msgs_per_subject).unwrap_or(0),
            ttl: config.max_age().unwrap_or(Span::ZERO),
            marker_ttl: config.delete_marker_ttl(),
            max_value_size: positive(config.max_msg_size.into()),
            max_bytes: positive(config.max_bytes),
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
                .filter(|(name, _)| is_user_key(name))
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
        serde_json::to_string(&Stream { config: self, bucket, act, dialect }).unwrap_or_default()
    }
}

/// The stream of a bucket. Each library writes different fields, in its own order.
struct Stream<'a> {
    config: &'a Bucket,
    bucket: &'a str,
    act: OpKind,
    dialect: Dialect,
}

impl Serialize for Stream<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { config, bucket, act, dialect } = *self;
        let limit = |limit: Option<u64>| limit.map(|limit| i64::try_from(limit).unwrap_or(-1));
        let window = match config.ttl {
            Span::ZERO => DEFAULT_DUPLICATE_WINDOW,
            ttl => ttl.min(DEFAULT_DUPLICATE_WINDOW),
        };
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("name", &format!("KV_{bucket}"))?;
        serialize_unless_default(&mut map, "description", &config.description)?;
        if config.mirror.is_empty() {
            map.serialize_entry("subjects", &[format!("$KV.{bucket}.>")])?;
        }
        match dialect {
            Dialect::Python => {
                map.serialize_entry("max_consumers", &-1)?;
                map.serialize_entry("max_msgs", &-1)?;
                serialize_unless_default(&mut map, "max_bytes", &limit(config.max_bytes))?;
                map.serialize_entry("discard", &Discard::New)?;
                map.serialize_entry("discard_new_per_subject", &false)?;
                map.serialize_entry("max_age", &config.ttl)?;
                map.serialize_entry("max_msgs_per_subject", &config.history)?;
                serialize_unless_default(&mut map, "max_msg_size", &limit(config.max_value_size))?;
                serialize_unless_default(&mut map, "storage", &config.storage)?;
                map.serialize_entry("num_replicas", &config.replicas)?;
                map.serialize_entry("no_ack", &false)?;
                map.serialize_entry("duplicate_window", &window)?;
                map.serialize_entry("sealed", &false)?;
                map.serialize_entry("deny_delete", &true)?;
                map.serialize_entry("deny_purge", &false)?;
                map.serialize_entry("allow_rollup_hdrs", &true)?;
                serialize_unless_default(&mut map, "allow_direct", &config.direct)?;
                map.serialize_entry("allow_msg_ttl", &true)?;
                if act == OpKind::Edit {
                    self.serialize_placement_and_origins(&mut map)?;
                    serialize_unless_default(
                        &mut map,
                        "compression",
                        &config.compression.then_some("s2"),
                    )?;
                }
                serialize_unless_default(&mut map, "metadata", &config.metadata)?;
            }
            Dialect::Go => {
                map.serialize_entry("retention", &Retention::Limits)?;
                map.serialize_entry("max_consumers", &-1)?;
                map.serialize_entry("max_msgs", &-1)?;
                map.serialize_entry("max_bytes", &limit(config.max_bytes).unwrap_or(-1))?;
                map.serialize_entry("discard", &Discard::New)?;
                map.serialize_entry("max_age", &config.ttl)?;
                map.serialize_entry("max_msgs_per_subject", &config.history)?;
                map.serialize_entry("max_msg_size", &limit(config.max_value_size).unwrap_or(-1))?;
                map.serialize_entry("storage", &config.storage.unwrap_or_default())?;
                map.serialize_entry("num_replicas", &config.replicas)?;
                map.serialize_entry("duplicate_window", &window)?;
                self.serialize_placement_and_origins(&mut map)?;
                map.serialize_entry("deny_delete", &true)?;
                map.serialize_entry("allow_rollup_hdrs", &true)?;
                map.serialize_entry(
                    "compression",
                    &if config.compression { "s2" } else { "none" },
                )?;
                map.serialize_entry("allow_direct", &true)?;
                serialize_unless_default(&mut map, "allow_msg_ttl", &config.marker_ttl.is_some())?;
                serialize_unless_default(&mut map, "metadata", &config.metadata)?;
            }
        }
        serialize_unless_default(&mut map, "subject_delete_marker_ttl", &config.marker_ttl)?;
        if !config.republish_destination.is_empty() {
            let republish = Republish {
                src: config.republish_source.clone(),
                dest: config.republish_destination.clone(),
                headers_only: config.republish_headers,
            };
            map.serialize_entry("republish", &republish)?;
        }
        map.end()
    }
}

impl Stream<'_> {
    /// Serializes the placement, the mirror and the sources (ADR-57): the names of their streams, and for
    /// each source a transform to the bucket's own subjects.
    fn serialize_placement_and_origins<M: SerializeMap>(
        &self,
        map: &mut M,
    ) -> Result<(), M::Error> {
        #[derive(Serialize)]
        struct Mirror {
            name: String,
            #[serde(skip_serializing_if = "Option::is_none")]
            external: Option<serde_json::Value>,
        }

        let Bucket { cluster, tags, mirror, mirror_domain, sources, .. } = self.config.clone();
        serialize_unless_default(
            map,
            "placement",
            &Placement { cluster, tags, ..Placement::default() },
        )?;
        if !mirror.is_empty() {
            let external = (!mirror_domain.is_empty())
                .then(|| json!({ "api": format!("$JS.{mirror_domain}.API") }));
            map.serialize_entry("mirror", &Mirror { name: stream(&mirror), external })?;
            map.serialize_entry("mirror_direct", &true)?;
        }
        let source = |source: &String| {
            let name = stream(source);
            let src = format!("$KV.{}.>", name.trim_start_matches("KV_"));
            let subject_transforms =
                vec![SubjectTransform { src, dest: format!("$KV.{}.>", self.bucket) }];
            StreamSource { name, subject_transforms, ..StreamSource::default() }
        };
        serialize_unless_default(map, "sources", &sources.iter().map(source).collect::<Vec<_>>())
    }
}

/// Returns an error in Python's words if nats-py is given an option that only Go's client has. `only_go`: the
/// names of such options, and whether they are given.
pub(in crate::client) fn check_go_only_options(
    dialect: Dialect,
    only_go: &[(&str, bool)],
) -> Result<(), String> {
    match only_go.iter().find(|(_, given)| *given && dialect == Dialect::Python) {
        Some((name, _)) => Err(format!(
            "unexpected keyword argument '{name}'; the Go client and the console support it"
        )),
        None => Ok(()),
    }
}

/// Returns the stream of a bucket, which may be given by either name.
fn stream(bucket: &str) -> String {
    let name = bucket.strip_prefix("KV_").unwrap_or(bucket);
    format!("KV_{name}")
}
