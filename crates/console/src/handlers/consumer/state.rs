//! `nats consumer info`, `state`, `pause`, `resume`, `reset`, `unpin` and `cluster step-down`.

use serde_json::json;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::response::{EmptyResponse, SuccessResponse};
use windtunnel_engine::nats::api::{
    ClientTime, ConsumerInfo, ConsumerPauseResponse, PriorityPolicy, to_json_text,
};
use windtunnel_engine::nats::time::utc;

use super::config::parse_pause_end;
use super::{load, pick, show};
use crate::format::{date_time, quoted};
use crate::handlers::cluster::{preferred_leader_body, watch_election};
use crate::handlers::show::Detail;
use crate::handlers::stream::confirm;
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// The number of checks for a new leader, as in the CLI.
const MAX_CHECKS: usize = 5;
/// The duration of a pause that the CLI suggests.
const DEFAULT_PAUSE: Span = Span::secs(3_600);

/// `nats consumer info`
pub(crate) fn info(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    print_info(run, invocation, Detail::Full)
}

/// `nats consumer state`
pub(crate) fn state(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    print_info(run, invocation, Detail::StateOnly)
}

fn print_info(run: &mut HandlerRun<'_>, invocation: &Invocation, detail: Detail) -> HandlerResult {
    let info = pick(run, invocation)?;
    run.print_json_or(&info, show::consumer(&info, detail));
    Ok(())
}

/// `nats consumer pause`
pub(crate) fn pause(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let info = pick(run, invocation)?;
    let until = match invocation.arg(2) {
        Some(text) => run.check("", parse_pause_end(text, run.now()))?,
        None => ClientTime::from(run.now() + DEFAULT_PAUSE),
    };
    confirm(run, &format!("Really pause Consumer {} > {}", info.stream_name, info.name))?;
    let ConsumerInfo { stream_name: stream, name, .. } = &info;
    let paused = send_pause(run, stream, name, Some(&until))?;
    if !paused.paused {
        return Err(run.fail("consumer failed to pause, perhaps a time in the past was given"));
    }
    let date = show::date(&paused.pause_until);
    let left = show::seconds(paused.pause_remaining);
    run.print(format!("Paused {stream} > {name} until {date} ({left})"));
    if invocation.arg(2).is_none() {
        run.hint("Paused for one hour, as the real CLI suggests.");
    }
    Ok(())
}

/// `nats consumer resume`
pub(crate) fn resume(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let info = pick(run, invocation)?;
    if !info.paused {
        return Err(run.fail("consumer is not paused"));
    }
    confirm(run, &format!("Really resume Consumer {} > {}", info.stream_name, info.name))?;
    let ConsumerInfo { stream_name: stream, name, .. } = &info;
    send_pause(run, stream, name, None)?;
    let left = Span(u64::try_from(info.pause_remaining).unwrap_or(0));
    let until = date_time(utc(info.ts.0.unwrap_or(run.now()) + left));
    run.print(format!(
        "Consumer {stream} > {name} was resumed while previously paused until {until}"
    ));
    Ok(())
}

fn send_pause(
    run: &mut HandlerRun<'_>,
    stream: &str,
    name: &str,
    until: Option<&ClientTime>,
) -> HandlerResult<ConsumerPauseResponse> {
    let body = until.map(|until| to_json_text(&json!({ "pause_until": until })));
    run.api("", &format!("CONSUMER.PAUSE.{stream}.{name}"), body.unwrap_or_default())
}

/// `nats consumer reset`
pub(crate) fn reset(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let info = pick(run, invocation)?;
    confirm(run, "Really reset the consumer")?;
    let body = invocation.number("sequence").map(|seq| json!({ "seq": seq }).to_string());
    let endpoint = format!("CONSUMER.RESET.{}.{}", info.stream_name, info.name);
    let after: ConsumerInfo = run.api("", &endpoint, body.unwrap_or_default())?;
    run.print_all(show::consumer(&after, Detail::StateOnly));
    Ok(())
}

/// `nats consumer unpin`
pub(crate) fn unpin(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let info = pick(run, invocation)?;
    if info.config.priority_policy != PriorityPolicy::PinnedClient {
        return Err(run.fail("consumer is not a pinned priority consumer"));
    }
    let pinned = info.priority_groups.iter().filter(|group| !group.pinned_client_id.is_empty());
    let groups: Vec<&str> = pinned.map(|group| group.group.as_str()).collect();
    let group = match (invocation.arg(2), groups.as_slice()) {
        (_, []) => return Err(run.fail("no priority groups have pinned clients")),
        (Some(group), _) => group,
        (None, [one]) => one,
        (None, several) => {
            run.select("Select a Group", several)?;
            let stop = run.fail("cannot prompt for user input without a terminal");
            run.hint(format!("Name one of the groups: {}.", several.join(", ")));
            return Err(stop);
        }
    };
    let ConsumerInfo { stream_name: stream, name, .. } = &info;
    confirm(run, &format!("Really unpin the client of Consumer {stream} > {name}"))?;
    let endpoint = format!("CONSUMER.UNPIN.{stream}.{name}");
    run.api::<EmptyResponse>("", &endpoint, to_json_text(&json!({ "group": group })))?;
    let client = info.priority_groups.iter().find(|state| state.group == group);
    let client = client.map(|state| state.pinned_client_id.as_str()).unwrap_or_default();
    run.print(format!("Unpinned client {client} from Priority Group {stream} > {name} > {group}"));
    Ok(())
}

/// `nats consumer cluster step-down`
pub(crate) fn step_down(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let ConsumerInfo { stream_name: stream, name, cluster, .. } = pick(run, invocation)?;
    let group = cluster.unwrap_or_default();
    if group.replicas.is_empty() {
        let stream = quoted(&stream);
        let name = quoted(&name);
        return Err(run.fail(format!("consumer {stream} > {name} is not clustered")));
    }
    if group.leader.is_empty() && !invocation.is_on("force") {
        return Err(run.fail("consumer has no current leader"));
    }
    let leader = if group.leader.is_empty() { "<unknown>".to_owned() } else { group.leader };
    let peers = group.replicas.len() + 1;
    run.log(format!(
        "Requesting leader step down of {} in a {peers} peer RAFT group",
        quoted(&leader)
    ));
    let endpoint = format!("CONSUMER.LEADER.STEPDOWN.{stream}.{name}");
    run.api::<SuccessResponse>("", &endpoint, preferred_leader_body(invocation))?;
    let reload = |run: &mut HandlerRun<'_>| load(run, &stream, &name);
    let elected = watch_election(run, &leader, MAX_CHECKS, "Consumer", reload, |it| &it.cluster)?;
    let Some(latest_info) = elected else {
        return Err(run.fail("consumer did not elect a new leader in time"));
    };
    run.print("");
    run.print_all(show::consumer(&latest_info, Detail::Full));
    Ok(())
}
