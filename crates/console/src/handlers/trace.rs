//! `nats trace`: the path of a message, as the servers on it report it.

use serde_json::Value;
use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::api::ServerTime;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::nats::{TRACE_DEST, TRACE_HOP, TRACE_ONLY};

use super::publish::draft;
use super::run::describe_failure;
use super::{HandlerResult, HandlerRun, Invocation};
use crate::columns::Columns;
use crate::format::quoted;

/// The prefix of the subjects on which the console receives traces.
pub const TRACE_INBOX_PREFIX: &str = "_INBOX.trace.";
/// The time that the CLI gives its subscription to reach all servers.
const SUBSCRIPTION_DELAY: Span = Span::millis(250);

/// The kinds of connections: number in traces, arrow, name, and the name of their id.
const CONNECTION_KINDS: [(u64, &str, &str, &str); 5] = [
    (CLIENT, "--C", "Client", "cid"),
    (1, "-->", "Router", "rid"),
    (2, "==>", "Gateway", "gid"),
    (4, "~~>", "Leafnode", "lid"),
    (JETSTREAM, "--J", "JetStream", "id"),
];
const CLIENT: u64 = 0;
const JETSTREAM: u64 = 5;

/// `nats trace`
pub(crate) fn trace(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let subject = invocation.word(0);
    let deliver = invocation.is_on("deliver");
    let how = if deliver { " with delivery to the final destination" } else { "" };
    run.print(format!("Tracing message route to subject {subject}{how}"));
    run.print("");
    run.listens = Some(false);
    let inbox = format!("{TRACE_INBOX_PREFIX}{}", run.now().nanos());
    let subscription =
        run.start_op(Call::Subscribe { subject: inbox.clone(), queue: None, max: None })?;
    run.await_op(Call::Flush)?;
    run.pause(SUBSCRIPTION_DELAY);
    let mut message = draft(invocation);
    message.headers.push((TRACE_DEST.to_owned(), inbox));
    if !deliver {
        message.headers.push((TRACE_ONLY.to_owned(), "true".to_owned()));
    }
    let outcome = run.await_op(Call::Publish { message, count: 1 })?;
    let parsed = subscription
        .received
        .iter()
        .filter_map(|(_, message)| serde_json::from_slice::<Value>(&message.payload).ok());
    let traces: Vec<Value> = parsed.collect();
    let first = traces.iter().find(|trace| hop(trace).is_empty());
    // Ctrl+C may have ended the subscription already.
    if subscription.outcome.is_none() {
        if first.is_none() || !is_complete(&traces) {
            run.pause(invocation.timeout());
        }
        run.await_op(Call::Cancel { op: subscription.id })?;
    }
    let Some(first) = first else {
        return Err(match outcome {
            CallOutcome::Sent { .. } => run.fail("nats: timeout"),
            other => run.fail(describe_failure(other)),
        });
    };
    let shows_times = invocation.is_on("timestamp");
    let printed = Vec::new();
    let mut printer = TracePrinter { run, traces: &traces, printed, shows_times, counts: [0; 5] };
    printer.trace(first, 0, time(&first["events"][0]));
    let counts = printer.counts;
    run.print("");
    run.print(
        "Legend: Client: --C Router: --> Gateway: ==> Leafnode: ~~> JetStream: --J Error: --X",
    );
    let mut block = Columns::new("Egress Count:".to_owned());
    let max_count = counts.iter().max().copied().unwrap_or(0);
    for count in (1..=max_count).rev() {
        let kinds = CONNECTION_KINDS.iter().zip(counts).filter(|(_, counted)| *counted == count);
        for ((_, _, name, _), _) in kinds {
            block.row(*name, count);
        }
    }
    if max_count > 0 {
        run.print("");
        run.print_all(block.lines());
    }
    if !deliver && max_count > 0 {
        run.hint("The message was only traced. To deliver it as well, add --deliver.");
    }
    Ok(())
}

/// Returns the steps of a trace. Their types are `in` (ingress), `eg` (egress), `js` (JetStream), `sm`
/// (subject mapping) and `si` (service import).
fn steps(trace: &Value) -> &[Value] {
    trace["events"].as_array().map_or(&[], Vec::as_slice)
}

fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_default()
}

/// Returns the hop over which the message came to the reporting server; empty for the first server.
fn hop(trace: &Value) -> &str {
    trace["request"]["header"][TRACE_HOP][0].as_str().unwrap_or_default()
}

fn time(step: &Value) -> Option<Time> {
    ServerTime::read(text(step, "ts"))
}

/// Returns the index of the trace from the server to which this step forwards the message.
fn next_trace(traces: &[Value], step: &Value) -> Option<usize> {
    let over = text(step, "hop");
    traces.iter().position(|trace| !over.is_empty() && hop(trace) == over)
}

