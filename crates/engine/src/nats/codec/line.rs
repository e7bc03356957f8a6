//! The parts that both parsers share: the buffer, control lines, arguments, payloads.

use std::sync::Arc;

use bytes::{Buf as _, Bytes, BytesMut};

use super::ProtocolError;
use crate::nats::{Headers, Message, Subject};

/// The size below which payloads are copied out of the buffer: a few bytes in a message store should not
/// keep a whole read buffer alive.
const COPY_BELOW_BYTES: usize = 512;

/// A verb of the protocol, and what must follow it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Verb<Op> {
    pub(super) text: &'static [u8],
    /// True if a space or tab must follow. Otherwise anything up to the end of the line may.
    pub(super) separated: bool,
    pub(super) op: Op,
}

/// Bytes that arrived and were not parsed yet.
#[derive(Debug, Clone, Default)]
pub(super) struct InputBuffer {
    bytes: BytesMut,
    /// The number of bytes at the start that are known to have no line break.
    scanned: usize,
    /// True after an error: there is nothing to read any more.
    ended: bool,
}

/// A complete control line: its verb and arguments.
#[derive(Debug)]
pub(super) struct Line<Op> {
    pub(super) op: Op,
    /// The rest of the line, without line break and surrounding white space.
    pub(super) arguments: Bytes,
}

impl InputBuffer {
    pub(super) fn feed(&mut self, bytes: &[u8]) {
        if !self.ended {
            self.bytes.extend_from_slice(bytes);
        }
    }

    /// Drops all bytes, and those that arrive later.
    pub(super) fn end(&mut self) {
        *self = Self { ended: true, ..Self::default() };
    }

    /// Takes out the next control line, if it is complete. A wrong verb or an overlong line is an error as
    /// soon as the first offending byte has arrived, even if the line is incomplete.
    pub(super) fn line<Op: Copy>(
        &mut self,
        verbs: &[Verb<Op>],
        max_line: usize,
    ) -> Result<Option<Line<Op>>, ProtocolError> {
        let Some(verb) = self.verb(verbs)? else {
            return Ok(None);
        };
        let verb_len = verb.text.len() + usize::from(verb.separated);
        let from = self.scanned.max(verb_len);
        let unseen = self.bytes.get(from..).unwrap_or_default();
        let end = unseen.iter().position(|&b| b == b'\n').map(|at| from + at);
        let so_far = &self.bytes[..end.unwrap_or(self.bytes.len())];
        let so_far = so_far.strip_suffix(b"\r").unwrap_or(so_far);
        if so_far.len() > verb_len + max_line {
            return Err(ProtocolError::MaxControlLine);
        }
        let Some(end) = end else {
            self.scanned = self.bytes.len();
            return Ok(None);
        };
        self.scanned = 0;
        let mut line = self.bytes.split_to(end + 1);
        line.advance(verb_len.min(end));
        let arguments = line.freeze();
        let trimmed = arguments.trim_ascii();
        let arguments = arguments.slice_ref(trimmed);
        Ok(Some(Line { op: verb.op, arguments }))
    }

    /// Returns the verb at the start of the buffer; `None` if there are too few bytes to tell.
    fn verb<'v, Op>(&self, verbs: &'v [Verb<Op>]) -> Result<Option<&'v Verb<Op>>, ProtocolError> {
        let bytes = &self.bytes[..];
        for verb in verbs {
            let compared_len = bytes.len().min(verb.text.len());
            if !bytes[..compared_len].eq_ignore_ascii_case(&verb.text[..compared_len]) {
                continue;
            }
            return match bytes.get(verb.text.len()) {
                None => Ok(None),
                Some(b' ' | b'\t') => Ok(Some(verb)),
                Some(_) if verb.separated => Err(ProtocolError::UnknownOperation),
                Some(_) => Ok(Some(verb)),
            };
        }
        Err(ProtocolError::UnknownOperation)
    }

    /// Takes out the payload that follows a control line, if all of it and its CRLF have arrived.
    pub(super) fn body(&mut self, size: usize) -> Result<Option<Bytes>, ProtocolError> {
        match self.bytes.get(size..) {
            None | Some([] | [b'\r']) => Ok(None),
            Some([b'\r', b'\n', ..]) => {
                let body = if size < COPY_BELOW_BYTES {
                    let copy = Bytes::copy_from_slice(&self.bytes[..size]);
                    self.bytes.advance(size);
                    copy
                } else {
                    self.bytes.split_to(size).freeze()
                };
                self.bytes.advance(2);
                Ok(Some(body))
            }
            Some(_) => Err(ProtocolError::UnknownOperation),
        }
    }
}

/// A message whose control line has arrived, but not its payload.
#[derive(Debug, Clone)]
pub(super) struct PendingMessage {
    pub(super) subject: Subject,
    pub(super) reply: Option<Subject>,
    /// The length of the headers, if there are any.
    pub(super) header_len: Option<usize>,
    /// The length of headers and payload together.
    pub(super) size: usize,
}

impl PendingMessage {
    /// Returns the message with its payload.
    pub(super) fn message(self, mut body: Bytes) -> Message {
        // NATS's client for JavaScript sends a header length of 0 if there are no headers.
        let headers = self
            .header_len
            .filter(|len| *len > 0)
            .map(|len| Headers::from_block(body.split_to(len)));
        Message { reply: self.reply, headers, ..Message::new(self.subject, body) }
    }
}

/// Splits a line into up to `N` arguments, separated by runs of spaces and tabs, and returns them with their
/// number; unused slots are empty. `None` if there are more.
pub(super) fn split_arguments<const N: usize>(line: &[u8]) -> Option<([&[u8]; N], usize)> {
    let mut arguments = [&[][..]; N];
    let mut count = 0;
    for argument in line.split(|&b| b == b' ' || b == b'\t').filter(|a| !a.is_empty()) {
        *arguments.get_mut(count)? = argument;
        count += 1;
    }
    Some((arguments, count))
}

/// Parses a number as nats-server's `parseSize` does: one to nine digits, nothing else.
pub(super) fn parse_size(text: &[u8]) -> Option<usize> {
    if text.is_empty() || text.len() > 9 {
        return None;
    }
    let mut size = 0;
    for byte in text {
        if !byte.is_ascii_digit() {
            return None;
        }
        size = size * 10 + usize::from(byte - b'0');
    }
    Some(size)
}

/// Converts an argument to text. The server accepts any bytes; here they must be UTF-8, so others are
/// replaced.
pub(super) fn text(argument: &[u8]) -> Arc<str> {
    match std::str::from_utf8(argument) {
        Ok(text) => text.into(),
        Err(_) => String::from_utf8_lossy(argument).into(),
    }
}
