//! Updates of a key that were refused because the key no longer had the expected revision.

use std::sync::Arc;

use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Span, Time};
use windtunnel_engine::nats::LAST_SUBJECT_SEQUENCE;
use windtunnel_engine::nats::api::{ApiError, Refusal};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::bucket::{Bucket, SubjectKind};
use windtunnel_engine::world::results::Past;

use crate::events::causes::causes;
use crate::events::notes::server_note;
use crate::names::Names;

/// The number of last events in which refused updates are looked for.
const MAX_EVENTS_SEARCHED: u64 = 600;

/// The time after a refusal within which a write that was under way then is stored.
const MAX_WRITE_DELAY: Span = Span::millis(250);

/// A refused update.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedUpdate {
    /// The event of the refusal.
    pub event: EventId,
    /// The time of the refusal.
    pub at: Time,
    /// The application that sent the update.
    pub by: ProcId,
    /// The update's subject.
    pub subject: String,
    /// The expected revision; 0 for a key that does not exist.
    pub expected: u64,
    /// The key's actual revision; none if another update of the key was just under way.
    pub found: Option<u64>,
}

impl RefusedUpdate {
    /// Returns the refused update that an event reports; `None` if the event is not a rejection for a wrong
    /// revision.
    pub fn from_event(past: Past<'_>, event: &Event) -> Option<Self> {
        let Some(server::Note::Rejected { error, .. }) = server_note(event) else {
            return None;
        };
        let found = match error.reason.as_deref() {
            Some(Refusal::WrongLastSequence { subject: Some(_), actual, .. }) => Some(*actual),
            _ if *error == ApiError::WRONG_LAST_SEQUENCE_UNKNOWN => None,
            _ => return None,
        };
        causes(past, event.id).find_map(|cause| {
            let EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } = &cause.kind
            else {
                return None;
            };
            let expected = message.headers.as_ref()?.get(LAST_SUBJECT_SEQUENCE)?;
            Some(Self {
                event: event.id,
                at: event.at,
                by: cause.place,
                subject: message.subject.to_string(),
                expected: expected.trim().parse().ok()?,
                found,
            })
        })
    }

    /// Returns the refused updates of a bucket whose key has not changed since: at most one for each key and
    /// application, the latest last.
    pub fn all(names: Names<'_>, stream: &Arc<str>, bucket: &Bucket) -> Vec<(String, Self)> {
        let trace = names.trace();
        let from = EventId(trace.len().saturating_sub(MAX_EVENTS_SEARCHED));
        let mut losses: Vec<(String, Self)> = Vec::new();
        for event in trace.since(from) {
            let Some(server::Note::Rejected { stream: rejected_by, .. }) = server_note(event)
            else {
                continue;
            };
            if rejected_by != stream {
                continue;
            }
            let Some(loss) = Self::from_event(names.into(), event) else { continue };
            let Some(SubjectKind::Key { key, .. }) = SubjectKind::parse(&loss.subject) else {
                continue;
            };
            let last = bucket.key(key).and_then(|key| key.last());
            let is_unchanged = match (last, loss.found) {
                (None, found) => found == Some(0),
                (Some(last), Some(found)) => found == last.number(),
                // The write that was under way when this one lost is stored a moment later.
                (Some(last), None) => last.message.at <= loss.at + MAX_WRITE_DELAY,
            };
            if is_unchanged {
                let key = key.to_owned();
                losses.retain(|(other, old)| *other != key || old.by != loss.by);
                losses.push((key, loss));
            }
        }
        losses
    }
}
