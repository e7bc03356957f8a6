//! The replicas and the storage of a stream, a bucket or an object store.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::client::{Call, kv, object};
use crate::nats::api::Storage;
use crate::world::what_if::run::{Run, jetstream_name, links};

use super::kind::{ChangeKind, Visitor, check_switch, in_cluster};
use super::plan::{Plan, api_subject, edit_body};

/// Sets the number of replicas. The target is `cluster/NAME`.
pub(super) static REPLICAS: ChangeKind = ChangeKind {
    name: "replicas",
    title: "Replicas",
    caveat: |replicas| match replicas {
        1 => {
            "With one replica, the leader waits for no follower, so acks come sooner. If a fault follows \
             a publish closely, the ack can come before it."
        }
        _ => "",
    },
    ready: &[1, 2, 3, 4, 5],
    format: |replicas| format!("R{replicas}"),
    label: |replicas| format!("with R{replicas}"),
    subject: in_cluster,
    parse: None,
    check: check_replicas,
    visit: |plan, visitor| {
        for_each_stream(plan, |target, action, config| {
            if let Some(replicas) = visitor.visit(target, action, config.replicas) {
                config.replicas = replicas;
            }
        });
    },
};

/// Sets the storage to file (value 0) or memory (value 1). The target is `cluster/NAME`.
pub(super) static STORAGE: ChangeKind = ChangeKind {
    name: "storage",
    title: "Storage",
    caveat: |_| "",
    ready: &[0, 1],
    format: |value| storage_name(value == 1).to_owned(),
    label: |value| format!("with {} storage", storage_name(value == 1)),
    subject: in_cluster,
    parse: None,
    check: check_switch,
    visit: visit_storage,
};

/// The settings of a stream that can be changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Config {
    replicas: u64,
    pub(super) in_memory: bool,
}

const fn storage_name(in_memory: bool) -> &'static str {
    if in_memory { "memory" } else { "file" }
}

fn check_replicas(run: &Run, target: &str, replicas: u64) -> Result<(), String> {
    let name = target.split('/').next().unwrap_or_default();
    let clusters = run.clusters();
    let cluster = clusters.iter().find(|cluster| cluster.name == name);
    let servers = cluster.map_or(1, |cluster| cluster.servers.len() as u64);
    if (1..=servers).contains(&replicas) {
        return Ok(());
    }
    Err(format!("Each replica needs a server: {name} has room for 1 to {servers}."))
}

fn visit_storage(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    for_each_stream(plan, |target, action, config| {
        if let Some(value) = visitor.visit(target, action, config.in_memory.into()) {
            config.in_memory = value == 1;
        }
    });
}

/// Lets a function edit the configuration in each call that creates or updates a stream. It gets the stream
/// as `cluster/NAME`, and the index of the input. In a super-cluster, that is the cluster in which the stream
/// begins, wherever it moves and whoever asks.
pub(super) fn for_each_stream(
    plan: &mut Plan,
    mut edit: impl FnMut(&str, Option<usize>, &mut Config),
) {
    let links = links(&plan.topology, plan.inputs.iter().flatten());
    let mut targets: BTreeMap<(String, String), String> = BTreeMap::new();
    plan.for_each_call(|place, call| {
        let own_jetstream = jetstream_name(&links, place.cluster);
        // Returns the new configuration, if there is one.
        let mut apply_edit = |name: &str, placed: Option<&str>, replicas: u64, in_memory: bool| {
            let placed = placed.filter(|cluster| jetstream_name(&links, cluster) == own_jetstream);
            let target = targets
                .entry((own_jetstream.to_owned(), name.to_owned()))
                .or_insert_with(|| format!("{}/{name}", placed.unwrap_or(place.cluster)));
            let before = Config { replicas: replicas.max(1), in_memory };
            let mut config = before;
            edit(target, place.action, &mut config);
            (config != before).then_some(config)
        };
        let storage =
            |new: Config| Some(if new.in_memory { Storage::Memory } else { Storage::File });
        match call {
            Call::Kv(op) if matches!(op.act, kv::OpKind::Add | kv::OpKind::Edit) => {
                let mut config = op.config.clone().unwrap_or_default();
                let in_memory = config.storage == Some(Storage::Memory);
                if let Some(new) = apply_edit(
                    &format!("KV_{}", op.bucket),
                    None,
                    config.replicas.into(),
                    in_memory,
                ) {
                    config.replicas = new.replicas as u32;
                    config.storage = storage(new);
                    op.config = Some(config);
                }
            }
            Call::Object(op) if op.act == object::OpKind::Add => {
                let mut config = op.config.clone().unwrap_or_default();
                let replicas = config.replicas.map_or(1, u64::from);
                let in_memory = config.storage == Some(Storage::Memory);
                if let Some(new) =
                    apply_edit(&format!("OBJ_{}", op.bucket), None, replicas, in_memory)
                {
                    config.replicas = Some(new.replicas as u32);
                    config.storage = storage(new);
                    op.config = Some(config);
                }
            }
            _ => {
                let Some(name) = configured_stream(call) else { return };
                edit_body(call, |fields| {
                    let replicas = fields.get("num_replicas").and_then(Value::as_u64).unwrap_or(1);
                    let in_memory =
                        fields.get("storage").is_some_and(|storage| storage == "memory");
                    let placed = fields.get("placement").and_then(|it| it.get("cluster")?.as_str());
                    if let Some(new) = apply_edit(&name, placed, replicas, in_memory) {
                        fields.insert("num_replicas".to_owned(), new.replicas.into());
                        fields.insert("storage".to_owned(), storage_name(new.in_memory).into());
                    }
                });
            }
        }
    });
}

/// Returns the stream that a call to the API creates or updates.
fn configured_stream(call: &Call) -> Option<String> {
    let (_, endpoint) = api_subject(call)?;
    let name = endpoint.strip_prefix("STREAM.CREATE.");
    name.or_else(|| endpoint.strip_prefix("STREAM.UPDATE.")).map(str::to_owned)
}
