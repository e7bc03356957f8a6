//! The world behind the ports. Bytes from clients become inputs, virtual time follows the wall clock, and the
//! servers' output is written to the sockets.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::rc::Rc;

use anyhow::Result;
use tokio::net::tcp::OwnedWriteHalf;
use tokio::sync::Notify;
use tokio::time::Instant;
use windtunnel_engine::kernel::{Machine, ProcId, ProcState, Span, Time};
use windtunnel_engine::nats::codec::write_server_op;
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClientSpec, Input, InputError, Role, Topology, World};

use super::address::local_address;
use super::boot::boot;
use super::clock::Clock;
use super::input_log::{InputLog, StoredLog};

/// The maximum number of steps of the world before the sockets are served again.
const STEPS_PER_POLL: u32 = 8_192;
/// The number of unread bytes at which a client is disconnected, like nats-server's `max_pending`.
pub(crate) const MAX_PENDING: usize = 64 << 20;
/// The capacity, in bytes, that a connection's empty output buffer may keep.
const KEPT_BUFFER_CAPACITY: usize = 1 << 20;

/// The full name of a simulated server.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ServerName {
    pub(crate) cluster: String,
    pub(crate) server: String,
}

impl ServerName {
    /// Returns the name of its process.
    pub(crate) fn process(&self) -> String {
        format!("{}/{}", self.cluster, self.server)
    }
}

/// The facts about a closed connection that the simulated server does not keep.
#[derive(Debug, Clone)]
pub(crate) struct ClosedConn {
    pub(crate) server_name: ServerName,
    /// The ID that its server gave it.
    pub(crate) cid: u64,
    pub(crate) socket: SocketStats,
    /// Why it ended, in nats-server's words.
    pub(crate) reason: &'static str,
}

/// The facts about a client's socket.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SocketStats {
    pub(crate) peer: SocketAddr,
    /// The number of bytes that wait to be written to the socket.
    pub(crate) pending: usize,
    /// The time that the client took to answer the server's `INFO`.
    pub(crate) rtt: Option<Span>,
}

/// The maximum number of closed connections that are remembered.
const MAX_CLOSED: usize = 1_000;

/// The index of a client's connection in the [`Engine`]. It is reused after the connection has closed.
pub(crate) type ConnId = usize;

/// The connection of a real client, and the process that stands for it in the world.
struct Conn {
    server_name: ServerName,
    /// The name of its process in the world.
    name: String,
    process: ProcId,
    peer: SocketAddr,
    /// The ID that its server gave it; 0 until the server has sent its `INFO`.
    cid: u64,
    opened: Time,
    rtt: Option<Span>,
    /// The reason why the server closes the connection.
    reason: Option<&'static str>,
    /// The number of protocol operations that the server has sent so far.
    read: usize,
    /// The write half of the socket; `None` once all output is written and this side is closed.
    writer: Option<Rc<OwnedWriteHalf>>,
    /// The bytes to be written; the first `sent` of them are written already.
    output: Vec<u8>,
    sent: usize,
    /// True while a task waits for the socket to take more.
    blocked: bool,
    /// True if the server has closed the connection. The remaining output is still written.
    closing: bool,
    /// Notified when a closing connection has written all its output.
    closed: Rc<Notify>,
}

/// The result of a poll, which tells the driver what to do next.
pub(crate) struct PollResult {
    /// True if more events are already due.
    pub(crate) more: bool,
    /// The time at which the next event is due.
    pub(crate) next: Option<Instant>,
    /// The connections whose sockets are full.
    pub(crate) blocked: Vec<(ConnId, Rc<OwnedWriteHalf>)>,
    /// The events of connections, for the log.
    pub(crate) log_lines: Vec<String>,
}

impl Conn {
    fn socket(&self) -> SocketStats {
        SocketStats { peer: self.peer, pending: self.output.len() - self.sent, rtt: self.rtt }
    }
}

/// Returns the reason that nats-server's monitoring gives for a connection that is closed with this `-ERR`
/// text; none if the error leaves the connection open.
fn close_reason(error: &str) -> Option<&'static str> {
    match error {
        "Unknown Protocol Operation" | "Parser Error" => Some("Protocol Violation"),
        "Maximum Payload Violation" => Some("Maximum Message Payload Exceeded"),
        "Maximum Control Line Exceeded" => Some("Maximum Control Line Exceeded"),
        "Stale Connection" => Some("Stale Connection"),
        _ => None,
    }
}

