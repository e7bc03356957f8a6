//! Descriptions of frames, by protocol: client, server, route, leaf link, gateway, Raft. `role` is what the
//! receiver was for the frame's message when that was sent.

use windtunnel_engine::client::Delivery;
use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::{Account, GatewayOp, LeafOp, RaftFrame, RouteOp};
use windtunnel_engine::world::results::{Circumstance, Past};

use super::api_name::api_name;
use super::bucket;
use super::pulls_and_acks::{AckMessage, Pull};
use super::reply::{Reply, error_text, has_or_already_has, kind_of_reply};
use crate::base::traffic_class::is_api;
use crate::model::caption_builder::{CaptionBuilder, inbox_owner};

/// The words before and after a message that goes over a kind of link.
#[derive(Clone, Copy)]
struct LinkWords {
    verb: &'static str,
    preposition: &'static str,
}

const ROUTE: LinkWords = LinkWords { verb: " routes ", preposition: " to " };
const GATEWAY: LinkWords = LinkWords { verb: " sends ", preposition: " over the gateway to " };
const LEAF_LINK: LinkWords = LinkWords { verb: " sends ", preposition: " over the leaf link to " };

pub(super) fn client_op(
    past: Past<'_>,
    out: CaptionBuilder,
    op: &ClientOp,
    to: ProcId,
) -> CaptionBuilder {
    match op {
        ClientOp::Pub(message) if is_api(&message.subject) => match Pull::from_message(message) {
            Some(pull) => pull.describe(past, out, to),
            None => out
                .text(" sends ")
                .process(past, to)
                .text(" an API request: ")
                .code(&api_name(&message.subject)),
        },
        ClientOp::Pub(message) if message.subject.starts_with("$JS.ACK.") => {
            match AckMessage::from_message(message) {
                Some(answered) => answered.describe(past, out, to),
                None => out.text(" sends ").process(past, to).text(" an ack"),
            }
        }
        ClientOp::Pub(message) => match bucket::publishes_message(out, message) {
            Ok(out) => out.text(": it publishes ").message(&message.subject),
            Err(out) => out.text(" publishes ").message(&message.subject),
        }
        .text(" to ")
        .process(past, to),
        ClientOp::Connect(_) => out.text(" sends ").process(past, to).text(" its name and options"),
        ClientOp::Sub { subject, queue, .. } => {
            let out = out.text(" subscribes to ");
            let out = match inbox_owner(subject) {
                Some(_) => out.text("its inbox"),
                None => out.code(subject),
            };
            let out = out.text(" at ").process(past, to);
            match queue {
                Some(queue) => out.text(", in queue group ").code(queue),
                None => out,
            }
        }
        ClientOp::Unsub { .. } => out.text(" unsubscribes at ").process(past, to),
        ClientOp::Ping => describe_ping(past, out, to),
        ClientOp::Pong => describe_pong(past, out, to),
    }
}

pub(super) fn server_op(
    past: Past<'_>,
    out: CaptionBuilder,
    op: &ServerOp,
    to: ProcId,
) -> CaptionBuilder {
    match op {
        ServerOp::Msg { message, .. } => match kind_of_reply(message) {
            Reply::Stored(ack) => {
                out.text(" sends ").process(past, to).text(" the ack: ").code(&ack.stream).text(
                    &format!(" {} the message at sequence {}", has_or_already_has(&ack), ack.seq),
                )
            }
            Reply::Refused => {
                let out = out.text(" tells ").process(past, to);
                error_text(out.text(" that the stream rejected the message"), message)
            }
            Reply::NoResponders => {
                out.text(" tells ").process(past, to).text(" that the subject has no responders")
            }
            Reply::Api => out.text(" answers ").process(past, to),
            Reply::ApiError => {
                error_text(out.text(" sends ").process(past, to).text(" an error"), message).fault()
            }
            Reply::Status(status) => {
                let out = out.text(" sends ").process(past, to);
                out.text(" a status message: ").code(&status)
            }
            Reply::Trace => {
                out.text(" gives ").process(past, to).text(" a report on the traced message")
            }
            Reply::Ordinary => {
                let out = out.text(" delivers ").message(&message.subject);
                let out = out.text(" to ").process(past, to);
                match Delivery::from_message(message) {
                    Some(delivery) => out.text(&delivered(message, &delivery)),
                    None => out,
                }
            }
        },
        ServerOp::Info(_) => out.text(" sends ").process(past, to).text(" its name and limits"),
        ServerOp::Ok => out.text(" tells ").process(past, to).text(" that the operation succeeded"),
        ServerOp::Err(text) => {
            out.text(" reports an error to ").process(past, to).text(": ").code(text).fault()
        }
        ServerOp::Ping => describe_ping(past, out, to),
        ServerOp::Pong => describe_pong(past, out, to),
    }
}

