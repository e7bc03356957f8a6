//! A built-in app as a program that behaves as it does.

use serde_json::{Value, json};
use windtunnel_engine::client::app_config::{
    Job, KvApp, Publisher, Source, Subscriber, Worker, WorkerMode,
};
use windtunnel_engine::client::{Behaviour, ConsumerDraft, Deliver};
use windtunnel_engine::kernel::{ProcId, Ratio, Span};
use windtunnel_engine::world::World;

use super::build::{key_code, number, payload, subscribe, wait};
use super::calls::{apps, consumer as pull, kv_apps};
use super::code::Code;
use super::config::options;
use super::configure::text;
use super::options::CONSUMER;
use super::snippet::KeyCall;
use super::template::Template;
use super::value::CallValue;

/// Returns the code of an app: its program, and then the call that it makes when it is switched off. Returns
/// nothing for an app without a behaviour, or with one that has no sample.
pub fn of_app(world: &World, process: ProcId) -> Vec<Code> {
    let Some(client) = world.client(process) else { return Vec::new() };
    let Some(app) = client.app() else { return Vec::new() };
    let mut codes: Vec<Code> = of_behaviour(client.name(), app.behaviour()).into_iter().collect();
    if let Behaviour::Kv(settings) = &**app.behaviour() {
        let revision = app.kv_data().and_then(|data| data.leads).map(|(revision, _)| revision);
        if settings.job == Job::Service || revision.is_some() {
            let key = settings.own_key(client.name());
            codes.push(key_code(&settings.bucket, &key, KeyCall::Delete, "", revision));
        }
    }
    codes.into_iter().map(|code| code.in_cluster(world, world.cluster_of(process))).collect()
}

/// Returns the program of an app with this name and behaviour.
pub fn of_behaviour(name: &str, behaviour: &Behaviour) -> Option<Code> {
    match behaviour {
        Behaviour::Publisher(settings) => publisher(name, settings),
        Behaviour::Worker(settings) => worker(settings),
        Behaviour::Subscriber(settings) => subscriber(settings),
        Behaviour::Kv(settings) => Some(kv_app(name, settings)),
    }
}

// The settings are named one by one below, so that a new one does not compile until it has a decision here.

fn publisher(name: &str, settings: &Publisher) -> Option<Code> {
    let Publisher {
        running: _,
        retries_until_ack: _,
        subject,
        text,
        size,
        every,
        limit,
        message_ids,
        acknowledged,
        retries,
        timeout,
    } = settings;
    let insists = settings.retries_without_limit();
    let values = vec![
        ("subject", Template::of_app(subject, name)?.into_text()),
        ("value", Template::of_app(text, name)?.into_payload()),
        ("every", wait(*every)),
    ];
    let id = Template::of_app("{{Name}}-{{Count}}", name)?.into_text();
    let call = if *acknowledged { &apps::PUBLISHER } else { &apps::CORE_PUBLISHER };
    let code = with_limit(Code::new(call, values), *limit)
        .with("size", (*size > 0).then(|| number((*size).into())))
        .when("unpadded", *size == 0)
        .with("id", message_ids.then_some(id))
        .with("timeout", timeout.map(wait))
        .when("options", *message_ids || timeout.is_some())
        .when("insists", insists)
        .with("retries", (!insists && *retries > 0).then(|| number((*retries).into())));
    Some(code)
}

fn with_limit(code: Code, limit: Option<u64>) -> Code {
    code.with("limit", limit.map(number))
        .with("end", limit.map(|limit| number(limit.saturating_add(1))))
        .when("endless", limit.is_none())
}

/// Returns `None` for a worker in a queue group, and for one that fetches while it still works.
fn worker(settings: &Worker) -> Option<Code> {
    let Worker {
        running: _,
        // A supervisor restarts an app, and not its own code.
        restart: _,
        stream,
        consumer,
        mode,
        create,
        processing,
        crash,
        crash_on,
        nak,
        nak_delay,
        term,
        in_progress,
        batch,
        max_in_hand,
    } = settings;
    if *mode == WorkerMode::Queue || max_in_hand > batch {
        return None;
    }
    let interval = in_progress.map_or(0, Span::as_nanos);
    let signals = processing.as_nanos().saturating_sub(1).checked_div(interval).unwrap_or(0);
    let values = vec![
        ("stream", text(stream)),
        ("consumer", text(consumer)),
        ("batch", number((*max_in_hand).into())),
        ("interval", wait(Span(interval))),
        ("rest", wait(Span(processing.as_nanos() - signals * interval))),
    ];
    let nak = chance(*nak);
    let delay = nak_delay.filter(|_| nak.is_some()).map(wait);
    let fields = create.as_deref().map(|draft| options(&CONSUMER, &consumer_config(draft), None));
    let code = Code::new(&apps::WORKER, values)
        .with("fields", fields.map(CallValue::Fields))
        .with("signals", (signals > 0).then(|| number(signals)))
        .when("crashes", crash.numerator > 0 || !crash_on.is_empty())
        .when("immediate", nak.is_some() && delay.is_none())
        .with("delay", delay)
        .with("nak", nak)
        .with("term", chance(*term));
    Some(Code { answer: Some(&apps::PROCESS), ..code })
}

