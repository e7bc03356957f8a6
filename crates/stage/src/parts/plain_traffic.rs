//! The traffic of a figure: messages, their acks, and the reads of apps. Requests to the JetStream API appear
//! only if the file asks for them, and their replies also if they tell an app of an error.

use windtunnel_engine::kernel::{EventId, EventKind, ProcId};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::NO_RESPONDERS;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::bucket::{BucketKind, SubjectKind};
use windtunnel_model::Stage;
use windtunnel_model::caption_builder::inbox_owner;
use windtunnel_model::traffic_class::{Class, is_api, is_error};
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::{Names, SentFrame};

use super::elections::is_for_stream_in_rows;

/// The number of a reply's causes among which its request is looked for.
const MAX_CAUSES: usize = 24;
/// The number of events after a request among which its reply is looked for.
const MAX_EVENTS_TO_REPLY: u64 = 600;

/// Returns whether a stage draws a frame of this class.
pub(super) fn is_drawn(
    names: Names<'_>,
    stage: &Stage,
    sent: &SentFrame<'_>,
    class: Class,
) -> bool {
    if !stage.is_figure {
        return true;
    }
    match class {
        Class::Publish | Class::Deliver | Class::Rejection | Class::Ack | Class::Mirror => true,
        // The elections of other groups would seem to belong to the timers of this one.
        Class::Replicate | Class::ReplicateAck | Class::Vote => {
            stage.draw.replicas || is_for_stream_in_rows(names, stage, sent)
        }
        _ if stage.draw.api => true,
        Class::Control => sent.frame.message().is_some_and(is_read),
        Class::ControlReply => {
            let is_failure =
                !names.is_server(sent.to) && sent.frame.message().is_some_and(is_failure);
            is_failure || request_of(names, sent).is_some_and(is_read)
        }
        Class::Heartbeat | Class::Protocol => false,
    }
}

/// Returns whether a request asks for a stored message.
fn is_read(request: &Message) -> bool {
    let subject = &request.subject;
    is_api(subject) && [".DIRECT.GET.", ".STREAM.MSG.GET."].iter().any(|it| subject.contains(it))
}

fn is_failure(reply: &Message) -> bool {
    is_error(reply) || reply.status().is_some_and(|(code, _)| code == NO_RESPONDERS)
}

/// Returns whether a frame in the class of deliveries answers a request. A consumer's deliveries keep the
/// subjects of their messages.
pub(super) fn is_delivered_reply(sent: &SentFrame<'_>, class: Class) -> bool {
    class == Class::Deliver
        && sent.frame.message().is_some_and(|it| inbox_owner(&it.subject).is_some())
}

/// Returns the request of an app that a frame answers.
fn request_of<'a>(names: Names<'a>, reply: &SentFrame<'_>) -> Option<&'a Message> {
    causes(names, reply.event.id).take(MAX_CAUSES).find_map(|cause| match &cause.kind {
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(request)), .. } => Some(request),
        _ => None,
    })
}

/// Returns the server that has written a reply. Other servers may have passed it on.
fn answerer(names: Names<'_>, reply: &SentFrame<'_>) -> ProcId {
    let mut server = reply.event.place;
    for cause in causes(names, reply.event.id).take(MAX_CAUSES) {
        let EventKind::Sent { frame, .. } = &cause.kind else { continue };
        // The request, also a forwarded one, has a reply subject.
        if frame.message().is_none_or(|it| it.reply.is_some()) {
            break;
        }
        server = cause.place;
    }
    server
}

/// Returns the server that has answered an app's latest request, while the trace shows that.
pub(super) fn last_answerer(names: Names<'_>, app: ProcId) -> Option<ProcId> {
    let request = names.world().traffic_of(app)?.requests.iter().next_back()?;
    let inbox = request.message.reply.as_ref()?;
    let later = (1..MAX_EVENTS_TO_REPLY).filter_map(|n| names.sent(EventId(request.event.0 + n)));
    let mut to_app = later.filter(|sent| sent.to == app);
    let reply = to_app.find(|sent| sent.frame.message().is_some_and(|it| it.subject == *inbox))?;
    Some(answerer(names, &reply))
}

/// Returns the text beside a packet, if a figure has plainer words than those of the wire: "get mug".
pub(super) fn tag(
    names: Names<'_>,
    stage: &Stage,
    sent: &SentFrame<'_>,
    class: Class,
) -> Option<String> {
    let message = sent.frame.message()?;
    match class {
        Class::Control if is_read(message) => {
            let subject = message.subject.find("$KV.").and_then(|at| message.subject.get(at..));
            Some(
                subject
                    .and_then(key_of)
                    .map_or_else(|| "get".to_owned(), |key| format!("get {key}")),
            )
        }
        Class::ControlReply if is_failure(message) => Some("error".to_owned()),
        Class::ControlReply | Class::Deliver if inbox_owner(&message.subject).is_some() => {
            let server = answerer(names, sent);
            let hex = stage.servers.iter().find(|it| it.process == server && !it.is_hidden);
            match (hex, class) {
                (Some(hex), _) => Some(format!("{}'s reply", hex.name.text)),
                (None, Class::Deliver) => Some("reply".to_owned()),
                (None, _) => None,
            }
        }
        Class::Ack => {
            let ack = PubAck::in_answer(message).filter(|ack| ack.seq > 0)?;
            let is_bucket =
                matches!(BucketKind::from_stream_name(&ack.stream), Some(BucketKind::Bucket(_)));
            Some(format!("{} {}", if is_bucket { "rev" } else { "ack" }, ack.seq))
        }
        _ => None,
    }
}

fn key_of(subject: &str) -> Option<&str> {
    match SubjectKind::parse(subject)? {
        SubjectKind::Key { key, .. } => Some(key),
        SubjectKind::Chunk { .. } | SubjectKind::Meta { .. } => None,
    }
}
