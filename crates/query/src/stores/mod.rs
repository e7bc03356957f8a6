//! Key-value buckets and object stores, and the files that are put into an object store.

pub mod bucket;
pub mod files;
