//! The blocks in which the CLI shows a bucket and an object.

use windtunnel_engine::client::object::{Link, ObjectInfo, hex};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::api::{ServerTime, StreamInfo};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_text::comma;

use crate::columns::Columns;
use crate::format::ibytes;
use crate::handlers::show::{add_bucket_cluster, date, size_limit_text, storage, user_metadata};

/// Returns the block of a bucket.
pub(super) fn bucket(bucket: &str, info: &StreamInfo) -> Vec<String> {
    let config = &info.config;
    let mut block = Columns::new(format!(
        "Information for Object Store Bucket {bucket} created {}",
        date(info.created)
    ));
    block.title("Configuration");
    block.row("Bucket Name", bucket);
    block.row_if_any("Description", &config.description);
    block.row("Replicas", config.num_replicas);
    let ttl = u64::try_from(config.max_age).ok().filter(|ttl| *ttl > 0).map(Span);
    block.row("TTL", ttl.map_or_else(|| "unlimited".to_owned(), |ttl| go_duration(ttl.as_nanos())));
    block.row("Sealed", config.sealed);
    block.row("Size", ibytes(info.state.bytes));
    block.row("Maximum Bucket Size", size_limit_text(config.max_bytes));
    block.row("Storage", storage(config.storage));
    block.row("Backing Store Kind", "JetStream");
    block.row("JetStream Stream", &config.name);
    for (n, (name, value)) in user_metadata(&config.metadata).into_iter().enumerate() {
        block.row(if n == 0 { "Metadata" } else { "" }, format!("{name}: {value}"));
    }
    if let Some(group) = &info.cluster {
        add_bucket_cluster(&mut block, group);
    }
    block.lines()
}

/// Returns the block of an object, last changed at this time.
pub(super) fn object(info: &ObjectInfo, at: Time) -> Vec<String> {
    let mut block = Columns::new(format!("Object information for {} > {}", info.bucket, info.name));
    block.row_if_any("Description", info.description.as_deref().unwrap_or_default());
    block.row("Size", ibytes(info.size));
    block.row("Modification Time", date(ServerTime::from(at)));
    block.row("Chunks", comma(info.chunks.into()));
    if let Some(digest) = &info.digest {
        block.row("Digest", format!("SHA-256 {}", hex(digest).unwrap_or_default()));
    }
    block.switch_if_on("Deleted", info.deleted);
    for (n, (name, value)) in info.header_lines().into_iter().enumerate() {
        block.row(if n == 0 { "Headers" } else { "" }, format!("{name}: {value}"));
    }
    for (n, (name, value)) in info.metadata.iter().enumerate() {
        block.row(if n == 0 { "Metadata" } else { "" }, format!("{name}: {value}"));
    }
    block.lines()
}

/// Returns a sentence about the target of a link.
pub(super) fn describe_link(link: &Link) -> String {
    let to = if link.name.is_empty() { "bucket" } else { "object" };
    let what = [link.bucket.as_str(), link.name.as_str()].join(" ");
    format!("It is a link to {to} {}.", what.trim_end())
}