/// Returns whether this step passes the message on to another server, which then reports as well.
fn is_forwarded(step: &Value) -> bool {
    !text(step, "hop").is_empty() && text(step, "error").is_empty()
}

/// Returns whether all servers on the way have reported.
fn is_complete(traces: &[Value]) -> bool {
    let mut steps = traces.iter().flat_map(steps).filter(|step| is_forwarded(step));
    steps.all(|step| next_trace(traces, step).is_some())
}

/// A trace being printed.
struct TracePrinter<'r, 'a> {
    run: &'r mut HandlerRun<'a>,
    traces: &'r [Value],
    /// The indexes of the traces printed so far. None is printed twice, because forged traces could form a
    /// cycle.
    printed: Vec<usize>,
    shows_times: bool,
    /// The number of egress steps for each of [`CONNECTION_KINDS`].
    counts: [u64; 5],
}

impl TracePrinter<'_, '_> {
    /// Prints the trace of a server and of those after it, with the time since `since`.
    fn trace(&mut self, trace: &Value, depth: usize, since: Option<Time>) {
        let mut has_interest = false;
        // The steps within the server come first, then its egress steps.
        let is_egress = |step: &&Value| text(step, "type") == "eg";
        let local = steps(trace).iter().filter(|step| !is_egress(step));
        let egress = steps(trace).iter().filter(is_egress);
        for step in local.chain(egress) {
            let error = text(step, "error");
            self.print(depth, since, step, &describe_step(&trace["server"], step));
            if !error.is_empty() {
                let indent = if is_egress(&step) { "  " } else { "" };
                self.print(depth, since, step, &format!("{indent}--X Error: {error}"));
            }
            has_interest |= !error.is_empty() || !matches!(text(step, "type"), "in" | "sm");
            if matches!(text(step, "type"), "eg" | "js") {
                self.counts[kind(step)] += 1;
            }
            match next_trace(self.traces, step) {
                Some(next) if !self.printed.contains(&next) => {
                    self.printed.push(next);
                    self.trace(&self.traces[next], depth + 1, time(step));
                }
                None if is_forwarded(step) => {
                    let name = text(step, "name");
                    self.run.hint(format!("{name} has not reported what it did with the message."));
                }
                _ => {}
            }
        }
        if !has_interest && depth == 0 {
            self.run.print("--X No active interest");
        }
    }

    fn print(&mut self, depth: usize, since: Option<Time>, step: &Value, line: &str) {
        let passed = match (since, time(step)) {
            _ if !self.shows_times => String::new(),
            (Some(since), Some(at)) if at >= since => {
                format!("[{}] ", go_duration(at.since(since).as_nanos() / 1_000 * 1_000))
            }
            // The servers' clocks differ.
            _ => "[Skew] ".to_owned(),
        };
        self.run.print(format!("{}{passed}{line}", "    ".repeat(depth)));
    }
}

/// Returns the kind of connection of a step, as an index into [`CONNECTION_KINDS`].
fn kind(step: &Value) -> usize {
    let kind = step["kind"].as_u64().unwrap_or(JETSTREAM);
    CONNECTION_KINDS.iter().position(|known| known.0 == kind).unwrap_or_default()
}

/// Returns a step in the words of the CLI.
fn describe_step(server: &Value, step: &Value) -> String {
    let named = |of: &Value, fields: &[(&str, &str)]| -> String {
        let given = fields.iter().filter(|(field, _)| !text(of, field).is_empty());
        given.map(|(field, name)| format!(" {name}:{}", quoted(text(of, field)))).collect()
    };
    let (number, arrow, kind_name, id) = CONNECTION_KINDS[kind(step)];
    let name = text(step, "name");
    let name = if name.is_empty() { String::new() } else { format!(" {}", quoted(name)) };
    let who = format!("{kind_name}{name} {id}:{}", step["cid"].as_u64().unwrap_or_default());
    match text(step, "type") {
        "in" => {
            let cluster = if number == CLIENT {
                named(server, &[("cluster", "cluster")])
            } else {
                String::new()
            };
            format!("{who}{cluster}{}", named(server, &[("name", "server"), ("ver", "version")]))
        }
        "eg" => format!("{arrow} {who}{}", named(step, &[("sub", "subject"), ("queue", "queue")])),
        "js" => {
            let action = match step["nointerest"].as_bool() {
                _ if !text(step, "error").is_empty() => "refused",
                Some(true) => "no interest",
                _ => "stored",
            };
            let what = named(step, &[("stream", "stream"), ("subject", "subject")]);
            format!("{arrow} {kind_name} action:{}{what}", quoted(action))
        }
        "sm" => format!("    Mapping{}", named(step, &[("to", "subject")])),
        _ => {
            let what = named(step, &[("from", "from"), ("to", "to"), ("acc", "account")]);
            format!("    Service Import{what}")
        }
    }
}
