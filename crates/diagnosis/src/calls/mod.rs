//! Diagnoses an application's latest call, from the recorded reasons of its requests or, if none has failed,
//! from the status of the messages.

mod api;

use std::ops::Range;

use windtunnel_engine::client::Outcome;
use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::jetstream::consumer::PullRefusal;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::MsgGetRequest;
use windtunnel_engine::world::results::{PullState, Reason, Request, Subscribed};
use windtunnel_engine::world::{Addressee, ClusterId, Obstacle, StreamView, World};

use super::assets::{
    diagnose_missing_message, diagnose_outage, diagnose_subscription, diagnose_working_consumer,
};
use super::cause::{Cause, Diagnosis};
use super::explanation::{Explanation, Found};
use super::message::Wanted;
use super::stream_ref::StreamRef;
use super::{consumer, message, outage, publish, stream, subscription};

/// The number of latest requests that count as part of a failed call. After an error, a client may send
/// further requests for details.
const MAX_REQUESTS_OF_FAILED_CALL: usize = 3;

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

/// Returns why the latest call of an application has failed, gets nothing, or has another effect than its
/// answer suggests. Only the requests that it has sent within `positions` count.
pub fn diagnose_call(
    world: &World,
    app: ProcId,
    positions: Range<u64>,
    ending: Ending,
) -> Option<Diagnosis> {
    if ending != Ending::Done
        && let Some(fault) = world.app_outage(app)
        && !(ending == Ending::Failed && has_failed_otherwise(world, app, &positions))
    {
        return Some(diagnose_outage(world, fault));
    }
    let traffic = world.traffic_of(app)?;
    let server = world.last_server(app)?;
    let cluster = world.cluster_of(server)?;
    // Skips open requests, whose outcome is not known yet. Pulls count, because they are meant to stay open.
    let can_diagnose = |request: &&Request| {
        ending == Ending::Failed
            || !request.is_open()
            || matches!(Addressee::parse(&request.message.subject), (_, Addressee::Pull { .. }))
    };
    let requests = traffic.requests.iter().rev().filter(|it| positions.contains(&it.sent.position));
    let requests = requests.filter(can_diagnose);
    let subscribed =
        traffic.subscriptions.iter().rfind(|it| positions.contains(&it.since.position));
    let is_after_all_requests =
        |subscribed: &&Subscribed| requests.clone().all(|request| request.sent < subscribed.since);
    if ending != Ending::Done
        && let Some(subscribed) = subscribed.filter(is_after_all_requests)
    {
        let needs_diagnosis = !subscribed.subject.starts_with('$')
            && (ending == Ending::Failed || subscribed.received == 0);
        if !needs_diagnosis {
            return None;
        }
        return diagnose_subscription(world, app, subscribed);
    }
    if let Some(published) =
        traffic.published.as_ref().filter(|it| positions.contains(&it.sent.position))
        && traffic.requests.iter().all(|request| request.event < published.event)
        && world.stream_for_subject(cluster, &published.subject).is_none()
        && let Some(cause) = subscription::explain_unmatched(world, &published.subject)
    {
        return Some(Found { cause: Cause::Subscription(cause), moment: Some(published.event) });
    }
    let max_requests = if ending == Ending::Failed { MAX_REQUESTS_OF_FAILED_CALL } else { 1 };
    // If the last request was refused, the call has failed for that, and not for one that has succeeded.
    let is_refused = |it: &Request| matches!(it.reason, Some(Reason::Refused(_)));
    let ends_refused = requests.clone().next().is_some_and(is_refused);
    let suspects = requests.take(max_requests).filter(|it| !ends_refused || it.reason.is_some());
    let diagnoses = suspects.filter_map(|request| {
        let found = RequestContext { world, app, server, request, ending }.diagnose()?;
        if found.cause.is_idle() {
            return Some(found);
        }
        Some(Found { moment: found.moment.or(Some(request.event)), ..found })
    });
    // Prefers a real problem to "there is nothing to do".
    diagnoses.min_by_key(|found| found.cause.is_idle())
}

