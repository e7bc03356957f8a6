//! The words between a server and its row in an unfolded region: its role for the stream in the rows, its
//! term if that is disputed, its faults, and how many of its messages are not on disk yet.

use windtunnel_diagnosis::cause::state::{CUT_OFF, DIVERGED, UNFLUSHED};
use windtunnel_engine::jetstream::raft::RaftRole;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::server::Server;
use windtunnel_engine::world::faults::WIN;
use windtunnel_engine::world::results::DivergedReplica;
use windtunnel_engine::world::{ClusterId, Replica, StreamView, World};
use windtunnel_model::{Label, Point, Rect, ServerHex, TextStyle, Tone};
use windtunnel_query::Entity;
use windtunnel_query::outages::faults::faults_besides_state;
use windtunnel_query::streams::stream_content::{last_seq, last_seq_with_log, unsynced};
use windtunnel_text::{count, grouped};

use super::{StageContext, elections, stream_health};
use crate::layout::labels::fit;

/// The space between the words and what is beside them.
const PAD: f64 = 7.0;
/// The minimum room for any words.
const MIN_WIDTH: f64 = 70.0;
/// The distance between two lines.
const LINE_HEIGHT: f64 = 14.0;
/// The distance by which the band of a server that is cut off exceeds its row.
const BAND_MARGIN: f64 = 4.0;

/// The facts that [`add`] has stated about a server.
pub(super) struct ServerRole {
    /// True if the words name all its faults.
    pub(super) names_faults: bool,
    /// The state of its replica in full words, for which the stage may have no room.
    pub(super) details: Vec<String>,
}

/// A line below the role.
struct Detail {
    text: String,
    tone: Tone,
}

/// Adds the crown, the words and the band of the server that stands beside `row`.
pub(super) fn add(
    cx: StageContext<'_>,
    cluster: ClusterId,
    row: Rect,
    selection: Option<&Entity>,
    hex: &mut ServerHex,
) -> ServerRole {
    let world = cx.world();
    let server = hex.process;
    let stream = cx.stream_in_rows(cluster);
    let replica = stream.and_then(|it| it.replicas.iter().find(|it| it.server == server));
    let is_cut_off = is_cut_off(world, cluster, server);
    hex.crowned = hex.state == ProcState::Up && replica.is_some_and(|it| it.is_leader);
    if let Some((stream, replica)) = stream.zip(replica) {
        hex.election = elections::timer(world, stream, replica, hex);
    }
    if is_cut_off {
        let x = hex.centre.x - hex.radius - BAND_MARGIN;
        hex.cut_off = Some(Rect { x, w: row.right() - x, ..row }.grow(BAND_MARGIN - 1.0));
    }

    let mut details = Vec::new();
    let term = stream.zip(replica).and_then(|(stream, replica)| disputed_term(stream, replica));
    let reach: Vec<String> = term.into_iter().chain(is_cut_off.then(|| CUT_OFF.into())).collect();
    if !reach.is_empty() {
        let tone = if is_cut_off { Tone::Fault } else { Tone::Muted };
        details.push(Detail { text: reach.join(", "), tone });
    }
    let diverged = stream.map(|it| world.diverged_replicas(it)).unwrap_or_default();
    if diverged.iter().any(|it| it.server == server) {
        details.push(Detail { text: DIVERGED.to_owned(), tone: Tone::Fault });
    }
    let has_led = replica.and_then(|it| it.raft).is_some_and(|it| it.role() == RaftRole::Leader);
    if hex.state == ProcState::Down && has_led {
        details.push(Detail { text: "was the leader".to_owned(), tone: Tone::Muted });
    }
    // In a presentation, a fixed election would give away the answer to a question.
    let mut faults = cx.faults.to_vec();
    faults.retain(|fault| !(cx.is_presented && fault.kind == &WIN));
    let faults = faults_besides_state(cx.names, &faults, server);
    details.extend(faults.iter().map(|text| Detail { text: text.clone(), tone: Tone::Fault }));
    if let Some(Entity::Consumer { cluster, stream, name }) = selection
        && world.consumer(*cluster, stream, name).is_some_and(|it| it.leader() == Some(server))
    {
        details.push(Detail { text: format!("leads {name}"), tone: Tone::Text });
    }
    // Before the first flush, all messages are alike, and their rings say enough. After it, a replica without
    // a count would seem to have everything on disk.
    let is_partly_flushed =
        |it: &Replica<'_>| (1..last_seq(it.stream)).contains(&unsynced(world, it));
    let mut unflushed = None;
    if let Some(replica) = replica
        && let messages @ 1.. = unsynced(world, replica)
        && stream.is_some_and(|it| it.replicas.iter().any(is_partly_flushed))
    {
        let text = format!("{} {UNFLUSHED}", grouped(messages));
        unflushed = Some(text.clone());
        details.push(Detail { text, tone: Tone::Faint });
    }

    let role = role(world, hex, replica);
    // The state of a server, and the streams that it leads, are told of every server.
    let is_told =
        hex.state != ProcState::Up || stream.is_some_and(|it| it.leader() == Some(server));
    let untold_role = if is_told { None } else { role.as_ref().map(|it| it.text.clone()) };
    add_words(role, &details, row, hex);
    let is_named = |fault: &String| hex.words.iter().any(|label| label.text == *fault);
    let contents =
        stream.zip(replica).map(|(stream, replica)| describe(stream, replica, &diverged));
    ServerRole {
        names_faults: faults.iter().all(is_named),
        details: untold_role.into_iter().chain(reach).chain(contents).chain(unflushed).collect(),
    }
}

