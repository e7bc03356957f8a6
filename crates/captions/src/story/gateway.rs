//! Stories about the meta leader of a super-cluster.

use windtunnel_engine::server::Note;
use windtunnel_engine::world::MetaView;

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the meta group, if the event is in a super-cluster. That of a single cluster is not told.
fn meta_group(cx: &Context<'_>) -> Option<MetaView> {
    let world = cx.world();
    if !world.is_in_super_cluster(cx.cluster()) {
        return None;
    }
    world.meta_group(cx.cluster())
}

/// Returns the story of a new meta leader, or of one that has lost its majority.
pub(super) fn meta_election<'a>(cx: &Context<'a>, note: &'a Note) -> Option<Template<'a>> {
    let meta = meta_group(cx)?;
    let [quorum, all] = [meta.quorum(), meta.servers].map(Word::Spelled);
    match note {
        Note::Elected { .. } => tell!(
            Topic::NewMetaLeader,
            "{me} is elected meta leader, which takes votes from {} of the {} servers",
            quorum,
            all
        ),
        Note::QuorumLost { .. } if !cx.world().faults().is_empty() => tell!(
            Topic::NoMetaMajority,
            "{me} cannot get the {} votes (of {}) needed to elect a meta leader",
            quorum,
            all
        ),
        _ => None,
    }
}

/// Returns the story of a dark cluster whose super-cluster is left without a majority.
pub(super) fn loses_majority<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let meta = meta_group(cx).filter(|meta| meta.running > 0 && !meta.has_quorum())?;
    let [running, servers, quorum] = [meta.running, meta.servers, meta.quorum()].map(Word::Spelled);
    tell!(
        Topic::ClusterCrashes,
        "All servers in {} crash. That leaves {} of {} servers, but electing a meta leader takes {}",
        Word::Cluster(cx.cluster()),
        running,
        servers,
        quorum
    )
}
