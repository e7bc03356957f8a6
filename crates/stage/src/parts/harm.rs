//! Harm on the stage: the words for harmed messages, and the badges that count them in each region.

use std::ops::RangeInclusive;

use windtunnel_engine::world::results::{Count, LostMessage, StreamHarm, StreamKey};
use windtunnel_engine::world::{ClusterId, StreamView};
use windtunnel_model::{ClusterPanel, HarmBadge, Pill, Point, Rect, TextStyle, Tone};
use windtunnel_text::{count, grouped};

use super::context::{StageContext, stream_entity};
use crate::layout::labels::{LabelPlacer, centred, fit};
use crate::layout::{Framing, Slots};

/// The usual size of a badge.
const LARGE: BadgeSize = BadgeSize { style: TextStyle::Name, height: 22.0, pad: 10.0 };
/// Its size where room is short.
const SMALL: BadgeSize = BadgeSize { style: TextStyle::Strong, height: 16.0, pad: 6.0 };
/// The space between two badges, and around them.
const BADGE_GAP: f64 = 6.0;
/// The distance between the places that are tried for the badges.
const SEARCH_STEP: f64 = 6.0;
/// The width at the end of a row of tokens in which messages and their acks travel.
const ROOM_FOR_INLET: f64 = 84.0;

#[derive(Clone, Copy)]
struct BadgeSize {
    style: TextStyle,
    height: f64,
    /// The space at the ends of its text.
    pad: f64,
}

/// A kind of harm, and the number of messages that have it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Tally {
    pub(super) count: Count,
    pub(super) messages: u64,
}

impl Tally {
    /// Returns the kinds of harm for which `messages` is not zero, the worst first.
    pub(super) fn all(messages: impl Fn(Count) -> u64) -> Vec<Self> {
        let all = Count::HARM.into_iter().map(|count| Self { count, messages: messages(count) });
        all.filter(|tally| tally.messages > 0).collect()
    }

    /// Returns the marks among some sequences, and these lost messages.
    pub(super) fn within(
        harm: &StreamHarm,
        seqs: &RangeInclusive<u64>,
        lost: &[LostMessage],
    ) -> Vec<Self> {
        Self::all(|count| harm.count_within(count, seqs) + number_of(count, lost))
    }

    /// Returns the harm in a stream.
    pub(super) fn in_stream(cx: StageContext<'_>, stream: &StreamView<'_>) -> Vec<Self> {
        let world = cx.world();
        let harm = world.harm_in(&stream.key());
        let lost = world.lost_messages(stream);
        Self::all(|count| harm.affected(count) + number_of(count, &lost))
    }

    /// Returns it in words: "2 removed unread".
    pub(super) fn text(self) -> String {
        format!("{} {}", grouped(self.messages), self.count.state())
    }
}

/// Returns the part of a count that some lost messages make up. The index of harm has none of them.
fn number_of(count: Count, lost: &[LostMessage]) -> u64 {
    lost.iter().filter(|it| it.count == count).count() as u64
}

/// Returns the harm in a region, including that in streams which it no longer has.
fn in_region(cx: StageContext<'_>, cluster: ClusterId) -> Vec<Tally> {
    let world = cx.world();
    let is_here = |key: &_| {
        let stream = cx.streams.iter().find(|stream| stream.key() == *key);
        stream.map_or(key.jetstream.first_cluster(), |stream| stream.cluster) == cluster
    };
    let streams = cx.streams.iter().filter(|stream| stream.cluster == cluster);
    let mut lost: Vec<LostMessage> = streams.flat_map(|it| world.lost_messages(it)).collect();
    lost.extend(cx.lost_streams.iter().filter(|(key, _)| is_here(*key)).flat_map(|(_, all)| all));
    Tally::all(|count| {
        let harmed = world.harmed_streams().filter(|(key, _)| is_here(*key));
        harmed.map(|(_, harm)| harm.count(count)).sum::<u64>() + number_of(count, &lost)
    })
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
                "{} is lost, along with its {}: no server has a replica",
                key.name,
                count(lost.len() as u64, "message")
            ),
            format!("{} is lost: no server has it", key.name),
        ];
        let text = texts.into_iter().find(|text| style.width(text) < rect.w);
        let text = text.unwrap_or_else(|| fit(&format!("{} is lost", key.name), style, rect.w));
        Some(Pill { rect, label: centred(text, rect, style, Tone::Fault) })
    };
    cx.lost_streams.iter().filter_map(plate).collect()
}

