//! The subjects on which clients acknowledge.

use crate::kernel::Time;
use crate::nats::{Subject, subject};

/// The numbers in an ack subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct AckSubject {
    pub(super) deliveries: u64,
    pub(super) sseq: u64,
    pub(super) dseq: u64,
}

/// The number of tokens of an ack subject without domain and account:
/// `$JS.ACK.<stream>.<consumer>.<deliveries>.<sseq>.<dseq>.<timestamp>.<pending>`.
const V1_TOKENS: usize = 9;
/// The minimum number of tokens of an ack subject that has domain and account after `$JS.ACK`.
const V2_TOKENS: usize = 11;

/// Parses a token of digits only; `str::parse` would also accept a sign.
fn parse_number(token: &str) -> Option<u64> {
    let is_all_digits = !token.is_empty() && token.bytes().all(|b| b.is_ascii_digit());
    if is_all_digits { token.parse().ok() } else { None }
}

impl AckSubject {
    /// Reads an ack subject: 9 tokens without domain and account, 11 or more with them. None if one of its
    /// numbers is invalid.
    pub(super) fn parse(subject: &str) -> Option<Self> {
        let mut tokens = [""; V2_TOKENS];
        let mut count = 0;
        for token in subject::tokens(subject) {
            if let Some(slot) = tokens.get_mut(count) {
                *slot = token;
            }
            count += 1;
        }
        let [first, second, ..] = tokens;
        if first != "$JS" || second != "ACK" {
            return None;
        }
        let [deliveries, sseq, dseq] = match count {
            V1_TOKENS => [tokens[4], tokens[5], tokens[6]],
            V2_TOKENS.. => [tokens[6], tokens[7], tokens[8]],
            _ => return None,
        };
        let parsed = Self {
            deliveries: parse_number(deliveries)?,
            sseq: parse_number(sseq)?,
            dseq: parse_number(dseq)?,
        };
        (parsed.sseq > 0).then_some(parsed)
    }

    /// Returns the subject on which a message is acknowledged.
    pub(super) fn format(self, prefix: &str, stored: Time, pending: u64) -> Subject {
        let Self { deliveries, sseq, dseq } = self;
        let mut text = String::with_capacity(prefix.len() + 64);
        text.push_str(prefix);
        text.push_str(itoa::Buffer::new().format(deliveries));
        for number in [sseq, dseq, stored.unix_ns(), pending] {
            text.push('.');
            text.push_str(itoa::Buffer::new().format(number));
        }
        text.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_forms_of_ack_subjects_are_read() {
        let ack = AckSubject { deliveries: 2, sseq: 7, dseq: 9 };
        assert_eq!(AckSubject::parse("$JS.ACK.S.C.2.7.9.1700000000000000000.3"), Some(ack));
        assert_eq!(AckSubject::parse("$JS.ACK._.szMpdrwD.S.C.2.7.9.17.3"), Some(ack));
        assert_eq!(AckSubject::parse("$JS.ACK.HUB.szMpdrwD.S.C.2.7.9.17.3.more.x"), Some(ack));
        for wrong in [
            "$JS.ACK.S.C.2.7.9.17",
            "$JS.ACK.S.C.x.7.9.17.3",
            "$JS.ACK.S.C.2.-7.9.17.3",
            "$JS.ACK.S.C.2.0.9.17.3",
            "$JS.ACK.a.S.C.2.7.9.17.3",
            "$JS.FC.S.C.2.7.9.17.3",
            "",
        ] {
            assert_eq!(AckSubject::parse(wrong), None, "{wrong}");
        }
    }
}
