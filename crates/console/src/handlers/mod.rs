//! The commands' handlers, one per command.

pub(super) mod account;
mod advisory;
pub(super) mod answer;
mod circumstances;
pub(super) mod cluster;
mod config;
pub(super) mod consumer;
mod differences;
pub(super) mod events;
mod invocation;
pub(super) mod kv;
pub(super) mod mapping;
mod message;
pub(super) mod object;
pub(super) mod publish;
mod received;
mod replication;
pub(super) mod rtt;
mod run;
mod settings;
mod show;
mod stream;
pub(super) mod stream_backup;
pub(super) mod stream_change;
pub(super) mod stream_find;
pub(super) mod stream_list;
pub(super) mod stream_read;
pub(super) mod subscribe;
mod subscribe_stream;
pub(super) mod trace;
mod verb;

pub use invocation::Invocation;
pub use trace::TRACE_INBOX_PREFIX;
pub use verb::{ContextAction, Verb};

pub(crate) use circumstances::{ConnectedServer, MetaLeader};
pub(crate) use invocation::{Handler, patterns};
pub use run::describe_failed_call;
pub(crate) use run::{HandlerResult, HandlerRun, OpView, Stop};

#[cfg(test)]
mod tests;
