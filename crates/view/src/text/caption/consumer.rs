//! Sentences for the notes of servers about their consumers.

use std::sync::Arc;

use windtunnel_diagnosis::cause::hold;
use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::kernel::{EventId, ProcId, Span};
use windtunnel_engine::server::{ConsumerNote, Delivery, Redelivery};
use windtunnel_engine::world::results::{Circumstance, Past};

use crate::base::format::{brief, count};
use crate::base::traffic_class::Class;
use crate::model::caption_builder::{CaptionBuilder, inbox_owner};

/// The subject of a sentence: a consumer and the server it is on.
#[derive(Debug, Clone, Copy)]
pub(super) struct ConsumerContext<'a> {
    pub(crate) past: Past<'a>,
    pub(crate) event: EventId,
    pub(crate) me: ProcId,
    pub(crate) stream: &'a Arc<str>,
    pub(crate) consumer: &'a str,
}

impl ConsumerContext<'_> {
    /// Adds the consumer: "worker of ORDERS".
    fn name(self, out: CaptionBuilder) -> CaptionBuilder {
        super::note::stream_name(
            out.code(self.consumer).text(" of "),
            self.past,
            self.me,
            self.stream,
        )
    }

    /// Adds a delivery: "sequence 7, orders.new, to worker-1".
    fn delivery(self, out: CaptionBuilder, delivery: &Delivery) -> CaptionBuilder {
        let out = out.text(&format!("sequence {} (", delivery.seq)).code(&delivery.subject);
        self.client(out.text(") to "), &delivery.to)
    }

    /// Adds the subscriber of a reply subject.
    fn client(self, out: CaptionBuilder, reply: &str) -> CaptionBuilder {
        match (self.past.circumstance(self.event), inbox_owner(reply)) {
            (Some(Circumstance::ForApp(app)), _) => out.process(self.past, *app),
            (_, Some(whose)) => out.text(whose),
            (_, None) => out.code(reply),
        }
    }
}

pub(super) fn note(
    about: ConsumerContext<'_>,
    out: CaptionBuilder,
    what: &ConsumerNote,
) -> CaptionBuilder {
    let past = about.past;
    let me = about.me;
    match what {
        ConsumerNote::Created => about.name(out.process(past, me).text(" creates consumer ")),
        ConsumerNote::Updated => {
            about.name(out.process(past, me).text(" applies the new configuration of consumer "))
        }
        ConsumerNote::Inactive { threshold } => about
            .name(out.text("Consumer "))
            .text(&format!(" has been inactive for {threshold}, so its leader deletes it")),
        ConsumerNote::Deleted => about.name(out.process(past, me).text(" deletes consumer ")),
        ConsumerNote::CopyRemoved => about
            .name(out.process(past, me).text(" removes its replica of consumer "))
            .text(", which has moved to other servers"),
        ConsumerNote::Delivered(delivery) => {
            let out = about.name(out.class(Class::Deliver).text("Consumer ")).text(" delivers ");
            about.delivery(out, delivery)
        }
        ConsumerNote::Redelivered { delivery, why } => {
            let out = about.name(out.class(Class::Deliver).text("Consumer "));
            let out = about.delivery(out.text(" redelivers "), delivery);
            out.text(match why {
                Redelivery::AckWait => ": the ack wait expired",
                Redelivery::Nak => ": a client sent a nak",
                Redelivery::Unknown => ": it is still unacknowledged",
            })
            .text(&format!(". This is delivery attempt {}", delivery.deliveries))
        }
        ConsumerNote::Acked { seq, all } => {
            let out = about.name(out.class(Class::Ack).text("Consumer "));
            let out = out.text(&format!(" gets the ack for sequence {seq}"));
            if *all { out.text(" and all before it") } else { out }
        }
        ConsumerNote::Nak { seq, delay } => {
            let out = about.name(out.class(Class::Ack).text("Consumer "));
            out.text(&format!(" gets a nak for sequence {seq}, requesting redelivery")).text(
                &match *delay {
                    Span::ZERO => " immediately".to_owned(),
                    delay => format!(" in {}", brief(delay)),
                },
            )
        }
        ConsumerNote::InProgress { seq } => {
            let out = about.name(out.class(Class::Ack).text("Consumer "));
            out.text(&format!(" learns that sequence {seq} is in progress: its ack wait restarts"))
        }
        ConsumerNote::Terminated { seq } => {
            let out = about.name(out.class(Class::Ack).text("Consumer "));
            out.text(&format!(" gets a term for sequence {seq} and stops delivering it"))
        }
        ConsumerNote::AckWaitOver { seq } => {
            let out = about.name(out.fault().text("Consumer "));
            out.text(&format!(" got no ack for sequence {seq} in time"))
        }
        ConsumerNote::GaveUp { seq, deliveries } => {
            let times =
                if *deliveries == 1 { "1 delivery" } else { &format!("{deliveries} deliveries") };
            about.name(out.fault().text("Consumer ")).text(&format!(
                " gives up on sequence {seq} after {times}, the max_deliver limit. The stream keeps \
                 the message"
            ))
        }
        ConsumerNote::PullWaits { reply, batch } => {
            let out = about.name(out.class(Class::Control).text("Consumer "));
            let out = out.text(" gets a pull request from ");
            about.client(out, reply).text(&format!(" for {}", count(*batch, "message")))
        }
        ConsumerNote::PullEnded { reply, code, text, .. } => {
            let out = about.name(out.class(Class::ControlReply).text("Consumer "));
            let out = about.client(out.text(" ends the pull request from "), reply);
            out.text(": ").code(&format!("{code} {text}"))
        }
        ConsumerNote::PullForgotten { reply } => {
            let out = about.name(out.text("Consumer ")).text(" drops the pull request from ");
            about.client(out, reply).text(", which is no longer listening")
        }
        ConsumerNote::Stalled { pending } => about.name(out.text("Consumer ")).text(&format!(
            " is {}, with {} awaiting an ack",
            hold::labels(Hold::MaxAckPending(*pending))[0],
            count(*pending, "message")
        )),
    }
}
