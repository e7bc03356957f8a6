//! Effects: the actions that streams and consumers ask the server to execute, in order.
//!
//! A stream or consumer changes only its own state. It publishes, subscribes and proposes by adding effects
//! to a list. The server executes them one after the other; each may have effects of its own, which come
//! before the next one. Code that has the `Server` at hand calls its methods directly instead.

use std::sync::Arc;

use crate::jetstream::consumer::{Output, StoreEvent};
use crate::jetstream::stream::StreamCommand;
use crate::kernel::{ConnId, EventId};
use crate::nats::api::{ConsumerAdvisory, StreamAdvisory, TransferAdvisory};
use crate::nats::{Message, Subject};
use crate::server::answer::{ApiAnswer, AuditEntry};
use crate::server::cluster::Cluster;
use crate::server::meta::{MetaCommand, Requester};
use crate::server::raft_member::GroupCall;
use crate::server::router::InterestChange;
use crate::server::{Context, Note};

use super::{HostedConsumer, Streams};

/// A consumer: its stream and its name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ConsumerId {
    pub(crate) stream: Arc<str>,
    pub(crate) name: Arc<str>,
}

impl ConsumerId {
    pub(crate) fn new(stream: &Arc<str>, name: &Arc<str>) -> Self {
        Self { stream: Arc::clone(stream), name: Arc::clone(name) }
    }
}

pub(crate) type Effects = Vec<Effect>;

/// The parts of a server that its API front end uses: the cluster and the streams, which requests only read,
/// and the effects so far.
pub(crate) struct ServerParts<'a> {
    pub cx: &'a mut Context<'a>,
    pub cluster: &'a Cluster,
    pub streams: &'a Streams,
    pub effects: &'a mut Effects,
}

/// The reason why a replica is removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReplicaRemoval {
    /// The stream or consumer is deleted.
    Deleted,
    /// The stream or consumer lives on other servers now.
    Moved,
}

/// An action that a stream or consumer asks the server to execute.
#[derive(Debug)]
pub(crate) enum Effect {
    /// Records an event in the trace. The following effects are caused by it.
    Note(Note),
    /// Records an event in the trace. Only these effects are caused by it.
    Within(Note, Effects),
    /// Records an event in the trace, which causes nothing.
    Record(Note),
    /// Executes effects with an earlier event of the trace as their cause.
    Under(EventId, Effects),
    /// Publishes a message.
    Publish(Message),
    /// Publishes an advisory about a stream, if anybody subscribes.
    AdviseStream(Arc<str>, StreamAdvisory),
    /// Publishes an advisory about a consumer, if anybody subscribes.
    AdviseConsumer(ConsumerId, ConsumerAdvisory),
    /// Publishes an advisory about the backup or restore of a stream, which this client has requested.
    AdviseTransfer(Arc<str>, Option<ConnId>, TransferAdvisory),
    /// Publishes an audit advisory for an API request.
    Audit(Box<AuditEntry>),
    /// Continues with a transfer.
    ResumeTransfer(Subject),
    /// Changes the subjects that the server subscribes to.
    Interest(Vec<InterestChange>),
    /// Answers an API request.
    Respond(Requester, ApiAnswer),
    /// Changes the list of streams and consumers, as the meta leader.
    ProposeMeta(MetaCommand),
    /// Asks the meta leader to change the list of streams and consumers.
    ForwardMeta(MetaCommand),
    /// Calls the Raft of a group.
    Group(Arc<str>, GroupCall),
    /// Applies a command to a stream led here, or proposes it if there are other replicas.
    ProposeStream(Arc<str>, StreamCommand),
    /// Tells the consumers led here that their stream has changed.
    NotifyConsumers(Arc<str>, StoreEvent),
    /// Executes a consumer's outputs.
    Outputs(ConsumerId, Vec<Output>),

    // The API only reads streams and consumers, and leaves these changes to the server.
    /// Adds a consumer that lives in this server's memory only.
    HostConsumer(Box<HostedConsumer>),
    /// Removes a consumer that lives in this server's memory only.
    RemoveConsumer(ConsumerId),
    /// Changes a stream led here, for a request that waits for the result.
    ChangeStream(Arc<str>, StreamCommand, Requester),
    /// Answers a request with the info of a consumer.
    ConsumerInfo(ConsumerId, Requester),
    /// Unpins the client of a priority group, and answers the request for that.
    Unpin(ConsumerId, String, Requester),

    // These depend on the state that the effects before them leave behind.
    /// Sets the timer for the next message of a stream that expires or is due by a schedule.
    ArmExpiry(Arc<str>),
    /// Subscribes to the direct gets that the replica of a stream may answer.
    OfferDirect(Arc<str>),
    /// Handles the deadline of a stream's mirror or source, if it has come.
    TickSourcing(Arc<str>, Arc<str>),
    /// Sets the timer for the next deadline of a stream's mirror or sources.
    ArmSourcings(Arc<str>),
}
