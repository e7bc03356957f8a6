//! The events of the trace as the page sees them: their kinds, their filters, and those that count as steps.

pub mod filter;
mod gateway_reply;
pub(crate) mod kinds;
pub(crate) mod message_trace;
pub mod related;
pub mod routine;
pub mod step_index;
pub mod wire;
