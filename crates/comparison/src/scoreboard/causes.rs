//! The reasons for the values of rows, as far as the record of a run has them.

use std::collections::BTreeSet;

use windtunnel_captions::Story;
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::{ProcId, Span};
use windtunnel_engine::nats::api::Storage;
use windtunnel_engine::world::results::{
    Count, Downtime, Eraser, Harm, HarmCause, PublishOutcome, RedeliveryReason, RemovalCause,
    TrackedMessage,
};
use windtunnel_engine::world::{Input, Outage, World, faults};
use windtunnel_query::format::spoken;
use windtunnel_text::{capitalized, count, list};
use windtunnel_what_if::failed_requests;

use super::names::Names;
use super::reading::{Readings, RowSubject};
use super::{locks, messages};
use crate::settled::SettledRun;

/// Returns the caption that tells of a kind of harm in the subject of a row.
pub(super) fn harm(run: &SettledRun, kind: Count, subject: &RowSubject) -> Option<String> {
    let harms = harms(run, kind, subject);
    let caption = Story::for_harm(&run.world, &harms)?.caption.text();
    // The caption reads the storage from the stream, and so lacks it once the stream is gone.
    let is_gone_with_memory = |harm: &&Harm| {
        matches!(harm.kind.cause, HarmCause::Erased { by: Eraser::Crash, .. })
            && run.world.stream_by_key(&harm.kind.stream).is_none()
    };
    if harms.iter().all(is_gone_with_memory) {
        return Some("A server that stops loses what it kept only in memory.".to_owned());
    }
    Some(caption)
}

fn harms<'a>(run: &'a SettledRun, kind: Count, subject: &RowSubject) -> Vec<&'a Harm> {
    let is_meant = |harm: &&Harm| harm.kind.count == kind && subject.covers(&harm.kind.stream);
    run.world.harms().filter(is_meant).collect()
}

/// Returns the messages of a count that were stored in the subject of a row.
fn counted<'a>(run: &'a SettledRun, count: Count, subject: &RowSubject) -> Vec<&'a TrackedMessage> {
    let messages = run.results.entries(count).map(|entry| entry.message);
    messages.filter(|it| it.placements.iter().any(|place| subject.covers(&place.stream))).collect()
}

/// Returns the reason that all messages have, if they agree.
fn common_reason(
    messages: &[&TrackedMessage],
    reason: impl Fn(&TrackedMessage) -> Option<String>,
) -> Option<String> {
    let (first, others) = messages.split_first()?;
    reason(first).filter(|found| others.iter().all(|it| reason(it).as_ref() == Some(found)))
}

/// Explains lost messages. After a power cut, their age shows why a flush has not saved them.
pub(super) fn loss(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    Some(joined(harm(run, Count::Lost, subject)?, before_power_cut(run, subject)))
}

fn before_power_cut(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let [harm] = harms(run, Count::Lost, subject)[..] else { return None };
    let HarmCause::Erased { by: Eraser::PowerCut, event } = harm.kind.cause else { return None };
    // The caption counts the messages that survive in a copy too.
    if run.results.count(Count::LostButCopied) > 0 {
        return None;
    }
    let they_were = if harm.messages == 1 { "It was" } else { "They were" };
    if run.world.stream_by_key(&harm.kind.stream)?.config()?.storage == Storage::Memory {
        return Some(format!("{they_were} only in memory."));
    }
    let messages = counted(run, Count::Lost, subject);
    let first = messages.iter().filter_map(|it| Some(it.originals().next()?.moment.at)).min()?;
    let age = run.world.past().event(event)?.at.since(first);
    let age = if age < Span::millis(10) {
        "only milliseconds".to_owned()
    } else {
        format!("at most {}", spoken(age))
    };
    Some(format!("{they_were} {age} old, and not yet flushed to disk."))
}

pub(super) fn joined(first: String, second: Option<String>) -> String {
    match second {
        Some(second) => format!("{first} {second}"),
        None => first,
    }
}

/// Explains messages that were removed unread, and names the consumers that have processed them all the same.
pub(super) fn removed_unread(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let messages = counted(run, Count::RemovedUnread, subject);
    let common = messages.iter().map(|it| other_readers(it)).reduce(|all, one| &all & &one);
    let names = Vec::from_iter(common.unwrap_or_default());
    let others = (!names.is_empty()).then(|| {
        let them = if messages.len() == 1 { "it" } else { "them all" };
        format!("The apps of {} did process {them}.", list(&names))
    });
    Some(joined(harm(run, Count::RemovedUnread, subject)?, others))
}

