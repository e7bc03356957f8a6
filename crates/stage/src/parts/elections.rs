//! An election in an unfolded region: the timer of each server that hears from no leader, and the words on
//! the votes.

use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::server::{META, Server};
use windtunnel_engine::world::{Replica, StreamView, World};
use windtunnel_model::{Rect, ServerHex, Stage, Timer, TimerKind, TimerLook};
use windtunnel_query::names::{Names, SentFrame};

/// The distance of the ring from the corners of its server.
const RING_DISTANCE: f64 = 2.0;

/// Returns the election timer of a server's replica, unless a leader's heartbeats keep resetting it. The
/// timer is shown from the moment at which the leader fails, although the server still believes in that
/// leader. It is left out if no majority could vote: playback then rests, and the ring would stand still.
pub(super) fn timer(
    world: &World,
    stream: &StreamView<'_>,
    replica: &Replica<'_>,
    hex: &ServerHex,
) -> Option<Timer> {
    let runs = |it: &Replica<'_>| {
        it.state == ProcState::Up
            && !world.server(it.server).is_some_and(Server::has_stopped_jetstream)
    };
    let mut voters = stream
        .replicas
        .iter()
        .filter(|it| runs(it) && !world.is_cut_off(it.server, replica.server));
    let has_majority = voters.clone().count() * 2 > stream.replicas.len();
    if !runs(replica) || !has_majority || voters.any(|it| it.is_leader) {
        return None;
    }
    Some(Timer {
        owner: hex.entity.clone(),
        kind: TimerKind::Election,
        look: TimerLook::Ring,
        bar: Rect::around(hex.centre, hex.radius + RING_DISTANCE),
        during: replica.raft?.election_timer()?,
        text: None,
    })
}

/// Returns whether a frame is a Raft message of a stream whose replicas are shown.
pub(super) fn is_for_stream_in_rows(names: Names<'_>, stage: &Stage, sent: &SentFrame<'_>) -> bool {
    let Some(raft) = sent.frame.raft() else { return false };
    let Some(sender) = names.world().server(sent.event.place) else { return false };
    stage.stream_rows.iter().any(|row| {
        let group = sender.stream(row.stream_name()).and_then(|hosted| hosted.group.as_ref());
        row.replicas.iter().any(|it| it.server == sent.event.place)
            && group.is_some_and(|(group, _)| *group == raft.group)
    })
}

/// Returns ever shorter texts for a vote or a request for one; none for any other frame. The servers hold
/// several elections at once, so all but that of the stream in the rows name their group.
pub(super) fn vote_tags(names: Names<'_>, stage: &Stage, sent: &SentFrame<'_>) -> Vec<String> {
    let Some(raft) = sent.frame.raft() else { return Vec::new() };
    let (long, short) = match raft.message {
        raft::Message::VoteRequest { .. } => ("vote for me?", "vote?"),
        raft::Message::VoteResponse { granted: true, .. } => ("vote: yes", "yes"),
        raft::Message::VoteResponse { granted: false, .. } => ("vote: no", "no"),
        _ => return Vec::new(),
    };
    if is_for_stream_in_rows(names, stage, sent) {
        return vec![long.to_owned(), short.to_owned()];
    }
    let group: &str = match names.world().past().group_owner(&raft.group) {
        Some(owner) => owner.consumer.as_ref().unwrap_or(&owner.stream),
        None if *raft.group == *META => "meta",
        None => &raft.group,
    };
    vec![format!("{group} {long}"), format!("{group}: {short}")]
}
