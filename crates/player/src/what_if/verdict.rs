//! The verdict on a what-if: the gravest difference, and then its cost or its recorded cause.

use windtunnel_console::capitalized;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::what_if::{Change, Configured, Remark, RemarkKind, Target};

use super::difference::{Aspect, Difference, Direction, Gravity};
use super::judged::{Judged, Sides};
use super::model::Verdict;
use super::open_work::Open;
use super::topics::{TOPICS, counted};
use super::{cause, compare};

/// The second sentence if a retry is left out.
const NO_RETRY: &str = "The first try gets its ack, so the retry is not sent.";

/// Trouble that both runs have in the same measure.
struct SameTrouble {
    gravity: Gravity,
    aspect: Aspect,
    /// The trouble in words: "1 message is still done twice".
    clause: String,
}

/// Returns the verdict on a changed run.
pub(super) fn judge(change: &Change, sides: Sides<'_>, remarks: &[Remark]) -> Verdict {
    let verdict = |clause: &str, reason| Verdict {
        headline: format!("{}, {clause}.", capitalized(&change.label())),
        reason,
    };
    for remark in remarks {
        if let RemarkKind::Refused { configured, why } = &remark.kind {
            let clause = format!("the server refuses {}", name(configured));
            return verdict(&clause, Some(format!("Its error is “{why}”.")));
        }
    }
    let mut differences = compare::differences(change, sides, remarks);
    let undecided = differences.iter().find_map(|it| work_that_could_undo(it, sides));
    differences.retain(|it| work_that_could_undo(it, sides).is_none());
    drop_false_relief(&mut differences, sides);
    if undecided.is_some() {
        differences.retain(|it| {
            it.direction != Direction::Neither || !matches!(it.aspect, Aspect::Open(_))
        });
    }
    let same = same_trouble(change, sides);
    let cause = |aspect| cause::explain(aspect, change, sides);
    match (differences.split_first(), same, undecided) {
        (None, _, Some(open)) => {
            verdict("the outcome is still open", Some(format!("At the end, {}.", open.describe())))
        }
        (first, Some(same), _) if first.is_none_or(|(first, _)| same.outweighs(first)) => {
            // That an unanswered message is no longer stored is said better by its cause.
            let is_news = |it: &&Difference| {
                it.aspect != Aspect::Count(Count::StoredAnyway) || it.direction == Direction::Worse
            };
            let other = differences.iter().find(is_news).map(|it| format!("Now {}.", it.clause));
            // A rule that has had no occasion to act may still help in another run.
            if let Some(sentence) = cause::unused_rule(change, sides[1]) {
                return verdict(&same.clause, Some(sentence));
            }
            let clause = format!("{}: the change does not prevent that", same.clause);
            verdict(&clause, other.or_else(|| cause(&same.aspect)))
        }
        (Some((first, others)), same, _) => {
            let has_no_retry =
                remarks.iter().any(|remark| remark.kind == RemarkKind::NeedlessRetry);
            let reason = cost(first, others)
                .or_else(|| remaining(first, same?))
                .or_else(|| has_no_retry.then(|| NO_RETRY.to_owned()))
                .or_else(|| cause(&first.aspect))
                .or_else(|| {
                    Some(format!(
                        "Now {}.",
                        others.iter().find(|it| it.aspect == Aspect::Read)?.clause
                    ))
                });
            verdict(&first.clause, reason)
        }
        (None, ..) => verdict("the outcome is the same", cause::without_difference(change, sides)),
    }
}

fn name(configured: &Configured) -> String {
    match configured {
        Configured::Stream(name) => format!("the configuration of {name}"),
        Configured::Consumer { name: Some(name), .. } => format!("the consumer {name}"),
        Configured::Consumer { stream, name: None } => format!("a consumer of {stream}"),
    }
}

/// Returns the open work of the changed run that could undo a benefit, or that is the reason for it.
fn work_that_could_undo<'a>(
    difference: &Difference,
    [original, changed]: Sides<'a>,
) -> Option<&'a Open> {
    if difference.direction != Direction::Better {
        return None;
    }
    let is_about =
        |counts: &[Count]| matches!(difference.aspect, Aspect::Count(it) if counts.contains(&it));
    changed.open.iter().find(|open| match open {
        Open::Program(_) | Open::Limit => true,
        Open::Leader(_) | Open::ConsumerLeader(_) | Open::Blocked(_) | Open::Unprepared { .. } => {
            !original.open.contains(open)
        }
        Open::Acks(_) | Open::Redeliveries(_) => {
            matches!(
                difference.aspect,
                Aspect::Wait | Aspect::Open(Open::Acks(_) | Open::Redeliveries(_))
            ) || is_about(&[Count::DoneTwice, Count::DeliveredAgain, Count::GivenUp, Count::Undone])
        }
        Open::Publisher(_) => {
            is_about(&[Count::StoredTwice, Count::Rejected, Count::Unanswered, Count::StoredAnyway])
        }
        Open::Copies { .. } => is_about(&[Count::Missed]),
        Open::Backlog(messages) => {
            difference.aspect == Aspect::Wait
                || (messages.can_expire && is_about(&[Count::RemovedUnread]))
        }
    })
}

