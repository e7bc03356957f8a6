//! The sentences for the recovery from faults, which the ends of two equal runs do not show.

use std::collections::BTreeSet;
use std::ops::Range;

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::results::{Count, Downtime, StreamAddress};
use windtunnel_text::list;

use super::names::Names;
use super::reading::RowSubject;
use super::sample::{CHANGED, ORIGINAL};
use super::times::WAIT_RESOLUTION;
use super::{causes, is_out_of_service, locks};
use crate::settled::SettledRun;

/// For each run, the times at which a fault belongs to the part of the question that is being answered.
pub(super) type Windows = [Range<Time>; 2];

/// The windows of a question with one part.
pub(super) const WHOLE_RUNS: Windows = [Time::ZERO..Time(u64::MAX), Time::ZERO..Time(u64::MAX)];

/// Says who takes over a lock, if that is the same app in both runs.
pub(super) fn takeover(runs: [&SettledRun; 2], windows: &Windows) -> Option<String> {
    let [Some(owner), Some(other)] = [ORIGINAL, CHANGED].map(|run| {
        let [lock] = &locks::find(runs[run])[..] else { return None };
        let (_, at) = lock.takeover?;
        (windows[run].contains(&at) && lock.last_owner != lock.first_owner)
            .then(|| lock.last_owner.clone())
    }) else {
        return None;
    };
    if owner != other {
        return None;
    }
    let [cause, other_cause] = runs.map(|run| causes::takeover(run, &RowSubject::Run));
    let cause = cause.filter(|it| Some(it) == other_cause.as_ref());
    Some(causes::joined(format!("In both, {owner} takes over the lock."), cause))
}

/// Says why both runs have delivered messages again, if that has the same reason.
pub(super) fn redelivery(runs: [&SettledRun; 2], windows: &Windows) -> Option<String> {
    let [reason, other] = [ORIGINAL, CHANGED].map(|run| {
        let own = runs[run].messages().filter(|it| windows[run].contains(&it.published.at));
        let messages = Vec::from_iter(own.filter(|it| it.redeliveries > 0));
        causes::redelivery_reason(&runs[run].world, &messages)
    });
    let reason = reason.filter(|it| Some(it) == other.as_ref())?;
    Some(format!("In both, a message has to be delivered again. {reason}."))
}

/// Says which stream is without a leader for a time in both runs, and why that time ends.
pub(super) fn election(runs: [&SettledRun; 2], windows: &Windows) -> Option<String> {
    let [Some(stream), Some(other)] = [ORIGINAL, CHANGED].map(|run| {
        let mut gaps = runs[run].results.periods(Downtime::NoLeader).iter();
        let gap = gaps.find(|it| windows[run].contains(&it.from.at))?;
        (gap.is_over && gap.length() >= WAIT_RESOLUTION).then_some(gap.stream.as_ref()?.address())
    }) else {
        return None;
    };
    if stream != other || runs.into_iter().any(is_out_of_service) {
        return None;
    }
    let name = name(runs, &stream);
    let keeps_majority = |run: &SettledRun| {
        let has_others = run.world.stream_at(&stream).is_some_and(|it| it.replicas.len() > 1);
        has_others && !run.setbacks.lost_majorities.contains(&stream) && !run.has_link_fault()
    };
    Some(if runs.into_iter().all(keeps_majority) {
        format!("In both, {name} has no leader for a time, but keeps a majority and works again.")
    } else {
        format!("In both, {name} is out of service for a time, and then works again.")
    })
}

/// Says why nothing is lost although only the changed run has lost replicas.
pub(super) fn erasure(runs: [&SettledRun; 2], windows: &Windows) -> Option<String> {
    let [original, erasures] = [ORIGINAL, CHANGED].map(|run| {
        let all = runs[run].setbacks.erasures.iter();
        Vec::from_iter(all.filter(|it| windows[run].contains(&it.at)))
    });
    let (run, address) = (runs[CHANGED], &erasures.first()?.stream);
    let losses = [Count::Lost, Count::LostButCopied, Count::Missed];
    if !original.is_empty()
        || erasures.iter().any(|it| it.stream != *address)
        || losses.into_iter().any(|it| run.results.count(it) > 0)
    {
        return None;
    }
    let (stream, name) = (run.world.stream_at(address)?, name(runs, address));
    if erasures.iter().any(|it| it.was_last) {
        let mut feeds = run.world.sourcings();
        feeds.retain(|it| it.cluster == stream.cluster && it.stream == stream.name);
        let is_refilled = !stream.best()?.stream.store().is_empty()
            && stream.mirror().is_some()
            && feeds.iter().all(|it| it.behind == 0);
        return is_refilled.then(|| {
            format!("{name} loses all its messages, and copies them again from its origin.")
        });
    }
    let servers: BTreeSet<_> = erasures.iter().map(|it| it.server).collect();
    let are_back = stream.leader().is_some()
        && stream.is_caught_up()
        && servers.iter().all(|server| {
            run.world.is_up(*server) && stream.replicas.iter().any(|it| it.server == *server)
        });
    let names = list(&Vec::from_iter(servers.iter().map(|it| run.world.short_name(*it))));
    let (each, s) = if servers.len() == 1 { ("", "s") } else { (" each", "") };
    let copy = if servers.len() == 1 { "its copy" } else { "their copy" };
    let outcome = if are_back {
        format!("and get{s} it back from another replica")
    } else {
        "but another replica still has the messages".to_owned()
    };
    Some(format!("{names}{each} lose{s} {copy} of {name}, {outcome}."))
}

fn name(runs: [&SettledRun; 2], stream: &StreamAddress) -> String {
    Names::new(runs.map(|run| &run.world)).full_name(&RowSubject::Stream(stream.clone()))
}
