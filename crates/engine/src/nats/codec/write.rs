//! Writes operations as the exact bytes of the protocol. Nothing is validated here: the caller must make
//! sure that subjects are valid.

use crate::nats::Message;
use crate::nats::api::to_json_text;
use crate::nats::protocol::{ClientOp, ServerOp};

/// Appends the bytes that a client library would send for `op`.
pub fn write_client_op(op: &ClientOp, out: &mut Vec<u8>) {
    out.extend_from_slice(op.verb().as_bytes());
    match op {
        ClientOp::Connect(options) => push_argument(out, &to_json_text(&**options)),
        ClientOp::Pub(message) => return push_message(out, message, None),
        ClientOp::Sub { subject, queue, sid } => {
            push_argument(out, subject);
            if let Some(queue) = queue {
                push_argument(out, queue);
            }
            push_argument(out, sid);
        }
        ClientOp::Unsub { sid, max } => {
            push_argument(out, sid);
            if let Some(max) = max {
                push_number(out, *max);
            }
        }
        ClientOp::Ping | ClientOp::Pong => {}
    }
    out.extend_from_slice(b"\r\n");
}

/// Appends the bytes that nats-server would send for `op`.
pub fn write_server_op(op: &ServerOp, out: &mut Vec<u8>) {
    out.extend_from_slice(op.verb().as_bytes());
    match op {
        ServerOp::Info(info) => {
            push_argument(out, &to_json_text(&**info));
            // nats-server's `generateInfoJSON` writes a space here.
            out.push(b' ');
        }
        ServerOp::Msg { sid, message } => return push_message(out, message, Some(sid)),
        ServerOp::Err(text) => {
            out.extend_from_slice(b" '");
            out.extend_from_slice(text.as_bytes());
            out.push(b'\'');
        }
        ServerOp::Ok | ServerOp::Ping | ServerOp::Pong => {}
    }
    out.extend_from_slice(b"\r\n");
}

/// Appends the rest of `PUB`, `HPUB`, `MSG` or `HMSG` after its verb.
fn push_message(out: &mut Vec<u8>, message: &Message, sid: Option<&str>) {
    out.reserve(message.subject.len() + message.size() + 48);
    push_argument(out, &message.subject);
    if let Some(sid) = sid {
        push_argument(out, sid);
    }
    if let Some(reply) = &message.reply {
        push_argument(out, reply);
    }
    if let Some(headers) = &message.headers {
        push_number(out, headers.len() as u64);
    }
    push_number(out, message.size() as u64);
    out.extend_from_slice(b"\r\n");
    if let Some(headers) = &message.headers {
        out.extend_from_slice(headers.block());
    }
    out.extend_from_slice(&message.payload);
    out.extend_from_slice(b"\r\n");
}

/// Appends a space and an argument.
fn push_argument(out: &mut Vec<u8>, argument: &str) {
    out.push(b' ');
    out.extend_from_slice(argument.as_bytes());
}

fn push_number(out: &mut Vec<u8>, number: u64) {
    push_argument(out, itoa::Buffer::new().format(number));
}
