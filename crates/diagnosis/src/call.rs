//! Chooses the diagnosis of a call: a fact that was recorded for it, or the present state of what it waits
//! for or has created.

use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::world::results::{CallId, OutcomeReason, Request};
use windtunnel_engine::world::{Addressee, World};

use crate::assets::{diagnose_consumer, diagnose_sources};
use crate::diagnosis::{About, Diagnosis};
use crate::facts::{Fact, FactRole, Facts};
use crate::find::{self, consumer, outage, subscription};

/// The state of a call, as its caller sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    /// The call has failed.
    Failed,
    /// The call waits for messages.
    Listening,
    /// The call has ended without an error, although it may not have had the intended effect.
    Done,
}

/// An application at a moment, with the facts of its branch.
#[derive(Debug, Clone, Copy)]
pub struct Caller<'a> {
    /// The world at that moment.
    pub world: &'a World,
    /// The facts.
    pub facts: &'a Facts,
    /// The application.
    pub app: ProcId,
}

impl<'a> Caller<'a> {
    /// Returns why a command has failed, gets nothing, or has had a surprising effect. `calls` are the
    /// calls that it has made, oldest first.
    pub fn diagnose(self, calls: &[CallId], ending: Ending) -> Option<Diagnosis> {
        let show = |fact: Option<&Fact>| Diagnosis::for_fact(fact?, self.world);
        let failure = show(self.failure(calls, ending));
        let first = match ending {
            Ending::Failed => return failure,
            Ending::Listening => self.while_waiting(calls),
            Ending::Done => failure.or_else(|| self.follow_up(calls)),
        };
        let latest = |role| self.latest_fact(calls, role);
        let surprise = show(latest(FactRole::Surprise).or_else(|| latest(FactRole::Remark)));
        // Prefers a real problem to "there is nothing to do".
        first.into_iter().chain(surprise).min_by_key(|it| it.cause.is_idle())
    }

    /// Returns the recorded fact with which a command has failed, even if its cause is resolved by now.
    pub(crate) fn failure(self, calls: &[CallId], ending: Ending) -> Option<&'a Fact> {
        match ending {
            Ending::Failed => self.latest_fact(calls, FactRole::Failure),
            // A console command can print an error and still succeed. A program has handled its errors.
            Ending::Done if !self.is_program() => {
                let last_call = &calls[calls.len().saturating_sub(1)..];
                self.latest_fact(last_call, FactRole::Failure).filter(|it| !it.is_lookup)
            }
            Ending::Done | Ending::Listening => None,
        }
    }

    fn latest_fact(self, calls: &[CallId], role: FactRole) -> Option<&'a Fact> {
        let entry = |call: &CallId| self.facts.entry(self.world, self.app, *call, role);
        calls.iter().rev().find_map(entry)?.fact.as_deref()
    }

    /// Returns the call that has last got an answer or waits for messages, for an application that keeps
    /// making calls.
    pub fn latest_call(self) -> Option<CallId> {
        let traffic = self.world.traffic_of(self.app)?;
        let request = traffic
            .requests
            .iter()
            .rfind(|it| has_outcome_or_pulls(it))
            .map(|it| (it.sent, it.call));
        let subscription = traffic.subscriptions.back().map(|it| (it.since, it.call));
        let published =
            traffic.published.as_ref().filter(|it| !it.is_request).map(|it| (it.sent, it.call));
        request.max(subscription).max(published)?.1
    }

    fn is_program(self) -> bool {
        self.world.program(self.app).is_some()
    }

    fn last_request(self, calls: &[CallId]) -> Option<&'a Request> {
        let mut requests = self.world.traffic_of(self.app)?.requests.iter();
        requests.rfind(|it| is_among(it.call, calls) && has_outcome_or_pulls(it))
    }

    fn while_waiting(self, calls: &[CallId]) -> Option<Diagnosis> {
        let Self { world, facts, app } = self;
        let present = |found| Some(Diagnosis::for_present(world, found));
        if let Some(fault) = world.app_outage(app) {
            return present(outage::cause_of(world, fault));
        }
        let request = self.last_request(calls);
        if let Some(subscribed) =
            world.traffic_of(app)?.subscriptions.iter().rfind(|it| is_among(it.call, calls))
            && request.is_none_or(|it| it.sent < subscribed.since)
        {
            return if subscribed.received > 0 {
                None
            } else {
                present(subscription::silence(world, app, subscribed)?)
            };
        }
        let request = request?;
        if is_pull(request)
            && let Some(obstacle) = world.obstacle(app, &request.message.subject)
        {
            return present(find::obstacle(world, world.cluster_of(app)?, obstacle)?);
        }
        let failure = facts
            .entry(world, app, request.call?, FactRole::Failure)
            .and_then(|it| it.fact.as_ref());
        let is_handled = self.is_program()
            && matches!(
                request.reason,
                Some(OutcomeReason::Rejected { .. } | OutcomeReason::Refused(_))
            );
        let fact = failure
            .or_else(|| facts.answer(world, app, request))
            .filter(|it| !it.is_lookup && !is_handled);
        fact.and_then(|fact| Diagnosis::for_fact(fact, world))
            .or_else(|| self.target_of(request, Ending::Listening))
    }

    fn follow_up(self, calls: &[CallId]) -> Option<Diagnosis> {
        let diagnosis = self.target_of(self.last_request(calls)?, Ending::Done)?;
        Some(Diagnosis { about: About::FollowUp, ..diagnosis })
    }

    /// Diagnoses the present state of the copy that a request has configured, or of the consumer it reads.
    fn target_of(self, request: &Request, ending: Ending) -> Option<Diagnosis> {
        let world = self.world;
        let subject = &request.message.subject;
        let cluster = find::addressed_cluster(world, self.app, subject)?;
        match Addressee::parse(subject).1 {
            Addressee::Pull { stream, consumer } => {
                let diagnosis =
                    diagnose_consumer(world, &world.consumer(cluster, stream, consumer)?)?;
                // After a pull with deliveries, only messages that are stuck or lost matter.
                let is_satisfied = request.deliveries > 0 && ending == Ending::Done;
                (!is_satisfied || !diagnosis.cause.is_idle()).then_some(diagnosis)
            }
            Addressee::Api(subject) if request.reason.is_none() => {
                if let Endpoint::StreamCreate(name) | Endpoint::StreamUpdate(name) =
                    Endpoint::parse(&subject)?
                {
                    return diagnose_sources(world, &world.stream(cluster, name)?);
                }
                let info = consumer::push_consumer_in(request)?;
                // A client that has finished reading abandons its consumer.
                if ending == Ending::Done && info.config.ack_policy == AckPolicy::None {
                    return None;
                }
                diagnose_consumer(world, &world.consumer(cluster, &info.stream_name, &info.name)?)
            }
            _ => None,
        }
    }
}

fn is_among(call: Option<CallId>, calls: &[CallId]) -> bool {
    call.is_some_and(|call| calls.contains(&call))
}

fn is_pull(request: &Request) -> bool {
    matches!(Addressee::parse(&request.message.subject), (_, Addressee::Pull { .. }))
}

/// Returns whether a request has ended, or is a pull request, which is meant to stay open.
fn has_outcome_or_pulls(request: &Request) -> bool {
    !request.is_open() || is_pull(request)
}
