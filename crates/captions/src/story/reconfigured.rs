//! Stories about a stream's new configuration: above all, the steps of failing over and back.

use std::sync::Arc;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{self, StreamConfig, StreamSource};
use windtunnel_query::copies::fence::are_fenced;
use windtunnel_query::copies::promotion::origin_of;

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a stream that has just been updated.
pub(super) fn stream<'a>(cx: &Context<'a>, stream: &'a Arc<str>) -> Option<Template<'a>> {
    let name = cx.stream(stream);
    change(cx, stream, name).or_else(|| tell!(Topic::Reconfigured, "{} is updated", name))
}

fn change<'a>(cx: &Context<'a>, stream: &'a str, name: Word<'a>) -> Option<Template<'a>> {
    let hosted = cx.world().server(cx.event.place)?.stream(stream)?;
    let old = hosted.previous_config.as_ref()?;
    let new = hosted.stream.config();
    if old.mirror.is_some() && new.mirror.is_none() {
        return tell!(
            Topic::Promoted,
            "{} is promoted: it is no longer a mirror and accepts messages directly",
            name
        );
    }
    if !are_fenced(&old.subjects) && !new.subjects.is_empty() && are_fenced(&new.subjects) {
        return tell!(
            Topic::Fenced,
            "{} is fenced: it keeps its messages but accepts no new ones",
            name
        );
    }
    let only_in = |these: &'a [StreamSource], those: &[StreamSource]| {
        let found = these.iter().find(|it| !those.contains(it));
        found.map(|source| origin(cx, source))
    };
    match (only_in(&new.sources, &old.sources), only_in(&old.sources, &new.sources)) {
        (Some(added), None) => tell!(Topic::SourceAdded, "{} now copies from {}", name, added),
        (None, Some(gone)) => {
            tell!(Topic::SourceRemoved, "{} no longer copies from {}", name, gone)
        }
        (Some(changed), Some(_)) if has_same_origins(old, new) => {
            tell!(Topic::SourceAdded, "{} is updated and treats {} as a new source", name, changed)
        }
        (None, None) if old.num_replicas != new.num_replicas => tell!(
            Topic::Reconfigured,
            "The number of replicas is set to {} for {}",
            Word::Number(u64::try_from(new.num_replicas).ok()?),
            name
        ),
        (None, None) => limit(old, new),
        _ => None,
    }
}

/// Returns the word for the stream that a source names, which need not exist.
fn origin<'a>(cx: &Context<'a>, source: &'a StreamSource) -> Word<'a> {
    let world = cx.world();
    let streams = world.streams();
    match origin_of(world, &streams, cx.cluster(), source) {
        Some(origin) => Word::Stream(origin.cluster, origin.name),
        None => Word::Code(&source.name),
    }
}

fn has_same_origins(old: &StreamConfig, new: &StreamConfig) -> bool {
    old.sources.iter().map(|it| &it.name).eq(new.sources.iter().map(|it| &it.name))
}

/// Returns the story of a changed limit of age or of messages, or of what happens at a limit. It names no
/// stream, because one control often changes several.
fn limit<'a>(old: &StreamConfig, new: &StreamConfig) -> Option<Template<'a>> {
    let (setting, value) = if old.max_age != new.max_age {
        let setting = if new.name.starts_with("KV_") { "The TTL" } else { "Max age" };
        (setting, api::limit(new.max_age).map(|nanos| Word::Duration(Span(nanos))))
    } else if old.max_msgs != new.max_msgs {
        ("Max messages", api::limit(new.max_msgs).map(Word::Number))
    } else if old.discard != new.discard {
        let policy = if new.discard == api::Discard::Old { "old" } else { "new" };
        ("The discard policy", Some(Word::Code(policy)))
    } else {
        return None;
    };
    let value = value.unwrap_or(Word::Said("unlimited"));
    tell!(Topic::Reconfigured, "{} is set to {}", Word::Said(setting), value)
}
