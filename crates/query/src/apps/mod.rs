//! The applications of a world: their activity, their streams, their data and their calls.

pub mod activity;
pub mod app_streams;
pub mod awaited_ack;
pub mod busy;
pub mod calls;
pub mod holding;
pub mod last_call;
