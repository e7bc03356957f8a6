//! The results of a run: what became of the messages that clients published to streams.
//!
//! Publishes, answers and deliveries are read from the frames of the client protocol, so a client that only
//! sends bytes counts like any other. The servers say which messages they stored and removed. A world carries
//! this record with it, so its results are always those up to its own moment.
//!
//! # What makes two publishes the same message
//!
//! - They have the same `Nats-Msg-Id` or [`APP_MSG_ID`], subject and payload, and go to the same stream. A
//!   stream that has copied the message, or has taken over in a failover, stands for the first one.
//! - The second is a retry: the same client sends the same subject, headers and payload again, after it got
//!   no answer or "no responders". A stream's rejection is final, so what follows it is a new message.
//! - A fault has sent one frame twice.
//!
//! Equal payloads alone do not: two equal publishes that were both acknowledged are two messages.

mod at_event;
mod call_id;
mod circumstances;
mod consumer_lineage;
mod consumer_logs;
mod copy_log;
mod count;
mod deliveries;
mod diverged_replicas;
mod failovers;
mod faults;
mod gauges;
mod harm;
mod harm_log;
mod keys;
mod leader_gaps;
mod losses;
mod lost_updates;
mod message_ids;
mod message_locations;
mod messages;
mod misses;
mod outages;
mod past;
mod periods;
mod placements;
mod programs;
mod publishes;
mod record;
mod request;
mod series;
mod stream_logs;
mod subjects;
mod traffic;
mod transit;
mod waits;
mod work;

use std::sync::Arc;

use crate::jetstream::store::{StoredId, StoredMessage};
use crate::kernel::{EventId, ProcId, Span, Time};
use crate::world::{StreamView, World};

use messages::{MessageId, Messages};
use series::Buckets;

pub use at_event::{Answered, AtEvent};
pub use call_id::CallId;
pub use circumstances::{Circumstance, GroupOwner};
pub use consumer_logs::{ConsumerLog, DETAILED_MESSAGES};
pub use copy_log::CopyLog;
pub use count::Count;
pub use deliveries::{Acknowledgement, Deliveries, RedeliveryReason};
pub use diverged_replicas::DivergedReplica;
pub use failovers::{DivergedStream, Divergence};
pub use faults::{FaultOrigin, FaultSpan};
pub use harm::{FinishedTask, StreamHarm};
pub use harm_log::{Eraser, Harm, HarmCause, HarmKind};
pub use keys::{ConsumerKey, StreamAddress, StreamKey};
pub use message_locations::{AckedMessage, LostMessage};
pub use messages::{
    Dropped, EarlierOutcome, HistoryPoint, Miss, MissedCopy, Placement, PublishOutcome,
    RemovalCause, Removed, TrackedMessage,
};
pub use past::Past;
pub use periods::{Downtime, Period};
pub(super) use record::Record;
pub use request::{OutcomeReason, Request, RequestProgress};
pub use series::Measure;
pub use stream_logs::{KnownId, Schedule, StreamLog};
pub use traffic::{PublishedMessage, Subscribed, Traffic};

/// A header that identifies a message for the results, and means nothing to a server. A what-if without
/// message IDs puts it in the place of `Nats-Msg-Id`, so that the same publishes stay the same message.
pub const APP_MSG_ID: &str = "App-Msg-Id";
/// The number of the latest messages among which those of an application are searched.
const MAX_SEARCHED_MESSAGES: usize = 200;

/// The results of a run, up to a moment. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Results {
    /// The time at which the world was set up, and the series begin. The counts include the setup.
    pub start: Time,
    /// The moment up to which they are computed.
    pub end: HistoryPoint,
    /// The mean time from a publish to its ack, since the start.
    pub latency: Option<Span>,
    /// The last faults, oldest first.
    pub faults: Vec<FaultSpan>,
    /// True if a mirror was promoted.
    pub has_promotion: bool,
    leader_gaps: Vec<Period>,
    outages: Vec<Period>,
    messages: Messages,
    lost: Arc<[MessageId]>,
    lost_but_copied: Arc<[MessageId]>,
    unreachable: Arc<[MessageId]>,
    diverged: Arc<[MessageId]>,
    buckets: Buckets,
}

/// A message that is part of a count.
#[derive(Debug, Clone, Copy)]
pub struct CountedMessage<'a> {
    /// The moment at which it became part of the count. For a lost, unreachable or diverged message, this is
    /// the moment of its ack.
    pub moment: HistoryPoint,
    /// The message.
    pub message: &'a TrackedMessage,
}

/// A message that a stream has stored more than once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Duplicate {
    /// The stream that stored it more than once.
    pub stream: StreamKey,
    /// The sequences, oldest first. The stream may have removed some of them since.
    pub seqs: Vec<u64>,
}

