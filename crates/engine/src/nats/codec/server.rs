//! Parses the bytes of a server as a client library does.

use super::ProtocolError;
use super::line::{InputBuffer, Line, PendingMessage, Verb, parse_size, split_arguments, text};
use crate::nats::protocol::{ServerOp, Sid};

/// The maximum length of a line. `INFO` of a large cluster is long, but not longer than this.
const MAX_LINE: usize = 1 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Op {
    Msg,
    Hmsg,
    Ping,
    Pong,
    Ok,
    Err,
    Info,
}

const VERBS: [Verb<Op>; 7] = [
    Verb { text: b"MSG", separated: true, op: Op::Msg },
    Verb { text: b"HMSG", separated: true, op: Op::Hmsg },
    Verb { text: b"PING", separated: false, op: Op::Ping },
    Verb { text: b"PONG", separated: false, op: Op::Pong },
    Verb { text: b"+OK", separated: false, op: Op::Ok },
    Verb { text: b"-ERR", separated: false, op: Op::Err },
    Verb { text: b"INFO", separated: true, op: Op::Info },
];

/// A parser of a server's bytes. After an error it ignores all further bytes.
#[derive(Debug, Clone, Default)]
pub struct ServerParser {
    input: InputBuffer,
    pending: Option<(Sid, PendingMessage)>,
}

impl ServerParser {
    /// Adds bytes that arrived.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes);
    }

    /// Returns the next operation, or `None` if more bytes are needed.
    ///
    /// # Errors
    ///
    /// The first error in the bytes. After that there is nothing to read any more.
    pub fn read(&mut self) -> Result<Option<ServerOp>, ProtocolError> {
        self.parse().inspect_err(|_| self.input.end())
    }

    fn parse(&mut self) -> Result<Option<ServerOp>, ProtocolError> {
        let (sid, pending) = match self.pending.take() {
            Some(waiting) => waiting,
            None => {
                let Some(line) = self.input.line(&VERBS, MAX_LINE)? else { return Ok(None) };
                match parse_line(&line)? {
                    ParsedLine::Op(op) => return Ok(Some(op)),
                    ParsedLine::Message(sid, pending) => (sid, pending),
                }
            }
        };
        let Some(body) = self.input.body(pending.size)? else {
            self.pending = Some((sid, pending));
            return Ok(None);
        };
        Ok(Some(ServerOp::Msg { sid, message: pending.message(body) }))
    }
}

enum ParsedLine {
    Op(ServerOp),
    /// A message whose payload must follow.
    Message(Sid, PendingMessage),
}

fn parse_line(line: &Line<Op>) -> Result<ParsedLine, ProtocolError> {
    let arguments = &line.arguments[..];
    Ok(ParsedLine::Op(match line.op {
        Op::Msg => return parse_msg(arguments),
        Op::Hmsg => return parse_hmsg(arguments),
        Op::Ping => ServerOp::Ping,
        Op::Pong => ServerOp::Pong,
        Op::Ok => ServerOp::Ok,
        Op::Err => ServerOp::Err(text(unquoted(arguments))),
        Op::Info => ServerOp::Info(Box::new(
            serde_json::from_slice(arguments)
                .map_err(|_| ProtocolError::BadArguments("INFO needs a JSON object"))?,
        )),
    }))
}

fn unquoted(text: &[u8]) -> &[u8] {
    text.strip_prefix(b"'").and_then(|text| text.strip_suffix(b"'")).unwrap_or(text)
}

/// Parses `<subject> <sid> [reply] <size>`.
fn parse_msg(line: &[u8]) -> Result<ParsedLine, ProtocolError> {
    let (subject, sid, reply, size) = match split_arguments::<4>(line) {
        Some(([subject, sid, size, _], 3)) => (subject, sid, None, size),
        Some(([subject, sid, reply, size], 4)) => (subject, sid, Some(reply), size),
        _ => return Err(ProtocolError::BadArguments("MSG needs <subject> <sid> [reply] <size>")),
    };
    let size = parse_size(size).ok_or(ProtocolError::BadArguments("MSG with a bad size"))?;
    let subject = text(subject);
    let reply = reply.map(text);
    Ok(ParsedLine::Message(text(sid), PendingMessage { subject, reply, header_len: None, size }))
}

/// Parses `<subject> <sid> [reply] <header size> <total size>`.
fn parse_hmsg(line: &[u8]) -> Result<ParsedLine, ProtocolError> {
    let (subject, sid, reply, header_len, size) = match split_arguments::<5>(line) {
        Some(([subject, sid, header_len, size, _], 4)) => (subject, sid, None, header_len, size),
        Some(([subject, sid, reply, header_len, size], 5)) => {
            (subject, sid, Some(reply), header_len, size)
        }
        _ => {
            let usage = "HMSG needs <subject> <sid> [reply] <header size> <total size>";
            return Err(ProtocolError::BadArguments(usage));
        }
    };
    let (header_len, size) = match (parse_size(header_len), parse_size(size)) {
        (Some(header_len), Some(size)) if header_len <= size => (Some(header_len), size),
        _ => return Err(ProtocolError::BadArguments("HMSG with a bad size")),
    };
    let subject = text(subject);
    let reply = reply.map(text);
    Ok(ParsedLine::Message(text(sid), PendingMessage { subject, reply, header_len, size }))
}
