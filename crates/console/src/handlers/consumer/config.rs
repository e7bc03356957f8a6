//! Makes a consumer's configuration from the flags of `nats consumer add`, `copy` and `edit`.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::api::{
    AckPolicy, ClientTime, ConsumerConfig, DeliverPolicy, PriorityPolicy, ReplayPolicy,
};
use windtunnel_engine::nats::time::parse_duration;
use windtunnel_settings::consumer;

use crate::handlers::Invocation;
use crate::handlers::config::nanos;

/// Returns the configuration that `nats consumer add --defaults` starts from.
pub(super) fn defaults(name: &str, invocation: &Invocation) -> ConsumerConfig {
    let is_push = invocation.has_flag(consumer::DELIVER_SUBJECT.flag.name);
    ConsumerConfig {
        name: name.to_owned(),
        durable_name: if invocation.is_on("ephemeral") { String::new() } else { name.to_owned() },
        ack_policy: if is_push { AckPolicy::None } else { AckPolicy::Explicit },
        max_deliver: -1,
        ..ConsumerConfig::default()
    }
}

/// Changes a configuration according to the flags that all these commands take.
pub(super) fn apply(config: &mut ConsumerConfig, invocation: &Invocation) -> Result<(), String> {
    if let Some(text) = invocation.text(consumer::DESCRIPTION.flag.name) {
        config.description = text.to_owned();
    }
    if invocation.has_flag(consumer::FILTER_SUBJECTS.flag.name) {
        let filters = invocation.patterns(consumer::FILTER_SUBJECTS.flag.name);
        set_filters(config, filters.map(str::to_owned).collect());
    }
    if let Some(subject) = invocation.text(consumer::DELIVER_SUBJECT.flag.name) {
        config.deliver_subject = subject.to_owned();
    }
    for (flag, field) in [
        (consumer::ACK_WAIT.flag.name, &mut config.ack_wait),
        (consumer::MAX_EXPIRES.flag.name, &mut config.max_expires),
        (consumer::INACTIVE_THRESHOLD.flag.name, &mut config.inactive_threshold),
    ] {
        if let Some(span) = invocation.span(flag).filter(|span| *span > Span::ZERO) {
            *field = nanos(span);
        }
    }
    // The CLI treats zero as "not given". It also ignores negative numbers, except for --max-deliver, where
    // they mean "no limit".
    for (flag, field) in [
        (consumer::MAX_DELIVER.flag.name, &mut config.max_deliver),
        (consumer::MAX_BATCH.flag.name, &mut config.max_batch),
        (consumer::MAX_BYTES.flag.name, &mut config.max_bytes),
        (consumer::REPLICAS.flag.name, &mut config.num_replicas),
    ] {
        if let Some(n) = invocation
            .number(flag)
            .filter(|n| *n > 0 || (*n < 0 && flag == consumer::MAX_DELIVER.flag.name))
        {
            *field = n;
        }
    }
    if let Some(n) = invocation.number(consumer::MAX_ACK_PENDING.flag.name).filter(|n| *n != -1) {
        config.max_ack_pending = n;
    }
    if let Some(percent) =
        invocation.number(consumer::SAMPLE_FREQUENCY.flag.name).filter(|percent| *percent != -1)
    {
        if !(0..=100).contains(&percent) {
            return Err("sample percent is not between 0 and 100".to_owned());
        }
        config.sample_freq = if percent > 0 { percent.to_string() } else { String::new() };
    }
    if let Some(on) = invocation.toggle(consumer::HEADERS_ONLY.flag.name) {
        config.headers_only = on;
    }
    if invocation.has_flag(consumer::METADATA.flag.name) {
        config.metadata = invocation.metadata();
    }
    apply_backoff(config, invocation)
        .map_err(|why| format!("could not determine backoff policy: {why}"))
}

