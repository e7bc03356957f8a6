//! The rows for outages, waits and the time of a publish.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::results::{Count, Downtime, HistoryPoint};
use windtunnel_text::list;

use super::reading::{Measured, Readings, RowSubject, RowValue, flags};
use crate::settled::SettledRun;

/// The least difference that someone notices in an outage or a wait.
pub(super) const WAIT_RESOLUTION: Span = Span::millis(500);
/// The least difference that someone notices in the time of a publish.
const PUBLISH_RESOLUTION: Span = Span::millis(10);

pub(super) fn without_leader(run: &SettledRun) -> Readings {
    // A run ends when nothing more happens, so the length of a gap that still lasts says nothing.
    if run.results.periods(Downtime::NoLeader).iter().any(|gap| !gap.is_over) {
        return Readings::from([(RowSubject::Run, RowValue::Text("until the end".to_owned()))]);
    }
    longest_outage(run, Downtime::NoLeader)
}

pub(super) fn without_majority(run: &SettledRun) -> Readings {
    flags(run.setbacks.lost_majorities.iter().cloned().map(RowSubject::Stream))
}

/// Returns the moment at which the longest time without a leader began.
pub(super) fn longest_leader_loss(run: &SettledRun) -> Option<HistoryPoint> {
    run.results.periods(Downtime::NoLeader).first().map(|gap| gap.from)
}

/// Returns the moment of the publish with which the longest interruption began.
pub(super) fn first_failed_publish(run: &SettledRun) -> Option<HistoryPoint> {
    run.results.periods(Downtime::FailedPublishes).first().map(|period| period.from)
}

pub(super) fn failed_publishes(run: &SettledRun) -> Readings {
    longest_outage(run, Downtime::FailedPublishes)
}

/// Returns the names of the apps whose publishes have failed for a time.
pub(super) fn interrupted_apps(run: &SettledRun) -> Readings {
    let periods = run.results.periods(Downtime::FailedPublishes);
    let apps: BTreeSet<&str> = periods.iter().filter_map(|it| it.client.as_deref()).collect();
    if apps.is_empty() {
        return Readings::new();
    }
    Readings::from([(RowSubject::Run, RowValue::Text(list(&Vec::from_iter(apps))))])
}

fn longest_outage(run: &SettledRun, measure: Downtime) -> Readings {
    let longest = run.results.periods(measure).first();
    let at = longest.and_then(|period| match &period.client {
        Some(app) => {
            let has_others = run.messages().any(|message| message.client.as_ref() != Some(app));
            has_others.then(|| RowSubject::App(Arc::clone(app)))
        }
        None => Some(RowSubject::Stream(period.stream.as_ref()?.address())),
    });
    let time = Measured {
        length: run.results.longest(measure),
        from: longest.map(|period| period.from.at),
        resolution: WAIT_RESOLUTION,
        is_open: longest.is_some_and(|period| !period.is_over),
        at,
    };
    Readings::from([(RowSubject::Run, RowValue::Time(time))])
}

/// Returns the longest time from a publish until a consumer's client had finished the message.
pub(super) fn until_done(run: &SettledRun) -> Readings {
    let longest = run
        .messages()
        .filter_map(|it| Some((it.waits().into_iter().max()?, Some(it.published.at))))
        .max();
    reading(longest, WAIT_RESOLUTION, run.has_forgotten_messages())
}

pub(super) fn until_given_up(run: &SettledRun) -> Readings {
    let given_up = run.results.entries(Count::GivenUp);
    let longest = given_up
        .map(|it| (it.moment.at.since(it.message.published.at), Some(it.message.published.at)))
        .max();
    reading(longest, WAIT_RESOLUTION, run.has_forgotten_messages())
}

/// Returns the median time from a publish to its ack, without the setup and without retries. A mean would
/// mostly tell how many publishes a fault has hit.
pub(super) fn usual_publish(run: &SettledRun) -> Readings {
    let acked = run
        .messages()
        .filter(|it| it.is_acknowledged() && it.tries == 1 && it.published.at >= run.results.start);
    let mut times: Vec<Span> = acked.map(|it| it.answered.at.since(it.published.at)).collect();
    times.sort_unstable();
    let median = times.get(times.len().saturating_sub(1) / 2).copied();
    reading(median.map(|length| (length, None)), PUBLISH_RESOLUTION, false)
}

/// Returns the reading of a length of time, which may come with its beginning.
fn reading(time: Option<(Span, Option<Time>)>, resolution: Span, is_open: bool) -> Readings {
    let Some((length, from)) = time else { return Readings::new() };
    let time = Measured { length, from, resolution, is_open, at: None };
    Readings::from([(RowSubject::Run, RowValue::Time(time))])
}
