//! Descriptions of frames, by protocol: client, server, route, leaf link, Raft.

use crate::client::Delivery;
use crate::jetstream::raft;
use crate::kernel::ProcId;
use crate::nats::Message;
use crate::nats::protocol::{ClientOp, ServerOp};
use crate::server::{Account, LeafOp, RaftFrame, RouteOp};
use crate::view::Entity;
use crate::view::base::names::Cast;
use crate::view::base::traffic_class::is_api;
use crate::view::model::caption_builder::{Say, inbox};

use super::api_name::api_name;
use super::bucket;
use super::reply::{Reply, error_text, has, kind_of_reply};
use super::work::{Answered, Pull};

pub(super) fn client_op(cast: Cast<'_>, say: Say, op: &ClientOp, to: ProcId) -> Say {
    match op {
        ClientOp::Pub(message) if is_api(&message.subject) => match Pull::of(message) {
            Some(pull) => pull.asks(cast, say, to),
            None => say
                .text(" sends ")
                .who(cast, to)
                .text(" an API request: ")
                .code(&api_name(&message.subject)),
        },
        ClientOp::Pub(message) if message.subject.starts_with("$JS.ACK.") => {
            match Answered::of(message) {
                Some(answered) => answered.says(cast, say, to),
                None => say.text(" sends ").who(cast, to).text(" an ack"),
            }
        }
        ClientOp::Pub(message) => match bucket::publishes_message(say, message) {
            Ok(say) => say.text(": it publishes ").message(&message.subject),
            Err(say) => say.text(" publishes ").message(&message.subject),
        }
        .text(" to ")
        .who(cast, to),
        ClientOp::Connect(_) => say.text(" sends ").who(cast, to).text(" its name and options"),
        ClientOp::Sub { subject, queue, .. } => {
            let say = say.text(" subscribes to ");
            let say = match inbox(subject) {
                Some(_) => say.text("its inbox"),
                None => say.code(subject),
            };
            let say = say.text(" at ").who(cast, to);
            match queue {
                Some(queue) => say.text(", in queue group ").code(queue),
                None => say,
            }
        }
        ClientOp::Unsub { .. } => say.text(" unsubscribes at ").who(cast, to),
        ClientOp::Ping => pings(cast, say, to),
        ClientOp::Pong => pongs(cast, say, to),
    }
}

pub(super) fn server_op(cast: Cast<'_>, say: Say, op: &ServerOp, to: ProcId) -> Say {
    match op {
        ServerOp::Msg { message, .. } => match kind_of_reply(message) {
            Reply::Stored(ack) => say
                .text(" sends ")
                .who(cast, to)
                .text(" the ack: ")
                .code(&ack.stream)
                .text(&format!(" {} the message as sequence {}", has(&ack), ack.seq)),
            Reply::Refused => {
                let say = say.text(" tells ").who(cast, to);
                error_text(say.text(" that the stream rejected the message"), message)
            }
            Reply::NoResponders => say
                .text(" tells ")
                .who(cast, to)
                .text(" at once that the subject has no responders"),
            Reply::Api => say.text(" answers ").who(cast, to),
            Reply::ApiError => {
                error_text(say.text(" sends ").who(cast, to).text(" an error"), message).fault()
            }
            Reply::Status(status) => {
                let say = say.text(" sends ").who(cast, to);
                say.text(" a status, not a message: ").code(&status)
            }
            Reply::Trace => {
                say.text(" gives ").who(cast, to).text(" a report of the traced message")
            }
            Reply::No => {
                let say = say.text(" delivers ").message(&message.subject);
                let say = say.text(" to ").who(cast, to);
                match Delivery::of(message) {
                    Some(delivery) => say.text(&delivered(message, &delivery)),
                    None => say,
                }
            }
        },
        ServerOp::Info(_) => say.text(" sends ").who(cast, to).text(" its name and limits"),
        ServerOp::Ok => say.text(" tells ").who(cast, to).text(" that it is done"),
        ServerOp::Err(text) => {
            say.text(" reports an error to ").who(cast, to).text(": ").code(text).fault()
        }
        ServerOp::Ping => pings(cast, say, to),
        ServerOp::Pong => pongs(cast, say, to),
    }
}

