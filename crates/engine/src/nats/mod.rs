//! Plain values of NATS: subjects, headers, messages, the client protocol and its wire codec.
//!
//! Nothing here has a connection or a clock, or does anything by itself. Facts follow nats-server
//! 2.15.1.

pub mod api;
pub mod codec;
mod delivery;
pub mod go_json;
mod headers;
mod id;
pub(crate) mod interest;
pub mod limits;
mod message;
pub mod protocol;
pub mod subject;
pub mod time;
pub mod transform;

pub use delivery::Delivery;
pub use headers::{
    Headers, LAST_SUBJECT_SEQUENCE, NO_RESPONDERS, TRACE_DEST, TRACE_DISABLED, TRACE_HOP,
    TRACE_ONLY,
};
pub(crate) use id::nuid;
pub use id::{hash_base62, hash8};
pub use message::{Answerer, Message, ProgramGet};
pub use subject::Subject;
