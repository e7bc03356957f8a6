//! Sentences for the notes of servers about mirrors and sources.

use windtunnel_engine::jetstream::sourcing::SourcingKind;
use windtunnel_engine::server::SourcingNote;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::Class;

/// Continues a sentence that has named the server and its stream.
pub(crate) fn note(
    out: CaptionBuilder,
    origin: &str,
    kind: SourcingKind,
    what: &SourcingNote,
) -> CaptionBuilder {
    match what {
        SourcingNote::Asked => {
            out.text("asks ").code(origin).text(" for a consumer to copy its messages")
        }
        SourcingNote::Following { consumer, after } => {
            out.text("has consumer ").code(consumer).text(" on ").code(origin).text(&match after {
                0 => ", which starts with the first message".to_owned(),
                after => format!(", which starts after sequence {after}"),
            })
        }
        SourcingNote::Refused { err_code, description } => out
            .fault()
            .text("cannot create a consumer on ")
            .code(origin)
            .text(": ")
            .code(description)
            .text(&format!(" (error {err_code}). It backs off before retrying")),
        SourcingNote::NoAnswer => out
            .fault()
            .text("gets no reply from ")
            .code(origin)
            .text(" for 30 s and backs off before retrying"),
        SourcingNote::Stalled => out
            .fault()
            .text("has heard nothing from ")
            .code(origin)
            .text(" for more than 10 s, so it asks for a new consumer"),
        SourcingNote::Lost => out
            .fault()
            .text("has missed messages from ")
            .code(origin)
            .text(", so it asks for a new consumer"),
        SourcingNote::Accepted { seq, shift } => {
            let out = out.class(Class::Deliver).text("copies ");
            let out = out.text(&format!("sequence {seq} of ")).code(origin);
            if *shift > 0 {
                return out.text(&format!(", which becomes sequence {} here", seq - shift));
            }
            out.text(match kind {
                SourcingKind::Mirror => ", which keeps its sequence and timestamp",
                SourcingKind::Source => ", which gets a new sequence here",
            })
        }
        SourcingNote::Duplicate { seq } => out
            .text(&format!("skips sequence {seq} of "))
            .code(origin)
            .text(": a message with the same Nats-Msg-Id is already stored"),
        SourcingNote::NotAccepted { seq, error } => out
            .fault()
            .text(&format!("cannot store sequence {seq} of "))
            .code(origin)
            .text(": ")
            .code(&error.description),
        SourcingNote::Ended => out.text("no longer copies from ").code(origin),
    }
}
