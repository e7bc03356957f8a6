//! `nats server cluster step-down`. The real CLI sends a request through the system account, which is not
//! simulated; so the leader gets the request as an input.

use windtunnel_engine::kernel::{ProcId, ProcState, Span, Time};
use windtunnel_engine::world::faults::TAKE_OVER;
use windtunnel_engine::world::{ClusterId, Input, World};

use super::entry::{CommandProgress, CommandState, EntryKind, Output};
use super::format::{clock, quoted};
use super::handlers::{Invocation, MetaLeader};
use super::line::Line;

/// The number of checks for a new leader, and the pause before each, as in the CLI.
const MAX_CHECKS: u64 = 5;
const CHECK_INTERVAL: Span = Span::millis(500);

/// Returns the entry of the line, and the input that makes the meta leader of its region step down.
pub(super) fn step_down(mut invocation: Invocation, world: &World) -> (EntryKind, Vec<Input>) {
    match hand_over(&mut invocation, world) {
        Ok(input) => (EntryKind::started(invocation, Vec::new()), vec![input]),
        Err(why) => (EntryKind::failed(why), Vec::new()),
    }
}

/// Returns the output of a line that began at this time, and the time of its next check, if it needs one.
pub(super) fn progress(
    invocation: &Invocation,
    old_leader: &MetaLeader,
    began: Time,
    world: &World,
) -> CommandProgress {
    let peers = old_leader.group_size;
    let mut lines: Vec<Line> = invocation.circumstances.notes.iter().map(Line::hint).collect();
    let request = format!(
        "Requesting leader step down of {} in a {peers} peer RAFT group",
        quoted(&old_leader.short_name)
    );
    lines.push(Line::plain(format!("{} {request}", clock(began))));
    let checks = world.now().since(began).0 / CHECK_INTERVAL.0;
    let leader = world.meta_group(region(invocation, world)).and_then(|group| group.leader);
    let state = match leader {
        Some(leader) if checks > 0 && world.name(leader) != old_leader.full_name => {
            let new = world.short_name(leader);
            let at = clock(began + CHECK_INTERVAL * checks);
            lines.push(Line::plain(format!("{at} New leader elected {}", quoted(new))));
            CommandState::Done
        }
        _ if checks >= MAX_CHECKS => {
            lines.push(Line::error("the meta group did not elect a new leader in time"));
            CommandState::Failed
        }
        _ => CommandState::Running,
    };
    let wakes_at = (state == CommandState::Running).then(|| began + CHECK_INTERVAL * (checks + 1));
    CommandProgress { output: Output::new(lines, state), wakes_at }
}

/// Returns the input that makes a successor take over, and records the current leader in the invocation.
fn hand_over(invocation: &mut Invocation, world: &World) -> Result<Input, &'static str> {
    if invocation.domain().is_some() {
        return Err("step-down takes no JetStream domain; choose the region with --context");
    }
    let group =
        world.meta_group(region(invocation, world)).ok_or("a single server has no meta group")?;
    let leader = group.leader.ok_or("cluster has no current leader")?;
    let successor = successor(invocation, leader, world).ok_or(
        "no other server is up to date and fits the placement; see 'nats server report jetstream'",
    )?;
    invocation.circumstances.old_meta_leader = Some(MetaLeader {
        short_name: world.short_name(leader).to_owned(),
        full_name: world.name(leader).to_owned(),
        group_size: group.servers,
    });
    Ok(TAKE_OVER.for_stream(world.name(successor), None))
}

fn region(invocation: &Invocation, world: &World) -> ClusterId {
    let name = invocation.circumstances.region.as_deref();
    name.and_then(|name| world.cluster_id(name)).unwrap_or(ClusterId::FIRST)
}

/// Returns the first follower that is up to date and fits the line's `--host`, `--cluster` and `--tags`.
fn successor(invocation: &Invocation, leader: ProcId, world: &World) -> Option<ProcId> {
    let raft = world.server(leader)?.meta()?;
    let mut followers = world.servers().filter(|(id, state, _)| {
        let is_member = world.jetstream_of(*id) == world.jetstream_of(leader);
        is_member && *id != leader && *state == ProcState::Up && raft.is_current(id.0, world.now())
    });
    let found = followers.find(|(id, _, server)| {
        let config = server.config();
        let has_tag = |tag: &String| config.tags.get(id).is_some_and(|tags| tags.contains(tag));
        invocation.text("host").is_none_or(|host| *host == *config.name || host == world.name(*id))
            && invocation.text("cluster").is_none_or(|cluster| *cluster == *config.cluster)
            && invocation.values("tags").iter().all(has_tag)
    });
    found.map(|(id, ..)| id)
}
