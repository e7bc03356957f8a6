//! `Information for Stream …`: the block in which the CLI shows a stream.

use std::collections::BTreeMap;

use unicode_width::UnicodeWidthStr;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::{
    ClusterInfo, Compression, Discard, PersistMode, Retention, ServerTime, SourceInfo, Storage,
    StreamConfig, StreamInfo, StreamSource, SubjectTransform,
};
use windtunnel_engine::nats::time::utc;
use windtunnel_text::comma;

use crate::columns::Columns;
use crate::format::{api_duration, date_time, duration, ibytes};
use crate::width::align_right;

/// The prefix of the server's own metadata.
const SERVER_METADATA_PREFIX: &str = "_nats.";

/// The level of detail with which a stream or consumer is printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// The configuration, the cluster and the state.
    Full,
    /// The cluster and the state.
    StateOnly,
}

/// Returns the block of a stream.
pub(super) fn stream(info: &StreamInfo, detail: Detail) -> Vec<String> {
    let kind = if detail == Detail::StateOnly { "State" } else { "Information" };
    let name = &info.config.name;
    let mut block =
        Columns::new(format!("{kind} for Stream {name} created {}", date(info.created)));
    if detail == Detail::Full {
        add_config(&mut block, &info.config);
        block.blank();
    }
    if let Some(group) = info.cluster.as_ref().filter(|group| !group.name.is_empty()) {
        add_cluster(&mut block, group, info.ts);
        block.blank();
    }
    if let Some(mirror) = &info.mirror {
        block.title("Mirror Information");
        add_source_info(&mut block, mirror);
    }
    if !info.sources.is_empty() {
        block.title("Source Information");
        for source in &info.sources {
            add_source_info(&mut block, source);
            block.blank();
        }
    }
    add_state(&mut block, info);
    block.lines()
}

/// Formats a moment as date and time of day; if there is none, as the year 1, like Go.
pub(super) fn date(at: ServerTime) -> String {
    at.0.map_or_else(|| "0001-01-01 00:00:00".to_owned(), |at| date_time(utc(at)))
}

/// Formats the time from one moment to another; "never" if there is none.
pub(super) fn ago(now: Time, at: ServerTime) -> String {
    at.0.map_or_else(|| "never".to_owned(), |at| duration(now.since(at)))
}

pub(super) const fn storage(storage: Storage) -> &'static str {
    match storage {
        Storage::File => "File",
        Storage::Memory => "Memory",
    }
}

/// Returns the user's metadata of a stream or consumer.
pub(super) fn user_metadata(metadata: &BTreeMap<String, String>) -> Vec<(&str, &str)> {
    let entries = metadata.iter().filter(|(name, _)| !name.starts_with(SERVER_METADATA_PREFIX));
    entries.map(|(name, value)| (name.as_str(), value.as_str())).collect()
}

/// Adds the server's metadata of a stream or consumer: the server's version and API level.
pub(super) fn add_server_metadata(block: &mut Columns, metadata: &BTreeMap<String, String>) {
    let meta =
        |name: &str| metadata.get(&format!("{SERVER_METADATA_PREFIX}{name}")).map(String::as_str);
    if let Some(version) = meta("ver") {
        block.row("Host Version", version);
    }
    if let Some(level) = meta("level") {
        let required = meta("req.level").unwrap_or("0");
        block.row("Required API Level", format!("{required} hosted at level {level}"));
    }
}

fn add_config(block: &mut Columns, config: &StreamConfig) {
    block.row_if_any("Description", &config.description);
    block.row_if_any("Subjects", &config.subjects.join(", "));
    block.row("Replicas", comma(config.num_replicas.into()));
    block.switch_if_on("Sealed", config.sealed);
    block.row("Storage", storage(config.storage));
    if config.compression == Compression::S2 {
        block.row("Compression", "S2 Compression");
    }
    if config.persist_mode == PersistMode::Async {
        block.row("Persistence Mode", "Async");
    }
    block.count_if_any("First Sequence", config.first_seq.into());
    if let Some(placement) = &config.placement {
        block.row_if_any("Placement Cluster", &placement.cluster);
        block.row_if_any("Placement Tags", &placement.tags.join(", "));
    }
    add_options(block, config);
    add_limits(block, config);
    add_user_metadata(block, &config.metadata);
    if config.mirror.is_some() || !config.sources.is_empty() {
        block.title("Replication");
    }
    if let Some(mirror) = &config.mirror {
        block.row("Mirror", source_text(mirror));
    }
    for (i, from) in config.sources.iter().enumerate() {
        block.row(if i == 0 { "Sources" } else { "" }, source_text(from));
    }
}