/// Returns the consumers whose apps have processed a message in a stream that others have lost it from.
fn other_readers(message: &TrackedMessage) -> BTreeSet<&str> {
    let removals = message.placements.iter().filter_map(|it| it.removal.as_ref());
    let harmed: Vec<_> = removals.flat_map(|it| &it.missed_by).collect();
    let mut readers = message.done_by();
    readers.retain(|reader| {
        harmed.iter().any(|it| it.stream == reader.stream)
            && harmed.iter().all(|it| it.name != reader.name)
    });
    readers.into_iter().map(|it| &*it.name).collect()
}

/// Explains tasks that were removed unprocessed, and says so if that came before their ack wait was over.
pub(super) fn removed_undone(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let too_early = common_reason(&counted(run, Count::Undone, subject), |message| {
        let place = message.originals().next()?;
        let [log] = run.world.consumer_logs(&place.stream)[..] else { return None };
        let (removal, wait) = (place.removal.as_ref()?, Span(log.config.ack_wait.unsigned_abs()));
        if log.deliveries(place.id)?.end.is_some()
            || !matches!(removal.cause, RemovalCause::Limit(_))
            || removal.moment.at.since(place.moment.at) >= wait
        {
            return None;
        }
        Some(format!(
            "The ack wait of {} was not over yet, so there was no second attempt.",
            spoken(wait)
        ))
    });
    Some(joined(harm(run, Count::Undone, subject)?, too_early))
}

/// The reason why a stream has not recognised a retry.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Unrecognised {
    WithoutId,
    AfterWindow(Span),
}

/// Explains messages that are stored twice, if each was published again for lack of an ack.
pub(super) fn retry(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    use Unrecognised::{AfterWindow, WithoutId};
    let messages = counted(run, Count::StoredTwice, subject);
    let is_retried = |it: &&TrackedMessage| {
        it.tries > 1
            && (!it.earlier_outcomes.is_empty() || it.outcome == PublishOutcome::Unanswered)
    };
    if messages.is_empty() || !messages.iter().all(is_retried) {
        return None;
    }
    let reasons: BTreeSet<_> = messages.iter().map(|it| unrecognised(&run.world, it)).collect();
    let reason = match Vec::from_iter(reasons)[..] {
        [Some(WithoutId)] => "Without an ID, the retry looks like a new message".to_owned(),
        [Some(AfterWindow(window))] => {
            format!("By then, the duplicate window of {} was over", spoken(window))
        }
        [Some(WithoutId), Some(AfterWindow(window))] => format!(
            "Even a retry with an ID was stored, because the duplicate window of {} was over",
            spoken(window)
        ),
        _ => "The stream took the retry for a new message".to_owned(),
    };
    Some(format!("The sender got no ack and tried again. {reason}."))
}

/// Returns why a stream has not recognised the retry of a message, if it still has the retry.
fn unrecognised(world: &World, message: &TrackedMessage) -> Option<Unrecognised> {
    let mut places = message.originals();
    let first = places.next()?;
    let second = places.find(|it| it.stream == first.stream)?;
    let stream = world.stream_by_key(&second.stream)?;
    let stored =
        stream.best()?.stream.store().get(second.id.seq).filter(|it| it.at == second.id.at)?;
    if stored.headers.as_ref().and_then(|headers| headers.get(MSG_ID)).is_none() {
        return Some(Unrecognised::WithoutId);
    }
    let window = second.duplicate_window;
    if second.id.at.since(first.id.at) < window {
        return None;
    }
    Some(Unrecognised::AfterWindow(window))
}

/// Explains messages that are processed twice.
pub(super) fn done_twice(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let harms = harms(run, Count::DoneTwice, subject);
    let messages = counted(run, Count::DoneTwice, subject);
    if harms.iter().all(|it| it.kind.cause == HarmCause::DeliveredAgain)
        && let Some(sentence) = redelivery(&run.world, &messages)
    {
        return Some(joined(sentence, both_workers(run, &messages)));
    }
    harm(run, Count::DoneTwice, subject)
}

