//! The classes of traffic: few enough that a person can tell them apart by shape, by word and by colour,
//! never by colour alone.

use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::{EventId, EventKind, Trace};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::nats::{Answerer, Message};
use windtunnel_engine::server::{self, Account, Frame, GatewayOp, LeafOp, RouteOp};
use windtunnel_engine::world::{Event, Node, Note};

use super::palette::Tone;
use strum::VariantArray;

/// A class of traffic, from the most to the least interesting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum Class {
    /// A message on its way to a stream or to subscribers.
    Publish,
    /// A message on its way to a subscribing application.
    Deliver,
    /// A negative answer: a stream rejects a message, or an app negatively acknowledges or terminates one.
    Rejection,
    /// A positive acknowledgement, from a stream or from an app.
    Ack,
    /// A message on its way to a mirror or an aggregate.
    Mirror,
    /// A request to the JetStream API.
    Control,
    /// The reply to such a request.
    ControlReply,
    /// Log entries from a Raft leader, or a snapshot.
    Replicate,
    /// A follower's acknowledgement of log entries.
    ReplicateAck,
    /// A request for a vote, or a vote.
    Vote,
    /// A heartbeat of a Raft leader (an append without entries) and its answer, or one of a consumer.
    Heartbeat,
    /// The rest of the protocol: `CONNECT`, `SUB`, `PING`, interest between servers.
    Protocol,
}

/// The shape of a packet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Symbol {
    /// A filled disc.
    Disc,
    /// A small filled diamond.
    Diamond,
    /// A filled triangle that points in the direction of travel.
    Triangle,
    /// A hollow triangle that points in the direction of travel.
    HollowTriangle,
    /// The outline of a circle.
    Ring,
    /// A small dot.
    Dot,
    /// Two diagonal strokes.
    Cross,
}

impl Class {
    /// All classes, most interesting first.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// The classes of internal traffic between servers: Raft replication, votes and heartbeats.
    pub const INNER: [Self; 4] = [Self::Replicate, Self::ReplicateAck, Self::Vote, Self::Heartbeat];

    /// Returns its name, for the legend, the filter and screen readers.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Publish => "publish",
            Self::Deliver => "deliver",
            Self::Rejection => "rejected",
            Self::Ack => "ack",
            Self::Mirror => "mirror",
            Self::Control => "API request",
            Self::ControlReply => "API reply",
            Self::Replicate => "replicate",
            Self::ReplicateAck => "replicate ack",
            Self::Vote => "vote",
            Self::Heartbeat => "heartbeat",
            Self::Protocol => "protocol",
        }
    }

    /// Returns its meaning, for the legend.
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::Publish => "an app sends a message",
            Self::Deliver => "a message goes to an app",
            Self::Rejection => "not stored, or not processed",
            Self::Ack => "stored, or processed",
            Self::Mirror => "a message goes to another stream",
            Self::Control => "a command or query",
            Self::ControlReply => "its reply",
            Self::Replicate => "the leader replicates",
            Self::ReplicateAck => "a follower confirms",
            Self::Vote => "servers elect a leader",
            Self::Heartbeat => "a leader or consumer is alive",
            Self::Protocol => "connections and subscriptions",
        }
    }

    /// Returns what one of its frames is called in a figure.
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Publish => "message",
            Self::Deliver => "delivery",
            Self::Rejection => "rejection",
            Self::Mirror | Self::Replicate => "copy",
            Self::Control => "request",
            Self::ControlReply => "reply",
            Self::ReplicateAck => "confirmation",
            Self::Vote => "election message",
            Self::Ack | Self::Heartbeat | Self::Protocol => self.label(),
        }
    }

    /// Returns a sentence that is true of each of its frames.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::Publish => "A published message is on its way.",
            Self::Deliver => "A message is on its way to an app.",
            Self::Rejection => "It is a negative answer to a message.",
            Self::Ack => "It is a positive answer to a message.",
            Self::Mirror => "A message is on its way to a stream that copies it.",
            Self::Control => "It is a request to the servers.",
            Self::ControlReply => "It answers a request.",
            Self::Replicate => "It adds to a follower's log.",
            Self::ReplicateAck => "A follower confirms that its log is up to date so far.",
            Self::Vote => "It is part of an election.",
            Self::Heartbeat => "It shows that its sender is alive.",
            Self::Protocol => "It manages connections and subscriptions.",
        }
    }

    /// Returns the shape of its packets.
    pub const fn shape(self) -> Symbol {
        match self {
            Self::Publish | Self::Deliver | Self::Mirror | Self::Replicate => Symbol::Disc,
            Self::Ack | Self::ReplicateAck => Symbol::Diamond,
            Self::Control => Symbol::Triangle,
            Self::ControlReply => Symbol::HollowTriangle,
            Self::Rejection => Symbol::Cross,
            Self::Vote => Symbol::Ring,
            Self::Heartbeat | Self::Protocol => Symbol::Dot,
        }
    }

    /// Returns its colour.
    pub const fn token(self) -> Tone {
        match self {
            Self::Publish => Tone::Publish,
            Self::Deliver => Tone::Deliver,
            Self::Rejection => Tone::Fault,
            Self::Ack => Tone::Ack,
            Self::Mirror => Tone::Mirror,
            Self::Replicate | Self::ReplicateAck | Self::Vote => Tone::Replicate,
            Self::Control | Self::ControlReply | Self::Heartbeat | Self::Protocol => Tone::Control,
        }
    }
}

