//! The second sentence of a verdict: a cause that the engine has recorded. Without a record, there is none.

use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::POWER_CUT;
use windtunnel_engine::world::forecast::Unfinished;
use windtunnel_engine::world::results::{
    Count, Deliveries, Downtime, Placement, PublishOutcome, RedeliveryReason, RemovalCause,
    TrackedMessage,
};
use windtunnel_engine::world::what_if::{Change, Value, kinds};
use windtunnel_view::base::format::{brief, count, size, spoken};

use super::difference::Aspect;
use super::judged::{Judged, Sides};
use super::open_work::Open;

/// The number of a count's messages among which a cause is looked for.
const MAX_SEARCHED_MESSAGES: usize = 20;

/// Returns the cause of something in the changed run or, if only the original has it, its cause there.
pub(super) fn explain(
    aspect: &Aspect,
    change: &Change,
    [original, changed]: Sides<'_>,
) -> Option<String> {
    let clause = match aspect {
        Aspect::Open(open) if changed.open.contains(open) => for_open_work(open, changed)?,
        Aspect::Open(open) => format!("At the end of the original, {}", open.describe()),
        Aspect::Count(Count::StoredTwice) if changed.count(Count::StoredTwice) == 0 => {
            recognised_retry(original, changed)?
        }
        Aspect::Count(Count::Lost) if changed.count(Count::Lost) > 0 => loss(change, changed)?,
        Aspect::Count(Count::Acknowledged) => {
            format!("Here, {}", for_count(Count::Rejected, changed)?)
        }
        Aspect::Count(count) if changed.count(*count) > 0 => {
            let is_about_stream =
                matches!(count, Count::RemovedUnread | Count::Undone | Count::Missed);
            let place =
                if is_about_stream || changed.count(*count) == 1 { "Here" } else { "In one case" };
            format!("{place}, {}", for_count(*count, changed)?)
        }
        Aspect::Election => {
            let mut places = changed.messages().flat_map(TrackedMessage::originals);
            let expiry = places.find_map(|place| match place.removal.as_ref()?.cause {
                RemovalCause::Limit(Limit::Age(age) | Limit::Ttl(age)) => Some(age),
                _ => None,
            });
            match expiry {
                Some(age) => format!("The key expired {} after its last write", brief(age)),
                None => "The key has not expired".to_owned(),
            }
        }
        Aspect::Count(count) => format!("In the original, {}", for_count(*count, original)?),
        Aspect::Wait => {
            let slowest =
                changed.messages().max_by_key(|message| message.waits().into_iter().max())?;
            format!("Here, {}", redelivery(slowest, changed)?)
        }
        Aspect::Kept => {
            let stream = change.stream(&changed.world)?;
            let has_fewer = changed.messages_in(&stream) < original.messages_in(&stream);
            let (side, place) =
                if has_fewer { (changed, "Here") } else { (original, "In the original") };
            let mut removed = side.world.placements(&stream).filter(|it| it.removal.is_some());
            format!("{place}, {}", removal(removed.next()?)?)
        }
        Aspect::Majority => {
            let gap =
                changed.results.periods(Downtime::NoLeader).first().filter(|it| it.is_over)?;
            format!(
                "{} has no leader for {}, until an election succeeds",
                gap.stream,
                spoken(gap.length())
            )
        }
        Aspect::Done | Aspect::Read | Aspect::Other => return None,
    };
    Some(format!("{clause}."))
}

/// Returns what a reader must know about two runs with the same outcome.
pub(super) fn without_difference(change: &Change, [_, changed]: Sides<'_>) -> Option<String> {
    if let Some(sentence) = unused_rule(change, changed) {
        return Some(sentence);
    }
    if change.kind == kinds::LATENCY.name
        && let Some(latency) = changed.usual_latency()
    {
        return Some(format!(
            "A publish usually takes {}, which is no noticeable change.",
            spoken(latency)
        ));
    }
    match changed.describe_open_work() {
        Some(open) => Some(format!("At the end, {open}.")),
        None if changed.count(Count::Published) > 0 && changed.count(Count::RemovedUnread) == 0 => {
            Some("No message is harmed in either run.".to_owned())
        }
        None => None,
    }
}

/// Returns the sentence that a new age limit or retention has removed nothing yet, if that is so.
pub(super) fn unused_rule(change: &Change, changed: &Judged) -> Option<String> {
    unreached_age(change, changed).or_else(|| unused_retention(change, changed))
}

