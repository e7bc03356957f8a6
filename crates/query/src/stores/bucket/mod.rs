//! Descriptions of buckets and object stores beyond their contents ([`windtunnel_engine::world::bucket`]):
//! the words for revisions, the refused updates, and the watchers.

mod chunks;
pub mod losses;
mod watchers;

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::{Link, ObjectInfo};
use windtunnel_engine::world::bucket::Revision;

pub use chunks::chunk_sequences;
pub use losses::RefusedUpdate;
pub use watchers::Watcher;

/// Returns the word on the cell of a revision; none for a value.
pub fn word(revision: &Revision) -> Option<&'static str> {
    match (revision.operation, revision.reason().is_some()) {
        (Operation::Put, _) => None,
        (Operation::Delete, false) => Some("DEL"),
        (Operation::Purge, false) => Some("PURGE"),
        (Operation::Purge, true) => Some("TTL"),
        (Operation::Delete, true) => Some("GONE"),
    }
}

/// Returns what a revision did to its key, in a word.
pub fn state(revision: &Revision) -> &'static str {
    match (revision.operation, revision.reason().is_some()) {
        (Operation::Put, _) => "put",
        (Operation::Delete, false) => "deleted",
        (Operation::Purge, false) => "purged",
        (Operation::Purge, true) => "expired",
        (Operation::Delete, true) => "removed",
    }
}

/// Returns an object's user-supplied data as names and values: its metadata, its headers, and its description
/// unless that is empty.
pub fn metadata(info: &ObjectInfo) -> Vec<(String, String)> {
    let description = info.description.clone().filter(|text| !text.is_empty());
    let pairs = info.metadata.clone().into_iter().chain(info.header_lines());
    pairs.chain(description.map(|text| ("description".to_owned(), text))).collect()
}

/// Returns the target of a link: `store/object`, or a whole store.
pub fn link(link: &Link) -> String {
    match link.name.as_str() {
        "" => link.bucket.clone(),
        name => format!("{}/{name}", link.bucket),
    }
}
