//! Stories about sequences under which a promoted mirror and its former origin have different messages.

use std::sync::Arc;

use super::nouns::noun;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};
use crate::query::fence::subjects;
use crate::query::promotion::Promoted;

/// Returns the story of a stored message, if the other stream has a different one under its sequence.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
    seq: u64,
) -> Option<Template<'a>> {
    let divergences = cx.names().world().divergences();
    let mut differing = divergences.iter().filter(|divergence| divergence.differs(seq));
    let other = differing.find_map(|divergence| divergence.other(cx.cluster(), stream))?;
    let seq = Word::Number(seq);
    tell!(
        Topic::SequenceDiffers,
        "{} stores {} as message {}. {} has a different message {}",
        cx.stream(stream),
        Word::The(subject),
        seq,
        Word::Stream(other.cluster, other.name),
        seq
    )
}

/// Returns the story of a former origin that works again, if it is not fenced or some of its sequences
/// differ.
pub(super) fn origin_returns<'a>(cx: &Context<'a>, stream: &str) -> Option<Template<'a>> {
    let world = cx.names().world();
    world.divergences().iter().find_map(|divergence| {
        let origin = &divergence.origin;
        let promoted = &divergence.promoted;
        if origin.cluster != cx.cluster() || **origin.name != *stream {
            return None;
        }
        let pairs = Promoted::all(world, &world.streams());
        let mut rivals = pairs.iter().filter_map(|pair| pair.competing_origin(world));
        let rival =
            rivals.find(|rival| (rival.cluster, rival.name) == (origin.cluster, origin.name));
        let contested_noun =
            rival.and_then(|rival| subjects(rival).first()).map(|it| Word::Said(noun(it)));
        let [origin, promoted] =
            [origin, promoted].map(|side| Word::Stream(side.cluster, side.name));
        let mut seqs = divergence.seqs();
        let Some(first) = seqs.next() else {
            return tell!(
                Topic::NotFenced,
                "{} is back, and is not fenced: both it and {} accept {}s now",
                origin,
                promoted,
                contested_noun?
            );
        };
        let more = seqs.count() as u64;
        let number = if more == 0 { Word::Number(first) } else { Word::Spelled(more + 1) };
        match (more, contested_noun) {
            (0, None) => tell!(
                Topic::OriginDiffers,
                "{} is back. Its message {} differs from the one in {}",
                origin,
                number,
                promoted
            ),
            (0, Some(contested_noun)) => {
                tell!(
                    Topic::NotFenced,
                    "{} is back. Its message {} differs from the one in {}. Both streams accept {}s now",
                    origin,
                    number,
                    promoted,
                    contested_noun
                )
            }
            (_, None) => tell!(
                Topic::OriginDiffers,
                "{} is back. {} of its messages differ from those in {}",
                origin,
                number,
                promoted
            ),
            (_, Some(contested_noun)) => {
                tell!(
                    Topic::NotFenced,
                    "{} is back. {} of its messages differ from those in {}. Both streams accept {}s now",
                    origin,
                    number,
                    promoted,
                    contested_noun
                )
            }
        }
    })
}
