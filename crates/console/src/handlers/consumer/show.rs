//! `Information for Consumer …`: the block in which the CLI shows a consumer.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    AckPolicy, ClientTime, ClusterInfo, ConsumerConfig, ConsumerInfo, DeliverPolicy,
    PriorityPolicy, ReplayPolicy, SequenceInfo, ServerTime,
};
use windtunnel_engine::nats::time::{go_duration, utc, utc_unix};
use windtunnel_text::comma;

use crate::columns::Columns;
use crate::format::{api_duration, date_time, go_time, ibytes};
use crate::handlers::show::{Detail, add_server_metadata, add_user_metadata, ago};

/// The maximum number of backoff waits that are all listed.
const MAX_LISTED_WAITS: usize = 15;

/// Returns the block of a consumer.
pub(super) fn consumer(info: &ConsumerInfo, detail: Detail) -> Vec<String> {
    let kind = if detail == Detail::StateOnly { "State" } else { "Information" };
    let ConsumerInfo { stream_name, name, created, .. } = info;
    let created = created
        .0
        .map_or_else(|| "0001-01-01T00:00:00Z".to_owned(), |at| format!("{:.0}Z", utc(at)));
    let mut block =
        Columns::new(format!("{kind} for Consumer {stream_name} > {name} created {created}"));
    if detail == Detail::Full {
        block.title("Configuration");
        add_config(&mut block, info);
        add_user_metadata(&mut block, &info.config.metadata);
    }
    if let Some(group) = info.cluster.as_ref().filter(|group| !group.name.is_empty()) {
        add_cluster(&mut block, group);
    }
    add_state(&mut block, info);
    block.lines()
}

fn add_config(block: &mut Columns, info: &ConsumerInfo) {
    let config = &info.config;
    block.row_if_any("Name", &config.name);
    if config.durable_name != config.name {
        block.row_if_any("Durable Name", &config.durable_name);
    }
    block.row_if_any("Description", &config.description);
    if config.is_push() {
        block.row("Delivery Subject", &config.deliver_subject);
    } else {
        block.row("Pull Mode", true);
    }
    block.row_if_any("Filter Subject", &config.filter_subject);
    block.row_if_any("Filter Subjects", &config.filter_subjects.join(", "));
    block.row("Deliver Policy", deliver_policy_text(config));
    if config.is_push() {
        block.row_if_any("Deliver Queue Group", &config.deliver_group);
    }
    block.row("Ack Policy", ack_policy_name(config.ack_policy));
    if config.ack_policy != AckPolicy::None {
        block.row("Ack Wait", api_duration(config.ack_wait));
    }
    let replay = match config.replay_policy {
        ReplayPolicy::Instant => "Instant",
        ReplayPolicy::Original => "Original",
    };
    block.row("Replay Policy", replay);
    if config.max_deliver != -1 {
        block.row("Maximum Deliveries", comma(config.max_deliver.into()));
    }
    block.row_if_any("Sampling Rate", &config.sample_freq);
    if config.rate_limit_bps > 0 {
        block.row("Rate Limit", format!("{} / second", ibytes(config.rate_limit_bps / 8)));
    }
    add_limits(block, config);
    add_pause(block, info);
    let policy = match config.priority_policy {
        PriorityPolicy::Overflow => "Overflow",
        PriorityPolicy::PinnedClient => "Pinned Client",
        PriorityPolicy::Prioritized => "Prioritized",
        PriorityPolicy::None => return,
    };
    block.row("Priority Policy", policy);
    block.row("Priority Groups", config.priority_groups.join(", "));
    if config.priority_policy == PriorityPolicy::PinnedClient {
        block.row("Pinned TTL", api_duration(config.priority_timeout));
    }
}

fn add_limits(block: &mut Columns, config: &ConsumerConfig) {
    block.count_if_any("Max Ack Pending", config.max_ack_pending.into());
    block.count_if_any("Max Waiting Pulls", config.max_waiting.into());
    block.duration_if_any("Idle Heartbeat", config.idle_heartbeat);
    if config.is_push() {
        block.row("Flow Control", config.flow_control);
    }
    block.switch_if_on("Headers Only", config.headers_only);
    if !config.is_push() {
        block.duration_if_any("Inactive Threshold", config.inactive_threshold);
    }
    block.duration_if_any("Max Pull Expire", config.max_expires);
    block.count_if_any("Max Pull Batch", config.max_batch.into());
    block.count_if_any("Max Pull MaxBytes", config.max_bytes.into());
    if !config.backoff.is_empty() {
        block.row("Backoff", backoff_text(&config.backoff));
    }
    block.count_if_any("Replicas", config.num_replicas.into());
    block.switch_if_on("Memory Storage", config.mem_storage);
}

fn add_pause(block: &mut Columns, info: &ConsumerInfo) {
    let Some(until) = info.config.pause_until.as_ref().filter(|until| !until.is_zero()) else {
        return;
    };
    let rest = if info.paused {
        format!("{} remaining", seconds(info.pause_remaining))
    } else {
        "passed".to_owned()
    };
    block.row("Paused Until Deadline", format!("{} ({rest})", date(until)));
}