fn takes_clients(world: &World, server_name: &ServerName) -> bool {
    let own = world.process(&server_name.process());
    let mut servers = world.servers().filter(|(id, ..)| Some(*id) == own);
    servers.any(|(_, state, server)| state != ProcState::Down && !server.is_lame_duck())
}

/// The world, its clock and its clients.
pub(crate) struct Engine {
    world: World,
    /// The input log; `None` without a store directory.
    log: Option<InputLog>,
    /// The host and port of each server in this run. A replayed world has those of its first run.
    addresses: BTreeMap<ServerName, (String, u16)>,
    clock: Clock,
    conns: Vec<Option<Conn>>,
    /// The unused indices of `conns`.
    free_ids: Vec<ConnId>,
    /// The client processes whose connections have ended, by server. New clients reuse them.
    idle_processes: BTreeMap<ServerName, Vec<String>>,
    /// The number of client processes that have been created.
    client_processes: usize,
    closed_conns: VecDeque<ClosedConn>,
    pub(crate) total_connections: u64,
    pub(crate) slow_consumers: u64,
    pub(crate) out_messages: u64,
    /// The bytes of headers and payloads in the messages sent to clients.
    pub(crate) out_bytes: u64,
}

impl Engine {
    /// Builds the world, from the log if that has one, and lets it settle.
    ///
    /// # Errors
    /// The topology is not possible, or the log cannot be used.
    pub(crate) fn new(topology: Topology, stored: Option<StoredLog>) -> Result<Self> {
        let mut addresses = BTreeMap::new();
        for cluster in &topology.clusters {
            for (server, settings) in &cluster.settings {
                let name = ServerName { cluster: cluster.name.clone(), server: server.clone() };
                addresses.insert(name, (settings.host.clone(), settings.port));
            }
        }
        // The clock runs while the world boots. Otherwise it would be behind the clients' clocks for good.
        let clock = Clock::start();
        let (world, log) = boot(topology, stored, clock.now())?;
        // The connections of earlier runs are over.
        let mut idle_processes: BTreeMap<ServerName, Vec<String>> = BTreeMap::new();
        for spec in world.topology().clients.iter().filter(|spec| spec.role == Role::Wire) {
            let server = spec.server.clone().unwrap_or_default();
            let server_name = ServerName { cluster: spec.cluster.clone(), server };
            idle_processes.entry(server_name).or_default().push(spec.name.clone());
        }
        Ok(Self {
            clock: clock.not_before(world.now()),
            world,
            log,
            addresses,
            conns: Vec::new(),
            free_ids: Vec::new(),
            client_processes: idle_processes.values().map(Vec::len).sum(),
            idle_processes,
            closed_conns: VecDeque::new(),
            total_connections: 0,
            slow_consumers: 0,
            out_messages: 0,
            out_bytes: 0,
        })
    }

    /// Returns the host and port at which a server listens.
    pub(crate) fn address(&self, server_name: &ServerName) -> (String, u16) {
        self.addresses.get(server_name).cloned().unwrap_or_default()
    }

    pub(crate) fn world(&self) -> &World {
        &self.world
    }

    /// Gives the world an input, at the present time.
    ///
    /// # Errors
    /// Fails if the input is invalid.
    pub(crate) fn apply_input(&mut self, input: &Input) -> Result<(), InputError> {
        // Advances the time to the present, but not past an event that is still due.
        self.world.idle_until(self.clock.now());
        self.apply_and_log(input)
    }

    fn apply_and_log(&mut self, input: &Input) -> Result<(), InputError> {
        match &mut self.log {
            Some(log) => log.apply(&mut self.world, input),
            None => self.world.try_apply_input(input).map(drop),
        }
    }

    /// Writes the log, so that a replay reaches the present state.
    ///
    /// # Errors
    /// The log cannot be written.
    pub(crate) fn save(&mut self) -> Result<()> {
        let Some(log) = &mut self.log else { return Ok(()) };
        log.mark(&self.world);
        log.commit()
    }

