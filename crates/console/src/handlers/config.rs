//! Makes a stream's configuration from the flags of `nats stream add` and `edit`.

use serde::Deserialize;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    Compression, Discard, External, PersistMode, Placement, Republish, Retention, Storage,
    StreamConfig, StreamSource, SubjectTransform,
};
use windtunnel_engine::nats::go_json;
use windtunnel_text::comma;

use super::Invocation;

/// The CLI's errors if one flag of a pair is missing.
const INCOMPLETE_REPUBLISH: &str =
    "must specify both --republish-source and --republish-destination";
const INCOMPLETE_TRANSFORM: &str =
    "must specify both --transform-source and --transform-destination";

/// Returns the configuration that `nats stream add --defaults` starts from.
pub(super) fn defaults(name: &str, invocation: &Invocation) -> StreamConfig {
    let max_age = invocation.span("max-age").unwrap_or(Span::ZERO);
    let duplicate_window = Span::secs(if invocation.has_flag("mirror") { 0 } else { 120 });
    let duplicate_window =
        if max_age > Span::ZERO { duplicate_window.min(max_age) } else { duplicate_window };
    StreamConfig {
        name: name.to_owned(),
        max_consumers: -1,
        max_msgs: -1,
        max_bytes: -1,
        max_msgs_per_subject: -1,
        max_msg_size: -1,
        num_replicas: 1,
        duplicate_window: nanos(duplicate_window),
        allow_direct: true,
        ..StreamConfig::default()
    }
}

/// Changes a configuration according to the flags of a line.
pub(super) fn apply(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    apply_text_flags(config, invocation);
    apply_limits(config, invocation)?;
    for (flag, field) in [
        ("discard-per-subject", &mut config.discard_new_per_subject),
        ("allow-rollup", &mut config.allow_rollup_hdrs),
        ("deny-delete", &mut config.deny_delete),
        ("deny-purge", &mut config.deny_purge),
        ("allow-direct", &mut config.allow_direct),
        ("allow-mirror-direct", &mut config.mirror_direct),
        ("allow-msg-ttl", &mut config.allow_msg_ttl),
        ("allow-batch", &mut config.allow_atomic),
        ("allow-fast", &mut config.allow_batched),
        ("allow-counter", &mut config.allow_msg_counter),
        ("allow-schedules", &mut config.allow_msg_schedules),
    ] {
        if let Some(on) = invocation.toggle(flag) {
            *field = on;
        }
    }
    if let Some(ack) = invocation.toggle("ack") {
        config.no_ack = !ack;
    }
    if invocation.has_flag("metadata") {
        config.metadata = invocation.metadata();
    }
    apply_placement(config, invocation);
    apply_origins(config, invocation)?;
    apply_rewrites(config, invocation)
}

/// Applies the flags that take text. The parser has refused unknown words, so each `Some(_)` below stands for
/// the one remaining choice.
fn apply_text_flags(config: &mut StreamConfig, invocation: &Invocation) {
    if invocation.has_flag("subjects") {
        let subjects = invocation.patterns("subjects");
        config.subjects = subjects.map(str::to_owned).collect();
    }
    if let Some(text) = invocation.text("description") {
        config.description = text.to_owned();
    }
    match invocation.text("storage") {
        Some("memory" | "m") => config.storage = Storage::Memory,
        Some(_) => config.storage = Storage::File,
        None => {}
    }
    match invocation.text("compression") {
        Some("s2") => config.compression = Compression::S2,
        Some(_) => config.compression = Compression::None,
        None => {}
    }
    match invocation.text("retention") {
        Some("interest") => config.retention = Retention::Interest,
        Some("workq" | "work") => config.retention = Retention::WorkQueue,
        Some(_) => config.retention = Retention::Limits,
        None => {}
    }
    match invocation.text("persist-mode") {
        Some("async") => config.persist_mode = PersistMode::Async,
        Some(_) => config.persist_mode = PersistMode::Default,
        None => {}
    }
    match invocation.text("discard") {
        Some("new") => config.discard = Discard::New,
        Some(_) => config.discard = Discard::Old,
        None => {}
    }
}

