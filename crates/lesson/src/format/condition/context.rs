//! What a condition needs besides the current world: the moment from which it counts, the world at that
//! moment, and what the learner has looked at since.

use std::sync::Arc;

use windtunnel_engine::kernel::{EventId, ProcId, Time};
use windtunnel_engine::world::{ClusterId, World};

/// Something a learner can look at: in the picture, in the inspector, at a console.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ViewedItem {
    /// A server.
    Server(ProcId),
    /// An app.
    App(ProcId),
    /// A stream.
    Stream {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        name: Arc<str>,
    },
    /// A message in a stream.
    Message {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        stream: Arc<str>,
        /// The message's sequence.
        seq: u64,
    },
    /// A consumer of a stream.
    Consumer {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        stream: Arc<str>,
        /// The consumer's name.
        name: Arc<str>,
    },
    /// A key of a bucket.
    Key {
        /// The cluster.
        cluster: ClusterId,
        /// The bucket's name.
        bucket: Arc<str>,
        /// The key without the `$KV.BUCKET.` of its subject.
        key: Arc<str>,
    },
    /// An object of a store.
    Object {
        /// The cluster.
        cluster: ClusterId,
        /// The store's name.
        store: Arc<str>,
        /// The object's name.
        name: Arc<str>,
    },
}

/// The number of events that a query has matched so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountedEvents {
    /// The event's name.
    pub kind: &'static str,
    /// The words that must all match the event.
    pub words: Vec<String>,
    /// The number of matches.
    pub count: u64,
}

/// The moment from which a condition counts: when its step began, for a goal when its task appeared, or for a
/// caption when the user last acted.
#[derive(Debug, Clone)]
pub struct Context {
    /// The first event that counts, apart from those in `counted`.
    pub event: EventId,
    /// The events before that one that count.
    pub counted: Vec<CountedEvents>,
    /// The virtual time at that moment.
    pub at: Time,
    /// The world at that moment.
    pub before: World,
    /// For a caption, the label that stood on the control that was used then; none for any other action.
    pub control: Option<String>,
    /// The things the learner has looked at since.
    pub looked: Vec<ViewedItem>,
    /// True if the counts of *Results* begin at that moment too, and not with the run.
    pub restarts_results: bool,
}

impl Context {
    /// Creates a context that counts from this moment of a world.
    pub fn now(world: &World) -> Self {
        Self {
            event: EventId(world.sim().trace().len()),
            counted: Vec::new(),
            at: world.now(),
            before: world.clone(),
            control: None,
            looked: Vec::new(),
            restarts_results: false,
        }
    }
}
