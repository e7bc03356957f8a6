//! Frames as protocol lines.
//!
//! The client protocol comes from the one codec of the `nats` layer, byte by byte. Between servers the
//! protocol lines are those of routes and gateways (`RMSG`, `RS+`, `RS-`); Raft's messages are binary there,
//! so their fields are written out.

use std::sync::Arc;

use serde::Serialize;
use serde_json::json;
use windtunnel_engine::jetstream::raft::{self, EntryData};
use windtunnel_engine::kernel::{EventKind, ProcessTypes};
use windtunnel_engine::nats::codec::{write_client_op, write_server_op};
use windtunnel_engine::nats::go_json;
use windtunnel_engine::nats::{Message, Subject};
use windtunnel_engine::server::{
    Account, DOMAIN_QUEUE, Frame, GatewayOp, GroupEntry, LeafOp, META, MetaCommand, MoveStep,
    RaftFrame, RouteOp,
};
use windtunnel_engine::world::{Event, Node};
use windtunnel_model::WireLine;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::Names;
use windtunnel_query::streams::stream_content::{command_text, consumer_command_text};
use windtunnel_text::{count, escaped};

use super::gateway_reply::with_prefixes;

/// The highest number of characters shown of a line.
const MAX_LINE_CHARS: usize = 4_000;
/// The number of bytes of a body that are searched for line breaks. A longer body is usually a binary chunk
/// of an object.
const MAX_BYTES_SPLIT: usize = 16 << 10;
/// The highest number of lines that are split off a body. The rest is shown as one more.
const MAX_LINES_SPLIT: usize = 100;

/// A frame as text.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WireText {
    /// The protocol line without its end.
    pub line: String,
    /// Header block and payload, or the fields of a binary payload, a line each.
    pub body: Vec<String>,
    /// The number of bytes on the wire.
    pub bytes: usize,
}

impl WireText {
    /// Returns the whole text, for copying.
    pub fn all(&self) -> String {
        [std::slice::from_ref(&self.line), &self.body].concat().join("\n")
    }
}

/// Returns the frame that was sent with an event, as a line of the wire view; none for other events.
pub fn line(names: Names<'_>, event: &Event, highlighted: bool) -> Option<WireLine> {
    let EventKind::Sent { to, frame, .. } = &event.kind else { return None };
    let text = sent_text(names, event, frame);
    let (verb, rest) = text.line.split_once(' ').unwrap_or((&text.line, ""));
    Some(WireLine {
        event: event.id,
        at: event.at,
        from: names.name(event.place),
        to: names.name(*to),
        link: link(frame),
        verb: verb.to_owned(),
        rest: rest.to_owned(),
        body: text.body,
        bytes: text.bytes,
        class: Class::from_event(names.trace(), event).unwrap_or(Class::Protocol),
        highlighted,
        now: false,
    })
}

/// Returns the kind of link between servers that a frame takes; none for the connection of an app.
pub const fn link(frame: &Frame) -> Option<&'static str> {
    match frame {
        Frame::Client(_) | Frame::Server(_) => None,
        Frame::Route(_) => Some("route"),
        Frame::Leaf(_) => Some("leaf link"),
        Frame::Gateway(_) => Some("gateway"),
    }
}

/// Returns the frame that was sent with an event as text, with the parts that depend on earlier events.
pub fn sent_text(names: Names<'_>, event: &Event, frame: &Frame) -> WireText {
    wire_text(with_prefixes(names, event).as_ref().unwrap_or(frame))
}

/// Returns a frame as text.
pub fn wire_text(frame: &Frame) -> WireText {
    let mut bytes = Vec::new();
    match frame {
        Frame::Client(op) => write_client_op(op, &mut bytes),
        Frame::Server(op) => write_server_op(op, &mut bytes),
        Frame::Route(RouteOp::Message { account, message, to, queues, origin, .. }) => {
            // A message from a leaf node names the leaf's cluster.
            let (verb, prefix) = match origin {
                Some(origin) => ("LMSG", format!("{origin} {}", account.name())),
                None => ("RMSG", account.name().to_owned()),
            };
            write_routed([verb, &prefix], message, to.as_ref(), queues, &mut bytes);
        }
        Frame::Leaf(LeafOp::Message { message, to, queues, .. }) => {
            let queues: Vec<Subject> = leaf_queues(queues.iter()).cloned().collect();
            write_routed(["LMSG", ""], message, to.as_ref(), &queues, &mut bytes);
        }
        Frame::Leaf(op) => bytes = format!("{}\r\n", leaf_line(op)).into_bytes(),
        Frame::Route(RouteOp::Relayed(relayed)) | Frame::Gateway(GatewayOp::Relayed(relayed)) => {
            return wire_text(&Frame::Route(relayed.op.clone()));
        }
        Frame::Gateway(GatewayOp::Message { message, to, queues, .. }) => {
            write_routed(
                ["RMSG", Account::Global.name()],
                message,
                to.as_ref(),
                queues,
                &mut bytes,
            );
        }
        Frame::Gateway(op) => bytes = format!("{}\r\n", gateway_line(op)).into_bytes(),
        Frame::Route(RouteOp::Raft(raft)) => return raft_text(frame, raft),
        Frame::Route(op) => bytes = format!("{}\r\n", route_line(op)).into_bytes(),
    }
    split_into_lines(&bytes)
}

