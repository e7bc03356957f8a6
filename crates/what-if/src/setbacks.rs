//! The majorities and replicas that the streams of a run have lost. They may have recovered by its end.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::{Machine, ProcId, ProcState, Time};
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_engine::world::{Input, StreamView, World};

/// The setbacks of a run so far.
#[derive(Debug, Clone, Default)]
pub struct Setbacks {
    /// The streams that a fault has left with at most half of their replicas running.
    pub lost_majorities: BTreeSet<StreamAddress>,
    /// The replicas that have lost their messages with their server's memory or disk, oldest first.
    pub erasures: Arc<Vec<Erasure>>,
    /// The replicas of all streams when the world was last read.
    sets: Arc<[ReplicaSet]>,
}

/// The loss of a replica that had messages.
#[derive(Debug, Clone)]
pub struct Erasure {
    /// The replica's stream.
    pub stream: StreamAddress,
    /// The server that had it.
    pub server: ProcId,
    /// The time of the input that has erased it, or that has begun its server's shutdown.
    pub at: Time,
    /// True if no other replica of the stream had a message left.
    pub was_last: bool,
}

/// The servers that have a stream at one time. A server without its disk is no longer listed.
#[derive(Debug)]
struct ReplicaSet {
    stream: StreamAddress,
    at: Time,
    servers: Vec<ProcId>,
    /// Those of `servers` that have messages.
    holders: Vec<ProcId>,
    /// The number of replicas, including those that were lost earlier.
    size: usize,
}

impl ReplicaSet {
    fn new(stream: &StreamView<'_>, at: Time) -> Self {
        let servers: Vec<ProcId> = stream.replicas.iter().map(|replica| replica.server).collect();
        let configured = stream.config().and_then(|it| usize::try_from(it.num_replicas).ok());
        let size = servers.len().max(configured.unwrap_or(0));
        Self { stream: stream.address(), at, servers, holders: holders(stream), size }
    }
}

fn holders(stream: &StreamView<'_>) -> Vec<ProcId> {
    let filled = stream.replicas.iter().filter(|replica| !replica.stream.store().is_empty());
    filled.map(|replica| replica.server).collect()
}

impl Setbacks {
    /// Applies an input to a world, and notes what it does to the streams.
    pub(crate) fn apply(&mut self, world: &mut World, input: &Input) {
        // A server that is shut down goes on for a moment, so the state before the next input counts too.
        self.note_erasures(world);
        self.sets = world.streams().iter().map(|it| ReplicaSet::new(it, world.now())).collect();
        self.note_lost_majorities(world);
        world.apply_input(input);
        self.note_lost_majorities(world);
        self.note_erasures(world);
    }

    /// Returns the setbacks up to a later world, which has had no further fault.
    #[must_use]
    pub fn until(mut self, world: &World) -> Self {
        self.note_erasures(world);
        self
    }

    fn note_lost_majorities(&mut self, world: &World) {
        let is_up = |server: &&ProcId| world.sim().state(**server) == Some(ProcState::Up);
        for set in &*self.sets {
            let running = set.servers.iter().filter(is_up).count();
            if running < set.servers.len() && running * 2 <= set.size {
                self.lost_majorities.insert(set.stream.clone());
            }
        }
    }

    fn note_erasures(&mut self, world: &World) {
        for set in &*self.sets {
            for &server in set.holders.iter().filter(|it| !world.is_up(**it)) {
                let left = world.stream_at(&set.stream).map_or_default(|it| holders(&it));
                let mut known = self.erasures.iter().rev().take_while(|it| it.at == set.at);
                if !left.contains(&server)
                    && !known.any(|it| it.server == server && it.stream == set.stream)
                {
                    Arc::make_mut(&mut self.erasures).push(Erasure {
                        stream: set.stream.clone(),
                        server,
                        at: set.at,
                        was_last: left.is_empty(),
                    });
                }
            }
        }
    }
}
