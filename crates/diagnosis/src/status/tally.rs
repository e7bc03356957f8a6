//! Counts the messages of a stream by their status for one reader. The counts cover all messages, so they are
//! useful without knowing which one the user is looking for.

use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::results::{DETAILED_MESSAGES, RemovalCause};
use windtunnel_engine::world::{MessageRef, MessageStatus, StreamReader, StreamView, World};

use super::reader::{Status, label};
use crate::explanation::count;

/// The highest [`rank`] of a message that was filtered out or handled normally.
const MAX_ORDINARY_RANK: u8 = 2;
/// The highest [`rank`] of a message that needs nothing further.
const MAX_SETTLED_RANK: u8 = 4;
/// The [`rank`] of a message that the reader has missed permanently.
const MISSED_RANK: u8 = 7;

/// The counts of a stream's messages for a consumer, mirror or source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Tally {
    /// The number of messages in the stream.
    pub total: u64,
    /// The label of each status, with its count among the latest messages, in order of first occurrence.
    pub counts: Vec<(&'static str, u64)>,
    /// The number of older messages, whose statuses are not looked up.
    pub older: u64,
    /// The number of messages that the stream has removed lately, and that the reader has missed.
    pub missed_and_gone: u64,
    /// The status that best explains why the reader does not get all messages.
    pub notable: Option<Status>,
    /// True if every message was filtered out or handled normally, so that the counts need no explanation.
    pub is_ordinary: bool,
}

/// Returns how important a status is for a diagnosis. The message with the highest rank is the notable one.
fn rank(status: MessageStatus, message: MessageRef<'_>, was_redelivered: bool) -> u8 {
    match status {
        MessageStatus::Waiting(None | Some(Hold::NoPull)) => 5,
        MessageStatus::Waiting(Some(_)) => 10,
        MessageStatus::AckPending { wait, .. } if wait.deliveries > 1 => 9,
        MessageStatus::GivenUp => 8,
        MessageStatus::Acknowledged(ack) if ack.is_foreign => 8,
        MessageStatus::Missed(_) if is_superseded(message) => 0,
        MessageStatus::Missed(_) => MISSED_RANK,
        MessageStatus::AckPending { .. } => 6,
        MessageStatus::Acknowledged(ack) if ack.for_later.is_some() || was_redelivered => {
            MAX_SETTLED_RANK
        }
        MessageStatus::Duplicate => MAX_SETTLED_RANK,
        MessageStatus::BeforeStart if message.removal.is_none() => 3,
        MessageStatus::Acknowledged(_)
        | MessageStatus::Delivered
        | MessageStatus::Done
        | MessageStatus::Copied(_) => MAX_ORDINARY_RANK,
        MessageStatus::FilteredOut | MessageStatus::BeforeStart => 1,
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

impl Tally {
    /// Counts the messages of a stream for one of its readers.
    pub fn new(world: &World, stream: &StreamView<'_>, reader: StreamReader<'_>) -> Self {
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

        let mut tally = Self {
            total,
            counts: Vec::new(),
            older,
            missed_and_gone: 0,
            notable: None,
            is_ordinary: true,
        };
        let log = match reader {
            StreamReader::Consumer(view) => world.consumer_log(key.clone(), view.name),
            StreamReader::Copy { .. } => None,
        };
        let mut notable = None;
        let mut highest_rank = 0;
        for message in messages {
            let status = statuses.status(message, reader);
            let was_redelivered =
                log.and_then(|log| log.deliveries(message.id)).is_some_and(|it| it.count > 1);
            if message.removal.is_none() {
                tally.add(label(status, was_redelivered));
            } else if matches!(status, MessageStatus::Missed(_)) {
                tally.missed_and_gone += 1;
            }
            // A removed message matters only if the reader has missed it, or if there are no others.
            let rank = rank(status, message, was_redelivered);
            let can_be_notable = message.removal.is_none() || rank >= MISSED_RANK || total == 0;
            // Among settled messages of equal rank, prefer the latest; among others, the earliest.
            let wins_tie = rank == highest_rank && (1..=MAX_SETTLED_RANK).contains(&rank);
            if can_be_notable && (rank > highest_rank || wins_tie) {
                highest_rank = rank;
                notable = Some(message);
            }
        }
        tally.is_ordinary = highest_rank <= MAX_ORDINARY_RANK;
        tally.notable = notable.map(|message| Status::new(world, stream, message, reader));
        tally
    }

    fn add(&mut self, label: &'static str) {
        match self.counts.iter_mut().find(|(known, _)| *known == label) {
            Some((_, number)) => *number += 1,
            None => self.counts.push((label, 1)),
        }
    }

    /// Returns whether the notable message still waits for something, or has been given up.
    pub(crate) fn has_open_messages(&self) -> bool {
        let status = self.notable.as_ref().map(|it| it.status);
        matches!(
            status,
            Some(
                MessageStatus::Waiting(_)
                    | MessageStatus::AckPending { .. }
                    | MessageStatus::GivenUp
            )
        )
    }

    /// Returns the counts as a sentence or two: "12 messages: 7 filtered out, 5 acknowledged."
    pub fn summary(&self) -> String {
        let number = |number: u64| windtunnel_console::comma(number.into());
        let older = (self.older > 0).then_some(("older and not looked up", self.older));
        let counts = older.into_iter().chain(self.counts.iter().copied());
        let counts: Vec<String> =
            counts.map(|(label, n)| format!("{} {label}", number(n))).collect();
        let stored = match self.total {
            0 => "0 messages.".to_owned(),
            total => format!("{}: {}.", count(total, "message"), counts.join(", ")),
        };
        match self.missed_and_gone {
            0 => stored,
            gone => format!(
                "{stored} Also missed permanently: {} that the stream has removed.",
                number(gone)
            ),
        }
    }

    /// Returns the summary, and the notable status with the number of its message.
    pub fn describe(&self) -> String {
        match &self.notable {
            Some(status) => format!("{} {}", self.summary(), status.text_with_sequence()),
            None => self.summary(),
        }
    }

    /// Returns the text of a diagnosis: the notable status, and then the summary after these words.
    pub(crate) fn explain(&self, introduction: &str) -> String {
        let summary = format!("{introduction} {}", self.summary());
        match &self.notable {
            Some(status) => format!("{} {summary}", status.as_cause()),
            None => summary,
        }
    }
}
