//! Short notes for cells: redeliveries, retries and sequences in the origin.

use std::collections::BTreeMap;

use windtunnel_engine::world::StreamView;
use windtunnel_model::Tone;
use windtunnel_query::streams::stream_content::StoredMessage;
use windtunnel_text::short;

use super::{StageContext, divergence};

/// A note on a card.
pub(super) struct Note {
    pub(super) text: String,
    pub(super) tone: Tone,
}

impl Note {
    const fn plain(text: String) -> Self {
        Self { text, tone: Tone::Muted }
    }
}

/// Returns the sequences that were delivered more than once and are not acknowledged, each with the highest
/// number of deliveries by one consumer.
pub(super) fn deliveries(cx: StageContext<'_>, owner: &StreamView<'_>) -> BTreeMap<u64, u64> {
    let mut max_by_seq = BTreeMap::new();
    for consumer in
        cx.consumers.iter().filter(|it| (it.jetstream, it.stream) == (owner.jetstream, owner.name))
    {
        let log = cx.world().consumer_log(&consumer.key());
        for (seq, times) in consumer.best().iter().flat_map(|best| best.consumer.redelivered()) {
            // What the consumer reports follows its `max_deliver`, which may have been changed since.
            let logged = log.and_then(|log| log.deliveries_from(seq).next());
            let times = match logged {
                Some((id, deliveries)) if id.seq == seq => deliveries.count,
                _ => times,
            };
            if times > 1 {
                let known = max_by_seq.entry(seq).or_insert(times);
                *known = times.max(*known);
            }
        }
    }
    max_by_seq
}

/// Returns a summary for a collapsed stream, which has few cells: the sequences that differ from another
/// stream, and the highest number of deliveries.
pub(super) fn summary(cx: StageContext<'_>, owner: &StreamView<'_>) -> Option<String> {
    let redelivered =
        deliveries(cx, owner).into_values().max().map(|times| format!("delivered {times}×"));
    let notes = divergence::notes(cx, owner).into_iter().take(1).chain(redelivered);
    notes.reduce(|words, more| format!("{words}, {more}"))
}

/// Returns how a message relates to others: it had another sequence in its origin, or it was published
/// more than once.
pub(super) fn relation(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    message: &StoredMessage,
) -> Option<Note> {
    let feeds = cx.feeds_into(owner);
    if let Some((feed, origin)) =
        feeds.clone().find_map(|feed| Some((feed, feed.origin_seq(message)?)))
    {
        let mut others =
            feeds.filter(|other| other.origin_entity() != feed.origin_entity()).peekable();
        if others.peek().is_none() {
            return (origin != message.seq).then(|| Note::plain(format!("was #{origin}")));
        }
        // Origins of the same name differ in their region.
        let is_ambiguous = others.any(|other| other.source.name == feed.source.name);
        let origin_cluster = if is_ambiguous { feed.origin_cluster } else { None };
        let region = origin_cluster.map(|it| cx.names.cluster(it));
        let name = short(region.unwrap_or(&feed.source.name), 20);
        return Some(Note::plain(format!("from {name} #{origin}")));
    }
    let (_, tracked) = cx.world().tracked_at(&owner.key(), message.seq, message.at)?;
    if tracked.tries < 2 {
        return None;
    }
    let first = tracked.placements_in(owner).map(|it| it.id.seq).min()?;
    if first < message.seq {
        return Some(Note::plain(format!("copy of #{first}")));
    }
    let is_stored_once = tracked.is_deduplicated && tracked.placements_in(owner).count() == 1;
    Some(if is_stored_once {
        Note { text: "stored once".to_owned(), tone: Tone::Ack }
    } else {
        Note::plain(format!("sent {}×", tracked.tries))
    })
}
