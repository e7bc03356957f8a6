//! `nats server cluster step-down`. The real CLI sends a request through the system account, which is not
//! simulated; so the leader gets the request as an input.

use crate::kernel::{ProcId, ProcState};
use crate::world::faults::TAKE_OVER;
use crate::world::{Input, World};

use super::format::{clock, quoted};
use super::line::Line;
use super::scripts::Invocation;

/// Returns the output of the line, and the input that makes the meta leader of its region step down.
///
/// # Errors
/// There is no leader, or no server that can follow it.
pub(super) fn step_down(line: &Invocation, world: &World) -> Result<(Vec<Line>, Input), String> {
    if line.domain().is_some() {
        return Err(
            "step-down takes no JetStream domain; choose the region with --context".to_owned()
        );
    }
    let region = line.text("@region").and_then(|name| world.cluster_index(name)).unwrap_or(0);
    let group = world.meta_group(region).ok_or("a single server has no meta group")?;
    let leader = group.leader.ok_or("cluster has no current leader")?;
    let successor = successor(line, leader, world).ok_or(
        "no other server is up to date and fits the placement; see 'nats server report jetstream'",
    )?;
    let (old, new) = (world.short_name(leader), world.short_name(successor));
    let (now, peers) = (clock(world.now()), group.servers);
    let old = quoted(old);
    let lines = vec![
        Line::plain(format!(
            "{now} Requesting leader step down of {old} in a {peers} peer RAFT group"
        )),
        Line::hint(format!(
            "It hands over to {new}. See the result: `nats server report jetstream`"
        )),
    ];
    Ok((lines, TAKE_OVER.of(world.name(successor), None)))
}

/// Returns the first follower that is up to date and fits the line's `--host`, `--cluster` and `--tags`.
fn successor(line: &Invocation, leader: ProcId, world: &World) -> Option<ProcId> {
    let raft = world.server(leader)?.meta()?;
    let mut followers = world.servers().filter(|(id, state, _)| {
        let is_member = world.jetstream_of(*id) == world.jetstream_of(leader);
        is_member && *id != leader && *state == ProcState::Up && raft.is_current(id.0, world.now())
    });
    let found = followers.find(|(id, _, server)| {
        let config = server.config();
        let has_tag = |tag: &String| config.tags.get(id).is_some_and(|tags| tags.contains(tag));
        line.text("host").is_none_or(|host| *host == *config.name || host == world.name(*id))
            && line.text("cluster").is_none_or(|cluster| *cluster == *config.cluster)
            && line.all("tags").iter().all(has_tag)
    });
    found.map(|(id, ..)| id)
}