/// Names the two workers that have finished the only message. A redelivery alone repeats no work.
fn both_workers(run: &SettledRun, messages: &[&TrackedMessage]) -> Option<String> {
    let ([message], world) = (messages, &run.world) else { return None };
    let has_finished = |worker: &ProcId| {
        let mut tasks = world.finished_by(*worker);
        tasks.any(|it| !it.has_crashed && message.placement(&it.consumer.stream, it.id).is_some())
    };
    let workers = world.clients().map(|(worker, ..)| worker).filter(has_finished);
    let [first, second] = Vec::from_iter(workers.map(|it| world.name(it)))[..] else { return None };
    let was_paused = |name: &str| {
        run.source.run.inputs.iter().any(|logged| match &logged.input {
            Input::Fault(fault) => *fault.kind == faults::PAUSE && fault.target_name() == name,
            _ => false,
        })
    };
    Some(match [first, second].map(was_paused) {
        [true, false] => format!("{first} was only paused, and finished it as well as {second}."),
        [false, true] => format!("{second} was only paused, and finished it as well as {first}."),
        _ => format!("Both {first} and {second} finished it."),
    })
}

/// Explains how often or how long a consumer has tried the only message that it delivered again.
pub(super) fn attempts(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let [message] = Vec::from_iter(run.messages().filter(|it| it.redeliveries > 0))[..] else {
        return None;
    };
    let all = count(u64::from(message.redeliveries) + 1, "delivery");
    Some(format!("{} That makes {all} in all.", redelivery(&run.world, &[message])?))
}

/// Says why messages were last delivered again, if all have the same reason.
fn redelivery(world: &World, messages: &[&TrackedMessage]) -> Option<String> {
    let them = if messages.len() == 1 { "it" } else { "them" };
    Some(format!(
        "{}, so the consumer delivered {them} again.",
        redelivery_reason(world, messages)?
    ))
}

/// Returns that reason, as a sentence without a full stop.
pub(super) fn redelivery_reason(world: &World, messages: &[&TrackedMessage]) -> Option<String> {
    common_reason(messages, |message| {
        let mut reasons = Vec::new();
        for place in &message.placements {
            let logs = world.consumer_logs(&place.stream);
            reasons.extend(logs.iter().filter_map(|log| log.deliveries(place.id)?.again));
        }
        match reasons[..] {
            [RedeliveryReason::AckWait(wait)] => {
                Some(format!("No ack came within the ack wait of {}", spoken(wait)))
            }
            [RedeliveryReason::Backoff(wait)] => {
                Some(format!("No ack came within the backoff of {}", spoken(wait)))
            }
            [RedeliveryReason::Nak { .. }] => Some("A worker sent a nak".to_owned()),
            _ => None,
        }
    })
}

/// Explains a lock that its holder has lost without noticing.
pub(super) fn unnoticed_lock_loss(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let writer = locks::intruder(run).map(|app| format!("{app} has deleted or changed that key."));
    Some(joined(
        "Its key is gone while the app still believes that it holds the lock.".to_owned(),
        writer,
    ))
}

/// Explains the time until another app has got a lock, or why none has.
pub(super) fn takeover(run: &SettledRun, _: &RowSubject) -> Option<String> {
    if let Some(owner) = locks::stopped_owner(run) {
        return Some(format!("{owner} is down, and has never released it."));
    }
    let [lock] = &locks::find(run)[..] else { return None };
    if lock.takeover.is_none() {
        let owner = &lock.last_owner;
        return Some(match lock.regained_after {
            Some(ttl) => format!(
                "{owner} loses it too: its key expires after {}, and it then wins a new race.",
                spoken(ttl)
            ),
            None => format!("{owner} is running, and remains the only owner."),
        });
    }
    Some(format!(
        "The old owner's key first has to expire, after its TTL of {}.",
        spoken(lock.expiry?)
    ))
}

/// Quotes the error of the last rejected publish that was meant for the subject of a row.
pub(super) fn rejection(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let entry = run.results.entries(Count::Rejected).find(|entry| match subject {
        RowSubject::Stream(_) => entry.message.target.as_ref().is_some_and(|it| subject.covers(it)),
        _ => true,
    })?;
    let PublishOutcome::Rejected(error) = &entry.message.outcome else { return None };
    let sender =
        entry.message.client.as_ref().and_then(|it| run.world.client(run.world.process(it)?));
    let has_stopped = sender.is_some_and(|it| it.messages_not_sent() > 0);
    let rest = if has_stopped { ", and never publishes the rest" } else { "" };
    Some(format!("The sender gets the error “{error}”{rest}."))
}

