//! `nats stream graph` and `nats consumer graph`: activity, drawn second by second.

use serde::Deserialize;

use super::Invocation;
use crate::chart::{Unit, chart};
use windtunnel_engine::client::Outcome;
use windtunnel_engine::kernel::{Span, Time};

use super::run::decode;
use super::{Run, ScriptResult, consumer, stream};

/// The interval between the CLI's requests.
const TICK: Span = Span::secs(1);
/// The number of values in a chart. The real one is as wide as the terminal.
const WIDTH: usize = 60;
/// The maximum number of requests: a client remembers only its latest operations.
const MOST: usize = 300;

/// The part of a stream's or consumer's info that is drawn.
#[derive(Default, Deserialize)]
#[serde(default)]
struct InfoSample {
    state: State,
    num_pending: u64,
    num_ack_pending: u64,
    delivered: Sequence,
    ack_floor: Sequence,
}

/// The part of a stream's state that is drawn.
#[derive(Default, Deserialize)]
#[serde(default)]
struct State {
    messages: u64,
    first_seq: u64,
    last_seq: u64,
}

/// A position of a consumer.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Sequence {
    consumer_seq: u64,
}

/// A chart: its caption, whether it shows the number's growth per second or the number itself, and the
/// number.
struct Chart {
    caption: &'static str,
    rate: bool,
    number: fn(&InfoSample) -> u64,
}

const STREAM: &[Chart] = &[
    Chart { caption: "Messages Stored", rate: false, number: |sample| sample.state.messages },
    Chart {
        caption: "Messages Removed / second",
        rate: true,
        number: |sample| sample.state.first_seq,
    },
    Chart {
        caption: "Messages Stored / second",
        rate: true,
        number: |sample| sample.state.last_seq,
    },
];

const CONSUMER: &[Chart] = &[
    Chart { caption: "Messages Pending", rate: false, number: |sample| sample.num_pending },
    Chart {
        caption: "Messages Waiting for Ack",
        rate: false,
        number: |sample| sample.num_ack_pending,
    },
    Chart {
        caption: "Messages Acknowledged / second",
        rate: true,
        number: |sample| sample.ack_floor.consumer_seq,
    },
    Chart {
        caption: "Messages Delivered / second",
        rate: true,
        number: |sample| sample.delivered.consumer_seq,
    },
];

/// `nats stream graph`
pub(crate) fn of_stream(run: &mut Run<'_>, line: &Invocation) -> ScriptResult {
    let name = stream::pick(run, line, "could not load Stream")?.config.name.clone();
    follow(run, &format!("STREAM.INFO.{name}"), &format!("Stream Statistics for {name}"), STREAM, 6)
}

/// `nats consumer graph`
pub(crate) fn of_consumer(run: &mut Run<'_>, line: &Invocation) -> ScriptResult {
    let info = consumer::pick(run, line)?;
    let stream = &info.stream_name;
    let name = &info.name;
    let title = format!("Consumer Statistics for {stream} > {name}");
    follow(run, &format!("CONSUMER.INFO.{stream}.{name}"), &title, CONSUMER, 4)
}

/// Requests the info every second until it is interrupted, and draws it.
fn follow(
    run: &mut Run<'_>,
    endpoint: &str,
    title: &str,
    charts: &[Chart],
    height: usize,
) -> ScriptResult {
    let sample: Result<InfoSample, String> = run.api(endpoint, "")?;
    let sample = run.check("", sample)?;
    let mut tick = run.at();
    let mut last = Some((sample, tick));
    let mut drawn = vec![vec![0; WIDTH]; charts.len()];
    run.set_continuous();
    let mut ended = Ok(());
    let mut full = false;
    for asked in 0..MOST {
        tick = (tick + TICK).max(run.at());
        run.pause(tick.since(run.at()));
        // Values that have left the charts are not needed again.
        let old = run.unused_ops() > WIDTH + 1;
        let outcome = match run.request(endpoint, "") {
            Ok(Outcome::Ended { .. }) => break,
            Ok(outcome) => outcome,
            Err(stop) => {
                ended = Err(stop);
                break;
            }
        };
        full = asked + 1 == MOST;
        if old {
            last = None;
            continue;
        }
        // The CLI also continues if there is no answer.
        let Outcome::Replies(replies) = outcome else { continue };
        let Some(Ok(sample)) = replies.first().map(decode::<InfoSample>) else { continue };
        let now = run.at();
        if let Some((before, then)) = &last {
            for (chart, values) in charts.iter().zip(&mut drawn) {
                let number = (chart.number)(&sample);
                let since = (chart.number)(before);
                values.remove(0);
                values.push(if chart.rate { rate(number, since, *then, now) } else { number });
            }
        }
        last = Some((sample, now));
    }
    run.print(title);
    for (chart_of, values) in charts.iter().zip(&drawn) {
        let unit = if chart_of.rate { Unit::Hundredths } else { Unit::Whole };
        run.print("");
        run.print_all(chart(chart_of.caption, unit, values, height));
    }
    if full {
        run.hint(format!("Stopped after {MOST} updates. Type the command again to continue."));
    }
    ended
}

/// Returns the growth of a number per second, in hundredths; 0 if it fell.
fn rate(number: u64, before: u64, then: Time, now: Time) -> u64 {
    let nanos = u128::from(now.since(then).as_nanos()).max(1);
    let grew = u128::from(number.saturating_sub(before)) * 100 * 1_000_000_000;
    u64::try_from((2 * grew + nanos) / (2 * nanos)).unwrap_or(u64::MAX)
}