/// Splits the bytes of a frame into the protocol line and the lines after it.
fn split_into_lines(bytes: &[u8]) -> WireText {
    let end = bytes.windows(2).position(|pair| pair == b"\r\n").unwrap_or(bytes.len());
    let (line, rest) = bytes.split_at(end);
    let rest = rest.strip_prefix(b"\r\n").unwrap_or(rest);
    let rest = rest.strip_suffix(b"\r\n").unwrap_or(rest);
    let mut body = Vec::new();
    let mut from = 0;
    for at in 0..rest.len().saturating_sub(1).min(MAX_BYTES_SPLIT) {
        if body.len() == MAX_LINES_SPLIT {
            break;
        }
        if rest.get(at..at + 2) == Some(b"\r\n") && at >= from {
            body.push(escaped(&rest[from..at], MAX_LINE_CHARS));
            from = at + 2;
        }
    }
    if from < rest.len() {
        body.push(escaped(&rest[from..], MAX_LINE_CHARS));
    }
    WireText { line: escaped(line, MAX_LINE_CHARS).trim_end().to_owned(), body, bytes: bytes.len() }
}

fn write_routed(
    [verb, prefix]: [&str; 2],
    message: &Message,
    to: Option<&Subject>,
    queues: &[Subject],
    out: &mut Vec<u8>,
) {
    let verb = if message.headers.is_some() { "HMSG" } else { verb };
    let mut words = vec![verb];
    words.extend(Some(prefix).filter(|prefix| !prefix.is_empty()));
    words.push(to.unwrap_or(&message.subject));
    // A consumer's message has its own subject after the one for its acknowledgement.
    let reply = message.reply.as_ref().map(|reply| match to {
        Some(_) => format!("{reply}@{}", message.subject),
        None => reply.to_string(),
    });
    // With queue groups, `+` announces a reply subject and `|` its absence.
    if !queues.is_empty() {
        words.push(if reply.is_some() { "+" } else { "|" });
    }
    words.extend(reply.as_deref());
    words.extend(queues.iter().map(|queue| &**queue));
    let mut line = words.join(" ");
    if let Some(headers) = &message.headers {
        line.push_str(&format!(" {}", headers.len()));
    }
    line.push_str(&format!(" {}\r\n", message.size()));
    out.extend_from_slice(line.as_bytes());
    if let Some(headers) = &message.headers {
        out.extend_from_slice(headers.block());
    }
    out.extend_from_slice(&message.payload);
    out.extend_from_slice(b"\r\n");
}

fn route_line(op: &RouteOp) -> String {
    match op {
        RouteOp::Info { name } => format!("INFO {}", json!({ "server_name": name })),
        RouteOp::Sub { account, subject, queue, weight, origin } => {
            let queue = queue.as_ref().map_or_else(String::new, |q| format!(" {q} {weight}"));
            format!("{} {subject}{queue}", interest_verb("+", *account, origin.as_deref()))
        }
        RouteOp::Unsub { account, subject, queue, origin } => {
            let queue = queue.as_ref().map_or_else(String::new, |queue| format!(" {queue}"));
            format!("{} {subject}{queue}", interest_verb("-", *account, origin.as_deref()))
        }
        RouteOp::Proposal(command) => format!("RMSG $SYS $NRG.P.{META} {}", meta_text(command)),
        RouteOp::Ping => "PING".to_owned(),
        RouteOp::Pong => "PONG".to_owned(),
        RouteOp::Message { .. } | RouteOp::Raft(_) | RouteOp::Relayed(_) => String::new(),
    }
}

