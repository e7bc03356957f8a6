//! Finds the differences between two settled runs that someone would notice, the gravest first.

use std::mem::discriminant;

use windtunnel_engine::world::results::{Count, DETAILED_MESSAGES, Downtime};
use windtunnel_engine::world::what_if::{Change, Remark, RemarkKind, Target, kinds};
use windtunnel_view::base::format::{self, grouped};
use windtunnel_view::text::caption::describe_input;

use super::compare_reads::{orphans, reads};
use super::compare_times::{
    downtime, election_hit_by_chance, latency, takeover, time_to_give_up, wait,
};
use super::difference::{Aspect, Difference, Direction, Gravity};
use super::judged::{Judged, Sides};
use super::open_work::Open;
use super::topics::{TOPICS, Topic, counted};

/// Returns all differences, the gravest first. Of equally grave ones, those for the worse come first.
pub(super) fn differences(
    change: &Change,
    sides: Sides<'_>,
    remarks: &[Remark],
) -> Vec<Difference> {
    let mut all = open_work(sides);
    all.extend(majority(sides));
    all.extend(takeover(sides));
    all.extend(orphans(sides).or_else(|| acks(sides)));
    all.extend(reads(sides));
    all.extend(deliveries(sides));
    all.extend(TOPICS.iter().filter_map(|topic| count(topic, sides)));
    all.extend(failed_requests(sides, remarks));
    match selected(change, sides) {
        Some(selected) => all.push(selected),
        None => all.extend(done(sides).or_else(|| wait(sides))),
    }
    all.extend(time_to_give_up(sides));
    if let Some(terminated) = terminated(sides) {
        // A term is another way to give a message up.
        all.retain(|it| {
            it.aspect != Aspect::Count(Count::GivenUp) || it.direction == Direction::Worse
        });
        all.insert(0, terminated);
    }
    all.extend(latency(sides));
    all.extend(Downtime::ALL.into_iter().filter_map(|measure| downtime(measure, sides)));
    all.extend(kept(change, sides));
    if let Some(election) = election_hit_by_chance(change, sides) {
        all.retain(|it| {
            !matches!(it.aspect, Aspect::Count(Count::Unanswered | Count::StoredAnyway))
        });
        all.push(election);
    }
    all.sort_by_key(|it| {
        (it.gravity, it.gravity < Gravity::Harm && it.direction != Direction::Worse)
    });
    all
}

/// Returns the kinds of open work that only one of the runs has.
fn open_work([original, changed]: Sides<'_>) -> Vec<Difference> {
    let has = |side: &Judged, open: &Open| {
        if open.is_stop() {
            return side.open.contains(open);
        }
        side.open.iter().any(|it| discriminant(it) == discriminant(open))
    };
    let difference = |open: &Open, direction, clause| Difference {
        gravity: if open.is_stop() { Gravity::Stopped } else { Gravity::OpenWork },
        direction,
        aspect: Aspect::Open(open.clone()),
        clause,
    };
    let mut differences = Vec::new();
    for open in changed.open.iter().filter(|open| !has(original, open)) {
        differences.push(difference(open, Direction::Worse, open.describe()));
    }
    for open in original.open.iter().filter(|open| !has(changed, open)) {
        // A backlog also vanishes if its messages are removed or passed over.
        let is_passed_over = matches!(open, Open::Backlog(_)) && changed.done <= original.done;
        let mut relief = difference(open, Direction::Better, open.describe_absence());
        if is_passed_over {
            relief.gravity = Gravity::Minor;
            relief.direction = Direction::Neither;
        }
        differences.push(relief);
    }
    differences
}

/// Finds a stream that lacks a running majority for a time in only one of the runs.
fn majority([original, changed]: Sides<'_>) -> Option<Difference> {
    let stream = original.lost_majorities.symmetric_difference(&changed.lost_majorities).next()?;
    // A stream that has lost all its replicas is gone, and has not kept anything.
    let is_gone = [original, changed].iter().any(|side| side.messages_in(stream).is_none());
    if is_gone || changed.count(Count::Lost) > original.count(Count::Lost) {
        return None;
    }
    let (direction, clause) = if changed.lost_majorities.contains(stream) {
        (Direction::Worse, format!("{} stops until enough of its replicas run again", stream.name))
    } else {
        let mut clause = format!("a majority of the replicas of {} keeps running", stream.name);
        // Alone, that would read as if no publisher noticed the fault.
        if let [Some(_), Some(failing)] =
            [original, changed].map(|side| side.results.periods(Downtime::FailedPublishes).first())
        {
            clause += &format!(", but publishes of {} still fail for a time", failing.name());
        }
        (Direction::Better, clause)
    };
    Some(Difference { gravity: Gravity::Rejections, direction, aspect: Aspect::Majority, clause })
}

fn terminated(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] =
        sides.map(|side| side.messages().filter(|it| it.is_terminated).count() as u64);
    if before > 0 || after == 0 {
        return None;
    }
    let clause = format!("{} terminated, and not delivered again", counted(after, "message"));
    Some(Difference {
        gravity: Gravity::Rejections,
        direction: Direction::Worse,
        aspect: Aspect::Other,
        clause,
    })
}

