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
use crate::kernel::{ProcId, ProcState, Time};
use crate::world::World;

use super::HistoryPoint;
use super::failovers::{Failovers, replica};
use super::messages::{ConsumerKey, Messages, StreamKey};
use super::placements::Placements;
use super::work::{Membership, Skip};

/// A consumer that has had a worker.
#[derive(Debug, Clone, Copy)]
struct Member {
    membership: Membership,
    /// Its creation time, which tells it from a later one of the same name.
    created: Time,
    /// The sequence at which its lineage began.
    start: u64,
}

/// A worker's use of a consumer.
pub(super) struct Work {
    pub(super) worker: ProcId,
    pub(super) consumer: ConsumerKey,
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

/// Returns the latest state of a consumer on a running server.
fn running_consumer<'a>(world: &'a World, key: &ConsumerKey) -> Option<&'a Consumer> {
    let up = world.servers().filter(|(id, state, _)| {
        *state == ProcState::Up && world.jetstream_of(*id) == key.stream.jetstream
    });
    let hosted =
        up.filter_map(|(.., server)| server.stream(&key.stream.name)?.consumers.get(&key.name));
    hosted.max_by_key(|it| (it.consumer.created(), it.leading)).map(|it| &it.consumer)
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
        || mirror.and_then(|it| world.origin_key(stream, it)).as_ref() == Some(origin)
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
        let Work { worker, consumer: key, seq } = work;
        let Some(consumer) = running_consumer(world, &key) else { return };
        let created = consumer.created();
        let last = self.last.get(&worker);
        if last.is_some_and(|(last, member)| *last == key && member.created == created) {
            return;
        }
        let ConsumerKey { stream, name } = &key;
        let is_related = |ConsumerKey { stream: other, .. }: &ConsumerKey, member: &Member| {
            if other == stream {
                // In the same stream, only the replacement of a consumer that took over stays in its lineage.
                return member.membership.lineage != member.membership.consumer;
            }
            is_or_was_mirror(world, failovers, stream, other)
                || is_or_was_mirror(world, failovers, other, stream)
        };
        let known = self.members.get(&key).filter(|member| member.created == created).copied();
        let namesake = || {
            if known.is_some() {
                return None;
            }
            failovers.origins_of(stream).find_map(|origin| {
                self.members.get(&ConsumerKey { stream: origin.clone(), name: Arc::clone(name) })
            })
        };
        let predecessor = last.filter(|(last, member)| is_related(last, member));
        let predecessor = predecessor.map(|(_, member)| member).or_else(namesake).copied();

        let next_seq = consumer.next_sequence().min(seq.unwrap_or(u64::MAX));
        let mut member = known.unwrap_or_else(|| {
            self.next += 1;
            let membership = Membership { lineage: self.next, consumer: self.next };
            Member { membership, created, start: next_seq }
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
        Arc::make_mut(&mut self.members).insert(key.clone(), member);
        Arc::make_mut(&mut self.last).insert(worker, (key, member));
    }
}