fn unused_retention(change: &Change, changed: &Judged) -> Option<String> {
    if change.kind != kinds::RETENTION.name || kinds::RETENTION.format(&change.value) == "limits" {
        return None;
    }
    let stream = change.stream(&changed.world)?;
    let mut causes = changed.world.stream_log(&stream)?.removed.keys();
    if causes.any(|cause| {
        matches!(cause, RemovalCause::Dequeued | RemovalCause::Unneeded | RemovalCause::Unwanted)
    }) {
        return None;
    }
    if changed.world.consumer_logs(&stream).is_empty() {
        return Some(format!("{} has no consumer whose acks would remove a message.", stream.name));
    }
    Some(format!(
        "{} would remove a message that its consumers have acked, but this run has no such message.",
        stream.name
    ))
}

fn unreached_age(change: &Change, changed: &Judged) -> Option<String> {
    if ![kinds::MAX_AGE.name, kinds::TTL.name].contains(&&*change.kind)
        || change.value == Value::Number(0)
    {
        return None;
    }
    let stream = change.stream(&changed.world)?;
    let mut causes = changed.world.stream_log(&stream)?.removed.keys();
    if causes.any(|cause| matches!(cause, RemovalCause::Limit(Limit::Age(_)))) {
        return None;
    }
    Some(format!("No message in {} reaches that age during this run.", stream.name))
}

fn for_open_work(open: &Open, run: &Judged) -> Option<String> {
    let world = &run.world;
    match open {
        Open::Leader(stream) => {
            let replicas = world.stream(stream.cluster, &stream.name)?.replicas;
            let running = replicas.iter().filter(|it| it.state == ProcState::Up).count();
            Some(match replicas.len() {
                1 if running == 0 => "Its only server is not running".to_owned(),
                all if all > 1 && running * 2 <= all => {
                    format!("It has {running} of its {all} replicas left, which is no majority")
                }
                _ => "It has no leader".to_owned(),
            })
        }
        Open::ConsumerLeader(_) => Some("It has no leader".to_owned()),
        Open::Blocked(_) => Some("It has reached max_ack_pending, and waits for an ack".to_owned()),
        Open::Unprepared { why, .. } => Some(format!("It reports “{why}”")),
        Open::Acks(_) => world.unfinished().into_iter().find_map(|work| match work {
            Unfinished::AckWait { consumer, until, .. } => Some(format!(
                "The consumer {} waits for another {}",
                consumer.name,
                spoken(until.since(world.now()))
            )),
            _ => None,
        }),
        Open::Redeliveries(_) => Some(format!("Here, {}", for_count(Count::DeliveredAgain, run)?)),
        _ => None,
    }
}

/// Returns the cause for the latest message of a count that has one on record.
fn for_count(which: Count, run: &Judged) -> Option<String> {
    run.results
        .entries(which)
        .take(MAX_SEARCHED_MESSAGES)
        .find_map(|it| for_message(which, it.message, run))
}

/// Returns what the changed setting has to do with lost messages.
fn loss(change: &Change, run: &Judged) -> Option<String> {
    if change.kind == kinds::STORAGE.name && kinds::STORAGE.format(&change.value) == "memory" {
        return Some("Memory does not outlast its server".to_owned());
    }
    let acked = run.results.entries(Count::Lost).last()?.moment.at;
    let is_power_cut =
        |input: &Input| matches!(input, Input::Fault(fault) if *fault.kind == POWER_CUT);
    let fault = run.run.inputs.iter().find(|it| it.at >= acked && is_power_cut(&it.input))?;
    Some(format!(
        "The power failed {} after the first of these acks",
        spoken(fault.at.since(acked))
    ))
}

fn for_message(which: Count, message: &TrackedMessage, run: &Judged) -> Option<String> {
    match which {
        Count::StoredTwice => stored_retry(message, run),
        Count::RemovedUnread | Count::Undone | Count::Missed => message
            .placements
            .iter()
            .find_map(|place| {
                let is_limit = matches!(place.removal.as_ref()?.cause, RemovalCause::Limit(_));
                if is_limit { removal(place) } else { None }
            })
            .or_else(|| foreign_ack(message, run)),
        Count::DoneTwice | Count::DeliveredAgain => redelivery(message, run),
        Count::GivenUp => find_deliveries(message, run, |consumer, deliveries| {
            Some(format!(
                "the consumer {consumer} stopped after {}",
                count(deliveries.given_up_at?, "delivery")
            ))
        }),
        Count::Rejected => match &message.outcome {
            PublishOutcome::Rejected(error) => {
                Some(format!("the publisher got the error “{error}”"))
            }
            _ => None,
        },
        Count::Unanswered => Some(match message.originals().next() {
            Some(place) => {
                format!(
                    "{} stored the message, but no ack reached the publisher in time",
                    place.stream.name
                )
            }
            None => "no stream stored the message".to_owned(),
        }),
        _ => None,
    }
}