/// Returns whether a failed call is known to have failed for another reason than an outage. An outage that
/// begins later must not take the place of that reason.
fn has_failed_otherwise(world: &World, app: ProcId, positions: &Range<u64>) -> bool {
    let mut requests = world.traffic_of(app).into_iter().flat_map(|it| it.requests.iter().rev());
    if let Some(last) = requests.find(|it| positions.contains(&it.sent.position)) {
        return has_ended_without_outage(last);
    }
    let last_op = world.client(app).and_then(|client| client.ops().next_back());
    last_op.is_some_and(|(_, op)| matches!(op.outcome.as_deref(), Some(Outcome::Invalid(_))))
}

/// Returns whether a request has ended without the wanted answer, and no outage was recorded for it.
fn has_ended_without_outage(request: &Request) -> bool {
    match request.reason {
        _ if request.is_open() => false,
        Some(Reason::Obstacle(Obstacle::Outage(_)) | Reason::Disconnected) => false,
        Some(_) => true,
        None => request.answer().is_some_and(|answer| answer.status().is_some()),
    }
}

/// A request that is being diagnosed, with its sender and the state of its call.
struct RequestContext<'a> {
    world: &'a World,
    app: ProcId,
    /// The server of the application.
    server: ProcId,
    request: &'a Request,
    ending: Ending,
}

