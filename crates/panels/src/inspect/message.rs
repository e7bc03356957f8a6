//! A message in a stream.

use std::sync::Arc;

use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::time::rfc3339;
use windtunnel_engine::world::bucket::{Revision, SubjectKind};
use windtunnel_engine::world::{ClusterId, Replica};
use windtunnel_menus::buttons::delete_action;
use windtunnel_model::{Fact, Inspection, Row, Section, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::{age, size};
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket;
use windtunnel_query::streams::stream_content::{self, StoredMessage, is_tombstone};
use windtunnel_text::escaped;

use super::parts::{badge, fact, facts, headers_table, linked_fact, row, stat, table};
use super::{divergence, objects};

/// The most characters of a payload that are shown.
const MAX_PAYLOAD_CHARS: usize = 10_000;

pub(super) fn inspect(
    names: Names<'_>,
    cluster: ClusterId,
    stream: &Arc<str>,
    seq: u64,
) -> Option<Inspection> {
    let world = names.world();
    let view = world.stream(cluster, stream)?;
    let best = view.best()?;
    let owner = Entity::Stream { cluster, name: Arc::clone(stream) };
    let mut list = vec![linked_fact("stream", stream, owner), fact("sequence", seq)];
    let mut sections = divergence::sections(names, cluster, stream, seq);
    let mut badges = Vec::new();
    let mut actions = Vec::new();
    if !sections.is_empty() {
        badges.push(badge("differs", Tone::Fault));
    }
    if let Some(message) = stream_content::get(best.stream, seq) {
        if is_tombstone(message) {
            badges.push(badge("marker", Tone::Muted));
        }
        badges.push(badge(message.subject.to_string(), Tone::Muted));
        if let Some(SubjectKind::Meta { .. } | SubjectKind::Chunk { .. }) =
            SubjectKind::parse(&message.subject)
        {
            sections.extend(objects::message_section(best.stream, seq));
        }
        list.extend(message_facts(message, world.now()));
        sections.extend([facts("", list), headers_table(message.headers.as_ref())]);
        sections.push(Section::Code {
            title: Some("Data".to_owned()),
            text: escaped(&message.payload, MAX_PAYLOAD_CHARS),
            json: serde_json::from_slice::<serde_json::Value>(&message.payload).is_ok(),
        });
        actions.extend(delete_action(world, cluster, stream, seq));
    } else {
        // A mirror also has gaps for messages that it has filtered out or missed.
        let is_unseen = best.stream.config().mirror.is_some()
            && world.tracked_at(&view.key(), seq, Time::MAX).is_none();
        let was_stored = !is_unseen && seq <= stream_content::last_seq(best.stream);
        badges.push(badge(if was_stored { "removed" } else { "not stored" }, Tone::Muted));
        list.push(fact("state", "not in this stream"));
        sections.push(facts("", list));
    }
    if view.replicas.iter().any(|r| stream_content::is_damaged(r.stream, seq)) {
        badges.push(badge("damaged", Tone::Fault));
    }
    let rows = view.replicas.iter().map(|replica| replica_row(names, replica, seq));
    sections.push(table("Replicas", vec!["Server", "Has it"], rows.collect(), "No replicas."));
    let holders = view.replicas.iter().filter(|r| stream_content::get(r.stream, seq).is_some());
    let replicas = format!("{} of {}", holders.count(), view.replicas.len());
    Some(Inspection {
        place: format!("in {}", names.cluster(cluster)),
        badges,
        stats: vec![stat("sequence", seq), stat("replicas", replicas)],
        tabs: vec![Tab { name: "Message", sections }],
        actions,
        ..Inspection::new(
            Entity::message(cluster, stream, seq),
            "message",
            format!("{stream} {seq}"),
        )
    })
}

fn message_facts(message: &Arc<StoredMessage>, now: Time) -> Vec<Fact> {
    let mut list = vec![fact("subject", &message.subject)];
    match SubjectKind::parse(&message.subject) {
        Some(SubjectKind::Key { bucket, key }) => {
            list.extend([fact("key", key), fact("revision", message.seq), fact("bucket", bucket)]);
            list.push(fact("operation", bucket::state(&Revision::from_message(message))));
        }
        Some(SubjectKind::Meta { object, .. }) => list.push(fact("describes", object)),
        Some(SubjectKind::Chunk { nuid, .. }) => list.push(fact("chunk of upload", nuid)),
        None => {}
    }
    list.push(fact("time", rfc3339(message.at)));
    list.push(fact("age", age(now.since(message.at))));
    list.push(fact("payload", size(message.payload.len() as u64)));
    list
}

fn replica_row(names: Names<'_>, replica: &Replica<'_>, seq: u64) -> Row {
    let has_it = match stream_content::get(replica.stream, seq) {
        Some(_) if stream_content::is_damaged(replica.stream, seq) => "damaged",
        Some(_) => "yes",
        None if stream_content::last_seq(replica.stream) < seq => "not yet",
        None => "no",
    };
    let cells = vec![names.name(replica.server), has_it.to_owned()];
    Row { entity: Some(names.entity(replica.server)), ..row(cells) }
}