impl Results {
    /// Returns the number of messages of a count.
    pub fn count(&self, count: Count) -> u64 {
        match count {
            Count::Lost => self.lost.len() as u64,
            Count::LostButCopied => self.lost_but_copied.len() as u64,
            Count::Unreachable => self.unreachable.len() as u64,
            Count::Diverged => self.diverged.len() as u64,
            _ => self.messages.total(count),
        }
    }

    /// Returns the number of messages of a count that are also left behind by a failover.
    pub fn left_behind_among(&self, count: Count) -> u64 {
        let is_left =
            |entry: &CountedMessage<'_>| Count::LeftBehind.moment(entry.message).is_some();
        self.entries(count).filter(is_left).count() as u64
    }

    /// Returns the longest periods of a measure, longest first.
    pub fn periods(&self, measure: Downtime) -> &[Period] {
        match measure {
            Downtime::NoLeader => &self.leader_gaps,
            Downtime::FailedPublishes => &self.outages,
        }
    }

    /// Returns the length of the longest period of a measure, or zero if there was none.
    pub fn longest(&self, measure: Downtime) -> Span {
        self.periods(measure).first().map_or(Span::ZERO, Period::length)
    }

    /// Returns the messages of a count, newest first. In a long run, old ones that no stream has any more are
    /// counted but not listed.
    pub fn entries(&self, count: Count) -> Box<dyn Iterator<Item = CountedMessage<'_>> + '_> {
        let ids = match count {
            Count::Lost => &self.lost,
            Count::LostButCopied => &self.lost_but_copied,
            Count::Unreachable => &self.unreachable,
            Count::Diverged => &self.diverged,
            _ => {
                let entry =
                    move |message| Some(CountedMessage { moment: count.moment(message)?, message });
                return Box::new(self.messages.newest_first().filter_map(entry));
            }
        };
        let messages = ids.iter().rev().filter_map(|id| self.messages.get(*id));
        Box::new(messages.map(|message| CountedMessage { moment: message.answered, message }))
    }

    /// Returns the shortest interval for [`Self::series`]. It doubles as the run gets longer.
    pub const fn resolution(&self) -> Span {
        self.buckets.width()
    }

    /// Returns a measure for each interval from the start on; `None` where it has no value. `interval` is the
    /// resolution, or a multiple of it.
    pub fn series(&self, measure: Measure, interval: Span) -> Vec<Option<f64>> {
        self.buckets.series(measure, interval, self.end.at)
    }

    /// Returns the highest value of a measure.
    pub fn peak(&self, measure: Measure) -> Option<f64> {
        let interval = self.resolution().max(measure.shortest_interval());
        self.series(measure, interval).into_iter().flatten().reduce(f64::max)
    }
}

impl World {
    /// Stops recording results, which saves time and memory where they are never read.
    #[must_use]
    pub fn without_results(mut self) -> Self {
        self.record = None;
        self
    }

    /// Returns the results so far. Once a server has failed, this searches the streams for every acknowledged
    /// message, so it is too slow to call on every animation frame.
    pub fn results(&self) -> Results {
        let Some(mut record) = self.record.clone() else { return Results::default() };
        record.finish(self);
        let missing = message_locations::find_missing(self, &record);
        let divergences = self.divergences();
        Results {
            has_promotion: !record.failovers.is_empty(),
            diverged: divergences.iter().flat_map(Divergence::messages).collect(),
            start: record.buckets.start(),
            end: HistoryPoint::now(self),
            latency: record.buckets.mean_latency(),
            faults: record.faults.spans(),
            leader_gaps: record.leader_gaps.longest(self.now()),
            outages: record.publishes.outages.longest(),
            messages: record.messages,
            lost: missing.lost.into(),
            lost_but_copied: missing.lost_but_copied.into(),
            unreachable: missing.unreachable.into(),
            buckets: record.buckets,
        }
    }

    /// Returns the part of a count whose messages an application has published. Costs next to nothing, and is
    /// zero for a count that needs a search: lost, unreachable and diverged messages.
    pub fn count_of(&self, app: ProcId, count: Count) -> u64 {
        self.record.as_ref().map_or(0, |record| record.messages.total_of(self.name(app), count))
    }

    /// Returns the latest requests and the subscriptions of an application.
    pub fn traffic_of(&self, app: ProcId) -> Option<&Traffic> {
        self.record.as_ref()?.traffic.get(app)
    }

    /// Returns the event of the last crash, pause, cut or block among those whose two ends are wanted. A
    /// process is both ends of its own fault.
    pub fn last_fault(&self, is_wanted: impl Fn(ProcId, ProcId) -> bool) -> Option<EventId> {
        self.record.as_ref()?.traffic.last_fault(is_wanted)
    }

    /// Returns the history of a stream, which may be deleted.
    pub fn stream_log(&self, stream: &StreamKey) -> Option<&StreamLog> {
        self.record.as_ref()?.stream_logs.get(stream)
    }

