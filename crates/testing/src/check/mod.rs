//! The properties that must hold of every world, one per file.
//!
//! | property | when | check |
//! | --- | --- | --- |
//! | at most one leader per term | always | [`Leaders`] |
//! | logs match | always | [`logs_match`] |
//! | replicas of a stream agree | always | [`replicas_agree`] |
//! | a message with a confirmed ack is not redelivered | always | [`ConfirmedAcks`] |
//! | a task is not lost before its ack, and done in the end | always; once all is at rest | [`Tasks`] |
//! | a mirror has its origin's messages | always | [`mirrors_agree`] |
//! | messages of a source come once, in order | always | [`sources_agree`] |
//! | no message of an origin is missing | once caught up | [`mirrors_are_complete`] |
//! | no message of a source is missing | once caught up | [`sources_are_complete`] |
//! | mirrors and sources catch up | some time after the last fault | [`sourcings_have_caught_up`] |
//! | an origin removes only what its mirror has | always | [`mirrored_before_removal`] |
//! | the mirror gets all of it | once caught up | [`all_is_mirrored`] |
//! | subjects that links deny stay in their cluster | always | [`DeniedSubjects`] |
//! | no schedule or expiry stays overdue | with a running leader and a quorum | [`nothing_is_overdue`] |
//! | time never passes the moment that was asked for | always | [`time_has_not_overshot`] |
//! | acknowledged messages are stored | once converged | [`nothing_is_lost`] |
//! | all servers run, everything has a leader | 90 s after the last fault | [`has_recovered`] |
//! | one leader, the same state everywhere | some time after the last fault | [`has_converged`] |
//!
//! All but the last hold as long as no majority of a group loses its disk. The checks only look at traces,
//! logs and stores, and know nothing of the protocol. They are themselves tested with plain data, or with
//! a spoiled world in `tests/swarm/main.rs`.

mod acknowledged;
mod caught_up;
mod confirmed_acks;
mod converged;
mod denied_subjects;
mod leaders;
mod logs;
mod mirrored;
mod mirrored_queues;
mod overdue;
mod overshoot;
mod recovered;
mod replicas;
mod sourced;
mod tasks;

use std::sync::Arc;

use windtunnel_engine::kernel::{ProcId, Span, Time};

pub use acknowledged::nothing_is_lost;
pub use caught_up::sourcings_have_caught_up;
pub use confirmed_acks::ConfirmedAcks;
pub use converged::has_converged;
pub use denied_subjects::DeniedSubjects;
pub use leaders::Leaders;
pub use logs::logs_match;
pub use mirrored::{mirrors_agree, mirrors_are_complete};
pub use mirrored_queues::{all_is_mirrored, mirrored_before_removal};
pub use overdue::nothing_is_overdue;
pub use overshoot::time_has_not_overshot;
pub use recovered::has_recovered;
pub use replicas::replicas_agree;
pub use sourced::{sources_agree, sources_are_complete};
pub use tasks::Tasks;

/// A violated property.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "the messages explain the fields")]
pub enum Violation {
    /// Two members of a group led it in the same term.
    #[error("group {group}: processes {first:?} and {second:?} both led term {term}")]
    TwoLeaders { group: Arc<str>, term: u64, first: ProcId, second: ProcId },
    /// Two logs agree on the term of an index, but differ before it.
    #[error(
        "group {group}: the logs of {first:?} and {second:?} differ at {index}, before they agree"
    )]
    LogsDiffer { group: Arc<str>, first: ProcId, second: ProcId, index: u64 },
    /// Two replicas of a stream have different messages at the same sequence.
    #[error("stream {stream}: the copies on {first:?} and {second:?} differ at sequence {seq}")]
    CopiesDiffer { stream: Arc<str>, first: ProcId, second: ProcId, seq: u64 },
    /// A message was acknowledged, but a replica of the stream does not have it.
    #[error("stream {stream}: {text:?} was acknowledged as {seq}, but is not there on {server:?}")]
    Lost { stream: Arc<str>, seq: u64, text: String, server: ProcId },
    /// A message was redelivered after its acknowledgement had been confirmed.
    #[error(
        "stream {stream}: {consumer} delivers sequence {seq}, whose acknowledgement it has confirmed"
    )]
    RedeliveredAfterAck { stream: Arc<str>, consumer: Arc<str>, seq: u64 },
    /// A work queue lost a message before a client acknowledged it.
    #[error("work queue {stream}: {server:?} has lost sequence {seq} before its acknowledgement")]
    TaskLost { stream: Arc<str>, seq: u64, server: ProcId },
    /// A work queue still has a message, or nobody acknowledged it.
    #[error("work queue {stream}: sequence {seq} is still on {server:?}, or was never done")]
    TaskLeft { stream: Arc<str>, seq: u64, server: ProcId },
    /// A mirror has a different message than its origin, or lacks one.
    #[error("mirror {stream} on {server:?} does not have its origin's sequence {seq}")]
    MirrorDiffers { stream: Arc<str>, server: ProcId, seq: u64 },
    /// A message of a source came twice, out of order, changed or not at all.
    #[error(
        "stream {stream} on {server:?}: sequence {seq} of {origin} is not there once, in order"
    )]
    SourceDiffers { stream: Arc<str>, origin: Arc<str>, server: ProcId, seq: u64 },
    /// A stream has a message from another cluster, on a subject that all links deny.
    #[error(
        "stream {stream} on {server:?}: sequence {seq} comes from afar, where the links deny it"
    )]
    DeniedSubjectCrossed { stream: Arc<str>, server: ProcId, seq: u64 },
    /// A scheduled message was not published, or an expired one not removed.
    #[error("stream {stream} on {server:?}: {what} is overdue by {by}")]
    Overdue { stream: Arc<str>, server: ProcId, what: &'static str, by: Span },
    /// A world ran further than it was asked to.
    #[error("the world was to run until {asked:?}, and ran until {reached:?}")]
    Overshot { asked: Time, reached: Time },
    /// A group has not converged.
    #[error("{group} has not converged: {what}")]
    NotConverged { group: Arc<str>, what: String },
}
