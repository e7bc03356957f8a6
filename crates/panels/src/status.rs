//! The status of the selected message, stream, consumer, mirror or source: why messages are still stored or
//! gone, and what each reader has done with them.

use std::sync::Arc;

use windtunnel_diagnosis::Diagnosis;
use windtunnel_diagnosis::status::{
    DELETED_BEFORE_ACK, Tally, describe_max_deliver, describe_removal, describe_storage,
    describe_stream, is_left_behind, status, tally,
};
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::{ProcId, Span, Time};
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::world::results::{Acknowledgement, ConsumerLog, StreamKey};
use windtunnel_engine::world::{
    ConsumerView, MessageRef, MessageStatus, StreamReader, StreamView, World,
};
use windtunnel_model::StatusLine;
use windtunnel_query::Entity;
use windtunnel_query::apps::awaited_ack::AwaitedAck;
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::format::time_left;
use windtunnel_query::names::{Names, with_region};
use windtunnel_query::stores::bucket::Watcher;

/// The most readers of one stream that get a line.
const MAX_READERS: usize = 8;
/// The number of a stream's newest IDs among which that of a message is searched.
const MAX_IDS_SEARCHED: usize = 1_000;
/// The subject of a sentence with counts, where only one stream can be meant.
const THE_STREAM: &str = "The stream";
const LEFT_BEHIND: &str = "The consumer has no subscriber and is not durable, so the server will delete \
    it unless an app subscribes.";

/// Returns the lines of a thing's status; none for a thing that neither has nor reads messages. They do not
/// repeat the `diagnosis` that is shown above them.
pub fn status_lines(
    world: &World,
    entity: &Entity,
    diagnosis: Option<&Diagnosis>,
) -> Vec<StatusLine> {
    let names = Names::new(world);
    let diagnosis_has_counts = diagnosis.is_some_and(|it| it.cause.has_counts());
    let lines = match &names.with_current_cluster(entity) {
        Entity::Consumer { .. } | Entity::App(_) if diagnosis_has_counts => None,
        Entity::Message { cluster, stream, seq } => {
            world.stream(*cluster, stream).map(|view| message_lines(names, &view, *seq))
        }
        Entity::Stream { cluster, name } => {
            world.stream(*cluster, name).map(|view| stream_lines(names, &view))
        }
        Entity::Consumer { cluster, stream, name } => {
            let both = world.stream(*cluster, stream).zip(world.consumer(*cluster, stream, name));
            both.map(|(view, consumer)| {
                let tally = tally(world, &view, StreamReader::Consumer(&consumer));
                vec![tally_line(stream_title(names, &view), THE_STREAM, &tally)]
            })
        }
        Entity::App(app) => Some(app_lines(names, *app)),
        Entity::Feed { .. } => Feed::find(world, entity)
            .and_then(|feed| origin_line(names, &feed))
            .map(|line| vec![line]),
        _ => None,
    };
    lines.unwrap_or_default()
}

fn stream_title(names: Names<'_>, view: &StreamView<'_>) -> Title {
    Title {
        text: with_region(names, view.cluster, view.name),
        entity: Some(Entity::Stream { cluster: view.cluster, name: Arc::clone(view.name) }),
    }
}

/// The thing that a line is about.
struct Title {
    text: String,
    entity: Option<Entity>,
}

impl Title {
    fn plain(text: &str) -> Self {
        Self { text: text.to_owned(), entity: None }
    }

    /// Returns a line that reports no trouble.
    fn neutral_line(self, text: String) -> StatusLine {
        StatusLine { title: self.text, entity: self.entity, text, is_trouble: false }
    }

    fn line(self, text: String, is_trouble: bool) -> StatusLine {
        StatusLine { title: self.text, entity: self.entity, text, is_trouble }
    }
}

fn consumer_title(names: Names<'_>, consumer: &ConsumerView<'_>) -> Title {
    // A watch is named after its app, because the name of its consumer is random.
    let text = match Watcher::from_consumer(names, consumer).and_then(|watcher| watcher.app) {
        Some(app) => format!("Watcher {}", names.world().name(app)),
        None => format!("Consumer {}", consumer.name),
    };
    let stream = Arc::clone(consumer.stream);
    let entity =
        Entity::Consumer { cluster: consumer.cluster, stream, name: Arc::clone(consumer.name) };
    Title { text, entity: Some(entity) }
}

