//! `nats rtt`: the round-trip time to the client's server.

use serde::Serialize;
use windtunnel_engine::client::Call;
use windtunnel_engine::nats::time::go_duration;

use super::{HandlerResult, HandlerRun, Invocation};

/// The most round trips for one line: a client remembers only its latest operations.
const MAX_ROUND_TRIPS: u64 = 100;
const DEFAULT_ROUND_TRIPS: u64 = 5;

/// `nats rtt`
pub(crate) fn rtt(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    #[derive(Serialize)]
    struct Measured<'a> {
        url: &'a str,
        rtt: u64,
    }
    let wanted = invocation.word(0).parse().unwrap_or(DEFAULT_ROUND_TRIPS);
    let times = wanted.clamp(1, MAX_ROUND_TRIPS);
    if wanted > MAX_ROUND_TRIPS {
        run.hint(format!("At most {MAX_ROUND_TRIPS} round trips."));
    }
    let mut total_nanos = 0;
    for _ in 0..times {
        let view = run.complete_op("rtt failed", Call::Flush)?;
        total_nanos += run.now().since(view.started).as_nanos();
    }
    let mean = total_nanos / times;
    let url = match &invocation.circumstances.server {
        Some(server) => format!("nats://{}:{}", server.name, server.port),
        None => "nats://:".to_owned(),
    };
    let lines = vec![format!("{url}:"), String::new(), format!("   {url}: {}", go_duration(mean))];
    run.print_json_or(&[Measured { url: &url, rtt: mean }], lines);
    Ok(())
}
