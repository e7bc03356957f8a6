//! `nats server mappings`: tries a subject transform, without a server.

use windtunnel_engine::nats::transform::Transform;

use super::{HandlerResult, HandlerRun, Invocation};

/// `nats server mappings`
pub(crate) fn mappings(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let [source, destination, subject] = [0, 1, 2].map(|n| invocation.word(n));
    let transform = Transform::new(source, destination).map_err(|why| run.fail(why))?;
    let mapped = transform.apply(subject, &mut invocation.rng()).map_err(|why| run.fail(why))?;
    let mapped = mapped.ok_or_else(|| run.fail(format!("{subject} does not match {source}")))?;
    run.print(mapped);
    Ok(())
}