fn gateway_line(op: &GatewayOp) -> String {
    let interest = |subject: &Subject, queue: &Option<Subject>, weight| {
        route_line(&RouteOp::interest(subject.clone(), queue.clone(), weight, None))
    };
    match op {
        GatewayOp::Info { name, cluster } => {
            format!("INFO {}", json!({ "server_name": name, "gateway": cluster }))
        }
        GatewayOp::Connect { name, cluster } => {
            format!("CONNECT {}", json!({ "name": name, "gateway": cluster }))
        }
        GatewayOp::Servers { connected, stopped } => {
            format!(
                "RMSG $SYS $SYS.SERVER.*.STATSZ {} connected, {} stopped",
                connected.len(),
                stopped.len()
            )
        }
        GatewayOp::Sub { subject, queue } => interest(subject, queue, 1),
        GatewayOp::Unsub { subject, queue } => interest(subject, queue, 0),
        GatewayOp::Ping => "PING".to_owned(),
        GatewayOp::Pong => "PONG".to_owned(),
        GatewayOp::Message { .. } | GatewayOp::Relayed(_) => String::new(),
    }
}

/// Returns the start of a route's subscribe or unsubscribe line: `RS` for the server's own interest, `LS` for
/// that of a leaf cluster.
fn interest_verb(sign: &str, account: Account, origin: Option<&str>) -> String {
    match origin {
        Some(origin) => format!("LS{sign} {origin} {}", account.name()),
        None => format!("RS{sign} {}", account.name()),
    }
}

/// Returns the queue groups on the wire: all but the internal one that stands for a domain.
fn leaf_queues<'a>(queues: impl Iterator<Item = &'a Subject>) -> impl Iterator<Item = &'a Subject> {
    queues.filter(|queue| ***queue != *DOMAIN_QUEUE)
}

fn leaf_line(op: &LeafOp) -> String {
    #[derive(Serialize)]
    struct Body<'a> {
        server_name: &'a str,
        cluster: &'a str,
        #[serde(skip_serializing_if = "Option::is_none")]
        domain: Option<&'a str>,
    }
    let verb = op.verb();
    match op {
        LeafOp::Info(info) | LeafOp::Connect(info) => {
            let body = Body {
                server_name: &info.name,
                cluster: &info.cluster,
                domain: info.domain.as_deref(),
            };
            format!("{verb} {}", go_json::to_json_text(&body))
        }
        LeafOp::Sub { subject, queue, weight } => {
            let queue = leaf_queues(queue.iter()).next();
            let queue = queue.map_or_else(String::new, |queue| format!(" {queue} {weight}"));
            format!("{verb} {subject}{queue}")
        }
        LeafOp::Unsub { subject, queue } => {
            let queue = leaf_queues(queue.iter()).next();
            let queue = queue.map_or_else(String::new, |queue| format!(" {queue}"));
            format!("{verb} {subject}{queue}")
        }
        LeafOp::Err(text) => format!("{verb} '{text}'"),
        LeafOp::Ping | LeafOp::Pong | LeafOp::Message { .. } => verb.to_owned(),
    }
}

/// Returns a Raft message: the line that carries it, and its fields.
fn raft_text(frame: &Frame, raft: &RaftFrame) -> WireText {
    let group = &raft.group;
    let mut body = vec![format!("term        {}", raft.message.term())];
    let mut field = |name: &str, value: String| body.push(format!("{name:<11} {value}"));
    let subject = match &raft.message {
        raft::Message::Append { commit, prev_term, prev_index, entries, .. } => {
            field("commit", commit.to_string());
            field("previous", format!("index {prev_index} of term {prev_term}"));
            field("entries", entries.len().to_string());
            for entry in entries.iter() {
                field(&format!("  {}", entry.index), entry_text(&entry.data));
            }
            format!("$NRG.AE.{group}")
        }
        raft::Message::AppendResponse { index, success, .. } => {
            field("index", index.to_string());
            field("success", success.to_string());
            format!("$NRG.R.{group}")
        }
        raft::Message::VoteRequest { last_term, last_index, .. } => {
            field("last", format!("index {last_index} of term {last_term}"));
            format!("$NRG.V.{group}")
        }
        raft::Message::VoteResponse { granted, empty, .. } => {
            field("granted", granted.to_string());
            field("empty log", empty.to_string());
            format!("$NRG.R.{group}")
        }
        raft::Message::InstallSnapshot { last_index, last_term, .. } => {
            field("snapshot", format!("up to index {last_index} of term {last_term}"));
            format!("$NRG.CR.{group}")
        }
    };
    let bytes = usize::try_from(Node::wire_len(frame)).unwrap_or(usize::MAX);
    WireText { line: format!("RMSG $SYS {subject}"), body, bytes }
}

