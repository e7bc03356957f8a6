//! The problems of a stream that are shown prominently: it has no leader or several, or only servers that
//! are down have it.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::server::Server;
use windtunnel_engine::world::{Replica, StreamView};

use crate::base::format::count;
use crate::base::names::Names;

/// The state of a stream.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct StreamHealth {
    /// The problem in texts of several lengths; empty if there is none.
    pub(super) words: Vec<String>,
    /// True if only servers that are down have the stream.
    pub(super) is_offline: bool,
}

/// One of several servers that believe that they lead a stream.
pub(super) struct RivalLeader {
    pub(super) server: ProcId,
    pub(super) term: u64,
}

/// Returns the servers that believe that they lead a stream, with their terms, if there are several.
pub(super) fn rivals(stream: &StreamView<'_>) -> Vec<RivalLeader> {
    let mut found = Vec::new();
    for replica in stream.replicas.iter().filter(|replica| replica.is_leader && !is_down(replica)) {
        found.extend(
            replica.raft.map(|raft| RivalLeader { server: replica.server, term: raft.term() }),
        );
    }
    if found.len() < 2 { Vec::new() } else { found }
}

fn is_down(replica: &Replica<'_>) -> bool {
    replica.state == ProcState::Down
}

/// Returns the state of a stream.
pub(super) fn stream_health(names: Names<'_>, stream: &StreamView<'_>) -> StreamHealth {
    let replica_count = stream.replicas.len();
    let (down, up): (Vec<&Replica<'_>>, Vec<&Replica<'_>>) =
        stream.replicas.iter().partition(|replica| is_down(replica));
    let with_problem = |words: Vec<String>| StreamHealth { words, is_offline: up.is_empty() };
    if up.is_empty() {
        return with_problem(match down.as_slice() {
            [only] => vec![
                format!("only on {}, which is down", names.name(only.server)),
                "down".to_owned(),
            ],
            _ => vec!["all replicas down".to_owned(), "down".to_owned()],
        });
    }
    let leaderless = || "no leader".to_owned();
    let has_stopped =
        |server| names.world().server(server).is_some_and(Server::has_stopped_jetstream);
    let voters = up.iter().filter(|replica| !has_stopped(replica.server)).count();
    match rivals(stream).len() {
        // This comes first, because a leader that has just lost its majority still believes that it leads.
        0 if voters * 2 <= replica_count => {
            let words =
                format!("no majority: {voters} of {}", count(replica_count as u64, "server"));
            with_problem(vec![words, "no majority".to_owned(), leaderless()])
        }
        0 if stream.leader().is_some() => StreamHealth::default(),
        0 => with_problem(vec![leaderless()]),
        leaders => with_problem(vec![format!("{leaders} leaders")]),
    }
}
