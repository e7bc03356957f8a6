//! Renames a consumer whose stream and name also exist in another JetStream domain. Only then does a name
//! matter: the subject of an ack has both names, but not the domain.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{Behaviour, Call, Draft};

use super::configs::{Owner, for_each_config, recorded_configs};
use super::field::ConfigTarget;
use super::kind::{ChangeKind, Scope, Visitor, Wording};
use super::plan::Plan;
use super::thing::Thing;
use super::value::{Value, ValueType};

/// Appends the name of its cluster to the name of a consumer. The target is `cluster/STREAM/consumer`.
pub static CONSUMER_NAME: ChangeKind = ChangeKind {
    name: "consumer_name",
    title: "Consumer name",
    value_type: ValueType::Choice(&["unique"]),
    ready: &["unique"],
    label: Wording::Text("with different consumer names"),
    question: Wording::Text("{thing} had a name of its own"),
    note: "If a stream and its consumer have the same names in two domains, an ack for one consumer can \
        also reach the other.",
    scope: Scope::Run { thing: Thing::Configured(&[Owner::Consumer]), visit },
};

fn visit(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    let consumers = recorded_configs(plan).iter().filter(|it| it.owner == Owner::Consumer);
    let ids: BTreeSet<&str> = consumers.map(|it| it.target.as_str()).collect();
    let without_cluster = |id| ConfigTarget::parse(id).map(|it| (it.stream, it.consumer));
    let mut uses: BTreeMap<_, usize> = BTreeMap::new();
    for id in &ids {
        *uses.entry(without_cluster(id)).or_default() += 1;
    }
    let mut wanted = None;
    for id in ids {
        let has_namesake = uses.get(&without_cluster(id)).is_some_and(|count| *count > 1);
        if has_namesake && visitor.visit_value(id, None, &Value::AsRecorded).is_some() {
            wanted = Some(id.to_owned());
        }
    }
    if let Some(id) = wanted {
        rename(plan, &id);
    }
}

/// Renames a consumer in its configuration, in the calls that use it, and in its workers.
fn rename(plan: &mut Plan, id: &str) {
    let Some(ConfigTarget { cluster, stream, consumer: Some(old) }) = ConfigTarget::parse(id)
    else {
        return;
    };
    let new = format!("{old}-{cluster}");
    for_each_config(plan, |place, config| {
        for (key, value) in config {
            if place.target == id && ["name", "durable_name"].contains(&key.as_str()) {
                *value = new.clone().into();
            }
        }
    });
    plan.for_each_call(|place, call| {
        if place.cluster != cluster {
            return;
        }
        match call {
            Call::Api { subject, .. } | Call::Request { message: Draft { subject, .. }, .. }
                if subject.contains(".API.CONSUMER.") =>
            {
                let mut tokens: Vec<&str> = subject.split('.').collect();
                if let Some(index) = tokens.windows(2).position(|names| names == [stream, old]) {
                    tokens[index + 1] = &new;
                    *subject = tokens.join(".");
                }
            }
            Call::Next { stream: its_stream, consumer, .. }
            | Call::Consume { stream: its_stream, consumer: Some(consumer), .. }
                if its_stream == stream && consumer == old =>
            {
                consumer.clone_from(&new);
            }
            _ => {}
        }
    });
    plan.for_each_behaviour(|place, behaviour| {
        if let Behaviour::Worker(worker) = behaviour
            && place.cluster == cluster
            && worker.stream == stream
            && worker.consumer == old
        {
            worker.consumer.clone_from(&new);
        }
    });
}
