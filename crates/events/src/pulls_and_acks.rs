//! Messages between clients and consumers: pull requests and acks.

use std::sync::Arc;

use windtunnel_engine::client::Delivery;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::world::results::Past;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_query::Entity;
use windtunnel_text::count;

/// A pull request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pull {
    /// The name of the consumer's stream, from the request's subject.
    pub stream: Arc<str>,
    /// The name of the consumer that is asked for messages.
    pub consumer: Arc<str>,
    /// The number of messages it asks for.
    pub batch: u64,
}

impl Pull {
    /// Parses a pull request; none if the message is not one.
    pub fn from_message(message: &Message) -> Option<Self> {
        let (_, rest) = message.subject.split_once(".API.CONSUMER.MSG.NEXT.")?;
        let (stream, consumer) = rest.split_once('.')?;
        let text = message.text();
        // An empty payload asks for one message, a bare number for that many; anything else is JSON.
        let batch = text.trim().parse().ok().or_else(|| {
            serde_json::from_str::<serde_json::Value>(&text).ok()?.get("batch")?.as_u64()
        });
        Some(Self { stream: stream.into(), consumer: consumer.into(), batch: batch.unwrap_or(1) })
    }

    /// Adds what it asks for: "2 messages of consumer workers".
    pub fn describe(&self, past: Past<'_>, out: CaptionBuilder, to: ProcId) -> CaptionBuilder {
        consumer(past, out.text(&count(self.batch, "message")), to, &self.stream, &self.consumer)
    }
}

/// An ack, nak, term or progress report for a delivered message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AckMessage {
    /// The delivery it is for.
    pub delivery: Delivery,
    /// The client's answer to that delivery.
    pub kind: AckKind,
}

/// A client's answer to a delivery, as the payload of its ack message gives it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AckKind {
    /// The message is processed. Any payload that is none of the others counts as this.
    Ack,
    /// `-NAK`: the message is to be delivered again.
    Nak,
    /// `+TERM`: the message is not processed, and must not be delivered again.
    Term,
    /// `+WPI`: the work goes on, so the ack wait starts again.
    InProgress,
}

impl AckMessage {
    /// Parses an ack, nak, term or progress report; `None` for any other message.
    pub fn from_message(message: &Message) -> Option<Self> {
        let delivery = Delivery::parse(&message.subject)?;
        let text = message.text();
        let kind = match text.trim() {
            text if text.starts_with("-NAK") => AckKind::Nak,
            text if text.starts_with("+TERM") => AckKind::Term,
            text if text.starts_with("+WPI") => AckKind::InProgress,
            _ => AckKind::Ack,
        };
        Some(Self { delivery, kind })
    }

    /// Returns a short label: "ack 3".
    pub fn tag(&self) -> String {
        let word = match self.kind {
            AckKind::Ack => "ack",
            AckKind::Nak => "nak",
            AckKind::Term => "term",
            AckKind::InProgress => "in progress",
        };
        format!("{word} {}", self.delivery.stream_seq)
    }

    /// Returns its full name: "the ack for sequence 3".
    pub fn full_name(&self) -> String {
        let word = match self.kind {
            AckKind::Ack => "ack",
            AckKind::Nak => "nak",
            AckKind::Term => "term",
            AckKind::InProgress => "progress report",
        };
        format!("the {word} for sequence {}", self.delivery.stream_seq)
    }

    /// Adds "the ack for sequence 3 of consumer workers".
    pub fn describe(&self, past: Past<'_>, out: CaptionBuilder, to: ProcId) -> CaptionBuilder {
        consumer(
            past,
            out.text(&self.full_name()),
            to,
            &self.delivery.stream,
            &self.delivery.consumer,
        )
    }
}

/// Adds " of consumer work".
fn consumer(
    past: Past<'_>,
    out: CaptionBuilder,
    at: ProcId,
    stream: &Arc<str>,
    name: &Arc<str>,
) -> CaptionBuilder {
    let out = out.text(" of consumer ");
    let entity = Entity::consumer(past.cluster_of(at), stream, name);
    out.entity(entity, name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pull_request_is_parsed_from_an_empty_number_or_json_payload() {
        let pull = |text: &'static str| {
            let subject = "$JS.API.CONSUMER.MSG.NEXT.ORDERS.work";
            Pull::from_message(&Message::new(subject, text)).map(|pull| (pull.consumer, pull.batch))
        };
        assert_eq!(pull(""), Some(("work".into(), 1)));
        assert_eq!(pull("5"), Some(("work".into(), 5)));
        assert_eq!(pull(r#"{"batch":3,"expires":1}"#), Some(("work".into(), 3)));
        assert_eq!(Pull::from_message(&Message::new("$JS.API.STREAM.INFO.ORDERS", "")), None);
    }

    #[test]
    fn each_kind_of_ack_has_a_short_tag() {
        let tag = |text: &'static str| {
            let subject = "$JS.ACK.ORDERS.work.2.7.9.1767603601000000000.3";
            AckMessage::from_message(&Message::new(subject, text)).map(|answered| answered.tag())
        };
        assert_eq!(tag(""), Some("ack 7".to_owned()));
        assert_eq!(tag("+ACK"), Some("ack 7".to_owned()));
        assert_eq!(tag("-NAK {\"delay\":5}"), Some("nak 7".to_owned()));
        assert_eq!(tag("+WPI"), Some("in progress 7".to_owned()));
        assert_eq!(tag("+TERM no"), Some("term 7".to_owned()));
        assert_eq!(AckMessage::from_message(&Message::new("orders.new", "+ACK")), None);
    }
}
