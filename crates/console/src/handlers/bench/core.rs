//! `nats bench pub` and `nats bench sub`.

use windtunnel_engine::client::{Call, CallOutcome};

use super::{Bench, message, part_message, pattern, publish_parts, publish_settings};
use crate::handlers::received::end_with_subscription;
use crate::handlers::run::describe_failure;
use crate::handlers::{HandlerResult, Invocation, Run};

/// `nats bench pub`
pub(crate) fn publish(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let label = "Core NATS publisher";
    let bench = Bench::begin(run, invocation, label, publish_settings(invocation))?;
    let draft = message(invocation, &bench);
    let call = |done, count| Call::Publish { message: part_message(&draft, done, count), count };
    let parts = bench.parts(&draft, false);
    let took = publish_parts(run, &bench, "Publishing", parts, call, |outcome| match outcome {
        CallOutcome::Sent { .. } => Ok(()),
        other => Err(format!("publishing: {}", describe_failure(other))),
    })?;
    // The real CLI also waits until the server has received everything.
    let view = run.complete_op("publishing", Call::Flush)?;
    bench.report(run, took + run.now().since(view.started));
    run.hint("Sending takes no time on links without a bandwidth limit. This is the round-trip time to the server.");
    Ok(())
}

/// `nats bench sub`
pub(crate) fn subscribe(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let label = "Core NATS subscriber";
    let settings = vec![
        ("subject", pattern(invocation)),
        ("multi-subject", invocation.is_on("multisubject").to_string()),
    ];
    let bench = Bench::begin(run, invocation, label, settings)?;
    bench.log_start(run, "expecting");
    let view = run.start_op(Call::Subscribe {
        subject: pattern(invocation),
        queue: None,
        max: Some(bench.messages),
    })?;
    if let Some(first) = view.first_at
        && !view.received.is_empty()
    {
        return bench.receive(run, view, first, "Receiving");
    }
    bench.show_progress(run, "Receiving", 0, view.started);
    end_with_subscription(run, view)
}
