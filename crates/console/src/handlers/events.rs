//! `nats events`: JetStream's advisories and metrics.

use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::Message;

use super::received::{dropped_count, end_with_subscription};
use super::{HandlerResult, HandlerRun, Invocation, OpView, advisory};

const ADVISORIES: &str = "$JS.EVENT.ADVISORY.>";
const METRICS: &str = "$JS.EVENT.METRIC.>";

/// `nats events`
pub(crate) fn events(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let json = invocation.is_on("json");
    let other_subjects = invocation.values("subjects");
    let shows_all = invocation.is_on("all");
    let shows_metrics = shows_all || invocation.is_on("js-metric");
    // Without any such flag, it shows the advisories.
    let shows_advisories = shows_all
        || invocation.is_on("js-advisory")
        || (!shows_metrics && other_subjects.is_empty());
    let mut subjects = Vec::new();
    if shows_advisories {
        subjects.push(("Advisories", ADVISORIES));
    }
    if shows_metrics {
        subjects.push(("Metrics", METRICS));
    }
    subjects.extend(other_subjects.iter().map(|subject| ("latency samples", subject.as_str())));
    let mut views: Vec<&OpView<'_>> = Vec::new();
    for (what, subject) in subjects {
        let view =
            run.start_op(Call::Subscribe { subject: subject.to_owned(), queue: None, max: None })?;
        if !json {
            run.print(format!("Listening for {what} on {subject}"));
        }
        views.push(view);
    }
    if shows_all || invocation.is_on("srv-advisory") {
        run.hint("Connection events need the system account, which is not simulated.");
    }
    for view in &views {
        dropped_count(run, view);
    }
    let mut received: Vec<(Time, &Message)> =
        views.iter().flat_map(|view| view.received.iter().copied()).collect();
    received.sort_by_key(|(at, _)| *at);
    let filter = invocation.text("filter").map(str::to_lowercase);
    for (_, message) in received {
        let text = message.text();
        if filter.as_ref().is_none_or(|part| text.to_lowercase().contains(part)) {
            print_event(run, invocation, &text);
        }
    }
    views.iter().try_for_each(|view| end_with_subscription(run, view))
}

fn print_event(run: &mut HandlerRun<'_>, invocation: &Invocation, text: &str) {
    if invocation.is_on("json") {
        run.print(text);
    } else if invocation.is_on("short")
        && let Some(line) = advisory::compact(text.as_bytes())
    {
        run.print(line);
    } else if let Some(lines) = advisory::extended(text.as_bytes()) {
        run.print("");
        run.print_all(lines);
    } else {
        run.print("Event error: unknown event schema");
        run.print("");
        run.print_all(text.lines().map(|text| format!("          {text}")));
    }
}
