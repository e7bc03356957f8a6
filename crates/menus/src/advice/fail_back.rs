//! The way back from a promotion, one step at a time: fence the old origin, recover the messages that only it
//! has, and replace it with a mirror, which can be promoted in turn.
//!
//! The real server's answers to these steps are recorded in `domain-fail-over-and-back`.

use windtunnel_console::{domain, replicas_for, shares_jetstream};
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{StreamView, World};
use windtunnel_query::copies::fence::is_fenced;
use windtunnel_query::copies::promotion::{FormerOrigin, Missing, Promoted};
use windtunnel_text::count;

use super::copies::warnings;
use super::promote::fence;
use super::step::{Advice, AdviceStep, named};
use crate::arguments::typed_json;

const RECOVER: &str = "stream edit {stream} --source={sources} --force";
const REMOVE_SOURCE: &str = "stream edit {stream} --no-source --source={sources} --force";
const DELETE: &str = "stream rm {stream} --force";
const MIRROR: &str = "stream add {origin} --mirror.stream={stream} --mirror.domain={domain} \
    --replicas=?{replicas} --defaults";
const MIRROR_BUCKET: &str = "kv add {origin} --mirror={bucket} --mirror-domain={domain} \
    --history=?{history} --replicas=?{replicas}";

/// Adds a note on the progress of a fail back, and offers its next step.
pub(super) fn advise(world: &World, promoted: &Promoted<'_>, advice: &mut Advice) {
    let new = named(world, &promoted.stream);
    // Only a renamed bucket is its own source.
    let is_itself =
        |source: &StreamSource| source.external.is_none() && *source.name == **promoted.stream.name;
    if promoted.stream.sources().iter().any(is_itself) {
        let note = format!(
            "{new} has copied the keys under its own name and no longer needs that source."
        );
        advice.offer(remove_sources_step(promoted, is_itself).with_note(note));
    }
    let is_home = promoted.is_home(world);
    let origin_region = world.past().cluster_name(promoted.origin_cluster);
    let home_note = if promoted.stream.cluster == promoted.origin_cluster {
        format!("{new} is the origin again.")
    } else {
        format!("{new} is the origin again. If you moved apps to {origin_region}, move them back.")
    };
    let (note, step) = match &promoted.origin {
        FormerOrigin::Old(origin) if is_home => {
            let (next, step) = next_step_with_old_origin(world, promoted, origin);
            (format!("{home_note} {next}"), step)
        }
        FormerOrigin::Old(origin) => {
            let (next, step) = next_step_with_old_origin(world, promoted, origin);
            (format!("{new} has taken over from {}. {next}", named(world, origin)), step)
        }
        // Within one JetStream, a mirror back would be an ordinary mirror or a move, so there is no advice.
        FormerOrigin::Gone
            if shares_jetstream(world, promoted.stream.cluster, promoted.origin_cluster) =>
        {
            return;
        }
        FormerOrigin::Gone if is_home => {
            let note = format!(
                "{home_note} To be ready for the next outage, mirror it to {origin_region} again."
            );
            (note, mirror_back(world, promoted, "Mirror to {region} again"))
        }
        FormerOrigin::Gone => {
            let step = mirror_back(world, promoted, "Mirror back to {region}");
            (format!("To fail back, mirror {new} to {origin_region}."), step)
        }
        FormerOrigin::Mirror(mirror) if is_fenced(world, &promoted.stream) => {
            (format!("{new} is fenced. Promote {} to take over.", named(world, mirror)), None)
        }
        FormerOrigin::Mirror(mirror) if is_home => (
            format!(
                "Failback is complete: {new} is the origin again, and {} mirrors it.",
                named(world, mirror)
            ),
            None,
        ),
        FormerOrigin::Mirror(mirror) => {
            let mirror = named(world, mirror);
            let note =
                format!("{mirror} mirrors {new}. To switch to it, fence first, then promote it.");
            (note, promoted.stream.leader().map(|_| fence(world, &promoted.stream)))
        }
    };
    advice.notes.push(note);
    if let Some(step) = step {
        advice.offer(step);
    }
}

