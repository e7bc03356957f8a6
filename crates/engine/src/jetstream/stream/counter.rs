//! Counters: every message of a subject adds to a total of any size, which becomes its payload.
//!
//! A counter with sources does not add a message's increment, but the difference to the origin's previous
//! total. So it is right even if it misses messages of the origin.

use std::collections::BTreeMap;

use bytes::Bytes;
use num_bigint::BigInt;
use serde_json::json;

use super::Stream;
use crate::jetstream::store::StoredMessage;
use crate::nats::Message;
use crate::nats::limits::MAX_DIGITS;

/// The header with the totals of the origins that a counter includes.
pub(super) const SOURCES: &str = "Nats-Counter-Sources";

/// The total of a counter.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Total {
    value: BigInt,
    /// The totals of origins that it includes, by stream and subject.
    sources: BTreeMap<String, BTreeMap<String, String>>,
    /// The amount that its last message added, if that came from a source.
    sourced: Option<BigInt>,
}

/// Reads a number: an optional sign, then decimal digits.
pub(super) fn number(text: &str) -> Option<BigInt> {
    // num-bigint allows underscores between digits; Go does not.
    if text.contains('_') {
        return None;
    }
    // No sum of increments gets this long, but any payload can be copied into a counter.
    if text.len() > 2 * MAX_DIGITS {
        return None;
    }
    text.parse().ok()
}

/// Reads the total in a counter's payload: `{"val":"<number>"}`.
fn value_of(payload: &[u8]) -> Option<BigInt> {
    let value = serde_json::from_slice::<serde_json::Value>(payload).ok()?;
    // A payload without a number counts as zero.
    Some(number(value.get("val")?.as_str()?).unwrap_or_default())
}

impl Total {
    /// Reads the total in a counter's payload and its header [`SOURCES`]. None if either is damaged.
    pub(super) fn parse(payload: &[u8], sources: Option<&str>) -> Option<Self> {
        let sources = sources.map(serde_json::from_str).transpose().ok()?.unwrap_or_default();
        Some(Self { value: value_of(payload)?, sources, sourced: None })
    }

    /// Returns the total after a published message.
    pub(super) fn plus(self, increment: BigInt) -> Self {
        Self { value: self.value + increment, ..self }
    }

    /// Returns the total after a message from a source, whose `Nats-Stream-Source` is `source_header`. None
    /// if the message is not that of a counter.
    pub(super) fn plus_sourced(mut self, message: &Message, source_header: &str) -> Option<Self> {
        let origin_total = value_of(&message.payload)?;
        let mut fields = source_header.split(' ');
        let stream = fields.next()?;
        let subject = fields.nth(3).unwrap_or(&message.subject);
        let of_stream = self.sources.entry(stream.to_owned()).or_default();
        let previous = of_stream.insert(subject.to_owned(), origin_total.to_string());
        let added = origin_total - previous.as_deref().and_then(number).unwrap_or_default();
        Some(Self { value: self.value + &added, sourced: Some(added), ..self })
    }

    /// Returns it as a counter's payload.
    pub(super) fn to_payload(&self) -> Bytes {
        json!({ "val": self.value.to_string() }).to_string().into()
    }

    /// Writes the total into the payload and the headers of the message that produced it.
    pub(super) fn write_to(&self, message: &mut Message) {
        message.payload = self.to_payload();
        let Some(headers) = &mut message.headers else { return };
        if let Some(added) = &self.sourced {
            *headers = headers.replaced("Nats-Incr", &added.to_string());
        }
        if !self.sources.is_empty() {
            *headers = headers.replaced(SOURCES, &json!(self.sources).to_string());
        }
    }
}

impl Stream {
    /// Returns the total in a stored message, if it is a counter.
    pub(crate) fn counter_total(&self, message: &StoredMessage) -> Option<String> {
        if !self.config.allow_msg_counter {
            return None;
        }
        let total = value_of(&message.payload)?;
        Some(total.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_read_and_written() {
        for (text, shown) in [("+3", "3"), ("-0", "0"), ("007", "7"), ("-10", "-10")] {
            assert_eq!(number(text).unwrap().to_string(), shown);
        }
        for text in ["", "-", "+", "1.5", "one", "1_0", " 1", "-+1", "+-1", "++1"] {
            assert_eq!(number(text), None, "{text}");
        }
        assert_eq!(number(&"9".repeat(3 * MAX_DIGITS)), None);
        let big = Total::default().plus(number("18446744073709551616").unwrap());
        assert_eq!(&big.to_payload()[..], b"{\"val\":\"18446744073709551616\"}");
        assert_eq!(value_of(b"{\"val\":\"-3\"}"), number("-3"));
        assert_eq!(value_of(b"text"), None);
    }
}
