//! Stories about a promoted mirror and its former origin: what was left behind, and where they differ. A
//! replica can differ from its leader too.

use std::sync::Arc;

use windtunnel_diagnosis::cause::state::DIVERGED;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{ClusterId, Role};
use windtunnel_query::copies::fence::are_fenced;
use windtunnel_query::copies::promotion::Promoted;

use super::nouns::noun;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a publisher that moves to the region of a promoted mirror. That completes a failover,
/// so the story says if it has cost nothing.
pub(super) fn publisher_follows<'a>(cx: &Context<'a>, home: ClusterId) -> Option<Template<'a>> {
    let world = cx.world();
    if world.client_spec(cx.event.place)?.shown_role() != Role::Publisher {
        return None;
    }
    let mut failovers = world.divergences();
    failovers.retain(|it| it.promoted.cluster == home && it.origin.cluster != home);
    // One sentence cannot account for several streams.
    let [failover] = &failovers[..] else { return None };
    let subjects = &failover.promoted.stream.config().subjects;
    if are_fenced(subjects) {
        return None;
    }
    let origin = world.stream(failover.origin.cluster, failover.origin.name)?;
    let (home, promoted) = (Word::Cluster(home), Word::Plain(home, failover.promoted.name));
    if world.harm_in(&origin.key()).count(Count::LeftBehind) > 0 {
        return tell!(
            Topic::AppMoves,
            "{me} moves to {}, where {} has been promoted",
            home,
            promoted
        );
    }
    tell!(
        Topic::AppMoves,
        "{me} moves to {}, where {} has been promoted. That leaves no acknowledged messages behind in {}",
        home,
        promoted,
        Word::Cluster(origin.cluster)
    )
}

/// Returns the story of a stored message, if a replica or the other stream has a different one under its
/// sequence.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
    seq: u64,
) -> Option<Template<'a>> {
    let replicas = cx.world().diverged_replicas(&cx.view(stream)?);
    if let Some(replica) = replicas.iter().find(|it| it.seqs.contains(&seq)) {
        let seq = Word::Number(seq);
        return tell!(
            Topic::SequenceDiffers,
            "{} stores {} as message {}. The replica on {} has {}: it keeps a different message {}",
            cx.stream(stream),
            Word::The(subject),
            seq,
            Word::Who(replica.server),
            Word::Said(DIVERGED),
            seq
        );
    }
    let divergences = cx.world().divergences();
    let mut differing = divergences.iter().filter(|divergence| divergence.differs(seq));
    let other = differing.find_map(|divergence| divergence.other(cx.cluster(), stream))?;
    let seq = Word::Number(seq);
    tell!(
        Topic::SequenceDiffers,
        "{} stores {} as message {}. {} has a different message {}",
        cx.stream(stream),
        Word::The(subject),
        seq,
        Word::Stream(other.cluster, other.name),
        seq
    )
}

/// Returns the story of a former origin that works again, if it is not fenced or some of its sequences
/// differ.
pub(super) fn origin_returns<'a>(cx: &Context<'a>, stream: &str) -> Option<Template<'a>> {
    let world = cx.world();
    world.divergences().iter().find_map(|divergence| {
        let origin = &divergence.origin;
        let promoted = &divergence.promoted;
        if origin.cluster != cx.cluster() || **origin.name != *stream {
            return None;
        }
        let pairs = Promoted::all(world, &world.streams());
        let mut rivals = pairs.iter().filter_map(|pair| pair.competing_origin(world));
        let rival =
            rivals.find(|rival| (rival.cluster, rival.name) == (origin.cluster, origin.name));
        let contested_noun =
            rival.and_then(|rival| rival.subjects().first()).map(|it| Word::Said(noun(it)));
        let [origin, promoted] =
            [origin, promoted].map(|side| Word::Stream(side.cluster, side.name));
        match (divergence.seqs().next().map(Word::Number), contested_noun) {
            (None, noun) => tell!(
                Topic::NotFenced,
                "{} is back but is not fenced: both it and {} now accept {}s",
                origin,
                promoted,
                noun?
            ),
            (Some(first), None) => tell!(
                Topic::OriginDiffers,
                "{} is back. It diverges from {} at message {}",
                origin,
                promoted,
                first
            ),
            (Some(first), Some(noun)) => tell!(
                Topic::NotFenced,
                "{} is back. It diverges from {} at message {}, and both streams now accept {}s",
                origin,
                promoted,
                first,
                noun
            ),
        }
    })
}