/// Returns a line for each consumer, mirror and source that reads a stream.
fn reader_lines(
    names: Names<'_>,
    view: &StreamView<'_>,
    line: impl Fn(Title, StreamReader<'_>) -> Option<StatusLine>,
) -> Vec<StatusLine> {
    let world = names.world();
    let mut consumers = world.consumers_of(view.cluster, view.name);
    consumers.retain(|it| it.serves().is_none());
    let mut feeds = Feed::all(world);
    feeds.retain(|feed| feed.has_origin(view));
    let mut lines = Vec::new();
    for consumer in consumers.iter().take(MAX_READERS) {
        let title = consumer_title(names, consumer);
        if is_left_behind(world, consumer) {
            lines.push(title.neutral_line(LEFT_BEHIND.to_owned()));
        } else {
            lines.extend(line(title, StreamReader::Consumer(consumer)));
        }
    }
    for feed in feeds.iter().take(MAX_READERS) {
        let Some(copy) = world.stream(feed.cluster, feed.stream) else { continue };
        let name = with_region(names, feed.cluster, feed.stream);
        let text =
            if feed.is_mirror() { format!("Mirror {name}") } else { format!("Sourced by {name}") };
        let title = Title { text, entity: Some(feed.entity()) };
        lines.extend(line(title, StreamReader::Copy { stream: &copy, source: feed.source }));
    }
    let left_out =
        consumers.len().saturating_sub(MAX_READERS) + feeds.len().saturating_sub(MAX_READERS);
    if left_out > 0 {
        lines.push(
            Title::plain("Other readers").neutral_line(format!("{left_out} more, not listed.")),
        );
    }
    lines
}

fn tally_line(title: Title, stream: &str, tally: &Tally) -> StatusLine {
    title.line(tally.describe(stream), tally.notable.as_ref().is_some_and(|it| it.is_trouble))
}

/// Returns a line for an application's open publish, and for each consumer that has delivered to it lately.
fn app_lines(names: Names<'_>, app: ProcId) -> Vec<StatusLine> {
    let world = names.world();
    let line = |consumer: &ConsumerView<'_>| {
        let view = world.stream(consumer.cluster, consumer.stream)?;
        if !world.consumer_log(&consumer.key())?.has_delivered_to(app) {
            return None;
        }
        let tally = tally(world, &view, StreamReader::Consumer(consumer));
        Some(tally_line(consumer_title(names, consumer), THE_STREAM, &tally))
    };
    let wait = AwaitedAck::find(world, app).map(|it| it.wait.describe(world.now()));
    let wait = wait.map(|text| Title::plain("Publish").neutral_line(text));
    wait.into_iter().chain(world.consumers().iter().filter_map(line).take(MAX_READERS)).collect()
}

/// Describes a message ID whose duplicate window has the time `left`, or has passed.
pub(crate) fn describe_id(id: &str, left: Option<Span>) -> String {
    match left.filter(|left| *left > Span::ZERO).map(time_left) {
        Some(left) => format!(
            "With its present duplicate window, the stream remembers the ID `{id}` for another {left}, and \
             stores no retry until then."
        ),
        None => {
            format!("The duplicate window has passed, so the stream has forgotten the ID `{id}`.")
        }
    }
}

/// Describes what a stream knows of the ID of a message; none if that has no ID, or it is not known.
fn describe_message_id(world: &World, view: &StreamView<'_>, seq: u64) -> Option<String> {
    let stream = view.best()?.stream;
    let mut remembered = stream.remembered_ids(world.now()).take(MAX_IDS_SEARCHED);
    if let Some(known) = remembered.find(|it| it.seq == seq) {
        return Some(describe_id(&known.id, Some(known.during.end.since(world.now()))));
    }
    let stored = stream.store().get(seq)?;
    let id = stored.header(MSG_ID)?;
    let has_passed = stored.at + stream.config().duplicate_window()? <= world.now();
    has_passed.then(|| describe_id(id, None))
}

/// Returns the line that counts the messages of an origin for its mirror or source.
fn origin_line(names: Names<'_>, feed: &Feed<'_>) -> Option<StatusLine> {
    let world = names.world();
    let origin = world.stream(feed.origin_cluster?, &feed.source.name)?;
    let copy = world.stream(feed.cluster, feed.stream)?;
    let mut title = stream_title(names, &origin);
    title.text.insert_str(0, "Origin ");
    let reader = StreamReader::Copy { stream: &copy, source: feed.source };
    // In the inspector of a copy, "the stream" would read as that copy.
    Some(tally_line(title, "The origin", &tally(world, &origin, reader)))
}

fn stream_lines(names: Names<'_>, view: &StreamView<'_>) -> Vec<StatusLine> {
    let world = names.world();
    let storage = describe_stream(world, view);
    let mut lines = Vec::new();
    if !storage.is_empty() {
        lines.push(Title::plain("Storage").neutral_line(storage));
    }
    let feeds = Feed::all(world);
    let origins = feeds.iter().filter(|feed| feed.has_destination(view)).take(MAX_READERS);
    lines.extend(origins.filter_map(|feed| origin_line(names, feed)));
    lines.extend(reader_lines(names, view, |title, reader| {
        let tally = tally(world, view, reader);
        // After the name of a copy, "the stream" would read as that copy.
        let stream =
            if matches!(reader, StreamReader::Copy { .. }) { view.name } else { THE_STREAM };
        Some(if tally.is_ordinary {
            title.neutral_line(tally.summary(stream))
        } else {
            tally_line(title, stream, &tally)
        })
    }));
    lines
}

