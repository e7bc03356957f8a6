//! A simulated nats-server: client connections, interest, routes, streams and the `$JS.API`.
//!
//! A server is a state machine ([`Server::handle`]). Its parts are the router (`router`), the front end of
//! the API (`front`), the streams and consumers that it hosts (`hosted`), and its disk. Each part changes
//! only its own state and lists effects, which the server executes in order (`execute`).

mod advisory;
mod answer;
mod api;
mod assignments;
mod cluster;
mod config;
mod consumers;
mod disk;
mod execute;
mod frame;
mod front;
mod gateway_ops;
mod hosted;
mod lame_duck;
mod leadership;
mod machine;
mod messages;
mod meta;
mod note;
mod raft_groups;
mod raft_member;
mod reload;
mod replicas;
mod router;
mod settings;
mod shutdown;
#[cfg(test)]
mod test_host;
mod timer;
mod transfer;
mod view;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kernel::{Host, Loss, Span, Stimulus, Time};
use crate::nats::Message;
use crate::server::hosted::ConsumerId;

use cluster::Cluster;
use disk::Disk;
use front::Front;
use hosted::Streams;
use lame_duck::Draining;
use reload::PendingConfig;
use router::RouteTarget;

pub use config::{GatewayRemote, LeafRemote, ServerConfig};
pub use frame::{Account, Frame, GatewayOp, LeafInfo, LeafOp, RaftFrame, Relayed, RouteOp};
pub(crate) use frame::{CLIENT_PORT, GATEWAY_PORT, LEAF_PORT, ROUTE_PORT};
pub(crate) use hosted::SLOW_WRITE_TIME;
pub use hosted::{Damage, HostedConsumer, HostedSourcing, HostedStream, Record, Sourcings};
pub use machine::Condition;
pub use meta::{
    Assignment, ConsumerAssignment, Desired, MetaCommand, MetaState, Move, MoveStep, Requester,
};
pub use note::{ConsumerNote, Delivery, Note, Redelivery, Removal, RemovedMessage, SourcingNote};
pub use raft_member::{GroupEntry, GroupRaft, GroupState, META, Member};
pub use router::{
    ClientConn, Clients, DOMAIN_QUEUE, GatewayView, LeafView, Router, Traffic, Uplink,
};
pub use settings::{JetStreamSettings, ServerSettings};
pub use timer::Timer;

/// The largest message, in bytes, headers included (nats-server's default).
pub const MAX_PAYLOAD: usize = 1 << 20;

/// A server's access to time, randomness, the network and the trace.
pub type Context<'a> = dyn Host<Frame, Timer, Note> + 'a;

/// A simulated nats-server.
#[derive(Debug, Clone)]
pub struct Server {
    cluster: Cluster,
    /// The streams that have a replica on this server.
    streams: Streams,
    deliveries: DeliveryQueue,
    /// True if it has lost its disk and has not learned the list of streams again yet.
    is_recovering_meta: bool,
    /// True if the server has run before.
    booted: bool,
    pending: PendingConfig,
    disk: Disk,
    front: Front,
    draining: Draining,
}

/// A request to a server from outside the simulation.
#[derive(Debug, Clone)]
pub enum ServerInput {
    /// The server is to read its configuration file.
    Reload {
        /// The time after which it restarts, if it must for a part of the file.
        restart_in: Option<Span>,
    },
    /// The server is to shut down in an orderly way.
    Stop,
    /// The server is to enter lame duck mode.
    LameDuck,
    /// A condition of its machine, or the bias of its elections, changes.
    Condition(Condition),
}

/// Messages on their way, which are lost when the process dies.
#[derive(Debug, Clone, Default)]
struct DeliveryQueue {
    /// Messages that streams and consumers led here get after a short delay.
    later: VecDeque<(RouteTarget, Message)>,
    /// The current depth of messages that cause each other and are handled at once.
    nested: u32,
}

impl Server {
    /// Returns a server that has never run.
    pub fn new(config: ServerConfig) -> Self {
        Self {
            cluster: Cluster::new(Arc::new(config)),
            streams: Streams::default(),
            deliveries: DeliveryQueue::default(),
            is_recovering_meta: false,
            booted: false,
            pending: PendingConfig::default(),
            disk: Disk::default(),
            front: Front::default(),
            draining: Draining::default(),
        }
    }

    /// Handles the start of the process.
    pub fn start(&mut self, cx: &mut Context<'_>) {
        let is_restart = std::mem::replace(&mut self.booted, true);
        self.read_config(cx);
        self.cluster.started = cx.now();
        self.disk.start(cx, self.cluster.config.sync_interval());
        let config = Arc::clone(&self.cluster.config);
        for (peer, _) in &config.members {
            // On the first start only the lower process id dials, so that each pair has one route.
            if *peer != config.me && (is_restart || *peer > config.me) {
                cx.dial(*peer, ROUTE_PORT);
            }
        }
        for remote in 0..config.leafs.len() {
            self.cluster.router.dial_hub(cx, remote);
        }
        self.cluster.router.dial_gateways(cx);
        self.start_groups(cx);
    }

