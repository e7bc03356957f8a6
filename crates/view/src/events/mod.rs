//! The events of the trace as the page sees them: their kinds, their filters, and those that count as steps.

pub(crate) mod filter;
mod gateway_reply;
pub(crate) mod kinds;
pub(crate) mod message_trace;
pub(crate) mod related;
pub(crate) mod routine;
pub(crate) mod step_index;
pub mod wire;
