//! Harm on the stage: the numbers of harmed messages, and the plates of lost streams.

mod badges;

use std::ops::RangeInclusive;

use windtunnel_diagnosis::cause::state::MISSED;
use windtunnel_engine::world::results::{Count, LostMessage, StreamKey};
use windtunnel_engine::world::{StreamView, World};
use windtunnel_model::{Pill, TextStyle, Tone};
use windtunnel_query::streams::repeats::Repeats;
use windtunnel_text::{count, grouped};

use super::context::StageContext;
use crate::layout::Slots;
use crate::layout::labels::{LabelPlacer, centred, fit};

pub(super) use badges::{add_badges, unplaced_badges};

/// A kind of harm, and the number of messages that have it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Tally {
    pub(super) count: Count,
    pub(super) messages: u64,
    pub(super) repeats: Repeats,
}

impl Tally {
    /// Returns the kinds of harm for which `messages` is not zero, the worst first.
    fn all(
        world: &World,
        stream: &StreamKey,
        seqs: &RangeInclusive<u64>,
        messages: impl Fn(Count) -> u64,
    ) -> Vec<Self> {
        let mut tallies = Vec::new();
        for count in Count::HARM {
            let messages = messages(count);
            if messages > 0 {
                let repeats = Repeats::within(world, stream, count, seqs);
                tallies.push(Self { count, messages, repeats });
            }
        }
        tallies
    }

    /// Returns the marks among some sequences, and these lost messages.
    pub(super) fn within(
        world: &World,
        stream: &StreamKey,
        seqs: &RangeInclusive<u64>,
        lost: &[LostMessage],
    ) -> Vec<Self> {
        let harm = world.harm_in(stream);
        Self::all(world, stream, seqs, |it| harm.count_within(it, seqs) + number_of(it, lost))
    }

    /// Returns the harm that a stream has suffered.
    pub(super) fn in_stream(cx: StageContext<'_>, stream: &StreamView<'_>) -> Vec<Self> {
        Self::in_record(cx.world(), &stream.key(), &cx.world().lost_messages(stream))
    }

    /// Returns the harm of a stream that has lost these messages, and may be gone.
    fn in_record(world: &World, stream: &StreamKey, lost: &[LostMessage]) -> Vec<Self> {
        Self::all(world, stream, &(1..=u64::MAX - 1), |count| match count {
            Count::Lost | Count::LostButCopied => number_of(count, lost),
            _ => world.harm_total(count, stream),
        })
    }

    /// Returns it in words for the stream that has suffered it. A stream that has missed any is the copy.
    pub(super) fn own_text(self) -> String {
        if self.count == Count::Missed {
            return format!("{} {MISSED}", grouped(self.messages));
        }
        self.text()
    }

    /// Returns it in words: "2 removed unread".
    pub(super) fn text(self) -> String {
        format!("{} {}", grouped(self.messages), self.repeats.words(self.count))
    }
}

/// Returns the part of a count that some lost messages make up. The index of harm has none of them.
fn number_of(count: Count, lost: &[LostMessage]) -> u64 {
    lost.iter().filter(|it| it.count == count).count() as u64
}

/// Returns a red plate in the place of each stream that was lost with all its replicas.
pub(super) fn lost_streams(
    cx: StageContext<'_>,
    slots: &Slots,
    placer: &mut LabelPlacer,
) -> Vec<Pill> {
    let plate = |(key, lost): &(&StreamKey, Vec<LostMessage>)| {
        // A later stream of the same name has the place.
        if cx.streams.iter().any(|stream| key.is_at(&stream.address())) {
            return None;
        }
        let (cluster, slot) = slots.find_stream(cx.world().topology(), key)?;
        let rect = cx.layout.cluster(cluster)?.stream_rows.get(slot)?.rect;
        placer.take(rect);
        let style = TextStyle::Name;
        let texts = [
            format!(
                "{} is lost, along with {}: no server has it",
                key.name,
                count(lost.len() as u64, "acknowledged message")
            ),
            format!("{} is lost: no server has it", key.name),
        ];
        let text = texts.into_iter().find(|text| style.width(text) < rect.w);
        let text = text.unwrap_or_else(|| fit(&format!("{} is lost", key.name), style, rect.w));
        Some(Pill { rect, label: centred(text, rect, style, Tone::Fault) })
    };
    cx.lost_streams.iter().filter_map(plate).collect()
}