fn foreign_ack(message: &TrackedMessage, run: &Judged) -> Option<String> {
    find_deliveries(message, run, |consumer, deliveries| {
        let cluster = run.world.topology().clusters.get(deliveries.end?.meant_for?.0)?;
        Some(format!(
            "a task got an ack that was meant for the consumer {consumer} in {}",
            cluster.name
        ))
    })
}

fn stored_retry(message: &TrackedMessage, run: &Judged) -> Option<String> {
    let mut places = message.originals();
    let (first, second) = places.next().zip(places.next())?;
    let name = &second.stream.name;
    let stream = run.world.stream_by_key(&second.stream)?;
    let stored =
        stream.best()?.stream.store().get(second.id.seq).filter(|it| it.id() == second.id)?;
    if stored.headers.as_ref().and_then(|headers| headers.get(MSG_ID)).is_none() {
        return Some(format!("the retry had no ID, so {name} could not recognise it"));
    }
    let gap = second.moment.at.since(first.moment.at);
    if gap < second.duplicate_window {
        return None;
    }
    Some(format!("the retry came after {}, when {name} had forgotten its ID", spoken(gap)))
}

fn recognised_retry(original: &Judged, changed: &Judged) -> Option<String> {
    let twice = original.results.entries(Count::StoredTwice).next()?.message;
    let same = changed.messages().find(|it| {
        it.is_deduplicated && it.client == twice.client && it.excerpt == twice.excerpt
    })?;
    let place = same.originals().next()?;
    Some(format!("When the retry came, {} still knew its ID", place.stream.name))
}

fn removal(place: &Placement) -> Option<String> {
    let reason = match place.removal.as_ref()?.cause {
        RemovalCause::Limit(Limit::Messages(most)) => {
            format!("had room for only {}", count(most, "message"))
        }
        RemovalCause::Limit(Limit::Bytes(most)) => format!("had room for only {}", size(most)),
        RemovalCause::Limit(Limit::MessagesPerSubject(most)) => {
            format!("kept only {} for each subject", count(most, "message"))
        }
        RemovalCause::Limit(Limit::Age(age) | Limit::Ttl(age)) => {
            format!("removed a message after {}", brief(age))
        }
        RemovalCause::Dequeued | RemovalCause::Unneeded => {
            "removed a message once its consumers had finished it".to_owned()
        }
        RemovalCause::Unwanted => {
            "dropped a message at once, because no consumer wanted it".to_owned()
        }
        _ => return None,
    };
    Some(format!("{} {reason}", place.stream.name))
}

fn redelivery(message: &TrackedMessage, run: &Judged) -> Option<String> {
    find_deliveries(message, run, |consumer, deliveries| match deliveries.again? {
        RedeliveryReason::AckWait(wait) | RedeliveryReason::Backoff(wait) => Some(format!(
            "no ack came within {}, so the consumer {consumer} delivered the message again",
            brief(wait)
        )),
        RedeliveryReason::Nak { delay: Span::ZERO, .. } => {
            Some("a nak asked for another delivery".to_owned())
        }
        RedeliveryReason::Nak { delay, .. } => {
            Some(format!("a nak asked for another delivery after {}", brief(delay)))
        }
        RedeliveryReason::Restart | RedeliveryReason::Unknown => None,
    })
}

/// Returns the first words that a function finds for a consumer's name and its deliveries of a message.
fn find_deliveries(
    message: &TrackedMessage,
    run: &Judged,
    words: impl Fn(&str, &Deliveries) -> Option<String>,
) -> Option<String> {
    message.placements.iter().find_map(|place| {
        let logs = run.world.consumer_logs(&place.stream);
        logs.into_iter().find_map(|log| words(&log.name, log.deliveries(place.id)?))
    })
}