fn apply_limits(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    if let Some(replicas) = invocation.number("replicas") {
        if replicas < 1 {
            return Err("replicas should be >= 1".to_owned());
        }
        config.num_replicas = replicas;
    }
    // To the CLI, zero means "not given".
    for (flag, field) in [
        ("max-msgs", &mut config.max_msgs),
        ("max-msgs-per-subject", &mut config.max_msgs_per_subject),
        ("max-consumers", &mut config.max_consumers),
        ("limit-consumer-max-pending", &mut config.consumer_limits.max_ack_pending),
    ] {
        if let Some(n) = invocation.number(flag).filter(|n| *n != 0) {
            *field = n;
        }
    }
    if let Some(bytes) = invocation.bytes("max-bytes").filter(|n| *n != 0) {
        // Any negative size becomes -1, which means no limit.
        config.max_bytes = bytes.max(-1);
    }
    if let Some(bytes) = invocation.bytes("max-msg-size").filter(|n| *n != 0) {
        config.max_msg_size = i32::try_from(bytes.max(-1)).map_err(|_| {
            let bytes = comma(bytes.into());
            let max = comma(i32::MAX.into());
            format!("max value size {bytes} is too big maximum is {max}")
        })?;
    }
    if let Some(seq) = invocation.unsigned("first-sequence") {
        config.first_seq = seq;
    }
    for (flag, field) in [
        ("max-age", &mut config.max_age),
        ("dupe-window", &mut config.duplicate_window),
        ("subject-del-markers-ttl", &mut config.subject_delete_marker_ttl),
        ("limit-consumer-inactive", &mut config.consumer_limits.inactive_threshold),
    ] {
        if let Some(span) = invocation.span(flag) {
            *field = nanos(span);
        }
    }
    Ok(())
}

fn apply_placement(config: &mut StreamConfig, invocation: &Invocation) {
    let tags = [invocation.values("tag"), invocation.values("tags")].concat();
    if !invocation.has_flag("cluster") && tags.is_empty() {
        return;
    }
    let mut placement = config.placement.take().unwrap_or_default();
    if let Some(cluster) = invocation.text("cluster") {
        placement.cluster = cluster.to_owned();
    }
    if !tags.is_empty() {
        placement.tags = tags.into_iter().filter(|tag| !tag.is_empty()).collect();
    }
    config.placement = Some(placement).filter(|placement| *placement != Placement::default());
}

fn apply_origins(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    if invocation.is_on("no-mirror") {
        config.mirror = None;
        // Only a mirror can answer reads for another stream.
        config.mirror_direct = false;
    }
    if let Some(text) = invocation.text("mirror") {
        config.mirror = Some(parse_origin(text)?);
    }
    if invocation.is_on("no-source") {
        config.sources.clear();
    }
    if invocation.has_flag("source") {
        config.sources = invocation
            .values("source")
            .iter()
            .map(|text| parse_origin(text))
            .collect::<Result<_, _>>()?;
    }
    Ok(())
}

/// Reads a mirror's or source's origin: a stream name, or its settings as JSON. As in client libraries,
/// `domain` is short for the API prefix of that domain.
fn parse_origin(text: &str) -> Result<StreamSource, String> {
    if !text.trim_start().starts_with('{') {
        return Ok(StreamSource { name: text.to_owned(), ..StreamSource::default() });
    }
    let invalid = |why| format!("invalid stream source {text}: {why}");
    #[derive(Default, Deserialize)]
    #[serde(default, rename = "nats.StreamSource")]
    struct Origin {
        #[serde(rename = "$embedded")]
        source: StreamSource,
        domain: Option<String>,
    }
    let Origin { mut source, domain } = go_json::from_slice(text.as_bytes()).map_err(invalid)?;
    if let Some(domain) = domain {
        let api = format!("$JS.{domain}.API");
        source.external = Some(External { api, ..source.external.unwrap_or_default() });
    }
    Ok(source)
}

/// Applies the flags for republishing and for the subject transform.
fn apply_rewrites(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    if invocation.is_on("no-republish") {
        config.republish = None;
    }
    match (invocation.text("republish-source"), invocation.text("republish-destination")) {
        (Some(src), Some(dest)) => {
            config.republish = Some(Republish {
                src: src.to_owned(),
                dest: dest.to_owned(),
                headers_only: invocation.is_on("republish-headers"),
            });
        }
        (None, None) if !invocation.is_on("republish-headers") => {}
        (None, None) => return Err(format!("{INCOMPLETE_REPUBLISH} when using --headers-only")),
        _ => return Err(INCOMPLETE_REPUBLISH.to_owned()),
    }
    if invocation.is_on("no-transform") {
        config.subject_transform = None;
    }
    match (invocation.text("transform-source"), invocation.text("transform-destination")) {
        (Some(src), Some(dest)) => {
            config.subject_transform =
                Some(SubjectTransform { src: src.to_owned(), dest: dest.to_owned() });
        }
        (None, None) => {}
        _ => return Err(INCOMPLETE_TRANSFORM.to_owned()),
    }
    Ok(())
}

/// Returns a duration as the API takes it.
pub(super) fn nanos(span: Span) -> i64 {
    i64::try_from(span.as_nanos()).unwrap_or(i64::MAX)
}
