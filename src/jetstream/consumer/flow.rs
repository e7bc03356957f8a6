//! Flow control of push consumers: the bytes that may be outstanding before the subscriber responds.

use crate::nats::api::AckPolicy;
use crate::nats::{Headers, Subject};

use super::Output;
use super::ack_subject::AckSubject;
use super::leader::Leader;
use super::settings::Settings;

/// The largest window, in bytes.
const MAX_WINDOW: u64 = 32 << 20;
/// The first window, in bytes.
const FIRST_WINDOW: u64 = MAX_WINDOW / 16;

/// The flow control window of a push consumer.
#[derive(Debug, Clone)]
pub(super) struct Flow {
    window: u64,
    /// The bytes sent and not covered by a response.
    outstanding: u64,
    /// The reply subject of the open flow control request, and the bytes it covers.
    asked: Option<(Subject, u64)>,
    /// True if the consumer was reset since the open request was sent.
    is_stale: bool,
}

impl Flow {
    pub(super) fn new() -> Self {
        Self { window: FIRST_WINDOW, outstanding: 0, asked: None, is_stale: false }
    }

    /// Returns whether the window is full, so that nothing more may be sent.
    pub(super) fn is_closed(&self) -> bool {
        self.outstanding > self.window
    }

    /// Returns the reply subject of the open request.
    pub(super) fn asked(&self) -> Option<&Subject> {
        self.asked.as_ref().map(|(subject, _)| subject)
    }

    /// Counts a sent message. Returns whether to send a flow control request now.
    pub(super) fn sent(&mut self, size: u64, acks_are_due: bool) -> bool {
        self.outstanding += size;
        match &mut self.asked {
            None => self.outstanding > self.window / 2 || acks_are_due,
            Some((_, covered)) => {
                if self.outstanding.saturating_sub(*covered) >= self.window {
                    *covered += size;
                }
                false
            }
        }
    }

    fn ask(&mut self, subject: Subject) {
        self.asked = Some((subject, self.outstanding));
        self.is_stale = false;
    }

    /// Handles a reset of the consumer: the response to the open request is about deliveries that no longer
    /// count.
    pub(super) fn reset(&mut self) {
        self.is_stale = true;
    }

    /// Accepts a response if it belongs to the open request. Returns whether it does.
    fn answered(&mut self, subject: &str) -> bool {
        let Some((_, covered)) = self.asked.take_if(|(asked, _)| **asked == *subject) else {
            return false;
        };
        self.window = (self.window * 2).min(MAX_WINDOW);
        self.outstanding = self.outstanding.saturating_sub(covered);
        true
    }
}

impl Leader<'_, '_> {
    /// Sends a flow control request to the subscriber.
    pub(super) fn ask_flow(&mut self) {
        let Settings { stream, name, deliver_to, .. } = self.settings;
        let subject: Subject = format!("$JS.FC.{stream}.{name}.{}", self.cx.rng.base62(4)).into();
        let Some(flow) = &mut self.state.flow else { return };
        flow.ask(subject.clone());
        let headers = Headers::status_block(100, "FlowControl Request", [("", ""); 0]);
        self.cx.out.push(Output::Status { to: deliver_to.clone(), headers, reply: Some(subject) });
    }

    pub(super) fn flow_response(&mut self, subject: &str, headers: Option<&Headers>) {
        let Some(flow) = &mut self.state.flow else { return };
        if !flow.answered(subject) {
            return;
        }
        let is_stale = flow.is_stale;
        self.state.needs_delivery = true;
        if self.settings.config.ack_policy == AckPolicy::FlowControl && !is_stale {
            let number = |name: &str| headers?.get(name)?.parse::<u64>().ok();
            if let Some(sseq) = number("Nats-Last-Stream").filter(|sseq| *sseq > 0) {
                let dseq = number("Nats-Last-Consumer").unwrap_or(0);
                self.acked(AckSubject { deliveries: 1, sseq, dseq }, None, false);
            }
        }
        self.deliver();
    }
}
