//! Object stores, which client libraries build on a stream `OBJ_<bucket>` with messages alone.
//!
//! An object is split into chunks, published one after another on a subject of this upload. Its meta (size,
//! number of chunks, SHA-256 …) is published last, on the object's own subject, where it replaces the
//! previous meta. The servers know nothing of this.
//!
//! Everything follows nats-py 2.17 (one chunk at a time, each acknowledged before the next; metas read with
//! `STREAM.MSG.GET`), unless [`super::Dialect::Go`] is selected: nats.go, and with it the `nats` CLI, sends
//! all chunks and the meta without waiting, and reads metas with `DIRECT.GET`.

mod bucket;
mod content;
mod digest;
mod info;
pub mod name;
mod op;
mod outcome;

pub use bucket::BucketConfig;
pub use content::{Content, File, MAX_SIZE};
pub use digest::{Hasher, digest, hex};
pub(super) use info::written_time;
pub use info::{BadMeta, CHUNK_SIZE, Link, ObjectInfo, ObjectMeta, ObjectOptions};
pub use op::{Op, OpKind};
pub use outcome::{Download, ObjectError, ObjectResult};
