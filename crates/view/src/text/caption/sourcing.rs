//! Sentences for the notes of servers about mirrors and sources.

use std::sync::Arc;

use windtunnel_engine::jetstream::sourcing::Kind;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::server::SourcingNote;
use windtunnel_engine::world::results::Past;

use crate::base::traffic_class::Class;
use crate::model::caption_builder::CaptionBuilder;

/// The subject of a sentence: a mirror or a stream with sources, the server it is on, and the origin.
#[derive(Debug, Clone, Copy)]
pub(super) struct SourcingContext<'a> {
    pub past: Past<'a>,
    pub me: ProcId,
    pub stream: &'a Arc<str>,
    pub origin: &'a str,
    pub kind: Kind,
}

impl SourcingContext<'_> {
    /// Adds the subject: "n1, for mirror EU_ORDERS, " or "n1, for analytics, ".
    fn subject(self, out: CaptionBuilder) -> CaptionBuilder {
        let kind =
            if self.kind == Kind::Mirror { ", on behalf of mirror " } else { ", on behalf of " };
        let out = out.process(self.past, self.me).text(kind);
        super::note::stream_name(out, self.past, self.me, self.stream).text(", ")
    }
}

pub(super) fn note(
    about: SourcingContext<'_>,
    out: CaptionBuilder,
    what: &SourcingNote,
) -> CaptionBuilder {
    match what {
        SourcingNote::Asked => about
            .subject(out)
            .text("asks ")
            .code(about.origin)
            .text(" for a consumer to copy its messages"),
        SourcingNote::Following { consumer, after } => about
            .subject(out)
            .text("has consumer ")
            .code(consumer)
            .text(" on ")
            .code(about.origin)
            .text(&match after {
                0 => ", which starts with the first message".to_owned(),
                after => format!(", which starts after sequence {after}"),
            }),
        SourcingNote::Refused { err_code, description } => about
            .subject(out.fault())
            .text("cannot create a consumer on ")
            .code(about.origin)
            .text(": ")
            .code(description)
            .text(&format!(" (error {err_code}). It backs off before retrying")),
        SourcingNote::NoAnswer => about
            .subject(out.fault())
            .text("gets no reply from ")
            .code(about.origin)
            .text(" for 30 s and backs off before retrying"),
        SourcingNote::Stalled => about
            .subject(out.fault())
            .text("has heard nothing from ")
            .code(about.origin)
            .text(" for more than 10 s, so it asks for a new consumer"),
        SourcingNote::Lost => about
            .subject(out.fault())
            .text("has missed messages from ")
            .code(about.origin)
            .text(", so it asks for a new consumer"),
        SourcingNote::Accepted { seq } => {
            let out = about.subject(out.class(Class::Deliver)).text("copies ");
            let out = out.text(&format!("sequence {seq} of ")).code(about.origin);
            out.text(match about.kind {
                Kind::Mirror => ", which keeps its sequence and timestamp",
                Kind::Source => ", which gets a new sequence here",
            })
        }
        SourcingNote::Duplicate { seq } => about
            .subject(out)
            .text(&format!("skips sequence {seq} of "))
            .code(about.origin)
            .text(": a message with the same Nats-Msg-Id is already stored"),
        SourcingNote::NotAccepted { seq, error } => about
            .subject(out.fault())
            .text(&format!("cannot store sequence {seq} of "))
            .code(about.origin)
            .text(": ")
            .code(&error.description),
        SourcingNote::Ended => about.subject(out).text("no longer copies from ").code(about.origin),
    }
}
