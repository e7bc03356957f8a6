//! Workers that continue on a mirror. Consumers are not mirrored, so the new one does not know the old one's
//! acks: it delivers messages that are done, or starts after some that are not.
//!
//! The consumers that take over from each other are a *lineage*. A consumer joins the lineage of another
//!
//! - when a worker changes from the other consumer to it, and one of their streams is or was a mirror of the
//!   other stream;
//! - when it gets its first worker, and has the name of a consumer of its promoted stream's former origin.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::consumer::Consumer;
use crate::jetstream::store::StoredId;
use crate::kernel::{ProcId, ProcState};
use crate::world::World;

use super::failovers::{Failovers, replica};
use super::messages::Messages;
use super::placements::Placements;
use super::work::{Membership, Skip};
use super::{ConsumerKey, HistoryPoint, StreamKey};

/// A consumer that has had a worker.
#[derive(Debug, Clone, Copy)]
struct Member {
    membership: Membership,
    /// The sequence at which its lineage began.
    start: u64,
}

/// A worker's use of a consumer.
pub(super) struct Work {
    pub(super) worker: ProcId,
    /// The names by which the worker asks for the consumer, within its own JetStream.
    pub(super) stream: Arc<str>,
    pub(super) consumer: Arc<str>,
    /// The sequence that it works on; `None` if it only asks for messages.
    pub(super) seq: Option<u64>,
}

/// The consumers of workers. They change rarely, so clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct ConsumerLineages {
    members: Arc<BTreeMap<ConsumerKey, Member>>,
    /// The consumer that each worker had last.
    last: Arc<BTreeMap<ProcId, (ConsumerKey, Member)>>,
    /// The number of the latest member.
    next: u32,
}

/// Returns the consumer that a worker uses, with its latest state on a running server.
fn running_consumer<'a>(world: &'a World, work: &Work) -> Option<(ConsumerKey, &'a Consumer)> {
    let jetstream = world.jetstream_of(work.worker);
    let up = world
        .servers()
        .filter(|(id, state, _)| *state == ProcState::Up && world.jetstream_of(*id) == jetstream);
    let streams = up.filter_map(|(.., server)| server.stream(&work.stream));
    let (stream, hosted) = streams
        .filter_map(|it| Some((&it.stream, it.consumers.get(&work.consumer)?)))
        .max_by_key(|(_, it)| (it.consumer.created(), it.leading))?;
    let stream = StreamKey { jetstream, name: Arc::clone(&work.stream), created: stream.created() };
    let name = Arc::clone(&work.consumer);
    Some((ConsumerKey { stream, name, created: hosted.consumer.created() }, &hosted.consumer))
}

/// Returns whether a stream is or was a mirror of another.
fn is_or_was_mirror(
    world: &World,
    failovers: &Failovers,
    stream: &StreamKey,
    origin: &StreamKey,
) -> bool {
    let mirror = replica(world, stream).and_then(|stream| stream.config().mirror.as_ref());
    failovers.origins_of(stream).any(|former| former == origin)
        || mirror
            .and_then(|it| world.origin_address(stream, it))
            .is_some_and(|it| origin.is_at(&it))
}

impl ConsumerLineages {
    /// Returns the place of a consumer in its lineage, if it has had a worker.
    pub(super) fn membership(&self, consumer: &ConsumerKey) -> Option<Membership> {
        self.members.get(consumer).map(|member| member.membership)
    }

    /// Records that a worker asks a consumer for messages, or works on one from it.
    pub(super) fn read_work(
        &mut self,
        world: &World,
        messages: &mut Messages,
        placements: &Placements,
        failovers: &Failovers,
        work: Work,
    ) {
        let Work { worker, seq, .. } = work;
        let Some((key, consumer)) = running_consumer(world, &work) else { return };
        let last = self.last.get(&worker);
        if last.is_some_and(|(last, _)| *last == key) {
            return;
        }
        let ConsumerKey { stream, name, .. } = &key;
        let is_related = |ConsumerKey { stream: other, .. }: &ConsumerKey, member: &Member| {
            if other == stream {
                // In the same stream, only the replacement of a consumer that took over stays in its lineage.
                return member.membership.lineage != member.membership.consumer;
            }
            is_or_was_mirror(world, failovers, stream, other)
                || is_or_was_mirror(world, failovers, other, stream)
        };
        let known = self.members.get(&key).copied();
        let namesake = || {
            if known.is_some() {
                return None;
            }
            failovers.origins_of(stream).find_map(|origin| {
                let mut members = self.members.iter();
                Some(members.rfind(|(it, _)| it.stream == *origin && it.name == *name)?.1)
            })
        };
        let predecessor = last.filter(|(last, member)| is_related(last, member));
        let predecessor = predecessor.map(|(_, member)| member).or_else(namesake).copied();

        let next_seq = consumer.next_sequence().min(seq.unwrap_or(u64::MAX));
        let mut member = known.unwrap_or_else(|| {
            self.next += 1;
            let membership = Membership { lineage: self.next, consumer: self.next };
            Member { membership, start: next_seq }
        });
        if let Some(predecessor) =
            predecessor.filter(|it| it.membership.lineage != member.membership.lineage)
        {
            member.membership.lineage = predecessor.membership.lineage;
            member.start = predecessor.start;
            let stored = replica(world, stream)
                .into_iter()
                .flat_map(|it| it.store().iter_from(member.start));
            for passed in
                stored.take_while(|it| it.seq < next_seq).filter(|it| consumer.matches(&it.subject))
            {
                if let Some(id) =
                    placements.get(stream, StoredId { seq: passed.seq, at: passed.at })
                {
                    let skip = Skip {
                        consumer: key.clone(),
                        seq: passed.seq,
                        membership: member.membership,
                        moment: HistoryPoint::now(world),
                    };
                    messages.update(id, |message| message.skip(skip));
                }
            }
        }
        let members = Arc::make_mut(&mut self.members);
        members.retain(|earlier, _| !earlier.shares_address(&key));
        members.insert(key.clone(), member);
        Arc::make_mut(&mut self.last).insert(worker, (key, member));
    }
}
