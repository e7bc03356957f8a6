//! Republishing: stored messages are sent on, under another subject and with their origin in headers.

use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::store::StoredMessage;
use crate::kernel::Rng;
use crate::nats::time::rfc3339;
use crate::nats::{Headers, Message, Subject};

use super::Stream;

impl Stream {
    /// Returns the last sequence on a subject, for the header `Nats-Last-Sequence`; `None` if the stream does
    /// not republish.
    pub(super) fn last_seq_to_republish(&self, subject: &Subject) -> Option<u64> {
        self.republish.as_ref()?;
        Some(self.store.last_of(subject).map_or(0, |message| message.seq))
    }

    /// Returns the message to republish for a stored one; `previous_seq` is the previous last sequence of its
    /// subject.
    pub(super) fn republished(
        &self,
        stored: &Arc<StoredMessage>,
        previous_seq: u64,
    ) -> Option<Message> {
        let transform = self.republish.as_ref()?;
        // The transform may choose a random subject; seeded with the sequence, it is the same on every
        // replica.
        let subject = transform.apply(&stored.subject, &mut Rng::new(stored.seq)).ok()??;
        let mut pairs = vec![
            ("Nats-Stream", self.config.name.clone()),
            ("Nats-Subject", stored.subject.to_string()),
            ("Nats-Sequence", stored.seq.to_string()),
            ("Nats-Time-Stamp", rfc3339(stored.at)),
            ("Nats-Last-Sequence", previous_seq.to_string()),
        ];
        let headers_only = self.config.republish.as_ref().is_some_and(|r| r.headers_only);
        if headers_only {
            pairs.push(("Nats-Msg-Size", stored.payload.len().to_string()));
        }
        let headers = Some(Headers::appended(stored.headers.as_ref(), &pairs));
        let payload = if headers_only { Bytes::new() } else { stored.payload.clone() };
        Some(Message { headers, ..Message::new(subject, payload) })
    }
}
