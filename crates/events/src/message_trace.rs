//! The path of a traced message: the servers that forwarded it, and the receivers.

use std::sync::Arc;

use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Span, Time};
use windtunnel_engine::nats::{Subject, TRACE_DEST};
use windtunnel_engine::server;
use windtunnel_engine::world::results::Past;
use windtunnel_engine::world::{Event, Note, World};
use windtunnel_model::caption_builder::CaptionBuilder;

/// The time for which the path of a traced message is shown on the stage.
const SHOWN_FOR: Span = Span::secs(10);
/// The number of latest events that are searched for the hops of a path.
const MAX_EVENTS_SEARCHED: usize = 20_000;

/// The part of one server in a message's path.
#[derive(Debug, Clone, Copy)]
pub struct TraceHop<'a> {
    /// The server that reports this hop.
    pub at: ProcId,
    /// The process from which it got the message.
    pub from: Option<ProcId>,
    /// The message's subject.
    pub subject: &'a Subject,
    /// The servers and clients to which the message goes, or would go if it were not only traced.
    pub to: &'a [ProcId],
    /// The stream that stores it, or would.
    pub stream: Option<&'a Arc<str>>,
}

impl<'a> TraceHop<'a> {
    /// Returns the hop that an event reports; `None` if the event is not part of a message trace.
    pub fn from_event(past: Past<'a>, event: &'a Event) -> Option<Self> {
        let EventKind::Note(Note::Server(server::Note::Traced { subject, to, stream })) =
            &event.kind
        else {
            return None;
        };
        let from = match &past.event(event.cause?)?.kind {
            EventKind::Arrived { from, .. } => Some(*from),
            _ => None,
        };
        Some(Self { at: event.place, from, subject, to, stream: stream.as_ref() })
    }

    /// Adds the receivers: "n3 and to ORDERS".
    pub fn describe_receivers(self, past: Past<'_>, caption: CaptionBuilder) -> CaptionBuilder {
        let caption = caption.processes(past, self.to);
        let Some(stream) = self.stream else { return caption };
        let caption = if self.to.is_empty() { caption } else { caption.text(" and to ") };
        caption.stream(past.cluster_of(self.at), stream)
    }

    /// Returns whether no subscriber and no stream gets the message.
    pub fn is_nowhere(self) -> bool {
        self.to.is_empty() && self.stream.is_none()
    }
}

/// Returns the path of the messages that were traced since `began`, as far as they had come before `end`.
pub(crate) fn since(past: Past<'_>, began: Time, end: EventId) -> Vec<TraceHop<'_>> {
    let events = (0..end.0).rev().take(MAX_EVENTS_SEARCHED).map_while(|id| past.event(EventId(id)));
    let events = events.take_while(|event| event.at >= began);
    let mut hops: Vec<TraceHop<'_>> =
        events.filter_map(|event| TraceHop::from_event(past, event)).collect();
    hops.reverse();
    hops
}

/// Returns the time at which a client traced a message, if that was its last operation and recent.
pub(crate) fn last(world: &World) -> Option<Time> {
    let is_traced = |call: &Call| match call {
        Call::Publish { message, .. } => message.headers.iter().any(|(name, _)| name == TRACE_DEST),
        _ => false,
    };
    let began = world.clients().filter_map(|(_, _, client)| {
        // The traced publish is one of the last two operations: after it, the client only unsubscribes from
        // the reports.
        let traced = client.ops().rev().take(2).find(|(_, op)| is_traced(&op.call));
        traced.map(|(_, op)| op.started)
    });
    began.max().filter(|began| world.now().since(*began) < SHOWN_FOR)
}

/// Describes the whole path: "The trace of orders.new leads from cli to n2, from n2 to n3 and to ORDERS, from
/// n3 to audit".
pub fn describe_path(
    past: Past<'_>,
    caption: CaptionBuilder,
    began: Time,
    end: EventId,
) -> Option<CaptionBuilder> {
    let hops = since(past, began, end);
    let first = hops.first()?;
    let caption = caption.text("The trace of ").message(first.subject).text(" leads from ");
    let mut caption = caption.process(past, first.from?).text(" to ").process(past, first.at);
    for hop in &hops {
        caption = if hop.is_nowhere() {
            caption.text(" and no further: no subscriber or stream wants it")
        } else {
            hop.describe_receivers(past, caption.text(", from ").process(past, hop.at).text(" to "))
        };
    }
    Some(caption)
}
