//! The stream or consumer that would answer a request, and the state of its leadership.

use windtunnel_engine::jetstream::raft::quorum;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::server::GroupRaft;
use windtunnel_engine::world::{Addressee, StreamView, World};
use windtunnel_lesson::status_table::{RequestKind, StatusCell};

use super::network::{can_talk, connection, interested_servers};
use super::table::Availability;

/// The stream or consumer that a request is for.
pub(super) struct Receiver<'a> {
    /// The stream; for a consumer, the one that it reads.
    pub(super) stream: StreamView<'a>,
    /// The server that considers itself its leader.
    pub(super) leader: Option<ProcId>,
    /// True if it has no leader with a quorum, but can elect one.
    pub(super) is_electing: bool,
    members: Vec<Member<'a>>,
}

/// A server with a replica of the receiver.
struct Member<'a> {
    server: ProcId,
    raft: Option<&'a GroupRaft>,
    /// True if it leads, as far as it knows.
    is_leader: bool,
}

impl Member<'_> {
    /// Returns whether it refuses a get, because it knows no leader of the stream or of the meta group.
    fn is_leaderless(&self, world: &World) -> bool {
        let Some(server) = world.server(self.server) else { return false };
        self.raft
            .into_iter()
            .chain(server.meta())
            .any(|raft| server.is_leaderless(raft, world.now()))
    }
}

/// Returns whether a server reaches a quorum of the members.
fn has_quorum(world: &World, members: &[Member<'_>], server: ProcId) -> bool {
    let reached = members.iter().filter(|it| can_talk(world, server, it.server));
    reached.count() >= quorum(members.len())
}

impl<'a> Receiver<'a> {
    /// Returns the receiver of a cell's request, if it exists.
    pub(super) fn find(world: &'a World, app: ProcId, cell: &StatusCell) -> Option<Self> {
        let (domain, _) = Addressee::parse(&cell.subject);
        let cluster = world.addressed_cluster(app, domain)?;
        let stream = match &cell.kind {
            RequestKind::Publish(subject) => world.stream_for_subject(cluster, subject)?,
            RequestKind::Get(stream)
            | RequestKind::DirectGet(stream)
            | RequestKind::Pull { stream, .. } => world.stream(cluster, stream)?,
        };
        let member = |server, raft, is_leader| Member { server, raft, is_leader };
        let (leader, members): (_, Vec<_>) = if let RequestKind::Pull { consumer, .. } = &cell.kind
        {
            let consumer = world.consumer(cluster, stream.name, consumer)?;
            let members =
                consumer.replicas.iter().map(|it| member(it.server, it.raft, it.is_leader));
            (consumer.leader(), members.collect())
        } else {
            let members = stream.replicas.iter().map(|it| member(it.server, it.raft, it.is_leader));
            (stream.leader(), members.collect())
        };
        let has_quorum = |server| has_quorum(world, &members, server);
        let is_electing =
            !leader.is_some_and(has_quorum) && members.iter().any(|it| has_quorum(it.server));
        Some(Self { stream, leader, is_electing, members })
    }

    /// Returns whether the cell's request is a direct get to which a running replica subscribes.
    pub(super) fn serves_direct_get(&self, world: &World, cell: &StatusCell) -> bool {
        let subscribes = |member: &Member<'_>| {
            world.is_up(member.server)
                && interested_servers(world, member.server, &cell.subject).contains(&member.server)
        };
        matches!(cell.kind, RequestKind::DirectGet(_)) && self.members.iter().any(subscribes)
    }

    /// Returns whether it has a leader that reaches a quorum.
    pub(super) fn is_led(&self, world: &World) -> bool {
        self.leader.is_some_and(|leader| has_quorum(world, &self.members, leader))
    }

    /// Returns whether a server reaches a member that can be elected.
    pub(super) fn reaches_candidate(&self, world: &World, from: ProcId) -> bool {
        let mut reached = self.members.iter().filter(|it| can_talk(world, from, it.server));
        reached.any(|it| has_quorum(world, &self.members, it.server))
    }

    /// Returns the availability of a request to a leader that has lost its quorum. It answers reads for the
    /// seconds that it takes to notice.
    pub(super) fn without_quorum(&self, world: &World, cell: &StatusCell) -> Availability {
        let leader = self.members.iter().find(|it| Some(it.server) == self.leader);
        let answers = leader.is_some_and(|leader| match cell.kind {
            _ if !world.is_up(leader.server) => false,
            RequestKind::Publish(_) => false,
            RequestKind::Get(_) => !leader.is_leaderless(world),
            RequestKind::DirectGet(_) | RequestKind::Pull { .. } => true,
        });
        if answers { Availability::Unstable } else { Availability::Fails }
    }

    /// Returns the availability of a request at a server, if that depends on a leader that has been replaced
    /// but does not know it yet.
    pub(super) fn at_old_leader(
        &self,
        world: &World,
        cell: &StatusCell,
        from: ProcId,
    ) -> Option<Availability> {
        let leader = self.leader?;
        let mut others = self.members.iter().filter(|it| it.server != leader);
        let old = others.find(|it| it.is_leader && can_talk(world, from, it.server))?;
        let answers = self.answers_alone(world, cell, old);
        if !can_talk(world, old.server, leader) {
            return if answers { Some(Availability::Unstable) } else { None };
        }
        // The partition has healed. The other servers reach its successor, so it matters only to its own.
        if old.server != from {
            return None;
        }
        let is_connected = connection(world, from, leader) == Availability::Works;
        match cell.kind {
            // It is relayed to the successor regardless of interest.
            RequestKind::Get(_) if is_connected => None,
            _ if answers => Some(Availability::Works),
            _ if is_connected => Some(Availability::Election),
            _ => None,
        }
    }

    /// Returns whether a replaced leader answers a request. Acks and deliveries need a quorum.
    fn answers_alone(&self, world: &World, cell: &StatusCell, old: &Member<'_>) -> bool {
        match &cell.kind {
            RequestKind::Publish(_) => false,
            RequestKind::Get(_) => !old.is_leaderless(world),
            RequestKind::DirectGet(_) => true,
            RequestKind::Pull { consumer, .. } => {
                let info = world.consumer_info(self.stream.cluster, self.stream.name, consumer);
                info.is_some_and(|it| it.num_pending == 0)
            }
        }
    }

    /// Returns whether the servers that the leader reaches accept it. One that returns from a partition with
    /// a higher term forces an election, and one that knows no leader refuses a get.
    pub(super) fn agreement(&self, world: &World, cell: &StatusCell) -> Availability {
        let Some(leader) = self.members.iter().find(|it| Some(it.server) == self.leader) else {
            return Availability::Election;
        };
        let is_get = matches!(cell.kind, RequestKind::Get(_));
        let term = |member: &Member<'_>| member.raft.map(GroupRaft::term);
        for member in &self.members {
            // A server that is cut off from the leader may still reach it through a third one.
            let is_heard = self.members.iter().any(|between| {
                can_talk(world, member.server, between.server)
                    && can_talk(world, between.server, leader.server)
            });
            let refuses = is_get && member.is_leaderless(world);
            if is_heard && (refuses || term(member) > term(leader)) {
                return Availability::Election;
            }
        }
        Availability::Works
    }
}