impl Class {
    /// Returns the class of the frame that an event sends; none if the event is not a send.
    pub fn from_event(trace: &Trace<Node>, event: &Event) -> Option<Self> {
        let EventKind::Sent { frame, .. } = &event.kind else { return None };
        Some(match frame.raft().map(|raft| &raft.message) {
            Some(raft::Message::AppendResponse { .. }) => {
                classify_append_response(trace, event.cause)
            }
            _ => Self::from_frame(frame),
        })
    }

    /// Classifies a frame by its contents alone. Every Raft append response counts as an ack of entries,
    /// even if it answers a heartbeat; [`Class::from_event`] tells them apart.
    pub fn from_frame(frame: &Frame) -> Self {
        // A consumer's idle heartbeats and flow control (100), and an expired pull request (408).
        let status = frame.message().and_then(Message::status);
        if status.is_some_and(|(code, _)| matches!(code, 100 | 408)) {
            return Self::Heartbeat;
        }
        match frame {
            Frame::Client(ClientOp::Pub(message)) => classify_published(message),
            Frame::Server(ServerOp::Msg { message, .. }) => classify_delivered(message),
            Frame::Client(_) | Frame::Server(_) => Self::Protocol,
            Frame::Route(RouteOp::Message { to: Some(_), message, .. })
            | Frame::Gateway(GatewayOp::Message { to: Some(_), message, .. })
            | Frame::Leaf(LeafOp::Message { to: Some(_), message, .. }) => {
                classify_from_consumer(message)
            }
            Frame::Leaf(LeafOp::Message { message, .. })
            | Frame::Gateway(GatewayOp::Message { message, .. }) => classify_routed(message),
            Frame::Route(RouteOp::Relayed(relayed))
            | Frame::Gateway(GatewayOp::Relayed(relayed)) => {
                Self::from_frame(&Frame::Route(relayed.op.clone()))
            }
            Frame::Route(RouteOp::Message { account, message, .. }) => match account {
                Account::Global => classify_routed(message),
                Account::System if message.subject.starts_with("_R_.") => Self::ControlReply,
                Account::System => Self::Control,
            },
            Frame::Route(RouteOp::Raft(raft)) => Self::from_raft(&raft.message),
            Frame::Route(_) | Frame::Leaf(_) | Frame::Gateway(_) => Self::Protocol,
        }
    }

