//! Sentences for the notes of servers about their consumers.

use std::sync::Arc;

use crate::kernel::{ProcId, Span};
use crate::server::{ConsumerNote, Delivery, Redelivery};
use crate::view::base::format::{brief, count};
use crate::view::base::names::Cast;
use crate::view::base::traffic_class::Class;
use crate::view::model::caption_builder::{Say, inbox};

/// The subject of a sentence: a consumer and the server it is on.
#[derive(Debug, Clone, Copy)]
pub(super) struct About<'a> {
    pub cast: Cast<'a>,
    pub me: ProcId,
    pub stream: &'a Arc<str>,
    pub consumer: &'a str,
}

impl About<'_> {
    /// Adds the consumer: "worker of ORDERS".
    fn name(self, say: Say) -> Say {
        super::note::stream_name(
            say.code(self.consumer).text(" of "),
            self.cast,
            self.me,
            self.stream,
        )
    }

    /// Adds a delivery: "sequence 7, orders.new, to worker-1".
    fn delivery(self, say: Say, delivery: &Delivery) -> Say {
        let say = say.text(&format!("sequence {} (", delivery.seq)).code(&delivery.subject);
        self.client(say.text(") to "), &delivery.to)
    }

    /// Adds the subscriber of a reply subject.
    fn client(self, say: Say, reply: &str) -> Say {
        match self.cast.listener(reply) {
            Some(client) => say.who(self.cast, client),
            None => match inbox(reply) {
                Some("a client") => say.text("a client that is gone"),
                Some(whose) => say.text(whose),
                None => say.code(reply),
            },
        }
    }
}

pub(super) fn note(about: About<'_>, say: Say, what: &ConsumerNote) -> Say {
    let (cast, me) = (about.cast, about.me);
    match what {
        ConsumerNote::Created => about.name(say.who(cast, me).text(" now has consumer ")),
        ConsumerNote::Updated => {
            about.name(say.who(cast, me).text(" applies the new configuration of consumer "))
        }
        ConsumerNote::Deleted => about.name(say.who(cast, me).text(" deletes consumer ")),
        ConsumerNote::CopyRemoved => about
            .name(say.who(cast, me).text(" removes its copy of consumer "))
            .text(", which is on other servers now"),
        ConsumerNote::Delivered(delivery) => {
            let say = about.name(say.class(Class::Deliver).text("Consumer ")).text(" delivers ");
            about.delivery(say, delivery)
        }
        ConsumerNote::Redelivered { delivery, why } => {
            let say = about.name(say.class(Class::Deliver).text("Consumer "));
            let say = about.delivery(say.text(" delivers again "), delivery);
            say.text(match why {
                Redelivery::AckWait => ": no ack came in time",
                Redelivery::Nak => ": a client sent a NAK",
                Redelivery::Unknown => ": no ack has come so far",
            })
            .text(&format!(". This is delivery number {}", delivery.deliveries))
        }
        ConsumerNote::Acked { seq, all } => {
            let say = about.name(say.class(Class::Ack).text("Consumer "));
            let say = say.text(&format!(" has the ack for sequence {seq}"));
            if *all { say.text(" and all before it") } else { say }
        }
        ConsumerNote::Nak { seq, delay } => {
            let say = about.name(say.class(Class::Ack).text("Consumer "));
            // After the last delivery that max_deliver allows, it gives up instead.
            say.text(&format!(" gets a NAK for sequence {seq}: it should be delivered again")).text(
                &match *delay {
                    Span::ZERO => " at once".to_owned(),
                    delay => format!(" in {}", brief(delay)),
                },
            )
        }
        ConsumerNote::InProgress { seq } => {
            let say = about.name(say.class(Class::Ack).text("Consumer "));
            say.text(&format!(
                " hears that sequence {seq} is in progress: its ack wait starts again"
            ))
        }
        ConsumerNote::Terminated { seq } => {
            let say = about.name(say.class(Class::Ack).text("Consumer "));
            say.text(&format!(" gets a term for sequence {seq}: it will not deliver it again"))
        }
        ConsumerNote::AckWaitOver { seq } => {
            let say = about.name(say.fault().text("Consumer "));
            say.text(&format!(
                " got no ack for sequence {seq} in time, so it will deliver it again"
            ))
        }
        ConsumerNote::GaveUp { seq, deliveries } => {
            let times =
                if *deliveries == 1 { "1 delivery" } else { &format!("{deliveries} deliveries") };
            about.name(say.fault().text("Consumer ")).text(&format!(
                " gives up on sequence {seq} after {times}, its max_deliver. The stream keeps the message"
            ))
        }
        ConsumerNote::PullWaits { reply, batch } => {
            let say = about.name(say.class(Class::Control).text("Consumer "));
            let say = say.text(" has nothing to deliver yet. The request of ");
            about.client(say, reply).text(&format!(" for {} waits", count(*batch, "message")))
        }
        ConsumerNote::PullEnded { reply, code, text } => {
            let say = about.name(say.class(Class::ControlReply).text("Consumer "));
            let say = about.client(say.text(" ends the request of "), reply);
            say.text(": ").code(&format!("{code} {text}"))
        }
        ConsumerNote::PullForgotten { reply } => {
            let say = about.name(say.text("Consumer ")).text(" drops the request of ");
            about.client(say, reply).text(", which no longer waits for messages")
        }
        ConsumerNote::Stalled { pending } => about.name(say.text("Consumer ")).text(&format!(
            " delivers nothing new: {} ack pending, and max_ack_pending allows no more",
            count(*pending, "message")
        )),
    }
}