impl BadgeSize {
    /// Returns a badge whose right end is centred at a point.
    fn pill(self, text: &str, end: Point) -> Pill {
        let w = self.style.width(text) + 2.0 * self.pad;
        let rect = Rect::new(end.x - w, end.y - self.height / 2.0, w, self.height);
        Pill { rect, label: centred(text.to_owned(), rect, self.style, Tone::OnMark) }
    }

    /// Returns a badge at the rightmost free place in a line of a panel.
    fn in_line(self, text: &str, panel: Rect, y: f64, placer: &LabelPlacer) -> Option<Pill> {
        let rightmost = self.pill(text, Point::new(panel.right() - BADGE_GAP, y));
        let Rect { x, w, .. } = rightmost.rect;
        let with_gaps = Rect { x: x - BADGE_GAP, w: w + 2.0 * BADGE_GAP, ..rightmost.rect };
        let shifts = std::iter::successors(Some(0.0), |shift| Some(shift - SEARCH_STEP));
        let shifts = shifts.take_while(|shift| with_gaps.x + shift >= panel.x);
        let mut shifts = shifts.map(|shift| Point::new(shift, 0.0));
        Some(rightmost.moved(shifts.find(|by| placer.is_free(&with_gaps.moved(*by)))?))
    }
}

/// Returns the area and the best line for the badges of a figure with one row of tokens: right above that
/// row, and clear of the messages on their way into it.
fn above_tokens(cx: StageContext<'_>, cluster: ClusterId) -> Option<(Rect, f64)> {
    let region = &cx.layout.clusters[cluster];
    let [only] = region.stream_rows.as_slice() else { return None };
    if region.framing != Framing::Frameless || !only.has_tokens {
        return None;
    }
    let area = Rect { w: only.rect.w - ROOM_FOR_INLET, ..region.panel };
    Some((area, only.rect.y - BADGE_GAP - LARGE.height / 2.0))
}

/// Adds a badge for each kind of harm in a region. Each goes as far right as it can in the region's first
/// line, or else, smaller, into the highest free place.
pub(super) fn add_badges(
    cx: StageContext<'_>,
    cluster: ClusterId,
    panel: &mut ClusterPanel,
    placer: &mut LabelPlacer,
) {
    let first_line = panel.fold.rect.centre().y;
    let (area, best_line) = above_tokens(cx, cluster).unwrap_or((panel.rect, first_line));
    for tally in in_region(cx, cluster).into_iter().rev() {
        let text = tally.text();
        let small = |text: &str| {
            let lines = std::iter::successors(Some(first_line), |y| Some(y + SEARCH_STEP));
            let mut lines = lines.take_while(|y| *y <= area.bottom()).chain([area.y]);
            lines.find_map(|y| SMALL.in_line(text, area, y, placer))
        };
        let free = LARGE.in_line(&text, area, best_line, placer).or_else(|| small(&text));
        // Harm is never left out, so without a free place the badges pile up from the upper edge.
        let piled = Point::new(panel.fold.rect.x, area.y + SMALL.height * panel.harm.len() as f64);
        let pill = free.unwrap_or_else(|| SMALL.pill(&text, piled));
        placer.take(pill.rect);
        let hidden = cx.hidden_streams().find(|stream| {
            stream.cluster == cluster
                && Tally::in_stream(cx, stream).iter().any(|it| it.count == tally.count)
        });
        let action = match hidden {
            Some(stream) => format!("Show {}", stream.name),
            None => "List the messages".to_owned(),
        };
        let a11y = format!("{}: {text}. {action}", panel.name.text);
        let hidden_stream = hidden.map(stream_entity);
        panel.harm.insert(0, HarmBadge { count: tally.count, hidden_stream, pill, text, a11y });
    }
}
