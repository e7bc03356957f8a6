//! A connection from outside the simulation: bytes in, bytes out. The conformance tests, and real NATS
//! clients through the bridge, use it.

use crate::kernel::{ConnId, ProcId, Time};
use crate::nats::api::PubAck;
use crate::nats::codec::{ClientParser, ProtocolError};
use crate::nats::protocol::{ClientOp, ServerOp};
use crate::nats::{Answerer, Message, ProgramGet};
use crate::server::{CLIENT_PORT, Frame, SLOW_WRITE_TIME};

use super::Context;

/// A connection from outside.
#[derive(Debug, Clone)]
pub struct Wire {
    server: ProcId,
    /// The largest payload that the server accepts, in bytes.
    max_payload: usize,
    conn: Option<ConnId>,
    open: bool,
    parser: ClientParser,
    /// Bytes that arrived before the connection was open.
    waiting: Vec<u8>,
    /// The server's operations that nobody has read yet.
    received: Vec<ServerOp>,
    /// The number of operations that were read and dropped.
    forgotten: usize,
    /// True if the connection is closed.
    closed: bool,
    /// The last answer of a stream to a publish, with the time of its arrival.
    last_ack: Option<(Time, Message)>,
}

impl Wire {
    /// Creates a connection to this server, which accepts payloads of this size; it opens when the process
    /// starts.
    pub fn new(server: ProcId, max_payload: usize) -> Self {
        Self {
            server,
            max_payload,
            conn: None,
            open: false,
            parser: ClientParser::new(max_payload),
            waiting: Vec::new(),
            received: Vec::new(),
            forgotten: 0,
            closed: false,
            last_ack: None,
        }
    }

    /// Returns the server it connects to.
    pub(super) const fn server(&self) -> ProcId {
        self.server
    }

    /// Returns its connection, from its start until a protocol error.
    pub(super) const fn conn(&self) -> Option<ConnId> {
        self.conn
    }

    /// Returns whether the server has closed the connection, or it failed to open.
    pub fn is_closed(&self) -> bool {
        self.closed
    }

    /// Returns the server's operations from the n-th on (counted from 0).
    pub fn received_since(&self, n: usize) -> &[ServerOp] {
        self.received.get(n.saturating_sub(self.forgotten)..).unwrap_or_default()
    }

    /// Returns the number of operations that the server has sent.
    pub fn received_count(&self) -> usize {
        self.forgotten + self.received.len()
    }

    /// Drops the first `n` operations, which have been read.
    pub fn forget(&mut self, n: usize) {
        let gone = n.saturating_sub(self.forgotten).min(self.received.len());
        self.received.drain(..gone);
        self.forgotten += gone;
    }

    /// Opens a new connection when the process starts, without any state of the previous one.
    pub fn start(&mut self, cx: &mut Context<'_>) {
        *self = Self::new(self.server, self.max_payload);
        self.conn = Some(cx.dial(self.server, CLIENT_PORT));
    }

    /// Sends the bytes that waited for the connection.
    pub fn opened(&mut self, cx: &mut Context<'_>) {
        self.open = true;
        let waiting = std::mem::take(&mut self.waiting);
        self.bytes(cx, &waiting);
    }

    /// Marks the connection as closed.
    pub(crate) fn connection_closed(&mut self) {
        self.closed = true;
        self.open = false;
    }

    /// Records an operation from the server.
    pub fn frame(&mut self, cx: &mut Context<'_>, frame: Frame) {
        if let Frame::Server(op) = frame {
            self.remember_ack(cx.now(), &op);
            self.received.push(op);
        }
    }

    /// Remembers an operation from the server, if it answers a publish to a stream.
    pub(super) fn remember_ack(&mut self, now: Time, op: &ServerOp) {
        if let ServerOp::Msg { message, .. } = op
            && message.answered_by == Some(Answerer::Stream)
        {
            self.last_ack = Some((now, message.clone()));
        }
    }

    /// Returns the timing of a message that is sent now, if it is a direct get.
    fn timing_of_get(&self, now: Time, subject: &str) -> Option<ProgramGet> {
        let (_, rest) = subject.strip_prefix("$JS.")?.split_once("API.DIRECT.GET.")?;
        let recent = self.last_ack.as_ref().filter(|(at, _)| now < *at + SLOW_WRITE_TIME);
        let follows_ack = recent.and_then(|(_, ack)| PubAck::in_answer(ack)).is_some_and(|ack| {
            ack.error.is_none() && !ack.duplicate && rest.split('.').next() == Some(&*ack.stream)
        });
        Some(if follows_ack { ProgramGet::AfterAck } else { ProgramGet::Other })
    }

    /// Handles bytes from outside. They are parsed here, not in the server, so protocol errors are also
    /// detected here, and answered with the server's text.
    /// Returns the number of operations that it has sent.
    pub fn bytes(&mut self, cx: &mut Context<'_>, bytes: &[u8]) -> usize {
        if self.closed {
            return 0;
        }
        if !self.open {
            self.waiting.extend_from_slice(bytes);
            return 0;
        }
        self.parser.feed(bytes);
        let mut sent = 0;
        loop {
            match self.parser.read() {
                Ok(Some(mut op)) => {
                    if let ClientOp::Pub(message) = &mut op {
                        message.program_get = self.timing_of_get(cx.now(), &message.subject);
                    }
                    if let Some(conn) = self.conn {
                        cx.send(conn, Frame::Client(op));
                        sent += 1;
                    }
                }
                Ok(None) => return sent,
                Err(error) => {
                    self.fail(cx, &error);
                    return sent;
                }
            }
        }
    }

    fn fail(&mut self, cx: &mut Context<'_>, error: &ProtocolError) {
        if let Some(text) = error.wire_text() {
            self.received.push(ServerOp::Err(text.into()));
        }
        if let Some(conn) = self.conn.take() {
            cx.close(conn);
        }
        self.connection_closed();
    }
}
