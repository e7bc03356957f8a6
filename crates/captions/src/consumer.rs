//! Sentences for the notes of servers about their consumers.

use std::sync::Arc;

use windtunnel_diagnosis::cause::hold;
use windtunnel_diagnosis::cause::state::ACK_PENDING;
use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::server::{ConsumerNote, Delivery, Redelivery};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, Past};
use windtunnel_model::caption_builder::{CaptionBuilder, inbox_owner};
use windtunnel_model::traffic_class::Class;
use windtunnel_query::format::brief;
use windtunnel_text::count;

pub(crate) fn note(
    past: Past<'_>,
    event: &Event,
    stream: &Arc<str>,
    consumer: &str,
    what: &ConsumerNote,
) -> CaptionBuilder {
    let cluster = past.cluster_of(event.place);
    let name = |out: CaptionBuilder| out.code(consumer).text(" of ").stream(cluster, stream);
    let server = |does| name(CaptionBuilder::about(event.id).process(past, event.place).text(does));
    let client = |out: CaptionBuilder, reply: &str| match past.circumstance(event.id) {
        Some(Circumstance::ForApp(app)) => out.process(past, *app),
        _ if let Some(owner) = inbox_owner(reply) => out.text(owner),
        _ => out.code(reply),
    };
    let delivers = |out: CaptionBuilder, Delivery { seq, subject, to, .. }: &Delivery| {
        client(out.text(&format!("sequence {seq} (")).code(subject).text(") to "), to)
    };
    let out = name(CaptionBuilder::about(event.id).text("Consumer "));
    match what {
        ConsumerNote::Created => server(" creates consumer "),
        ConsumerNote::Updated => server(" applies the new configuration of consumer "),
        ConsumerNote::Inactive { threshold } => {
            out.text(&format!(" has been inactive for {threshold}, so its leader deletes it"))
        }
        ConsumerNote::Deleted => server(" deletes consumer "),
        ConsumerNote::CopyRemoved => {
            server(" removes its replica of consumer ").text(", which has moved to other servers")
        }
        ConsumerNote::Delivered(delivery) => {
            delivers(out.class(Class::Deliver).text(" delivers "), delivery)
        }
        ConsumerNote::Redelivered { delivery, why } => {
            let out = delivers(out.class(Class::Deliver).text(" redelivers "), delivery);
            out.text(match why {
                Redelivery::AckWait => ": the ack wait expired",
                Redelivery::Nak => ": a client sent a nak",
                Redelivery::Unknown => ": it is still unacknowledged",
            })
            .text(&format!(". This is delivery attempt {}", delivery.deliveries))
        }
        ConsumerNote::Acked { seq, all } => {
            let out = out.class(Class::Ack).text(&format!(" gets the ack for sequence {seq}"));
            if *all { out.text(" and all before it") } else { out }
        }
        ConsumerNote::Nak { seq, delay } => out
            .class(Class::Ack)
            .text(&format!(" gets a nak for sequence {seq}, requesting redelivery"))
            .text(&match *delay {
                Span::ZERO => " immediately".to_owned(),
                delay => format!(" in {}", brief(delay)),
            }),
        ConsumerNote::InProgress { seq } => out
            .class(Class::Ack)
            .text(&format!(" learns that sequence {seq} is in progress: its ack wait restarts")),
        ConsumerNote::Terminated { seq } => out
            .class(Class::Ack)
            .text(&format!(" gets a term for sequence {seq} and stops delivering it")),
        ConsumerNote::AckWaitOver { seq } => {
            out.fault().text(&format!(" got no ack for sequence {seq} in time"))
        }
        ConsumerNote::GaveUp { seq, deliveries } => {
            let times =
                if *deliveries == 1 { "1 delivery" } else { &format!("{deliveries} deliveries") };
            out.fault().text(&format!(
                " gives up on sequence {seq} after {times}, the max_deliver limit. The stream keeps \
                 the message"
            ))
        }
        ConsumerNote::PullWaits { reply, batch } => {
            let out = out.class(Class::Control).text(" gets a pull request from ");
            client(out, reply).text(&format!(" for {}", count(*batch, "message")))
        }
        ConsumerNote::PullEnded { reply, code, text, .. } => {
            let out =
                client(out.class(Class::ControlReply).text(" ends the pull request from "), reply);
            out.text(": ").code(&format!("{code} {text}"))
        }
        ConsumerNote::PullForgotten { reply } => {
            let out = out.text(" drops the pull request from ");
            client(out, reply).text(", which is no longer listening")
        }
        ConsumerNote::Stalled { pending } => out.text(&format!(
            " is {}, with {} {ACK_PENDING}",
            hold::labels(Hold::MaxAckPending(*pending))[0],
            count(*pending, "message")
        )),
    }
}
