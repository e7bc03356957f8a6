//! The app of a publisher: it publishes messages at a steady rate.

use crate::client::app_config::{Activity, AppTimer, Behaviour, Counters, Publisher};
use crate::client::publish::is_error;
use crate::client::{Call, CallOutcome, Context, Draft, OpId, template};
use crate::kernel::{Span, Time};

use super::{AppEvent, PendingTimer, Running};

/// The number of retries of a publish that found no responders (nats.go: 2).
const RETRIES: u32 = 2;

/// The state of a publisher.
#[derive(Debug, Clone, Default)]
pub(super) struct PublisherState {
    /// The time of the last publish.
    last: Option<Time>,
    /// The time at which the next message would be due if none had ever waited; none unless the publisher
    /// runs without a limit.
    scheduled: Option<Time>,
    next: Option<PendingTimer>,
    /// The operation it waits for.
    open: Option<OpId>,
    /// True if the next message became due while it waited.
    is_due: bool,
    /// A message to send again.
    to_resend: Option<Draft>,
    /// The number of times the current message was sent again after a timeout.
    repeated: u32,
}

impl PublisherState {
    pub(super) fn activity(&self, settings: &Publisher, counters: &Counters) -> Activity {
        match self.open {
            Some(_) => Activity::Publishing {
                count: counters.published,
                will_retry: settings.may_repeat(self.repeated),
            },
            None if !settings.running => Activity::Off,
            None if self.to_resend.is_none() && settings.is_done(counters) => Activity::Done,
            None => Activity::Idle,
        }
    }
}

impl Publisher {
    fn is_done(&self, counters: &Counters) -> bool {
        self.limit.is_some_and(|limit| counters.published >= limit)
    }

    /// Returns whether a message that may have been stored is sent again. With a message id, the stream
    /// detects the duplicate; without one, it is stored twice.
    fn may_repeat(&self, repeated: u32) -> bool {
        self.retries_without_limit() || repeated < self.retries
    }
}

/// A publisher that handles an event.
pub(super) type RunningPublisher<'a> = Running<'a, PublisherState, Publisher>;

impl RunningPublisher<'_> {
    /// Starts it, or applies changed settings: the next message is due a whole interval after the last.
    fn reconfigure(&mut self, cx: &mut Context<'_>, before: Option<&Behaviour>) {
        if let Some(Behaviour::Publisher(before)) = before {
            self.skip_overdue(cx.now(), before.every);
        }
        self.state.scheduled = None;
        PendingTimer::cancel(&mut self.state.next, cx);
        self.state.is_due = false;
        if !self.settings.running {
            return;
        }
        let wait = match self.state.last {
            Some(last) => (last + self.settings.every).since(cx.now()),
            None => Span::ZERO,
        };
        if self.settings.limit.is_none() {
            self.state.scheduled = Some(cx.now() + wait);
        }
        if wait == Span::ZERO {
            self.publish_next(cx);
        } else {
            self.publish_after(cx, wait);
        }
    }

    /// Counts the intervals that have passed without their message, and moves the schedule past them.
    fn skip_overdue(&mut self, now: Time, every: Span) {
        let Some(scheduled) = &mut self.state.scheduled else { return };
        let intervals = now.since(*scheduled).0.checked_div(every.0).unwrap_or(0);
        self.counters.skipped += intervals;
        *scheduled += Span(intervals * every.0);
    }

    fn publish_after(&mut self, cx: &mut Context<'_>, wait: Span) {
        self.state.next = Some(self.timers.set(cx, wait, AppTimer::Publish));
    }

    pub(super) fn on_event(&mut self, cx: &mut Context<'_>, event: &AppEvent) {
        match event {
            AppEvent::Configured(before) => self.reconfigure(cx, before.as_deref()),
            AppEvent::AppTimer(AppTimer::Publish, number) => {
                if PendingTimer::fired(&mut self.state.next, *number) {
                    self.publish_next(cx);
                }
            }
            AppEvent::Ended { op, outcome } => self.on_publish_ended(cx, *op, outcome),
            AppEvent::Message { .. } | AppEvent::CaughtUp | AppEvent::AppTimer(..) => {}
        }
    }

    /// Publishes the next message.
    fn publish_next(&mut self, cx: &mut Context<'_>) {
        if self.state.open.is_some() {
            // The previous message is not acknowledged yet.
            self.state.is_due = true;
            return;
        }
        let to_resend = self.state.to_resend.take();
        if to_resend.is_none() && (self.settings.is_done(self.counters) || !self.settings.running) {
            return;
        }
        let message = to_resend.or_else(|| {
            let every = self.settings.every;
            self.skip_overdue(cx.now(), every);
            self.state.scheduled = self.state.scheduled.map(|scheduled| scheduled + every);
            self.counters.published += 1;
            self.settings.message(self.client.name(), self.counters.published, cx)
        });
        // Templates were checked before, so this does not fail.
        let Some(message) = message else { return };
        self.state.last = Some(cx.now());
        self.publish_after(cx, self.settings.every);
        let call = if self.settings.acknowledged {
            Call::JsPublish { message, count: 1, retries: RETRIES, timeout: self.settings.timeout }
        } else {
            Call::Publish { message, count: 1 }
        };
        self.state.open = Some(self.client.call_for_app(cx, call));
    }

    /// Handles the end of a publish.
    fn on_publish_ended(&mut self, cx: &mut Context<'_>, op: OpId, outcome: &CallOutcome) {
        if self.state.open != Some(op) {
            return;
        }
        self.state.open = None;
        let is_due = std::mem::take(&mut self.state.is_due);
        let repeat = match outcome {
            // The message was certainly not stored, so sending it again is safe.
            CallOutcome::NoResponders => true,
            CallOutcome::TimedOut { .. } | CallOutcome::ConnectionLost => {
                let repeat = self.settings.may_repeat(self.state.repeated);
                self.state.repeated =
                    if repeat { self.state.repeated.saturating_add(1) } else { 0 };
                repeat
            }
            _ => {
                self.state.repeated = 0;
                false
            }
        };
        self.state.to_resend = self.client.op(op).and_then(|record| match &*record.call {
            Call::JsPublish { message, .. } | Call::Publish { message, .. } if repeat => {
                Some(message.clone())
            }
            _ => None,
        });
        if matches!(outcome, CallOutcome::Acked { acks, .. } if !acks.iter().any(is_error)) {
            self.counters.acked += 1;
        }
        if is_due {
            self.publish_next(cx);
        }
    }
}

impl Publisher {
    /// Returns the message with this number.
    fn message(&self, name: &str, count: u64, cx: &mut Context<'_>) -> Option<Draft> {
        let values = template::PlaceholderValues { count, name };
        let subject = template::fill(&self.subject, &values, cx.rng()).ok()?;
        let mut text = template::fill(&self.text, &values, cx.rng()).ok()?;
        let missing = (self.size as usize).saturating_sub(text.len());
        text.extend(std::iter::repeat_n('.', missing));
        let headers = if self.message_ids {
            vec![("Nats-Msg-Id".to_owned(), format!("{name}-{count}"))]
        } else {
            Vec::new()
        };
        Some(Draft { subject, headers, text, ..Draft::default() })
    }
}
