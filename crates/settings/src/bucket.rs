//! The settings of a key-value bucket. A client turns each into a setting of the bucket's stream.

use crate::DefaultValue::Number;
use crate::Library::{Go, JavaScript, Python, Rust};
use crate::Name::{Known, Missing, Unneeded, WithoutSample};
use crate::ValueType::{Bucket, Domain, Switch};
use crate::row::settings;
use crate::{CliEdit, Flag, Setting, parts, stream};

settings! {
    DESCRIPTION = Setting { is_optional_in_rust: false, ..stream::DESCRIPTION }.cli_edit(CliEdit::Any);

    /// The number of values that the bucket keeps for each key. A longer history needs more storage.
    HISTORY = Setting::stored_as(stream::MAX_MSGS_PER_SUBJECT, "History").default(Number(1))
        .range(1, MAX_HISTORY).flag("history", "How many values to keep per key, 1 to 64").flag_default("1")
        .called("history").go("History");

    /// A value is removed this long after it was written, even if it is its key's latest. So a lock is freed
    /// after its owner's crash, but can also expire while its owner still works.
    TTL = Setting::stored_as(stream::MAX_AGE, "TTL").flag("ttl", "How long values live").called("ttl")
        .go("TTL").rust("max_age").millis_in_javascript();

    /// When a key expires, the bucket keeps a marker for this long, so that watchers learn of it. This also
    /// allows a TTL for each key, which cannot be turned off again.
    MARKER_TTL = Setting::stored_as(stream::MARKER_TTL, "Marker TTL")
        .flag("marker-ttl", "How long markers of expired values are kept; enables a TTL per key")
        .called("limit_marker_ttl").go("LimitMarkerTTL").javascript("markerTTL").rust("limit_markers")
        .millis_in_javascript().optional_in_rust();

    /// The largest size of all values together, with their history. A full bucket evicts no other key: it
    /// rejects writes, and even deletes.
    MAX_BYTES = Setting::stored_as(stream::MAX_BYTES, "Max bucket size")
        .flag("max-bucket-size", "The maximum size of the bucket").go("MaxBytes");

    /// The bucket rejects any larger value. Headers count towards the size.
    MAX_VALUE_SIZE = Setting::stored_as(stream::MAX_MSG_SIZE, "Max value size")
        .flag("max-value-size", "The maximum size of a value").called("max_value_size").go("MaxValueSize")
        .javascript("maxValueSize");

    STORAGE = stream::STORAGE.flag_help("Where its values are kept");

    REPLICAS = stream::REPLICAS.flag_default("1").called("replicas").rust("num_replicas");

    DIRECT = Setting::stored_as(stream::ALLOW_DIRECT, "Direct")
        .default_note("Only nats-py asks the leader by default. The other clients turn it on.")
        .name(Python, Known("direct")).name(Go, Unneeded).name(JavaScript, Unneeded).name(Rust, Unneeded);

    COMPRESSION = Setting::stored_as(stream::COMPRESSION, "Compression")
        .flag_with_type("compress", Switch, "Compress it").go("Compression").name(Python, Missing);

    // nats-py accepts a placement, and does not send it.
    PLACEMENT = stream::PLACEMENT.other_flags(&[]).name(Python, Missing);

    REPUBLISH = stream::REPUBLISH
        .parts(&[REPUBLISH_SOURCE, parts::REPUBLISH_DESTINATION, parts::REPUBLISH_HEADERS]).other_flags(&[])
        .cli_edit(CliEdit::SetOnly);

    METADATA = stream::METADATA.name(Rust, Missing);

    /// The bucket is a copy of another, with the same revisions. Reading it can be faster, but it can lag
    /// behind its origin.
    MIRROR = origin(stream::MIRROR).flag_with_type("mirror", Bucket, "Mirror this bucket")
        .other_flags(&[MIRROR_DOMAIN, stream::NO_MIRROR]);

    /// The bucket copies the keys of other buckets, and gives them new revisions. If several have the same
    /// key, the value that arrives last wins.
    SOURCES = origin(stream::SOURCES).flag_with_type("source", Bucket, "Copy the values of this bucket");
}

/// The longest history that the clients accept. The server has no such limit.
pub const MAX_HISTORY: i64 = 64;

/// Sets the domain of the mirror's origin.
pub const MIRROR_DOMAIN: Flag =
    Flag::new("mirror-domain", Domain, "The JetStream domain of that bucket");

/// Returns the setting for a bucket's origins. nats-py has none, and the streams that nats.js and async-nats
/// make for them have other subjects or no duplicate window.
const fn origin(of_stream: Setting) -> Setting {
    let name = WithoutSample(of_stream.field);
    of_stream.name(Python, Missing).name(JavaScript, name).name(Rust, name)
}

/// The subjects that a bucket republishes.
pub const REPUBLISH_SOURCE: Setting =
    parts::REPUBLISH_SOURCE.flag_help("Republish stored values with matching subjects");
