//! Descriptions of frames, by protocol: client, server, route, leaf link, gateway, Raft. `role` is what the
//! receiver was for the frame's message when that was sent.

use windtunnel_engine::client::Delivery;
use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::{Account, GatewayOp, LeafOp, RaftFrame, RouteOp};
use windtunnel_engine::world::results::{Circumstance, Past};
use windtunnel_events::api_name::api_name;
use windtunnel_events::pulls_and_acks::{AckMessage, Pull};
use windtunnel_model::caption_builder::{CaptionBuilder, inbox_owner};
use windtunnel_model::traffic_class::is_api;

use super::bucket;
use super::reply::{Reply, describe_ack, error_text, kind_of_reply};

/// The words before and after a message that goes over a kind of link.
#[derive(Clone, Copy)]
struct LinkWords {
    verb: &'static str,
    preposition: &'static str,
}

const ROUTE: LinkWords = LinkWords { verb: " routes ", preposition: " to " };
const GATEWAY: LinkWords = LinkWords { verb: " sends ", preposition: " over the gateway to " };
const LEAF_LINK: LinkWords = LinkWords { verb: " sends ", preposition: " over the leaf link to " };

const PING: &str = " asks {} whether it is still there";
const PONG: &str = " tells {} that it is still there";

/// The receiver of a frame. Its methods continue a sentence that has begun with the sender's name.
#[derive(Clone, Copy)]
pub(crate) struct Receiver<'a> {
    pub(crate) past: Past<'a>,
    pub(crate) to: ProcId,
    /// Its role as a leader, if that is why it gets the frame.
    pub(crate) role: Option<&'a Circumstance>,
}

