//! `nats object add`, `edit` and `seal`.

use windtunnel_engine::client::object::{
    BucketConfig, ObjectError, ObjectResult, Op, OpKind, name,
};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    Compression, Placement, Storage, StreamConfig, StreamInfo, to_json_text,
};
use windtunnel_settings::{parts, store};

use super::{execute, print_failure, show, try_execute};
use crate::handlers::kv::name_in_use_error;
use crate::handlers::stream::confirm;
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// `nats object add`
pub(crate) fn add(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let config = BucketConfig {
        description: invocation.text(store::DESCRIPTION.flag.name).unwrap_or_default().to_owned(),
        ttl: invocation.span(store::TTL.flag.name).filter(|ttl| *ttl > Span::ZERO),
        max_bytes: invocation
            .bytes(store::MAX_BYTES.flag.name)
            .and_then(|size| u64::try_from(size).ok()),
        storage: match invocation.text(store::STORAGE.flag.name) {
            Some("memory" | "m") => Some(Storage::Memory),
            _ => None,
        },
        replicas: invocation.number(store::REPLICAS.flag.name).and_then(|n| u32::try_from(n).ok()),
        cluster: invocation.text(parts::CLUSTER.flag.name).unwrap_or_default().to_owned(),
        tags: invocation.values(parts::TAGS.flag.name).to_vec(),
        compression: invocation.is_on(store::COMPRESSION.flag.name),
        metadata: invocation.metadata(),
    };
    let created = Op { config: Some(config.into()), ..Op::object(OpKind::Add, bucket, "") };
    match try_execute(run, created)? {
        Ok(_) => print_report(run, bucket),
        Err(ObjectError::BucketExists) => Err(run.fail(name_in_use_error(bucket))),
        Err(why) => Err(print_failure(run, &why)),
    }
}

/// `nats object edit`
pub(crate) fn edit(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let ObjectResult::Bucket(info) = execute(run, Op::object(OpKind::Status, bucket, ""))? else {
        return Ok(());
    };
    let mut config = StreamConfig::clone(&info.config);
    config.metadata.retain(|name, _| !name.starts_with("_nats."));
    // The Go client builds a new configuration, so the server chooses the default again.
    config.duplicate_window = 0;
    apply_flags(&mut config, invocation);
    let endpoint = format!("STREAM.UPDATE.{}", name::stream(bucket));
    run.api::<StreamInfo>("", &endpoint, to_json_text(&config))?;
    print_report(run, bucket)
}

fn apply_flags(config: &mut StreamConfig, invocation: &Invocation) {
    if let Some(text) = invocation.text(store::DESCRIPTION.flag.name) {
        config.description = text.to_owned();
    }
    if let Some(ttl) = invocation.span(store::TTL.flag.name) {
        config.max_age = i64::try_from(ttl.as_nanos()).unwrap_or(i64::MAX);
    }
    if let Some(size) = invocation.bytes(store::MAX_BYTES.flag.name) {
        config.max_bytes = size.max(-1);
    }
    if let Some(replicas) = invocation.number(store::REPLICAS.flag.name) {
        config.num_replicas = replicas;
    }
    match invocation.toggle(store::COMPRESSION.flag.name) {
        Some(true) => config.compression = Compression::S2,
        Some(false) => config.compression = Compression::None,
        None => {}
    }
    if invocation.has_flag(parts::CLUSTER.flag.name) || invocation.has_flag(parts::TAGS.flag.name) {
        let old = config.placement.take().unwrap_or_default();
        let cluster = invocation.text(parts::CLUSTER.flag.name).map_or(old.cluster, str::to_owned);
        let tags = if invocation.has_flag(parts::TAGS.flag.name) {
            invocation.values(parts::TAGS.flag.name).to_vec()
        } else {
            old.tags
        };
        config.placement = Some(Placement { cluster, tags, ..Placement::default() });
    }
    if invocation.has_flag(store::METADATA.flag.name) {
        config.metadata = invocation.metadata();
    }
}

/// `nats object seal`
pub(crate) fn seal(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    confirm(run, &format!("Really seal Bucket {bucket} permanently"))?;
    execute(run, Op::object(OpKind::Seal, bucket, ""))?;
    run.print(format!("{bucket} has been sealed"));
    print_report(run, bucket)
}

/// Requests the current state of a bucket and shows it.
pub(super) fn print_bucket(run: &mut HandlerRun<'_>, bucket: &str) -> HandlerResult {
    let lines = describe(run, bucket)?;
    run.print_all(lines);
    Ok(())
}

/// Shows a bucket after a change.
fn print_report(run: &mut HandlerRun<'_>, bucket: &str) -> HandlerResult {
    let lines = describe(run, bucket)?;
    run.print_report(lines);
    Ok(())
}

fn describe(run: &mut HandlerRun<'_>, bucket: &str) -> HandlerResult<Vec<String>> {
    match execute(run, Op::object(OpKind::Status, bucket, ""))? {
        ObjectResult::Bucket(info) => Ok(show::bucket(bucket, &info)),
        _ => Ok(Vec::new()),
    }
}
