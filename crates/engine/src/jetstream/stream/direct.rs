//! `DIRECT.GET`: raw messages, from any replica of the stream.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::store::StoredMessage;
use crate::nats::Headers;
use crate::nats::api::{ClientTime, DirectGetRequest};
use crate::nats::limits::{LimitError, check_count, check_subject};
use crate::nats::time::rfc3339;

use super::Stream;

/// One message of the response to a direct get: headers and payload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DirectReply {
    pub(crate) headers: Option<Headers>,
    pub(crate) payload: Bytes,
}

/// The limit of a response without `max_bytes`, in bytes.
const DEFAULT_MAX_BYTES: u64 = 64 << 20;
/// The maximum number of subjects whose last messages can be requested at once.
const MAX_SUBJECTS: usize = 1_024;

impl DirectReply {
    fn status(status: u16, description: &str, pairs: &[(&str, String)]) -> Self {
        let headers = Headers::status_block(status, description, pairs.iter().map(|(n, v)| (n, v)));
        Self { headers: Some(headers), payload: Bytes::new() }
    }

    /// `408 Malformed Request`: the body is not JSON.
    pub(crate) fn malformed() -> Self {
        Self::status(408, "Malformed Request", &[])
    }
    /// `408 Empty Request`: the request does not name any message.
    pub(crate) fn empty() -> Self {
        Self::status(408, "Empty Request", &[])
    }
    /// `412 Required Api Level`: the client requires a higher API level than this server has.
    pub(crate) fn api_level() -> Self {
        Self::status(412, "Required Api Level", &[])
    }
    fn bad_request() -> Self {
        Self::status(408, "Bad Request", &[])
    }
    fn not_found() -> Self {
        Self::status(404, "Message Not Found", &[])
    }
}

/// The position of a message in a response of several.
#[derive(Clone, Copy)]
struct BatchPosition {
    /// The number of matching messages after it.
    pending: u64,
    /// The sequence of the previous message of the response; 0 for the first.
    previous_seq: u64,
}

/// The messages for one request, and the number of all that match.
struct Matches<'a> {
    messages: Vec<&'a Arc<StoredMessage>>,
    /// The number of all that match, including these.
    total: u64,
}

/// Checks the number and the sizes of the subjects in a request.
fn check_limits(request: &DirectGetRequest) -> Result<(), LimitError> {
    check_count("multi_last", request.multi_last.len(), MAX_SUBJECTS, "entries")?;
    for subject in request.multi_last.iter().chain([&request.last_by_subj, &request.next_by_subj]) {
        check_subject("a subject", subject)?;
    }
    Ok(())
}

impl Stream {
    /// Returns the response to a `DIRECT.GET.<stream>.<subject>`, whose body may only ask to omit headers.
    pub(crate) fn direct_last(&self, subject: &str, request: &DirectGetRequest) -> DirectReply {
        let no_hdr = request.no_hdr;
        if *request != (DirectGetRequest { no_hdr, ..DirectGetRequest::default() }) {
            return DirectReply::bad_request();
        }
        self.direct_one(self.store.load_last(subject), no_hdr)
    }

    fn direct_one(&self, found: Option<&Arc<StoredMessage>>, no_hdr: bool) -> DirectReply {
        match found {
            Some(message) if !self.store.is_damaged(message.seq) => {
                self.direct_reply(message, no_hdr, None)
            }
            _ => DirectReply::not_found(),
        }
    }

    /// Returns the response to a `DIRECT.GET.<stream>`, message by message.
    pub(crate) fn direct_get(&self, request: &DirectGetRequest) -> Vec<DirectReply> {
        let has_last_by_subj = !request.last_by_subj.is_empty();
        let has_next_by_subj = !request.next_by_subj.is_empty();
        let has_multi_last = !request.multi_last.is_empty();
        let start = request.start_time.as_ref().map(ClientTime::at);
        let has_seq = request.seq > 0;
        if !has_seq && !has_last_by_subj && !has_next_by_subj && !has_multi_last && start.is_none()
        {
            return vec![DirectReply::empty()];
        }
        let has_conflict = (has_seq && (has_last_by_subj || start.is_some()))
            || (has_last_by_subj && has_next_by_subj)
            || (has_last_by_subj && request.batch > 0)
            || ((has_last_by_subj || has_next_by_subj) && has_multi_last)
            || (has_last_by_subj && start.is_some())
            || (request.up_to_seq > 0 && request.up_to_time.is_some());
        if has_conflict {
            return vec![DirectReply::bad_request()];
        }
        if let Err(limit) = check_limits(request) {
            return vec![DirectReply::status(408, &format!("Bad Request: {limit}"), &[])];
        }
        if has_multi_last {
            return self.direct_multi(request);
        }
        if has_last_by_subj {
            let found = self.store.load_last(&request.last_by_subj);
            return vec![self.direct_one(found, request.no_hdr)];
        }
        let from = match start {
            Some(start) => self.store.first_since(start).map(|message| message.seq),
            None => Some(request.seq.max(1)),
        };
        let Some(from) = from else { return vec![DirectReply::not_found()] };
        if request.batch > 0 {
            return self.direct_batch(request, from);
        }
        let found = if has_next_by_subj {
            self.store.next_matching(&request.next_by_subj, from)
        } else {
            self.store.get(from)
        };
        vec![self.direct_one(found, request.no_hdr)]
    }

