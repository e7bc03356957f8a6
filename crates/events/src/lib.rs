//! The events of the trace as the page sees them: their kinds, their filters, and those that count as steps.
//!
//! This crate must never know where an event is drawn, which sentence describes it, or which moment the
//! player shows.

pub mod api_name;
pub mod filter;
mod gateway_reply;
pub mod kinds;
pub mod message_trace;
pub mod pulls_and_acks;
pub mod related;
pub mod routine;
pub mod step_index;
pub mod wire;