/// Describes a command in the meta group's log.
fn meta_text(command: &MetaCommand) -> String {
    match command {
        MetaCommand::Create { assignment, .. } => {
            format!("create stream {}", assignment.config.name)
        }
        MetaCommand::Restore { assignment, .. } => {
            format!("restore stream {}", assignment.config.name)
        }
        MetaCommand::Update { config, .. } => format!("update stream {}", config.name),
        MetaCommand::Delete { stream, .. } => format!("delete stream {stream}"),
        MetaCommand::Move { stream, consumer, .. } => {
            format!("move {} to other servers", moved_text(stream, consumer.as_ref()))
        }
        MetaCommand::Replace { stream, consumer, .. } => {
            format!("replace {} on another server", moved_text(stream, consumer.as_ref()))
        }
        MetaCommand::Step { stream, consumer, step, .. } => {
            let what = moved_text(stream, consumer.as_ref());
            match step {
                MoveStep::Select(_) => format!("move {what}: choose the replicas that stay"),
                MoveStep::Expand => format!("move {what}: add the new servers"),
                MoveStep::Finish => format!("move {what}: done"),
            }
        }
        MetaCommand::CreateConsumer { stream, consumer, .. } => {
            format!("create consumer {consumer} of {stream}")
        }
        MetaCommand::UpdateConsumer { stream, consumer, .. } => {
            format!("update consumer {consumer} of {stream}")
        }
        MetaCommand::DeleteConsumer { stream, consumer, .. } => {
            format!("delete consumer {consumer} of {stream}")
        }
    }
}

/// Names the stream or consumer that moves.
fn moved_text(stream: &str, consumer: Option<&Arc<str>>) -> String {
    match consumer {
        Some(consumer) => format!("consumer {consumer} of {stream}"),
        None => format!("stream {stream}"),
    }
}

/// Describes an entry of a log.
pub fn entry_text(entry: &EntryData<GroupEntry>) -> String {
    match entry {
        EntryData::Normal(GroupEntry::Meta(command)) => meta_text(command),
        EntryData::Normal(GroupEntry::Stream(command)) => command_text(command),
        EntryData::Normal(GroupEntry::Consumer(command)) => consumer_command_text(command),
        EntryData::PeerState(peers) => count(peers.len() as u64, "group member"),
        EntryData::LeaderTransfer(peer) => format!("transfer leadership to member {peer}"),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::nats::protocol::ClientOp;

    use super::*;

    #[test]
    fn a_publish_is_its_exact_bytes() {
        let frame = Frame::Client(ClientOp::Pub(Message::new("orders.new", "{\"id\":101}")));
        let text = wire_text(&frame);
        assert_eq!(text.line, "PUB orders.new 10");
        assert_eq!(text.body, ["{\"id\":101}"]);
        assert_eq!(text.bytes, "PUB orders.new 10\r\n{\"id\":101}\r\n".len());
    }

    #[test]
    fn a_chunk_of_an_object_is_a_short_line() {
        let chunk: Vec<u8> = (0..131_072_u32).map(|n| ((n * 167) >> 3) as u8).collect();
        let text = wire_text(&Frame::Client(ClientOp::Pub(Message::new("$O.a.C.x", chunk))));
        assert_eq!(text.line, "PUB $O.a.C.x 131072");
        assert!(text.all().len() < 4_000, "{}", text.all());
        assert_eq!(text.bytes, 131_072 + "PUB $O.a.C.x 131072\r\n\r\n".len());
    }

    fn routed_line(message: &Message, to: Option<Subject>, queues: Vec<Subject>) -> String {
        let op = RouteOp::Message {
            account: Account::Global,
            message: message.clone(),
            to,
            queues,
            plain: true,
            origin: None,
            reply_to: None,
        };
        wire_text(&Frame::Route(op)).line
    }

    #[test]
    fn a_routed_message_names_account_and_queue_groups() {
        let mut message = Message::new("tasks.x", "y");
        message.reply = Some("_INBOX.1".into());
        assert_eq!(routed_line(&message, None, vec![]), "RMSG $G tasks.x _INBOX.1 1");
        assert_eq!(routed_line(&message, None, vec!["q".into()]), "RMSG $G tasks.x + _INBOX.1 q 1");
        message.reply = None;
        assert_eq!(routed_line(&message, None, vec!["q".into()]), "RMSG $G tasks.x | q 1");
    }

    #[test]
    fn what_a_consumer_delivers_goes_to_its_delivery_subject() {
        let message = Message::new("tasks.x", "y").with_reply("$JS.ACK.S.c.1.1.1.0.0");
        let line = routed_line(&message, Some("_INBOX.1".into()), Vec::new());
        assert_eq!(line, "RMSG $G _INBOX.1 $JS.ACK.S.c.1.1.1.0.0@tasks.x 1");
    }

    #[test]
    fn control_characters_in_a_payload_are_escaped_and_lines_kept_apart() {
        let text = split_into_lines(b"PUB a 5\r\nx\x00\r\ny\r\n");
        assert_eq!(text.body, ["x\\x00", "y"]);
    }
}
