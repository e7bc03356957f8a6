//! The diagnosis of an application's latest call. It begins with the requests on the wire, and asks the world
//! as it is now, so a cause is gone as soon as it no longer holds.

mod api;

use std::ops::Range;

use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::MsgGetRequest;
use windtunnel_engine::nats::{Message, NO_RESPONDERS};
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::{Request, Subscribed};
use windtunnel_engine::world::{StreamView, World};

use super::assets::{lacks, of_subscription, of_working_consumer, reach};
use super::cause::{Cause, Diagnosis};
use super::explanation::Found;
use super::message::Wanted;
use super::stream_ref::StreamRef;
use super::{consumer, message, outage, publish, stream, subscription};

/// The number of requests that belong to a failed call: after an error, a client may ask for details.
const OF_FAILED_CALL: usize = 3;

/// The part of the subject of a pull request before the names of its stream and consumer.
const PULL: &str = "CONSUMER.MSG.NEXT.";

/// The state of a call, as its caller sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    /// It has failed.
    Failed,
    /// It waits for messages.
    Listening,
    /// It has ended without an error, which need not mean that it did what was meant.
    Done,
}

/// Returns why the latest call of an application has failed, gets nothing, or has another effect than its
/// answer suggests. Only the requests that it has sent between these positions count.
pub fn of_call(
    world: &World,
    app: ProcId,
    positions: Range<u64>,
    ending: Ending,
) -> Option<Diagnosis> {
    if ending != Ending::Done
        && let Some(found) = outage::of_app(world, app)
    {
        return Some(found.map(Cause::Outage));
    }
    let traffic = world.traffic_of(app)?;
    let server = world.last_server(app)?;
    // A request that has only just been sent says nothing yet. A pull is meant to wait.
    let is_telling = |request: &&Request| {
        ending == Ending::Failed || !is_open(request) || request.message.subject.contains(PULL)
    };
    let requests = traffic.requests.iter().rev().filter(|it| positions.contains(&it.sent.position));
    let requests = requests.filter(is_telling);
    let subscribed =
        traffic.subscriptions.iter().rfind(|it| positions.contains(&it.since.position));
    let is_latest =
        |subscribed: &&Subscribed| requests.clone().all(|request| request.sent < subscribed.since);
    if let Some(subscribed) = subscribed.filter(is_latest).filter(|_| ending != Ending::Done) {
        let is_told = !subscribed.subject.starts_with('$')
            && (ending == Ending::Failed || subscribed.received == 0);
        return of_subscription(world, app, subscribed).filter(|_| is_told);
    }
    if let Some(last) =
        traffic.published.as_ref().filter(|it| positions.contains(&it.sent.position))
        && traffic.requests.iter().all(|request| request.event < last.event)
        && publish::taker(world, world.jetstream_of(server), &last.subject).is_none()
        && let Some(cause) = subscription::unmatched(world, &last.subject)
    {
        return Some(Found { cause: Cause::Subscription(cause), moment: Some(last.event) });
    }
    let most = if ending == Ending::Failed { OF_FAILED_CALL } else { 1 };
    let all = requests.take(most).filter_map(|request| {
        let found = Asked { world, app, server, request, ending }.diagnose()?;
        let asked = Some(request.event).filter(|_| !found.cause.is_idle());
        Some(Found { moment: found.moment.or(asked), ..found })
    });
    all.min_by_key(|found| found.cause.is_idle())
}

/// Returns whether the application may still get an answer.
const fn is_open(request: &Request) -> bool {
    request.answers.is_empty() && request.given_up.is_none()
}

/// A request that is diagnosed.
struct Asked<'a> {
    world: &'a World,
    app: ProcId,
    /// The server of the application.
    server: ProcId,
    request: &'a Request,
    ending: Ending,
}

impl<'a> Asked<'a> {
    fn diagnose(&self) -> Option<Diagnosis> {
        let subject = &*self.request.message.subject;
        let own = self.world.cluster_of(self.server)?;
        let Some((prefix, endpoint)) =
            subject.strip_prefix("$JS.").and_then(|it| it.split_once("API."))
        else {
            return self.publish(own, subject).filter(|_| !subject.starts_with("$SYS."));
        };
        let cluster = match prefix.strip_suffix('.') {
            None => own,
            Some(domain) => match self.world.cluster_with_domain(domain) {
                Some(cluster) => cluster,
                None => {
                    return Some(Found::now(Cause::Stream(stream::unknown_domain(
                        self.world, own, domain,
                    ))));
                }
            },
        };
        if endpoint.starts_with('$') {
            self.publish(cluster, endpoint)
        } else if let Some(names) = endpoint.strip_prefix(PULL) {
            let (stream, consumer) = names.split_once('.')?;
            self.pull(cluster, stream, consumer)
        } else if let Some(rest) = endpoint.strip_prefix("DIRECT.GET.") {
            self.direct_get(cluster, rest)
        } else {
            self.api(cluster, Endpoint::parse(&format!("$JS.API.{endpoint}"))?)
        }
    }