    fn from_raft<E, S>(message: &raft::Message<E, S>) -> Self {
        match message {
            raft::Message::VoteRequest { .. } | raft::Message::VoteResponse { .. } => Self::Vote,
            raft::Message::Append { entries, .. } if entries.is_empty() => Self::Heartbeat,
            raft::Message::Append { .. } | raft::Message::InstallSnapshot { .. } => Self::Replicate,
            raft::Message::AppendResponse { .. } => Self::ReplicateAck,
        }
    }
}

/// Classifies a Raft append response by its cause: it answers either new entries or a heartbeat.
fn classify_append_response(trace: &Trace<Node>, cause: Option<EventId>) -> Class {
    // Only a few notes lie between the arrival of an append and its response.
    const MAX_CAUSES: usize = 8;
    for event in cause.into_iter().flat_map(|cause| trace.causes(cause)).take(MAX_CAUSES) {
        match &event.kind {
            EventKind::Note(Note::Server(server::Note::Appended { .. })) => {
                return Class::ReplicateAck;
            }
            EventKind::Arrived { sent, .. } => {
                let arrived = trace.get(*sent).and_then(|sent| match &sent.kind {
                    EventKind::Sent { frame, .. } => frame.raft().map(|raft| &raft.message),
                    _ => None,
                });
                // The response was only relayed from a gateway, so the append lies further back.
                if matches!(arrived, Some(raft::Message::AppendResponse { .. })) {
                    continue;
                }
                let is_heartbeat_response = arrived.is_some_and(raft::Message::is_heartbeat);
                return if is_heartbeat_response { Class::Heartbeat } else { Class::ReplicateAck };
            }
            _ => {}
        }
    }
    Class::ReplicateAck
}

/// Returns whether a subject belongs to the JetStream API, with or without a domain.
pub fn is_api(subject: &str) -> bool {
    subject.strip_prefix("$JS.").is_some_and(|rest| {
        rest.starts_with("API.")
            || rest.split_once('.').is_some_and(|(_, rest)| rest.starts_with("API."))
    })
}

/// Returns whether a message is an error from a stream or the JetStream API.
pub fn is_error(message: &Message) -> bool {
    ApiError::in_answer(message).is_some()
}

/// Classifies a message that a client publishes.
fn classify_published(message: &Message) -> Class {
    if is_api(&message.subject) {
        Class::Control
    } else if message.subject.starts_with("$JS.ACK.") {
        let text = message.text();
        let is_negative = ["-NAK", "+TERM"].iter().any(|word| text.starts_with(word));
        if is_negative { Class::Rejection } else { Class::Ack }
    } else if message.subject.starts_with("$JS.FC.") {
        Class::Heartbeat
    } else {
        Class::Publish
    }
}

/// Classifies an answer of a server; none for any other message.
fn classify_reply(message: &Message) -> Option<Class> {
    match message.answered_by {
        Some(Answerer::Stream) if is_error(message) => Some(Class::Rejection),
        Some(Answerer::Stream) => Some(Class::Ack),
        Some(Answerer::Api | Answerer::Trace) => Some(Class::ControlReply),
        // A status, such as "no responders" or "consumer deleted", delivers nothing.
        None if message.status().is_some() => Some(Class::ControlReply),
        None => None,
    }
}

/// Classifies a message that a server delivers to a client.
fn classify_delivered(message: &Message) -> Class {
    classify_reply(message).unwrap_or(Class::Deliver)
}

/// Classifies a message that a server forwards to another server.
fn classify_routed(message: &Message) -> Class {
    let subject = &message.subject;
    // Between a mirror or source and its origin: heartbeats and flow control.
    let control_prefixes = ["$JS.M.", "$JS.S.", "$JS.FC."];
    if control_prefixes.iter().any(|prefix| subject.starts_with(prefix)) {
        return Class::Heartbeat;
    }
    // The inbox on which a server gets replies from the JetStream API.
    if subject.starts_with("$JSC.R.") {
        return Class::ControlReply;
    }
    // The reply to a direct get, which no app has published.
    if subject.starts_with("_INBOX.") && message.header("Nats-Sequence").is_some() {
        return Class::Deliver;
    }
    classify_reply(message).unwrap_or_else(|| classify_published(message))
}