    /// Handles the death of the process; `loss` says what is lost with it.
    pub fn crash(&mut self, now: Time, loss: Loss) {
        self.deliveries = DeliveryQueue::default();
        self.cluster.router.crash();
        self.front = Front::default();
        self.draining = Draining::default();
        let sync_interval = self.cluster.config.sync_interval();
        self.disk.sync_if_due(now, sync_interval, &mut self.streams);
        self.disk.stop();
        let lose_disk = loss == Loss::Disk;
        // The list of streams, with their configurations, is not lost.
        if loss == Loss::Unsynced && sync_interval != Span::ZERO {
            for stream in self.streams.values_mut() {
                stream.lose_unsynced(now);
            }
        }
        if lose_disk {
            self.streams.clear();
            self.cluster.assignments = MetaState::default();
        }
        if let Some(meta) = &mut self.cluster.meta {
            meta.timer = None;
            if lose_disk {
                meta.raft.wipe(Time::ZERO);
                self.is_recovering_meta = true;
            }
        }
        self.streams.crash(&mut self.cluster);
    }

    /// Handles an event.
    pub fn handle(&mut self, cx: &mut Context<'_>, stimulus: Stimulus<Frame, Timer, ServerInput>) {
        self.cluster.router.clients.begin_step();
        let sync_interval = self.cluster.config.sync_interval();
        self.disk.sync_if_due(cx.now(), sync_interval, &mut self.streams);
        match stimulus {
            Stimulus::Opened { conn, peer, port, dialled } => {
                let changes = self.cluster.router.opened(cx, conn, peer, port, dialled);
                self.change_interest(cx, changes);
            }
            Stimulus::Closed { conn, peer, .. } => {
                let changes = self.cluster.router.closed(cx, conn, peer);
                self.change_interest(cx, changes);
            }
            Stimulus::Frame { conn, frame } => match frame {
                Frame::Client(op) => self.handle_client_op(cx, conn, op),
                Frame::Route(op) => self.handle_route_op(cx, conn, op),
                Frame::Leaf(op) => self.handle_leaf_op(cx, conn, op),
                Frame::Gateway(op) => self.handle_gateway_op(cx, conn, op),
                Frame::Server(_) => {}
            },
            Stimulus::Timer(timer) => self.handle_timer(cx, timer),
            Stimulus::Input(ServerInput::Reload { restart_in }) => self.reload(cx, restart_in),
            Stimulus::Input(ServerInput::Stop) => self.stop(cx),
            Stimulus::Input(ServerInput::LameDuck) => self.enter_lame_duck_mode(cx),
            Stimulus::Input(ServerInput::Condition(what)) => self.set_condition(cx, &what),
        }
    }

    fn handle_timer(&mut self, cx: &mut Context<'_>, timer: Timer) {
        let router = &mut self.cluster.router;
        match timer {
            Timer::Raft(group) => self.handle_group_timer(cx, &group),
            Timer::Expire(name) => self.with_stream(cx, &name, HostedStream::expire),
            Timer::Abandon(name) => self.with_stream(cx, &name, HostedStream::abandon_batches),
            Timer::Direct(name) => self.with_stream(cx, &name, |stream, cx, _, effects| {
                stream.check_caught_up(cx, effects)
            }),
            Timer::Sourcing(name) => self.tick_sourcings(cx, &name),
            Timer::Ping(conn) => {
                let changes = router.ping(cx, conn);
                self.change_interest(cx, changes);
            }
            Timer::Dial(peer) => router.routes.dial(cx, peer),
            Timer::DialLeaf(remote) => router.dial_hub(cx, remote),
            Timer::LeafDialTimeout(remote, conn) => router.on_hub_dial_timeout(cx, remote, conn),
            Timer::DialGateway(cluster) => router.dial_gateway(cx, &cluster),
            Timer::GatewayDialTimeout(conn) => router.on_gateway_dial_timeout(cx, conn),
            Timer::ReplyWindow => {
                let change = router.end_reply_window();
                self.change_interest(cx, Vec::from_iter(change));
            }
            Timer::Refuse(_)
            | Timer::RefuseOffline
            | Timer::Gather(_)
            | Timer::GatherConsumers(_)
            | Timer::Transfer(_) => {
                self.with_front(cx, |front, server| front.handle_timer(server, timer))
            }
            Timer::Later => {
                if let Some((target, message)) = self.deliveries.later.pop_front() {
                    self.deliver_now(cx, &target, &message);
                }
            }
            Timer::Move => self.advance_moves(cx),
            Timer::Burst(name) => self.end_burst(cx, &name),
            Timer::Sweep(name) => self.sweep(cx, &name),
            Timer::Consumer(stream, consumer) => {
                self.tick_consumer(cx, &ConsumerId { stream, name: consumer })
            }
            Timer::Written => {
                let write = self.disk.written();
                self.written(cx, write);
            }
            Timer::Leave => self.leave(cx),
            Timer::StopJetStream => self.stop_jetstream(cx),
            Timer::CloseClient => self.close_next_client(cx),
            Timer::Exit => self.exit(cx),
            Timer::Restart => self.restart(cx),
        }
    }
}