pub(super) fn route_op(
    past: Past<'_>,
    out: CaptionBuilder,
    op: &RouteOp,
    to: ProcId,
    role: Option<&Circumstance>,
) -> CaptionBuilder {
    match op {
        RouteOp::Message { account: Account::System, message, .. } => {
            if message.subject.contains(".API.") {
                let out = out.text(" forwards the request to ").process(past, to);
                if role == Some(&Circumstance::ToMetaLeader) {
                    out.text(", the meta leader")
                } else {
                    out
                }
            } else {
                out.text(" sends the reply to ").process(past, to)
            }
        }
        RouteOp::Message { message, to: meant, .. } => {
            passed_on(past, out, message, meant.as_deref(), to, role, ROUTE)
        }
        RouteOp::Info { .. } => out.text(" sends its name to ").process(past, to),
        RouteOp::Sub { subject, .. } => out
            .text(" tells ")
            .process(past, to)
            .text(" that it has a subscriber for ")
            .subject(subject),
        RouteOp::Unsub { subject, .. } => {
            let out = out.text(" tells ").process(past, to).text(" that it has no subscriber for ");
            out.subject(subject)
        }
        RouteOp::Proposal(_) => {
            out.text(" proposes a change to ").process(past, to).text(", the meta leader")
        }
        RouteOp::Raft(raft) => raft_message(past, out, raft, to),
        RouteOp::Relayed(relayed) => {
            route_op(past, out, &relayed.op, relayed.to.unwrap_or(to), role)
        }
        RouteOp::Ping => describe_ping(past, out, to),
        RouteOp::Pong => describe_pong(past, out, to),
    }
}

/// Describes a message that a server forwards to another one. `deliver_subject` is set for a consumer's
/// delivery.
fn passed_on(
    past: Past<'_>,
    out: CaptionBuilder,
    message: &Message,
    deliver_subject: Option<&str>,
    to: ProcId,
    role: Option<&Circumstance>,
    LinkWords { verb, preposition }: LinkWords,
) -> CaptionBuilder {
    let say_to = |out: CaptionBuilder, what: &str| {
        out.text(verb).text(what).text(preposition).process(past, to)
    };
    if let Some(deliver_subject) = deliver_subject {
        let out = out.text(verb).message(&message.subject).text(preposition).process(past, to);
        return out.text(if deliver_subject.starts_with("$JS.M.") {
            ", for a mirror"
        } else if deliver_subject.starts_with("$JS.S.") {
            ", for a stream that sources it"
        } else {
            ", where its receiver is connected"
        });
    }
    let leader = if role == Some(&Circumstance::ToConsumerLeader) { ", its leader" } else { "" };
    match kind_of_reply(message) {
        Reply::Stored(_) => say_to(out, "the ack"),
        Reply::Refused | Reply::ApiError => say_to(out, "the error"),
        Reply::Api => say_to(out, "the reply"),
        Reply::NoResponders => say_to(out, "the error “no responders”"),
        Reply::Status(status) => say_to(out, &format!("the status “{status}”")),
        Reply::Trace => say_to(out, "its report on the traced message"),
        Reply::Ordinary => match (Pull::from_message(message), AckMessage::from_message(message)) {
            (Some(pull), _) => pull.passed_on(past, out, to).text(leader),
            (_, Some(answered)) => answered.passed_on(past, out, to).text(leader),
            _ => routed(past, out.text(verb), message, preposition, to, role),
        },
    }
}