impl RequestContext<'_> {
    /// Returns whether the caller is a program that has ended without an error, and so has handled any error
    /// itself. Console commands do not count: they can print an error and still succeed.
    fn is_handled(&self) -> bool {
        self.ending == Ending::Done && self.world.program(self.app).is_some()
    }

    /// Returns whether the answer that came too late was only a status. For a pull request, the consumer's
    /// reason for having no message is then the cause.
    fn has_got_late_status(&self) -> bool {
        matches!(self.request.reason, Some(Reason::Late { .. }))
            && self.request.answers.first().is_some_and(|(_, answer)| answer.status().is_some())
    }

    fn diagnose(&self) -> Option<Diagnosis> {
        let Self { world, app, request, .. } = *self;
        let subject = &*request.message.subject;
        if subject.starts_with("$SYS.") {
            return None;
        }
        let (domain, addressee) = Addressee::parse(subject);
        let own_cluster = world.cluster_of(self.server)?;
        let cluster =
            domain.and_then(|domain| world.cluster_with_domain(domain)).unwrap_or(own_cluster);
        let is_pull = matches!(addressee, Addressee::Pull { .. });
        let has_failed = !request.is_open() && request.deliveries == 0;
        if has_failed
            && !self.is_handled()
            && !(is_pull && self.has_got_late_status())
            && let Some(found) = self.explain_loss(cluster)
        {
            return Some(found);
        }
        if request.answer().is_none() || is_pull {
            let has_failed_before =
                self.ending == Ending::Failed && has_ended_without_outage(request);
            match world.obstacle(app, subject) {
                // The outage has begun since. It hides any other obstacle, but not the state of a consumer.
                Some(Obstacle::Outage(_)) if has_failed_before && is_pull => {}
                Some(Obstacle::Outage(_)) if has_failed_before => return None,
                Some(obstacle) if !self.is_handled() => {
                    return self.explain_obstacle(cluster, obstacle);
                }
                Some(_) => return None,
                None if is_pull => {}
                None => return None,
            }
        }
        match addressee {
            Addressee::Subject(_) => {
                let is_rejected = matches!(request.reason, Some(Reason::Rejected { .. }));
                if is_rejected && self.ending != Ending::Failed && world.program(app).is_some() {
                    return None;
                }
                let cause = publish::explain_two_answers(world, cluster, request)
                    .or_else(|| publish::explain_answer(world, request))?;
                Some(Found { cause: Cause::Publish(cause), moment: request.shown_by })
            }
            Addressee::Pull { stream, consumer } => {
                self.diagnose_pull(&world.stream(cluster, stream)?, consumer)
            }
            Addressee::DirectGet { stream, subject } => {
                self.diagnose_message(&world.stream(cluster, stream)?, subject)
            }
            Addressee::Api(subject) => self.diagnose_api(cluster, Endpoint::parse(&subject)?),
        }
    }

    /// Explains a request that has not reached its receiver, or whose answer has not come in time. Returns
    /// `None` if a server has answered it, or if it named a missing stream or consumer that may exist by now.
    fn explain_loss(&self, cluster: ClusterId) -> Option<Diagnosis> {
        let Self { world, app, request, .. } = *self;
        let subject = &request.message.subject;
        let says = Explanation::new;
        let explanation = match request.reason.as_ref()? {
            Reason::Obstacle(Obstacle::Outage(fault)) => {
                let current_outage = match world.obstacle(app, subject) {
                    Some(Obstacle::Outage(current_outage)) => Some(current_outage),
                    Some(other) => return self.explain_obstacle(cluster, other),
                    None => None,
                };
                return Some(
                    outage::explain_recorded(world, fault.clone(), current_outage)
                        .map(Cause::Outage),
                );
            }
            Reason::Dropped { is_answer, reason } => outage::describe_drop(*is_answer, *reason),
            Reason::Denied { pattern, from, to } => outage::describe_denial(
                pattern,
                &world.cluster_name(*from),
                &world.cluster_name(*to),
            ),
            Reason::Disconnected => {
                says(format!("{} lost its connection before an answer came.", world.name(app)))
            }
            Reason::Late { waited, took: Some(took) } => says(format!(
                "The answer came after {took}, but the caller had waited only {waited}."
            )),
            Reason::Late { waited, took: None } => says(format!(
                "The caller gave up after {waited}, while the request or its answer was still on its way."
            )),
            Reason::NoInterestYet { server }
                if world
                    .stream_for_subject(cluster, subject)
                    .is_some_and(|it| it.jetstream != world.jetstream_of(*server)) =>
            {
                says(format!(
                    "No stream in {} listens to `{subject}`, and its server knew of no receiver in another \
                     region.",
                    world.cluster_name(*server)
                ))
            }
            Reason::NoInterestYet { server } => says(format!(
                "{} knew of no receiver for `{subject}` at that time. After a start, an election or a \
                 repaired link, servers take a moment to tell each other.",
                world.name(*server)
            )),
            // A pull request is meant to wait.
            Reason::Stranded { .. } if subject.contains(".CONSUMER.MSG.NEXT.") => return None,
            Reason::Stranded { progress, at, slow_disk } => {
                let mut explanation = outage::describe_stranded(*progress, world.name(*at));
                // A call can consist of several requests.
                if matches!(Addressee::parse(subject), (_, Addressee::Api(_))) {
                    explanation.text.push_str(&format!(" Its subject was `{subject}`."));
                }
                if let Some(server) = slow_disk {
                    explanation
                        .text
                        .push_str(&format!(" The disk of {} was slow.", world.name(*server)));
                }
                explanation
            }
            Reason::Obstacle(_)
            | Reason::Refused(_)
            | Reason::Rejected { .. }
            | Reason::Duplicate { .. }
            | Reason::Unwanted { .. }
            | Reason::PullEnded { .. } => return None,
        };
        Some(Found {
            cause: Cause::Outage(outage::single_loss(explanation)),
            moment: request.shown_by,
        })
    }

    /// Explains the obstacle that currently keeps the request from its receiver.
    fn explain_obstacle(&self, cluster: ClusterId, obstacle: Obstacle) -> Option<Diagnosis> {
        let world = self.world;
        let cause = match obstacle {
            Obstacle::Outage(fault) => return Some(diagnose_outage(world, fault)),
            Obstacle::NoStream(it) => {
                return Some(
                    stream::explain_missing(world, it.cluster, &it.name, Vec::new())
                        .map(Cause::Stream),
                );
            }
            Obstacle::NoConsumer(it, name) => {
                let view = world.stream(it.cluster, &it.name)?;
                return Some(consumer::explain_missing(world, &view, &name).map(Cause::Consumer));
            }
            Obstacle::UnknownDomain(domain) => {
                Cause::Stream(stream::explain_unknown_domain(world, cluster, &domain))
            }
            Obstacle::NoAck(it) => Cause::Publish(publish::PublishCause::NoAck {
                stream: StreamRef::from_name(world, &it),
            }),
            Obstacle::NoDirectGets(it) => Cause::Stream(stream::StreamCause::NoDirectGets {
                stream: StreamRef::from_name(world, &it),
            }),
            Obstacle::NoStreamForSubject => {
                let cause = publish::explain_unanswered(world, self.app, cluster, self.request)?;
                let is_for_stream = matches!(
                    cause,
                    publish::PublishCause::NoTaker { expected: publish::Expected::Ack, .. }
                        | publish::PublishCause::NoTaker {
                            expected: publish::Expected::Either,
                            similar: Some(_),
                            ..
                        }
                );
                match subscription::explain_unmatched(world, &self.request.message.subject) {
                    Some(near_miss) if !is_for_stream => Cause::Subscription(near_miss),
                    _ => Cause::Publish(cause),
                }
            }
        };
        Some(Found::now(cause))
    }

    /// Explains a pull request to a consumer that works.
    fn diagnose_pull(&self, view: &StreamView<'_>, name: &str) -> Option<Diagnosis> {
        let Self { world, request, ending, .. } = *self;
        let reason = match &request.reason {
            Some(Reason::PullEnded { refusal: Some(refusal), .. })
                if *refusal != PullRefusal::NoMessages && request.deliveries == 0 =>
            {
                Some(consumer::ConsumerReason::RefusedPull { refusal: refusal.clone() })
            }
            Some(Reason::PullEnded { code: 409, text, .. }) if request.deliveries == 0 => {
                Some(consumer::ConsumerReason::EndedPull { text: text.to_string() })
            }
            _ => None,
        };
        let found_for = |reason| {
            let stream = StreamRef::from_view(world, view);
            let cause = consumer::ConsumerCause { stream, name: name.to_owned(), reason };
            Found { cause: Cause::Consumer(cause), moment: request.shown_by }
        };
        if let Some(reason) = reason
            && !self.is_handled()
        {
            return Some(found_for(reason));
        }
        let consumer = world.consumer(view.cluster, view.name, name)?;
        let has_failed = ending == Ending::Failed && request.deliveries == 0;
        if has_failed
            && let Some(then) = request.empty_pull
            && PullState::new(world, &consumer) != Some(then)
        {
            return consumer::explain_earlier_state(then).map(found_for);
        }
        let found = diagnose_working_consumer(world, view, &consumer, has_failed)?;
        // After a pull with deliveries, report only messages that are stuck or lost.
        let is_worth_reporting =
            request.deliveries == 0 || ending == Ending::Listening || !found.cause.is_idle();
        is_worth_reporting.then_some(found)
    }

    /// Explains a get that has found no message. Without `subject`, the request's body names the message.
    fn diagnose_message(&self, view: &StreamView<'_>, subject: Option<&str>) -> Option<Diagnosis> {
        let wanted = match subject {
            Some(subject) => Wanted::Subject(subject.to_owned()),
            None => match MsgGetRequest::decode(&self.request.message.payload).ok()? {
                MsgGetRequest { next_by_subj, .. } if !next_by_subj.is_empty() => return None,
                MsgGetRequest { seq: seq @ 1.., .. } => Wanted::Seq(seq),
                request => Wanted::Subject(Some(request.last_by_subj).filter(|it| !it.is_empty())?),
            },
        };
        if self.ending != Ending::Failed {
            return None;
        }
        let is_latest_request =
            self.world.traffic_of(self.app)?.requests.back()?.event == self.request.event;
        match wanted {
            Wanted::Seq(seq)
                if is_latest_request
                    && let Some(cause) = message::explain_other_key(self.world, view, seq) =>
            {
                Some(Found::now(Cause::Message(cause)))
            }
            wanted => diagnose_missing_message(self.world, view, wanted),
        }
    }
}