pub(super) fn route_op(cast: Cast<'_>, say: Say, op: &RouteOp, to: ProcId) -> Say {
    match op {
        RouteOp::Message { account: Account::System, message, .. } => {
            if message.subject.contains(".API.") {
                let say = say.text(" passes the request on to ").who(cast, to);
                if leads_meta(cast, to) { say.text(", the meta leader") } else { say }
            } else {
                say.text(" sends the answer to ").who(cast, to)
            }
        }
        RouteOp::Message { message, to: meant, .. } => {
            passed_on(cast, say, message, meant.as_deref(), to, false)
        }
        RouteOp::Info { .. } => say.text(" sends its name to ").who(cast, to),
        RouteOp::Sub { subject, .. } => say
            .text(" tells ")
            .who(cast, to)
            .text(" that it has a subscriber for ")
            .subject(subject),
        RouteOp::Unsub { subject, .. } => {
            let say = say.text(" tells ").who(cast, to).text(" that it has no subscriber for ");
            say.subject(subject)
        }
        RouteOp::Proposal(_) => {
            say.text(" proposes a change to ").who(cast, to).text(", the meta leader")
        }
        RouteOp::Raft(_) => say,
        RouteOp::Ping => pings(cast, say, to),
        RouteOp::Pong => pongs(cast, say, to),
    }
}

/// Describes a message that a server forwards to another server of its cluster or over a leaf link.
fn passed_on(
    cast: Cast<'_>,
    say: Say,
    message: &Message,
    meant: Option<&str>,
    to: ProcId,
    to_leaf: bool,
) -> Say {
    let (verb, over) =
        if to_leaf { (" sends ", " over the leaf link to ") } else { (" routes ", " to ") };
    let say_to = |say: Say, what: &str| say.text(verb).text(what).text(over).who(cast, to);
    if let Some(meant) = meant {
        let say = say.text(verb).message(&message.subject).text(over).who(cast, to);
        return say.text(match meant {
            _ if meant.starts_with("$JS.M.") => ", for a mirror",
            _ if meant.starts_with("$JS.S.") => ", for a stream that sources it",
            _ => ", where its receiver is connected",
        });
    }
    match kind_of_reply(message) {
        Reply::Stored(_) => say_to(say, "the ack"),
        Reply::Refused | Reply::ApiError => say_to(say, "the error"),
        Reply::Api => say_to(say, "the answer"),
        Reply::NoResponders => say_to(say, "the error “no responders”"),
        Reply::Status(status) => say_to(say, &format!("the status “{status}”")),
        Reply::Trace => say_to(say, "its report of the traced message"),
        Reply::No => match (Pull::of(message), Answered::of(message)) {
            (Some(pull), _) => pull.passed_on(cast, say, to),
            (_, Some(answered)) => answered.passed_on(cast, say, to),
            _ => routed(cast, say.text(verb), message, over, to),
        },
    }
}

pub(super) fn leaf_op(cast: Cast<'_>, say: Say, op: &LeafOp, to: ProcId) -> Say {
    match op {
        LeafOp::Message { message, .. } if is_api(&message.subject) => say
            .text(" passes the API request ")
            .code(&api_name(&message.subject))
            .text(" over the leaf link to ")
            .who(cast, to),
        LeafOp::Message { message, to: meant, .. } => {
            passed_on(cast, say, message, meant.as_deref(), to, true)
        }
        LeafOp::Info(_) => say.text(" sends its name over the leaf link to ").who(cast, to),
        LeafOp::Connect(_) => say.text(" connects to ").who(cast, to).text(" as its leaf"),
        LeafOp::Sub { subject, .. } => {
            let say = say.text(" tells ").who(cast, to);
            match domain_of(subject) {
                _ if subject.starts_with("$LDS.") => {
                    say.text(" its loop mark. If the mark comes back, the leaf links form a loop")
                }
                Some(domain) => say.text(" that it reaches the API of domain ").code(domain),
                None => say.text(" that its side has a subscriber for ").subject(subject),
            }
        }
        LeafOp::Unsub { subject, .. } => {
            let say = say.text(" tells ").who(cast, to);
            say.text(" that its side has no subscriber for ").subject(subject)
        }
        LeafOp::Err(text) => {
            say.text(" reports an error to ").who(cast, to).text(": ").code(text).fault()
        }
        LeafOp::Ping => pings(cast, say, to),
        LeafOp::Pong => pongs(cast, say, to),
    }
}