pub(super) fn gateway_op(
    past: Past<'_>,
    out: CaptionBuilder,
    op: &GatewayOp,
    to: ProcId,
    role: Option<&Circumstance>,
) -> CaptionBuilder {
    let tells = |out: CaptionBuilder, what| {
        out.text(" tells ").process(past, to).text(" over the gateway").text(what)
    };
    match op {
        GatewayOp::Message { message, to: None, queues, plain, .. }
            if matches!(kind_of_reply(message), Reply::Ordinary)
                && !message.subject.starts_with("$JS") =>
        {
            let out = out.text(" sends ").message(&message.subject).text(" over the gateway to ");
            let out = out.process(past, to);
            if !*plain && let Some(queue) = queues.first() {
                out.text(", whose cluster is the nearest with a member of ").code(queue)
            } else {
                out.text(", whose cluster has a subscriber for it")
            }
        }
        GatewayOp::Message { message, .. } if is_api(&message.subject) => out
            .text(" forwards the API request ")
            .code(&api_name(&message.subject))
            .text(" over the gateway to ")
            .process(past, to),
        GatewayOp::Message { message, to: meant, .. } => {
            passed_on(past, out, message, meant.as_deref(), to, role, GATEWAY)
        }
        GatewayOp::Relayed(relayed) => {
            let meant = relayed.to.unwrap_or(to);
            let out = route_op(past, out, &relayed.op, meant, role).text(", over the gateway");
            if meant == to { out } else { out.text(" via ").process(past, to) }
        }
        GatewayOp::Info { .. } | GatewayOp::Connect { .. } => {
            out.text(" sends its name over the gateway to ").process(past, to)
        }
        GatewayOp::Servers { .. } => tells(out, " which servers in its cluster are up"),
        GatewayOp::Sub { subject, .. } => {
            tells(out, " that its cluster has a subscriber for ").subject(subject)
        }
        GatewayOp::Unsub { subject, .. } => {
            tells(out, " that its cluster has no subscriber for ").subject(subject)
        }
        GatewayOp::Ping => describe_ping(past, out, to).text(", over the gateway"),
        GatewayOp::Pong => describe_pong(past, out, to).text(", over the gateway"),
    }
}

pub(super) fn leaf_op(
    past: Past<'_>,
    out: CaptionBuilder,
    op: &LeafOp,
    to: ProcId,
    role: Option<&Circumstance>,
) -> CaptionBuilder {
    match op {
        LeafOp::Message { message, .. } if is_api(&message.subject) => out
            .text(" forwards the API request ")
            .code(&api_name(&message.subject))
            .text(" over the leaf link to ")
            .process(past, to),
        LeafOp::Message { message, to: meant, .. } => {
            passed_on(past, out, message, meant.as_deref(), to, role, LEAF_LINK)
        }
        LeafOp::Info(_) => out.text(" sends its name over the leaf link to ").process(past, to),
        LeafOp::Connect(_) => out.text(" connects to ").process(past, to).text(" as a leaf node"),
        LeafOp::Sub { subject, .. } => {
            let out = out.text(" tells ").process(past, to);
            if subject.starts_with("$LDS.") {
                return out.text(
                    " its loop detection subject. If that comes back, the leaf links form a loop",
                );
            }
            match domain_of(subject) {
                Some(domain) => out.text(" that it can reach the API of domain ").code(domain),
                None => out.text(" that its side has a subscriber for ").subject(subject),
            }
        }
        LeafOp::Unsub { subject, .. } => {
            let out = out.text(" tells ").process(past, to);
            out.text(" that its side has no subscriber for ").subject(subject)
        }
        LeafOp::Err(text) => {
            out.text(" reports an error to ").process(past, to).text(": ").code(text).fault()
        }
        LeafOp::Ping => describe_ping(past, out, to),
        LeafOp::Pong => describe_pong(past, out, to),
    }
}