    /// Returns the history of a consumer, which may be deleted.
    pub fn consumer_log(&self, consumer: &ConsumerKey) -> Option<&ConsumerLog> {
        self.record.as_ref()?.consumer_logs.get(consumer)
    }

    /// Returns the histories of a stream's consumers, with some that are deleted, by name.
    pub fn consumer_logs(&self, stream: &StreamKey) -> Vec<&ConsumerLog> {
        self.record.iter().flat_map(|record| record.consumer_logs.for_stream(stream)).collect()
    }

    /// Returns the places where a stream has stored messages, the highest sequence first. In a long run, old
    /// ones that no stream has any more are missing.
    pub fn placements<'a>(&'a self, stream: &'a StreamKey) -> impl Iterator<Item = &'a Placement> {
        self.record.iter().flat_map(move |record| {
            let stored = record.placements.newest_first(stream);
            stored.filter_map(|(id, message)| record.messages.get(message)?.placement(stream, id))
        })
    }

    /// Returns the streams that have had an address, each with its history, in the order of their creation.
    pub fn streams_ever_at(&self, address: &StreamAddress) -> Vec<(&StreamKey, &StreamLog)> {
        let mut streams: Vec<_> =
            self.record.iter().flat_map(|record| record.stream_logs.at(address)).collect();
        streams.sort_by_key(|(_, log)| log.since);
        streams
    }

    /// Returns what is known about a message that a stream has.
    pub fn tracked(
        &self,
        stream: &StreamView<'_>,
        message: &StoredMessage,
    ) -> Option<&TrackedMessage> {
        self.tracked_as(&stream.key(), message.id())
    }

    /// Returns what is known about a message that a stream has or had.
    pub fn tracked_as(&self, stream: &StreamKey, id: StoredId) -> Option<&TrackedMessage> {
        let record = self.record.as_ref()?;
        record.messages.get(record.placements.get(stream, id)?)
    }

    /// Returns what is known about the last message that a stream has stored under a sequence up to a time,
    /// even if it is gone, with the time that the stream gave it.
    pub fn tracked_at(
        &self,
        stream: &StreamKey,
        seq: u64,
        until: Time,
    ) -> Option<(StoredId, &TrackedMessage)> {
        let record = self.record.as_ref()?;
        let (id, message) = record.placements.latest(stream, seq, until)?;
        Some((id, record.messages.get(message)?))
    }

    /// Returns the promoted mirrors whose former origins still exist. Costs nothing without a promotion.
    pub fn divergences(&self) -> Vec<Divergence<'_>> {
        let Some(record) = &self.record else { return Vec::new() };
        record.failovers.divergences(self, &record.placements)
    }

    /// Returns whether the first failover between two addresses went from `home` to `other`. A fail back
    /// deletes a stream and creates another, so keys would not do.
    pub fn is_home_of(&self, home: &StreamAddress, other: &StreamAddress) -> bool {
        self.record.as_ref().is_some_and(|record| record.failovers.began_at(home, other))
    }

    /// Returns the longest time for which a client's publishes failed that were meant for a stream, or for an
    /// earlier one at its address. Cheap to call.
    pub fn longest_outage(&self, stream: &StreamKey) -> Span {
        let Some(record) = &self.record else { return Span::ZERO };
        let is_meant = |meant: &StreamKey| meant.shares_address(stream);
        let outages = record.publishes.outages.longest();
        let longest = outages.iter().find(|outage| outage.stream.as_ref().is_some_and(is_meant));
        longest.map_or(Span::ZERO, Period::length)
    }

    /// Returns the messages that an application has published to streams lately, newest first. Costs next to
    /// nothing.
    pub fn latest_messages_of(&self, app: ProcId) -> impl Iterator<Item = &TrackedMessage> {
        let messages = self.record.iter().flat_map(|record| record.messages.newest_first());
        messages
            .take(MAX_SEARCHED_MESSAGES)
            .filter(move |message| message.client.as_deref() == Some(self.name(app)))
    }

    /// Returns the messages that are stored twice, once for each such stream. Costs next to nothing.
    pub fn duplicates(&self) -> Vec<Duplicate> {
        let Some(record) = &self.record else { return Vec::new() };
        let mut duplicates = Vec::new();
        for message in record.messages.stored_twice() {
            for places in message.repeated_placements().chunk_by(|a, b| a.stream == b.stream) {
                let current = places.iter().filter(|it| !record.placements.is_replaced(it));
                let mut seqs: Vec<u64> = current.map(|placement| placement.id.seq).collect();
                seqs.sort_unstable();
                if seqs.len() > 1 {
                    duplicates.push(Duplicate { stream: places[0].stream.clone(), seqs });
                }
            }
        }
        duplicates
    }
}
