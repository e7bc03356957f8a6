//! The problems of a stream that are shown prominently: it has no leader or several, only servers that
//! are down have it, or its replicas have diverged.

use windtunnel_diagnosis::cause::state::{DIVERGED, NO_LEADER};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::server::Server;
use windtunnel_engine::world::{Replica, StreamView};
use windtunnel_query::names::Names;
use windtunnel_text::count;

/// Returns the servers that believe that they lead a stream, if there are several.
pub(super) fn rivals(stream: &StreamView<'_>) -> Vec<ProcId> {
    let leaders =
        stream.replicas.iter().filter(|it| it.is_leader && it.raft.is_some() && !is_down(it));
    if leaders.clone().count() < 2 { Vec::new() } else { leaders.map(|it| it.server).collect() }
}

fn is_down(replica: &Replica<'_>) -> bool {
    replica.state == ProcState::Down
}

/// Returns whether only servers that are down have the stream.
pub(super) fn is_offline(stream: &StreamView<'_>) -> bool {
    stream.replicas.iter().all(is_down)
}

/// Returns texts for what is wrong with a stream's replicas, longest first; none if all is well.
pub(super) fn problem(names: Names<'_>, stream: &StreamView<'_>) -> Vec<String> {
    if is_offline(stream) {
        let long = match stream.replicas.as_slice() {
            [only] => format!("its server {} is down", names.world().short_name(only.server)),
            _ => "all replicas down".to_owned(),
        };
        return vec![long, "down".to_owned()];
    }
    let total = stream.replicas.len();
    let has_stopped =
        |server| names.world().server(server).is_some_and(Server::has_stopped_jetstream);
    let voters =
        stream.replicas.iter().filter(|it| !is_down(it) && !has_stopped(it.server)).count();
    match rivals(stream).len() {
        // This comes first, because a leader that has just lost its majority still believes that it leads.
        0 if total > 1 && voters * 2 <= total => {
            // A server that has lost its disk still counts as one of the stream's.
            let wanted = stream.config().map_or(0, |config| config.num_replicas.max(0) as usize);
            let long = match wanted.saturating_sub(total) as u64 {
                0 => format!("no majority: {voters} of {}", count(total as u64, "server")),
                lost => format!(
                    "no majority: {} down, {} missing",
                    total - voters,
                    count(lost, "replica")
                ),
            };
            vec![long, "no majority".to_owned(), NO_LEADER.to_owned()]
        }
        0 if stream.leader().is_some() => diverged(names, stream),
        0 => vec![NO_LEADER.to_owned()],
        leaders => vec![format!("{leaders} leaders")],
    }
}

/// Returns texts for the diverged replicas of a stream, longest first; none if it has none.
pub(super) fn diverged(names: Names<'_>, stream: &StreamView<'_>) -> Vec<String> {
    let long = match names.world().diverged_replicas(stream).as_slice() {
        [] => return Vec::new(),
        [only] => format!("{} has {DIVERGED}", names.world().short_name(only.server)),
        several => format!("{} replicas have {DIVERGED}", several.len()),
    };
    vec![long, DIVERGED.to_owned()]
}