/// Returns the next thing to do while the old origin exists, in words and as a step.
fn next_step_with_old_origin(
    world: &World,
    promoted: &Promoted<'_>,
    origin: &StreamView<'_>,
) -> (String, Option<AdviceStep>) {
    let new = named(world, &promoted.stream);
    let old = named(world, origin);
    let missing = promoted.missing(world);
    let messages = count(missing.messages, "message");
    let never_got = match missing.messages - missing.acknowledged {
        0 => format!("{messages} that never reached the mirror"),
        others => format!("{messages} that never reached the mirror ({others} without an ack)"),
    };
    if origin.leader().is_none() {
        let note = format!("The old origin is offline, with {never_got}.");
        let next = if is_fenced(world, origin) {
            "It is fenced."
        } else {
            "Fence it as soon as it is back."
        };
        return (format!("{note} {next}"), None);
    }
    if promoted.competing_origin(world).is_some() {
        let note = match BucketKind::from_stream_name(origin.name) {
            Some(BucketKind::Bucket(_)) => {
                "Both buckets accept puts, and neither receives the other's."
            }
            _ => "Both streams have the same subjects, so one publish can be stored twice.",
        };
        return (format!("{note} Fence the old origin."), Some(fence(world, origin)));
    }
    let is_copying = promoted.stream.sources().iter().any(|source| promoted.is_origin(source));
    match (is_copying, missing.messages) {
        (true, 0) => {
            let note = format!(
                "{new} no longer needs {old} as a source. If that source remained, the two streams would \
                 copy from each other endlessly after you fail back."
            );
            let step =
                remove_sources_step(promoted, |source| promoted.is_origin(source)).with_note(note);
            ("It has recovered the missing messages.".to_owned(), Some(step))
        }
        (true, _) => (format!("It is recovering {messages}."), None),
        (false, 0) => {
            let note = format!(
                "{old} is deleted along with its consumers. A stream can't become a mirror, so a new \
                 stream has to replace it.{}",
                warnings(world, promoted)
            );
            let step = AdviceStep::on(origin, "Delete old {stream}", DELETE).with_note(note);
            let next = if promoted.is_home(world) {
                format!("To make {old} a mirror again, delete it first.")
            } else {
                "There is nothing more to recover from the old origin.".to_owned()
            };
            (next, Some(step))
        }
        (false, _) => {
            let step = recover_step(world, promoted, origin, missing).with("messages", &messages);
            (format!("The old origin is fenced, with {never_got}."), Some(step))
        }
    }
}

/// Returns sources as the value of a form's field.
fn sources_as_lines<'a>(sources: impl Iterator<Item = &'a StreamSource>) -> String {
    sources.map(typed_json).collect::<Vec<_>>().join("\n")
}

/// Returns the step that sources the old origin from the first sequence that the mirror lacked.
fn recover_step(
    world: &World,
    promoted: &Promoted<'_>,
    origin: &StreamView<'_>,
    missing: Missing,
) -> AdviceStep {
    let from = missing.first.unwrap_or(promoted.seq.saturating_add(1));
    let source =
        StreamSource { opt_start_seq: from, opt_start_time: None, ..promoted.source.clone() };
    let caveat = match BucketKind::from_stream_name(origin.name) {
        Some(_) => {
            " An old value becomes its key's latest value, even if the key has changed since."
                .to_owned()
        }
        None if missing.shared == 0 => String::new(),
        None => format!(
            " That also copies {} that both streams have.",
            count(missing.shared, "message")
        ),
    };
    let note = format!(
        "{} sources {} from sequence {from} onwards. These messages come after the newer ones, with new \
         sequence numbers.{caveat}",
        named(world, &promoted.stream),
        named(world, origin),
    );
    let new_sources = sources_as_lines(promoted.stream.sources().iter().chain([&source]));
    AdviceStep::on(&promoted.stream, "Recover {messages}", RECOVER)
        .with("sources", new_sources)
        .with_note(note)
}

/// Returns the step that removes sources of the promoted stream.
fn remove_sources_step(
    promoted: &Promoted<'_>,
    should_remove: impl Fn(&StreamSource) -> bool,
) -> AdviceStep {
    let rest =
        sources_as_lines(promoted.stream.sources().iter().filter(|source| !should_remove(source)));
    AdviceStep::on(&promoted.stream, "Remove source", REMOVE_SOURCE).with("sources", rest)
}

/// Returns the step that creates a mirror of the promoted stream in the place of its former origin.
fn mirror_back(world: &World, promoted: &Promoted<'_>, label: &'static str) -> Option<AdviceStep> {
    let stream = &promoted.stream;
    let origin = &promoted.source.name;
    let mut step =
        match (BucketKind::from_stream_name(stream.name), BucketKind::from_stream_name(origin)) {
            (Some(BucketKind::Bucket(own)), Some(BucketKind::Bucket(origin))) => {
                let history = stream.config()?.max_msgs_per_subject;
                let step = AdviceStep::on(stream, label, MIRROR_BUCKET).with("history", history);
                step.with("bucket", own).with("origin", origin)
            }
            _ => AdviceStep::on(stream, label, MIRROR).with("origin", origin),
        };
    step.cluster = promoted.origin_cluster;
    let origin_region = world.past().cluster_name(promoted.origin_cluster);
    let note = format!(
        "{origin} in {origin_region} starts again as a mirror and copies all of {}.{}",
        named(world, stream),
        warnings(world, promoted)
    );
    let step = step.with("region", origin_region).with("domain", domain(world, stream.cluster));
    Some(step.with("replicas", replicas_for(world, promoted.origin_cluster)).with_note(note))
}
