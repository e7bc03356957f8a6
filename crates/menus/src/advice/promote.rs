//! Promoting a mirror, and fencing the stream whose place it takes.

use windtunnel_console::shares_jetstream;
use windtunnel_engine::nats::api::{StreamConfig, StreamSource};
use windtunnel_engine::nats::subject::tokens;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{StreamView, World};
use windtunnel_query::copies::fence::{FENCED, is_fenced};
use windtunnel_query::copies::promotion::{origin_of, wanted_after};
use windtunnel_query::streams::stream_content::{last_seq, newest};
use windtunnel_text::count;

use super::step::{Advice, AdviceStep, named};
use crate::arguments::typed_json;

const PROMOTE: &str = "stream edit {stream} --no-mirror --subjects=?{subjects} --force";
const PROMOTE_BUCKET: &str = "kv edit {bucket} --no-mirror";
/// Promotes the mirror of a bucket with another name, and makes it its own source to rename its keys: a
/// mirror keeps its origin's subjects, which contain the name of that bucket. With the transform in the
/// source instead, the server would report a cycle (recorded in `domain-bucket-promotion`).
const PROMOTE_AND_RENAME: &str = "stream edit {stream} --no-mirror --subjects=$KV.{bucket}.> \
    --source.stream={stream} --source.filter=$KV.{origin}.> --transform-source=$KV.{origin}.> \
    --transform-destination=$KV.{bucket}.> --force";
const FENCE: &str = "stream edit {stream} --subjects={subjects} --force";
/// Fences a stream that has no leader. `stream edit` would fail there, because it reads the configuration
/// first.
const FENCE_OFFLINE: &str = "request $JS.API.STREAM.UPDATE.{stream} {config}";

/// Offers to promote a stream, if it is a mirror.
pub(super) fn advise(
    world: &World,
    streams: &[StreamView<'_>],
    mirror: &StreamView<'_>,
    advice: &mut Advice,
) {
    let Some(source) = mirror.mirror() else { return };
    let origin = origin_of(world, streams, mirror.cluster, source);
    let unfenced_origin = origin.filter(|origin| !is_fenced(world, origin));
    let mut note = describe_missing(world, mirror, source, origin);
    let (step, extra_note) = promotion(mirror, source, origin);
    note.push_str(&extra_note);
    // Within one JetStream, two streams cannot have the same subjects, so the origin must be fenced first.
    let blocking_origin = unfenced_origin.filter(|origin| {
        BucketKind::from_stream_name(mirror.name).is_none()
            && shares_jetstream(world, mirror.cluster, origin.cluster)
    });
    if let Some(origin) = unfenced_origin {
        let name = named(world, origin);
        note.push_str(&match blocking_origin {
            Some(_) => {
                format!(" Fence {name} first: only one of the two streams can have these subjects.")
            }
            None => {
                format!(" {name} also accepts messages whenever it is running, until you fence it.")
            }
        });
    }
    advice.offer(step.with_note(note));
    if let Some(origin) = blocking_origin {
        advice.offer(fence(world, origin));
    }
}

/// Returns the sentences on the messages that a mirror lacks.
fn describe_missing(
    world: &World,
    mirror: &StreamView<'_>,
    source: &StreamSource,
    origin: Option<&StreamView<'_>>,
) -> String {
    let Some((origin, best)) = origin.and_then(|origin| Some((origin, origin.best()?))) else {
        return format!("Its origin {} does not exist.", source.name);
    };
    let mirror_last_seq = mirror.best().map_or(0, |replica| last_seq(replica.stream));
    // The replica that is shown may be behind one that is down.
    let fullest = origin.replicas.iter().max_by_key(|it| last_seq(it.stream)).unwrap_or(best);
    let name = named(world, origin);
    match wanted_after(fullest.stream, source, mirror_last_seq) {
        0 => format!("The mirror has every message that {name} has acknowledged."),
        missing => format!(
            "The mirror lacks {} that {name} has acknowledged. New messages will get the same sequence \
             numbers.",
            count(missing, "message")
        ),
    }
}

/// Returns the step that promotes a mirror, and an addition to the note of its form.
fn promotion(
    mirror: &StreamView<'_>,
    source: &StreamSource,
    origin: Option<&StreamView<'_>>,
) -> (AdviceStep, String) {
    let step = |line| AdviceStep::on(mirror, "Promote", line);
    match (BucketKind::from_stream_name(mirror.name), BucketKind::from_stream_name(&source.name)) {
        (Some(BucketKind::Bucket(bucket)), Some(BucketKind::Bucket(origin_bucket)))
            if bucket != origin_bucket && source.subject_transforms.is_empty() =>
        {
            let note = format!(
                " Its keys still belong to {origin_bucket}, so the promoted bucket copies them under its \
                 own name. The keys get new revisions."
            );
            (step(PROMOTE_AND_RENAME).with("bucket", bucket).with("origin", origin_bucket), note)
        }
        (Some(BucketKind::Bucket(bucket)), _) => {
            (step(PROMOTE_BUCKET).with("bucket", bucket), String::new())
        }
        _ => (step(PROMOTE).with("subjects", new_subjects(mirror, origin)), String::new()),
    }
}

/// Returns the subjects that a mirror takes over: those that its origin had before any fence. If the origin
/// has none, they are guessed from the mirror's newest message or its name.
fn new_subjects(mirror: &StreamView<'_>, origin: Option<&StreamView<'_>>) -> String {
    let origin_subjects = origin.map(StreamView::subjects).unwrap_or_default().iter();
    let origin_subjects: Vec<&str> =
        origin_subjects.map(|it| it.strip_prefix(FENCED).unwrap_or(it)).collect();
    if !origin_subjects.is_empty() {
        return origin_subjects.join(",");
    }
    match mirror.best().and_then(|best| newest(best.stream).next()) {
        Some(last) if tokens(&last.subject).count() == 1 => last.subject.to_string(),
        Some(last) => format!("{}.>", tokens(&last.subject).next().unwrap_or_default()),
        None => format!("{}.>", mirror.name.to_lowercase()),
    }
}

/// Returns the step that takes a stream's subjects away.
pub(super) fn fence(world: &World, stream: &StreamView<'_>) -> AdviceStep {
    let fenced: Vec<String> = stream.subjects().iter().map(|it| format!("{FENCED}{it}")).collect();
    let note = format!(
        "{} gets subjects that no app uses, so it stores nothing new. It keeps its messages and consumers.",
        named(world, stream)
    );
    let label = "Fence {stream}";
    if stream.leader().is_none()
        && let Some(config) = stream.config()
    {
        let mut config = StreamConfig { subjects: fenced, ..StreamConfig::clone(config) };
        config.metadata.retain(|name, _| !name.starts_with("_nats."));
        let note = format!(
            "{note} It is offline, so the request gets no answer. The change still takes effect if the \
             servers have a meta leader."
        );
        return AdviceStep::on(stream, label, FENCE_OFFLINE)
            .with("config", typed_json(&config))
            .with_note(note);
    }
    AdviceStep::on(stream, label, FENCE).with("subjects", fenced.join(",")).with_note(note)
}
