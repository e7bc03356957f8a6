//! Compares the lanes of a stream with the world: open marks with the consumer's state, and finished ones
//! with the recorded facts. It does not ask for the statuses from which the marks are drawn.

use windtunnel_engine::jetstream::consumer::Consumer;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::{AckPolicy, DeliverPolicy};
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::results::{ConsumerLog, RemovalCause};
use windtunnel_model::{ConsumerLane, LaneMark, MarkCount, MarkState};

use super::*;

/// A consumer with its stream and its record.
struct Truth<'a> {
    world: &'a World,
    stream: &'a StreamView<'a>,
    consumer: &'a Consumer,
    log: &'a ConsumerLog,
}

impl Truth<'_> {
    /// Returns whether a state is true of the message with a sequence.
    fn holds(&self, state: MarkState, seq: u64) -> bool {
        let Self { world, consumer, log, .. } = *self;
        let key = self.stream.key();
        let stored = self.stream.best().unwrap().stream.store().get(seq);
        let until = stored.map_or(Time::MAX, |it| it.at);
        let placement =
            world.tracked_at(&key, seq, until).and_then(|(id, it)| it.placement(&key, id));
        let matches = placement.is_some_and(|it| consumer.matches(&it.subject));
        let removal = placement.and_then(|it| it.removal.as_deref());
        let deliveries = placement.and_then(|it| log.deliveries(it.id));
        let answer = deliveries.and_then(|it| it.end);
        let wait = stored.and(consumer.pending_ack(seq));
        let is_last = wait.is_some_and(|it| consumer.is_last_delivery(it.deliveries));
        let is_queued = wait.is_some_and(|it| it.queued);
        let comes_again = wait.is_some() && !is_last && (is_queued || log.nak_delay(seq).is_some());
        let is_ahead = stored.is_some() && matches && !consumer.has_passed(seq);
        let tracked = placement.and_then(|it| world.tracked_as(&key, it.id));
        let is_done_late = deliveries
            .is_some_and(|it| it.given_up_at.is_some() && it.end.is_none())
            && !consumer.has_given_up(seq)
            && tracked.is_some_and(|it| it.times_done(&log.key) > 0);
        let was_answered_in_time = answer.is_some()
            && deliveries.zip(removal).is_some_and(|(last, removal)| {
                last.event < removal.event
                    || matches!(removal.cause, RemovalCause::Dequeued | RemovalCause::Unneeded)
            });
        match state {
            MarkState::Undelivered => is_ahead,
            MarkState::AckPending => wait.is_some() && !is_queued && !comes_again,
            MarkState::Redelivery => comes_again,
            MarkState::GivenUp => {
                (is_last && is_queued)
                    || consumer.has_given_up(seq)
                    || (deliveries.is_some_and(|it| it.given_up_at.is_some()) && !is_done_late)
            }
            _ if wait.is_some() || is_ahead => false,
            MarkState::Done => is_done_late || answer.is_some_and(|it| !it.is_term),
            MarkState::Terminated => answer.is_some_and(|it| it.is_term),
            MarkState::WrongAck => answer.is_some_and(|it| it.meant_for.is_some()),
            MarkState::Delivered => {
                deliveries.is_some() && log.config.ack_policy == AckPolicy::None
            }
            MarkState::DoneTwice => world.harm_in(&key).has(Count::DoneTwice, seq),
            MarkState::Repeated => world.harm_in(&key).has(Count::Repeated, seq),
            MarkState::Skipped => world.harm_in(&key).has(Count::Skipped, seq),
            MarkState::RemovedUnacked => {
                deliveries.is_some() && stored.is_none() && !was_answered_in_time
            }
            MarkState::Passed => consumer.has_passed(seq) || stored.is_none(),
            _ if deliveries.is_some() => false,
            MarkState::FilteredOut => !matches,
            MarkState::BeforeStart => {
                seq < consumer.start() || removal.is_some_and(|it| it.moment.at <= log.key.created)
            }
            MarkState::NotLast => {
                log.config.deliver_policy == DeliverPolicy::LastPerSubject
                    && seq >= consumer.start()
            }
            MarkState::Missed => matches && seq >= consumer.start(),
        }
    }

    fn is_true(&self, mark: &LaneMark) -> bool {
        let last_seq = self.stream.best().unwrap().stream.store().last_seq();
        let mut seqs = *mark.seqs.start()..=last_seq.min(*mark.seqs.end());
        let holding = seqs.clone().filter(|seq| self.holds(mark.state, *seq)).count() as u64;
        match mark.count {
            Some(MarkCount::Exact(count)) => holding == count,
            Some(MarkCount::AtLeast(count)) => holding >= count,
            None => seqs.all(|seq| self.holds(mark.state, seq)),
        }
    }

    /// Returns whether the pointer is at a queued redelivery or, without one, at the first new message.
    fn has_true_pointer(&self, lane: &ConsumerLane) -> bool {
        let store = self.stream.best().unwrap().stream.store();
        let queued = self.consumer.pending().filter(|it| it.queued).map(|it| it.sseq);
        let can_repeat =
            |seq: &u64| self.holds(MarkState::Redelivery, *seq) && !store.is_damaged(*seq);
        let queued: Vec<u64> = queued.filter(can_repeat).collect();
        if !queued.is_empty() {
            return lane.next.is_some_and(|next| queued.contains(&next));
        }
        let mut seqs = store.iter_from(0).map(|it| it.seq).filter(|seq| !store.is_damaged(*seq));
        lane.next == seqs.find(|seq| self.holds(MarkState::Undelivered, *seq))
    }
}

