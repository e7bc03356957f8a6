//! Which consumers of a stream are shown, and what is said about them.

use windtunnel_diagnosis::cause::hold;
use windtunnel_diagnosis::cause::state::NO_LEADER;
use windtunnel_engine::jetstream::consumer::{DeliveryKind, Hold};
use windtunnel_engine::nats::api::{AckPolicy, DeliverPolicy};
use windtunnel_engine::world::{ConsumerView, ServedStream, StreamView};
use windtunnel_model::Tone;
use windtunnel_query::names::served_stream_name;
use windtunnel_query::stores::bucket::Watcher;
use windtunnel_text::grouped;

use super::context::StageContext;

/// The note on a consumer about which there is nothing else to say.
pub(super) const PLAIN_NOTE: &str = "consumer";

/// Returns the consumers of a stream, without those that a mirror or source has replaced. After an outage, a
/// mirror or source creates a new consumer. The old one stays until it expires, and would look like a second
/// mirror.
pub(super) fn consumers_in_use<'a>(
    consumers: &'a [ConsumerView<'a>],
    stream: &StreamView<'_>,
) -> Vec<&'a ConsumerView<'a>> {
    // The names of the consumers of one mirror or source differ only in a random suffix.
    let owner_and_created = |consumer: &&ConsumerView<'a>| {
        let name: &'a str = consumer.name;
        consumer.serves()?;
        let (owner, _) = name.split_once('-')?;
        Some((owner, consumer.best()?.consumer.created()))
    };
    let mut of_stream: Vec<_> = consumers
        .iter()
        .filter(|it| (it.jetstream, it.stream) == (stream.jetstream, stream.name))
        .collect();
    let sourcing_consumers: Vec<_> = of_stream.iter().filter_map(owner_and_created).collect();
    of_stream.retain(|consumer| {
        owner_and_created(consumer).is_none_or(|(owner, created)| {
            !sourcing_consumers.iter().any(|(other, later)| *other == owner && *later > created)
        })
    });
    of_stream
}

/// Returns whether a consumer is drawn as a lane in a folded region. The consumer of a watch, an ordered
/// reader, a mirror or a source is shown only as an arrow.
pub(super) fn has_lane(consumer: &ConsumerView<'_>) -> bool {
    consumer.config().is_some_and(|config| {
        !config.sourcing && (config.is_durable() || config.ack_policy != AckPolicy::None)
    })
}

/// Returns the name of a consumer. Those of watches, mirrors and sources are random, so they are described.
pub(super) fn name(cx: StageContext<'_>, consumer: &ConsumerView<'_>) -> String {
    let watcher =
        Watcher::from_consumer(cx.names, consumer).filter(|watcher| watcher.app.is_some());
    let watcher = watcher.map(|watcher| watcher.text(cx.names));
    let sourcing = || Some(sourcing_name(cx, consumer, consumer.serves()?));
    watcher.or_else(sourcing).unwrap_or_else(|| consumer.name.to_string())
}

/// Describes the consumer of a mirror or source: "feeds GLOBAL in analytics". It outlives a mirror that is
/// promoted or a source that is removed, until it expires.
fn sourcing_name(
    cx: StageContext<'_>,
    consumer: &ConsumerView<'_>,
    served: ServedStream<'_>,
) -> String {
    let topology = cx.world().topology();
    let is_used = cx.feeds.iter().any(|feed| {
        feed.origin_cluster.map(|at| topology.jetstream_of(at))
            == Some(topology.jetstream_of(consumer.cluster))
            && *feed.source.name == **consumer.stream
            && *served.name == **feed.stream
    });
    format!("{} {}", if is_used { "feeds" } else { "once fed" }, served_stream_name(served))
}

/// The words beside or below the name of a consumer.
pub(super) struct Note {
    /// Ever shorter ways to say it.
    pub(super) texts: Vec<String>,
    pub(super) tone: Tone,
}

/// Returns what holds a consumer with a lane back, unless it only waits for a pull request.
pub(super) fn shown_hold(cx: StageContext<'_>, consumer: &ConsumerView<'_>) -> Option<Hold> {
    if !has_lane(consumer) || consumer.leader().is_none() {
        return None;
    }
    let held = consumer.best()?.consumer.hold(cx.world().now(), DeliveryKind::First);
    held.filter(|it| *it != Hold::NoPull)
}

/// Returns the note on a consumer that has no leader, or is held back.
pub(super) fn hold(cx: StageContext<'_>, consumer: &ConsumerView<'_>) -> Option<Note> {
    let note = |texts: &[&str], tone| {
        Some(Note { texts: texts.iter().map(ToString::to_string).collect(), tone })
    };
    if consumer.leader().is_none() {
        return note(&[NO_LEADER], Tone::Fault);
    }
    let held = shown_hold(cx, consumer)?;
    let tone = match held {
        Hold::Replay(_) | Hold::RateLimit(_) | Hold::Standby => Tone::Muted,
        _ => Tone::Deliver,
    };
    note(&hold::labels(held), tone)
}

/// Returns the note on the open work of a consumer, if it has any.
pub(super) fn backlog(cx: StageContext<'_>, consumer: &ConsumerView<'_>) -> Option<Note> {
    let world = cx.world();
    let server = world.server(consumer.best()?.server)?;
    let info = server.consumer_info(world.now(), consumer.stream, consumer.name)?;
    let mut words = Vec::new();
    if info.num_pending > 0 {
        words.push(format!("{} to deliver", grouped(info.num_pending)));
    }
    if info.num_ack_pending > 0 {
        words.push(format!("{} to ack", grouped(info.num_ack_pending)));
    }
    (!words.is_empty()).then(|| Note { texts: shortened(&words).collect(), tone: Tone::Muted })
}

/// Returns the note on a consumer's filter and start; the word "consumer" if it takes every message.
pub(super) fn settings(stream: &StreamView<'_>, consumer: &ConsumerView<'_>) -> Note {
    let mut words = Vec::new();
    let mut shortest = None;
    if let Some(config) = consumer.config()
        && has_lane(consumer)
    {
        let filters: Vec<&str> = config.filters().collect();
        let takes_all =
            stream.config().is_some_and(|it| it.subjects == filters && it.sources.is_empty());
        if !filters.is_empty() && !takes_all {
            words.push(format!("only {}", filters.join(", ")));
            shortest = Some([filters.join(", "), "has a filter".to_owned()]);
        }
        words.extend(match config.deliver_policy {
            DeliverPolicy::All => None,
            DeliverPolicy::Last => Some("from the last".to_owned()),
            DeliverPolicy::New => Some("new messages".to_owned()),
            DeliverPolicy::ByStartSequence => Some(format!("from #{}", config.opt_start_seq)),
            DeliverPolicy::ByStartTime => Some("from a time".to_owned()),
            DeliverPolicy::LastPerSubject => Some("last per subject".to_owned()),
        });
    }
    if words.is_empty() {
        words.push(PLAIN_NOTE.to_owned());
    }
    let texts = shortened(&words).chain(shortest.into_iter().flatten()).collect();
    Note { texts, tone: Tone::Muted }
}

/// Returns ever shorter texts: all words joined, then all but the last, and so on.
pub(super) fn shortened(words: &[String]) -> impl Iterator<Item = String> {
    (1..=words.len()).rev().map(|kept| words[..kept].join(" · "))
}
