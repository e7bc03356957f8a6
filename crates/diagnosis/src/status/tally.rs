//! Counts the messages of a stream by their status for one reader. The counts cover all messages, so they are
//! useful without knowing which one the user is looking for.

use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::results::{Count, DETAILED_MESSAGES, RemovalCause};
use windtunnel_engine::world::{MessageRef, MessageStatus, StreamReader, StreamView, World};

use super::at_consumer::is_wanted_too_late;
use super::reader::status;
use crate::cause::state::label;
use crate::cause::tally::Tally;

/// The highest [`rank`] of a message that was filtered out or handled normally.
const MAX_ORDINARY_RANK: u8 = 2;
/// The highest [`rank`] of a message that needs nothing further.
const MAX_SETTLED_RANK: u8 = 4;
/// The [`rank`] of a message that the reader has missed permanently.
const MISSED_RANK: u8 = 7;

/// Returns how important a status is for a diagnosis. The message with the highest rank is the notable one.
fn rank(status: MessageStatus, message: MessageRef<'_>, was_redelivered: bool) -> u8 {
    match status {
        MessageStatus::Waiting(None | Some(Hold::NoPull)) => 5,
        MessageStatus::Waiting(Some(_)) => 10,
        MessageStatus::AckPending { wait, .. } if wait.deliveries > 1 => 9,
        MessageStatus::GivenUp => 8,
        MessageStatus::Acknowledged(ack) if ack.meant_for.is_some() => 8,
        MessageStatus::Missed(_) if is_superseded(message) => 0,
        MessageStatus::Missed(_) => MISSED_RANK,
        MessageStatus::AckPending { .. } => 6,
        MessageStatus::Acknowledged(ack) if ack.for_later.is_some() || was_redelivered => {
            MAX_SETTLED_RANK
        }
        MessageStatus::Duplicate => MAX_SETTLED_RANK,
        MessageStatus::BeforeStart | MessageStatus::NotLast if message.removal.is_none() => 3,
        MessageStatus::Acknowledged(_)
        | MessageStatus::Delivered
        | MessageStatus::Done
        | MessageStatus::Copied(_) => MAX_ORDINARY_RANK,
        MessageStatus::FilteredOut | MessageStatus::BeforeStart | MessageStatus::NotLast => 1,
    }
}

/// Returns whether a message was removed for a newer one that takes its place.
fn is_superseded(message: MessageRef<'_>) -> bool {
    let cause = message.removal.map(|it| it.cause);
    matches!(
        cause,
        Some(RemovalCause::Replaced(_) | RemovalCause::Limit(Limit::MessagesPerSubject(_)))
    )
}

/// Counts the messages of a stream for one of its readers.
pub fn tally(world: &World, stream: &StreamView<'_>, reader: StreamReader<'_>) -> Tally {
    let statuses = world.statuses();
    let store = stream.best().map(|best| best.stream.store());
    let stored = store.into_iter().flat_map(|store| store.iter_back_from(u64::MAX));
    let key = stream.key();
    let removed = world.placements(&key).take(DETAILED_MESSAGES).filter(|it| {
        it.removal.as_ref().is_some_and(|removal| removal.cause != RemovalCause::StreamDeleted)
    });
    let mut messages: Vec<MessageRef<'_>> =
        stored.take(DETAILED_MESSAGES).map(Into::into).collect();
    let total = store.map_or(0, |store| store.len());
    let older = total - messages.len() as u64;
    messages.extend(removed.map(MessageRef::from));
    messages.sort_by_key(|message| message.id);

    let mut unchecked = world.placements(&key).skip(DETAILED_MESSAGES).take(DETAILED_MESSAGES);
    let has_unchecked_removals = unchecked.any(|it| it.removal.is_some());
    let mut tally = Tally { total, older, has_unchecked_removals, ..Tally::default() };
    let log = match reader {
        StreamReader::Consumer(view) => world.consumer_log(&view.key()),
        StreamReader::Copy { .. } => None,
    };
    let mut notable = None;
    let mut highest_rank = 0;
    for message in messages {
        let status = statuses.status(message, reader);
        let deliveries = log.and_then(|log| log.deliveries(message.id));
        let was_redelivered = deliveries.is_some_and(|it| it.count > 1);
        if message.removal.is_none() {
            tally.add(label(status, was_redelivered));
        } else if matches!(status, MessageStatus::Missed(_)) && deliveries.is_some() {
            tally.removed_before_ack += 1;
        } else if matches!(status, MessageStatus::Missed(_)) {
            tally.missed_and_gone += 1;
            let is_harm = world.harm_in(&key).has(Count::RemovedUnread, message.id.seq);
            if matches!(reader, StreamReader::Consumer(_)) && !is_harm {
                tally.missed_without_harm += 1;
            }
        }
        // A removed message matters only if the reader has missed it, or if there are no others.
        let rank = if is_wanted_too_late(status, message, reader) {
            MISSED_RANK
        } else {
            rank(status, message, was_redelivered)
        };
        let can_be_notable = message.removal.is_none() || rank >= MISSED_RANK || total == 0;
        // Among settled messages of equal rank, prefer the latest; among others, the earliest.
        let wins_tie = rank == highest_rank && (1..=MAX_SETTLED_RANK).contains(&rank);
        if can_be_notable && (rank > highest_rank || wins_tie) {
            highest_rank = rank;
            notable = Some(message);
        }
    }
    tally.is_ordinary = highest_rank <= MAX_ORDINARY_RANK;
    tally.notable = notable.map(|message| status(world, stream, message, reader));
    tally
}
