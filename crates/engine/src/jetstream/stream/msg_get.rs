//! `STREAM.MSG.GET`: one message, from the stream's leader.

use std::sync::Arc;

use crate::jetstream::store::StoredMessage;
use crate::nats::api::{ApiError, ClientTime, MsgGetRequest};

use super::Stream;

impl Stream {
    /// Returns the message that a `STREAM.MSG.GET` asks for.
    ///
    /// # Errors
    /// 10003 for a request without a criterion or with conflicting ones, 10037 if there is no such message
    /// or it is damaged.
    pub fn find(&self, request: &MsgGetRequest) -> Result<&Arc<StoredMessage>, ApiError> {
        request.check()?;
        let start = request.start_time.as_ref().map(ClientTime::at);
        let found = if !request.last_by_subj.is_empty() {
            self.store.load_last(&request.last_by_subj)
        } else if !request.next_by_subj.is_empty() {
            let from = match start {
                Some(start) => self.store.first_since(start).map(|message| message.seq),
                None => Some(request.seq),
            };
            from.and_then(|from| self.store.next_matching(&request.next_by_subj, from))
        } else if let Some(start) = start {
            self.store.first_since(start)
        } else {
            self.store.get(request.seq)
        };
        let found = found.filter(|message| !self.store.is_damaged(message.seq));
        found.ok_or(ApiError::NO_MESSAGE_FOUND)
    }
}