    /// Connects a client to a server.
    ///
    /// # Errors
    /// Fails with the reason why the client cannot connect.
    pub(crate) fn open(
        &mut self,
        server_name: &ServerName,
        peer: SocketAddr,
        writer: OwnedWriteHalf,
    ) -> Result<(ConnId, Rc<Notify>), InputError> {
        let name = match self.idle_processes.get_mut(server_name).and_then(Vec::pop) {
            Some(name) => {
                self.apply_input(&Input::Restart { process: name.clone() })?;
                name
            }
            None => {
                self.client_processes += 1;
                let name = format!("client-{}", self.client_processes);
                let spec = ClientSpec::wire(&name, &server_name.cluster, Some(&server_name.server));
                self.apply_input(&Input::AddClient(spec))?;
                name
            }
        };
        self.total_connections += 1;
        let closed = Rc::new(Notify::new());
        let conn = Conn {
            server_name: server_name.clone(),
            process: self.world.process(&name).unwrap_or(ProcId(u32::MAX)),
            name,
            peer,
            cid: 0,
            opened: self.clock.now(),
            rtt: None,
            reason: None,
            read: 0,
            writer: Some(Rc::new(writer)),
            output: Vec::new(),
            sent: 0,
            blocked: false,
            closing: false,
            closed: Rc::clone(&closed),
        };
        let id = self.free_ids.pop().unwrap_or_else(|| {
            self.conns.push(None);
            self.conns.len() - 1
        });
        self.conns[id] = Some(conn);
        Ok((id, closed))
    }

    /// Passes the bytes that a client has sent to its server.
    pub(crate) fn receive(&mut self, id: ConnId, bytes: &[u8]) {
        let now = self.clock.now();
        let Some(Some(conn)) = self.conns.get_mut(id) else { return };
        conn.rtt.get_or_insert(now.since(conn.opened));
        let input = Input::Bytes { client: conn.name.clone(), bytes: bytes.to_vec() };
        // The input can fail only if the client's process no longer exists.
        let _ = self.apply_input(&input);
    }

    /// Closes a client's connection in the world.
    pub(crate) fn disconnect(&mut self, id: ConnId) {
        let Some(conn) = self.conns.get_mut(id).and_then(Option::take) else { return };
        self.free_ids.push(id);
        self.closed_conns.push_back(ClosedConn {
            server_name: conn.server_name.clone(),
            cid: conn.cid,
            socket: conn.socket(),
            reason: conn.reason.unwrap_or("Client Closed"),
        });
        if self.closed_conns.len() > MAX_CLOSED {
            self.closed_conns.pop_front();
        }
        let _ = self.apply_input(&CRASH.at(conn.name.clone()));
        self.idle_processes.entry(conn.server_name).or_default().push(conn.name);
    }

    /// Runs the events that are due, and writes what the servers send.
    ///
    /// # Errors
    /// The log cannot be written. Then nothing is sent.
    pub(crate) fn poll(&mut self) -> Result<PollResult> {
        let now = self.clock.now();
        let mut steps = 0;
        while steps < STEPS_PER_POLL && self.world.next_at().is_some_and(|at| at <= now) {
            self.world.step();
            steps += 1;
        }
        let mut result =
            PollResult { more: false, next: None, blocked: Vec::new(), log_lines: Vec::new() };
        for id in 0..self.conns.len() {
            self.collect_output(id, &mut result);
        }
        // The log is written before any client sees a response. It has the inputs and, with each `Read`, how
        // far the world has run.
        if let Some(log) = &mut self.log {
            log.commit()?;
        }
        for id in 0..self.conns.len() {
            if let Some(writer) = self.flush(id) {
                result.blocked.push((id, writer));
            }
        }
        let next = self.world.next_at();
        result.more = next.is_some_and(|at| at <= now);
        result.next = next.map(|at| self.clock.instant(at));
        Ok(result)
    }