    /// Returns the answer, unless it only says that there are no responders, or came too late.
    fn answer(&self) -> Option<&'a Message> {
        let (_, answer) =
            self.request.answers.first().filter(|_| self.request.given_up.is_none())?;
        answer.status().is_none_or(|(code, _)| code != NO_RESPONDERS).then_some(answer)
    }

    fn reach(&self, cluster: usize, name: &str) -> Result<StreamView<'a>, Box<Diagnosis>> {
        reach(self.world, self.server, cluster, name, Vec::new())
    }

    /// Explains the lack of an answer although all works now.
    fn unanswered(&self, stream: Option<&StreamView<'_>>) -> Option<Diagnosis> {
        let met =
            outage::met_by(self.world, self.request, stream).map(|found| found.map(Cause::Outage));
        // After a fault was healed or a stream created, the cause is not unknown, but gone.
        let has_changed = self.world.last_action().is_some_and(|action| action > self.request.sent);
        let subject = self.request.message.subject.to_string();
        let is_unknown =
            self.request.answers.is_empty() && self.ending == Ending::Failed && !has_changed;
        met.or_else(|| is_unknown.then(|| Found::now(Cause::Unknown { subject })))
    }

    fn publish(&self, cluster: usize, subject: &str) -> Option<Diagnosis> {
        let world = self.world;
        let caused = |cause| Found::now(Cause::Publish(cause));
        if let Some(answer) = self.answer() {
            let ack = publish::ack_in(answer)?;
            let view = publish::taker(world, world.topology().jetstream_of(cluster), subject)?;
            return publish::answered(world, &view, self.request, &ack).map(caused);
        }
        let taker = publish::taker(world, world.topology().jetstream_of(cluster), subject);
        let name = match (&taker, SubjectKind::of(subject)) {
            (Some(view), _) => view.name.to_string(),
            (None, Some(SubjectKind::Key { bucket, .. })) => format!("KV_{bucket}"),
            (None, Some(SubjectKind::Meta { store, .. } | SubjectKind::Chunk { store, .. })) => {
                format!("OBJ_{store}")
            }
            (None, None) => {
                let met =
                    outage::met_by(world, self.request, None).map(|found| found.map(Cause::Outage));
                return met.or_else(|| {
                    let cause = publish::untaken(world, self.app, cluster, self.request)?;
                    let is_for_stream = matches!(
                        cause,
                        publish::Publish::NoTaker { expected: publish::Expected::Ack, .. }
                            | publish::Publish::NoTaker {
                                expected: publish::Expected::Either,
                                similar: Some(_),
                                ..
                            }
                    );
                    Some(match subscription::unmatched(world, subject).filter(|_| !is_for_stream) {
                        Some(missed) => Found::now(Cause::Subscription(missed)),
                        None => caused(cause),
                    })
                });
            }
        };
        let view = match self.reach(taker.map_or(cluster, |view| view.cluster), &name) {
            Ok(view) => view,
            Err(found) => return Some(*found),
        };
        if view.config()?.no_ack {
            return Some(caused(publish::Publish::NoAck { stream: StreamRef::of(world, &view) }));
        }
        self.unanswered(Some(&view))
    }

    fn pull(&self, cluster: usize, stream: &str, name: &str) -> Option<Diagnosis> {
        let found = self.consumer(cluster, stream, name, true)?;
        // With fewer messages than it asked for, only a limit is news.
        let is_held_back = match &found.cause {
            Cause::Consumer(it) => matches!(it.state, consumer::State::MaxAckPending { .. }),
            _ => false,
        };
        (self.request.deliveries == 0 || is_held_back || self.ending == Ending::Listening)
            .then_some(found)
    }

    /// Explains why the application gets nothing from a consumer.
    fn consumer(
        &self,
        cluster: usize,
        stream: &str,
        name: &str,
        is_pulled: bool,
    ) -> Option<Diagnosis> {
        let view = match self.reach(cluster, stream) {
            Ok(view) => view,
            Err(found) => return Some(*found),
        };
        match self.world.consumer(cluster, stream, name) {
            Some(consumer) => of_working_consumer(self.world, &view, &consumer, is_pulled),
            None => Some(consumer::missing(self.world, &view, name).map(Cause::Consumer)),
        }
    }

    fn direct_get(&self, cluster: usize, rest: &str) -> Option<Diagnosis> {
        let (name, subject) =
            rest.split_once('.').map_or((rest, None), |(name, subject)| (name, Some(subject)));
        let world = self.world;
        if self.answer().is_some() {
            return self.message(&world.stream(cluster, name)?, subject);
        }
        match self.reach(cluster, name) {
            Err(found) => Some(*found),
            Ok(view) if !view.config()?.allow_direct => {
                Some(Found::now(Cause::Stream(stream::Stream::NoDirectGets {
                    stream: StreamRef::of(world, &view),
                })))
            }
            Ok(view) => self.unanswered(Some(&view)),
        }
    }

    /// Explains a get that has found nothing. Without a subject, the request's body says what it is for.
    fn message(&self, view: &StreamView<'_>, subject: Option<&str>) -> Option<Diagnosis> {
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
        let is_last = self.world.traffic_of(self.app)?.requests.back()?.event == self.request.event;
        match wanted {
            Wanted::Seq(seq)
                if is_last && let Some(cause) = message::of_other_key(self.world, view, seq) =>
            {
                Some(Found::now(Cause::Message(cause)))
            }
            wanted => lacks(self.world, view, wanted),
        }
    }
}