/// Writes the role, and as many details as fit, between a server and its row.
fn add_words(role: Option<Detail>, details: &[Detail], row: Rect, hex: &mut ServerHex) {
    let left = hex.centre.x + hex.radius + PAD;
    let has_words = row.x - left >= MIN_WIDTH;
    let lines = if has_words { ((row.h / LINE_HEIGHT) as usize).max(1) } else { 1 };
    let shown = details.len().min(lines - 1);
    let top = row.centre().y + 4.0 - shown as f64 * LINE_HEIGHT / 2.0;
    let line = |n: usize, x: f64, text: &str, style: TextStyle, tone: Tone| {
        let at = Point::new(x, top + n as f64 * LINE_HEIGHT);
        Label::new(fit(text, style, row.x - 2.0 - x), at, style, tone)
    };
    hex.sign = Rect { x: left - 2.0, y: top - hex.sign.h + 2.0, ..hex.sign };
    if has_words {
        let has_sign = hex.crowned || hex.state == ProcState::Down;
        let x = if has_sign { hex.sign.right() + 3.0 } else { left };
        let style = if has_sign { TextStyle::Name } else { TextStyle::Small };
        hex.words.extend(role.map(|role| line(0, x, &role.text, style, role.tone)));
        for (n, detail) in details.iter().take(shown).enumerate() {
            hex.words.push(line(n + 1, left, &detail.text, TextStyle::Small, detail.tone));
        }
    }
}

/// Returns whether a server has working links to so few others that they are no majority of its cluster.
pub(super) fn is_cut_off(world: &World, cluster: ClusterId, server: ProcId) -> bool {
    let out_of_reach =
        world.processes_of(cluster).filter(|it| world.is_cut_off(server, *it)).count();
    2 * out_of_reach >= world.processes_of(cluster).count()
}

/// Returns the state of a server that does not run, or else its role for its replica, if it has one.
fn role(world: &World, hex: &ServerHex, replica: Option<&Replica<'_>>) -> Option<Detail> {
    let has_stopped = world.server(hex.process).is_some_and(Server::has_stopped_jetstream);
    let (text, tone) = match hex.state {
        ProcState::Down => (hex.state.name(), Tone::Fault),
        ProcState::Paused => (hex.state.name(), Tone::Deliver),
        ProcState::Up if replica?.is_leader => ("leader", Tone::Text),
        ProcState::Up if has_stopped => ("JetStream off", Tone::Fault),
        ProcState::Up => match replica?.raft?.role() {
            RaftRole::Follower => ("follower", Tone::Muted),
            RaftRole::Candidate => ("candidate", Tone::Deliver),
            RaftRole::Leader => ("elected", Tone::Text),
        },
    };
    Some(Detail { text: text.to_owned(), tone })
}

/// Returns the term of a server that is one of several leaders.
fn disputed_term(stream: &StreamView<'_>, replica: &Replica<'_>) -> Option<String> {
    let term = replica.raft?.term();
    stream_health::rivals(stream).contains(&replica.server).then(|| format!("term {term}"))
}

/// Describes how far a replica has got. It claims nothing about the whole stream, which may have lost
/// messages.
fn describe(
    stream: &StreamView<'_>,
    replica: &Replica<'_>,
    diverged: &[DivergedReplica],
) -> String {
    let seqs_of = |server| diverged.iter().find(|it| it.server == server).map(|it| &it.seqs);
    if let Some(seqs) = seqs_of(replica.server) {
        let messages = count(seqs.len() as u64, "message");
        return format!("{DIVERGED}: it holds {messages} that the stream does not have");
    }
    let own = last_seq(replica.stream);
    let in_step = stream.replicas.iter().filter(|it| seqs_of(it.server).is_none());
    let highest = in_step.map(|it| last_seq(it.stream)).fold(own, u64::max);
    let stored = match own {
        0 => "its replica is empty".to_owned(),
        _ if own < highest => format!("its replica is at sequence {own} of {highest}"),
        _ => format!("its replica is at sequence {own}"),
    };
    match last_seq_with_log(replica).saturating_sub(own) {
        0 => stored,
        in_log => format!("{stored}, with {} more in its log", grouped(in_log)),
    }
}