    /// Collects what the server has sent to a client.
    fn collect_output(&mut self, id: ConnId, result: &mut PollResult) {
        let Some(Some(conn)) = self.conns.get_mut(id) else { return };
        let Some(wire) = self.world.wire(conn.process) else { return };
        conn.closing |= wire.is_closed();
        let ops = wire.received_since(conn.read);
        if ops.is_empty() {
            return;
        }
        conn.read += ops.len();
        for op in ops {
            match op {
                ServerOp::Info(info) => {
                    let mut info = info.clone();
                    info.client_ip = conn.peer.ip().to_string();
                    if let Some((host, port)) = self.addresses.get(&conn.server_name) {
                        (info.host, info.port) = (host.clone(), *port);
                    }
                    if info.ldm {
                        let others = self.addresses.iter().filter(|(other, _)| {
                            other.cluster == conn.server_name.cluster
                                && takes_clients(&self.world, other)
                        });
                        info.connect_urls =
                            others.map(|(_, (host, port))| local_address(host, *port)).collect();
                    } else if !info.connect_info {
                        let cid = info.client_id;
                        conn.cid = cid;
                        result
                            .log_lines
                            .push(format!("{} - cid:{cid} - Client connection created", conn.peer));
                    }
                    write_server_op(&ServerOp::Info(info), &mut conn.output);
                }
                op => {
                    if let ServerOp::Err(why) = op {
                        conn.reason = close_reason(why);
                    }
                    if let ServerOp::Msg { message, .. } = op {
                        self.out_messages += 1;
                        self.out_bytes += message.size() as u64;
                    }
                    write_server_op(op, &mut conn.output);
                }
            }
        }
        if conn.output.len() - conn.sent > MAX_PENDING {
            let peer = conn.peer;
            result.log_lines.push(format!(
                "{peer} - Slow Consumer Detected: MaxPending of {MAX_PENDING} Exceeded"
            ));
            self.slow_consumers += 1;
            conn.reason = Some("Slow Consumer (Pending Bytes)");
            conn.closing = true;
            conn.output.clear();
            conn.sent = 0;
        }
        let read = Input::Read { client: conn.name.clone(), operations: conn.read as u64 };
        let _ = self.apply_and_log(&read);
    }

    /// Writes as much as a client's socket takes. Returns the socket if it is full and no task
    /// waits for it yet.
    fn flush(&mut self, id: ConnId) -> Option<Rc<OwnedWriteHalf>> {
        let conn = self.conns.get_mut(id)?.as_mut()?;
        let writer = conn.writer.as_ref()?;
        let mut is_full = false;
        while conn.sent < conn.output.len() && !conn.blocked {
            match writer.try_write(&conn.output[conn.sent..]) {
                Ok(n) => conn.sent += n,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    is_full = true;
                    break;
                }
                Err(_) => {
                    // The task that reads the socket gets the error too, and disconnects.
                    conn.closing = true;
                    conn.sent = conn.output.len();
                }
            }
        }
        if conn.sent == conn.output.len() {
            conn.output.clear();
            conn.output.shrink_to(KEPT_BUFFER_CAPACITY);
            conn.sent = 0;
            if conn.closing {
                conn.writer = None;
                conn.closed.notify_one();
            }
            return None;
        }
        if conn.sent > conn.output.len() / 2 {
            conn.output.drain(..conn.sent);
            conn.sent = 0;
        }
        conn.blocked |= is_full;
        is_full.then(|| Rc::clone(writer))
    }

    /// Resumes writing to a client whose socket was full.
    pub(crate) fn unblock(&mut self, id: ConnId, writer: &Rc<OwnedWriteHalf>) {
        if let Some(Some(conn)) = self.conns.get_mut(id)
            && conn.writer.as_ref().is_some_and(|own| Rc::ptr_eq(own, writer))
        {
            conn.blocked = false;
        }
    }

    /// Returns the number of connected clients.
    pub(crate) fn connections(&self) -> usize {
        self.conns.iter().flatten().count()
    }

    /// Returns the sockets of the clients, by their processes.
    pub(crate) fn sockets(&self) -> impl Iterator<Item = (ProcId, SocketStats)> {
        self.conns.iter().flatten().map(|conn| (conn.process, conn.socket()))
    }

    /// Returns the most recently closed connections, oldest first.
    pub(crate) fn closed_conns(&self) -> impl Iterator<Item = &ClosedConn> {
        self.closed_conns.iter()
    }

    /// Returns whether a server accepts clients: it is neither down nor in lame duck mode.
    pub(crate) fn takes_clients(&self, server_name: &ServerName) -> bool {
        takes_clients(&self.world, server_name)
    }

    /// Returns the state of a process.
    pub(crate) fn state(&self, name: &str) -> Option<ProcState> {
        self.world.sim().state(self.world.process(name)?)
    }
}