/// Returns the domain in `$JS.<domain>.API.…`.
fn domain_of(subject: &str) -> Option<&str> {
    let (domain, rest) = subject.strip_prefix("$JS.")?.split_once('.')?;
    rest.starts_with("API.").then_some(domain)
}

/// Returns ": sequence 3, delivery attempt 2", or its meaning for a bucket or an object store.
fn delivered(message: &Message, delivery: &Delivery) -> String {
    match delivery.deliveries {
        0 | 1 => bucket::delivered(message, delivery.stream_seq)
            .unwrap_or_else(|| format!(": sequence {}", delivery.stream_seq)),
        n => format!(": sequence {}, delivery attempt {n}", delivery.stream_seq),
    }
}

/// Adds "orders.new to n1, the leader of ORDERS".
fn routed(
    past: Past<'_>,
    out: CaptionBuilder,
    message: &Message,
    preposition: &str,
    to: ProcId,
    role: Option<&Circumstance>,
) -> CaptionBuilder {
    let out = out.message(&message.subject).text(preposition).process(past, to);
    match role {
        Some(Circumstance::ToStreamLeader(name)) => {
            out.text(", the leader of ").stream(past.cluster_of(to), name)
        }
        _ => out.text(", which has a subscriber for it"),
    }
}

pub(super) fn raft_message(
    past: Past<'_>,
    out: CaptionBuilder,
    raft: &RaftFrame,
    to: ProcId,
) -> CaptionBuilder {
    let group = |out: CaptionBuilder| out.group(past, &raft.group, to);
    match &raft.message {
        raft::Message::Append { entries, commit, .. } if entries.is_empty() => {
            group(out.text(" tells ").process(past, to).text(" that it still leads "))
                .text(&format!(" and that its log is committed up to entry {commit}"))
        }
        raft::Message::Append { entries, .. } => {
            let first = entries.first().map(|e| e.index);
            let last = entries.last().map(|e| e.index);
            let what = indexes(first, last);
            group(out.text(" sends ").process(past, to).text(&what).text(" of the log for "))
        }
        raft::Message::AppendResponse { success: true, index, .. } => {
            group(out.text(" tells ").process(past, to).text(" that it has the log for "))
                .text(&format!(" up to entry {index}"))
        }
        raft::Message::AppendResponse { index, .. } => {
            let out = out.text(" rejects the append from ").process(past, to);
            group(out.text(" and asks for the log for ")).text(&format!(" after entry {index}"))
        }
        raft::Message::VoteRequest { term, .. } => {
            group(out.text(" asks ").process(past, to).text(" for its vote to lead "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::VoteResponse { granted: true, term, .. } => {
            group(out.text(" votes for ").process(past, to).text(" as the leader of "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::VoteResponse { term, .. } => {
            group(out.text(" does not vote for ").process(past, to).text(" as the leader of "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::InstallSnapshot { last_index, .. } => {
            group(out.text(" sends ").process(past, to).text(" a snapshot of "))
                .text(&format!(", up to entry {last_index} of the log"))
        }
    }
}

fn indexes(first: Option<u64>, last: Option<u64>) -> String {
    match (first, last) {
        (Some(first), Some(last)) if first < last => format!(" entries {first} to {last}"),
        (Some(first), _) => format!(" entry {first}"),
        _ => " no new entry".to_owned(),
    }
}

fn describe_ping(past: Past<'_>, out: CaptionBuilder, to: ProcId) -> CaptionBuilder {
    out.text(" asks ").process(past, to).text(" whether it is still there")
}

fn describe_pong(past: Past<'_>, out: CaptionBuilder, to: ProcId) -> CaptionBuilder {
    out.text(" tells ").process(past, to).text(" that it is still there")
}
