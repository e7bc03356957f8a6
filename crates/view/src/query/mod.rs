//! Read-only questions about a world, whose answers several parts of the picture need.

pub(crate) mod activity;
pub(crate) mod app_streams;
pub mod availability;
pub mod bucket;
pub mod busy;
pub mod calls;
pub mod causes;
pub mod diagnosis;
pub(crate) mod fence;
pub mod files;
pub mod flow;
pub(crate) mod holding;
pub mod in_use;
pub mod last_call;
pub(crate) mod overlap;
pub(crate) mod partition;
pub mod pending;
pub mod promotion;
pub mod retry;
pub mod shown;
pub mod stream_content;
pub(crate) mod stream_move;
pub mod told_message;