/// Returns the domain in `$JS.<domain>.API.…`.
fn domain_of(subject: &str) -> Option<&str> {
    let (domain, rest) = subject.strip_prefix("$JS.")?.split_once('.')?;
    rest.starts_with("API.").then_some(domain)
}

/// Returns ": sequence 3, delivery number 2", or its meaning for a bucket or an object store.
fn delivered(message: &Message, delivery: &Delivery) -> String {
    match delivery.deliveries {
        0 | 1 => bucket::delivered(message, delivery.stream_seq)
            .unwrap_or_else(|| format!(": sequence {}", delivery.stream_seq)),
        n => format!(": sequence {}, delivery number {n}", delivery.stream_seq),
    }
}

/// Adds "orders.new to n1, the leader of ORDERS".
fn routed(cast: Cast<'_>, say: Say, message: &Message, over: &str, to: ProcId) -> Say {
    let say = say.message(&message.subject).text(over).who(cast, to);
    match cast.stream_for(to, &message.subject) {
        Some((Entity::Stream { cluster, name }, Some(leader))) if leader == to => {
            say.text(", the leader of ").stream(cluster, &name)
        }
        _ => say.text(", which has a subscriber for it"),
    }
}

pub(super) fn raft_message(cast: Cast<'_>, say: Say, raft: &RaftFrame, to: ProcId) -> Say {
    let group = |say: Say| say.group(cast, &raft.group, to);
    match &raft.message {
        raft::Message::Append { entries, commit, .. } if entries.is_empty() => {
            group(say.text(" tells ").who(cast, to).text(" that it still leads "))
                .text(&format!(", and that its log is committed up to entry {commit}"))
        }
        raft::Message::Append { entries, .. } => {
            let (first, last) = (entries.first().map(|e| e.index), entries.last().map(|e| e.index));
            let what = indexes(first, last);
            group(say.text(" sends ").who(cast, to).text(&what).text(" of the log of "))
        }
        raft::Message::AppendResponse { success: true, index, .. } => {
            group(say.text(" tells ").who(cast, to).text(" that it has the log of "))
                .text(&format!(" up to entry {index}"))
        }
        raft::Message::AppendResponse { index, .. } => {
            let say = say.text(" rejects the append of ").who(cast, to);
            group(say.text(", and asks for the log of ")).text(&format!(" after entry {index}"))
        }
        raft::Message::VoteRequest { term, .. } => {
            group(say.text(" asks ").who(cast, to).text(" for its vote, to lead "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::VoteResponse { granted: true, term, .. } => {
            group(say.text(" votes for ").who(cast, to).text(" as the leader of "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::VoteResponse { term, .. } => {
            group(say.text(" does not vote for ").who(cast, to).text(" as the leader of "))
                .text(&format!(" in term {term}"))
        }
        raft::Message::InstallSnapshot { last_index, .. } => {
            group(say.text(" sends ").who(cast, to).text(" a snapshot of "))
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

fn leads_meta(cast: Cast<'_>, process: ProcId) -> bool {
    cast.world()
        .server(process)
        .and_then(|server| server.meta())
        .is_some_and(|meta| meta.is_leader())
}

fn pings(cast: Cast<'_>, say: Say, to: ProcId) -> Say {
    say.text(" asks ").who(cast, to).text(" whether it is still there")
}

fn pongs(cast: Cast<'_>, say: Say, to: ProcId) -> Say {
    say.text(" tells ").who(cast, to).text(" that it is still there")
}