/// Drops the news that work is no longer open, if more messages were harmed or rejected instead. Drops all
/// good news if nothing is stored or done any more.
fn drop_false_relief(differences: &mut Vec<Difference>, [original, changed]: Sides<'_>) {
    let stores = |side: &Judged| side.messages().any(|it| !it.placements.is_empty());
    let stores_nothing = stores(original) && !stores(changed);
    if stores_nothing || (changed.done == Some(0) && original.done > Some(0)) {
        differences.retain(|it| it.direction != Direction::Better);
    }
    let is_loss = |it: &Difference| {
        it.direction == Direction::Worse
            && matches!(it.gravity, Gravity::Harm | Gravity::Rejections)
    };
    if differences.iter().any(is_loss) {
        differences
            .retain(|it| it.gravity != Gravity::OpenWork || it.direction == Direction::Worse);
    }
}

/// Returns the sentence about the other side of the gravest difference, or about its extent.
fn cost(first: &Difference, others: &[Difference]) -> Option<String> {
    let find = |direction, least: Gravity| {
        others.iter().find(|it| it.direction == direction && it.gravity <= least)
    };
    if first.direction != Direction::Worse {
        return Some(format!("But {}.", find(Direction::Worse, Gravity::Minor)?.clause));
    }
    if first.gravity <= Gravity::OpenWork {
        let is_loss = |it: &&Difference| {
            it.direction == Direction::Worse
                && matches!(it.aspect, Aspect::Count(_))
                && it.gravity <= Gravity::Rejections
        };
        return Some(format!("{}.", capitalized(&others.iter().find(is_loss)?.clause)));
    }
    // Only a limit trades one kind of trouble for another. Elsewhere, less trouble follows from the loss.
    let is_trade = first.aspect == Aspect::Count(Count::RemovedUnread);
    let gain = find(Direction::Better, Gravity::Rejections)?;
    (is_trade && gain.aspect == Aspect::Count(Count::Rejected))
        .then(|| format!("In return, {}.", gain.clause))
}

/// Returns the sentence about harm that remains beside a benefit.
fn remaining(first: &Difference, same: SameTrouble) -> Option<String> {
    if first.direction == Direction::Worse || same.gravity > Gravity::Harm {
        return None;
    }
    Some(format!("But {}: the change does not prevent that.", same.clause))
}

impl SameTrouble {
    /// Returns whether it is the answer, rather than a difference that prevents or causes nothing.
    fn outweighs(&self, difference: &Difference) -> bool {
        self.gravity <= Gravity::Rejections && difference.gravity >= Gravity::Wait
    }
}

/// Returns the gravest trouble that both runs have. A limit of another stream than the changed one is
/// left out.
fn same_trouble(change: &Change, [original, changed]: Sides<'_>) -> Option<SameTrouble> {
    if let Some(stop) = changed.open.iter().find(|it| it.is_stop() && original.open.contains(it)) {
        let aspect = Aspect::Open(stop.clone());
        return Some(SameTrouble {
            gravity: Gravity::Stopped,
            aspect,
            clause: format!("{} here too", stop.describe()),
        });
    }
    let chunks = changed.orphaned_chunks();
    if chunks > 0 && original.orphaned_chunks() > 0 {
        let clause = format!("{} still left without an object", counted(chunks, "chunk"));
        return Some(SameTrouble { gravity: Gravity::Harm, aspect: Aspect::Other, clause });
    }
    TOPICS.iter().find_map(|topic| {
        let gravity = Gravity::for_count(topic.count);
        let count = changed.count(topic.count);
        if count == 0 || count != original.count(topic.count) || gravity == Gravity::Minor {
            return None;
        }
        let mut clause = format!("{} still {}", topic.subject(count), topic.state);
        if topic.count == Count::RemovedUnread
            && let Some(stream) = changed.only_stream_with(topic.count)
        {
            if Target::parse(&change.target).is_some_and(|target| target.stream != &*stream.name) {
                return None;
            }
            clause += &format!(" from {}", stream.name);
        }
        Some(SameTrouble { gravity, aspect: Aspect::Count(topic.count), clause })
    })
}
