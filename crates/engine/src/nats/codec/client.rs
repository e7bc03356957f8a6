//! Parses the bytes of a client as nats-server's `parser.go` does.

use super::ProtocolError;
use super::line::{InputBuffer, Line, PendingMessage, Verb, parse_size, split_arguments, text};
use crate::nats::go_json;
use crate::nats::limits::MAX_CONTROL_LINE;
use crate::nats::protocol::{ClientOp, ConnectOptions};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Op {
    Pub,
    Hpub,
    Ping,
    Pong,
    Sub,
    Unsub,
    Connect,
    /// An operation of servers; the real parser accepts it from clients and ignores it.
    Ignored,
    /// `-ERR`: the client reports an error and ends the connection.
    Err,
}

const VERBS: [Verb<Op>; 10] = [
    Verb { text: b"PUB", separated: true, op: Op::Pub },
    Verb { text: b"HPUB", separated: true, op: Op::Hpub },
    Verb { text: b"PING", separated: false, op: Op::Ping },
    Verb { text: b"PONG", separated: false, op: Op::Pong },
    Verb { text: b"SUB", separated: true, op: Op::Sub },
    Verb { text: b"UNSUB", separated: true, op: Op::Unsub },
    Verb { text: b"CONNECT", separated: false, op: Op::Connect },
    Verb { text: b"INFO", separated: false, op: Op::Ignored },
    Verb { text: b"+OK", separated: false, op: Op::Ignored },
    Verb { text: b"-ERR", separated: true, op: Op::Err },
];

/// A parser of a client's bytes.
///
/// After an error it ignores all further bytes: the server closes such a connection.
#[derive(Debug, Clone)]
pub struct ClientParser {
    input: InputBuffer,
    max_payload: usize,
    /// True if the client's `CONNECT` negotiated headers.
    headers: bool,
    pending: Option<PendingMessage>,
}

impl ClientParser {
    /// Creates a parser for a connection on which a message may have `max_payload` bytes of headers and
    /// payload together.
    pub fn new(max_payload: usize) -> Self {
        Self { input: InputBuffer::default(), max_payload, headers: false, pending: None }
    }

    /// Adds bytes that arrived.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes);
    }

    /// Returns the next operation, or `None` if more bytes are needed.
    ///
    /// # Errors
    ///
    /// The first error in the bytes. After that there is nothing to read any more.
    pub fn read(&mut self) -> Result<Option<ClientOp>, ProtocolError> {
        self.parse().inspect_err(|_| self.input.end())
    }

    fn parse(&mut self) -> Result<Option<ClientOp>, ProtocolError> {
        loop {
            if let Some(pending) = self.pending.take() {
                let Some(body) = self.input.body(pending.size)? else {
                    self.pending = Some(pending);
                    return Ok(None);
                };
                return Ok(Some(ClientOp::Pub(pending.message(body))));
            }
            let Some(line) = self.input.line(&VERBS, MAX_CONTROL_LINE)? else {
                return Ok(None);
            };
            if let Some(op) = self.parse_line(&line)? {
                return Ok(Some(op));
            }
        }
    }

    /// Parses a control line; returns `None` if a payload must follow or the line is ignored.
    fn parse_line(&mut self, line: &Line<Op>) -> Result<Option<ClientOp>, ProtocolError> {
        let arguments = &line.arguments[..];
        Ok(Some(match line.op {
            Op::Ping => ClientOp::Ping,
            Op::Pong => ClientOp::Pong,
            Op::Pub => {
                self.pending = Some(parse_pub(arguments, self.max_payload)?);
                return Ok(None);
            }
            Op::Hpub if !self.headers => {
                return Err(ProtocolError::BadArguments("message headers not supported"));
            }
            Op::Hpub => {
                self.pending = Some(parse_hpub(arguments, self.max_payload)?);
                return Ok(None);
            }
            Op::Sub => parse_sub(arguments)?,
            Op::Unsub => parse_unsub(arguments)?,
            Op::Connect => {
                let options: ConnectOptions = go_json::from_slice(arguments)
                    .map_err(|_| ProtocolError::BadArguments("CONNECT needs a JSON object"))?;
                self.headers = options.headers;
                ClientOp::Connect(Box::new(options))
            }
            Op::Ignored => return Ok(None),
            Op::Err => return Err(ProtocolError::BadArguments("the client reported an error")),
        }))
    }
}

/// Parses `<subject> [reply] <size>`.
fn parse_pub(line: &[u8], max_payload: usize) -> Result<PendingMessage, ProtocolError> {
    let (subject, reply, size) = match split_arguments::<3>(line) {
        Some(([subject, size, _], 2)) => (subject, None, size),
        Some(([subject, reply, size], 3)) => (subject, Some(reply), size),
        _ => return Err(ProtocolError::BadArguments("PUB needs <subject> [reply] <size>")),
    };
    let size = parse_size(size).ok_or(ProtocolError::BadArguments("PUB with a bad size"))?;
    if size > max_payload {
        return Err(ProtocolError::MaxPayload);
    }
    Ok(PendingMessage { subject: text(subject), reply: reply.map(text), header_len: None, size })
}

/// Parses `<subject> [reply] <header size> <total size>`.
fn parse_hpub(line: &[u8], max_payload: usize) -> Result<PendingMessage, ProtocolError> {
    let (subject, reply, header_len, size) = match split_arguments::<4>(line) {
        Some(([subject, header_len, size, _], 3)) => (subject, None, header_len, size),
        Some(([subject, reply, header_len, size], 4)) => (subject, Some(reply), header_len, size),
        _ => {
            let usage = "HPUB needs <subject> [reply] <header size> <total size>";
            return Err(ProtocolError::BadArguments(usage));
        }
    };
    let (header_len, size) = match (parse_size(header_len), parse_size(size)) {
        (Some(header_len), Some(size)) if header_len <= size => (Some(header_len), size),
        _ => return Err(ProtocolError::BadArguments("HPUB with a bad size")),
    };
    if size > max_payload {
        return Err(ProtocolError::MaxPayload);
    }
    Ok(PendingMessage { subject: text(subject), reply: reply.map(text), header_len, size })
}

/// Parses `<subject> [queue] <sid>`.
fn parse_sub(line: &[u8]) -> Result<ClientOp, ProtocolError> {
    let (subject, queue, sid) = match split_arguments::<3>(line) {
        Some(([subject, sid, _], 2)) => (subject, None, sid),
        Some(([subject, queue, sid], 3)) => (subject, Some(queue), sid),
        _ => return Err(ProtocolError::BadArguments("SUB needs <subject> [queue] <sid>")),
    };
    Ok(ClientOp::Sub { subject: text(subject), queue: queue.map(text), sid: text(sid) })
}

/// Parses `<sid> [max]`; a maximum that is zero or not a number means at once, as in nats-server's
/// `processUnsub`.
fn parse_unsub(line: &[u8]) -> Result<ClientOp, ProtocolError> {
    let (sid, max) = match split_arguments::<2>(line) {
        Some(([sid, _], 1)) => (sid, None),
        Some(([sid, max], 2)) => (sid, parse_size(max)),
        _ => return Err(ProtocolError::BadArguments("UNSUB needs <sid> [max]")),
    };
    let max = max.filter(|&max| max > 0).map(|max| max as u64);
    Ok(ClientOp::Unsub { sid: text(sid), max })
}
