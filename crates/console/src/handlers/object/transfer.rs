//! `nats object put`, `get` and `del`.

use windtunnel_engine::client::object::{ObjectError, ObjectResult, Op, OpKind};
use windtunnel_engine::kernel::Span;

use super::bucket::print_bucket;
use super::content::{content, meta};
use super::{execute, print_failure, show, try_execute};
use crate::format::{duration, ibytes};
use crate::handlers::stream::confirm;
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// `nats object put`
pub(crate) fn put(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let file = invocation.arg(1);
    let Some(name) = invocation.text("name").or(file) else {
        let stop = run.fail("--name is required when reading from stdin");
        run.hint("For example: `nats object put FILES hello.txt --text 'Hello'`");
        return Err(stop);
    };
    if invocation.bytes("chunk-size").is_some_and(|size| u32::try_from(size).is_err()) {
        return Err(run.fail("--chunk-size has to be between 0 and 4 GiB"));
    }
    super::content::check_metadata(run, invocation)?;
    let content = content(run, invocation)?;
    let name = clean_path(name);
    match try_execute(run, Op { show_deleted: true, ..Op::object(OpKind::Info, bucket, &name) })? {
        Ok(ObjectResult::Info(info, at)) if !info.deleted && !invocation.is_on("force") => {
            run.print_all(show::object(&info, at));
            run.print("");
            confirm(run, &format!("Replace existing file {bucket} > {name}"))?;
        }
        Ok(_) | Err(ObjectError::NotFound | ObjectError::BadMeta) => {}
        Err(why) => return Err(print_failure(run, &why)),
    }
    let put = Op {
        meta: Some(meta(invocation).into()),
        content: Some(content),
        bound: true,
        ..Op::object(OpKind::Put, bucket, &name)
    };
    if let ObjectResult::Stored(info) = execute(run, put)? {
        run.print("");
        run.print_all(show::object(&info, run.now()));
    }
    Ok(())
}

/// Returns the shortest equivalent of a path, as Go's `filepath.Clean` does: the CLI uses it as the object's
/// name.
fn clean_path(path: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    let rooted = path.starts_with('/');
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => _ = parts.pop(),
            ".." if rooted => {}
            part => parts.push(part),
        }
    }
    match (rooted, parts.join("/")) {
        (true, clean) => format!("/{clean}"),
        (false, clean) if clean.is_empty() => ".".to_owned(),
        (false, clean) => clean,
    }
}

/// `nats object get`
pub(crate) fn get(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let name = invocation.word(1);
    let began = run.now();
    let ObjectResult::Downloaded(download) = execute(run, Op::object(OpKind::Get, bucket, name))?
    else {
        return Ok(());
    };
    let base = download.info.name.rsplit('/').next().unwrap_or_default();
    let file = invocation.text("output").unwrap_or(base);
    let took = run.now().since(began);
    let mut text = format!("Wrote: {} to {file} in {}", ibytes(download.info.size), duration(took));
    if took > Span::secs(2) {
        let bytes_per_second =
            u128::from(download.info.size) * 1_000_000_000 / u128::from(took.as_nanos());
        let bytes_per_second = u64::try_from(bytes_per_second).unwrap_or(u64::MAX);
        text.push_str(&format!(" average {}/s", ibytes(bytes_per_second)));
    }
    run.print(text);
    Ok(())
}

/// `nats object del`
pub(crate) fn del(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let Some(name) = invocation.arg(1) else {
        execute(run, Op::object(OpKind::Status, bucket, ""))?;
        run.confirm("", &format!("Delete bucket {bucket} and all its files"))?;
        execute(run, Op::object(OpKind::Remove, bucket, ""))?;
        run.hint(format!("Bucket {bucket} was removed. (The real CLI prints nothing.)"));
        return Ok(());
    };
    if !invocation.is_on("force") {
        execute(run, Op::object(OpKind::Info, bucket, name))?;
        return run.confirm("", &format!("Delete file {bucket} > {name}"));
    }
    execute(run, Op::object(OpKind::Delete, bucket, name))?;
    run.print(format!("Removed {bucket} > {name}"));
    print_bucket(run, bucket)
}
