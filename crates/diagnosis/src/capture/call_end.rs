//! Captures, at the end of a call, which of its requests it has failed with.

use std::sync::Arc;

use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::client::object::ObjectError;
use windtunnel_engine::jetstream::api::{ConsumerCall, Endpoint};
use windtunnel_engine::world::Addressee;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::{AtEvent, CallId, OutcomeReason, Request};

use super::asked::Asked;
use crate::cause::Cause;
use crate::explanation::Found;
use crate::facts::{Fact, FactRole, Facts};
use crate::find::{consumer, message, outage, subscription};

/// Returns whether an operation can have failed although all its requests were answered.
const fn has_waited_in_vain(outcome: &CallOutcome) -> bool {
    matches!(
        outcome,
        CallOutcome::TimedOut { .. } | CallOutcome::ConnectionLost | CallOutcome::Object(Err(_))
    )
}

/// Returns whether a request has got an error, a status, or nothing.
fn has_failed(request: &Request) -> bool {
    let is_refused = matches!(
        request.reason,
        Some(
            OutcomeReason::Refused(_) | OutcomeReason::Rejected { .. } | OutcomeReason::Obstacle(_)
        )
    );
    request.deliveries == 0
        && (is_refused || request.answer().is_none_or(|it| it.status().is_some()))
}

/// Returns whether clients send such a request after an error, to learn more or to clean up.
fn can_follow_error(request: &Request) -> bool {
    match Addressee::parse(&request.message.subject).1 {
        Addressee::DirectGet { .. } => true,
        Addressee::Api(subject) => matches!(
            Endpoint::parse(&subject),
            Some(
                Endpoint::MsgGet(_)
                    | Endpoint::StreamPurge(_)
                    | Endpoint::Consumer {
                        call: ConsumerCall::Info(_) | ConsumerCall::Delete(_),
                        ..
                    }
            )
        ),
        Addressee::Subject(_) | Addressee::Pull { .. } => false,
    }
}

/// Returns the write that a stream has rejected, if only cleaning up, lookups and the rest of an upload have
/// followed it. `requests` are those of one call, the latest first.
fn last_rejected_write<'a>(requests: impl Iterator<Item = &'a Request>) -> Option<&'a Request> {
    for request in requests {
        if matches!(request.reason, Some(OutcomeReason::Rejected { .. })) {
            return Some(request);
        }
        let is_of_upload = matches!(
            SubjectKind::parse(&request.message.subject),
            Some(SubjectKind::Chunk { .. } | SubjectKind::Meta { .. })
        );
        if !is_of_upload && !can_follow_error(request) {
            break;
        }
    }
    None
}

impl Facts {
    /// Records the failure of a call that has just ended, if it has one. The fragment of a program has no
    /// `outcome`.
    pub(super) fn capture_end(
        &mut self,
        at: AtEvent<'_>,
        call: CallId,
        outcome: Option<&CallOutcome>,
    ) {
        let may_have_waited = outcome.is_none_or(has_waited_in_vain);
        let world = at.world();
        let app = at.event().place;
        let Some(traffic) = world.traffic_of(app) else { return };
        let requests =
            traffic.requests.iter().rev().filter(|it| it.call == Some(call) && !it.is_open());
        let subscribed = traffic.subscriptions.iter().rfind(|it| it.call == Some(call));
        let subscribed =
            subscribed.filter(|it| requests.clone().all(|request| request.sent < it.since));
        // What a client sends after a rejected write, to learn more or to clean up, may fail too.
        if matches!(outcome, Some(CallOutcome::Kv(Err(_)) | CallOutcome::Object(Err(_))))
            && let Some(write) = last_rejected_write(requests.clone())
        {
            let fact = request_fact(at, write, self.answer(world, app, write).cloned());
            return self.add(at, app, call, FactRole::Failure, fact);
        }
        let mut last_reader = None;
        for request in requests {
            if subscribed.is_some() {
                break;
            }
            let answer = if request.deliveries == 0 {
                self.answer(world, app, request).cloned()
            } else {
                None
            };
            if has_failed(request) || answer.is_some() {
                let fact = request_fact(at, request, answer);
                return self.add(at, app, call, FactRole::Failure, fact);
            }
            if may_have_waited && consumer::push_consumer_in(request).is_some() {
                last_reader = Asked::new(at, app, request);
                break;
            }
            if !can_follow_error(request) {
                break;
            }
        }
        if may_have_waited {
            let found = world.app_outage(app).map(|fault| outage::cause_of(world, fault));
            let found = found
                .or_else(|| subscription::silence(world, app, subscribed?))
                .or_else(|| reader_cause(last_reader?, outcome));
            let fact = found.map(|found| Arc::new(Fact::new(at, app, None, found)));
            self.add(at, app, call, FactRole::Failure, fact);
        }
    }
}

/// Returns the fact for a request, given what was captured at its answer.
fn request_fact(
    at: AtEvent<'_>,
    request: &Request,
    answer: Option<Arc<Fact>>,
) -> Option<Arc<Fact>> {
    let app = at.event().place;
    let asked = Asked::new(at, app, request)?;
    let found = match (asked.addressee(), &request.reason) {
        _ if request.given_up.is_none() && answer.is_some() => return answer,
        // A pull request is meant to wait, so the consumer's reason counts even if its status comes late.
        (Addressee::Pull { .. }, Some(OutcomeReason::Late { .. })) if answer.is_some() => {
            return answer;
        }
        (Addressee::Pull { stream, consumer }, Some(OutcomeReason::Stranded { .. })) => {
            let view = at.world().consumer(asked.cluster, stream, consumer)?;
            consumer::empty_wait(at.world(), &view)?
        }
        (_, reason) => asked.loss(reason.as_ref()?)?,
    };
    Some(Arc::new(Fact::new(at, app, Some(request), found)))
}

/// Returns why the push consumer that a request has created or looked up has not delivered.
fn reader_cause(asked: Asked<'_>, outcome: Option<&CallOutcome>) -> Option<Found<Cause>> {
    let world = asked.world();
    let info = consumer::push_consumer_in(asked.request)?;
    let stream = world.stream(asked.cluster, &info.stream_name)?;
    if let Some(fault) = world.stream_outage(&stream) {
        return Some(outage::cause_of(world, fault));
    }
    let filter = info.config.filters().next().unwrap_or(">");
    if let Some(SubjectKind::Chunk { .. }) = SubjectKind::parse(filter) {
        let rejected = message::rejected_chunk(world, &stream, filter).map(Found::in_state);
        return Some(
            rejected.or_else(|| message::removal_on(world, &stream, filter))?.map(Cause::Message),
        );
    }
    match outcome {
        Some(CallOutcome::Object(Err(ObjectError::Unreadable))) => {
            let cause = message::unreadable_meta(world, &stream, filter)?;
            return Some(Found::in_state(Cause::Message(cause)));
        }
        // The client has judged what it got, so the consumer is not the cause.
        Some(CallOutcome::Object(_)) => return None,
        _ => {}
    }
    consumer::empty_wait(world, &world.consumer(asked.cluster, &info.stream_name, &info.name)?)
}