/// Quotes the error of the failed requests, if all have the same.
pub(super) fn failed_request(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let errors: BTreeSet<_> = failed_requests(&run.world).into_iter().map(|it| it.error).collect();
    let [error] = &Vec::from_iter(errors)[..] else { return None };
    Some(format!("The error is “{error}”."))
}

/// Says how long the senders have waited for the acks that never came, if that was equally long each time.
pub(super) fn no_answer(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let messages = Vec::from_iter(run.results.entries(Count::Unanswered).map(|it| it.message));
    common_reason(&messages, |it| {
        let wait = spoken(it.answered.at.since(it.published.at));
        (it.tries == 1).then(|| {
            format!("The sender stops waiting for an ack after {wait}, and does not retry.")
        })
    })
}

/// Explains a stream that is gone, if faults have erased its last replica.
pub(super) fn gone(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let RowSubject::Stream(stream) = subject else { return None };
    let is_erased = run.setbacks.erasures.iter().any(|it| it.was_last && it.stream == *stream);
    is_erased.then(|| "Every server that had it has lost its copy.".to_owned())
}

/// Says what has become of the messages that no ack has confirmed. It has no numbers: the other run may have
/// such messages too, so they would not add up to the difference.
pub(super) fn unconfirmed(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let is_meant = |it: &RowSubject| it == subject || [it, subject].contains(&&RowSubject::Run);
    let has =
        |readings: Readings| readings.iter().any(|(it, value)| is_meant(it) && !value.is_zero());
    let is_unanswered = has(messages::unanswered(run));
    if !is_unanswered && has(messages::by_stream(run, Count::Rejected)) {
        return rejection(run, subject);
    }
    let clause = match (is_unanswered, has(messages::never_sent(run))) {
        (true, true) => "gets no answer to some publishes, and never makes others",
        (true, false) => "gets no answer to some publishes",
        (false, true) => "is blocked or has given up, and never publishes the rest",
        (false, false) => return None,
    };
    Some(format!("The sender {clause}."))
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
    redelivery(&run.world, &[slowest])
}

/// Explains the longest interruption, if most of it is the wait for one ack.
pub(super) fn timeout(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let period = run.results.periods(Downtime::FailedPublishes).first()?;
    let message = run.messages().find(|it| it.published == period.from)?;
    let (outcome, moment) = match message.earlier_outcomes.first() {
        Some(first) => (&first.outcome, first.moment),
        None => (&message.outcome, message.answered),
    };
    let wait = moment.at.since(message.published.at);
    if *outcome != PublishOutcome::Unanswered || wait.0 <= period.length().0 / 2 {
        return None;
    }
    Some(format!("The sender waits {} for an ack that does not come.", spoken(wait)))
}

/// Explains deliveries without an ack at the end, if the run is over before their ack wait can be.
pub(super) fn long_ack_wait(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let consumers = run.world.consumers();
    let view = consumers.iter().find(|it| RowSubject::consumer(it) == *subject)?;
    let wait = Span(view.config()?.ack_wait.unsigned_abs());
    if wait <= run.world.now().since(view.key().created) {
        return None;
    }
    Some(format!("No ack has come, and the ack wait of {} is not over yet.", spoken(wait)))
}

/// Explains the messages that a copy lacks, if it cannot reach its origin.
pub(super) fn unreachable_origin(run: &SettledRun, subject: &RowSubject) -> Option<String> {
    let RowSubject::Stream(key) = subject else { return None };
    let (world, copy) = (&run.world, run.world.stream_at(key)?);
    let mut feeds = world.sourcings();
    feeds.retain(|it| it.cluster == copy.cluster && it.stream == copy.name && it.behind > 0);
    let [feed] = feeds[..] else { return None };
    let origin = feed.origin_cluster.filter(|it| !world.are_joined(copy.cluster, *it))?;
    Some(format!("The copy cannot reach its origin in {}.", world.past().cluster_name(origin)))
}

