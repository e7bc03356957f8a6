//! The settings of an object store. A client turns each into a setting of the store's stream.

use crate::Library::Python;
use crate::Name::Missing;
use crate::row::settings;
use crate::{Setting, bucket, stream};

settings! {
    DESCRIPTION = stream::DESCRIPTION;

    /// An object is removed this long after it was put. Each chunk expires by its own age, so an object is
    /// unreadable a little before it is gone.
    TTL = Setting::stored_as(stream::MAX_AGE, "TTL").flag("ttl", "How long objects are kept").called("ttl")
        .go("TTL").rust("max_age");

    /// The largest size of all objects together. A full store rejects a put, and replacing an object needs
    /// room for both versions.
    MAX_BYTES = bucket::MAX_BYTES.flag_help("The maximum size; -1: no limit");

    STORAGE = stream::STORAGE.flag_help("Where it is kept");

    REPLICAS = bucket::REPLICAS;

    COMPRESSION = bucket::COMPRESSION.flag_help("Compress its file");

    PLACEMENT = stream::PLACEMENT.other_flags(&[]);

    METADATA = bucket::METADATA.name(Python, Missing);
}