/// Returns the deliver policy as the CLI shows it.
fn deliver_policy_text(config: &ConsumerConfig) -> String {
    match config.deliver_policy {
        DeliverPolicy::All => "All".to_owned(),
        DeliverPolicy::Last => "Last".to_owned(),
        DeliverPolicy::New => "New".to_owned(),
        DeliverPolicy::LastPerSubject => "Last Per Subject".to_owned(),
        DeliverPolicy::ByStartSequence => format!("From Sequence {}", config.opt_start_seq),
        DeliverPolicy::ByStartTime => {
            let from = config.opt_start_time.as_ref().map(|at| go_time(at.text()));
            format!("Since {}", from.unwrap_or_default())
        }
    }
}

/// Returns the name of an ack policy.
pub(super) const fn ack_policy_name(policy: AckPolicy) -> &'static str {
    match policy {
        AckPolicy::None => "None",
        AckPolicy::All => "All",
        AckPolicy::Explicit => "Explicit",
        AckPolicy::FlowControl => "Flow Control",
    }
}

/// Formats the waits of a backoff; of many, only the first and last five.
fn backoff_text(waits: &[i64]) -> String {
    let text = |waits: &[i64]| {
        let each = waits.iter().map(|&wait| go_duration(u64::try_from(wait).unwrap_or(0)));
        each.collect::<Vec<_>>().join(", ")
    };
    if waits.len() <= MAX_LISTED_WAITS {
        return text(waits);
    }
    let first = text(&waits[..5]);
    let last = text(&waits[waits.len() - 5..]);
    format!("{first}, ..., {last} ({} total)", waits.len())
}

fn add_cluster(block: &mut Columns, group: &ClusterInfo) {
    block.title("Cluster Information");
    block.row("Name", &group.name);
    block.row_if_any("Raft Group", &group.raft_group);
    block.row("Leader", &group.leader);
    for peer in &group.replicas {
        let current = if peer.current { "current" } else { "outdated" };
        let seen = match peer.active {
            1.. if peer.active < i64::MAX => format!("seen {} ago", api_duration(peer.active)),
            _ => "not seen".to_owned(),
        };
        block.row("Replica", format!("{}, {current}, {seen}", peer.name));
    }
}

fn add_state(block: &mut Columns, info: &ConsumerInfo) {
    let config = &info.config;
    block.title("State");
    add_server_metadata(block, &config.metadata);
    block.row("Last Delivered Message", sequences_text(&info.delivered, "Last delivery", info.ts));
    if config.ack_policy != AckPolicy::None {
        block.row("Acknowledgment Floor", sequences_text(&info.ack_floor, "Last Ack", info.ts));
        let outstanding = comma(info.num_ack_pending.into());
        let outstanding = match config.max_ack_pending {
            max @ 1.. => format!("{outstanding} out of maximum {}", comma(max.into())),
            _ => outstanding,
        };
        block.row("Outstanding Acks", outstanding);
        block.row("Redelivered Messages", comma(info.num_redelivered.into()));
    }
    block.row("Unprocessed Messages", comma(info.num_pending.into()));
    if !config.is_push() {
        let max = match config.max_waiting {
            max @ 1.. => format!("maximum {}", comma(max.into())),
            _ => "unlimited".to_owned(),
        };
        block.row("Waiting Pulls", format!("{} of {max}", comma(info.num_waiting.into())));
    } else if !info.push_bound {
        block.row("Active Interest", "No interest");
    } else if config.deliver_group.is_empty() {
        block.row("Active Interest", "Active");
    } else {
        let group = &config.deliver_group;
        block.row("Active Interest", format!("Active using Queue Group {group}"));
    }
    if info.paused {
        let left = seconds(info.pause_remaining);
        let until = info.ts.0.map(|at| at + Span(u64::try_from(info.pause_remaining).unwrap_or(0)));
        let until = until.map_or_else(String::new, |at| date_time(utc(at)));
        block.row("Paused Until", format!("{until} ({left} remaining)"));
    }
    if config.priority_policy == PriorityPolicy::PinnedClient {
        for (n, group) in info.priority_groups.iter().enumerate() {
            let who = if group.pinned_client_id.is_empty() {
                "No client".to_owned()
            } else {
                let since = crate::handlers::show::date(group.pinned_ts);
                format!("pinned {} at {since}", group.pinned_client_id)
            };
            let name = if n == 0 { "Priority Groups" } else { "" };
            block.row(name, format!("{}: {who}", group.group));
        }
    }
}

fn sequences_text(at: &SequenceInfo, what: &str, now: ServerTime) -> String {
    let numbers = format!(
        "Consumer sequence: {} Stream sequence: {}",
        comma(at.consumer_seq.into()),
        comma(at.stream_seq.into())
    );
    match (at.last_active, now.0) {
        (Some(last), Some(now)) => format!("{numbers} {what}: {} ago", ago(now, last)),
        _ => numbers,
    }
}

/// Formats a moment as date and time of day.
pub(super) fn date(moment: &ClientTime) -> String {
    date_time(utc_unix(moment.unix_ns()))
}

/// Formats a duration, rounded to the second, as Go does.
pub(super) fn seconds(nanos: i64) -> String {
    const SECOND: u64 = 1_000_000_000;
    let nanos = u64::try_from(nanos).unwrap_or(0);
    go_duration((nanos + SECOND / 2) / SECOND * SECOND)
}