fn add_options(block: &mut Columns, config: &StreamConfig) {
    block.title("Options");
    if let Some(transform) = config.subject_transform.as_ref().filter(|t| !t.dest.is_empty()) {
        let from = if transform.src.is_empty() { ">" } else { &transform.src };
        block.row("Subject Transform", format!("{from} to {}", transform.dest));
    }
    add_republish(block, config);
    let retention = match config.retention {
        Retention::Limits => "Limits",
        Retention::Interest => "Interest",
        Retention::WorkQueue => "WorkQueue",
    };
    block.row("Retention", retention);
    block.row("Acknowledgments", !config.no_ack);
    let discard = match config.discard {
        _ if config.discard_new_per_subject => "New Per Subject",
        Discard::Old => "Old",
        Discard::New => "New",
    };
    block.row("Discard Policy", discard);
    block.row("Duplicate Window", api_duration(config.duplicate_window));
    block.switch_if_on("Direct Get", config.allow_direct);
    block.switch_if_on("Mirror Direct Get", config.mirror_direct);
    block.row("Allows Batch Publish", config.allow_atomic);
    block.row("Allows Counters", config.allow_msg_counter);
    block.row("Allows Msg Delete", !config.deny_delete);
    block.row("Allows Per-Message TTL", config.allow_msg_ttl);
    block.row("Allows Purge", !config.deny_purge);
    block.row("Allows Schedules", config.allow_msg_schedules);
    if config.allow_msg_ttl && config.subject_delete_marker_ttl > 0 {
        block.row("Subject Delete Markers TTL", api_duration(config.subject_delete_marker_ttl));
    }
    block.row("Allows Rollups", config.allow_rollup_hdrs);
}

fn add_limits(block: &mut Columns, config: &StreamConfig) {
    let count = |n: i64| if n <= 0 { "unlimited".to_owned() } else { comma(n.into()) };
    block.title("Limits");
    block.row("Maximum Messages", count(config.max_msgs));
    block.row("Maximum Per Subject", count(config.max_msgs_per_subject));
    block.row("Maximum Bytes", size_limit_text(config.max_bytes));
    let age =
        if config.max_age <= 0 { "unlimited".to_owned() } else { api_duration(config.max_age) };
    block.row("Maximum Age", age);
    block.row("Maximum Message Size", size_limit_text(config.max_msg_size.into()));
    block.row("Maximum Consumers", count(config.max_consumers));
    let caps = &config.consumer_limits;
    block.duration_if_any("Consumer Inactive Threshold", caps.inactive_threshold);
    block.count_if_any("Consumer Max Ack Pending", caps.max_ack_pending.into());
}

fn source_text(source: &StreamSource) -> String {
    let mut parts = vec![source.name.clone()];
    if source.opt_start_seq > 0 {
        parts.push(format!("Start Seq: {}", comma(source.opt_start_seq.into())));
    }
    if let Some(at) = &source.opt_start_time {
        parts.push(format!("Start Time: {}", at.text()));
    }
    if let Some(external) = &source.external {
        if !external.api.is_empty() {
            parts.push(format!("API Prefix: {}", external.api));
        }
        if !external.deliver.is_empty() {
            parts.push(format!("Delivery Prefix: {}", external.deliver));
        }
    }
    parts.join(", ")
}

fn add_cluster(block: &mut Columns, group: &ClusterInfo, ts: ServerTime) {
    block.title("Cluster Information");
    block.row("Name", &group.name);
    block.row_if_any("Cluster Group", &group.raft_group);
    match (group.leader_since, ts.0) {
        (Some(since), Some(now)) => {
            block.row("Leader", format!("{} ({})", group.leader, ago(now, since)));
        }
        _ => block.row("Leader", &group.leader),
    }
    add_replicas(block, group);
}

/// Adds the section with the cluster of a bucket.
pub(super) fn add_bucket_cluster(block: &mut Columns, group: &ClusterInfo) {
    block.title("Cluster Information");
    block.row("Name", &group.name);
    block.row("Leader", &group.leader);
    add_replicas(block, group);
}

