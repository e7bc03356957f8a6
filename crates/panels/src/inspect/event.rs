//! An event, such as a packet in flight or an arrival: its bytes, and its causes.

use windtunnel_captions::cause_chain::why;
use windtunnel_engine::kernel::{EventId, EventKind, Time};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::Event;
use windtunnel_events::kinds;
use windtunnel_events::wire::{link, sent_text};
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{Fact, Inspection, Section, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::{age, seconds, size};
use windtunnel_query::names::{Names, SentFrame};
use windtunnel_text::escaped;

use super::parts::{badge, fact, facts, headers_table, linked_fact, process_fact, stat};

/// The most characters of a payload that the overview shows.
const MAX_PAYLOAD_CHARS: usize = 400;

pub(super) fn inspect(names: Names<'_>, id: EventId) -> Option<Inspection> {
    let event = names.event(id)?;
    // An arrival is shown with the frame that arrived.
    let sent = match &event.kind {
        EventKind::Sent { .. } => Some(id),
        EventKind::Arrived { sent, .. }
        | EventKind::Dropped { sent, .. }
        | EventKind::Retransmitted { sent, .. } => Some(*sent),
        _ => None,
    };
    let sending = sent.and_then(|sent| names.sent(sent));
    let class = sending.and_then(|sent| Class::from_event(names.trace(), sent.event));
    let tone = class.map_or(Tone::Muted, Class::token);
    let mut about = overview(names, event);
    about.extend(sending.and_then(|sent| link(sent.frame)).map(|link| fact("link", link)));
    let mut sections = vec![facts("", about)];
    let mut stats = vec![stat("event", id.0)];
    if let Some(SentFrame { event: sending, frame, .. }) = sending {
        let text = sent_text(names, sending, frame);
        stats.push(stat("bytes", text.bytes));
        sections.extend(frame.message().map(|it| headers_table(it.headers.as_ref())));
        sections.push(Section::Code {
            title: Some("On the wire".to_owned()),
            text: text.all(),
            json: false,
        });
    }
    let mut tabs = vec![Tab { name: "Event", sections }];
    tabs.push(Tab { name: "Why", sections: vec![Section::Why(why(names.into(), id))] });
    Some(Inspection {
        place: format!("at {}", seconds(event.at, true)),
        badges: vec![badge(class.map_or(kinds::kind_info(event).name, Class::label), tone)],
        stats,
        tabs,
        ..Inspection::new(
            Entity::Event(id),
            if sending.is_some() { "packet" } else { "event" },
            title(names, event, class),
        )
    })
}

fn title(names: Names<'_>, event: &Event, class: Option<Class>) -> String {
    let sent = match &event.kind {
        EventKind::Arrived { sent, .. } | EventKind::Dropped { sent, .. } => *sent,
        _ => event.id,
    };
    let frame = names.sent(sent).map(|sent| sent.frame);
    // Messages to an inbox are named by their class: the inbox's name means nothing to a reader.
    if let (Some(frame), Some(class @ (Class::Ack | Class::Rejection | Class::ControlReply))) =
        (frame, class)
    {
        return match (class, windtunnel_stage::parts::motion::tag(frame, class)) {
            (Class::Rejection, Some(tag)) => format!("Answer: {tag}"),
            (Class::Ack, Some(tag)) => format!("Ack, {tag}"),
            (Class::Ack, None) => "Ack".to_owned(),
            _ => "API reply".to_owned(),
        };
    }
    match frame.and_then(Frame::message) {
        Some(message) => windtunnel_events::api_name::api_name(&message.subject),
        None => class.map_or(kinds::kind_info(event).name, Class::label).to_owned(),
    }
}

fn overview(names: Names<'_>, event: &Event) -> Vec<Fact> {
    let elapsed = names.world().now().since(event.at);
    let ago =
        if elapsed.as_millis() == 0 { "now".to_owned() } else { format!("{} ago", age(elapsed)) };
    let mut list = vec![
        fact("what", windtunnel_captions::event(names.into(), event).text()),
        fact("when", format!("{} ({ago})", seconds(event.at, true))),
        process_fact(names, "where", event.place),
    ];
    if let EventKind::Sent { to, arrives, .. } = &event.kind {
        list.push(process_fact(names, "to", *to));
        list.push(match *arrives {
            Time::MAX => fact("arrives", "when the link is healed"),
            at => fact("takes", at.since(event.at)),
        });
    }
    if let Some(SentFrame { event: sending, to, frame }) = match &event.kind {
        EventKind::Arrived { sent, .. } | EventKind::Dropped { sent, .. } => names.sent(*sent),
        EventKind::Sent { .. } => names.sent(event.id),
        _ => None,
    } {
        if sending.id != event.id {
            list.push(process_fact(names, "from", sending.place));
            list.push(process_fact(names, "to", to));
            list.push(linked_fact(
                "was sent",
                seconds(sending.at, true),
                Entity::Event(sending.id),
            ));
        }
        if let Some(message) = frame.message() {
            list.push(fact("subject", &message.subject));
            list.extend(message.reply.as_ref().map(|reply| fact("reply to", reply)));
            list.push(fact("payload", size(message.payload.len() as u64)));
            if !message.payload.is_empty() {
                list.push(fact("data", escaped(&message.payload, MAX_PAYLOAD_CHARS)));
            }
        }
    }
    if let Some(cause) = event.cause {
        list.push(linked_fact("caused by", format!("event {}", cause.0), Entity::Event(cause)));
    }
    list
}