fn count(topic: &Topic, sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| side.count(topic.count));
    // The timeout is the trouble, whether or not the message was stored.
    let [unanswered_before, unanswered_after] = sides.map(|side| side.count(Count::Unanswered));
    if before == after
        || (topic.count == Count::StoredAnyway && unanswered_before != unanswered_after)
    {
        return None;
    }
    let mut clause = format!("{} {}", topic.subject(after), topic.state);
    if before > 0 && after > 0 {
        clause += &format!(" (originally {})", grouped(before));
    }
    let [sent_before, sent_after] = sides.map(|side| side.count(Count::Published));
    let has_fixed_messages = sides[0].stopped_apps.is_empty() && !sides[0].elections.has_writes;
    if topic.count == Count::Rejected
        && after > before
        && sent_after < sent_before
        && has_fixed_messages
    {
        clause += &format!(
            ", and the publisher leaves {} more unsent",
            grouped(sent_before - sent_after)
        );
    }
    Some(Difference {
        gravity: Gravity::for_count(topic.count),
        direction: Direction::between(before, after),
        aspect: Aspect::Count(topic.count),
        clause,
    })
}

/// Compares the acks that publishers get, unless rejections and timeouts account for the difference.
fn acks(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| side.count(Count::Acknowledged));
    let [sent_before, sent_after] = sides.map(|side| side.count(Count::Published));
    // A publisher that runs without end gets a little further if the run is a little longer.
    let is_noticed = |a: u64, b: u64| a.abs_diff(b) * 4 > a.max(b);
    if sides[0].elections.has_writes
        || !is_noticed(before, after)
        || !is_noticed(sent_before, sent_after)
    {
        return None;
    }
    Some(Difference {
        gravity: Gravity::Rejections,
        direction: Direction::between(after, before),
        aspect: Aspect::Count(Count::Acknowledged),
        clause: format!("publishers get {}, not {}", format::count(after, "ack"), grouped(before)),
    })
}

fn failed_requests([original, _]: Sides<'_>, remarks: &[Remark]) -> Option<Difference> {
    let clause = remarks.iter().find_map(|remark| {
        let RemarkKind::Failed(why) = &remark.kind else { return None };
        let mut actions = original.run.inputs.iter().filter(|logged| !logged.input.is_reply());
        Some(match remark.action.and_then(|action| actions.nth(action)) {
            Some(logged) => format!("“{}” fails: {why}", describe_input(&logged.input)),
            None => format!("a request of the setup fails: {why}"),
        })
    })?;
    Some(Difference {
        gravity: Gravity::Rejections,
        direction: Direction::Worse,
        aspect: Aspect::Other,
        clause,
    })
}

/// Compares the number of messages that a consumer delivers, if its start or filter is changed.
fn selected(change: &Change, sides: Sides<'_>) -> Option<Difference> {
    if ![kinds::DELIVER_POLICY.name, kinds::FILTER.name].contains(&&*change.kind) {
        return None;
    }
    let target = Target::parse(&change.target)?;
    let name = target.consumer?;
    let [before, after] = sides.map(|side| {
        let cluster = side.world.cluster_id(target.cluster)?;
        let log = side
            .world
            .consumer_log(side.world.stream(cluster, target.stream)?.key(), &name.into())?;
        let delivered = log.deliveries_from(0).count();
        let waiting = side.world.consumer_info(cluster, target.stream, name)?.num_pending;
        (delivered < DETAILED_MESSAGES).then_some(delivered as u64 + waiting)
    });
    let (before, after) = before.zip(after).filter(|(before, after)| before != after)?;
    Some(Difference {
        gravity: Gravity::Rejections,
        direction: if after < before { Direction::Worse } else { Direction::Neither },
        aspect: Aspect::Done,
        clause: format!(
            "the consumer {name} covers {}, not {}",
            format::count(after, "message"),
            grouped(before)
        ),
    })
}

fn done(sides: Sides<'_>) -> Option<Difference> {
    let [Some(before), Some(after)] = sides.map(|side| side.done) else { return None };
    let [sent_before, sent_after] = sides.map(|side| side.count(Count::Published));
    if before == after || before + sent_after == after + sent_before {
        return None;
    }
    Some(Difference {
        gravity: Gravity::Rejections,
        direction: Direction::between(after, before),
        aspect: Aspect::Done,
        clause: format!(
            "{} done by a worker (originally {})",
            counted(after, "message"),
            grouped(before)
        ),
    })
}

fn deliveries(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] =
        sides.map(|side| side.messages().map(|it| it.redeliveries).max().unwrap_or(0));
    if before == after || before.max(after) < 2 {
        return None;
    }
    let times =
        if after == 0 { "only once".to_owned() } else { format!("up to {} times", after + 1) };
    let originally = if before == 0 { "once".to_owned() } else { format!("{} times", before + 1) };
    Some(Difference {
        gravity: Gravity::Minor,
        direction: Direction::between(before, after),
        aspect: Aspect::Count(Count::DeliveredAgain),
        clause: format!("a message is delivered {times}, not {originally}"),
    })
}

/// Compares the number of messages in the stream whose limits or retention are changed.
fn kept(change: &Change, sides: Sides<'_>) -> Option<Difference> {
    let stream = change.stream(&sides[0].world)?;
    let [Some(before), Some(after)] = sides.map(|side| side.messages_in(&stream)) else {
        return None;
    };
    if before == after || [kinds::REPLICAS.name, kinds::STORAGE.name].contains(&&*change.kind) {
        return None;
    }
    let clause = if change.kind == kinds::HISTORY.name {
        let [before, after] = sides.map(|side| side.most_per_subject(&stream));
        format!("a key ends with up to {}, not {before}", format::count(after, "revision"))
    } else {
        format!(
            "{} ends with {}, not {}",
            stream.name,
            format::count(after, "message"),
            grouped(before)
        )
    };
    Some(Difference {
        gravity: Gravity::Minor,
        direction: Direction::Neither,
        aspect: Aspect::Kept,
        clause,
    })
}
