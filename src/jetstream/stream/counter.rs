//! Counters: every message of a subject adds to a total of any size, which becomes its payload.

use bytes::Bytes;
use num_bigint::BigInt;
use serde_json::json;

use super::Stream;
use crate::jetstream::store::StoredMessage;

/// The total of a counter, or an increment.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Total(pub(super) BigInt);

impl Total {
    /// Reads a number: an optional sign, then decimal digits.
    pub(super) fn parse(text: &str) -> Option<Self> {
        // num-bigint allows underscores between digits; Go does not.
        text.parse().ok().filter(|_| !text.contains('_')).map(Self)
    }

    /// Reads the total in a counter's payload: `{"val":"<number>"}`.
    pub(super) fn of_payload(payload: &[u8]) -> Option<Self> {
        let value = serde_json::from_slice::<serde_json::Value>(payload).ok()?;
        // A payload without a number counts as zero.
        Some(Self::parse(value.get("val")?.as_str()?).unwrap_or_default())
    }

    /// Returns it as a counter's payload.
    pub(super) fn to_payload(&self) -> Bytes {
        json!({ "val": self.0.to_string() }).to_string().into()
    }
}

impl Stream {
    /// Returns the total in a stored message, if it is a counter.
    pub fn counter_total(&self, message: &StoredMessage) -> Option<String> {
        let counts = self.config.allow_msg_counter;
        let total = counts.then(|| Total::of_payload(&message.payload)).flatten()?;
        Some(total.0.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_read_and_written() {
        for (text, shown) in [("+3", "3"), ("-0", "0"), ("007", "7"), ("-10", "-10")] {
            assert_eq!(Total::parse(text).unwrap().0.to_string(), shown);
        }
        for text in ["", "-", "+", "1.5", "one", "1_0", " 1", "-+1", "+-1", "++1"] {
            assert_eq!(Total::parse(text), None, "{text}");
        }
        let big = Total::parse("18446744073709551616").unwrap();
        assert_eq!(&big.to_payload()[..], b"{\"val\":\"18446744073709551616\"}");
        assert_eq!(Total::of_payload(b"{\"val\":\"-3\"}"), Total::parse("-3"));
        assert_eq!(Total::of_payload(b"text"), None);
    }
}
