//! The connections of a program, and the addresses that lead to servers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use crate::client::{Context, Disconnect, Note, Wire};
use crate::kernel::{ConnId, ProcId};
use crate::nats::codec::write_server_op;
use crate::nats::protocol::ServerOp;

use super::protocol::Event;

/// The most connections that a program can have at once.
const MAX_SOCKETS: usize = 64;
/// The most bytes that wait for a program. Beyond that, the connection that brings more is closed.
const MAX_UNREAD: usize = 64 << 20;
/// The advertised address of the process with the number 0.
const FIRST_ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 1);
/// The advertised port (nats-server: 4222).
const PORT: u16 = 4222;

#[derive(Debug, Clone)]
struct Socket {
    wire: Wire,
    /// True once the server has sent its `INFO`.
    is_greeted: bool,
}

/// The connections of a program, by the numbers that its worker gave them.
#[derive(Debug, Clone)]
pub(super) struct Sockets {
    /// The servers of its region. An address that names no server leads to the first.
    home: Vec<ProcId>,
    /// The largest payload that they accept, in bytes.
    max_payload: usize,
    /// The servers whose addresses it was told.
    advertised: BTreeSet<ProcId>,
    open: BTreeMap<u32, Socket>,
    /// The last server that sent the program its `INFO`.
    last: Option<ProcId>,
    /// The events that the program has not got yet, and the number of bytes in them.
    unread: Unread,
}

#[derive(Debug, Clone, Default)]
struct Unread {
    events: Vec<Event>,
    bytes: usize,
}

/// Returns the host under which a server is advertised.
fn host_of(server: ProcId) -> String {
    Ipv4Addr::from_bits(FIRST_ADDRESS.to_bits().wrapping_add(server.0)).to_string()
}

impl Sockets {
    pub(super) fn new(home: Vec<ProcId>, max_payload: usize) -> Self {
        let (advertised, open, unread) = Default::default();
        Self { home, max_payload, advertised, open, last: None, unread }
    }

    /// Returns the servers of its region.
    pub(super) fn home(&self) -> &[ProcId] {
        &self.home
    }

    /// Returns the server of its first connection, or else of the last one that it had.
    pub(super) fn last_server(&self) -> Option<ProcId> {
        self.servers().next().or(self.last)
    }

    /// Returns the servers it is connected to, one for each connection.
    pub(super) fn servers(&self) -> impl Iterator<Item = ProcId> {
        self.open.values().filter(|socket| socket.is_greeted).map(|socket| socket.wire.server())
    }

    /// Returns whether there are events for the program.
    pub(super) fn has_events(&self) -> bool {
        !self.unread.events.is_empty()
    }

    /// Takes the events for the program.
    pub(super) fn take_events(&mut self) -> Vec<Event> {
        std::mem::take(&mut self.unread).events
    }

    /// Opens a connection. Returns whether the host names no server, and so leads to the region.
    pub(super) fn open(&mut self, cx: &mut Context<'_>, conn: u32, host: &str) -> bool {
        self.close(cx, conn);
        let named = self.advertised.iter().copied().find(|server| host_of(*server) == host);
        // A connection beyond the limit never opens. If it were refused at once, retries could keep time from
        // passing.
        if self.open.len() >= MAX_SOCKETS {
            return false;
        }
        let Some(server) = named.or(self.home.first().copied()) else { return false };
        let mut wire = Wire::new(server, self.max_payload);
        wire.start(cx);
        self.open.insert(conn, Socket { wire, is_greeted: false });
        named.is_none()
    }

    /// Sends bytes. A protocol error in them ends the connection, with the server's text. Returns the
    /// number of operations that were complete.
    pub(super) fn send(&mut self, cx: &mut Context<'_>, conn: u32, bytes: &[u8]) -> usize {
        let Some(socket) = self.open.get_mut(&conn) else { return 0 };
        let sent = socket.wire.bytes(cx, bytes);
        if socket.wire.is_closed()
            && let Some(socket) = self.open.remove(&conn)
        {
            for op in socket.wire.received_since(0) {
                self.receive(conn, op);
            }
            self.unread.events.push(Event::Closed { conn });
        }
        sent
    }

    /// Closes a connection for the program.
    pub(super) fn close(&mut self, cx: &mut Context<'_>, conn: u32) {
        if let Some(id) = self.open.remove(&conn).and_then(|socket| socket.wire.conn()) {
            cx.close(id);
        }
    }

    /// Closes all connections, and drops what has not been read.
    pub(super) fn close_all(&mut self, cx: &mut Context<'_>) {
        for id in self.open.values().filter_map(|socket| socket.wire.conn()) {
            cx.close(id);
        }
        self.forget();
    }

    /// Forgets all connections when the process ends.
    pub(super) fn forget(&mut self) {
        let home = std::mem::take(&mut self.home);
        *self = Self { last: self.last, ..Self::new(home, self.max_payload) };
    }

    /// Handles a connection that has opened.
    pub(super) fn opened(&mut self, cx: &mut Context<'_>, id: ConnId) {
        let Some((conn, socket)) = self.find(id) else { return };
        socket.wire.opened(cx);
        self.unread.events.push(Event::Opened { conn });
        // The bytes that waited for the connection may have had a protocol error; `send` handles that.
        self.send(cx, conn, &[]);
    }

    /// Handles a connection that was closed or refused.
    pub(super) fn closed(&mut self, cx: &mut Context<'_>, id: ConnId, why: Disconnect) {
        let Some((conn, socket)) = self.find(id) else { return };
        let server = socket.wire.server();
        self.open.remove(&conn);
        self.unread.events.push(Event::Closed { conn });
        cx.note(Note::Disconnected { server, why });
        // As with a name that has several addresses, the next attempt reaches another server.
        if self.home.first() == Some(&server) {
            self.home.rotate_left(1);
        }
    }

    /// Handles an operation of a server.
    pub(super) fn on_server_op(&mut self, cx: &mut Context<'_>, id: ConnId, mut op: ServerOp) {
        let is_full = self.unread.bytes > MAX_UNREAD;
        let Some((conn, socket)) = self.find(id) else { return };
        if is_full {
            cx.close(id);
            return self.closed(cx, id, Disconnect::SlowConsumer);
        }
        socket.wire.remember_ack(cx.now(), &op);
        if let ServerOp::Info(info) = &mut op {
            let server = socket.wire.server();
            if !std::mem::replace(&mut socket.is_greeted, true) {
                cx.note(Note::Connected { server });
                self.last = Some(server);
            }
            // A single server advertises no address, and a lame duck only those of the others.
            let is_offered =
                |other: &ProcId| info.servers.len() > 1 && !(info.ldm && *other == server);
            let offered: Vec<ProcId> =
                info.servers.iter().copied().map(ProcId).filter(is_offered).collect();
            info.connect_urls =
                offered.iter().map(|other| format!("{}:{PORT}", host_of(*other))).collect();
            self.advertised.extend(offered);
        }
        self.receive(conn, &op);
    }

    fn receive(&mut self, conn: u32, op: &ServerOp) {
        let mut bytes = Vec::new();
        write_server_op(op, &mut bytes);
        self.unread.bytes += bytes.len();
        self.unread.events.push(Event::Bytes { conn, bytes: bytes.into() });
    }

    fn find(&mut self, id: ConnId) -> Option<(u32, &mut Socket)> {
        let found = self.open.iter_mut().find(|(_, socket)| socket.wire.conn() == Some(id));
        found.map(|(conn, socket)| (*conn, socket))
    }
}
