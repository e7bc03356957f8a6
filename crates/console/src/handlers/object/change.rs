//! `nats object meta`, `rename` and `link`: operations of Go's client that the real CLI lacks.

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::object::{Link, ObjectMeta, ObjectResult, Op, OpKind};

use super::{content, execute, show};
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// `nats object meta`
pub(crate) fn meta(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    content::check_metadata(run, invocation)?;
    update(run, invocation, content::meta(invocation))
}

/// `nats object rename`: keeps the description, headers and metadata.
pub(crate) fn rename(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let bucket = invocation.word(0);
    let name = invocation.word(1);
    let ObjectResult::Info(info, _) = execute(run, Op::object(OpKind::Info, bucket, name))? else {
        return Ok(());
    };
    let new_meta = ObjectMeta {
        name: invocation.word(2).to_owned(),
        headers: info.header_lines(),
        description: info.description,
        metadata: info.metadata,
        max_chunk_size: None,
    };
    update(run, invocation, new_meta)
}

fn update(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    new_meta: ObjectMeta,
) -> HandlerResult {
    let op = Op::object(OpKind::Update, invocation.word(0), invocation.word(1));
    execute_and_show(run, Op { meta: Some(new_meta.into()), ..op })
}

/// `nats object link`
pub(crate) fn link(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if run.dialect() == Dialect::Python {
        return Err(run.fail("nats-py cannot create links; the Go client and the console can"));
    }
    let word = |n| invocation.word(n);
    let to = Link { bucket: word(2).to_owned(), name: word(3).to_owned() };
    execute_and_show(run, Op { link: Some(to), ..Op::object(OpKind::Link, word(0), word(1)) })
}

/// Runs an operation that changes an object, and shows the result.
fn execute_and_show(run: &mut HandlerRun<'_>, op: Op) -> HandlerResult {
    if let ObjectResult::Stored(info) = execute(run, op)? {
        run.print_all(show::object(&info, run.now()));
        if let Some(link) = info.link() {
            run.hint(show::describe_link(link));
        }
    }
    Ok(())
}