/// Returns a probability, unless it is zero.
fn chance(ratio: Ratio) -> Option<CallValue> {
    let probability = f64::from(ratio.numerator) / f64::from(ratio.denominator.max(1));
    (ratio.numerator > 0 && ratio.denominator > 0).then(|| CallValue::Json(json!(probability)))
}

/// Returns the configuration of the consumer that a worker creates.
fn consumer_config(draft: &ConsumerDraft) -> Value {
    let mut config = start_options(draft.deliver);
    config["ack_policy"] = json!("explicit");
    // The other fields of a draft have the names of the API.
    for (name, value) in json!(draft).as_object().into_iter().flatten() {
        match (name.as_str(), draft.filters.as_slice()) {
            ("deliver", _) => {}
            ("filters", [filter]) => config["filter_subject"] = json!(filter),
            ("filters", filters) => config["filter_subjects"] = json!(filters),
            _ => config[name] = value.clone(),
        }
    }
    config
}

fn start_options(deliver: Deliver) -> Value {
    match deliver {
        Deliver::Sequence(start) => {
            json!({ "deliver_policy": "by_start_sequence", "opt_start_seq": start })
        }
        policy => json!({ "deliver_policy": policy }),
    }
}

/// Returns `None` for a subscriber with several filters, or with an ephemeral consumer that it acknowledges.
fn subscriber(settings: &Subscriber) -> Option<Code> {
    match &settings.source {
        Source::Core { subject, queue } => Some(subscribe(subject, queue.as_deref(), None)),
        Source::Ordered { stream, filters, deliver, pull: _ } => match filters.as_slice() {
            [] => Some(ordered_read(stream, ">", *deliver)),
            [filter] => Some(ordered_read(stream, filter, *deliver)),
            _ => None,
        },
        Source::Ephemeral { .. } => None,
    }
}

/// Returns the code that reads a stream with an ordered consumer.
pub(super) fn ordered_read(stream: &str, subject: &str, deliver: Deliver) -> Code {
    let mut fields = options(&CONSUMER, &start_options(deliver), None);
    // The client chooses that.
    fields.retain(|field| field.key() != "ack_policy");
    let (start, sequence) = match deliver {
        Deliver::All => ("all", 0),
        Deliver::Last => ("last", 0),
        Deliver::New => ("new", 0),
        Deliver::LastPerSubject => ("each", 0),
        Deliver::Sequence(sequence) => ("sequence", sequence),
    };
    let values = vec![
        ("stream", text(stream)),
        ("subject", text(subject)),
        ("fields", CallValue::Fields(fields)),
        (start, number(sequence)),
    ];
    Code::new(&pull::READ, values)
}

fn kv_app(name: &str, settings: &KvApp) -> Code {
    let KvApp { running: _, job, bucket, key: _, value, every, think, ttl, safe, limit } = settings;
    let key = settings.own_key(name);
    let code = |call| {
        Code::new(
            call,
            vec![("bucket", text(bucket)), ("key", text(&key)), ("every", wait(*every))],
        )
    };
    match job {
        Job::Config => key_code(bucket, &key, KeyCall::Watch, "", None),
        Job::Service => code(&kv_apps::SERVICE).with("value", Some(payload(value))),
        Job::Elector => {
            code(&kv_apps::ELECTOR).with("value", Some(payload(name))).with("ttl", ttl.map(wait))
        }
        Job::Counter => {
            // A counter skips each turn that comes while it thinks.
            let overlap = think.as_nanos().checked_rem(every.as_nanos()).unwrap_or(0);
            with_limit(code(&kv_apps::COUNTER), *limit)
                .with("think", Some(wait(*think)))
                .with("rest", Some(wait(Span(every.as_nanos() - overlap))))
                .when(if *safe { "safe" } else { "unsafe" }, true)
        }
    }
}
