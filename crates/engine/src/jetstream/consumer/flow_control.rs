//! Flow control of push consumers: the bytes that may be outstanding before the subscriber responds.

use crate::nats::Subject;

/// The largest window, in bytes.
const MAX_WINDOW: u64 = 32 << 20;
/// The first window, in bytes.
const FIRST_WINDOW: u64 = MAX_WINDOW / 16;

/// The flow control window of a push consumer.
#[derive(Debug, Clone)]
pub(super) struct FlowControl {
    window: u64,
    /// The bytes sent and not covered by a response.
    outstanding: u64,
    request: Option<Request>,
}

/// A flow control request that has no response yet.
#[derive(Debug, Clone)]
struct Request {
    reply: Subject,
    /// The bytes that it covers.
    covered: u64,
    response: Response,
}

/// The effect of a response to the open request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Response {
    /// It opens the window, and may acknowledge deliveries.
    Current,
    /// It only opens the window: the consumer was reset since the request, and the deliveries that it names
    /// no longer count.
    Stale,
}

impl FlowControl {
    pub(super) fn new() -> Self {
        Self { window: FIRST_WINDOW, outstanding: 0, request: None }
    }

    /// Returns whether the window is full, so that nothing more may be sent.
    pub(super) fn is_closed(&self) -> bool {
        self.outstanding > self.window
    }

    /// Returns the reply subject of the open request.
    pub(super) fn open_request(&self) -> Option<&Subject> {
        self.request.as_ref().map(|request| &request.reply)
    }

    /// Counts a sent message. Returns whether to send a flow control request now: if none is open, and either
    /// half the window is used or `acks_are_due` (acks come with the response).
    pub(super) fn count_sent(&mut self, size: u64, acks_are_due: bool) -> bool {
        self.outstanding += size;
        let Some(Request { covered, .. }) = &mut self.request else {
            return self.outstanding > self.window / 2 || acks_are_due;
        };
        if self.outstanding.saturating_sub(*covered) >= self.window {
            *covered += size;
        }
        false
    }

    /// Opens a request that covers everything sent so far.
    pub(super) fn request(&mut self, reply: Subject) {
        self.request =
            Some(Request { reply, covered: self.outstanding, response: Response::Current });
    }

    /// Accepts a response, if it belongs to the open request.
    pub(super) fn accept(&mut self, subject: &str) -> Option<Response> {
        let request = self.request.take_if(|request| *request.reply == *subject)?;
        self.window = (self.window * 2).min(MAX_WINDOW);
        self.outstanding = self.outstanding.saturating_sub(request.covered);
        Some(request.response)
    }

    /// Handles a reset of the consumer. The request stays open, as in nats-server's `resetLocalStartingSeq`.
    pub(super) fn reset(&mut self) {
        if let Some(request) = &mut self.request {
            request.response = Response::Stale;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_due_at_half_the_window_and_its_response_doubles_the_window() {
        let mut flow = FlowControl::new();
        assert!(!flow.count_sent(FIRST_WINDOW / 2, false));
        assert!(flow.count_sent(1, false));
        flow.request("fc".into());
        assert!(!flow.count_sent(FIRST_WINDOW / 2, false) && flow.is_closed());
        assert_eq!([flow.accept("other"), flow.accept("fc")], [None, Some(Response::Current)]);
        assert!(!flow.count_sent(FIRST_WINDOW / 2, false) && !flow.is_closed());
    }

    #[test]
    fn only_the_response_to_a_request_from_before_a_reset_is_stale() {
        let mut flow = FlowControl::new();
        flow.request("old".into());
        flow.reset();
        assert_eq!(flow.accept("old"), Some(Response::Stale));
        flow.request("new".into());
        assert_eq!(flow.accept("new"), Some(Response::Current));
    }
}