impl Receiver<'_> {
    /// Adds text with the receiver's name in the place of `{}`.
    fn say(self, out: CaptionBuilder, text: &'static str) -> CaptionBuilder {
        out.naming(self.past, text, &[self.to])
    }

    pub(crate) fn client_op(self, out: CaptionBuilder, op: &ClientOp) -> CaptionBuilder {
        let Self { past, to, .. } = self;
        match op {
            ClientOp::Pub(message) if is_api(&message.subject) => match Pull::from_message(message)
            {
                Some(pull) => pull.describe(past, self.say(out, " asks {} for "), to),
                None => {
                    self.say(out, " sends {} an API request: ").code(&api_name(&message.subject))
                }
            },
            ClientOp::Pub(message) if message.subject.starts_with("$JS.ACK.") => {
                match AckMessage::from_message(message) {
                    Some(answered) => answered.describe(past, self.say(out, " sends {} "), to),
                    None => self.say(out, " sends {} an ack"),
                }
            }
            ClientOp::Pub(message) => {
                let header = |name: &str| message.header(name);
                let out = match bucket::publishes(out, &message.subject, header, &message.payload) {
                    Ok(out) => out.text(": it publishes "),
                    Err(out) => out.text(" publishes "),
                };
                self.say(out.message(&message.subject), " to {}")
            }
            ClientOp::Connect(_) => self.say(out, " sends {} its name and options"),
            ClientOp::Sub { subject, queue, .. } => {
                let out = out.text(" subscribes to ");
                let out = match inbox_owner(subject) {
                    Some(_) => out.text("its inbox"),
                    None => out.code(subject),
                };
                let out = self.say(out, " at {}");
                match queue {
                    Some(queue) => out.text(", in queue group ").code(queue),
                    None => out,
                }
            }
            ClientOp::Unsub { .. } => self.say(out, " unsubscribes at {}"),
            ClientOp::Ping => self.say(out, PING),
            ClientOp::Pong => self.say(out, PONG),
        }
    }

    pub(crate) fn server_op(self, out: CaptionBuilder, op: &ServerOp) -> CaptionBuilder {
        match op {
            ServerOp::Msg { message, .. } => match kind_of_reply(message) {
                Reply::Stored(ack) => self
                    .say(out, " sends {} the ack: ")
                    .code(&ack.stream)
                    .text(&describe_ack(&ack, "the message")),
                Reply::Refused => error_text(
                    self.say(out, " tells {} that the stream rejected the message"),
                    message,
                ),
                Reply::NoResponders => {
                    self.say(out, " tells {} that the subject has no responders")
                }
                Reply::Api => self.say(out, " answers {}"),
                Reply::ApiError => error_text(self.say(out, " sends {} an error"), message).fault(),
                Reply::Status(status) => {
                    self.say(out, " sends {} a status message: ").code(&status)
                }
                Reply::Trace => self.say(out, " gives {} a report on the traced message"),
                Reply::Ordinary => {
                    let out = out.text(" delivers ").message(&message.subject);
                    let out = self.say(out, " to {}");
                    match Delivery::from_message(message) {
                        Some(delivery) => out.text(&delivered(message, &delivery)),
                        None => out,
                    }
                }
            },
            ServerOp::Info(_) => self.say(out, " sends {} its name and limits"),
            ServerOp::Ok => self.say(out, " tells {} that the operation succeeded"),
            ServerOp::Err(text) => self.say(out, " reports an error to {}: ").code(text).fault(),
            ServerOp::Ping => self.say(out, PING),
            ServerOp::Pong => self.say(out, PONG),
        }
    }

    pub(crate) fn route_op(self, out: CaptionBuilder, op: &RouteOp) -> CaptionBuilder {
        let Self { to, role, .. } = self;
        match op {
            RouteOp::Message { account: Account::System, message, .. } => {
                if message.subject.contains(".API.") {
                    let out = self.say(out, " forwards the request to {}");
                    if role == Some(&Circumstance::ToMetaLeader) {
                        out.text(", the meta leader")
                    } else {
                        out
                    }
                } else {
                    self.say(out, " sends the reply to {}")
                }
            }
            RouteOp::Message { message, to: meant, .. } => {
                self.passed_on(out, message, meant.as_deref(), ROUTE)
            }
            RouteOp::Info { .. } => self.say(out, " sends its name to {}"),
            RouteOp::Sub { subject, .. } => {
                self.say(out, " tells {} that it has a subscriber for ").subject(subject)
            }
            RouteOp::Unsub { subject, .. } => {
                let out = self.say(out, " tells {} that it has no subscriber for ");
                out.subject(subject)
            }
            RouteOp::Proposal(_) => self.say(out, " proposes a change to {}, the meta leader"),
            RouteOp::Raft(raft) => self.raft_message(out, raft),
            RouteOp::Relayed(relayed) => {
                Self { to: relayed.to.unwrap_or(to), ..self }.route_op(out, &relayed.op)
            }
            RouteOp::Ping => self.say(out, PING),
            RouteOp::Pong => self.say(out, PONG),
        }
    }

    /// Describes a message that a server forwards to another one. `deliver_subject` is set for a consumer's
    /// delivery.
    fn passed_on(
        self,
        out: CaptionBuilder,
        message: &Message,
        deliver_subject: Option<&str>,
        LinkWords { verb, preposition }: LinkWords,
    ) -> CaptionBuilder {
        let Self { past, to, role } = self;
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
        let leader =
            if role == Some(&Circumstance::ToConsumerLeader) { ", its leader" } else { "" };
        let forward = |out| self.say(out, " to {}").text(leader);
        match kind_of_reply(message) {
            Reply::Stored(_) => say_to(out, "the ack"),
            Reply::Refused | Reply::ApiError => say_to(out, "the error"),
            Reply::Api => say_to(out, "the reply"),
            Reply::NoResponders => say_to(out, "the error “no responders”"),
            Reply::Status(status) => say_to(out, &format!("the status “{status}”")),
            Reply::Trace => say_to(out, "its report on the traced message"),
            Reply::Ordinary => {
                match (Pull::from_message(message), AckMessage::from_message(message)) {
                    (Some(pull), _) => {
                        forward(pull.describe(past, out.text(" forwards the request for "), to))
                    }
                    (_, Some(answered)) => {
                        forward(answered.describe(past, out.text(" forwards "), to))
                    }
                    _ => {
                        let out = out
                            .text(verb)
                            .message(&message.subject)
                            .text(preposition)
                            .process(past, to);
                        match role {
                            Some(Circumstance::ToStreamLeader(name)) => {
                                out.text(", the leader of ").stream(past.cluster_of(to), name)
                            }
                            _ => out.text(", which has a subscriber for it"),
                        }
                    }
                }
            }
        }
    }

    pub(crate) fn gateway_op(self, out: CaptionBuilder, op: &GatewayOp) -> CaptionBuilder {
        let Self { past, to, .. } = self;
        let tells =
            |out: CaptionBuilder, what| self.say(out, " tells {} over the gateway").text(what);
        match op {
            GatewayOp::Message { message, to: None, queues, plain, .. }
                if matches!(kind_of_reply(message), Reply::Ordinary)
                    && !message.subject.starts_with("$JS") =>
            {
                let out =
                    out.text(" sends ").message(&message.subject).text(" over the gateway to ");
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
                self.passed_on(out, message, meant.as_deref(), GATEWAY)
            }
            GatewayOp::Relayed(relayed) => {
                let meant = relayed.to.unwrap_or(to);
                let out = Self { to: meant, ..self }.route_op(out, &relayed.op);
                let out = out.text(", over the gateway");
                if meant == to { out } else { self.say(out, " via {}") }
            }
            GatewayOp::Info { .. } | GatewayOp::Connect { .. } => {
                self.say(out, " sends its name over the gateway to {}")
            }
            GatewayOp::Servers { .. } => tells(out, " which servers in its cluster are up"),
            GatewayOp::Sub { subject, .. } => {
                tells(out, " that its cluster has a subscriber for ").subject(subject)
            }
            GatewayOp::Unsub { subject, .. } => {
                tells(out, " that its cluster has no subscriber for ").subject(subject)
            }
            GatewayOp::Ping => self.say(out, PING).text(", over the gateway"),
            GatewayOp::Pong => self.say(out, PONG).text(", over the gateway"),
        }
    }

    pub(crate) fn leaf_op(self, out: CaptionBuilder, op: &LeafOp) -> CaptionBuilder {
        let Self { past, to, .. } = self;
        match op {
            LeafOp::Message { message, .. } if is_api(&message.subject) => out
                .text(" forwards the API request ")
                .code(&api_name(&message.subject))
                .text(" over the leaf link to ")
                .process(past, to),
            LeafOp::Message { message, to: meant, .. } => {
                self.passed_on(out, message, meant.as_deref(), LEAF_LINK)
            }
            LeafOp::Info(_) => self.say(out, " sends its name over the leaf link to {}"),
            LeafOp::Connect(_) => self.say(out, " connects to {} as a leaf node"),
            LeafOp::Sub { subject, .. } => {
                let out = self.say(out, " tells {}");
                if subject.starts_with("$LDS.") {
                    return out
                        .text(" its loop detection subject. ")
                        .text("If that comes back, the leaf links form a loop");
                }
                match domain_of(subject) {
                    Some(domain) => out.text(" that it can reach the API of domain ").code(domain),
                    None => out.text(" that its side has a subscriber for ").subject(subject),
                }
            }
            LeafOp::Unsub { subject, .. } => {
                self.say(out, " tells {} that its side has no subscriber for ").subject(subject)
            }
            LeafOp::Err(text) => self.say(out, " reports an error to {}: ").code(text).fault(),
            LeafOp::Ping => self.say(out, PING),
            LeafOp::Pong => self.say(out, PONG),
        }
    }

    fn raft_message(self, out: CaptionBuilder, raft: &RaftFrame) -> CaptionBuilder {
        let Self { past, to, .. } = self;
        let group = |out: CaptionBuilder| out.group(past, &raft.group, to);
        match &raft.message {
            raft::Message::Append { entries, commit, .. } if entries.is_empty() => {
                group(self.say(out, " tells {} that it still leads "))
                    .text(&format!(" and that its log is committed up to entry {commit}"))
            }
            raft::Message::Append { entries, .. } => {
                let what = match &entries[..] {
                    [first, .., last] => format!(" entries {} to {}", first.index, last.index),
                    _ => format!(" entry {}", entries[0].index),
                };
                group(self.say(out, " sends {}").text(&what).text(" of the log for "))
            }
            raft::Message::AppendResponse { success: true, index, .. } => {
                group(self.say(out, " tells {} that it has the log for "))
                    .text(&format!(" up to entry {index}"))
            }
            raft::Message::AppendResponse { index, .. } => {
                group(self.say(out, " rejects the append from {} and asks for the log for "))
                    .text(&format!(" after entry {index}"))
            }
            raft::Message::VoteRequest { term, .. } => {
                group(self.say(out, " asks {} for its vote to lead "))
                    .text(&format!(" in term {term}"))
            }
            raft::Message::VoteResponse { granted: true, term, .. } => {
                group(self.say(out, " votes for {} as the leader of "))
                    .text(&format!(" in term {term}"))
            }
            raft::Message::VoteResponse { term, .. } => {
                group(self.say(out, " does not vote for {} as the leader of "))
                    .text(&format!(" in term {term}"))
            }
            raft::Message::InstallSnapshot { last_index, .. } => {
                group(self.say(out, " sends {} a snapshot of "))
                    .text(&format!(", up to entry {last_index} of the log"))
            }
        }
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
