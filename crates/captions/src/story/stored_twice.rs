//! The story of one publish that streams in two regions store.

use std::sync::Arc;

use windtunnel_engine::server;
use windtunnel_engine::world::Event;
use windtunnel_query::events::notes::server_note;
use windtunnel_query::streams::overlap::overlaps_of;

use super::call::AppCall;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a stored message, if it came from another region and a stream elsewhere has stored
/// it.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
) -> Option<Template<'a>> {
    let world = cx.world();
    if world.topology().links.is_empty() {
        return None;
    }
    let overlaps = overlaps_of(world, &world.streams(), &cx.view(stream)?);
    if overlaps.is_empty() {
        return None;
    }
    let call = AppCall::from_cause(cx)?;
    if world.cluster_of(call.by)? == cx.cluster() {
        return None;
    }
    let stored_by_overlap = |event: &Event| match server_note(event) {
        Some(server::Note::Stored { stream, subject: stored_subject, .. })
            if **stored_subject == *subject =>
        {
            let place = (world.cluster_of(event.place)?, stream);
            overlaps.iter().find(|it| (it.other.cluster, it.other.name) == place)
        }
        _ => None,
    };
    let first =
        cx.before().take_while(|it| it.at >= call.op.started).find_map(stored_by_overlap)?;
    let other = Word::Stream(first.other.cluster, first.other.name);
    tell!(
        Topic::StoredInTwoRegions,
        "{} stores {} too: it listens on {}, as does {}, and the leaf link carries that subject",
        cx.stream(stream),
        Word::The(subject),
        Word::Code(first.subject),
        other
    )
}
