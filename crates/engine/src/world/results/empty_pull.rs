//! The state of a consumer when a pull request ends without a message. Time runs on, so the consumer's later
//! state need not explain that request.

use crate::jetstream::consumer::{DeliveryKind, Hold};
use crate::kernel::ProcId;
use crate::world::{Addressee, ConsumerView, World};

use super::gauges::undelivered;

/// The facts that decide whether a consumer has a message for a pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PullState {
    /// The reason why it holds back new messages, other than that no pull request is open.
    pub hold: Option<Hold>,
    /// The number of messages that it has yet to deliver, for the first time or again.
    pub ready: u64,
    /// The number of delivered messages whose ack wait is running.
    pub within_ack_wait: u64,
}

impl PullState {
    /// Returns the present state of a consumer; `None` if it has no leader.
    pub fn new(world: &World, view: &ConsumerView<'_>) -> Option<Self> {
        view.leader()?;
        let consumer = view.best()?.consumer;
        let hold = consumer.hold(world.now(), DeliveryKind::First);
        let queued = consumer.pending().filter(|it| it.queued).count() as u64;
        Some(Self {
            hold: hold.filter(|hold| *hold != Hold::NoPull),
            ready: undelivered(world, view)? + queued,
            within_ack_wait: consumer.pending().count() as u64 - queued,
        })
    }

    /// Returns the state of the consumer that an app pulls from with this subject; `None` for other subjects.
    pub(super) fn from_subject(world: &World, app: ProcId, subject: &str) -> Option<Self> {
        let (domain, Addressee::Pull { stream, consumer }) = Addressee::parse(subject) else {
            return None;
        };
        let cluster = match domain {
            Some(domain) => world.cluster_with_domain(domain)?,
            None => world.cluster_of(world.last_server(app)?)?,
        };
        let stream = world.stream(cluster, stream)?;
        Self::new(world, &world.consumer(stream.cluster, stream.name, consumer)?)
    }
}