/// Changes a new configuration according to the flags, including those that only `add` and `copy` take.
pub(super) fn apply_to_new(
    config: &mut ConsumerConfig,
    invocation: &Invocation,
    now: Time,
) -> Result<(), String> {
    apply(config, invocation)?;
    // `edit` sets no such limit.
    if invocation.has_flag(consumer::BACKOFF.flag.name)
        && !config.backoff.is_empty()
        && config.max_deliver == -1
    {
        config.max_deliver = config.backoff.len() as i64 + 1;
    }
    if invocation.is_on(consumer::PULL.name) {
        if invocation.has_flag(consumer::DELIVER_SUBJECT.flag.name) {
            return Err("a consumer is either a pull consumer or a push consumer with a --target"
                .to_owned());
        }
        config.deliver_subject.clear();
    }
    if let Some(text) = invocation.text(consumer::DELIVER_POLICY.flag.name) {
        apply_deliver_policy(config, text, now)?;
    }
    let is_push = config.is_push();
    if config.deliver_policy == DeliverPolicy::LastPerSubject && config.filters().next().is_none() {
        config.filter_subject = ">".to_owned();
    }
    match invocation.text(consumer::ACK_POLICY.flag.name) {
        Some("none") => config.ack_policy = AckPolicy::None,
        Some("all") => config.ack_policy = AckPolicy::All,
        Some(_) => config.ack_policy = AckPolicy::Explicit,
        None => {}
    }
    if config.ack_policy == AckPolicy::None {
        config.max_deliver = -1;
    }
    match invocation.text(consumer::REPLAY_POLICY.flag.name) {
        Some("original") => config.replay_policy = ReplayPolicy::Original,
        Some(_) => config.replay_policy = ReplayPolicy::Instant,
        None => {}
    }
    if is_push {
        if let Some(group) = invocation.text(consumer::DELIVER_GROUP.flag.name) {
            config.deliver_group = group.to_owned();
        }
        if let Some(span) = invocation.span(consumer::HEARTBEAT.flag.name) {
            config.idle_heartbeat = nanos(span);
        }
        config.flow_control |= invocation.is_on(consumer::FLOW_CONTROL.flag.name);
        if let Some(bits) = invocation.unsigned(consumer::RATE_LIMIT.flag.name) {
            config.rate_limit_bps = bits;
        }
    } else {
        reject_push_flags(invocation)?;
        config.max_waiting =
            invocation.number(consumer::MAX_WAITING.flag.name).unwrap_or(config.max_waiting);
    }
    config.mem_storage |= invocation.is_on(consumer::MEMORY_STORAGE.flag.name);
    if let Some(until) = invocation.text(consumer::PAUSE_UNTIL.flag.name) {
        config.pause_until = Some(parse_pause_end(until, now)?);
    }
    apply_priority_groups(config, invocation)
}

/// Rejects flags that only push consumers support.
fn reject_push_flags(invocation: &Invocation) -> Result<(), String> {
    if invocation.number(consumer::RATE_LIMIT.flag.name).is_some_and(|bits| bits > 0) {
        return Err("rate limits are only possible on Push consumers".to_owned());
    }
    if invocation.span(consumer::HEARTBEAT.flag.name).is_some_and(|span| span > Span::ZERO) {
        return Err("pull subscribers does not support idle heartbeats".to_owned());
    }
    Ok(())
}

fn set_filters(config: &mut ConsumerConfig, filters: Vec<String>) {
    config.filter_subject.clear();
    config.filter_subjects.clear();
    match <[String; 1]>::try_from(filters) {
        Ok([one]) => config.filter_subject = one,
        Err(several) => config.filter_subjects = several,
    }
}