fn message_lines(names: Names<'_>, view: &StreamView<'_>, seq: u64) -> Vec<StatusLine> {
    let world = names.world();
    let key = view.key();
    let stored = view.best().and_then(|best| best.stream.store().get(seq));
    let placement = world
        .tracked_at(&key, seq, Time::MAX)
        .and_then(|(id, tracked)| tracked.placement(&key, id));
    let (message, first) = match (stored, placement.map(MessageRef::from)) {
        (Some(stored), _) => (
            stored.into(),
            Title::plain("Stored").neutral_line(describe_storage(world, view, stored)),
        ),
        (None, Some(message @ MessageRef { removal: Some(removal), .. })) => {
            (message, Title::plain("Removed").neutral_line(describe_removal(world.past(), removal)))
        }
        (None, None) if is_forgotten(world, view, seq) => {
            let text = "In a run this long, the details of old messages are not kept. The stream still \
                counts how many messages were removed, and why.";
            return vec![Title::plain("Removed").neutral_line(text.to_owned())];
        }
        (None, _) => return Vec::new(),
    };
    let mut lines = vec![first];
    lines.extend(reader_lines(names, view, |title, reader| {
        let status = status(world, view, message, reader);
        Some(title.line(status.text, status.is_trouble))
    }));
    let has_no_readers = lines.len() == 1;
    let id = describe_message_id(world, view, seq);
    lines.splice(1..1, id.map(|text| Title::plain("Message ID").neutral_line(text)));
    // Mirrors and sources that have copied a copy are left out here, because the journey lists them.
    let places = world.tracked_as(&key, message.id).into_iter().flat_map(|it| &it.placements);
    for place in places.filter(|it| it.stream != key && it.removal.is_none()) {
        let Some(other) = world.stream_by_key(&place.stream) else {
            continue;
        };
        let name = with_region(names, other.cluster, other.name);
        lines.extend(reader_lines(names, &other, |mut title, reader| {
            let status = status(world, &other, place.into(), reader);
            title.text.push_str(&format!(", from {name}"));
            let is_copied = matches!(status.status, MessageStatus::Copied(_));
            (!is_copied).then(|| title.line(status.text, status.is_trouble))
        }));
    }
    if has_no_readers {
        lines.push(Title::plain("Readers").neutral_line(
            "No consumer, mirror or source is currently reading its stream.".to_owned(),
        ));
    }
    lines.extend(
        deleted_consumers(world, view, &key).filter_map(|log| deleted_line(world, log, message)),
    );
    lines
}

/// Returns whether the message `seq` may have been removed so long ago that its details are no longer
/// recorded.
fn is_forgotten(world: &World, view: &StreamView<'_>, seq: u64) -> bool {
    let key = view.key();
    let removed: u64 = world.stream_log(&key).map_or(0, |log| log.removed.values().sum());
    let known = world.placements(&key).filter(|it| it.removal.is_some()).count() as u64;
    removed > known && view.best().is_some_and(|best| seq <= best.stream.store().last_seq())
}

/// Returns the histories of the consumers that a stream has had lately.
fn deleted_consumers<'a>(
    world: &'a World,
    view: &'a StreamView<'_>,
    key: &StreamKey,
) -> impl Iterator<Item = &'a ConsumerLog> {
    let logs = world.consumer_logs(key).into_iter();
    logs.filter(|log| world.consumer(view.cluster, view.name, &log.key.name).is_none())
}

/// Returns the line about what a deleted consumer had done with a message, if it had delivered it and
/// expected an ack.
fn deleted_line(world: &World, log: &ConsumerLog, message: MessageRef<'_>) -> Option<StatusLine> {
    if log.config.ack_policy == AckPolicy::None {
        return None;
    }
    let deliveries = log.deliveries(message.id)?;
    let text = match deliveries.end {
        Some(Acknowledgement { is_term, by, .. }) => {
            let by = by.map(|app| format!(" by {}", world.name(app))).unwrap_or_default();
            let verb = if is_term { "Terminated" } else { "Acknowledged" };
            format!(
                "{verb}{by}. A new consumer does not know this and can deliver the message again."
            )
        }
        None if let Some(max) = deliveries.given_up_at => describe_max_deliver(max),
        None => format!("The consumer had delivered the message. {DELETED_BEFORE_ACK}"),
    };
    Some(Title::plain(&format!("Deleted consumer {}", log.key.name)).neutral_line(text))
}
