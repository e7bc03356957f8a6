//! Operations on key-value buckets and object stores, as command lines.

use windtunnel_engine::client::kv::{Op, OpKind};
use windtunnel_engine::client::object::{self, Content};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::go_duration;

use super::line_builder::LineBuilder;

/// Adds the command of a key-value operation; none if the CLI has no such command.
pub(super) fn add_kv_command(words: &mut LineBuilder, op: &Op) -> Option<()> {
    let command = match op.act {
        OpKind::Add => "add",
        OpKind::Edit | OpKind::Entries => return None,
        OpKind::Remove | OpKind::Delete => "del",
        OpKind::Status => "info",
        OpKind::Buckets | OpKind::Keys => "ls",
        OpKind::Put => "put",
        OpKind::Get => "get",
        OpKind::Create => "create",
        OpKind::Update => "update",
        OpKind::Purge => "purge",
        OpKind::PurgeDeletes => "compact",
        OpKind::History => "history",
        OpKind::Watch => "watch",
    };
    words.add("kv").add(command);
    if op.act != OpKind::Buckets {
        words.arg(&op.bucket);
    }
    if !op.key.is_empty() {
        words.arg(&op.key);
    }
    let revision = op.revision.map(|revision| revision.to_string());
    match op.act {
        OpKind::Put | OpKind::Create => words.arg(&op.value),
        OpKind::Update => words.arg(&op.value).optional_arg(revision.as_deref()),
        OpKind::Get => words.optional_flag("--revision", revision.as_deref()),
        OpKind::Watch | OpKind::Keys if op.keys.len() > 1 => return None,
        OpKind::Watch | OpKind::Keys => words.optional_arg(op.keys.first().map(String::as_str)),
        OpKind::Remove | OpKind::Delete | OpKind::Purge | OpKind::PurgeDeletes => words.add("-f"),
        OpKind::Add => {
            let config = op.config.as_deref().cloned().unwrap_or_default();
            let unless_one = |n: u32| (n != 1).then(|| n.to_string());
            words.optional_flag("--history", unless_one(config.history).as_deref());
            words.optional_flag("--replicas", unless_one(config.replicas).as_deref());
            let ttl = (config.ttl != Span::ZERO).then(|| go_duration(config.ttl.as_nanos()));
            words.optional_flag("--ttl", ttl.as_deref());
            let ttl = config.marker_ttl.map(|ttl| go_duration(ttl.as_nanos()));
            words.optional_flag("--marker-ttl", ttl.as_deref())
        }
        _ => words,
    };
    Some(())
}

/// Adds the command of an object store operation; none if there is no such command.
pub(super) fn add_object_command(words: &mut LineBuilder, op: &object::Op) -> Option<()> {
    use object::OpKind;
    words.add("object");
    let verb = match op.act {
        OpKind::Add => "add",
        OpKind::Remove | OpKind::Delete => "del",
        OpKind::Status | OpKind::Info => "info",
        OpKind::Seal => "seal",
        OpKind::Put => "put",
        OpKind::Get => "get",
        OpKind::List => "ls",
        OpKind::Watch => "watch",
        OpKind::Link => "link",
        OpKind::Update => return None,
    };
    words.add(verb).arg(&op.bucket);
    if !op.name.is_empty() {
        words.arg(&op.name);
    }
    match &op.content {
        Some(Content::Text(text)) if op.act == OpKind::Put => {
            words.flag("--text", text);
        }
        Some(Content::Generated { size, seed }) if op.act == OpKind::Put => {
            words.flag("--size", &size.to_string());
            if *seed != 0 {
                words.flag("--seed", &seed.to_string());
            }
        }
        _ => {}
    }
    let chunk_size = op.meta.as_ref().and_then(|meta| meta.max_chunk_size);
    words.optional_flag("--chunk-size", chunk_size.map(|size| size.to_string()).as_deref());
    if let (OpKind::Link, Some(to)) = (op.act, &op.link) {
        words.arg(&to.bucket);
        if !to.name.is_empty() {
            words.arg(&to.name);
        }
    }
    if matches!(op.act, OpKind::Remove | OpKind::Delete | OpKind::Seal | OpKind::Put) {
        words.add("-f");
    }
    Some(())
}
