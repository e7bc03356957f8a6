//! The state of a stream that must be seen from the last row: it has no leader or several, only servers that
//! are down have it, or acknowledged messages are lost.

use crate::base::format::{count, grouped};
use crate::base::names::Names;
use crate::query::stream_content::{held_until, last_seq};
use windtunnel_engine::client::Outcome;
use windtunnel_engine::kernel::{ProcId, ProcState, Time};
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::server::Server;
use windtunnel_engine::world::results::Placement;
use windtunnel_engine::world::{Replica, StreamView, World};

/// The number of the latest calls of each app that are searched for acks.
const CALLS: usize = 40;

/// An acknowledged message.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Acked {
    /// The first cluster of the stream's JetStream.
    cluster: usize,
    stream: String,
    seq: u64,
    /// The time at which the app began to publish it.
    since: Time,
}

/// The state of a stream.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct StreamHealth {
    /// The problem in texts of several lengths; empty if there is none.
    pub(super) words: Vec<String>,
    /// True if only servers that are down have the stream.
    pub(super) dark: bool,
    /// The number of lost messages after the last one that the stream has.
    pub(super) lost: u64,
}

/// Returns the latest messages for which an app got an ack.
pub(super) fn acked(world: &World) -> Vec<Acked> {
    let mut found = Vec::new();
    for (process, _, client) in world.clients() {
        let own = world.jetstream_of(process);
        for (_, op) in client.ops().rev().take(CALLS).filter(|(_, op)| op.part_of.is_none()) {
            let Some(Outcome::Acked { acks, .. }) = op.outcome.as_deref() else { continue };
            for ack in acks {
                let Ok(ack) = serde_json::from_slice::<PubAck>(&ack.payload) else { continue };
                let clusters = &world.topology().clusters;
                let cluster = match &ack.domain {
                    Some(_) => clusters.iter().position(|cluster| cluster.domain == ack.domain),
                    None => Some(own),
                };
                if ack.error.is_none() && !ack.duplicate {
                    let cluster = cluster.unwrap_or(own);
                    let since = op.started;
                    found.push(Acked { cluster, stream: ack.stream, seq: ack.seq, since });
                }
            }
        }
    }
    for (process, ..) in world.programs() {
        let own = world.latest_messages_of(process).take(CALLS);
        found.extend(own.filter(|message| message.is_acknowledged()).filter_map(|message| {
            let Placement { stream, id, .. } = message.originals().last()?;
            let since = message.published.at;
            Some(Acked {
                cluster: stream.jetstream,
                stream: stream.name.to_string(),
                seq: id.seq,
                since,
            })
        }));
    }
    found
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
pub(super) fn stream_health(
    names: Names<'_>,
    stream: &StreamView<'_>,
    acked: &[Acked],
) -> StreamHealth {
    let all = stream.replicas.len();
    let (down, up): (Vec<&Replica<'_>>, Vec<&Replica<'_>>) =
        stream.replicas.iter().partition(|replica| is_down(replica));
    let lost = lost(stream, acked);
    let said =
        |words: Vec<String>| StreamHealth { words, dark: up.is_empty(), lost: lost.after_last };
    if up.is_empty() {
        return said(match down.as_slice() {
            [only] => vec![
                format!("only on {}, which is down", names.name(only.server)),
                "down".to_owned(),
            ],
            _ => vec!["all copies are down".to_owned(), "down".to_owned()],
        });
    }
    let leaderless = || "no leader".to_owned();
    let has_stopped =
        |server| names.world().server(server).is_some_and(Server::has_stopped_jetstream);
    let voters = up.iter().filter(|replica| !has_stopped(replica.server)).count();
    match rivals(stream).len() {
        // A leader that has just lost its majority does not know it yet.
        0 if voters * 2 <= all => {
            let words = format!("no quorum: {voters} of {}", count(all as u64, "server"));
            return said(vec![words, "no quorum".to_owned(), leaderless()]);
        }
        0 if stream.leader().is_some() => {}
        0 => return said(vec![leaderless()]),
        leaders => return said(vec![format!("{leaders} leaders")]),
    }
    match lost.all {
        0 => StreamHealth::default(),
        n => said(vec![
            format!("{} lost", count(n, "acknowledged message")),
            format!("{} lost", grouped(n)),
        ]),
    }
}

/// The number of acknowledged messages that no server has any longer.
#[derive(Default)]
struct LostMessages {
    all: u64,
    /// Those that would follow the stream's last message.
    after_last: u64,
}

fn lost(stream: &StreamView<'_>, acked: &[Acked]) -> LostMessages {
    let Some(best) = stream.best() else { return LostMessages::default() };
    let created = best.stream.created();
    let own = acked.iter().filter(|ack| {
        ack.cluster == stream.jetstream && ack.stream == **stream.name && ack.since >= created
    });
    let mut seqs: Vec<u64> = own.map(|ack| ack.seq).collect();
    seqs.sort();
    // A message in the log of any server is not lost, even if it is not in the stream yet.
    let held = stream.replicas.iter().map(held_until).max().unwrap_or(0);
    // If two messages got the same sequence, the first one was lost before.
    let again = seqs.windows(2).filter(|pair| pair.first() == pair.last()).count() as u64;
    seqs.dedup();
    let gone = seqs.iter().filter(|seq| **seq > held).count() as u64;
    let end = seqs.last().filter(|_| gone > 0).map_or(0, |seq| seq - last_seq(best.stream));
    LostMessages { all: again + gone, after_last: end }
}
