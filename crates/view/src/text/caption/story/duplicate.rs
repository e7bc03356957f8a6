//! Stories about a message that a stream stores twice. The results of the run say which these are.

use std::sync::Arc;

use windtunnel_engine::nats::api::PubAck;

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a stored message, if it is a duplicate.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
    seq: u64,
) -> Option<Template<'a>> {
    let first = Word::Number(original(cx, stream, seq)?);
    tell!(
        Topic::DuplicateStored,
        "{} stores {} again: message {} is a copy of message {}",
        cx.stream(stream),
        Word::The(subject),
        Word::Number(seq),
        first
    )
}

/// Returns the story of an ack, if it is for a duplicate.
pub(super) fn acked<'a>(cx: &Context<'a>, subject: &'a str, ack: &PubAck) -> Option<Template<'a>> {
    let first = Word::Number(original(cx, &ack.stream, ack.seq)?);
    tell!(
        Topic::DuplicateAcked,
        "{me} gets the ack, but {} has been stored twice: as messages {} and {}",
        Word::The(subject),
        first,
        Word::Number(ack.seq)
    )
}

/// Returns the sequence of the message that this one repeats.
fn original(cx: &Context<'_>, stream: &str, seq: u64) -> Option<u64> {
    cx.world().duplicates().iter().find_map(|duplicate| {
        let (first, later) = duplicate.seqs.split_first()?;
        let is_here = duplicate.jetstream == cx.jetstream() && *duplicate.stream == *stream;
        (is_here && later.contains(&seq)).then_some(*first)
    })
}
