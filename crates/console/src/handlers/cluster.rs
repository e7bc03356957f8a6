//! `nats stream cluster …`

use serde::Serialize;
use serde_json::json;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::response::SuccessResponse;
use windtunnel_engine::nats::api::{ClusterInfo, Placement, to_json_text};
use windtunnel_engine::nats::time::go_duration;

use super::run::ApiFailure;
use super::show::{Detail, stream};
use super::stream::{info, pick};
use super::{HandlerResult, HandlerRun, Invocation};
use crate::format::quoted;

/// The number of checks for a new leader, and the pause before each, as in the CLI.
const MAX_CHECKS: usize = 10;
const CHECK_INTERVAL: Span = Span::millis(500);

/// `nats stream cluster step-down`
pub(crate) fn step_down(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let before = pick(run, invocation, "could not load Stream")?;
    let name = before.config.name.clone();
    let group = before.cluster.unwrap_or_default();
    if group.replicas.is_empty() {
        return Err(run.fail(format!("stream {} is not clustered", quoted(&name))));
    }
    if group.leader.is_empty() && !invocation.is_on("force") {
        return Err(run.fail(format!("stream {} has no current leader", quoted(&name))));
    }
    let leader = if group.leader.is_empty() { "<unknown>".to_owned() } else { group.leader };
    let peers = group.replicas.len() + 1;
    run.log(format!(
        "Requesting leader step down of {} for stream {} in a {peers} peer cluster group",
        quoted(&leader),
        quoted(&name)
    ));
    let endpoint = format!("STREAM.LEADER.STEPDOWN.{name}");
    run.api::<SuccessResponse>("", &endpoint, preferred_leader_body(invocation))?;
    let reload = |run: &mut HandlerRun<'_>| info(run, &name);
    let elected = watch_election(run, &leader, MAX_CHECKS, "Stream", reload, |it| &it.cluster)?;
    let Some(latest_info) = elected else {
        let name = quoted(&name);
        return Err(run.fail(format!("stream {name} did not elect a new leader in time")));
    };
    run.print("");
    run.print_all(stream(&latest_info, Detail::Full));
    Ok(())
}

/// `nats stream cluster peer-remove`
pub(crate) fn peer_remove(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let found = pick(run, invocation, "could not load Stream")?;
    let name = &found.config.name;
    let replicas = found.cluster.as_ref().map_or(0, |group| group.replicas.len());
    if replicas == 0 && !invocation.is_on("force") {
        let why =
            "removing the only peer on a stream will result in data loss, use --force to force";
        return Err(run.fail(why));
    }
    let peer = invocation.word(1);
    let body = json!({ "peer": peer }).to_string();
    let peer = quoted(peer);
    run.log(format!("Removing peer {peer}"));
    run.api::<SuccessResponse>("", &format!("STREAM.PEER.REMOVE.{name}"), body)?;
    run.log(format!("Requested removal of peer {peer}"));
    Ok(())
}

/// Returns the body of a step-down request, with the preferred leader if the line names one.
pub(super) fn preferred_leader_body(invocation: &Invocation) -> String {
    #[derive(Serialize)]
    struct Body {
        placement: Placement,
    }
    let Some(server) = invocation.text("preferred") else { return String::new() };
    let placement = Placement { preferred: server.to_owned(), ..Placement::default() };
    to_json_text(&Body { placement })
}

/// Checks repeatedly for a new leader, prints each result, and returns the first info that has one.
pub(super) fn watch_election<T>(
    run: &mut HandlerRun<'_>,
    old_leader: &str,
    tries: usize,
    kind: &str,
    load_info: impl Fn(&mut HandlerRun<'_>) -> HandlerResult<Result<T, ApiFailure>>,
    group_of: fn(&T) -> &Option<ClusterInfo>,
) -> HandlerResult<Option<T>> {
    let began = run.now();
    for _ in 0..tries {
        run.pause(CHECK_INTERVAL);
        let info = match load_info(run)? {
            Ok(info) => info,
            Err(why) => {
                run.log(format!("Failed to retrieve {kind} State: {why}"));
                continue;
            }
        };
        let leader = group_of(&info).as_ref().map_or("", |group| &group.leader);
        if leader.is_empty() {
            run.log("No leader elected");
        } else if leader != old_leader {
            run.log(format!("New leader elected {}", quoted(leader)));
            return Ok(Some(info));
        }
    }
    let waited = go_duration(run.now().since(began).as_nanos());
    let times = if tries == 1 { "once".to_owned() } else { format!("{tries} times") };
    run.hint(format!("Checked {times} in {waited}."));
    Ok(None)
}