    fn direct_batch(&self, request: &DirectGetRequest, from: u64) -> Vec<DirectReply> {
        let filter = if request.next_by_subj.is_empty() { ">" } else { &request.next_by_subj };
        let total = self.store.pending(filter, from);
        let Some(mut next) = self.store.next_matching(filter, from) else {
            return vec![DirectReply::not_found()];
        };
        let batch = usize::try_from(request.batch).unwrap_or(0);
        let mut messages = vec![next];
        while messages.len() < batch
            && let Some(from) = next.seq.checked_add(1)
            && let Some(found) = self.store.next_matching(filter, from)
        {
            next = found;
            messages.push(next);
        }
        self.direct_many(request, &Matches { messages, total }, &[])
    }

    fn direct_multi(&self, request: &DirectGetRequest) -> Vec<DirectReply> {
        let up_to = match (&request.up_to_time, request.up_to_seq) {
            (Some(limit), _) => self.store.last_before(limit.at()),
            (None, 0) => self.store.last_seq(),
            (None, seq) => seq,
        };
        // A subject may match several patterns.
        let mut last_messages: BTreeMap<u64, &Arc<StoredMessage>> = BTreeMap::new();
        for filter in &request.multi_last {
            let found = self.store.last_per_subject(filter, up_to);
            last_messages.extend(found.map(|message| (message.seq, message)));
        }
        if last_messages.len() > MAX_SUBJECTS {
            return vec![DirectReply::status(413, "Too Many Results", &[])];
        }
        let mut messages: Vec<_> =
            last_messages.into_values().filter(|m| m.seq >= request.seq).collect();
        if messages.is_empty() {
            return vec![DirectReply::status(404, "No Results", &[])];
        }
        let total = messages.len() as u64;
        if let Some(batch) = usize::try_from(request.batch).ok().filter(|&batch| batch > 0) {
            messages.truncate(batch);
        }
        let extra = [("Nats-UpTo-Sequence", up_to.to_string())];
        let request = DirectGetRequest { no_hdr: false, ..request.clone() };
        self.direct_many(&request, &Matches { messages, total }, &extra)
    }

    /// Returns messages one after the other, followed by the end-of-batch status.
    fn direct_many(
        &self,
        request: &DirectGetRequest,
        found: &Matches<'_>,
        extra: &[(&str, String)],
    ) -> Vec<DirectReply> {
        let max_bytes =
            u64::try_from(request.max_bytes).ok().filter(|&n| n > 0).unwrap_or(DEFAULT_MAX_BYTES);
        let mut previous_seq = 0;
        let mut bytes_sent = 0;
        let mut pending = found.total;
        let mut replies = Vec::new();
        for message in &found.messages {
            if self.store.is_damaged(message.seq) {
                replies.push(DirectReply::not_found());
                return replies;
            }
            pending = pending.saturating_sub(1);
            let position = BatchPosition { pending, previous_seq };
            replies.push(self.direct_reply(message, request.no_hdr, Some(position)));
            previous_seq = message.seq;
            let headers = message.headers.as_ref().map_or(0, Headers::len);
            bytes_sent += (message.subject.len() + headers + message.payload.len()) as u64;
            if bytes_sent >= max_bytes {
                break;
            }
        }
        let pending = if request.no_hdr { found.total } else { pending };
        let mut pairs = vec![
            ("Nats-Num-Pending", pending.to_string()),
            ("Nats-Last-Sequence", previous_seq.to_string()),
        ];
        pairs.extend(extra.iter().cloned());
        replies.push(DirectReply::status(204, "EOB", &pairs));
        replies
    }

    fn direct_reply(
        &self,
        message: &StoredMessage,
        no_hdr: bool,
        batch: Option<BatchPosition>,
    ) -> DirectReply {
        let payload = message.payload.clone();
        if no_hdr {
            return DirectReply { headers: None, payload };
        }
        let mut pairs = vec![
            ("Nats-Stream", self.config.name.clone()),
            ("Nats-Subject", message.subject.to_string()),
            ("Nats-Sequence", message.seq.to_string()),
            ("Nats-Time-Stamp", rfc3339(message.at)),
        ];
        if let Some(BatchPosition { pending, previous_seq }) = batch {
            pairs.push(("Nats-Num-Pending", pending.to_string()));
            pairs.push(("Nats-Last-Sequence", previous_seq.to_string()));
        }
        DirectReply { headers: Some(Headers::appended(message.headers.as_ref(), &pairs)), payload }
    }
}