/// Adds the other servers of a Raft group.
fn add_replicas(block: &mut Columns, group: &ClusterInfo) {
    for peer in &group.replicas {
        let mut words = vec![peer.name.clone()];
        words.push(if peer.current { "current" } else { "outdated" }.to_owned());
        if peer.offline {
            words.push("OFFLINE".to_owned());
        }
        words.push(match peer.active {
            1.. if peer.active < i64::MAX => format!("seen {} ago", api_duration(peer.active)),
            _ => "not seen".to_owned(),
        });
        match peer.lag {
            0 => {}
            1 => words.push("1 operation behind".to_owned()),
            lag => words.push(format!("{} operations behind", comma(lag.into()))),
        }
        block.row("Replica", words.join(", "));
    }
}

fn add_source_info(block: &mut Columns, info: &SourceInfo) {
    block.row("Stream Name", &info.name);
    if info.filter_subject.is_empty() {
        let plural = if info.subject_transforms.len() > 1 { "s" } else { "" };
        for (i, transform) in info.subject_transforms.iter().enumerate() {
            let name = format!("Subject Filter{plural} and Transform{plural}");
            let name = if i == 0 { name } else { String::new() };
            block.row(name, transform_text(transform));
        }
    } else {
        block.row("Subject Filter", &info.filter_subject);
    }
    block.row("Lag", comma(info.lag.into()));
    block.row("Last Seen", last_seen(info));
    if let Some(external) = &info.external {
        block.row("Ext. API Prefix", &external.api);
        block.row_if_any("Ext. Delivery Prefix", &external.deliver);
    }
    if let Some(error) = &info.error {
        block.row("Error", &error.description);
    }
}

fn add_state(block: &mut Columns, info: &StreamInfo) {
    let state = &info.state;
    block.title("State");
    add_server_metadata(block, &info.config.metadata);
    block.row("Messages", comma(state.messages.into()));
    block.row("Bytes", ibytes(state.bytes));
    for (name, seq, at) in [
        ("First Sequence", state.first_seq, state.first_ts),
        ("Last Sequence", state.last_seq, state.last_ts),
    ] {
        let seq = comma(seq.into());
        block.row(name, if at.0.is_some() { format!("{seq} @ {}", date(at)) } else { seq });
    }
    let deleted = (state.deleted.len() as u64).max(state.num_deleted);
    block.count_if_any("Deleted Messages", deleted.into());
    block.row("Active Consumers", comma(state.consumer_count.into()));
    block.count_if_any("Number of Subjects", state.num_subjects.into());
    let name_width = info.alternates.iter().map(|a| a.name.width()).max().unwrap_or(0);
    let cluster_width = info.alternates.iter().map(|a| a.cluster.width()).max().unwrap_or(0);
    for (i, other) in info.alternates.iter().enumerate() {
        let name = align_right(&other.name, name_width);
        let cluster = align_right(&other.cluster, cluster_width);
        let mut text = format!("{name}: Cluster: {cluster}");
        if !other.domain.is_empty() {
            text.push_str(&format!(" Domain: {}", other.domain));
        }
        block.row(if i == 0 { "Alternates" } else { "" }, text);
    }
}

/// Adds the section with the user's metadata, if there is any.
pub(super) fn add_user_metadata(block: &mut Columns, metadata: &BTreeMap<String, String>) {
    let entries = user_metadata(metadata);
    if !entries.is_empty() {
        block.title("Metadata");
    }
    for (name, value) in entries {
        block.row(name, value);
    }
}

pub(super) fn add_republish(block: &mut Columns, config: &StreamConfig) {
    if let Some(republish) = &config.republish {
        let name = if republish.headers_only { "Republishing Headers" } else { "Republishing" };
        block.row(name, format!("{} to {}", republish.src, republish.dest));
    }
}

/// Formats a limit in bytes.
pub(super) fn size_limit_text(limit: i64) -> String {
    u64::try_from(limit).map_or_else(|_| "unlimited".to_owned(), ibytes)
}

/// Formats the time since a mirror or source heard from its origin.
pub(super) fn last_seen(info: &SourceInfo) -> String {
    if (1..i64::MAX).contains(&info.active) {
        api_duration(info.active)
    } else {
        "never".to_owned()
    }
}

pub(super) fn transform_text(SubjectTransform { src, dest }: &SubjectTransform) -> String {
    if dest.is_empty() { format!("{src} untransformed") } else { format!("{src} to {dest}") }
}
