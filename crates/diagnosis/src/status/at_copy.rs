//! Describes the status of a message for a mirror or source.

use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::results::Miss;
use windtunnel_engine::world::{MessageRef, MessageStatus, Obstacle, StreamView, World};

use crate::cause::outage::OutageCause;
use crate::cause::refusal;
use crate::cause::removal::removal_clause;
use crate::cause::status::{describe_already_gone, describe_filtered_out, missed};
use crate::explanation::Tense;

/// A message and a mirror or source, with everything that is needed to describe its status there.
pub(super) struct AtCopy<'a> {
    pub world: &'a World,
    pub message: MessageRef<'a>,
    pub copy: &'a StreamView<'a>,
    pub source: &'a StreamSource,
}

impl AtCopy<'_> {
    pub(super) fn describe(&self, status: MessageStatus) -> String {
        let Self { world, message, copy, source } = *self;
        let reader = if copy.mirror().is_some() { "mirror" } else { "source" };
        let log = world.stream_log(&copy.key()).and_then(|log| log.copy(source));
        match status {
            MessageStatus::FilteredOut => {
                describe_filtered_out(message.subject, source.filters(), Tense::Present)
            }
            MessageStatus::BeforeStart => match log.zip(message.removal) {
                Some((log, removal)) if removal.moment <= log.since => {
                    let beginning = format!("{reader} was configured");
                    describe_already_gone(world.past(), message, &beginning).unwrap_or_default()
                }
                _ if message.id.seq < source.opt_start_seq => format!(
                    "Before the start: the {reader} starts at sequence {}.",
                    source.opt_start_seq
                ),
                _ if source.starts_after(message.id.seq, message.id.at) => {
                    format!(
                        "Before the start: it was stored before the {reader}'s `opt_start_time`."
                    )
                }
                _ => "Before the start.".to_owned(),
            },
            MessageStatus::Missed(_) if self.has_lost_copy() => {
                format!("Missed permanently: the {reader} lost its copy in a fault.")
            }
            MessageStatus::Missed(Miss::Rejected)
                if let Some(error) = log.and_then(|log| log.rejection(message.id)) =>
            {
                format!(
                    "Missed permanently: the {reader} dropped it, because {}.",
                    refusal::reason(error)
                )
            }
            MessageStatus::Missed(Miss::SequenceReused) if self.is_origin_recreated() => format!(
                "Missed permanently: its stream was deleted and created again, and so reused this sequence \
                 number. The {reader} had already passed that number."
            ),
            MessageStatus::Missed(why) => missed(world.past(), message, why, reader, "copied"),
            MessageStatus::Waiting(_) if message.removal.is_some() => {
                "Not yet copied and no longer in the origin.".to_owned()
            }
            MessageStatus::Waiting(_) => match log.and_then(|log| log.rejected.as_ref()) {
                Some((seq, error)) => {
                    let why = refusal::reason(error);
                    format!("Waiting because {} rejected message {seq}: {why}.", copy.name)
                }
                None => {
                    format!("Waiting to be copied.{}", self.describe_outage().unwrap_or_default())
                }
            },
            MessageStatus::Copied(Some(seq)) => {
                format!(
                    "Copied as message {seq}.{}",
                    self.describe_removal_of_copy(seq).unwrap_or_default()
                )
            }
            MessageStatus::Duplicate => {
                "Dropped as a duplicate: its `Nats-Msg-Id` matched an earlier copy.".to_owned()
            }
            // Except for `Copied`, only a consumer has these statuses.
            MessageStatus::Copied(None)
            | MessageStatus::AckPending { .. }
            | MessageStatus::GivenUp
            | MessageStatus::NotLast
            | MessageStatus::Acknowledged(_)
            | MessageStatus::Delivered
            | MessageStatus::Done => "Copied.".to_owned(),
        }
    }

    /// Returns whether the stream had a copy of the message, and has lost it.
    fn has_lost_copy(&self) -> bool {
        let Self { world, message, copy, source } = *self;
        let Some(best) = copy.best() else { return false };
        let origin = world.origin_address(&copy.key(), source);
        let origin = origin.and_then(|address| world.latest_stream(&address));
        let Some(tracked) = origin.and_then(|it| world.tracked_as(it, message.id)) else {
            return false;
        };
        tracked.placements_in(copy).any(|place| {
            let stored = best.stream.store().get(place.id.seq);
            place.removal.is_none() && stored.is_none_or(|it| it.id() != place.id)
        })
    }

    /// Returns whether the mirror or source has followed a deleted origin that had the message's sequence.
    fn is_origin_recreated(&self) -> bool {
        let Self { world, message, copy, source } = *self;
        let key = copy.key();
        let Some(log) = world.stream_log(&key).and_then(|log| log.copy(source)) else {
            return false;
        };
        let Some(address) = world.origin_address(&key, source) else { return false };
        let origins = world.streams_ever_at(&address);
        let [.., (earlier, earlier_log), (_, current_log)] = origins[..] else { return false };
        earlier_log.deletion.is_some()
            && log.since < current_log.since
            && world.tracked_at(earlier, message.id.seq, Time::MAX).is_some()
    }

    /// Returns the sentence about the removal of the copy with this sequence, after a space.
    fn describe_removal_of_copy(&self, seq: u64) -> Option<String> {
        let key = self.copy.key();
        let (id, tracked) = self.world.tracked_at(&key, seq, Time::MAX)?;
        let removal = tracked.placement(&key, id)?.removal.as_ref()?;
        Some(format!(" The copy {}.", removal_clause(self.world.past(), removal)))
    }

    /// Returns the sentence about an outage that keeps the copy from being made, after a space.
    fn describe_outage(&self) -> Option<String> {
        let Self { world, copy, source, .. } = *self;
        let at_origin = || {
            let cluster = world.origin_cluster(copy.cluster, source)?;
            match world.reach(copy.leader()?, cluster, &source.name) {
                Err(Obstacle::Outage(outage)) => Some(outage),
                _ => None,
            }
        };
        let outage = world.stream_outage(copy).or_else(at_origin)?;
        let cause = OutageCause::Fault { outage, dark_region: None };
        Some(format!(" {}", cause.explain(world.past(), Tense::Present).text))
    }
}