/// Says so if a stream's longest time without a leader is not its first, which a reader would assume.
pub(super) fn later_outage(run: &SettledRun, _: &RowSubject) -> Option<String> {
    let gaps = run.results.periods(Downtime::NoLeader);
    let longest = gaps.first()?;
    let first = gaps.iter().filter(|it| it.stream == longest.stream).min_by_key(|it| it.from.at)?;
    if first.from.at == longest.from.at {
        return None;
    }
    Some(format!("This is a later outage. The first one ended after {}.", spoken(first.length())))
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
    let removed = count(removed, "message");
    let stream = run.world.stream_at(key)?;
    let mut feeds = run.world.sourcings();
    feeds.retain(|it| {
        it.origin_cluster == Some(stream.cluster) && it.sourcing.origin() == stream.name
    });
    let is_copied = !feeds.is_empty()
        && feeds.iter().all(|it| it.behind == 0)
        && run.results.count(Count::Missed) == 0;
    let copies = is_copied.then(|| {
        "A mirror or source reads through a consumer too, and has missed nothing.".to_owned()
    });
    Some(joined(
        format!("The stream has removed {removed} that no consumer needed any more."),
        copies,
    ))
}

/// Says which stream is out of service in `world` but not in `other`, and why.
pub(crate) fn own_outage(world: &World, other: &World) -> Option<String> {
    let is_stopped = |world: &World, key| {
        world.stream_at(key).is_some_and(|it| world.stream_outage(&it).is_some())
    };
    let streams: Vec<_> = world.streams().iter().map(|stream| stream.address()).collect();
    let stream = streams.iter().find(|key| is_stopped(world, *key) && !is_stopped(other, *key))?;
    let subject = RowSubject::Stream(stream.clone());
    let name = Names::new([world, other]).full_name(&subject);
    let name = if name.starts_with("the ") { capitalized(&name) } else { name };
    Some(format!("{name} is out of service at this moment. {}", stopped_stream(world, &subject)?))
}

/// Says which app of a run cannot reach the leader of its stream in `world`, if its publishes fail then.
pub(super) fn cut_off(run: &SettledRun, world: &World) -> Option<String> {
    let mut periods = run.results.periods(Downtime::FailedPublishes).iter();
    let period = periods.find(|it| (it.from.at..=it.to).contains(&world.now()))?;
    let (name, stream) = (period.client.as_ref()?, world.stream_by_key(period.stream.as_ref()?)?);
    let (server, leader) = (world.connected_to(world.process(name)?)?, stream.leader()?);
    let outage = world.outage_between(server, stream.cluster, Some(leader), None)?;
    if !matches!(outage, Outage::LinkDown { .. } | Outage::RegionsApart { .. }) {
        return None;
    }
    let role = if stream.replicas.len() == 1 { "only server" } else { "leader" };
    let leader = world.short_name(leader);
    Some(format!("{name} is cut off from {leader}, the {role} of {}.", stream.name))
}

/// Says why a stream has no leader.
pub(super) fn stopped_stream(world: &World, subject: &RowSubject) -> Option<String> {
    let RowSubject::Stream(key) = subject else { return None };
    let stream = world.stream_at(key)?;
    Some(match world.stream_outage(&stream)? {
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
        Outage::LeaderPaused { .. } => {
            "Its leader is paused, and has not been replaced yet.".to_owned()
        }
        Outage::Electing { .. } => {
            // The vote of a member that has lost its log counts only if all members vote.
            let has_log = |server: ProcId| {
                let replica = stream.replicas.iter().find(|it| it.server == server);
                replica.and_then(|it| it.raft).is_some_and(|raft| raft.last_index() > 0)
            };
            let peers = world.stream_peers(&stream);
            let running: Vec<ProcId> =
                peers.iter().copied().filter(|it| world.is_up(*it)).collect();
            let voters = running.iter().filter(|it| has_log(**it)).count();
            let is_blocked = running.len() < peers.len() && voters * 2 <= peers.len();
            let Some(emptied) = running.into_iter().find(|it| is_blocked && !has_log(*it)) else {
                let is_repaired =
                    world.faults().is_empty() && world.last_fault(|_, _| true).is_some();
                let subject =
                    if is_repaired { "No fault is active any more, but its" } else { "Its" };
                return Some(format!("{subject} servers have not elected a new leader yet."));
            };
            let place =
                if stream.config()?.storage == Storage::Memory { "in memory" } else { "on disk" };
            format!(
                "{} is back, but has lost what it had {place}. So no leader can be elected until all \
                 servers are back.",
                world.short_name(emptied)
            )
        }
        _ => return None,
    })
}
