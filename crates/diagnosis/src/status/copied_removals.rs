//! Describes what a removal in an origin does to the stream that copies it. Only messages are copied, but a
//! message can be a rollup.

use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::bucket::BucketKind;

/// Returns the sentences for a mirror or source. `allows_rollups` is the setting of the stream that gets the
/// copies.
pub fn describe_removals_at_origin(source: &StreamSource, allows_rollups: bool) -> String {
    let has_keys =
        matches!(BucketKind::from_stream_name(&source.name), Some(BucketKind::Bucket(_)));
    let details = match (has_keys, allows_rollups) {
        (true, true) => {
            "Markers are: the marker of a deleted key is copied like a value, and that of a purged key also \
             removes the key's earlier revisions here."
        }
        (true, false) => {
            "Markers are: the marker of a deleted or purged key is copied like a value."
        }
        (false, true) => "Rollups are: a copied rollup also replaces earlier messages here.",
        (false, false) => "Removing a message from the origin does not remove it from this stream.",
    };
    format!("Removals are not copied. {details}")
}

/// Returns the sentence for a copied message in a stream.
pub(super) const fn describe_copy(allows_rollups: bool) -> &'static str {
    if allows_rollups {
        "It is a copy. Removals in its origin are not copied, but a rollup is, and can replace it."
    } else {
        "It is a copy, so removing the original does not affect it."
    }
}
