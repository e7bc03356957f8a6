//! Answers of the API, as bytes for the wire.

use bytes::Bytes;
use serde::Serialize;

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::kernel::{ConnId, ProcId, Time};
use crate::nats::api::response::{
    EmptyResponse, RestoreResponse, StreamInfoResponse, StreamListResponse, StreamNamesResponse,
    StreamPurgeResponse,
};
use crate::nats::api::{
    ApiError, ClientTime, ConsumerConfig, ConsumerListResponse, ConsumerNamesResponse,
    ConsumerPauseResponse, Response,
};
use crate::nats::{Headers, Subject};

/// An answer of the API, with what the trace and the statistics need to know about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ApiAnswer {
    pub json: Bytes,
    /// The error it carries.
    pub error: Option<ApiError>,
    /// Its headers, if it has any.
    pub headers: Option<Headers>,
    /// The endpoint and its stream, for the trace.
    pub(super) endpoint: Subject,
    /// True if it is the successful answer to `MSG.GET`, which the API's statistics do not count.
    pub(super) is_read: bool,
}

/// An answered request, for the audit advisory.
#[derive(Debug)]
pub(crate) struct AuditEntry {
    /// The subject of the request.
    pub(super) subject: Subject,
    /// The body of the request.
    pub(super) request: Bytes,
    /// The connection of the client, or `None` if a server sent the request.
    pub(super) asker: Option<ConnId>,
    /// The body of the answer.
    pub(super) answer: Bytes,
    /// The server that answered.
    pub(super) by: ProcId,
}

impl ApiAnswer {
    fn new(endpoint: Endpoint<'_>, json: Bytes, error: Option<ApiError>) -> Self {
        let is_read = matches!(endpoint, Endpoint::MsgGet(_)) && error.is_none();
        let kind = endpoint.kind();
        let endpoint = match endpoint.stream() {
            Some(stream) => format!("{kind} {stream}").into(),
            None => kind.into(),
        };
        Self { json, error, headers: None, endpoint, is_read }
    }
}

/// Returns the page of a list that begins at `offset`, and the offset to report in the answer. A negative
/// offset counts as 0.
pub(super) fn page<T>(items: Vec<T>, offset: i64, limit: u64) -> (Vec<T>, u64) {
    let offset = u64::try_from(offset).unwrap_or(0).min(items.len() as u64);
    let skip = offset as usize;
    let take = limit as usize;
    (items.into_iter().skip(skip).take(take).collect(), offset)
}

/// Returns a successful answer with this body.
pub(super) fn answer<T: Serialize>(endpoint: Endpoint<'_>, body: T) -> ApiAnswer {
    ApiAnswer::new(endpoint, Response::new(endpoint.kind(), body).to_json(), None)
}

/// Returns an error answer, with the other fields that this endpoint sends even with an error.
pub(super) fn refusal(endpoint: Endpoint<'_>, error: ApiError) -> ApiAnswer {
    fn write<T: Serialize + Default>(endpoint: Endpoint<'_>, error: ApiError) -> Bytes {
        Response::<T>::error(endpoint.kind(), error).to_json()
    }
    let kept_error = Some(error.clone());
    let json = match endpoint {
        Endpoint::StreamNames => write::<StreamNamesResponse>(endpoint, error),
        Endpoint::StreamList => {
            let list =
                StreamListResponse { streams: Some(Vec::new()), ..StreamListResponse::default() };
            Response { error: Some(error), ..Response::new(endpoint.kind(), list) }.to_json()
        }
        Endpoint::StreamInfo(_) => write::<StreamInfoResponse>(endpoint, error),
        Endpoint::StreamPurge(_) => write::<StreamPurgeResponse>(endpoint, error),
        Endpoint::StreamRestore(_) => write::<RestoreResponse>(endpoint, error),
        Endpoint::Consumer { call: ConsumerCall::Names, .. } => {
            write::<ConsumerNamesResponse>(endpoint, error)
        }
        Endpoint::Consumer { call: ConsumerCall::List, .. } => {
            write::<ConsumerListResponse>(endpoint, error)
        }
        Endpoint::Consumer { call: ConsumerCall::Pause(_), .. } => {
            write::<ConsumerPauseResponse>(endpoint, error)
        }
        _ => write::<EmptyResponse>(endpoint, error),
    };
    ApiAnswer::new(endpoint, json, kept_error)
}

/// Returns the part of the answer that says until when a consumer is paused.
pub(crate) fn paused(config: &ConsumerConfig, now: Time) -> ConsumerPauseResponse {
    let Some(until) = &config.pause_until else { return ConsumerPauseResponse::default() };
    let remaining = until.at().since(now).as_nanos();
    ConsumerPauseResponse {
        paused: remaining > 0,
        pause_until: ClientTime::utc(until),
        pause_remaining: i64::try_from(remaining).unwrap_or(i64::MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_begins_within_the_list() {
        for (offset, found) in [(-4, (vec![1, 2], 0)), (1, (vec![2, 3], 1)), (9, (vec![], 3))] {
            assert_eq!(page(vec![1, 2, 3], offset, 2), found);
        }
    }
}
