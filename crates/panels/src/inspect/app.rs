//! An application: its connection, its operations with their outcomes, and the messages it received.

use std::sync::Arc;

use windtunnel_captions::{describe_call, kv, object};
use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::app_config::{AppSetting, Job, KvApp, KvAppData};
use windtunnel_engine::client::{
    Activity, Behaviour, Call, CallOutcome, Client, Counters, OpId, OpRecord,
};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::nats::api::{ApiError, PubAck};
use windtunnel_engine::nats::{Answerer, Message};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{ClusterId, Input, Role, World};
use windtunnel_events::kinds::went_wrong;
use windtunnel_menus::buttons::publish_action;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::{
    Action, Inspection, InspectorActionKind, Row, Section, SettingRow, SettingsPanel, Stat, Tab,
    Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::apps::activity;
use windtunnel_query::format::age;
use windtunnel_query::names::Names;
use windtunnel_text::{count, escaped, grouped, short};

use super::parts::{
    MAX_DATA_CHARS, MAX_TABLE_ROWS, badge, fact, facts, linked_fact, note, process_actions,
    process_fact, row, server_fact, stat, state_badge, table,
};

/// The highest number of characters of a setting: enough for any list of subjects. Only the text of a
/// publisher can be longer.
const MAX_SETTING_CHARS: usize = 70_000;

pub(super) fn inspect(names: Names<'_>, process: ProcId) -> Option<Inspection> {
    let world = names.world();
    if names.is_server(process) || world.is_removed(process) || world.name(process).is_empty() {
        return None;
    }
    let state = world.sim().state(process);
    let client = world.client(process);
    let server = world.connected_to(process);
    let program = world.program(process);
    let is_off = client.and_then(Client::activity) == Some(Activity::Off);
    let mut badges = vec![match (state, is_off) {
        (Some(ProcState::Up), true) => badge(SWITCHED_OFF, Tone::Muted),
        _ => state_badge(state),
    }];
    badges.push(match server {
        Some(server) => badge(format!("on {}", names.name(server)), Tone::Muted),
        None => badge("not connected", Tone::Fault),
    });
    Some(Inspection {
        place: format!("in {}", names.cluster(world.home_of(process).unwrap_or(ClusterId::FIRST))),
        badges,
        stats: match (client.and_then(Client::app), program) {
            (Some(app), _) => behaviour_stats(world, process, app.behaviour(), app.counters()),
            (None, Some(program)) => super::program::stats(program),
            (None, None) => call_stats(client),
        },
        tabs: match (client, program) {
            (_, Some(program)) => vec![super::program::tab(names, program, state?)],
            (Some(client), None) => client_tabs(names, process, client),
            (None, None) => vec![Tab {
                name: "Connection",
                sections: vec![note("A real program, connected from outside the simulation.")],
            }],
        },
        settings: client.and_then(|client| settings(world.name(process), client)),
        actions: actions(world, process),
        ..Inspection::new(Entity::App(process), "app", world.short_name(process).to_owned())
    })
}

fn client_tabs(names: Names<'_>, process: ProcId, client: &Client) -> Vec<Tab> {
    let mut tabs = Vec::from_iter(activity_tab(names, process, client));
    tabs.push(Tab { name: "Operations", sections: vec![operations(names, client)] });
    tabs.push(Tab { name: "Received", sections: vec![messages(names, client)] });
    tabs.push(Tab { name: "Connection", sections: vec![connection(names, client)] });
    tabs
}

fn call_stats(client: Option<&Client>) -> Vec<Stat> {
    let ops = || client.iter().flat_map(|client| client.ops()).map(|(_, op)| op);
    let outcomes = || ops().filter_map(|op| op.outcome.as_deref());
    vec![
        stat("open", client.map_or(0, Client::open_ops)),
        stat("done", outcomes().filter(|outcome| !went_wrong(outcome)).count()),
        stat("failed", outcomes().filter(|outcome| went_wrong(outcome)).count()),
        stat("received", grouped(ops().map(|op| op.received_total).sum())),
    ]
}

fn actions(world: &World, app: ProcId) -> Vec<Action> {
    let name = world.name(app);
    let client = world.client(app);
    let mut actions = Vec::from_iter(publish_action(world, app));
    actions.extend(switch_action(name, client));
    actions.extend(process_actions(name, world.short_name(app), world.sim().state(app)));
    let is_console = world.client_spec(app).is_some_and(|spec| spec.shown_role() == Role::Console);
    if world.program(app).is_some() || (client.is_some() && !is_console) {
        let input = Input::RemoveClient { client: name.to_owned() };
        actions.push(Action::new(format!("Remove {name}"), InspectorActionKind::Remove, input));
    }
    actions
}

/// Returns the action that switches an application's behaviour on or off.
fn switch_action(name: &str, client: Option<&Client>) -> Option<Action> {
    let on = client?.app()?.behaviour().is_running();
    let (label, kind, value) = if on {
        ("Switch off", InspectorActionKind::Off, "off")
    } else {
        ("Switch on", InspectorActionKind::On, "on")
    };
    let client = name.to_owned();
    let setting = "running".to_owned();
    let input = Input::ChangeSetting { client, setting, value: value.to_owned() };
    Some(Action::new(format!("{label} {name}"), kind, input))
}

/// Returns the counters of an application's behaviour. The counts of publishes come from the run's results.
fn behaviour_stats(
    world: &World,
    process: ProcId,
    behaviour: &Behaviour,
    counters: &Counters,
) -> Vec<Stat> {
    let number = |name, value| stat(name, grouped(value));
    let result = |name, count| number(name, world.count_of(process, count));
    match behaviour {
        // Without acks, a publisher knows only what it has sent, and its messages need not be for a stream.
        Behaviour::Publisher(publisher) if !publisher.acknowledged => {
            vec![number("sent", counters.published)]
        }
        Behaviour::Publisher(_) => vec![
            result("published", Count::Published),
            result("acked", Count::Acknowledged),
            result("rejected", Count::Rejected),
            result("no answer", Count::Unanswered),
        ],
        Behaviour::Worker(_) => vec![
            number("received", counters.received),
            number("finished", counters.finished),
            number("nak or term", counters.naks + counters.terminated),
            number("own crashes", counters.crashes),
        ],
        Behaviour::Subscriber(_) => vec![number("received", counters.received)],
        Behaviour::Kv(app) if app.job == Job::Config => vec![number("received", counters.received)],
        Behaviour::Kv(_) => vec![
            result("written", Count::Acknowledged),
            result("rejected", Count::Rejected),
            result("no answer", Count::Unanswered),
        ],
    }
}

/// Returns the tab with an application's current activity and the messages that it holds.
fn activity_tab(names: Names<'_>, process: ProcId, client: &Client) -> Option<Tab> {
    let program = client.app()?;
    let world = names.world();
    let cluster = world.cluster_of(process).unwrap_or(ClusterId::FIRST);
    let mut sections = Vec::new();
    if let Some(words) = activity::describe(client) {
        let mut list = vec![fact("now", words)];
        for (task, how) in activity::held_tasks(client, world.now()) {
            let entity = Entity::message(cluster, &task.stream, task.seq);
            let name = format!("message {}", task.seq);
            list.push(linked_fact(&name, format!("{}, {how}", task.subject), entity));
        }
        sections.push(facts("", list));
    }
    if let (Some(known), Behaviour::Kv(app)) = (program.kv_data(), &**program.behaviour()) {
        sections.extend(bucket_as_seen(names, cluster, app, known));
    }
    Some(Tab { name: "Now", sections })
}

/// Returns the application's view of its bucket, which may be out of date.
fn bucket_as_seen(
    names: Names<'_>,
    cluster: ClusterId,
    app: &KvApp,
    known: KvAppData<'_>,
) -> Vec<Section> {
    let now = names.world().now();
    let name: Arc<str> = format!("KV_{}", app.bucket).into();
    let exists = names.world().stream(cluster, &name).is_some();
    let bucket = if exists {
        linked_fact("bucket", &app.bucket, Entity::Stream { cluster, name })
    } else {
        fact("bucket", format!("{}: does not exist", app.bucket))
    };
    let optional = |name, value: Option<String>| fact(name, value.as_deref().unwrap_or("none"));
    let list = match app.job {
        Job::Config => {
            let values = known.values.iter();
            let rows = values.map(|(key, value)| row(vec![key.clone(), value.clone()])).collect();
            let empty = "No configuration read yet.";
            let config_table = table("Its configuration", vec!["Key", "Value"], rows, empty);
            return vec![facts("", vec![bucket, fact("watches", &app.key)]), config_table];
        }
        Job::Service => vec![bucket],
        Job::Elector => vec![
            bucket,
            fact("leader", if known.leads.is_some() { "yes, as far as it knows" } else { "no" }),
            optional("its revision", known.leads.map(|(seq, _)| seq.to_string())),
            optional(
                "renewed",
                known.leads.map(|(_, since)| format!("{} ago", age(now.since(since)))),
            ),
        ],
        Job::Counter => vec![
            bucket,
            optional("number read", known.seen.map(|(number, _)| number.to_string())),
            optional("at revision", known.seen.and_then(|(_, seq)| seq).map(|seq| seq.to_string())),
            fact("checks the revision", if app.safe { "yes" } else { "no, it overwrites" }),
        ],
    };
    vec![facts("What it knows", list)]
}

/// Returns the settings of an application's behaviour.
fn settings(name: &str, client: &Client) -> Option<SettingsPanel> {
    let behaviour = client.app()?.behaviour();
    let row = |setting: AppSetting| {
        Some(SettingRow {
            setting,
            value: short(&behaviour.get(setting.name).ok()?, MAX_SETTING_CHARS),
        })
    };
    let settings = behaviour.settings().into_iter().filter(|setting| setting.name != "running");
    Some(SettingsPanel {
        client: name.to_owned(),
        kind: behaviour.kind(),
        settings: settings.filter_map(row).collect(),
    })
}

/// Returns the table of a client's operations, newest first.
fn operations(names: Names<'_>, client: &Client) -> Section {
    let now = names.world().now();
    let tone = |outcome| if went_wrong(outcome) { Tone::Fault } else { Tone::Ack };
    let rows = client.ops().rev().map(|(id, op)| Row {
        tone: op.outcome.as_deref().map(tone),
        ..row(vec![
            id.0.to_string(),
            call_text(&op.call),
            state_text(op),
            age(now.since(op.started)),
        ])
    });
    table("", vec!["No.", "Call", "Outcome", "Age"], rows.collect(), "No operations yet.")
}

/// Returns the table of messages that a client's subscriptions have received, newest first.
fn messages(names: Names<'_>, client: &Client) -> Section {
    let now = names.world().now();
    let mut received: Vec<(OpId, windtunnel_engine::kernel::Time, &Message)> = client
        .ops()
        .filter(|(_, op)| op.runs_until_cancelled())
        .flat_map(|(id, op)| op.received.iter().map(move |(at, message)| (id, *at, message)))
        .collect();
    received.sort_by_key(|(id, at, _)| (std::cmp::Reverse(*at), *id));
    let rows = received.into_iter().take(MAX_TABLE_ROWS).map(|(_, at, message)| {
        row(vec![
            message.subject.to_string(),
            escaped(&message.payload, MAX_DATA_CHARS),
            age(now.since(at)),
        ])
    });
    table("", vec!["Subject", "Data", "Age"], rows.collect(), "No messages received yet.")
}

fn connection(names: Names<'_>, client: &Client) -> Section {
    let mut list = vec![fact("name", client.name())];
    list.push(server_fact(names, "connected to", client.connection().connected_to(), "no server"));
    if let Some(server) = client.connection().connecting_to() {
        list.push(process_fact(names, "trying", server));
    }
    let servers: Vec<String> =
        client.connection().servers().iter().map(|server| names.name(*server)).collect();
    list.push(fact("tries in order", servers.join(", ")));
    for (op, subject) in client.subscriptions() {
        list.push(fact(&format!("subscription {}", op.0), subject));
    }
    facts("", list)
}

/// Describes a call in a few words.
pub(super) fn call_text(call: &Call) -> String {
    let caption = describe_call(CaptionBuilder::default(), call);
    caption.build().text().trim().trim_end_matches('.').to_owned()
}

fn state_text(op: &OpRecord) -> String {
    match &op.outcome {
        Some(outcome) => outcome_text(outcome),
        None if op.runs_until_cancelled() => {
            format!("{} so far", count(op.received_total, "message"))
        }
        None => "in progress".to_owned(),
    }
}

/// Describes the outcome of an operation in a few words.
fn outcome_text(outcome: &CallOutcome) -> String {
    match outcome {
        CallOutcome::Sent { messages } => format!("{} sent", count(*messages, "message")),
        CallOutcome::Acked { acks, retries } => {
            let last = acks.last().map_or_else(String::new, summarize_reply);
            match retries {
                0 => last,
                n => format!("{last} after {}", count(u64::from(*n), "retry")),
            }
        }
        CallOutcome::Replies(replies) => {
            let text = replies.first().map_or_else(String::new, summarize_reply);
            match replies.len() {
                0 | 1 => text,
                n => format!("{text} and {} more", n - 1),
            }
        }
        CallOutcome::Fetched { messages, status } => {
            let got = count(messages.len() as u64, "message");
            match status {
                None => got,
                Some((code, text)) => format!("{got}, then {code} {text}"),
            }
        }
        CallOutcome::Refused(reply) => summarize_reply(reply),
        CallOutcome::Kv(Ok(result)) => kv::result_text(result),
        CallOutcome::Kv(Err(why)) => why.to_string(),
        CallOutcome::Object(Ok(result)) => object::result_text(result),
        CallOutcome::Object(Err(why)) => why.to_string(),
        CallOutcome::NoResponders => "no responders".to_owned(),
        CallOutcome::TimedOut { after, .. } => format!("timed out after {after}"),
        CallOutcome::Ended { messages } => format!("ended after {}", count(*messages, "message")),
        CallOutcome::Invalid(why) => format!("invalid: {why}"),
        CallOutcome::ConnectionLost => "connection lost".to_owned(),
    }
}

/// Summarises a JetStream reply in a few words. Any other reply is only shortened.
fn summarize_reply(reply: &Message) -> String {
    if let Some(error) = ApiError::in_answer(reply) {
        return format!("error: {}", error.description);
    }
    match PubAck::in_answer(reply) {
        Some(ack) if ack.seq > 0 => format!("stored in {} as message {}", ack.stream, ack.seq),
        _ if reply.answered_by == Some(Answerer::Api) => "done".to_owned(),
        _ => short(&reply.text(), MAX_DATA_CHARS),
    }
}