/// Returns whether a lane below tokens has its pointer: right before the next message, or else after all that
/// the consumer has delivered.
fn has_true_bookmark(lane: &ConsumerLane, row: &StreamRow) -> bool {
    let Some(pointer) = lane.pointer.filter(|it| lane.rect.contains(it)) else { return false };
    let mut later = row.columns.iter().filter(|column| column.rect.x > pointer.x);
    match lane.next {
        Some(next) => later.next().is_some_and(|column| column.seqs.contains(&next)),
        None => {
            let mut done =
                lane.marks.iter().filter(|it| it.is_token && it.state == MarkState::Done);
            done.all(|mark| mark.rect.x < pointer.x)
        }
    }
}

/// Checks the lanes of a stream, and that no durable consumer is left out silently.
pub(super) fn check_lanes(
    world: &World,
    stream: &StreamView<'_>,
    row: &StreamRow,
) -> Result<(), String> {
    let has_count = row.lane_notes.iter().any(|note| note.text.starts_with('+'));
    for view in world.consumers_of(stream.cluster, stream.name) {
        let consumer = view.best().unwrap().consumer;
        if !consumer.config().is_durable() || consumer.config().sourcing || row.line.is_some() {
            continue;
        }
        let is_own = |it: &Entity| matches!(it, Entity::Consumer { name, .. } if name == view.name);
        let lane = match row.consumers.iter().find(|it| is_own(&it.entity)) {
            Some(drawn) => drawn.lane.as_ref().unwrap(),
            None if has_count => continue,
            None => return Err(format!("{} has no lane", view.name)),
        };
        let log = world.consumer_log(&view.key()).unwrap();
        let truth = Truth { world, stream, consumer, log };
        if let Some(mark) = lane.marks.iter().find(|mark| !truth.is_true(mark)) {
            return Err(format!("{} has the mark {mark:?}", view.name));
        }
        if row.is_offline {
            continue;
        }
        if view.leader().is_some() && !truth.has_true_pointer(lane) {
            return Err(format!("{} points at {:?}", view.name, lane.next));
        }
        if row.token_side.is_some() && !has_true_bookmark(lane, row) {
            return Err(format!("{} has its bookmark at {:?}", view.name, lane.pointer));
        }
        let store = stream.best().unwrap().stream.store();
        for cell in row.message_cells().filter(|cell| store.get(cell.seq).is_some()) {
            let is_below =
                |mark: &LaneMark| (mark.rect.x..mark.rect.right()).contains(&cell.rect.centre().x);
            if !lane.mark(cell.seq).is_some_and(is_below) {
                return Err(format!("{} has no mark below #{}", view.name, cell.seq));
            }
        }
    }
    Ok(())
}
