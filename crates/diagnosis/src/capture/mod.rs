//! Captures facts at their events: when a server answers a request, and when a call ends.

mod adjusted;
mod api;
mod asked;
mod call_end;
mod publish;
mod read;

use std::sync::Arc;

use windtunnel_engine::client;
use windtunnel_engine::client::user_program::ProgramNote;
use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::results::{Answered, AtEvent, CallId, OutcomeReason};
use windtunnel_engine::world::{Addressee, EventKind, Note, World};

use crate::cause::publish::{NotKept, PublishCause};
use crate::cause::{Cause, refusal};
use crate::explanation::Found;
use crate::facts::{Fact, FactRole, Facts};
use crate::find::subscription;
use crate::stream_ref::StreamRef;
use asked::{Asked, Finding};

impl Facts {
    /// Captures the facts of a world's latest step or input. Call it after each one.
    pub fn capture(&mut self, world: &World) {
        for at in world.latest_events() {
            let app = at.event().place;
            match &at.event().kind {
                EventKind::Sent { frame: Frame::Client(_), .. } => _ = self.capture_near_miss(at),
                EventKind::Sent { .. } => _ = self.capture_answer(at),
                EventKind::Note(Note::Server(note)) => _ = self.capture_unnoticed(at, note),
                EventKind::Arrived { .. } => _ = self.capture_second_answer(at),
                EventKind::Note(Note::Client(client::Note::OpEnded { op, outcome }))
                    if world.client(app).is_some_and(|client| client.outermost(*op) == *op) =>
                {
                    self.capture_end(at, CallId::Op(*op), Some(outcome));
                }
                EventKind::Note(Note::Client(client::Note::Program(ProgramNote::Done {
                    fragment,
                    failed: true,
                }))) => {
                    self.capture_end(at, CallId::Fragment(*fragment), None);
                }
                _ => {}
            }
        }
    }

    fn add_surprise(&mut self, at: AtEvent<'_>, call: CallId, fact: Arc<Fact>) {
        let role = if fact.cause.is_idle() { FactRole::Remark } else { FactRole::Surprise };
        self.add(at, fact.app, call, role, Some(fact));
    }

    fn capture_answer(&mut self, at: AtEvent<'_>) -> Option<()> {
        let answered = at.answered()?;
        let Answered { app, request, .. } = answered;
        let call = request.call?;
        // The routine of applications is too much to look into.
        let is_routine = matches!(
            answered.reason,
            None | Some(OutcomeReason::PullEnded { code: 404 | 408, .. })
        );
        if is_routine && call.is_automatic(at.world(), app) {
            return None;
        }
        let asked = Asked::new(at, app, request)?;
        let Finding { found, is_lookup, explains_failure, is_surprise } =
            find_in_answer(asked, &answered)?;
        let mut fact = Fact::new(at, app, Some(request), found);
        fact.is_lookup = is_lookup;
        let fact = Arc::new(fact);
        if explains_failure {
            self.add(at, app, call, FactRole::Answer(request.event), Some(Arc::clone(&fact)));
        }
        if is_surprise {
            self.add_surprise(at, call, fact);
        }
        Some(())
    }

    /// Captures a plain publish that nearly matches a subscription, and has no other receiver.
    fn capture_near_miss(&mut self, at: AtEvent<'_>) -> Option<()> {
        let world = at.world();
        let app = at.event().place;
        let published = world.traffic_of(app)?.published.as_ref()?;
        if published.event != at.event().id || published.is_request {
            return None;
        }
        let cause = Cause::Subscription(subscription::unmatched(world, &published.subject)?);
        if world.stream_for_subject(world.cluster_of(app)?, &published.subject).is_none() {
            let found = Found { cause, moment: Some(published.event) };
            self.add_surprise(at, published.call?, Arc::new(Fact::new(at, app, None, found)));
        }
        Some(())
    }

    /// Captures a plain publish by hand whose message a stream does not keep.
    fn capture_unnoticed(&mut self, at: AtEvent<'_>, note: &server::Note) -> Option<()> {
        /// Enough for the hops of a publish through several clusters.
        const MAX_HOPS_BACK: usize = 40;
        let (name, why) = match note {
            server::Note::Rejected { stream, error } => {
                (stream, NotKept::Rejected(refusal::reason(error)))
            }
            server::Note::Duplicate { stream, seq } => (stream, NotKept::Duplicate(*seq)),
            server::Note::Unwanted { stream, .. } => (stream, NotKept::Unwanted),
            _ => return None,
        };
        let world = at.world();
        let event = at.event();
        let mut causes = world.sim().trace().causes(event.id).take(MAX_HOPS_BACK);
        let (app, op, call) = causes.find_map(|cause| match &cause.kind {
            EventKind::Note(Note::Client(client::Note::OpStarted { op, call, .. })) => {
                Some((cause.place, CallId::Op(*op), call))
            }
            _ => None,
        })?;
        let is_plain =
            matches!(&**call, client::Call::Publish { message, .. } if message.reply.is_none());
        if !is_plain || op.is_automatic(world, app) {
            return None;
        }
        let stream = StreamRef::new(world, world.cluster_of(event.place)?, name);
        let cause = Cause::Publish(PublishCause::Unnoticed { stream, why });
        let found = Found { cause, moment: Some(event.id) };
        self.add_surprise(at, op, Arc::new(Fact::new(at, app, None, found)));
        Some(())
    }

    /// Captures the reply of a service that arrives after the ack of a stream.
    fn capture_second_answer(&mut self, at: AtEvent<'_>) -> Option<()> {
        let app = at.event().place;
        let mut requests = at.world().traffic_of(app)?.requests.iter();
        let request = requests
            .rfind(|it| it.answers.get(1).is_some_and(|(time, _)| *time == at.event().at))?;
        let cause = Cause::Publish(Asked::new(at, app, request)?.stream_answered_first()?);
        let found = Found { cause, moment: request.shown_by };
        self.add_surprise(at, request.call?, Arc::new(Fact::new(at, app, Some(request), found)));
        Some(())
    }
}

fn find_in_answer(asked: Asked<'_>, answered: &Answered<'_>) -> Option<Finding> {
    if let Some(found) = answered.reason.as_ref().and_then(|reason| asked.loss(reason)) {
        return Some(Finding::failure(found));
    }
    match asked.addressee() {
        Addressee::Subject(_) => asked.publish(answered),
        Addressee::Pull { stream, consumer } => asked.pull(answered, stream, consumer),
        Addressee::DirectGet { stream, subject } => asked.get(answered, stream, subject),
        Addressee::Api(subject) => asked.api(answered, Endpoint::parse(&subject)?),
    }
}
