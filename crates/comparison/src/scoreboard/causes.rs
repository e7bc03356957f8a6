//! The reasons for the values of rows, as far as the record of a run has them.

use windtunnel_captions::Story;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::Storage;
use windtunnel_engine::world::Outage;
use windtunnel_engine::world::results::{Count, Downtime, Harm, PublishOutcome, RemovalCause};
use windtunnel_text::{count, grouped, list};

use super::messages;
use super::reading::{RowSubject, total};
use crate::settled::SettledRun;

/// Returns the caption that tells of a kind of harm in the subject of a row.
pub(super) fn harm(run: &SettledRun, kind: Count, subject: &RowSubject) -> Option<String> {
    let is_meant = |harm: &&Harm| harm.kind.count == kind && subject.covers(&harm.kind.stream);
    let harms: Vec<&Harm> = run.world.harms().filter(is_meant).collect();
    Some(Story::for_harm(&run.world, &harms)?.caption.text())
}

/// Explains messages that are stored twice, if each was published again for lack of an ack.
pub(super) fn retry(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let messages = run.results.entries(Count::StoredTwice).map(|entry| entry.message);
    let mut messages =
        messages.filter(|it| it.placements.iter().any(|place| subject.covers(&place.stream)));
    if !messages.all(|it| it.tries > 1 && !it.earlier_outcomes.is_empty()) {
        return None;
    }
    Some(
        "The sender got no ack and tried again, and the stream took the retry for a new message."
            .to_owned(),
    )
}

/// Quotes the error of the last rejected publish that was meant for the subject of a row.
pub(super) fn rejection(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let entry = run.results.entries(Count::Rejected).find(|entry| match subject {
        RowSubject::Stream(_) => entry.message.target.as_ref().is_some_and(|it| subject.covers(it)),
        _ => true,
    })?;
    let PublishOutcome::Rejected(error) = &entry.message.outcome else { return None };
    Some(format!("The sender gets the error “{error}”."))
}

/// Says what has become of the messages that no ack has confirmed.
pub(super) fn unconfirmed(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let mut parts = Vec::new();
    for (number, state) in [
        (total(&messages::by_stream(run, Count::Rejected)), "rejected"),
        (total(&messages::unanswered(run)), "left without an answer"),
        (
            total(&messages::never_sent(run)),
            "never sent, because the sender is blocked or has given up",
        ),
    ] {
        if number > 0 {
            parts.push(format!(
                "{} {} {state}",
                grouped(number),
                if number == 1 { "is" } else { "are" }
            ));
        }
    }
    if parts.is_empty() { None } else { Some(format!("{}.", list(&parts))) }
}

/// Explains the longest time in which publishes failed, if their stream had no leader in it.
pub(super) fn interruption(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let outage = run.results.periods(Downtime::FailedPublishes).first()?;
    let mut gaps = run.results.periods(Downtime::NoLeader).iter();
    let gap = gaps.find(|gap| {
        gap.stream == outage.stream && gap.from.at <= outage.to && outage.from.at <= gap.to
    })?;
    Some(format!("{} has no working leader at that time, so it cannot store anything.", gap.name()))
}

/// Explains the longest time until a message was processed, if that message was sent or delivered again.
pub(super) fn repetition(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let slowest = run.messages().max_by_key(|message| message.waits().into_iter().max())?;
    if slowest.tries > 1 && slowest.redeliveries == 0 {
        return Some(
            "It had to be sent more than once, and the time counts from the first.".to_owned(),
        );
    }
    if slowest.redeliveries == 0 || slowest.done_by().len() != 1 {
        return None;
    }
    Some("It had to be delivered more than once.".to_owned())
}

/// Explains the messages that a stream lacks at the end, if its retention policy has removed any.
pub(super) fn retention(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let RowSubject::Stream(key) = subject else { return None };
    let mut removed = 0;
    for (cause, number) in &run.world.stream_log(run.world.latest_stream(key)?)?.removed {
        if matches!(cause, RemovalCause::Dequeued | RemovalCause::Unneeded) {
            removed += number;
        }
    }
    if removed == 0 {
        return None;
    }
    Some(format!("It has removed {} that no one needed any more.", count(removed, "message")))
}

/// Says why a stream has no leader.
pub(super) fn stopped_stream(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let RowSubject::Stream(key) = subject else { return None };
    let stream = run.world.stream_at(key)?;
    Some(match run.world.stream_outage(&stream)? {
        Outage::NoQuorum { servers: 1, .. } => "Its only server is not running.".to_owned(),
        Outage::NoQuorum { servers, absent, .. } => {
            let running = match servers.saturating_sub(absent.len()) {
                0 => "none is".to_owned(),
                1 => "only 1 is".to_owned(),
                number => format!("only {number} are"),
            };
            match servers {
                2 => format!("It needs both of its servers, but {running} running."),
                _ => format!(
                    "It needs {} of its {servers} servers, but {running} running.",
                    servers / 2 + 1
                ),
            }
        }
        Outage::LinkDown { .. } => "Its servers cannot reach each other.".to_owned(),
        Outage::Electing { .. } => {
            // The vote of a member that has lost its log counts only if all members vote.
            let has_log = |server: ProcId| {
                let replica = stream.replicas.iter().find(|it| it.server == server);
                replica.and_then(|it| it.raft).is_some_and(|raft| raft.last_index() > 0)
            };
            let peers = run.world.stream_peers(&stream);
            if peers.iter().all(|it| run.world.is_up(*it)) {
                return None;
            }
            let emptied = peers.into_iter().find(|it| run.world.is_up(*it) && !has_log(*it))?;
            let place =
                if stream.config()?.storage == Storage::Memory { "in memory" } else { "on disk" };
            format!(
                "{} is back, but has lost what it had {place}. So no leader can be elected until all \
                 servers are back.",
                run.world.short_name(emptied)
            )
        }
        _ => return None,
    })
}
