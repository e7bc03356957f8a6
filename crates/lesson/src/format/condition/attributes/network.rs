//! The attributes of servers and apps, and of the links between them.

use windtunnel_console::describe_failed_call;
use windtunnel_engine::client::app_config::{Activity, Counters};
use windtunnel_engine::client::{Call, CallOutcome, Client, kv, object};
use windtunnel_engine::kernel::{Link, OneShotFault, ProcState};

use crate::format::kv_status::describe_kv_status;

use super::super::lookup::Lookup;
use super::super::selector::Selector;
use super::attribute::{Attribute, Meaning, count, exists, flag, number, one_of, span, text};

const PROCESS_STATE: Attribute = one_of("state", &["up", "down", "paused"], |it| {
    let word = match it.world.sim().state(it.process()?)? {
        ProcState::Up => "up",
        ProcState::Down => "down",
        ProcState::Paused => "paused",
    };
    Some(word.to_owned())
});

pub(super) const SERVER: &[Attribute] = &[
    PROCESS_STATE,
    text("meta-leader", |it| {
        let cluster = it.world.cluster_of(it.process()?)?;
        Some(it.server_name(it.world.meta_group(cluster)?.leader?))
    }),
];

pub(super) const APP: &[Attribute] = &[
    exists(|it| Some(it.process().is_some())),
    PROCESS_STATE,
    text("server", |it| Some(it.server_name(it.world.connected_to(it.process()?)?)))
        .with_meaning(Meaning::Server),
    text("cluster", |it| Some(it.world.cluster_name(it.world.connected_to(it.process()?)?))),
    count("open", |it| Some(it.client()?.open_ops() as u64)),
    count("received", |it| {
        // Skips the steps of a larger operation: what they receive is also counted in that operation.
        let top_level_ops = it.client()?.ops().filter(|(_, op)| op.part_of.is_none());
        let subscriptions = top_level_ops.filter(|(_, op)| op.runs_until_cancelled() && !op.own);
        let by_subscriptions: u64 = subscriptions.map(|(_, op)| op.received_total).sum();
        Some(by_subscriptions + counters(it)?.received)
    }),
    count("published", |it| Some(counters(it)?.published)),
    count("in-hand", |it| Some(it.client()?.app().map_or(0, |app| app.held_tasks().len()) as u64)),
    count("working-on", |it| match it.client()?.activity()? {
        Activity::Working { task, .. } => Some(task.seq),
        _ => None,
    }),
    count("unanswered", |it| Some(it.client()?.unanswered().last()?.delivery.stream_seq)),
    count("finished", |it| Some(counters(it)?.finished)),
    count("given-back", |it| Some(counters(it)?.naks)),
    count("terminated", |it| Some(counters(it)?.terminated)),
    text("says", |it| match it.client()?.activity()? {
        Activity::Kv(status) => Some(describe_kv_status(&status)),
        _ => None,
    }),
    text("got", |it| match last_ended_call(it.client()?, is_get)? {
        (_, CallOutcome::Kv(Ok(kv::KvResult::Entry(entry)))) => {
            Some(String::from_utf8_lossy(&entry.value).into_owned())
        }
        _ => None,
    }),
    number("got-revision", |it| match last_ended_call(it.client()?, is_get)? {
        (_, CallOutcome::Kv(Ok(kv::KvResult::Entry(entry)))) => Some(entry.revision),
        _ => None,
    })
    .with_meaning(Meaning::Reply),
    text("downloaded", |it| match last_ended_call(it.client()?, is_download)? {
        (Call::Object(op), outcome) if is_success(outcome) => Some(op.name.clone()),
        _ => None,
    }),
    flag("loses-ack", |it| {
        let app = it.process()?;
        Some(it.world.sim().one_shots().any(|armed| armed == (app, OneShotFault::Lose)))
    }),
    text("error", |it| {
        let (call, outcome) = last_ended_call(it.client()?, is_on_bucket_or_store)?;
        if is_success(outcome) { None } else { Some(describe_failed_call(call, outcome)) }
    })
    .with_meaning(Meaning::Failure),
    text("setting", |it| it.client()?.app()?.behaviour().get(it.argument).ok())
        .with_argument("NAME")
        .with_meaning(Meaning::Setting),
];

pub(super) const LINK: &[Attribute] = &[
    span("latency", |it| Some(links(it)?.first()?.spec.latency)),
    one_of("state", &["up", "cut"], |it| {
        Some(if links(it)?.iter().any(|link| link.is_faulty()) { "cut" } else { "up" }.to_owned())
    }),
];

/// Returns the counters of an app; zeros if it has no behaviour.
fn counters(it: Lookup<'_>) -> Option<Counters> {
    Some(it.client()?.app().map(|app| *app.counters()).unwrap_or_default())
}

/// Returns the links between two servers, apps or clusters; nothing if there are none.
fn links(it: Lookup<'_>) -> Option<Vec<&Link>> {
    let Selector::Link(a, b) = it.thing else { return None };
    let world = it.world;
    let pairs =
        world.between(&world.full_name(a).ok()?, &world.full_name(b).ok()?).unwrap_or_default();
    let links: Vec<_> = pairs.iter().filter_map(|(a, b)| world.sim().link(*a, *b)).collect();
    if links.is_empty() { None } else { Some(links) }
}

/// Returns the app's last finished call of the wanted kind, with its outcome.
fn last_ended_call(client: &Client, is_wanted: fn(&Call) -> bool) -> Option<(&Call, &CallOutcome)> {
    let mut ended =
        client.ops().rev().filter_map(|(_, op)| Some((&*op.call, op.outcome.as_deref()?)));
    ended.find(|(call, _)| is_wanted(call))
}

fn is_get(call: &Call) -> bool {
    matches!(call, Call::Kv(op) if op.act == kv::OpKind::Get)
}

fn is_download(call: &Call) -> bool {
    matches!(call, Call::Object(op) if op.act == object::OpKind::Get)
}

fn is_on_bucket_or_store(call: &Call) -> bool {
    matches!(call, Call::Kv(_) | Call::Object(_))
}

const fn is_success(outcome: &CallOutcome) -> bool {
    matches!(
        outcome,
        CallOutcome::Kv(Ok(_)) | CallOutcome::Object(Ok(_)) | CallOutcome::Ended { .. }
    )
}