/// Sets the deliver policy from `--deliver`.
fn apply_deliver_policy(config: &mut ConsumerConfig, text: &str, now: Time) -> Result<(), String> {
    config.opt_start_seq = 0;
    config.opt_start_time = None;
    config.deliver_policy = match text {
        "all" => DeliverPolicy::All,
        "last" => DeliverPolicy::Last,
        "new" | "next" => DeliverPolicy::New,
        "subject" | "last_per_subject" => DeliverPolicy::LastPerSubject,
        text => {
            if let Ok(seq) = text.parse() {
                config.opt_start_seq = seq;
                DeliverPolicy::ByStartSequence
            } else if let Some(ago) = parse_duration(text) {
                config.opt_start_time = Some(Time(now.nanos().saturating_sub(ago)).into());
                DeliverPolicy::ByStartTime
            } else {
                let quoted = crate::format::quoted(text);
                return Err(format!(
                    "could not parse starting delta: {quoted} is not one of all, new, last, subject, a \
                     sequence such as 17, or a duration such as 1h"
                ));
            }
        }
    };
    Ok(())
}

/// Sets the waits between redeliveries as `--backoff linear` does: equal steps from the shortest towards the
/// longest.
fn apply_backoff(config: &mut ConsumerConfig, invocation: &Invocation) -> Result<(), String> {
    match invocation.text(consumer::BACKOFF.flag.name) {
        None => return Ok(()),
        Some("none") => {
            config.backoff.clear();
            return Ok(());
        }
        Some(_) => {}
    }
    let steps = invocation.number(consumer::BACKOFF_STEPS.name).unwrap_or(10);
    let shortest = nanos(invocation.span(consumer::BACKOFF_MIN.name).unwrap_or(Span::secs(60)));
    let longest = nanos(invocation.span(consumer::BACKOFF_MAX.name).unwrap_or(Span::secs(20 * 60)));
    if !(1..=100).contains(&steps) {
        return Err("--backoff-steps must be 1 to 100".to_owned());
    }
    if shortest == 0 || longest == 0 {
        return Err("required policy properties not supplied".to_owned());
    }
    if longest < shortest {
        return Err("--backoff-max must not be shorter than --backoff-min".to_owned());
    }
    let step = (longest - shortest) / steps;
    let round_to_millis = |nanos: i64| nanos.saturating_add(500_000) / 1_000_000 * 1_000_000;
    config.backoff = (0..steps).map(|n| round_to_millis(shortest + n * step)).collect();
    Ok(())
}

fn apply_priority_groups(
    config: &mut ConsumerConfig,
    invocation: &Invocation,
) -> Result<(), String> {
    let flags = [
        consumer::PINNED_GROUPS.name,
        consumer::OVERFLOW_GROUPS.name,
        consumer::PRIORITIZED_GROUPS.name,
    ];
    let (policy, groups) = match flags.map(|flag| invocation.values(flag)) {
        [[], [], []] => return Ok(()),
        [groups, [], []] => (PriorityPolicy::PinnedClient, groups),
        [[], groups, []] => (PriorityPolicy::Overflow, groups),
        [[], [], groups] => (PriorityPolicy::Prioritized, groups),
        [[], _, _] | [_, [], _] => {
            return Err("prioritized groups cannot be combined with other groups".to_owned());
        }
        _ => return Err("setting both overflow and pinned groups are not supported".to_owned()),
    };
    if policy == PriorityPolicy::PinnedClient {
        config.priority_timeout =
            nanos(invocation.span(consumer::PRIORITY_TIMEOUT.flag.name).unwrap_or(Span::ZERO));
    }
    config.priority_policy = policy;
    config.priority_groups = groups.to_vec();
    Ok(())
}

/// Reads the end of a pause: a date and time of day in UTC, but not in RFC 3339, or a duration from now.
pub(super) fn parse_pause_end(text: &str, now: Time) -> Result<ClientTime, String> {
    let date = text.split_once(' ').map(|(day, time)| format!("{day}T{time}Z"));
    if let Some(moment) = date.as_deref().and_then(ClientTime::parse) {
        return Ok(moment);
    }
    match parse_duration(text) {
        Some(nanos) => Ok(ClientTime::from(now + Span(nanos))),
        None => Err("could not parse the pause time as either timestamp or duration".to_owned()),
    }
}
