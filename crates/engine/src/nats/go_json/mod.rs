//! JSON as Go's `encoding/json` reads and writes it, for types with ordinary serde derives.
//!
//! What nats-server accepts, the words in which it refuses the rest, and the bytes it sends are those of that
//! library, in the version that nats-server 2.15.1 is built with. Everything that is not exchanged with a Go
//! program uses plain `serde_json`.
//!
//! Error texts name Go's types, so a request declares them:
//!
//! ```
//! use windtunnel_engine::nats::go_json;
//!
//! #[derive(Debug, Default, serde::Deserialize)]
//! #[serde(default, rename = "server.Lease")]
//! struct Lease {
//!     #[serde(deserialize_with = "go_json::duration")]
//!     ttl: i64,
//! }
//!
//! assert_eq!(go_json::from_slice::<Lease>(br#"{"TTL":5,"ttl":null}"#).unwrap().ttl, 5);
//! assert_eq!(
//!     go_json::from_slice::<Lease>(br#"{"ttl":"5s"}"#).unwrap_err().to_string(),
//!     "json: cannot unmarshal string into Go struct field Lease.ttl of type time.Duration",
//! );
//! ```

mod de;
mod ser;
mod strings;
mod syntax;

use serde::{Deserialize, Deserializer};

pub(crate) use de::from_slice_strict;
pub use de::{Error, from_slice};
pub(crate) use ser::serialize_unless_default;
pub(crate) use ser::to_json;
pub use ser::{is_default, to_json_pretty, to_json_text};

#[derive(Deserialize)]
#[serde(rename = "int")]
struct Int(i64);

#[derive(Deserialize)]
#[serde(rename = "time.Duration")]
struct Duration(i64);

#[derive(Deserialize)]
#[serde(rename = "time.Time")]
pub(super) struct TimeText(pub(super) String);

/// Deserializes a field that is an `int` in Go.
pub fn int<'de, D: Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
    Ok(Int::deserialize(deserializer)?.0)
}

/// Deserializes a field that is a `time.Duration` in Go, as nanoseconds.
pub fn duration<'de, D: Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
    Ok(Duration::deserialize(deserializer)?.0)
}

/// Deserializes a field that is a `[]time.Duration` in Go, as nanoseconds.
pub(crate) fn durations<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<i64>, D::Error> {
    Ok(Vec::deserialize(deserializer)?.into_iter().map(|Duration(nanos)| nanos).collect())
}
