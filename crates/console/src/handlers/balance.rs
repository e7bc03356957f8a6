//! `nats stream cluster balance` and `nats consumer cluster balance`: spread leaders over the servers.
//!
//! The real CLI chooses the streams to move and their new leaders at random. This console takes the first
//! stream by name that can move, and the server that is furthest below its share.

use std::collections::BTreeMap;

use serde_json::Value;
use windtunnel_engine::nats::api::response::SuccessResponse;
use windtunnel_engine::nats::api::{ClusterInfo, Placement};

use super::cluster::step_down_body;
use super::{HandlerResult, Invocation, Run, consumer, stream_find};

/// `nats stream cluster balance`
pub(crate) fn streams(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let found = stream_find::matching(run, invocation)?;
    if found.is_empty() {
        return Ok(());
    }
    let groups = found
        .into_iter()
        .map(|info| Entity { name: info.config.name.clone(), group: info.cluster })
        .collect();
    let moved = balance(run, groups, "stream", "STREAM.LEADER.STEPDOWN", "balance streams:")?;
    run.print(format!("Balanced {moved} streams."));
    Ok(())
}

/// `nats consumer cluster balance`
pub(crate) fn consumers(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let (stream, found) = consumer::list::matching(run, invocation)?;
    if found.is_empty() {
        run.print(format!("No consumers on {stream}"));
        return Ok(());
    }
    let groups =
        found.into_iter().map(|info| Entity { name: info.name, group: info.cluster }).collect();
    let endpoint = format!("CONSUMER.LEADER.STEPDOWN.{stream}");
    let error_context = format!("balance consumers on {stream} -");
    let moved = balance(run, groups, "consumer", &endpoint, &error_context)?;
    run.print(format!("Balanced {moved} consumers on {stream}"));
    Ok(())
}

/// A stream or consumer: its name and its replicas.
struct Entity {
    name: String,
    group: Option<ClusterInfo>,
}

/// A server: what it leads, and by how much that exceeds its share.
#[derive(Default)]
struct Peer<'a> {
    leads: Vec<&'a Entity>,
    offset: i64,
}

/// Asks servers that lead more than their share to step down in favour of others. Returns how many did.
fn balance(
    run: &mut Run<'_>,
    mut entities: Vec<Entity>,
    what: &str,
    endpoint: &str,
    error_context: &str,
) -> HandlerResult<u64> {
    check_server_version(run, error_context)?;
    entities.sort_by(|a, b| a.name.cmp(&b.name));
    let mut clusters: BTreeMap<&str, BTreeMap<&str, Peer<'_>>> = BTreeMap::new();
    for entity in &entities {
        // A stream without replicas has no other server to move to.
        let Some(group) = &entity.group else { continue };
        let peers = clusters.entry(&group.name).or_default();
        if group.leader.is_empty() {
            run.log(format!("Found entity without leader {}", entity.name));
        } else {
            peers.entry(&group.leader).or_default().leads.push(entity);
        }
        for replica in &group.replicas {
            peers.entry(&replica.name).or_default();
        }
    }
    for (name, peers) in clusters.iter_mut() {
        set_offsets(run, name, peers);
    }
    let mut moved = 0;
    for (name, peers) in clusters.iter_mut() {
        let servers: Vec<&str> = peers.keys().copied().collect();
        for from in servers {
            moved += move_leaders(run, peers, from, |run, entity: &str, to: &str| {
                run.log(format!("Moving {entity} to available server in cluster {name}"));
                let request = format!("Requesting leader '{from}' step down for {what} '{entity}'");
                run.log(format!("{request}. New preferred leader is {to}."));
                let body = step_down_body(Placement {
                    preferred: to.to_owned(),
                    cluster: (*name).to_owned(),
                    ..Placement::default()
                });
                let done = run.try_api::<SuccessResponse>(&format!("{endpoint}.{entity}"), body)?;
                let text = match &done {
                    Ok(_) => format!("Successful step down for {what} '{entity}'"),
                    Err(why) => format!("Unable to step down leader for  {entity} - {why}"),
                };
                run.log(text);
                Ok(done.is_ok())
            })?;
        }
    }
    Ok(moved)
}

/// Works out by how much each server of the cluster `name` exceeds its share, and logs that.
fn set_offsets(run: &mut Run<'_>, name: &str, peers: &mut BTreeMap<&str, Peer<'_>>) {
    let leads: usize = peers.values().map(|peer| peer.leads.len()).sum();
    let share = share(leads, peers.len());
    run.log(format!("Found cluster {name} with a balanced distribution of {share}"));
    let count = peers.len();
    run.log(format!("Cluster {name} has {count} available peers"));
    for (server, peer) in peers.iter_mut() {
        let leads = peer.leads.len();
        peer.offset = leads as i64 - share as i64;
        let offset = peer.offset;
        run.log(format!(
            "Nats server '{server}' is the lead of {leads} entities with a offset of {offset}"
        ));
    }
    run.log("");
}

/// Moves leaderships away from the server `from` while it leads more than its share and others lead less.
/// `request_step_down` asks it to hand one group to another server, and returns whether it did.
fn move_leaders(
    run: &mut Run<'_>,
    peers: &mut BTreeMap<&str, Peer<'_>>,
    from: &str,
    request_step_down: impl Fn(&mut Run<'_>, &str, &str) -> HandlerResult<bool>,
) -> HandlerResult<u64> {
    let Some(peer) = peers.get(from).filter(|peer| peer.offset > 0) else { return Ok(0) };
    let leads = peer.leads.clone();
    let mut excess = peer.offset;
    run.log(format!("Rebalancing server '{from}' with offset of {excess}"));
    let mut moved = 0;
    for Entity { name: entity, group } in leads {
        if excess <= 0 {
            break;
        }
        // Only a server with a replica can lead.
        let replicas = group.iter().flat_map(|group| &group.replicas).map(|peer| &*peer.name);
        let offset = |name: &str| peers.get(name).map_or(0, |peer| peer.offset);
        let to = replicas.filter(|name| offset(name) < 0).min_by_key(|name| (offset(name), *name));
        let Some(to) = to else { continue };
        if request_step_down(run, entity, to)? {
            excess -= 1;
            moved += 1;
            if let Some(peer) = peers.get_mut(to) {
                peer.offset += 1;
            }
        }
    }
    Ok(moved)
}

/// Returns the number of groups that each server should lead. If the division has a remainder, the CLI adds a
/// half and rounds up.
fn share(leads: usize, servers: usize) -> usize {
    match servers {
        0 => 0,
        servers if leads.is_multiple_of(servers) => leads / servers,
        servers => (2 * leads + servers).div_ceil(2 * servers),
    }
}

/// Checks that the servers support a preferred leader, as the CLI does first.
fn check_server_version(run: &mut Run<'_>, error_context: &str) -> HandlerResult {
    let account: Value = run.api("", "INFO", "")?;
    if account["api"]["level"].as_u64().unwrap_or(0) < 1 {
        let why = "invalid server version. Balancer requires server version 2.11.0 or higher";
        return Err(run.fail(format!("failed to {error_context} {why}")));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::share;

    #[test]
    fn the_share_is_the_even_one_or_a_little_more() {
        for (leads, servers, expected) in
            [(0, 0, 0), (9, 3, 3), (5, 1, 5), (10, 3, 4), (4, 3, 2), (5, 3, 3), (1, 3, 1)]
        {
            assert_eq!(share(leads, servers), expected, "{leads} over {servers}");
        }
    }
}