/// Classifies a message that a consumer delivers: to a client, or to a mirror or aggregate. Its ack subject
/// contains the consumer's name, which tells them apart.
fn classify_from_consumer(message: &Message) -> Class {
    let ack_subject_has =
        |name: &str| message.reply.as_ref().is_some_and(|reply| reply.contains(name));
    if ack_subject_has(".JS_MIRROR_") || ack_subject_has(".JS_SRC_") {
        Class::Mirror
    } else {
        classify_delivered(message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn class_of_pub(subject: &str) -> Class {
        Class::from_frame(&Frame::Client(ClientOp::Pub(Message::new(subject, "x"))))
    }

    fn class_of_msg(message: Message) -> Class {
        Class::from_frame(&Frame::Server(ServerOp::Msg { sid: "1".into(), message }))
    }

    #[test]
    fn replies_are_classified_by_their_sender() {
        for (by, text, class) in [
            (Answerer::Stream, r#"{"stream":"ORDERS","seq":1}"#, Class::Ack),
            (Answerer::Stream, r#"{"error":{"code":503},"stream":"ORDERS"}"#, Class::Rejection),
            (Answerer::Api, r#"{"type":"io.nats.jetstream.api.v1.x"}"#, Class::ControlReply),
            (Answerer::Trace, r#"{"server":{"name":"n1"},"events":[]}"#, Class::ControlReply),
        ] {
            assert_eq!(class_of_msg(Message::answer(by, "my.inbox", text)), class);
            assert_eq!(class_of_msg(Message::new("_INBOX.a.b", text)), Class::Deliver);
        }
    }

    #[test]
    fn frames_are_classified_by_their_contents() {
        assert_eq!(class_of_pub("orders.new"), Class::Publish);
        assert_eq!(class_of_pub("$JS.API.STREAM.INFO.ORDERS"), Class::Control);
        assert_eq!(class_of_pub("$JS.hub.API.STREAM.INFO.ORDERS"), Class::Control);
        assert_eq!(class_of_pub("$JS.ACK.ORDERS.c.1.1.1.0.0"), Class::Ack);
        let nak = Message::new("$JS.ACK.ORDERS.c.1.1.1.0.0", "-NAK {\"delay\":5}");
        assert_eq!(Class::from_frame(&Frame::Client(ClientOp::Pub(nak))), Class::Rejection);
        assert_eq!(Class::from_frame(&Frame::Client(ClientOp::Ping)), Class::Protocol);
        let leaf = |subject: &str, reply: Option<&str>| {
            let message = Message { reply: reply.map(Into::into), ..Message::new(subject, "x") };
            let to = reply.map(|_| "$JS.M.abc".into());
            Class::from_frame(&Frame::Leaf(LeafOp::Message {
                message,
                to,
                queues: Vec::new(),
                plain: true,
            }))
        };
        assert_eq!(leaf("orders.new", Some("$JS.ACK.O.JS_MIRROR_a-b.1.1.1.0.0")), Class::Mirror);
        assert_eq!(leaf("orders.new", Some("$JS.ACK.O.worker.1.1.1.0.0")), Class::Deliver);
        assert_eq!(leaf("$JS.M.abc", None), Class::Heartbeat);
        assert_eq!(leaf("$JSC.R.abc", None), Class::ControlReply);
    }

    #[test]
    fn every_class_differs_from_every_other_by_more_than_its_colour() {
        for &a in Class::ALL {
            for &b in Class::ALL {
                if a != b && a.shape() == b.shape() {
                    assert!(a.token() != b.token() || a.shape() == Symbol::Dot, "{a:?} {b:?}");
                }
                assert!(a == b || a.label() != b.label());
            }
        }
    }
}
