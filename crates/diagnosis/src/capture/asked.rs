//! A request at an event that decides what comes of it, and the causes that apply to requests of any kind.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::results::{AtEvent, OutcomeReason, Request, RequestProgress};
use windtunnel_engine::world::{Addressee, ClusterId, Obstacle, World};

use crate::cause::Cause;
use crate::cause::outage::OutageCause;
use crate::explanation::Found;
use crate::find;

/// A request, with the world at its answer or at the end of its call.
#[derive(Clone, Copy)]
pub(super) struct Asked<'a> {
    at: AtEvent<'a>,
    pub(super) app: ProcId,
    /// The cluster whose JetStream it addresses.
    pub(super) cluster: ClusterId,
    pub(super) request: &'a Request,
}

/// The cause of an answer, and when it is worth showing.
pub(super) struct Finding {
    pub(super) found: Found<Cause>,
    /// True if a call that fails with this answer has failed for that cause.
    pub(super) explains_failure: bool,
    /// True if the answer only says that something is not there.
    pub(super) is_lookup: bool,
    /// True if it is worth showing when the call succeeds.
    pub(super) is_surprise: bool,
}

impl Finding {
    pub(super) const fn failure(found: Found<Cause>) -> Self {
        Self { found, explains_failure: true, is_lookup: false, is_surprise: false }
    }

    pub(super) const fn not_found(found: Found<Cause>) -> Self {
        Self { found, explains_failure: true, is_lookup: true, is_surprise: false }
    }

    pub(super) const fn surprise(found: Found<Cause>) -> Self {
        Self { found, explains_failure: false, is_lookup: false, is_surprise: true }
    }

    /// Returns the finding for a read that has returned less than its caller expects.
    pub(super) const fn short_read(found: Found<Cause>) -> Self {
        Self { found, explains_failure: true, is_lookup: true, is_surprise: true }
    }
}

impl<'a> Asked<'a> {
    /// Returns `None` for a request to the system account, which is not explained.
    pub(super) fn new(at: AtEvent<'a>, app: ProcId, request: &'a Request) -> Option<Self> {
        if request.message.subject.starts_with("$SYS.") {
            return None;
        }
        let cluster = find::addressed_cluster(at.world(), app, &request.message.subject)?;
        Some(Self { at, app, cluster, request })
    }

    pub(super) const fn world(self) -> &'a World {
        self.at.world()
    }

    /// Returns the process at which the event happens.
    pub(super) const fn place(self) -> ProcId {
        self.at.event().place
    }

    pub(super) fn addressee(self) -> Addressee<'a> {
        Addressee::parse(&self.request.message.subject).1
    }

    /// Returns why the request has not reached its receiver, or its answer has not come in time. Returns
    /// `None` for the decision of a receiver.
    pub(super) fn loss(self, reason: &OutcomeReason) -> Option<Found<Cause>> {
        let world = self.world();
        let subject = self.request.message.subject.clone();
        let cause = match reason.clone() {
            OutcomeReason::Obstacle(Obstacle::NoStreamForSubject) => {
                return Some(Found::in_state(self.no_receiver()));
            }
            OutcomeReason::Obstacle(Obstacle::NoAck(stream)) => {
                return Some(Found::in_state(self.no_ack(&stream)));
            }
            OutcomeReason::Obstacle(obstacle) => {
                return find::obstacle(world, self.cluster, obstacle);
            }
            OutcomeReason::Dropped { is_answer, reason } => {
                OutageCause::Dropped { is_answer, reason }
            }
            OutcomeReason::Denied { pattern, from, to } => {
                OutageCause::Denied { pattern, from, to }
            }
            OutcomeReason::Disconnected => OutageCause::Disconnected { app: self.app },
            OutcomeReason::Late { waited, .. } => OutageCause::Late { waited },
            OutcomeReason::NoInterestYet { server } => {
                let stream = world.stream_for_subject(self.cluster, &subject);
                let is_elsewhere =
                    stream.is_some_and(|it| it.jetstream != world.jetstream_of(server));
                OutageCause::NoInterestYet { server, subject, is_elsewhere }
            }
            // Nothing is known about why this request went unanswered.
            OutcomeReason::Stranded {
                progress: RequestProgress::Arrived, slow_disk: None, ..
            } => return None,
            OutcomeReason::Stranded { progress, at, slow_disk } => {
                OutageCause::Stranded { progress, at, slow_disk }
            }
            OutcomeReason::Refused(_)
            | OutcomeReason::Rejected { .. }
            | OutcomeReason::Duplicate { .. }
            | OutcomeReason::Unwanted { .. }
            | OutcomeReason::PullEnded { .. } => return None,
        };
        Some(Found { cause: Cause::Outage(cause), moment: self.request.shown_by })
    }
}
