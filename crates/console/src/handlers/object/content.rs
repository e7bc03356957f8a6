//! The content for `nats object put`: the real CLI reads a file, but here only files that were dropped on the
//! page exist.

use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::object::{Content, MAX_SIZE, ObjectMeta};

use crate::format::quoted;
use crate::handlers::{HandlerResult, HandlerRun, Invocation};
use crate::question::Question;

/// Returns the content that a line names.
pub(super) fn content(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult<Content> {
    if let Some(text) = invocation.text("text") {
        return Ok(Content::Text(text.into()));
    }
    if let Some(size) = invocation.bytes("size") {
        let Ok(size) = u64::try_from(size) else {
            return Err(run.fail("the size must not be negative"));
        };
        if size > MAX_SIZE {
            let max_mib = MAX_SIZE >> 20;
            return Err(run.fail(format!("an object can be at most {max_mib} MiB here")));
        }
        let seed = invocation.number("seed").unwrap_or(0);
        return Ok(Content::Generated { size, seed: seed.unsigned_abs() });
    }
    if let Some(file) = &invocation.file {
        return Ok(Content::File(Arc::clone(file)));
    }
    run.prompt(invocation.arg(1).map(Question::file_or_sample))?;
    let stop = match invocation.arg(1) {
        Some(file) => run.fail(format!("path {} does not exist", quoted(file))),
        None => run.fail("there is nothing to put"),
    };
    run.hint("There is no disk here. Give the content with --text or its size with --size,");
    run.hint("or drop a file on the page and give its name here.");
    Err(stop)
}

/// Refuses `--metadata` where the client library would drop it.
pub(super) fn check_metadata(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if run.dialect() == Dialect::Python && !invocation.values("metadata").is_empty() {
        return Err(run.fail(
            "this app uses nats-py, which does not support metadata; use -H, or run the command \
                as the client cli",
        ));
    }
    Ok(())
}

/// Returns the object's metadata from a line's flags.
pub(super) fn meta(invocation: &Invocation) -> ObjectMeta {
    ObjectMeta {
        description: invocation.text("description").map(str::to_owned),
        headers: invocation.headers(),
        metadata: invocation.metadata(),
        max_chunk_size: invocation.bytes("chunk-size").and_then(|size| u32::try_from(size).ok()),
        ..ObjectMeta::default()
    }
}
